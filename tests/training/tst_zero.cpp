// ZeRO trains like plain data parallelism, sends the paper's bytes, and survives checkpoints and lost
// workers.
#include <QTemporaryDir>
#include <QTest>
#include <numeric>
#include <set>

#include "engine/algorithms/shard_label.h"
#include "engine/algorithms/shard_plan.h"
#include "engine/algorithms/topology.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/estimate/step_cost.h"
#include "engine/preview/step_preview.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_zero {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Two epochs of three steps. The last batch of each has two samples, so some workers get none.
RunSpec oddSpec(AlgorithmSpec algorithm, std::int64_t workers = 6) {
    RunSpec spec = smallSpec(RunOn::Virtual, workers, 30 / workers);
    spec.data = DigitsData{62, 20};
    // The third layer has four values.
    spec.model =
        LayersModel{{"linear 7", "gelu", "linear 3", "gelu", "linear 1", "gelu", "linear 5", "gelu"}};
    spec.algorithm = std::move(algorithm);
    spec.stop = {.steps = 6};
    spec.evaluateEvery = 2;
    return spec;
}

/// McMahan's 2NN on four workers, shape-only.
RunSpec twoNnSpec(const ZeroAlgorithm& zero) {
    RunSpec spec = smallSpec(RunOn::Virtual, 4, 8);
    spec.model = MlpModel{{200, 200}};
    spec.weights.modelled = true;
    spec.optimizer = AdamOptimizer{};
    spec.algorithm = zero;
    spec.stop = {.steps = 1};
    return spec;
}

const std::vector<ZeroAlgorithm> kVariants{{.stage = 0},
                                           {.stage = 1},
                                           {.stage = 2},
                                           {.stage = 3},
                                           {.stage = 3, .prefetch = false, .reshardAfterForward = false},
                                           {.stage = 1, .shardGroup = 2},
                                           {.stage = 2, .shardGroup = 3},
                                           {.stage = 3, .shardGroup = 2}};

void compareWithAllReduce(const TrainingResult& zero, const TrainingResult& plain) {
    QCOMPARE(zero.report.error, std::string());
    QVERIFY(*plain.report.updateL2 > 0.01);
    const double distance = apart(zero.weights, plain.weights);
    QVERIFY2(distance < 2e-5, (std::to_string(distance) + " apart: " + toText(zero.report.spec)).c_str());
    QCOMPARE(zero.report.history.size(), plain.report.history.size());
    for (std::size_t i = 0; i < plain.report.history.size(); ++i) {
        compareClosely(*zero.report.history[i].trainLoss, *plain.report.history[i].trainLoss, 1e-4, "train");
        compareClosely(*zero.report.history[i].testLoss, *plain.report.history[i].testLoss, 1e-4, "test");
    }
}

TrainingResult trainWith(const RunSpec& spec, TrainingOptions options) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    NullSink sink;
    options.source = dataOnce;
    return runTraining(spec, control, sink, options);
}

std::shared_ptr<const Checkpoint> checkpointAfter(RunSpec spec, std::int64_t steps) {
    spec.stop = {.steps = steps};
    std::shared_ptr<const Checkpoint> saved;
    const auto keep = [&](const Checkpoint& checkpoint) {
        saved = std::make_shared<const Checkpoint>(decodeCheckpoint(encodeCheckpoint(checkpoint)).value());
    };
    trainWith(spec, {.checkpoints = {.file = "unused", .take = keep}});
    return saved;
}

/// The settings of a run whose workers change, with a global batch that any number of them covers.
RunSpec fullBatchSpec(AlgorithmSpec algorithm) {
    RunSpec spec = oddSpec(std::move(algorithm), 4);
    spec.runOn = RunOn::Processes;
    spec.batch = 62;
    return spec;
}

const TrainingResult& fullBatchReference() {
    RunSpec spec = fullBatchSpec(AllReduceAlgorithm{});
    spec.runOn = RunOn::Virtual;
    return trainOnce(spec);
}

}  // namespace

class TestZero : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void shards_coverEachLayerOnce_andDifferByOneFloatAtMost() {
        const ModelPlan model = resolveRun(oddSpec(ZeroAlgorithm{})).model();
        for (const int workers : {2, 3, 6, 7, 16}) {
            const ShardLayout layout(model, {3, workers}, workers);
            std::vector<float> whole(static_cast<std::size_t>(model.parameters())), joined(whole.size(), -1);
            std::iota(whole.begin(), whole.end(), 0.0f);
            std::int64_t all = 0;
            for (Rank rank{0}; rank.value < workers; ++rank.value) {
                std::vector<float> shard(static_cast<std::size_t>(layout.shardSize(rank)));
                QVERIFY(std::abs(std::ssize(shard) * workers - model.parameters()) < workers);
                layout.takeShard(whole, rank, shard);
                layout.putShard(shard, rank, joined);
                for (int layer = 0; layer < layout.layers(); ++layer) all += layout.chunk(layer, rank).size();
            }
            QCOMPARE(all, model.parameters());
            QVERIFY(joined == whole);
        }
    }

    void peakAboveTheShards_isTwoLayersOfParametersAndOneOfGradients() {
        const ModelPlan model = planModel(MlpModel{std::vector<std::int64_t>(5, 10)}, SampleShape{{10}, 10});
        const auto peakInLayers = [&](const ZeroAlgorithm& zero) {
            const ShardPlan plan(model, zero, 4);
            UnshardedFloats held, peak;
            for (const auto* actions : {&plan.accumulating, &plan.finishing})
                for (const ShardAction& action : *actions) {
                    held.apply(action, plan.layout);
                    peak = {std::max(peak.parameters, held.parameters),
                            std::max(peak.gradients, held.gradients)};
                }
            return std::vector{peak.parameters / 110, peak.gradients / 110, held.parameters + held.gradients};
        };
        using Counts = std::vector<std::int64_t>;
        QCOMPARE(peakInLayers({.stage = 1}), (Counts{0, 0, 0}));
        QCOMPARE(peakInLayers({.stage = 2}), (Counts{0, 1, 0}));
        QCOMPARE(peakInLayers({}), (Counts{2, 1, 0}));
        QCOMPARE(peakInLayers({.prefetch = false}), (Counts{1, 1, 0}));
        QCOMPARE(peakInLayers({.reshardAfterForward = false}), (Counts{6, 1, 0}));
    }

    void weights_equalPlainDataParallelism_data() {
        QTest::addColumn<QString>("name");
        for (const char* name : {"momentum", "nesterov", "adamw, clipping, accumulation, schedule", "frozen",
                                 "split by speed", "non-iid", "threads", "cnn", "batch norm", "transformer"})
            QTest::newRow(name) << name;
    }
    void weights_equalPlainDataParallelism() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QString, name);
        RunSpec spec = oddSpec(AllReduceAlgorithm{});
        if (name == "nesterov") spec.optimizer = NesterovOptimizer{};
        if (name.startsWith("adamw")) {
            spec.optimizer = AdamOptimizer{.learningRate = 0.01, .epsilon = 1e-4, .weightDecay = 0.1};
            spec.clipNorm = 0.05;
            spec.accumulation = 2;
            spec.rateSchedule = {.warmupSteps = 2, .kind = RateSchedule::Cosine};
        }
        if (name == "frozen") spec.weights.frozen = 2;
        if (name == "split by speed") {
            spec.batchSplit = BatchSplit::Speed;
            spec.cluster.overrides = {{.worker = 1, .speed = 3}};
        }
        if (name == "non-iid") spec.split = ShardsSplit{};
        if (name == "threads") spec.runOn = RunOn::Threads;
        if (name == "cnn")
            spec.model = LayersModel{{"conv 4 3x3 stride 2", "norm group 2", "gelu", "conv 3 3x3 stride 2"}};
        if (name == "batch norm") {
            spec.model = LenetModel{Norm::Batch};
            spec.batch = 10;
            spec.accumulation = 2;
            spec.clipNorm = 1;
            spec.stop = {.steps = 1};  // ReLU would amplify the rounding of more steps
        }
        if (name == "transformer") {
            spec.data = SequencesData{.length = 3, .train = 62, .test = 20};
            spec.model = TransformerModel{2, 8, 2};
        }
        const TrainingResult plain = train(spec);
        const bool allVariants = name == "momentum" || name.startsWith("adamw");
        for (const ZeroAlgorithm& zero : kVariants) {
            if (!allVariants && zero != kVariants[3] && zero != kVariants[5]) continue;
            spec.algorithm = zero;
            QCOMPARE(textOf(validate(spec)), std::string());
            compareWithAllReduce(train(spec), plain);
        }
    }

    void layersThatReturnTheirPages_trainAlike() {
        RunSpec spec = oddSpec(AllReduceAlgorithm{}, 2);
        spec.model = LayersModel{{"linear 8", "gelu", "linear 1030", "gelu", "linear 1030", "gelu"}};
        spec.accumulation = 2;
        const TrainingResult plain = train(spec);
        spec.algorithm = ZeroAlgorithm{};
        compareWithAllReduce(train(spec), plain);
    }

    void bytes_equalThePapers() {
        const auto meanSent = [](const ZeroAlgorithm& zero, std::int64_t accumulation = 1) {
            RunSpec spec = twoNnSpec(zero);
            spec.accumulation = accumulation;
            return static_cast<double>(train(spec).report.traffic.payloadBytes) / 4;
        };
        constexpr double kModel = 4 * 199'210, kPass = kModel * 3 / 4;
        for (const std::int64_t stage : {0, 1, 2}) QCOMPARE(meanSent({.stage = stage}), 1'195'260.0);
        QCOMPARE(meanSent({}), 1'792'890.0);
        QCOMPARE(meanSent({.reshardAfterForward = false}), 2 * kPass);
        QCOMPARE(meanSent({.shardGroup = 2}), 3 * kModel / 2 + kModel / 2);
        QCOMPARE(meanSent({.shardGroup = 1}), 2 * kPass);
        QCOMPARE(meanSent({.stage = 0}, 4), 2 * kPass);
        QCOMPARE(meanSent({.stage = 1}, 4), 2 * kPass);
        QCOMPARE(meanSent({.stage = 2}, 4), 5 * kPass);
        QCOMPARE(meanSent({.stage = 3}, 4), 12 * kPass);
    }

    void prediction_equalsTheSimulation() {
        for (const ZeroAlgorithm& zero : kVariants)
            for (const bool extras : {false, true}) {
                RunSpec spec = oddSpec(zero);
                spec.weights.modelled = true;
                spec.stop = {.steps = 3};
                if (extras) {
                    spec.accumulation = 3;
                    spec.clipNorm = 1;
                    spec.weights.frozen = 1;
                    spec.cluster.overrides = {{.worker = 1, .speed = 0.01}};
                }
                const Report report = train(spec).report;
                const Prediction prediction = predict(spec);
                for (std::size_t rank = 0; rank < 6; ++rank)
                    QCOMPARE(prediction.sentPerStep[rank] * 3, report.rankTraffic[rank].sent);
                QCOMPARE(prediction.messagesPerStep * 3, report.traffic.messages);
                compareClosely(*prediction.seconds, report.seconds, 1e-9, "seconds");
            }
    }

    void prefetch_hidesAllButTheFirstGather() {
        // Twelve layers. A gather is one message of 2 ms, and a forward pass takes 3 ms.
        for (const auto& [prefetch, milliseconds] : {std::pair{false, 60}, std::pair{true, 38}}) {
            RunSpec spec = twoNnSpec({.prefetch = prefetch});
            spec.workers = 2;
            spec.model = MlpModel{std::vector<std::int64_t>(11, 10)};
            spec.cluster.times = {.messageMs = 2, .layers = std::vector<LayerTimesSpec>(12, {3, 3, 3})};
            Nanoseconds end{0};
            for (const Span& span : eventsOfKind<Span>(TracedRun(spec).events))
                if (span.phase == Phase::Forward) end = std::max(end, span.stamp.at);
            QCOMPARE(end, Nanoseconds(std::chrono::milliseconds(milliseconds)));
        }
    }

    void spansAndMessages_nameTheirLayer_inRunsAndPreviews() {
        RunSpec spec = oddSpec(ZeroAlgorithm{.shardGroup = 2});
        spec.stop = {.steps = 1};
        std::vector<std::vector<Event>> traces{previewStep(resolveRun(spec)), TracedRun(spec).events};
        spec.runOn = RunOn::Threads;
        traces.push_back(TracedRun(spec).events);
        for (const std::vector<Event>& events : traces) {
            std::vector<int> forward;
            for (const Span& span : eventsOfKind<Span>(events))
                if (span.phase == Phase::Forward && span.stamp.rank.value == 1)
                    forward.push_back(ShardLabel::of(span.bucket).layer);
            QCOMPARE(forward, (std::vector{0, 1, 2, 3, 4}));
            std::set<std::pair<ShardWork, int>> collectives;
            for (const Message& message : eventsOfKind<Message>(events))
                collectives.emplace(ShardLabel::of(message.bucket).work,
                                    ShardLabel::of(message.bucket).layer);
            QCOMPARE(collectives.size(), std::size_t{3} * 5);
        }
    }

    void checkpoint_resumesToTheBit_orAtAnyStageAndWorldSize() {
        RunSpec spec = oddSpec(AllReduceAlgorithm{});
        spec.optimizer = AdamOptimizer{.learningRate = 0.01, .epsilon = 1e-4};
        spec.weights.frozen = 1;
        const TrainingResult plain = train(spec);
        for (const ZeroAlgorithm& zero : kVariants) {
            spec.algorithm = zero;
            const auto checkpoint = checkpointAfter(spec, 4);
            const Report whole = train(spec).report, resumed = trainWith(spec, {.resume = checkpoint}).report;
            QCOMPARE(resumed.weightsSha256, whole.weightsSha256);
            QCOMPARE(resumed.seconds, whole.seconds);
            QCOMPARE(resumed.traffic.payloadBytes, whole.traffic.payloadBytes);

            RunSpec other = spec;
            other.workers = 5;
            other.batch = 6;
            other.algorithm = ZeroAlgorithm{.stage = 3 - zero.stage};
            compareWithAllReduce(trainWith(other, {.resume = checkpoint}), plain);
        }
    }

    void remoteWorkers_getAndSendOnlyTheirShards() {
        RunSpec local = fullBatchSpec(ZeroAlgorithm{});
        local.runOn = RunOn::Virtual;
        Coordinated run(fullBatchSpec(ZeroAlgorithm{}));
        std::atomic<std::size_t> largest = 0;
        const auto see = [&](const std::vector<float>& floats) {
            if (floats.size() > largest) largest = floats.size();
        };
        run.pool.onCommand = [&](MemberId, const RankCommand& order) {
            if (const auto* begin = std::get_if<BeginWorld>(&order))
                for (const auto& entry : begin->state->floats) see(entry.second);
        };
        run.pool.onReport = [&](MemberId, RankReport& report) {
            std::visit(
                [&](const auto& message) {
                    if constexpr (requires { message.weights; }) see(message.weights);
                    if constexpr (requires { message.state; })
                        for (const auto& entry : message.state.floats) see(entry.second);
                },
                report);
            return true;
        };
        std::vector<Checkpoint> saved;
        const auto keep = [&](Checkpoint checkpoint) { saved.push_back(std::move(checkpoint)); };
        const TrainingResult result = run.train({.checkpoints = {.file = "unused", .every = 2, .take = keep},
                                                 .resume = checkpointAfter(local, 2)});
        compareWithAllReduce(result, fullBatchReference());
        QVERIFY(largest > 0 && largest <= result.weights.size() / 4 + 1);
        QCOMPARE(saved.back().states.common.floats.front().second, result.weights);
    }

    void lostShard_comesFromAReplica_aCheckpoint_orTheLatestWeights_data() {
        QTest::addColumn<int>("stage");
        QTest::addColumn<int>("group");
        QTest::addColumn<bool>("saves");
        QTest::addColumn<int>("workersAfter");
        QTest::newRow("stage 0") << 0 << 0 << false << 3;
        QTest::newRow("stage 1, two groups") << 1 << 2 << false << 2;
        QTest::newRow("stage 3, two groups") << 3 << 2 << false << 2;
        QTest::newRow("stage 3, checkpoint") << 3 << 0 << true << 4;
        QTest::newRow("stage 1, nothing") << 1 << 0 << false << 4;
    }
    void lostShard_comesFromAReplica_aCheckpoint_orTheLatestWeights() {
        QFETCH(int, stage);
        QFETCH(int, group);
        QFETCH(bool, saves);
        QFETCH(int, workersAfter);
        const QTemporaryDir folder;
        for (const bool byFault : {false, true}) {
            RunSpec spec = fullBatchSpec(ZeroAlgorithm{.stage = stage, .shardGroup = group});
            if (byFault) spec.faults = {{.kind = FaultKind::Kill, .worker = 1, .atStep = 3}};
            Coordinated run(spec);
            const MemberId victim = run.pool.workers()[1];
            if (!byFault) afterFirstEvaluation(run, [&] { run.pool.kill(victim); });
            run.pool.onReplace = [&] {
                run.inbox.post({run.pool.add(), MemberJoined{}});
                return std::chrono::seconds(30);
            };
            TrainingOptions options;
            if (saves) options.checkpoints = {folder.filePath("saved").toStdString(), 1};
            const TrainingResult result = run.train(options);
            QCOMPARE(result.report.error, std::string());
            QCOMPARE(run.sink.worlds.size(), std::size_t{2});
            // An abrupt loss can fall between the updates of two shards, which then have no step in common.
            const bool lostState = run.sink.hasNotice("and there is no checkpoint");
            if (byFault || group == 0) QCOMPARE(lostState, stage > 0 && group == 0 && !saves);
            QCOMPARE(run.sink.worlds.back().workers, lostState ? 4 : workersAfter);
            if (!lostState) QVERIFY(apart(result.weights, fullBatchReference().weights) < 2e-5);
        }
    }

    void workerThatJoins_getsAShard() {
        RunSpec spec = fullBatchSpec(ZeroAlgorithm{});
        spec.workers = 1;
        Coordinated run(spec);
        afterFirstEvaluation(run, [&] { run.inbox.post({run.pool.add(), MemberJoined{}}); });
        compareWithAllReduce(run.train(), fullBatchReference());
        QCOMPARE(run.sink.worlds.back().workers, 2);
    }

    void impossibleSettings_areRefusedWithTheNearestValidOnes() {
        QCOMPARE(textOf(validate(oddSpec(ZeroAlgorithm{.shardGroup = 4}))),
                 std::string("algorithm.shard_group: 4 does not divide the 6 workers; the nearest valid "
                             "values are 3 and 6"));
        QVERIFY(textOf(validate(oddSpec(ZeroAlgorithm{.shardGroup = 8}))).ends_with("value is 6"));
        RunSpec spec = oddSpec(ZeroAlgorithm{});
        spec.compression = TopKCompression{};
        QCOMPARE(validate(spec).front().where, std::string("compression"));
        spec.compression = {};
        spec.faults = {{.kind = FaultKind::Restart, .worker = 1, .atStep = 3, .forSeconds = 1}};
        QCOMPARE(validate(spec).front().where, std::string("faults.0.kind"));
    }

    void captionAndFormula_nameTheGroups() {
        QCOMPARE(topologyOf(oddSpec(ZeroAlgorithm{}), 100).description,
                 std::string("ZeRO stage 3 (FSDP), 6 workers"));
        QVERIFY(communicationFormula(oddSpec(ZeroAlgorithm{})).starts_with("3(N−1)"));
        const RunSpec hybrid = oddSpec(ZeroAlgorithm{.stage = 2, .shardGroup = 3});
        QCOMPARE(topologyOf(hybrid, 100).description, std::string("ZeRO stage 2, 2 groups of 3 workers"));
        QVERIFY(communicationFormula(hybrid).starts_with("2(F−1)"));
    }
};

RONDO_TEST(TestZero)

}  // namespace tst_zero

#include "tst_zero.moc"
