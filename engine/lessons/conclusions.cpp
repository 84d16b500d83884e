#include "engine/lessons/conclusions.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <set>
#include <utility>

#include "engine/base/resources.h"
#include "engine/lessons/quoted_text.h"
#include "engine/model/learning_rates.h"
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

std::vector<boost::json::object> numbersBySeed(const RunOutcome& run, std::span<const Metric> measure) {
    using enum RunOutcome::Flaw;
    std::vector<boost::json::object> all;
    for (const RunOutcome* seeded : run.seeds()) {
        boost::json::object& numbers = all.emplace_back();
        numbers["workers"] = run.spec.workers;
        numbers["learning_rate"] = configuredRate(run.spec);
        if (run.spec.stop.accuracy) numbers["target"] = *run.spec.stop.accuracy;
        for (const Metric metric : measure)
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
std::string withNumbers(std::string text, std::span<const Metric> measure,
                        std::span<const NamedOutcome> runs) {
    RunReports reports;
    for (std::size_t i = 0; i < runs.size(); ++i) {
        reports.set(letterOf(i), numbersBySeed(runs[i].outcome, measure).front());
        for (const Metric metric : measure)
            if (const auto value = runs[i].outcome[metric])
                boost::replace_all(text, "{{@" + letterOf(i) + '.' + infoOf(metric).column + "}}",
                                   measureText(metric, *value));
    }
    return canQuote(text, reports) ? quotedText(text, reports) : std::string();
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

Conclusions::Conclusions(const boost::json::value& entry)
    : question_(ExampleQuestion::of(entry)), why_(presetText(entry, "why")) {
    for (const boost::json::value& written : presetList(entry, "conclusions")) {
        Conclusion conclusion{presetText(written, "text")};
        const std::vector<std::string> claims = presetTexts(written, "claims");
        for (const std::string& text : claims)
            if (const auto claim = parseClaim(text)) conclusion.claims.push_back(*claim);
        if (conclusion.claims.size() == claims.size()) conclusions_.push_back(std::move(conclusion));
    }
}

const Conclusions& Conclusions::of(const ExampleQuestion& question) {
    static const Conclusions none;
    static const std::vector<Conclusions> builtIn = [] {
        const auto list = loadJson(resourcesFolder() + "/runs/presets.json");
        if (!list || !list->is_array()) return std::vector<Conclusions>();
        return std::vector<Conclusions>(list->get_array().begin(), list->get_array().end());
    }();
    const auto found = std::ranges::find_if(
        builtIn, [&](const Conclusions& one) { return asksTheSame(one.question_, question); });
    return found == builtIn.end() ? none : *found;
}

std::vector<std::string> Conclusions::wordings(std::span<const NamedOutcome> runs) const {
    if (conclusions_.empty() || runs.size() != question_.controls.front().values.size()) return {};
    const std::vector<Metric>& measure = question_.measure;
    SeededNumbers numbers;
    for (std::size_t i = 0; i < runs.size(); ++i)
        numbers[letterOf(i)] = numbersBySeed(runs[i].outcome, measure);
    for (const auto& [pattern, claims] : conclusions_) {
        const std::string text = withNumbers(pattern, measure, runs);
        if (text.empty() || anyClaimFails(claims, numbers)) continue;
        std::vector<NamedOutcome> unexplained(runs.begin(), runs.end());
        for (std::size_t i = 0; i < runs.size(); ++i)
            if (namesInClaims(claims).contains({letterOf(i), flawKey(runs[i].outcome.flawFor(measure))}))
                unexplained[i].outcome = {};
        const std::string flaws = flawSentences(measure, unexplained);
        const std::size_t seeds = seedsOfAll(runs);
        if (seeds < 2) return {text + flaws, text};
        const std::string checked =
            text + flaws + " The conclusion holds for " + std::to_string(seeds) + " seeds.";
        return {checked + overlapSentence(measure, runs), checked, text + flaws, text};
    }
    return {};
}

bool Conclusions::refute(std::string_view why, std::span<const std::optional<RunOutcome>> runs) const {
    if (conclusions_.empty() || why != why_) return false;
    SeededNumbers numbers;
    for (std::size_t i = 0; i < runs.size(); ++i)
        if (const auto& run = runs[i]) numbers[letterOf(i)] = numbersBySeed(*run, question_.measure);
    return std::ranges::all_of(conclusions_,
                               [&](const Conclusion& one) { return anyClaimFails(one.claims, numbers); });
}

}  // namespace rondo
