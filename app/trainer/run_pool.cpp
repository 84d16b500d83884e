#include "app/trainer/run_pool.h"

#include <algorithm>
#include <utility>

#include "engine/base/platform/cores.h"
#include "engine/base/platform/priority.h"
#include "engine/base/shared_work.h"
#include "engine/results/memory_need.h"
#include "engine/studies/runs_at_once.h"

namespace rondo::cli {

RunPool::RunPool(Listener listener, bool givesWay) : listener_(std::move(listener)), givesWay_(givesWay) {
    // A thread cannot get its priority back, so runs in real time have one of their own.
    threads_.emplace_back([this] { serve(true); });
    for (int core = 0; core < platform::usableCores(); ++core)
        threads_.emplace_back([this] { serve(false); });
}

RunPool::~RunPool() {
    cancelAll();
    const std::lock_guard lock(mutex_);
    isClosing_ = true;
    changed_.notify_all();
}

void RunPool::add(std::int64_t id, RunOrder order, bool mayTakeGpu) {
    const bool trains = order.purpose != RunPurpose::Inversion;
    const bool isOpen = trains && mayTakeGpu && order.spec.device == ComputeDevice::Auto;
    DeviceChoice device = isOpen ? chooseDevice(order.spec) : DeviceChoice{order.spec};
    const bool inRealTime = trains && (takesTurns(order.spec) || usesGpu(device.spec));
    const double bytes = memoryToReserve(order.spec);
    std::unique_lock lock(mutex_);
    if (isCancelled_) {
        lock.unlock();
        return listener_.onEnd(id, std::nullopt);
    }
    waiting_.push_back({id, std::move(order), std::move(device), inRealTime, bytes});
    changed_.notify_all();
}

void RunPool::cancel(std::int64_t id) {
    std::unique_lock lock(mutex_);
    if (const auto run = running_.find(id); run != running_.end()) return run->second->stop();
    if (std::erase_if(waiting_, [id](const Waiting& one) { return one.id == id; }) == 0) return;
    changed_.notify_all();
    lock.unlock();
    listener_.onEnd(id, std::nullopt);
}

void RunPool::cancelAll() {
    std::unique_lock lock(mutex_);
    isCancelled_ = true;
    for (const auto& [id, run] : running_) run->stop();
    const std::deque<Waiting> dropped = std::exchange(waiting_, {});
    changed_.notify_all();
    lock.unlock();
    for (const Waiting& one : dropped) listener_.onEnd(one.id, std::nullopt);
}

void RunPool::waitForAll() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return waiting_.empty() && running_.empty(); });
}

bool RunPool::mayBegin(bool inRealTime) {
    if (waiting_.empty() || waiting_.front().takesTurns != inRealTime) return false;
    if (running_.empty()) return true;
    return !inRealTime && !isTaken_ && waiting_.front().bytes <= freeBytes_;
}

OrderResult RunPool::make(OrderedRun& run) {
    // While a run loads its data, the others mostly wait for it, so it may use their cores.
    std::optional<BusyCore> busy;
    return run.make(
        [&, source = data_.source()](const RunSpec& spec, const LoadWatch& watch) {
            auto data = source(spec, watch);
            if (spec.runOn == RunOn::Virtual) busy.emplace();
            return data;
        },
        gpu_);
}

void RunPool::serve(bool inRealTime) {
    if (givesWay_ && !inRealTime) platform::lowerPriority();
    std::unique_lock lock(mutex_);
    for (;;) {
        changed_.wait(lock, [&] { return isClosing_ || mayBegin(inRealTime); });
        if (isClosing_) return;
        Waiting next = std::move(waiting_.front());
        waiting_.pop_front();
        if (running_.empty()) freeBytes_ = freeMemory();
        freeBytes_ -= next.bytes;
        isTaken_ = inRealTime;
        OrderedRun run(std::move(next.order), std::move(next.device));
        running_[next.id] = &run;
        changed_.notify_all();
        lock.unlock();
        listener_.onBegin(next.id);
        listener_.onEnd(next.id, make(run));
        lock.lock();
        running_.erase(next.id);
        freeBytes_ += next.bytes;
        isTaken_ = false;
        changed_.notify_all();
    }
}

}  // namespace rondo::cli
