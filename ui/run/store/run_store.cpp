#include "ui/run/store/run_store.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/run_size.h"
#include "engine/base/json/read_json.h"
#include "engine/comm/control/recovery.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/preview/step_preview.h"
#include "engine/results/outside_report.h"
#include "engine/results/simulated_class.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/origin_traits.h"
#include "engine/spec/sites.h"
#include "ui/run/store/client_lanes.h"
#include "ui/run/store/fault_times.h"
#include "ui/run/store/machine_names.h"
#include "ui/run/store/span_lane.h"
#include "ui/run/store/step_history.h"

namespace rondo::ui {

namespace {

// A larger rank is taken for damage of the stream, and ignored. This is 20,000 clients and their server.
constexpr int kMostRanks = 20'001;

double secondsAt(const Stamp& stamp) {
    return secondsOf(stamp.at);
}

template <class Kind>
void keepAtMost(std::size_t most, const Kind& event, std::vector<Kind>& all) {
    if (all.size() >= most) all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(all.size() / 2));
    all.push_back(event);
}

}  // namespace

RunStore::RunStore(QObject* parent, const Remembered& most)
    : QObject(parent), most_(most), run_(most.steps) {}

template <class Kind>
void RunStore::take(const Kind& event, Changes&) {
    keepAtMost(most_.events, event, listOf<Kind>());
}

void RunStore::apply(std::span<const Event> batch) {
    if (batch.empty()) return;
    Changes changes;
    for (const Event& event : batch) {
        ++run_.told[event.index()];
        changes.kinds |= std::uint64_t{1} << event.index();
        std::visit(
            [&]<class Kind>(const Kind& one) {
                if constexpr (RankPlaces::kHasRanks<Kind>)
                    take(run_.places.placed(one), changes);
                else
                    take(one, changes);
            },
            event);
        run_.signs.take(event);
        if (run_.clientLanes) run_.clientLanes->take(event);
        run_.duration = std::max(run_.duration, secondsAt(stampOf(event)));
    }
    run_.eventsSeen += batch.size();
    if (run_.clientLanes) run_.clientLanes->flush();
    Q_EMIT changed(changes);
    formerClientLanes_.reset();
}

const RunStore& RunStore::byClient() const {
    const RunStore* lanes = run_.clientLanes ? run_.clientLanes->store() : nullptr;
    return lanes ? *lanes : *this;
}

void RunStore::forget() {
    if (!formerClientLanes_) formerClientLanes_ = run_.clientLanes;
    run_ = OfRun(most_.steps);
}

double RunStore::reached() const {
    const double known = run_.steps.points().empty() ? 0 : run_.steps.points().back().seconds;
    return std::max(known, run_.openStepEnd);
}

void RunStore::clear() {
    forget();
    Changes changes;
    changes.reset = true;
    Q_EMIT changed(changes);
    formerClientLanes_.reset();
}

void RunStore::interrupt() {
    if (!hasRun() || over()) return;
    run_.interrupted = true;
    if (run_.clientLanes) run_.clientLanes->interrupt();
    Changes changes;
    changes.state = true;
    Q_EMIT changed(changes);
}

void RunStore::take(const RunStarted& event, Changes& changes) {
    MachineLog machines = machinesStillTraining(all<MemberChanged>());
    forget();
    listOf<MemberChanged>() = std::move(machines);
    run_.started = event;
    auto parsed = parseRecordedSpec(event.spec);
    if (parsed) run_.resolved = resolveStoredRun(std::move(*parsed));
    if (parsed && !isRealJob(spec().origin)) run_.capacities = LinkCapacities(spec());
    run_.places =
        RankPlaces(std::min(event.workers, kMostRanks), serversOf(spec()), clientsOf(spec()) != nullptr);
    // The run knows the size of its data, which the settings alone may not tell.
    const JsonText sent = readJson(event.prediction);
    const auto* predicted = sent.value.if_object();
    if (predicted) readPrediction(*predicted, run_.prediction);
    if (!run_.prediction.totals && parsed && traitsOf(spec()).trains && !isOutside(spec())) {
        run_.prediction = previewPrediction(resolved());
        if (predicted) readPrediction(*predicted, run_.prediction);
    }
    run_.prediction.machines = rankTitles(spec(), resolved().data().clientNames);
    if (clientsOf(spec()) && spec().runOn != RunOn::Virtual && !ranksAreClients_)
        run_.clientLanes = std::make_shared<ClientLanes>(event, resolved(), most_);
    changes.reset = changes.state = true;
}

void RunStore::take(const MemberChanged& event, Changes&) {
    logMachine(listOf<MemberChanged>(), event, run_.places.placeOfMember(event), run_.duration);
}

void RunStore::take(const RunStateChanged& event, Changes& changes) {
    if (run_.ended) return;  // a pause or stop that was sent before the end was known
    run_.state = event.state;
    run_.stateDetail = QString::fromStdString(event.detail);
    changes.state = true;
}

namespace {

/// A trace may begin before its first step, with a wait for other profilers or with the kernels of earlier
/// steps.
void beginFirstStepInTime(StepHistory& history, double meanStepSeconds) {
    std::vector<StepPoint> steps = history.points();
    if (steps.empty() || steps.size() != history.ever()) return;
    const double begin = steps.back().seconds - static_cast<double>(steps.size()) * meanStepSeconds;
    if (!(begin > 0 && begin < steps.front().seconds)) return;
    steps.front().begin = begin;
    history.clear();
    for (const StepPoint& step : steps) history.add(step);
}

}  // namespace

void RunStore::take(const RunEnded& event, Changes& changes) {
    run_.ended = true;
    run_.state = event.state;
    run_.report = QByteArray::fromStdString(event.report);
    run_.result = readReport(event.report);
    if (run_.result && run_.trust.any()) run_.trust.end(run_.result->leftOut);
    if (spec().origin == RunOrigin::Trace && run_.result && run_.result->outside)
        beginFirstStepInTime(run_.steps, run_.result->outside->stepSeconds);
    changes.state = true;
}

void RunStore::take(const ReportUpdated& event, Changes& changes) {
    if (run_.ended || !isOutside(spec())) return;
    run_.result = readReport(event.report);
    changes.state = true;
}

void RunStore::take(const Notice& event, Changes&) {
    if (notices().size() < most_.notices) listOf<Notice>().push_back(event);
}

void RunStore::take(const GradientApplied& event, Changes&) {
    if (event.staleness < 0) return;
    keepAtMost(most_.events, event, listOf<GradientApplied>());
    const auto place = static_cast<std::size_t>(std::min<std::int64_t>(event.staleness, kMostStaleness));
    if (run_.staleness.size() <= place) run_.staleness.resize(place + 1);
    ++run_.staleness[place];
}

void RunStore::take(const FaultHappened& event, Changes&) {
    auto& faults = listOf<FaultHappened>();
    if (faults.size() >= most_.notices) return;
    recordFault(faults, event);
    // A killed worker does not come back, whatever duration a stream gives.
    if (event.kind == FaultKind::Kill) faults.back().seconds = std::numeric_limits<double>::infinity();
}

void RunStore::take(const WorkersPlaced& event, Changes&) {
    run_.places.take(event);
    nameWorkers();
}

void RunStore::nameWorkers() {
    const RankPlaces& places = run_.places;
    const bool arePlaces = places.numbers().areIndices() && places.joined() == 0;
    if (arePlaces || spec().runOn == RunOn::Lab || clientsOf(spec())) return;
    std::vector<std::string>& names = run_.prediction.machines;
    names.clear();
    for (int place = 0; place < workers() + places.servers() + places.joined(); ++place)
        names.push_back(places.isServer(place) ? "" : places.numbers().nameOf(places.indexAt(place)));
    for (std::size_t place = 0; const std::string& given : machineNamesOf(spec())) {
        if (!given.empty() && place < names.size()) names[place] = given;
        ++place;
    }
}

void RunStore::take(const WorldChanged& event, Changes&) {
    if (event.workers > kMostRanks) return;
    if (worlds().size() >= most_.notices) return;
    listOf<WorldChanged>().push_back(event);
    run_.places.take(event);
    nameWorkers();
    // A viewer that joins late hears of the machines first, with the ranks that they have by then.
    for (MemberChanged& entry : listOf<MemberChanged>())
        if (const Rank place = run_.places.placeOfMember(entry);
            entry.stamp.at.count() == 0 && place.value != kNone && run_.places.isAnnounced())
            entry.rank = place;
    listOf<ModelAnswered>().clear();  // some may be of workers that have left
    // Ranks are renumbered, so their faults end here; one that goes on is published again.
    for (FaultHappened& fault : listOf<FaultHappened>())
        if (!clientsOf(spec()))
            fault.seconds =
                std::min(fault.seconds, std::max(0.0, secondsAt(event.stamp) - secondsAt(fault.stamp)));
    run_.relayed.clear();  // all ranks reconnect
}

void RunStore::take(const RouteChosen& event, Changes&) {
    if (!event.relayed || run_.relayed.size() >= most_.notices) return;
    const auto [from, to] = std::minmax(event.stamp.rank.value, event.peer.value);
    run_.relayed.insert({from, to});
}

void RunStore::take(const ClassMeasured& event, Changes&) {
    Prediction prediction = run_.prediction;
    MeasuredClass measured = readClassEvent(event, prediction);
    const bool ofClass = !measured.machines.empty();
    const std::vector<MeasuredMachine> byRank = std::move(measured.machines);
    // The machines are listed by their workers' numbers, and those that have left keep their entries.
    const RankPlaces& places = run_.places;
    measured.machines = places.isRegroupedAt(duration()) ? capacities().measured().machines : byRank;
    std::vector<std::string>& names = prediction.machines;
    names = ofClass ? std::vector<std::string>() : run_.prediction.machines;
    for (Rank rank{0}; rank.index() < byRank.size() && rank.value < places.workersAt(duration());
         ++rank.value) {
        const Rank place = places.placeOf(rank, duration());
        const auto number = static_cast<std::size_t>(places.indexAt(place.value));
        measured.machines.resize(std::max(measured.machines.size(), number + 1));
        measured.machines[number] = byRank[rank.index()];
        names.resize(std::max(names.size(), place.index() + 1));
        names[place.index()] = byRank[rank.index()].name;
    }
    if (std::optional<Delay>& delay = prediction.delay) {
        if (delay->rank) delay->rank = places.placeOf(Rank{*delay->rank}, duration()).value;
        if (delay->minor && delay->minor->rank)
            delay->minor->rank = places.placeOf(Rank{*delay->minor->rank}, duration()).value;
    }
    if (ofClass) {
        run_.prediction = prediction;
        run_.capacities = LinkCapacities(spec(), std::move(measured));
    }
    prediction.memory.reset();
    if (run_.renewed.size() == most_.notices) run_.renewed.erase(run_.renewed.begin());
    run_.renewed.push_back({worlds().size(), secondsAt(event.stamp), std::move(prediction)});
}

const Prediction* RunStore::renewedPredictionAt(double seconds) const {
    const auto begun = std::ranges::count_if(
        worlds(), [&](const WorldChanged& world) { return secondsAt(world.stamp) <= seconds; });
    const Prediction* found = nullptr;
    for (const auto& [world, at, prediction] : run_.renewed) {
        if (std::cmp_not_equal(world, std::max<std::ptrdiff_t>(1, begun)) || !prediction.delay) continue;
        found = &prediction;
        if (at >= seconds) break;
    }
    return found;
}

bool RunStore::isRelayed(LinkId link) const {
    const auto [from, to] = std::minmax(link.from, link.to);
    return run_.relayed.contains({from, to});
}

void RunStore::take(const DecisionBoundary& event, Changes&) {
    run_.boundary = event;
}

void RunStore::take(const DataPreview& event, Changes&) {
    run_.preview = event;
}

void RunStore::take(const ModelAnswered& event, Changes&) {
    const int rank = event.stamp.rank.value;
    if (rank < kNone || rank >= kMostRanks) return;
    // The latest of each worker, or one for all.
    auto& answers = listOf<ModelAnswered>();
    std::erase_if(answers, [rank](const ModelAnswered& before) {
        const int other = before.stamp.rank.value;
        return other == rank || other == kNone || rank == kNone;
    });
    const auto next = std::ranges::upper_bound(
        answers, rank, {}, [](const ModelAnswered& other) { return other.stamp.rank.value; });
    answers.insert(next, event);
}

void RunStore::take(const ModelExamined& event, Changes&) {
    listOf<ModelExamined>() = {event};  // up to some MB
}

void RunStore::take(const PictureGuessed& event, Changes&) {
    // All distances of one question, and the pictures of its latest guess.
    auto& guesses = listOf<PictureGuessed>();
    if (!guesses.empty() && guesses.back().question != event.question) guesses.clear();
    if (!guesses.empty()) guesses.back().guessed = guesses.back().original = {};
    keepAtMost(most_.events, event, guesses);
}

void RunStore::take(const Span& event, Changes&) {
    const int rank = event.stamp.rank.value;
    if (rank < 0 || rank >= kMostRanks) return;
    if (run_.spans >= most_.spans) forgetOldSpans();
    ++run_.spans;
    run_.phases |= 1u << static_cast<int>(event.phase);
    run_.splitBackward |= event.phase == Phase::BackwardInput && !event.fused;
    run_.transferIncludesWaiting |= event.phase == Phase::Synchronise && !event.transferOnly;
    laneOf(rank, event.lane).add(LaneSpan::of(event));
    if (steps().empty() && event.step != kNone && event.phase != Phase::Wait && !virtualTime() &&
        !isOutside(spec()))
        run_.firstWork = std::min(run_.firstWork.value_or(secondsOf(event.begin)), secondsOf(event.begin));
    if (event.step > (run_.steps.points().empty() ? kNone : run_.steps.points().back().step))
        run_.openStepEnd = std::max(run_.openStepEnd, secondsAt(event.stamp));
}

void RunStore::take(const Message& event, Changes&) {
    const LinkId id{event.from.value, event.to.value};
    if (id.from < 0 || id.to < 0 || id.from >= kMostRanks || id.to >= kMostRanks) return;
    keepAtMost(most_.events, event, listOf<Message>());
    ++run_.messagesEver;
    LinkCounter& link = run_.links[id];
    link.payloadBytes += event.payloadBytes;
    ++link.messages;
    run_.linkHistory.add(event, run_.capacities, slowdownAt(faults(), id, secondsOf(event.begin)));
}

void RunStore::take(const StepCompleted& event, Changes&) {
    // After steps that were left out, it gets their mean time.
    const double end = secondsAt(event.stamp);
    const double gap = steps().empty() ? 0 : static_cast<double>(event.step) - steps().back().step;
    double begin = isThinned(spec().origin) && gap > 1 ? end - (end - steps().back().seconds) / gap : 0;
    if (steps().empty() && run_.firstWork) begin = std::min(*run_.firstWork, end);
    run_.steps.add({event.step, event.epoch, begin, end, event.loss, static_cast<qint64>(event.samples),
                    static_cast<qint64>(event.payloadBytes)});
    run_.openStepEnd = 0;
}

void RunStore::take(const EventsDropped& event, Changes&) {
    run_.eventsDropped += event.count;
}

void RunStore::take(const ClientsDescribed& event, Changes&) {
    run_.clients.take(event);
}

void RunStore::take(const ClientReturned& event, Changes&) {
    keepAtMost(most_.events, event, listOf<ClientReturned>());
    run_.clients.take(event);
    run_.trust.take(event);
}

void RunStore::forgetOldSpans() {
    // All lanes forget half, so that they still cover about the same time.
    run_.spans = 0;
    for (SpanLane& lane : run_.lanes) {
        lane.forgetOldestHalf();
        run_.spans += lane.spans().size();
    }
}

RunStore::OfRank& RunStore::dataOf(int rank) {
    const auto place = static_cast<std::size_t>(rank);
    if (place >= run_.ranks.size()) run_.ranks.resize(place + 1);
    return run_.ranks[place];
}

SpanLane& RunStore::laneOf(int rank, Lane lane) {
    int& place = dataOf(rank).lanes[static_cast<int>(lane)];
    if (place != kNone) return run_.lanes[static_cast<std::size_t>(place)];
    // Happens once for every lane of a run.
    const auto next = std::partition_point(run_.lanes.begin(), run_.lanes.end(), [&](const SpanLane& other) {
        return std::pair(other.rank(), other.lane()) < std::pair(rank, lane);
    });
    const auto at = next - run_.lanes.begin();
    run_.lanes.emplace(next, rank, lane);
    for (std::size_t i = static_cast<std::size_t>(at); i < run_.lanes.size(); ++i) {
        dataOf(run_.lanes[i].rank()).lanes[static_cast<int>(run_.lanes[i].lane())] = static_cast<int>(i);
    }
    return run_.lanes[static_cast<std::size_t>(at)];
}

double stepsPerEpoch(const RunStore& store) {
    // A round of clients may cover several epochs, or a small part of one.
    if (traitsOf(store.spec()).hasClients()) {
        const ClientHistory& clients = store.clients();
        std::int64_t samples = 0;
        for (int client = 0; client < clients.count(); ++client) samples += clients.samples(client);
        return 1 / epochsPerRound(store.spec(), std::max<std::int64_t>(1, samples));
    }
    const auto& steps = store.steps();
    if (!steps.empty()) {
        const int epoch = steps.front().epoch;  // not the first one when the oldest steps are forgotten
        const auto next = std::partition_point(
            steps.begin(), steps.end(), [epoch](const StepPoint& step) { return step.epoch <= epoch; });
        if (next != steps.end()) return std::max(1.0, static_cast<double>(next->step) / (epoch + 1));
    }
    const RunSpec& spec = store.spec();
    const std::int64_t train = store.resolved().data().trainSamples.value_or(0), batch = globalBatchOf(spec);
    if (train > 0 && batch > 0)
        return std::max(1.0, std::ceil(static_cast<double>(train) / static_cast<double>(batch)));
    return steps.empty() ? 1 : steps.back().step + 1;
}

std::optional<ServingFigures> servingFigures(const RunStore& store) {
    if (!serves(store.spec())) return {};
    if (store.result() && store.result()->serving) return store.result()->serving;
    return store.serving().empty() ? std::nullopt : std::optional(store.serving().figures());
}

const SpanLane* laneOf(const RunStore& store, int rank, Lane lane) {
    const auto& lanes = store.lanes();
    const auto it = std::partition_point(lanes.begin(), lanes.end(), [&](const SpanLane& other) {
        return std::pair(other.rank(), other.lane()) < std::pair(rank, lane);
    });
    return it != lanes.end() && it->rank() == rank && it->lane() == lane ? &*it : nullptr;
}

}  // namespace rondo::ui
