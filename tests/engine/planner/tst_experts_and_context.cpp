// Expert parallelism, context parallelism and LoRA in the planner, against formulas and published runs.
#include <algorithm>
#include <cmath>

#include "engine/base/quantity.h"
#include "engine/model/large/stage_costs.h"
#include "engine/model/large/stage_memory.h"
#include "engine/model/named_models.h"
#include "engine/planner/calibration.h"
#include "engine/planner/leaner_training.h"
#include "engine/planner/plan_advice.h"
#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_json.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_experts_and_context {

using namespace rondo;

constexpr PlanFieldNames kNames{.devices = "devices", .batch = "batch", .context = "cp", .expert = "ep"};
const GpuSpec kH100{GpuKind::H100With80Gb};

LanguageModel named(std::string_view name, std::int64_t sequence) {
    LanguageModel model = findNamedModel(name)->model;
    model.sequence = sequence;
    return model;
}

LargeRun onH100(const LanguageModel& model, ParallelPlan plan) {
    plan.layers.sequenceParallel = plan.layers.flashAttention = true;
    return {model, gpuOf(kH100), plan};
}

std::string assumed(const PlanRequest& request) {
    std::string text;
    for (const std::string& sentence : assumptionsOf(request)) text += sentence;
    return text;
}

class TestExpertsAndContext : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    /// The counts are those of transformers 5.17.
    void namedMixtures_haveTheirTotalAndActiveParameters() {
        const auto counts = [](const char* name) {
            const LanguageModel model = findNamedModel(name)->model;
            return QList<qint64>{model.parameters(), model.activeParameters()};
        };
        QCOMPARE(counts("mixtral-8x7b"), (QList<qint64>{46'702'792'704, 12'879'925'248}));
        QCOMPARE(counts("qwen3-30b-a3b"), (QList<qint64>{30'532'122'624, 3'353'032'704}));
        QCOMPARE(counts("qwen3-235b-a22b"), (QList<qint64>{235'093'634'560, 22'190'763'520}));
        QCOMPARE(counts("deepseek-v3"), (QList<qint64>{671'026'404'352, 37'552'282'624}));
    }

    void allToAlls_sendEachTokenToItsExpertsAndBack() {
        const StageCosts costs(onH100(named("deepseek-v3", 4096), {.data = 64, .expert = 64}));
        constexpr double kOneAllToAll = 462'422'016, kExpertLayers = 58;  // Tkhw(e − 1) / e
        QCOMPARE(costs.forward(0).expertBytes, 2 * kExpertLayers * kOneAllToAll);
        QCOMPARE(costs.backward(0).expertBytes, 2 * kExpertLayers * kOneAllToAll);
    }

    void ringAttention_sendsKeysAndValuesAround() {
        const StageCosts costs(onH100(named("llama3-8b", 131'072), {.context = 8}));
        constexpr double kOneLayer = 469'762'048;  // 2(c − 1)(s / c)·kv·d·w
        QCOMPARE(costs.forward(0).contextBytes, 32 * kOneLayer);
        QCOMPARE(costs.backward(0).contextBytes, 2 * 32 * kOneLayer);
    }

    void expertRanks_divideOnlyTheRoutedExperts() {
        const LanguageModel model = named("mixtral-8x7b", 4096);
        constexpr std::int64_t kRouted = std::int64_t{32} * 8 * 3 * 4096 * 14'336;
        const std::int64_t common = model.parameters() - kRouted;
        QCOMPARE(memoryOfStage(onH100(model, {.data = 16, .expert = 8}), 0).owned(),
                 16 * (common + kRouted / 8));
        // ZeRO-1 shards the common state over 16 replicas, and that of an expert over its two copies.
        QCOMPARE(memoryOfStage(onH100(model, {.data = 16, .zero = 1, .expert = 8}), 0).owned(),
                 4 * (common + kRouted / 8) + 12 * (common / 16 + kRouted / 8 / 2));
    }

    void contextRanks_divideTheActivations() {
        const LayerOptions fused{.framework = Framework::Megatron};
        const auto bytes = [&](std::int64_t context) {
            return partActivationBytes(
                onH100(named("llama3-8b", 131'072), {.layers = fused, .context = context}), 0);
        };
        QCOMPARE(bytes(8), bytes(1) / 8);
    }

    void imbalance_slowsExpertRanksDown_andIsStated() {
        PlanRequest request{
            .model = named("mixtral-8x7b", 4096), .gpu = kH100, .devices = 64, .batch = 256, .expert = 8};
        const double balanced = planTraining(request, kNames)->plans[0].estimate.stepSeconds();
        VERIFY_FACTS(assumed(request), "…assumed to be balanced…");
        request.imbalance = 1.5;
        const double slowdown = planTraining(request, kNames)->plans[0].estimate.stepSeconds() / balanced;
        QVERIFY(slowdown > 1.15 && slowdown < 1.5);
        VERIFY_FACTS(assumed(request), "…1.5× the mean…");
    }

    void deepSeekOn2048Gpus_isPlanned_andItsSettingsDescribeThePlan() {
        const PlanRequest request{
            .model = named("deepseek-v3", 4096), .gpu = kH100, .devices = 2048, .batch = 15'360};
        const PlanList list = valueOrThrow(planTraining(request, kNames));
        QVERIFY(list.fitting > 0 && list.plans[0].plan.expert > 1);
        for (std::size_t i = 0; i < list.plans.size(); i += 997) {
            const ParallelPlan& plan = list.plans[i].plan;
            QVERIFY(plan.gpus() == 2048 && plan.stageGpus() % plan.expert == 0);
            QVERIFY(largeRunOf(valueOrThrow(runSpecFrom(settingsJsonOf(request, plan))))->plan == plan);
        }
    }

    void aVeryLongSequence_fitsOnlyWithContextRanks() {
        PlanRequest request{.model = named("llama3-70b", 1 << 20), .gpu = kH100, .devices = 128, .batch = 1};
        const PlanList list = valueOrThrow(planTraining(request, kNames));
        QVERIFY(list.fitting > 0 && list.plans[0].plan.context > 1);
        request.context = 1;
        QCOMPARE(planTraining(request, kNames)->fitting, 0U);
    }

    void choicesThatNameOnePlan_getNoContextRanks() {
        const PlanList list = valueOrThrow(planTraining({.model = named("llama3-8b", 32'768),
                                                         .devices = 8,
                                                         .batch = 8,
                                                         .tensor = 1,
                                                         .pipeline = 1,
                                                         .microBatch = 1,
                                                         .zero = 3,
                                                         .recompute = Recomputation::Full},
                                                        kNames));
        QVERIFY(list.plans.size() == 1 && list.plans[0].plan.data == 8);
    }

    void impossibleDegrees_areRefusedWithTheNearestValidValues() {
        const auto refusal = [](const PlanRequest& request) {
            const auto list = planTraining(request, kNames);
            return list ? std::string() : list.error();
        };
        VERIFY_FACTS(refusal({.model = named("mixtral-8x7b", 4096), .devices = 48, .batch = 96, .expert = 3}),
                     "ep: 3 does not divide the 8 experts…2 and 4");
        VERIFY_FACTS(refusal({.model = named("llama3-8b", 4096), .expert = 2}),
                     "ep: the model has no experts…");
        VERIFY_FACTS(refusal({.model = named("llama3-8b", 4100), .context = 4}),
                     "cp: zigzag…8 equal chunks…4100 tokens…");
    }

    /// LitGPT's peaks on one A10G.
    void loraPeaks_areEstimatedWithinTwentyPercent() {
        LanguageModel small = named("llama3-8b", 512);  // Llama 3.2 3B
        small.layers = 28;
        small.width = 3072;
        small.heads = 24;
        small.mlpWidth = 8192;
        small.tiedEmbeddings = true;
        const auto error = [](const LanguageModel& model, std::int64_t microBatch, double gb) {
            const ParallelPlan plan{.microBatch = microBatch, .layers = {.loraRank = 32}};
            const double estimated = static_cast<double>(peakMemory(onH100(model, plan))) / 1e9;
            qInfo("%.2f GB estimated, %.2f GB measured", estimated, gb);
            return std::abs(estimated / gb - 1);
        };
        QVERIFY(error(named("llama3-8b", 512), 1, 19.73) < 0.2);
        QVERIFY(error(named("llama2-7b", 512), 2, 19.77) < 0.2);
        QVERIFY(error(small, 1, 9.67) < 0.2);
    }

    void fineTuningThatDoesNotFit_isOfferedLora() {
        PlanRequest request{.model = named("llama3-8b", 2048), .memoryGb = 24, .devices = 1, .batch = 8};
        VERIFY_FACTS(adviceIfNothingFits(request, *planTraining(request, kNames)), "…ll parameters…LoRA…");
        request.loraRank = 16;
        QVERIFY(planTraining(request, kNames)->fitting > 0);
        // 32 layers, each with two matrices for the queries and two for the values.
        VERIFY_FACTS(assumed(request), "…LoRA trains 6,815,744 parameters…");
    }

    void loraThatNeedsShorterSequences_isOfferedWithTheLongestThatFit() {
        PlanRequest request{.model = named("llama3-8b", 8192), .memoryGb = 24, .devices = 1, .batch = 8};
        const std::vector<LeanerTraining> offers = leanerTrainingThatFits(request);
        const auto lora = std::ranges::find(offers, "LoRA", &LeanerTraining::method);
        QVERIFY(lora != offers.end());
        PlanRequest offered = lora->request;
        QVERIFY(planTraining(offered, kNames)->fitting > 0);
        const std::string length = groupedDigits(offered.model.sequence);
        offered.model.sequence *= 2;
        QCOMPARE(planTraining(offered, kNames)->fitting, 0U);
        for (const std::optional<std::int64_t> rank : {std::optional<std::int64_t>(), {8}}) {
            request.loraRank = rank;
            const std::string advice = adviceIfNothingFits(request, *planTraining(request, kNames));
            QVERIFY2(advice.find("fits with sequences of " + length) != std::string::npos, advice.c_str());
        }
        request.model = named("llama3-70b", 8192);
        QVERIFY(leanerTrainingThatFits(request).empty());
    }

    void aSearchOverTwoFrameworks_saysThatOneIsFaster() {
        PlanRequest request{.model = named("llama3-8b", 8192), .gpu = kH100, .devices = 8};
        VERIFY_FACTS(frameworksText(request), "…assumes Megatron-LM…faster…");
        request.framework = Framework::Megatron;
        QVERIFY(frameworksText(request).empty());
    }

    void ownAndNewerGpus_stateWhatIsAssumed() {
        const LanguageModel model = named("llama3-8b", 2048);
        const std::string recipe = assumed({.model = model, .gpu = kH100});
        VERIFY_FACTS(recipe,
                     "Memory assumes…fused AdamW…bfloat16 needs about half, apart from the activations.");
        VERIFY_FACTS(assumed({.model = model, .gpu = {.tflops = 165}}), "…NVLink of the A100…PCIe…");
        QCOMPARE(assumed({.model = model, .gpu = {.tflops = 165, .nvlinkGbPerS = 12}}), recipe);
        VERIFY_FACTS(assumed({.model = model, .gpu = {GpuKind::B200With180Gb}}), "The B200 is not fitted…");
        VERIFY_FACTS(assumed({.model = model, .gpu = {GpuKind::T4}}), "The T4 is not fitted…float16…PCIe…");
        VERIFY_FACTS(assumed({.model = model, .memoryGb = 24}), "Times assume the speed of the A100…");
    }

    void aPlanThatNeedsFusedKernels_saysSo() {
        PlanRequest request{.model = named("llama3-8b", 8192),
                            .gpu = kH100,
                            .tensor = 2,
                            .pipeline = 1,
                            .microBatch = 1,
                            .zero = 1,
                            .recompute = Recomputation::None};
        const auto text = [&] { return memoryCaveats(request, planTraining(request, kNames)->plans[0]); };
        request.memoryGb = 1000;
        VERIFY_FACTS(text(), "Without Megatron-LM's fused kernels…still fits.");
        request.memoryGb =
            1.01e-9 * static_cast<double>(planTraining(request, kNames)->plans[0].estimate.memory.peak);
        VERIFY_FACTS(text(), "…does not fit.");
    }
};

RONDO_TEST(TestExpertsAndContext)

}  // namespace tst_experts_and_context

#include "tst_experts_and_context.moc"
