#include "engine/outside/live/last_moments.h"

#include <algorithm>

#include "engine/base/quantity.h"
#include "engine/base/rank_list.h"
#include "engine/outside/script/mistakes.h"

namespace rondo::live {

namespace {

// Linux's numbers, since the job may have run on another system than this.
constexpr int kInterrupted = -2, kAborted = -6, kKilled = -9, kTerminated = -15;

bool wasAskedToEnd(const RankDeath& death) {
    return death.code == kTerminated || death.code == kInterrupted;
}

/// The code is unknown if the launcher has collected it first.
bool mayHaveBeenAskedToEnd(const RankDeath& death) {
    return !death.code || wasAskedToEnd(death);
}

bool diedInCall(const RankDeath& death) {
    return death.doing == Account::Wait && !death.lastCalls.empty();
}

bool isSameFrame(const StackFrame& a, const StackFrame& b) {
    return a.site.file == b.site.file && a.site.line == b.site.line;
}

/// " on node1, node2 and other hosts"
std::string onHostsText(const std::set<std::string>& hosts) {
    std::string text;
    for (auto host = hosts.begin(); host != hosts.end() && std::distance(hosts.begin(), host) < 3; ++host)
        text += (text.empty() ? " on " : ", ") + *host;
    return hosts.size() > 3 ? text + " and other hosts" : text;
}

}  // namespace

RankRequest requestAt(Site site) {
    RankRequest request;
    request.file = site.file;
    request.line = site.line;
    return request;
}

std::string wholeSecondsText(Micros duration) {
    const std::int64_t seconds = duration / kSecond;
    return seconds < 60 ? std::to_string(seconds) + " s"
                        : quantityText(static_cast<double>(seconds), Quantity::Time);
}

bool leftByItself(const RankProcess& process) {
    if (!process.exit || !process.exit->error.empty() || process.exit->cameOutOfCall.value_or(false))
        return false;
    if (process.exit->code) return true;
    // Earlier watchers record neither the code nor a failed call.
    const auto hasEnded = [](const RecordedCall& call) { return call.end.has_value(); };
    return !process.state || std::ranges::all_of(process.state->recent, hasEnded);
}

const RankProcess* firstToDie(const Attempt& attempt) {
    constexpr Micros kSameMoment = kSecond / 20, kReactionTime = 2 * kSecond;
    const RankProcess* first = nullptr;
    for (const RankProcess* process : attempt.ranks)
        if (process->death && !process->exit && (!first || process->death->at < first->death->at))
            first = process;
    if (!first) return nullptr;
    const RankDeath& death = *first->death;
    // A launcher ends the other ranks after one has failed, which may have been by an exit with any code.
    const auto cameBefore = [&](const RankProcess* other) {
        if (leftByItself(*other) && mayHaveBeenAskedToEnd(death)) return other->exit->at < death.at;
        return other->exit && !other->exit->error.empty() &&
               other->exit->at < death.at - (wasAskedToEnd(death) ? 0 : kReactionTime);
    };
    // The watcher may notice the deaths of one moment in any order.
    const auto diedWithIt = [&](const RankProcess* other) {
        return other->death && other->death->at < death.at + kSameMoment;
    };
    const auto diedAlike = [&](const RankProcess* other) {
        return diedWithIt(other) && other->death->code == death.code;
    };
    const bool allDiedAlike = attempt.ranks.size() > 1 && std::ranges::all_of(attempt.ranks, diedAlike);
    const bool wasEndedWithOthers =
        mayHaveBeenAskedToEnd(death) && std::ranges::count_if(attempt.ranks, diedWithIt) > 1;
    return allDiedAlike || wasEndedWithOthers || std::ranges::any_of(attempt.ranks, cameBefore) ? nullptr
                                                                                                : first;
}

std::string mannerOfDeath(const RankDeath& death) {
    static const std::map<int, const char*> kSignals{
        {-1, "SIGHUP"}, {kInterrupted, "SIGINT"}, {-4, "SIGILL"},   {kAborted, "SIGABRT"},   {-7, "SIGBUS"},
        {-8, "SIGFPE"}, {kKilled, "SIGKILL"},     {-11, "SIGSEGV"}, {kTerminated, "SIGTERM"}};
    if (!death.code) return "ended without an exception";
    if (*death.code >= 0) return "ended by an exit with code " + std::to_string(*death.code);
    const auto known = kSignals.find(*death.code);
    return (wasAskedToEnd(death) ? "ended by " : "killed by ") +
           (known == kSignals.end() ? "signal " + std::to_string(-*death.code) : known->second);
}

Site placeOfDeath(const RankProcess& process) {
    if (process.death && diedInCall(*process.death)) return process.death->lastCalls.back().site;
    // A heartbeat's line is stale if the rank has posted a call since.
    const bool hasMoved = process.death && !process.death->lastCalls.empty() &&
                          process.death->lastCalls.back().begin > process.beat.at;
    return hasMoved ? Site{} : process.beat.site;
}

ScriptMistake explainDeath(const RankProcess& victim) {
    constexpr std::array<const char*, kAccounts> kDoing{
        "", " while loading data", " in the backward pass", " in the optimiser step", " while waiting", "",
        ""};
    const RankDeath& death = victim.death.value();
    const Site site = placeOfDeath(victim);
    const auto lastCall = [&] { return std::string(nameOf(death.lastCalls.back().kind)) + "()"; };
    const std::string doing =
        "was the first to end: it was " + mannerOfDeath(death) +
        (diedInCall(death) ? " in " + lastCall() : kDoing.at(static_cast<std::size_t>(death.doing)));
    std::string text = "Rank " + std::to_string(victim.rank) + onHostsText({victim.host}) + ' ' + doing;
    if (diedInCall(death))
        text += atPlaceOf(requestAt(site));
    else if (!site.file.empty())
        text += ", and was last seen" + atPlaceOf(requestAt(site));
    else if (!death.lastCalls.empty())
        text += ", after " + lastCall() + atPlaceOf(requestAt(death.lastCalls.back().site));
    const char* advice =
        death.code == kKilled ? "The system kills a process in this way when memory runs out, and so does a "
                                "scheduler at a limit. Look in dmesg or the scheduler's log."
        : death.code == kAborted ? "A library has aborted the process. The job's error output says why."
                                 : "";
    return {MistakeKind::Exception,
            text + '.',
            advice,
            {{victim.rank, std::string(site.file), site.line, doing}}};
}

std::optional<ScriptMistake> explainArrivals(const JobHistory& history) {
    constexpr Micros kPatience = 9 * kSecond;
    if (history.arriving.empty() || history.arrivingFor < kPatience ||
        (history.isOver && !history.isLost && history.exitCode == 0))
        return std::nullopt;
    ScriptMistake problem{MistakeKind::Stalled, {}, {}, {}};
    std::vector<std::int32_t> arrived, absent;
    std::set<std::int32_t> worlds;
    std::set<std::string> hosts;
    for (const auto& [rank, arrival] : history.arriving) {
        worlds.insert(arrival->world);
        hosts.insert(arrival->host);
        if (!arrived.empty() && arrived.back() == rank) {
            problem.advice = "Rank " + std::to_string(rank) + " has arrived more than once. ";
            continue;
        }
        arrived.push_back(rank);
        problem.ranks.push_back(
            {rank, std::string(arrival->site.file), arrival->site.line, "waits in init_process_group()"});
    }
    for (std::int32_t rank = 0; rank < std::min(*worlds.rbegin(), kMaxWatchedRanks); ++rank)
        if (!std::ranges::binary_search(arrived, rank)) absent.push_back(rank);
    for (RankAtFault& one : problem.ranks) one.waitsFor = absent;
    problem.text = "The job has not started: " + rankListText(arrived) + onHostsText(hosts) +
                   (arrived.size() > 1 ? " have" : " has") + " waited in init_process_group()" +
                   atPlaceOf(requestAt(history.arriving.front().second->site)) + " for " +
                   wholeSecondsText(history.arrivingFor) + '.';
    if (worlds.size() > 1)
        problem.text += " They disagree about the world size, from " + std::to_string(*worlds.begin()) +
                        " to " + std::to_string(*worlds.rbegin()) + '.';
    else if (!absent.empty())
        problem.text += " The world size is " + std::to_string(*worlds.begin()) + ", but " +
                        rankListText(absent) + (absent.size() > 1 ? " have" : " has") + " not arrived.";
    problem.advice +=
        absent.empty() && worlds.size() == 1
            ? "All ranks have arrived, so check that they use the same address and port, and can reach it."
            : "Check the world size and each process's rank, and that every node has started under the "
              "watcher.";
    return problem;
}

std::string differingFrames(const Attempt& attempt) {
    constexpr std::size_t kMaxPlaces = 4;
    std::vector<const RankProcess*> ranks;
    for (const RankProcess* process : attempt.ranks)
        if (process->state && !process->state->stack.empty() &&
            process->state->progress == process->beat.progress)
            ranks.push_back(process);
    if (ranks.size() < 2) return {};
    const std::vector<StackFrame>& reference = ranks.front()->state->stack;
    std::size_t depth = reference.size();
    for (const RankProcess* process : ranks)
        depth = std::min(depth, static_cast<std::size_t>(
                                    std::ranges::mismatch(reference, process->state->stack, isSameFrame).in1 -
                                    reference.begin()));
    std::map<std::string, std::pair<std::vector<std::int32_t>, std::set<std::string>>> places;
    bool saysMore = false;
    for (const RankProcess* process : ranks) {
        const std::vector<StackFrame>& stack = process->state->stack;
        const StackFrame& own = stack[std::min(depth, stack.size() - 1)];
        std::string place = atPlaceOf(requestAt(own.site));
        if (&own != &stack.back())
            place += ", inside " + std::string(stack.back().function) + "()" +
                     atPlaceOf(requestAt(stack.back().site));
        places[place].first.push_back(process->rank);
        places[place].second.insert(process->host);
        saysMore = saysMore || !isSameFrame(own, {process->beat.site, {}}) || &own != &stack.back() ||
                   process->host != ranks.front()->host;
    }
    if (!saysMore || places.size() < 2) return {};
    std::string text;
    for (auto place = places.begin();
         place != places.end() && std::cmp_less(std::distance(places.begin(), place), kMaxPlaces); ++place) {
        const auto& [members, hosts] = place->second;
        text += (text.empty() ? "The ranks' stacks first differ here: " : "; ") + rankListText(members) +
                onHostsText(hosts) + (members.size() > 1 ? " are" : " is") + place->first;
    }
    return text + '.';
}

}  // namespace rondo::live
