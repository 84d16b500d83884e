// A coordinator whose workers take long to send their weights and states.
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_slow_workers {

using namespace rondo;
using namespace rondo::test;
using namespace std::chrono_literals;

class TestSlowWorkers : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void state_isAwaitedOnlyWhileBytesMove() {
        for (const bool moves : {true, false}) {
            const QTemporaryDir folder;
            Coordinated run(runOf(SingleAlgorithm{}, 1));
            run.pool.patience = 1s;
            run.pool.bytesMove = moves;
            run.pool.onReport = [moves](MemberId, RankReport& report) {
                if (!std::holds_alternative<StateAtEnd>(report)) return true;
                if (moves) std::this_thread::sleep_for(2s);
                return moves;
            };
            TrainingOptions options;
            options.checkpoints.file = folder.filePath("last").toStdString();
            run.train(options);
            QCOMPARE(QFile::exists(folder.filePath("last")), moves);
        }
    }

    void uploadForAnEvaluation_isNoTrainingTime() {
        Coordinated run(runOf(AllReduceAlgorithm{}, 2));
        run.pool.onReport = [&](MemberId, RankReport& report) {
            const auto* ready = std::get_if<ReadyForEvaluation>(&report);
            if (ready && !ready->weights.empty() &&
                run.sink.untilDone(static_cast<std::size_t>(ready->stepsDone)))
                run.pool.skippedTime = run.pool.skippedTime.load() + 1h;
            return true;
        };
        const Report report = run.train().report;
        QVERIFY(run.pool.skippedTime.load() == 3h);
        QVERIFY(report.seconds > 0 && report.seconds < 3600);
    }

    void standstill_endsTheShownRate() {
        Coordinated run(runOf(AllReduceAlgorithm{}, 2));
        struct RateLog final : EventSink {
            std::atomic<bool> standsStill = false, sawZero = false;
            void publish(std::span<Event> batch) override {
                for (const Event& event : batch)
                    if (const auto* rate = std::get_if<Throughput>(&event); rate && standsStill)
                        sawZero = sawZero || rate->samplesPerSecond == 0;
            }
        } rates;
        run.pool.onReport = [&](MemberId member, RankReport& report) {
            const auto* ended = std::get_if<StepEnded>(&report);
            if (!ended || ended->step.value != 8 || member != 1) return true;
            rates.standsStill = true;
            for (int pauses = 0; !rates.sawZero && pauses < 600; ++pauses) std::this_thread::sleep_for(100ms);
            rates.standsStill = false;
            return true;
        };
        QCOMPARE(coordinateTraining(run.spec, run.control, rates, run.pool, run.inbox, {}).report.steps, 24);
        QVERIFY(rates.sawZero);
    }

    void linkThatStallsInEveryWorld_failsTheRun() {
        Coordinated run(runOf(AllReduceAlgorithm{}, 2));
        run.pool.onCommand = [&](MemberId member, const RankCommand& command) {
            if (const auto* world = std::get_if<BeginWorld>(&command); world && member == 1)
                run.inbox.post({1, LinkStalled{2, world->generation}});
        };
        const std::string error = run.train().report.error;
        QVERIFY2(error.find("member 1 and member 2 stalled, and relaying") != std::string::npos,
                 error.c_str());
    }
};

RONDO_TEST(TestSlowWorkers)

}  // namespace tst_slow_workers

#include "tst_slow_workers.moc"
