// The labels, the title and the text with which a page begins.
#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/replace.hpp>

#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/lessons/lecture/page_draft.h"
#include "engine/results/run_names.h"
#include "engine/settings/setting_words.h"

namespace rondo {

namespace {

/// "Alternating sites", or without a question "Worker 1 killed". It may be empty.
std::string alternativeLabel(const RunSpec& spec, const ExampleQuestion& question) {
    if (question.controls.empty()) {
        RunSpec undisturbed = spec;
        undisturbed.faults.clear();
        return listOfChanges(changesFrom(undisturbed, spec));
    }
    const ExampleControl& control = question.controls.front();
    const std::string phrase = control.phraseOf(control.valueIn(spec));
    return phrase.empty() ? phrase : listOfChanges({&phrase, 1});
}

std::string participantsOf(const RunSpec& spec) {
    if (const ClientsSpec* clients = clientsOf(spec)) return counted(clients->clients, "client");
    return counted(spec.workers,
                   traitsOf(spec).mesh.pipeline == spec.workers && stagesOf(spec) ? "stage" : "worker");
}

/// A number and its unit stay on one line. A lesson reads the usual no-break space as a plain one.
std::string unbreakable(std::string quantity) {
    for (const char* space : {" ", "\u00a0"}) boost::replace_all(quantity, space, "\u202f");
    return boost::replace_all_copy(quantity, "/", "/\u2060");
}

std::vector<std::string> sentencesAbout(const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    std::vector<std::string> sentences;
    std::string model = "a model";
    if (run.data().shapeKnown) model += " with " + groupedDigits(run.model().parameters()) + " parameters";
    if (traitsOf(spec).represented) return {"The run simulates training " + model + " on GPUs."};
    const bool isOne = !clientsOf(spec) && spec.workers == 1;
    const std::string verb = serves(spec) ? " serve" : " train";
    sentences.push_back(participantsOf(spec) + verb + (isOne ? "s " : " ") + model + '.');
    if (const ClientsSpec* clients = clientsOf(spec); clients && clients->fraction < 1)
        sentences.push_back("In each round, " + formatPercent(clients->fraction) +
                            " of the clients take part.");
    if (const StagesSpec* stages = stagesOf(spec); stages && stages->microBatches > 1)
        sentences.push_back("Each batch is split into " + std::to_string(stages->microBatches) +
                            " micro-batches.");
    const ClusterSpec& cluster = spec.cluster;
    if (spec.runOn != RunOn::Virtual) {
        sentences.emplace_back("The workers are real, not simulated.");
    } else if (!cluster.sites.empty()) {
        sentences.push_back("The network has " + counted(cluster.sites.size(), "site") +
                            ", each with its own uplink.");
    } else if (!isOne && !clientsOf(spec) && cluster.overrides.empty() && cluster.groups.size <= 0) {
        sentences.push_back("Each link has a bandwidth of " +
                            unbreakable(formatBandwidth(cluster.link.gbitPerS)) + " and a latency of " +
                            unbreakable(formatLatency(cluster.link.latencyUs * 1e-6)) + '.');
    }
    return sentences;
}

}  // namespace

std::vector<std::string> labelsFor(std::span<const RunSpec> runs, const ExampleQuestion& question) {
    std::vector<std::string> labels = runs.size() == 1 ? std::vector{alternativeLabel(runs.front(), question)}
                                                       : namesOfRuns(runs, question);
    for (std::size_t i = 0; i < labels.size(); ++i)
        labels[i] = labels[i].empty() ? strategyTitle(runs[i]) : capitalised(labels[i]);
    const std::vector<std::string> alike = labels;
    for (std::size_t i = 0; i < labels.size(); ++i)
        if (std::ranges::count(alike, alike[i]) > 1) labels[i] += " (run " + std::to_string(i + 1) + ')';
    return labels;
}

std::string firstTitleOf(std::span<const Experiment> runs) {
    const RunSpec& first = runs.front().run().spec();
    std::string strategy = strategyTitle(first);
    if (runs.size() == 1 && traitsOf(first).represented && first.name == strategy) return strategy;
    if (runs.size() == 1)
        return boost::icontains(strategy, first.name) ? strategy + " with " + participantsOf(first)
                                                      : strategy + ": " + first.name;
    const bool haveOneStrategy = std::ranges::all_of(
        runs, [&](const Experiment& one) { return strategyTitle(one.run().spec()) == strategy; });
    const std::string subject =
        haveOneStrategy && !boost::icontains(first.name, strategy) ? strategy + ": " : "";
    if (runs.size() > 2) return subject + counted(runs.size(), "run") + " compared";
    return subject + first.name + " vs. " + runs.back().name();
}

std::string firstTextOf(std::span<const Experiment> runs) {
    std::vector<std::string> common = sentencesAbout(runs.front().run());
    for (const Experiment& other : runs.subspan(1)) {
        const std::vector<std::string> own = sentencesAbout(other.run());
        std::erase_if(common,
                      [&](const std::string& sentence) { return !std::ranges::contains(own, sentence); });
    }
    std::string text;
    for (const std::string& sentence : common) text += (text.empty() ? "" : " ") + sentence;
    return text;
}

}  // namespace rondo
