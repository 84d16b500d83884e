// Predictions and diagnoses on seeded random clusters, against runs in simulated time.
#include <QTest>

#include "engine/base/platform/cores.h"
#include "engine/diagnosis/diagnosis.h"
#include "engine/estimate/predict.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/random_runs.h"
#include "tests/support/test_main.h"

namespace tst_unequal_clusters {

using namespace rondo;
using namespace rondo::test;

namespace {

void makeUnequal(RunSpec& spec, RandomRuns& random) {
    ClusterSpec& cluster = spec.cluster;
    cluster.deviceGflops = random.logUniform(0.1, 10);
    cluster.link = {.latencyUs = random.logUniform(1, 300), .gbitPerS = random.logUniform(0.05, 10)};
    if (clientsOf(spec)) {
        if (random.chance(0.6)) cluster.devices = {{.kind = DeviceKind::Phone}, {.kind = DeviceKind::Laptop}};
        return;
    }
    if (cluster.groups.size == 0 && random.chance(0.3)) cluster.groups.size = 2;
    for (std::int64_t worker = 0; worker < spec.workers; ++worker) {
        WorkerOverride own{.worker = worker};
        if (random.chance(0.25)) own.speed = random.logUniform(0.05, 2);
        if (random.chance(0.25)) own.gbitPerS = cluster.link.gbitPerS * random.logUniform(0.01, 2);
        if (random.chance(0.25)) own.latencyUs = cluster.link.latencyUs * random.logUniform(0.5, 100);
        cluster.overrides.push_back(own);
    }
}

double predictedSeconds(const Report& report) {
    return report.predicted.at("seconds").to_number<double>();
}

/// Equal workers that compute for 3 ms a batch or micro-batch, on a network too fast to matter.
RunSpec computeBound(int seed) {
    RandomRuns random(seed);
    RunSpec spec = random.run(seed % 10);
    spec.weights.modelled = true;
    spec.quantitySkew = 0;
    spec.stop = {.steps = 40};
    spec.cluster.times = {.forwardMs = 1, .backwardInputMs = 1, .backwardWeightMs = 1};
    spec.cluster.link = {.latencyUs = 1, .gbitPerS = 100};
    spec.cluster.groups = {spec.cluster.groups.size, 1, 100};
    if (stagesOf(spec)) {
        stagesIn(spec) = {.microBatches = 32, .cut = CutBy::Layers};
        spec.batch = 32;
    }
    return spec;
}

void expect(const RunSpec& spec, BottleneckKind kind, std::optional<std::int64_t> rank) {
    const Bottleneck found = train(spec).report.bottleneck;
    QVERIFY2(found.kind == kind, found.text().c_str());
    QCOMPARE(found.rank.value_or(kNone), rank.value_or(kNone));
    QVERIFY(kind == BottleneckKind::None ? found.fraction == 0 : found.fraction > 0.2 && found.fraction <= 1);
}

}  // namespace

class TestUnequalClusters final : public QObject {
    Q_OBJECT
    static void addSeeds(int count) {
        QTest::addColumn<int>("seed");
        for (int seed = 0; seed < count; ++seed) QTest::addRow("seed=%d", seed) << seed;
    }

  private Q_SLOTS:
    void secondsAndBytes_arePredicted_data() { addSeeds(120); }
    void secondsAndBytes_arePredicted() {
        SKIP_UNLESS_SAMPLED(5);
        QFETCH(int, seed);
        RandomRuns random(seed);
        RunSpec spec = random.run(seed);
        makeUnequal(spec, random);
        if (!clientsOf(spec)) {
            spec.weights.modelled = true;
            spec.stop.steps = random.oneOf({1, 5, 100, 200});
        }
        const Report report = train(spec).report;
        QCOMPARE(report.error, std::string());
        compareClosely(report.seconds, predictedSeconds(report), 0.09, "seconds");
        std::int64_t bytes = 0;
        for (const LinkReport& link : report.links) bytes += link.traffic.payloadBytes;
        QCOMPARE(report.predicted.at("traffic").at("payload_bytes").as_int64(), bytes);
        QCOMPARE(report.predicted.at("traffic").at("messages").as_int64(), messagesOf(report));
    }

    void largeRings_arePredicted_data() { addSeeds(4); }
    void largeRings_arePredicted() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(int, seed);
        RandomRuns random(seed);
        RunSpec spec = smallSpec(RunOn::Virtual, 70, 4);
        spec.weights.modelled = true;
        spec.stop = {.steps = 6};
        if (seed == 1) spec.compression = TopKCompression{};
        if (seed == 2) spec.algorithm = hybridOf(35, 2, 1, ScheduleChoice::OneFOneB);
        if (seed == 3) {
            spec.algorithm = AllReduceAlgorithm{Collective::Hierarchical};
            spec.cluster.groups.size = 2;
        }
        makeUnequal(spec, random);
        const Report report = train(spec).report;
        compareClosely(report.seconds, predictedSeconds(report), 0.05, "seconds");
    }

    void secondsWithFaultsOrEarlyStops_areAStatedBound() {
        RunSpec spec = computeBound(0);
        QVERIFY(!predict(spec).secondsBound);
        spec.faults = {{.worker = 1, .atStep = 3}};
        QCOMPARE(predict(spec).secondsBound.value_or(""), std::string("lower"));
        QVERIFY(train(spec).report.seconds > *predict(spec).seconds);
        spec.stop.seconds = 0.01;
        QVERIFY(!predict(spec).seconds);
        spec.faults.clear();
        QCOMPARE(predict(spec).secondsBound.value_or(""), std::string("upper"));
        QVERIFY(train(spec).report.seconds < *predict(spec).seconds);
    }

    void plantedCause_isTheBottleneck_data() { addSeeds(20); }
    void plantedCause_isTheBottleneck() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(int, seed);
        const RunSpec equal = computeBound(seed);
        expect(equal, BottleneckKind::None, std::nullopt);
        const std::int64_t rank = RandomRuns(seed).below(equal.workers);
        const auto with = [&](const WorkerOverride& own) {
            RunSpec spec = equal;
            spec.cluster.overrides = {own};
            return spec;
        };
        expect(with({.worker = rank, .speed = 0.3}), BottleneckKind::Worker, rank);
        expect(with({.worker = rank, .gbitPerS = 1e-5}), BottleneckKind::Link, rank);
        expect(with({.worker = rank, .latencyUs = 50'000}), BottleneckKind::Latency, rank);
        RunSpec distant = equal;
        distant.cluster.link.latencyUs = 50'000;
        expect(distant, BottleneckKind::Latency, std::nullopt);
        RunSpec faulty = equal;
        faulty.faults = {{.worker = rank, .atStep = 5, .factor = 5}};
        expect(faulty, BottleneckKind::Worker, rank);
    }

    void serverLinksAndBubble_areToldApart() {
        RunSpec spec = smallSpec(RunOn::Virtual, 6, 8);
        spec.weights.modelled = true;
        expect(spec, BottleneckKind::Link, std::nullopt);
        spec.algorithm = ParameterServerAlgorithm{};
        expect(spec, BottleneckKind::Server, 6);
        spec.cluster.overrides = {{.worker = 4, .gbitPerS = 0.01}};
        expect(spec, BottleneckKind::Link, 4);

        spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::GPipe);
        stagesIn(spec).microBatches = 2;
        spec.cluster.times = {.forwardMs = 1, .backwardInputMs = 1, .backwardWeightMs = 1, .messageMs = 0};
        expect(spec, BottleneckKind::Bubble, std::nullopt);
        compareClosely(train(spec).report.bottleneck.fraction, 3.0 / 5, 1e-6, "(p − 1) / (m + p − 1)");
    }

    void realRuns_areJudgedByTheirCoresAndMeasurements() {
        const RunSpec spec = smallSpec(RunOn::Threads, 4, 8);
        Prediction prediction;
        prediction.cores = 2;
        MeasuredInterval measured{.seconds = 10, .steps = 100, .computing = {4, 4.5, 6, 4}};
        QVERIFY(diagnose({spec, prediction, measured}).cause.ends_with("was not measured."));
        measured.coreWait = 0.4;
        QCOMPARE(diagnose({spec, prediction, measured}).kind, BottleneckKind::Cpu);
        QCOMPARE(diagnose({spec, prediction, measured}).fraction, 0.4);

        measured.computing = {2, 2, 9, 2};
        measured.faults = {{.stamp = {.rank = Rank{2}}, .factor = 4.5}};
        QCOMPARE(diagnose({spec, prediction, measured}).rank, std::optional(2));
        measured.faults.clear();
        prediction.cores = 8;
        measured.coreWait = 0;
        QCOMPARE(diagnose({spec, prediction, measured}).kind, BottleneckKind::Worker);
        QCOMPARE(diagnose({spec, prediction, measured}).rank, std::optional(2));
        measured.computing = {9, 9.2, 9, 9.1};
        QCOMPARE(diagnose({spec, prediction, measured}).kind, BottleneckKind::None);
    }

    void survivorOfAKilledWorker_isNoStraggler() {
        Report report{.spec = smallSpec(RunOn::Threads, 2, 8), .steps = 10, .seconds = 1};
        report.phases = {{{Phase::Forward, 0.9}}, {{Phase::Forward, 0.2}}};
        QCOMPARE(diagnose(report, Prediction{}).rank, std::optional(0));
        report.faults.emplace_back().kind = FaultKind::Kill;
        QCOMPARE(diagnose(report, Prediction{}).kind, BottleneckKind::None);
    }

    void threads_haveNoLinksToBlame() {
        const Report report = train(smallSpec(RunOn::Threads, 4, 8)).report;
        QVERIFY(report.bottleneck.kind != BottleneckKind::Link);
        QCOMPARE(report.coreWait.has_value(), platform::coreWaitOfThread().has_value());
        for (const char* key : {"kind", "rank", "fraction", "text"})
            QVERIFY(toJson(report).at("bottleneck").as_object().contains(key));
    }
};

RONDO_TEST(TestUnequalClusters)

}  // namespace tst_unequal_clusters

#include "tst_unequal_clusters.moc"
