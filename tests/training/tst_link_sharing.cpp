// cluster.link.sharing: the default, its formulas, and what a slow link does under each kind.
#include <QTest>

#include "engine/account/step_formula.h"
#include "engine/algorithms/doubts.h"
#include "engine/base/random.h"
#include "engine/comm/cluster_links.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/step_cost.h"
#include "engine/spec/link_sharing.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_link_sharing {

using namespace rondo;
using namespace rondo::test;

RunSpec shapeOnlyRun(const AlgorithmSpec& algorithm, std::int64_t workers = 4) {
    RunSpec spec = smallSpec(RunOn::Virtual, workers, 16);
    spec.algorithm = algorithm;
    spec.model = MlpModel{.hidden = std::vector<std::int64_t>(7, 120)};
    spec.weights.modelled = true;
    spec.cluster.deviceGflops = 1;
    spec.stop = {.steps = 6};
    spec.evaluateEvery = 0;
    return spec;
}

RunSpec withSharing(RunSpec spec, LinkSharing sharing) {
    spec.cluster.link.sharing = sharing;
    return spec;
}

double secondsOfRun(const RunSpec& spec) {
    return train(resolveRun(spec).spec()).report.seconds;
}

RunSpec drawSynchronousRun(Random& random) {
    const AlgorithmSpec algorithms[]{AllReduceAlgorithm{},
                                     AllReduceAlgorithm{.collective = Collective::Tree},
                                     AllReduceAlgorithm{.collective = Collective::HalvingDoubling},
                                     AllReduceAlgorithm{.collective = Collective::Naive},
                                     ParameterServerAlgorithm{},
                                     ParameterServerAlgorithm{.servers = 2},
                                     GossipAlgorithm{},
                                     GossipAlgorithm{.graph = GraphKind::Star},
                                     MapReduceAlgorithm{},
                                     ZeroAlgorithm{},
                                     LocalSgdAlgorithm{.period = 2},
                                     TensorAlgorithm{},
                                     AllReduceAlgorithm{.collective = Collective::Auto},
                                     pipeline(ScheduleChoice::OneFOneB)};
    const AlgorithmSpec& algorithm = algorithms[random.below(std::size(algorithms))];
    RunSpec spec = shapeOnlyRun(algorithm, 2 + static_cast<std::int64_t>(random.below(5)));
    spec.cluster.deviceGflops = std::pow(10, random.uniform(-1, 2));
    spec.cluster.link.gbitPerS = std::pow(10, random.uniform(-2, 1));
    return spec;
}

/// Any strategy, on the switch, on racks or in sites, and with links that may differ.
RunSpec drawRunOnAnyNetwork(Random& random) {
    RunSpec spec = drawSynchronousRun(random);
    if (const auto kind = random.below(6); kind == 0) {
        spec.algorithm = FederatedAlgorithm{.clients = kAllTen};
        spec.weights.modelled = false;
        spec.model = MlpModel{{8}};
        spec.stop = {.rounds = 2};
    } else if (kind == 1) {
        spec.algorithm = hybridOf(2, 2, 1, ScheduleChoice::OneFOneB);
        spec.workers = 4;
    }
    ClusterSpec& cluster = spec.cluster;
    const auto rate = [&] {
        return cluster.link.gbitPerS * (random.below(2) == 0 ? 1 : random.uniform(0.1, 2));
    };
    cluster.overrides = {{.worker = 1, .gbitPerS = rate()}};
    cluster.serverLink.gbitPerS = rate();
    if (const auto kind = random.below(3); kind == 0)
        cluster.groups = {.size = 2, .gbitPerS = rate()};
    else if (kind == 1)
        cluster.sites = {{.name = "a", .workers = {0, 2}, .gbitPerS = rate(), .downGbitPerS = rate()},
                         {.name = "b", .workers = {1}, .gbitPerS = rate()}};
    return spec;
}

std::vector<double*> bandwidthsIn(ClusterSpec& cluster) {
    std::vector<double*> all{&cluster.link.gbitPerS, &cluster.groups.gbitPerS};
    for (std::optional<double>* own : {&cluster.overrides[0].gbitPerS, &cluster.serverLink.gbitPerS})
        if (*own) all.push_back(&**own);
    for (SiteSpec& site : cluster.sites)
        all.push_back(site.downGbitPerS ? &*site.downGbitPerS : &site.gbitPerS);
    return all;
}

class TestLinkSharing final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void default_isAcceptedEverywhere_withoutANotice_data() {
        QTest::addColumn<QString>("settings");
        const QString simulated = R"("run_on": "simulated", )";
        QTest::newRow("threads") << R"("run_on": "threads")";
        QTest::newRow("auto") << R"("run_on": "threads", "cluster": {"link": {"sharing": "auto"}})";
        QTest::newRow("serving") << simulated + R"("task": "serve", "requests": {"count": 20})";
        QTest::newRow("fixed delay") << simulated + R"("cluster": {"times": {"message_ms": 1}})";
        QTest::newRow("buffer") << simulated + R"("algorithm": {"kind": "federated", "buffer": 2})";
    }
    void default_isAcceptedEverywhere_withoutANotice() {
        QFETCH(QString, settings);
        const QString text =
            R"({"stop": {"steps": 2}, "data": {"kind": "digits", "train": 400}, )" + settings + "}";
        const auto spec = parseRunSpec(text.toStdString());
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        QCOMPARE(spec->cluster.link.sharing, LinkSharing::Fair);
        for (const std::string& notice : train(*spec).report.notices)
            QVERIFY2(notice.find("shar") == std::string::npos, notice.c_str());
    }

    void shapedClass_saysThatItCannotShareAnUplink() {
        RunSpec spec = smallSpec(RunOn::Lab, 4, 8);
        spec.cluster.shaped = true;
        spec.cluster.groups.size = 2;
        QVERIFY(validate(spec).empty());
        const Problems doubts = doubtsAbout(spec, resolveRun(spec).model());
        QCOMPARE(doubts.size(), std::size_t{1});
        QVERIFY(doubts[0].what.find("cannot share an uplink") != std::string::npos);
        QCOMPARE(shapedClusterOf(spec).link.sharing, LinkSharing::Fifo);
    }

    void federatedServer_sendsEveryModelOverItsLink_underBothKinds() {
        RunSpec spec = clientsSpec(FederatedAlgorithm{.clients = kAllTen}, RunOn::Virtual);
        spec.cluster.link.gbitPerS = 0.02;
        spec.cluster.deviceGflops = 1e6;
        // With fifo, the first updates return while the last models still leave.
        for (const auto& [sharing, models] : {std::pair(LinkSharing::Fair, 20), {LinkSharing::Fifo, 11}}) {
            const Report report = train(withSharing(spec, sharing)).report;
            compareClosely(report.seconds / 6, models * 32.0 * static_cast<double>(report.parameters) / 20e6,
                           0.01, "a round");
        }
    }

    void slowLinkOfAnAsynchronousWorker_slowsOnlyThatWorker() {
        RunSpec spec =
            shapeOnlyRun(ParameterServerAlgorithm{.mode = ServerMode::Async, .sharedBudget = true});
        spec.stop.steps = 200;
        const double equal = secondsOfRun(spec);
        spec.cluster.overrides = {{.worker = 2, .gbitPerS = 0.01}};
        QVERIFY(secondsOfRun(spec) < 1.5 * equal);
        QVERIFY(secondsOfRun(withSharing(spec, LinkSharing::Fifo)) > 10 * equal);
    }

    /// A medium that limits nothing forces the same ring through the shared links.
    void ringThatSharesNoLink_takesAsLongAsWithSharing() {
        for (const std::int64_t rackSize : {0, 1, 2, 3}) {
            RunSpec spec = shapeOnlyRun(AllReduceAlgorithm{}, 7);
            spec.cluster.groups.size = rackSize;
            spec.cluster.overrides = {{.worker = 2, .speed = 0.5}, {.worker = 4, .gbitPerS = 0.3}};
            spec.faults = {
                {.kind = FaultKind::DegradeLink, .worker = 5, .peer = 6, .atStep = 2, .factor = 9}};
            RunSpec shared = spec;
            shared.cluster.mediumGbitPerS = 1e6;
            QVERIFY(sharesNoLink(spec) && !sharesNoLink(shared));
            compareClosely(secondsOfRun(spec), secondsOfRun(shared), 1e-9, "seconds");
        }
    }

    void automaticCollective_onRacks_isNearlyTheFastest() {
        for (const auto& [workers, rackSize] : {std::pair(8, 4), {8, 2}, {12, 3}, {16, 4}})
            for (const double gbitPerS : {0.01, 0.1, 1.0}) {
                RunSpec spec = shapeOnlyRun({}, workers);
                spec.cluster.deviceGflops = 1e4;
                spec.cluster.groups = {.size = rackSize, .gbitPerS = gbitPerS};
                const auto secondsWith = [&](Collective collective) {
                    spec.algorithm = AllReduceAlgorithm{.collective = collective};
                    return secondsOfRun(spec);
                };
                const double fastest = std::min({secondsWith(Collective::Ring), secondsWith(Collective::Tree),
                                                 secondsWith(Collective::HalvingDoubling),
                                                 secondsWith(Collective::Hierarchical)});
                QVERIFY2(secondsWith(Collective::Auto) < 1.1 * fastest, toText(spec).c_str());
            }
    }

    void closedForms_thatAllowForSharing_giveTheSimulatedCommunication() {
        Random random(static_cast<std::uint64_t>(chosenSeed().value_or(2)));
        int compared = 0;
        for (int trial = 0; trial < (exhaustive() ? 600 : 100); ++trial) {
            RunSpec spec = drawSynchronousRun(random);
            spec.cluster.times = {.forwardMs = 0};
            if (traitsOf(spec).shardsModel() || !closedFormsAllowForSharing(spec)) continue;
            // Unless the closed form is off by as much with fifo.
            const auto errorWith = [&](LinkSharing sharing) {
                const RunSpec run = withSharing(spec, sharing);
                return std::abs(6 * predict(run).collectiveSeconds.value_or(0) / secondsOfRun(run) - 1);
            };
            const double fair = errorWith(LinkSharing::Fair);
            const bool hasOwnFormula = serversOf(spec) > 0;
            QVERIFY2(fair < 0.01 + (hasOwnFormula ? 0 : errorWith(LinkSharing::Fifo)), toText(spec).c_str());
            ++compared;
        }
        QVERIFY(compared > 30);
    }

    void stepFormula_staysWhereItIsWithinOnePercent() {
        const auto equationOf = [](const RunSpec& spec) {
            const ResolvedRun run = resolveRun(spec);
            return QString::fromStdString(stepFormulaOf(run, predict(run)).value_or(StepFormula()).equation);
        };
        RunSpec server = shapeOnlyRun(ParameterServerAlgorithm{});
        QVERIFY(equationOf(server).contains("2α + 2NS/β"));
        server.cluster.overrides = {{.worker = 1, .gbitPerS = 1.001}};
        QVERIFY(equationOf(server).contains("2α + 2NS/β"));
        server.cluster.serverLink.gbitPerS = 10;
        QCOMPARE(equationOf(server), QString());
        QVERIFY(equationOf(shapeOnlyRun(AllReduceAlgorithm{})).contains("2(N−1)"));
        const RunSpec tree = shapeOnlyRun(AllReduceAlgorithm{.collective = Collective::Tree}, 8);
        QCOMPARE(equationOf(tree), QString());
        QVERIFY(equationOf(withSharing(tree, LinkSharing::Fifo)).contains("log₂N"));
    }

    void changingAnyBandwidthByATenthOfAPercent_changesTheTimeByUnderOnePercent() {
        Random random(static_cast<std::uint64_t>(chosenSeed().value_or(3)));
        for (int trial = 0; trial < (exhaustive() ? 1000 : 60); ++trial) {
            RunSpec spec = drawRunOnAnyNetwork(random);
            const double before = secondsOfRun(spec);
            for (double* bandwidth : bandwidthsIn(spec.cluster)) {
                const double given =
                    std::exchange(*bandwidth, *bandwidth * (random.below(2) == 0 ? 1.001 : 0.999));
                const double change = secondsOfRun(spec) / before - 1;
                QVERIFY2(std::abs(change) < 0.01,
                         qPrintable(QString("%1: %2").arg(change).arg(toText(spec).c_str())));
                *bandwidth = given;
            }
        }
    }

    void slowingALinkOrADevice_neverSpeedsUpASynchronousRun() {
        Random random(static_cast<std::uint64_t>(chosenSeed().value_or(1)));
        for (int trial = 0; trial < (exhaustive() ? 1500 : 100); ++trial) {
            const RunSpec equal = drawSynchronousRun(random);
            RunSpec slowed = equal;
            WorkerOverride& own = slowed.cluster.overrides.emplace_back();
            own.worker = static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(equal.workers)));
            const double fraction = std::pow(10, -std::pow(random.uniform(), 2));
            const bool slowsLink = random.below(2) == 0;
            if (slowsLink)
                own.gbitPerS = fraction * equal.cluster.link.gbitPerS;
            else
                own.speed = fraction;
            for (const LinkSharing sharing : {LinkSharing::Fifo, LinkSharing::Fair}) {
                const double gain =
                    secondsOfRun(withSharing(equal, sharing)) / secondsOfRun(withSharing(slowed, sharing)) -
                    1;
                QVERIFY2(gain <= 0.02, qPrintable(QString("%1% faster: %2")
                                                      .arg(100 * gain)
                                                      .arg(toText(withSharing(slowed, sharing)).c_str())));
            }
        }
    }
};

RONDO_TEST(TestLinkSharing)

}  // namespace tst_link_sharing

#include "tst_link_sharing.moc"
