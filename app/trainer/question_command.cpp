// rondo-cli run EXAMPLE --answer
#include <algorithm>

#include "app/command_line/program.h"
#include "app/trainer/commands.h"
#include "app/trainer/terminal_runs.h"
#include "engine/base/plain_number.h"
#include "engine/base/text_columns.h"
#include "engine/data/sources/data_files.h"
#include "engine/lessons/conclusions.h"
#include "engine/model/learning_rates.h"
#include "engine/results/demo_file.h"
#include "engine/settings/run_spec_json.h"
#include "engine/studies/answer.h"
#include "engine/studies/fair_check.h"
#include "engine/studies/learning_curves.h"

namespace rondo::cli {

namespace {

/// Runs the alternatives of a question.
class QuestionRuns {
  public:
    QuestionRuns(const ExampleQuestion& question, const std::vector<RunSpec>& alternatives,
                 const RunOptions& options)
        : question_(question), alternatives_(alternatives), options_(options), runs_(options.output.quiet) {
        runs_.warnOfUnusedSettings(alternatives, {&question.controls.front().path, 1});
    }

    /// One outcome for each alternative, with its repeats; fewer after Ctrl-C.
    std::vector<RunOutcome> withSeeds() {
        const int seeds = options_.seeds.value_or(1);
        std::vector<RunOrder> orders;
        for (const RunSpec& spec : alternatives_)
            for (int repeat = 0; repeat < seeds; ++repeat)
                orders.push_back({repeatOf(spec, repeat), purposeFor(question_.measure)});
        const std::vector<RunOutcome> all = make(orders);
        std::vector<RunOutcome> outcomes;
        for (auto first = all.begin(); all.end() - first >= seeds; first += seeds)
            outcomes.emplace_back(*first).repeats.assign(first + 1, first + seeds);
        return outcomes;
    }

    /// The same at the best learning rates; none after Ctrl-C.
    std::vector<RunOutcome> fairly() {
        for (KnownRuns known;;) {
            FairCheck check = checkFairly(alternatives_, {question_.measure, options_.seeds}, known);
            if (check.missing.empty()) return std::move(check.outcomes);
            const std::vector<RunOutcome> outcomes = make(check.missing);
            if (outcomes.size() < check.missing.size()) return {};
            for (std::size_t i = 0; i < outcomes.size(); ++i)
                known.add(check.missing[i].purpose, outcomes[i]);
        }
    }

  private:
    /// Fewer than `orders` after Ctrl-C.
    std::vector<RunOutcome> make(const std::vector<RunOrder>& orders) {
        const ExampleControl& control = question_.controls.front();
        const auto nameOf = [&](std::size_t run) {
            const RunSpec& spec = orders[run].spec;
            std::string name = withoutCommands(control.label + ": " + control.nameOf(control.valueIn(spec)));
            if (options_.fair) name += ", learning rate " + plainNumber(configuredRate(spec));
            return options_.fair || options_.seeds > 1 ? name + ", seed " + std::to_string(spec.seed) : name;
        };
        std::vector<RunOutcome> outcomes;
        runs_.make(orders, nameOf, [&](std::size_t run, const OrderResult& result) {
            if (result.isRefused && orders[run].purpose == RunPurpose::Inversion)
                throw BadInput(Problem{"", result.report.error});
            if (result.report.status != RunState::Stopped && run == outcomes.size())
                outcomes.push_back(result.outcome());
        });
        return outcomes;
    }

    const ExampleQuestion& question_;
    const std::vector<RunSpec>& alternatives_;
    const RunOptions& options_;
    TerminalRuns runs_;
};

bool haveOwnRates(const ExampleControl& control, const std::vector<NamedOutcome>& runs) {
    return !control.learningRates.empty() || (!runs.empty() && runs.front().outcome.tunedFrom);
}

/// "88%", or with repeats, "88% (85–89%)".
std::string answerCell(const RunOutcome& outcome, Metric metric) {
    const auto value = outcome[metric];
    const auto range = outcome.rangeOf(metric);
    const std::string text = value ? measureText(metric, *value) : "–";
    return range && measureText(metric, *range) != text ? text + " (" + measureText(metric, *range) + ')'
                                                        : text;
}

boost::json::value inSiUnits(Metric metric, std::optional<double> value) {
    if (value && infoOf(metric).unit == MetricUnit::Milliseconds) *value /= 1000;
    return metricJson(metric, value);
}

boost::json::array rangesJson(const RunOutcome& outcome, const std::vector<Metric>& measure) {
    boost::json::array ranges;
    for (const Metric metric : measure) {
        const auto range = outcome.rangeOf(metric);
        ranges.push_back(
            range ? boost::json::array{inSiUnits(metric, range->min), inSiUnits(metric, range->max)}
                  : boost::json::array(2));
    }
    return ranges;
}

std::string answerTable(const ExampleQuestion& question, const std::vector<NamedOutcome>& runs) {
    const ExampleControl& control = question.controls.front();
    std::vector<std::vector<std::string>> lines{{control.label}};
    for (const Metric metric : question.measure) lines[0].push_back(measureTitle(metric, question.baseline));
    if (haveOwnRates(control, runs)) lines[0].emplace_back("Learning rate");
    lines[0].emplace_back();
    for (const NamedOutcome& run : runs) {
        lines.push_back({control.nameOf(control.values[lines.size() - 1])});
        for (const Metric metric : question.measure) lines.back().push_back(answerCell(run.outcome, metric));
        if (haveOwnRates(control, runs))
            lines.back().push_back(plainNumber(configuredRate(run.outcome.spec)));
        lines.back().push_back(labelOf(run.outcome.flawFor(question.measure)));
    }
    return inColumns(lines, 1);
}

boost::json::object answerJson(const ExampleQuestion& question, const std::vector<NamedOutcome>& runs,
                               const std::string& answer, bool withRanges) {
    const ExampleControl& control = question.controls.front();
    boost::json::array measure, alternatives;
    for (const Metric metric : question.measure) measure.emplace_back(infoOf(metric).key);
    for (const NamedOutcome& run : runs) {
        boost::json::array values;
        for (const Metric metric : question.measure) values.push_back(inSiUnits(metric, run.outcome[metric]));
        const boost::json::value& setting = control.values[alternatives.size()];
        alternatives.push_back(boost::json::object{{"label", control.nameOf(setting)},
                                                   {"values", std::move(values)},
                                                   {"note", labelOf(run.outcome.flawFor(question.measure))}});
        if (haveOwnRates(control, runs))
            alternatives.back().get_object()["learning_rate"] = configuredRate(run.outcome.spec);
        if (withRanges)
            alternatives.back().get_object()["ranges"] = rangesJson(run.outcome, question.measure);
    }
    return {{"question", question.text},
            {"measure", std::move(measure)},
            {"alternatives", std::move(alternatives)},
            {"answer", answer}};
}

}  // namespace

int questionCommand(const RunOptions& options) {
    ExampleQuestion question = valueOrThrow(loadQuestion(settingsFile(options.settings.file)));
    const ExampleControl& control = question.controls.front();
    const RunSpec settings = load(options.settings);
    std::vector<RunSpec> specs;
    for (const boost::json::value& value : control.values) {
        specs.push_back(valueOrThrow(question.with(settings, control, value)));
        requireFiles(specs.back().data);
    }

    const std::vector<RunOutcome> outcomes = options.fair
                                                 ? QuestionRuns(question, specs, options).fairly()
                                                 : QuestionRuns(question, specs, options).withSeeds();
    if (!outcomes.empty() && outcomes.front().judgedScore() == Metric::Auc && !question.measures(Metric::Auc))
        std::ranges::replace(question.measure, Metric::TestAccuracy, Metric::Auc);
    std::vector<NamedOutcome> runs;
    for (const RunOutcome& outcome : outcomes)
        runs.push_back({control.phraseOf(control.values[runs.size()]), outcome});
    std::vector<std::string> wordings = Conclusions::of(question).wordings(runs);
    const bool isConclusion = !wordings.empty();
    if (std::string idle = idleControlAnswer(question, runs); !idle.empty()) wordings = {std::move(idle)};
    if (wordings.empty()) wordings = answerWordings(question.measure, runs);
    const std::string answer =
        outcomes.size() < specs.size() ? "There is no answer, because not all alternatives have run."
        : wordings.empty() ? "There is no answer, because these settings do not have the example's measure."
                           : wordings.front();
    boost::json::object result = answerJson(question, runs, answer, options.seeds || options.fair);
    result["is_conclusion"] = isConclusion;
    const std::string tradeOff = curveMetricFor(question.measure, runs) ? tradeOffSentence(runs) : "";
    if (!tradeOff.empty()) result["trade_off"] = tradeOff;
    std::string said = tradeOff.empty() ? answer : answer + '\n' + tradeOff;
    const std::string evidence = evidenceSentence(question.measure, runs);
    if (!evidence.empty()) result["evidence"] = evidence;
    // The table has the tuned rates.
    if (!evidence.empty() && !options.fair) said += '\n' + evidence + " Add --fair to check it.";
    const std::string json = prettyPrint(result) + '\n';
    const bool written = options.output.report.empty() || writeFile(options.output.report, json);
    print(options.output.json
              ? json
              : withoutCommands(question.text + "\n\n" + answerTable(question, runs) + '\n' + said + '\n',
                                '\n'));
    // An alternative that fails can be the answer.
    const bool anyRan = std::ranges::any_of(
        runs, [](const NamedOutcome& run) { return run.outcome.ending.state != RunState::Failed; });
    return anyRan && written ? kDone : kRunFailed;
}

}  // namespace rondo::cli
