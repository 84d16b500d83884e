#pragma once

#include <cstdint>
#include <span>

#include "engine/data/dataset.h"
#include "engine/spec/robustness_spec.h"

namespace rondo {

/// True if the attackers train on poisoned samples.
inline bool poisons(const AttackSpec& attack) {
    return std::holds_alternative<LabelFlipAttack>(attack) || std::holds_alternative<BackdoorAttack>(attack);
}

/// A poisoned copy of the chosen samples: their labels are flipped, or a fraction of them gets the backdoor's
/// trigger and target label. `seed` is the run's, so the same samples are poisoned in every round.
Samples poisoned(const AttackSpec& attack, const Samples& samples, std::span<const std::int64_t> chosen,
                 std::uint64_t seed);

/// Stamps the backdoor trigger on an image: a white square in the top left corner, with a black border so
/// that it is visible on any background.
void addTrigger(const SampleShape& shape, std::span<std::uint8_t> pixels);

/// All test images outside the target class, with the trigger and the target label. The accuracy on them is
/// the attack success rate.
Samples backdoorTestSet(const BackdoorAttack& attack, const Samples& test);

}  // namespace rondo
