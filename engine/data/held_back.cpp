#include "engine/data/held_back.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "engine/base/random.h"
#include "engine/base/result.h"
#include "engine/base/text.h"

namespace rondo {

namespace {

/// The training samples of each client and of each label.
class TrainingCounts {
  public:
    /// Returns false if the sample's client or label has none left.
    bool add(const GroupedSample& sample, int count) {
        const std::int64_t ofClient = byClient_[sample.client] += count,
                           ofLabel = byLabel_[sample.label] += count;
        return ofClient > 0 && ofLabel > 0;
    }

  private:
    std::unordered_map<std::uint32_t, std::int64_t> byClient_, byLabel_;
};

/// A random order of the groups, of which every beginning has their labels in proportion.
SampleNumbers stratifiedOrder(const std::vector<SampleNumbers>& groups,
                              FunctionRef<GroupedSample(std::uint32_t)> about, std::uint64_t seed) {
    std::map<std::uint8_t, SampleNumbers> byLabel;
    for (std::uint32_t group = 0; group < groups.size(); ++group)
        if (!groups[group].empty()) byLabel[about(groups[group].front()).label].push_back(group);
    Random random(seedFor(seed, "held-out groups"));
    std::vector<std::pair<double, std::uint32_t>> places;
    for (auto& [label, own] : byLabel) {
        random.shuffle(std::span(own));
        const double offset = random.uniform();
        for (std::size_t i = 0; i < own.size(); ++i)
            places.emplace_back((static_cast<double>(i) + offset) / static_cast<double>(own.size()), own[i]);
    }
    std::ranges::sort(places);
    SampleNumbers order;
    order.reserve(places.size());
    for (const auto& [place, group] : places) order.push_back(group);
    return order;
}

}  // namespace

std::int64_t heldBackOf(std::int64_t samples, std::optional<double> given, const std::string& path,
                        const std::string& noun) {
    const double test = given.value_or(kDefaultTestFraction);
    if (samples < 2)
        throw BadInput(
            Problem{"data.path", path + ": has only one " + noun + ", too few to hold out a test set"});
    if (test < 1)
        return std::clamp<std::int64_t>(std::llround(test * static_cast<double>(samples)), 1, samples - 1);
    const auto wanted = static_cast<std::int64_t>(test);
    if (static_cast<double>(wanted) != test)
        throw BadInput(Problem{"data.test", "must be a fraction below 1 or a whole number of " + noun + "s"});
    if (wanted >= samples)
        throw BadInput(Problem{"data.test", "holding out " + std::to_string(wanted) + " of the " +
                                                counted(samples, noun) + " in " + path +
                                                " leaves none for training"});
    return wanted;
}

SampleChoice drawSamples(std::int64_t samples, std::int64_t heldBack, std::int64_t train,
                         std::uint64_t seed) {
    SampleNumbers drawn(static_cast<std::size_t>(samples));
    std::iota(drawn.begin(), drawn.end(), 0u);
    Random(seedFor(seed, "held back")).shuffle(std::span(drawn));
    const auto others = drawn.begin() + heldBack;
    const std::int64_t left = samples - heldBack;
    return {{others, others + (train > 0 ? std::min(train, left) : left)}, {drawn.begin(), others}};
}

SampleNumbers someOf(SampleNumbers samples, std::size_t count) {
    Random random(seedFor(0, "inspected"));
    count = std::min(count, samples.size());
    for (std::size_t i = 0; i < count; ++i)
        std::swap(samples[i], samples[i + random.below(samples.size() - i)]);
    samples.resize(count);
    return samples;
}

void divideAnew(SampleChoice& choice, FunctionRef<bool(std::uint32_t)> isTest) {
    const SampleChoice before = std::exchange(choice, {});
    for (const SampleNumbers* samples : {&before.test, &before.train})
        for (const std::uint32_t sample : *samples)
            (isTest(sample) ? choice.test : choice.train).push_back(sample);
}

bool holdOutGroups(SampleChoice& choice, FunctionRef<GroupedSample(std::uint32_t)> about,
                   std::uint64_t seed) {
    SampleNumbers all = choice.train;
    all.insert(all.end(), choice.test.begin(), choice.test.end());
    std::ranges::sort(all);
    std::vector<SampleNumbers> groups;
    TrainingCounts counts;
    for (const std::uint32_t sample : all) {
        const GroupedSample own = about(sample);
        if (own.group >= groups.size()) groups.resize(own.group + std::size_t{1});
        groups[own.group].push_back(sample);
        counts.add(own, 1);
    }
    std::vector<bool> isTest(groups.size());
    std::size_t taken = 0;
    for (const std::uint32_t group : stratifiedOrder(groups, about, seed)) {
        const SampleNumbers& members = groups[group];
        if (taken > 0 && taken + members.size() / 2 >= choice.test.size()) continue;
        bool isNeeded = false;
        for (const std::uint32_t sample : members) isNeeded |= !counts.add(about(sample), -1);
        if (isNeeded) {
            for (const std::uint32_t sample : members) counts.add(about(sample), 1);
            continue;
        }
        isTest[group] = true;
        taken += members.size();
    }
    if (taken == 0) return false;
    divideAnew(choice, [&](std::uint32_t sample) -> bool { return isTest[about(sample).group]; });
    return true;
}

void keepOneRowPerClient(SampleChoice& choice, std::size_t clients,
                         FunctionRef<std::size_t(std::uint32_t)> clientOf) {
    std::vector<std::size_t> counts(clients);
    for (const std::uint32_t row : choice.train) ++counts[clientOf(row)];
    auto spare = choice.train.begin();
    SampleNumbers test, added;
    for (std::uint32_t row : choice.test) {
        if (counts[clientOf(row)] > 0) {
            test.push_back(row);
            continue;
        }
        ++counts[clientOf(row)];
        spare = std::find_if(spare, choice.train.end(),
                             [&](std::uint32_t own) { return counts[clientOf(own)] > 1; });
        if (spare == choice.train.end()) {
            added.push_back(row);
            continue;
        }
        --counts[clientOf(*spare)];
        test.push_back(std::exchange(*spare, row));
    }
    if (test.empty())
        throw BadInput(Problem{"split.column",
                               "every client has a single row, so none can be held out for testing; "
                               "set data.test_path or choose another column"});
    choice.train.insert(choice.train.end(), added.begin(), added.end());
    choice.test = std::move(test);
}

SampleNumbers drawFromBlocks(std::size_t samples, double fraction, std::uint64_t seed) {
    Random random(seed);
    SampleNumbers drawn;
    for (;;) {
        const auto block = static_cast<double>(drawn.size());
        const double place =
            std::floor(random.uniform(std::floor(block / fraction), std::floor((block + 1) / fraction)));
        if (!(place < static_cast<double>(samples))) break;
        drawn.push_back(static_cast<std::uint32_t>(place));
    }
    if (!drawn.empty() && drawn.size() == samples) drawn.pop_back();
    return drawn;
}

}  // namespace rondo
