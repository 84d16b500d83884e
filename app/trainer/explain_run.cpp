#include "app/trainer/explain_run.h"

#include <cstdio>
#include <utility>

#include "app/trainer/terminal_runs.h"
#include "engine/base/quantity.h"
#include "engine/base/result.h"
#include "engine/base/terminal.h"
#include "engine/base/text_columns.h"
#include "engine/explanation/ablation.h"

namespace rondo::cli {

namespace {

/// False after Ctrl-C.
bool trainVariants(Ablation& ablation, const std::vector<Trial>& trials, TerminalRuns& runs) {
    std::vector<RunOrder> orders;
    orders.reserve(trials.size());
    for (const Trial& trial : trials) orders.push_back({trial.spec, trial.purpose});
    return runs.make(
        orders,
        [&](std::size_t run) {
            return trials[run].label + ", seed " + std::to_string(trials[run].spec.seed);
        },
        [&](std::size_t run, const OrderResult& result) {
            if (result.report.status != RunState::Stopped)
                ablation.add(trials[run].purpose, result.outcome());
        });
}

std::optional<Explanation> explainByAblation(const Report& report, bool quiet) {
    Ablation ablation(report);
    Ablation::Progress progress = ablation.progress();
    if (!quiet) {
        const double seconds = report.wallSeconds * static_cast<double>(progress.runsLeft);
        std::fprintf(stderr, "Explaining the %s takes about %zu simulated runs, and about %s.\n",
                     scoreNoun(judgedScoreOf(report)).c_str(), progress.runsLeft,
                     quantityText(seconds, Quantity::Time).c_str());
    }
    std::string told;
    TerminalRuns runs(quiet);
    for (bool goesOn = true; goesOn && !progress.next.empty(); progress = ablation.progress()) {
        const std::string news = progress.explanation && !quiet ? progress.explanation->headline() : "";
        if (news != std::exchange(told, news)) std::fprintf(stderr, "%s\n", withoutCommands(news).c_str());
        goesOn = trainVariants(ablation, progress.next, runs);
    }
    return progress.explanation;
}

}  // namespace

std::optional<Explanation> explainRun(const Report& report, bool quiet) {
    std::string why = report.status == RunState::Stopped ? "The run was stopped." : whyNotExplainable(report);
    try {
        if (auto explanation = why.empty() ? explainByAblation(report, quiet) : std::nullopt)
            return explanation;
    } catch (const BadInput& bad) {
        why = std::string("The run cannot be simulated: ") + bad.what();
    }
    if (why.empty()) why = "It was stopped before one worker had been trained for comparison.";
    std::fprintf(stderr, "rondo-cli: --explain: %s\n", withoutCommands(why).c_str());
    return std::nullopt;
}

std::string explanationText(const Explanation& explanation) {
    std::vector<std::vector<std::string>> lines = explanation.table();
    lines.front().emplace_back("To use it");
    for (std::size_t line = 1; const Explanation::Variant& variant : explanation.variants) {
        std::string options;
        for (const std::string& assignment :
             variant.remedy ? variant.remedy->set : std::vector<std::string>())
            options += (options.empty() ? "--set " : " --set ") + assignment;
        lines[line++].push_back(options);
    }
    const std::string details = explanation.details();
    return '\n' + explanation.headline() + '\n' + (details.empty() ? "" : details + '\n') + '\n' +
           inColumns(lines, 1);
}

}  // namespace rondo::cli
