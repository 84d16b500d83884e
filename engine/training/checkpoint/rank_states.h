#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "engine/base/ids.h"
#include "engine/base/rank_state.h"
#include "engine/comm/virtual_time/network_model.h"

namespace rondo {

/// The states of all ranks of a world, servers after workers. Values that are equal at all workers are stored
/// once: the weights of data parallelism, but not those of gossip or of stages.
struct RankStates {
    int workers = 0;
    RankState common;            ///< equal at all workers
    std::vector<RankState> own;  ///< the rest, by rank
    bool operator==(const RankStates&) const = default;

    /// The whole state of a rank. The order of names may differ from the original.
    RankState of(Rank rank) const;
    /// For a worker that this world didn't have.
    RankState ofNewcomer() const { return common; }
};

/// Collects the states of ranks in any order. Values equal to those before, to the bit, are dropped at once:
/// a thousand workers with the same weights need memory for two. Thread: one at a time.
class RankStatesBuilder {
  public:
    RankStatesBuilder(int workers, int servers);
    /// Each rank once.
    void add(Rank rank, RankState state);
    bool complete() const { return added_ == states_.own.size(); }
    RankStates take() { return std::move(states_); }

  private:
    template <class Value>
    void share(std::vector<std::pair<std::string, Value>> RankState::*list, RankState& state);
    RankStates states_;
    std::size_t added_ = 0;
    std::vector<std::size_t> sharing_;  ///< workers that were added
};

/// The first `workers` of them train.
RankStates together(std::vector<RankState> states, int workers);

// Entries that states have in virtual time only: when the network card is free again, and since when a server
// has waited for its next message. A worker continues when its last step ended.
inline constexpr const char *kSendFree = "own.card.send_ps", *kReceiveFree = "own.card.receive_ps",
                            *kServerGoesOn = "own.goes_on_ps";

/// True for the entries of a congestion window that are times, such as "own.window_sent_ps.6" of
/// connection 6.
bool isTimeOfWindow(std::string_view name);

void addCard(RankState& state, const CardTimes& card);
/// The windows that addCard() has added. Throws BadInput for an impossible one.
CongestionWindows windowsIn(const RankState& state);

}  // namespace rondo
