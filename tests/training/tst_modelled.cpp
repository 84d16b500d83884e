// Modelled weights: runs take the time and bytes of a real model, without computing one.
#include <QTest>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/comm/uniform_ring.h"
#include "engine/estimate/predict.h"
#include "engine/events/recording.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_modelled {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec modelledSpec(std::int64_t workers, double megabytes, AlgorithmSpec algorithm) {
    RunSpec spec = smallSpec(RunOn::Virtual, workers, 8);
    spec.data = DigitsData{2000, 10};
    spec.weights = {.modelled = true, .megabytes = megabytes};
    spec.algorithm = std::move(algorithm);
    spec.stop = {.steps = 3};
    return spec;
}

bool hasProblem(const RunSpec& spec, const std::string& where) {
    for (const Problem& problem : validate(spec))
        if (problem.where == where) return true;
    return false;
}

}  // namespace

class TestModelled : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void ring_takesThePredictedSecondsAndBytes() {
        const RunSpec spec = modelledSpec(64, 6.4, AllReduceAlgorithm{.overlap = false});
        const Report report = train(spec).report;
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(report.parameters, 1'600'000);
        std::int64_t payload = 0;
        for (const LinkReport& link : report.links) payload += link.traffic.payloadBytes;
        QCOMPARE(payload, std::int64_t{2} * 63 * 6'400'000 * 3);
        compareClosely(report.seconds, *predict(spec).seconds, 1e-3, "seconds");
        QVERIFY(std::abs(*predict(spec).collectiveSeconds - 126 * (50e-6 + 100'000 / 1.25e8)) < 1e-9);
    }

    // Two racks, with most links within one.
    void slowLinksBetweenGroups_delayOnlyMessagesBetweenThem_data() {
        QTest::addColumn<QString>("settings");
        for (const char* settings :
             {R"({"algorithm": {"kind": "all_reduce"}})",
              R"({"algorithm": {"kind": "all_reduce"}, "compression": {"kind": "half"}})",
              R"({"algorithm": {"kind": "all_reduce", "collective": "hierarchical"}})",
              R"({"algorithm": {"kind": "parameter_server", "servers": 2}})",
              R"({"algorithm": {"kind": "map_reduce", "reduce": "star"}})",
              R"({"algorithm": {"kind": "gossip", "graph": "ring"}})",
              R"({"algorithm": {"kind": "gossip", "graph": "torus"}})",
              R"({"algorithm": {"kind": "gossip", "graph": "star"}})"})
            QTest::newRow(settings) << QString(settings);
    }
    void slowLinksBetweenGroups_delayOnlyMessagesBetweenThem() {
        QFETCH(QString, settings);
        RunSpec spec = modelledSpec(8, 1, AllReduceAlgorithm{});
        spec.cluster.link.gbitPerS = 10;
        spec.cluster.groups = {.size = 4, .latencyUs = 500, .gbitPerS = 1};
        spec.stop = {.steps = 30};
        spec.evaluateEvery = 0;
        boost::json::value all = toJson(spec);
        const boost::json::value given = boost::json::parse(settings.toStdString());
        for (const auto& [key, value] : given.as_object()) all.as_object()[key] = value;
        const auto read = runSpecFrom(all);
        QVERIFY2(read.ok(), read.ok() ? "" : read.error().c_str());
        compareClosely(train(*read).report.seconds, *predict(*read).seconds, 0.1, "seconds");
    }

    void everyAlgorithm_runsWithoutWeights_data() {
        QTest::addColumn<int>("which");
        for (int which = 0; which < 5; ++which) QTest::addRow("%d", which) << which;
    }
    void everyAlgorithm_runsWithoutWeights() {
        QFETCH(int, which);
        const AlgorithmSpec algorithms[] = {
            AllReduceAlgorithm{}, AllReduceAlgorithm{.collective = Collective::HalvingDoubling},
            ParameterServerAlgorithm{.servers = 2}, ParameterServerAlgorithm{.mode = ServerMode::Async},
            GossipAlgorithm{}};
        RunSpec spec = modelledSpec(12, 1, algorithms[which]);
        spec.evaluateEvery = 1;
        const auto result = train(spec);
        QCOMPARE(result.report.status, RunState::Finished);
        QVERIFY(result.weights.empty() && result.report.weightsSha256.empty());
        QVERIFY(!result.report.weightsL2 && !result.report.updateL2);
        const auto json = toJson(result.report);
        for (const char* name : {"test_accuracy", "test_loss", "train_loss", "weights_sha256", "weights_l2"})
            QVERIFY2(json.at(name).is_null(), name);
        QVERIFY(result.report.seconds > 0);
    }

    void reportInTheLastEvent_sumsUpTooManyLinks() {
        // Each rank sends to all others: more links than an event has room for.
        RunSpec spec = modelledSpec(230, 1, AllReduceAlgorithm{});
        spec.compression = Fp16Compression{};
        spec.stop = {.steps = 1};
        RunControl control(230, true);
        EventQueue queue(1000);
        const Report report = runTraining(spec, control, queue).report;
        QCOMPARE(report.links.size(), std::size_t{230 * 229});
        std::vector<Event> events;
        queue.drain(events);
        const auto ended = std::find_if(events.begin(), events.end(), [](const Event& event) {
            return std::holds_alternative<RunEnded>(event);
        });
        QVERIFY(ended != events.end());
        const std::string& text = std::get<RunEnded>(*ended).report;
        QVERIFY2(text.size() < 1'000'000, qPrintable(QString::number(text.size())));
        auto summed = boost::json::parse(text).at("traffic").as_object();
        auto whole = toJson(report).at("traffic").as_object();
        QVERIFY(summed.at("links").as_array().empty());
        QCOMPARE(whole.at("links").as_array().size(), report.links.size());
        for (const char* sum : {"payload_bytes", "messages", "per_rank"})
            QVERIFY2(summed.at(sum) == whole.at(sum), sum);
    }

    void recordedRun_isCompleteAndUnchanged() {
        // More messages than a recorder keeps in memory, made faster than it writes.
        RunSpec spec = modelledSpec(128, 6.4, AllReduceAlgorithm{.overlap = false});
        spec.cluster.link.jitterUs = 1;  // so that no shortcut applies
        const Report plain = train(spec).report;
        QTemporaryDir folder;
        const std::string file = folder.filePath("run.rondo").toStdString();
        auto recorder = Recorder::create(file, recorded(spec));
        RunControl control(128, true);
        const Report report = runTraining(spec, control, **recorder).report;
        (*recorder)->finish();
        QCOMPARE((*recorder)->missing(), "");
        QCOMPARE(report.eventsDropped, std::uint64_t{0});
        QCOMPARE(report.seconds, plain.seconds);
        std::int64_t messages = 0, bytes = 0, allBytes = 0;
        QVERIFY(readEvents(file, [&](std::vector<Event>& events) {
            for (const Event& event : events)
                if (const auto* message = std::get_if<Message>(&event)) {
                    ++messages;
                    bytes += message->payloadBytes;
                }
            return true;
        }));
        for (const LinkReport& link : plain.links) allBytes += link.traffic.payloadBytes;
        QCOMPARE(messages, std::int64_t{3} * 128 * 2 * 127);
        QCOMPARE(bytes, allBytes);
    }

    void modelledWeights_takeTheSecondsOfRealOnes() {
        RunSpec real = smallSpec(RunOn::Virtual, 4, 8);
        real.stop = {.steps = 5};
        RunSpec modelled = real;
        modelled.weights.modelled = true;
        QCOMPARE(train(modelled).report.seconds, train(real).report.seconds);
    }

    void computedRing_givesTheReportOfItsMessages_data() {
        QTest::addColumn<QString>("changes");
        for (const char* changes :
             {"workers=2", "workers=37", "algorithm.overlap=false", "algorithm.bucket_mb=0.02",
              "model.megabytes=0.001 workers=33", "cluster.times.message_ms=0.01",
              "cluster.link.latency_us=0", "cluster.overrides.0.worker=3 cluster.overrides.0.speed=0.001",
              "cluster.overrides.0.worker=0 cluster.overrides.0.speed=0.05 algorithm.bucket_mb=0.02",
              "algorithm.kind=local_sgd algorithm.period=2 cluster.device_gflops=0.01",
              "algorithm.kind=zero algorithm.stage=1",
              "algorithm.kind=zero algorithm.stage=3 cluster.device_gflops=0.1",
              // These rings are not uniform.
              "cluster.overrides.0.worker=1 cluster.overrides.0.gbit_per_s=0.1", "cluster.groups.size=2",
              "cluster.link.jitter_us=30", "cluster.link.sharing=fair", "algorithm.collective=auto"})
            QTest::newRow(changes) << changes;
    }
    void computedRing_givesTheReportOfItsMessages() {
        QFETCH(QString, changes);
        RunSpec base = modelledSpec(7, 0.100003, AllReduceAlgorithm{});
        base.model = MlpModel{{31, 400, 31}};
        base.stop = {.steps = 7};
        boost::json::value settings = toStandardJson(base);
        for (const QString& one : changes.split(' '))
            settings = withAssignment(settings, one.toStdString()).value();
        const RunSpec spec = runSpecFrom(settings).value();
        // A sink that wants the messages gets them.
        TracedRun simulated(spec);
        QCOMPARE(std::ssize(eventsOfKind<Message>(simulated.events)), simulated.report.traffic.messages);
        Report computed = train(spec).report;
        computed.wallSeconds = simulated.report.wallSeconds;
        QCOMPARE(computed.status, RunState::Finished);
        QCOMPARE(boost::json::serialize(toJson(computed)), boost::json::serialize(toJson(simulated.report)));
    }

    void computedRingOnLongLinks_takesAsLongAsItsMessages_data() {
        QTest::addColumn<QString>("changes");
        for (const char* changes :
             {"model.megabytes=0.05", "model.megabytes=3", "model.megabytes=60 cluster.link.gbit_per_s=10",
              "model.megabytes=2 cluster.times.forward_ms=900", "algorithm.bucket_mb=0.02 workers=19",
              "model.megabytes=1 cluster.overrides.0.worker=3 cluster.overrides.0.speed=0.0001"})
            QTest::newRow(changes) << changes;
    }
    void computedRingOnLongLinks_takesAsLongAsItsMessages() {
        QFETCH(QString, changes);
        RunSpec base = modelledSpec(7, 0.100003, AllReduceAlgorithm{});
        base.model = MlpModel{{31, 400, 31}};
        base.stop = {.steps = 5};
        base.cluster.link.latencyUs = 20'000;
        boost::json::value settings = toStandardJson(base);
        for (const QString& one : changes.split(' '))
            settings = withAssignment(settings, one.toStdString()).value();
        const RunSpec spec = runSpecFrom(settings).value();
        QVERIFY(hasUniformRing(spec));
        const Report computed = train(spec).report, simulated = TracedRun(spec).report;
        compareClosely(computed.seconds, simulated.seconds, 1e-6, "seconds");
        compareClosely(computed.timeSplit.at(0).transfer, simulated.timeSplit.at(0).transfer, 1e-3,
                       "transfer");
    }

    void largeRing_hasTheMessagesOfSixteenRanks_andEverythingElseOfAll_data() {
        QTest::addColumn<QString>("changes");
        for (const char* changes : {"algorithm.overlap=false", "algorithm.bucket_mb=0.02 workers=67",
                                    "cluster.overrides.0.worker=3 cluster.overrides.0.speed=0.001",
                                    "algorithm.kind=zero algorithm.stage=3 cluster.device_gflops=0.1"})
            QTest::newRow(changes) << changes;
    }
    void largeRing_hasTheMessagesOfSixteenRanks_andEverythingElseOfAll() {
        QFETCH(QString, changes);
        RunSpec base = modelledSpec(65, 0.100003, AllReduceAlgorithm{});
        base.model = MlpModel{{31, 31}};
        base.stop = {.steps = 2};
        boost::json::value settings = toStandardJson(base);
        for (const QString& one : changes.split(' '))
            settings = withAssignment(settings, one.toStdString()).value();
        RunSpec spec = runSpecFrom(settings).value();
        const TracedRun derived(spec);
        // A fault that never strikes makes the run send every message.
        spec.cluster.link.sharing = LinkSharing::Fifo;
        spec.faults = {{.kind = FaultKind::Slow, .worker = 0, .atStep = 99, .factor = 2}};
        const TracedRun sent(spec);
        const auto sorted = []<class Kind>(std::vector<Kind> events, int ranks) {
            std::erase_if(events, [ranks](const Kind& one) { return one.stamp.rank.value >= ranks; });
            std::vector<std::vector<std::byte>> all;
            for (Kind& one : events) {
                one.stamp.sequence = 0;
                if constexpr (requires { one.peer; }) one.peer = Rank{kNone};
                encode(one, all.emplace_back());
            }
            std::ranges::sort(all);
            return all;
        };
        QCOMPARE(eventsOfKind<MessagesLimited>(derived.events).at(0).ranks, 16);
        QVERIFY(eventsOfKind<MessagesLimited>(sent.events).empty());
        QCOMPARE(std::ssize(eventsOfKind<Message>(sent.events)), sent.report.traffic.messages);
        QVERIFY(sorted(eventsOfKind<Message>(derived.events), 99) ==
                sorted(eventsOfKind<Message>(sent.events), 16));
        QVERIFY(sorted(eventsOfKind<Span>(derived.events), 99) ==
                sorted(eventsOfKind<Span>(sent.events), 99));
        QVERIFY(toJson(derived.report).at("traffic") == toJson(sent.report).at("traffic"));
    }

    void faultInjectedIntoAComputedRing_isFelt() {
        struct Injector final : EventSink {
            RunControl control{5, true};
            bool samples = false;
            bool wantsSamples() const override { return samples; }
            void publish(std::span<Event> batch) override {
                for (const Event& event : batch)
                    if (const auto* step = std::get_if<StepCompleted>(&event); step && step->step == 1)
                        control.inject({.kind = FaultKind::DegradeLink,
                                        .worker = 2,
                                        .peer = 3,
                                        .atStep = 3,
                                        .factor = 9});
            }
        } computed, simulated;
        simulated.samples = true;
        RunSpec spec = modelledSpec(5, 1, AllReduceAlgorithm{});
        spec.stop = {.steps = 6};
        const double seconds = runTraining(spec, computed.control, computed).report.seconds;
        QCOMPARE(seconds, runTraining(spec, simulated.control, simulated).report.seconds);
        QVERIFY(seconds > 2 * train(spec).report.seconds);
    }

    void settingsThatNeedWeights_areRefused() {
        RunSpec spec = modelledSpec(4, 1, AllReduceAlgorithm{});
        QVERIFY(validate(spec).empty());
        spec.stop.accuracy = 0.9;
        spec.evaluateEvery = 1;
        QVERIFY(hasProblem(spec, "stop.accuracy"));
        spec.runOn = RunOn::Threads;
        QVERIFY(hasProblem(spec, "model.weights"));
        spec.weights.modelled = false;
        QVERIFY(hasProblem(spec, "model.megabytes"));
    }
};

RONDO_TEST(TestModelled)

}  // namespace tst_modelled

#include "tst_modelled.moc"
