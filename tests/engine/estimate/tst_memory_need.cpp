// The memory that a run surely needs is estimated before it is allocated.
#include <QTest>
#include <new>

#include "engine/data/sources/data_files.h"
#include "engine/results/memory_need.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_memory_need {

using namespace rondo;

namespace {

double sumOf(const std::vector<MemoryNeed>& needs) {
    double bytes = 0;
    for (const MemoryNeed& need : needs) bytes += need.bytes;
    return bytes;
}

std::string refusal(const std::vector<MemoryNeed>& needs, double free) {
    try {
        requireMemory(needs, free);
    } catch (const BadInput& problem) {
        return problem.what();
    }
    return {};
}

/// 2NN of McMahan et al.: 199,210 parameters.
RunSpec twoHiddenLayers() {
    RunSpec spec;
    spec.workers = 4;
    spec.batch = 32;
    spec.model = MlpModel{{200, 200}};
    return spec;
}

}  // namespace

class TestMemoryNeed : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void dataNeed_isTheSizeOfItsSamples() {
        QCOMPARE(sumOf(memoryFor(DigitsData{1000, 500})), 1500.0 * 785);
        QCOMPARE(sumOf(memoryFor(SequencesData{.length = 8, .train = 10, .test = 0})), 320.0);
        QCOMPARE(sumOf(memoryFor(IdxData{})), 0.0);
        QCOMPARE(sumOf(memoryFor(CsvData{.test = 100})), 0.0);
    }
    void processes_areRefused_whereASimulationStillFits() {
        RunSpec spec = twoHiddenLayers();
        spec.workers = 100;
        const double simulated = sumOf(memoryFor(spec));
        QVERIFY(!whyProcessesDoNotFit(spec, simulated));
        spec.runOn = RunOn::Processes;
        QVERIFY(whyProcessesDoNotFit(spec, simulated + 500e6).value().what.ends_with("simulate them"));
        QVERIFY(!whyProcessesDoNotFit(spec, simulated + 5e9));
        QVERIFY(!whyProcessesDoNotFit(spec, simulated / 2));  // requireMemory() names the cause
    }
    void workers_eachNeedWeightsGradientsAndOptimiserState() {
        RunSpec spec = twoHiddenLayers();
        const ModelPlan model = resolveRun(spec).model();
        const auto ofModel = [&](int ranks) { return memoryFor(spec, model, 8000, ranks).at(0).bytes; };
        QCOMPARE(ofModel(4), 4.0 * 2 * 4 * 199'210);
        QCOMPARE(ofModel(1), 2.0 * 4 * 199'210);
        spec.optimizer = AdamOptimizer{};
        QCOMPARE(ofModel(4), 4.0 * 4 * 4 * 199'210);
        spec.algorithm = PipelineAlgorithm{};  // one model, in three parts
        spec.workers = 3;
        QCOMPARE(ofModel(3), 4.0 * 4 * 199'210);
        spec.weights.modelled = true;
        QVERIFY(memoryFor(spec, model, 8000, 4).empty());
    }
    void trainedModelsAnswers_areCountedBeforeTheRun() {
        QCOMPARE(memoryForAnswers(DigitsData{}.shape(), 1000).bytes, 1000.0 * (785 + 40));
        RunSpec spec = twoHiddenLayers();
        spec.data = DigitsData{1'000'000, 10};
        const double alone = sumOf(memoryFor(spec));
        spec.distill.from = "a.safetensors";
        QCOMPARE(sumOf(memoryFor(spec)) - alone, 1e6 * (785 + 40));
        VERIFY_FACTS(refusal(memoryFor(spec), alone), "distill.teacher: …logits of 1000000 samples…825 MB…");
    }
    void batch_isNoLargerThanTheData() {
        RunSpec spec = twoHiddenLayers();
        const ModelPlan model = resolveRun(spec).model();
        spec.batch = 1'000'000;
        const double whole = memoryFor(spec, model, 8000, 4).at(1).bytes;
        spec.batch = 2000;
        QCOMPARE(memoryFor(spec, model, 8000, 4).at(1).bytes, whole);
        QVERIFY(whole >= 8000 * 4.0 * (784 + 200 + 200 + 10));
    }
    void tooLargeNeed_isNamedWithItsSettingAndBothSums() {
        const std::vector<MemoryNeed> needs{{"data.train", "10 samples", 3e9},
                                            {"model", "7 parameters", 205e9}};
        QCOMPARE(refusal(needs, 208e9), "");
        VERIFY_FACTS(refusal(needs, 20.5e9), "model: 7 parameters…205 GB…208 GB…20.5 GB…free");
        VERIFY_FACTS(refusal({{"data.train", "10 samples", 3e9}}, -5),
                     "data.train: 10 samples…3 GB of memory, …0 B…free");
        RunSpec spec = twoHiddenLayers();
        spec.evaluateEvery = 2;
        QVERIFY(refusal({memoryForHistory(spec, 2'000'000'000)}, 1e9).starts_with("evaluate_every: "));
        QCOMPARE(refusal({memoryForHistory(spec, 2'000)}, 1e9), "");
    }
    void settingsAlone_determineTheNeed() {
        RunSpec spec = twoHiddenLayers();
        spec.stop.steps = 100;
        QCOMPARE(refusal(memoryFor(spec), 1e9), "");
        spec.model = MlpModel{{60'000, 60'000}};
        QVERIFY(refusal(memoryFor(spec), 1e10).starts_with("model: 3647"));
        spec.weights.modelled = true;
        QCOMPARE(refusal(memoryFor(spec), 1e9), "");
        spec.data = DigitsData{10'000'000, 10};
        QVERIFY(refusal(memoryFor(spec), 1e9).starts_with("data.train: 10000000 samples would need 7.85 GB"));
    }
    void fullMemory_isExplained() {
#if defined(__SANITIZE_ADDRESS__)
        QSKIP("AddressSanitizer ends the program instead");
#endif
        explainFullMemory();
        std::string message;
        try {
            ::operator delete(::operator new (std::size_t{1} << 60));
        } catch (const std::bad_alloc& full) {
            message = full.what();
        }
        VERIFY_FACTS(message, "Out of memory: …GB…");
    }
    void freeMemory_isMoreThanThisTestNeeds() {
        QVERIFY(freeMemory() > 1e6);
        QVERIFY(freeMemory() < 1e16);
    }
};

RONDO_TEST(TestMemoryNeed)

}  // namespace tst_memory_need

#include "tst_memory_need.moc"
