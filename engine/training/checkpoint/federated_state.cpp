#include "engine/training/checkpoint/federated_state.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <set>

#include "engine/base/byte_fields.h"
#include "engine/base/result.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

constexpr std::int64_t kFederatedVersion = 1;

/// Lists the fields once for writing and reading. Each list unpacks its struct, so that a new field doesn't
/// compile until it is added here.
template <class Io>
class FederatedFields {
  public:
    explicit FederatedFields(Io& io) : io_(io) {}
    void operator()(auto&... values) { (one(values), ...); }

  private:
    template <class T>
    void one(T& value) {
        using Plain = std::remove_const_t<T>;
        if constexpr (requires(Plain plain) { plain.has_value(); })
            optional(value);
        else if constexpr (requires { typename Plain::mapped_type; })
            map(value);
        else if constexpr (requires { typename Plain::second_type; })
            (*this)(value.first, value.second);
        else if constexpr (requires { io_.value(value); })
            io_.value(value);
        else if constexpr (requires { value.size(); })
            list(value);
        else
            fields(value);
    }
    void optional(auto& value) {
        bool present = value.has_value();
        io_.value(present);
        if constexpr (Io::reads)
            if (present) value.emplace();
        if (present) one(*value);
    }
    void list(auto& items) {
        if constexpr (Io::reads) {
            for (std::size_t n = io_.length(1); n > 0 && !io_.wrong; --n) one(items.emplace_back());
        } else {
            io_.varint(items.size());
            for (const auto& item : items) one(item);
        }
    }
    void map(auto& items) {
        if constexpr (Io::reads) {
            for (std::size_t n = io_.length(2); n > 0 && !io_.wrong; --n) {
                std::int64_t key = 0;
                io_.value(key);
                if (!items.empty() && key <= items.rbegin()->first) io_.fail("its items are not in order");
                if (!io_.wrong) one(items[key]);
            }
        } else {
            list(items);
        }
    }

    void fields(In<Io, ClientTask>& task) {
        auto& [client, round, outcome, broken, begin, received, trained, returned, joules, durations,
               plannedJoules] = task;
        auto& [download, training, upload] = durations;
        (*this)(client, round, outcome, broken, begin, received, trained, returned, joules, download,
                training, upload, plannedJoules);
    }
    /// A client's round trip has always ended.
    void fields(In<Io, CongestionWindow>& window) {
        auto& [bytes, lastSent, allowed, inFlight, acknowledged] = window;
        (*this)(bytes, lastSent);
    }
    /// The sites' period is part of SitesState, and the windows have an entry of their own.
    void fields(In<Io, TimelineState>& timeline) {
        auto& [now, round, draws, batteries, away, busy, sites, windows] = timeline;
        (*this)(now, round, draws, batteries, away, busy);
    }
    /// Masked updates are never in flight, and measured times mean nothing in another run.
    void fields(In<Io, ClientAnswer>& answer) {
        auto& [done, refused, diverged, update, control, norm, bytesUp, begin, received, trained, returned] =
            answer;
        auto& [samples, steps, lossSum, own] = done;
        (*this)(samples, steps, lossSum, own, refused, diverged, update.values, control, norm, bytesUp);
    }
    void fields(In<Io, ClientFigures>& figures) {
        auto& [rounds, counted, bytesDown, bytesUp, messages, messagesDown, seconds, joules] = figures;
        (*this)(rounds, counted, bytesDown, bytesUp, messages, messagesDown, seconds, joules);
    }
    void fields(In<Io, FederatedState::ClientTotals>& totals) {
        auto& [all, leftOut] = totals.judged;
        (*this)(totals.figures, all, leftOut);
    }
    void fields(In<Io, SiteModelsState::Group>& group) {
        auto& [samples, change] = group;
        (*this)(samples, change);
    }
    void fields(In<Io, SitesState>& state) {
        auto& [names, traffic, period, models] = state;
        auto& [haveModel, trained] = period;
        auto& [global, groups] = models;
        (*this)(names, traffic, haveModel, trained, global, groups);
    }
    void fields(In<Io, ClientFault>& fault) {
        auto& [spec, begin, round] = fault;
        auto& [kind, worker, peer, atStep, atSecond, forSeconds, factor] = spec;
        (*this)(kind, worker, atStep, atSecond, forSeconds, factor, begin, round);
    }
    void fields(In<Io, PrivacyPeriod>& period) {
        auto& [rounds, sampleRate, noiseMultiplier] = period;
        (*this)(rounds, sampleRate, noiseMultiplier);
    }
    void fields(In<Io, FederatedState>& state) {
        auto& [rounds, clients, faults, privacy, secureRounds] = state;
        (*this)(rounds.timeline, rounds.inFlight, clients, faults, privacy, secureRounds);
    }
    void fields(In<Io, ClientMemories::Memory>& memory) {
        (*this)(memory.control, memory.compressor.floats, memory.compressor.counts);
    }
    void fields(In<Io, ClientMemories>& memories) { (*this)(memories.compression, memories.clients); }

    Io& io_;
};

void packEntry(const auto& value, std::string_view entry, RankState& into) {
    std::vector<std::byte> bytes;
    {
        FieldWriter writer(bytes);
        FederatedFields{writer}(kFederatedVersion, value);
    }
    std::vector<float> floats((bytes.size() + sizeof(float) - 1) / sizeof(float));
    std::memcpy(floats.data(), bytes.data(), bytes.size());
    into.floats.emplace_back(entry, std::move(floats));
}

[[noreturn]] void refuseEntry(std::string_view entry, const std::string& why) {
    throw BadInput(Problem{"state." + std::string(entry), why});
}

template <class T>
std::optional<T> unpackEntry(const RankState& from, std::string_view entry) {
    const auto found = std::ranges::find_if(from.floats, [&](const auto& one) { return one.first == entry; });
    if (found == from.floats.end()) return std::nullopt;
    FieldReader reader(std::as_bytes(std::span(found->second)));
    std::int64_t version = 0;
    reader.value(version);
    if (version != kFederatedVersion)
        refuseEntry(entry, "has format version " + std::to_string(version) +
                               ", but this Rondo reads version " + std::to_string(kFederatedVersion));
    T value;
    FederatedFields{reader}(value);
    if (reader.wrong) refuseEntry(entry, reader.wrong);
    if (reader.rest().size() >= sizeof(float)) refuseEntry(entry, "has unexpected bytes at its end");
    return value;
}

/// Refuses values that no run can have, so that a resumed run neither indexes out of range nor overflows.
class FederatedStateCheck {
  public:
    FederatedStateCheck(std::int64_t clients, std::int64_t rounds) : clients_(clients), rounds_(rounds) {}

    void operator()(const FederatedState& state) const {
        check(state.rounds);
        for (const auto& [client, totals] : state.clients) check(client, totals);
        for (const ClientFault& fault : state.faults) check(fault);
        std::int64_t accounted = 0;
        for (const PrivacyPeriod& period : state.privacy) {
            require(period.rounds > 0 && period.rounds <= rounds_ - accounted &&
                        isAmount(period.noiseMultiplier) && period.sampleRate > 0 && period.sampleRate <= 1,
                    "an invalid privacy history");
            accounted += period.rounds;
        }
        require(accounted == rounds_ && state.secureRounds >= 0 && state.secureRounds <= rounds_,
                "a privacy history that does not cover all rounds");
    }

    /// Small enough to be summed over all clients.
    static bool isCount(std::int64_t count) { return count >= 0 && count <= std::int64_t{1} << 46; }
    static bool arePossible(const ClientFigures& f) {
        return std::ranges::all_of(
                   std::array{f.rounds, f.counted, f.bytesDown, f.bytesUp, f.messages, f.messagesDown},
                   isCount) &&
               f.messagesDown <= f.messages && isAmount(f.seconds) && isAmount(f.joules);
    }

  private:
    static void require(bool valid, const char* what) {
        if (!valid) refuseEntry(kFederatedState, std::string("contains ") + what);
    }
    static bool isAmount(double value) { return std::isfinite(value) && value >= 0; }
    static bool isTime(Picoseconds time) { return time.count() >= 0 && time <= kLongestRun; }
    void requireClient(std::int64_t client) const {
        require(client >= 0 && client < clients_, "a client that does not exist");
    }

    void check(const RoundsState& state) const {
        const TimelineState& timeline = state.timeline;
        require(timeline.round == rounds_, "another round than the checkpoint");
        require(isTime(timeline.now) && isCount(timeline.draws), "an invalid time");
        for (const auto& [client, joules] : timeline.batteries) {
            requireClient(client);
            require(isAmount(joules), "an invalid battery charge");
        }
        std::set<ClientTaskId> tasks;
        std::set<std::int64_t> working;
        for (const ClientTask& task : timeline.away) {
            check(task);
            require(tasks.insert(idOf(task)).second, "the same task twice");
            require(!task.answers() || state.inFlight.contains(idOf(task)), "a task without its update");
            working.insert(task.client);
        }
        for (const std::int64_t client : timeline.busy)
            require(working.contains(client), "a busy client without a task");
        for (const auto& [task, answer] : state.inFlight) {
            require(tasks.contains(task), "an update without its task");
            require(std::ranges::all_of(
                        std::array{answer.done.samples, answer.done.steps, answer.done.own, answer.bytesUp},
                        isCount),
                    "an update with invalid counts");
        }
    }
    void check(const ClientTask& task) const {
        requireClient(task.client);
        const auto& [download, training, upload] = task.durations;
        require(task.round >= 0 && task.round < rounds_ &&
                    std::ranges::all_of(std::array{task.begin, download, training, upload}, isTime) &&
                    isTime(download + training) && isTime(download + training + upload) &&
                    isAmount(task.plannedJoules),
                "an invalid task");
    }
    void check(std::int64_t client, const FederatedState::ClientTotals& totals) const {
        requireClient(client);
        require(arePossible(totals.figures) && isCount(totals.judged.all) && isCount(totals.judged.leftOut),
                "invalid metrics of a client");
    }
    void check(const ClientFault& fault) const {
        requireClient(fault.spec.worker);
        const bool mustEnd = fault.spec.kind == FaultKind::Pause || fault.spec.kind == FaultKind::Restart;
        require(isTime(fault.begin) && fault.round >= 0 && fault.round <= rounds_ &&
                    isAmount(fault.spec.factor - 1) &&
                    isAmount(fault.spec.forSeconds.value_or(mustEnd ? -1 : 0)),
                "an invalid fault");
    }

    const std::int64_t clients_, rounds_;
};

}  // namespace

void saveFederatedState(const FederatedState& state, RankState& into) {
    packEntry(state, kFederatedState, into);
}

std::optional<FederatedState> readFederatedState(const RankState& from, std::int64_t clients) {
    auto state = unpackEntry<FederatedState>(from, kFederatedState);
    if (state) FederatedStateCheck(clients, from.stepsDone)(*state);
    return state;
}

void saveClientWindows(const CongestionWindows& windows, RankState& into) {
    if (!windows.empty()) packEntry(windows, kClientWindows, into);
}

CongestionWindows readClientWindows(const RankState& from) {
    auto windows = unpackEntry<CongestionWindows>(from, kClientWindows).value_or(CongestionWindows());
    for (const auto& [connection, window] : windows)
        if (!window.isPossible()) refuseEntry(kClientWindows, "contains an invalid congestion window");
    return windows;
}

void saveSitesState(const SitesState& state, RankState& into) {
    packEntry(state, kSitesState, into);
}

std::optional<SitesState> readSitesState(const RankState& from, std::size_t parameters) {
    auto state = unpackEntry<SitesState>(from, kSitesState);
    if (!state) return state;
    const auto require = [](bool valid, const std::string& what) {
        if (!valid) refuseEntry(kSitesState, "contains " + what);
    };
    const auto isSite = [&](std::int64_t site) { return site >= 0 && site < std::ssize(state->names); };
    require(state->traffic.size() == state->names.size() &&
                std::ranges::all_of(state->traffic, FederatedStateCheck::arePossible),
            "invalid metrics of a site");
    const std::vector<int>& trained = state->period.trained;
    require(std::ranges::all_of(trained, isSite) && std::ranges::is_sorted(trained),
            "a site that does not exist");
    const auto& [global, groups] = state->models;
    require(global.size() == parameters || (global.empty() && groups.empty()), "a model of another size");
    for (const auto& [site, group] : groups) {
        require(site == kNone || isSite(site), "a site that does not exist");
        require(group.samples > 0 && FederatedStateCheck::isCount(group.samples),
                "an invalid number of samples");
        require(group.change.size() == parameters, "a model of another size");
    }
    return state;
}

void saveMemories(const ClientMemories& memories, std::string_view entry, RankState& into) {
    packEntry(memories, entry, into);
}

std::optional<ClientMemories> readMemories(const RankState& from, std::string_view entry,
                                           std::int64_t clients) {
    auto memories = unpackEntry<ClientMemories>(from, entry);
    if (!memories || memories->clients.empty()) return memories;
    if (memories->clients.begin()->first < 0 || memories->clients.rbegin()->first >= clients)
        refuseEntry(entry, "contains a client that does not exist in a run of " + counted(clients, "client"));
    return memories;
}

}  // namespace rondo
