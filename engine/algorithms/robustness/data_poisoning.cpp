#include "engine/algorithms/robustness/data_poisoning.h"

#include <algorithm>

#include "engine/base/random.h"
#include "engine/data/chosen_samples.h"

namespace rondo {

namespace {

template <class Pixel>
void drawTrigger(const SampleShape& shape, std::span<Pixel> pixels, Pixel white) {
    constexpr std::int64_t kSideDivisor = 7;  // the trigger spans a seventh of the shorter side
    const std::int64_t height = shape.dims.at(1), width = shape.dims.at(2),
                       side = std::max<std::int64_t>(1, std::min(height, width) / kSideDivisor);
    for (std::int64_t channel = 0; channel < shape.dims[0]; ++channel)
        for (std::int64_t row = 0; row <= std::min(side, height - 1); ++row)
            for (std::int64_t column = 0; column <= std::min(side, width - 1); ++column)
                pixels[static_cast<std::size_t>((channel * height + row) * width + column)] =
                    row < side && column < side ? white : 0;
}

void addTriggerAt(Samples& samples, std::size_t index) {
    const std::size_t first = index * static_cast<std::size_t>(samples.shape.features());
    addTrigger(samples.shape, std::span(samples.pixels).subspan(first));
    if (!samples.values.empty()) drawTrigger(samples.shape, std::span(samples.values).subspan(first), 1.0F);
}

}  // namespace

void addTrigger(const SampleShape& shape, std::span<std::uint8_t> pixels) {
    drawTrigger(shape, pixels, std::uint8_t{255});
}

Samples poisoned(const AttackSpec& attack, const Samples& samples, std::span<const std::int64_t> chosen,
                 std::uint64_t seed) {
    Samples copy = copyOf(samples, chosen);
    if (std::holds_alternative<LabelFlipAttack>(attack)) {
        const auto last = static_cast<std::uint8_t>(samples.shape.classes - 1);
        for (std::uint8_t& label : copy.labels)
            if (label <= last) label = static_cast<std::uint8_t>(last - label);  // others are ignored
    }
    if (const auto* backdoor = std::get_if<BackdoorAttack>(&attack))
        for (std::size_t i = 0; i < chosen.size(); ++i) {
            Random random(seedFor(seed, "marked", static_cast<std::uint64_t>(chosen[i])));
            if (random.uniform() >= backdoor->marked) continue;
            addTriggerAt(copy, i);
            copy.labels[i] = static_cast<std::uint8_t>(backdoor->label);
        }
    return copy;
}

Samples backdoorTestSet(const BackdoorAttack& attack, const Samples& test) {
    std::vector<std::int64_t> otherClasses;
    for (std::int64_t i = 0; i < test.size(); ++i)
        if (test.labels[static_cast<std::size_t>(i)] != attack.label) otherClasses.push_back(i);
    Samples triggered = copyOf(test, otherClasses);
    for (std::size_t i = 0; i < otherClasses.size(); ++i) addTriggerAt(triggered, i);
    std::fill(triggered.labels.begin(), triggered.labels.end(), static_cast<std::uint8_t>(attack.label));
    return triggered;
}

}  // namespace rondo
