// Trained models open in other programs, which compute the same (exported_model.py).
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/engine_program.h"
#include "tests/support/test_main.h"

namespace tst_export_model {

using namespace rondo::test;

class TestExportModel final : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    QString at(const char* name) const { return folder_.filePath(name); }

    static Outcome python(const QStringList& arguments) {
        QProcess process;
        process.start("/usr/bin/python3", arguments);
        return outcomeOf(process);
    }

    static bool hasReaders() {
        return python({"-c",
                       "import importlib.util as u; assert all(map(u.find_spec, ['cv2', 'onnx', 'torch']))"})
                   .code == 0;
    }

    /// A few steps with these settings, and the model in a file.
    static void train(const QStringList& settings, const QString& weights, const QStringList& more = {}) {
        QStringList run{"run", kRuns + "welcome.json", "--quiet", "--weights", weights};
        for (const QString& setting :
             QStringList{"workers=1", "algorithm.kind=single", "stop={\"steps\":4}"} + settings)
            run << "--set" << setting;
        const Outcome trained = call(run + more);
        QVERIFY2(trained.code == 0, qPrintable(trained.err));
    }

  private Q_SLOTS:
    void everyModel_computesTheSameInOtherPrograms() {
        if (!hasReaders()) QSKIP("needs python3-torch, python3-onnx and python3-opencv");
        const Outcome data = python(
            {"-c",
             "import numpy, sys; r = numpy.random.default_rng(1); y = r.integers(0, 10, 240)\n"
             "x = (r.integers(0, 99, (240, 28, 28)) + y[:, None, None] * 15).astype('uint8')\n"
             "numpy.savez(sys.argv[1], x_train=x[:200], y_train=y[:200], x_test=x[200:], y_test=y[200:])",
             at("data.npz")});
        QVERIFY2(data.code == 0, qPrintable(data.err));
        const QStringList pictures{"data.kind=npy", "data.path=" + at("data.npz")};
        const QList<QStringList> models{
            pictures + QStringList{"model.kind=logistic"},
            pictures + QStringList{"model.kind=least_squares", "optimizer.learning_rate=0.001"},
            pictures + QStringList{"model.kind=mlp", "model.hidden=[20,10]"},
            pictures + QStringList{"model.kind=cnn"},
            pictures + QStringList{"model.kind=small_cnn"},
            pictures + QStringList{"model.kind=lenet", "model.norm=group"},
            pictures + QStringList{"model.kind=lenet", "model.norm=batch"},
            pictures + QStringList{"model.kind=resnet20"},
            pictures +
                QStringList{"model.kind=layers",
                            "model.layers=conv 8 3x3 same stride 2, norm group 4, gelu, pool 2, linear "
                            "12, norm layer, relu"},
            pictures + QStringList{"model.kind=layers",
                                   "model.layers=conv 4 4x4 padding 1 no bias, tanh, pool 3 stride 2 padding "
                                   "1, branch, conv 6 3x3 same stride 2, dropout 0.2, shortcut, conv 6 1x1 "
                                   "stride 2, add, sigmoid, avgpool 2, adaptive avgpool 1"},
            {"data.kind=sequences", "model.kind=transformer", "model.width=16"}};
        QStringList folders;
        for (const QStringList& model : exhaustive() ? models : models.last(2)) {
            const QString folder = at(qPrintable(QString::number(folders.size()) + model.last().left(20)));
            QVERIFY(QDir().mkpath(folder));
            folders << folder;
            train(model, folder + "/model.safetensors", {"--report", folder + "/report.json"});
            train(model, folder + "/model.onnx");
            train(model, folder + "/model.pt");
        }
        const Outcome same = python(QStringList{sourcePath("tests/app/exported_model.py")} + folders);
        QVERIFY2(same.code == 0, qPrintable(same.out + same.err.right(2000)));
    }

    void schema_travelsWithTheModel_data() {
        QTest::addColumn<QString>("name");
        for (const char* name : {"ask_table", "raw_table", "images", "resume", "reordered_columns",
                                 "private_ranges", "released", "avr"})
            QTest::newRow(name) << name;
    }
    void schema_travelsWithTheModel() {
        SKIP_UNLESS_ROW("released");
        if (!hasReaders()) QSKIP("needs python3-opencv, python3-onnx and python3-torch");
        QFETCH(const QString, name);
        const Outcome checked = python({sourcePath("tests/app/saved_schema.py"), kCli, name});
        QVERIFY2(checked.code == 0, qPrintable(checked.err.right(2000)));
    }

    void export_writesWhatARunWrites() {
        const auto bytesIn = [&](const char* name) {
            QFile file(at(name));
            return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
        };
        const QStringList small{"data.train=100", "data.test=50"};
        train(small, at("m.onnx"));
        train(small, at("m.pt"), {"--checkpoint", at("checkpoint.safetensors")});
        train(small, at("m.safetensors"));
        QVERIFY(bytesIn("m.onnx").contains("conv1.weight") && bytesIn("m.pt").startsWith("PK"));
        for (const char* from : {"m.safetensors", "checkpoint.safetensors"}) {
            const Outcome made = execute({"export", at(from), "--to", "onnx", "--out", at("again.onnx")});
            QVERIFY2(made.code == 0, qPrintable(made.err));
            QVERIFY(bytesIn("again.onnx") == bytesIn("m.onnx"));
        }
    }

    /// The activations of this model take a second or two to measure.
    void savingFromTheWindow_holdsUpNoCommand() {
        using namespace rondo;
        Engine engine;
        RunSpec spec;
        spec.workers = 1;
        spec.batch = 4;
        spec.data = DigitsData{300, 10};
        spec.model = CnnModel{};
        spec.algorithm = SingleAlgorithm{};
        spec.stop.steps = 1;
        QCOMPARE(engine.run(spec).state, RunState::Finished);
        engine.send(WriteModel{at("cnn.safetensors").toStdString()});
        spec.model = LogisticModel{};
        QCOMPARE(engine.run(spec).state, RunState::Finished);
        QVERIFY(!QFile::exists(at("cnn.safetensors")));
        const std::string done = "Saved the trained model to " + at("cnn.safetensors").toStdString();
        QVERIFY(engine.until([&] { return std::ranges::count(engine.notices, done) == 1; }));
        QVERIFY(QFileInfo(at("cnn.safetensors")).size() > std::int64_t{4} * 1'663'370);
        // One that is still being written when the window closes is finished.
        engine.send(WriteModel{at("last.safetensors").toStdString()});
        QCOMPARE(engine.leave(), 0);
        QVERIFY(QFile::exists(at("last.safetensors")));
    }

    void startFrom_takesTheWeightsAndSaysWhatIsDrawn() {
        const QStringList quick{
            "run",   kRuns + "welcome.json", "--set", "stop.steps=2",
            "--set", "data.train=100",       "--set", "model={\"kind\":\"mlp\",\"hidden\":[20]}"};
        QCOMPARE(call(quick + QStringList{"--quiet", "--weights", at("start.safetensors")}).code, 0);
        const QString from = "model.start_from=" + at("start.safetensors");
        const Outcome same = call(quick + QStringList{"--quiet", "--json", "--set", from, "--set", "seed=5"});
        QVERIFY2(same.code == 0, qPrintable(same.err));
        const Outcome other =
            call(quick + QStringList{"--quiet", "--set", from, "--set", "model.hidden=[30]"});
        QCOMPARE(other.code, 2);
        QVERIFY2(other.err.contains("model.start_from: ") && other.err.contains("expected 30×784"),
                 qPrintable(other.err));
        const Outcome missing = execute({"export", at("nothing"), "--to", "onnx", "--out", at("x")});
        QCOMPARE(missing.code, 2);
        QVERIFY2(missing.err.contains("no such file"), qPrintable(missing.err));
        QCOMPARE(execute({"export", at("start.safetensors"), "--to", "onnx", "--out", "-"}).code, 2);
    }
};

RONDO_TEST(TestExportModel)

}  // namespace tst_export_model

#include "tst_export_model.moc"
