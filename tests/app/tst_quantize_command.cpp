// Quantised models: their accuracy, and the C export, which predicts exactly what the integer model does.
#include <QTest>

#include "engine/quantization/quantized_model.h"
#include "engine/training/checkpoint/model_data.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_quantize_command {

using namespace rondo::test;

namespace {

std::size_t classOf(const std::vector<std::int32_t>& scores) {
    return static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
}

}  // namespace

class TestQuantizeCommand final : public QObject {
    Q_OBJECT
    /// Over the whole test set.
    void cFile_answersAsTheIntegers() {
        using namespace rondo;
        for (const char* bits : {"8", "4"}) {
            const Outcome made = execute({"export", at("m.safetensors"), "--to", "c", "--bits", bits, "--out",
                                          at("model.c"), "--json"});
            QVERIFY2(made.code == 0, qPrintable(made.err));
            QVERIFY(made.json()["flash_bytes"].toInt() > 0);
            QProcess cc;
            cc.start("cc", {"-std=c99", "-pedantic", "-Wall", "-Wextra", "-Werror", "-O2", "-DRONDO_MAIN",
                            at("model.c"), "-o", at("model")});
            const Outcome compiled = outcomeOf(cc);
            QVERIFY2(compiled.code == 0, qPrintable(compiled.err));

            const std::string file = at("m.safetensors").toStdString();
            const SavedModel model = readModel(file);
            const Samples test = dataOf(model, file).test;
            const QuantizedModel integers(model.plan, model.weights, rangesOf(model, file),
                                          *bits == '8' ? Precision::Int8 : Precision::Int4);
            QString expected;
            for (std::int64_t i = 0; i < test.size(); ++i)
                expected +=
                    QString::number(classOf(integers.forward(integers.quantizeInput(test, i)).scores)) + '\n';
            QFile samples(at("samples"));
            QVERIFY(samples.open(QIODevice::WriteOnly | QIODevice::Truncate));
            samples.write(reinterpret_cast<const char*>(test.pixels.data()),
                          static_cast<qint64>(test.pixels.size()));
            samples.close();
            QProcess program;
            program.setStandardInputFile(at("samples"));
            program.start(at("model"));
            const Outcome answered = outcomeOf(program);
            QCOMPARE(answered.code, 0);
            QVERIFY(answered.out == expected);
        }
    }

    QTemporaryDir folder_;
    QString at(const QString& name) const { return folder_.filePath(name); }

    /// Trains with these settings and returns the report; the model is in m.safetensors.
    QJsonObject train(const QStringList& settings) {
        QStringList run{"run", kRuns + "welcome.json", "--quiet", "--json", "--weights", at("m.safetensors")};
        for (const QString& setting :
             QStringList{"workers=1", "algorithm.kind=single", "evaluate_every=0"} + settings)
            run << "--set" << setting;
        const Outcome trained = call(run);
        return trained.code == 0 ? trained.json() : QJsonObject{{"error", trained.err}};
    }

    static QString refusal(const QStringList& arguments) {
        const Outcome outcome = execute(arguments);
        return outcome.code == 2 ? outcome.err : QString("exit code %1: ").arg(outcome.code) + outcome.err;
    }

  private Q_SLOTS:
    void eightBits_keepAccuracyInAQuarterOfTheBytes_data() {
        QTest::addColumn<QStringList>("settings");
        const QStringList digits{"data.train=3000", "data.test=1000", R"(stop={"steps":400})"};
        QTest::newRow("mlp") << QStringList{"model.kind=mlp", "model.hidden=[100]"} + digits;
        QTest::newRow("normalised") << QStringList{"model.kind=lenet"} + digits +
                                           QStringList{"data.normalise=true"};
        QTest::newRow("lenet, batch") << QStringList{"model.kind=lenet", "model.norm=batch"} + digits;
        QTest::newRow("lenet, MNIST") << QStringList{"model.kind=lenet", "data.kind=idx",
                                                     "data.path=" + at("mnist-10k"), R"(stop={"steps":300})"};
    }
    void eightBits_keepAccuracyInAQuarterOfTheBytes() {
        SKIP_UNLESS_ROW("mlp");
        QFETCH(QStringList, settings);
        const QString mnist = sourcePath("../shared/data/mnist-10k");
        if (settings.contains("data.kind=idx") &&
            !(QFile::exists(mnist) && QFile::link(mnist, at("mnist-10k"))))
            QSKIP("needs ../shared/data/mnist-10k");
        const QJsonObject report = train(settings);
        QVERIFY2(report.contains("test_accuracy"), qPrintable(report["error"].toString()));
        const Outcome quantized = execute({"quantize", at("m.safetensors"), "--json"});
        QVERIFY2(quantized.code == 0, qPrintable(quantized.err));
        const QJsonArray models = quantized.json()["models"].toArray();
        QCOMPARE(models.size(), 4);
        const QJsonObject floats = models[0].toObject(), eight = models[2].toObject();
        QCOMPARE(eight["precision"].toString(), "int8");
        // The floats of LibTorch add in another order: a sample on the border may fall on the other side.
        QVERIFY(std::abs(floats["accuracy"].toDouble() - report["test_accuracy"].toDouble()) < 0.0015);
        QVERIFY(floats["accuracy"].toDouble() > 0.8);
        QVERIFY(eight["accuracy"].toDouble() > floats["accuracy"].toDouble() - 0.01);
        QVERIFY(eight["flash_bytes"].toDouble() < 0.265 * floats["flash_bytes"].toDouble());

        cFile_answersAsTheIntegers();
    }

    void wrongInput_isNamedAndNothingIsWritten() {
        const QStringList quick{"data.train=100", "data.test=50", R"(stop={"steps":2})"};
        QVERIFY(train(quick + QStringList{"model.kind=resnet20"}).contains("status"));
        const QStringList toC{"export", at("m.safetensors"), "--to", "c", "--out", at("old.c")};
        QFile old(at("old.c"));
        QVERIFY(old.open(QIODevice::WriteOnly) && old.write("mine") == 4);
        old.close();
        QString why = refusal(toC);
        QVERIFY2(why.contains("stem: group normalisation cannot be quantised"), qPrintable(why));
        why = refusal({"quantize", at("m.safetensors")});
        QVERIFY2(why.contains("group normalisation"), qPrintable(why));
        QVERIFY(train(quick + QStringList{"model.kind=logistic"}).contains("status"));
        why = refusal(toC + QStringList{"--bits", "5"});
        QVERIFY2(why.contains("--bits: 5, expected 8 or 4"), qPrintable(why));
        why = refusal({"export", at("m.safetensors"), "--to", "onnx", "--bits", "8"});
        QVERIFY2(why.contains("--bits") && why.contains("--to c"), qPrintable(why));
        why = refusal({"quantize", at("old.c")});
        QVERIFY2(why.contains("old.c"), qPrintable(why));
        why = refusal({"quantize", at("m.safetensors"), "--settings", kRuns + "spirals.json"});
        QVERIFY2(why.contains("input shape 1×28×28"), qPrintable(why));
        QVERIFY(old.open(QIODevice::ReadOnly));
        QCOMPARE(old.readAll(), QByteArray("mine"));
    }

    void dataThatIsElsewhere_isNamedWithTheOptionThatFindsIt() {
        QTemporaryDir elsewhere;
        const QString table = elsewhere.filePath("flowers.csv");
        QFile rows(table);
        QVERIFY(rows.open(QIODevice::WriteOnly));
        for (int i = 0; i < 60; ++i)
            rows.write(QStringLiteral("%1,%2,%3\n").arg(i).arg(i * 7 % 13).arg(i < 30 ? "a" : "b").toUtf8());
        rows.close();
        const QStringList settings{"data.kind=csv", "data.path=" + table, "model.kind=logistic",
                                   R"(stop={"steps":5})"};
        const QJsonObject report = train(settings);
        QVERIFY2(report.contains("status"), qPrintable(report["error"].toString()));
        QFile file(at("m.safetensors"));
        QVERIFY(file.open(QIODevice::ReadOnly) && !file.readAll().contains(elsewhere.path().toUtf8()));
        const QStringList quantize{"quantize", at("m.safetensors")};
        const QString why = refusal(quantize);
        QVERIFY2(why.contains("flowers.csv") && why.contains("--data PATH"), qPrintable(why));
        QCOMPARE(execute(quantize + QStringList{"--data", table}).code, 0);
        QVERIFY(QFile::copy(table, at("flowers.csv")));
        QCOMPARE(execute(quantize).code, 0);
        QVERIFY(train({"data.train=100", "data.test=50", R"(stop={"steps":2})"}).contains("status"));
        const QString made = refusal(quantize + QStringList{"--data", table});
        QVERIFY2(made.contains("--data: ") && made.contains("built-in digits"), qPrintable(made));
    }

    void halfPrecision_isAFileThatAnswersAsWell() {
        SKIP_UNLESS_EXHAUSTIVE();
        QVERIFY(train({"data.train=1000", "data.test=500", R"(stop={"steps":60})"}).contains("status"));
        const QStringList toHalf{"export", at("m.safetensors"), "--to", "safetensors"};
        const Outcome made = execute(toHalf + QStringList{"--bits", "16", "--out", at("half.safetensors")});
        QVERIFY2(made.code == 0, qPrintable(made.err));
        const auto accuracyOf = [&](const char* name, int precision) {
            const QJsonArray models = execute({"quantize", at(name), "--json"}).json()["models"].toArray();
            return models[precision].toObject()["accuracy"].toDouble();
        };
        QCOMPARE(accuracyOf("half.safetensors", 0), accuracyOf("m.safetensors", 1));
        const QString why = refusal(toHalf + QStringList{"--bits", "8"});
        QVERIFY2(why.contains("--bits: 8, expected 32 or 16"), qPrintable(why));
    }

    void olderWeights_takeTheirDataFromSettings_data() {
        QTest::addColumn<QByteArray>("absent");
        QTest::newRow("of version 0.1") << QByteArray("rondo_");
        QTest::newRow("without data") << QByteArray("rondo_trained");
    }
    void olderWeights_takeTheirDataFromSettings() {
        QFETCH(QByteArray, absent);
        QVERIFY(train({"data.train=100", "data.test=50", R"(stop={"steps":2})"}).contains("status"));
        QFile file(at("m.safetensors"));
        QVERIFY(file.open(QIODevice::ReadWrite));
        const QByteArray bytes = file.readAll().replace(absent, QByteArray(absent).replace('o', 'x'));
        QVERIFY(file.seek(0) && file.write(bytes) == bytes.size());
        file.close();
        const QStringList toC{"export", at("m.safetensors"), "--to", "c", "--out", at("new.c")};
        QFile::remove(at("new.c"));
        const QString why = refusal(toC);
        QVERIFY2(why.contains("--settings"), qPrintable(why));
        QVERIFY(!QFile::exists(at("new.c")));
        const Outcome made = execute(toC + QStringList{"--settings", kRuns + "welcome.json"});
        QVERIFY2(made.code == 0, qPrintable(made.err));
        QVERIFY(QFile::exists(at("new.c")));
    }
};

RONDO_TEST(TestQuantizeCommand)

}  // namespace tst_quantize_command

#include "tst_quantize_command.moc"
