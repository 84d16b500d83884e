// Sites, against times worked out by hand or measured on real TCP, and what must hold on any sites.
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/comm/control/world_settings.h"
#include "engine/estimate/predict.h"
#include "engine/results/speed_remedies.h"
#include "engine/spec/link_sharing.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/random_runs.h"
#include "tests/support/test_main.h"

namespace tst_sites {

using namespace rondo;
using namespace rondo::test;

constexpr std::int64_t kModelBytes = std::int64_t{7850} * 4;
/// The seconds in which the model crosses a link of 1 Mbit/s.
constexpr double kTransfer = kModelBytes * 8 / 1e6;

const QString kServer = " algorithm.kind=parameter_server",
              kFedAvg = R"( algorithm={"kind":"federated","clients":8,"fraction":1} stop={"rounds":4})",
              kDealt = " cluster.sites.0.workers=[0,2] cluster.sites.1.workers=[1,3]",
              kHierarchical = " algorithm.collective=hierarchical";

/// Two pairs of workers behind uplinks of 1 Mbit/s. Their own links and their computation take no time.
Result<ResolvedRun> settingsWith(const QString& changes) {
    auto settings =
        boost::json::parse(R"({"run_on": "simulated", "workers": 4, "batch": 8, "evaluate_every": 0,
        "data": {"kind": "digits", "train": 240, "test": 10}, "model": {"kind": "logistic"}, "stop": {"steps": 4},
        "cluster": {"device_gflops": 10000, "link": {"latency_us": 0, "gbit_per_s": 100}, "sites": [
            {"name": "north", "workers": [0, 1], "gbit_per_s": 0.001},
            {"name": "south", "workers": [2, 3], "gbit_per_s": 0.001}]}})");
    for (const QString& change : changes.split(' ', Qt::SkipEmptyParts))
        settings = valueOrThrow(withAssignment(settings, change.toStdString()));
    return resolvedRunFrom(settings);
}

RunSpec specWith(const QString& changes) {
    return valueOrThrow(settingsWith(changes)).spec();
}

double stepSeconds(const Report& report) {
    return report.seconds / static_cast<double>(report.steps);
}

constexpr int kStrategies = RandomRuns::kAlgorithms + 7;

/// The strategies of RandomRuns, and those that it does not draw.
RunSpec drawRun(RandomRuns& random, int strategy) {
    const int other = strategy - RandomRuns::kAlgorithms;
    RunSpec spec = random.run(other < 0 ? strategy : 0);
    if (other == 0) spec.algorithm = ZeroAlgorithm{.stage = random.oneOf({1, 2, 3})};
    if (other == 1) spec.algorithm = LocalSgdAlgorithm{.period = 2};
    if (other == 2)
        spec.algorithm =
            ParameterServerAlgorithm{.mode = random.oneOf({ServerMode::Async, ServerMode::Stale})};
    if (other < 3) return spec;
    spec.algorithm = FederatedAlgorithm{
        .clients = {.clients = random.oneOf({5, 12, 70}), .fraction = random.oneOf({0.5, 1.0})}};
    spec.cluster.clientsOnWorkers = other == 3;
    if (other == 6) std::get<FederatedAlgorithm>(spec.algorithm).siteRounds = random.oneOf({1, 2, 3});
    if (other == 4) spec.cluster.devices = {{}, {DeviceKind::Laptop}};
    return spec;
}

/// Uplinks and members are drawn independently, so sites may be empty, unequal or interleaved.
void drawSites(RandomRuns& random, RunSpec& spec) {
    ClusterSpec& cluster = spec.cluster;
    cluster.groups = {};
    cluster.sites.resize(static_cast<std::size_t>(1 + random.below(4)));
    for (int number = 0; SiteSpec & site : cluster.sites) {
        site = {.name = "site " + std::to_string(number++), .gbitPerS = random.logUniform(1e-4, 0.1)};
        if (random.chance(0.5)) site.latencyUs = random.logUniform(1, 20'000);
        if (random.chance(0.3)) site.mediumGbitPerS = random.logUniform(1e-4, 0.1);
    }
    for (std::int64_t worker = 0; worker < spec.workers + 1; ++worker)
        if (const std::int64_t site = random.below(std::ssize(cluster.sites) + 1); site > 0)
            cluster.sites[static_cast<std::size_t>(site - 1)].workers.push_back(worker);
    if (random.chance(0.5)) cluster.serverSite = cluster.sites.back().name;
    if (random.chance(0.3))
        cluster.overrides = {{.worker = random.below(spec.workers), .gbitPerS = random.logUniform(1e-4, 1)}};
}

/// What the links of a report put on one site, worked out from the settings alone.
struct SiteBytes {
    std::int64_t sent = 0, received = 0, onMedium = 0;

    SiteBytes(const Report& report, const SiteSpec& site) {
        const RunSpec& spec = report.spec;
        const std::int64_t firstServer = clientsOf(spec) ? clientsOf(spec)->clients : spec.workers;
        const auto isInside = [&](Rank rank) {
            if (clientsOf(spec) && rank.value > firstServer)
                return spec.cluster.sites.at(static_cast<std::size_t>(rank.value - firstServer - 1)).name ==
                       site.name;
            if (rank.value >= firstServer) return spec.cluster.serverSite == site.name;
            return std::ranges::count(site.workers, rank.value % spec.workers) > 0;
        };
        for (const LinkReport& link : report.links) {
            const bool from = isInside(link.from), to = isInside(link.to);
            if (from && !to) sent += link.traffic.payloadBytes;
            if (to && !from) received += link.traffic.payloadBytes;
            if (from || to) onMedium += link.traffic.payloadBytes;
        }
    }
};

class TestSites : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void step_takesWhatItsBusiestLinkNeeds_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<double>("transfers");
        QTest::newRow("a ring leaves each site once") << "" << 1.5;
        QTest::newRow("dealt in turn, it leaves each twice") << kDealt << 3.0;
        QTest::newRow("the slower uplink decides") << "cluster.sites.1.gbit_per_s=0.0005" << 3.0;
        QTest::newRow("one site and the switch") << "cluster.sites.1.workers=[]" << 1.5;
        QTest::newRow("a medium carries three of the ring's links")
            << "cluster.sites.0.medium_gbit_per_s=0.001" << 4.5;
        QTest::newRow("hierarchical") << kHierarchical << 1.0;
        QTest::newRow("hierarchical, dealt in turn") << kHierarchical + kDealt << 1.0;
        QTest::newRow("auto finds the hierarchy") << "algorithm.collective=auto" + kDealt << 1.0;
        QTest::newRow("a server on the switch") << kServer << 4.0;
        QTest::newRow("three workers outside the server's site")
            << kServer + " cluster.server_site=south cluster.sites.1.workers=[3]" << 6.0;
        QTest::newRow("a server link does not move the server")
            << kServer +
                   " cluster.server_site=south cluster.sites.1.workers=[] cluster.server_link.gbit_per_s=50"
            << 8.0;
        QTest::newRow("four clients behind each uplink") << kFedAvg << 8.0;
        QTest::newRow("many clients, of which a quarter are in one site")
            << kFedAvg +
                   " algorithm.clients=120 batch=2 cluster.sites.0.workers=[] cluster.sites.1.workers=[3]"
            << 60.0;
        QTest::newRow("a client copies its worker's link")
            << kFedAvg + R"( cluster.sites=[] cluster.overrides=[{"worker":1,"gbit_per_s":0.001}])" << 2.0;
        QTest::newRow("devices gain the sites")
            << kFedAvg + R"( cluster.sites.0.gbit_per_s=0.00001)"
                         R"( cluster.devices=[{"kind":"laptop","down_mbit_per_s":1e6}])"
            << 800.0;
        QTest::newRow("hosted clients stay in their site")
            << kFedAvg +
                   " cluster.clients_on_workers=true cluster.sites.0.workers=[0] cluster.sites.1.workers=[]"
            << 4.0;
    }
    void step_takesWhatItsBusiestLinkNeeds() {
        QFETCH(const QString, changes);
        QFETCH(const double, transfers);
        const RunSpec spec = specWith(changes);
        const Report report = train(spec).report;
        compareClosely(stepSeconds(report), transfers * kTransfer, 0.01, "a step");
        compareClosely(predict(spec).seconds.value_or(0), report.seconds, 0.01, "the prediction");
    }

    /// The seconds were measured between network namespaces whose links tc limited.
    void step_isThatOfRealTcp_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<double>("seconds");
        QTest::newRow("neighbours together") << "" << 0.60;
        QTest::newRow("dealt in turn")
            << " cluster.sites.0.workers=[0,3] cluster.sites.1.workers=[1,4] cluster.sites.2.workers=[2,5]"
            << 1.19;
        QTest::newRow("a server on the switch") << kServer << 1.31;
        QTest::newRow("a server in the slowest site") << kServer + " cluster.server_site=south" << 2.60;
    }
    void step_isThatOfRealTcp() {
        QFETCH(const QString, changes);
        QFETCH(const double, seconds);
        const QString measured =
            R"(workers=6 batch=16 model={"kind":"mlp","hidden":[64]} cluster={"link":{"gbit_per_s":0.05},)"
            R"("sites":[{"name":"north","workers":[0,1],"gbit_per_s":0.02},)"
            R"({"name":"east","workers":[2,3],"gbit_per_s":0.01},)"
            R"({"name":"south","workers":[4,5],"gbit_per_s":0.005}]})";
        compareClosely(stepSeconds(train(specWith(measured + changes)).report), seconds, 0.13, "a step");
    }

    void message_hasTheHighestLatencyOnItsPath() {
        const QString fast =
            " cluster.sites.0.gbit_per_s=100 cluster.sites.1.gbit_per_s=100 cluster.link.latency_us=10000"
            R"( data={"kind":"moons","train":240})";  // its model fits into the first window of slow start
        for (const QString& strategy : {kServer, kFedAvg}) {
            const auto seconds = [&](const char* more) {
                return stepSeconds(train(specWith(strategy + fast + more)).report);
            };
            compareClosely(seconds(""), 0.02, 0.01, "the link's latency");
            compareClosely(seconds(" cluster.sites.1.latency_us=50000"), 0.1, 0.01, "the site's latency");
            compareClosely(
                seconds(
                    " cluster.sites.1.latency_us=50000 cluster.server_site=south cluster.sites.0.workers=[]"
                    " cluster.sites.1.workers=[0,1,2,3]"),
                0.02, 0.01, "within a site");
        }
    }

    void badSites_areRefused_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<QString>("where");
        QTest::addColumn<QString>("what");
        QTest::newRow("fifo") << "cluster.link.sharing=fifo"
                              << "cluster.link.sharing"
                              << "use fair";
        QTest::newRow("racks") << "cluster.groups.size=2"
                               << "cluster.groups.size"
                               << "racks cannot be combined";
        QTest::newRow("two sites") << "cluster.sites.1.workers=[1,2]"
                                   << "cluster.sites.1.workers"
                                   << "worker 1 is already in the site north";
        QTest::newRow("an unknown site") << "cluster.server_site=west"
                                         << "cluster.server_site"
                                         << "north and south";
        QTest::newRow("no sites") << "cluster.sites=[] cluster.server_site=west"
                                  << "cluster.server_site"
                                  << "no site is called west";
        QTest::newRow("the same name") << "cluster.sites.1.name=north"
                                       << "cluster.sites.1.name"
                                       << "already called";
        QTest::newRow("no name") << R"(cluster.sites.1.name="")"
                                 << "cluster.sites.1.name"
                                 << "needs a name";
        QTest::newRow("an escape sequence") << R"(cluster.overrides=[{"worker":1,"name":"\u001bc"}])"
                                            << "cluster.overrides.0.name"
                                            << "control characters";
        QTest::newRow("a long name") << "cluster.sites.0.name=" + QString(61, u'é') << "cluster.sites.0.name"
                                     << "61 characters";
        QTest::newRow("unequal sites") << kHierarchical + " cluster.sites.0.workers=[0]"
                                       << "algorithm.collective"
                                       << "south has 2 workers, but north has 1";
        QTest::newRow("shaping") << "run_on=class cluster.shaped=true"
                                 << "cluster.shaped"
                                 << "between the machines of a class";
        QTest::newRow("a buffer") << kFedAvg + " algorithm.buffer=2"
                                  << "algorithm.buffer"
                                  << "rounds overlap";
        QTest::newRow("late updates")
            << kFedAvg + " algorithm.deadline_seconds=1 algorithm.late_updates=accept"
            << "algorithm.late_updates"
            << "rounds overlap";
    }
    void badSites_areRefused() {
        QFETCH(const QString, changes);
        QFETCH(const QString, where);
        QFETCH(const QString, what);
        const auto run = settingsWith(changes);
        QVERIFY(!run);
        QCOMPARE(run.problems().size(), 1U);
        QCOMPARE(QString::fromStdString(run.problems().front().where), where);
        QVERIFY2(QString::fromStdString(run.problems().front().what).contains(what),
                 run.problems().front().what.c_str());
    }

    void notices_sayWhatIsIgnored_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<QString>("notice");
        QTest::newRow("nothing") << ""
                                 << "";
        QTest::newRow("a missing member") << "workers=3"
                                          << "Worker 3 of south is ignored";
        QTest::newRow("threads") << "run_on=threads cluster.device_gflops=50 cluster.link={}"
                                 << "sites have no effect with run_on threads";
        QTest::newRow("threads, with fair written")
            << R"(run_on=threads cluster.device_gflops=50 cluster.link={"sharing":"fair"})"
            << "sites have no effect";
        QTest::newRow("fixed message times") << "cluster.link={} cluster.times.message_ms=1"
                                             << "sites have no effect while";
        QTest::newRow("clients") << kFedAvg << "";
    }
    void notices_sayWhatIsIgnored() {
        QFETCH(const QString, changes);
        QFETCH(const QString, notice);
        const Report report = train(specWith(changes)).report;
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.notices.size(), notice.isEmpty() ? 0U : 1U);
        for (const std::string& text : report.notices)
            QVERIFY2(QString::fromStdString(text).contains(notice), text.c_str());
    }

    void serving_keepsTheSitesWithoutEffect() {
        const RunSpec spec = specWith("task=serve");
        QCOMPARE(spec.cluster.sites.size(), 2U);
        QCOMPARE(predict(spec).seconds, predict(specWith("task=serve cluster.sites=[]")).seconds);
    }

    void verdict_namesTheCause_data() {
        QTest::addColumn<QString>("changes");
        QTest::addColumn<QString>("cause");
        QTest::addColumn<QString>("repair");
        const QString slowSouth = " cluster.sites.1.gbit_per_s=0.00025",
                      fastSouth = " cluster.sites.1.gbit_per_s=1000";
        QTest::newRow("one uplink") << slowSouth << "The 250 kbit/s uplink of south is" << fastSouth;
        QTest::newRow("two uplinks") << ""
                                     << "uplink of north and the 1 Mbit/s uplink of south"
                                     << fastSouth + " cluster.sites.0.gbit_per_s=1000";
        QTest::newRow("a medium") << "cluster.sites.0.medium_gbit_per_s=0.0005"
                                  << "shared medium of north"
                                  << " cluster.sites.0.medium_gbit_per_s=1000";
        QTest::newRow("the faster uplink has the server")
            << kServer +
                   " cluster.server_site=north cluster.sites.0.workers=[] cluster.sites.1.workers=[3] "
                   "cluster.sites.1.gbit_per_s=0.0009"
            << "uplink of north"
            << " cluster.sites.0.gbit_per_s=1000";
        QTest::newRow("one uplink costs less than the latency, and both cost more")
            << kServer +
                   " cluster.sites.0.gbit_per_s=0.0001 cluster.sites.1.gbit_per_s=0.00005 "
                   "cluster.link.latency_us=3000000"
            << "uplink of south is" << fastSouth;
        QTest::newRow("clients") << kFedAvg + slowSouth << "uplink of south" << fastSouth;
        const QString laptop =
            R"( cluster.sites=[] cluster.device_gflops=1 cluster.overrides=[{"worker":3,"name":"laptop","speed":0.1}])";
        QTest::newRow("a named machine") << laptop << "laptop is a straggler"
                                         << " cluster.overrides.0.speed=1";
        QTest::newRow("a named client")
            << kFedAvg + " algorithm.clients=4" + laptop << "laptop is a straggler"
            << " cluster.overrides.0.speed=1";
    }
    void verdict_namesTheCause() {
        QFETCH(const QString, changes);
        QFETCH(const QString, cause);
        QFETCH(const QString, repair);
        const Report report = train(specWith(changes)).report;
        QVERIFY2(QString::fromStdString(report.bottleneck.cause).contains(cause),
                 report.bottleneck.cause.c_str());
        const double saved = 1 - train(specWith(changes + repair)).report.seconds / report.seconds;
        compareClosely(report.bottleneck.fraction, saved, 0.05, "the cost");
    }

    void remedy_renumbersTheMachines() {
        const ResolvedRun run = valueOrThrow(
            settingsWith(kDealt + R"( cluster.overrides=[{"worker":2,"name":"laptop","speed":0.5}])"));
        const auto remedies = speedRemedies(run);
        const auto remedy = std::ranges::find(remedies, "Renumber the machines by site", &RunRemedy::title);
        QVERIFY(remedy != remedies.end());
        QVERIFY(remedy->spec == specWith(R"(cluster.overrides=[{"worker":1,"name":"laptop","speed":0.5}])"));
        const Report before = train(run.spec()).report, after = train(remedy->spec).report;
        compareClosely(remedy->speedup, before.seconds / after.seconds, 0.01, "the gain");
        QCOMPARE(after.weightsSha256, before.weightsSha256);
    }

    void nextWorld_keepsSitesAndNamesWithTheirWorkers() {
        const RunSpec before =
            specWith(R"(cluster.sites.1.workers=[2,3,4] cluster.overrides=[{"worker":3,"name":"laptop"}])");
        // Worker 1 is lost, and another one joins.
        const RunSpec after =
            settingsOfNextWorld(before, {Rank{0}, std::nullopt, Rank{1}, Rank{2}, Rank{3}}, 4, Step{0}, 0);
        QVERIFY(
            after ==
            specWith(
                R"(cluster.sites.0.workers=[0] cluster.sites.1.workers=[1,2] cluster.overrides=[{"worker":2,"name":"laptop"}])"));
    }

    void workersOfAClass_getNoSimulatedSites() {
        const QString real =
            R"(run_on=class cluster.server_site=north cluster.overrides=[{"worker":3,"name":"laptop"}])";
        for (const QString& strategy :
             {QString(), kServer, kFedAvg, kHierarchical, QString(" algorithm.collective=auto")}) {
            const RunSpec spec = specWith(real + strategy);
            const QString sent =
                QString::fromStdString(boost::json::serialize(toJson(settingsForWorkers(spec))));
            QVERIFY2(!sent.contains("laptop"), qPrintable(sent));
            QCOMPARE(sent.contains("site"), strategy.contains("auto"));  // the choice follows them
            QVERIFY(runSpecFrom(toJson(settingsForWorkers(spec))));
        }
        const RunSpec dealt = specWith(real + kHierarchical + kDealt);
        QVERIFY(runSpecFrom(toJson(settingsForWorkers(dealt))));
    }

    void hierarchical_sumsInAnyNumbering() {
        const TrainingResult ring = train(specWith(""));
        for (const char* place : {"", " run_on=threads"}) {
            const TrainingResult dealt = train(specWith(kHierarchical + kDealt + place));
            QVERIFY(apart(dealt.weights, ring.weights) < 1e-5);
            QCOMPARE(dealt.report.siteTraffic.at(0).sent, 4 * kModelBytes);
        }
    }

    /// A ring of more than 64 workers is predicted without its messages.
    void largeRing_isPredictedLikeItsRun() {
        for (const int stride : {1, 3, 11}) {
            RunSpec spec = specWith(
                "workers=66 batch=1 stop.steps=2 model.weights=shape_only cluster.link.latency_us=300");
            spec.cluster.sites = {{"a", {}, 0.001, 4000}, {"b", {}, 0.004}, {"c", {}, 0.01, 900, 0.02}};
            for (int worker = 0; worker < 60; ++worker)
                spec.cluster.sites[static_cast<std::size_t>(worker / stride % 3)].workers.push_back(worker);
            compareClosely(predict(spec).seconds.value_or(0), train(spec).report.seconds, 0.05,
                           "the prediction");
        }
    }

    void drawnSites_keepThePromises_data() {
        QTest::addColumn<int>("seed");
        for (int seed = 0; seed < (exhaustive() ? 20 : 2) * kStrategies; ++seed)
            QTest::addRow("%d", seed) << seed;
    }
    void drawnSites_keepThePromises() {
        QFETCH(const int, seed);
        RandomRuns random(seed + 1000 * chosenSeed().value_or(0));
        RunSpec plain, spec;
        do {
            plain = drawRun(random, seed % kStrategies);
            spec = plain;
            drawSites(random, spec);
        } while (!validate(plain).empty() || !validate(spec).empty());
        const std::string settings = boost::json::serialize(toStandardJson(spec));
        QVERIFY2(valueOrThrow(runSpecFrom(toJson(spec))) == spec, settings.c_str());

        const Report report = train(spec).report;
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.siteTraffic.size(), spec.cluster.sites.size());
        const auto fits = [&](std::int64_t bytes, double gbitPerS) {
            return static_cast<double>(bytes) * 8 / 1e9 / gbitPerS <= report.seconds * (1 + 1e-9);
        };
        for (std::size_t i = 0; i < spec.cluster.sites.size(); ++i) {
            const SiteSpec& site = spec.cluster.sites[i];
            const SiteBytes bytes(report, site);
            QCOMPARE(report.siteTraffic[i].name, site.name);
            QCOMPARE(report.siteTraffic[i].sent, bytes.sent);
            QCOMPARE(report.siteTraffic[i].received, bytes.received);
            QVERIFY2(fits(std::max(bytes.sent, bytes.received), site.gbitPerS), settings.c_str());
            QVERIFY2(fits(bytes.onMedium, site.mediumGbitPerS.value_or(1e9)), settings.c_str());
        }
        const AlgorithmTraits traits = traitsOf(spec);
        const bool dependsOnSites =
            traits.collective == Collective::Hierarchical || traits.collective == Collective::Auto ||
            traits.synchrony != Synchrony::Synchronous || traits.backupWorkers > 0 || traits.siteRounds > 0;
        if (!dependsOnSites)
            QVERIFY2(report.weightsSha256 == train(plain).report.weightsSha256, settings.c_str());
    }
};

RONDO_TEST(TestSites)

}  // namespace tst_sites

#include "tst_sites.moc"
