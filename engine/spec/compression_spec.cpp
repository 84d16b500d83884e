#include "engine/spec/compression_spec.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr RealLimits kDensity{.low = 0, .high = 1, .aboveLow = true};

void describeFeedback(SpecVisitor& v, bool& value) {
    v.boolean({"error_feedback", "Error feedback", "Add the compression error to the next gradient"}, value);
}

}  // namespace

void TopKCompression::describe(SpecVisitor& v) {
    v.real({"density", "Density", "Fraction of the gradient values to send, chosen by largest magnitude"},
           density, kDensity);
    describeFeedback(v, errorFeedback);
}

void DgcCompression::describe(SpecVisitor& v) {
    v.real({"density", "Density", "Fraction of the gradient values to send, chosen by largest magnitude"},
           density, kDensity);
    v.integer({"warmup_epochs", "Warm-up", "Epochs over which the density decays from 25% to its final value",
               "epochs"},
              warmupEpochs, {0, 1'000'000});
    v.real({"clipping_norm", "Clipping norm",
            "L2 norm to which each bucket of the global gradient is limited, by clipping on each worker; 0 "
            "turns clipping off"},
           clip, RealLimits::notNegative());
}

void QuantizeCompression::describe(SpecVisitor& v) {
    v.integer({"bits", "Bits", "Bits per value, including the sign", "bits"}, bits, {2, 16});
    v.optionalInteger(
        {"levels", "Levels",
         "Quantisation levels between 0 and the largest magnitude; if empty, as many as the bits allow"},
        levels, {1, 32767});
}

void SignCompression::describe(SpecVisitor& v) {
    describeFeedback(v, errorFeedback);
}

void PowerSgdCompression::describe(SpecVisitor& v) {
    v.integer({"rank", "Rank", "Rank of the low-rank approximation of each layer's gradient"}, rank,
              {1, 256});
    describeFeedback(v, errorFeedback);
}

void RandomMaskCompression::describe(SpecVisitor& v) {
    v.real({"density", "Density", "Fraction of the gradient values to send, chosen at random in each step"},
           density, kDensity);
    describeFeedback(v, errorFeedback);
}

}  // namespace rondo
