// Compute, transfer and waiting in the spans and in the report, and the preview that predicts them.
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "engine/preview/step_preview.h"
#include "engine/results/time_shares.h"
#include "tests/support/runs/every_algorithm.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_time_split {

using namespace rondo;
using namespace rondo::test;

namespace {

std::vector<Choice> variants() {
    std::vector<Choice> all = choices();
    all.insert(all.end(), {{"ring without overlap", AllReduceAlgorithm{.overlap = false}},
                           {"tree", AllReduceAlgorithm{.collective = Collective::Tree}},
                           {"asynchronous", ParameterServerAlgorithm{.mode = ServerMode::Async}},
                           {"stale", ParameterServerAlgorithm{.mode = ServerMode::Stale}},
                           {"pipedream", pipeline(ScheduleChoice::PipeDream)}});
    return all;
}

RunSpec specOf(const Choice& choice, RunOn runOn, std::int64_t steps) {
    RunSpec spec = smallSpec(runOn, choice.workers, 8);
    spec.model = MlpModel{{24, 24, 24}};
    spec.algorithm = choice.algorithm;
    spec.stop = {.steps = steps};
    return spec;
}

/// A ring without weights, whose passes take 3 ms.
RunSpec timedRing(std::int64_t workers) {
    RunSpec spec = smallSpec(RunOn::Virtual, workers, 1);
    spec.algorithm = AllReduceAlgorithm{.overlap = false};
    spec.weights = {.modelled = true, .megabytes = 1};
    spec.cluster.times = {.forwardMs = 1, .backwardInputMs = 1, .backwardWeightMs = 1};
    spec.stop = {.steps = 2};
    return spec;
}

RunSpec servingSpec(RunOn runOn) {
    RunSpec spec = smallSpec(runOn, 2, 8);
    spec.task = Task::Serve;
    spec.requests.count = 40;
    return spec;
}

/// Spans are rounded to nanoseconds.
#define COMPARE_SECONDS(a, b, tolerance) \
    QVERIFY2(std::abs((a) - (b)) <= (tolerance), qPrintable(QStringLiteral("%1 and %2").arg(a).arg(b)))

/// The spans of a simulated run, cut to the time from the first server's second update to its third.
std::vector<Event> thirdServerStepOf(const RunSpec& spec) {
    const std::vector<Span> spans = eventsOfKind<Span>(TracedRun(spec).events);
    std::vector<Nanoseconds> updates;
    for (const Span& span : spans)
        if (span.phase == Phase::Update && span.stamp.rank.value == spec.workers)
            updates.push_back(span.stamp.at);
    std::vector<Event> cut;
    for (Span span : spans) {
        for (Nanoseconds* time : {&span.begin, &span.stamp.at})
            *time = std::clamp(*time, updates.at(1), updates.at(2));
        cut.emplace_back(span);
    }
    return cut;
}

void checkAgainstSpans(const Report& report, const std::vector<Event>& events) {
    QCOMPARE(report.error, std::string());
    for (const Span& span : eventsOfKind<Span>(events))
        QCOMPARE(span.transferOnly, span.phase == Phase::Synchronise);
    const bool simulated = report.spec.runOn == RunOn::Virtual;
    const std::vector<TimeSplit> spans = splitOfSpans(events);
    QCOMPARE(report.timeSplit.size(), simulated ? report.rankTraffic.size() : report.phases.size());
    for (std::size_t rank = 0; rank < report.timeSplit.size(); ++rank) {
        const auto [compute, transfer, waiting, idle] = report.timeSplit[rank];
        QVERIFY(compute >= 0 && transfer >= 0 && waiting >= 0);
        COMPARE_SECONDS(compute + transfer + waiting, report.seconds, 1e-11);
        if (!simulated || rank >= spans.size()) continue;
        COMPARE_SECONDS(compute, spans[rank].compute, 1e-6);
        COMPARE_SECONDS(transfer, spans[rank].transfer, 1e-6);
        QVERIFY(spans[rank].waiting <= waiting + 1e-6);
    }
    const auto any = [&](double TimeSplit::*part) {
        return std::ranges::any_of(report.timeSplit, [&](const TimeSplit& rank) { return rank.*part > 0; });
    };
    QVERIFY(any(&TimeSplit::compute));
    if (simulated || !report.serving) QCOMPARE(any(&TimeSplit::transfer), report.traffic.messages > 0);
}

}  // namespace

class TestTimeSplit : public QObject {
    Q_OBJECT
    static void addVariants() {
        QTest::addColumn<int>("variant");
        int index = 0;
        for (const Choice& choice : variants()) QTest::newRow(choice.name) << index++;
    }
    static Choice variant() {
        QFETCH(int, variant);
        return variants()[static_cast<std::size_t>(variant)];
    }

  private Q_SLOTS:
    void split_addsUpAndAgreesWithTheSpans_data() { addVariants(); }
    void split_addsUpAndAgreesWithTheSpans() {
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads}) {
            const TracedRun run(specOf(variant(), runOn, 3));
            checkAgainstSpans(run.report, run.events);
        }
    }

    void serving_isSplitToo() {
        for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads}) {
            const TracedRun run(servingSpec(runOn));
            checkAgainstSpans(run.report, run.events);
            QVERIFY(splitOfSpans(run.events).at(0).waiting > 0);
        }
    }

    void slowLink_transfersWhileTheOthersWait() {
        RunSpec spec = serverWithSlowLink();
        spec.cluster.link.sharing = LinkSharing::Fifo;  // each message then has its links to itself
        const Report report = train(spec).report;
        const double bytes = 4.0 * static_cast<double>(report.parameters), latency = 50e-6;
        COMPARE_SECONDS(report.timeSplit[0].transfer, 10 * 2 * (latency + bytes / 1.25e6), 1e-9);
        for (std::size_t rank = 1; rank < 6; ++rank) {
            COMPARE_SECONDS(report.timeSplit[rank].transfer, 10 * 2 * (latency + bytes / 1.25e8), 1e-9);
            QVERIFY(report.timeSplit[rank].waiting > 0.95 * report.seconds);
        }
        QVERIFY(report.bottleneck.text().starts_with(
            "Worker 0's 10 Mbit/s link is the bottleneck. The other five "
            "workers wait for 99% of every step, and computation and transfers take the other "));
    }

    void straggler_isTheBottleneck_ifAFasterServerWouldHardlyHelp() {
        RunSpec spec = timedRing(16);
        spec.algorithm = ParameterServerAlgorithm{};
        spec.stop = {.steps = 40};
        QCOMPARE(train(spec).report.bottleneck.kind, BottleneckKind::Server);
        spec.cluster.link.sharing = LinkSharing::Fifo;  // both directions are then busy at once
        QVERIFY(train(spec).report.bottleneck.text().starts_with(
            "The server's 1 Gbit/s link is saturated by 16 workers."));
        spec.cluster.overrides = {{.worker = 3, .speed = 0.015}};
        const Bottleneck found = train(spec).report.bottleneck;
        QCOMPARE(found.kind, BottleneckKind::Worker);
        QCOMPARE(found.rank, std::optional(3));
    }

    void equalRing_neverWaits_evenIfLatencyLimitsIt() {
        RunSpec spec = timedRing(5);
        spec.cluster.link.latencyUs = 20'000;
        for (const bool overlap : {false, true}) {
            std::get<AllReduceAlgorithm>(spec.algorithm).overlap = overlap;
            const Report report = train(spec).report;
            for (const TimeSplit& rank : report.timeSplit) QVERIFY(rank.waiting < 1e-6 * report.seconds);
        }
    }

    void straggler_makesTheRingWaitForIt() {
        RunSpec spec = timedRing(4);
        spec.cluster.overrides = {{.worker = 2, .speed = 0.1}};
        const TracedRun run(spec);
        for (std::size_t rank = 0; rank < 4; ++rank)
            if (rank == 2)
                QVERIFY(run.report.timeSplit[rank].waiting < 1e-3);
            else
                COMPARE_SECONDS(run.report.timeSplit[rank].waiting, 2 * 27e-3, 15e-3);
        for (const Span& span : eventsOfKind<Span>(run.events))
            if (span.phase == Phase::Wait && span.stamp.rank == Rank{3}) QCOMPARE(span.peer, Rank{2});
    }

    void largeRing_hasABoundedNumberOfSpans() {
        RunSpec spec = timedRing(100);
        spec.cluster.overrides = {{.worker = 0, .gbitPerS = 0.01}};
        const TracedRun run(spec);
        checkAgainstSpans(run.report, run.events);
        const auto ofRank50 = std::ranges::count_if(eventsOfKind<Span>(run.events), [](const Span& span) {
            return span.stamp.rank == Rank{50} && span.step == 0 && !computesIn(span.phase);
        });
        QVERIFY(ofRank50 > 2 && ofRank50 <= 33);
        QVERIFY(run.report.timeSplit[50].waiting > 0.8 * run.report.seconds);
    }

    void preview_agreesWithTheSimulatedRun_data() { addVariants(); }
    void preview_agreesWithTheSimulatedRun() {
        RunSpec spec = specOf(variant(), RunOn::Virtual, 20);
        if (spec.workers > 2) spec.cluster.overrides = {{.worker = 1, .speed = 0.5, .gbitPerS = 0.1}};
        const std::vector<Event> preview = previewStep(resolveRun(spec));
        QVERIFY(!preview.empty());
        spec.stop.steps = std::get<RunStarted>(preview.front()).plannedSteps;
        const TracedRun run(spec);
        QCOMPARE(eventsOfKind<Message>(preview).size(), eventsOfKind<Message>(run.events).size());
        const auto predicted = splitOfSpans(preview);
        std::vector<TimeSplit> measured = splitOfSpans(run.events);
        if (const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
            server && server->mode == ServerMode::Sync) {
            spec.stop.steps = 4;
            measured = splitOfSpans(thirdServerStepOf(spec));
        }
        QCOMPARE(predicted.size(), measured.size());
        for (std::size_t rank = 0; rank < measured.size(); ++rank)
            for (const auto part : {&TimeSplit::compute, &TimeSplit::transfer, &TimeSplit::waiting})
                COMPARE_SECONDS(predicted[rank].*part, measured[rank].*part, 1e-7);
    }

    void previewOfALargeRing_estimatesItsTransfersWithoutMessages() {
        RunSpec spec = timedRing(40);
        spec.stop = {.steps = 1};
        spec.cluster.overrides = {{.worker = 7, .speed = 0.1}};
        const std::vector<Event> preview = previewStep(resolveRun(spec));
        QVERIFY(eventsOfKind<Message>(preview).empty());
        const Report report = train(spec).report;
        const auto predicted = splitOfSpans(preview);
        // The estimate counts the latency of all 78 ring steps, which overlap while a rank catches up. It
        // misses that a rank may send one ring step (250 µs) ahead of what it receives.
        for (std::size_t rank = 0; rank < 40; ++rank) {
            const double excess = predicted.at(rank).transfer - report.timeSplit[rank].transfer;
            QVERIFY2(excess > -2 * 250e-6 && excess < 78 * 50e-6 + 1e-6, qPrintable(QString::number(excess)));
        }
        QCOMPARE(previewVerdict(resolveRun(spec)).bottleneck.rank, std::optional(7));
    }

    void previewBottleneck_isThatOfTheRun() {
        const RunSpec spec = serverWithSlowLink();
        const Bottleneck predicted = previewVerdict(resolveRun(spec)).bottleneck,
                         measured = train(spec).report.bottleneck;
        QCOMPARE(predicted.cause, measured.cause);
        // Between the cause and the saving, one gives its part of the account, and the other the measured
        // waits.
        const auto savingIn = [](const std::string& cost) { return cost.substr(cost.rfind(". ")); };
        QVERIFY(savingIn(predicted.cost).contains("a step would take"));
        QCOMPARE(savingIn(predicted.cost), savingIn(measured.cost));
        QCOMPARE(predicted.rank, measured.rank);
    }

    void previewOfServing_showsABatchForEachReplica() {
        const auto split = splitOfSpans(previewStep(resolveRun(servingSpec(RunOn::Virtual))));
        QCOMPARE(split.size(), std::size_t{2});
        for (const TimeSplit& replica : split) QVERIFY(replica.compute > 0 && replica.transfer > 0);
    }

    void realMachinesAndDeadlocks_haveNoPreview() {
        RunSpec spec = smallSpec(RunOn::Threads, 4, 8);
        QVERIFY(previewStep(resolveRun(spec)).empty());
        QCOMPARE(previewVerdict(resolveRun(spec)).bottleneck, Bottleneck{});
        spec.runOn = RunOn::Virtual;
        spec.algorithm = AllReduceAlgorithm{.collective = Collective::SendFirst};
        QVERIFY(previewStep(resolveRun(spec)).empty());
    }
};

RONDO_TEST(TestTimeSplit)

}  // namespace tst_time_split

#include "tst_time_split.moc"
