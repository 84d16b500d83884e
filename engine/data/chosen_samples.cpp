#include "engine/data/chosen_samples.h"

#include <algorithm>

namespace rondo {

Samples copyOf(const Samples& samples, std::span<const std::int64_t> chosen) {
    Samples copy;
    copy.shape = samples.shape;
    const auto take = [&](const auto& from, auto& to) {
        const std::int64_t each = std::ssize(from) / std::max<std::int64_t>(1, samples.size());
        to.reserve(static_cast<std::size_t>(each) * chosen.size());
        for (const std::int64_t sample : chosen)
            to.insert(to.end(), from.begin() + sample * each, from.begin() + (sample + 1) * each);
    };
    take(samples.pixels, copy.pixels);
    take(samples.values, copy.values);
    take(samples.labels, copy.labels);
    take(samples.answers, copy.answers);
    take(samples.targets, copy.targets);
    return copy;
}

}  // namespace rondo
