// Ranks on other machines save their states between steps. A run that resumes from them, on any machines,
// equals the run that never stopped, bit for bit.
#include <QTest>
#include <boost/json/serialize.hpp>

#include "engine/training/checkpoint/checkpoint.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_coordinated_checkpoints {

using namespace rondo;
using namespace rondo::test;

namespace {

namespace json = boost::json;

struct Choice {
    const char* name;
    RunSpec spec;
};

RunSpec with(RunSpec spec, OptimizerSpec optimizer, CompressionSpec compression = NoCompression{}) {
    spec.optimizer = optimizer;
    spec.compression = std::move(compression);
    spec.stop = {.steps = 40};
    spec.evaluateEvery = 10;
    return spec;
}

RunSpec inParts(AlgorithmSpec algorithm) {
    RunSpec spec = runOf(std::move(algorithm));
    spec.model = MlpModel{{31, 30, 29}};
    return spec;
}

const std::vector<Choice>& choices() {
    const SgdOptimizer momentum{0.05, 0.9, 0};
    const AdamOptimizer adam{};
    static const std::vector<Choice> all{
        {"single, momentum", with(runOf(SingleAlgorithm{}, 1), momentum)},
        {"ring, momentum", with(runOf(AllReduceAlgorithm{}), momentum)},
        {"ring, adam", with(runOf(AllReduceAlgorithm{}), adam)},
        {"ring, overlap, accelerated",
         with(runOf(AllReduceAlgorithm{.overlap = true, .bucketMb = 0.03}), NesterovOptimizer{})},
        {"ring, top-k", with(runOf(AllReduceAlgorithm{}), momentum, TopKCompression{0.05, true})},
        {"ring, power_sgd", with(runOf(AllReduceAlgorithm{}), momentum, PowerSgdCompression{})},
        {"ring, dgc", with(runOf(AllReduceAlgorithm{}), momentum, DgcCompression{.density = 0.05})},
        {"ring, quantize", with(runOf(AllReduceAlgorithm{}), momentum, QuantizeCompression{})},
        {"server, momentum", with(runOf(ParameterServerAlgorithm{}), momentum)},
        {"two servers, adam", with(runOf(ParameterServerAlgorithm{.servers = 2}), adam)},
        {"server, stale",
         with(runOf(ParameterServerAlgorithm{.mode = ServerMode::Stale, .staleness = 1, .servers = 2}),
              momentum)},
        {"gossip", with(runOf(GossipAlgorithm{}), momentum)},
        {"map and reduce", with(runOf(MapReduceAlgorithm{ReduceShape::Tree, 0.1}), momentum)},
        {"1f1b, momentum", with(inParts(pipeline(ScheduleChoice::OneFOneB)), momentum)},
        {"1f1b, adam", with(inParts(pipeline(ScheduleChoice::OneFOneB)), adam)},
        {"zb_h1", with(inParts(pipeline(ScheduleChoice::ZbH1)), momentum)},
        {"hybrid", with(inParts(HybridAlgorithm{.data = 2, .pipeline = 2, .tensor = 1}), momentum)},
    };
    return all;
}

RunSpec upTo(RunSpec spec, std::int64_t steps) {
    spec.stop = {.steps = steps};
    return spec;
}
RunSpec onThreads(RunSpec spec) {
    spec.runOn = RunOn::Threads;
    return spec;
}

TrainingResult trainHere(const RunSpec& spec, const TrainingOptions& options = {}) {
    RunControl control(static_cast<int>(spec.workers), false);
    NullSink nullSink;
    return runTraining(onThreads(spec), control, nullSink, options);
}
const TrainingResult& wholeRun(const RunSpec& spec) {
    return trainOnce(onThreads(spec));
}
TrainingResult trainElsewhere(const RunSpec& spec, const TrainingOptions& options = {}) {
    return Coordinated(spec).train(options);
}

/// Whether the bits depend on the order in which gradients arrive.
bool dependsOnArrival(const RunSpec& spec) {
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    return server && server->mode == ServerMode::Stale;
}

/// The report without its notices, and without values that depend on real time or on the order of a sum.
json::object comparable(const Report& report) {
    json::object all = toJson(report);
    for (const char* name :
         {"wall_seconds", "phases", "bottleneck", "verdict", "spec", "predicted", "events_dropped", "seconds",
          "samples_per_second", "bubble_fraction", "faults", "time_split", "notices"})
        all.erase(name);
    all.erase("resumed");
    all.erase("resumed_with_changes");  // another place counts as a change
    // The mean error of two parts of a run is a sum in another order.
    if (all.contains("compression") && all["compression"].is_object())
        all["compression"].as_object().erase("error");
    const bool mean = std::holds_alternative<GossipAlgorithm>(report.spec.algorithm);
    for (json::value& entry : all["history"].as_array()) {
        entry.as_object().erase("seconds");
        if (mean) entry.as_object().erase("consensus_distance");
        if (mean) entry.as_object().erase("test_loss");
    }
    return all;
}

void compare(const TrainingResult& parts, const TrainingResult& whole) {
    QCOMPARE(QString::fromStdString(parts.report.error), QString());
    QCOMPARE(parts.report.status, RunState::Finished);
    QCOMPARE(parts.report.steps, whole.report.steps);
    QVERIFY(*whole.report.updateL2 > 0.01);
    if (dependsOnArrival(whole.report.spec)) return;
    QCOMPARE(parts.report.weightsSha256, whole.report.weightsSha256);
    const json::object a = comparable(whole.report), b = comparable(parts.report);
    for (const auto& [name, value] : a)
        QVERIFY2(b.contains(name) && b.at(name) == value,
                 (std::string(name) + ": " + json::serialize(value) + "\nbut " +
                  json::serialize(b.contains(name) ? b.at(name) : json::value()))
                     .c_str());
    QCOMPARE(b.size(), a.size());
}

}  // namespace

class TestCoordinatedCheckpoints : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    std::string at(const char* name) const { return folder_.filePath(name).toStdString(); }
    static std::shared_ptr<const Checkpoint> readFrom(const std::string& file) {
        auto read = readCheckpoint(file);
        if (!read) qWarning("%s", read.error().c_str());
        return read ? std::make_shared<const Checkpoint>(std::move(*read)) : nullptr;
    }
    static void addChoices() {
        QTest::addColumn<int>("choice");
        for (std::size_t i = 0; i < choices().size(); ++i)
            QTest::newRow(choices()[i].name) << static_cast<int>(i);
    }
    static const RunSpec& spec() {
        QFETCH(int, choice);
        return choices()[static_cast<std::size_t>(choice)].spec;
    }

  private Q_SLOTS:
    void resumedRun_equalsTheRunThatNeverStopped_data() { addChoices(); }
    void resumedRun_equalsTheRunThatNeverStopped() {
        SKIP_UNLESS_SAMPLED(5);
        const std::string file = at("stopped.safetensors");
        const TrainingResult first = trainElsewhere(upTo(spec(), 17), {.checkpoints = {file}});
        QCOMPARE(QString::fromStdString(first.report.error), QString());
        const auto checkpoint = readFrom(file);
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->stepsDone, 17);
        const TrainingResult& whole = wholeRun(spec());
        compare(trainElsewhere(spec(), {.resume = checkpoint}), whole);
        if (QTest::currentTestFailed()) return;
        compare(trainHere(spec(), {.resume = checkpoint}), whole);
    }

    void checkpointOfThreads_resumesOnOtherMachines_data() { addChoices(); }
    void checkpointOfThreads_resumesOnOtherMachines() {
        SKIP_UNLESS_SAMPLED(9);
        const std::string file = at("threads.safetensors");
        trainHere(upTo(spec(), 13), {.checkpoints = {file}});
        const auto checkpoint = readFrom(file);
        QVERIFY(checkpoint);
        compare(trainElsewhere(spec(), {.resume = checkpoint}), wholeRun(spec()));
    }

    void runSavedOnTheWay_equalsTheRunThatWasNot_data() { addChoices(); }
    void runSavedOnTheWay_equalsTheRunThatWasNot() {
        SKIP_UNLESS_SAMPLED(9);
        const std::string file = at("passing.safetensors");
        Coordinated elsewhere(spec());
        elsewhere.sink.onStep = [&](std::int32_t step) {
            if (step == 11) elsewhere.control.saveCheckpoint(file);
        };
        const TrainingResult saved = elsewhere.train();
        const auto checkpoint = readFrom(file);
        QVERIFY(checkpoint);
        QVERIFY2(checkpoint->stepsDone >= 12 && checkpoint->stepsDone < 40,
                 qPrintable(QString::number(checkpoint->stepsDone)));
        QVERIFY(
            elsewhere.sink.hasNotice("Checkpoint after " + std::to_string(checkpoint->stepsDone) + " steps"));
        const TrainingResult& whole = wholeRun(spec());
        compare(saved, whole);
        if (QTest::currentTestFailed()) return;
        compare(trainElsewhere(spec(), {.resume = checkpoint}), whole);
        if (QTest::currentTestFailed()) return;
        compare(trainHere(spec(), {.resume = checkpoint}), whole);
    }

    // Checkpoints follow each other closely: each rank is asked for one state at a time.
    void checkpointEveryStep_asksForOneStateAtATime() {
        const RunSpec& ring = choices()[2].spec;
        Coordinated elsewhere(ring);
        std::map<MemberId, std::vector<std::int32_t>> asked;
        elsewhere.pool.onCommand = [&](MemberId member, const RankCommand& order) {
            if (const auto* leave = std::get_if<SaveState>(&order))
                asked[member].push_back(leave->border.value);
            // No rank may train past the last border before all have sent their states.
            const auto* goOn = std::get_if<AllowSteps>(&order);
            if (goOn && !asked[member].empty()) QVERIFY(goOn->upTo.value <= asked[member].back());
        };
        const std::string file = at("each.safetensors");
        compare(elsewhere.train({.checkpoints = {file, 1}}), wholeRun(ring));
        QCOMPARE(asked.size(), std::size_t{4});
        std::vector<std::int32_t> borders;
        for (int border = 1; border < 40; ++border) borders.push_back(border);
        for (const auto& [member, at] : asked) QCOMPARE(at, borders);
        QCOMPARE(readFrom(file)->stepsDone, 40);
    }

    void checkpointOfAPausedRun_isWrittenAtOnce() {
        RunSpec server = choices()[8].spec;
        Coordinated elsewhere(server);
        const std::string file = at("paused.safetensors");
        elsewhere.control.pause();
        std::thread commands([&] {
            elsewhere.control.stepOnce();
            if (!elsewhere.sink.untilDone(1)) return elsewhere.control.stop();
            elsewhere.control.saveCheckpoint(file);
            // The run resumes only once the file is there.
            while (!std::filesystem::exists(file)) std::this_thread::yield();
            elsewhere.control.resume();
        });
        const TrainingResult result = elsewhere.train();
        commands.join();
        compare(result, trainHere(server));
        QCOMPARE(readFrom(file)->stepsDone, 1);
    }

    void checkpointAskedForBeforeTheRun_hasItsFirstState() {
        RunSpec server = choices()[9].spec;
        Coordinated elsewhere(server);
        const std::string file = at("begin.safetensors");
        elsewhere.control.saveCheckpoint(file);
        const TrainingResult whole = elsewhere.train();
        const auto checkpoint = readFrom(file);
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->stepsDone, 0);
        compare(trainElsewhere(server, {.resume = checkpoint}), whole);
    }

    void stoppedRun_savesAllItsSteps() {
        const RunSpec ring = upTo(choices()[1].spec, 2000);
        const std::string file = at("interrupted.safetensors");
        Coordinated elsewhere(ring);
        std::thread command([&] {
            elsewhere.sink.untilDone(8);
            elsewhere.control.stop();
        });
        const TrainingResult first = elsewhere.train({.checkpoints = {file}});
        command.join();
        QCOMPARE(first.report.status, RunState::Stopped);
        const auto checkpoint = readFrom(file);
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->stepsDone, first.report.steps);
        const RunSpec longer = upTo(ring, first.report.steps + 15);
        compare(trainElsewhere(longer, {.resume = checkpoint}), trainHere(longer));
    }

    void runResumedTwice_equalsTheRunThatNeverStopped() {
        const RunSpec& ring = choices()[2].spec;
        const std::string file = at("twice.safetensors");
        trainElsewhere(upTo(ring, 9), {.checkpoints = {file}});
        trainElsewhere(upTo(ring, 26), {.checkpoints = {file}, .resume = readFrom(file)});
        compare(trainHere(ring, {.resume = readFrom(file)}), wholeRun(ring));
        if (QTest::currentTestFailed()) return;
        trainHere(upTo(ring, 31), {.checkpoints = {file}, .resume = readFrom(file)});
        compare(trainElsewhere(ring, {.resume = readFrom(file)}), wholeRun(ring));
    }

    void otherNumberOfWorkers_resumes_data() {
        QTest::addColumn<bool>("server");
        QTest::newRow("ring") << false;
        QTest::newRow("server") << true;
    }
    void otherNumberOfWorkers_resumes() {
        QFETCH(bool, server);
        RunSpec four = upTo(choices()[server ? 8 : 1].spec, 5);
        const std::string file = at("four.safetensors");
        trainElsewhere(four, {.checkpoints = {file}});
        RunSpec three = four;
        three.workers = 3;
        three.stop = {.epochs = 2};
        compare(trainElsewhere(three, {.resume = readFrom(file)}),
                trainHere(three, {.resume = readFrom(file)}));
    }

    // The member is lost before it has sent its state: the checkpoint holds the states of the others.
    void rankLostWhileSaving_isLeftOutOfTheCheckpoint() {
        const RunSpec& ring = choices()[1].spec;
        Coordinated elsewhere(ring);
        const MemberId victim = elsewhere.pool.workers()[2];
        const std::string file = at("lost.safetensors");
        std::atomic<bool> struck = false;
        elsewhere.pool.onCommand = [&](MemberId member, const RankCommand& order) {
            if (member == victim && std::holds_alternative<SaveState>(order) && !struck.exchange(true))
                elsewhere.pool.kill(victim);
        };
        elsewhere.sink.onStep = [&](std::int32_t step) {
            if (step == 11) elsewhere.control.saveCheckpoint(file);
        };
        const TrainingResult result = elsewhere.train();
        QVERIFY(struck);
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{2});
        const auto checkpoint = readFrom(file);
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->states.workers, 3);
        QCOMPARE(checkpoint->stepsDone, elsewhere.sink.worlds[1].firstStep);
        RunSpec three = ring;
        three.workers = 3;
        const TrainingResult again = trainElsewhere(three, {.resume = checkpoint});
        QCOMPARE(again.report.weightsSha256, result.report.weightsSha256);
        // The report keeps the links of all four ranks of the first world.
        QCOMPARE(again.report.links.size(), result.report.links.size());
    }

    // Another member takes the lost stage's part of the model from the checkpoint.
    void lostStage_isReplacedFromTheLastCheckpoint_data() {
        QTest::addColumn<int>("choice");
        QTest::addColumn<bool>("resumed");  // the only checkpoint is the one that the run was resumed from
        for (const int choice : {13, 14, 15, 16})
            for (const bool resumed : {false, true})
                QTest::addRow("%s, %s", choices()[static_cast<std::size_t>(choice)].name,
                              resumed ? "resumed" : "saved")
                    << choice << resumed;
    }
    void lostStage_isReplacedFromTheLastCheckpoint() {
        SKIP_UNLESS_SAMPLED(8);
        QFETCH(bool, resumed);
        const std::string file = at("stages.safetensors");
        TrainingOptions options{.checkpoints = {file, 4}};
        if (resumed) {
            trainElsewhere(upTo(spec(), 8), {.checkpoints = {file}});
            options = {.resume = readFrom(file)};
        }
        Coordinated elsewhere(spec());
        const MemberId victim = elsewhere.pool.workers()[2];
        const MemberId spare = elsewhere.pool.add();
        std::atomic<bool> struck = false;
        elsewhere.pool.onCommand = [&](MemberId, const RankCommand& order) {
            const auto* goOn = std::get_if<AllowSteps>(&order);
            // By now all ranks have sent their states after step 12, even if the disk is still busy with
            // them.
            if (goOn && goOn->upTo.value >= 18 && !struck.exchange(true)) elsewhere.pool.kill(victim);
        };
        const TrainingResult result = elsewhere.train(options);
        QVERIFY(struck);
        const auto& worlds = elsewhere.sink.worlds;
        QCOMPARE(worlds.size(), std::size_t{2});
        QCOMPARE(worlds[1].workers, 4);
        QVERIFY2(QString::fromStdString(worlds[1].why).contains(QString("member %1 took over").arg(spare)),
                 worlds[1].why.c_str());
        if (!elsewhere.sink.hasNotice("roll back to the checkpoint")) {
            // Unless the loss came in the middle of an update, another replica has the stage. The traffic
            // then includes the aborted step.
            QVERIFY(traitsOf(spec()).mesh.data > 1 && worlds[1].firstStep >= (resumed ? 8 : 12));
            QCOMPARE(result.report.weightsSha256, wholeRun(spec()).report.weightsSha256);
            return;
        }
        compare(result, wholeRun(spec()));
        QVERIFY2(
            resumed ? worlds[1].firstStep == 8 : worlds[1].firstStep % 4 == 0 && worlds[1].firstStep >= 12,
            qPrintable(QString::number(worlds[1].firstStep)));
    }
    void lostStage_withoutAReplacement_failsTheRun() {
        const RunSpec& stages = choices()[13].spec;
        for (const bool saves : {false, true}) {
            Coordinated elsewhere(stages);
            const MemberId victim = elsewhere.pool.workers()[2];
            afterFirstEvaluation(elsewhere, [&] { elsewhere.pool.kill(victim); });
            const std::string file = at("alone.safetensors");
            const Report report =
                elsewhere.train(saves ? TrainingOptions{.checkpoints = {file, 1}} : TrainingOptions{}).report;
            QCOMPARE(report.status, RunState::Failed);
            const QString error = QString::fromStdString(report.error);
            QVERIFY2(error.contains("member 3 was lost: its connection broke"), report.error.c_str());
            QVERIFY2(error.contains("no other worker has taken over"), report.error.c_str());
        }
    }

    // A member that sends an impossible state, or none, is dropped, and the others finish the run.
    void memberThatSendsAWrongState_isLost_data() {
        QTest::addColumn<QString>("how");
        QTest::addColumn<QString>("why");
        QTest::newRow("short") << "short"
                               << "cannot be restored: optimizer.velocity";
        QTest::newRow("more") << "more"
                              << "cannot be restored: it has an unexpected or duplicate entry";
        QTest::newRow("twice") << "twice"
                               << "cannot be restored: it has an unexpected or duplicate entry";
        QTest::newRow("without") << "without"
                                 << "cannot be restored: the entry weights is missing";
        QTest::newRow("another border") << "border"
                                        << "sent its state for the wrong step";
        QTest::newRow("unasked") << "unasked"
                                 << "state that was not requested";
        QTest::newRow("never") << "never"
                               << "continued without sending its state";
    }
    void memberThatSendsAWrongState_isLost() {
        QFETCH(QString, how);
        QFETCH(QString, why);
        const RunSpec& ring = choices()[1].spec;
        Coordinated elsewhere(ring);
        const MemberId victim = elsewhere.pool.workers()[2];
        const std::string file = at("wrong.safetensors");
        elsewhere.pool.onReport = [&](MemberId member, RankReport& report) {
            if (member != victim) return true;
            const auto* step = std::get_if<StepEnded>(&report);
            if (how == "unasked" && step && step->step.value == 5)
                elsewhere.inbox.post({victim, StateSaved{}});
            auto* left = std::get_if<StateSaved>(&report);
            if (!left) return true;
            auto& floats = left->state.floats;
            if (how == "short") floats.at(1).second.pop_back();
            if (how == "more") floats.emplace_back("more", std::vector<float>(3));
            if (how == "twice") floats.push_back(floats.front());
            if (how == "without") floats.erase(floats.begin());
            if (how == "border") ++left->state.stepsDone;
            return how != "never";
        };
        elsewhere.sink.onStep = [&](std::int32_t step) {
            if (step == 11) elsewhere.control.saveCheckpoint(file);
        };
        const TrainingResult result = elsewhere.train();
        QCOMPARE(QString::fromStdString(result.report.error), QString());
        QCOMPARE(result.report.status, RunState::Finished);
        QCOMPARE(elsewhere.sink.worlds.size(), std::size_t{2});
        QVERIFY2(QString::fromStdString(elsewhere.sink.worlds[1].why).contains(why),
                 elsewhere.sink.worlds[1].why.c_str());
        const auto checkpoint = readFrom(file);
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->states.workers, 3);
    }

    void checkpointThatDoesntFit_isRefusedBeforeAnyRankBegins() {
        const RunSpec ring = upTo(choices()[2].spec, 5);
        const std::string file = at("fits.safetensors");
        trainElsewhere(ring, {.checkpoints = {file}});
        const auto refused = [](const RunSpec& spec, std::shared_ptr<const Checkpoint> from) {
            Coordinated elsewhere(spec);
            bool ordered = false;
            elsewhere.pool.onCommand = [&](MemberId, const RankCommand&) { ordered = true; };
            try {
                elsewhere.train({.resume = std::move(from)});
            } catch (const BadInput& problem) {
                return ordered ? QString("too late") : QString(problem.what());
            }
            return QString("went on");
        };
        RunSpec other = ring;
        other.model = MlpModel{{30}};
        QVERIFY2(refused(other, readFrom(file)).contains("model"),
                 qPrintable(refused(other, readFrom(file))));
        other = ring;
        other.optimizer = SgdOptimizer{0.05, 0.9, 0};
        QVERIFY(refused(other, readFrom(file)).contains("as in the checkpoint"));
        // Checkpoints that contradict themselves.
        auto lying = std::make_shared<Checkpoint>(*readFrom(file));
        for (auto& [name, values] : lying->states.common.floats)
            if (name != "weights") values.pop_back();
        QVERIFY2(refused(ring, lying).contains("values, expected"), qPrintable(refused(ring, lying)));
        const RunSpec stages = upTo(choices()[13].spec, 5);
        trainElsewhere(stages, {.checkpoints = {file}});
        lying = std::make_shared<Checkpoint>(*readFrom(file));
        for (auto& [name, values] : lying->states.own[2].floats)
            if (name != "weights") values.push_back(0);
        QVERIFY2(refused(stages, lying).contains("values, expected"), qPrintable(refused(stages, lying)));
        lying = std::make_shared<Checkpoint>(*readFrom(file));
        for (auto& [name, values] : lying->states.own[2].floats) values.push_back(0);
        QVERIFY2(refused(stages, lying).contains("parameters, but the checkpoint has"),
                 qPrintable(refused(stages, lying)));
    }
};

RONDO_TEST(TestCoordinatedCheckpoints)

}  // namespace tst_coordinated_checkpoints

#include "tst_coordinated_checkpoints.moc"
