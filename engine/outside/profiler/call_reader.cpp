#include "engine/outside/profiler/call_reader.h"

#include "engine/spec/spec_visitor.h"

namespace rondo::profiler {

namespace {

class CallReader {
  public:
    CallReader(const RankTrace& trace, EventNames& names) : trace_(trace), names_(names) {
        for (const Work& work : trace.work)
            if (work.hasLaunch && (finishedBy_.empty() || work.launch > finishedBy_.back().begin))
                finishedBy_.push_back({work.launch, work.end});
    }

    /// Calls must be read in the order in which they were made.
    Comm read(LaunchedCall& call) {
        auto& [comm, facts, thread, calledAt] = call;
        const std::span<const CommFacts> onCpu = callsBehind(call);
        if (!onCpu.empty()) facts.complement(onCpu.front());
        if (!onCpu.empty() && !comm.onGpu) comm.begin = comm.launch = onCpu.front().begin;
        // A kernel's name is the last resort, because NCCL runs all-reduces in kernels named SendRecv.
        const CommKind named = names_[comm.name].asKernel.value_or(CommKind::Unknown);
        const bool trustsName = comm.hasLaunch || named != CommKind::SendReceive;
        comm.kind = facts.kind == CommKind::Unknown && trustsName ? named : facts.kind;
        comm.sequence = facts.sequence;
        const auto* members = membersOf(facts);
        comm.groupSize = members ? std::ssize(*members) : facts.groupSize;
        comm.group = facts.group == kNone || facts.groupRanks == kNone
                         ? facts.group
                         : names_.idOf(names_[facts.group].text + names_[facts.groupRanks].text);
        addParts(comm, onCpu.size() > 1 ? onCpu : std::span<const CommFacts>(&facts, 1));
        findTimes(comm);
        return comm;
    }

  private:
    /// The CPU's call around the launch. The calls of a batch have ended before their one kernel is launched.
    std::span<const CommFacts> callsBehind(const LaunchedCall& call) {
        if (!call.thread) return {};
        const std::vector<CommFacts>& all = call.thread->calls;
        const Time previous = std::exchange(
            lastCalled_.try_emplace(call.thread, std::numeric_limits<Time>::min()).first->second,
            call.calledAt);
        if (const CommFacts* around = intervalAt(all, call.calledAt)) return {around, 1};
        if (!call.comm.onGpu) return {};
        const CommKind named = call.facts.kind != CommKind::Unknown
                                   ? call.facts.kind
                                   : names_[call.comm.name].asKernel.value_or(CommKind::Unknown);
        const auto end = std::ranges::upper_bound(all, call.calledAt, {}, &Interval::begin);
        const auto belongs = [&](const CommFacts& one) {
            const CommKind kind = named == CommKind::Unknown ? (end - 1)->kind : named;
            return one.begin > previous &&
                   (isPointToPoint(kind) ? isPointToPoint(one.kind) : one.kind == kind);
        };
        auto first = end;
        while (first != all.begin() && belongs(*(first - 1))) --first;
        return {first, end};
    }

    const std::vector<std::int64_t>* membersOf(const CommFacts& facts) const {
        if (facts.group == kNone) return nullptr;
        const auto group = trace_.header.groups.find(names_[facts.group].text);
        return group == trace_.header.groups.end() || group->second.empty() ? nullptr : &group->second;
    }

    std::int64_t peerOf(const CommFacts& facts) const {
        if (facts.peer != kNone) return facts.peer;
        const auto* members = membersOf(facts);
        const bool isListed = members && facts.peerInGroup >= 0 && facts.peerInGroup < std::ssize(*members);
        return isListed ? (*members)[static_cast<std::size_t>(facts.peerInGroup)] : facts.peerInGroup;
    }

    /// A batch has the bytes of its busier direction.
    void addParts(Comm& comm, std::span<const CommFacts> parts) const {
        const std::int64_t inputs = comm.kind != CommKind::AllGather ? 1
                                    : comm.groupSize > 0             ? comm.groupSize
                                                                     : trace_.header.worldSize;
        std::array<std::int64_t, 2> bytes{kNone, kNone};
        for (const CommFacts& part : parts) {
            const bool hasInput = part.inputBytes != kNone && inputs > 0 && inputs <= RunLimits::gpus;
            const std::int64_t own = part.bytes == kNone && hasInput ? part.inputBytes * inputs : part.bytes;
            if (std::int64_t& sum = bytes[part.kind == CommKind::Receive ? 1 : 0]; own != kNone)
                sum = std::clamp<std::int64_t>(sum, 0, std::int64_t{1} << 60) + own;
            if (part.kind != CommKind::Send && part.kind != CommKind::Receive) continue;
            if (part.kind != comm.kind) comm.kind = CommKind::SendReceive;
            if (peerOf(part) != kNone) comm.messages.push_back({part.kind == CommKind::Send, peerOf(part)});
        }
        comm.bytes = std::max(bytes[0], bytes[1]);
    }

    void findTimes(Comm& comm) const {
        findBlockedTime(comm, trace_);
        const auto later = std::ranges::upper_bound(finishedBy_, comm.launch, {}, &Interval::begin);
        // The kernels of a graph share one launch, which says nothing about their order.
        if (comm.hasLaunch && later != finishedBy_.begin() && (later - 1)->begin < comm.launch)
            comm.ready = std::min(comm.begin, std::max(comm.launch, (later - 1)->end));
    }

    const RankTrace& trace_;
    EventNames& names_;
    std::deque<Interval> finishedBy_;  ///< from a kernel's launch to its end
    std::map<const HostThread*, Time> lastCalled_;
};

}  // namespace

void findBlockedTime(Comm& comm, const RankTrace& trace) {
    comm.blocksFrom = comm.begin;
    const auto after = std::ranges::lower_bound(trace.work, comm.end, {}, &Interval::begin);
    if (!comm.onGpu && isPointToPoint(comm.kind) && after != trace.work.begin() &&
        (after - 1)->begin > comm.begin)
        comm.blocksFrom = std::min(comm.end, (after - 1)->end);
    if (comm.kind == CommKind::Receive)
        comm.isPartlyTimed = std::exchange(comm.begin, comm.blocksFrom) < comm.blocksFrom;
    comm.ready = comm.begin;
    comm.transfer = comm.length();
}

std::vector<Comm> readCalls(std::vector<LaunchedCall> calls, const RankTrace& trace, EventNames& names) {
    std::ranges::stable_sort(calls, {}, &LaunchedCall::calledAt);
    CallReader reader(trace, names);
    std::vector<Comm> comms;
    comms.reserve(calls.size());
    for (LaunchedCall& call : calls) comms.push_back(reader.read(call));
    sortIntervals(comms);
    return comms;
}

}  // namespace rondo::profiler
