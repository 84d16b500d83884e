#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/federated/masked_round.h"
#include "engine/algorithms/federated/rounds_state.h"
#include "engine/algorithms/federated/site_models.h"
#include "engine/algorithms/ports/clients.h"
#include "engine/algorithms/ports/server.h"
#include "engine/algorithms/updates/aggregation.h"
#include "engine/algorithms/updates/aggregator.h"

namespace rondo {

// Messages between the server of a federated run and its workers, little-endian like the floats that follow
// them. A worker asks for work, is given a client's task and the model, and sends the answer together with
// its next request.

inline constexpr Tag kRequest = 1, kAnswer = 2, kControl = 3, kOrder = 4, kModel = 5;
inline constexpr Tag kMaskClients = 6, kMaskKeys = 7, kMaskShares = 8;  // see masked_round.h

struct WorkerMessage {
    static constexpr std::int64_t kRequestsWork = -1, kGoodbye = -2;
    std::int64_t task = kRequestsWork;  ///< or the number of the task that is answered
    std::int64_t hasOwnData = 0;        ///< see ClientTrainer
    ClientWork done;

    /// In `done.steps` of an answer: the masked update is not finite, which the server cannot see.
    static constexpr std::int64_t kNonFinite = -1;
    static WorkerMessage request(bool hasOwnData) { return {kRequestsWork, hasOwnData ? 1 : 0, {}}; }
};
/// Follows a WorkerMessage in the same note, if the task asked for it.
struct MeasuredDurations {
    Picoseconds download{0}, training{0};
};
struct TimedAnswer {
    WorkerMessage message;
    MeasuredDurations durations;
};
struct ServerMessage {
    static constexpr std::int64_t kRoundOver = -1;
    std::int64_t task = kRoundOver;  ///< less: a MaskOrder
    std::int64_t client = 0, round = 0;
    /// In `withModel`: answer with a TimedAnswer.
    static constexpr std::int64_t kModelAndTiming = 2;
    std::int64_t withModel = 0;  ///< the model follows
    // At the end of a round: totals of its clients. A task has its RoundTerms here instead.
    std::int64_t samples = 0, steps = 0;
    double lossSum = 0;
    std::int64_t refused = 0;  ///< 1: the worker's last answer was not accepted

    void setTerms(const RoundTerms& terms) {
        samples = terms.samples;
        steps = terms.cohort;
        lossSum = terms.secure ? 1 : 0;
    }
    RoundTerms terms() const { return {round, steps, samples, lossSum != 0}; }
};

using ForServer = WorkerMessage;
inline constexpr Tag kNews = kRequest;

/// Sends or receives one of these messages, as control traffic, which isn't counted.
template <class Note>
void sendNote(Communicator& comm, Rank to, Tag tag, const Note& note) {
    send(comm, to, {.tag = tag, .bytes = std::as_bytes(std::span(&note, 1)), .traffic = Traffic::Control});
}
template <class Note>
void receiveNote(Communicator& comm, Rank from, Tag tag, Note& note) {
    receiveInto(comm, from, tag, std::as_writable_bytes(std::span(&note, 1)));
}

/// The server's part of a federated run, round by round: gives tasks to workers that ask for them, adds up
/// the answers in the order of clients, and changes the model. Keeps answers that arrive before their turn,
/// at most one a worker, and those of a whole round if they are small enough to be compared with their mean.
///
/// Thread: the server's lane.
class RoundServer {
  public:
    RoundServer(Server& server, ClientRoster& roster, const RunSpec& spec, const ModelPlan& model);
    /// Waits for the first request of every worker: before tasks are given out, the server must know which
    /// worker has which data.
    void registerWorkers();
    /// Under differential privacy, decides whether the noise is secure and tells the user. Call it once,
    /// after registerWorkers(). Returns true if it is secure.
    bool chooseRandomness();
    /// Runs rounds until all workers have left. It continues from the roster's state.
    void run(ClientTimeline& timeline);

  private:
    using Answer = ClientAnswer;
    using TaskId = ClientTaskId;

    /// Waits until all workers ask for work. False: they have left. No state of a round changes while any
    /// worker is between two rounds, so that a checkpoint can be taken there.
    bool awaitWorkers();
    /// If there are remote clients, waits for their updates, and changes the plan to what they did.
    void askRemoteClients(RoundPlan& plan);
    /// False: all workers have left.
    bool carryOut(const RoundPlan& plan, const ClientFaults& faults);
    /// In real time: waits for as long as faults would have delayed the updates of the round.
    void awaitDelayed(const RoundPlan& plan, const ClientFaults& faults);
    /// Whether this worker can train that client.
    bool mayTrain(Rank worker, std::int64_t client) const;
    /// Whether the numbers in the message are possible.
    bool isPossible(const WorkerMessage& message) const;
    /// Receives one request, with an answer if there is one.
    void receiveNext();
    struct Begun {
        Picoseconds since{0};
        bool broken = false;
    };
    using Tasks = std::map<TaskId, Begun>;
    /// Keeps a worker's answer to this task until its turn.
    void keep(Rank worker, Tasks::iterator task, Answer answer);
    /// Gives the worker the next of these tasks that it may do, and removes it. False: there is none.
    bool giveNext(Rank worker, std::vector<const ClientTask*>& tasks);
    void give(Rank worker, const ClientTask& task);
    /// Waits until all workers ask for work.
    void awaitAll();
    /// Assigns the clients of a round with masks to workers.
    void formCohort(const RoundPlan& plan);
    /// Ends the aggregation, with a notice if it failed.
    Aggregator::Result aggregate();
    void addReady(const RoundPlan& plan);
    /// Replaces the answers of liars that send the same (AlieAttack). All answers of the round are there.
    void agreeOnLies(const RoundPlan& plan);
    void add(const ClientTask& task, Answer answer);
    void changeModel(const RoundPlan& plan);
    /// Ends a round of hierarchical FedAvg. The server's weights become the global average in every round, so
    /// that the run can stop at any time, but only if `isGlobal` do the sites and the optimiser continue from
    /// it.
    void averageSites(bool isGlobal);
    double lossAfter(std::span<const float> change);
    void tellReturns(const RoundPlan& plan);
    void endRound();

    Server& server_;
    ClientRoster& roster_;
    const RunSpec spec_;
    const FederatedAlgorithm* const averaging_;  ///< of spec_; null: large batches
    const UpdatePipeline pipeline_;
    const bool scaffold_, nova_, inVirtualTime_, masks_;
    const std::int64_t chosen_;
    const int workers_;
    const bool apart_;                   ///< a client's memory or links are those of one worker's process
    std::vector<bool> hasOwnData_;       ///< by worker
    std::vector<std::int64_t> refused_;  ///< by worker: 1 if its last answer was not accepted
    std::vector<std::int64_t>
        training_;            ///< by worker: the client whose memory it may change until its next request
    int present_;             ///< number of workers that have not left
    std::vector<Rank> idle_;  ///< workers that wait for work
    std::map<TaskId, Answer> answers_;  ///< that have arrived before their turn
    Tasks begun_;                       ///< in progress
    std::optional<ServerControl> control_;
    std::optional<SiteModels> sites_;
    bool secure_ = false;

    // State of the current round.
    std::int32_t round_ = 0;
    std::size_t added_ = 0;  ///< number of the plan's returns handled so far
    RoundTerms terms_;
    const RemoteRound* remote_ = nullptr;
    std::optional<MaskedRound> masked_;
    std::unique_ptr<Aggregator> aggregator_;
    std::vector<std::int64_t> diverged_;  ///< the honest clients whose updates are not finite
    double weights_ = 0;                  ///< of the changes, in sum
    double gradients_ = 0;                ///< FedNova: Σ weight · gradientsOnWay
    ClientWork all_;
    struct Counted {
        ClientReturned told;
        std::vector<float> change;  ///< empty if there are too many
    };
    std::vector<Counted> counted_;
};

}  // namespace rondo
