// Links that transfers compete for: in a single run, and between the runs of a shared cluster.
#include <QTest>
#include <boost/json/parse.hpp>

#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/estimate/predict.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/simulation/simulate_jobs.h"
#include "tests/support/test_main.h"

namespace tst_shared_links {

using namespace rondo;

bool near(double value, double expected, double tolerance = 1e-6) {
    if (std::abs(value - expected) <= tolerance * expected) return true;
    qWarning() << value << "instead of" << expected;
    return false;
}

/// Two workers compute, and then exchange 100 MB in one transfer each way.
boost::json::value exchangeAfter(double computeMs, int steps = 100) {
    auto run = boost::json::parse(R"({"run_on": "simulated", "workers": 2,
        "model": {"kind": "mlp", "weights": "modelled", "megabytes": 100}, "optimizer": {"kind": "adam"},
        "algorithm": {"kind": "gossip", "graph": "full"}})");
    run = *withValue(run, "stop.steps", steps);
    return *withValue(run, "cluster.times.forward_ms", computeMs);
}

JobsSpec twoJobs(double computeMs, double offsetMs) {
    return {.cluster = {.machines = 2, .devicesPerMachine = 2},
            .scheduler = {.placement = PlacementKind::Spread},
            .jobs = {{.run = exchangeAfter(computeMs)},
                     {.arrivalSeconds = offsetMs / 1000, .run = exchangeAfter(computeMs)}}};
}

JobsSpec onOneDevice(int jobs, int perDevice, double onMs, double offMs) {
    auto run = *withValue(exchangeAfter(onMs), "workers", 1);
    run.as_object()["algorithm"] = {{"kind", "single"}};
    JobsSpec spec{.cluster = {.machines = 1, .devicesPerMachine = 1, .memoryGb = 16},
                  .scheduler = {.jobsPerDevice = perDevice}};
    spec.jobs.assign(jobs, {.run = run, .memoryGb = 2, .stepMemoryGb = 7, .hostMs = offMs});
    return spec;
}

SimulatedJobs simulated(const JobsSpec& spec) {
    auto result = simulateJobs(spec, {.history = true});
    if (!result) throw std::runtime_error(result.error());
    return *std::move(result);
}

/// The time that job 0 takes for the step in the middle of its run.
double middleStep(const JobsSpec& spec) {
    std::map<int, Nanoseconds> begins;
    const SimulatedJobs jobs = simulated(spec);
    for (const StepActivity& activity : jobs.outcome.history.activities)
        if (activity.job == 0 && activity.kind == StepActivity::Kind::Compute)
            begins.try_emplace(activity.step, activity.begin);
    return secondsOf(begins.at(51) - begins.at(50));
}

/// When each message of 1 Gbit has arrived, if all are sent at once over links of 1 Gbit/s.
std::vector<double> arrivals(const ClusterSpec& cluster, int ranks,
                             const std::vector<std::pair<int, int>>& messages) {
    RunControl control(ranks, true);
    const auto runtime = makeVirtualRuntime(ranks, cluster, 1, control);
    std::vector<double> times(messages.size());
    struct Arrivals final : DeliveryObserver {
        std::vector<double>* times = nullptr;
        void delivered(const Delivery& message) override { (*times)[message.chunk] = secondsOf(message.end); }
    } observer;
    observer.times = &times;
    runtime->run([&](Rank rank) {
        Communicator& comm = runtime->communicator(rank, Lane::Compute);
        runtime->observe(rank, Lane::Compute, &observer);
        for (int i = 0; i < std::ssize(messages); ++i)
            if (messages[i].first == rank.value)
                comm.beginSend(Rank{messages[i].second}, {.payloadBytes = 125'000'000, .chunk = i});
        for (const auto& [from, to] : messages)
            if (to == rank.value) comm.receive(Rank{from}, 0, [](ReceivedBytes) {});
    });
    return times;
}

class TestSharedLinks : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void fairLinks_giveWhatOneFlowCannotUseToTheOthers() {
        ClusterSpec cluster{.link = {.latencyUs = 0, .sharing = LinkSharing::Fair}};
        // Rank 3 receives three flows at ⅓ each, so rank 0 has ⅔ left for its flow to rank 4.
        const std::vector<double> times = arrivals(cluster, 5, {{0, 3}, {1, 3}, {2, 3}, {0, 4}});
        QVERIFY(near(times[0], 3) && near(times[1], 3) && near(times[2], 3) && near(times[3], 1.5));
        QCOMPARE(arrivals(cluster, 2, {{0, 1}, {0, 1}, {1, 0}}), (std::vector<double>{1, 2, 1}));
    }

    void aGroup_hasOneUplinkOnlyIfSharingIsFair() {
        ClusterSpec cluster{.link = {.latencyUs = 0, .sharing = LinkSharing::Fifo},
                            .groups = {.size = 2, .latencyUs = 0, .gbitPerS = 1}};
        QCOMPARE(arrivals(cluster, 4, {{0, 2}, {1, 3}}), (std::vector<double>{1, 1}));
        cluster.link.sharing = LinkSharing::Fair;
        QCOMPARE(arrivals(cluster, 4, {{0, 2}, {1, 3}}), (std::vector<double>{2, 2}));
    }

    void twoJobs_slowEachOtherDownUnlessOneIsShifted() {
        JobsSpec alone = twoJobs(100, 0);
        alone.jobs.pop_back();
        QVERIFY(near(middleStep(alone), 0.180));
        QVERIFY(near(middleStep(twoJobs(100, 0)), 0.260));
        QVERIFY(near(middleStep(twoJobs(100, 40)), 0.220));
        QVERIFY(near(middleStep(twoJobs(100, 80)), 0.180));
        QVERIFY(near(simulated(twoJobs(100, 0)).completionSeconds(0), 26));
        for (int offset = 0; offset <= 120; offset += 20)
            QVERIFY(middleStep(twoJobs(40, offset)) > 0.160 - 1e-9);
    }

    void wholeTransfersInTurn_shiftTheJobsByThemselves() {
        JobsSpec spec = twoJobs(100, 0);
        spec.cluster.sharing = LinkSharing::Fifo;
        const SimulatedJobs jobs = simulated(spec);
        QVERIFY(near(jobs.completionSeconds(0), 18) && near(jobs.completionSeconds(1), 18.08));
    }

    void aSwap_paysOffFromNineSteps() {
        JobsSpec byPolicy = twoJobs(100, 0), byHand = byPolicy;
        byPolicy.migration.policy = MigrationPolicy::BreakEven;
        byHand.migration.moves = {{0, 0, 1, 0}};
        for (const JobsSpec& spec : {byPolicy, byHand}) {
            const SimulatedJobs jobs = simulated(spec);
            QCOMPARE(jobs.outcome.migrations.size(), 2);
            for (const Migration& migration : jobs.outcome.migrations) {
                QVERIFY(near(migration.bytes, 300e6) && near(migration.costSeconds, 1.24));
                QVERIFY(near(migration.secondsPerUnitBefore, 0.260) &&
                        near(migration.secondsPerUnitAfter, 0.108));
                QCOMPARE(migration.breakEven(), 9);
                QVERIFY(near(jobs.completionSeconds(migration.job), 12.04));
                QCOMPARE(jobs.outcome.jobs[migration.job].uplinkBytes, 0);
            }
        }
        for (const int steps : {8, 9}) {
            for (JobSpec& job : byPolicy.jobs) job.run = exchangeAfter(100, steps);
            QCOMPARE(simulated(byPolicy).outcome.migrations.size(), steps == 9 ? 2 : 0);
        }
    }

    void jobsOnOneDevice_fillEachOthersGaps() {
        const auto ends = [](const JobsSpec& spec, double first, double second) {
            const SimulatedJobs jobs = simulated(spec);
            return near(jobs.completionSeconds(0), first) && near(jobs.completionSeconds(1), second);
        };
        QVERIFY(ends(onOneDevice(2, 1, 40, 60), 10, 20));
        QVERIFY(ends(onOneDevice(2, 2, 40, 60), 10, 10.04));
        QVERIFY(ends(onOneDevice(2, 2, 60, 40), 11.98, 12.04));
        QVERIFY(near(simulated(onOneDevice(2, 1, 40, 60)).outcome.utilisation, 0.4));
    }

    void memory_holdsFourJobsInTurnsAndOneIfStepsOverlap() {
        JobsSpec spec = onOneDevice(6, 8, 40, 60);
        const auto startedAtOnce = [&] {
            return std::ranges::count(simulated(spec).outcome.jobs, Nanoseconds{0}, &JobOutcome::start);
        };
        QCOMPARE(startedAtOnce(), 4);
        spec.scheduler.multiplexing = Multiplexing::Overlap;
        QCOMPARE(startedAtOnce(), 1);
        spec.cluster.memoryGb = 100;
        QVERIFY(near(secondsOf(simulated(spec).outcome.makespan()), 6 * 4 + 0.06));
    }

    void aRun_savesAtTheStepBoundaryAtWhichTheIntervalEnds() {
        JobsSpec spec = onOneDevice(1, 1, 1000, 0);
        spec.checkpoint = {20, 2};
        spec.failures = {.restartSeconds = 5, .planned = {{50, 0}}};
        QVERIFY(near(simulated(spec).completionSeconds(0), 119));
    }

    void gavel_movesTheLastJobToTheFastDeviceAfterItsStep() {
        JobsSpec spec = onOneDevice(1, 1, 1000, 0);
        spec.jobs.insert(spec.jobs.begin(), {.seconds = 0.5});
        spec.scheduler.kind = PolicyKind::Gavel;
        spec.cluster.machines = 2;
        spec.cluster.overrides = {{.machine = 1, .type = "slow", .speed = 0.01}};
        QVERIFY(simulated(spec).completionSeconds(1) < 201);
    }

    void everyStrategy_data() {
        QTest::addColumn<QString>("algorithm");
        for (const char* algorithm :
             {R"({"kind": "all_reduce"})",
              R"({"kind": "all_reduce", "collective": "tree", "overlap": false})",
              R"({"kind": "parameter_server", "servers": 2})",
              R"({"kind": "parameter_server", "mode": "async"})",
              R"({"kind": "parameter_server", "mode": "stale"})",
              R"({"kind": "parameter_server", "backup": 1})", R"({"kind": "gossip"})",
              R"({"kind": "map_reduce"})", R"({"kind": "pipeline", "schedule": "1f1b"})",
              R"({"kind": "pipeline", "schedule": "pipedream"})",
              R"({"kind": "pipeline", "schedule": "pipedream_2bw"})",
              R"({"kind": "hybrid", "data": 2, "pipeline": 2, "tensor": 1})"})
            QTest::newRow(algorithm) << algorithm;
    }
    /// Alone it takes as long as a single run, and it completes however often it is interrupted.
    void everyStrategy() {
        QFETCH(QString, algorithm);
        auto run = boost::json::parse(R"({"run_on": "simulated", "workers": 4, "stop": {"steps": 12},
            "model": {"kind": "mlp", "hidden": [64, 64, 64]},
            "cluster": {"device_gflops": 0.05, "link": {"latency_us": 0, "gbit_per_s": 0.1, "sharing": "fair"}}})");
        run.as_object()["algorithm"] = boost::json::parse(algorithm.toStdString());
        JobsSpec spec{.cluster = {.machines = 4, .devicesPerMachine = 1, .gbitPerS = 0.1},
                      .jobs = {{.run = run}}};
        const SimulatedJobs alone = simulated(spec);
        // The closed form of a ring takes its chunks to be equal. Servers share a machine with a worker here.
        if (serversOf(*runSpecFrom(run)) == 0)
            QVERIFY(near(alone.completionSeconds(0), *predict(*runSpecFrom(run)).seconds, 1e-5));

        spec.jobs.assign(3, {.run = run});
        spec.cluster.latencyUs = 3000;
        spec.cluster.machines = 5;
        spec.failures = {.mtbfSeconds = 10, .restartSeconds = 0.01};
        spec.checkpoint = {0.2, 0.01};
        spec.migration = {
            .policy = MigrationPolicy::BreakEven, .restartSeconds = 0.01, .moves = {{0.3, 0, 1, 4}}};
        for (const int perDevice : {1, 2, 3}) {
            spec.scheduler = {.kind = PolicyKind::Las,
                              .intervalSeconds = 0.25,
                              .switchSeconds = 0.01,
                              .jobsPerDevice = perDevice,
                              .multiplexing = static_cast<Multiplexing>(perDevice % 2)};
            const SimulatedJobs shared = simulated(spec);
            QVERIFY(shared.outcome == simulated(spec).outcome);
            for (const JobOutcome& job : shared.outcome.jobs)
                QVERIFY(std::abs(job.computeSeconds / alone.outcome.jobs[0].computeSeconds - 1) <
                        (traitsOf(*runSpecFrom(run)).hasStepBoundary() ? 1e-9 : 0.5));
        }
    }
};

RONDO_TEST(TestSharedLinks)

}  // namespace tst_shared_links

#include "tst_shared_links.moc"
