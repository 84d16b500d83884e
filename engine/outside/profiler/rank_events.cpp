#include "engine/outside/profiler/rank_events.h"

#include <charconv>

namespace rondo::profiler {

namespace {

constexpr Time kDayOfTrace = Nanoseconds(std::chrono::hours(24)).count();

/// A stream runs one kernel at a time, apart from a few microseconds and the branches of a graph.
bool overruns(const DeviceEvent& kernel, const DeviceEvent& next) {
    constexpr Time kMaxOverlap = 200'000;
    return kernel.end > next.begin + kMaxOverlap &&
           (kernel.correlation != next.correlation || kernel.end > next.end + 50 * kMaxOverlap);
}

/// Gives each overlong kernel the usual duration of its name, and returns their number. The last one of a
/// stream is overlong only if it is extreme, and ends after `latestEnd`.
std::int64_t shortenOverlong(auto& events, Time latestEnd, FunctionRef<bool(const DeviceEvent&)> isKernel) {
    sortIntervals(events);
    std::map<std::uint64_t, DeviceEvent*> previous;
    std::vector<std::pair<DeviceEvent*, std::optional<Time>>> suspects;  // with the begin of the next kernel
    for (DeviceEvent& event : events) {
        DeviceEvent* before = isKernel(event) ? std::exchange(previous[event.stream], &event) : nullptr;
        if (before && overruns(*before, event)) suspects.emplace_back(before, event.begin);
    }
    for (const auto& [stream, last] : previous)
        if (last->end > latestEnd) suspects.emplace_back(last, std::nullopt);
    std::map<NameId, std::vector<Time>> durations;
    for (const auto& suspect : suspects) durations[suspect.first->name];
    for (const DeviceEvent& event : events)
        if (const auto list = durations.find(event.name); list != durations.end())
            list->second.push_back(event.length());
    for (auto& entry : durations) std::ranges::sort(entry.second);

    std::int64_t shortened = 0;
    for (const auto& [kernel, next] : suspects) {
        const std::vector<Time>& alike = durations[kernel->name];
        const Time usual = alike[(alike.size() - 1) / 2];
        const Time longestOther = alike[alike.size() - std::min<std::size_t>(2, alike.size())];
        if (next ? alike.size() > 1 && kernel->length() <= usual
                 : alike.size() < 3 || kernel->length() <= 20 * longestOther)
            continue;
        kernel->end = std::min(kernel->begin + usual, next.value_or(kernel->end));
        ++shortened;
    }
    return shortened;
}

}  // namespace

void RankEvents::take(const TraceEvent& event, EventNames& names) {
    const Category category = categoryNamed(event.category);
    // Ascend's profiler adds its own events, without a category.
    trace.hasUnreadDevice |= event.category.empty() && event.argument("connection_id") != kNone;
    if (category == Category::Ignored || (trace.hasUnreadDevice && event.category.empty()) || !observe(event))
        return;
    if (category == Category::Host) return takeHostEvent(event, names);
    if (category != Category::Runtime) return takeDeviceEvent(event, names, category == Category::Copy);
    const EventName::Runtime kind = names[names.idOf(event.name)].runtime;
    if (kind != EventName::Runtime::Query)
        runtimeCalls.push_back(
            {{event.begin, event.end}, event.argument("correlation"), &threads[event.thread], kind});
}

bool RankEvents::observe(const TraceEvent& event) {
    const Interval time{event.begin, event.end};
    if (time.length() > kDayOfTrace) {
        ++damaged_;
        return false;
    }
    Epoch& epoch = time.begin == 0 ? atZero_ : byDay_[time.begin / kDayOfTrace];
    epoch = {epoch.events == 0 ? time : hullOf(epoch, time), epoch.events + 1};
    return true;
}

void RankEvents::takeHostEvent(const TraceEvent& event, EventNames& names) {
    using Role = EventName::Role;
    HostThread& thread = threads[event.thread];
    const Interval time{event.begin, event.end};
    if (thread.isInsideOperator(time) && event.name.starts_with("aten::")) return;
    const NameId id = names.idOf(event.name);
    const EventName& name = names[id];
    isFromPyTorch = isFromPyTorch || name.role != Role::Scope;
    if ((name.role == Role::Operator || name.role == Role::Step) && !event.category.empty())
        hasSeveralProcesses |=
            std::exchange(process_, event.process).value_or(event.process) != event.process;
    switch (name.role) {
        case Role::Operator:
            trace.hasOperators = true;
            trace.hasShapes = trace.hasShapes || event.hasArgument("Input Dims");
            // Autograd numbers the operators of the forward pass.
            return thread.operators.push_back(
                {time, id, event.argument("Sequence number") >= 0 ? Phase::Forward : Phase::Other});
        case Role::Step: {
            TracedStep step{time};
            std::from_chars(name.text.data() + name.text.find('#') + 1, name.text.data() + name.text.size(),
                            step.number);
            markedThread = &thread;
            return trace.steps.push_back(step);
        }
        case Role::Enqueue:
        case Role::MessageCall:
            trace.hasShapes = trace.hasShapes || event.hasArgument("Input Dims");
            if (const auto facts = CommFacts::of(event, name.kind, names); facts.kind != CommKind::Unknown)
                thread.calls.push_back(facts);
            return;
        case Role::GlooCall:
            return comms.push_back({{time, kNone, event.thread, id}, CommFacts::of(event, name.kind, names)});
        case Role::Scope:
            break;
    }
    if (name.text.starts_with("Optimizer.step#")) optimizerSteps.push_back({time, id});
    const bool byUser = event.category == "user_annotation" && name.phase == Phase::Other;
    const bool isOperator = event.category == "cpu_op" || name.text.find("::") != std::string::npos ||
                            name.text.find("Compiled") != std::string::npos;
    if (!thread.isInsideOperator(time))
        thread.addScope({time, id, byUser ? name.userPhase : name.phase, false, !isOperator, 0, !isOperator});
}

void RankEvents::takeDeviceEvent(const TraceEvent& event, EventNames& names, bool isCopy) {
    isFromPyTorch = trace.onGpu = true;
    const DeviceEvent own{{event.begin, event.end},
                          event.argument("correlation"),
                          event.thread,
                          names.idOf(event.name),
                          isCopy};
    if (names[own.name].asKernel)
        comms.push_back({own, CommFacts::of(event, CommKind::Unknown, names)});
    else
        devices[event.argument("device")].push_back(own);
}

/// The profiler writes a zero, or the negative of its base time, for a time that it has lost.
void RankEvents::dropStrayEvents() {
    constexpr Time kMinStrayDistance = 10'000'000'000;
    all = atZero_;
    if (byDay_.empty()) return;
    const auto busiest =
        std::ranges::max_element(byDay_, {}, [](const auto& day) { return day.second.events; });
    all = busiest->second;
    const std::int64_t before = damaged_;
    const auto include = [&](const Epoch& epoch) {
        if (epoch.events == 0) return;
        if (std::max(all.begin - epoch.begin, epoch.begin - all.end) >
            std::max(kMinStrayDistance, 10 * busiest->second.length()))
            damaged_ += epoch.events;
        else
            all = hullOf(all, epoch);
    };
    for (const auto& day : byDay_) include(day.second);
    include(atZero_);
    if (damaged_ == before) return;
    const auto drop = [this](auto&... lists) {
        (std::erase_if(lists,
                       [this](const Interval& one) { return one.begin < all.begin || one.end > all.end; }),
         ...);
    };
    drop(runtimeCalls, comms, optimizerSteps, trace.steps);
    for (auto& [id, thread] : threads) drop(thread.operators, thread.scopes, thread.calls);
    for (auto& entry : devices) drop(entry.second);
}

void RankEvents::repair() {
    dropStrayEvents();
    trace.header.skippedEvents += damaged_;
    Time hostEnd = all.begin;
    for (const RuntimeCall& call : runtimeCalls) hostEnd = std::max(hostEnd, call.end);
    for (auto& entry : devices)
        trace.shortenedKernels +=
            shortenOverlong(entry.second, hostEnd, [](const DeviceEvent& event) { return !event.isCopy; });
    // The last call may really hang, and Gloo's calls on one thread may overlap.
    trace.shortenedKernels +=
        shortenOverlong(comms, all.end, [](const DeviceEvent& event) { return event.correlation != kNone; });
}

}  // namespace rondo::profiler
