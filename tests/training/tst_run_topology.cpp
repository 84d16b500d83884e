// What is displayed and predicted from the settings alone agrees with what the algorithms do.
#include <QTest>
#include <algorithm>

#include "engine/algorithms/topology.h"
#include "engine/estimate/predict.h"
#include "engine/estimate/step_cost.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_run_topology {

using namespace rondo;
using namespace rondo::test;

namespace {
RunSpec specOf(const AlgorithmSpec& algorithm, std::int64_t workers) {
    RunSpec spec = smallSpec(RunOn::Virtual, workers, 8);
    spec.data = DigitsData{200, 10};
    spec.model = MlpModel{{8, 8, 8, 8, 8}};
    spec.weights = {.modelled = true};
    spec.algorithm = algorithm;
    spec.stop = {.steps = 1};
    return spec;
}
}  // namespace

class TestRunTopology : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void linksAndBytes_areThoseOfTheRun_data() {
        QTest::addColumn<RunSpec>("spec");
        const auto row = [](const char* term, const RunSpec& spec) { QTest::newRow(term) << spec; };
        row("no communication", specOf(SingleAlgorithm{}, 1));
        row("Ring all-reduce", specOf(AllReduceAlgorithm{}, 4));
        row("Halving-doubling", specOf(AllReduceAlgorithm{.collective = Collective::HalvingDoubling}, 6));
        RunSpec compressed = specOf(AllReduceAlgorithm{}, 4);
        compressed.compression = Fp16Compression{};
        row("Reduce-scatter", compressed);
        row("2 parameter servers", specOf(ParameterServerAlgorithm{.servers = 2}, 3));
        row("Gossip on a line", specOf(GossipAlgorithm{.graph = GraphKind::Line}, 4));
        row("MapReduce on a star", specOf(MapReduceAlgorithm{.reduce = ReduceShape::Star}, 4));
        row("MapReduce on a tree", specOf(MapReduceAlgorithm{.reduce = ReduceShape::Tree}, 5));
        row("Pipeline parallelism", specOf(PipelineAlgorithm{}, 3));
        row("3 stages",
            specOf(
                PipelineAlgorithm{
                    {.schedule = ScheduleChoice::Hand,
                     .order = "F0.0 F0.1 BW0.1 BW0.0 / F0.0 F0.1 BW0.1 BW0.0 / F0.0 F0.1 BW0.1 BW0.0",
                     .microBatches = 1}},
                3));
        row("Tensor parallelism", specOf(TensorAlgorithm{}, 4));
        // Split by layers, so that each stage has a pair of sharded layers and needs its tensor all-reduce.
        row("3 replicas × 2 stages × 2 tensor ranks",
            specOf(HybridAlgorithm{3, 2, 2, {.cut = CutBy::Layers}}, 12));
    }
    void linksAndBytes_areThoseOfTheRun() {
        QFETCH(RunSpec, spec);
        const Report report = train(spec).report;
        QCOMPARE(report.error, std::string());
        std::vector<DirectedLink> used;
        std::vector<std::int64_t> sent(static_cast<std::size_t>(spec.workers + traitsOf(spec).servers));
        for (const LinkReport& link : report.links) {
            used.emplace_back(link.from, link.to);
            sent[link.from.index()] += link.traffic.payloadBytes;
        }
        std::sort(used.begin(), used.end());
        const RunTopology topology = topologyOf(spec, used.size());
        QVERIFY2(topology.description.find(QTest::currentDataTag()) != std::string::npos,
                 topology.description.c_str());
        QVERIFY(topology.links == used);
        QCOMPARE(predict(spec).sentPerStep, sent);
        spec.cluster.link.sharing = LinkSharing::Fifo;
        QCOMPARE(communicationFormula(spec).empty(), used.empty());
        if (!used.empty()) QVERIFY(topologyOf(spec, used.size() - 1).links.empty());
    }

    void serving_connectsTheDispatcherAndHasNoFormula() {
        RunSpec spec;
        spec.task = Task::Serve;
        spec.workers = 2;
        spec.serving = PipelineServing{};
        const std::vector<DirectedLink> ring{{Rank{0}, Rank{1}}, {Rank{1}, Rank{2}}, {Rank{2}, Rank{0}}};
        QVERIFY(topologyOf(spec, 3).links == ring);
        QVERIFY(topologyOf(spec).description.find("2 stages") != std::string::npos);
        QCOMPARE(communicationFormula(spec), std::string());
    }
};

RONDO_TEST(TestRunTopology)

}  // namespace tst_run_topology

#include "tst_run_topology.moc"
