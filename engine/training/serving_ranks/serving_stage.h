#pragma once

#include <atomic>
#include <optional>
#include <stop_token>
#include <vector>

#include "engine/comm/lane_recorder.h"
#include "engine/comm/runtime.h"
#include "engine/comm/sub_communicator.h"
#include "engine/results/rank_figures.h"
#include "engine/serving/serving_parts.h"
#include "engine/training/serving_ranks/served_model.h"

namespace rondo {

/// One worker's part of inference: receives activations from the previous stage, runs its layers (with
/// all-reduces under tensor parallelism), and sends the result to the next stage. Records all timings.
///
/// Thread: the worker's, which blocks here while it waits for its peers.
class ServingStage {
  public:
    struct Context {
        Runtime& runtime;
        EventSink& sink;
        const ModelPlan& model;
        std::span<const float> weights;  ///< of the whole model; must outlive the stage
        ServingShape shape;
        Rank rank;
        std::uint32_t run = 0;
        /// No computation begins before this run time; any thread may set it.
        const std::atomic<Picoseconds::rep>& stalledUntil;
        std::stop_token stop = {};  ///< interrupts a stall
    };
    ServingStage(const Context& context, ModelPart part);

    struct Work {
        Picoseconds began{0}, ended{0}, computed{0};
        std::vector<std::uint8_t> predictions;  ///< empty unless isOutput()
    };
    /// Runs one batch. Only the first stage calls `inputs`, for the input tensor. `slowdown` is called when
    /// the computation starts, and returns the factor by which an injected fault slows it.
    Work infer(std::int64_t batchSize, FunctionRef<torch::Tensor()> inputs, FunctionRef<double()> slowdown);
    /// Waits until the next stage, or the network, has taken the last activations.
    void finishSending();

    bool isFirst() const { return layers_.part().first(); }
    /// True if this worker returns the predictions: tensor rank 0 of the last stage.
    bool isOutput() const { return layers_.part().last() && layers_.part().tensorRank == 0; }
    LaneRecorder& lane() { return lane_; }
    /// Time per phase, and traffic to other workers.
    RankFigures figures() const;

  private:
    torch::Tensor receiveActivations(std::int64_t batchSize);
    void sendActivations(torch::Tensor outputs);
    void waitWhileStalled();
    Communicator& network() { return context_.runtime.communicator(context_.rank, Lane::Compute); }

    const Context context_;
    const ServedModel layers_;
    EventSequence sequence_;
    LaneRecorder lane_;
    std::optional<SubCommunicator> tensorGroup_;  ///< only with tensor parallelism
    torch::Tensor sent_;                          ///< kept alive while the next stage may read it
    std::optional<SendTicket> sending_;
    std::optional<Picoseconds> idleSince_;  ///< the end of the previous batch
};

}  // namespace rondo
