// Ordinary mishaps of a long run: a closed terminal, a repeated command, a full disk and lost connections.
#include <signal.h>

#include <QRegularExpression>
#include <QTest>

#include "engine/training/checkpoint/checkpoint.h"
#include "tests/support/exhaustive.h"
#include "tests/support/message_facts.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_bad_hour {

using namespace rondo::test;

const QStringList kEndless{"--set", R"(data={"kind":"spirals","train":200,"test":50})",
                           "--set", R"(stop={"steps":100000000})",
                           "--set", "evaluate_every=20",
                           "--set", "model.kind=logistic",
                           "--set", "workers=2"};
const QStringList kRun = QStringList{"run", kRuns + "welcome.json"} + kEndless;

void sendSignal(qint64 process, int number) {
    ::kill(static_cast<pid_t>(process), number);
}

class TestBadHour : public QObject {
    Q_OBJECT
    std::optional<QTemporaryDir> folder_;
    QString errors_;

    /// Reads the program's standard error into `errors_` until it has `pattern`.
    bool prints(QProcess& program, const QString& pattern) {
        program.setReadChannel(QProcess::StandardError);
        const QRegularExpression wanted(pattern, QRegularExpression::DotMatchesEverythingOption);
        while (!(errors_ += QString::fromUtf8(program.readAllStandardError())).contains(wanted))
            if (!program.waitForReadyRead(60'000)) return false;
        return true;
    }
    std::int64_t stepsIn(const QString& checkpoint) const {
        const auto read = rondo::readCheckpoint(folder_->filePath(checkpoint).toStdString());
        return read ? read->stepsDone : -1;
    }
    std::string noticesIn(const QString& report) const {
        return jsonIn(folder_->filePath(report))["notices"]
            .toVariant()
            .toStringList()
            .join('\n')
            .toStdString();
    }

  private Q_SLOTS:
    void init() {
        folder_.emplace();
        errors_.clear();
    }

    void closedTerminal_endsTheRunWithAllItsFiles_data() {
        QTest::addColumn<QString>("runOn");
        for (const char* runOn : {"simulated", "processes"}) QTest::newRow(runOn) << runOn;
    }
    void closedTerminal_endsTheRunWithAllItsFiles() {
        QFETCH(QString, runOn);
        Program run(kRun + QStringList{"--set", "run_on=" + runOn, "--checkpoint", "state.safetensors",
                                       "--weights", "model.safetensors", "--report", "report.json"},
                    folder_->path());
        QVERIFY2(prints(run, "step +20 "), qPrintable(errors_));
        // Nobody reads the output any more, and both the kernel and the shell tell every process.
        run.closeReadChannel(QProcess::StandardError);
        QList<qint64> processes{run.processId()};
        for (qsizetype i = 0; i < processes.size(); ++i) processes += childrenOf(processes[i]);
        for (const qint64 process : processes + processes) sendSignal(process, SIGHUP);
        QCOMPARE(run.code(), 0);
        const QJsonObject report = jsonIn(folder_->filePath("report.json"));
        QCOMPARE(report["status"].toString(), QString("stopped"));
        QCOMPARE(stepsIn("state.safetensors"), report["steps"].toInteger());
        QVERIFY(QFileInfo(folder_->filePath("model.safetensors")).size() > 0);
    }

    void underNohup_theRunGoesOn() {
        SKIP_UNLESS_EXHAUSTIVE();
        QProcess run;
        run.start("nohup", QStringList{kCli} + kRun);
        QVERIFY2(prints(run, "step +20 "), qPrintable(errors_));
        sendSignal(run.processId(), SIGHUP);
        errors_.clear();
        QVERIFY2(prints(run, "(step +\\d+ .*?){200}"), qPrintable(errors_.right(300)));
        QCOMPARE(run.state(), QProcess::Running);
        run.terminate();
        QCOMPARE(outcomeOf(run).code, 0);
    }

    void repeatedCommand_keepsTheCheckpointOfTheCrashedRun() {
        // The model must improve, because a better checkpoint would be kept too.
        const QStringList command = kRun + QStringList{"--set",
                                                       "data.kind=moons",
                                                       "--set",
                                                       "optimizer.learning_rate=0.1",
                                                       "--checkpoint",
                                                       "state.safetensors",
                                                       "--checkpoint-every",
                                                       "10",
                                                       "--report",
                                                       "report.json"};
        const std::int64_t saved = 10;
        {
            const PausedProgram crashed(command, 15, folder_->path());
            QVERIFY2(crashed.hasPaused, qPrintable(crashed.errors));
            QTRY_COMPARE_WITH_TIMEOUT(stepsIn("state.safetensors"), saved, 60'000);
        }
        const QString kept = QString("state-step-%1.safetensors").arg(saved);
        const auto finishes = [&](const QStringList& more, std::int64_t steps) {
            Program run(command + more + QStringList{"--set", QString("stop.steps=%1").arg(steps)},
                        folder_->path());
            return run.code() == 0 && stepsIn("state.safetensors") == steps;
        };
        QVERIFY(finishes({}, 5));
        VERIFY_FACTS(noticesIn("report.json"), "…unfinished run…--resume …" + kept.toStdString() + "…");
        QCOMPARE(stepsIn(kept), saved);

        // Neither a finished run nor the resumed file itself is copied.
        QVERIFY(finishes({"--resume", kept}, saved + 5));
        QVERIFY(finishes({"--resume", "state.safetensors"}, saved + 10));
        QCOMPARE(QDir(folder_->path()).entryList({"*.safetensors"}).join(" "), kept + " state.safetensors");
    }

    void fullDisk_isReportedDuringTheRun_andInItsReport() {
        Program run(
            kRun + QStringList{"--record", "/dev/full", "--weights", "/dev/full", "--report", "report.json"},
            folder_->path());
        QVERIFY2(prints(run, "warning: [^\n]*No space left.*step +\\d+ "), qPrintable(errors_));
        run.terminate();
        QCOMPARE(run.code(), 1);
        VERIFY_FACTS(noticesIn("report.json"),
                     "…No space left…without being recorded…weights were not saved…");
    }

    void lostWorker_isAnnouncedOnce() {
        HostProgram host(kEndless);
        const Program stays(host.joining("desk-1"));
        Program victim(host.joining("desk-2"));
        QVERIFY2(prints(host, "step +20 "), qPrintable(errors_));
        errors_.clear();
        victim.kill();
        QVERIFY2(prints(host, "continuing from step.*step +\\d+ "), qPrintable(errors_));
        QVERIFY2(errors_.count("desk-2") == 1, qPrintable(errors_));
    }

    void workersThatAllCrash_areAwaited_andTheRunGoesOn() {
        HostProgram host(kEndless);
        Program first(host.joining("desk-1")), second(host.joining("desk-2"));
        QVERIFY2(prints(host, "step +40 "), qPrintable(errors_));
        first.kill();
        second.kill();
        QVERIFY2(prints(host, "No worker is left[^\n]*waits up to 60 s"), qPrintable(errors_));
        errors_.clear();
        const Program third(host.joining("desk-1")), fourth(host.joining("desk-2"));
        QVERIFY2(prints(host, "continuing from step.*step +\\d+ "), qPrintable(errors_));
        host.terminate();
        QCOMPARE(host.code(), 0);
    }
};

RONDO_TEST(TestBadHour)

}  // namespace tst_bad_hour

#include "tst_bad_hour.moc"
