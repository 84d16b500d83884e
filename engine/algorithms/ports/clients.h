#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "engine/algorithms/ports/remote_clients.h"
#include "engine/algorithms/ports/worker.h"
#include "engine/algorithms/updates/update_pipeline.h"
#include "engine/base/clock.h"
#include "engine/events/event.h"

namespace rondo {

/// The work of one client in a round.
struct ClientWork {
    std::int64_t samples = 0;  ///< that it trained with, counted in each pass
    std::int64_t steps = 0;    ///< optimiser updates
    double lossSum = 0;        ///< over those samples
    std::int64_t own = 0;      ///< number of its samples
};

/// How many messages a client got from the server for one task, and sent to it.
struct ClientMessages {
    std::int64_t down = 0, up = 0;
};

/// Trains clients one after the other on a worker. Each starts from the weights that the worker was given and
/// uses the client's own samples and memory.
///
/// Thread: the worker's compute lane.
class ClientTrainer {
  public:
    virtual ~ClientTrainer() = default;
    /// Whether the samples are on this machine only: then this worker trains all clients that have them, and
    /// no others.
    virtual bool hasOwnData() const = 0;
    /// The number of a client's samples.
    virtual std::int64_t samplesOf(std::int64_t client) const = 0;
    /// Trains one client. The worker's weights are those that the server sent to it. `round`: in which it was
    /// chosen.
    virtual ClientWork train(std::int64_t client, std::int64_t round) = 0;
    /// Passes the client's weight delta or gradient through the UpdatePipeline, once after train(). `keys` is
    /// null without secure aggregation. The result is valid until the next client trains.
    virtual const OutgoingUpdate& answer(Tag tag, const RoundTerms& round, const MaskingClient* keys) = 0;
    /// Says whether the server accepted the answer, before the next client trains. Only then does the client
    /// update its memory, so that it never corrects its gradients by a change that the server doesn't have.
    virtual void settle(bool taken) = 0;
    /// SCAFFOLD: the server's control variate, to be written before the client trains …
    virtual std::span<float> serverControl() = 0;
    /// … and the change of the client's own.
    virtual std::span<const float> controlChange() = 0;
};

/// A worker of a federated run, which hosts one client after another. Each of its steps is a round.
class ClientHost : public virtual Worker {
  public:
    virtual ClientTrainer& trainer() = 0;
    virtual Picoseconds now() const = 0;
    /// The weights that the next client starts from.
    virtual Values weights() = 0;
    /// Reports the loss over all clients of the round. Call it once before endStep().
    virtual void reportRoundLoss(double lossSum, std::int64_t samples) = 0;
};

struct ClientFault;
struct RoundsState;
struct SiteModelsState;
struct SiteTransfer;

/// What the server of a federated run needs in addition to Server. Thread: the server's lane.
class ClientRoster {
  public:
    virtual ~ClientRoster() = default;
    /// The number of samples of each client, as far as the server knows it.
    virtual std::span<const std::int64_t> samples() const = 0;
    /// These workers' clients have samples of their own, whose number the server doesn't know yet.
    virtual void othersDataAt(std::span<const Rank> workers) = 0;
    /// State that is saved together with the model: as many floats as there are weights, all `first` at the
    /// beginning. A run that continues from the model continues with them.
    virtual std::vector<float>& remembered(const std::string& name, float first = 0) = 0;
    /// Changes the weights by a rule of the algorithm and counts it as one update.
    virtual void change(FunctionRef<void(std::span<float> weights)> rule) = 0;
    virtual Picoseconds now() const = 0;
    /// Advances the simulated clock to this time, or waits for it in a run in real time.
    virtual void awaitTime(Picoseconds time) = 0;
    /// Reports the outcome of a client's task: counts it for the report and sends the event. Fills in the
    /// stamp.
    virtual void tell(ClientReturned returned, ClientMessages messages) = 0;
    /// Counts and publishes what the sites have exchanged with the server in a round.
    virtual void tell(std::span<const SiteTransfer> transfers, std::int64_t round) = 0;
    /// The same for a global average after the last round. A checkpoint leaves it out, because a resumed run
    /// continues from the sites' models.
    virtual void tellFinalAverage(std::span<const SiteTransfer> uploads) = 0;
    /// Something the user should know.
    virtual void notice(Notice::Kind kind, std::string text) = 0;
    /// This client's local training ended in NaN or infinity, while other updates of its round were finite.
    virtual void tellDiverged(std::int64_t /*client*/) {}

    /// The faults that the user has injected since the last call.
    virtual std::vector<FaultSpec> takeInjectedFaults() = 0;
    /// Records and publishes faults that have begun.
    virtual void tellFaults(const std::vector<ClientFault>& begun) = 0;
    /// All faults that have begun, including those before a checkpoint.
    virtual std::span<const ClientFault> faults() const = 0;

    /// The state after the last completed round, which may be that of a checkpoint.
    virtual RoundsState& rounds() = 0;
    virtual SiteModelsState& siteModels() = 0;
    /// Keeps the state after a round, and accounts for the round's privacy. `secure`: its noise and its
    /// client sampling came from OpenSSL.
    virtual void completeRound(RoundsState state, bool secure) = 0;
    /// True if all clients continue with their memories from a checkpoint.
    virtual bool clientsResumed() const = 0;
    /// Names the clients whose tasks follow in this round, in their order.
    virtual void announce(std::span<const std::int64_t> /*clients*/) {}
    /// Null unless the run has remote clients. The result is valid until the next call.
    virtual const RemoteRound* askRemoteClients(const RemoteClients::Request&) { return nullptr; }
};

}  // namespace rondo
