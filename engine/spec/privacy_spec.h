#pragma once

#include <optional>
#include <string_view>
#include <variant>

#include "engine/base/names.h"

namespace rondo {

class SpecVisitor;

struct NoPrivacy {
    static constexpr std::string_view kind = "none";
    bool operator==(const NoPrivacy&) const = default;
};
enum class NoiseAddedBy { Server, Clients };
constexpr auto namesOf(NoiseAddedBy) {
    return nameList("server", "clients");
}
/// Client-level differential privacy (McMahan et al. 2018): each update is clipped to L2 norm `clip`, and
/// Gaussian noise with standard deviation multiplier · clip is added to the sum of a round.
struct DifferentialPrivacySpec {
    static constexpr std::string_view kind = "dp";
    NoiseAddedBy at = NoiseAddedBy::Server;
    double clip = 1;
    double multiplier = 1;
    std::optional<double> delta;   ///< 10⁻⁵ if not set; `budget` requires it
    std::optional<double> budget;  ///< the run ends before ε would exceed this
    bool secureAggregation = false;
    /// Noise and client sampling come from OpenSSL instead of the seed; see usesSecureNoise().
    std::optional<bool> secure = {};
    void describe(SpecVisitor&);
    bool operator==(const DifferentialPrivacySpec&) const = default;
};
/// Secure aggregation (Bonawitz et al. 2017): the server sees only masked updates and their exact sum.
struct SecureAggregationSpec {
    static constexpr std::string_view kind = "secure_aggregation";
    double clip = 100;  ///< values are clipped to ± this, so that their fixed-point sum cannot overflow
    void describe(SpecVisitor&);
    bool operator==(const SecureAggregationSpec&) const = default;
};
using PrivacySpec = std::variant<NoPrivacy, DifferentialPrivacySpec, SecureAggregationSpec>;

/// True if clients mask their updates, with or without differential privacy.
inline bool usesSecureAggregation(const PrivacySpec& privacy) {
    const auto* dp = std::get_if<DifferentialPrivacySpec>(&privacy);
    return dp ? dp->secureAggregation : std::holds_alternative<SecureAggregationSpec>(privacy);
}

}  // namespace rondo
