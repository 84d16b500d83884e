#include "engine/spec/robustness_spec.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr RealLimits kAttackScale{.low = 0, .high = 1e6, .aboveLow = true};

void describeAttackScale(SpecVisitor& v, double& factor) {
    v.real({"factor", "Scale", "L2 norm of the malicious update, as a multiple of the honest one", "×"},
           factor, kAttackScale);
}

}  // namespace

void SignFlipAttack::describe(SpecVisitor& v) {
    describeAttackScale(v, factor);
}

void ScaleAttack::describe(SpecVisitor& v) {
    describeAttackScale(v, factor);
}

void NoiseAttack::describe(SpecVisitor& v) {
    describeAttackScale(v, factor);
}

void AlieAttack::describe(SpecVisitor& v) {
    v.optionalReal({"deviations", "Shift (z)",
                    "Shift from the mean honest update, in standard deviations per coordinate; if empty, the "
                    "largest shift that is expected to go undetected"},
                   deviations, {.low = 0, .high = 100});
}

void BackdoorAttack::describe(SpecVisitor& v) {
    v.integer({"target_label", "Target label",
               "The class that the model should predict for images with the trigger"},
              label, {0, 65'535});
    v.real({"poison_fraction", "Poisoned fraction",
            "Fraction of an attacker's samples that get the trigger and the target label"},
           marked, {.low = 0, .high = 1, .aboveLow = true});
    v.real({"factor", "Scale", "Factor by which an attacker scales its poisoned update", "×"}, factor,
           kAttackScale);
}

void AttackersSpec::describe(SpecVisitor& v, bool applies) {
    v.real(
        {"fraction", "Byzantine fraction", "Fraction of the clients (or workers) that attack", {}, applies},
        share, {.low = 0, .high = 1});
}

void NormClippingDefence::describe(SpecVisitor& v) {
    v.real({"clipping_norm", "Clipping norm",
            "Updates are clipped to this L2 norm; 0 uses the median norm of each round"},
           length, {.low = 0, .high = 1e9});
}

void HeldOutDefence::describe(SpecVisitor& v) {
    v.integer({"samples", "Validation samples", "Training samples on which the server scores each update"},
              samples, {1, 1'000'000});
}

void AssumedAttackersSpec::describe(SpecVisitor& v, bool applies) {
    v.real({"fraction",
            "Assumed fraction",
            "Fraction of the updates that the rule assumes to be Byzantine",
            {},
            applies},
           share, {.low = 0, .high = 1});
}

}  // namespace rondo
