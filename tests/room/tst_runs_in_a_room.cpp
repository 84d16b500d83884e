// A room whose members carry out one run after the other.
#include <QTest>
#include <thread>

#include "app/room/room.h"
#include "app/room/worker_session.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/training/serving_run/serving_run.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_runs_in_a_room {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Stops the run once so many steps are done.
struct StopsAt final : EventSink {
    using EventSink::publish;
    RunControl* control = nullptr;
    std::int32_t step = -1;
    std::mutex mutex;
    std::vector<Event> afterEnd;
    bool ended = false;
    void publish(std::span<Event> batch) override {
        bool stops = false;
        {
            const std::lock_guard lock(mutex);
            for (const Event& event : batch) {
                const auto* done = std::get_if<StepCompleted>(&event);
                stops = stops || (control && done && done->step == step);
                if (ended && stampOf(event).run == 1) afterEnd.push_back(event);
                ended = ended || std::holds_alternative<RunEnded>(event);
            }
        }
        if (stops) control->stop();  // publishes an event itself, so the lock must be free
    }
};

struct Worker {
    Worker(const net::HostPlace& place, const std::string& name,
           std::shared_ptr<const Dataset> ownData = nullptr)
        : session({.url = *net::readUrl(place.url),
                   .code = place.code,
                   .name = name,
                   .returns = false,
                   .ownData =
                       ownData ? RemoteRank::OwnData([ownData](const auto&...) { return ownData; }) : nullptr,
                   .onStatus =
                       [this](const JoinStatus& status) {
                           const std::lock_guard lock(mutex);
                           shown.push_back(QString::fromStdString(textOf(status)));
                       }}),
          thread([this] { session.run(); }) {}
    ~Worker() {
        session.leave();
        thread.join();
    }
    /// Whether the worker's program has shown these words.
    bool hasShown(const QString& words) {
        const std::lock_guard lock(mutex);
        return !shown.filter(words).empty();
    }
    std::mutex mutex;
    QStringList shown;
    cli::WorkerSession session;
    std::thread thread;
};

/// A room on loopback and its members.
struct RoomOfWorkers {
    explicit RoomOfWorkers(int workers, EventSink& sink, const cli::Room::Options& options = loopback())
        : room(options, sink), place(room.open()) {
        room.dismiss();
        for (int i = 0; i < workers; ++i)
            members.push_back(std::make_unique<Worker>(place, "desk-" + std::to_string(i)));
        if (!room.waitFor(workers, {})) throw std::runtime_error("not all have joined");
    }
    static cli::Room::Options loopback() {
        cli::Room::Options options;
        options.host.address = "127.0.0.1";
        return options;
    }
    cli::Room room;
    const net::HostPlace& place;
    std::vector<std::unique_ptr<Worker>> members;
};

constexpr int kWorkers = 8;

/// The same in a second: less data, two steps, and no more machines than there are.
RunSpec shortened(RunSpec spec) {
    spec.stop = {.steps = 2};
    spec.evaluateEvery = 0;
    if (!cutsModel(spec)) spec.batch = std::min<std::int64_t>(spec.batch, 16);
    std::visit(Overloaded{[](SequencesData& data) { data.train = 200, data.test = 50; },
                          [](DigitsData& data) { data.train = 200, data.test = 50; },
                          [](SpiralsData& data) { data.train = 200, data.test = 50; },
                          [](MoonsData& data) { data.train = 200, data.test = 50; }, [](auto&) {}},
               spec.data);
    if (std::holds_alternative<IdxData>(spec.data)) spec.data = DigitsData{200, 50};
    const auto fewer = [&](ClientsSpec& clients) {
        clients.clients = 8;
        clients.fraction = 0.5;
        spec.stop = {.rounds = 2};
    };
    if (auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm)) {
        fewer(federated->clients);
        federated->localEpochs = 1;
    }
    if (auto* largeBatch = std::get_if<LargeBatchAlgorithm>(&spec.algorithm)) fewer(largeBatch->clients);
    if (!spec.weights.modelled) spec.workers = std::min<std::int64_t>(spec.workers, kWorkers);
    return spec;
}

struct WorldLog final : EventSink {
    using EventSink::publish;
    std::mutex mutex;
    std::vector<WorldChanged> worlds;
    bool virtualTime = false;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex);
        for (const Event& event : batch) {
            if (const auto* world = std::get_if<WorldChanged>(&event)) worlds.push_back(*world);
            if (const auto* started = std::get_if<RunStarted>(&event))
                virtualTime = virtualTime || started->virtualTime;
        }
    }
};

/// Does something once, in the middle of a run that serves.
struct InTheMiddle final : EventSink {
    using EventSink::publish;
    std::function<void()> act;
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch) {
            const auto* measured = std::get_if<ServingMeasured>(&event);
            if (measured && measured->answered > 100 && act) std::exchange(act, nullptr)();
        }
    }
};

RunSpec specOf(AlgorithmSpec algorithm) {
    RunSpec spec = smallSpec(RunOn::Lab, 2, 8);
    spec.data = DigitsData{330, 100};
    spec.algorithm = std::move(algorithm);
    spec.stop = {.steps = 24};
    spec.evaluateEvery = 8;
    return spec;
}

}  // namespace

class TestRunsInARoom : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void waitForAPausedNeighbour_isNoTransfer() {
        RunSpec spec = smallSpec(RunOn::Lab, 2, 8);
        spec.algorithm = GossipAlgorithm{};
        spec.stop = {.steps = 3};
        spec.faults = {{.kind = FaultKind::Pause, .worker = 1, .atStep = 1, .forSeconds = 0.2}};
        NullSink sink;
        RoomOfWorkers all(2, sink);
        RunControl control(2, false);
        const Report report = all.room.train(spec, control, {.run = 1}).report;
        QCOMPARE(report.error, std::string());
        QVERIFY(report.phases[0].at(Phase::Synchronise) - report.timeSplit[0].transfer > 1e-6);
    }

    void everyPreset_runsInARoom_orIsRefusedWithTheReason() {
        // Settings that only a modelled cluster can have.
        const QMap<QString, QString> refusals{{"break-send-first", "algorithm.collective: send_first"},
                                              {"context-parallel", "use simulated"},
                                              {"elastic", "kill is permanent"},
                                              {"expert-parallel", "use simulated"},
                                              {"large-gpt3", "use simulated"},
                                              {"large-llama3", "use simulated"},
                                              {"regional-aggregators", "algorithm.site_rounds"},
                                              {"thousand-workers", "model.weights: shape_only"}};
        WorldLog sink;
        RoomOfWorkers all(kWorkers, sink);
        std::uint32_t run = 0;
        std::set<std::size_t> algorithms;
        for (const QFileInfo& file : QDir(sourcePath("resources/runs")).entryInfoList({"*.json"})) {
            if (file.baseName() == "presets") continue;
            const auto preset = loadRunSpec(file.filePath().toStdString());
            QVERIFY2(preset.ok(), qPrintable(file.baseName()));
            if (serves(*preset)) continue;
            // By default, the first preset of each algorithm stands for the others.
            const bool isFirst = algorithms.insert(preset->algorithm.index()).second;
            if (!isFirst && !rondo::test::exhaustive() && !refusals.contains(file.baseName())) continue;
            QString refused;
            try {
                const RunSpec spec = onMachines(shortened(*preset)).spec;
                RunControl control(static_cast<int>(spec.workers), false);
                const Report report = all.room.train(spec, control, {.run = ++run}).report;
                QVERIFY2(report.error.empty(), qPrintable(file.baseName() + ": " + report.error.c_str()));
                QVERIFY2(report.status == RunState::Finished && report.steps > 0,
                         qPrintable(file.baseName()));
            } catch (const BadInput& bad) {
                refused = bad.what();
            }
            const QString expected = refusals.value(file.baseName());
            QVERIFY2(refused.isEmpty() == expected.isEmpty() && refused.contains(expected),
                     qPrintable(file.baseName() + ": " + refused));
        }
        QVERIFY(run > (rondo::test::exhaustive() ? 25U : 8U));
        // No member was removed, and time was real.
        for (const net::MemberInfo& member : all.room.host().roster()) QVERIFY(member.present());
        const std::lock_guard lock(sink.mutex);
        QVERIFY(!sink.virtualTime);
    }

    void memberWithoutAPart_getsTheReason() {
        WorldLog sink;
        RoomOfWorkers all(2, sink);
        // A member whose own pictures have another size.
        auto small = std::make_shared<Dataset>();
        small->train.shape = {{1, 8, 8}, 10, 1};
        small->train.pixels.resize(std::size_t{64} * 20);
        small->train.labels.resize(20);
        RunSpec spec = specOf(FederatedAlgorithm{.clients = {.clients = 6, .fraction = 1}});
        spec.stop = {.rounds = 3};
        spec.workers = 3;
        Worker other(all.place, "other", small);
        QVERIFY(all.room.waitFor(3, {}));
        RunControl control(3, false);
        const Report report = all.room.train(spec, control, {.run = 1}).report;
        QCOMPARE(report.status, RunState::Finished);
        QTRY_VERIFY_WITH_TIMEOUT(other.hasShown("local data: this machine has samples of 1×8×8"), 60'000);

        spec.workers = 2;
        RunControl again(2, false);
        QCOMPARE(all.room.train(spec, again, {.run = 2}).report.status, RunState::Finished);
        QTRY_VERIFY_WITH_TIMEOUT(other.hasShown("waiting for the next run: this run already has 2 workers"),
                                 60'000);
    }

    void memberGoneAtTheStart_isLeftOut() {
        WorldLog sink;
        RoomOfWorkers all(2, sink);
        const RunSpec spec = [] {
            RunSpec three = specOf(AllReduceAlgorithm{});
            three.workers = 3;
            return three;
        }();
        RunControl control(3, false);
        const Report report = all.room.train(spec, control, {.run = 1}).report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.steps, std::int64_t{24});
        const std::lock_guard lock(sink.mutex);
        QCOMPARE(sink.worlds.back().workers, 2);
        QCOMPARE(sink.worlds.back().firstStep, 0);
    }

    void modelParallelServing_resumes_onceASpareTakesOver() {
        InTheMiddle sink;
        RoomOfWorkers all(3, sink);
        sink.act = [&all] {
            for (const net::MemberInfo& member : all.room.host().roster())
                if (member.rank == Rank{1})
                    all.members[static_cast<std::size_t>(member.name.back() - '0')]->session.leave();
        };
        RunSpec spec = smallSpec(RunOn::Lab, 2, 8);
        spec.task = Task::Serve;
        spec.serving = PipelineServing{};
        spec.requests = {.perSecond = 1000, .count = 1000};
        spec.stop = {};
        spec.evaluateEvery = 0;
        RunControl control(2, false);
        const Report report = all.room.train(spec, control, {.run = 1}).report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(*report.serving->answered, 1000);
        QVERIFY(!sink.act);
        spec.runOn = RunOn::Threads;
        RunControl alone(2, false);
        NullSink none;
        QCOMPARE(report.testAccuracy, runServing(spec, alone, none).report.testAccuracy);
    }

    void secondRun_equalsAFirstRun_data() {
        QTest::addColumn<bool>("server");
        QTest::newRow("ring") << false;
        QTest::newRow("server") << true;
    }
    void secondRun_equalsAFirstRun() {
        QFETCH(bool, server);
        const AlgorithmSpec algorithm =
            server ? AlgorithmSpec{ParameterServerAlgorithm{}} : AlgorithmSpec{AllReduceAlgorithm{}};
        StopsAt sink;
        cli::Room::Options options;
        options.host.address = "127.0.0.1";
        cli::Room room(options, sink);
        const net::HostPlace& place = room.open();
        room.dismiss();
        Worker first(place, "one"), second(place, "two");
        QVERIFY(room.waitFor(2, {}));

        RunSpec spec = specOf(algorithm);
        spec.stop = {.steps = 1'000'000};
        {
            RunControl control(2, false);
            sink.control = &control;
            sink.step = 11;
            const Report stopped = room.train(spec, control, {.run = 1}).report;
            QCOMPARE(QString::fromStdString(stopped.error), QString());
            QCOMPARE(stopped.status, RunState::Stopped);
            QVERIFY(stopped.steps >= 12);
            sink.control = nullptr;
        }
        spec = specOf(algorithm);
        RunControl control(2, false);
        const TrainingResult again = room.train(spec, control, {.run = 2});
        QCOMPARE(QString::fromStdString(again.report.error), QString());
        QCOMPARE(again.report.status, RunState::Finished);
        spec.runOn = RunOn::Threads;
        const TrainingResult alone = train(spec);
        QCOMPARE(again.report.steps, alone.report.steps);
        QCOMPARE(again.report.weightsSha256, alone.report.weightsSha256);
        QCOMPARE(again.report.history.size(), alone.report.history.size());
        QCOMPARE(again.report.links.size(), alone.report.links.size());
        for (std::size_t i = 0; i < again.report.links.size(); ++i) {
            // Frames have headers, which a network of threads has not.
            const LinkTraffic &here = again.report.links[i].traffic, &there = alone.report.links[i].traffic;
            QCOMPARE(here.payloadBytes, there.payloadBytes);
            QCOMPARE(here.messages, there.messages);
        }
        const std::lock_guard lock(sink.mutex);
        QCOMPARE(sink.afterEnd.size(), std::size_t{0});
    }
};

RONDO_TEST(TestRunsInARoom)

}  // namespace tst_runs_in_a_room

#include "tst_runs_in_a_room.moc"
