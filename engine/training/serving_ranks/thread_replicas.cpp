#include "engine/training/serving_ranks/thread_replicas.h"

#include <algorithm>
#include <system_error>

#include "engine/comm/local/local_runtime.h"
#include "engine/training/serving_ranks/serving_thread.h"

namespace rondo {

namespace {

class ThreadReplicas final : public Replicas {
  public:
    explicit ThreadReplicas(const ServingInputs& run)
        : run_(run),
          costs_(run.spec, run.model),
          dispatcher_{static_cast<std::int32_t>(run.spec.workers)},
          runtime_(makeLocalRuntime(dispatcher_.value + 1, run.control, SideLanePolicy::Inline, 1)),
          sequence_{0, dispatcher_},
          lane_(*runtime_, sequence_, Lane::Compute, run.sink),
          stopped_(run.control.stopToken(), [this] { responses_.wake(); }) {
        std::vector<ModelPart> parts = servingParts(run.spec, run.model);
        for (std::int32_t rank = 0; rank < dispatcher_.value; ++rank) try {
                workers_.push_back(std::make_unique<ServingThread>(
                    ServingThread::Run{run_, costs_, *runtime_, responses_}, Rank{rank},
                    std::move(parts[static_cast<std::size_t>(rank)])));
            } catch (const std::system_error& error) {
                stopAll();
                throw std::runtime_error("cannot start a thread for worker " + std::to_string(rank) + " of " +
                                         std::to_string(dispatcher_.value) + " (" + error.what() +
                                         "); use fewer workers, or set run_on to simulated");
            }
    }
    ~ThreadReplicas() override { stopAll(); }

    int count() const override { return shape().replicas; }
    int batchesAtOnce() const override { return shape().stages + 1; }
    Picoseconds ahead() const override { return std::chrono::milliseconds(2); }
    Picoseconds now() const override { return runtime_->now(); }

    bool enterStep(Step step) override { return enterInRealTime(run_.control, *runtime_, step); }

    void submit(int replica, RequestBatch batch) override {
        const auto inFlight = std::make_shared<InFlightBatch>(replica, batch, run_.data.test.size(),
                                                              shape().workersOfReplica(), runtime_->now());
        countRequest(inFlight->response, std::ssize(inFlight->samples));
        forEachWorker(replica, [&](ServingThread& worker) { worker.submit(inFlight); });
    }

    void drop(int replica) override {
        if (shape().workersOfReplica() == 1)
            forEachWorker(replica, [](ServingThread& worker) { worker.dropQueued(); });
    }
    void stall(Rank worker, Picoseconds until) override { workers_[worker.index()]->stall(until); }

    std::optional<ReplicaEvent> next(Picoseconds until) override {
        constexpr Picoseconds kMaxWait = std::chrono::hours(1);
        while (!run_.control.stopToken().stop_requested()) {
            const Picoseconds remaining = until - runtime_->now();
            const auto due = std::chrono::steady_clock::now() + nanosecondsOf(std::min(remaining, kMaxWait));
            if (auto response = responses_.take(due)) {
                // A response has no transit time, even if it is taken later. Keeps the times in ascending
                // order.
                response->back = lastResponse_ = std::max(lastResponse_, response->ended);
                countResponse(*response);
                return response;
            }
            lane_.flush();
            if (runtime_->now() >= until) break;
        }
        return std::nullopt;
    }

    std::vector<ServingRankFigures> figures() override {
        stopAll();
        lane_.flush();
        std::vector<ServingRankFigures> figures;
        for (const auto& worker : workers_) figures.push_back(worker->figures());
        figures.push_back({lane_.seconds(), sentTo_});
        return figures;
    }

  private:
    const ServingShape& shape() const { return costs_.shape(); }
    /// Every tensor-parallel rank of the first stage receives the inputs.
    void countRequest(const ReplicaEvent& batch, std::int64_t samples) {
        const std::int64_t bytes = costs_.requestBytes(samples);
        for (int i = 0; i < shape().tensor; ++i)
            sentTo_[Rank{shape().firstOf(batch.replica).value + i}] += {bytes, bytes, 1};
    }
    void countResponse(const ReplicaEvent& response) {
        const Rank last{shape().firstOf(response.replica).value + shape().workersOfReplica() -
                        shape().tensor};
        const std::int64_t bytes = costs_.responseBytes(std::ssize(response.accuracy));
        lane_.at(static_cast<std::int32_t>(response.batch));
        lane_.delivered({last, dispatcher_, bytes, bytes, kNone, kNone, nanosecondsOf(response.ended),
                         nanosecondsOf(lastResponse_)});
    }
    void forEachWorker(int replica, FunctionRef<void(ServingThread&)> act) {
        const std::size_t first = shape().firstOf(replica).index();
        for (int i = 0; i < shape().workersOfReplica(); ++i)
            act(*workers_[first + static_cast<std::size_t>(i)]);
    }
    void stopAll() const {
        runtime_->cancel();  // workers may be waiting for each other
        for (const auto& worker : workers_) worker->stop();
    }

    const ServingInputs& run_;
    const ServingCosts costs_;
    const Rank dispatcher_;
    const std::unique_ptr<Runtime> runtime_;
    EventSequence sequence_;
    mutable LaneRecorder lane_;  ///< the dispatcher's
    std::map<Rank, LinkTraffic> sentTo_;
    Picoseconds lastResponse_{0};
    ResponseQueue responses_;
    const std::stop_callback<std::function<void()>> stopped_;
    std::vector<std::unique_ptr<ServingThread>> workers_;
};

}  // namespace

std::unique_ptr<Replicas> makeThreadReplicas(const ServingInputs& run) {
    return std::make_unique<ThreadReplicas>(run);
}

}  // namespace rondo
