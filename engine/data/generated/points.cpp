#include <cmath>
#include <numbers>

#include "engine/data/dataset.h"
#include "engine/data/generated/portable_math.h"
#include "engine/data/numeric_target.h"

namespace rondo {

namespace {

struct Point {
    double x, y;
};

/// `count` samples, whose classes alternate. `draw` makes the point of a sample with a generator of its own.
template <class Draw>
Samples makePoints(std::int64_t count, std::int64_t classes, std::uint64_t seed, const char* purpose,
                   Draw draw) {
    Samples samples;
    samples.shape = {{2}, classes};
    for (std::int64_t i = 0; i < count; ++i) {
        Random random(seedFor(seed, purpose, static_cast<std::uint64_t>(i)));
        const std::int64_t label = i % classes;
        const Point point = draw(label, random);
        samples.values.push_back(static_cast<float>(point.x));
        samples.values.push_back(static_cast<float>(point.y));
        samples.labels.push_back(static_cast<std::uint8_t>(label));
    }
    return samples;
}

}  // namespace

/// The classes alternate. x and y are within about ±1, and `noise` is a standard deviation.
Dataset SpiralsData::load(const LoadOptions& options) const {
    const auto draw = [this](std::int64_t arm, Random& random) {
        const double along = random.uniform();
        const double radius = 0.1 + 0.85 * along;
        // One whole turn. Two arms are then 0.4 apart, four times the default noise.
        const double angle =
            2 * std::numbers::pi * (along + static_cast<double>(arm) / static_cast<double>(arms));
        const double x = radius * cosine(angle) + noise * bell(random);
        const double y = radius * sine(angle) + noise * bell(random);
        return Point{x, y};
    };
    return {makePoints(train, arms, options.seed, "spirals", draw),
            makePoints(test, arms, options.seed, "spirals test", draw)};
}

/// The same, but `noise` is measured in radii of a moon, each 2/3 long.
Dataset MoonsData::load(const LoadOptions& options) const {
    const auto draw = [this](std::int64_t moon, Random& random) {
        const double angle = std::numbers::pi * random.uniform();
        double x = cosine(angle), y = sine(angle);
        if (moon == 1) x = 1 - x, y = 0.5 - y;
        x += noise * bell(random);
        y += noise * bell(random);
        return Point{(x - 0.5) / 1.5, (y - 0.25) / 1.5};  // centres both moons together and fits them into ±1
    };
    return {makePoints(train, 2, options.seed, "moons", draw),
            makePoints(test, 2, options.seed, "moons test", draw)};
}

/// The features are independent with variance 1, and the weights have L2 norm 1.
Dataset LinearData::load(const LoadOptions& options) const {
    Random ofWeights(seedFor(options.seed, "linear weights"));
    std::vector<double> weights(static_cast<std::size_t>(features));
    double squares = 0;
    for (double& weight : weights) {
        weight = bell(ofWeights);
        squares += weight * weight;
    }
    // Appends a sample's features, and returns its target.
    const auto draw = [&](const char* purpose, std::int64_t index, std::vector<float>& values) {
        Random random(seedFor(options.seed, purpose, static_cast<std::uint64_t>(index)));
        double sum = 0;
        for (const double weight : weights)
            sum += weight * values.emplace_back(static_cast<float>(bell(random)));
        return sum / std::sqrt(squares) + noise * bell(random);
    };
    // The target is nearly normal, so its deciles are known.
    TargetSchema target{.deciles = {-1.2816, -0.8416, -0.5244, -0.2533, 0, 0.2533, 0.5244, 0.8416, 1.2816}};
    for (double& decile : target.deciles) decile *= std::sqrt(1 + noise * noise);
    const auto make = [&](const char* purpose, std::int64_t count) {
        Samples samples{shape()};
        samples.values.reserve(static_cast<std::size_t>(count * features));
        for (std::int64_t i = 0; i < count; ++i) {
            if (i % 1024 == 0) options.watch.at(static_cast<double>(i) / static_cast<double>(count));
            appendTarget(samples, target, draw(purpose, i, samples.values));
        }
        return samples;
    };
    return {make("linear", train), make("linear test", test), {.target = target}};
}

}  // namespace rondo
