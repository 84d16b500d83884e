// Branches: the recomputed past is the recorded one, and the future is that of the new settings.
#include <QTemporaryDir>
#include <mutex>

#include "engine/events/recording.h"
#include "engine/results/recorded_run.h"
#include "engine/training/coordinator/branch_run.h"
#include "tests/support/exhaustive.h"
#include "tests/support/message_facts.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_branches {

using namespace rondo;
using namespace rondo::test;

constexpr std::int64_t kFork = 5, kSteps = 12;

struct Made {
    std::string file;
    TrainingResult result;
    std::map<LossKey, double> losses() const { return readRecordedRun(file)->losses; }
};

/// Injects a fault when a step has been completed.
struct Injector final : EventSink {
    RunControl& control;
    std::int32_t afterStep;
    FaultSpec fault;
    Injector(RunControl& run, std::int32_t step, FaultSpec what)
        : control(run), afterStep(step), fault(what) {}
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch)
            if (const auto* step = std::get_if<StepCompleted>(&event); step && step->step == afterStep)
                control.inject(fault);
    }
};

RunSpec specWith(const QStringList& assignments, const RunSpec& spec) {
    boost::json::value settings = toStandardJson(spec);
    for (const QString& one : assignments) settings = withAssignment(settings, one.toStdString()).value();
    const auto changed = runSpecFrom(settings);
    if (!changed) qFatal("%s", changed.error().c_str());
    return *changed;
}

RunSpec parentWith(const QStringList& assignments = {}) {
    RunSpec spec = smallSpec(RunOn::Virtual, 4, 8);
    spec.model = MlpModel{{9, 9, 9}};
    spec.stop = {.steps = kSteps};
    return specWith(assignments, spec);
}

const QStringList kFederated{R"(algorithm={"kind":"federated","clients":6,"fraction":1})"};
const QStringList kAsync{R"(algorithm={"kind":"parameter_server","mode":"async"})",
                         R"(cluster.overrides=[{"worker":1,"gbit_per_s":0.3}])"};
const QStringList kPipeDream{R"(algorithm={"kind":"pipeline","schedule":"pipedream_2bw"})"};
const QString kServer = "algorithm.kind=parameter_server", kTopK = "compression.kind=top_k";

class TestBranches : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    int files_ = 0;

    std::string newFile() { return folder_.filePath(QString::number(++files_)).toStdString(); }

    Made record(const RunSpec& spec, const TrainingOptions& options = {.source = dataOnce},
                std::optional<FaultSpec> injected = {}) {
        Made made{newFile(), {}};
        const auto recorder = Recorder::create(made.file, WhenFull::Wait).value();
        RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
        Injector injector(control, injected ? 1 : kNone, injected.value_or(FaultSpec{}));
        FanOut sinks({&injector, recorder.get()});
        made.result = runTraining(spec, control, sinks, options);
        return made;
    }

    /// Throws BadInput if the branch is refused.
    Made branch(const Made& parent, std::int64_t step, const QStringList& changes = {},
                std::vector<std::int64_t> killed = {}) {
        const auto past = readPast(parent.file, step);
        if (!past) throw BadInput(past.problems());
        const auto plan = planBranch(*past, {step, specWith(changes, past->lineage.spec), std::move(killed)});
        if (!plan) throw BadInput(plan.problems());
        NullSink progress;
        return record(plan->spec,
                      *recomputePast(*plan, RunControl(1, false), progress, {.source = dataOnce}));
    }

    QString refusal(const Made& parent, std::int64_t step, const QStringList& changes = {},
                    std::vector<std::int64_t> killed = {}) {
        try {
            branch(parent, step, changes, std::move(killed));
        } catch (const BadInput& bad) {
            return bad.what();
        }
        return "not refused";
    }

    static void compareEnds(const Made& a, const Made& b) {
        QCOMPARE(a.result.report.error, std::string());
        QCOMPARE(a.result.report.weightsSha256, b.result.report.weightsSha256);
        if (a.result.report.spec.runOn == RunOn::Virtual)
            QCOMPARE(a.result.report.seconds, b.result.report.seconds);
    }

  private Q_SLOTS:
    void aClientsFault_isNeitherDoubledNorKeptAfterItIsRemoved() {
        const Made parent = record(parentWith(
            kFederated +
            QStringList{R"(faults=[{"kind":"degrade_link","worker":1,"at_step":1,"factor":50}])"}));
        compareEnds(branch(parent, kFork), parent);
        QVERIFY(branch(parent, kFork, {"faults=[]"}).result.report.seconds < parent.result.report.seconds);
    }

    void aKillThatTheRunSurvived_isPartOfThePast() {
        const Made parent = record(parentWith(kFederated), {.source = dataOnce},
                                   FaultSpec{.kind = FaultKind::Kill, .worker = 2});
        compareEnds(branch(parent, kFork), parent);
        const Made async =
            record(parentWith(kAsync + QStringList{R"(faults=[{"kind":"kill","worker":2,"at_step":1}])"}));
        QVERIFY(refusal(async, kFork, {}, {3}).contains("already killed"));
    }

    void withoutChanges_endsWithTheParentsWeights_data() {
        QTest::addColumn<QStringList>("settings");
        QTest::newRow("ring") << QStringList{kTopK};
        QTest::newRow("threads") << QStringList{"run_on=threads"};
        QTest::newRow("stale") << QStringList{kServer, "algorithm.mode=stale"};
        QTest::newRow("stale, straggler")
            << QStringList{kServer, "algorithm.mode=stale", "algorithm.staleness=2",
                           R"(cluster.overrides=[{"worker": 0, "speed": 0.0001}])"};
        QTest::newRow("federated") << kFederated;
        QTest::newRow("async") << kAsync;
        QTest::newRow("backup") << QStringList{kServer, "algorithm.backup=1"};
        QTest::newRow("pipedream") << kPipeDream;
        QTest::newRow("gossip") << QStringList{"algorithm.kind=gossip"};
        QTest::newRow("diloco") << QStringList{
            R"(algorithm={"kind":"local_sgd","period":3,"outer":"nesterov"})"};
        QTest::newRow("pipeline") << QStringList{"algorithm.kind=pipeline"};
        QTest::newRow("failing tasks")
            << QStringList{"algorithm.kind=map_reduce", "algorithm.task_failure=0.3"};
    }
    void withoutChanges_endsWithTheParentsWeights() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QStringList, settings);
        const Made parent = record(parentWith(settings)), child = branch(parent, kFork);
        compareEnds(child, parent);
        QVERIFY(child.losses() == parent.losses());
        QCOMPARE(child.result.report.branch->step, kFork);
        QVERIFY(child.result.report.branch->changes.empty());
        QCOMPARE(child.result.report.notices, parent.result.report.notices);
    }

    void changesAndLostState_areNotices() {
        const Made child = branch(record(parentWith({kTopK, "cluster.compression_cost=1"})), kFork,
                                  {"optimizer.learning_rate=0.01"}, {2});
        const std::vector<std::string>& notices = child.result.report.notices;
        QCOMPARE(notices.size(), std::size_t{2});
        VERIFY_FACTS(notices[0], "…kill=2, optimizer.learning_rate=0.01.");
        VERIFY_FACTS(notices[1], "…1 removed worker…error feedback…discarded.");
    }

    void changes_leaveThePast_andChangeTheFuture_data() {
        QTest::addColumn<QStringList>("settings");
        QTest::addColumn<QStringList>("changes");
        QTest::addColumn<int>("killed");
        const auto row = [](const char* name, const QStringList& settings, const QStringList& changes,
                            int killed = -1) { QTest::newRow(name) << settings << changes << killed; };
        row("rate", {}, {"optimizer.learning_rate=0.01"});
        row("momentum", {}, {"optimizer.momentum=0"});
        row("batch", {}, {"batch=3"});
        row("compression on", {}, {kTopK});
        row("compression off", {kTopK}, {"compression.kind=none"});
        row("other compression", {"compression.kind=power_sgd"}, {"compression.rank=1"});
        row("server mode", {kServer}, {"algorithm.mode=stale"});
        row("stale rate", {kServer, "algorithm.mode=stale"}, {"optimizer.learning_rate=0.01"});
        row("attack", {kServer}, {"attack.kind=sign_flip"});
        row("federated server rate", kFederated, {"algorithm.server.learning_rate=0.5"});
        row("federated compression", kFederated, {kTopK});
        row("async rate", kAsync, {"optimizer.learning_rate=0.01"});
        row("async compression", kAsync, {kTopK});
        row("pipedream rate", kPipeDream, {"optimizer.learning_rate=0.01"});
        row("kill a client", kFederated, {}, 2);
        row("kill in async", kAsync, {}, 2);
        row("kill in a ring", {kTopK}, {}, 2);
        row("kill worker 0", {"run_on=threads"}, {}, 0);
        row("kill with a server", {kServer}, {}, 1);
        row("kill in gossip", {"algorithm.kind=gossip"}, {}, 1);
        row("kill with own data", {"split.kind=shards"}, {}, 1);
    }
    void changes_leaveThePast_andChangeTheFuture() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QStringList, settings);
        QFETCH(QStringList, changes);
        QFETCH(int, killed);
        const Made parent = record(parentWith(settings));
        const Made child =
            branch(parent, kFork, changes,
                   killed < 0 ? std::vector<std::int64_t>() : std::vector<std::int64_t>{killed});
        const Report& report = child.result.report;
        QCOMPARE(report.error, std::string());
        QCOMPARE(report.steps, kSteps);
        QCOMPARE(report.spec.workers, killed < 0 || clientsOf(report.spec) ? 4 : 3);
        QCOMPARE(report.branch->changes.size(), 1u);
        QVERIFY(report.predicted.empty());
        QVERIFY(report.weightsSha256 != parent.result.report.weightsSha256);
        // A slow asynchronous worker completes earlier steps only after the fork.
        std::int64_t common = kFork;
        const Recording past = readRecording(parent.file).value();
        for (const Event& event : past.events)
            if (const auto* step = std::get_if<StepCompleted>(&event);
                step && !traitsOf(report.spec).lockStep() &&
                secondsOf(step->stamp.at) > report.branch->seconds)
                common = std::min<std::int64_t>(common, step->step);
        QVERIFY(common > 0);
        const auto losses = child.losses();
        QCOMPARE(losses.size(), parent.losses().size());
        for (const auto& [key, loss] : parent.losses())
            if (key.step < common) QCOMPARE(losses.at(key), loss);
        // A branch of the branch repeats the same change.
        compareEnds(branch(child, kFork + 3), child);
    }

    void killedWorker_leavesTheSameTrainingToTheSurvivors() {
        const RunSpec spec = smooth(parentWith({"batch=6"}));
        const Made parent = record(spec), child = branch(parent, kFork, {"batch=8"}, {1});
        QVERIFY(apart(child.result.weights, parent.result.weights) < 1e-5);
        QCOMPARE(child.result.report.branch->changes, (std::vector<std::string>{"kill=1", "batch=8"}));
    }

    void straggler_isNamedByItsNumber() {
        const Made parent = record(
            parentWith({"cluster.device_gflops=0.01", R"(cluster.overrides=[{"worker":2,"speed":0.2}])"}));
        const Bottleneck found = branch(parent, kFork, {}, {1}).result.report.bottleneck;
        QCOMPARE(found.rank, 2);
        QVERIFY2(found.cause.starts_with("Worker 2 is a straggler"), found.cause.c_str());
    }

    void slowWorker_staysSlowUnderItsNumber_orLeavesWithItsFault() {
        const Made parent = record(parentWith({"cluster.device_gflops=0.01"}), {.source = dataOnce},
                                   FaultSpec{.worker = 2, .factor = 10});
        compareEnds(branch(parent, kFork), parent);
        const Report withIt = branch(parent, kFork, {}, {1}).result.report;
        const Report withoutIt = branch(parent, kFork, {}, {2}).result.report;
        QCOMPARE(withIt.bottleneck.rank, 2);
        QVERIFY(!withoutIt.bottleneck.rank);
        QCOMPARE(withoutIt.faults.size(), std::size_t{1});  // it stays in the report, with its worker
        QCOMPARE(withoutIt.faults.front().stamp.rank, Rank{2});
        QVERIFY(withIt.seconds - withIt.branch->seconds >
                5 * (withoutIt.seconds - withoutIt.branch->seconds));
    }

    void removedFault_endsAtTheFork() {
        const Made parent = record(
            parentWith({"cluster.device_gflops=0.01", R"(faults=[{"kind":"slow","worker":1,"at_step":0}])"}));
        QVERIFY(branch(parent, kFork, {"faults=[]"}).result.report.seconds <
                0.7 * parent.result.report.seconds);
    }

    void runThatAKillHasEnded_continuesWithTheSurvivors() {
        const Made parent = record(parentWith({R"(faults=[{"kind":"kill","worker":3,"at_step":5}])"}));
        QCOMPARE(parent.result.report.status, RunState::Failed);
        QCOMPARE(branch(parent, kFork, {}, {3}).result.report.status, RunState::Finished);
    }

    void stepBeforeAFork_branchesFromTheAncestor() {
        const Made parent = record(parentWith()), child = branch(parent, kFork, {}, {1});
        compareEnds(branch(child, kFork), parent);
        const auto lineage = [](const Made& made) { return readPast(made.file, kSteps)->lineage; };
        const Made grandchild = branch(child, 9, {"batch=4"}), sibling = branch(parent, 7);
        QCOMPARE(commonSteps(lineage(parent), lineage(grandchild)), kFork);
        QCOMPARE(commonSteps(lineage(grandchild), lineage(child)), 9);
        QCOMPARE(commonSteps(lineage(sibling), lineage(grandchild)), kFork);
        QCOMPARE(commonSteps(lineage(parent), lineage(parent)), 0);
    }

    void lastStep_canBeContinued() {
        compareEnds(branch(record(parentWith({"stop.steps=5"})), kFork, {"stop.steps=12"}),
                    record(parentWith()));
    }

    void resumedRun_canBeBranched_evenIfItChangedItsSettings() {
        const std::string file = newFile();
        record(parentWith({"stop.steps=3", kTopK}), {.source = dataOnce, .checkpoints = {file}});
        const auto checkpoint = std::make_shared<const Checkpoint>(readCheckpoint(file).value());
        for (const QString& compression : {kTopK, QString("compression.kind=sign")}) {
            const Made resumed =
                record(parentWith({compression}), {.source = dataOnce, .resume = checkpoint});
            QCOMPARE(readPast(resumed.file, kSteps)->lineage.forks.size(), compression != kTopK ? 1u : 0u);
            QVERIFY(!resumed.result.report.branch);
            compareEnds(branch(resumed, kFork), resumed);
        }
    }

    void pastThatCannotBeReproduced_isRefused() {
        const auto otherData = [](RunSpec spec, const LoadWatch& watch) {
            return ++spec.seed, loadData(spec, watch);
        };
        const QString why = refusal(record(parentWith(), {.source = otherData}), kFork);
        QVERIFY2(why.contains("could not be reproduced") && why.contains("At step 1 "), qPrintable(why));
        QVERIFY(refusal(record(parentWith({"run_on=threads", kServer, "algorithm.mode=stale"})), kFork)
                    .contains("timing of real workers"));
    }

    void impossibleBranches_areRefusedWithTheReason() {
        const Made ring = record(parentWith()), pipeline = record(parentWith({"algorithm.kind=pipeline"}));
        QVERIFY(refusal(ring, 13).contains("has steps 1 to 12"));
        QVERIFY(refusal(ring, 12).startsWith("stop.steps: "));
        QVERIFY(refusal(ring, kFork, {"seed=3"}).startsWith("seed: a branch cannot change"));
        QVERIFY(refusal(ring, kFork, {"model.kind=logistic"}).contains("weights belong to this model"));
        QVERIFY(refusal(ring, kFork, {}, {4}).contains("from 0 to 3"));
        QVERIFY(refusal(ring, kFork, {}, {0, 1, 2, 3}).contains("must survive"));
        QVERIFY(refusal(pipeline, kFork, {}, {1}).contains("part of the model"));
    }
};

RONDO_TEST(TestBranches)

}  // namespace tst_branches

#include "tst_branches.moc"
