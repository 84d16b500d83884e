#include "engine/outside/profiler/rank_reader.h"

#include <charconv>
#include <map>

#include "engine/outside/profiler/host_thread.h"
#include "engine/settings/spec/spec_visitor.h"

namespace rondo::profiler {

namespace {

/// A call to the CUDA or HIP runtime.
struct Launch {
    std::int64_t correlation;
    Time time;
    const HostThread* thread;
};
struct DeviceEvent : Interval {
    std::int64_t correlation;
    NameId name;
    bool isCopy;
};
/// An NCCL kernel or a Gloo call.
struct CommEvent {
    CommFacts facts;
    std::int64_t correlation;
    std::uint64_t thread;
    NameId name;
};

class RankReader {
  public:
    explicit RankReader(EventNames& names) : names_(names) {}

    void take(const TraceEvent& event) {
        const std::string_view category = event.category;
        if (category == "cpu_op" || category == "user_annotation" || category == "Operator" ||
            category.empty())
            takeHostEvent(event);
        else if (category == "cuda_runtime" || category == "cuda_driver" || category == "Runtime")
            takeLaunch(event);
        else if (category == "kernel" || category == "Kernel")
            takeDeviceEvent(event, false);
        else if (category.starts_with("gpu_mem") || category == "Memcpy" || category == "Memset")
            takeDeviceEvent(event, true);
    }

    /// Empty if the events are not PyTorch's.
    std::optional<RankTrace> finish(TraceHeader header) {
        if (!isFromPyTorch_) return std::nullopt;
        trace_.header = std::move(header);
        trace_.header.skippedEvents += implausible_;
        for (auto& [id, thread] : threads_) thread.flatten();
        std::ranges::sort(launches_, {}, &Launch::correlation);
        sortIntervals(syncs_);
        findSteps();
        if (trace_.onGpu)
            assignKernels();
        else
            assignOperators();
        for (const CommEvent& event : comms_) trace_.comms.push_back(commOf(event));
        sortIntervals(trace_.comms);
        if (!threads_.empty()) trace_.scopes = std::move(mainThread().scopes);
        if (trace_.stepsAre == RankTrace::Steps::ByOptimizer) extendStepsToKernels();
        findWindow();
        trace_.retime([this](Time time) { return time - all_->begin; });
        if (trace_.header.origin) *trace_.header.origin += all_->begin;
        return std::move(trace_);
    }

  private:
    using Role = EventName::Role;

    /// The profiler sometimes writes a zero for a time that it has lost.
    bool observe(const TraceEvent& event) {
        constexpr Time kDay = Nanoseconds(std::chrono::hours(24)).count();
        const Interval all =
            all_ ? Interval{std::min(all_->begin, event.begin), std::max(all_->end, event.end)}
                 : Interval{event.begin, event.end};
        if (all.length() > kDay)
            ++implausible_;
        else
            all_ = all;
        return all.length() <= kDay;
    }

    void takeHostEvent(const TraceEvent& event) {
        if (!observe(event)) return;
        HostThread& thread = threads_[event.thread];
        const Interval time{event.begin, event.end};
        if (thread.isInsideOperator(time) && event.name.starts_with("aten::")) return;
        const NameId id = names_.idOf(event.name);
        const EventName& name = names_[id];
        isFromPyTorch_ = isFromPyTorch_ || name.role != Role::Scope;
        switch (name.role) {
            case Role::Operator:  // autograd numbers the operators of the forward pass
                return thread.operators.push_back(
                    {time, id, kNone,
                     event.argument("Sequence number") >= 0 ? Phase::Forward : Phase::Other});
            case Role::Step: {
                TracedStep step{time};
                std::from_chars(name.text.data() + name.text.find('#') + 1,
                                name.text.data() + name.text.size(), step.number);
                mainThread_ = &thread;
                return trace_.steps.push_back(step);
            }
            case Role::Enqueue:
            case Role::MessageCall:
                if (const auto facts = CommFacts::of(event, name.kind, names_);
                    facts.kind != CommKind::Unknown)
                    thread.calls.push_back(facts);
                return;
            case Role::GlooCall:
                return comms_.push_back({CommFacts::of(event, name.kind, names_), kNone, event.thread, id});
            case Role::CommKernel:
            case Role::Scope:
                break;
        }
        if (name.text.starts_with("Optimizer.step#")) optimizerSteps_.push_back({time, id});
        const bool byUser = event.category == "user_annotation" && name.phase == Phase::Other;
        if (!thread.isInsideOperator(time))
            thread.addScope({time, id, kNone, byUser ? name.userPhase : name.phase});
    }

    void takeLaunch(const TraceEvent& event) {
        if (!observe(event)) return;
        if (names_[names_.idOf(event.name)].blocksOnGpu) syncs_.push_back({event.begin, event.end});
        if (event.name.find("Launch") != std::string_view::npos ||
            event.name.find("Mem") != std::string_view::npos)
            launches_.push_back({event.argument("correlation"), event.begin, &threads_[event.thread]});
    }

    void takeDeviceEvent(const TraceEvent& event, bool isCopy) {
        if (!observe(event)) return;
        isFromPyTorch_ = trace_.onGpu = true;
        const NameId name = names_.idOf(event.name);
        const std::int64_t correlation = event.argument("correlation");
        if (names_[name].role == Role::CommKernel)
            comms_.push_back(
                {CommFacts::of(event, CommKind::Unknown, names_), correlation, event.thread, name});
        else
            devices_[event.argument("device")].push_back(
                {{event.begin, event.end}, correlation, name, isCopy});
    }

    HostThread& mainThread() {
        if (mainThread_) return *mainThread_;
        const auto otherThanBackward = [](const auto& entry) {
            return std::ranges::count_if(
                entry.second.scopes, [](const Work& scope) { return scope.phase != Phase::BackwardInput; });
        };
        return std::ranges::max_element(threads_, {}, otherThanBackward)->second;
    }

    void findSteps() {
        auto& steps = trace_.steps;
        sortIntervals(steps);
        // A profiler that stops right after step() leaves an empty step.
        if (steps.size() > 1 && 50 * steps.back().length() < steps[steps.size() - 2].length())
            steps.pop_back();
        if (!steps.empty()) return;
        // With several optimisers, the last one ends the step.
        std::ranges::sort(optimizerSteps_, {}, &Work::end);
        for (const Work& update : optimizerSteps_)
            if (update.name == optimizerSteps_.back().name)
                steps.push_back(
                    {{steps.empty() ? all_->begin : steps.back().end, update.end}, std::ssize(steps)});
        trace_.stepsAre = steps.empty() ? RankTrace::Steps::Unknown : RankTrace::Steps::ByOptimizer;
        if (steps.empty()) steps.push_back({*all_});
    }

    /// The CPU leaves the optimiser as soon as it has launched its kernels.
    void extendStepsToKernels() {
        auto& steps = trace_.steps;
        for (const Work& work : trace_.work)
            if (Time& end = steps[static_cast<std::size_t>(work.step)].end; work.phase == Phase::Update)
                end = std::max(end, work.end);
        for (std::size_t i = 1; i < steps.size(); ++i) {
            steps[i].begin = steps[i - 1].end;
            steps[i].end = std::max(steps[i].end, steps[i].begin);
        }
    }

    const Launch* launchOf(std::int64_t correlation) const {
        const auto found = std::ranges::lower_bound(launches_, correlation, {}, &Launch::correlation);
        return correlation != kNone && found != launches_.end() && found->correlation == correlation
                   ? &*found
                   : nullptr;
    }

    void assignKernels() {
        if (devices_.empty()) return;
        trace_.hasOtherGpus = devices_.size() > 1;
        auto& events = std::ranges::max_element(devices_, {}, [](const auto& entry) {
                           return entry.second.size();
                       })->second;
        sortIntervals(events);
        std::int32_t step = 0;
        Interval busy{events.front().begin, events.front().begin};
        for (; !events.empty(); events.pop_front()) {
            const DeviceEvent& event = events.front();
            const Launch* launch = launchOf(event.correlation);
            // A kernel without a launch stays in the step of the one before it.
            if (launch || launches_.empty()) step = trace_.stepAt(launch ? launch->time : event.begin);
            if (launch && launch->time >= busy.end) {
                markIfHostBound(busy, event.begin - busy.end);
                busy.begin = event.begin;
            }
            busy.end = std::max(busy.end, event.end);
            if (launch && (finishedBy_.empty() || launch->time > finishedBy_.back().begin))
                finishedBy_.push_back({launch->time, event.end});
            (event.isCopy ? trace_.copies : trace_.work)
                .push_back(
                    {event, event.name, step, launch ? launch->thread->phaseAt(launch->time) : Phase::Other});
        }
    }

    /// The GPU ran out of kernels after `busy`. Unless the CPU was waiting for that, the CPU set the pace.
    void markIfHostBound(Interval busy, Time gap) {
        if (10 * gap < busy.length() || intervalAt(syncs_, busy.end)) return;
        for (auto kernel = trace_.work.rbegin();
             kernel != trace_.work.rend() && kernel->begin >= busy.begin && !kernel->hostBound; ++kernel)
            kernel->hostBound = true;
    }

    void assignOperators() {
        for (const CommEvent& call : comms_)  // the copies on Gloo's own threads are part of its transfers
            if (HostThread& thread = threads_[call.thread];
                &thread != mainThread_ && thread.scopes.empty() && !isPointToPoint(call.facts.kind))
                thread.operators.clear();
        for (auto& [id, thread] : threads_)
            for (; !thread.operators.empty(); thread.operators.pop_front()) {
                Work& one = trace_.work.emplace_back(thread.operators.front());
                one.step = trace_.stepAt(one.begin);
            }
        sortIntervals(trace_.work);
    }

    Comm commOf(const CommEvent& event) {
        CommFacts facts = event.facts;
        const Launch* launch = launchOf(event.correlation);
        const bool isGloo = names_[event.name].role == Role::GlooCall;
        const HostThread* thread = launch ? launch->thread : isGloo ? &threads_[event.thread] : nullptr;
        const Time launched = launch ? launch->time : facts.begin;
        if (const CommFacts* call = thread ? intervalAt(thread->calls, launched) : nullptr) {
            facts.complement(*call);
            if (isGloo) facts.begin = call->begin;
        }
        // A kernel's name is the last resort, because NCCL runs all-reduces in kernels named SendRecv.
        if (facts.kind == CommKind::Unknown && (launch || names_[event.name].kind != CommKind::SendReceive))
            facts.kind = names_[event.name].kind;

        Comm comm{facts,
                  launched,
                  facts.begin,
                  event.thread,
                  facts.kind,
                  kNone,
                  trace_.stepAt(launched),
                  facts.bytes,
                  facts.groupSize,
                  facts.sequence,
                  facts.peer};
        comm.transfer = comm.length();
        const auto later = std::ranges::upper_bound(finishedBy_, launched, {}, &Interval::begin);
        if (launch && later != finishedBy_.begin())
            comm.ready = std::min(comm.begin, std::max(launched, (later - 1)->end));
        if (facts.group != kNone) resolveGroup(facts, comm);
        const std::int64_t parts = comm.kind != CommKind::AllGather ? 1
                                   : comm.groupSize > 0             ? comm.groupSize
                                                                    : trace_.header.worldSize;
        if (comm.bytes == kNone && facts.inputBytes != kNone && parts > 0 && parts <= RunLimits::gpus)
            comm.bytes = facts.inputBytes * parts;
        return comm;
    }

    void resolveGroup(const CommFacts& facts, Comm& comm) {
        const std::string& name = names_[facts.group].text;
        comm.group =
            facts.groupRanks == kNone ? facts.group : names_.idOf(name + names_[facts.groupRanks].text);
        const auto group = trace_.header.groups.find(name);
        if (group == trace_.header.groups.end() || group->second.empty()) return;
        comm.groupSize = std::ssize(group->second);
        if (comm.peer >= 0 && comm.peer < comm.groupSize)
            comm.peer = group->second[static_cast<std::size_t>(comm.peer)];
    }

    void findWindow() {
        Interval& window = trace_.window = {all_->end, all_->begin};
        const auto include = [&](const auto& intervals) {
            for (const Interval& one : intervals)
                window = {std::min(window.begin, one.begin), std::max(window.end, one.end)};
        };
        include(trace_.work);
        include(trace_.copies);
        include(trace_.comms);
        if (!trace_.onGpu) include(trace_.steps);
    }

    EventNames& names_;
    RankTrace trace_;
    std::optional<Interval> all_;
    bool isFromPyTorch_ = false;
    std::int64_t implausible_ = 0;
    std::map<std::uint64_t, HostThread> threads_;
    HostThread* mainThread_ = nullptr;
    std::map<std::int64_t, std::deque<DeviceEvent>> devices_;
    std::deque<Launch> launches_;
    std::vector<Interval> syncs_;
    std::deque<Interval> finishedBy_;  ///< from a kernel's launch to its end
    std::deque<CommEvent> comms_;
    std::vector<Work> optimizerSteps_;
};

}  // namespace

void RankTrace::retime(FunctionRef<Time(Time)> change) {
    const auto move = [&](Interval& one) { one = {change(one.begin), change(one.end)}; };
    move(window);
    for (auto* list : {&work, &copies}) std::ranges::for_each(*list, move);
    std::ranges::for_each(scopes, move);
    std::ranges::for_each(steps, move);
    for (Comm& comm : comms) {
        move(comm);
        comm.launch = change(comm.launch);
        comm.ready = change(comm.ready);
    }
}

Result<RankTrace> readRank(const std::string& file, ByteSource read, EventNames& names) {
    RankReader reader(names);
    const auto header = streamTrace(read, [&](const TraceEvent& event) { reader.take(event); });
    if (!header)
        return Problem{file,
                       "this is not a profiler trace; expected the JSON that export_chrome_trace() writes"};
    auto trace = reader.finish(*header);
    if (!trace)
        return Problem{
            file, header->truncated
                      ? "the trace ends or is damaged before its first operator or kernel"
                      : "this trace has no PyTorch operators or GPU kernels; record it with torch.profiler"};
    trace->file = file;
    return *std::move(trace);
}

}  // namespace rondo::profiler
