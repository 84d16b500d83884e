#include "engine/data/batches/batch_plan.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <string>

#include "engine/base/random.h"
#include "engine/base/result.h"
#include "engine/base/text.h"

namespace rondo {

Turns::Turns(std::span<const std::int64_t> amounts) {
    struct Sample {
        std::int64_t number, amount;  // its number among its owner's samples, from 0, and their amount
        std::size_t owner;
    };
    std::vector<Sample> inTurn;
    for (std::size_t owner = 0; owner < amounts.size(); ++owner) {
        begins_.push_back(begins_.back() + amounts[owner]);
        for (std::int64_t i = 0; i < amounts[owner]; ++i) inTurn.push_back({i, amounts[owner], owner});
    }
    // The i-th of n samples belongs at (2i + 1)/2n of the epoch, the middle of its n-th part. Compared as
    // whole numbers, so that all machines find the same order.
    std::stable_sort(inTurn.begin(), inTurn.end(), [](const Sample& a, const Sample& b) {
        return (2 * a.number + 1) * b.amount < (2 * b.number + 1) * a.amount;
    });
    places_.resize(inTurn.size());
    for (std::size_t place = 0; place < inTurn.size(); ++place)
        places_[static_cast<std::size_t>(begins_[inTurn[place].owner] + inTurn[place].number)] =
            static_cast<std::int64_t>(place);
}

std::int64_t Turns::usedBy(Rank rank, std::int64_t used) const {
    const auto begin = places_.begin() + begins_[rank.index()],
               end = places_.begin() + begins_[rank.index() + 1];
    return std::lower_bound(begin, end, used) - begin;
}

EpochOrders::EpochOrders(std::int64_t samples, std::uint64_t seed, const ClientSplit& own)
    : all_(samples),
      seed_(seed),
      turns_(own.amounts()),
      samples_(own.clients() > 0
                   ? std::accumulate(own.amounts().begin(), own.amounts().end(), std::int64_t{0})
                   : samples) {
    if (own.clients() == 0) return;
    owners_.assign(static_cast<std::size_t>(samples), kNone);
    for (std::int32_t rank = 0; rank < own.clients(); ++rank)
        for (const std::int64_t sample : own.samplesOf(rank))
            owners_[static_cast<std::size_t>(sample)] = rank;
}

EpochOrders::Order EpochOrders::order(std::int64_t epoch) {
    const std::lock_guard lock(mutex_);
    Order& order = latest_[epoch];
    if (!order) {
        std::vector<std::int64_t> drawn(static_cast<std::size_t>(all_));
        std::iota(drawn.begin(), drawn.end(), std::int64_t{0});
        Random random(seedFor(seed_, "epoch", static_cast<std::uint64_t>(epoch)));
        random.shuffle(std::span(drawn));
        if (turns()) drawn = byOwner(drawn);
        order = std::make_shared<const std::vector<std::int64_t>>(std::move(drawn));
    }
    const Order result = order;
    while (latest_.size() > 2) latest_.erase(latest_.begin());
    return result;
}

std::vector<std::int64_t> EpochOrders::byOwner(const std::vector<std::int64_t>& drawn) const {
    std::vector<std::int64_t> next, ordered(static_cast<std::size_t>(samples_));
    for (std::int32_t rank = 0; rank < turns_.ranks(); ++rank) next.push_back(turns_.beginOf(Rank{rank}));
    for (const std::int64_t sample : drawn)
        if (const std::int32_t owner = owners_[static_cast<std::size_t>(sample)]; owner != kNone)
            ordered[static_cast<std::size_t>(next[static_cast<std::size_t>(owner)]++)] = sample;
    return ordered;
}

BatchPlan::BatchPlan(EpochOrders& orders, std::int64_t batchPerRank, int ranks, const SplitSpec& split,
                     const Start& start)
    : orders_(orders),
      globalBatch_(batchPerRank * ranks),
      stepsPerEpoch_(stepsFor(orders.samples())),
      ranks_(ranks),
      same_(std::holds_alternative<SameSplit>(split)),
      start_(start) {
    // Events hold the number of the epoch in 32 bits.
    const auto [epoch, used] = start.place;
    if (start.step.value < 0 || epoch < 0 || epoch > std::numeric_limits<std::int32_t>::max() || used < 0 ||
        used > orders.samples())
        throw BadInput(Problem{"data position", "out of range at step " + std::to_string(start.step.value) +
                                                    ", epoch " + std::to_string(epoch) + ", sample " +
                                                    std::to_string(used) + " of " +
                                                    std::to_string(orders.samples())});
    if (used > 0 && used == orders.samples()) start_.place = {epoch + 1, 0};
    startSteps_ = stepsFor(orders.samples() - start_.place.used);
}

std::int64_t BatchPlan::stepsFor(std::int64_t samples) const {
    return (samples + globalBatch_ - 1) / globalBatch_;
}

BatchPlan::GlobalBatch BatchPlan::at(Step step) const {
    GlobalBatch batch{start_.place.epoch, start_.place.used, 0};
    std::int64_t within = std::max(0, step.value - start_.step.value);
    if (within >= startSteps_) {
        within -= startSteps_;
        batch = {batch.epoch + 1 + within / stepsPerEpoch_, 0, 0};
        within %= stepsPerEpoch_;
    }
    batch.begin += within * globalBatch_;
    batch.count = std::min(globalBatch_, orders_.samples() - batch.begin);
    return batch;
}

DataPlace BatchPlan::placeAfter(Step step) const {
    if (step < start_.step) return start_.place;
    const GlobalBatch batch = at(step);
    const std::int64_t used = batch.begin + batch.count;
    return used == orders_.samples() ? DataPlace{batch.epoch + 1, 0} : DataPlace{batch.epoch, used};
}

std::int64_t BatchPlan::stepsUntil(std::int64_t epochs) const {
    if (epochs <= start_.place.epoch) return start_.step.value;
    const std::int64_t whole = epochs - start_.place.epoch - 1;
    if (whole > kMostSteps / stepsPerEpoch_) return kMostSteps;
    return std::min(kMostSteps, start_.step.value + startSteps_ + whole * stepsPerEpoch_);
}

BatchPlan::Slice BatchPlan::slice(Rank rank, Step step) {
    const auto [epoch, begin, count] = at(step);
    const bool newEpoch = epoch != epoch_;
    if (newEpoch) {
        order_ = orders_.order(epoch);
        epoch_ = epoch;
    }
    if (const Turns* turns = orders_.turns()) {
        const std::int64_t before = turns->usedBy(rank, begin), after = turns->usedBy(rank, begin + count);
        return {std::span(*order_).subspan(static_cast<std::size_t>(turns->beginOf(rank) + before),
                                           static_cast<std::size_t>(after - before)),
                count, newEpoch};
    }
    const std::int64_t each = count / ranks_, extra = count % ranks_;
    const std::int64_t place = same_ ? 0 : rank.value;
    const std::int64_t first = begin + place * each + std::min<std::int64_t>(place, extra);
    const std::int64_t size = each + (place < extra ? 1 : 0);
    return {std::span(*order_).subspan(static_cast<std::size_t>(first), static_cast<std::size_t>(size)),
            same_ ? size * ranks_ : count, newEpoch};
}

}  // namespace rondo
