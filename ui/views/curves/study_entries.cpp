#include "ui/views/curves/study_entries.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "engine/studies/sweep.h"
#include "ui/kit/run_style.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// The form's word for each value of one key, if those tell the values apart. Otherwise "key=value".
std::map<std::string, std::string> namesOfValues(const Study& study, const std::string& keyName,
                                                 const std::vector<SweepGroup>& groups, std::size_t key) {
    std::map<std::string, std::string> names;
    std::vector<std::string> values;
    std::vector<RunSpec> specs;  // of the groups that differ from the first in this key alone
    for (const SweepGroup& group : groups) {
        names[group.values[key]] = nameOfSweptRun({&keyName, 1}, {&group.values[key], 1});
        std::vector<std::string> others = group.values;
        others[key] = groups.front().values[key];
        if (others != groups.front().values) continue;
        values.push_back(group.values[key]);
        RunSpec& spec = specs.emplace_back(study.runs[group.rows.front()].report.spec);
        spec.seed = specs.front().seed;
        spec.name = RunSpec().name;
    }
    const std::vector<std::string> words = namesOfRuns(specs);
    const std::set<std::string> different(words.begin(), words.end());
    if (names.size() > 1 && different.size() == names.size() && !different.contains({}))
        for (const auto& [value, word] : std::views::zip(values, words)) names[value] = word;
    return names;
}

std::vector<std::string> namesOfGroups(const Study& study, const SweepTable& table,
                                       const std::vector<SweepGroup>& groups) {
    const std::vector<std::string> keys = table.keysButSeed();
    if (keys.empty()) return {study.runs.front().report.spec.name};
    std::vector<std::string> names(groups.size());
    for (std::size_t key = 0; key < keys.size(); ++key) {
        const auto words = namesOfValues(study, keys[key], groups, key);
        for (auto&& [name, group] : std::views::zip(names, groups))
            name += (key > 0 ? " · " : "") + words.at(group.values[key]);
    }
    return names;
}

/// The first slot with this colour and dash pattern.
int slotWithStyle(std::size_t colour, std::size_t dashes) {
    int slot = 1 + static_cast<int>(dashes % RunStyle::kLines);
    while (RunStyle::colourOf(slot) != 1 + static_cast<int>(colour % RunStyle::kColours))
        slot += RunStyle::kLines;
    return slot;
}

template <class Value>
std::size_t placeOfValue(std::vector<Value>& values, const Value& value) {
    if (!std::ranges::contains(values, value)) values.push_back(value);
    return static_cast<std::size_t>(std::ranges::find(values, value) - values.begin());
}

}  // namespace

std::vector<KeptRuns::Entry> entriesOfStudy(const Study& study, qint64 written) {
    const SweepTable table = study.table();
    const std::vector<SweepGroup> groups = table.groups();
    const std::vector<std::string> names = namesOfGroups(study, table, groups);
    std::vector<std::string> firstValues;
    std::map<std::string, std::size_t> groupsOfValue;
    std::vector<KeptRuns::Entry> entries;
    for (std::size_t i = 0; i < groups.size(); ++i) {
        const std::string first = groups[i].values.empty() ? "" : groups[i].values.front();
        const std::size_t colour = placeOfValue(firstValues, first), others = groupsOfValue[first]++;
        // A group is drawn in the style of its first run.
        int slot =
            slotWithStyle(colour, groups.size() > 1 && table.keysButSeed().size() == 1 ? colour : others);
        for (const std::size_t row : groups[i].rows) {
            const Report& report = study.runs[row].report;
            QString name = QString::fromStdString(names[i]);
            if (groups[i].rows.size() > 1) name += tr(", seed %1").arg(report.spec.seed);
            const qint64 begun = written - std::ssize(study.runs) + static_cast<qint64>(row);
            entries.push_back({.slot = std::exchange(slot, -1),
                               .name = name,
                               .run = std::make_shared<const KeptRun>(KeptRun::of(report, begun)),
                               .isKept = false});
        }
    }
    return entries;
}

}  // namespace rondo::ui
