#include "engine/studies/study.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <filesystem>
#include <map>

#include "engine/base/json/read_json.h"
#include "engine/base/mean_and_deviation.h"
#include "engine/base/text_file.h"
#include "engine/results/example_question.h"
#include "engine/stored/stored_settings.h"
#include "engine/studies/learning_curves.h"
#include "engine/studies/sweep.h"

namespace rondo {

namespace {

bool isReportOfRun(const boost::json::value& json) {
    return json.is_object() && json.get_object().contains("spec") && json.get_object().contains("status");
}

Study::Run studyRunOf(const boost::json::value& report) {
    return {{},
            readReport(boost::json::serialize(report)).value_or(Report{}),
            settingsOfReport(report.get_object()),
            report};
}

/// Reports that do not list their keys have them in each row of their table, before its first metric.
std::vector<std::string> keysOfSweep(const boost::json::value& report, const boost::json::object& row) {
    std::vector<std::string> keys = presetTexts(report, "keys");
    if (!keys.empty()) return keys;
    for (const auto& cell : row) {
        if (cell.key() == infoOf(Metric::Steps).column) break;
        keys.emplace_back(cell.key());
    }
    return keys;
}

void readOtherRuns(const boost::json::object& json, Study& study) {
    const boost::json::value* others = json.if_contains("other_runs");
    if (!others || !others->is_array()) return;
    for (const boost::json::value& other : others->get_array()) {
        const boost::json::value* report =
            other.is_object() ? other.get_object().if_contains("report") : nullptr;
        constexpr auto kNames = namesOf(RunPurpose{});
        const auto purpose = std::ranges::find(kNames, presetText(other, "purpose"));
        if (!report || !isReportOfRun(*report) || purpose == kNames.end()) continue;  // it is made again
        study.otherRuns.push_back(studyRunOf(*report));
        study.otherRuns.back().purpose = static_cast<RunPurpose>(purpose - kNames.begin());
    }
}

/// Call it after the runs have been read. False if the report is damaged.
bool readPlan(const boost::json::object& json, Study& study) {
    if (!json.contains("plan")) {
        std::vector<StudyPlan::ListedRun> listed;
        listed.reserve(study.runs.size());
        for (const Study::Run& run : study.runs) listed.push_back({run.values, run.settings});
        study.plan = StudyPlan::listing(study.keys, std::move(listed));
        return true;
    }
    std::optional<StudyPlan> plan = StudyPlan::in(json);
    const auto isInTable = [&](const std::string& key) { return std::ranges::contains(study.keys, key); };
    if (!plan || !std::ranges::all_of(plan->keys(), isInTable) ||
        (!plan->isFair && plan->keys() != study.keys))
        return false;
    study.plan = *std::move(plan);
    readOtherRuns(json, study);
    if (study.plan.isFair) {
        const boost::json::value* missing = json.if_contains("missing_runs");
        if (!missing || !missing->is_int64() || missing->get_int64() < 0) return false;
        study.missing = static_cast<std::size_t>(missing->get_int64());
        return true;
    }
    const std::size_t all = study.plan.values().size();
    for (std::size_t run = 0; run < all; ++run) study.missing += study.plan.shard.has(run) ? 1 : 0;
    const auto settled =
        static_cast<std::size_t>(std::ranges::count_if(study.runs, isSettled, &Study::Run::report));
    study.missing -= std::min(study.missing, settled);
    return true;
}

Study readSweep(const std::string& file, const boost::json::value& json) {
    const auto refuse = [&](const std::string& why) {
        return BadInput(Problem{file, "this sweep's report " + why});
    };
    const boost::json::array* reports = json.at("runs").if_array();
    const boost::json::array* table = json.at("table").if_array();
    if (!reports || !table || reports->size() != table->size())
        throw refuse("is damaged: its table does not have one row for each run");
    const boost::json::object& members = json.get_object();
    if (const boost::json::value* format = members.if_contains(kStudyFormatKey);
        format && *format != kStudyFormat)
        throw refuse("has a format that only a newer Rondo can read");
    if (reports->empty() && !members.contains("plan")) throw refuse("has no runs");
    if (reports->size() > kMostSweepRuns) throw refuse("has more than " + counted(kMostSweepRuns, "run"));
    Study study{.keys = presetTexts(json, "keys"),
                .answer = presetText(json, "answer"),
                .inputs = inputPrintsIn(json),
                .replaces = presetText(json, "replaces")};
    for (std::size_t i = 0; i < reports->size(); ++i) {
        const boost::json::object* row = (*table)[i].if_object();
        const std::string run = "run " + std::to_string(i + 1);
        if (!row || !isReportOfRun((*reports)[i]))
            throw refuse("is damaged: " + run + " has no report or no row");
        if (i == 0) study.keys = keysOfSweep(json, *row);
        if (study.keys.empty()) throw refuse("is damaged: its table names no swept setting");
        study.runs.push_back(studyRunOf((*reports)[i]));
        for (const std::string& key : study.keys) {
            if (!row->contains(key))
                throw refuse(std::string("is damaged: ").append(run).append(" has no value for ") + key);
            study.runs.back().values.push_back(sweptText(row->at(key)));
        }
    }
    if (!readPlan(members, study))
        throw refuse("is damaged: its plan cannot be read, or does not fit its runs");
    return study;
}

}  // namespace

SweepTable Study::table() const {
    std::vector<RunSpec> specs;
    specs.reserve(runs.size());
    for (const Run& run : runs) specs.push_back(run.report.spec);
    SweepTable table(keys, specs);
    for (const Run& run : runs)
        table.add({run.values, run.report.status, run.report.error, MetricValues::measuredIn(run.report)});
    return table;
}

bool Study::countsRounds() const {
    return std::ranges::all_of(runs, [](const Run& run) { return traitsOf(run.report.spec).hasClients(); });
}

std::vector<Study::BandPoint> Study::bandOf(std::span<const std::size_t> chosen, Metric metric) const {
    std::map<std::int64_t, std::vector<double>> byStep;
    for (const std::size_t run : chosen)
        for (const HistoryEntry& entry : runs[run].report.history)
            if (const auto value = valueIn(entry, metric); value && std::isfinite(*value))
                byStep[entry.step].push_back(*value);
    std::vector<BandPoint> band;
    for (const auto& [step, values] : byStep) {
        const auto [mean, deviation] = MeanAndDeviation::of(values);
        if (values.size() == chosen.size()) band.push_back({step, mean, deviation});
    }
    return band;
}

bool isSettled(const Report& report) {
    return report.status == RunState::Finished ||
           (report.status == RunState::Failed && report.parameters > 0);
}

bool looksLikeReport(const std::string& file) {
    constexpr std::size_t kHeadBytes = 1 << 20;
    // Looking into a pipe would take its bytes.
    if (std::error_code unknown; !std::filesystem::is_regular_file(file, unknown)) return false;
    const auto beginning = beginningOf(file, kHeadBytes);
    const std::string head = beginning ? textFrom(withoutCutCharacter(*beginning)) : std::string();
    const std::size_t first = head.find_first_not_of(" \n\t");
    if (first == std::string::npos || head[first] != '{') return false;
    // No settings have these keys, and a shared cluster's report has neither history nor weights.
    const auto hasKey = [&](const std::string& key) { return head.contains('"' + key + "\":"); };
    return hasKey("history") || hasKey(std::string(kStudyFormatKey)) ||
           (hasKey("spec") && hasKey("weights_sha256"));
}

std::optional<Study> readStudy(const std::string& file) {
    constexpr std::size_t kMaxBytes = std::size_t{1} << 30;
    if (!looksLikeReport(file)) return std::nullopt;
    const JsonText json = readJson(valueOrThrow(readTextFile(file, kMaxBytes, "a report")));
    if (!json)
        throw BadInput(
            Problem{file, "this report is damaged or incomplete at byte " + std::to_string(json.at)});
    if (isReportOfRun(json.value))
        return Study{.runs = {studyRunOf(json.value)}, .inputs = inputPrintsIn(json.value)};
    if (!json.value.get_object().contains("runs") || !json.value.get_object().contains("table"))
        throw BadInput(Problem{file, "this is neither the report of a run nor that of a sweep"});
    return readSweep(file, json.value);
}

}  // namespace rondo
