#include "engine/results/run_names.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

#include "engine/base/functions.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/model/named_models.h"
#include "engine/settings/setting_differences.h"
#include "engine/settings/setting_words.h"
#include "engine/spec/origin_traits.h"

namespace rondo {

namespace {

struct RunDifference {
    std::string path;        ///< of the setting
    std::string phrase;      ///< follows "with"
    std::string topic = {};  ///< what the runs differ in, if it is a side effect
};

constexpr const char *kStrategyPath = "algorithm", *kPlacePath = "run_on";

bool isPartOf(std::string_view path, std::string_view group) {
    return path == group || (path.starts_with(group) && path[group.size()] == '.');
}

bool haveSameStrategy(const RunSpec& a, const RunSpec& b) {
    return a.task == b.task && (serves(a) || a.algorithm.index() == b.algorithm.index());
}

std::string strategyPhrase(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const std::string title = strategyTitle(spec);
    if (title == "Ring all-reduce" || title == "Tree all-reduce") return "the " + std::string(traits.variant);
    if (title == "Single worker") return "a single worker";
    if (title.ends_with("server") || title.ends_with("pipeline")) return "the " + asCommonNoun(title);
    return traits.represented ? title : asCommonNoun(title);
}

std::string placePhrase(const RunSpec& spec, const RunSpec& other) {
    if (spec.runOn == RunOn::Processes && isSlowed(spec)) return "slowed processes";
    if (spec.runOn == RunOn::Processes && other.runOn == RunOn::Processes) return "processes at full speed";
    if (spec.runOn == RunOn::Lab && isSlowed(spec)) return "the class's slowed machines";
    return settingPhrase(spec, {.path = kPlacePath}, std::string(nameOf(spec.runOn)).c_str());
}

std::string overridePhrase(const WorkerOverride& one) {
    const std::string worker = "worker " + std::to_string(one.worker);
    if (one.gbitPerS) return worker + " at " + formatBandwidth(*one.gbitPerS);
    if (one.latencyUs)
        return worker + " with " + quantityText(*one.latencyUs * 1e-6, Quantity::Time) + " latency";
    if (one.speed < 1) return worker + " slowed " + roundedNumber(1 / one.speed, 3) + "×";
    return worker + " at " + roundedNumber(one.speed, 3) + "× speed";
}

/// The workers that `cluster` sets apart and `other` doesn't, or else what it lacks.
std::vector<std::string> overridePhrases(const ClusterSpec& cluster, const ClusterSpec& other) {
    std::vector<std::string> phrases;
    for (const WorkerOverride& one : cluster.overrides)
        if (std::ranges::count(other.overrides, one) == 0) phrases.push_back(overridePhrase(one));
    if (!phrases.empty()) return phrases;
    if (!cluster.overrides.empty()) return {"fewer worker overrides"};
    if (std::ranges::any_of(other.overrides, [](const auto& one) { return one.gbitPerS.has_value(); }))
        return {"all links " + formatBandwidth(cluster.link.gbitPerS)};
    return {"all workers alike"};
}

std::string faultPhrase(const RunSpec& spec, const FaultSpec& fault) {
    const std::string who = (clientsOf(spec) ? "client " : "worker ") + std::to_string(fault.worker);
    const std::string slowed = " slowed " + roundedNumber(fault.factor, 3) + "×";
    switch (fault.kind) {
        case FaultKind::Slow:
            return who + slowed;
        case FaultKind::Pause:
            return who + " paused";
        case FaultKind::CutLink:
            return who + "'s link cut";
        case FaultKind::DegradeLink:
            return who + "'s link" + slowed;
        case FaultKind::Kill:
            return who + " killed";
        case FaultKind::Restart:
            break;
    }
    return who + " restarted";
}

std::string faultsPhrase(const RunSpec& spec, const RunSpec& other) {
    if (spec.faults.empty()) return "no faults";
    if (spec.faults.size() > 1)
        return spec.faults.size() == other.faults.size() ? "other faults"
                                                         : counted(spec.faults.size(), "fault");
    const FaultSpec& fault = spec.faults.front();
    std::string phrase = faultPhrase(spec, fault);
    if (other.faults.size() != 1 || faultPhrase(other, other.faults.front()) != phrase) return phrase;
    if (fault.forSeconds && fault.forSeconds != other.faults.front().forSeconds)
        return phrase + " for " + quantityText(*fault.forSeconds, Quantity::Time);
    if (fault.atStep) return phrase + " after " + counted(*fault.atStep, clientsOf(spec) ? "round" : "step");
    return phrase + " after " + quantityText(fault.atSecond.value_or(0), Quantity::Time);
}

/// The groups of settings that the window adjusts when the user turns one of these runs into the other.
std::vector<std::string_view> adjustedGroups(const RunSpec& a, const RunSpec& b) {
    std::vector<std::string_view> groups;
    const auto add = [&](bool applies, std::initializer_list<std::string_view> some) {
        if (applies) groups.insert(groups.end(), some);
    };
    const auto either = [&](auto holds) { return holds(a) || holds(b); };
    const AlgorithmTraits ofA = traitsOf(a), ofB = traitsOf(b);
    const bool otherStrategy = !haveSameStrategy(a, b), otherPlace = placeName(a) != placeName(b);
    if (otherStrategy) {
        add(true, {"stop", "evaluate_every", "requests", "serving"});
        add(either([](const RunSpec& spec) { return spec.workers == 1; }), {"workers"});
        add(ofA.hasClients() != ofB.hasClients(), {"workers", "split", "cluster.devices"});
        add(ofA.sharding || ofB.sharding, {"optimizer"});
        add(ofA.shardsModel() || ofB.shardsModel(), {"workers", "batch", "split", "model", "optimizer",
                                                     "cluster.device_gflops", "cluster.pass_overhead_ms"});
        add(ofA.represented || ofB.represented, {"data", "cluster"});
    }
    add((otherStrategy || otherPlace) && either([](const RunSpec& spec) { return spec.cluster.paced; }),
        {"cluster", "stop", "evaluate_every"});
    add(otherPlace && either([](const RunSpec& spec) { return spec.runOn == RunOn::Lab; }), {"cluster"});
    add(ofA.hasClients() && either(isSlowed) && a.algorithm != b.algorithm, {"workers"});
    add(a.cluster.times.ofStages() != b.cluster.times.ofStages() ||
            a.cluster.times.layers != b.cluster.times.layers,
        {"cluster.times.samples"});
    add(a.data.index() != b.data.index(), {"model", "split"});
    add(ofA.synchrony != ofB.synchrony, {"algorithm.shared_budget"});
    add(a.cluster.groups != b.cluster.groups || a.cluster.overrides != b.cluster.overrides,
        {"cluster.link.sharing"});
    if (const StagesSpec* stagesA = stagesOf(a), *stagesB = stagesOf(b);
        stagesA && stagesB && !otherStrategy) {
        add(a.workers != b.workers && !ofA.represented, {"model"});
        add(stagesA->schedule != stagesB->schedule, {"algorithm.chunks", "algorithm.order"});
        add(a.batch % std::max<std::int64_t>(1, stagesB->microBatches) != 0 ||
                b.batch % std::max<std::int64_t>(1, stagesA->microBatches) != 0,
            {"batch"});
    }
    return groups;
}

/// Empty for a side effect that belongs to the change itself, or has no bearing on the results.
std::string topicOfSideEffect(std::string_view path) {
    constexpr std::array<std::pair<std::string_view, const char*>, 9> kTopics{{
        {"model", "model"},
        {"data", "data"},
        {"split", "data split"},
        {"batch", "batch size"},
        {"optimizer", "optimiser"},
        {"cluster.device_gflops", "device speed"},
        {"cluster.link", "network"},
        {"stop", "length"},
        {"workers", "number of workers"},
    }};
    const auto found =
        std::ranges::find_if(kTopics, [&](const auto& one) { return isPartOf(path, one.first); });
    return found == kTopics.end() ? "" : found->second;
}

/// With the same strategy and place, both runs have the same rows in the form.
RunSpec withStrategyAndPlaceOf(const RunSpec& spec, RunSpec other) {
    if (!haveSameStrategy(spec, other)) {
        other.task = spec.task;
        other.algorithm = spec.algorithm;
    }
    if (placeName(spec) != placeName(other)) {
        other.runOn = spec.runOn;
        other.cluster.paced = spec.cluster.paced;
        other.cluster.shaped = spec.cluster.shaped;
    }
    return other;
}

/// Whether another difference already says it.
bool isImplied(const SettingDifference& one, const RunSpec& spec, const RunSpec& other) {
    const std::string& path = one.row.path;
    // A round is no step, and the processes of a federated run are not its clients.
    if ((clientsOf(spec) || clientsOf(other)) && !haveSameStrategy(spec, other) &&
        (isPartOf(path, "stop") || path == "workers"))
        return true;
    if (traitsOf(spec).synchrony != traitsOf(other).synchrony && path == "algorithm.divide_by")
        return one.b == "nothing";
    return isPartOf(path, "cluster.overrides") || isPartOf(path, "faults");
}

/// The strategy comes first, then the place, and then the settings in the order of the form.
std::vector<RunDifference> runDifferences(const RunSpec& spec, const RunSpec& other,
                                          const ExampleQuestion& question = {}) {
    std::vector<RunDifference> all;
    const auto add = [&](std::string path, std::string phrase) {
        const auto control = std::ranges::find(question.controls, path, &ExampleControl::path);
        if (control != question.controls.end())
            if (std::string own = control->phraseOf(control->valueIn(spec)); !own.empty()) phrase = own;
        all.push_back({std::move(path), std::move(phrase)});
    };
    if (!haveSameStrategy(spec, other)) {
        add("algorithm.kind", strategyPhrase(spec));
        all.back().path = kStrategyPath;
    }
    if (placeName(spec) != placeName(other)) add(kPlacePath, placePhrase(spec, other));
    std::vector<std::string_view> adjusted = adjustedGroups(spec, other);
    const std::string variantPath = "algorithm." + std::string(traitsOf(spec).variantKey);
    std::string replaced;  // a group of another kind, which its kind describes
    for (const SettingDifference& one : settingDifferences(withStrategyAndPlaceOf(spec, other), spec)) {
        const std::string& path = one.row.path;
        if (!one.b || isImplied(one, spec, other) || (!replaced.empty() && isPartOf(path, replaced)))
            continue;
        if (one.row.editor == FormRow::Editor::Kind) replaced = path.substr(0, path.rfind('.'));
        if (std::ranges::any_of(adjusted, [&](std::string_view group) { return isPartOf(path, group); })) {
            all.push_back({path, {}, topicOfSideEffect(path)});
            continue;
        }
        add(path, settingPhrase(spec, one.row, *one.b));
        if (path == variantPath) std::rotate(all.begin(), all.end() - 1, all.end());
    }
    const bool clusterIsAdjusted = std::ranges::count(adjusted, "cluster") > 0;
    if (spec.cluster.overrides != other.cluster.overrides && !clusterIsAdjusted)
        for (const std::string& phrase : overridePhrases(spec.cluster, other.cluster))
            add("cluster.overrides", phrase);
    // Slowing a run down also moves the times of its faults.
    if (clusterIsAdjusted ? spec.faults.size() != other.faults.size() : spec.faults != other.faults)
        add("faults", faultsPhrase(spec, other));
    return all;
}

/// Leaves out the side effects, and joins the place to the strategy.
std::vector<std::string> phrasesOf(const std::vector<RunDifference>& differences) {
    std::vector<std::string> phrases;
    for (const RunDifference& one : differences) {
        if (one.path == kPlacePath && !phrases.empty())
            phrases.back() += " on " + one.phrase;
        else if (!one.phrase.empty())
            phrases.push_back(one.phrase);
    }
    return phrases;
}

/// A few runs that between them show every way in which the runs differ. Comparing each run with all others
/// would take quadratic time.
std::vector<const RunSpec*> representativesOf(std::span<const RunSpec> runs) {
    std::vector<const RunSpec*> chosen;
    std::set<std::string> paths;
    for (const RunSpec& run : runs) {
        const auto alike = std::ranges::find_if(chosen, [&](const RunSpec* other) {
            return haveSameStrategy(run, *other) && placeName(run) == placeName(*other);
        });
        const std::size_t known = paths.size();
        if (alike != chosen.end())
            for (const RunDifference& one : runDifferences(run, **alike)) paths.insert(one.path);
        if (alike == chosen.end() || paths.size() > known) chosen.push_back(&run);
    }
    return chosen;
}

/// Each setting in which `run` differs from any of the others, in the order in which a name gives them.
std::vector<RunDifference> differencesFromAll(const RunSpec& run, std::span<const RunSpec* const> others,
                                              const ExampleQuestion& question) {
    std::vector<RunDifference> own;
    for (const RunSpec* other : others) {
        if (isRealJob(run.origin) || run.origin != other->origin) continue;  // they share no settings
        for (RunDifference& one : runDifferences(run, *other, question))
            if (!one.phrase.empty() && std::ranges::count(own, one.path, &RunDifference::path) == 0)
                own.push_back(std::move(one));
    }
    const bool hasTunedRates = !question.controls.empty() && !question.controls.front().learningRates.empty();
    const bool namesStrategy = std::ranges::count(own, kStrategyPath, &RunDifference::path) > 0;
    const std::string variantPath = "algorithm." + std::string(traitsOf(run).variantKey);
    std::erase_if(own, [&](const RunDifference& one) {
        return (namesStrategy && one.path == variantPath) ||
               (hasTunedRates && one.path == "optimizer.learning_rate");
    });
    const std::array order{std::string(kStrategyPath), variantPath, std::string(kPlacePath)};
    std::ranges::stable_sort(own, {},
                             [&](const RunDifference& one) { return std::ranges::find(order, one.path); });
    return own;
}

}  // namespace

std::string strategyTitle(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const std::string variant = optionName("algorithm." + std::string(traits.variantKey), traits.variant);
    if (!traits.trains || traits.outside) return std::string(traits.title);
    const auto withVariant = [&](const char* title) { return title + (" (" + asCommonNoun(variant)) + ')'; };
    return std::visit(
        Overloaded{[&](const AllReduceAlgorithm&) { return variant + " all-reduce"; },
                   [&](const ParameterServerAlgorithm&) -> std::string {
                       if (traits.synchrony == Synchrony::Synchronous) return "Parameter server";
                       return traits.lockStep() ? "SSP parameter server" : "Async parameter server";
                   },
                   [&](const GossipAlgorithm&) { return withVariant("Gossip"); },
                   [&](const MapReduceAlgorithm&) { return withVariant("MapReduce"); },
                   [&](const PipelineAlgorithm&) { return variant + " pipeline"; },
                   [](const HybridAlgorithm&) { return std::string("3D parallelism"); },
                   [](const FederatedAlgorithm&) { return std::string("FedAvg"); },
                   [](const LargeBatchAlgorithm&) { return std::string("FedSGD"); },
                   [](const ZeroAlgorithm& zero) { return "ZeRO-" + std::to_string(zero.stage); },
                   [&](const LargeModelAlgorithm&) {
                       const auto model = languageModelOf(spec.model);
                       return std::string(model ? titleOf(*model) : traits.title);
                   },
                   [&](const auto&) { return std::string(traits.title); }},
        spec.algorithm);
}

RunSpec withLiveFaults(RunSpec spec, std::span<const FaultHappened> happened) {
    std::vector<FaultSpec> planned = spec.faults;
    for (const FaultHappened& fault : happened) {
        const auto plan = std::ranges::find_if(planned, [&](const FaultSpec& one) {
            return one.kind == fault.kind && one.worker == fault.stamp.rank.value;
        });
        if (plan != planned.end()) {
            planned.erase(plan);
            continue;
        }
        FaultSpec& live = spec.faults.emplace_back();
        live.kind = fault.kind;
        live.worker = fault.stamp.rank.value;
        live.atSecond = secondsOf(fault.stamp.at);
        live.factor = fault.factor;
        if (std::isfinite(fault.seconds)) live.forSeconds = fault.seconds;
    }
    return spec;
}

std::vector<std::string> changesFrom(const RunSpec& other, const RunSpec& spec) {
    return phrasesOf(runDifferences(spec, other));
}

std::string sideEffectSentence(const RunSpec& a, const RunSpec& b) {
    std::vector<std::string> topics;
    for (const RunDifference& one : runDifferences(a, b))
        if (!one.topic.empty() && std::ranges::count(topics, one.topic) == 0) topics.push_back(one.topic);
    return topics.empty() ? "" : "The runs also differ in " + joinedWithAnd(topics) + '.';
}

std::vector<std::string> namesOfRuns(std::span<const RunSpec> runs, const ExampleQuestion& question) {
    const std::vector<const RunSpec*> others = representativesOf(runs);
    std::vector<std::vector<RunDifference>> differences;
    std::map<std::string, std::size_t> runsWithPhrase;
    for (const RunSpec& run : runs) {
        differences.push_back(differencesFromAll(run, others, question));
        for (const RunDifference& one : differences.back()) ++runsWithPhrase[one.phrase];
    }
    const auto isUsual = [&](const RunDifference& one) {
        return one.path != kStrategyPath && 2 * runsWithPhrase[one.phrase] > runs.size();
    };
    std::vector<std::string> names;
    for (std::vector<RunDifference>& own : differences) {
        // A long name leaves out what most runs have in common.
        if (own.size() > 2 && !std::ranges::all_of(own, isUsual)) std::erase_if(own, isUsual);
        names.push_back(capitalised(listOfChanges(phrasesOf(own))));
    }
    return names;
}

std::string listOfChanges(std::span<const std::string> phrases) {
    constexpr std::size_t kMaxListed = 3;
    std::string list;
    for (std::string phrase : phrases.first(std::min(phrases.size(), kMaxListed))) {
        // "a learning rate of 0.1" becomes "learning rate 0.1".
        if (const std::size_t of = phrase.rfind(" of ");
            of != std::string::npos && (phrase.starts_with("a ") || phrase.starts_with("an ")))
            phrase.erase(of, 3);
        for (const std::string_view article : {"the ", "a ", "an "})
            if (phrase.starts_with(article)) phrase.erase(0, article.size());
        list.append(list.empty() ? "" : ", ").append(phrase);
    }
    return phrases.size() > kMaxListed ? list + ", …" : list;
}

}  // namespace rondo
