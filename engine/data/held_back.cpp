#include "engine/data/held_back.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>
#include <unordered_map>
#include <utility>

#include "engine/base/random.h"
#include "engine/base/result.h"
#include "engine/base/text.h"

namespace rondo {

std::int64_t heldBackOf(std::int64_t samples, double test, const std::string& path, const std::string& noun) {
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

void keepCopiesTogether(SampleChoice& choice, FunctionRef<std::size_t(std::uint32_t)> hashOf) {
    struct Group {
        std::size_t size = 0;
        std::optional<bool> isTest = {};
    };
    std::size_t room = choice.test.size();
    SampleNumbers all = std::exchange(choice.test, {});
    std::ranges::move(std::exchange(choice.train, {}), std::back_inserter(all));
    std::unordered_map<std::size_t, Group> groups;
    std::vector<Group*> groupOf;
    groupOf.reserve(all.size());
    for (const std::uint32_t sample : all) ++groupOf.emplace_back(&groups[hashOf(sample)])->size;
    for (std::size_t i = 0; i < all.size(); ++i) {
        Group& group = *groupOf[i];
        if (!group.isTest.has_value()) {
            group.isTest = group.size <= room;
            if (*group.isTest) room -= group.size;
        }
        (*group.isTest ? choice.test : choice.train).push_back(all[i]);
    }
    if (choice.test.empty())
        throw BadInput(Problem{"data.group_copies",
                               "every sample has more copies than the test set has room for; "
                               "turn this off, or raise data.test"});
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
