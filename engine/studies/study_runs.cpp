#include "engine/studies/study_runs.h"

#include <boost/json/serialize.hpp>
#include <unordered_set>

#include "engine/base/version.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

/// A stored run names the device that `auto` chose, so that is compared separately.
std::string keyOfStudyRun(RunSpec spec, RunPurpose purpose) {
    spec.device = ComputeDevice::Auto;
    return std::string(nameOf(purpose)) + boost::json::serialize(toStandardJson(spec));
}

/// As an item of a list in the report's object.
std::string asListedText(const boost::json::value& json) {
    std::string text;
    for (const char c : prettyPrint(json)) {
        text += c;
        if (c == '\n') text += "    ";
    }
    return text;
}

}  // namespace

const StudyRuns::Entry& StudyRuns::add(RunPurpose purpose, Report report, const boost::json::value& json) {
    const MetricValues metrics = MetricValues::measuredIn(report);
    const Entry& entry = entries_.emplace_back(purpose, std::move(report), metrics, asListedText(json));
    bySettings_.emplace(keyOfStudyRun(entry.report.spec, purpose), &entry);
    return entry;
}

void StudyRuns::addFrom(const Study& study) {
    for (const auto* runs : {&study.runs, &study.otherRuns})
        for (const Study::Run& run : *runs)
            if (isSettled(run.report) && !find({run.report.spec, run.purpose}))
                add(run.purpose, run.report, run.stored);
}

const StudyRuns::Entry* StudyRuns::find(const RunOrder& order) const {
    const auto [first, last] = bySettings_.equal_range(keyOfStudyRun(order.spec, order.purpose));
    for (const auto& [key, entry] : std::ranges::subrange(first, last)) {
        const ComputeDevice wanted = order.spec.device, had = entry->report.spec.device;
        if (wanted == had || wanted == ComputeDevice::Auto || had == ComputeDevice::Auto) return entry;
    }
    return nullptr;
}

SweepRow sweepRowOf(const StudyRow& row) {
    return {row.values, row.entry->report.status, row.entry->report.error, row.entry->metrics};
}

SweepTable filledTable(SweepTable table, std::span<const StudyRow> rows) {
    for (const StudyRow& row : rows)
        if (row.entry) table.add(sweepRowOf(row));
    return table;
}

std::string studyReportText(const Study& head, const SweepTable& table, std::span<const StudyRow> rows,
                            const StudyRuns& runs) {
    boost::json::object json{
        {kStudyFormatKey, kStudyFormat}, {kVersionKey, programVersion()}, {"missing_runs", head.missing}};
    json["keys"] = boost::json::array(table.keys().begin(), table.keys().end());
    if (!head.answer.empty()) json["answer"] = head.answer;
    if (!head.replaces.empty()) json["replaces"] = head.replaces;
    json["plan"] = head.plan.json();
    json["inputs"] = toJson(head.inputs);
    json["table"] = table.json();
    json["groups"] = table.groupsJson();
    std::string text = prettyPrint(json);
    text.resize(text.rfind('\n'));  // the object stays open
    const auto beginItem = [&text]() -> std::string& {
        return text += text.ends_with('[') ? "\n    " : ",\n    ";
    };
    text += ",\n  \"runs\": [";
    std::unordered_set<const StudyRuns::Entry*> listed;
    for (const StudyRow& row : rows) {
        if (row.entry) beginItem() += row.entry->text;
        listed.insert(row.entry);
    }
    if (head.plan.isFair) text += "\n  ],\n  \"other_runs\": [";
    for (const StudyRuns::Entry& entry : runs.all())
        if (head.plan.isFair && !listed.contains(&entry))
            beginItem()
                .append(R"({"purpose": ")")
                .append(nameOf(entry.purpose))
                .append(R"(", "report": )")
                .append(entry.text) += '}';
    return text += "\n  ]\n}\n";
}

}  // namespace rondo
