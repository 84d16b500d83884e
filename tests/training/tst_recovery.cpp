// A recovery keeps the state of the workers that survive, and warns of whatever it loses.
#include <QTemporaryDir>
#include <QTest>
#include <latch>

#include "engine/algorithms/shard_label.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/data/batches/client_split.h"
#include "engine/training/checkpoint/federated_state.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_recovery {

using namespace rondo;
using namespace rondo::test;

namespace {

constexpr std::int64_t kWorkers = 3, kEvaluation = 4, kSteps = 10;

RunSpec shortRun(AlgorithmSpec algorithm, CompressionSpec compression = {}) {
    RunSpec spec = runOf(std::move(algorithm), kWorkers);
    spec.compression = compression;
    spec.model = MlpModel{{7, 6}};
    spec.evaluateEvery = kEvaluation;
    spec.stop = clientsOf(spec) ? StopSpec{.rounds = kSteps} : StopSpec{.steps = kSteps};
    return spec;
}

FederatedAlgorithm federated(ClientCorrection correction) {
    return {.clients = {.clients = 9, .fraction = 0.7}, .correction = correction};
}

RunSpec withBatchNorm(RunSpec spec) {
    spec.model = LenetModel{.norm = Norm::Batch};
    return spec;
}

const std::map<QString, RunSpec>& runs() {
    static const std::map<QString, RunSpec> all{
        {"top-k", shortRun(AllReduceAlgorithm{}, TopKCompression{})},
        {"top-k with batch norm", withBatchNorm(shortRun(AllReduceAlgorithm{}, TopKCompression{}))},
        {"DGC", shortRun(AllReduceAlgorithm{}, DgcCompression{})},
        {"PowerSGD", shortRun(AllReduceAlgorithm{.bucketMb = 0.0001}, PowerSgdCompression{})},
        {"QSGD", shortRun(AllReduceAlgorithm{}, QuantizeCompression{})},
        {"server", shortRun(ParameterServerAlgorithm{}, TopKCompression{})},
        {"plain server", shortRun(ParameterServerAlgorithm{.servers = 2})},
        {"FedAvg", shortRun(federated(ClientCorrection::None))},
        {"MapReduce", shortRun(MapReduceAlgorithm{})},
        {"SCAFFOLD", shortRun(federated(ClientCorrection::Scaffold))},
        {"clients with top-k", shortRun(federated(ClientCorrection::None), TopKCompression{})},
        {"gossip", shortRun(GossipAlgorithm{})},
        {"gossip with top-k", shortRun(GossipAlgorithm{}, TopKCompression{})},
        {"local SGD", shortRun(LocalSgdAlgorithm{.period = 1})},
        {"ZeRO-1", shortRun(ZeroAlgorithm{.stage = 1})},
        {"ZeRO-3", shortRun(ZeroAlgorithm{.stage = 3})},
        {"pipeline", shortRun(pipeline(ScheduleChoice::OneFOneB))},
        {"PipeDream", shortRun(pipeline(ScheduleChoice::PipeDream))},
    };
    return all;
}

QStringList runNames() {
    QStringList names;
    for (const auto& [name, spec] : runs()) names << name;
    return names;
}

void addRuns(const QStringList& names) {
    QTest::addColumn<QString>("name");
    for (const QString& name : names) QTest::newRow(qPrintable(name)) << name;
}

/// Calls `strike` once, just before the ranks send their `message`-th message after the first evaluation.
void atMessage(Coordinated& run, int message, std::function<void()> strike) {
    const auto left = std::make_shared<std::atomic<int>>(-1);
    afterFirstEvaluation(run, [left, message] { *left = message; });
    run.pool.onSent = [left, strike = std::move(strike)](Parcel&) {
        if (*left > 0 && --*left == 0) strike();
    };
}

void killAllAfterFirstEvaluation(Coordinated& run) {
    afterFirstEvaluation(run, [&run] {
        for (const MemberId member : run.pool.workers()) run.pool.kill(member);
    });
}

/// The last worker does not learn that the first evaluation is over, so the others are stuck in their step.
void holdLastWorker(Coordinated& run) {
    run.pool.delivers = [&run, last = run.pool.workers().back()](MemberId member, const RankCommand& order) {
        return member != last || !std::holds_alternative<EvaluationOver>(order) || run.sink.worlds.size() > 1;
    };
}

/// The state with which each member begins the second world, where the coordinator sends one.
struct SecondWorld {
    explicit SecondWorld(Coordinated& run) {
        run.pool.delivers = [this](MemberId, const RankCommand& order) {
            const auto* begin = std::get_if<BeginWorld>(&order);
            if (begin && begin->generation == 1 && begin->state) states.push_back(*begin->state);
            return true;
        };
    }
    std::vector<RankState> states;  ///< by rank
};

bool isAllGather(const Parcel& parcel) {
    return ShardLabel::of(parcel.bucket).work == ShardWork::AllGather;
}

QStringList warningsOf(const Coordinated& run) {
    QStringList texts;
    for (const Notice& notice : run.sink.notices)
        if (notice.kind == Notice::Kind::Warning) texts << QString::fromStdString(notice.text);
    return texts;
}

void verifyUnchanged(Coordinated& run, const std::string& expected) {
    const Report report = run.train().report;
    QCOMPARE(QString::fromStdString(report.error), QString());
    QCOMPARE(run.sink.worlds.size(), std::size_t{2});
    QVERIFY(run.sink.worlds[1].firstStep >= kEvaluation);
    QCOMPARE(report.weightsSha256, expected);
}

std::string undisturbed(const RunSpec& spec) {
    return Coordinated(spec).train().report.weightsSha256;
}

}  // namespace

class TestRecovery : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void outageAtAnyMessage_changesNothing_data() {
        addRuns({"top-k", "top-k with batch norm", "DGC", "PowerSGD", "QSGD", "server", "MapReduce",
                 "SCAFFOLD", "clients with top-k"});
    }
    void outageAtAnyMessage_changesNothing() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QString, name);
        const std::string expected = undisturbed(runs().at(name));
        for (const int message : {2, 6, 12}) {
            Coordinated run(runs().at(name));
            atMessage(run, message, [&] { run.pool.disconnect(run.pool.workers()); });
            verifyUnchanged(run, expected);
            QCOMPARE(warningsOf(run).filter("reconnect"), warningsOf(run));
        }
    }

    void workersStuckInOneStep_continueExactly_data() {
        addRuns({"gossip", "gossip with top-k", "local SGD", "ZeRO-1", "ZeRO-3", "pipeline"});
    }
    void workersStuckInOneStep_continueExactly() {
        QFETCH(QString, name);
        Coordinated run(runs().at(name));
        holdLastWorker(run);
        atMessage(run, 1, [&] { run.pool.disconnect(run.pool.workers()); });
        verifyUnchanged(run, undisturbed(run.spec));
        QCOMPARE(warningsOf(run).filter("reconnect"), warningsOf(run));
    }

    void silentWorker_isAwaitedForItsShard() {
        Coordinated run(runs().at("ZeRO-3"));
        holdLastWorker(run);
        atMessage(run, 1, [&] { run.pool.disconnect({run.pool.workers().back()}); });
        verifyUnchanged(run, undisturbed(run.spec));
        QVERIFY(run.sink.hasNotice("waits up to 60 s for 1 worker"));
    }

    void zeroInterruptedWhileGathering_keepsItsUpdate() {
        const RunSpec& spec = runs().at("ZeRO-1");
        Coordinated run(spec);
        std::latch gathering(kWorkers);
        std::atomic<bool> armed = false;
        std::atomic<int> arrived = 0;
        afterFirstEvaluation(run, [&] { armed = true; });
        run.pool.onSent = [&](const Parcel& parcel) {
            if (!armed || arrived >= kWorkers || !isAllGather(parcel)) return;
            if (++arrived == kWorkers) run.pool.disconnect(run.pool.workers());
            gathering.arrive_and_wait();
        };
        verifyUnchanged(run, undisturbed(spec));
        QCOMPARE(run.sink.worlds[1].firstStep, kEvaluation + 1);
    }

    void stagesThatDoNotFit_rollBackWithAWarning() {
        RunSpec spec = runs().at("PipeDream");
        spec.stop = {.steps = 40};
        Coordinated run(spec);
        afterFirstEvaluation(run, [&] { run.pool.disconnect(run.pool.workers()); });
        QCOMPARE(run.train().report.status, RunState::Finished);
        QVERIFY(run.sink.hasNotice("the weights from step 4"));
    }

    void spareThatReconnects_staysASpare() {
        Coordinated run(runs().at("top-k"));
        run.pool.add();
        atMessage(run, 2, [&] { run.pool.disconnect(run.pool.workers()); });
        verifyUnchanged(run, undisturbed(run.spec));
    }

    void newWorker_takesOverClientsWithTheirState_data() { addRuns({"SCAFFOLD", "clients with top-k"}); }
    void newWorker_takesOverClientsWithTheirState() {
        QFETCH(QString, name);
        Coordinated run(runs().at(name));
        afterFirstEvaluation(run, [&] { run.inbox.post({run.pool.add(), MemberJoined{}}); });
        verifyUnchanged(run, undisturbed(run.spec));
    }

    void lostWorker_takesOnlyItsClientsControlVariates() {
        Coordinated run(runs().at("SCAFFOLD"));
        const SecondWorld second(run);
        const MemberId victim = run.pool.workers()[1];
        atMessage(run, 12, [&] { run.pool.kill(victim); });
        QCOMPARE(run.train().report.status, RunState::Finished);
        QVERIFY(run.sink.hasNotice(
            "the clients of member 2 (3 of 9) continue without their earlier control variates"));

        // The server's control variate is the weighted mean of the remaining ones.
        const ClientSplit split = splitAmongClients(run.spec, dataOnce(run.spec, {})->train);
        const auto& server = second.states.at(2).floats;
        const auto control = std::ranges::find(server, "server.control", [](auto& one) { return one.first; });
        std::vector<float> mean(control->second.size());
        int kept = 0;
        for (int rank = 0; rank < 2; ++rank) {
            const auto memories = readMemories(second.states[rank], kResumedMemories, 9);
            for (const auto& [client, memory] : memories.value().clients) {
                QVERIFY(homeOf(client, kWorkers) != 1 && homeOf(client, 2) == rank);
                kept += memory.control.empty() ? 0 : 1;
                const auto weight = static_cast<float>(split.amounts()[client]) / 330;
                for (std::size_t i = 0; i < memory.control.size(); ++i) mean[i] += weight * memory.control[i];
            }
        }
        QCOMPARE(kept, 6);
        QVERIFY(apart(control->second, mean) < 1e-5);
    }

    /// The survivors of a planned kill have begun the next step; those of the reference run have not.
    void survivors_repeatTheInterruptedStepWithoutATrace_data() {
        addRuns({"top-k", "DGC", "PowerSGD", "gossip"});
    }
    void survivors_repeatTheInterruptedStepWithoutATrace() {
        QFETCH(QString, name);
        Coordinated idle(runs().at(name));
        const MemberId victim = idle.pool.workers().back();
        idle.pool.delivers = [&](MemberId member, const RankCommand& order) {
            if (!std::holds_alternative<EvaluationOver>(order) || idle.sink.worlds.size() > 1) return true;
            if (member == victim) idle.pool.kill(victim);
            return false;
        };
        RunSpec spec = idle.spec;
        spec.faults = {{.kind = FaultKind::Kill, .worker = kWorkers - 1, .atStep = kEvaluation}};
        Coordinated busy(spec);
        verifyUnchanged(busy, idle.train().report.weightsSha256);
    }

    void lostState_isAWarning_data() {
        QTest::addColumn<QString>("name");
        QTest::addColumn<QString>("warning");
        QTest::newRow("error feedback") << "top-k"
                                        << "The error feedback of member 1 is lost";
        QTest::newRow("local weights") << "local SGD"
                                       << "The local weights and optimiser state of member 1";
        QTest::newRow("driver") << "MapReduce"
                                << "The driver, member 1, is lost";
    }
    void lostState_isAWarning() {
        QFETCH(QString, name);
        QFETCH(QString, warning);
        Coordinated run(runs().at(name));
        afterFirstEvaluation(run, [&] { run.pool.kill(run.pool.workers().front()); });
        QCOMPARE(run.train().report.status, RunState::Finished);
        QVERIFY(run.sink.hasNotice(warning.toStdString()));
        QVERIFY(run.sink.hasNotice("The global batch size changes from 24 to 16."));
    }

    void lostPrivateData_isAWarning() {
        const RunSpec spec = shortRun(federated(ClientCorrection::None));
        for (const std::size_t victim : {0, 1}) {
            Coordinated run(spec, {dataOnce(spec, {})});
            afterFirstEvaluation(run, [&] { run.pool.kill(run.pool.workers()[victim]); });
            QCOMPARE(run.train().report.status, RunState::Finished);
            QCOMPARE(run.sink.hasNotice("The private data of member 1 has left"), victim == 0);
        }
    }

    void runThatLosesAllWorkers_writesACheckpointThatResumes_data() { addRuns(runNames()); }
    void runThatLosesAllWorkers_writesACheckpointThatResumes() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QString, name);
        const QTemporaryDir folder;
        const std::string file = folder.filePath("state.safetensors").toStdString();
        Coordinated run(runs().at(name));
        killAllAfterFirstEvaluation(run);
        const TrainingResult failed = run.train({.checkpoints = {file}});
        QCOMPARE(failed.report.status, RunState::Failed);
        const auto saved = std::make_shared<const Checkpoint>(valueOrThrow(readCheckpoint(file)));
        QVERIFY(saved->stepsDone >= kEvaluation && saved->stepsDone == failed.weightsStep);

        const Report resumed = Coordinated(run.spec).train({.resume = saved}).report;
        QCOMPARE(QString::fromStdString(resumed.error), QString());
        QCOMPARE(resumed.steps, kSteps);
        // Either it continues exactly, or the run has said what is missing.
        QVERIFY(run.sink.hasNotice("but not the state that was on the workers") ||
                resumed.weightsSha256 == undisturbed(run.spec));
    }

    void runThatGivesUp_hasWaited_andKeepsItsCompleteCheckpoint() {
        const QTemporaryDir folder;
        const std::string file = folder.filePath("state.safetensors").toStdString();
        Coordinated run(runs().at("top-k"));
        run.pool.awaitsKilledFor = std::chrono::seconds(1);
        killAllAfterFirstEvaluation(run);
        QVERIFY(run.train({.checkpoints = {file, 3}}).abandoned);
        QCOMPARE(warningsOf(run).filter("waits up to 1 s for 3 workers").size(), 1);
        QCOMPARE(readCheckpoint(file)->stepsDone, kEvaluation);
        QCOMPARE(readCheckpoint(folder.filePath("state-step-3.safetensors").toStdString())->stepsDone, 3);
    }

    void newMachineWithItsOwnData_getsNoStateOfClients() {
        Coordinated run(runs().at("SCAFFOLD"));
        afterFirstEvaluation(run, [&] {
            const MemberId joined = run.pool.add();
            run.pool.withOwnData.insert(joined);
            run.inbox.post({joined, MemberJoined{}});
        });
        QCOMPARE(run.train().report.status, RunState::Finished);
        QVERIFY(run.sink.hasNotice("all clients continue without their earlier control variates"));
    }

    void failedRun_hasItsLastCompleteModel_data() {
        QTest::addColumn<QString>("name");
        QTest::addColumn<RunOn>("runOn");
        QTest::addColumn<int>("step");
        QTest::newRow("replicated parameters") << "ZeRO-1" << RunOn::Processes << 6;
        QTest::newRow("last evaluation") << "ZeRO-3" << RunOn::Processes << 4;
        for (const char* name : {"top-k", "server", "ZeRO-3", "pipeline"})
            QTest::addRow("simulated %s", name) << name << RunOn::Virtual << 6;
    }
    void failedRun_hasItsLastCompleteModel() {
        QFETCH(QString, name);
        QFETCH(RunOn, runOn);
        QFETCH(int, step);
        RunSpec spec = runs().at(name);
        spec.runOn = runOn;
        const auto trained = [&] {
            if (runOn == RunOn::Virtual) return train(spec);
            Coordinated run(spec);
            run.pool.endsProcesses = true;  // and none replaces them
            return run.train();
        };
        spec.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 6}};
        const TrainingResult failed = trained();
        QCOMPARE(failed.report.status, RunState::Failed);
        QCOMPARE(failed.weightsStep, step);
        spec.faults.clear();
        spec.stop = {.steps = step};
        QVERIFY(failed.weights == trained().weights);
    }
};

RONDO_TEST(TestRecovery)

}  // namespace tst_recovery

#include "tst_recovery.moc"
