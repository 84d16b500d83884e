#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "engine/algorithms/privacy/privacy_accountant.h"
#include "engine/algorithms/updates/aggregator.h"
#include "engine/algorithms/updates/privacy_history.h"

namespace rondo {

// Client-level differential privacy (DP-FedAvg, McMahan et al. 2018, with a fixed denominator). Clients are
// sampled independently (drawClients), each update is clipped to L2 norm C, and the sum gets Gaussian
// noise with standard deviation noise_multiplier · C, even in a round without any update. The sum is divided
// by the expected number of clients, because the actual number would reveal who took part.
//
// Neighbouring datasets have the same clients, and differ in that one client's updates are zero. That
// client's data therefore must not decide whether the others' updates count (privacy_guarantee.h).
//
// privacy_summary.h says whom each variant trusts and what ε does not cover.

inline constexpr double kUsualDelta = 1e-5;  ///< unless the settings name one

/// The accountant for anyone who sees the models; empty without differential privacy. A resumed run passes
/// the rounds before its checkpoint as `earlier`.
std::optional<RdpAccountant> accountantOf(const RunSpec& spec, PrivacyHistory earlier = {});
/// The same for all data of a machine that has up to `clients` clients. They move a round's sum by at most
/// `clients` clipping norms, and only if one of them is sampled. The divergence of this mixture is at most
/// that of its worst component, which is one client with a larger sampling rate and less noise.
std::optional<RdpAccountant> machineAccountantOf(const RunSpec& spec, std::int64_t clients,
                                                 PrivacyHistory earlier = {});
/// Appends a round with these settings.
void addRound(PrivacyHistory& history, const RunSpec& spec);
/// The accountant for an honest-but-curious server. Empty unless clients add the noise under secure
/// aggregation, because the server must be trusted otherwise.
///
/// The server knows whom it sampled, so sampling does not amplify privacy. Clients that drop out take their
/// noise shares with them, but a sum can only be unmasked if more than half of the cohort responded, so it
/// keeps at least half of the variance.
std::optional<RdpAccountant> serverAccountantOf(const RunSpec& spec);
/// The last round that stays within the privacy budget; empty without a budget. If a machine splits
/// its own data among `machineClients` clients, the budget limits that machine's larger ε.
std::optional<std::int64_t> roundsInBudget(const RunSpec& spec, const PrivacyHistory& earlier = {},
                                           std::int64_t machineClients = 1);
/// True if a stop condition or the privacy budget limits the number of rounds.
bool hasRoundLimit(const RunSpec& spec);
/// The settings with their privacy budget replaced by the limit on rounds that it implies after `earlier`.
RunSpec withBudgetAsRounds(RunSpec spec, const PrivacyHistory& earlier, std::int64_t machineClients = 1);

/// True if clients clip their own updates. Otherwise the server clips what it receives.
inline bool clientsClip(const DifferentialPrivacySpec& noise) {
    return noise.at == NoiseAddedBy::Clients || noise.secureAggregation;
}
/// min(1, norm / ‖update‖₂)
double clippingFactor(std::span<const float> update, double norm);

/// The standard deviation of one client's noise share. The shares of the whole cohort add up to the noise.
double noiseShareDeviation(const DifferentialPrivacySpec& noise, std::int64_t cohort);
/// Adds a client's noise share to its clipped update. `seed` is the run's.
void addNoiseShare(const DifferentialPrivacySpec& noise, std::int64_t seed, const RoundTerms& round,
                   std::int64_t client, std::span<float> update);

/// The Gaussian mechanism. All updates have the same weight. If clients add the noise, it adds the shares of
/// those that dropped out, so the model always gets the full noise. It takes the sum from `secure`, the
/// round's secure aggregator, unless that is null.
std::unique_ptr<Aggregator> makePrivateAggregator(const RunSpec& spec, std::size_t elements,
                                                  const RoundTerms& round,
                                                  std::unique_ptr<Aggregator> secure);

}  // namespace rondo
