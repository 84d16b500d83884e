#include "engine/results/suspects/learning_suspects.h"

#include <algorithm>
#include <array>

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/algorithms/run_size.h"
#include "engine/base/quantity.h"
#include "engine/base/result.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/results/suspects/plain_twin.h"
#include "engine/settings/setting_words.h"

namespace rondo {

namespace {

/// In the form's words. Its kind is the setting's path.
Suspect suspectFor(const RunSpec& spec, const Departure& departure) {
    const FormRow& row = departure.row;
    const boost::json::value& plain = departure.plain;
    const std::string noun = asCommonNoun(row.label);
    Suspect suspect{genericPath(row.path), settingPhrase(spec, row, row.value), false,
                    valueChange(spec, row, plain)};
    const bool isOff = plain.is_null() || plain == false || plain == 0 || plain == 0.0 || plain == "" ||
                       plain == "none" || plain == boost::json::array();
    if (!row.choices.empty()) {
        suspect.name = "the " + noun + " (" + valueName(row, row.value) + ')';
        suspect.removal.label = row.label + ": " + valueName(row, plain);
        suspect.removal.title = "Set the " + noun + " to " + valueName(row, plain);
    }
    if (row.value.is_bool()) suspect.name = "the setting “" + row.label + "”";
    if (isOff) suspect.removal = {"No " + noun, "Train without " + noun, {}};
    suspect.isPlural = countsSeveral(suspect.name);
    suspect.settings = {row.path};
    std::vector<std::string> own;
    for (const FormRow& other : departure.own) own.push_back(other.path);
    suspect.removal.edit = [path = row.path, plain, own](RunSpec& run) {
        assignSetting(run, path, plain, own);
    };
    if (row.value.is_number()) suspect.numbers.push_back(row);
    for (const FormRow& other : departure.own)
        if (other.value.is_number() || other.value == false) suspect.numbers.push_back(other);
    suspect.settings.insert(suspect.settings.end(), own.begin(), own.end());
    return suspect;
}

void addStalenessRemedies(const RunSpec& spec, Suspect& suspect) {
    suspect.removal.edit = [](RunSpec& run) {
        run.algorithm = ParameterServerAlgorithm{.servers = traitsOf(run).servers};
    };
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    if (server && server->mode == ServerMode::Async && server->divideBy == DivideBy::Nothing)
        suspect.remedies.push_back(
            {"Rate divided by the staleness", "Divide the learning rate by the staleness",
             [](RunSpec& run) { assignSetting(run, "algorithm.divide_by", "staleness"); }});
}

void addGroupNorm(const RunSpec& spec, Suspect& suspect) {
    if (const auto* lenet = std::get_if<LenetModel>(&spec.model); lenet && lenet->norm == Norm::Batch)
        suspect.remedies.push_back({"Group normalisation", "Use group normalisation", [](RunSpec& run) {
                                        std::get<LenetModel>(run.model).norm = Norm::Group;
                                    }});
}

void describeSplit(const RunSpec& spec, Suspect& suspect) {
    suspect.removal.edit = poolData;
    if (std::holds_alternative<SameSplit>(spec.split)) {
        suspect = {"identical_shards",
                   "identical shards",
                   true,
                   {"Different shards", "Give each worker its own shard", poolData},
                   suspect.settings};
        return;
    }
    addGroupNorm(spec, suspect);
    if (traitsOf(spec).trainsLocally() && traitsOf(spec).correction == ClientCorrection::None)
        suspect.longShots.push_back({"SCAFFOLD", "Correct the client drift with SCAFFOLD", [](RunSpec& run) {
                                         assignSetting(run, "algorithm.correction", "scaffold");
                                     }});
}

void addErrorFeedback(const RunSpec& /*spec*/, Suspect& suspect) {
    if (std::ranges::count(suspect.numbers, "compression.error_feedback", &FormRow::path) > 0)
        suspect.remedies.push_back({"Error feedback", "Turn error feedback on", [](RunSpec& run) {
                                        assignSetting(run, "compression.error_feedback", true);
                                    }});
}

LearningChange defenceChange(const std::string& label, const std::string& name, const DefenceSpec& defence) {
    return {label, "Use " + name, [defence](RunSpec& run) {
                run.defence = defence;
                if (!std::holds_alternative<MedianDefence>(defence))
                    run.assumedAttackers.share = run.liars.share;
            }};
}

void addDefences(const RunSpec& spec, Suspect& suspect) {
    // No rule withstands a majority of attackers, and ALIE is designed to pass these rules.
    const bool isLikely = std::holds_alternative<NoDefence>(spec.defence) && spec.liars.share < 0.5 &&
                          !std::holds_alternative<AlieAttack>(spec.attack);
    std::vector<LearningChange>& defences = isLikely ? suspect.remedies : suspect.longShots;
    // A backdoor shifts each coordinate only slightly, so it takes a rule that rejects whole updates.
    if (!std::holds_alternative<BackdoorAttack>(spec.attack))
        defences = {defenceChange("Median", "the median", MedianDefence{}),
                    defenceChange("Trimmed mean", "the trimmed mean", TrimmedMeanDefence{})};
    defences.push_back(defenceChange("Multi-Krum", "Multi-Krum", MultiKrumDefence{}));
}

/// The clipping norm leaves ε as it is.
void describePrivacy(const RunSpec& spec, Suspect& suspect) {
    if (std::holds_alternative<SecureAggregationSpec>(spec.privacy)) suspect.name = "secure aggregation";
    suspect.removal.label = "No " + suspect.name;
    std::erase_if(suspect.numbers, [](const FormRow& row) { return !row.path.starts_with("privacy.clip"); });
}

void nameLocalEpochs(const RunSpec& spec, Suspect& suspect) {
    suspect.name = "the " + counted(traitsOf(spec).localEpochs, "local epoch");
}

void nameLocalSteps(const RunSpec& spec, Suspect& suspect) {
    suspect.name = "the " + counted(traitsOf(spec).localSteps, "local step");
}

void removeLateUpdatesToo(const RunSpec& /*spec*/, Suspect& suspect) {
    suspect.removal.edit = [](RunSpec& run) {
        clientsOf(run)->deadline.reset();
        clientsOf(run)->late = LateUpdates::Drop;
    };
}

void describeMomentum(const RunSpec& spec, Suspect& suspect) {
    constexpr double kUsualMomentum = 0.9;
    suspect.isOrdinary = std::get<SgdOptimizer>(spec.optimizer).momentum <= kUsualMomentum;
    suspect.numbers.clear();
}

/// A better name for a setting, its released kind, and its special remedies. What is empty stays generic.
struct KnownSuspect {
    std::string_view path, kind, name;
    bool isPlural = false;
    std::string_view label = {};  ///< of the removal
    std::string_view title = {};  ///< of the removal; with a label but no title, the user cannot choose it
    void (*refine)(const RunSpec&, Suspect&) = nullptr;
};

constexpr std::string_view kSynchronous = "Synchronous updates", kUseSynchronous = "Use synchronous updates";

/// The likeliest come first.
constexpr auto kKnownSuspects = std::to_array<KnownSuspect>({
    {"attack.kind", kAttackSuspect, "the attack", false, "No attack", {}, addDefences},
    {"algorithm.average", "summed_gradients", "summed gradients", true, "Averaged gradients",
     "Average the gradients"},
    {"algorithm.mode", "staleness", "stale gradients", true, kSynchronous, kUseSynchronous,
     addStalenessRemedies},
    {"algorithm.schedule", "staleness", "stale gradients", true, "1F1B, which flushes",
     "Use the 1F1B schedule"},
    {"algorithm.buffer", "staleness", "stale updates", true, kSynchronous, kUseSynchronous},
    {"algorithm.late_updates", "staleness", "stale updates", true, "Late updates dropped",
     "Drop late updates"},
    {"privacy.kind", "privacy", "differential privacy", false, "No privacy", {}, describePrivacy},
    {"compression.kind", "compression", "compression", false, "No compression", "Turn compression off",
     addErrorFeedback},
    {"defence.kind", kDefenceSuspect, "the defence", false, "Plain averaging", "Use plain averaging"},
    {"split.kind", kDataSuspect, "the non-IID data", false, "IID data", {}, describeSplit},
    {"split.quantity_skew", {}, "the unequal amounts of data", true, "Equal amounts of data"},
    {"split.missing", {}, "the missing partitions", true, "All partitions"},
    {"algorithm.period", "local_steps", "local steps", true, "No local steps", "Synchronise in every step"},
    {"algorithm.local_epochs", "local_steps", "local epochs", true, "One local epoch", "Use one local epoch",
     nameLocalEpochs},
    {"algorithm.local_steps", "local_steps", "local steps", true, "One local step", "Use one local step",
     nameLocalSteps},
    {"algorithm.graph", "local_steps", "gossip", false, "All workers connected", "Connect all workers"},
    {"algorithm.deadline_seconds",
     {},
     "the deadline",
     false,
     "No deadline",
     "Remove the deadline",
     removeLateUpdatesToo},
    {"cluster.devices.*.dropout", {}, "dropouts", true, "No dropouts"},
    {"cluster.devices.*.available", {}, "unavailable devices", true, "All devices available"},
    {"cluster.devices.*.broken", {}, "corrupt updates", true, "No corrupt updates"},
    {"cluster.devices.*.battery_joules", {}, "the batteries", true, "Usual batteries"},
    {"data.standardise",
     {},
     "the unscaled features",
     true,
     "Standardised features",
     "Standardise the features"},
    {"algorithm.freeze_layers", {}, "the frozen layers", true, "No frozen layers", "Train all layers"},
    {"model.frozen", {}, "the frozen layers", true, "No frozen layers", "Train all layers"},
    {"data.normalise", {}, "normalising the images", false, "No normalisation", "Turn normalisation off"},
    {"data.mean", {}, "the channel means", true, "No channel means", "Remove the channel means"},
    {"data.std",
     {},
     "the channel deviations",
     true,
     "No channel deviations",
     "Remove the channel deviations"},
    {"data.random_crop", {}, "random cropping", false, "No random crop", "Turn random cropping off"},
    {"data.random_flip", {}, "random flipping", false, "No random flip", "Turn random flipping off"},
    {"distill.teacher", {}, "distillation", false, "No distillation", "Train without the teacher"},
    {"optimizer.momentum", {}, {}, false, {}, {}, describeMomentum},
});

std::size_t placeInTable(const Departure& departure) {
    const auto* known =
        std::ranges::find(kKnownSuspects, genericPath(departure.row.path), &KnownSuspect::path);
    return static_cast<std::size_t>(known - kKnownSuspects.begin());
}

void applyKnown(const KnownSuspect& known, const RunSpec& spec, Suspect& suspect) {
    if (!known.kind.empty()) suspect.kind = known.kind;
    if (!known.name.empty()) {
        suspect.name = known.name;
        suspect.isPlural = known.isPlural;
        suspect.removal.label = known.label;
        suspect.removal.title = known.title;
    }
    // The attackers, the data and the devices are given.
    if (suspect.removal.title.empty() && known.kind != "privacy") suspect.numbers.clear();
    if (known.refine) known.refine(spec, suspect);
}

/// Batch normalisation takes its statistics from one micro-batch on one worker.
std::optional<Suspect> smallNormalisedBatch(const RunSpec& spec, std::int64_t microBatches) {
    constexpr std::int64_t kMinSamples = 8, kEnoughSamples = 16;
    const std::int64_t samples = spec.batch / microBatches;
    try {
        if (samples >= kMinSamples || !resolveRun(spec).model().trainsBatchNorm()) return std::nullopt;
    } catch (const BadInput&) {
        return std::nullopt;  // the data's files have changed since the run
    }
    const bool canMerge = !clientsOf(spec) && !cutsModel(spec);
    const std::int64_t global = globalBatchOf(spec);
    const std::int64_t workers =
        canMerge ? std::clamp<std::int64_t>(global / kEnoughSamples, 1, spec.workers) : spec.workers;
    const std::int64_t batch = std::max(kMinSamples, canMerge ? global / workers : spec.batch);
    std::string phrase = "whole batches of " + groupedDigits(batch);
    if (workers != spec.workers) phrase = counted(workers, "worker") + " with " + phrase;
    Suspect suspect{std::string(kBatchSuspect),
                    "batch normalisation over " + counted(samples, "sample"),
                    false,
                    {capitalised(phrase), "Use " + phrase,
                     [workers, batch](RunSpec& run) {
                         run.workers = workers;
                         run.batch = batch;
                         run.accumulation = 1;
                         if (StagesSpec* stages = stagesOf(run)) stages->microBatches = 1;
                     }},
                    {"batch", "workers", "accumulation", "algorithm.micro_batches"}};
    addGroupNorm(spec, suspect);
    return suspect;
}

/// On the same samples, a large batch makes few updates, and a tiny one noisy updates.
std::optional<Suspect> unusualBatch(const RunSpec& spec) {
    constexpr std::int64_t kLargeBatch = 512, kTinyBatch = 8, kMaxFactor = 16;
    const std::int64_t microBatches = stagesOf(spec) ? stagesOf(spec)->microBatches : spec.accumulation;
    if (auto normalised = smallNormalisedBatch(spec, microBatches)) return normalised;
    const bool isLocal = traitsOf(spec).trainsLocally();
    const std::int64_t replicas = isLocal ? 1 : batchesPerStep(spec), global = replicas * spec.batch;
    const std::int64_t wanted = global < kTinyBatch ? kOrdinaryBatch / 2 : kOrdinaryBatch;
    const std::int64_t batch =
        microBatches *
        std::max<std::int64_t>(1, std::max(wanted, global / kMaxFactor) / replicas / microBatches);
    if (global >= kTinyBatch ? 2 * batch > spec.batch : batch == spec.batch) return std::nullopt;
    const std::string noun = replicas > 1 ? "global batch of " : "batch of ";
    const std::string other = noun + groupedDigits(batch * replicas);
    Suspect suspect{std::string(kBatchSuspect),
                    "the " + noun + groupedDigits(global),
                    false,
                    {"A " + other, "Use a " + other, [batch](RunSpec& run) { run.batch = batch; }},
                    {"batch", "workers"}};
    suspect.isOrdinary = global < kLargeBatch || clientsOf(spec);
    return suspect;
}

}  // namespace

bool countsSeveral(std::string_view phrase) {
    return phrase.find_first_of("0123456789") == 0 && !phrase.starts_with("1 ");
}

bool isAttacked(const RunSpec& spec) {
    return !std::holds_alternative<NoAttack>(spec.attack) && spec.liars.share > 0;
}

bool sumsGradients(const RunSpec& spec) {
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    return allReduce && !allReduce->average && spec.workers > 1;
}

std::vector<Suspect> suspectsOf(const RunSpec& spec) {
    std::vector<Suspect> suspects;
    if (!traitsOf(spec).trains || isOutside(spec) || spec.weights.modelled || traitsOf(spec).represented)
        return suspects;
    std::vector<Departure> departures = departuresOf(spec);
    std::ranges::stable_sort(departures, {}, placeInTable);
    for (const Departure& departure : departures) {
        Suspect suspect = suspectFor(spec, departure);
        if (const std::size_t place = placeInTable(departure); place < kKnownSuspects.size())
            applyKnown(kKnownSuspects.at(place), spec, suspect);
        // One setting of several devices is one suspect.
        if (suspects.empty() || suspects.back().kind != suspect.kind ||
            suspects.back().name != suspect.name) {
            suspects.push_back(std::move(suspect));
            continue;
        }
        Suspect& earlier = suspects.back();
        earlier.settings.push_back(departure.row.path);
        earlier.removal.edit = [first = earlier.removal.edit, second = suspect.removal.edit](RunSpec& run) {
            first(run);
            second(run);
        };
    }
    if (auto batch = unusualBatch(spec)) suspects.push_back(*std::move(batch));
    return suspects;
}

std::vector<LearningChange> likelyRemedies(const RunSpec& spec) {
    std::vector<LearningChange> changes;
    for (const Suspect& suspect : suspectsOf(spec)) {
        if (suspect.kind == kAttackSuspect) return suspect.remedies;
        const bool isMistake = suspect.kind == "summed_gradients" ||
                               (suspect.kind == kDefenceSuspect && rejectsUpdates(spec.defence));
        if (isMistake) changes.push_back(suspect.removal);
        changes.insert(changes.end(), suspect.remedies.begin(), suspect.remedies.end());
    }
    return changes;
}

}  // namespace rondo
