// Outputs never destroy anything, and names never send commands to the terminal.
#include <signal.h>

#include <QDir>
#include <QTest>

#include "engine/base/streamed_file.h"
#include "engine/base/terminal.h"
#include "engine/events/recording.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_outputs {

using namespace rondo;
using namespace rondo::test;

class TestOutputs : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    QString at(const QString& name) const { return folder_.filePath(name); }
    QByteArray read(const QString& name) const {
        QFile file(at(name));
        return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
    }
    bool write(const QString& name, const QByteArray& bytes) const {
        QFile file(at(name));
        return file.open(QIODevice::WriteOnly) && file.write(bytes) == bytes.size();
    }
    /// Runs a shell command in the folder; "$0" is rondo-cli.
    Outcome shell(const QString& command) const {
        QProcess process;
        process.setWorkingDirectory(folder_.path());
        process.start("sh", {"-c", command, kCli});
        return outcomeOf(process);
    }
    Outcome cli(const QString& arguments) const {
        Program program(arguments.split(' '), folder_.path());
        return outcomeOf(program);
    }

  private Q_SLOTS:
    void initTestCase() {
        QByteArray table = "x,y,label\n";
        for (int i = 0; i < 60; ++i)
            table += QString("%1,%2,%3\n").arg(i % 7).arg(i % 11).arg(i % 2).toUtf8();
        QVERIFY(write("t.csv", table));
        QVERIFY(write("s.json", R"({"workers":2,"batch":4,"data":{"kind":"csv","path":"t.csv"},
                                    "model":{"kind":"mlp","hidden":[200]},"stop":{"steps":4}})"));
        QCOMPARE(shell("ln -s t.csv soft && ln t.csv hard && ln -s new dangling && mkdir sub").code, 0);
        QCOMPARE(cli("run s.json --weights w.safetensors --record r.rondo --checkpoint c.safetensors").code,
                 0);
    }
    void unsafeOutput_isRefused_data() {
        QTest::addColumn<QString>("arguments");
        QTest::addColumn<QString>("file");
        const auto row = [](const char* arguments, const char* file) {
            QTest::newRow(arguments) << QString(arguments) << QString(file);
        };
        row("run s.json --record t.csv", "t.csv");
        row("run s.json --report soft", "t.csv");
        row("run s.json --weights hard", "t.csv");
        row("run s.json --report sub/../s.json", "s.json");
        row("run s.json --sweep seed=1,2 --csv t.csv", "t.csv");
        row("run s.json --set model.start_from=w.safetensors --weights w.safetensors", "w.safetensors");
        row("run s.json --resume c.safetensors --weights c.safetensors", "c.safetensors");
        row("run s.json --report new --weights ./dangling", "new");
        row("run s.json --report sub", "sub");
        row("run s.json --set model.start_from=t.csv --record r.rondo", "r.rondo");
        row(R"(run s.json --set model={"kind":"layers","layers":["gelu"]} --weights gelu.c)", "gelu.c");
        row("profile s.json --out t.csv", "t.csv");
        row("export w.safetensors --to c --out t.csv", "t.csv");
        row("schedule --kind gpipe --times t.csv --svg soft", "t.csv");
    }
    void unsafeOutput_isRefused() {
        QFETCH(QString, arguments);
        QFETCH(QString, file);
        const QByteArray before = read(file);
        QCOMPARE(cli(arguments).code, 2);
        QCOMPARE(read(file), before);
    }
    void resumedCheckpoint_devices_andPipes_stayAllowed() {
        QCOMPARE(cli("run s.json --set stop.steps=6 --resume c.safetensors --checkpoint c.safetensors "
                     "--report /dev/null --record /dev/null")
                     .code,
                 0);
        QVERIFY(write("log", "earlier\n"));
        QCOMPARE(shell("cat s.json | \"$0\" run /dev/stdin --report /dev/stdout >> log").code, 0);
        QVERIFY(read("log").startsWith("earlier\n{"));
    }
    void recording_hasOneWriter_andStaysUntilARunStarts() {
        const QByteArray before = read("r.rondo");
        const auto recorder = Recorder::create(at("r.rondo").toStdString());
        QVERIFY(recorder.ok() && !Recorder::create(at("r.rondo").toStdString()).ok());
        QCOMPARE(cli("run s.json --record r.rondo").code, 2);
        (*recorder)->publish(RunEnded{});
        (*recorder)->finish();
        QCOMPARE(read("r.rondo"), before);
    }
    void fileSizeLimit_isReported_andOldFilesStay() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const QString option :
             {"--report", "--checkpoint", "--weights", "--record", "--sweep seed=1..30 --csv"}) {
            QVERIFY(write("old", "old"));
            const Outcome outcome = shell("ulimit -f 1; exec \"$0\" run s.json --quiet " + option + " old");
            QCOMPARE(outcome.code, 1);
            QVERIFY2(outcome.err.contains("File too large"), qPrintable(outcome.err));
            QCOMPARE(read("old"), "old");
            QVERIFY(QDir(folder_.path()).entryList({"*.part"}).isEmpty());
        }
    }
    void recording_isUnderItsNameWhileItGrows_andThePreviousOneWaitsBesideIt() {
        QVERIFY(write("grows", "old"));
        const auto file = StreamedFile::open(at("grows").toStdString());
        QVERIFY((*file)->write("ne") && (*file)->replaceContents() && (*file)->write("w"));
        QCOMPARE(read("grows"), "new");
        QVERIFY(StreamedFile::isBeingWritten(at("grows").toStdString()));
        QCOMPARE(read(QDir(folder_.path()).entryList({"grows.*.part"}).value(0)), "old");
        QVERIFY((*file)->close());
        QCOMPARE(QDir(folder_.path()).entryList({"grows*"}), QStringList{"grows"});
    }
    void lostStandardOutput_failsTheCommand() {
        for (const QString command :
             {"--help > /dev/full", "plan --model gpt2 > /dev/full", "predict s.json >&-",
              "schedule --kind Schedule1F1B > /dev/full", "export r.rondo --to csv --out - > /dev/full"}) {
            const Outcome outcome = shell("exec \"$0\" " + command);
            QVERIFY2(outcome.code == 1 && outcome.err.count("standard output: ") == 1, qPrintable(command));
        }
    }
    void anExportToAFullDisk_isAFailureAndNotBadInput() {
        SKIP_UNLESS_EXHAUSTIVE();
        QCOMPARE(cli("run s.json --quiet --weights full.safetensors").code, 0);
        for (const QString source : {"r.rondo --to csv", "full.safetensors --to c",
                                     "full.safetensors --to onnx", "full.safetensors --to safetensors"}) {
            const Outcome outcome = cli("export " + source + " --out /dev/full");
            QVERIFY2(outcome.code == 1 && outcome.err.contains("/dev/full"), qPrintable(source));
            QCOMPARE(cli("export " + source + " --out no/folder").code, 2);
        }
    }
    void aRunThatLosesItsOnlyModel_saysSoInItsReport() {
        const Outcome outcome =
            cli(R"(run s.json --quiet --json --weights lost.safetensors --set run_on=processes )"
                R"(--set algorithm={"kind":"zero","stage":3} --set stop.steps=8 --set faults=[)"
                R"({"kind":"kill","worker":1,"at_step":1},{"kind":"kill","worker":1,"at_step":2},)"
                R"({"kind":"kill","worker":1,"at_step":3},{"kind":"kill","worker":1,"at_step":4}])");
        QVERIFY(outcome.code == 1 && !QFile::exists(at("lost.safetensors")));
        QVERIFY(outcome.out.contains("4 times without progress"));
        QVERIFY(outcome.out.contains("No weights can be saved") && outcome.err.contains("not written"));
    }
    void quietResume_stillSaysWhatDiffers() {
        QCOMPARE(cli("run s.json --quiet --set stop.steps=2 --checkpoint quiet.safetensors").code, 0);
        const Outcome resumed =
            cli("run s.json --quiet --set stop.steps=4 --set optimizer.learning_rate=0.25 "
                "--resume quiet.safetensors");
        QCOMPARE(resumed.code, 0);
        QVERIFY2(resumed.out.contains("optimizer.learning_rate was"), qPrintable(resumed.out));
    }
    void controlCharacters_areEscaped() {
        QCOMPARE(escapeControls("a\x1b[2J\r\u009b\u202e\xff\u00e4\n"),
                 "a\\u001b[2J\\u000d\\u009b\\u202e\ufffd\u00e4\n");
        const QString name = QString("a\x1b[2J") + QChar(0x9b) + QChar(0x202e);
        for (const QString& arguments : {"run s.json --set data.label=" + name, "replay " + name, name,
                                         "run s.json --json --set name=" + name}) {
            const Outcome outcome = cli(arguments);
            const QString printed = outcome.out + outcome.err;
            QVERIFY2(printed.contains("[2J"), qPrintable(printed));
            for (const int control : {0x1b, 0x9b, 0x202e}) QVERIFY(!printed.contains(QChar(control)));
        }
    }
    void class_survivesASuspendedHost() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QStringList settings{"--set", "workers=2",
                                   "--set", R"(data={"kind":"moons"})",
                                   "--set", "stop.steps=4000",
                                   "--set", "evaluate_every=100",
                                   "--set", "compression.kind=top_k",
                                   "--set", R"(model={"kind":"mlp","hidden":[8]})"};
        HostProgram host(settings, {"--report", at("class.json")});
        Program first(host.joining("first")), second(host.joining("second"));
        const auto awaitText = [](Program& program, const char* text) {
            program.setReadChannel(QProcess::StandardError);
            for (QString line = program.line(); !line.isEmpty(); line = program.line())
                if (line.contains(text)) return true;
            return false;
        };
        QVERIFY(awaitText(host, "test accuracy"));
        ::kill(static_cast<pid_t>(host.processId()), SIGSTOP);
        const bool lost =
            awaitText(first, "nothing received for") && awaitText(second, "nothing received for");
        ::kill(static_cast<pid_t>(host.processId()), SIGCONT);
        QVERIFY(lost);
        QCOMPARE(host.code(), 0);
        const Outcome undisturbed =
            call(QStringList{"run", kRuns + "welcome.json", "--json", "--quiet"} + settings);
        QCOMPARE(undisturbed.json()["steps"].toInt(), 4000);
        QCOMPARE(jsonIn(at("class.json"))["weights_sha256"], undisturbed.json()["weights_sha256"]);
    }
};

RONDO_TEST(TestOutputs)

}  // namespace tst_outputs

#include "tst_outputs.moc"
