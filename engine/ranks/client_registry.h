#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "engine/algorithms/federated/client_activity.h"
#include "engine/algorithms/ports/clients.h"
#include "engine/comm/lane_recorder.h"
#include "engine/core/rank_state.h"
#include "engine/data/client_split.h"
#include "engine/events/event.h"
#include "engine/model/model_plan.h"
#include "engine/ranks/torch_clients.h"
#include "engine/report/rank_figures.h"

namespace rondo {

/// The event that describes the clients of a run, still without a stamp. Clients in `withOwnData` train on
/// samples of their machine, so their label counts are left out. With privacy.secure, all label counts are.
ClientsDescribed describeClients(const RunSpec& spec, const ClientSplit& split, const Samples& train,
                                 std::span<const std::int64_t> withOwnData = {});

struct SharedRun;

/// What the server of a federated run records of each client, and what its update rule remembers. With
/// modelled device times it also publishes the clients' spans and messages.
class ClientRegistry final : public ClientRoster {
  public:
    /// Updates the model and records the time as an update.
    using Change = std::function<void(FunctionRef<void(std::span<float>)>)>;
    /// `shared` and `sequence` outlive it.
    ClientRegistry(const SharedRun& shared, EventSequence& sequence, Change change);

    std::span<const std::int64_t> samples() const override { return data_.split.amounts(); }
    void othersDataAt(std::span<const Rank> workers) override;
    std::vector<float>& remembered(const std::string& name, float first) override;
    void change(FunctionRef<void(std::span<float>)> rule) override { change_(rule); }
    Picoseconds now() const override;
    void timeIs(Picoseconds now) override;
    void tell(ClientReturned returned, ClientMessages messages) override;
    void notice(Notice::Kind kind, std::string text) override;
    void countSecureRound() override { ++secureRounds_; }

    const std::vector<ClientFigures>& figures() const { return figures_; }
    /// Empty unless the defence leaves out whole updates.
    const std::vector<JudgedUpdates>& judged() const { return judged_; }
    std::int64_t secureRounds() const { return secureRounds_; }
    void save(RankState& into) const;
    void restore(const RankState& from);

  private:
    void publishActivity(const ClientReturned& returned);
    const SharedRun& shared_;
    ClientData& data_;
    EventSequence& sequence_;
    const std::size_t parameters_;
    const Change change_;
    std::map<std::string, std::vector<float>> remembered_;
    std::vector<ClientFigures> figures_;
    std::vector<JudgedUpdates> judged_;
    const ClientActivity activity_;
    std::vector<std::uint64_t> eventCounts_;  ///< by client
    std::int64_t secureRounds_ = 0;
};

}  // namespace rondo
