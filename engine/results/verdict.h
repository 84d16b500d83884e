#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <vector>

#include "engine/results/report.h"

namespace rondo {

/// What a verdict leads with. If several apply, the first of them does.
enum class VerdictKind {
    None,  ///< nothing is known yet
    Grade,
    Deadlock,
    Mistake,  ///< any other mistake of a script or a real job
    Failure,
    Attack,
    Divergence,
    Learning,  ///< the model learns nothing or poorly, or the defence rejects honest updates
    Memory,
    Consensus,
    Phones,
    Privacy,
    Compression,
    NonIid,
    Speed
};
constexpr auto namesOf(VerdictKind) {
    return nameList("none", "grade", "deadlock", "mistake", "failure", "attack", "divergence", "learning",
                    "memory", "consensus", "phones", "privacy", "compression", "non_iid", "speed");
}
/// True if the model suffers or does not fit, which settings can remedy.
constexpr bool isAboutHarm(VerdictKind kind) {
    return kind >= VerdictKind::Attack && kind <= VerdictKind::Memory;
}
/// True if training variants of the run can say more.
constexpr bool isAboutLearning(VerdictKind kind) {
    return kind >= VerdictKind::Attack && kind <= VerdictKind::Learning;
}
/// Compression is there for speed, so its verdict also names the bottleneck.
constexpr bool isAboutSpeed(VerdictKind kind) {
    return kind == VerdictKind::Speed || kind == VerdictKind::Compression;
}

/// What matters most about a run. The window, the terminal, the report and exported pages all show it.
struct Verdict {
    VerdictKind kind = VerdictKind::None;
    bool alert = false;    ///< there is a fault, or a part that is worse than its peers
    std::string headline;  ///< a few words without a full stop: "Limited by worker 2"
    std::string cause;
    std::vector<std::string> details = {};
    std::string text = {};                  ///< the cause and the details, in the order to read them
    std::vector<std::string> shorter = {};  ///< for less space, longest first; the headline is not among them
    std::vector<std::string> remedies = {};  ///< best first; see verdictOn(const Report&)
};

/// Clients or workers that are Byzantine, and those whose updates the defence mostly rejects.
struct AttackTally {
    std::int64_t byzantine = 0;
    std::optional<std::int64_t> caught = {};  ///< empty until updates have been judged
    std::int64_t accused = 0;                 ///< honest, but rejected
};

/// What is known about a run before, during or after it. Whatever is empty is left out of the verdict.
struct VerdictEvidence {
    std::optional<RunState> state = {};  ///< empty for a prediction
    const Report* report = nullptr;
    std::string error = {};
    Bottleneck bottleneck = {};
    RunSigns signs = {};
    std::optional<AttackTally> attack = {};  ///< empty to keep an attack secret
    bool hasFaults = false;
    std::string memoryShortfall = {};
    std::optional<double> compressionRatio = {}, epsilon = {}, consensusDistance = {};
    std::vector<std::string> machines = {};  ///< the names of machines or clients, by rank
};
/// It refers to the report.
VerdictEvidence evidenceIn(const Report& report);
VerdictEvidence evidenceIn(const Prediction& prediction, Bottleneck bottleneck = {});

/// Cheap enough for every frame of a view, and so without remedies.
Verdict verdictOn(const RunSpec& spec, const VerdictEvidence& evidence);
/// With the remedies that need no search. Those for a simulated bottleneck come from remediesFor().
Verdict verdictOn(const Report& report);

boost::json::object toJson(const Verdict& verdict);

/// The workers whose loss a run of fixed size cannot survive, in ascending order.
std::vector<std::int64_t> fatallyKilledWorkers(const RunSpec& spec, const std::vector<FaultHappened>& faults);

}  // namespace rondo
