// rondo-cli run EXAMPLE --answer
#include <QJsonArray>
#include <QJsonObject>
#include <QTest>
#include <cmath>

#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_answer_command {

using namespace rondo::test;

class TestAnswerCommand : public QObject {
    Q_OBJECT
    static QJsonObject answerOf(const QStringList& arguments) {
        return call(QStringList{"run"} + arguments + QStringList{"--answer", "--json", "--quiet"}).json();
    }
    static QJsonValue valueOf(const QJsonObject& answer, int alternative, int metric = 0) {
        return answer["alternatives"][alternative]["values"][metric];
    }

  private Q_SLOTS:
    void theValues_followTheMeasure() {
        const QJsonObject answer = answerOf({"pipeline-gpipe"});
        QCOMPARE(answer["question"].toString(), "Does 1F1B shrink the pipeline bubble?");
        QCOMPARE(answer["alternatives"][1]["label"].toString(), "1F1B");
        for (const int schedule : {0, 1})
            QVERIFY(std::abs(valueOf(answer, schedule).toDouble() - 3.0 / 11) < 1e-3);
        // The first stage stores eight micro-batches under GPipe, and four under 1F1B.
        QCOMPARE(valueOf(answer, 0, 1).toDouble() / valueOf(answer, 1, 1).toDouble(), 2);
        QVERIFY(answer["answer"].toString().startsWith("No. The bubble is 27%"));
    }

    void aClaimThatFails_leavesThePlainResults() {
        const QJsonObject answer = answerOf({"pipeline-gpipe", "--set", "algorithm.micro_batches=2"});
        QVERIFY(
            answer["answer"].toString().startsWith("The bubble is 60% with GPipe, the same as with 1F1B."));
    }

    void anotherSetting_leavesThePlainResults() {
        const QJsonObject answer = answerOf({"pipeline-gpipe", "--set", "stop.steps=3"});
        QVERIFY(!answer["is_conclusion"].toBool(true));
        QVERIFY(answer["answer"].toString().startsWith("The bubble is 27% with GPipe"));
    }

    void aControlWithoutEffect_isNoAnswer_andASweepWarnsOfIt() {
        const QStringList onThreads{"run",   "zero-fsdp", "--quiet", "--set",         "stop.steps=1",
                                    "--set", "workers=2", "--set",   "run_on=threads"};
        const Outcome sweep = call(onThreads + QStringList{"--sweep", "cluster.link.gbit_per_s=1,10"});
        QVERIFY2(sweep.code == 0 && sweep.err.contains("cluster.link.gbit_per_s have no effect"),
                 qPrintable(sweep.err));
        const QJsonObject answer =
            answerOf({"zero-fsdp", "--set", "stop.steps=1", "--set", "algorithm.stage=1"});
        QCOMPARE(answer["answer"].toString().section(',', 0, 1),
                 "These runs cannot answer the question, because algorithm.prefetch has no effect unless "
                 "algorithm.stage is 3");
    }

    void theRanges_areThoseOfSeparateRuns() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QJsonObject answer =
            answerOf({"serve-queue", "--set", "requests.count=200", "--set", "seed=7", "--seeds", "3"});
        std::vector<double> latencies;
        for (const char* seed : {"seed=7", "seed=8", "seed=9"}) {
            const QJsonObject plain =
                call({"run", "serve-queue", "--set", "requests.count=200", "--set", seed, "--json"}).json();
            latencies.push_back(plain["latency_ms"]["p95"].toDouble() / 1000);
        }
        QCOMPARE(answer["alternatives"][1]["ranges"][0][0].toDouble(), std::ranges::min(latencies));
        QCOMPARE(answer["alternatives"][1]["ranges"][0][1].toDouble(), std::ranges::max(latencies));
    }

    void aLatency_isInSeconds() {
        const QJsonObject answer = answerOf({"serve-queue", "--set", "requests.count=200"});
        const QJsonObject plain =
            call({"run", "serve-queue", "--set", "requests.count=200", "--json"}).json();
        QCOMPARE(valueOf(answer, 1).toDouble(), plain["latency_ms"]["p95"].toDouble() / 1000);
    }

    void aPassingStraggler_isMeasuredWhileItLasts() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QJsonObject answer = answerOf({"straggler-strikes", "--set", "stop.steps=90"});
        for (int i = 1; i < 5; ++i)
            QVERIFY(valueOf(answer, i).toDouble() > 1.5 * valueOf(answer, i - 1).toDouble());
    }

    void aFailedRun_isNull_andPartOfTheAnswer() {
        const Outcome text = call({"run", "break-send-first", "--answer"});
        QCOMPARE(text.code, 0);
        QVERIFY2(
            text.out.startsWith("Why does this ring hang?") && text.out.contains("so the run deadlocks."),
            qPrintable(text.out));
        const QJsonObject answer = answerOf({"break-send-first", "--set", "stop.steps=3"});
        QVERIFY(valueOf(answer, 0).isNull());
        QCOMPARE(valueOf(answer, 1).toInt(), 3);
    }

    void whatHasNoAnswer_isRefused() {
        for (const QStringList& arguments :
             {QStringList{"run", sourcePath("resources/jobs/busy-cluster.json"), "--answer"},
              QStringList{"run", "top-k", "--answer", "--sweep", "seed=1,2"},
              QStringList{"run", "top-k", "--seeds", "3"},
              QStringList{"run", "top-k", "--answer", "--seeds", "0"},
              QStringList{"run", "top-k", "--answer", "--record", "never.rondo"}}) {
            const Outcome outcome = call(arguments);
            QVERIFY2(outcome.code == 2 && outcome.out.isEmpty(), qPrintable(outcome.err));
        }
    }
};

RONDO_TEST(TestAnswerCommand)

}  // namespace tst_answer_command

#include "tst_answer_command.moc"
