#pragma once

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "engine/algorithms/ports/server.h"
#include "engine/comm/virtual_time/virtual_runtime.h"
#include "engine/model/running_statistics.h"
#include "engine/results/rank_figures.h"
#include "engine/training/ranks/client_registry.h"
#include "engine/training/ranks/held_out_loss.h"
#include "engine/training/ranks/pacer.h"
#include "engine/training/ranks/torch_worker.h"

namespace rondo {

/// Prefix of entries in a server's state, followed by a worker's rank: the number of updates in the
/// parameters that this worker has.
inline constexpr const char* kAnswered = "own.answered.";

/// The server of one rank: a shard of the weights, updated by LibTorch. The runtime measures or models its
/// time.
class TorchServer final : public Server {
  public:
    TorchServer(SharedRun& shared, Rank rank);
    ~TorchServer() override;

    /// Runs the algorithm until every worker has left.
    void serve();

    int index() const override { return rank_.value - workers(); }
    int servers() const override { return shared_.runtime.worldSize() - workers(); }
    int workers() const override { return static_cast<int>(shared_.spec.workers); }
    Values weights() override;
    bool replays() const override { return shared_.replaying(); }
    void exposePending(const ServerClock* clock) override { clock_ = clock; }
    std::span<const float> savedGradient(Rank worker, std::int64_t step) const override;
    Step firstStep() const override { return shared_.start.step; }
    std::int64_t startsWith(Rank worker) const override { return startsWith_[worker.index()]; }
    void await(FunctionRef<void(Communicator&)> receive) override;
    void answer(FunctionRef<void(Communicator&)> send) override;
    void update(std::span<const float> gradient, std::span<const float> statistics, std::int64_t step,
                double factor) override;
    void decompress(double flops) override;
    double learningRate(std::int64_t step) const override { return shared_.rates.at(step); }
    void noteStaleness(Rank worker, std::int64_t updates) override;
    void noteAnswer(Rank worker, std::int64_t updates) override;
    void noteClockSpread(std::int64_t most) override;
    void noteTrained(Rank worker, std::int64_t samples) override;
    void noteJudged(const GradientsJudged& judged) override;
    double heldOutLoss(std::span<const float> weights) override;

    /// Thread: any. Never waits for the network.
    std::vector<float> copyOfWeights();
    /// As of TorchWorker. Every update counts as a step, which is right for workers in lock-step.
    RankState state(bool floats) const;
    void restore(const RankState& state);

    /// The step after the last gradient of an asynchronous worker that it has applied.
    std::int64_t stepsAppliedOf(Rank worker) const {
        return shared_.startOf(worker).step.value + applied_[worker.index()];
    }

    /// Continues the figures of its rank from before the run was resumed. Before it serves.
    void goOn(const RankFigures& before) { before_ = before; }
    /// State and figures at a border of workers in lock-step. What it has sent since to workers that are past
    /// the border doesn't count. Called for the last worker that reaches the border. Thread: any, while it
    /// serves. If steps overlap, they are those of the present moment.
    std::pair<RankState, RankFigures> atBorder(Step border);
    /// State and figures of the present moment, with the gradients that wait for their update. Simulation
    /// only.
    std::pair<RankState, RankFigures> snapshot() const;
    /// Calls `send` with state and figures once it has answered all workers up to that border. A server that
    /// is past the border has more steps in its state. Thread: any; `send` may be called on the server's.
    using SendState = std::function<void(RankState, RankFigures)>;
    void sendStateAt(Step border, const SendState& send);
    /// Thread: its own.
    RankFigures figures() const;
    LaneRecorder& lane() { return lane_; }

  private:
    void change(FunctionRef<void(std::span<float>)> rule);
    /// The number of updates in the parameters that the worker got with its `answers`-th answer.
    std::int64_t updatesIn(std::size_t worker, std::int64_t answers) const;
    /// For calls from other threads. Locks nothing in virtual time, where all ranks share one thread that
    /// never switches ranks inside of these functions.
    std::unique_lock<std::mutex> guard() const;
    Communicator& communicator() { return shared_.runtime.communicator(rank_, Lane::Compute); }
    SharedRun& shared_;
    const Rank rank_;
    EventSequence sequence_;
    NullSink nullSink_;
    LaneRecorder lane_;
    std::unique_ptr<Optimizer> optimizer_;
    torch::Tensor weights_;  ///< undefined with modelled weights
    std::size_t elements_ = 0;
    RunningStatistics statistics_;
    std::unique_ptr<ClientRegistry> clients_;
    const ServerClock* clock_ = nullptr;
    RankState savedGradients_;  ///< those that were pending at the checkpoint
    std::int64_t updates_ = 0;
    std::vector<std::int64_t> staleness_;  ///< number of gradients by their age in updates
    std::int64_t clockSpread_ = 0;
    std::map<Rank, std::int64_t> trainedSamples_;
    std::unique_ptr<HeldOutLoss> heldOut_;  ///< made when it is first asked for
    std::vector<JudgedUpdates> judged_;     ///< by worker; empty unless gradients are left out
    RankFigures before_;
    std::vector<std::int64_t> startsWith_;  ///< by worker
    std::vector<std::int64_t> applied_ =
        std::vector<std::int64_t>(startsWith_.size());  ///< gradients by worker
    struct Answers {
        std::int64_t count = 0;
        std::deque<std::int64_t> latest;  ///< updates in the parameters sent
    };
    std::vector<Answers> answers_;  ///< by worker
    /// A moment when the server had answered all requests and began to wait.
    struct WaitStart {
        Picoseconds at{0}, waited{0};  ///< `waited`: in sum before it
        double transferSeconds = 0;    ///< in sum before it
        CardTimes card;
    };
    void noteWaitStart();
    // With the mutex held.
    std::pair<RankState, RankFigures> stateAt(Step border);
    bool hasAnsweredUpTo(Step border) const;
    const VirtualRuntime* const virtualTime_;       ///< null elsewhere
    std::map<std::int64_t, WaitStart> waitStarts_;  ///< the last one, by most answers to one worker
    Picoseconds waited_{0};
    Pacer pacer_{shared_.runtime, slowMotionOf(shared_.spec)};
    std::int64_t answered_ = 0;                       ///< the fewest answers to one worker
    std::vector<std::pair<Step, SendState>> wanted_;  ///< states of borders not yet reached
    mutable std::mutex mutex_;
    std::mutex weightsMutex_;  ///< unlike mutex_, not held while an answer is sent
};

}  // namespace rondo
