#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "engine/settings/spec/run_spec.h"

namespace rondo {

/// What the privacy settings of a run guarantee, against whom, and what they leave out. A report has it as
/// `privacy`.
struct PrivacySummary {
    bool differentialPrivacy = false, secureAggregation = false;
    bool secure = false;                  ///< the noise and client sampling of every round came from OpenSSL
    std::optional<double> delta;          ///< under differential privacy
    std::optional<double> serverEpsilon;  ///< see serverAccountantOf
    // Full sentences.
    std::string trust;       ///< who has to be trusted
    std::string randomness;  ///< whether the noise is reproducible; empty without differential privacy
    std::string notCovered;  ///< what depends on the clients' data and is not protected

    /// The three texts, each on a line of its own.
    std::string text() const;
};

/// The summary after `rounds` rounds, of which `secureRounds` used secure randomness. Empty without privacy.
/// `epsilon` is what the run has spent. If the settings imply another ε, they have changed since a
/// checkpoint.
std::optional<PrivacySummary> summarisePrivacy(const RunSpec& spec, std::int64_t rounds,
                                               std::int64_t secureRounds = 0,
                                               std::optional<double> epsilon = {});

/// A warning if the run holds out some of the clients' rows, which are then public; otherwise empty.
std::string publicRowsText(const RunSpec& spec);

/// The sentence that says where the noise comes from.
std::string describeRandomness(bool secure);

boost::json::object toJson(const PrivacySummary& summary);

}  // namespace rondo
