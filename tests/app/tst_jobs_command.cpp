// rondo-cli jobs, and what the other commands do with a cluster's files.
#include <signal.h>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_jobs_command {

using namespace rondo::test;

class TestJobsCommand : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    QString written(const QString& name, const QByteArray& bytes) const {
        QFile file(folder_.filePath(name));
        if (!file.open(QIODevice::WriteOnly) || file.write(bytes) != bytes.size())
            qFatal("cannot write a test file");
        return file.fileName();
    }

  private Q_SLOTS:
    void report_hasCompletionTimesInInputOrder() {
        const QString file = written("jobs.json", R"({"cluster": {"machines": 1, "devices_per_machine": 1},
            "scheduler": {"kind": "fifo", "interval_seconds": 1, "switch_seconds": 0},
            "jobs": [{"arrival_seconds": 2, "devices": 1, "seconds": 1}, {"arrival_seconds": 0, "devices": 1, "seconds": 10},
                     {"arrival_seconds": 1, "devices": 1, "seconds": 2}]})");
        const QJsonObject report =
            call({"jobs", file, "--json", "--set", "scheduler.kind=las", "--compare"}).json();
        QList<double> completions;
        for (const auto job : report["jobs"].toArray())
            completions << job.toObject()["completion_seconds"].toDouble();
        QCOMPARE(completions, (QList<double>{1, 13, 4}));
        QCOMPARE(report["mean_completion_seconds"].toDouble(), 6.0);
        QCOMPARE(report["makespan_seconds"].toDouble(), 13.0);
        QCOMPARE(report["utilisation"].toDouble(), 1.0);
        QCOMPARE(report["policies"][0]["mean_completion_seconds"].toDouble(), 32.0 / 3);
    }

    void aRecording_isReplayedAndExported() {
        const QString recording = folder_.filePath("cluster.rondo"), report = folder_.filePath("report.json");
        const Outcome live = call({"jobs", "migration", "--record", recording, "--report", report});
        QVERIFY2(live.code == 0 && live.out.contains("9 steps"), qPrintable(live.err));
        QCOMPARE(call({"replay", recording}).out, live.out);
        QCOMPARE(call({"replay", recording, "--json"}).json(), jsonIn(report));
        QVERIFY(call({"export", recording, "--to", "csv", "--out", "-"}).out.startsWith("job,name,devices,"));
        QVERIFY(call({"export", recording, "--to", "svg", "--out", "-"}).out.contains("Migrating"));
        QCOMPARE(call({"export", recording, "--to", "perfetto", "--out", folder_.filePath("trace")}).code, 0);
        QVERIFY(call({"export", recording, "--to", "tensorboard"}).err.contains("for a shared cluster"));
    }

    void aTable_isReadWithItsGuessesShown_andCanBeOverridden() {
        const QString file =
            written("trace.csv", "submit,gpus,duration,limit\n50,4,100,10\n60,2,50,10\n70,0,5,5\n");
        const Outcome guessed = call({"jobs", file});
        for (const char* words :
             {"duration from duration", "1 without a GPU", "chose 2 machines with 4 GPUs"})
            QVERIFY2(guessed.out.contains(words), qPrintable(guessed.out + guessed.err));
        const QJsonObject report =
            call({"jobs", file, "--json", "--set", "cluster.machines=1", "--set", "trace.duration=limit"})
                .json();
        QCOMPARE(report["devices"].toInt(), 4);
        QCOMPARE(report["makespan_seconds"].toDouble(), 20.0);
        QVERIFY(
            call({"jobs", file, "--set", "trace.colour=1"}).err.contains("trace.colour: unknown setting"));
        QVERIFY(call({"jobs", file, "--report", file}).err.contains("would be overwritten"));
    }

    void clashingOutputs_areRefusedBeforeAnyWork() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QString name = folder_.filePath("n");
        for (const auto& [weights, option] :
             {std::pair{name, "--report"}, {name + "/", "--record"}, {name + "/a/b", "--report"}}) {
            const Outcome outcome =
                call({"jobs", "interrupted-training", "--weights", weights, option, name});
            QVERIFY2(outcome.code == 2 && outcome.err.contains("is also used for") &&
                         !outcome.err.contains("Training"),
                     qPrintable(outcome.err));
            QVERIFY(!QFile::exists(name));
        }
    }

    void badInput_exitsWith2AndSaysWhatToDo() {
        const QString run = written("run.json", R"({"stop": {"steps": 1}})"),
                      own = written("own.json", R"({"jobs": [{"run": "run.json"}]})");
        const QString million =
            written("million.json", "{\"jobs\": [" + QByteArray("{},").repeated(999'999) + "{}]}");
        const QList<std::pair<QStringList, QString>> cases{
            {{"jobs", "welcome"}, "use rondo-cli run"},
            {{"predict", own}, "use rondo-cli jobs"},
            {{"jobs", "no-such-example"}, "busy-cluster"},
            {{"jobs", million}, "jobs: a list of 1000000, expected a list of at most 250000"},
            {{"jobs", "scheduling", "--set", "jobs.2.devices=3"}, "jobs.2.devices: 3, expected at most 2"},
            {{"jobs", "scheduling", "--sweep-checkpoints"}, "failures.mtbf_seconds"},
            {{"jobs", "scheduling", "--weights", folder_.path()}, "no job trains"},
            {{"jobs", own, "--report", own}, "the cluster's settings"},
            {{"jobs", own, "--record", run}, "a job's run"},
        };
        for (const auto& [arguments, expected] : cases) {
            const Outcome outcome = call(arguments);
            QVERIFY2(outcome.code == 2 && outcome.err.contains(expected),
                     qPrintable(arguments.join(' ') + ": " + outcome.err));
        }
    }

    void anInterruptedJob_endsWithTheWeightsOfAnUndisturbedRun_data() {
        QTest::addColumn<QByteArray>("algorithm");
        QTest::newRow("all-reduce") << QByteArray(R"({"kind": "all_reduce"})");
        QTest::newRow("asynchronous") << QByteArray(R"({"kind": "parameter_server", "mode": "async"})");
        QTest::newRow("PipeDream") << QByteArray(
            R"({"kind": "pipeline", "schedule": "pipedream", "micro_batches": 2})");
    }
    void anInterruptedJob_endsWithTheWeightsOfAnUndisturbedRun() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QByteArray, algorithm);
        const QString run = written(
            "run.json", R"({"run_on": "simulated", "workers": 2, "data": {"kind": "moons", "train": 500},
            "model": {"kind": "mlp", "hidden": [8]}, "optimizer": {"kind": "adam", "schedule": "cosine"},
            "cluster": {"times": {"forward_ms": 100}},
            "stop": {"steps": 60}, "algorithm": )" +
                            algorithm + "}");
        const QString file =
            written("jobs.json",
                    R"({"cluster": {"machines": 2, "devices_per_machine": 2}, "scheduler": {"kind": "srtf"},
            "migration": {"moves": [{"at_seconds": 3, "worker": 1, "machine": 1}]}, "checkpoint": {"interval_seconds": 1},
            "failures": {"planned": [{"at_seconds": 5.9}]},
            "jobs": [{"run": "run.json", "train": true}, {"arrival_seconds": 1, "devices": 4, "seconds": 1}]})");
        const Outcome outcome = call({"jobs", file, "--json", "--weights", folder_.filePath("weights")});
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonObject job = outcome.json()["jobs"].toArray().first().toObject(),
                          alone = call({"run", run, "--json"}).json();
        for (const char* key : {"preemptions", "migrations", "failures"}) QCOMPARE(job[key].toInt(), 1);
        QCOMPARE(job["resumes"].toInt(), 3);
        QCOMPARE(job["weights_sha256"].toString("none"), alone["weights_sha256"].toString());
        QCOMPARE(job["test_accuracy"], alone["test_accuracy"]);
        QVERIFY(QFile::exists(folder_.filePath("weights/job-0.safetensors")));
    }

    void ctrlC_stopsTrainingAndKeepsTheOldReport() {
        const QString report = written("old.json", R"({"old": true})");
        Program jobs(
            {"jobs",
             written("long.json",
                     R"({"jobs": [{"train": true, "devices": 1, "run": {"stop": {"steps": 50000}}}]})"),
             "--report", report});
        jobs.setReadChannel(QProcess::StandardError);
        QVERIFY(jobs.line().startsWith("Training Job 0"));
        ::kill(static_cast<pid_t>(jobs.processId()), SIGINT);
        QCOMPARE(jobs.code(), 1);
        QVERIFY(jobs.readAllStandardError().contains("stopped") && jsonIn(report).contains("old"));
    }

    void completion_offersTheExamples() {
        QVERIFY(call({"--complete", "jobs", ""}).out.contains("shared-link\n"));
    }
};

RONDO_TEST(TestJobsCommand)

}  // namespace tst_jobs_command

#include "tst_jobs_command.moc"
