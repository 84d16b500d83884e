#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "engine/algorithms/compression/compressor.h"
#include "engine/algorithms/ports/clients.h"
#include "engine/comm/control/run_control.h"
#include "engine/comm/lane_recorder.h"
#include "engine/comm/local/local_runtime.h"
#include "engine/data/batches/client_split.h"
#include "engine/data/dataset.h"
#include "engine/events/event_sink.h"
#include "engine/model/learning_rates.h"
#include "engine/training/checkpoint/federated_state.h"
#include "engine/training/gpu/device_replica.h"
#include "engine/training/tensors/optimizer.h"
#include "engine/training/tensors/replica.h"

namespace rondo {

/// What a client keeps from round to round; never sent.
struct ClientMemory {
    std::vector<float> control;              ///< scaffold; empty: zero
    std::unique_ptr<Compressor> compressor;  ///< remembers what compression left out; null at first

    ClientMemories::Memory copy() const;
};

/// What a client's training has produced.
struct TrainedClient {
    ClientWork work;
    torch::Tensor update, controlChange;
};

/// The clients of a run and their memories, shared by the ranks of one process. With several processes all
/// tasks of a client go to the same one.
struct ClientData {
    ClientSplit split;
    bool own = false;                 ///< samples of this machine, which no other has
    ModelledClock* clock = nullptr;   ///< null: time is real
    RemoteClients* remote = nullptr;  ///< null: Rondo trains all clients
    std::stop_token stop = {};        ///< ends a wait for them
    /// The server sets it before it gives out the round's tasks.
    RemoteRound remoteRound = {};
    /// The payload between the sites and the server, which no worker carries. It changes only within a round.
    std::int64_t siteBytes = 0;
    /// The sites' uploads after the last round. The server sets them when the workers have left.
    struct {
        Picoseconds duration{0};
        std::int64_t bytes = 0;
    } finalAverage = {};
    /// The round's clients that nobody has begun to train, and those trained ahead of their task.
    struct Ahead {
        std::mutex mutex;
        std::vector<std::int64_t> upcoming;
        std::map<std::int64_t, TrainedClient> trained;
    } ahead = {};
    /// With `own` data: the latest global model that a client here has received.
    struct {
        std::int64_t round = -1;
        std::vector<float> weights;
    } latestModel = {};

    /// Thread: any; the memory itself belongs to the worker that trains the client now.
    ClientMemory& memoryOf(std::int64_t client) {
        const std::lock_guard lock(mutex);
        return memories[client];
    }
    std::mutex mutex = {};
    std::map<std::int64_t, ClientMemory> memories = {};
};

/// The settings for the clients' compressors, which expect gradients that workers have weighted for a sum.
RunSpec settingsOfClientCompressors(RunSpec spec);

/// Trains clients by LibTorch, on the replica of one worker. The result depends on settings, client, round
/// and weights only, to the bit, not on the worker.
class TorchClients final : public ClientTrainer {
  public:
    /// Keeps copies of the settings and rates; the others outlive it. `lane` records the work. With a `gpu`,
    /// the clients train there, and `replica` only passes the model and the updates on.
    TorchClients(const RunSpec& spec, const LearningRates& rates, const Samples& train, ClientData& data,
                 const std::vector<BucketRange>& buckets, Replica& replica, LaneRecorder& lane,
                 const TrainingGpu* gpu = nullptr);
    bool hasOwnData() const override { return data_.own; }
    std::int64_t samplesOf(std::int64_t client) const override {
        return data_.split.amounts()[static_cast<std::size_t>(client)];
    }
    ClientWork train(std::int64_t client, std::int64_t round) override;
    const OutgoingUpdate& answer(Tag tag, const RoundTerms& round, const MaskingClient* keys) override;
    void settle(bool taken) override;
    std::span<float> serverControl() override;
    std::span<const float> controlChange() override;

    /// Takes the place of train() for a client that has trained elsewhere. A missing update counts as zeros.
    ClientWork adopt(std::int64_t client, std::int64_t round, const RemoteSeat& seat);
    /// The replica with the weights that the latest client has trained, outside a simulation.
    const Replica& trainedReplica();
    /// Between train() and answer().
    void scaleUpdate(float factor);

    /// `pace` runs each pass, given the time that it takes on the cluster's device.
    using Pace = std::function<void(Picoseconds modelled, FunctionRef<void()> pass)>;
    void paceBy(Pace pace) { pace_ = std::move(pace); }

    /// The samples behind the latest answer, as places in the training data.
    const std::vector<std::int64_t>& trainedWith() const { return chosen_; }
    /// Over all answers so far; null without compression.
    const CompressionTally* tally() const { return compresses_ ? &tally_ : nullptr; }
    /// Continues counting from the tally before a checkpoint.
    void goOn(const CompressionTally& tally) { tally_ = tally; }

    /// What the clients of the current round remembered before it. Kept only by a rank in its own process.
    const std::map<std::int64_t, ClientMemories::Memory>& beforeRound() const { return beforeRound_; }
    void endRound() { beforeRound_.clear(); }
    /// The server is lost before it has accepted or refused the last answer. It refuses non-finite ones.
    void settleWithoutServer();

  private:
    ClientWork trainHere();
    /// A simulation with fewer workers than cores trains the round's clients on all cores, before their tasks
    /// arrive. Returns the present client's result; empty if the worker has to train it.
    std::optional<TrainedClient> trainedAhead();
    void trainAhead(std::span<const std::int64_t> clients);
    /// The samples of the present client, as places in trainedWith_: a liar may have changed them.
    std::vector<std::int64_t> samplesToTrain(bool lies);
    void trainLocally(std::span<const std::int64_t> samples, std::uint64_t seed, ClientWork& work);
    /// One local step with the present gradient. `weights` and `gradients` are the GPU's if there is one.
    void update(Optimizer& optimizer, torch::Tensor& weights, torch::Tensor& gradients);
    void takeGradient(std::span<const std::int64_t> samples, std::uint64_t seed, ClientWork& work);
    /// Computes the gradient of the mean loss over these samples.
    void backward(std::span<const std::int64_t> samples, ClientWork& work);
    /// The compressor of the present client, ready for its update.
    Compressor& prepareCompressor();
    void changeControl(std::int64_t steps);
    /// Runs `work` and records its time, unless the run is simulated. `gflop` is its modelled arithmetic.
    void timed(Phase phase, double gflop, FunctionRef<void()> work);

    const RunSpec spec_, compression_;           ///< the second one for compressors
    const LearningRates rates_;                  ///< by round: all local steps of a task have the same rate
    const FederatedAlgorithm* const averaging_;  ///< of spec_; null: large batches
    const bool scaffold_, compresses_, remembers_;
    const Samples& samples_;
    const UpdatePipeline pipeline_;
    Samples poisoned_;                      ///< of the present client, if it trains with changed samples
    const Samples* trainedWith_ = nullptr;  ///< samples_ or poisoned_
    ClientData& data_;
    const std::vector<BucketRange>& buckets_;
    Replica& replica_;
    LaneRecorder& lane_;
    const TrainingGpu* const gpu_;
    const std::unique_ptr<DeviceReplica> device_;  ///< null on the CPU
    Pace pace_ = [](Picoseconds, FunctionRef<void()> pass) { pass(); };
    torch::Tensor given_;  ///< weights at the start of the client's task
    torch::Tensor serverControl_, controlChange_, correction_;
    std::int64_t client_ = 0, taskRound_ = 0;
    ClientWork work_;  ///< of the present client
    std::optional<OutgoingUpdate> outgoing_;
    std::vector<std::int64_t> chosen_;        ///< of the present client's samples: those of its task
    ClientMemory* memory_ = nullptr;          ///< of the present client
    std::unique_ptr<Compressor> memoryless_;  ///< for one answer, where compression remembers nothing
    RankState before_;                        ///< of the client's compressor before its answer, until settle
    bool awaitsVerdict_ = false;              ///< between answer() and settle()
    std::map<std::int64_t, ClientMemories::Memory> beforeRound_;
    CompressionTally tally_;
    struct Helper;
    std::vector<std::shared_ptr<Helper>> helpers_;  ///< one for each core that trains ahead
};

/// Clients that train outside a run, on a model of their own. `train` and `data` must outlive them.
class DetachedClients {
    // A client needs a clock to record its time, which nothing reads here.
    RunControl control_{1, false};
    std::unique_ptr<Runtime> runtime_ = makeLocalRuntime(1, control_, SideLanePolicy::Inline);
    EventSequence sequence_;
    NullSink unread_;
    LaneRecorder lane_{*runtime_, sequence_, Lane::Compute, unread_};
    std::vector<BucketRange> buckets_;

  public:
    DetachedClients(const RunSpec& spec, const LearningRates& rates, const Samples& train, ClientData& data,
                    const ModelPlan& model, std::span<const float> weights, const TrainingGpu* gpu = nullptr)
        : buckets_(planBuckets(model, spec.algorithm)),
          replica(model, weights),
          clients(spec, rates, train, data, buckets_, replica, lane_, gpu) {}

    Replica replica;
    TorchClients clients;
};

}  // namespace rondo
