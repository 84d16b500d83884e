#include "engine/spec/privacy_spec.h"

#include "engine/spec/spec_visitor.h"

namespace rondo {

void DifferentialPrivacySpec::describe(SpecVisitor& v) {
    choose(v,
           {"added_by", "Noise added by",
            "server adds the noise to the sum; clients each add a part of it. The server must be trusted "
            "unless clients add the noise under secure aggregation"},
           at);
    v.real({"clipping_norm", "Clipping norm", "Each client's update is clipped to this L2 norm"}, clip,
           {.low = 0, .high = 1e9, .aboveLow = true});
    v.real({"noise_multiplier", "Noise multiplier",
            "Standard deviation of the Gaussian noise, as a multiple of the clipping norm", "×"},
           multiplier, {.low = 0, .high = 1e6});
    v.optionalReal(
        {"delta", "δ",
         "The additive slack in the (ε, δ) guarantee. It must be below 1 / clients; 10⁻⁵ if empty"},
        delta, {.low = 0, .high = 1, .aboveLow = true, .belowHigh = true});
    v.optionalReal({"max_epsilon", "Max ε", "Privacy budget: the run ends before ε would exceed it"}, budget,
                   {.low = 0, .high = 1e6, .aboveLow = true});
    v.boolean({.key = "secure_aggregation",
               .label = "Secure aggregation",
               .help = "Clients also mask their updates, so the server sees only their sum",
               .unset = !secureAggregation},
              secureAggregation);
    v.optionalBoolean(
        {"secure_mode", "Secure mode",
         "true draws the noise and the client sample from OpenSSL; false derives them from the "
         "seed, for teaching only; auto means true for your own files, and for those of a joined machine"},
        secure);
}

void SecureAggregationSpec::describe(SpecVisitor& v) {
    v.real({"clipping_range", "Clipping range", "Update values are clipped to ± this before they are masked"},
           clip, {.low = 0, .high = 1e6, .aboveLow = true});
}

}  // namespace rondo
