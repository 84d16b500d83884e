#include "ui/run/store/link_rates.h"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <utility>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/spec/sites.h"
#include "ui/run/store/fault_times.h"
#include "ui/run/store/run_verdict.h"

namespace rondo::ui {

namespace {

/// Links of unknown bandwidth come after all others, in the order of their rates.
double pressureOn(const LinkRates::Load& load) {
    constexpr double kUnknownCapacity = 1e18;
    return load.bytesPerSecond / load.capacity.value_or(kUnknownCapacity);
}

/// By what factor a link is busier than its busier direction, because the directions take turns. If they
/// change more than `maxChanges` times, the end of the interval stands for all of it.
double factorOfTurns(const RunStore& store, NetworkLink link, double begin, double end,
                     std::ptrdiff_t maxChanges) {
    const auto& curves = store.linkHistory().curves();
    const auto out = curves.find({link, true}), in = curves.find({link, false});
    if (out == curves.end() || in == curves.end()) return 1;
    std::vector<double> times{end};
    const double from = std::max(out->second.appendChanges(begin, end, maxChanges, times),
                                 in->second.appendChanges(begin, end, maxChanges, times));
    std::erase_if(times, [from](double time) { return time < from; });
    times.push_back(from);
    std::ranges::sort(times);
    const auto sharesOf = [&](const auto& curve) {
        const double capacity = store.capacities().of(curve.first).value_or(1);
        const auto shareBy = [&](double time) { return curve.second.bytesBy(time) / capacity; };
        return times | std::views::transform(shareBy) | std::ranges::to<std::vector>();
    };
    const std::vector<double> sent = sharesOf(*out), received = sharesOf(*in);
    double either = 0;
    for (std::size_t i = 1; i < times.size(); ++i)
        either += std::max(sent[i] - sent[i - 1], received[i] - received[i - 1]);
    const double busier = std::max(sent.back() - sent.front(), received.back() - received.front());
    return busier > 0 ? std::clamp(either / busier, 1.0, 2.0) : 1;
}

bool belongsToSampledClient(NetworkLink link, const RunSpec& spec) {
    const ClientsSpec* clients = clientsOf(spec);
    return clients && traitsOf(spec).lockStep() && chosenPerRound(*clients) < watchedRanks(spec) &&
           (spec.runOn == RunOn::Virtual || clientsAreProcesses(spec)) &&
           link.kind == NetworkLink::Kind::Machine && link.index < watchedRanks(spec);
}

}  // namespace

std::optional<double> LinkRates::Load::utilisation() const {
    return capacity ? std::optional(bytesPerSecond / *capacity) : std::nullopt;
}

LinkRates::LinkRates(const RunStore& store, double begin, double end, std::optional<NetworkLink> only)
    : begin_(begin), end_(end), knowsBandwidth_(store.capacities().known()) {
    if (!(end > begin)) return;
    const auto& curves = store.linkHistory().curves();
    const auto first = only ? curves.lower_bound({*only, false}) : curves.begin(),
               last = only ? curves.upper_bound({*only, true}) : curves.end();
    for (const auto& [direction, curve] : std::ranges::subrange(first, last))
        add(direction, (curve.bytesBy(end) - curve.bytesBy(begin)) / (end - begin), store.capacities());
    // A collective sends and receives the same bytes side by side, even if not at the same instants.
    if (serversOf(store.spec()) == 0 && meshOf(store.spec()).pipeline == 1) return;
    constexpr std::ptrdiff_t kAllChanges = 16'384, kMinChanges = 16, kMaxChanges = 1024;
    const auto maxChanges =
        std::clamp(kAllChanges / std::max<std::ptrdiff_t>(1, std::ssize(loads_)), kMinChanges, kMaxChanges);
    for (auto& [link, load] : loads_) {
        load.bytesPerSecond *= factorOfTurns(store, link, begin, end, maxChanges);
        load.bytesPerSecond = std::min(load.bytesPerSecond, load.capacity.value_or(load.bytesPerSecond));
    }
}

LinkRates LinkRates::ofReport(const RunStore& store) {
    LinkRates rates;
    if (!store.result() || !(store.result()->seconds > 0)) return rates;
    const LinkCapacities& capacities = store.capacities();
    std::map<LinkDirection, double> bytes;
    for (const LinkReport& entry : store.result()->links)
        for (const LinkDirection direction : capacities.links().path(entry.from.value, entry.to.value))
            bytes[direction] += static_cast<double>(entry.traffic.payloadBytes);
    for (const auto& [direction, sum] : bytes)
        rates.add(direction, sum / store.result()->seconds, capacities);
    if (serversOf(store.spec()) > 0 && traitsOf(store.spec()).lockStep())  // pulls follow pushes
        for (auto& [link, load] : rates.loads_) {
            const LinkDirection back{link, !load.direction.outgoing};
            const double scale = load.capacity.value_or(1) / capacities.of(back).value_or(1);
            load.bytesPerSecond += scale * bytes[back] / store.result()->seconds;
            load.bytesPerSecond = std::min(load.bytesPerSecond, load.capacity.value_or(load.bytesPerSecond));
        }
    rates.end_ = store.duration();
    rates.knowsBandwidth_ = capacities.known();
    rates.isFromReport_ = true;
    return rates;
}

LinkRates LinkRates::of(const RunStore& store, const RunInterval& interval) {
    if (ranksWithMessages(store)) return ofReport(store);
    if (store.eventsDropped() > 0) {  // counting the remaining messages would understate the load
        const StepPoint* step = latestStepWithAllMessages(store, interval.end);
        const auto hasChanged = [&](const FaultHappened& fault) {
            return activeAt(fault, step->begin) != activeAt(fault, interval.end);
        };
        if (step && std::ranges::none_of(store.faults(), hasChanged))
            return {store, step->begin, step->seconds};
        return ofReport(store);
    }
    if (store.messages().empty()) return ofReport(store);
    LinkRates rates(store, interval.begin, interval.end);
    const auto busiest = rates.busiest();
    if (interval.steps < 2 || !busiest || !belongsToSampledClient(busiest->direction.link, store.spec()))
        return rates;
    const auto last = stepIndexAt(store.steps(), std::nextafter(interval.end, interval.begin));
    return last ? LinkRates(store, store.steps()[*last].begin, interval.end) : rates;
}

void LinkRates::add(LinkDirection direction, double bytesPerSecond, const LinkCapacities& capacities) {
    constexpr double kMinRate = 1e-3;  // below it lie the rounding errors of a difference
    if (bytesPerSecond < kMinRate) return;
    const std::optional<double> capacity = capacities.of(direction);
    // Only each message's mean rate is known, so an interval's edge can catch too many of its bytes.
    const Load load{direction, std::min(bytesPerSecond, capacity.value_or(bytesPerSecond)), capacity};
    const auto [known, isNew] = loads_.try_emplace(direction.link, load);
    if (!isNew && pressureOn(load) > pressureOn(known->second)) known->second = load;
}

std::optional<double> LinkRates::utilisation(NetworkLink link) const {
    if (const auto found = loads_.find(link); found != loads_.end()) return found->second.utilisation();
    return knowsBandwidth_ && !loads_.empty() ? std::optional(0.0) : std::nullopt;
}

LinkRates::Load LinkRates::loadOf(NetworkLink link, const RunStore& store) const {
    const auto found = loads_.find(link);
    return found != loads_.end() ? found->second : Load{{link, true}, 0, store.capacities().of({link, true})};
}

std::optional<LinkRates::Load> LinkRates::busiest() const {
    constexpr double kRoundingMargin = 1 + 1e-6;  // of equal links, the first stays the busiest
    std::optional<Load> found;
    for (const auto& [link, load] : loads_)
        if (!found || pressureOn(load) > kRoundingMargin * pressureOn(*found)) found = load;
    return found;
}

std::optional<int> ranksWithMessages(const RunStore& store) {
    const auto& limits = store.all<MessagesLimited>();
    return limits.empty() ? std::nullopt : std::optional(limits.back().ranks);
}

const StepPoint* latestStepWithAllMessages(const RunStore& store, double end) {
    constexpr std::size_t kMaxSearched = 16'384;
    const auto& steps = store.steps();
    const auto& messages = store.messages();
    std::map<std::size_t, std::int64_t, std::greater<>> payloads;  // by the index of the step
    std::size_t searched = 0;
    for (auto message = messages.rbegin(); message != messages.rend() && searched < kMaxSearched; ++message) {
        const auto index =
            secondsOf(message->begin) <= end ? indexOfStep(steps, message->step) : std::nullopt;
        if (!index || steps[*index].seconds > end) continue;
        payloads[*index] += message->payloadBytes;
        ++searched;
    }
    for (const auto& [index, payload] : payloads)
        if (payload >= steps[index].payloadBytes - (index > 0 ? steps[index - 1].payloadBytes : 0))
            return &steps[index];
    return nullptr;
}

}  // namespace rondo::ui
