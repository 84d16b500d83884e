#include "engine/algorithms/batch_balancer.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <string>

namespace rondo {

namespace {

constexpr Tag kSpeedTag = 0x7FFF'FF00, kPartsTag = 0x7FFF'FF01;

bool isPlausibleSampleTime(double seconds) {
    return seconds >= 1e-12 && seconds <= 1e6;
}

double upperMedianOf(std::vector<double> values) {
    if (values.empty()) return 0;
    const auto middle = values.begin() + std::ssize(values) / 2;
    std::ranges::nth_element(values, middle);
    return *middle;
}

}  // namespace

SpeedTracker::SpeedTracker(int replicas, std::int64_t batch)
    : estimates_(static_cast<std::size_t>(replicas)), parts_(estimates_.size(), batch) {}

void SpeedTracker::update(std::span<const double> secondsPerSample) {
    for (std::size_t i = 0; i < estimates_.size(); ++i)
        if (const double measured = secondsPerSample[i]; isPlausibleSampleTime(measured))
            estimates_[i] = estimates_[i] > 0 ? std::sqrt(estimates_[i] * measured) : measured;
    if (std::ranges::count(estimates_, 0.0) > 0) return;

    const double fastest = upperMedianOf(estimates_) / kMaxSpeedup;
    std::vector<double> speeds(estimates_.size());
    std::ranges::transform(estimates_, speeds.begin(),
                           [&](double each) { return 1 / std::max(each, fastest); });
    std::vector<std::int64_t> proposed =
        divideInProportion(speeds, std::accumulate(parts_.begin(), parts_.end(), std::int64_t{0}));
    for (std::int64_t& part : proposed)
        if (part == 0) --*std::ranges::max_element(proposed), part = 1;

    const auto longest = [&](const std::vector<std::int64_t>& parts) {
        double seconds = 0;
        for (std::size_t i = 0; i < parts.size(); ++i)
            seconds = std::max(seconds, static_cast<double>(parts[i]) / speeds[i]);
        return seconds;
    };
    if (longest(proposed) <= (1 - kMinGain) * longest(parts_)) parts_ = std::move(proposed);
}

BatchBalancer::BatchBalancer(const RunSpec& spec)
    : replicas_(meshOf(spec).data),
      ranksPerReplica_(static_cast<int>(spec.workers) / replicas_),
      globalBatch_(replicas_ * spec.batch),
      tracker_(replicas_, spec.batch),
      shares_(std::vector(static_cast<std::size_t>(replicas_), 1.0)) {}

void BatchBalancer::record(double seconds, std::int64_t samples) {
    ++steps_;
    if (samples > 0) secondsPerSample_.push_back(seconds / static_cast<double>(samples));
}

void BatchBalancer::rebalance(Communicator& comm) {
    // The median ignores a single slow step, such as the first one.
    const double own = upperMedianOf(std::move(secondsPerSample_));
    secondsPerSample_.clear();
    steps_ = 0;
    const std::vector<std::int64_t> parts = comm.rank().value == 0 ? decide(comm, own) : ask(comm, own);
    shares_ = BatchShares(std::vector<double>(parts.begin(), parts.end()));
}

std::vector<std::int64_t> BatchBalancer::decide(Communicator& comm, double own) {
    const int workers = replicas_ * ranksPerReplica_;
    std::vector<double> slowest(static_cast<std::size_t>(replicas_));
    for (Rank rank{0}; rank.value < workers; ++rank.value) {
        double claimed = own;
        if (rank.value > 0)
            receiveInto(comm, rank, kSpeedTag, std::as_writable_bytes(std::span(&claimed, 1)));
        double& ofReplica = slowest[static_cast<std::size_t>(rank.value / ranksPerReplica_)];
        if (isPlausibleSampleTime(claimed)) ofReplica = std::max(ofReplica, claimed);
    }
    tracker_.update(slowest);
    const Parcel parts{
        .tag = kPartsTag, .bytes = std::as_bytes(std::span(tracker_.parts())), .traffic = Traffic::Control};
    for (Rank rank{1}; rank.value < workers; ++rank.value) send(comm, rank, parts);
    return tracker_.parts();
}

std::vector<std::int64_t> BatchBalancer::ask(Communicator& comm, double own) const {
    send(comm, Rank{0},
         {.tag = kSpeedTag, .bytes = std::as_bytes(std::span(&own, 1)), .traffic = Traffic::Control});
    std::vector<std::int64_t> parts(static_cast<std::size_t>(replicas_));
    receiveInto(comm, Rank{0}, kPartsTag, std::as_writable_bytes(std::span(parts)));
    const auto fits = [&](std::int64_t part) { return part >= 1 && part <= globalBatch_; };
    if (!std::ranges::all_of(parts, fits) ||
        std::accumulate(parts.begin(), parts.end(), std::int64_t{0}) != globalBatch_)
        throw CommError(CommError::Kind::WrongSize,
                        "rank 0 sent batch sizes that do not add up to the global batch of " +
                            std::to_string(globalBatch_) + " samples");
    return parts;
}

}  // namespace rondo
