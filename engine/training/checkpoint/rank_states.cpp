#include "engine/training/checkpoint/rank_states.h"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <iterator>

#include "engine/base/result.h"

namespace rondo {

namespace {

bool sameBits(const std::vector<float>& a, const std::vector<float>& b) {
    return a.size() == b.size() &&
           (a.empty() || std::memcmp(a.data(), b.data(), a.size() * sizeof(float)) == 0);
}
bool sameBits(std::int64_t a, std::int64_t b) {
    return a == b;
}

constexpr std::string_view kWindowSent = "own.window_sent_ps.",
                           kWindowAcknowledged = "own.window_acknowledged_ps.";

/// Calls `visit` with the beginning of each entry's name, and its value.
void forEachEntryOf(CongestionWindow& window, auto visit) {
    std::int64_t sent = window.lastSent.count(), acknowledged = window.acknowledged.count();
    visit("own.window_bytes.", window.bytes);
    visit(kWindowSent, sent);
    visit("own.window_allowed_bytes.", window.allowed);
    visit("own.window_in_flight_bytes.", window.inFlight);
    visit(kWindowAcknowledged, acknowledged);
    window.lastSent = Picoseconds{sent};
    window.acknowledged = Picoseconds{acknowledged};
}

}  // namespace

RankStatesBuilder::RankStatesBuilder(int workers, int servers) {
    states_.workers = workers;
    states_.own.resize(static_cast<std::size_t>(workers + servers));
}

/// Removes the common entries from the state. Entries that are no longer common are copied to all earlier
/// ranks. Entries that belong to one rank (isOwn) are never common, even if all happen to be equal.
template <class Value>
void RankStatesBuilder::share(std::vector<std::pair<std::string, Value>> RankState::*list, RankState& state) {
    auto& common = states_.common.*list;
    auto& mine = state.*list;
    if (sharing_.empty()) {
        const auto own = std::stable_partition(mine.begin(), mine.end(),
                                               [](const auto& entry) { return isOwn(entry.first); });
        common.assign(std::make_move_iterator(own), std::make_move_iterator(mine.end()));
        mine.erase(own, mine.end());
        return;
    }
    for (std::size_t i = 0; i < common.size();) {
        const auto same = std::find_if(mine.begin(), mine.end(), [&](const auto& entry) {
            return entry.first == common[i].first && sameBits(entry.second, common[i].second);
        });
        if (same != mine.end()) {
            mine.erase(same);
            ++i;
            continue;
        }
        for (const std::size_t other : sharing_) (states_.own[other].*list).push_back(common[i]);
        common.erase(common.begin() + static_cast<std::ptrdiff_t>(i));
    }
}

void RankStatesBuilder::add(Rank rank, RankState state) {
    if (rank.value < states_.workers) {
        share(&RankState::floats, state);
        share(&RankState::counts, state);
        sharing_.push_back(rank.index());
        states_.common.stepsDone = std::max(states_.common.stepsDone, state.stepsDone);
    }
    states_.own[rank.index()] = std::move(state);
    ++added_;
}

RankStates together(std::vector<RankState> states, int workers) {
    RankStatesBuilder all(workers, static_cast<int>(states.size()) - workers);
    for (std::size_t rank = 0; rank < states.size(); ++rank)
        all.add(Rank{static_cast<std::int32_t>(rank)}, std::move(states[rank]));
    return all.take();
}

RankState RankStates::of(Rank rank) const {
    RankState state = rank.value < workers ? common : RankState{};
    const RankState& mine = own.at(rank.index());
    state.stepsDone = mine.stepsDone;
    state.floats.insert(state.floats.end(), mine.floats.begin(), mine.floats.end());
    state.counts.insert(state.counts.end(), mine.counts.begin(), mine.counts.end());
    return state;
}

void addCard(RankState& state, const CardTimes& card) {
    state.counts.emplace_back(kSendFree, card.send.count());
    state.counts.emplace_back(kReceiveFree, card.receive.count());
    for (auto [connection, window] : card.windows)
        forEachEntryOf(window, [&](std::string_view prefix, std::int64_t value) {
            state.counts.emplace_back(std::string(prefix) + std::to_string(connection), value);
        });
}

bool isTimeOfWindow(std::string_view name) {
    return name.starts_with(kWindowSent) || name.starts_with(kWindowAcknowledged);
}

CongestionWindows windowsIn(const RankState& state) {
    CongestionWindows windows;
    for (const auto& [name, count] : state.counts) {
        if (!name.starts_with("own.window_")) continue;
        std::int64_t connection = 0;
        const auto read =
            std::from_chars(name.data() + name.rfind('.') + 1, name.data() + name.size(), connection);
        CongestionWindow& window = windows[connection];
        forEachEntryOf(window, [&](std::string_view prefix, std::int64_t& value) {
            if (name.starts_with(prefix)) value = count;
        });
        if (read.ec != std::errc() || !window.isPossible())
            throw BadInput(Problem{name, std::to_string(count) + " is impossible for a congestion window"});
    }
    return windows;
}

}  // namespace rondo
