#include "engine/lessons/conclusions.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <set>
#include <utility>

#include "engine/algorithms/unused_settings.h"
#include "engine/base/resources.h"
#include "engine/lessons/figure.h"
#include "engine/lessons/quoted_text.h"
#include "engine/model/learning_rates.h"
#include "engine/results/suspects/learning_change.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

/// The numbers of each alternative that has run, for each of its seeds.
using SeededNumbers = std::map<std::string, std::vector<boost::json::object>>;
using QuotedName = std::pair<std::string, std::string>;  // a run and a key

std::string letterOf(std::size_t alternative) {
    return {static_cast<char>('a' + alternative)};
}

std::string flawKey(RunOutcome::Flaw flaw) {
    return boost::replace_all_copy(labelOf(flaw), " ", "_");
}

std::vector<Metric> quotableMetrics(const RunOutcome& run, std::span<const Metric> measure) {
    std::vector<Metric> metrics(measure.begin(), measure.end());
    for (std::size_t i = 0; i < kMetrics; ++i)
        if (run.metrics[static_cast<Metric>(i)]) metrics.push_back(static_cast<Metric>(i));
    return metrics;
}

/// A number or switch has the last word of its path. Each alternative of a choice has a flag.
boost::json::object numbersOfOtherControls(const RunSpec& spec, const ExampleQuestion& question) {
    boost::json::object numbers;
    for (const ExampleControl& control : std::span(question.controls).subspan(1)) {
        const boost::json::value value = control.valueIn(spec);
        const std::string name = control.path.substr(control.path.rfind('.') + 1);
        if (value.is_number()) numbers[name] = value;
        if (value.is_bool()) numbers[name] = value.get_bool() ? 1 : 0;
        for (const boost::json::value& choice : control.values)
            if (!value.is_null() && choice.is_string())
                numbers[choice.get_string()] = choice == value ? 1 : 0;
    }
    return numbers;
}

std::vector<boost::json::object> numbersBySeed(const RunOutcome& run, const ExampleQuestion& question) {
    using enum RunOutcome::Flaw;
    const std::vector<Metric>& measure = question.measure;
    std::vector<boost::json::object> all;
    for (const RunOutcome* seeded : run.seeds()) {
        boost::json::object& numbers = all.emplace_back(numbersOfOtherControls(run.spec, question));
        numbers["workers"] = run.spec.workers;
        numbers["learning_rate"] = configuredRate(run.spec);
        if (run.spec.stop.accuracy) numbers["target"] = *run.spec.stop.accuracy;
        for (const Metric metric : quotableMetrics(*seeded, measure))
            if (const auto value = (*seeded)[metric]) numbers[infoOf(metric).column] = *value;
        for (const RunOutcome::Flaw flaw : {Deadlocked, DoesNotFit})
            numbers[flawKey(flaw)] = seeded->flawFor(measure) == flaw ? 1 : 0;
    }
    return all;
}

std::set<QuotedName> namesInClaims(std::span<const Claim> claims) {
    std::set<QuotedName> all;
    for (const Claim& claim : claims)
        for (const std::string& term : claim.terms)
            if (const auto names = namesIn(term))
                for (const FigureName& name : *names) all.emplace(name.run, name.path);
    return all;
}

/// Tries every combination of the lowest and highest values. False while one of its runs is missing.
bool claimFails(const Claim& claim, const SeededNumbers& runs) {
    const std::set<QuotedName> names = namesInClaims({&claim, 1});
    if (!std::ranges::all_of(names, [&](const QuotedName& name) { return runs.contains(name.first); }))
        return false;
    std::vector<std::map<std::string, boost::json::object>> combinations(1);
    for (const auto& [run, key] : names) {
        std::set<double> values;
        for (const boost::json::object& numbers : runs.at(run)) {
            if (!numbers.contains(key)) return true;
            values.insert(numbers.at(key).to_number<double>());
        }
        for (auto& combination : std::exchange(combinations, {}))
            for (const double end : std::set{*values.begin(), *values.rbegin()}) {
                combination[run][key] = end;
                combinations.push_back(combination);
            }
    }
    return std::ranges::any_of(combinations, [&](const auto& combination) {
        RunReports reports;
        for (const auto& [run, numbers] : combination) reports.set(run, numbers);
        return !whyNot(claim, reports).empty();
    });
}

bool anyClaimFails(std::span<const Claim> claims, const SeededNumbers& runs) {
    return std::ranges::any_of(claims, [&](const Claim& claim) { return claimFails(claim, runs); });
}

/// Empty if a number is missing. A metric that is quoted by itself reads as it does on its bar.
std::string withNumbers(std::string text, std::span<const Metric> measure, std::span<const NamedOutcome> runs,
                        const SeededNumbers& numbers) {
    RunReports reports;
    for (std::size_t i = 0; i < runs.size(); ++i) {
        reports.set(letterOf(i), numbers.at(letterOf(i)).front());
        for (const Metric metric : quotableMetrics(runs[i].outcome, measure))
            if (const auto value = runs[i].outcome[metric])
                boost::replace_all(text, "{{@" + letterOf(i) + '.' + infoOf(metric).column + "}}",
                                   measureText(metric, *value));
    }
    return canQuote(text, reports) ? quotedText(text, reports) : std::string();
}

/// The settings before a fair check tuned their rate.
RunSpec untunedSettingsOf(const RunOutcome& run) {
    constexpr int kAllDigits = 17;
    return run.tunedFrom ? withRate(run.spec, *run.tunedFrom, kAllDigits) : run.spec;
}

/// True for a text about what happens at one given rate, which a fair check has replaced.
bool assumesOneRate(const std::string& text, const RunOutcome& run) {
    return run.tunedFrom && text.find("learning rate") != std::string::npos;
}

bool asksTheSame(const ExampleQuestion& a, const ExampleQuestion& b) {
    if (a.text != b.text || a.measure != b.measure || a.controls.empty() || b.controls.empty()) return false;
    const ExampleControl &ours = a.controls.front(), &theirs = b.controls.front();
    return ours.path == theirs.path &&
           std::ranges::equal(ours.values, theirs.values, [&](const auto& one, const auto& other) {
               return ours.indexOf(one) == ours.indexOf(other);
           });
}

}  // namespace

bool Conclusions::Conclusion::ignoresFailureOf(const RunOutcome& run, std::size_t index,
                                               std::vector<Metric> measure) const {
    if (std::ranges::count(failing, letterOf(index)) > 0) return false;
    if (text.find("accuracy") != std::string::npos) measure.push_back(Metric::TestAccuracy);
    return std::ranges::any_of(run.seeds(), [&](const RunOutcome* seeded) {
        const RunOutcome::Flaw flaw = seeded->flawFor(measure);
        return flaw == RunOutcome::Flaw::Diverged || flaw == RunOutcome::Flaw::LearntNothing;
    });
}

Conclusions::Conclusions(const boost::json::value& entry, RunSpec settings)
    : question_(ExampleQuestion::of(entry)), why_(presetText(entry, "why")) {
    question_.baseline = std::move(settings);
    for (const boost::json::value& written : presetList(entry, "conclusions")) {
        Conclusion conclusion{presetText(written, "text"), presetTexts(written, "failing")};
        const std::vector<std::string> claims = presetTexts(written, "claims");
        for (const std::string& text : claims)
            if (const auto claim = parseClaim(text)) conclusion.claims.push_back(*claim);
        if (conclusion.claims.size() == claims.size()) conclusions_.push_back(std::move(conclusion));
    }
}

const Conclusions& Conclusions::of(const ExampleQuestion& question) {
    static const Conclusions none;
    static const std::vector<Conclusions> builtIn = [] {
        const std::string folder = resourcesFolder() + "/runs/";
        const auto list = loadJson(folder + "presets.json");
        std::vector<Conclusions> all;
        if (!list || !list->is_array()) return all;
        for (const boost::json::value& entry : list->get_array())
            if (auto settings = loadRunSpec(folder + presetText(entry, "file")))
                all.emplace_back(entry, std::move(*settings));
        return all;
    }();
    const auto found = std::ranges::find_if(
        builtIn, [&](const Conclusions& one) { return asksTheSame(one.question_, question); });
    return found == builtIn.end() ? none : *found;
}

std::vector<std::string> Conclusions::wordings(std::span<const NamedOutcome> runs) const {
    if (conclusions_.empty() || runs.size() != question_.controls.front().values.size()) return {};
    if (!question_.covers(untunedSettingsOf(runs.front().outcome))) return {};
    const std::vector<Metric>& measure = question_.measure;
    SeededNumbers numbers;
    for (std::size_t i = 0; i < runs.size(); ++i)
        numbers[letterOf(i)] = numbersBySeed(runs[i].outcome, question_);
    for (const Conclusion& conclusion : conclusions_) {
        const std::string text = withNumbers(conclusion.text, measure, runs, numbers);
        bool holds = !text.empty() && !assumesOneRate(text, runs.front().outcome) &&
                     !anyClaimFails(conclusion.claims, numbers);
        std::vector<NamedOutcome> unexplained(runs.begin(), runs.end());
        for (std::size_t i = 0; holds && i < runs.size(); ++i) {
            const RunOutcome& run = runs[i].outcome;
            holds = !conclusion.ignoresFailureOf(run, i, measure);
            if (std::ranges::count(conclusion.failing, letterOf(i)) > 0 ||
                namesInClaims(conclusion.claims).contains({letterOf(i), flawKey(run.flawFor(measure))}))
                unexplained[i].outcome = {};
        }
        if (!holds) continue;
        const std::string flaws = flawSentences(measure, unexplained);
        const std::size_t seeds = seedsOfAll(runs);
        if (seeds < 2) return {text + flaws, text};
        const std::string checked =
            text + flaws + " The conclusion holds for " + std::to_string(seeds) + " seeds" +
            (runs.front().outcome.tunedFrom ? ", with each alternative at its best learning rate." : ".");
        return {checked + overlapSentence(measure, runs), checked, text + flaws, text};
    }
    return {};
}

bool Conclusions::refute(std::string_view why, std::span<const std::optional<RunOutcome>> runs) const {
    if (conclusions_.empty() || why != why_) return false;
    const auto first = std::ranges::find_if(runs, [](const auto& run) { return run.has_value(); });
    if (first != runs.end() && !question_.covers(untunedSettingsOf(**first))) return true;
    SeededNumbers numbers;
    for (std::size_t i = 0; i < runs.size(); ++i)
        if (const auto& run = runs[i]) numbers[letterOf(i)] = numbersBySeed(*run, question_);
    return std::ranges::all_of(conclusions_, [&](const Conclusion& one) {
        for (std::size_t i = 0; i < runs.size(); ++i)
            if (const auto& run = runs[i]; run && one.ignoresFailureOf(*run, i, question_.measure))
                return true;
        return anyClaimFails(one.claims, numbers);
    });
}

std::string idleControlAnswer(const ExampleQuestion& question, std::span<const NamedOutcome> runs) {
    if (question.controls.empty()) return {};
    const ExampleControl& control = question.controls.front();
    std::string reason;
    for (const NamedOutcome& run : runs) {
        const auto reasons = reasonsForNoEffect(run.outcome.spec, {control.path});
        if (reasons.empty()) return {};
        reason = reasons.begin()->second;
    }
    if (reason.empty()) return {};
    reason.front() = 'n';  // "No effect with …"
    return "These runs cannot answer the question, because " + control.path + " has " + reason;
}

}  // namespace rondo
