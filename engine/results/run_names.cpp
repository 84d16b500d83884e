#include "engine/results/run_names.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

#include "engine/algorithms/run_size.h"
#include "engine/algorithms/unused_settings.h"
#include "engine/base/functions.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/named_models.h"
#include "engine/settings/setting_differences.h"
#include "engine/settings/setting_words.h"
#include "engine/spec/origin_traits.h"
#include "engine/spec/sites.h"
#include "engine/spec/spec_visitor.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxNameParts = 3;
constexpr const char *kStrategyPath = "algorithm", *kPlacePath = "run_on",
                     *kOverridesPath = "cluster.overrides";

bool isPartOf(std::string_view path, std::string_view group) {
    return path == group || (path.starts_with(group) && path[group.size()] == '.');
}

bool haveSameStrategy(const RunSpec& a, const RunSpec& b) {
    return a.task == b.task && (serves(a) || a.algorithm.index() == b.algorithm.index());
}

/// "FedAvg", "SCAFFOLD", "FedProx + FedAdam"
std::string federatedMethodOf(const FederatedAlgorithm& algorithm) {
    constexpr std::array kByCorrection{"", "SCAFFOLD", "FedNova"};
    constexpr std::array kByServer{"", "FedAvgM", "FedAdagrad", "FedAdam", "FedYogi"};
    static_assert(kByServer.size() == std::variant_size_v<ServerRuleSpec>);
    std::string title;
    for (const std::string_view part :
         {algorithm.proximalMu > 0 ? "FedProx" : "",
          kByCorrection.at(static_cast<std::size_t>(algorithm.correction)),
          algorithm.buffer > 0 ? "FedBuff" : "", kByServer[algorithm.server.index()]})
        if (!part.empty()) title.append(title.empty() ? "" : " + ").append(part);
    return title.empty() ? "FedAvg" : title;
}

/// `other` with the federated method of `spec`, so that the name of that method stands for the settings which
/// turn it on. Empty if both have the same method, or if the question has its own words for these settings.
std::optional<RunSpec> withMethodOf(const RunSpec& spec, RunSpec other, const ExampleQuestion& question) {
    constexpr std::array kPaths{"algorithm.proximal_mu", "algorithm.correction", "algorithm.buffer",
                                "algorithm.server.kind"};
    const auto* own = std::get_if<FederatedAlgorithm>(&spec.algorithm);
    auto* theirs = std::get_if<FederatedAlgorithm>(&other.algorithm);
    const auto choosesMethod = [&](const ExampleControl& control) {
        return std::ranges::contains(kPaths, control.path);
    };
    if (!own || !theirs || serves(spec) || serves(other) ||
        federatedMethodOf(*own) == federatedMethodOf(*theirs) ||
        std::ranges::any_of(question.controls, choosesMethod))
        return std::nullopt;
    if ((own->proximalMu > 0) != (theirs->proximalMu > 0)) theirs->proximalMu = own->proximalMu;
    if ((own->buffer > 0) != (theirs->buffer > 0)) theirs->buffer = own->buffer;
    if (own->server.index() != theirs->server.index()) theirs->server = own->server;
    theirs->correction = own->correction;
    return other;
}

std::string strategyPhrase(const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const std::string title = strategyTitle(spec);
    if (!traits.trains || traits.outside) return asCommonNoun(title);
    if (const auto* allReduce = std::get_if<AllReduceAlgorithm>(&spec.algorithm);
        allReduce && (allReduce->collective == Collective::Ring || allReduce->collective == Collective::Tree))
        return "the " + std::string(traits.variant);
    if (std::holds_alternative<SingleAlgorithm>(spec.algorithm)) return "a single worker";
    if (std::holds_alternative<ParameterServerAlgorithm>(spec.algorithm) ||
        std::holds_alternative<PipelineAlgorithm>(spec.algorithm))
        return "the " + asCommonNoun(title);
    return traits.represented ? title : asCommonNoun(title);
}

std::string placePhrase(const RunSpec& spec, const RunSpec& other) {
    if (spec.runOn == RunOn::Processes && isSlowed(spec))
        return slowMotionOf(spec) < 1 ? "sped-up processes" : "slowed processes";
    if (spec.runOn == RunOn::Processes && other.runOn == RunOn::Processes) return "processes at full speed";
    if (spec.runOn == RunOn::Lab && isSlowed(spec)) return "the class's slowed machines";
    return settingPhrase(spec, {.path = kPlacePath}, std::string(nameOf(spec.runOn)).c_str());
}

std::string overridePhrase(const WorkerOverride& one) {
    std::vector<std::string> parts;
    if (one.speed < 1) parts.push_back("slowed " + roundedNumber(1 / one.speed, 3) + "×");
    if (one.speed > 1) parts.push_back("at " + roundedNumber(one.speed, 3) + "× speed");
    if (one.gbitPerS) parts.push_back("at " + formatBandwidth(*one.gbitPerS));
    if (one.downGbitPerS) parts.push_back("downloading at " + formatBandwidth(*one.downGbitPerS));
    if (one.latencyUs)
        parts.push_back("with " + quantityText(*one.latencyUs * 1e-6, Quantity::Time) + " latency");
    if (one.memoryGb)
        parts.push_back("with " + quantityText(*one.memoryGb * 1e9, Quantity::Bytes) + " of memory");
    if (one.relayed) parts.emplace_back("relayed");
    return (one.name.empty() ? "worker " + std::to_string(one.worker) : one.name) + ' ' +
           joinedWithAnd(parts);
}

/// The cluster with only those overrides that have an effect where `run` runs.
ClusterSpec withOverridesInEffect(ClusterSpec cluster, const RunSpec& run) {
    for (WorkerOverride& one : cluster.overrides) {
        if (!hasModelledCompute(run)) one.speed = 1;
        if (!hasModelledLinks(run))
            one = {.worker = one.worker, .speed = one.speed, .memoryGb = one.memoryGb, .name = one.name};
    }
    std::erase_if(cluster.overrides, [](const auto& one) {
        return one == WorkerOverride{.worker = one.worker, .name = one.name};
    });
    return cluster;
}

/// The workers that `cluster` sets apart and `other` doesn't, or else what it lacks.
std::vector<std::string> overridePhrases(const ClusterSpec& cluster, const ClusterSpec& other) {
    if (std::ranges::is_permutation(cluster.overrides, other.overrides)) return {};
    std::vector<std::string> phrases;
    for (const WorkerOverride& one : cluster.overrides)
        if (std::ranges::count(other.overrides, one) == 0) phrases.push_back(overridePhrase(one));
    if (!phrases.empty()) return phrases;
    if (!cluster.overrides.empty()) return {"fewer worker overrides"};
    if (std::ranges::any_of(other.overrides, [](const auto& one) { return one.gbitPerS.has_value(); }))
        return {"all links " + formatBandwidth(cluster.link.gbitPerS)};
    return {"all workers alike"};
}

/// What sets the sites of `spec` apart from those of `other`.
std::vector<std::string> sitePhrases(const RunSpec& spec, const RunSpec& other) {
    if (!sitesHaveEffect(spec))
        return sitesHaveEffect(other) ? std::vector<std::string>{"no sites"} : std::vector<std::string>{};
    const ClusterSpec &own = spec.cluster, &theirs = other.cluster;
    if (own.sites.size() != theirs.sites.size()) return {counted(own.sites.size(), "site")};
    std::vector<std::string> phrases;
    if (sitesOfWorkers(own, spec.workers) != sitesOfWorkers(theirs, spec.workers)) {
        const auto isInOrder = [&](const ClusterSpec& one) {
            return std::ranges::is_sorted(workersBySite(one, spec.workers));
        };
        if (isInOrder(own) == isInOrder(theirs))
            phrases.emplace_back("other workers in the sites");
        else
            phrases.emplace_back(isInOrder(own) ? "workers numbered by site"
                                                : "workers not numbered by site");
    }
    for (std::size_t i = 0; i < own.sites.size(); ++i) {
        const SiteSpec &site = own.sites[i], &before = theirs.sites[i];
        if (site.gbitPerS != before.gbitPerS)
            phrases.push_back(site.name + "'s uplink at " + formatBandwidth(site.gbitPerS));
        if (site.latencyUs != before.latencyUs)
            phrases.push_back(site.name + " with " +
                              formatLatency(site.latencyUs.value_or(own.link.latencyUs) * 1e-6) + " latency");
        if (site.mediumGbitPerS != before.mediumGbitPerS)
            phrases.push_back(site.mediumGbitPerS
                                  ? site.name + "'s medium at " + formatBandwidth(*site.mediumGbitPerS)
                                  : "no shared medium in " + site.name);
    }
    if (siteOfServers(own) != siteOfServers(theirs) && serversOf(spec) > 0)
        phrases.push_back(own.serverSite.empty() ? "the server on the switch"
                                                 : "the server in " + own.serverSite);
    return phrases;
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

/// True if runs of two strategies have the same global batch, if the clients have the batch of one worker, or
/// if only the number of workers sets the global batches apart.
bool haveSameBatch(const RunSpec& a, const RunSpec& b) {
    const auto matchesWorker = [](const RunSpec& federated, const RunSpec& other) {
        return clientsOf(federated) && federated.batch * other.workers == globalBatchOf(other);
    };
    const auto hasBatchPerWorker = [](const RunSpec& run) {
        return !clientsOf(run) && traitsOf(run).layout != RankLayout::Alone &&
               batchesPerStep(run) == run.workers;
    };
    if (clientsOf(a) && clientsOf(b)) return a.batch == b.batch;
    if (a.batch == b.batch && hasBatchPerWorker(a) && hasBatchPerWorker(b)) return true;
    return globalBatchOf(a) == globalBatchOf(b) || matchesWorker(a, b) || matchesWorker(b, a);
}

/// True if runs of two strategies may train on equally many samples, apart from the rounding to whole steps.
bool haveSameLength(const RunSpec& a, const RunSpec& b) {
    const auto ofA = stepLimitOf(a), ofB = stepLimitOf(b);
    if (!ofA || !ofB) return ofA == ofB;
    if (ofA == ofB && !clientsOf(a) && !clientsOf(b)) return true;
    const auto samples = inspectData(a.data).trainSamples;
    const double stepOfA = samplesPerStep(a, samples), stepOfB = samplesPerStep(b, samples);
    const double gap = std::abs(static_cast<double>(*ofA) * stepOfA - static_cast<double>(*ofB) * stepOfB);
    return gap <= 0.501 * std::max(stepOfA, stepOfB);
}

/// How the batch and the length differ between training runs of two strategies.
std::vector<RunDifference> sizeDifferences(const RunSpec& spec, const RunSpec& other) {
    std::vector<RunDifference> all;
    if (serves(spec) || serves(other)) return all;
    if (!haveSameBatch(spec, other))
        all.push_back({"batch", clientsOf(spec)
                                    ? "a batch size of " + std::to_string(spec.batch)
                                    : "a global batch of " + std::to_string(globalBatchOf(spec))});
    if (const auto steps = stepLimitOf(spec); steps && !haveSameLength(spec, other))
        all.push_back({"stop.steps", counted(*steps, clientsOf(spec) ? "round" : "step")});
    return all;
}

/// The options of a run's strategy that have neither the default of a settings file nor that of the window.
std::vector<SettingDifference> unusualOptions(const RunSpec& spec) {
    if (serves(spec)) return {};
    const auto differencesTo = [&](const AlgorithmSpec& algorithm) {
        RunSpec usual = spec;
        usual.algorithm = algorithm;
        return settingDifferences(withMethodOf(spec, usual, {}).value_or(usual), spec);
    };
    const auto fromFile = differencesTo(alternativeAt<AlgorithmSpec>(spec.algorithm.index()));
    auto options = differencesTo(usualAlgorithm(spec.algorithm.index(), spec.workers));
    const std::string inTitle = "algorithm." + std::string(traitsOf(spec).variantKey);
    std::erase_if(options, [&](const SettingDifference& one) {
        const auto isSame = [&](const SettingDifference& other) { return other.row.path == one.row.path; };
        return !isPartOf(one.row.path, kStrategyPath) || one.row.path == inTitle ||
               std::ranges::none_of(fromFile, isSame);
    });
    return options;
}

/// `other` without the differences that are named separately, so that both runs have the same rows.
RunSpec alignedWith(const RunSpec& spec, RunSpec other) {
    if (!haveSameStrategy(spec, other)) {
        if (clientsOf(spec) || clientsOf(other) || !haveSameBatch(spec, other) || spec.stop != other.stop)
            other.evaluateEvery = spec.evaluateEvery;
        other.task = spec.task;
        other.algorithm = spec.algorithm;
        other.batch = spec.batch;
        other.stop.steps = spec.stop.steps;
        other.stop.rounds = spec.stop.rounds;
        other.requests.perSecond = spec.requests.perSecond;
    }
    if (placeName(spec) != placeName(other)) {
        other.runOn = spec.runOn;
        other.workerThreads = spec.workerThreads;
        other.cluster.paced = spec.cluster.paced;
        other.cluster.shaped = spec.cluster.shaped;
    }
    other.cluster.overrides = spec.cluster.overrides;
    other.cluster.sites = spec.cluster.sites;
    other.cluster.serverSite = spec.cluster.serverSite;
    other.faults = spec.faults;
    return other;
}

/// True if the number of workers follows from the strategies, or makes no difference to the run.
bool impliesWorkers(const RunSpec& spec, const RunSpec& other) {
    if (clientsOf(spec))
        return hasModelledTimes(spec) && !spec.cluster.clientsOnWorkers && !hasOwnMachines(spec.cluster);
    if (clientsOf(other) && spec.workers == batchesPerStep(other)) return true;
    const auto isAlone = [](const RunSpec& run) { return traitsOf(run).layout == RankLayout::Alone; };
    return isAlone(spec) || isAlone(other);
}

/// True for a value that is part of another difference, as two chunks are part of the interleaved schedule.
bool isImplied(const SettingDifference& one, const RunSpec& spec, const RunSpec& other) {
    const std::string& path = one.row.path;
    const bool isOtherMode =
        !haveSameStrategy(spec, other) || traitsOf(spec).variant != traitsOf(other).variant;
    if (path == "workers") return impliesWorkers(spec, other);
    if (path == "algorithm.divide_by") return isOtherMode && one.b == "nothing";
    if (path == "algorithm.chunks") return isOtherMode && one.b == 2;
    if (path == "algorithm.shared_budget" || path == "algorithm.order") return isOtherMode;
    const TimesSpec& times = other.cluster.times;
    return path == "cluster.times.samples" && !times.ofStages() && times.layers.empty();
}

/// The rows of the form that set `spec` apart from `other` and have an effect on it.
std::vector<SettingDifference> differencesInEffect(const RunSpec& spec, const RunSpec& other) {
    std::vector<SettingDifference> all = settingDifferences(alignedWith(spec, other), spec);
    if (!haveSameStrategy(spec, other)) std::ranges::move(unusualOptions(spec), std::back_inserter(all));
    std::vector<std::string> paths(all.size());
    std::ranges::transform(all, paths.begin(), [](const SettingDifference& one) { return one.row.path; });
    const auto unused = reasonsForNoEffect(spec, paths);
    std::erase_if(all, [&](const SettingDifference& one) {
        return !one.b || unused.contains(one.row.path) || isImplied(one, spec, other);
    });
    return all;
}

/// Real machines have no settings for their speeds and links, from which those of a simulation could differ.
RunSpec withClusterOfSimulation(RunSpec real, const RunSpec& spec) {
    if (real.runOn != RunOn::Lab || hasModelledLinks(real) || spec.runOn != RunOn::Virtual) return real;
    real.cluster = spec.cluster;
    return real;
}

/// The strategy comes first, then the place, then unequal workers and faults, and then the other settings.
std::vector<RunDifference> runDifferences(const RunSpec& spec, const RunSpec& compared,
                                          const ExampleQuestion& question = {}) {
    const std::optional<RunSpec> ofOtherMethod = withMethodOf(spec, compared, question);
    const RunSpec other = withClusterOfSimulation(ofOtherMethod.value_or(compared), spec);
    std::vector<RunDifference> all;
    const auto add = [&](std::string path, std::string phrase, bool isAbsence = false) {
        const auto control = std::ranges::find(question.controls, path, &ExampleControl::path);
        if (control != question.controls.end())
            if (std::string own = control->phraseOf(control->valueIn(spec)); !own.empty()) phrase = own;
        const bool isAlternative = control != question.controls.end() && control == question.controls.begin();
        all.push_back({std::move(path), std::move(phrase), isAbsence && !isAlternative});
    };
    if (!haveSameStrategy(spec, other) || ofOtherMethod) {
        add("algorithm.kind", strategyPhrase(spec));
        all.back().path = kStrategyPath;
    }
    if (placeName(spec) != placeName(other))
        add(kPlacePath, placePhrase(spec, other), spec.runOn == RunOn::Virtual);
    for (const std::string& phrase : overridePhrases(withOverridesInEffect(spec.cluster, spec),
                                                     withOverridesInEffect(other.cluster, spec)))
        add(kOverridesPath, phrase, spec.cluster.overrides.empty());
    for (const std::string& phrase : sitePhrases(spec, other))
        add("cluster.sites", phrase, spec.cluster.sites.empty());
    if (spec.faults != other.faults) add("faults", faultsPhrase(spec, other), spec.faults.empty());
    const std::string variantPath = "algorithm." + std::string(traitsOf(spec).variantKey);
    std::string replaced;  // a group of another kind, which its kind describes
    for (const SettingDifference& one : differencesInEffect(spec, other)) {
        const std::string& path = one.row.path;
        if (!replaced.empty() && isPartOf(path, replaced)) continue;
        if (one.row.editor == FormRow::Editor::Kind) replaced = path.substr(0, path.rfind('.'));
        add(path, settingPhrase(spec, one.row, one.b.value_or(nullptr)), one.b == "none");
        if (path == variantPath) std::rotate(all.begin(), all.end() - 1, all.end());
    }
    if (!haveSameStrategy(spec, other))
        std::ranges::move(sizeDifferences(spec, other), std::back_inserter(all));
    return all;
}

/// Joins the place to the strategy.
std::vector<std::string> phrasesOf(const std::vector<RunDifference>& differences) {
    std::vector<std::string> phrases;
    for (const RunDifference& one : differences) {
        if (one.path == kPlacePath && !phrases.empty())
            phrases.back() += " on " + one.phrase;
        else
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

bool hasPath(std::span<const RunDifference> differences, std::string_view path) {
    return std::ranges::count(differences, path, &RunDifference::path) > 0;
}

/// Puts the strategy first, then the place. The strategy's phrase includes its variant.
void arrangeForName(std::vector<RunDifference>& parts, const RunSpec& run) {
    const std::string variantPath = "algorithm." + std::string(traitsOf(run).variantKey);
    if (hasPath(parts, kStrategyPath))
        std::erase_if(parts, [&](const RunDifference& one) { return one.path == variantPath; });
    const std::array order{std::string(kStrategyPath), variantPath, std::string(kPlacePath)};
    std::ranges::stable_sort(parts, {},
                             [&](const RunDifference& one) { return std::ranges::find(order, one.path); });
}

/// Each setting in which `run` differs from any of the others, in the order in which a name gives them.
std::vector<RunDifference> differencesFromAll(const RunSpec& run, std::span<const RunSpec* const> others,
                                              const ExampleQuestion& question) {
    std::vector<RunDifference> own;
    for (const RunSpec* other : others) {
        if (isRealJob(run.origin) || run.origin != other->origin) continue;  // they share no settings
        for (RunDifference& one : runDifferences(run, *other, question)) {
            const auto isNamed = [&](const RunDifference& named) {
                // Each unequal worker has a phrase of its own.
                return named.phrase == one.phrase || (named.path == one.path && one.path != kOverridesPath);
            };
            if (std::ranges::none_of(own, isNamed)) own.push_back(std::move(one));
        }
    }
    const bool hasTunedRates = !question.controls.empty() && !question.controls.front().learningRates.empty();
    if (hasTunedRates)
        std::erase_if(own, [](const RunDifference& one) { return one.path == "optimizer.learning_rate"; });
    arrangeForName(own, run);
    return own;
}

/// What sets a run apart from another alternative of the question's first control.
std::vector<RunDifference> alternativeOf(const RunSpec& run, const ExampleQuestion& question) {
    if (question.controls.empty()) return {};
    const ExampleControl& control = question.controls.front();
    const boost::json::value own = control.valueIn(run);
    const auto value = std::ranges::find_if(control.values, [&](const auto& other) { return other != own; });
    if (own.is_null() || value == control.values.end()) return {};
    const auto sibling = question.with(run, control, *value);
    if (!sibling) return {};
    std::vector<RunDifference> parts = differencesFromAll(run, std::array{&*sibling}, question);
    const auto ofControl = std::ranges::find(parts, control.path, &RunDifference::path);
    if (ofControl != parts.end()) return {*ofControl};
    parts.resize(std::min<std::size_t>(parts.size(), 1));
    return parts;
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
                   [](const FederatedAlgorithm& federated) { return federatedMethodOf(federated); },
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

std::string RunNames::Named::text() const {
    const std::string list = listOfChanges(phrasesOf(parts));
    if (spec.name.empty()) return capitalised(list);
    return list.empty() ? spec.name : spec.name + ", " + list;
}

RunNames::Named RunNames::describe(const RunSpec& spec) const {
    Named run{spec, {}};
    if (spec.name.empty()) run.parts = alternativeOf(spec, question_);
    if (spec.name.empty() && run.parts.empty()) run.parts.push_back({kStrategyPath, strategyPhrase(spec)});
    const std::vector<RunDifference> subject = run.parts;
    std::vector<const RunSpec*> others;
    std::set<std::string> knownPaths;
    bool hasAlike = false;
    for (const Named& other : runs_) {
        if (other.spec.name != spec.name || !other.isRepresentative) continue;
        others.push_back(&other.spec);
        hasAlike |= haveSameStrategy(spec, other.spec) && placeName(spec) == placeName(other.spec);
        for (const RunDifference& part : other.parts) knownPaths.insert(part.path);
    }
    run.isRepresentative = !hasAlike;
    for (RunDifference& one : differencesFromAll(spec, others, question_)) {
        run.isRepresentative |= !knownPaths.contains(one.path) && !one.isAbsence;
        if (!hasPath(subject, one.path)) run.parts.push_back(std::move(one));
    }
    // Two runs show that the setting which the first one is named after varies.
    run.isRepresentative |= others.size() < 2;
    arrangeForName(run.parts, spec);
    return run;
}

/// Leaves out what goes without saying, and in a long name what the first run has too, unless another run
/// has the resulting name.
RunNames::Named RunNames::shortened(Named run) const {
    Named brief = run;
    std::erase_if(brief.parts, [](const RunDifference& one) { return one.isAbsence; });
    if (brief.parts.size() > kMaxNameParts) {
        const auto changes = differencesFromAll(run.spec, std::array{&runs_.front().spec}, question_);
        const auto isUsual = [&](const RunDifference& one) { return !hasPath(changes, one.path); };
        brief.parts.erase(std::remove_if(brief.parts.begin() + 1, brief.parts.end(), isUsual),
                          brief.parts.end());
    }
    const std::string text = brief.text();
    const bool isTaken = text.empty() || std::ranges::count(runs_, text, &Named::text) > 0;
    if (!isTaken) run = std::move(brief);
    return run;
}

void RunNames::distinguish(Named& earlier, const Named& newcomer) const {
    const auto holdsForNewcomer = [&](const RunDifference& part) {
        return !hasPath(newcomer.parts, part.path) ||
               std::ranges::count(newcomer.parts, part.phrase, &RunDifference::phrase) > 0;
    };
    if (earlier.spec.name != newcomer.spec.name || earlier.parts.size() >= kMaxNameParts ||
        !std::ranges::all_of(earlier.parts, holdsForNewcomer))
        return;
    for (RunDifference& one : differencesFromAll(earlier.spec, std::array{&newcomer.spec}, question_)) {
        if (one.isAbsence || hasPath(earlier.parts, one.path)) continue;
        earlier.parts.push_back(std::move(one));
        return arrangeForName(earlier.parts, earlier.spec);
    }
}

void RunNames::add(const RunSpec& spec) {
    if (std::ranges::count(runs_, spec, &Named::spec) > 0) return;
    const Named newcomer = describe(spec);
    Named named = shortened(newcomer);
    for (Named& earlier : runs_) distinguish(earlier, newcomer);
    runs_.push_back(std::move(named));
}

std::string RunNames::of(const RunSpec& spec) const {
    const auto found = std::ranges::find(runs_, spec, &Named::spec);
    return found == runs_.end() ? std::string() : found->text();
}

std::string listOfChanges(std::span<const std::string> phrases) {
    std::string list;
    for (std::string phrase : phrases.first(std::min(phrases.size(), kMaxNameParts))) {
        // "a learning rate of 0.1" becomes "learning rate 0.1".
        if (const std::size_t of = phrase.rfind(" of ");
            of != std::string::npos && (phrase.starts_with("a ") || phrase.starts_with("an ")))
            phrase.erase(of, 3);
        for (const std::string_view article : {"the ", "a ", "an "})
            if (phrase.starts_with(article)) phrase.erase(0, article.size());
        list.append(list.empty() ? "" : ", ").append(phrase);
    }
    return phrases.size() > kMaxNameParts ? list + ", …" : list;
}

}  // namespace rondo
