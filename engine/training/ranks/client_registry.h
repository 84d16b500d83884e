#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/algorithms/federated/client_activity.h"
#include "engine/algorithms/ports/clients.h"
#include "engine/algorithms/privacy/privacy_accountant.h"
#include "engine/base/rank_state.h"
#include "engine/comm/lane_recorder.h"
#include "engine/data/batches/client_split.h"
#include "engine/events/event.h"
#include "engine/model/model_plan.h"
#include "engine/results/rank_figures.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/ranks/torch_clients.h"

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
    void awaitTime(Picoseconds time) override;
    void tell(ClientReturned returned, ClientMessages messages) override;
    void tell(std::span<const SiteTransfer> transfers, std::int64_t round) override;
    void tellFinalAverage(std::span<const SiteTransfer> uploads) override;
    void notice(Notice::Kind kind, std::string text) override;
    void tellDiverged(std::int64_t client) override;
    std::vector<FaultSpec> takeInjectedFaults() override;
    void tellFaults(const std::vector<ClientFault>& begun) override;
    std::span<const ClientFault> faults() const override { return state_.faults; }
    RoundsState& rounds() override { return state_.rounds; }
    SiteModelsState& siteModels() override { return sites_.models; }
    void completeRound(RoundsState state, bool secure) override;
    bool clientsResumed() const override { return clientsResumed_; }
    void announce(std::span<const std::int64_t> clients) override {
        data_.ahead.upcoming.assign(clients.begin(), clients.end());
    }
    const RemoteRound* askRemoteClients(const RemoteClients::Request& request) override;

    /// Sets the clients' metrics, the faults and ε. They cover the whole run, even before a restored state.
    void describe(RankFigures& figures) const;
    /// Only between rounds. If all ranks share this process, it includes the clients' memories.
    void save(RankState& into) const;
    /// Throws BadInput if the state does not fit.
    void restore(const RankState& from);

  private:
    std::int64_t modelBytes() const { return static_cast<std::int64_t>(parameters_ * sizeof(float)); }
    void describeSeats(const std::vector<RemoteSeat>& before, const std::vector<RemoteSeat>& seats);
    void publishActivity(std::vector<Event> events);
    void publish(std::span<const SiteTransfer> transfers, std::int64_t round);
    void count(std::span<const SiteTransfer> transfers, std::vector<ClientFigures>& traffic) const;
    /// The sites continue with their models only if they are still the same sites.
    void restoreSites(SitesState saved);
    FaultHappened eventOf(const ClientFault& fault) const;
    const SharedRun& shared_;
    ClientData& data_;
    EventSequence& sequence_;
    const std::size_t parameters_;
    const Change change_;
    std::map<std::string, std::vector<float>> remembered_;
    FederatedState state_;
    SitesState sites_;  ///< its period is in `state_`
    std::vector<SiteTransfer> finalUploads_;
    std::optional<RdpAccountant> accountant_;  ///< empty without differential privacy
    bool clientsResumed_ = false;
    bool toldOfSimulatedSeats_ = false;
    std::vector<std::int64_t> toldDiverged_;
    mutable std::mutex mutex_;  ///< guards the next two, which a checkpoint may read while workers register
    std::vector<Rank> privateWorkers_;
    std::int64_t machineClients_ = 0;         ///< the most clients with private data that one machine has had
    std::int64_t presentMachineClients_ = 0;  ///< the same in this world; it counts once a round is complete
    const ClientActivity activity_;
    std::vector<std::uint64_t> eventCounts_;  ///< by client, and after the server by aggregator
};

}  // namespace rondo
