// Ranks on other machines, coordinated by messages: the same runs as on threads, and runs that lose or gain
// members.
#include <QTest>
#include <boost/json/serialize.hpp>
#include <future>

#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/reference_solutions.h"
#include "tests/support/test_main.h"

namespace tst_coordinated {

using namespace rondo;
using namespace rondo::test;

namespace {

struct Choice {
    const char* name;
    AlgorithmSpec algorithm;
    std::int64_t workers = 4;
};
const std::vector<Choice>& inLockStep() {
    static const std::vector<Choice> choices{
        {"single", SingleAlgorithm{}, 1},
        {"ring", AllReduceAlgorithm{}},
        {"ring of three", AllReduceAlgorithm{}, 3},
        {"tree", AllReduceAlgorithm{.collective = Collective::Tree}},
        {"server", ParameterServerAlgorithm{}},
        {"two servers", ParameterServerAlgorithm{.servers = 2}},
        {"gossip", GossipAlgorithm{}},
        {"map-reduce", MapReduceAlgorithm{}},
        {"1f1b", pipeline(ScheduleChoice::OneFOneB)},
        {"zb_h1", pipeline(ScheduleChoice::ZbH1)},
        {"pipedream", pipeline(ScheduleChoice::PipeDream)},
        {"hybrid", HybridAlgorithm{.data = 2, .pipeline = 2, .tensor = 1}},
    };
    return choices;
}

}  // namespace

class TestCoordinated : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    /// A run that is stopped as a world begins allows its ranks all steps at once, while they may still be in
    /// the world before.
    void commandBeforeTheRankHasBegun_isKept() {
        const auto now = [] { return Nanoseconds(std::chrono::steady_clock::now().time_since_epoch()); };
        const auto network = std::make_shared<LocalNetwork>(1, false, now);
        const ObservedCommunicator::Observer observer = [](Parcel&) {};
        RunLog sink;
        std::promise<bool> ended;
        RemoteRank rank({.tell =
                             [&](std::uint32_t, const RankReport& report) {
                                 const bool well = std::holds_alternative<RankEnded>(report);
                                 if (well || std::holds_alternative<RankFailed>(report))
                                     ended.set_value(well);
                             },
                         .events = sink,
                         .hostNow = now,
                         .connect = [&](const BeginWorld& world, const std::function<Nanoseconds()>&,
                                        const std::stop_token&) -> std::unique_ptr<RankNetwork> {
                             return std::make_unique<RankOfLocalNetwork>(network, world.rank, 1, observer);
                         }});
        BeginWorld world;
        world.rank = Rank{0};
        world.spec = boost::json::serialize(toJson(smallSpec(RunOn::Processes, 1, 8)));
        world.runBegan = now();
        world.firstStep = Step{0};
        world.plannedSteps = 100;
        world.shape = {{1, 28, 28}, 10, 1};
        rank.take(world);
        rank.take(AllowSteps{Step{-1}, true, {}});
        std::thread thread([&] { rank.run(); });
        auto outcome = ended.get_future();
        const bool hasEnded = outcome.wait_for(std::chrono::seconds(60)) == std::future_status::ready;
        rank.close("the test is over");
        thread.join();
        QVERIFY(hasEnded && outcome.get());
    }

    void coordinatedRun_equalsTheRunOnThreads_data() {
        QTest::addColumn<int>("choice");
        for (std::size_t i = 0; i < inLockStep().size(); ++i)
            QTest::newRow(inLockStep()[i].name) << static_cast<int>(i);
    }
    void coordinatedRun_equalsTheRunOnThreads() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(int, choice);
        const Choice& chosen = inLockStep()[static_cast<std::size_t>(choice)];
        RunSpec spec = runOf(chosen.algorithm, chosen.workers);
        if (cutsModel(spec)) spec.model = MlpModel{{31, 30, 29}};
        Coordinated elsewhere(spec);
        const TrainingResult result = elsewhere.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        spec.runOn = RunOn::Threads;
        const TrainingResult threads = train(spec);
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(result.report.steps, threads.report.steps);
        QVERIFY(*result.report.updateL2 > 0.01);
        QCOMPARE(result.report.weightsSha256, threads.report.weightsSha256);
        QCOMPARE(result.report.history.size(), threads.report.history.size());
        for (std::size_t i = 0; i < result.report.history.size(); ++i) {
            const HistoryEntry &here = threads.report.history[i], &there = result.report.history[i];
            QCOMPARE(there.step, here.step);
            QCOMPARE(there.testAccuracy, here.testAccuracy);
            QCOMPARE(there.trainLoss, here.trainLoss);
            QCOMPARE(there.payloadBytes, here.payloadBytes);
            QCOMPARE(there.consensusDistance.has_value(), here.consensusDistance.has_value());
            // Sums in the order in which weights came.
            if (here.consensusDistance)
                compareClosely(*there.consensusDistance, *here.consensusDistance, 1e-6, "consensus_distance");
        }
        QCOMPARE(result.report.links.size(), threads.report.links.size());
        for (std::size_t i = 0; i < result.report.links.size(); ++i) {
            QCOMPARE(result.report.links[i].from, threads.report.links[i].from);
            QCOMPARE(result.report.links[i].to, threads.report.links[i].to);
            QCOMPARE(result.report.links[i].traffic, threads.report.links[i].traffic);
        }
        QCOMPARE(result.report.phases.size(), threads.report.phases.size());
        QCOMPARE(result.report.timeSplit.size(), threads.report.timeSplit.size());
        QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{1});
    }

    void asyncServer_finishes() {
        RunSpec spec = runOf(ParameterServerAlgorithm{.mode = ServerMode::Async});
        Coordinated elsewhere(spec);
        const Report report = elsewhere.train().report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.steps, 24);
        QCOMPARE(report.history.back().step, 24);
        std::int64_t gradients = 0;
        for (const std::int64_t n : *report.staleness) gradients += n;
        QCOMPARE(gradients, 4 * 24);
    }
    void backupServer_finishes() {
        RunSpec spec = runOf(ParameterServerAlgorithm{.backup = 1});
        Coordinated elsewhere(spec);
        const Report report = elsewhere.train().report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.steps, 24);
        QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{1});
    }

    // A member that is lost in the middle of a run: the others continue after the last step that one of them
    // finished.
    void lostMember_isLeftOut_andTheOthersTrain_data() {
        QTest::addColumn<int>("choice");
        for (const int choice : {1, 3, 4, 5, 6, 7})
            QTest::newRow(inLockStep()[static_cast<std::size_t>(choice)].name) << choice;
    }
    void lostMember_isLeftOut_andTheOthersTrain() {
        QFETCH(int, choice);
        RunSpec spec = runOf(inLockStep()[static_cast<std::size_t>(choice)].algorithm);
        Coordinated elsewhere(spec);
        const MemberId victim = elsewhere.pool.workers()[2];
        afterFirstEvaluation(elsewhere, [&] { elsewhere.pool.kill(victim); });
        const TrainingResult result = elsewhere.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(result.report.steps, 24);
        QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{2});
        QCOMPARE(elsewhere.sink.worlds[1].workers, 3);
        QVERIFY(elsewhere.sink.worlds[1].firstStep >= 8);
        QVERIFY2(elsewhere.sink.worlds[1].why.find("connection broke") != std::string::npos,
                 elsewhere.sink.worlds[1].why.c_str());
        QCOMPARE(result.report.history.back().step, 24);
        QVERIFY(*result.report.updateL2 > 0.1);
        if (std::holds_alternative<GossipAlgorithm>(spec.algorithm)) return;  // each worker has other weights
        // A plain loop over the samples of four workers, then of three, has the same weights.
        const auto expected = plainLoop(spec, elsewhere.sink.workers(), 24);
        QVERIFY2(apart(result.weights, expected) < 1e-4,
                 qPrintable(QString::number(apart(result.weights, expected))));
        QVERIFY(apart(expected, plainLoop(spec, {{0, 4}}, 24)) > 1e-3);
        QVERIFY(apart(expected, plainLoop(spec, {{0, 3}}, 24)) > 1e-3);
    }

    void memberKilledByAFault_isLeftOutToo_data() {
        QTest::addColumn<int>("choice");
        for (const int choice : {1, 4, 6})
            QTest::newRow(inLockStep()[static_cast<std::size_t>(choice)].name) << choice;
    }
    void memberKilledByAFault_isLeftOutToo() {
        QFETCH(int, choice);
        RunSpec spec = runOf(inLockStep()[static_cast<std::size_t>(choice)].algorithm);
        FaultSpec kill;
        kill.kind = FaultKind::Kill;
        kill.worker = 2;
        kill.atStep = 10;
        spec.faults = {kill};
        Coordinated elsewhere(spec);
        const TrainingResult result = elsewhere.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(result.report.steps, 24);
        QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{2});
        QCOMPARE(elsewhere.sink.worlds[1].workers, 3);
        QCOMPARE(elsewhere.sink.worlds[1].why, std::string("member 3 was killed"));
        if (std::holds_alternative<GossipAlgorithm>(spec.algorithm)) return;
        const auto expected = plainLoop(spec, elsewhere.sink.workers(), 24);
        QVERIFY(apart(result.weights, expected) < 1e-4);
    }

    void lostMember_failsAPipeline_andIsNamed() {
        RunSpec spec = runOf(pipeline(ScheduleChoice::OneFOneB));
        spec.model = MlpModel{{31, 30, 29}};
        Coordinated elsewhere(spec);
        const MemberId victim = elsewhere.pool.workers()[2];
        afterFirstEvaluation(elsewhere, [&] { elsewhere.pool.kill(victim); });
        const Report report = elsewhere.train().report;
        QCOMPARE(report.status, RunState::Failed);
        QVERIFY2(report.error.find("member 3 was lost: its connection broke") != std::string::npos,
                 report.error.c_str());
    }

    void newMember_joinsBetweenSteps() {
        for (const AlgorithmSpec& algorithm :
             {AlgorithmSpec{AllReduceAlgorithm{}}, AlgorithmSpec{ParameterServerAlgorithm{}},
              AlgorithmSpec{GossipAlgorithm{}}}) {
            RunSpec spec = runOf(algorithm, 3);
            Coordinated elsewhere(spec);
            afterFirstEvaluation(elsewhere, [&] {
                elsewhere.inbox.post({elsewhere.pool.add(), MemberJoined{}});
            });
            const Report report = elsewhere.train().report;
            QCOMPARE(QString::fromStdString(report.error), QString());
            QCOMPARE(report.status, RunState::Finished);
            QCOMPARE(report.steps, 24);
            QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{2});
            QCOMPARE(elsewhere.sink.worlds[1].workers, 4);
            QVERIFY(QString::fromStdString(elsewhere.sink.worlds[1].why).endsWith(" joined"));
            // No step was lost: with the ring each sends 2·(N−1)/N of the model a step.
            QVERIFY(elsewhere.sink.worlds[1].firstStep >= 8);
        }
    }

    // Its samples are missing until a new member takes them over; the others keep theirs.
    void lostMember_takesItsOwnSamplesWithIt() {
        RunSpec spec = runOf(AllReduceAlgorithm{});
        spec.split = DirichletSplit{0.5};
        spec.stop = {.steps = 64};
        Coordinated elsewhere(spec);
        const MemberId victim = elsewhere.pool.workers()[1];
        elsewhere.pool.onCommand = [&, struck = false, joined = false](MemberId,
                                                                       const RankCommand& order) mutable {
            if (!std::holds_alternative<EvaluationOver>(order)) return;
            if (!std::exchange(struck, true)) return elsewhere.pool.kill(victim);
            if (elsewhere.sink.worlds.size() < 2 || std::exchange(joined, true)) return;
            elsewhere.inbox.post({elsewhere.pool.add(), MemberJoined{}});
        };
        const TrainingResult result = elsewhere.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(result.report.steps, 64);
        std::vector<WorkersFrom> worlds = elsewhere.sink.workers();
        QCOMPARE(worlds.size(), std::size_t{3});
        QCOMPARE(worlds[1].workers, 3);
        QCOMPARE(worlds[2].workers, 4);
        worlds[1].missing = {1};
        const double distance = apart(result.weights, plainLoop(spec, worlds, 64));
        QVERIFY2(distance < 1e-4, qPrintable(QString::number(distance)));
    }

    void newMember_waitsWhereAllSamplesHaveAWorker() {
        RunSpec spec = runOf(AllReduceAlgorithm{}, 3);
        spec.split = LabelsSplit{1};
        Coordinated elsewhere(spec);
        afterFirstEvaluation(elsewhere, [&] {
            elsewhere.inbox.post({elsewhere.pool.add(), MemberJoined{}});
        });
        QCOMPARE(elsewhere.train().report.steps, 24);
        QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{1});
        QVERIFY(elsewhere.sink.hasNotice("231 of the 330 samples unused"));  // seven of ten digits
    }

    void pauseStepStop_actOnTheRun() {
        RunSpec spec = runOf(AllReduceAlgorithm{});
        spec.stop = {.steps = 100'000};
        spec.evaluateEvery = 0;
        Coordinated elsewhere(spec);
        elsewhere.control.pause();
        bool first = false, second = false;
        std::thread commands([&] {
            elsewhere.control.stepOnce();
            first = elsewhere.sink.untilDone(1);
            elsewhere.control.stepOnce();
            second = elsewhere.sink.untilDone(2);
            elsewhere.control.stop();
        });
        const TrainingResult result = elsewhere.train();
        commands.join();
        QVERIFY(first && second);
        QCOMPARE(result.report.status, RunState::Stopped);
        QVERIFY((elsewhere.sink.steps == std::vector<std::int32_t>{0, 1}));
        QCOMPARE(result.report.steps, 2);
        const auto expected = plainLoop(spec, {{0, 4}}, 2);
        QVERIFY(apart(result.weights, expected) < 1e-5);
    }
    void resumeAfterAPause_goesOn() {
        RunSpec spec = runOf(AllReduceAlgorithm{});
        Coordinated elsewhere(spec);
        elsewhere.control.pause();
        bool stepped = false;
        std::thread commands([&] {
            elsewhere.control.stepOnce();
            stepped = elsewhere.sink.untilDone(1);
            elsewhere.control.resume();
        });
        const TrainingResult result = elsewhere.train();
        commands.join();
        QVERIFY(stepped);
        QCOMPARE(result.report.status, RunState::Finished);
        QVERIFY(apart(result.weights, plainLoop(spec, {{0, 4}}, 24)) < 1e-4);
    }

    // Otherwise its events would lie later on the timeline than their causes, by the time of all evaluations.
    void clockOfAServer_stopsWhileTheRunIsPaused() {
        RunSpec spec = runOf(ParameterServerAlgorithm{});
        Coordinated elsewhere(spec);
        const std::vector<MemberId> workers = elsewhere.pool.workers();
        Nanoseconds server{-1};
        int different = 0, received = 0;
        elsewhere.pool.onCommand = [&](MemberId id, const RankCommand& order) {
            std::optional<Nanoseconds> stood;
            if (const auto* begin = std::get_if<BeginWorld>(&order)) stood = begin->stoodStill;
            if (const auto* goOn = std::get_if<AllowSteps>(&order)) stood = goOn->stoodStill;
            if (const auto* over = std::get_if<EvaluationOver>(&order)) stood = over->stoodStill;
            if (!stood) return;
            if (std::find(workers.begin(), workers.end(), id) == workers.end()) {
                server = *stood;
                ++received;
            } else if (!std::holds_alternative<BeginWorld>(order)) {
                different += *stood != server;
            }
        };
        QCOMPARE(elsewhere.train().report.status, RunState::Finished);
        QCOMPARE(different, 0);
        QVERIFY(received > 3);  // at the start, and after each evaluation but the last
    }

    // Members take part in one run after the other, and nothing of the first is in the second.
    void runAfterAStoppedOne_equalsAFirstRun() {
        RunSpec spec = runOf(AllReduceAlgorithm{});
        spec.stop = {.steps = 100'000};
        Coordinated elsewhere(spec);
        std::thread commands([&] {
            elsewhere.sink.untilDone(11);
            elsewhere.control.stop();
        });
        const Report stopped = elsewhere.train().report;
        commands.join();
        QCOMPARE(stopped.status, RunState::Stopped);
        QVERIFY(stopped.steps >= 11 && stopped.steps < 100'000);
        checkSecondRun(elsewhere, runOf(AllReduceAlgorithm{}));
    }
    void runAfterAFailedOne_equalsAFirstRun() {
        RunSpec spec = runOf(pipeline(ScheduleChoice::OneFOneB));
        spec.model = MlpModel{{31, 30, 29}};
        Coordinated elsewhere(spec);
        const MemberId victim = elsewhere.pool.workers()[2];
        bool struck = false;
        afterFirstEvaluation(elsewhere, [&] {
            struck = true;
            elsewhere.pool.kill(victim);
        });
        QCOMPARE(elsewhere.train().report.status, RunState::Failed);
        QVERIFY(struck);
        checkSecondRun(elsewhere, runOf(AllReduceAlgorithm{}, 3));
    }

  private:
    static void checkSecondRun(Coordinated& elsewhere, RunSpec spec) {
        elsewhere.pool.beginRun();
        RunControl control(static_cast<int>(spec.workers), false);
        const TrainingResult second =
            coordinateTraining(spec, control, elsewhere.sink, elsewhere.pool, elsewhere.inbox, {.run = 2});
        QCOMPARE(QString::fromStdString(second.report.error), QString());
        QCOMPARE(second.report.status, RunState::Finished);
        spec.runOn = RunOn::Threads;
        const TrainingResult threads = train(spec);
        QCOMPARE(second.report.steps, threads.report.steps);
        QCOMPARE(second.report.weightsSha256, threads.report.weightsSha256);
        QCOMPARE(second.report.history.size(), threads.report.history.size());
    }
};

RONDO_TEST(TestCoordinated)

}  // namespace tst_coordinated

#include "tst_coordinated.moc"
