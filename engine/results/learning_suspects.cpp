#include "engine/results/learning_suspects.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/algorithms/run_size.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/result.h"
#include "engine/data/data_files.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

using FoundSuspect = std::optional<Suspect>;

void makeSynchronous(RunSpec& spec) {
    if (auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm))
        *server = {.servers = server->servers};
    if (StagesSpec* stages = stagesOf(spec)) stages->schedule = ScheduleChoice::OneFOneB;
    if (ClientsSpec* clients = clientsOf(spec)) clients->late = LateUpdates::Drop;
    if (auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm)) federated->buffer = 0;
}

FoundSuspect staleGradients(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const ClientsSpec* clients = clientsOf(spec);
    const bool acceptsLate = clients && clients->deadline && clients->late == LateUpdates::Accept;
    if (traits.synchrony == Synchrony::Synchronous && traits.flushes && traits.updateBuffer == 0 &&
        !acceptsLate)
        return {};
    Suspect suspect{"staleness",
                    clients ? "stale updates" : "stale gradients",
                    true,
                    {"Synchronous updates", "Use synchronous updates", makeSynchronous}};
    if (!traits.flushes) suspect.removal = {"1F1B, which flushes", "Use the 1F1B schedule", makeSynchronous};
    const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
    if (server && server->mode == ServerMode::Async && server->divideBy == DivideBy::Nothing)
        suspect.remedies.push_back(
            {"Rate divided by the staleness", "Divide the learning rate by the staleness", [](RunSpec& run) {
                 std::get<ParameterServerAlgorithm>(run.algorithm).divideBy = DivideBy::Staleness;
             }});
    return suspect;
}

void splitEvenly(RunSpec& spec) {
    spec.split = IidSplit{};
}

FoundSuspect nonIidData(const RunSpec& spec) {
    if (std::holds_alternative<IidSplit>(spec.split) || std::holds_alternative<SameSplit>(spec.split))
        return {};
    Suspect suspect{"data", "the non-IID data", false, {"IID data", {}, splitEvenly}};
    if (const auto* lenet = std::get_if<LenetModel>(&spec.model); lenet && lenet->norm == Norm::Batch)
        suspect.remedies.push_back({"Group normalisation", "Use group normalisation", [](RunSpec& run) {
                                        std::get<LenetModel>(run.model).norm = Norm::Group;
                                    }});
    return suspect;
}

FoundSuspect identicalShards(const RunSpec& spec) {
    if (!std::holds_alternative<SameSplit>(spec.split) || batchesPerStep(spec) < 2) return {};
    return Suspect{"identical_shards",
                   "identical shards",
                   true,
                   {"Different shards", "Give each worker its own shard", splitEvenly}};
}

/// One local epoch is what federated averaging is, so only further ones are a suspect.
FoundSuspect localSteps(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    if (traits.stepsPerRound > 1)
        return Suspect{"local_steps",
                       "local steps",
                       true,
                       {"No local steps", "Synchronise in every step", [](RunSpec& run) {
                            run.algorithm = LocalSgdAlgorithm{.period = 1, .outer = OuterSgd{}};
                        }}};
    if (traits.localEpochs > 1)
        return Suspect{"local_steps",
                       "the " + std::to_string(traits.localEpochs) + " local epochs",
                       true,
                       {"One local epoch", "Use one local epoch",
                        [](RunSpec& run) { std::get<FederatedAlgorithm>(run.algorithm).localEpochs = 1; }}};
    const auto* gossip = std::get_if<GossipAlgorithm>(&spec.algorithm);
    if (!gossip || gossip->graph == GraphKind::Full || spec.workers < 3) return {};
    return Suspect{
        "local_steps", "gossip", false, {"All workers connected", "Connect all workers", [](RunSpec& run) {
                                             run.algorithm = GossipAlgorithm{GraphKind::Full, {}};
                                         }}};
}

/// Null if the method has no error feedback.
bool* errorFeedbackOf(CompressionSpec& compression) {
    return std::visit(
        [](auto& method) -> bool* {
            if constexpr (requires { method.errorFeedback; }) return &method.errorFeedback;
            return nullptr;
        },
        compression);
}

FoundSuspect compressedGradients(const RunSpec& spec) {
    if (std::holds_alternative<NoCompression>(spec.compression)) return {};
    Suspect suspect{"compression",
                    "compression",
                    false,
                    {"No compression", "Turn compression off", [](RunSpec& run) { run.compression = {}; }}};
    CompressionSpec method = spec.compression;
    if (const bool* feedback = errorFeedbackOf(method); feedback && !*feedback)
        suspect.remedies.push_back({"Error feedback", "Turn error feedback on",
                                    [](RunSpec& run) { *errorFeedbackOf(run.compression) = true; }});
    return suspect;
}

LearningChange defenceChange(const std::string& label, const std::string& name, const DefenceSpec& defence) {
    return {label, "Use " + name, [defence](RunSpec& run) {
                run.defence = defence;
                if (!std::holds_alternative<MedianDefence>(defence))
                    run.assumedAttackers.share = run.liars.share;
            }};
}

FoundSuspect attackers(const RunSpec& spec) {
    if (!isAttacked(spec)) return {};
    Suspect suspect{kAttackSuspect, "the attack", false, {"No attack", {}, [](RunSpec& run) {
                                                              run.attack = {};
                                                              run.liars = {};
                                                          }}};
    // No rule withstands a majority of attackers, and ALIE is designed to pass these rules.
    if (!std::holds_alternative<NoDefence>(spec.defence) || spec.liars.share >= 0.5 ||
        std::holds_alternative<AlieAttack>(spec.attack))
        return suspect;
    // A backdoor shifts each coordinate only slightly, so it takes a rule that rejects whole updates.
    if (!std::holds_alternative<BackdoorAttack>(spec.attack))
        suspect.remedies = {defenceChange("Median", "the median", MedianDefence{}),
                            defenceChange("Trimmed mean", "the trimmed mean", TrimmedMeanDefence{})};
    suspect.remedies.push_back(defenceChange("Multi-Krum", "Multi-Krum", MultiKrumDefence{}));
    return suspect;
}

FoundSuspect robustAggregation(const RunSpec& spec) {
    if (std::holds_alternative<NoDefence>(spec.defence)) return {};
    return Suspect{
        kDefenceSuspect, "the defence", false, {"Plain averaging", "Use plain averaging", [](RunSpec& run) {
                                                    run.defence = {};
                                                    run.assumedAttackers = {};
                                                }}};
}

FoundSuspect privateUpdates(const RunSpec& spec) {
    if (std::holds_alternative<NoPrivacy>(spec.privacy)) return {};
    const std::string name = std::holds_alternative<DifferentialPrivacySpec>(spec.privacy)
                                 ? "differential privacy"
                                 : "secure aggregation";
    return Suspect{"privacy", name, false, {"No " + name, {}, [](RunSpec& run) { run.privacy = {}; }}};
}

FoundSuspect summedGradients(const RunSpec& spec) {
    if (!sumsGradients(spec)) return {};
    return Suspect{"summed_gradients",
                   "summed gradients",
                   true,
                   {"Averaged gradients", "Average the gradients",
                    [](RunSpec& run) { std::get<AllReduceAlgorithm>(run.algorithm).average = true; }}};
}

FoundSuspect largeBatch(const RunSpec& spec) {
    constexpr std::int64_t kLargeBatch = 512, kMinFactor = 8, kUsualBatch = 128;
    const std::int64_t global = globalBatchOf(spec);
    if (clientsOf(spec) || global < kLargeBatch) return {};
    const std::int64_t parts = stagesOf(spec) ? stagesOf(spec)->microBatches : spec.accumulation;
    const std::int64_t factor = std::max(kMinFactor, global / kUsualBatch);
    const std::int64_t batch = parts * std::max<std::int64_t>(1, spec.batch / factor / parts);
    if (2 * batch > spec.batch) return {};
    const std::string smaller = "global batch of " + groupedDigits(batch * batchesPerStep(spec));
    return Suspect{"batch",
                   "the large global batch",
                   false,
                   {"A " + smaller, "Use a " + smaller, [batch](RunSpec& run) { run.batch = batch; }}};
}

constexpr std::array kSuspects{attackers,           summedGradients,   staleGradients,  privateUpdates,
                               compressedGradients, robustAggregation, identicalShards, nonIidData,
                               localSteps,          largeBatch};

/// Scales every length in steps or rounds, so that `changed` trains on as many samples as `spec`.
void keepSamples(const RunSpec& spec, RunSpec& changed) {
    const auto samples = inspectData(spec.data).trainSamples;
    const double factor = samplesPerStep(spec, samples) / samplesPerStep(changed, samples);
    const auto scale = [factor](std::int64_t& steps) {
        if (steps > 0) steps = std::max<std::int64_t>(1, std::llround(factor * static_cast<double>(steps)));
    };
    StopSpec& stop = changed.stop;
    if (stop.rounds && traitsOf(spec).stepsPerRound != traitsOf(changed).stepsPerRound) {
        stop.steps = stepLimitOf(spec);
        stop.rounds.reset();
    }
    RateScheduleSpec& schedule = changed.rateSchedule;
    for (std::optional<std::int64_t>* steps : {&stop.steps, &stop.rounds, &schedule.decaySteps})
        if (*steps) scale(**steps);
    scale(changed.evaluateEvery);
    scale(schedule.warmupSteps);
    std::ranges::for_each(schedule.milestones, scale);
}

}  // namespace

bool isAttacked(const RunSpec& spec) {
    return !std::holds_alternative<NoAttack>(spec.attack) && spec.liars.share > 0;
}

bool sumsGradients(const RunSpec& spec) {
    const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
    return allReduce && !allReduce->average && spec.workers > 1;
}

std::vector<Suspect> suspectsOf(const RunSpec& spec) {
    std::vector<Suspect> suspects;
    if (!traitsOf(spec).trains || isOutside(spec)) return suspects;
    for (const auto find : kSuspects)
        if (FoundSuspect suspect = find(spec)) suspects.push_back(*std::move(suspect));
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

LearningChange rateChange(int exponent) {
    const auto edit = [exponent](RunSpec& run) {
        std::visit(
            [exponent](auto& optimizer) {
                const double factor = std::abs(exponent) == 1 ? 10 : 100;
                const std::string text = roundedNumber(
                    exponent > 0 ? optimizer.learningRate * factor : optimizer.learningRate / factor, 12);
                std::from_chars(text.data(), text.data() + text.size(),
                                optimizer.learningRate);  // without rounding errors
            },
            run.optimizer);
    };
    const std::string factor = std::abs(exponent) == 1 ? "10" : "100";
    if (exponent > 0)
        return {factor + "× the learning rate", "Multiply the learning rate by " + factor, edit};
    return {std::string(exponent == -1 ? "A tenth" : "A hundredth") + " of the learning rate",
            "Divide the learning rate by " + factor, edit};
}

std::optional<LearningChange> momentumRemoval(const RunSpec& spec) {
    const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
    if (!sgd || sgd->momentum <= 0) return std::nullopt;
    return LearningChange{"No momentum", "Turn momentum off",
                          [](RunSpec& run) { std::get<SgdOptimizer>(run.optimizer).momentum = 0; }};
}

std::optional<RunSpec> withChanges(const RunSpec& spec, const std::vector<LearningChange>& changes) {
    RunSpec changed = spec;
    for (const LearningChange& change : changes) change.edit(changed);
    keepSamples(spec, changed);
    const Result<RunSpec> valid = runSpecFrom(toStandardJson(changed));
    return valid ? std::optional(*valid) : std::nullopt;
}

}  // namespace rondo
