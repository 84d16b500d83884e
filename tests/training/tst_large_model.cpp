// Runs of GPT and Llama: their model plans, the large_model strategy against the planner, and what is
// refused.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <map>

#include "engine/algorithms/representative.h"
#include "engine/algorithms/unused_settings.h"
#include "engine/base/random.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict_large_model.h"
#include "engine/model/language_model_plan.h"
#include "engine/model/named_models.h"
#include "engine/planner/plan_text.h"
#include "engine/preview/step_preview.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "engine/training/checkpoint/weights_file.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_large_model {

using namespace rondo;
using namespace rondo::test;

namespace {

/// GPT-2 small on 4 stages × 4 replicas × 2 tensor ranks, after these assignments.
Result<RunSpec> settingsWith(std::initializer_list<const char*> assignments) {
    boost::json::value json = boost::json::parse(R"({"workers": 4, "batch": 16, "model": {"kind": "gpt"},
        "algorithm": {"kind": "large_model", "data": 4, "tensor": 2, "zero": 1, "micro_batches": 8, "chunks": 2,
                      "recompute": "full"},
        "stop": {"steps": 3}})");
    for (const char* assignment : assignments)
        json = valueOrThrow(withAssignment(std::move(json), assignment));
    return runSpecFrom(json);
}
RunSpec gpt2(std::initializer_list<const char*> assignments = {}) {
    return valueOrThrow(settingsWith(assignments));
}

struct Events final : EventSink {
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch) {
            if (const auto* span = std::get_if<Span>(&event)) spans.push_back(*span);
            if (const auto* message = std::get_if<Message>(&event)) messages.push_back(*message);
        }
    }
    std::vector<Span> spans;
    std::vector<Message> messages;
};

Report simulate(const RunSpec& spec, EventSink& sink, TrainingOptions options = {}) {
    RunControl control(static_cast<int>(spec.workers), true);
    options.source = [](const RunSpec&, const LoadWatch&) -> std::shared_ptr<const Dataset> {
        throw std::logic_error("no dataset may be loaded");
    };
    return runTraining(spec, control, sink, options).report;
}
Report simulate(const RunSpec& spec, TrainingOptions options = {}) {
    NullSink sink;
    return simulate(spec, sink, std::move(options));
}

RunSpec randomPlan(RunSpec spec, Random& random) {
    const auto among = [&](std::initializer_list<std::int64_t> values) {
        return values.begin()[random.below(values.size())];
    };
    spec.model = modelSpecOf(namedModels()[random.below(namedModels().size())].model);
    spec.cluster.gpu.kind = among({0, 1}) ? GpuKind::A100With80Gb : GpuKind::H100With80Gb;
    spec.cluster.gpu.machineGbitPerS = among({25, 100, 800, 3200});
    spec.workers = among({1, 2, 3, 4, 6, 8, 12, 16, 32});
    auto& large = std::get<LargeModelAlgorithm>(spec.algorithm);
    large.data = among({1, 2, 8, 64});
    large.tensor = among({1, 2, 4, 8, 16});
    large.context = among({1, 1, 2, 4});
    large.expert = languageModelOf(spec.model)->hasExperts() ? among({1, 2, 8}) : 1;
    large.zero = among({0, 1, 2, 3});
    large.layers.recompute = static_cast<Recomputation>(random.below(3));
    large.layers.sequenceParallel = among({0, 1});
    large.stages.chunks = among({1, 1, 2, 3, 4});
    large.stages.schedule = large.stages.chunks > 1 ? ScheduleChoice::Interleaved : ScheduleChoice::OneFOneB;
    large.stages.microBatches =
        large.stages.chunks > 1
            ? std::max<std::int64_t>(1, spec.workers * among({1, 2, 3}) + among({0, 0, 0, -1, 3}))
            : among({1, 2, 5, 16, 48});
    spec.batch = large.stages.microBatches * among({1, 2, 4});
    return spec;
}

/// The seconds of each kind of span on a stage. The spans must cover the run without gaps or overlaps.
std::map<std::string, double> secondsByWork(const Events& events, int stage, double seconds) {
    std::map<std::string, double> sums;
    Nanoseconds end{0};
    for (const Span& span : events.spans) {
        if (span.stamp.rank.value != stage || span.begin == span.stamp.at) continue;
        if (span.begin != std::exchange(end, span.stamp.at)) return {};
        const auto name = span.phase == Phase::Synchronise ? nameOf(largeTransferOf(span.bucket).value())
                                                           : nameOf(span.phase);
        sums[std::string(name)] += secondsOf(span.stamp.at - span.begin);
    }
    return std::abs(secondsOf(end) - seconds) < 1e-8 ? sums : std::map<std::string, double>();
}

}  // namespace

class TestLargeModel : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void modelPlan_hasTheExactParametersAndFlops() {
        for (const NamedModel& named : namedModels()) {
            const ModelPlan plan = planModel(modelSpecOf(named.model), {});
            QCOMPARE(plan.parameters(), named.model.parameters());
            QCOMPARE(std::ssize(plan.layers), named.model.layers + 2);
            double flops = 0;
            for (const LayerPlan& layer : plan.layers)
                flops += layer.forwardFlops() + layer.backwardInputFlops() + layer.backwardWeightFlops();
            compareClosely(flops, named.model.trainingFlops(), 1e-12, named.name.data());
        }
        QCOMPARE(planModel(GptModel{}, {}).parameters(), 124'439'808);
        QCOMPARE(planModel(LlamaModel{}, {}).parameters(), 8'030'261'248);
    }

    void simulatedStep_isWithinFivePercentOfThePlan_data() {
        QTest::addColumn<int>("plans");
        for (const int plans : {10, 300}) QTest::addRow("%d plans", plans) << plans;
    }
    void simulatedStep_isWithinFivePercentOfThePlan() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(int, plans);
        const RunSpec base = gpt2();
        Random random(37);
        double worst = 0;
        QStringList outliers;
        for (int tried = 0; tried < plans;) {
            const RunSpec spec = randomPlan(base, random);
            const ResolvedRun resolved = resolveRun(spec);
            if (!validate(resolved).empty()) continue;
            ++tried;
            const LargeRun run = *largeRunOf(spec);
            const auto step =
                runDryRanks(spec, resolved.model(), makeAlgorithm(spec, resolved.model()), {}, 1'000'000);
            const double error = step.value().seconds / estimatePlan(run).stepSeconds() - 1;
            worst = std::max(worst, std::abs(error));
            if (std::abs(error) <= 0.05) continue;
            outliers << QString::fromStdString(std::string(titleOf(run.model)) + ", " + run.gpu.title + ", " +
                                               describePlan(run.plan)) +
                            QString(", m = %1, %2 Gbit/s: %3")
                                .arg(run.plan.microBatches)
                                .arg(*spec.cluster.gpu.machineGbitPerS)
                                .arg(error);
        }
        qInfo("largest difference: %.2f%%", 100 * worst);
        for (const QString& outlier : outliers) qWarning("%s", qPrintable(outlier));
        QVERIFY(outliers.isEmpty());
    }

    void report_hasGlobalThroughputAndThePredictedTraffic() {
        const RunSpec spec = gpt2();
        const LargeRun run = *largeRunOf(spec);
        Events events;
        const Report report = simulate(spec, events);
        QCOMPARE(report.error, std::string());
        QCOMPARE(report.steps, 3);
        compareClosely(report.seconds, 3 * simulate(gpt2({"stop.steps=1"})).seconds, 1e-12, "equal steps");
        compareClosely(report.seconds, 3 * estimatePlan(run).stepSeconds(), 0.05, "plan");
        compareClosely(report.samplesPerSecond, 3 * 64 / report.seconds, 1e-12, "samples");
        QCOMPARE(report.largeModel.value().gpus, 32);
        compareClosely(report.largeModel->tokensPerSecond, 3 * 64 * 1024 / report.seconds, 1e-12, "tokens");
        compareClosely(report.largeModel->mfu,
                       3 * 64 * run.model.trainingFlops() / (report.seconds * 32 * 312e12), 1e-12, "MFU");
        const Prediction prediction = predict(spec);
        for (int stage = 0; stage < 4; ++stage)
            QCOMPARE(sentBy(report, stage), 3 * prediction.sentPerStep[stage]);
        QCOMPARE(report.traffic.messages, 3 * prediction.messagesPerStep);
        QCOMPARE(std::ssize(events.messages), report.traffic.messages);
        // Each of 2 tensor ranks sends half of 2 sequences × 1,024 tokens × 768 values of 2 bytes.
        QCOMPARE(events.messages.front().payloadBytes, 1024 * 768 * 2);
        QVERIFY(events.messages.front().begin < events.messages.front().stamp.at);
    }

    void spans_showEveryPieceOfTheCostModel_data() {
        QTest::addColumn<int>("stages");
        QTest::addColumn<int>("microBatches");
        QTest::addColumn<int>("kinds");
        QTest::newRow("pass by pass") << 4 << 8 << 8;
        QTest::newRow("combined") << 4 << 4096 << 8;
        QTest::newRow("layer by layer") << 1 << 2 << 7;
    }
    void spans_showEveryPieceOfTheCostModel() {
        QFETCH(int, stages);
        QFETCH(int, microBatches);
        QFETCH(int, kinds);
        RunSpec spec = gpt2({"algorithm.zero=2", "cluster.gpu.machine_gbit_per_s=10", "algorithm.data=8",
                             "stop.steps=1", stages > 1 ? "algorithm.chunks=2" : "algorithm.chunks=1"});
        spec.workers = stages;
        spec.batch = stagesOf(spec)->microBatches = microBatches;
        Events events;
        const Report report = simulate(spec, events);
        QVERIFY(std::ssize(events.spans) < 6 * kMaxRecordedPasses);
        const StageCosts costs(*largeRunOf(spec));
        std::map<std::string, double> expected{{"update", costs.stepEnd(0).update},
                                               {"gradient_reduction", costs.stepEnd(0).gradientTransfer},
                                               {"parameter_gather", costs.stepEnd(0).parameterTransfer}};
        for (int part = 0; part < stages * stagesOf(spec)->chunks; part += stages)
            for (const auto& [name, pass] :
                 {std::pair("forward", costs.forward(part)), {"backward_input", costs.backward(part)}}) {
                expected[name] += microBatches * pass.compute;
                expected["recompute"] += microBatches * pass.recompute;
                expected["zero_wait"] += microBatches * pass.shardTransfer;
                expected["tensor_transfer"] += microBatches * pass.tensorTransfer;
                expected["pipeline_transfer"] += microBatches * pass.send;
            }
        auto sums = secondsByWork(events, 0, report.seconds);
        QCOMPARE(std::ranges::count_if(expected, [](const auto& work) { return work.second > 0; }), kinds);
        for (const auto& [name, seconds] : expected) compareClosely(sums[name], seconds, 1e-4, name.c_str());
        compareClosely(report.timeSplit[0].waiting, sums["wait"], 1e-4, "waiting");
    }

    void preview_isTheFirstStepOfTheRun() {
        const RunSpec spec = gpt2({"stop.steps=1"});
        Events run, preview;
        const double seconds = simulate(spec, run).seconds;
        std::vector<Event> events = previewStep(resolveRun(spec));
        preview.publish(events);
        QCOMPARE(preview.messages.size(), run.messages.size());
        QVERIFY(!secondsByWork(run, 2, seconds).empty());
        QCOMPARE(secondsByWork(preview, 2, seconds), secondsByWork(run, 2, seconds));
    }

    void slowStageOrLink_delaysTheRunAndIsNamed() {
        const Report fault =
            simulate(gpt2({R"(faults=[{"kind": "slow", "worker": 1, "at_step": 0, "factor": 4}])"}));
        const RunSpec slow = gpt2({R"(cluster.overrides=[{"worker": 1, "speed": 0.25}])"});
        const Report overridden = simulate(slow);
        const double usual = simulate(gpt2()).seconds;
        QVERIFY(fault.seconds > 1.5 * usual);
        compareClosely(overridden.seconds, fault.seconds, 1e-9, "speed");
        compareClosely(*predict(slow).seconds, fault.seconds, 1e-9, "prediction");
        QCOMPARE(fault.bottleneck.rank, 1);
        QCOMPARE(overridden.bottleneck.rank, 1);
        for (const char* link :
             {R"(faults=[{"kind": "degrade_link", "worker": 1, "peer": 2, "at_step": 0, "factor": 1000}])",
              R"(faults=[{"kind": "cut_link", "worker": 1, "peer": 2, "at_step": 1, "for_seconds": 2}])"})
            QVERIFY2(simulate(gpt2({link})).seconds > 1.5 * usual, link);
    }

    void bottleneck_isTheLargestOverhead() {
        QCOMPARE(simulate(gpt2({"algorithm.chunks=1", "algorithm.micro_batches=1"})).bottleneck.kind,
                 BottleneckKind::Bubble);
        const Report slowNetwork = simulate(gpt2(
            {"workers=1", "algorithm.chunks=1", "algorithm.data=64", "cluster.gpu.machine_gbit_per_s=1"}));
        QVERIFY2(slowNetwork.bottleneck.text().starts_with("The ZeRO transfers"),
                 slowNetwork.bottleneck.text().c_str());
    }

    void resumedRun_endsLikeAnUninterruptedOne() {
        const QTemporaryDir folder;
        const std::string file = folder.filePath("checkpoint.safetensors").toStdString();
        simulate(gpt2({"stop.steps=1"}), {.checkpoints = {.file = file}});
        const Report whole = simulate(gpt2());
        const Report resumed =
            simulate(gpt2(), {.resume = std::make_shared<Checkpoint>(valueOrThrow(readCheckpoint(file)))});
        QCOMPARE(resumed.seconds, whole.seconds);
        QCOMPARE(resumed.traffic, whole.traffic);
        QCOMPARE(resumed.timeSplit, whole.timeSplit);
        QCOMPARE(resumed.samplesPerSecond, whole.samplesPerSecond);
        const RunSpec faster = gpt2({"cluster.gpu.kind=h100-80gb"});
        const Report moved =
            simulate(faster, {.resume = std::make_shared<Checkpoint>(valueOrThrow(readCheckpoint(file)))});
        compareClosely(moved.largeModel->mfu, simulate(faster).largeModel->mfu, 1e-9, "MFU on other GPUs");
        QVERIFY_THROWS_EXCEPTION(BadInput, readModel(file, std::nullopt));
    }

    void ordinaryStrategies_trainWholeBatchesIn32Bits() {
        constexpr std::int64_t kBytes = 4 * std::int64_t{124'439'808};
        // Three steps would pass the end of the default dataset.
        const Report ring = simulate(gpt2(
            {R"(algorithm={"kind": "all_reduce"})", "workers=8", "batch=400", "cluster.device_gflops=1e5"}));
        QCOMPARE(ring.traffic.payloadBytes, kBytes * 3 * 2 * 7);
        compareClosely(ring.samplesPerSecond, 3 * 3200 / ring.seconds, 1e-12, "samples");
        const Report zero = simulate(gpt2({R"(algorithm={"kind": "zero", "stage": 3})", "workers=8"}));
        QCOMPARE(zero.traffic.payloadBytes, kBytes * 3 * 3 * 7);
        const Report stages =
            simulate(gpt2({R"(algorithm={"kind": "pipeline"})", R"(model={"kind": "llama"})"}));
        QCOMPARE(stages.traffic.payloadBytes, std::int64_t{3} * 2 * 3 * 16 * 8192 * 4096 * 4);
    }

    void impossibleSettings_areRefusedWithTheirPath_data() {
        QTest::addColumn<QByteArray>("assignment");
        QTest::addColumn<QByteArray>("expected");
        const auto row = [](const char* assignment, const char* expected) {
            QTest::newRow(assignment) << QByteArray(assignment) << QByteArray(expected);
        };
        row("algorithm.tensor=5", "algorithm.tensor: 5 does not divide the 12 attention heads");
        row("algorithm.micro_batches=5",
            "algorithm.micro_batches: 5 does not divide a replica's batch of 16 sequences; the nearest valid "
            "values are 4 and 8");
        row("workers=13", "workers: 13 stages");
        row("algorithm.chunks=9", "algorithm.chunks: ");
        row("model.heads=7", "model.heads: ");
        row("model.weights=real", "use shape_only");
        row(R"(model={"kind": "mlp"})", "model.kind: algorithm.kind large_model needs gpt, llama or decoder");
        row("run_on=threads", "run_on: ");
        row("optimizer.kind=sgd", "optimizer.kind: ");
        row("compression.kind=fp16", "compression: ");
        row("cluster.times.forward_ms=1", "cluster.times: ");
        row("stop.epochs=1", "stop.epochs: ");
        row("task=serve", "task: ");
        row(R"(algorithm={"kind": "tensor"})", "use large_model");
        row(R"(algorithm={"kind": "pipeline"})", "tied embedding");
    }
    void impossibleSettings_areRefusedWithTheirPath() {
        QFETCH(QByteArray, assignment);
        QFETCH(QByteArray, expected);
        const Result<RunSpec> spec = settingsWith({assignment.constData()});
        QVERIFY(!spec.ok());
        QVERIFY2(QByteArray::fromStdString(spec.error()).contains(expected), spec.error().c_str());
    }

    void settingsWithoutEffect_areNamed() {
        QVERIFY(unusedSettings(gpt2({"cluster.gpu.kind=h100-80gb"})).empty());
        for (const char* assignment :
             {"cluster.link.gbit_per_s=5", "cluster.device_gflops=7", "data.train=100",
              R"(cluster.overrides=[{"worker": 1, "gbit_per_s": 2}])"})
            QVERIFY2(unusedSettings(gpt2({assignment})).size() == 1, assignment);
        QCOMPARE(unusedSettings(gpt2({R"(algorithm={"kind": "all_reduce"})", "cluster.gpu.kind=h100-80gb"}))
                     .at(0)
                     .where,
                 std::string("cluster.gpu.kind"));
    }
};

RONDO_TEST(TestLargeModel)

}  // namespace tst_large_model

#include "tst_large_model.moc"
