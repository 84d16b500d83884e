// The memory ledger of every strategy, its curve over a step, and the remedies for a run that does not fit.
#include <QTest>
#include <algorithm>

#include "engine/data/sources/data_files.h"
#include "engine/estimate/memory/memory_curve.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/estimate/predict.h"
#include "engine/model/large/stage_memory.h"
#include "engine/model/saved_activations.h"
#include "engine/preview/step_preview.h"
#include "engine/results/memory_remedies.h"
#include "engine/settings/validate.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_memory_ledger {

using namespace rondo;

namespace {

constexpr std::int64_t kModel = 796'840;  ///< the bytes of 2NN
constexpr std::int64_t kFloat = sizeof(float);
constexpr std::int64_t kFc1 = kFloat * 157'000, kFc2 = kFloat * 40'200;
constexpr std::int64_t kSample = kFloat * (784 + 200 + 200 + 10);

RunSpec twoNn(AlgorithmSpec algorithm, std::int64_t workers = 4) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = workers;
    spec.optimizer = AdamOptimizer{};
    spec.algorithm = std::move(algorithm);
    spec.stop.steps = 20;
    return spec;
}

/// Eight equal layers after the first, in four stages.
RunSpec deepPipeline(ScheduleChoice schedule, bool recompute = false) {
    RunSpec spec = twoNn(PipelineAlgorithm{{.schedule = schedule,
                                            .microBatches = 8,
                                            .chunks = schedule == ScheduleChoice::Interleaved ? 2 : 1,
                                            .recompute = recompute,
                                            .cut = CutBy::Layers}});
    spec.model = MlpModel{std::vector<std::int64_t>(7, 100)};
    return spec;
}

RunSpec largeGpt(ScheduleChoice schedule, std::int64_t zero = 0) {
    RunSpec spec =
        twoNn(LargeModelAlgorithm{.data = 4,
                                  .tensor = 2,
                                  .zero = zero,
                                  .stages = {.schedule = schedule,
                                             .microBatches = 8,
                                             .chunks = schedule == ScheduleChoice::Interleaved ? 2 : 1}});
    spec.model = GptModel{.layers = 16};
    spec.weights.modelled = true;
    return spec;
}

std::vector<RankMemory> ledgerOf(const RunSpec& spec) {
    return MemoryLedger(resolveRun(spec)).ranks();
}

std::vector<std::string> remedyTitles(const RunSpec& spec) {
    std::vector<std::string> titles;
    for (const MemoryRemedy& remedy : memoryRemedies(resolveRun(spec)))
        if (remedy.fits) titles.push_back(remedy.title);
    return titles;
}

}  // namespace

class TestMemoryLedger : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void dataParallelWorker_ownsSixteenBytesPerParameterWithAdam() {
        const RankMemory expected{kModel, kModel, 2 * kModel, 32 * kSample, 0, 4 * kModel + 32 * kSample};
        QCOMPARE(ledgerOf(twoNn(AllReduceAlgorithm{})), std::vector(4, expected));
        QCOMPARE(ledgerOf(twoNn(GossipAlgorithm{})), std::vector(4, expected));
        QCOMPARE(ledgerOf(twoNn(SingleAlgorithm{}, 1)), std::vector(1, expected));
        QCOMPARE(predict(twoNn(AllReduceAlgorithm{})).memory->perRank, std::vector(4, expected));
    }

    void zero_holdsTheBytesOfThePaper() {
        const std::int64_t mean[]{3'187'360, 1'992'100, 1'394'470, 796'840};
        const std::int64_t buffers[]{0, 0, kFc1, 2 * kFc1};
        for (std::int64_t stage = 0; stage < 4; ++stage) {
            std::int64_t owned = 0;
            for (const RankMemory& rank : ledgerOf(twoNn(ZeroAlgorithm{.stage = stage}))) {
                owned += rank.owned();
                QCOMPARE(rank.buffers, buffers[stage]);
                QCOMPARE(rank.activations, 32 * kSample);
            }
            QCOMPARE(owned, 4 * mean[stage]);
        }
        // The first layer's parameters and gradients are whole when only its own activations are left.
        const RankMemory sharded = ledgerOf(twoNn(ZeroAlgorithm{})).front();
        QCOMPARE(sharded.peak, sharded.owned() + 2 * kFc1 + kFloat * 32 * 784);
        QCOMPARE(ledgerOf(twoNn(ZeroAlgorithm{.shardGroup = 2})).back().owned(), 2 * kModel);
    }

    void zero3_holdsTwoLayersAndTheGradientsOfOne() {
        RunSpec spec = twoNn(ZeroAlgorithm{});
        spec.model = MlpModel{{10, 200, 200, 200, 200}};
        QCOMPARE(ledgerOf(spec).front().buffers, 3 * kFc2);
        std::get<ZeroAlgorithm>(spec.algorithm).prefetch = false;
        QCOMPARE(ledgerOf(spec).front().buffers, 2 * kFc2);
    }

    void optimiserState_isWhereTheUpdateIsMade() {
        const auto served = ledgerOf(twoNn(ParameterServerAlgorithm{.servers = 2}));
        QCOMPARE(served.size(), 6u);
        QCOMPARE(served[0].optimizer, 0);
        QCOMPARE(served[5], (RankMemory{kModel / 2, kModel / 2, kModel, 0, 4 * kModel / 2, 4 * kModel}));
        const auto mapped = ledgerOf(twoNn(MapReduceAlgorithm{}));
        QCOMPARE(mapped[0].optimizer, 2 * kModel);
        QCOMPARE(mapped[1].optimizer, 0);
        QCOMPARE(ledgerOf(twoNn(LocalSgdAlgorithm{.outer = OuterNesterov{}}))[0].optimizer, 4 * kModel);
        const auto federated = ledgerOf(twoNn(FederatedAlgorithm{.server = MomentumRule{}}));
        QCOMPARE(federated.front().optimizer, 2 * kModel);
        QCOMPARE(federated.back().optimizer, kModel);
    }

    void accumulationFreezingAndCompression_changeTheirOwnColumns() {
        RunSpec spec = twoNn(AllReduceAlgorithm{});
        spec.accumulation = 4;
        QCOMPARE(ledgerOf(spec)[0].activations, 8 * kSample);
        spec.weights.frozen = 1;
        spec.compression = TopKCompression{};
        const std::int64_t trained = kModel - kFc1, kept = kFloat * 8 * (200 + 200 + 10);
        QCOMPARE(ledgerOf(spec)[0],
                 (RankMemory{kModel, trained, 2 * trained, kept, trained, kModel + 4 * trained + kept}));
    }

    void batchSplitBySpeed_givesFasterWorkersMoreActivations() {
        RunSpec spec = twoNn(AllReduceAlgorithm{}, 2);
        spec.batchSplit = BatchSplit::Speed;
        spec.cluster.overrides = {{.worker = 1, .speed = 3}};
        QCOMPARE(ledgerOf(spec)[0].activations, 16 * kSample);
        QCOMPARE(ledgerOf(spec)[1].activations, 48 * kSample);
    }

    void transformerBlock_keepsWhatTheReferenceSays() {
        const ModelPlan model = planModel(TransformerModel{2, 64, 4}, SequencesData{.length = 16}.shape());
        QCOMPARE(model.input.positions, 32);
        QCOMPARE(2 * savedBytesPerSample(model)[1], 294'912 + 1'024);
    }

    void pipelineStage_keepsWhatItsScheduleHasInFlight() {
        constexpr std::int64_t kMicroBatch = kFloat * 4 * 200, kInput = kFloat * 4 * 100,
                               kWeights = kFloat * 2 * 10'100;
        QCOMPARE(ledgerOf(deepPipeline(ScheduleChoice::GPipe))[1].activations, 8 * kMicroBatch);
        QCOMPARE(ledgerOf(deepPipeline(ScheduleChoice::OneFOneB))[1].activations, 3 * kMicroBatch);
        QCOMPARE(ledgerOf(deepPipeline(ScheduleChoice::GPipe, true))[1].activations,
                 7 * kInput + kMicroBatch);
        const RankMemory stashing = ledgerOf(deepPipeline(ScheduleChoice::PipeDream))[1];
        QCOMPARE(stashing.parameters, kWeights);
        QCOMPARE(stashing.buffers, 2 * kWeights);
        QCOMPARE(stashing.activations, 3 * kMicroBatch);
    }

    void servingWorker_holdsItsParametersAndOneBatch() {
        RunSpec spec = twoNn(AllReduceAlgorithm{}, 2);
        spec.task = Task::Serve;
        spec.batching.maxBatch = 8;
        constexpr std::int64_t kBatch = kFloat * 8 * (784 + 200);
        const RankMemory worker{kModel, 0, 0, kBatch, 0, kModel + kBatch};
        QCOMPARE(ledgerOf(spec), (std::vector{worker, worker, RankMemory{}}));
    }

    void largeModel_hasThePlannersLedger() {
        for (const ScheduleChoice schedule : {ScheduleChoice::OneFOneB, ScheduleChoice::Interleaved}) {
            const RunSpec spec = largeGpt(schedule, 3);
            for (int stage = 0; stage < 4; ++stage)
                QCOMPARE(ledgerOf(spec)[static_cast<std::size_t>(stage)],
                         memoryOfStage(*largeRunOf(spec), stage));
        }
        QCOMPARE(ledgerOf(largeGpt(ScheduleChoice::GPipe))[0].activations,
                 2 * ledgerOf(largeGpt(ScheduleChoice::OneFOneB))[0].activations);
    }

    void curve_followsTheSpansAndReachesThePeak_data() {
        QTest::addColumn<RunSpec>("spec");
        RunSpec accumulating = twoNn(ZeroAlgorithm{.reshardAfterForward = false});
        accumulating.accumulation = 2;
        QTest::newRow("all-reduce") << twoNn(AllReduceAlgorithm{});
        QTest::newRow("server") << twoNn(ParameterServerAlgorithm{});
        QTest::newRow("tensor") << twoNn(TensorAlgorithm{});
        QTest::newRow("zero 2") << twoNn(ZeroAlgorithm{.stage = 2});
        QTest::newRow("zero 3") << twoNn(ZeroAlgorithm{});
        QTest::newRow("zero 3, accumulating") << accumulating;
        QTest::newRow("large") << largeGpt(ScheduleChoice::Interleaved);
        for (const ScheduleChoice schedule : {ScheduleChoice::GPipe, ScheduleChoice::Interleaved,
                                              ScheduleChoice::ZbH2, ScheduleChoice::PipeDream2bw})
            for (const bool recompute : {false, true})
                QTest::addRow("%s %d", nameOf(schedule).data(), recompute)
                    << deepPipeline(schedule, recompute);
    }
    void curve_followsTheSpansAndReachesThePeak() {
        QFETCH(RunSpec, spec);
        const MemoryLedger ledger(resolveRun(spec));
        const std::vector<Event> events = previewStep(ledger.run());
        for (Rank rank{0}; rank.value < spec.workers; ++rank.value) {
            const std::vector<MemorySpan> spans = computeSpansOf(events, rank);
            const MemoryCurve curve(ledger.stepOf(rank, Step{0}), Step{0}, spans);
            const MemoryCurve schematic(ledger.stepOf(rank, Step{0}), Step{0}, {});
            QVERIFY(!curve.isSchematic() && schematic.isSchematic());
            QCOMPARE(curve.peak().level.total(), ledger.ranks()[rank.index()].peak);
            QCOMPARE(schematic.peak().level, curve.peak().level);
            for (const MemorySpan& span : spans) {
                if (span.step != 0 || span.phase != Phase::Forward) continue;
                const MemoryPass& pass = curve.segmentAt((span.begin + span.end) / 2).pass;
                QCOMPARE(pass.phase, Phase::Forward);
                QCOMPARE(pass.microBatch, std::max(0, span.microBatch));
            }
            const MemoryLevel atEnd = curve.levelAt(curve.end());
            if (traitsOf(spec).flushes) QCOMPARE(atEnd, ledger.standing(rank));
        }
    }

    void shortfall_namesTheRankAndTheAmount() {
        RunSpec spec = twoNn(AllReduceAlgorithm{});
        spec.cluster.memoryGb = 0.004;
        QVERIFY(predict(spec).memory->fits && memoryRemedies(resolveRun(spec)).empty());
        spec.cluster.overrides = {{.worker = 2, .memoryGb = 0.003}};
        const MemoryReport report = *predict(spec).memory;
        QVERIFY(!report.fits && report.perRank[1].fits());
        VERIFY_FACTS(report.shortfall, "Worker 2…3.34 MB…340 kB…3 MB.");
        const RunSpec larger = memoryRemedies(resolveRun(spec)).back().spec;
        QCOMPARE(larger.cluster.memoryGb, 0.004);
        QCOMPARE(larger.cluster.overrides[0].memoryGb, 0.0034);
    }

    void remedy_isTheSmallestChangeThatFits() {
        RunSpec spec = twoNn(AllReduceAlgorithm{});
        spec.cluster.memoryGb = 0.00323;
        QCOMPARE(remedyTitles(spec),
                 (std::vector<std::string>{"ZeRO stage 1", "Accumulation over 4 micro-batches",
                                           "A capacity of 3.4 MB"}));
        spec.model = MlpModel{std::vector<std::int64_t>(8, 784)};
        spec.cluster.memoryGb = 0.03;
        QCOMPARE(remedyTitles(spec).front(), "ZeRO stage 3");
        spec.cluster.memoryGb = 0.015;
        QCOMPARE(remedyTitles(spec).front(), "ZeRO stage 3 + 16 workers");
        spec = deepPipeline(ScheduleChoice::GPipe);
        spec.batch = 4096;
        spec.cluster.memoryGb = 0.01;
        QCOMPARE(remedyTitles(spec).front(), "The 1F1B schedule");
    }

    void everyRemedy_isValidAndHasThePeakThatItPromises() {
        for (RunSpec spec :
             {twoNn(ZeroAlgorithm{.stage = 1, .shardGroup = 2}), twoNn(ParameterServerAlgorithm{}),
              twoNn(TensorAlgorithm{}, 2), twoNn(FederatedAlgorithm{}), deepPipeline(ScheduleChoice::ZbH2),
              largeGpt(ScheduleChoice::GPipe)}) {
            const std::vector<RankMemory> before = ledgerOf(spec);
            spec.cluster.memoryGb = 0.6e-9 * static_cast<double>(before[fullestRank(before).index()].peak);
            QCOMPARE(textOf(validate(spec)), "");
            const std::vector<MemoryRemedy> remedies = memoryRemedies(resolveRun(spec));
            QVERIFY(remedies.back().fits);
            for (const MemoryRemedy& remedy : remedies) {
                QCOMPARE(textOf(validate(remedy.spec)), "");
                const std::vector<RankMemory> after = ledgerOf(remedy.spec);
                QCOMPARE(remedy.peak, after[fullestRank(after).index()].peak);
                QCOMPARE(remedy.fits, std::ranges::all_of(after, &RankMemory::fits));
            }
        }
    }
};

RONDO_TEST(TestMemoryLedger)

}  // namespace tst_memory_ledger

#include "tst_memory_ledger.moc"
