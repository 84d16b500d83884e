// A worker keeps its place when others leave or join, also in recordings that do not say who is who.
#include <QTest>

#include "engine/results/simulated_class.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/runs/stored_events.h"
#include "tests/support/test_main.h"
#include "ui/kit/rank_words.h"
#include "ui/run/store/run_store.h"

namespace tst_rank_places {

using namespace rondo;
using namespace rondo::ui;
using Places = std::vector<int>;

namespace {

Stamp at(int second, int rank = kNone) {
    return {.rank = Rank{rank}, .at = std::chrono::seconds(second)};
}

RunStarted startOf(RunOn runOn, const AlgorithmSpec& algorithm = AllReduceAlgorithm{}) {
    RunSpec spec;
    spec.runOn = runOn;
    spec.algorithm = algorithm;
    spec.stop.steps = 10;
    return {.spec = toText(spec), .workers = 4};
}

WorldChanged world(int second, int workers) {
    return {.stamp = at(second), .workers = workers};
}

/// The worker with number n is member 10 + n, and has the process 100 + n.
WorkersPlaced placed(const std::vector<std::int32_t>& numbers) {
    WorkersPlaced event{.numbers = numbers};
    for (const std::int32_t number : numbers) {
        event.members.push_back(static_cast<std::uint32_t>(10 + number));
        event.processes.push_back(100 + number);
    }
    return event;
}

ClassMeasured machines(const std::vector<std::string>& names) {
    MeasuredClass measured;
    for (const std::string& name : names) measured.machines.push_back({.name = name});
    return {{}, classEventText(measured, {})};
}

MemberChanged trains(std::uint32_t member, const char* name, int rank) {
    return {.state = MemberChanged::State::Training, .member = member, .name = name, .rank = Rank{rank}};
}

/// As they are read from a recording, one at a time.
std::vector<Event> repaired(const std::vector<Event>& stored) {
    PlacesRepair repair;
    std::vector<Event> events;
    for (const Event& event : stored) std::ranges::move(repair.take({event}), std::back_inserter(events));
    std::ranges::move(repair.finish(), std::back_inserter(events));
    return events;
}

Places placesAt(const RunStore& store, double seconds) {
    Places places;
    for (Rank rank{0}; rank.value < store.places().workersAt(seconds) + store.places().servers();
         ++rank.value) {
        places.push_back(store.places().placeOf(rank, seconds).value);
        if (store.places().rankAt(places.back(), seconds) != rank) return {};
    }
    return places;
}

}  // namespace

class TestRankPlaces : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void survivorsKeepTheirPlaces_andOneThatReturnsGetsItsOwn() {
        RunStore store;
        store.apply(std::vector<Event>{startOf(RunOn::Processes, ParameterServerAlgorithm{}),
                                       placed({0, 1, 2, 3}), world(0, 4), placed({0, 2, 3}), world(2, 3),
                                       Message{.stamp = at(3, 3), .from = Rank{1}, .to = Rank{3}},
                                       placed({0, 2, 3, 4, 1}), world(4, 5)});
        QCOMPARE(placesAt(store, 1), Places({0, 1, 2, 3, 4}));
        QCOMPARE(placesAt(store, 3), Places({0, 2, 3, 4}));
        QCOMPARE(placesAt(store, 5), Places({0, 2, 3, 5, 1, 4}));
        QVERIFY(store.links().contains({2, 4}));
        QCOMPARE(rankName(5, RankNames::of(store)), QString("Worker 4"));
        QCOMPARE(store.places().processAt(2, 3), 102);
        QCOMPARE(store.places().processAt(1, 3), 0);
    }

    void earlierRecording_isReadFromItsKills() {
        RunStore store;
        const auto kill = [](int second, int rank) {
            return FaultHappened{at(second, rank), FaultKind::Kill};
        };
        store.apply(repaired(
            {startOf(RunOn::Processes), world(0, 4), kill(1, 1), world(2, 3), kill(3, 1), world(4, 2)}));
        QCOMPARE(placesAt(store, 3), Places({0, 2, 3}));
        QCOMPARE(placesAt(store, 5), Places({0, 3}));
        QCOMPARE(store.faults().back().stamp.rank.value, 2);
    }

    void earlierRecordingOfAClass_isReadFromItsMachines() {
        RunStore store;
        store.apply(repaired({startOf(RunOn::Lab), world(0, 4), machines({"a", "b", "c", "d"}), world(2, 3),
                              machines({"a", "c", "d"}), world(4, 4), machines({"a", "c", "d", "new"}),
                              world(6, 5), machines({"a", "c", "d", "new", "b"})}));
        QCOMPARE(placesAt(store, 3), Places({0, 2, 3}));
        QCOMPARE(placesAt(store, 5), Places({0, 2, 3, 4}));
        QCOMPARE(placesAt(store, 7), Places({0, 2, 3, 4, 1}));
        QCOMPARE(store.capacities().measured().names(),
                 std::vector<std::string>({"a", "b", "c", "d", "new"}));
    }

    void unpluggedMachine_isTheOnlyOneWithItsName() {
        RunStore store;
        store.apply(std::vector<Event>{startOf(RunOn::Lab), placed({0, 1, 2, 3}), world(0, 4),
                                       trains(10, "a", 0), trains(11, "b", 1), trains(12, "c", 2),
                                       trains(13, "d", 3), placed({0, 2, 3}), world(2, 3), trains(12, "c", 2),
                                       trains(12, "c", 1), trains(13, "d", 2)});
        QString names;
        for (int place = 0; place < 4; ++place) names += rankName(place, RankNames::of(store));
        QCOMPARE(names, QString("abcd"));
    }

    void impossibleNumbers_areIgnored() {
        for (const std::vector<std::int32_t>& numbers :
             std::vector<std::vector<std::int32_t>>{{0, 0, 1}, {-1, 0, 1}, {0, 1, 1'000'000'000}, {1, 2}}) {
            RunStore store;
            store.apply(
                std::vector<Event>{startOf(RunOn::Processes), world(0, 4), placed(numbers), world(2, 3)});
            QCOMPARE(placesAt(store, 3), Places({0, 1, 2}));
            QCOMPARE(store.places().joined(), 0);
        }
    }

    void firstStep_beginsWithTheFirstWork_notWithTheProcesses() {
        RunStore store;
        store.apply(std::vector<Event>{startOf(RunOn::Processes),
                                       Span{.stamp = at(2, 0), .phase = Phase::Wait, .step = 0},
                                       Span{.stamp = at(4, 0), .step = 0, .begin = std::chrono::seconds(2)},
                                       StepCompleted{.stamp = at(5)}});
        QCOMPARE(secondsOfStep(store.steps(), 0), 3.0);
    }

    void hostedClients_getLanesOfTheirOwn_onceTheirTasksAreTimed() {
        using std::chrono::seconds;
        RunStore store;
        store.apply(
            std::vector<Event>{startOf(RunOn::Processes, FederatedAlgorithm{.clients = {.clients = 20}}),
                               Span{.stamp = at(2, 3), .step = 0},
                               ClientReturned{.stamp = at(2),
                                              .client = 5,
                                              .begin = seconds(1),
                                              .received = seconds(1),
                                              .trained = seconds(2)}});
        QCOMPARE(&store.byClient(), &store);
        store.apply(std::vector<Event>{ClientReturned{.stamp = at(9),
                                                      .client = 7,
                                                      .round = 1,
                                                      .begin = seconds(3),
                                                      .received = seconds(4),
                                                      .trained = seconds(7)}});
        const RunStore& clients = store.byClient();
        QCOMPARE(clients.lanes().size(), std::size_t{1});
        const SpanLane* lane = laneOf(clients, 7, Lane::Compute);
        QVERIFY(lane);
        QCOMPARE(lane->at(5'000'000'000)->phase, Phase::Forward);
        QVERIFY(lane->at(5'000'000'000)->isLocalTraining());
        QCOMPARE(lane->at(3'500'000'000)->phase, Phase::Synchronise);
        QCOMPARE(lane->at(8'000'000'000)->phase, Phase::Synchronise);
        QCOMPARE(rankName(7, RankNames::of(clients)), "Client 7");
        QCOMPARE(rankName(3, RankNames::of(store)), "Worker 3");
    }
};

RONDO_TEST(TestRankPlaces)

}  // namespace tst_rank_places

#include "tst_rank_places.moc"
