#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// The Byzantine clients (or workers) of a run, in ascending order; empty without an attack. The run's seed
/// selects them, so every machine gets the same list.
std::vector<std::int32_t> selectAttackers(const RunSpec& spec);

/// Model poisoning: flips the sign of an update, scales it, or replaces it with noise. `seed` is specific to
/// the client and round. Data poisoning (data_poisoning.h) and ALIE are applied elsewhere.
void attackUpdate(const AttackSpec& attack, std::span<float> update, std::uint64_t seed);

/// The largest z for which the ALIE attack goes undetected: Φ(z) = (n − m − s) / (n − m) for m attackers
/// among n, who need s = ⌊n/2 + 1⌋ − m honest supporters for a majority. It is 0 if there are few attackers.
double alieMaxZ(std::int64_t attackers, std::int64_t total);

/// The "A little is enough" attack (ALIE, Baruch et al. 2019): all attackers send μ − z·σ, the
/// coordinate-wise mean and standard deviation of their honest updates. `total` is the number of updates in
/// the round. A single attacker has σ = 0, so its update is unchanged.
std::vector<float> alieUpdate(const AlieAttack& attack, std::span<const std::span<const float>> honest,
                              std::int64_t total);

}  // namespace rondo
