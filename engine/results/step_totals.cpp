#include "engine/results/step_totals.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "engine/base/invariant.h"

namespace rondo {

namespace {
constexpr std::size_t kLatest = 64;
}

StepTotals::StepTotals(int workers, std::int64_t keepEvery, Grouping grouping, const Before& before)
    : workers_(workers),
      grouping_(grouping),
      bytesBefore_(before.payloadBytes),
      payloadBytes_(static_cast<std::size_t>(workers)),
      own_(payloadBytes_.size()),
      firstOpen_(static_cast<std::int32_t>(before.steps)),
      keepEvery_(keepEvery),
      stepsCompleted_(before.steps),
      samplesTrained_(before.samples) {}

StepTotals::Open& StepTotals::at(Step step) {
    checkInvariant(step.value >= firstOpen_, "nothing is added to the totals of a finished step");
    while (firstOpen_ + static_cast<std::int32_t>(open_.size()) <= step.value) {
        const auto n = static_cast<std::size_t>(workers_);
        open_.push_back({std::vector<double>(n), std::vector<std::int64_t>(n), payloadBytes_, left_, left_});
    }
    return open_[static_cast<std::size_t>(step.value - firstOpen_)];
}

StepTotals::Completed StepTotals::sumOf(Step step, const Open& open) const {
    Completed all{step};
    all.payloadBytes = bytesBefore_;
    for (std::size_t r = 0; r < open.losses.size(); ++r) {
        all.loss += open.losses[r];
        all.samples += open.samples[r];
        all.payloadBytes += open.payloadBytes[r];
    }
    all.loss /= static_cast<double>(all.samples);
    return all;
}

void StepTotals::addLoss(Rank rank, Step step, double lossSum, std::int64_t samples) {
    const std::lock_guard lock(mutex_);
    if (grouping_ == Grouping::ByFurthest) {
        own_[rank.index()] = {lossSum, samples};
        return;
    }
    Open& open = at(step);
    open.losses[rank.index()] = lossSum;
    open.samples[rank.index()] = samples;
    ++open.told;
}

std::optional<StepTotals::Completed> StepTotals::countEnd(Step step) {
    Open& open = at(step);
    if (++open.ended < workers_) return std::nullopt;
    Completed whole = sumOf(step, open);
    if (replicas_ > 0) noteBatchSizes(open, whole);
    samplesTrained_ += whole.samples;
    keep(whole);
    while (!open_.empty() && open_.front().ended == workers_) {
        open_.pop_front();
        ++firstOpen_;
    }
    return whole;
}

std::optional<StepTotals::Completed> StepTotals::endStep(Rank rank, Step step, std::int64_t payloadBytes) {
    const std::lock_guard lock(mutex_);
    payloadBytes_[rank.index()] = payloadBytes;
    if (grouping_ == Grouping::ByStep) {
        at(step).payloadBytes[rank.index()] = payloadBytes;
        return countEnd(step);
    }
    return countFurthest(rank, step);
}

std::optional<StepTotals::Completed> StepTotals::countFurthest(Rank rank, Step step) {
    samplesTrained_ += own_[rank.index()].samples;
    together_ += own_[rank.index()];
    if (step.value < stepsCompleted_) return std::nullopt;
    const Own all = std::exchange(together_, {});
    Completed whole{step, all.lossSum / static_cast<double>(all.samples), all.samples,
                    std::accumulate(payloadBytes_.begin(), payloadBytes_.end(), bytesBefore_)};
    keep(whole);
    return whole;
}

void StepTotals::noteBatchSizes(const Open& open, Completed& whole) {
    // The smaller last batch of an epoch is not a new split.
    if (whole.samples < std::accumulate(batchSizes_.begin(), batchSizes_.end(), std::int64_t{0})) return;
    std::vector<std::int64_t> sizes(static_cast<std::size_t>(replicas_));
    for (std::size_t rank = 0; rank < open.samples.size(); ++rank)
        sizes[rank / static_cast<std::size_t>(workers_ / replicas_)] += open.samples[rank];
    if (sizes != batchSizes_) whole.newBatchSizes = batchSizes_ = std::move(sizes);
}

std::vector<std::int64_t> StepTotals::batchSizes() const {
    const std::lock_guard lock(mutex_);
    return batchSizes_;
}

void StepTotals::presetLoss(Step step, double loss) {
    const std::lock_guard lock(mutex_);
    presetLosses_[step] = loss;
}

std::vector<double*> StepTotals::openSums() {
    std::vector<double*> sums{&together_.lossSum};
    sums.reserve(1 + own_.size() * (1 + open_.size()));
    for (Own& own : own_) sums.push_back(&own.lossSum);
    for (Open& open : open_)
        for (double& sum : open.losses) sums.push_back(&sum);
    return sums;
}

std::vector<double> StepTotals::openLosses() {
    const std::lock_guard lock(mutex_);
    const std::vector<double*> sums = openSums();
    std::vector<double> losses(sums.size());
    std::ranges::transform(sums, losses.begin(), [](const double* sum) { return *sum; });
    return losses;
}

bool StepTotals::setOpenLosses(std::span<const double> losses) {
    const std::lock_guard lock(mutex_);
    const std::vector<double*> sums = openSums();
    if (sums.size() != losses.size()) return false;
    for (std::size_t i = 0; i < sums.size(); ++i) *sums[i] = losses[i];
    return true;
}

void StepTotals::keep(Completed& whole) {
    if (const auto preset = presetLosses_.extract(whole.step)) whole.loss = preset.mapped();
    ++stepsCompleted_;
    latest_.push_back(whole);
    if (latest_.size() > kLatest) latest_.pop_front();
    if (keepEvery_ > 0 && (whole.step.value + std::int64_t{1}) % keepEvery_ == 0) kept_[whole.step] = whole;
}

std::vector<StepTotals::Completed> StepTotals::skip(Rank rank, Step first, Step next) {
    const std::lock_guard lock(mutex_);
    std::vector<Completed> completed;
    for (Step step = first; step.value < next.value; ++step.value) {
        Open& open = at(step);
        open.losses[rank.index()] = 0;
        open.samples[rank.index()] = 0;
        open.payloadBytes[rank.index()] = payloadBytes_[rank.index()];
        ++open.told;
        if (const auto whole = countEnd(step)) completed.push_back(*whole);
    }
    return completed;
}

std::vector<StepTotals::Completed> StepTotals::leave(Rank rank, Step first) {
    if (grouping_ == Grouping::ByFurthest) return {};  // no step waits for it
    const std::int32_t opened = [&] {
        const std::lock_guard lock(mutex_);
        // If steps overlap, the rank has yet to complete some before `first`: create them while it still
        // counts.
        if (first.value > firstOpen_) at(Step{first.value - 1});
        ++left_;
        return firstOpen_ + static_cast<std::int32_t>(open_.size());
    }();
    return skip(rank, first, Step{opened});
}

const StepTotals::Completed* StepTotals::find(Step step) const {
    if (!latest_.empty()) {
        const std::int64_t place = std::int64_t{step.value} - latest_.front().step.value;
        if (place >= 0 && place < static_cast<std::int64_t>(latest_.size()))
            return &latest_[static_cast<std::size_t>(place)];
    }
    const auto kept = kept_.find(step);
    return kept == kept_.end() ? nullptr : &kept->second;
}

std::optional<double> StepTotals::lossOf(Step step) const {
    const std::lock_guard lock(mutex_);
    const auto lossIn = [](const Completed& all) {
        return all.samples > 0 ? std::optional(all.loss) : std::nullopt;
    };
    if (const Completed* whole = find(step)) return lossIn(*whole);
    const std::int32_t place = step.value - firstOpen_;
    if (place < 0 || place >= static_cast<std::int32_t>(open_.size())) return std::nullopt;
    const Open& open = open_[static_cast<std::size_t>(place)];
    if (open.told < workers_) return std::nullopt;
    return lossIn(sumOf(step, open));
}

std::optional<StepTotals::Completed> StepTotals::completed(Step step) const {
    const std::lock_guard lock(mutex_);
    const Completed* whole = find(step);
    return whole ? std::optional(*whole) : std::nullopt;
}

std::int64_t StepTotals::stepsCompleted() const {
    const std::lock_guard lock(mutex_);
    return stepsCompleted_;
}

std::int64_t StepTotals::samplesTrained() const {
    const std::lock_guard lock(mutex_);
    return samplesTrained_;
}

std::int64_t StepTotals::payloadBytes() const {
    const std::lock_guard lock(mutex_);
    return std::accumulate(payloadBytes_.begin(), payloadBytes_.end(), bytesBefore_);
}

}  // namespace rondo
