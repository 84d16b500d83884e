// Large models against published figures: parameters, memory and step times; the search for plans.
#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

#include "engine/algorithms/pipeline/play_schedule.h"
#include "engine/model/large/divisors.h"
#include "engine/model/large/pipeline_seconds.h"
#include "engine/model/large/stage_costs.h"
#include "engine/model/large/stage_memory.h"
#include "engine/model/named_models.h"
#include "engine/planner/calibration.h"
#include "engine/planner/plan_advice.h"
#include "engine/planner/plan_json.h"
#include "engine/planner/plan_text.h"
#include "engine/planner/recommendations.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"

namespace tst_planner {

using namespace rondo;

constexpr PlanFieldNames kNames{"heads", "kv", "devices", "batch", "tp", "pp", "b", "chunks", "zero"};
constexpr double kGib = 1 << 30;

LanguageModel named(std::string_view name) {
    return findNamedModel(name)->model;
}

LanguageModel gpt(std::int64_t layers, std::int64_t width, std::int64_t heads) {
    return *languageModelOf(GptModel{layers, width, heads, 2048, 51'200});
}

LargeRun onA100(const LanguageModel& model, const ParallelPlan& plan) {
    return {model, gpuOf(GpuSpec{}), plan};
}

std::vector<MeasuredRun> measuredOn(GpuKind kind) {
    std::vector<MeasuredRun> runs(measuredRuns().begin(), measuredRuns().end());
    std::erase_if(runs, [&](const MeasuredRun& run) { return run.request.gpu.kind != kind || run.outdated; });
    return runs;
}

constexpr std::array kConstants{&GpuEfficiency::matmul, &GpuEfficiency::attention,
                                &GpuEfficiency::memoryTraffic, &GpuEfficiency::network,
                                &GpuEfficiency::launchSeconds};
constexpr std::array kH100Constants{&GpuEfficiency::matmul, &GpuEfficiency::attention,
                                    &GpuEfficiency::tunedMatmul, &GpuEfficiency::expertLaunchSeconds};

/// Every valid plan, without the search's shortcuts.
std::vector<PlanEstimate> everyPlan(const PlanRequest& request) {
    std::vector<PlanEstimate> all;
    const auto addVariants = [&](ParallelPlan plan) {
        for (plan.zero = 0; plan.zero <= 3; ++plan.zero)
            for (const auto recompute : {Recomputation::None, Recomputation::Selective, Recomputation::Full})
                for (const bool sequenceParallel : {false, true}) {
                    plan.layers = {recompute, sequenceParallel, true};
                    plan.layers.fp32Gradients = plan.fusesKernels();
                    if (plan.tensor > request.model.kvHeads) continue;
                    if (recompute == Recomputation::Selective && !plan.fusesKernels()) continue;
                    all.push_back(estimatePlan(largeRunOf(request, plan)));
                }
    };
    for (const std::int64_t d : divisorsOf(std::gcd(request.devices, request.batch)))
        for (const std::int64_t t : divisorsOf(request.devices / d))
            for (const std::int64_t b : divisorsOf(request.batch / d))
                for (ParallelPlan plan{t, request.devices / d / t, d, b, request.batch / d / b};
                     planProblems(request.model, plan, kNames).empty(); ++plan.chunks)
                    addVariants(plan);
    return all;
}

class TestPlanner : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void parameters_equalThePublishedCounts() {
        QCOMPARE(named("GPT-2").parameters(), 124'439'808);
        QCOMPARE(named("gpt3").parameters(), 174'604'259'328);
        QCOMPARE(named("llama-2-7b").parameters(), 6'738'415'616);
        QCOMPARE(named("Llama 2 70B").parameters(), 68'976'648'192);
        QCOMPARE(named("llama3-8b").parameters(), 8'030'261'248);
        QCOMPARE(named("llama-3.1-405b").parameters(), 405'853'388'800);
        for (const NamedModel& one : namedModels())
            QVERIFY(languageModelOf(modelSpecOf(one.model)) == one.model);
    }

    void flops_followKorthikantisFormula() {
        const double layers = 96, s = 2048, h = 12'288, vocabulary = 50'257;
        QCOMPARE(named("gpt3").trainingFlops(),
                 72 * layers * s * h * h * (1 + s / (6 * h) + vocabulary / (12 * h * layers)));
    }

    void activationsOfALayer_equalKorthikantisTable() {
        const auto bytes = [](std::int64_t tensor, bool sequence, Recomputation recompute) {
            return partActivationBytes(
                onA100(gpt(1, 12'288, 96), {.tensor = tensor, .layers = {recompute, sequence}}), 0);
        };
        QCOMPARE(bytes(1, false, Recomputation::None), 2'868'903'936);
        QCOMPARE(bytes(8, false, Recomputation::None), 578'813'952);
        QCOMPARE(bytes(8, true, Recomputation::None), 358'612'992);
        QCOMPARE(bytes(8, false, Recomputation::Selective), 327'155'712);
        QCOMPARE(bytes(8, true, Recomputation::Selective), 106'954'752);
        QCOMPARE(bytes(8, false, Recomputation::Full), 50'331'648);
    }

    void activationsOfTheFirstStage_equalKorthikantisFigure() {
        const auto gib = [](const LanguageModel& model, ParallelPlan plan, bool optimised) {
            plan.layers = {optimised ? Recomputation::Selective : Recomputation::None, optimised};
            return static_cast<double>(memoryOfStage(onA100(model, plan), 0).activations) / kGib;
        };
        const ParallelPlan small{.tensor = 8, .microBatch = 4},
            large{.tensor = 8, .pipeline = 35, .microBatches = 280, .chunks = 3};
        QCOMPARE(gib(gpt(48, 6144, 64), small, false), 59.25);
        QCOMPARE(gib(gpt(48, 6144, 64), small, true), 9.5625);
        QCOMPARE(gib(gpt(105, 20'480, 128), large, false), 114.0234375);
        QCOMPARE(gib(gpt(105, 20'480, 128), large, true), 23.076171875);
    }

    void activationsOfUnevenChunks_equalThePeakOfTheSchedule() {
        for (const int layers : {10, 13, 17, 22})
            for (const int microBatches : {3, 4, 8, 10, 11, 20, 23}) {
                const LargeRun run =
                    onA100(gpt(layers, 256, 4), {.pipeline = 4, .microBatches = microBatches, .chunks = 3});
                const PipelineSchedule schedule =
                    *makeSchedule(ScheduleKind::Interleaved, 4, microBatches, 3);
                std::int64_t allLayers = 0;
                for (int stage = 0; stage < 4; ++stage) {
                    std::int64_t held = 0, peak = 0;
                    for (const PipelineOp& op : schedule.stages[static_cast<std::size_t>(stage)]) {
                        held += (op.pass == Pass::Forward ? 1 : -1) *
                                partActivationBytes(run, op.chunk * 4 + stage);
                        peak = std::max(peak, held);
                    }
                    QCOMPARE(memoryOfStage(run, stage).activations, peak);
                    allLayers += run.layersOfStage(stage);
                }
                QCOMPARE(allLayers, layers);
            }
    }

    void interleavingWithARemainder_takesAsLongAsItsSchedule() {
        std::vector<PartSeconds> parts(8, {1, 2});
        parts.back() = {1.5, 3};
        StageTimes times;
        for (const PartSeconds& part : parts) times.parts.push_back({part.forward, part.backward, 0, 0});
        for (const int m : {3, 7, 10, 11, 23, 101}) {
            const double played =
                playSchedule(*makeSchedule(ScheduleKind::Interleaved, 4, m, 2), times)->makespan;
            const double estimated = pipelineSeconds({.pipeline = 4, .microBatches = m, .chunks = 2}, parts);
            QVERIFY2(std::abs(estimated / played - 1) < 0.01, qPrintable(QString::number(m)));
        }
    }

    void zero_holdsAndSendsWhatThePaperSays() {
        const LanguageModel model = named("llama2-7b");
        const std::int64_t psi = model.parameters(), n = 64;
        const std::array owned{16 * psi, 4 * psi + 12 * psi / n, 2 * psi + 14 * psi / n, 16 * psi / n};
        const std::array<double, 4> valuesPerParameter{2, 2, 5, 12};  // with four micro-batches
        for (std::size_t stage = 0; stage < owned.size(); ++stage) {
            const LargeRun run =
                onA100(model, {.data = n, .microBatches = 4, .zero = static_cast<std::int64_t>(stage)});
            QCOMPARE(memoryOfStage(run, 0).owned(), owned[stage]);
            const StageCosts costs(run);
            const double sent = 4 * (costs.forward(0).shardBytes + costs.backward(0).shardBytes) +
                                costs.stepEnd(0).gradientBytes + costs.stepEnd(0).parameterBytes;
            QCOMPARE(sent, 2 * valuesPerParameter[stage] * static_cast<double>(psi) * 63 / 64);
        }
    }

    void shippedConstants_areTheFitToThePublishedRuns() {
        const auto verifyFit = [](GpuKind kind, std::span<const EfficiencyConstant> constants) {
            const GpuEfficiency shipped = gpuOf(GpuSpec{kind}).efficiency;
            GpuEfficiency roughGuess = shipped;
            for (const EfficiencyConstant constant : constants) roughGuess.*constant *= 0.6;
            const GpuEfficiency fitted = fitEfficiency(measuredOn(kind), roughGuess, constants);
            for (const EfficiencyConstant constant : constants)
                QVERIFY2(std::abs(fitted.*constant / shipped.*constant - 1) < 0.01,
                         qPrintable(QString::number(fitted.*constant)));
        };
        verifyFit(GpuKind::A100With80Gb, kConstants);
        verifyFit(GpuKind::H100With80Gb, kH100Constants);
    }

    void megatronRuns_areEstimatedWithinFivePercentOnAverage() {
        double sum = 0, rows = 0;
        for (const MeasuredRun& run : measuredRuns()) {
            const LargeRun large = largeRunOf(run);
            QVERIFY2(estimatePlan(large).fits() || run.partialRecomputation,
                     run.title.c_str());  // it did run
            if (run.megatron) sum += std::abs(relativeError(run, large.gpu.efficiency)), ++rows;
        }
        QCOMPARE(rows, 12.0);
        QVERIFY2(sum / rows < 0.05, qPrintable(QString::number(sum / rows)));
    }

    /// Each source is left out of the fit in turn.
    void runsThatWereNotFitted_areEstimatedWithinTenPercentOnAverage() {
        std::vector<MeasuredRun> runs = measuredOn(GpuKind::A100With80Gb);
        double sum = 0;
        GpuEfficiency fitted;
        for (std::size_t i = 0; i < runs.size(); ++i) {
            if (i == 0 || runs[i].source != runs[i - 1].source) {
                for (MeasuredRun& run : runs) run.fitted = run.source != runs[i].source;
                fitted = fitEfficiency(runs, gpuOf(GpuSpec{}).efficiency, kConstants);
            }
            sum += std::abs(relativeError(runs[i], fitted));
        }
        const double mean = sum / static_cast<double>(runs.size());
        qInfo("mean error of held-out sources: %.1f%%", 100 * mean);
        QVERIFY(mean < 0.10);
    }

    void amongMeasuredPlans_theOneEstimatedFastestIsWithinTenPercentOfTheFastest() {
        const auto estimate = [](const MeasuredRun& run) {
            return estimatePlan(largeRunOf(run)).stepSeconds();
        };
        for (const MeasuredRun& run : measuredRuns()) {
            if (run.outdated && run.request.model.sequence > 2048) continue;  // it has no rivals
            std::vector<MeasuredRun> rivals = measuredOn(run.request.gpu.kind);
            std::erase_if(rivals, [&](const MeasuredRun& other) {
                return other.title != run.title ||  // It also names software and routing that differ.
                       other.request.model != run.request.model ||
                       other.request.devices != run.request.devices ||
                       other.request.batch != run.request.batch;
            });
            // The manual states the exception.
            const double allowed = run.title.ends_with("H800") ? 1.2 : 1.1;
            QVERIFY2(std::ranges::min(rivals, {}, estimate).seconds <= allowed * run.seconds,
                     run.title.c_str());
        }
    }

    void plans_areValidAndSorted_andTheirSettingsDescribeThem() {
        const PlanRequest request{.model = named("gpt3-6.7b"), .devices = 48, .batch = 96};
        const PlanList list = *planTraining(request, kNames);
        QVERIFY(list.fitting > 0 && list.fitting < list.plans.size());
        for (std::size_t i = 0; i < list.plans.size(); ++i) {
            const auto& [plan, estimate] = list.plans[i];
            QVERIFY(plan.gpus() == 48 && plan.globalBatch() == 96 &&
                    planProblems(request.model, plan, kNames).empty());
            QCOMPARE(estimate.fits(), i < list.fitting);
            QCOMPARE(whyItDoesNotFit(list.plans[i]).empty(), estimate.fits());
            if (i > 0 && i < list.fitting)
                QVERIFY(list.plans[i - 1].estimate.stepSeconds() <= estimate.stepSeconds());
            if (i % 50 != 0) continue;
            const auto spec = runSpecFrom(settingsJsonOf(request, plan));
            QVERIFY2(spec, spec ? "" : spec.error().c_str());
            QVERIFY(largeRunOf(*spec)->plan == plan);
        }
        QCOMPARE(list.rejected.front().choice, "t = 3, 6, 12, 24, 48");
    }

    void aFixedPlanThatDoesNotFit_isListedWithAdvice() {
        PlanRequest request{.model = named("gpt3"),
                            .devices = 8,
                            .batch = 8,
                            .tensor = 8,
                            .pipeline = 1,
                            .microBatch = 1,
                            .chunks = 1,
                            .zero = 0,
                            .recompute = Recomputation::Full};
        const PlanList list = *planTraining(request, kNames);
        QVERIFY(list.plans.size() == 1 && list.fitting == 0 && list.plans[0].estimate.stepSeconds() > 0);
        QVERIFY(adviceIfNothingFits(request, list)
                    .find("With " + std::to_string(fewestDevicesThatFit(request)) +
                          " GPUs, the model would fit") != std::string::npos);
    }

    void impossiblePlans_areRefusedWithTheNearestValidValues() {
        const auto refusal = [](PlanRequest request) {
            request.model = request.model.layers > 0 ? request.model : named("gpt3");
            const auto list = planTraining(request, kNames);
            return list ? QString() : QString::fromStdString(list.error());
        };
        QCOMPARE(refusal({.devices = 40, .tensor = 5}),
                 "tp: 5 does not divide the 96 attention heads; the nearest valid values are 4 and 8");
        QCOMPARE(refusal({.model = named("llama3-8b"), .devices = 16, .tensor = 16}), "");
        QCOMPARE(
            refusal(
                {.model = named("llama3-8b"), .devices = 16, .tensor = 16, .framework = Framework::PyTorch}),
            "tp: 16 does not divide the 8 key-value heads; the nearest valid value is 8");
        QCOMPARE(refusal({.devices = 64, .tensor = 6}),
                 "tp: 6 does not divide the 64 GPUs; the nearest valid values are 4 and 8");
        QCOMPARE(
            refusal({.devices = 64, .tensor = 8, .pipeline = 3}),
            "pp: 3 does not divide the 8 groups of 8 tensor ranks; the nearest valid values are 2 and 4");
        QCOMPARE(refusal({.devices = 64, .batch = 100, .tensor = 8, .pipeline = 1}),
                 "batch: 100 cannot be divided among 8 replicas; the nearest valid values are 96 and 104");
        QCOMPARE(refusal({.batch = 64, .tensor = 8, .microBatch = 3}),
                 "b: 3 does not divide each replica's 64 sequences; the nearest valid values are 2 and 4");
        QCOMPARE(refusal({.devices = 128, .pipeline = 128}),
                 "pp: 128 stages are more than the model's 96 layers; use at most 96");
        QCOMPARE(refusal({.batch = 6, .tensor = 2, .pipeline = 4, .microBatch = 1, .chunks = 2}), "");
        QVERIFY(refusal({.model = named("gpt2"), .devices = 1024, .batch = 100}).endsWith("96 and 128"));
        QVERIFY(refusal({.model = gpt(2, 100, 7)}).endsWith("the nearest valid values are 5 and 10"));
        QVERIFY(refusal({.model = gpt(2, 100, 0)}).startsWith("heads: 0, expected"));
        QVERIFY(refusal({.devices = 1 << 30}).startsWith("devices: 1073741824, expected"));
    }

    void aSearchOfBillionsOfPasses_isAnswered() {
        SKIP_UNLESS_EXHAUSTIVE();
        const auto list =
            planTraining({.model = gpt(960, 15'360, 120), .devices = 15'360, .batch = 15'360}, kNames);
        QVERIFY(list && !list->plans.empty());
    }

    void aSearchPastItsLimit_isRefused_untilItIsNarrowed() {
        PlanRequest request{.model = gpt(960, 30'720, 240), .devices = 967'680, .batch = 967'680};
        const auto refused = planTraining(request, kNames);
        QVERIFY(!refused && refused.error().find("but the limit is") != std::string::npos);
        request.tensor = 8;
        request.pipeline = 16;
        QVERIFY(planTraining(request, kNames));
    }

    void theSearch_agreesWithExhaustiveEnumeration() {
        for (LanguageModel model : {named("gpt2"), named("llama3-8b")})
            for (const std::int64_t devices : {1, 4, 6, 16})
                for (const std::int64_t sequence : {512, 32'768}) {
                    model.layers = 10;
                    model.sequence = sequence;
                    PlanRequest request{.model = model, .devices = devices, .batch = 24, .context = 1};
                    const std::vector<PlanEstimate> all = everyPlan(request);
                    const auto leanest = static_cast<double>(std::ranges::min(all, {}, [](const auto& one) {
                                                                 return one.memory.peak;
                                                             }).memory.peak);
                    for (const double room : {0.999, 1.001, 1.5}) {
                        request.memoryGb = room * leanest / 1e9;
                        const PlanList list = *planTraining(request, kNames);
                        QCOMPARE(list.fitting > 0, room > 1);
                        // The search leaves out irregular interleaving, and a GPT's optional sequence
                        // parallelism.
                        for (const PlanEstimate& one : all)
                            if (static_cast<double>(one.memory.peak) <= room * leanest)
                                QVERIFY(list.plans[0].estimate.stepSeconds() <= 1.15 * one.stepSeconds());
                    }
                }
    }

    void theAdvisedNumberOfGpus_isTheSmallestThatFits() {
        for (const auto& [name, batch] : {std::pair{"llama2-70b", 112}, {"gpt3", 8}, {"llama3-8b", 7}}) {
            PlanRequest request{.model = named(name), .batch = batch};
            const std::int64_t fewest = fewestDevicesThatFit(request);
            QVERIFY(fewest > 1);
            for (request.devices = 1; request.devices <= fewest; ++request.devices) {
                const auto list = planTraining(request, kNames);
                QCOMPARE(list && list->fitting > 0, request.devices == fewest);
            }
        }
    }

    void torchtitansPeaks_areEstimatedWithinTwentyPercent() {
        const auto error = [](const char* name, std::int64_t sequence, ParallelPlan plan,
                              Recomputation recompute, double gib) {
            LanguageModel model = named(name);
            model.sequence = sequence;
            plan.zero = 3;
            plan.layers = {recompute, true, true};
            const double estimated = static_cast<double>(memoryOfStage(onA100(model, plan), 0).peak) / kGib;
            qInfo("%.1f GiB estimated, %.1f GiB measured", estimated, gib);
            return std::abs(estimated / gib - 1);
        };
        using enum Recomputation;
        QVERIFY(error("llama3-8b", 8192, {.data = 8, .microBatch = 2}, Selective, 82.4) < 0.2);
        QVERIFY(error("llama3-8b", 8192, {.data = 128, .microBatch = 2}, Selective, 67.0) < 0.2);
        QVERIFY(error("llama3-8b", 32'768, {.data = 8}, Full, 83.9) < 0.2);
        QVERIFY(error("llama3-70b", 8192, {.tensor = 8, .data = 32, .microBatch = 16}, Full, 71.9) < 0.2);
    }

    void denseRuns_areEachWithinAQuarter() {
        for (const MeasuredRun& run : measuredRuns())
            if (!run.outdated && runKindOf(run.request) == PlannedRunKind::Dense)
                QVERIFY2(std::abs(relativeError(run, gpuOf(run.request.gpu).efficiency)) < 0.25,
                         run.title.c_str());
    }

    void hybridSharding_holdsAndSendsWhatTheFormulaSays() {
        const LargeRun run = onA100(named("llama2-7b"), {.data = 64, .zero = 3, .shardGroup = 8});
        const std::int64_t psi = run.model.parameters();
        const StageCosts costs(run);
        QCOMPARE(memoryOfStage(run, 0).owned(), 16 * psi / 8);
        QCOMPARE(costs.forward(0).shardBytes + costs.backward(0).shardBytes, 2 * 3.0 * 7 / 8 * psi);
        QCOMPARE(costs.stepEnd(0).gradientBytes, 2 * 2.0 * 7 / 8 * psi / 8);
        const PlanRequest slow{.model = run.model,
                               .gpu = {.machineGbitPerS = 25},
                               .devices = 64,
                               .batch = 512,
                               .pipeline = 1,
                               .zero = 3};
        QVERIFY(hybridShardingHint(slow, *planTraining(slow, kNames)).starts_with("Hybrid sharding"));
        QVERIFY(largeRunOf(*runSpecFrom(settingsJsonOf(slow, run.plan)))->plan == run.plan);
    }

    void overlap_hidesAtMostTheLastBackwardPass() {
        for (const double gbit : {10, 1600}) {
            LargeRun run{
                named("gpt2-xl"), gpuOf(GpuSpec{.machineGbitPerS = gbit}), {.data = 64, .microBatches = 4}};
            const double exposed = StageCosts(run).stepEnd(0).gradientTransfer;
            run.plan.layers.overlapGradients = false;
            const double hidden = StageCosts(run).stepEnd(0).gradientTransfer - exposed;
            QVERIFY(exposed > 0 && hidden > 0 && hidden <= StageCosts(run).backward(0).seconds());
        }
    }

    void recommendations_weighSpeedSimplicityAndHeadroom() {
        const auto plan = [](const ParallelPlan& choices, double seconds, std::int64_t peak) {
            return RankedPlan{choices, {.time = {seconds}, .memory = {.peak = peak, .capacity = 100}}};
        };
        const PlanList list{
            {plan({.pipeline = 2}, 100, 99), plan({.tensor = 2}, 101, 80), plan({.tensor = 2}, 110, 30),
             plan({.data = 2}, 120, 70), plan({.data = 2}, 300, 10)},
            5};
        const std::vector<Recommendation> best = recommendPlans(list);
        QVERIFY(best.size() == 3 && best[0].plan == 1 && best[1].plan == 3 && best[2].plan == 2);
        QCOMPARE(best[1].reason, "It needs no model parallelism, and takes 19% longer.");
        const PlanList littleGain{{plan({.data = 2}, 100, 50), plan({.tensor = 2}, 115, 48)}, 2};
        QCOMPARE(recommendPlans(littleGain).size(), 2U);
    }
};

RONDO_TEST(TestPlanner)

}  // namespace tst_planner

#include "tst_planner.moc"
