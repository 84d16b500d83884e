// The memory ledger against the tensors that LibTorch really holds.
#include <malloc.h>

#include <QTest>
#include <numeric>

#include "engine/data/sources/data_files.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/model/saved_activations.h"
#include "engine/training/tensors/machine.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/message_facts.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_tensor_memory {

using namespace rondo;
using namespace rondo::test;

namespace {

double allocatedBytes() {
    const struct mallinfo2 heap = mallinfo2();
    return static_cast<double>(heap.uordblks + heap.hblkhd);
}

/// What stays allocated after a forward pass, when nothing but the loss is held.
double bytesHeldByLoss(const Replica& replica, std::int64_t samples) {
    const SampleShape& shape = replica.plan().input;
    std::vector<std::int64_t> inputs{samples}, labels{samples};
    inputs.insert(inputs.end(), shape.dims.begin(), shape.dims.end());
    if (shape.positions > 1) labels.push_back(shape.positions);
    const torch::Tensor targets = torch::zeros(labels, torch::kLong);
    torch::Tensor loss =
        replica.lossSum(replica.forward(torch::zeros(inputs), Differentiation::BackwardOnly,
                                        {std::vector<std::uint64_t>(static_cast<std::size_t>(inputs[0]))}),
                        targets);
    const double held = allocatedBytes();
    loss.reset();
    return held - allocatedBytes();
}

}  // namespace

class TestTensorMemory : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void activations_areWhatAutogradKeeps_data() {
        QTest::addColumn<ModelSpec>("model");
        QTest::addColumn<int>("frozen");
        QTest::newRow("mlp") << ModelSpec(MlpModel{}) << 0;
        QTest::newRow("frozen mlp") << ModelSpec(MlpModel{{500, 1000}}) << 1;
        QTest::newRow("lenet") << ModelSpec(LenetModel{}) << 0;
        QTest::newRow("frozen lenet") << ModelSpec(LenetModel{}) << 1;
        QTest::newRow("batch norm") << ModelSpec(LenetModel{Norm::Batch}) << 0;
        QTest::newRow("group norm") << ModelSpec(LenetModel{Norm::Group}) << 0;
        QTest::newRow("gelu") << ModelSpec(LayersModel{{"conv 6 5x5 stride 2", "gelu", "linear 32", "gelu"}})
                              << 0;
        QTest::newRow("projection") << ModelSpec(LayersModel{
                                           {"conv 6 5x5", "tanh", "branch", "conv 8 3x3 same stride 2",
                                            "norm batch", "dropout 0.5", "shortcut", "conv 8 1x1 stride 2",
                                            "add", "avgpool 2", "sigmoid", "adaptive avgpool 1"}})
                                    << 0;
        QTest::newRow("resnet") << ModelSpec(Resnet20Model{}) << 0;
        QTest::newRow("transformer") << ModelSpec(TransformerModel{}) << 0;
    }
    void activations_areWhatAutogradKeeps() {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
        QSKIP("Sanitizers replace the allocator whose statistics this test reads");
#endif
        QFETCH(ModelSpec, model);
        QFETCH(int, frozen);
        useOneTorchThread();
        RunSpec spec;
        spec.model = model;
        spec.weights.frozen = frozen;
        if (std::holds_alternative<TransformerModel>(model)) spec.data = SequencesData{};
        const ModelPlan plan = resolveRun(spec).model();
        const std::vector<std::int64_t> saved = savedBytesPerSample(plan);
        const std::int64_t each = std::accumulate(saved.begin(), saved.end(), std::int64_t{0});
        const std::int64_t samples = 2'000'000 / each + 2;
        const Replica replica(plan, 1);
        // The difference leaves out the graph's nodes.
        compareClosely(bytesHeldByLoss(replica, 2 * samples) - bytesHeldByLoss(replica, samples),
                       static_cast<double>(samples * each), 0.02, "saved bytes");
    }

    void ownedState_isTheSizeOfTheTensors() {
        for (const OptimizerSpec& rule :
             {OptimizerSpec(SgdOptimizer{}), OptimizerSpec(SgdOptimizer{0.1, 0.9}),
              OptimizerSpec(AdamOptimizer{}), OptimizerSpec(NesterovOptimizer{})}) {
            RunSpec spec;
            spec.optimizer = rule;
            spec.weights.frozen = 1;
            const MemoryLedger ledger(resolveRun(spec));
            Replica replica(ledger.run().model(), 1);
            const auto optimizer = makeOptimizer(rule);
            optimizer->update(replica.trainedWeights(), replica.trainedGradients());
            RankState state;
            optimizer->save(state);
            std::int64_t floats = 0;
            for (const auto& [name, values] : state.floats) floats += std::ssize(values);
            QCOMPARE(ledger.ranks()[0].parameters, 4 * replica.flatWeights().numel());
            QCOMPARE(ledger.ranks()[0].gradients, 4 * replica.trainedGradients().numel());
            QCOMPARE(ledger.ranks()[0].optimizer, 4 * floats);
        }
    }

    void runThatDoesNotFit_finishesAndSaysSo() {
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads}) {
            RunSpec spec = smallSpec(runOn, 2, 8);
            spec.stop = {.steps = 2};
            spec.cluster.memoryGb = 0.0003;
            const TracedRun run(spec);
            QCOMPARE(run.report.status, RunState::Finished);
            const MemoryReport& memory = *run.report.memory;
            QCOMPARE(memory.perRank, MemoryLedger(resolveRun(spec)).ranks());
            QVERIFY(!memory.fits);
            QCOMPARE(toJson(run.report).at("memory"), run.report.predicted.at("memory"));
            const std::vector<Notice> notices = eventsOfKind<Notice>(run.events);
            QVERIFY(!notices.empty() && notices.front().kind == Notice::Kind::Warning);
            VERIFY_FACTS(notices.front().text, "…out of memory…Worker 0…300 kB…ZeRO stage 1…");
        }
    }
};

RONDO_TEST(TestTensorMemory)

}  // namespace tst_tensor_memory

#include "tst_tensor_memory.moc"
