// Checkpoints of runs whose steps overlap: asynchronous and stale-synchronous servers, backup workers and
// PipeDream.
#include <QTest>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/training/checkpoint/resume.h"
#include "engine/training/checkpoint/server_restart.h"
#include "engine/training/checkpoint/weights_file.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_overlapping_checkpoints {

using namespace rondo;
using namespace rondo::test;

namespace {

namespace json = boost::json;
using Saved = std::shared_ptr<const Checkpoint>;

constexpr std::int64_t kEnd = 24;

/// Three workers of different speeds, with epochs of five steps.
RunSpec specWith(const std::string& algorithm, const std::string& more = "{}") {
    json::object all = json::parse(R"({"run_on": "virtual", "seed": 3, "workers": 3, "batch": 8,
        "data": {"kind": "spirals", "train": 110, "test": 40}, "model": {"kind": "mlp", "hidden": [10, 8, 6]},
        "optimizer": {"kind": "sgd", "learning_rate": 0.05, "momentum": 0.5},
        "cluster": {"device_gflops": 0.05, "link": {"latency_us": 40, "gbit_per_s": 0.1, "jitter_us": 60},
                    "overrides": [{"worker": 0, "speed": 0.3}, {"worker": 2, "speed": 0.7}]},
        "stop": {"steps": 24}, "evaluate_every": 3})")
                           .as_object();
    all["algorithm"] = json::parse(algorithm);
    const json::object changes = json::parse(more).as_object();
    for (const auto& [key, value] : changes) all[key] = value;
    const auto spec = runSpecFrom(all);
    if (!spec) throw BadInput(spec.problems());
    if (const Problems problems = validate(*spec); !problems.empty())
        qWarning("%s", textOf(problems).c_str());
    return *spec;
}

const std::string kAsync = R"({"kind": "parameter_server", "mode": "async"})",
                  kTwoServers = R"({"kind": "parameter_server", "mode": "async", "servers": 2})",
                  kStale = R"({"kind": "parameter_server", "mode": "stale", "staleness": 2})",
                  kOwnWrites = R"({"kind": "parameter_server", "mode": "stale", "staleness": 3, "servers": 2,
                                   "read_my_writes": true})",
                  kBackup = R"({"kind": "parameter_server", "backup": 1})",
                  kPipeDream = R"({"kind": "pipeline", "schedule": "pipedream", "micro_batches": 1})",
                  kTwoBuffers = R"({"kind": "pipeline", "schedule": "pipedream_2bw", "micro_batches": 4})",
                  kHybrid =
                      R"({"kind": "hybrid", "data": 2, "pipeline": 2, "tensor": 2, "schedule": "pipedream",
                                "micro_batches": 2})";
const std::string kTopK = R"({"compression": {"kind": "top_k", "density": 0.2}})";

const std::map<std::string, RunSpec>& runs() {
    const std::string faults = R"({"faults": [{"kind": "kill", "worker": 2, "at_step": 4},
        {"kind": "slow", "worker": 1, "at_second": 0.002, "factor": 2, "for_seconds": 0.004},
        {"kind": "pause", "worker": 1, "at_step": 9, "for_seconds": 0.001},
        {"kind": "restart", "worker": 0, "at_step": 14, "for_seconds": 0.001}]})";
    static const std::map<std::string, RunSpec> all{
        {"async", specWith(kAsync)},
        {"async, two servers, adam", specWith(kTwoServers, R"({"optimizer": {"kind": "adam"}})")},
        {"async, two servers, top-k", specWith(kTwoServers, kTopK)},
        {"async, quantized", specWith(kAsync, R"({"compression": {"kind": "quantize"}})")},
        {"async, dgc",
         specWith(kAsync, R"({"compression": {"kind": "dgc", "density": 0.1, "warmup_epochs": 3}})")},
        {"async, faults", specWith(kAsync, faults)},
        {"async, equal workers", specWith(kAsync, R"({"cluster": {}})")},
        {"async, fair links",
         specWith(kTwoServers, R"({"cluster": {"link": {"sharing": "fair", "jitter_us": 9}}})")},
        {"async, shape only",
         specWith(kAsync, R"({"model": {"kind": "mlp", "weights": "modelled", "megabytes": 1}})")},
        {"stale", specWith(kStale)},
        {"stale, equal workers, adam", specWith(kStale, R"({"cluster": {}, "optimizer": {"kind": "adam"}})")},
        {"stale, two servers, own writes, top-k", specWith(kOwnWrites, kTopK)},
        {"stale, shape only",
         specWith(kStale, R"({"model": {"kind": "mlp", "weights": "modelled", "megabytes": 1}})")},
        {"backup", specWith(kBackup)},
        {"backup, top-k", specWith(kBackup, kTopK)},
        {"backup, faults", specWith(kBackup, faults)},
        {"pipedream", specWith(kPipeDream)},
        {"pipedream_2bw, adam", specWith(kTwoBuffers, R"({"optimizer": {"kind": "adam"}})")},
        {"hybrid", specWith(kHybrid, R"({"workers": 8})")},
        {"hybrid, dgc", specWith(R"({"kind": "hybrid", "data": 2, "pipeline": 2, "tensor": 1,
                                     "schedule": "pipedream_2bw", "micro_batches": 2})",
                                 R"({"workers": 4, "batch": 12,
                                     "compression": {"kind": "dgc", "density": 0.1, "warmup_epochs": 3}})")},
    };
    return all;
}

RunSpec upTo(RunSpec spec, std::int64_t steps) {
    spec.stop = {.steps = steps};
    return spec;
}

/// Keeps what the tests ask about, and calls `onStep` for each completed step.
struct Watcher final : EventSink {
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch) {
            if (const auto* notice = std::get_if<Notice>(&event)) notices += notice->text;
            const auto* completed = std::get_if<StepCompleted>(&event);
            if (completed) steps.push_back(completed->step);
            if (completed && onStep) onStep(completed->step);
        }
    }
    bool restarted() const { return notices.find("cannot be reproduced") != std::string::npos; }
    std::function<void(std::int32_t)> onStep;
    std::vector<std::int32_t> steps;
    std::string notices;
};

TrainingResult trainWith(const RunSpec& spec, const TrainingOptions& options, EventSink& sink) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    return runTraining(spec, control, sink, options);
}
TrainingResult trainWith(const RunSpec& spec, const TrainingOptions& options) {
    NullSink sink;
    return spec.runOn == RunOn::Processes ? Coordinated(spec).train(options) : trainWith(spec, options, sink);
}

/// Everything in the reports is equal, including times and phases.
void compareExactly(const TrainingResult& resumed, const TrainingResult& whole, bool atItsEnd = false) {
    QCOMPARE(resumed.report.error, std::string());
    const json::object a = toJson(resumed.report), b = toJson(whole.report);
    for (const auto& [key, value] : b) {
        if (key == "wall_seconds" || key == "spec" || key == "predicted" || key == "bottleneck" ||
            key == "verdict" || key == "resumed_with_changes")
            continue;
        if (key == "notices" || (key == "status" && atItsEnd)) continue;  // see tst_resume_notices
        QVERIFY2(a.at(key) == value,
                 (std::string(key) + ": " + json::serialize(a.at(key)) + "\nbut " + json::serialize(value))
                     .c_str());
    }
}

std::int64_t updatesIn(const Report& report) {
    std::int64_t updates = 0;
    const json::object all = toJson(report);
    for (const json::value& count : all.at("staleness").at("histogram").as_array())
        updates += count.as_int64();
    return updates;
}

}  // namespace

class TestOverlappingCheckpoints : public QObject {
    Q_OBJECT

    QTemporaryDir folder_;
    std::string file() const { return folder_.filePath("state.safetensors").toStdString(); }
    Saved read() const { return std::make_shared<const Checkpoint>(readCheckpoint(file()).value()); }
    Saved savedAfter(const RunSpec& spec, std::int64_t steps, Saved from = nullptr) const {
        trainWith(upTo(spec, steps), {.checkpoints = {file()}, .resume = std::move(from)});
        return read();
    }
    static void addRuns() {
        QTest::addColumn<QString>("name");
        for (const auto& [name, spec] : runs()) QTest::newRow(name.c_str()) << QString::fromStdString(name);
    }
    static void addRealRuns(std::initializer_list<const char*> names) {
        QTest::addColumn<QString>("name");
        QTest::addColumn<bool>("remote");
        for (const char* name : names)
            for (const bool remote : {false, true})
                QTest::addRow("%s, %s", name, remote ? "processes" : "threads") << name << remote;
    }
    static const RunSpec& spec() {
        QFETCH(QString, name);
        return runs().at(name.toStdString());
    }
    static RunSpec realSpec() {
        QFETCH(bool, remote);
        RunSpec real = spec();
        real.runOn = remote ? RunOn::Processes : RunOn::Threads;
        real.cluster = {};
        return real;
    }
    /// Saves the run from its step `at` on, without ending it.
    TrainingResult savedOnTheWay(const RunSpec& run, std::int32_t at) const {
        if (run.runOn == RunOn::Processes) {
            Coordinated remote(run);
            remote.sink.onStep = [&](std::int32_t step) {
                if (step == at) remote.control.saveCheckpoint(file());
            };
            return remote.train();
        }
        RunControl control(static_cast<int>(run.workers), run.runOn == RunOn::Virtual);
        struct Saver final : EventSink {
            using EventSink::publish;
            void publish(std::span<Event> batch) override {
                for (const Event& event : batch)
                    if (const auto* completed = std::get_if<StepCompleted>(&event)) onStep(completed->step);
            }
            std::function<void(std::int32_t)> onStep;
        } saver;
        saver.onStep = [&](std::int32_t step) {
            if (step == at) control.saveCheckpoint(file());
        };
        return runTraining(run, control, saver);
    }

  private Q_SLOTS:
    void shorterRun_resumesAsTheLongerOne_andKeepsItsOwnModel_data() { addRuns(); }
    void shorterRun_resumesAsTheLongerOne_andKeepsItsOwnModel() {
        SKIP_UNLESS_SAMPLED(7);
        for (const std::int64_t steps : {1, 9, 10, 24}) {
            const TrainingResult shorter = trainWith(upTo(spec(), steps), {.checkpoints = {file()}});
            const Saved saved = read();
            QCOMPARE(saved->stepsDone, steps);
            if (!spec().weights.modelled) QCOMPARE(modelOf(*saved, *saved->input).weights, shorter.weights);
            compareExactly(trainWith(spec(), {.resume = saved}), trainOnce(spec()), steps == kEnd);
            QVERIFY2(!QTest::currentTestFailed(), qPrintable(QString::number(steps)));
        }
    }

    void checkpointOnTheWay_changesNothing_andResumesExactly_data() { addRuns(); }
    void checkpointOnTheWay_changesNothing_andResumesExactly() {
        SKIP_UNLESS_SAMPLED(3);
        compareExactly(trainWith(spec(), {.checkpoints = {file(), 1}}), trainOnce(spec()));
        compareExactly(savedOnTheWay(spec(), 6), trainOnce(spec()));
        const Saved saved = read();
        QVERIFY(saved->stepsDone >= 7 && saved->stepsDone < kEnd);
        Watcher watcher;
        compareExactly(trainWith(spec(), {.resume = saved}, watcher), trainOnce(spec()));
        QVERIFY(watcher.steps.front() >= 7);  // the replay publishes nothing
        QCOMPARE(watcher.steps.back(), kEnd - 1);
    }

    void microBatchesInFlight_enterTheRunningStatisticsOnce() {
        const std::string replicas = R"({"kind": "hybrid", "data": 3, "pipeline": 2, "tensor": 1,
                                         "schedule": "pipedream", "micro_batches": 2, "recompute": true})";
        for (const std::string& algorithm : {kPipeDream, kTwoBuffers, replicas}) {
            RunSpec run = specWith(algorithm, algorithm == replicas ? R"({"workers": 6})" : "{}");
            run.model = LayersModel{
                {"linear 8", "norm batch", "tanh", "linear 8", "norm batch", "tanh", "linear 8", "tanh"}};
            const TrainingResult whole = savedOnTheWay(run, 6);
            compareExactly(trainWith(run, {.resume = read()}), whole);
            compareExactly(trainWith(run, {.resume = savedAfter(run, 9)}), whole);
            QVERIFY2(!QTest::currentTestFailed(), algorithm.c_str());
        }
    }

    void runStoppedAgainAndAgain_equalsTheUninterruptedOne_data() { addRuns(); }
    void runStoppedAgainAndAgain_equalsTheUninterruptedOne() {
        SKIP_UNLESS_SAMPLED(7);
        Saved saved;
        for (const std::int32_t at : {-1, 2, -1, 13}) {  // -1: before its first step
            RunControl control(static_cast<int>(spec().workers), true);
            Watcher watcher;
            watcher.onStep = [&](std::int32_t step) {
                if (step >= at) control.stop();
            };
            if (at < 0) control.endAtNextBorder();
            runTraining(spec(), control, watcher, {.checkpoints = {file()}, .resume = saved});
            saved = read();
        }
        compareExactly(trainWith(spec(), {.resume = saved}), trainOnce(spec()));
    }

    void replay_usesTheSavedTensors_andDoesNotTrainAgain() {
        const RunSpec& run = runs().at("async");
        RunSpec otherRate = run;
        otherRate.optimizer = SgdOptimizer{1e-30, 0.5, 0};
        const Saved saved = savedAfter(run, 12);
        Watcher watcher;
        const TrainingResult resumed = trainWith(otherRate, {.resume = saved}, watcher);
        QVERIFY(!watcher.restarted());
        QCOMPARE(resumed.weights, weightsOfServers(saved->states));
        QCOMPARE(resumed.report.seconds, trainOnce(run).report.seconds);
    }

    void laterFault_strikesAsIfItHadAlwaysBeenPlanned() {
        RunSpec faulty = runs().at("async");
        const Saved saved = savedAfter(faulty, 12);
        faulty.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 15}};
        compareExactly(trainWith(faulty, {.resume = saved}), train(faulty));
    }

    void injectedFault_isReplayed() {
        const RunSpec& run = runs().at("async");
        const auto trainInjected = [&](std::int64_t steps) {
            RunControl control(3, true);
            Watcher watcher;
            watcher.onStep = [&](std::int32_t step) {
                if (step == 3) control.inject({.kind = FaultKind::Slow, .worker = 2, .factor = 3});
            };
            return runTraining(upTo(run, steps), control, watcher, {.checkpoints = {file()}});
        };
        const TrainingResult whole = trainInjected(kEnd);
        trainInjected(12);
        compareExactly(trainWith(run, {.resume = read()}), whole);
    }

    void otherCluster_restartsFromTheWeights_andThenResumesExactly_data() { addRuns(); }
    void otherCluster_restartsFromTheWeights_andThenResumesExactly() {
        SKIP_UNLESS_SAMPLED(7);
        RunSpec changed = spec();
        changed.cluster.link.latencyUs += 25;
        const Saved saved = savedAfter(spec(), 8);
        Watcher watcher;
        const TrainingResult whole = trainWith(changed, {.resume = saved}, watcher);
        QVERIFY(watcher.restarted());
        QCOMPARE(whole.report.status, RunState::Finished);
        QCOMPARE(whole.report.steps, kEnd);
        const Report& original = trainOnce(spec()).report;
        QCOMPARE(whole.report.faults.size(), original.faults.size());
        if (cutsModel(changed)) QCOMPARE(whole.report.weightsSha256, original.weightsSha256);
        if ((!traitsOf(changed).lockStep() && serversOf(changed) == 1) || traitsOf(changed).maxStaleness > 0)
            QCOMPARE(updatesIn(whole.report), updatesIn(original));
        compareExactly(trainWith(changed, {.resume = savedAfter(changed, 15, saved)}), whole);
    }

    void otherWorkersOrMode_resumeFromTheServersWeights() {
        const Saved saved = savedAfter(runs().at("async"), 8);
        for (const RunSpec& changed : {specWith(kAsync, R"({"workers": 5})"), specWith(kBackup),
                                       specWith(R"({"kind": "parameter_server"})")}) {
            const TrainingResult whole = trainWith(changed, {.resume = saved});
            QCOMPARE(whole.report.status, RunState::Finished);
            QCOMPARE(whole.report.steps, kEnd);
            if (overlapsSteps(changed))
                compareExactly(trainWith(changed, {.resume = savedAfter(changed, 15, saved)}), whole);
        }
    }

    void slowerWorkers_continueAtTheirOwnPlaceInTheData() {
        const RunSpec& run = runs().at("async");
        EpochOrders orders(110, 3);
        const BatchPlan batches(orders, run.batch, 3);
        for (const std::int64_t steps : {4, 15, 23}) {
            const auto starts = ownStarts(*savedAfter(run, steps), run, 110);
            QVERIFY(starts[0].step < starts[2].step && starts[1].step.value == steps);
            for (const auto& [step, place] : starts)
                QVERIFY(place == batches.placeAfter(Step{step.value - 1}));
        }
    }

    void inRealTime_noUpdateIsLostOrRepeated_data() {
        addRealRuns({"async", "async, two servers, top-k", "backup"});
    }
    void inRealTime_noUpdateIsLostOrRepeated() {
        SKIP_UNLESS_SAMPLED(6);
        RunSpec run = upTo(realSpec(), 120);
        run.evaluateEvery = 50;
        run.faults = {{.kind = FaultKind::Pause, .worker = 2, .atStep = 3, .forSeconds = 0.02}};
        const TrainingResult whole = savedOnTheWay(run, 5);
        const Saved onTheWay = read();
        trainWith(upTo(run, 20), {.checkpoints = {file(), 2}});
        for (const Saved& saved : {onTheWay, read(), savedAfter(spec(), 12)}) {
            const TrainingResult resumed = trainWith(run, {.resume = saved});
            QCOMPARE(resumed.report.error, std::string());
            QCOMPARE(resumed.report.steps, 120);
            // A simulated checkpoint may catch a gradient that only one of two servers has applied.
            if (!saved->replay || serversOf(run) == 1)
                QCOMPARE(updatesIn(resumed.report), updatesIn(whole.report));
        }
    }

    void inRealTime_aKilledWorkerDoesNotHoldUpCheckpoints_data() { addRealRuns({"async", "backup"}); }
    void inRealTime_aKilledWorkerDoesNotHoldUpCheckpoints() {
        RunSpec run = realSpec();
        run.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 0}};
        QCOMPARE(trainWith(upTo(run, 12), {.checkpoints = {file(), 2}}).report.error, std::string());
        QCOMPARE(read()->stepsDone, 12);
        QCOMPARE(trainWith(run, {.resume = read()}).report.steps, kEnd);
    }

    void inRealTime_pipeDreamResumesToTheSameWeights_data() { addRealRuns({"pipedream", "hybrid, dgc"}); }
    void inRealTime_pipeDreamResumesToTheSameWeights() {
        SKIP_UNLESS_SAMPLED(4);
        const RunSpec run = realSpec();
        const std::string whole = trainOnce(spec()).report.weightsSha256;
        QCOMPARE(trainWith(run, {.checkpoints = {file(), 1}}).report.weightsSha256, whole);
        QCOMPARE(savedOnTheWay(run, 2).report.weightsSha256, whole);
        for (const Saved& saved : {read(), savedAfter(run, 10), savedAfter(spec(), 11)})
            QCOMPARE(trainWith(run, {.resume = saved}).report.weightsSha256, whole);
    }

    void damagedTensorsInFlight_areRefused() {
        const RunSpec& run = runs().at("async, equal workers");
        Checkpoint saved = *savedAfter(run, 9);
        for (WorkerInFlight& worker : saved.replay->workers) worker.tensors.floats.front().second.pop_back();
        QVERIFY_THROWS_EXCEPTION(BadInput,
                                 trainWith(run, {.resume = std::make_shared<const Checkpoint>(saved)}));
        saved.replay->workers.pop_back();
        QCOMPARE(decodeCheckpoint(encodeCheckpoint(saved)).error(),
                 std::string("replay.workers: has 2 entries, expected 3"));
    }

    void storedSample_resumesWithItsTiming_data() {
        QTest::addColumn<QString>("sample");
        QTest::newRow("version 2") << sourcePath("tests/training/format-2.safetensors");
        QTest::newRow("version 3") << sourcePath("tests/training/format-3.safetensors");
    }
    void storedSample_resumesWithItsTiming() {
        QFETCH(QString, sample);
        const auto saved = std::make_shared<const Checkpoint>(readCheckpoint(sample.toStdString()).value());
        const RunSpec longer = upTo(saved->spec, 12);
        Watcher watcher;
        const Report resumed = trainWith(longer, {.resume = saved}, watcher).report,
                     whole = train(longer).report;
        QVERIFY(!watcher.restarted());
        QCOMPARE(resumed.seconds, whole.seconds);
        QVERIFY(std::abs(*resumed.weightsL2 - *whole.weightsL2) <
                1e-4);  // another processor rounds differently
    }
};

RONDO_TEST(TestOverlappingCheckpoints)

}  // namespace tst_overlapping_checkpoints

#include "tst_overlapping_checkpoints.moc"
