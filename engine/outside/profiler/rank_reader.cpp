#include "engine/outside/profiler/rank_reader.h"

#include "engine/outside/profiler/call_reader.h"

namespace rondo::profiler {

namespace {

/// Relates a rank's kernels, calls and steps to each other.
class RankReader {
  public:
    RankReader(RankEvents& events, EventNames& names)
        : events_(events), names_(names), trace_(events.trace) {}

    RankTrace read() {
        events_.repair();
        separateClosures(events_.threads);
        for (auto& [id, thread] : events_.threads) thread.flatten();
        std::ranges::sort(events_.runtimeCalls, {}, &RuntimeCall::correlation);
        if (trace_.onGpu)
            assignKernels();
        else
            assignOperators();
        assignCalls();
        findSyncs();
        if (!events_.threads.empty()) trace_.scopes = std::move(mainThread().scopes);
        trace_.window = {events_.all.end, events_.all.begin};
        trace_.forEachEvent([this](const Work& event) { trace_.window = hullOf(trace_.window, event); });
        if (trace_.window.length() < 0) trace_.window = events_.all;
        findSteps();
        if (trace_.onGpu)
            followStepsOnDevice();
        else
            trace_.window = trace_.extent();
        trace_.shift(-events_.all.begin);
        if (trace_.header.origin) *trace_.header.origin += events_.all.begin;
        return std::move(trace_);
    }

  private:
    using Runtime = EventName::Runtime;
    /// A kernel that begins this much after its launch was queued behind others.
    static constexpr Time kQueued = 1'000'000;

    HostThread& mainThread() {
        if (events_.markedThread) return *events_.markedThread;
        const auto otherThanBackward = [](const auto& entry) {
            return std::ranges::count_if(
                entry.second.scopes, [](const Work& scope) { return scope.phase != Phase::BackwardInput; });
        };
        return std::ranges::max_element(events_.threads, {}, otherThanBackward)->second;
    }

    RuntimeCall* launchOf(const DeviceEvent& event) {
        auto& calls = events_.runtimeCalls;
        const auto found = std::ranges::lower_bound(calls, event.correlation, {}, &RuntimeCall::correlation);
        return event.correlation != kNone && found != calls.end() && found->correlation == event.correlation
                   ? &*found
                   : nullptr;
    }

    /// The runtime numbers its calls in their order.
    bool precedesTrace(const DeviceEvent& event) const {
        const auto first =
            std::ranges::upper_bound(events_.runtimeCalls, kNone, {}, &RuntimeCall::correlation);
        return event.correlation > 0 && first != events_.runtimeCalls.end() &&
               event.correlation < first->correlation;
    }

    Work launched(const DeviceEvent& event) {
        constexpr Time kLongestFreeCall = 25'000;
        RuntimeCall* call = launchOf(event);
        if (!call)
            return {event, event.name, Phase::Other,
                    false, false,      precedesTrace(event) ? events_.all.begin - 1 : event.begin};
        // A copy to the host waits for its data, and a launch waits if the GPU's queue is full.
        if (!std::exchange(call->hasEvent, true))
            call->blocks = call->length() > kLongestFreeCall &&
                           (event.begin > call->end + kQueued || (event.isCopy && event.begin < call->end));
        call->thread->launchesKernels |= !event.isCopy;
        return {event, event.name, call->thread->phaseAt(call->begin),
                true,  false,      std::min(event.begin, call->blocks ? call->begin : call->end)};
    }

    void assignKernels() {
        if (events_.devices.empty()) return;
        trace_.hasOtherGpus = events_.devices.size() > 1;
        auto& events = std::ranges::max_element(events_.devices, {}, [](const auto& entry) {
                           return entry.second.size();
                       })->second;
        for (; !events.empty(); events.pop_front())
            (events.front().isCopy ? trace_.copies : trace_.work).push_back(launched(events.front()));
    }

    void assignOperators() {
        for (const CommEvent& call :
             events_.comms)  // the copies on Gloo's own threads are part of its transfers
            if (HostThread& thread = events_.threads[call.stream];
                &thread != events_.markedThread && thread.scopes.empty() && !isPointToPoint(call.facts.kind))
                thread.operators.clear();
        for (auto& [id, thread] : events_.threads)
            for (; !thread.operators.empty(); thread.operators.pop_front())
                trace_.work.emplace_back(thread.operators.front()).launch = thread.operators.front().begin;
        sortIntervals(trace_.work);
    }

    void assignCalls() {
        std::vector<LaunchedCall> calls;
        for (const CommEvent& event : events_.comms) {
            const bool isGloo = names_[event.name].role == EventName::Role::GlooCall;
            Comm comm{launched(event)};
            comm.stream = event.stream;
            comm.onGpu = !isGloo;
            comm.precedesTrace = precedesTrace(event);
            const RuntimeCall* launch = launchOf(event);
            const HostThread* thread = launch   ? launch->thread
                                       : isGloo ? &events_.threads[event.stream]
                                                : nullptr;
            calls.push_back({comm, event.facts, thread, launch ? launch->begin : event.begin});
        }
        trace_.comms = readCalls(std::move(calls), trace_, names_);
    }

    void findSyncs() {
        std::vector<Interval> syncs;
        std::int64_t launches = 0, lost = 0;
        for (const RuntimeCall& call : events_.runtimeCalls) {
            const bool isLongCopy = call.kind == Runtime::Copy && call.length() > kQueued;
            if (call.thread->launchesKernels && (call.blocks || isLongCopy || call.kind == Runtime::Sync))
                syncs.push_back(call);
            launches += call.kind == Runtime::Launch ? 1 : 0;
            lost += call.kind == Runtime::Launch && !call.hasEvent ? 1 : 0;
        }
        trace_.lacksKernels = 5 * lost > launches && !trace_.hasOtherGpus;
        sortIntervals(syncs);
        Coverage disjoint;
        for (const Interval& sync : syncs) disjoint.add(sync);
        trace_.syncs = disjoint.parts();
    }

    void findSteps() {
        auto& steps = trace_.steps;
        sortIntervals(steps);
        // A profiler that stops right after step() leaves an empty step.
        if (steps.size() > 1) {
            const bool isEmpty = std::ranges::none_of(trace_.work, [&](const Work& work) {
                return (work.hasLaunch || !trace_.onGpu) && work.launch >= steps.back().begin &&
                       work.launch < steps.back().end;
            });
            if ((isEmpty || !trace_.onGpu) && 50 * steps.back().length() < steps[steps.size() - 2].length())
                steps.pop_back();
        }
        if (!steps.empty()) return;
        // With several optimisers, the last one ends the step.
        auto& updates = events_.optimizerSteps;
        std::ranges::sort(updates, {}, &Work::end);
        for (const Work& update : updates)
            if (update.name == updates.back().name)
                steps.push_back(
                    {{steps.empty() ? events_.all.begin : steps.back().end, update.end}, std::ssize(steps)});
        trace_.stepsAre = steps.empty() ? RankTrace::Steps::Unknown : RankTrace::Steps::ByOptimizer;
        if (steps.empty())
            steps.push_back({{events_.all.begin, trace_.onGpu ? trace_.window.end : events_.all.end}});
    }

    void followStepsOnDevice() {
        auto& steps = trace_.steps;
        std::optional<Work> first;
        const auto extend = [](std::optional<Time>& end, Time time) {
            end = std::max(end.value_or(time), time);
        };
        trace_.forEachEvent([&](const Work& event) {
            if (event.launch < steps.front().begin) return extend(trace_.backlogEnd, event.end);
            if (!event.hasLaunch || event.launch >= steps.back().end) return;
            extend(steps[indexAt(steps, event.launch)].deviceEnd, event.end);
            if (!first || event.begin < first->begin) first = event;
        });
        // Some profilers leave out the kernels that were launched before they started.
        if (first && first->begin - first->launch > std::max(kQueued, first->launch - steps.front().begin) &&
            !intervalAt(trace_.syncs, first->launch))
            extend(trace_.backlogEnd, first->begin);
        if (!first || trace_.stepsAre == RankTrace::Steps::Unknown) trace_.backlogEnd.reset();
        if (trace_.stepsAre != RankTrace::Steps::Marked)
            leaveOutStartUp(first ? first->launch : trace_.window.begin);
    }

    /// Without markers, the trace may begin with the start of the program. The first step begins with its
    /// data loading or its first launch, or earlier if the second step is longer.
    void leaveOutStartUp(Time firstLaunch) {
        Time begin = std::min(firstLaunch, trace_.window.begin);
        if (const auto load = std::ranges::find(trace_.scopes, Phase::Load, &Work::phase);
            load != trace_.scopes.end())
            begin = std::min(begin, load->begin);
        if (const auto periods = trace_.periods(); periods.size() > 1)
            begin = std::min(begin, periods[0].end - periods[1].length());
        TracedStep& first = trace_.steps.front();
        first.begin = std::clamp(begin, first.begin, first.end);
    }

    RankEvents& events_;
    EventNames& names_;
    RankTrace& trace_;
};

}  // namespace

Result<std::vector<RankTrace>> readRanks(const std::string& file, ByteSource read, EventNames& names) {
    // A merged file has a rank among each event's arguments (TraceLens), or before its process id (SGLang).
    std::map<std::pair<std::int64_t, std::string>, RankEvents> sources;
    std::optional<bool> statesRanks;
    const auto header = streamTrace(read, [&](const TraceEvent& event) {
        if (!statesRanks && categoryNamed(event.category) != Category::Ignored)
            statesRanks = event.argument("rank") != kNone;
        sources[{statesRanks == true ? event.argument("rank") : kNone, std::string(event.processLabel)}].take(
            event, names);
    });
    if (!header)
        return Problem{file,
                       "this is not a profiler trace; expected the JSON that export_chrome_trace() writes"};
    std::erase_if(sources, [](const auto& source) { return !source.second.isFromPyTorch; });
    if (sources.empty())
        return Problem{
            file, header->truncated
                      ? "the trace ends or is damaged before its first operator or kernel"
                      : "this trace has no PyTorch operators or GPU kernels; record it with torch.profiler"};
    std::vector<RankTrace> traces;
    for (auto& [source, events] : sources) {
        if (events.hasSeveralProcesses)
            return Problem{file,
                           "this file was merged from several processes, but does not say which rank each "
                           "event belongs to; open the original files"};
        events.trace.file = file;
        TraceHeader& own = events.trace.header = *header;
        if (sources.size() > 1) {
            own.rank = source.first == kNone ? std::ssize(traces) : source.first;
            own.origin = own.origin.value_or(0);
            own.host.clear();
            own.groups.clear();
        }
        traces.push_back(RankReader(events, names).read());
    }
    return traces;
}

}  // namespace rondo::profiler
