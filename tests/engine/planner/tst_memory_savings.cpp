// QLoRA, the 8-bit optimiser and offloading, and what the planner recommends and offers.
#include "engine/model/large/stage_memory.h"
#include "engine/model/named_models.h"
#include "engine/planner/calibration.h"
#include "engine/planner/leaner_training.h"
#include "engine/planner/plan_assumptions.h"
#include "engine/planner/plan_json.h"
#include "engine/planner/recommendations.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_memory_savings {

using namespace rondo;

PlanRequest onOneGpu(const char* name, GpuKind gpu, std::int64_t sequence = 512) {
    PlanRequest request{.model = findNamedModel(name)->model, .gpu = {gpu}, .devices = 1, .batch = 8};
    request.model.sequence = sequence;
    return request;
}

RankedPlan firstPlan(const PlanRequest& request) {
    return valueOrThrow(planTraining(request, {})).plans.front();
}

QStringList offeredMethods(const PlanRequest& request) {
    QStringList methods;
    for (const LeanerTraining& one : leanerTrainingThatFits(request))
        methods << QString::fromStdString(firstPlan(one.request).estimate.fits() ? one.method : "no fit");
    return methods;
}

class TestMemorySavings : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    /// The bytes are those of PyTorch's memory profiler for autocast with AdamW(foreach=True).
    void defaultOptimiserStep_makesAPlanTight() {
        for (const auto& [gpus, bytes] : {std::pair(1, 20), {2, 24}}) {
            PlanRequest request = onOneGpu("gpt2-large", GpuKind::T4, 64);
            request.devices = request.batch = gpus;
            request.tensor = request.pipeline = 1;
            request.zero = 0;
            const RankedPlan plan = firstPlan(request);
            QCOMPARE(plan.estimate.defaultsPeak, bytes * request.model.parameters());
            QVERIFY(plan.estimate.isTight() && !plan.estimate.lacksHeadroom());
            QVERIFY(memoryCaveats(request, plan).find("fused=True") != std::string::npos);
        }
    }

    void recommendations_runInTheirSoftware_andIncludeASafePlanIfThereIsOne() {
        for (const int gpus : {1, 2, 8})
            for (const double memory : {9, 12, 16, 20, 24, 40}) {
                PlanRequest request = onOneGpu("llama2-7b", GpuKind::Rtx4090, 2048);
                request.devices = gpus;
                request.memoryGb = memory;
                request.loraRank = 16;
                const PlanList list = valueOrThrow(planTraining(request, {}));
                const auto isSafe = [](const RankedPlan& one) {
                    return one.estimate.fits() && !one.estimate.isTight();
                };
                bool offersSafe = false;
                for (const Recommendation& one : recommendPlans(list)) {
                    const ParallelPlan& plan = list.plans[one.plan].plan;
                    QVERIFY(plan.fusesKernels() || plan.layers.recompute != Recomputation::Selective);
                    offersSafe = offersSafe || isSafe(list.plans[one.plan]);
                }
                QCOMPARE(offersSafe, std::ranges::any_of(list.plans, isSafe));
            }
    }

    void tightLora_comesWithAnOfferOfQlora() {
        PlanRequest request = onOneGpu("llama2-7b", GpuKind::T4, 2048);
        QCOMPARE(offeredMethods(request), QStringList({"LoRA", "QLoRA"}));
        request.loraRank = 16;
        QVERIFY(adviceIfAllAreTight(request, *planTraining(request, {})).find("QLoRA") != std::string::npos);
    }

    /// The counts are those of PEFT 0.18 with `target_modules="all-linear"`.
    void adaptersOnAllLinearLayers_areCountedAsInPeft() {
        const LayerOptions all{.loraRank = 16, .loraTargets = LoraTargets::All};
        QCOMPARE(trainedParameters(findNamedModel("llama3-8b")->model, all), 41'943'040);
        QCOMPARE(trainedParameters(findNamedModel("gpt2")->model, all), 2'359'296);
        LanguageModel latent = findNamedModel("deepseek-v3")->model;
        latent.layers = 3;
        QCOMPARE(trainedParameters(latent, all), 8'457'216);
    }

    /// The bytes are those of bitsandbytes 0.49 for a matrix of 4096 × 4096.
    void quantisedState_hasTheSizeOfBitsandbytes() {
        constexpr double kMatrix = 4096 * 4096, kNf4 = 8'654'848, kAdam = 2 * (16'777'216 + 262'144);
        PlanRequest request = onOneGpu("llama3-8b", GpuKind::Rtx4090);
        const auto all = static_cast<double>(request.model.parameters());
        request.optimizerBits = 8;
        QVERIFY(std::abs(static_cast<double>(firstPlan(request).estimate.memory.optimizer) -
                         all * kAdam / kMatrix) < 1);
        request.loraRank = 16;
        request.weightBits = 4;
        constexpr double kEmbeddings = 2.0 * 128'256 * 4096, kAdapters = 6'815'744;
        const double expected = (all - kEmbeddings) * kNf4 / kMatrix + 2 * (kEmbeddings + kAdapters);
        QVERIFY(std::abs(static_cast<double>(firstPlan(request).estimate.memory.parameters) / expected - 1) <
                1e-4);
    }

    /// DeepSpeed's own estimate is 2 bytes per parameter on the GPU, and 16 on the host.
    void offloading_leavesTheWeightsOnTheGpu() {
        PlanRequest request = onOneGpu("llama3-8b", GpuKind::A100With80Gb);
        const std::int64_t parameters = request.model.parameters();
        const double onGpu = firstPlan(request).estimate.time.update;
        request.offload = true;
        const RankedPlan plan = firstPlan(request);
        QVERIFY(plan.estimate.memory.owned() >= 2 * parameters &&
                plan.estimate.memory.owned() < 22 * parameters / 10);
        QCOMPARE(hostBytes(request, plan.plan), 16 * parameters);
        QVERIFY(plan.estimate.time.update > 10 * onGpu);
        VERIFY_FACTS(accuracyText(request), "No measurement supports…offloading…");
    }

    void ifNothingFits_theLeastDrasticChangeComesFirst() {
        QCOMPARE(offeredMethods(onOneGpu("llama3-8b", GpuKind::A100With80Gb)),
                 (QStringList{"8-bit Adam", "LoRA"}));
        QCOMPARE(offeredMethods(onOneGpu("llama3-8b", GpuKind::L40S)), (QStringList{"offloading", "LoRA"}));
        QCOMPARE(offeredMethods(onOneGpu("llama2-13b", GpuKind::Rtx4090)), QStringList{"QLoRA"});
        QCOMPARE(offeredMethods(onOneGpu("llama3-8b", GpuKind::Rtx4090, 8192)).mid(0, 2),
                 (QStringList{"QLoRA", "LoRA"}));
        QCOMPARE(offeredMethods(onOneGpu("llama3-70b", GpuKind::T4)), QStringList());
    }

    void theSavings_areSearchedInPlainPyTorch_andSurviveSaving() {
        PlanRequest request = onOneGpu("mixtral-8x7b", GpuKind::Rtx3090, 16'384);
        request.devices = 4;
        request.loraRank = 8;
        request.loraTargets = LoraTargets::All;
        request.weightBits = 4;
        request.optimizerBits = 8;
        request.offload = true;
        const PlanList list = valueOrThrow(planTraining(request, {}));
        for (const RankedPlan& one : list.plans) {
            QVERIFY(!one.plan.splitsModel() && !one.plan.fusesKernels());
            QVERIFY(largeRunOf(valueOrThrow(runSpecFrom(settingsJsonOf(request, one.plan))))->plan ==
                    one.plan);
        }
    }

    void wheneverDdpOrFsdpFits_itIsRecommended() {
        for (const NamedModel& named : namedModels())
            for (const std::int64_t devices : {1, 8, 64}) {
                const PlanList list = valueOrThrow(planTraining(
                    {.model = named.model, .gpu = {GpuKind::H100With80Gb}, .devices = devices}, {}));
                const std::vector<Recommendation> best = recommendPlans(list);
                const auto isPlain = [](const RankedPlan& one) {
                    return one.estimate.fits() && !one.plan.splitsModel();
                };
                QCOMPARE(std::ranges::any_of(
                             best, [&](const Recommendation& one) { return isPlain(list.plans[one.plan]); }),
                         std::ranges::any_of(list.plans, isPlain));
                QVERIFY(devices > 1 || best.size() <= 1);
            }
    }

    void aSmallMargin_isCalledTight() {
        PlanRequest request = onOneGpu("gpt2", GpuKind::A100With80Gb);
        request.microBatch = 8;
        request.recompute = Recomputation::None;
        const double gb = static_cast<double>(firstPlan(request).estimate.memory.peak) / 1e9;
        for (const auto& [room, tight] : {std::pair{0.9, false}, {1.1, true}, {1.5, false}}) {
            request.memoryGb = room * gb;
            QCOMPARE(speedText(firstPlan(request).estimate).ends_with("(tight)"), tight);
        }
    }

    void megatron_keeps32BitGradients_andAPlanThatNeeds16SaysSo() {
        PlanRequest request{.model = findNamedModel("llama3-8b")->model,
                            .tensor = 8,
                            .microBatch = 1,
                            .recompute = Recomputation::Full};
        const RankMemory usual = firstPlan(request).estimate.memory;
        QCOMPARE(usual.gradients, 2 * usual.parameters);
        request.gradientBits = 16;
        request.memoryGb = 0.99e-9 * static_cast<double>(usual.peak);
        VERIFY_FACTS(memoryCaveats(request, firstPlan(request)), "…needs 16-bit gradients…");
    }

    void eachKindOfRun_hasItsOwnRangeOfErrors() {
        QSet<QString> texts;
        PlanRequest lora = onOneGpu("llama3-8b", GpuKind::A100With80Gb);
        lora.loraRank = 8;
        for (const PlanRequest& request :
             {onOneGpu("gpt2", GpuKind::A100With80Gb), onOneGpu("llama3-8b", GpuKind::A100With80Gb),
              onOneGpu("llama3-8b", GpuKind::A100With80Gb, 65'536),
              onOneGpu("mixtral-8x7b", GpuKind::A100With80Gb), lora})
            texts << QString::fromStdString(accuracyText(request));
        QCOMPARE(texts.size(), 5);
    }
};

RONDO_TEST(TestMemorySavings)

}  // namespace tst_memory_savings

#include "tst_memory_savings.moc"
