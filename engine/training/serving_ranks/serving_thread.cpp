#include "engine/training/serving_ranks/serving_thread.h"

#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

void ResponseQueue::add(InFlightBatch& batch, InFlightBatch::Work work, bool notify) {
    {
        const std::lock_guard lock(mutex_);
        if (!batch.add(std::move(work))) return;
        responses_.push_back(std::move(batch.response));
    }
    if (notify) changed_.notify_one();
}

void ResponseQueue::fail(std::exception_ptr failure) {
    {
        const std::lock_guard lock(mutex_);
        if (!failure_) failure_ = std::move(failure);
    }
    changed_.notify_one();
}

void ResponseQueue::wake() {
    {
        const std::lock_guard lock(mutex_);
        woken_ = true;
    }
    changed_.notify_one();
}

std::optional<ReplicaEvent> ResponseQueue::take(std::chrono::steady_clock::time_point due) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, due, [&] { return failure_ || woken_ || !responses_.empty(); });
    if (failure_) std::rethrow_exception(failure_);
    if (std::exchange(woken_, false) || responses_.empty()) return std::nullopt;
    ReplicaEvent first = std::move(responses_.front());
    responses_.pop_front();
    return first;
}

ServingThread::ServingThread(const Run& run, Rank rank, ModelPart part)
    : run_(run),
      rank_(rank),
      dispatcher_{static_cast<std::int32_t>(run.inputs.spec.workers)},
      stage_({.runtime = run.runtime,
              .sink = run.inputs.sink,
              .model = run.inputs.model,
              .weights = run.inputs.weights,
              .shape = run.costs.shape(),
              .rank = rank,
              .stalledUntil = stalledUntil_,
              .stop = run.inputs.control.stopToken()},
             std::move(part)) {
    thread_ = std::thread([this] { work(); });
}

void ServingThread::stop() {
    queue_.close();
    if (thread_.joinable()) thread_.join();
}

void ServingThread::work() {
    useOneTorchThread();
    try {
        while (const auto batch = queue_.pop([this] { stage_.lane().flush(); })) infer(**batch);
        stage_.finishSending();
    } catch (const CommError& error) {
        // A cancellation follows from a failure that has already been reported.
        if (error.kind() != CommError::Kind::Cancelled) run_.responses.fail(std::current_exception());
    } catch (...) {
        run_.responses.fail(std::current_exception());
    }
    stage_.lane().flush();
}

void ServingThread::infer(InFlightBatch& batch) {
    const Samples& samples = run_.inputs.data.test;
    const std::int64_t count = std::ssize(batch.samples);
    stage_.lane().at(static_cast<std::int32_t>(batch.response.batch));
    if (stage_.isFirst()) {
        const std::int64_t bytes = run_.costs.requestBytes(count);
        const Nanoseconds arrived = nanosecondsOf(batch.response.arrived);
        stage_.lane().delivered({dispatcher_, rank_, bytes, bytes, kNone, kNone, arrived, arrived});
    }
    const ServingStage::Work work = stage_.infer(
        count, [&] { return inputsOf(samples, batch.samples); },
        [&] { return run_.inputs.faults.slowness(rank_, run_.runtime.now()); });
    InFlightBatch::Work done{work.began, work.ended, work.computed, {}};
    if (stage_.isOutput()) {
        done.accuracy = accuracyPerSample(samples, batch.samples, work.predictions);
        responseTraffic_ += {run_.costs.responseBytes(count), run_.costs.responseBytes(count), 1};
    }
    // Waking the dispatcher is slow, so it is only done when the queue is about to run dry.
    run_.responses.add(batch, std::move(done), queue_.size() <= run_.costs.shape().stages);
}

ServingRankFigures ServingThread::figures() const {
    RankFigures measured = stage_.figures();
    ServingRankFigures figures{measured.phaseSeconds, std::move(measured.sentTo), measured.transferSeconds};
    if (responseTraffic_.messages > 0) figures.sentTo[dispatcher_] += responseTraffic_;
    return figures;
}

}  // namespace rondo
