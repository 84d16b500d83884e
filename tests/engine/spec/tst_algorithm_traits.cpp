// What each algorithm declares, and that the settings rules follow from it.
#include <QTest>
#include <set>

#include "engine/settings/validate.h"
#include "tests/support/test_main.h"

namespace tst_algorithm_traits {

using namespace rondo;

/// A run that is valid with this algorithm.
RunSpec runWith(const AlgorithmSpec& algorithm) {
    RunSpec spec;
    spec.algorithm = algorithm;
    spec.runOn = RunOn::Virtual;
    spec.model = MlpModel{{16, 16, 16, 16}};
    spec.stop.steps = 10;
    if (traitsOf(spec).layout == RankLayout::Alone) spec.workers = 1;
    if (traitsOf(spec).represented) {
        spec.runOn = RunOn::Virtual;
        spec.model = GptModel{};
        spec.weights.modelled = true;
        spec.optimizer = AdamOptimizer{};
    }
    return spec;
}

std::vector<AlgorithmSpec> everyAlgorithm() {
    return {SingleAlgorithm{},
            AllReduceAlgorithm{},
            ParameterServerAlgorithm{},
            ParameterServerAlgorithm{.servers = 2},
            ParameterServerAlgorithm{.backup = 1},
            ParameterServerAlgorithm{.mode = ServerMode::Async},
            ParameterServerAlgorithm{.mode = ServerMode::Stale},
            GossipAlgorithm{},
            MapReduceAlgorithm{},
            PipelineAlgorithm{},
            TensorAlgorithm{},
            HybridAlgorithm{.data = 1, .stages = {}},
            FederatedAlgorithm{},
            LargeBatchAlgorithm{},
            ZeroAlgorithm{},
            LocalSgdAlgorithm{},
            LargeModelAlgorithm{}};
}

class TestAlgorithmTraits : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyKind_hasItsOwnTitle_andAMeshOfAllWorkers() {
        std::set<std::string_view> titles;
        for (const AlgorithmSpec& algorithm : everyAlgorithm()) {
            const RunSpec spec = runWith(algorithm);
            const AlgorithmTraits traits = traitsOf(spec);
            titles.insert(traits.title);
            QCOMPARE(traits.mesh.data * traits.mesh.pipeline * traits.mesh.tensor, spec.workers);
            QCOMPARE(traits.hasClients(), clientsOf(spec) != nullptr);
            QCOMPARE(traits.shardsLayers, stagesOf(spec) != nullptr);
            QCOMPARE(traits.servers > 0, !traits.serverMessage.empty());
            // Local SGD has an all-reduce, but not of the gradients.
            QCOMPARE(traits.exchange.empty(), traits.collective.has_value() && traits.replicasAgree);
        }
        QCOMPARE(titles.size(), std::variant_size_v<AlgorithmSpec>);
    }

    void serving_ignoresTheAlgorithm() {
        for (const AlgorithmSpec& algorithm : everyAlgorithm()) {
            RunSpec spec = runWith(algorithm);
            spec.task = Task::Serve;
            const AlgorithmTraits traits = traitsOf(spec);
            QVERIFY(!traits.trains && !traits.shardsModel() && !traits.collective &&
                    !traits.hasStepBoundary());
            QVERIFY(traits.layout == RankLayout::Dispatcher && traits.defences == DefenceSupport::None);
            QVERIFY(!clientsOf(spec) && !stagesOf(spec));
            QCOMPARE(traits.servers, 1);
        }
    }

    void stepBoundary_needsRanksThatFinishEveryStepTogether() {
        const auto has = [](const AlgorithmSpec& algorithm) { return traitsOf(algorithm).hasStepBoundary(); };
        QVERIFY(has(AllReduceAlgorithm{}) && has(GossipAlgorithm{}) && has(PipelineAlgorithm{}));
        QVERIFY(has(ParameterServerAlgorithm{.mode = ServerMode::Stale}));
        QVERIFY(!has(ParameterServerAlgorithm{.mode = ServerMode::Async}));
        QVERIFY(!has(ParameterServerAlgorithm{.backup = 1}));
        PipelineAlgorithm pipeDream;
        pipeDream.stages.schedule = ScheduleChoice::PipeDream;
        QVERIFY(!has(pipeDream));
    }

    void settings_areAcceptedExactlyWithTheCapability() {
        for (const AlgorithmSpec& algorithm : everyAlgorithm()) {
            const RunSpec base = runWith(algorithm);
            const AlgorithmTraits traits = traitsOf(base);
            const auto accepts = [&](auto RunSpec::*setting, auto value) {
                RunSpec spec = base;
                spec.*setting = std::move(value);
                return validate(spec).empty();
            };
            QVERIFY(validate(base).empty());
            QCOMPARE(accepts(&RunSpec::compression, TopKCompression{}),
                     traits.compression != CompressionSupport::None);
            QCOMPARE(accepts(&RunSpec::compression, PowerSgdCompression{}),
                     traits.compression == CompressionSupport::Any);
            QCOMPARE(accepts(&RunSpec::defence, MedianDefence{}), traits.defences != DefenceSupport::None);
            QCOMPARE(accepts(&RunSpec::defence, KrumDefence{}), traits.defences == DefenceSupport::Any);
            QCOMPARE(accepts(&RunSpec::privacy, SecureAggregationSpec{}), traits.privacy);
            QCOMPARE(accepts(&RunSpec::privacy, DifferentialPrivacySpec{}), traits.privacy);
            QVERIFY(validate(base, FaultSpec{}, "fault").empty());
            QVERIFY(savingProblems(base).empty());
        }
    }
};

RONDO_TEST(TestAlgorithmTraits)

}  // namespace tst_algorithm_traits

#include "tst_algorithm_traits.moc"
