#pragma once

#include <cstdint>
#include <vector>

#include "engine/spec/run_spec.h"

namespace rondo {

/// Consecutive rounds that spend the same privacy. The clipping norm is not part of it, because the noise
/// grows in proportion to it.
struct PrivacyPeriod {
    std::int64_t rounds = 0;
    double sampleRate = 0;
    double noiseMultiplier = 0;  ///< 0 without differential privacy
    bool spendsLike(const PrivacyPeriod& other) const {
        return sampleRate == other.sampleRate && noiseMultiplier == other.noiseMultiplier;
    }
};

/// All rounds of a federated run so far, in order. A resumed run may have changed its privacy settings.
using PrivacyHistory = std::vector<PrivacyPeriod>;

/// The guarantee for all private data of one machine, which is spread over several clients.
struct MachinePrivacy {
    std::int64_t clients = 0;  ///< the most that one machine has trained on its own data
    double epsilon = 0;
    bool operator==(const MachinePrivacy&) const = default;
};

}  // namespace rondo
