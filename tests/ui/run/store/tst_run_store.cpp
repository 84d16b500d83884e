#include <QSignalSpy>
#include <QTest>
#include <boost/json/serialize.hpp>
#include <cmath>

#include "tests/support/samples/made_events.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "ui/kit/rank_words.h"
#include "ui/run/store/fault_times.h"
#include "ui/run/store/focus.h"
#include "ui/run/store/run_store.h"
#include "ui/run/store/step_history.h"

namespace tst_run_store {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::RingRun;

class tst_run_store : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void wholeRun_isCountedExactly_data() {
        QTest::addColumn<int>("workers");
        QTest::addColumn<int>("steps");
        for (const int workers : {1, 2, 4, 7}) QTest::addRow("workers=%d steps=30", workers) << workers << 30;
    }
    void wholeRun_isCountedExactly() {
        QFETCH(int, workers);
        QFETCH(int, steps);
        const RingRun run{.workers = workers, .steps = steps};
        RunStore store;
        store.apply(run.all());
        QCOMPARE(store.workers(), workers);
        QCOMPARE(store.spec(), run.spec());
        QCOMPARE(store.state(), RunState::Finished);
        QCOMPARE(static_cast<int>(store.steps().size()), steps);
        QCOMPARE(store.duration(), steps * RingRun::kStepNs * 1e-9);
        QCOMPARE(static_cast<int>(store.lanes().size()), 2 * workers);
        QCOMPARE(static_cast<int>(store.links().size()), workers > 1 ? workers : 0);
        const qint64 perLink = qint64{steps} * 2 * 2 * (workers - 1);
        double binned = 0;
        for (int rank = 0; rank < workers; ++rank)
            binned += store.linkHistory().rates({{.index = rank}}, -1, 1023, 1, {}).front() * 1024;
        for (const auto& [link, counter] : store.links()) {
            QCOMPARE(link.to, (link.from + 1) % workers);
            QCOMPARE(counter.messages, perLink);
            QCOMPARE(counter.payloadBytes, perLink * RingRun::kPayload);
        }
        QCOMPARE(binned, static_cast<double>(perLink * RingRun::kPayload * (workers > 1 ? workers : 0)));
        QCOMPARE(store.prediction().stepSeconds.value(), 0.0115);
        QCOMPARE(store.report(), QByteArray("{\"status\": \"finished\"}"));
        QCOMPARE(store.eventsSeen(), static_cast<quint64>(run.all().size()));
    }

    void predictionOfTheRun_isUsedUnchanged_data() {
        QTest::addColumn<QString>("settings");
        QTest::newRow("ring in simulated time") << R"({"run_on": "virtual", "stop": {"steps": 70}})";
        QTest::newRow("threads") << R"({"run_on": "threads", "stop": {"steps": 7}})";
        QTest::newRow("gossip")
            << R"({"run_on": "virtual", "algorithm": {"kind": "gossip"}, "stop": {"steps": 3}})";
    }
    void predictionOfTheRun_isUsedUnchanged() {
        QFETCH(QString, settings);
        const auto spec = parseRunSpec(settings.toStdString());
        QVERIFY(spec.ok());
        const Prediction brought = predict(*spec);
        RunStarted started;
        // Other settings, so that a prediction made from them would differ.
        started.spec = R"({"workers": 64, "stop": {"steps": 1}})";
        started.prediction = boost::json::serialize(toJson(brought));
        RunStore store;
        const std::vector<Event> batch{started};
        store.apply(batch);
        const Prediction& taken = store.prediction();
        QCOMPARE(taken.sentPerStep, brought.sentPerStep);
        QCOMPARE(taken.messagesPerStep, brought.messagesPerStep);
        QCOMPARE(taken.parameters, brought.parameters);
        QCOMPARE(taken.steps, brought.steps);
        QCOMPARE(taken.seconds, brought.seconds);
        QCOMPARE(taken.stepSeconds, brought.stepSeconds);
        QCOMPARE(taken.samplesPerSecond, brought.samplesPerSecond);
        QCOMPARE(taken.secondEigenvalue, brought.secondEigenvalue);
    }

    void predictionThatLeavesTheTrafficOut_isCompleted_data() {
        QTest::addColumn<QString>("prediction");
        QTest::newRow("nothing") << QString();
        QTest::newRow("no object") << "[1, 2";
        QTest::newRow("seconds only") << R"({"seconds": 3.5})";
        QTest::newRow("no steps") << R"({"messages_per_step": 4, "traffic": {"per_rank": [{"sent": 8}]}})";
        QTest::newRow("steps of nothing")
            << R"({"steps": 0, "messages_per_step": 4, "traffic": {"per_rank": [{"sent": 8}]}})";
        QTest::newRow("more than 64 bits hold")
            << R"({"steps": 2, "messages_per_step": 4, "traffic": {"per_rank": [{"sent": 1e19}]}})";
        QTest::newRow("a rank that is none")
            << R"({"steps": 2, "messages_per_step": 4, "traffic": {"per_rank": [7]}})";
    }
    void predictionThatLeavesTheTrafficOut_isCompleted() {
        QFETCH(QString, prediction);
        RunSpec spec;
        spec.stop.steps = 5;
        RunStarted started;
        started.spec = toText(spec);
        started.prediction = prediction.toStdString();
        RunStore store;
        const std::vector<Event> batch{started};
        store.apply(batch);
        QCOMPARE(store.prediction().sentPerStep, predict(spec).sentPerStep);
    }

    void batches_ofAnySizeGiveTheSame_data() {
        QTest::addColumn<int>("size");
        for (const int size : {1, 7, 1000}) QTest::addRow("size=%d", size) << size;
    }
    void batches_ofAnySizeGiveTheSame() {
        QFETCH(int, size);
        const auto events = RingRun{}.all();
        RunStore whole, pieces;
        whole.apply(events);
        for (std::size_t i = 0; i < events.size(); i += static_cast<std::size_t>(size)) {
            pieces.apply(
                std::span(events).subspan(i, std::min(events.size() - i, static_cast<std::size_t>(size))));
        }
        QCOMPARE(pieces.steps().size(), whole.steps().size());
        QCOMPARE(pieces.messagesEver(), whole.messagesEver());
        for (std::size_t i = 0; i < whole.lanes().size(); ++i) {
            QCOMPARE(pieces.lanes()[i].rank(), whole.lanes()[i].rank());
            QCOMPARE(pieces.lanes()[i].lane(), whole.lanes()[i].lane());
            QCOMPARE(pieces.lanes()[i].spans().size(), whole.lanes()[i].spans().size());
        }
        for (const auto& [link, counter] : whole.links())
            QCOMPARE(pieces.links().at(link).payloadBytes, counter.payloadBytes);
    }

    void interruptedRun_isOverUntilTheNextBegins() {
        RunStore store;
        store.interrupt();
        QVERIFY(!store.over());  // there is no run
        store.apply(test::madeRun(3, false));
        QVERIFY(!store.over());
        int stateChanges = 0;
        connect(&store, &RunStore::changed, this,
                [&](const RunStore::Changes& c) { stateChanges += c.state; });
        store.interrupt();
        store.interrupt();
        QVERIFY(store.interrupted() && store.over() && !store.ended());
        QCOMPARE(stateChanges, 1);
        store.apply(test::madeRun(3));
        QVERIFY(!store.interrupted() && store.over());
        store.interrupt();
        QVERIFY(!store.interrupted());  // its end has arrived
    }

    void lanes_areInOrderWhateverArrivesFirst() {
        RunStore store;
        store.apply(RingRun{}.start());
        std::vector<Event> spans;
        for (const auto& [rank, lane] : {std::pair{2, Lane::Communication},
                                         {0, Lane::Compute},
                                         {2, Lane::Compute},
                                         {0, Lane::Communication},
                                         {1, Lane::Compute}}) {
            Span span;
            span.stamp.rank = Rank{rank};
            span.stamp.at = Nanoseconds{100};
            span.lane = lane;
            span.step = rank;
            spans.push_back(span);
            spans.push_back(span);
        }
        store.apply(spans);
        std::vector<std::pair<int, Lane>> order;
        for (const SpanLane& lane : store.lanes()) {
            order.emplace_back(lane.rank(), lane.lane());
            QCOMPARE(lane.spans().size(), std::size_t{2});
            QCOMPARE(lane.spans()[0].step, lane.rank());
        }
        QVERIFY(std::is_sorted(order.begin(), order.end()));
        QCOMPARE(order.size(), std::size_t{5});
        QVERIFY(laneOf(store, 2, Lane::Compute) != nullptr);
        QVERIFY(laneOf(store, 1, Lane::Communication) == nullptr);
    }

    void newRun_forgetsTheOneBefore() {
        RunStore store;
        store.apply(RingRun{.workers = 7}.all());
        QSignalSpy spy(&store, &RunStore::changed);
        store.apply(RingRun{.workers = 2, .steps = 3}.start());
        QCOMPARE(spy.count(), 1);
        QVERIFY(spy[0][0].value<RunStore::Changes>().reset);
        QCOMPARE(store.workers(), 2);
        QVERIFY(store.steps().empty() && store.lanes().empty() && store.links().empty() &&
                store.report().isEmpty());
        QCOMPARE(store.state(), RunState::Running);
        QCOMPARE(store.duration(), 0.0);
    }

    void stateAfterTheEnd_isIgnoredUntilTheNextRun() {
        RunStore store;
        QVERIFY(!store.ended());
        store.apply(RingRun{}.all());
        QVERIFY(store.ended());
        RunStateChanged late;
        late.state = RunState::Paused;
        store.apply(std::vector<Event>{late});
        QCOMPARE(store.state(), RunState::Finished);
        store.apply(RingRun{}.start());
        QVERIFY(!store.ended());
        store.apply(std::vector<Event>{late});
        QCOMPARE(store.state(), RunState::Paused);
    }

    void changes_nameTheDataThatABatchChanged() {
        RunStore store;
        store.apply(RingRun{}.start());
        QSignalSpy spy(&store, &RunStore::changed);
        Throughput gauge;
        gauge.samplesPerSecond = 1234;
        const std::vector<Event> batch{gauge};
        store.apply(batch);
        const auto changes = spy[0][0].value<RunStore::Changes>();
        QVERIFY(changes.has<Throughput>() && !changes.reset && !changes.state);
        QVERIFY((!changes.has<Span, Message, StepCompleted>()));
        store.apply({});
        QCOMPARE(spy.count(), 1);
    }

    void byteCurve_sumsTransfersInAnyOrder_andKeepsTheirBytesWhenItThins() {
        ByteCurve curve;
        curve.add(2, 4, 200, 256);
        QCOMPARE(curve.bytesBy(3), 100.0);
        curve.add(1, 3, 20, 256);
        curve.add(std::nan(""), 5, 7, 256);
        for (const auto& [seconds, bytes] : {std::pair(1.0, 0.0), {2, 10}, {2.5, 65}, {3.5, 170}, {9, 220}})
            QCOMPARE(curve.bytesBy(seconds), bytes);
        for (int second = 10; second < 100'000; ++second) curve.add(second, second + 0.5, 8, 256);
        QVERIFY(curve.points() <= 256);
        QCOMPARE(curve.bytesBy(1e6), 220 + 8 * 99'990.0);
        QVERIFY(std::abs(curve.bytesBy(50'010) - 400'220) < 8);
        QCOMPARE(curve.bytesBy(99'999.25) - curve.bytesBy(99'998.5), 4.0);
    }

    void rates_stayWithinTheCapacityOfASlowLink() {
        constexpr double kCapacity = 1.25e6;  // 10 Mbit/s
        RunStarted started;
        started.spec = R"({"run_on": "virtual", "workers": 2, "stop": {"steps": 1},
                           "cluster": {"overrides": [{"worker": 1, "gbit_per_s": 0.01, "latency_us": 30000}]}})";
        started.workers = 2;
        started.virtualTime = true;
        std::vector<Event> events{started};
        Nanoseconds left{0};
        for (const std::int64_t bytes : {500'000, 1000, 1000, 20'000, 1000, 300'000}) {  // back to back
            Message message{.from = Rank{0}, .to = Rank{1}, .payloadBytes = bytes, .begin = left};
            left += Nanoseconds{bytes * 800};
            message.stamp = {.rank = Rank{1}, .at = left + Nanoseconds{30'000'000}};
            events.emplace_back(message);
        }
        RunStore store;
        store.apply(events);
        QVERIFY(store.linkHistory().busiest(store.capacities()) == NetworkLink{.index = 1});
        const LinkDirection incoming{{.index = 1}, false};
        QCOMPARE(store.capacities().of(incoming), std::optional(kCapacity));
        const double peak = std::ranges::max(store.linkHistory().rates(incoming, 0, 1, 1000, {}));
        QVERIFY2(std::abs(peak / kCapacity - 1) < 1e-6, qPrintable(QString::number(peak)));
    }

    void messages_areBoundedAndCounted() {
        RunStore store;
        store.apply(RingRun{}.start());
        const std::vector<Event> many(200'000, Message{});
        store.apply(many);
        QVERIFY(store.messages().size() <= 65'536 && store.messages().size() >= 32'768);
        QCOMPARE(store.messagesEver(), quint64{200'000});
    }

    void notANumber_isKept() {
        RunStore store;
        store.apply(RingRun{.nanAtStep = 41}.all());
        QVERIFY(std::isfinite(store.steps()[40].loss));
        QVERIFY(std::isnan(store.steps()[41].loss));
    }

    void impossibleRanks_areIgnored() {
        RunStore store;
        store.apply(RingRun{}.start());
        Span span;
        span.stamp.rank = Rank{2'000'000'000};
        Message message;
        message.from = Rank{-5};
        message.to = Rank{2'000'000'000};
        const std::vector<Event> batch{span, message};
        store.apply(batch);
        QVERIFY(store.lanes().empty() && store.links().empty());
    }

    // Ranks are numbered anew whenever workers leave or join.
    void workersKeepTheirPlaces_whenOthersLeaveOrJoin() {
        RunSpec spec;
        spec.workers = 3;
        spec.algorithm = ParameterServerAlgorithm{.servers = 1};
        spec.stop.steps = 10;
        RunStarted started;
        started.spec = toText(spec);
        started.workers = 3;
        RunStore store;
        store.apply(std::vector<Event>{started});
        const auto at = [](int second) { return Nanoseconds{second * 1'000'000'000LL}; };
        const auto world = [&](int second, std::uint32_t generation, int workers) {
            WorldChanged changed;
            changed.stamp.at = at(second);
            changed.generation = generation;
            changed.workers = workers;
            return changed;
        };
        const auto push = [&](int second, int from, int to) {
            Message message;
            message.stamp.at = at(second);
            message.stamp.rank = message.to = Rank{to};
            message.from = Rank{from};
            message.payloadBytes = 100;
            return message;
        };
        // The server is rank 3, then 2, then 5; the latecomers are ranks 3 and 4.
        store.apply(std::vector<Event>{world(0, 0, 3), push(1, 0, 3), world(2, 1, 2), push(3, 0, 2),
                                       world(4, 2, 5), push(5, 0, 5), push(6, 4, 5)});
        QCOMPARE(store.links().size(), std::size_t{2});
        QCOMPARE(store.links().at({0, 3}).payloadBytes, 300);
        QCOMPARE(store.links().at({5, 3}).payloadBytes, 100);
        const RankPlaces& places = store.places();
        QCOMPARE(places.joined(), 2);
        QCOMPARE(places.rankAt(2, 1).value, 2);
        QCOMPARE(places.rankAt(2, 3).value, kNone);
        QCOMPARE(places.rankAt(3, 3).value, 2);
        QCOMPARE(places.rankAt(4, 3).value, kNone);
        QCOMPARE(places.rankAt(4, 5).value, 3);
        const RankNames names = RankNames::of(store);
        const QStringList called{rankName(2, names), rankName(3, names), rankName(4, names),
                                 rankName(5, names)};
        QCOMPARE(called, QStringList({"Worker 2", "Server 0", "Worker 3", "Worker 4"}));
        QCOMPARE(rankNumber(3, names) + rankNumber(4, names), QString("S03"));
    }

    void faults_endWithTheirWorld_andContinueInTheNext() {
        RunStore store;
        store.apply(RingRun{.ended = false}.start());
        const auto at = [](int second) { return Nanoseconds{second * 1'000'000'000LL}; };
        FaultHappened killed, slow;
        killed.stamp.rank = Rank{1};
        killed.stamp.at = slow.stamp.at = at(1);
        killed.kind = FaultKind::Kill;
        killed.seconds = 0.5;  // a killed worker is gone for good all the same
        slow.stamp.rank = Rank{3};
        WorldChanged first, second;
        first.workers = 4;
        second.workers = 3;
        second.stamp.at = at(5);
        store.apply(std::vector<Event>{first, killed, slow});
        QVERIFY(isGone(store.faults(), 1, 100));
        slow.stamp.rank = Rank{1};  // the same worker now
        store.apply(std::vector<Event>{second, slow});
        QVERIFY(isGone(store.faults(), 1, 4.9) && !isGone(store.faults(), 1, 5.1));
        QCOMPARE(store.faults().size(), std::size_t{3});
        QVERIFY(activeAt(store.faults()[1], 4.9) && !activeAt(store.faults()[1], 5.1));
        QVERIFY(!activeAt(store.faults()[2], 4.9) && activeAt(store.faults()[2], 100));
    }

    void links_keepTheirBytesButNotTheirRoutes_whenAWorkerLeaves() {
        RunStore store;
        store.apply(RingRun{.ended = false}.all());
        WorldChanged fewer;
        fewer.stamp.at = Nanoseconds{static_cast<std::int64_t>(store.duration() * 1e9)};
        fewer.workers = 3;
        RouteChosen route;
        route.stamp = fewer.stamp;
        route.stamp.rank = Rank{2};
        route.peer = Rank{1};
        route.relayed = true;
        store.apply(std::vector<Event>{fewer, route});
        QVERIFY(store.links().at({3, 0}).payloadBytes > 0);
        QVERIFY(store.isRelayed({1, 2}) && store.isRelayed({2, 1}) && !store.isRelayed({0, 1}));
        store.apply(std::vector<Event>{fewer});
        QVERIFY(!store.isRelayed({1, 2}));
    }

    void unreadableSettings_giveDefaultsNotACrash() {
        RunStarted started;
        started.spec = "{not json";
        started.prediction = "[";
        started.workers = 3;
        RunStore store;
        const std::vector<Event> batch{started};
        store.apply(batch);
        QCOMPARE(store.workers(), 3);
        QCOMPARE(store.spec(), RunSpec{});
    }

    void longRun_isRememberedInBoundedMemory() {
        const Remembered most{.spans = 500, .steps = 40, .events = 10, .notices = 5};
        RunStore store(nullptr, most);
        const RingRun run{.workers = 3, .steps = 1000, .evaluateEvery = 2};
        store.apply(run.start());
        for (int i = 0; i < run.steps; ++i) {
            store.apply(run.step(i));
            const std::vector<Event> notice{Notice{}};
            store.apply(notice);
            std::size_t spans = 0;
            for (const SpanLane& lane : store.lanes()) spans += lane.spans().size();
            QVERIFY(spans <= most.spans);
        }
        QVERIFY(store.steps().size() <= most.steps && store.steps().size() >= most.steps / 2);
        QCOMPARE(store.stepHistory().ever(), quint64{1000});
        QCOMPARE(store.steps().back().step, 999);
        QVERIFY(std::abs(secondsOfStep(store.steps(), 0) - 0.012) < 1e-9);
        QVERIFY(store.evaluations().size() <= most.events);
        QCOMPARE(store.evaluationsEver(), quint64{500});
        QCOMPARE(store.notices().size(), most.notices);
        for (const SpanLane& lane : store.lanes()) {
            QVERIFY(lane.forgottenBefore().has_value());
            QVERIFY(!lane.spans().empty());
        }
    }

    void store_knowsThePhasesOfARun() {
        RunStore store;
        store.apply(RingRun{}.all());
        QVERIFY(store.hadPhase(Phase::BackwardInput) && !store.hadPhase(Phase::BackwardWeight));
        QVERIFY(!store.splitBackward());
        Span half;
        half.stamp.rank = Rank{0};
        half.phase = Phase::BackwardInput;
        Span other = half;
        other.phase = Phase::BackwardWeight;
        const std::vector<Event> batch{half, other};
        store.apply(batch);
        QVERIFY(store.hadPhase(Phase::BackwardWeight) && store.splitBackward());
        store.apply(RingRun{}.start());
        QVERIFY(!store.hadPhase(Phase::BackwardWeight) && !store.splitBackward());
    }

    void ranks_reachTheServerOfTheMostClients_andNoFurther() {
        RunStore store;
        RunStarted started;
        started.workers = 2'000'000'000;
        Message update;
        update.stamp.rank = update.to = Rank{20'000};
        WorldChanged damaged;
        damaged.workers = started.workers;
        store.apply(std::vector<Event>{started, update, damaged});
        QCOMPARE(store.messages().size(), std::size_t{1});
        QCOMPARE(store.places().workersAt(1), 20'001);
    }

    void lookups_agreeWithTheSteps() {
        RunStore store;
        store.apply(RingRun{}.all());
        const auto& steps = store.steps();
        QCOMPARE(*stepIndexAt(steps, 0), std::size_t{0});
        QCOMPARE(*stepIndexAt(steps, 0.012 * 10 + 0.001), std::size_t{10});
        QCOMPARE(*stepIndexAt(steps, 1e9), steps.size() - 1);
        QVERIFY(!stepIndexAt({}, 1));
        QCOMPARE(*indexOfStep(steps, 17), std::size_t{17});
        QVERIFY(!indexOfStep(steps, 60));
        QVERIFY(std::abs(secondsOfStep(steps, 17) - 0.012) < 1e-9);
    }

    void focus_tellsOnlyOfChanges() {
        Focus focus;
        QSignalSpy cursor(&focus, &Focus::cursorChanged), selection(&focus, &Focus::selectionChanged);
        focus.setCursor(1.5);
        focus.setCursor(1.5);
        QCOMPARE(cursor.count(), 1);
        focus.selectRank(2);
        focus.selectLink(LinkId{0, 1});
        QVERIFY(!focus.rank() && focus.link());
        focus.clear();
        focus.clear();
        QVERIFY(!focus.cursor() && !focus.link());
        QCOMPARE(selection.count(), 3);
        QCOMPARE(cursor.count(), 2);
    }
};

RONDO_TEST(tst_run_store)

}  // namespace tst_run_store

#include "tst_run_store.moc"
