// `rondo-cli export`: its messages, and its files as other programs read them
// (tests/app/read_export.py).
#include <QProcess>
#include <QStandardPaths>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/programs/chromium.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_export {

using namespace rondo::test;

const QString kWelcome = sourcePath("resources/recordings/welcome.rondo");  // of format version 1

class TestExport : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    QString at(const QString& name) const { return folder_.filePath(name); }

    /// rondo-cli in the temporary folder.
    Outcome exports(const QStringList& arguments) {
        QProcess process;
        process.setWorkingDirectory(folder_.path());
        process.start(kCli, QStringList{"export"} + arguments);
        return outcomeOf(process);
    }
    /// What another program reads in a file; empty if this computer can't.
    QJsonObject readAs(const QString& kind, const QString& file) {
        QProcess python;
        python.start("/usr/bin/python3", {sourcePath("tests/app/read_export.py"), kind, file});
        const Outcome outcome = outcomeOf(python);
        if (outcome.code != 0 && outcome.code != 77) qWarning("%s", qPrintable(outcome.err));
        return outcome.json();
    }
    static bool canRead(bool protobuf) {
        const QString library = protobuf ? "google.protobuf" : "json";
        return QProcess::execute("/usr/bin/python3", {"-c", "import " + library}) == 0;
    }
    /// A small run with micro-batches, faults and messages, in today's format.
    QString pipeline() {
        QString file = at("pipeline.rondo");
        if (!QFileInfo::exists(file)) {
            const QStringList settings{"--set", R"(stop={"steps":5})", "--set", "evaluate_every=2"};
            const Outcome run = call(
                QStringList{"run", kRuns + "pipeline-gpipe.json", "--quiet", "--record", file} + settings);
            if (run.code != 0) qWarning("%s", qPrintable(run.err));
        }
        return file;
    }

  private Q_SLOTS:
    void perfetto_hasASliceForEachSpan_andAnArrowForEachMessage_data() {
        QTest::addColumn<QString>("recording");
        QTest::newRow("version 1") << kWelcome;
        QTest::newRow("pipeline") << pipeline();
    }
    void perfetto_hasASliceForEachSpan_andAnArrowForEachMessage() {
        if (!canRead(true)) QSKIP("needs python3-protobuf");
        QFETCH(QString, recording);
        QCOMPARE(exports({recording, "--to", "perfetto", "--out", at("trace")}).code, 0);
        QCOMPARE(exports({recording, "--to", "csv", "--table", "spans", "--out", at("spans.csv")}).code, 0);
        const QJsonObject trace = readAs("perfetto", at("trace"));
        const QJsonArray slices = trace["slices"].toArray(), arrows = trace["arrows"].toArray();
        QVERIFY(slices.size() > 10);
        QCOMPARE(slices.size(), readAs("csv", at("spans.csv"))["rows"].toArray().size());
        QCOMPARE(trace["unknown"].toInt(), 0);
        QVERIFY(arrows.size() > 10);
        for (const auto& arrow : arrows) {
            const QJsonArray from = arrow[0].toArray(), to = arrow[1].toArray();
            QVERIFY(from[0].toInteger() <= to[0].toInteger());
            QVERIFY(from[1] != to[1]);
        }
    }
    void arrowsOfAPipeline_leadFromPassToPass() {
        if (!canRead(true)) QSKIP("needs python3-protobuf");
        QCOMPARE(exports({pipeline(), "--to", "perfetto", "--out", at("passes")}).code, 0);
        int forward = 0;
        for (const auto& arrow : readAs("perfetto", at("passes"))["arrows"].toArray())
            if (arrow[0][2].toString() == "forward 1") {
                QCOMPARE(arrow[1][2].toString(), "forward 1");
                ++forward;
            }
        QVERIFY(forward > 0);
    }
    void tensorboard_hasTheCurves_byStepAndTime() {
        if (!canRead(true)) QSKIP("needs python3-protobuf");
        const Outcome outcome = exports({kWelcome, "--to", "tensorboard", "--json"});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QString file = outcome.json()["file"].toString();
        QCOMPARE(file, "tensorboard/welcome/events.out.tfevents.welcome");
        const QJsonObject log = readAs("tensorboard", at(file));
        QCOMPARE(log["version"].toString(), "brain.Event:2");
        QCOMPARE(log["unknown"].toInt(), 0);
        const QJsonObject scalars = log["scalars"].toObject();
        QCOMPARE(scalars.keys(), (QStringList{"payload_bytes", "test_accuracy", "test_loss", "train_loss"}));
        const QJsonObject report = call({"replay", kWelcome, "--json"}).json();
        const QJsonArray last = scalars["test_accuracy"].toArray().last().toArray();
        QCOMPARE(last[0].toInteger(), report["steps"].toInteger());
        QVERIFY(qAbs(last[2].toDouble() - report["test_accuracy"].toDouble()) < 1e-6);
        QVERIFY(last[1].toDouble() > 1.7e9);
        QCOMPARE(log["texts"]["settings"][0].toString(), "text");
        QCOMPARE(log["hparams"]["workers"].toInt(), 4);
        QCOMPARE(log["hparams"]["algorithm.kind"].toString(), "all_reduce");
    }
    void csv_hasTheFiguresOfTheReport() {
        if (!canRead(false)) QSKIP("needs python3");
        QCOMPARE(exports({kWelcome, "--to", "csv", "--out", at("curve.csv")}).code, 0);
        const QJsonObject report = call({"replay", kWelcome, "--json"}).json();
        const QJsonArray rows = readAs("csv", at("curve.csv"))["rows"].toArray();
        QCOMPARE(rows.size(), report["steps"].toInteger());
        QCOMPARE(rows.last()["step"].toString().toInt(), report["steps"].toInteger());
        QCOMPARE(rows.last()["test_accuracy"].toString().toDouble(), report["test_accuracy"].toDouble());
        QCOMPARE(rows.last()["train_loss"].toString().toDouble(), report["train_loss"].toDouble());

        QCOMPARE(exports({kWelcome, "--to", "csv", "--table", "links", "--out", at("links.csv")}).code, 0);
        qint64 bytes = 0;
        for (const auto& link : readAs("csv", at("links.csv"))["rows"].toArray())
            bytes += link.toObject()["payload_bytes"].toString().toLongLong();
        QCOMPARE(bytes, report["traffic"]["payload_bytes"].toInteger());
    }
    void svg_isAPictureThatABrowserDraws() {
        SKIP_UNLESS_EXHAUSTIVE();
        if (!canRead(false)) QSKIP("needs python3");
        QCOMPARE(exports({kWelcome, "--to", "svg", "--out", at("run.svg")}).code, 0);
        const QString texts = QJsonDocument(readAs("svg", at("run.svg"))["texts"].toArray()).toJson();
        QVERIFY(texts.contains("Transfer and waiting"));  // the recording is of an earlier version
        for (const char* words :
             {"Ring of four", "Loss", "Accuracy", "\"Step\"", "rank 3", "Forward", "400 steps in "})
            QVERIFY2(texts.contains(words), words);
        const QString browser = QStandardPaths::findExecutable("chromium");
        if (browser.isEmpty()) QSKIP("needs chromium to draw it");
        QProcess process;
        process.start(browser, drawingFlags(at("browser"), at("run.svg"), at("run.png"), {800, 900}));
        QVERIFY2(outcomeOf(process).code == 0, "chromium");
        QVERIFY(QFileInfo(at("run.png")).size() > 20'000);
    }

    void withoutOut_theFileIsNew() {
        QCOMPARE(exports({kWelcome, "--to", "csv"}).out.section(':', 0, 0), "welcome.csv");
        QCOMPARE(exports({kWelcome, "--to", "csv"}).out.section(':', 0, 0), "welcome-2.csv");
        const Outcome piped = exports({kWelcome, "--to", "CSV", "--out", "-"});
        QFile file(at("welcome.csv"));
        QVERIFY(file.open(QIODevice::ReadOnly));
        QCOMPARE(piped.out.toUtf8(), file.readAll());
    }
    void damagedRecording_isExportedUpToTheDamage() {
        QFile file(kWelcome);
        QVERIFY(file.open(QIODevice::ReadOnly));
        QFile cut(at("cut.rondo"));
        QVERIFY(cut.open(QIODevice::WriteOnly));
        cut.write(file.readAll().chopped(100'000));
        cut.close();
        const Outcome outcome = exports({at("cut.rondo"), "--to", "csv", "--json"});
        QCOMPARE(outcome.code, 0);
        QVERIFY2(outcome.err.contains("readable only up to byte"), qPrintable(outcome.err));
        QVERIFY(outcome.json()["cut"].toString().contains("readable only up to byte"));
        QVERIFY(QFileInfo(at("cut.csv")).size() > 1000);
    }
    void recording_isntReplacedByItsExport() {
        const QString own = at("own.rondo");
        QVERIFY(QFile::copy(kWelcome, own));
        const Outcome outcome = exports({own, "--to", "csv", "--out", "own.rondo"});
        QCOMPARE(outcome.code, 2);
        QVERIFY2(outcome.err.contains("choose another file"), qPrintable(outcome.err));
        QCOMPARE(QFileInfo(own).size(), QFileInfo(kWelcome).size());
    }
    void badInput_isNamed_andLeavesNoFile_data() {
        QTest::addColumn<QStringList>("arguments");
        QTest::addColumn<QString>("message");
        const auto row = [](const char* name, const QStringList& arguments, const char* message) {
            QTest::newRow(name) << arguments << QString(message);
        };
        row("unknown format", {kWelcome, "--to", "pdf"},
            "--to: pdf, expected perfetto, tensorboard, csv or svg");
        row("no recording", {kRuns + "welcome.json", "--to", "svg"}, "not a recording");
        row("no file", {"nothing.rondo", "--to", "tensorboard"}, "nothing.rondo: cannot open");
        row("weights", {"w.safetensors", "--to", "csv"},
            "w.safetensors: this file contains weights, but --to csv");
        row("no folder", {kWelcome, "--to", "svg", "--out", "no/such.svg"}, "--out: no such folder");
        row("file as folder", {kWelcome, "--to", "tensorboard", "--out", kWelcome}, "welcome.rondo");
        row("folder that can't be written", {kWelcome, "--to", "csv", "--out", "/proc/run.csv"},
            "can't be written");
        row("table of a picture", {kWelcome, "--to", "svg", "--table", "spans"},
            "--table: this option needs --to csv");
        row("table of a model", {"w.safetensors", "--to", "onnx", "--table", "curve"},
            "--table: this option needs --to csv");
        row("steps of a model", {"w.safetensors", "--to", "torch", "--steps", "3"},
            "--steps: this option needs --to svg");
        row("model of a recording", {kWelcome, "--to", "csv", "--settings", kRuns + "welcome.json"},
            "--settings: this option needs --to onnx");
        row("model to standard output", {"w.safetensors", "--to", "onnx", "--out", "-"},
            "--out: onnx cannot");
        row("unknown table", {kWelcome, "--to", "csv", "--table", "x"},
            "--table: x, expected curve, spans or links");
        row("steps backwards", {kWelcome, "--to", "svg", "--steps", "5..3"}, "--steps: the range 5..3");
        row("both to standard output", {kWelcome, "--to", "svg", "--out", "-", "--json"}, "--json: ");
    }
    void badInput_isNamed_andLeavesNoFile() {
        QFETCH(QStringList, arguments);
        QFETCH(QString, message);
        const auto files = [&] { return QDir(folder_.path()).entryList(QDir::AllEntries | QDir::Hidden); };
        const QStringList before = files();
        const Outcome outcome = exports(arguments);
        QCOMPARE(outcome.code, 2);
        QVERIFY2(outcome.err.contains(message), qPrintable(outcome.err));
        QCOMPARE(files(), before);
    }
};

RONDO_TEST(TestExport)

}  // namespace tst_export

#include "tst_export.moc"
