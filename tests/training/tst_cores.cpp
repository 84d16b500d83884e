// A simulated run gives the same weights, report, events and checkpoints on any number of cores.
#include <QTest>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <mutex>

#include "engine/base/platform/cores.h"
#include "engine/training/checkpoint/resume.h"
#include "engine/training/live/live_model.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_cores {

using namespace rondo;
using namespace rondo::test;

/// Large enough that every pass and update goes to another core.
RunSpec specWith(const QStringList& changes) {
    boost::json::value settings = boost::json::parse(R"({"run_on": "simulated", "workers": 4, "batch": 32,
        "data": {"kind": "digits", "train": 400, "test": 1100}, "model": {"kind": "mlp", "hidden": [260, 260, 260]},
        "optimizer": {"kind": "sgd", "learning_rate": 0.05, "momentum": 0.9}, "stop": {"steps": 6},
        "evaluate_every": 3})");
    for (const QString& change : changes) settings = withAssignment(settings, change.toStdString()).value();
    return valueOrThrow(runSpecFrom(settings));
}

/// All that a run shows or stores, without wall-clock times.
struct Outputs final : EventSink {
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex);
        for (Event& event : batch) {
            if (std::holds_alternative<Throughput>(event) || std::holds_alternative<RunEnded>(event))
                continue;
            // Throughput is published by the wall clock, and takes sequence numbers.
            stampOf(event).sequence = 0;
            if (auto* started = std::get_if<RunStarted>(&event)) started->unixMilliseconds = 0;
            // Of several federated workers, which are threads, the last one to end a round publishes it.
            if (auto* completed = std::get_if<StepCompleted>(&event); completed && hasThreads)
                completed->stamp.rank = Rank{0};
            encode(event, events.emplace_back());
        }
    }

    Outputs(const RunSpec& spec, int cores) : hasThreads(!ranksAreFibers(spec)) {
        const platform::AssumedCores assumed(cores);
        RunControl control(static_cast<int>(spec.workers), ranksAreFibers(spec));
        const int workers = static_cast<int>(spec.workers), servers = serversOf(spec);
        const auto take = [&](const Checkpoint& checkpoint) {
            const std::lock_guard lock(mutex);
            for (Rank rank{0}; rank.value < workers + servers; ++rank.value)
                keep(stateFor(checkpoint, workers, servers, rank));
            if (const Checkpoint* exact = replayStartOf(checkpoint, spec); exact && exact->replay)
                for (const WorkerInFlight& worker : exact->replay->workers) keep(worker.tensors);
        };
        // Snapshots are taken by the wall clock too, but must not disturb the run.
        LiveModel live;
        live.requestSnapshots();
        TrainingOptions options{.source = dataOnce,
                                .checkpoints = {.file = "kept", .every = 2, .take = take}};
        options.live = &live;
        result = runTraining(spec, control, *this, options);
        result.report.wallSeconds = 0;
        // The server and the workers of a federated run are threads, which publish independently.
        if (hasThreads) std::ranges::sort(events);
    }

    /// As bytes, because packed entries can look like NaN.
    void keep(const RankState& state) {
        for (const auto& [name, floats] : state.floats) {
            const auto bytes = std::as_bytes(std::span(floats));
            states.emplace_back(bytes.begin(), bytes.end());
        }
    }

    const bool hasThreads;
    std::mutex mutex;
    std::vector<std::vector<std::byte>> events, states;
    TrainingResult result;
};

class TestCores : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void run_isTheSameOnAnyNumberOfCores_data() {
        QTest::addColumn<QStringList>("changes");
        const auto row = [](const char* name, const QString& algorithm, const QStringList& more = {}) {
            QTest::newRow(name) << QStringList{"algorithm={" + algorithm + '}'} + more;
        };
        const QString faults = R"(faults=[{"kind": "slow", "worker": 1, "at_step": 1, "factor": 3},
                                          {"kind": "pause", "worker": 0, "at_step": 3, "for_seconds": 0.01}])",
                      kill = R"(faults=[{"kind": "kill", "worker": 1, "at_step": 3}])",
                      batchNorm = R"(model={"kind": "lenet", "norm": "batch"})";
        row("ring", R"("kind": "all_reduce", "bucket_mb": 0.1)", {faults, "accumulation=2"});
        row("ring with batch norm", R"("kind": "all_reduce")", {batchNorm, "compression.kind=top_k"});
        row("ring that fails", R"("kind": "all_reduce")", {kill});
        row("servers", R"("kind": "parameter_server", "servers": 2)", {faults});
        row("asynchronous server", R"("kind": "parameter_server", "mode": "async")", {faults});
        row("asynchronous server that loses a worker", R"("kind": "parameter_server", "mode": "async")",
            {kill});
        row("stale server", R"("kind": "parameter_server", "mode": "stale")", {faults});
        row("gossip", R"("kind": "gossip")", {faults});
        row("MapReduce", R"("kind": "map_reduce")");
        row("local SGD", R"("kind": "local_sgd", "period": 2)", {faults});
        row("ZeRO-1", R"("kind": "zero", "stage": 1)", {faults});
        row("ZeRO-3", R"("kind": "zero", "stage": 3)", {faults, "accumulation=2"});
        row("ZeRO-3 that fails", R"("kind": "zero", "stage": 3)", {kill});
        for (const char* schedule : {"1f1b", "zb_h1", "pipedream"})
            row(schedule,
                QString(R"("kind": "pipeline", "micro_batches": 4, "schedule": "%1")").arg(schedule),
                {faults, "batch=64"});
        row("tensor", R"("kind": "tensor")", {faults, "workers=2"});
        row("hybrid", R"("kind": "hybrid", "data": 1, "pipeline": 2, "tensor": 2, "micro_batches": 2)",
            {faults, "batch=128"});

        const QStringList rounds{"workers=1", R"(stop={"rounds": 3})"};
        const QString clients = R"("clients": 8, "fraction": 0.7, "kind": )";
        row("FedAvg", clients + R"("federated")", rounds + QStringList{batchNorm});
        row("FedAvg with top-k", clients + R"("federated")", rounds + QStringList{"compression.kind=top_k"});
        row("SCAFFOLD", clients + R"("federated", "correction": "scaffold")",
            rounds + QStringList{"workers=2"});
        row("FedSGD with poisoning", clients + R"("large_batch")",
            rounds + QStringList{"attack.kind=label_flip", "attack.fraction=0.3"});
    }
    void run_isTheSameOnAnyNumberOfCores() {
        SKIP_UNLESS_SAMPLED(5);
        QFETCH(QStringList, changes);
        const RunSpec spec = specWith(changes);
        const Outputs one(spec, 1);
        QCOMPARE(one.result.report.status == RunState::Failed,
                 QString(QTest::currentDataTag()).endsWith("fails"));
        QVERIFY(!one.result.weights.empty() && !one.states.empty() && one.events.size() > 10);
        for (const int cores : {2, 5}) {
            const Outputs more(spec, cores);
            QVERIFY(more.result.weights == one.result.weights);
            QCOMPARE(boost::json::serialize(toJson(more.result.report)),
                     boost::json::serialize(toJson(one.result.report)));
            QVERIFY(more.states == one.states);
            QVERIFY(more.events == one.events);
        }
    }
};

RONDO_TEST(TestCores)

}  // namespace tst_cores

#include "tst_cores.moc"
