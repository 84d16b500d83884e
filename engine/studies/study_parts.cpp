// Several reports as one study.
#include <algorithm>
#include <map>
#include <ranges>

#include "engine/studies/study.h"

namespace rondo {

namespace {

std::vector<std::string> canonicalValues(const std::vector<std::string>& values) {
    return values | std::views::transform(canonicalValue) | std::ranges::to<std::vector>();
}

void requirePartOf(const Study& first, const std::string& firstFile, const Study& part,
                   const std::string& file) {
    if (!part.isSweep())
        throw BadInput(Problem{file, "this is not the report of a study, so it cannot be joined"});
    if (part.plan.isFair) throw BadInput(Problem{file, "a fair race has no parts, so it cannot be joined"});
    if (!part.plan.hasSameRuns(first.plan))
        throw BadInput(
            Problem{file, "this study has another plan than " + firstFile + ", so they cannot be joined"});
    if (haveSameContents(part.inputs, first.inputs)) return;
    const InputPrint* changed = changedInput(part.inputs, first.inputs);
    throw BadInput(Problem{file, (changed ? changed->path : "an input") + " had other contents than for " +
                                     firstFile + ", so their runs cannot be joined"});
}

}  // namespace

bool areParts(std::span<const Study> studies) {
    return studies.size() > 1 &&
           std::ranges::all_of(studies,
                               [&](const Study& study) {
                                   return study.isSweep() && study.plan.hasSameRuns(studies.front().plan);
                               }) &&
           std::ranges::any_of(studies, [](const Study& study) { return !study.plan.shard.isWhole(); });
}

Study joinedParts(std::span<const std::string> files, std::vector<Study> parts) {
    for (std::size_t i = 0; i < parts.size(); ++i)
        requirePartOf(parts.front(), files.front(), parts[i], files[i]);
    Study whole{.keys = parts.front().keys, .plan = parts.front().plan, .inputs = parts.front().inputs};
    whole.plan.shard = {};
    std::map<std::vector<std::string>, Study::Run*> byValues;
    for (Study& part : parts)
        for (Study::Run& run : part.runs)
            if (Study::Run*& known = byValues[canonicalValues(run.values)];
                !known || !isSettled(known->report))
                known = &run;
    for (const std::vector<std::string>& values : whole.plan.values()) {
        auto found = byValues.extract(canonicalValues(values));
        whole.missing += found && isSettled(found.mapped()->report) ? 0 : 1;
        if (found) whole.runs.push_back(std::move(*found.mapped()));
    }
    return whole;
}

Study joinedParts(std::span<const std::string> files) {
    std::vector<Study> parts;
    parts.reserve(files.size());
    for (const std::string& file : files) parts.push_back(readStudy(file).value_or(Study{}));
    return joinedParts(files, std::move(parts));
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
