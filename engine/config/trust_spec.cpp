#include "engine/config/trust_spec.h"

#include "engine/config/spec_visitor.h"

namespace rondo {

namespace {

constexpr RealLimits kFactor{.low = 0, .high = 1e6, .aboveLow = true};

}  // namespace

void FlipSignAttack::describe(SpecVisitor& v) {
    v.real({"factor", "Length", "So many times as long as the honest update", "×"}, factor, kFactor);
}

void ScaleAttack::describe(SpecVisitor& v) {
    v.real({"factor", "Length", "So many times as long as the honest update", "×"}, factor, kFactor);
}

void NoiseAttack::describe(SpecVisitor& v) {
    v.real({"factor", "Length", "So many times as long as the honest update", "×"}, factor, kFactor);
}

void LittleAttack::describe(SpecVisitor& v) {
    v.optionalReal({"deviations", "Deviations",
                    "Distance from the mean of honest updates, in standard deviations of each value; empty: "
                    "as far as the liars stay hidden"},
                   deviations, {.low = 0, .high = 100});
}

void BackdoorAttack::describe(SpecVisitor& v) {
    v.integer({"label", "Mark means", "The class that marked pictures shall get"}, label, {0, 65'535});
    v.real({"marked", "Marked", "Share of a liar's samples with the mark"}, marked,
           {.low = 0, .high = 1, .aboveLow = true});
    v.real({"factor", "Length", "So many times as long as the trained update", "×"}, factor, kFactor);
}

void LiarsSpec::describe(SpecVisitor& v, bool applies) {
    v.real({"share",
            "Liars",
            "Share of the clients, or of the workers where there are none, drawn by the seed",
            {},
            applies},
           share, {.low = 0, .high = 1});
}

void ClipDefence::describe(SpecVisitor& v) {
    v.real({"length", "Longest", "Longer updates are shortened to this; 0 = the round's median length"},
           length, {.low = 0, .high = 1e9});
}

void HeldOutDefence::describe(SpecVisitor& v) {
    v.integer({"samples", "Samples", "The server's own, drawn from the training data"}, samples,
              {1, 1'000'000});
}

void SuspicionSpec::describe(SpecVisitor& v, bool applies) {
    v.real({"share", "Suspected", "Share of the updates that may be lies", {}, applies}, share,
           {.low = 0, .high = 1});
}

void NoisePrivacy::describe(SpecVisitor& v) {
    choose(v,
           {"at", "Noise from",
            "server: it adds the noise to the sum; clients: each adds a share. The server must be trusted "
            "unless clients add the noise under secure aggregation"},
           at);
    v.real({"clip", "Longest", "Longer updates are shortened to this"}, clip,
           {.low = 0, .high = 1e9, .aboveLow = true});
    v.real({"multiplier", "Noise", "Its deviation, in lengths of the longest update", "×"}, multiplier,
           {.low = 0, .high = 1e6});
    v.optionalReal({"delta", "δ", "Chance that the promise fails; below 1 / clients"}, delta,
                   {.low = 0, .high = 1, .aboveLow = true, .belowHigh = true});
    v.optionalReal({"budget", "ε at most", "The run ends before it has spent more"}, budget,
                   {.low = 0, .high = 1e6, .aboveLow = true});
    v.boolean({.key = "secure_aggregation",
               .label = "Secure aggregation",
               .help = "Clients also mask their updates, so the server sees only their sum",
               .newer = true,
               .unset = !secureAggregation},
              secureAggregation);
    v.optionalBoolean({"secure", "Secure noise",
                       "true: noise and client sampling come from OpenSSL; false: they follow from the seed, "
                       "for teaching only; auto: true if a joined machine uses its own data"},
                      secure);
}

void MasksPrivacy::describe(SpecVisitor& v) {
    v.real({"clip", "Largest value", "Values of an update beyond this are cut off"}, clip,
           {.low = 0, .high = 1e6, .aboveLow = true});
}

}  // namespace rondo
