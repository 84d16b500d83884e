#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

namespace rondo {

class SpecVisitor;

// Attacks by Byzantine clients (or workers, in runs without clients), which the seed picks for the whole run.
// An update is a client's change of weights or a worker's gradient.
struct NoAttack {
    static constexpr std::string_view kind = "none";
    bool operator==(const NoAttack&) const = default;
};
/// Label l becomes classes − 1 − l in the attackers' training samples.
struct LabelFlipAttack {
    static constexpr std::string_view kind = "label_flip";
    bool operator==(const LabelFlipAttack&) const = default;
};
/// Multiplies the update by −factor.
struct SignFlipAttack {
    static constexpr std::string_view kind = "sign_flip";
    double factor = 10;
    void describe(SpecVisitor&);
    bool operator==(const SignFlipAttack&) const = default;
};
/// Multiplies the update by factor.
struct ScaleAttack {
    static constexpr std::string_view kind = "scale";
    double factor = 10;
    void describe(SpecVisitor&);
    bool operator==(const ScaleAttack&) const = default;
};
/// Replaces the update by Gaussian noise with `factor` times its L2 norm.
struct NoiseAttack {
    static constexpr std::string_view kind = "noise";
    double factor = 10;
    void describe(SpecVisitor&);
    bool operator==(const NoiseAttack&) const = default;
};
/// "A little is enough" (Baruch, Baruch and Goldberg 2019): all attackers send the mean of their honest
/// updates, shifted by too few standard deviations per coordinate to stand out.
struct AlieAttack {
    static constexpr std::string_view kind = "alie";
    std::optional<double> deviations;  ///< from the paper's formula if not set
    void describe(SpecVisitor&);
    bool operator==(const AlieAttack&) const = default;
};
/// Attackers train on images with a small trigger pattern and the target `label`, then scale their update
/// (Bagdasaryan et al. 2020).
struct BackdoorAttack {
    static constexpr std::string_view kind = "backdoor";
    std::int64_t label = 7;
    double marked = 0.5;  ///< fraction of an attacker's samples that are poisoned
    double factor = 1;
    void describe(SpecVisitor&);
    bool operator==(const BackdoorAttack&) const = default;
};
using AttackSpec = std::variant<NoAttack, LabelFlipAttack, SignFlipAttack, ScaleAttack, NoiseAttack,
                                AlieAttack, BackdoorAttack>;
/// Settings shared by all kinds of "attack".
struct AttackersSpec {
    double share = 0.2;  ///< fraction of the clients or workers that are Byzantine
    void describe(SpecVisitor&, bool applies);
    bool operator==(const AttackersSpec&) const = default;
};

// Robust aggregation rules, applied by the server or, in gossip, by each worker
// (engine/algorithms/robustness/robust_aggregation.h).
struct NoDefence {
    static constexpr std::string_view kind = "none";
    bool operator==(const NoDefence&) const = default;
};
struct MedianDefence {
    static constexpr std::string_view kind = "median";
    bool operator==(const MedianDefence&) const = default;
};
struct TrimmedMeanDefence {
    static constexpr std::string_view kind = "trimmed_mean";
    bool operator==(const TrimmedMeanDefence&) const = default;
};
struct KrumDefence {
    static constexpr std::string_view kind = "krum";
    bool operator==(const KrumDefence&) const = default;
};
struct MultiKrumDefence {
    static constexpr std::string_view kind = "multi_krum";
    bool operator==(const MultiKrumDefence&) const = default;
};
struct GeometricMedianDefence {
    static constexpr std::string_view kind = "geometric_median";
    bool operator==(const GeometricMedianDefence&) const = default;
};
/// Clips each update to an L2 norm.
struct NormClippingDefence {
    static constexpr std::string_view kind = "norm_clipping";
    double length = 0;  ///< 0 uses the median norm of the round's updates
    void describe(SpecVisitor&);
    bool operator==(const NormClippingDefence&) const = default;
};
/// The server evaluates each update on its own samples and rejects those with the highest loss (Xie, Koyejo
/// and Gupta 2019).
struct HeldOutDefence {
    static constexpr std::string_view kind = "held_out";
    std::int64_t samples = 200;  ///< drawn from the training data by the seed
    void describe(SpecVisitor&);
    bool operator==(const HeldOutDefence&) const = default;
};
using DefenceSpec = std::variant<NoDefence, MedianDefence, TrimmedMeanDefence, KrumDefence, MultiKrumDefence,
                                 GeometricMedianDefence, NormClippingDefence, HeldOutDefence>;
/// Settings shared by all kinds of "defence".
struct AssumedAttackersSpec {
    /// The assumed fraction of Byzantine updates. The trimmed mean removes this fraction at each end.
    double share = 0.2;
    void describe(SpecVisitor&, bool applies);
    bool operator==(const AssumedAttackersSpec&) const = default;
};

}  // namespace rondo
