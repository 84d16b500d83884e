#include "engine/training/live/live_model.h"

namespace rondo {

namespace {

constexpr std::chrono::milliseconds kSnapshotInterval{100};
constexpr std::chrono::seconds kRequestLifetime{5};

}  // namespace

void LiveModel::changed() {
    ++version_;
    changed_.notify_all();
}

void LiveModel::prepare(std::uint32_t run, const RunSpec& spec) {
    const std::lock_guard lock(mutex_);
    run_ = run;
    settings_ = spec;
    info_ = nullptr;
    slots_.clear();
    changed();
}

void LiveModel::begin(RunInfo info) {
    const std::lock_guard lock(mutex_);
    run_ = info.run;
    info_ = std::make_shared<const RunInfo>(std::move(info));
    slots_.clear();
    changed();
}

void LiveModel::put(Rank rank, Snapshot snapshot, bool atBoundary) {
    auto shared = std::make_shared<const Snapshot>(std::move(snapshot));
    const std::lock_guard lock(mutex_);
    slots_[rank] = {std::move(shared), Clock::now(), false, atBoundary};
    changed();
}

void LiveModel::finish(Snapshot last) {
    const std::lock_guard lock(mutex_);
    if (!info_) return;
    if (isFromFiles(info_->spec.data) && info_->data) {
        // The training samples may take gigabytes and aren't needed any more.
        auto kept = std::make_shared<RunInfo>(*info_);
        Dataset test{{}, info_->data->test};
        test.schema = info_->data->schema;
        test.alphabet = info_->data->alphabet;
        kept->data = std::make_shared<const Dataset>(std::move(test));
        info_ = std::move(kept);
    }
    if (!last.weights.empty()) {
        slots_.clear();
        slots_[Rank{kNone}] = {std::make_shared<const Snapshot>(std::move(last)), Clock::now(), false, true};
    }
    for (auto& [rank, slot] : slots_) slot.stale = false;  // these are final
    changed();
}

void LiveModel::attach(RunControl* control, int workerModels) {
    const std::lock_guard lock(mutex_);
    control_ = control;
    workerModels_ = control ? workerModels : 0;
}

bool LiveModel::snapshotDue(Rank rank, std::int32_t step) {
    const auto now = Clock::now();
    const std::lock_guard lock(mutex_);
    if (now.time_since_epoch().count() > requestedUntil_.load(std::memory_order_relaxed)) {
        // Requests have stopped, so only the global model's snapshot is kept.
        requestedUntil_.store(0, std::memory_order_relaxed);
        std::erase_if(slots_, [](const auto& slot) { return slot.first.value != kNone; });
        return false;
    }
    const auto found = slots_.find(rank);
    if (found == slots_.end()) return true;
    Slot& slot = found->second;
    if (slot.atBoundary && slot.snapshot->step == step) return false;
    slot.stale = true;
    return now - slot.at >= kSnapshotInterval || (control_ && control_->paused());
}

LiveModel::State LiveModel::state() const {
    const std::lock_guard lock(mutex_);
    return {info_, run_, info_ ? std::nullopt : settings_, workerModels_};
}

void LiveModel::requestSnapshots() {
    const std::lock_guard lock(mutex_);
    // Without requests, ranks do not mark their snapshots as stale.
    for (auto& [rank, slot] : slots_) slot.stale = slot.stale || (control_ && !snapshotsRequested());
    requestedUntil_.store((Clock::now() + kRequestLifetime).time_since_epoch().count(),
                          std::memory_order_relaxed);
    if (control_) control_->wakeAll();
}

LiveModel::SnapshotPtr LiveModel::snapshotOf(Rank rank, bool fresh) const {
    const std::lock_guard lock(mutex_);
    const auto found = slots_.find(rank);
    if (found == slots_.end()) return nullptr;
    const Slot& slot = found->second;
    const bool paused = control_ && control_->paused();
    const bool behind = slot.stale && (paused || Clock::now() - slot.at >= 2 * kSnapshotInterval);
    return fresh && behind ? nullptr : slot.snapshot;
}

std::uint64_t LiveModel::version() const {
    const std::lock_guard lock(mutex_);
    return version_;
}

void LiveModel::waitForChange(std::uint64_t seen, Clock::time_point until) const {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, until, [&] { return version_ != seen; });
}

void LiveModel::wakeReaders() {
    const std::lock_guard lock(mutex_);
    changed();
}

}  // namespace rondo
