#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "engine/algorithms/updates/privacy_history.h"
#include "engine/base/ids.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// What the privacy settings of a run guarantee, against whom, and what they leave out. A report has it as
/// `privacy`.
struct PrivacySummary {
    bool differentialPrivacy = false, secureAggregation = false;
    bool secure = false;                  ///< the noise and client sampling of every round came from OpenSSL
    std::optional<double> delta;          ///< under differential privacy
    std::optional<double> serverEpsilon;  ///< see serverAccountantOf
    std::optional<MachinePrivacy> machine;  ///< if a machine trained on its own data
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
                                               std::optional<double> epsilon = {},
                                               std::optional<MachinePrivacy> machine = {});

/// What the host says when a run of `rounds` rounds begins with a machine that splits its own data among
/// `clients` clients. `rounds` is 0 if it is unknown. Empty if ε holds for the machine, or for nobody.
std::string machinePrivacyWarning(const RunSpec& spec, std::int64_t clients, std::int64_t rounds,
                                  const PrivacyHistory& earlier);
/// What the machine with its own data and this rank tells its owner. Empty without differential privacy.
std::string privacyOfThisMachine(const RunSpec& spec, Rank rank, std::int64_t rounds);

/// A warning if some of the clients' rows are test rows, which are public; otherwise empty.
std::string publicRowsText(const RunSpec& spec);

/// The sentence that says where the noise comes from.
std::string describeRandomness(bool secure);

boost::json::object toJson(const PrivacySummary& summary);

}  // namespace rondo
