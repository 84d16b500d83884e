#include "engine/studies/study.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <filesystem>
#include <map>

#include "engine/base/json/read_json.h"
#include "engine/base/mean_and_deviation.h"
#include "engine/base/text_file.h"
#include "engine/base/version.h"
#include "engine/results/example_question.h"
#include "engine/settings/run_spec_json.h"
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
            settingsOfReport(report.get_object())};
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

std::string asSweptValue(const boost::json::value& value) {
    if (value.is_string()) return std::string(value.get_string());
    // Only prettyPrint() writes 0.1 as people do.
    std::string text;
    bool startsLine = false;
    for (const char c : prettyPrint(value)) {
        startsLine = c == '\n' || (startsLine && c == ' ');
        if (!startsLine) text += c;
    }
    return text;
}

Study readSweep(const std::string& file, const boost::json::value& json) {
    const auto refuse = [&](const std::string& why) {
        return BadInput(Problem{file, "this sweep's report " + why});
    };
    const boost::json::array* reports = json.at("runs").if_array();
    const boost::json::array* table = json.at("table").if_array();
    if (!reports || !table || reports->size() != table->size())
        throw refuse("is damaged: its table does not have one row for each run");
    if (reports->empty()) throw refuse("has no runs");
    if (reports->size() > kMostSweepRuns) throw refuse("has more than " + counted(kMostSweepRuns, "run"));
    Study study{.answer = presetText(json, "answer")};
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
            study.runs.back().values.push_back(asSweptValue(row->at(key)));
        }
    }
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

std::vector<Study::BandPoint> Study::bandOf(const SweepGroup& group, Metric metric) const {
    std::map<std::int64_t, std::vector<double>> byStep;
    for (const std::size_t run : group.finished)
        for (const HistoryEntry& entry : runs[run].report.history)
            if (const auto value = valueIn(entry, metric); value && std::isfinite(*value))
                byStep[entry.step].push_back(*value);
    std::vector<BandPoint> band;
    for (const auto& [step, values] : byStep) {
        const auto [mean, deviation] = MeanAndDeviation::of(values);
        if (values.size() == group.finished.size()) band.push_back({step, mean, deviation});
    }
    return band;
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
    return hasKey("history") || (hasKey("spec") && hasKey("weights_sha256"));
}

std::optional<Study> readStudy(const std::string& file) {
    constexpr std::size_t kMaxBytes = std::size_t{1} << 30;
    if (!looksLikeReport(file)) return std::nullopt;
    const JsonText json = readJson(valueOrThrow(readTextFile(file, kMaxBytes, "a report")));
    if (!json)
        throw BadInput(
            Problem{file, "this report is damaged or incomplete at byte " + std::to_string(json.at)});
    if (isReportOfRun(json.value)) return Study{.runs = {studyRunOf(json.value)}};
    if (!json.value.get_object().contains("runs") || !json.value.get_object().contains("table"))
        throw BadInput(Problem{file, "this is neither the report of a run nor that of a sweep"});
    return readSweep(file, json.value);
}

boost::json::object sweepReportOf(const SweepTable& table, boost::json::array reports) {
    boost::json::object json;
    json["runs"] = std::move(reports);
    json["table"] = table.json();
    json["groups"] = table.groupsJson();
    json["keys"] = boost::json::array(table.keys().begin(), table.keys().end());
    json[kVersionKey] = programVersion();
    return json;
}

Study joinedStudies(std::span<const std::string> files, std::span<const Study> studies) {
    Study all{.keys = {"file"}};
    for (const Study& study : studies)
        for (const std::string& key : study.keys)
            if (!std::ranges::contains(all.keys, key)) all.keys.push_back(key);
    for (std::size_t i = 0; i < studies.size(); ++i)
        for (const Study::Run& run : studies[i].runs) {
            std::vector<std::string> values(all.keys.size(), "-");
            values.front() = files[i];
            for (std::size_t key = 0; key < run.values.size(); ++key)
                values[static_cast<std::size_t>(std::ranges::find(all.keys, studies[i].keys[key]) -
                                                all.keys.begin())] = run.values[key];
            all.runs.push_back({std::move(values), run.report});
        }
    return all;
}

}  // namespace rondo
