#include "engine/data/same_data.h"

#include <algorithm>
#include <cmath>

#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/data/data_words.h"

namespace rondo {

namespace {

std::vector<ColumnSchema> comparedColumns(const DataSchema& schema) {
    std::vector<ColumnSchema> features;
    for (const ColumnSchema& column : schema.columns)
        if (column.role == ColumnRole::Feature) features.push_back(column);
    return features;
}

/// Names the first place at which two lists differ.
std::string firstListChange(const std::string& item, const std::vector<std::string>& before,
                            const std::vector<std::string>& now) {
    const auto [was, is] = std::ranges::mismatch(before, now);
    if (was == before.end()) return item + " \"" + plainCell(*is) + "\" is new";
    if (is == now.end()) return item + " \"" + plainCell(*was) + "\" is missing";
    return item + " " + std::to_string(was - before.begin() + 1) + " is \"" + plainCell(*is) +
           "\" instead of \"" + plainCell(*was) + "\"";
}

/// Another split of the same table moves the statistics slightly, which is harmless and gives an empty text.
std::string statisticsChange(const auto& was, const auto& is) {
    constexpr double kTolerance = 0.25;  // standard deviations
    if (std::max(std::abs(was.mean - is.mean), std::abs(was.std - is.std)) <= kTolerance * was.std) return {};
    return " has mean " + roundedNumber(is.mean) + " and standard deviation " + roundedNumber(is.std) +
           " instead of " + roundedNumber(was.mean) + " and " + roundedNumber(was.std);
}

}  // namespace

std::vector<std::string> columnChanges(const DataSchema& before, const DataSchema& now) {
    const std::vector<ColumnSchema> was = comparedColumns(before), is = comparedColumns(now);
    if (was.empty() || is.empty()) return {};
    if (was.size() != is.size())
        return {"it has " + counted(is.size(), "feature column") + " instead of " +
                std::to_string(was.size())};
    for (std::size_t i = 0; i < was.size(); ++i) {
        const std::string name = "\"" + plainCell(is[i].title()) + "\"";
        if (!was[i].name.empty() && !is[i].name.empty() && was[i].name != is[i].name)
            return {"feature column " + std::to_string(i + 1) + " is " + name + " instead of \"" +
                    plainCell(was[i].name) + "\""};
        if (was[i].type != is[i].type)
            return {"column " + name + " has type " + std::string(nameOf(is[i].type)) + " instead of " +
                    std::string(nameOf(was[i].type))};
        if (was[i].withheldCategories > 0 && was[i].inputs() != is[i].inputs())
            return {formatText("column {} has {} categories instead of {}", name, is[i].inputs(),
                               was[i].inputs())};
        if (was[i].withheldCategories == 0 && was[i].categories != is[i].categories)
            return {"in column " + name + ", " +
                    firstListChange("category", was[i].categories, is[i].categories)};
    }
    return {};
}

std::vector<std::string> scalingChanges(const DataSchema& before, const DataSchema& now) {
    std::vector<std::string> changes;
    if (before.target && now.target)
        if (const std::string change = statisticsChange(*before.target, *now.target); !change.empty())
            changes.push_back("its label" + change);
    if (before.image && now.image) {
        const ImageSchema &was = *before.image, &is = *now.image;
        if (was.keepsValues != is.keepsValues && was.black == is.black && is.black < 0)
            changes.emplace_back("its pixels are scaled differently, because data.keep_values differs");
        if ((was.black != is.black || was.white != is.white) && !(was.keepsValues && is.keepsValues))
            changes.push_back("its pixels range from " + roundedNumber(is.black) + " to " +
                              roundedNumber(is.white) + " instead of " + roundedNumber(was.black) + " to " +
                              roundedNumber(was.white));
        if (was.background != is.background && was.background != Background::Mixed &&
            is.background != Background::Mixed)
            changes.push_back("its images have a " + std::string(nameOf(is.background)) +
                              " background instead of a " + std::string(nameOf(was.background)) + " one");
    }
    const std::vector<ColumnSchema> was = comparedColumns(before), is = comparedColumns(now);
    if (was.empty() || is.empty() || !columnChanges(before, now).empty()) return changes;
    if (before.standardised != now.standardised) {
        changes.emplace_back(now.standardised ? "it is standardised, but the model's data was not"
                                              : "it is not standardised, but the model's data was");
        return changes;
    }
    for (std::size_t i = 0; now.standardised && i < was.size(); ++i)
        if (const std::string change = statisticsChange(was[i], is[i]); !change.empty()) {
            changes.push_back("column \"" + plainCell(is[i].title()) + '"' + change);
            break;
        }
    return changes;
}

std::vector<std::string> classChanges(const DataSchema& before, const DataSchema& now) {
    if (before.targetKind() != now.targetKind())
        return {"its label is a " + std::string(nameOf(now.targetKind())) + " instead of a " +
                std::string(nameOf(before.targetKind()))};
    if (before.classes.empty() || now.classes.empty() || before.classes == now.classes) return {};
    return {firstListChange("class", before.classes, now.classes)};
}

std::vector<std::string> dataChanges(const DataSchema& before, const DataSchema& now) {
    std::vector<std::string> changes;
    const auto compareCount = [&](std::int64_t was, std::int64_t is, const char* noun) {
        if (was > 0 && is > 0 && was != is)
            changes.push_back("it has " + counted(is, noun) + " instead of " + std::to_string(was));
    };
    compareCount(before.train, now.train, "training sample");
    compareCount(before.test, now.test, "test sample");
    // Identical samples stay valid for the model even if a column has been renamed.
    const bool comparable = !before.fingerprint.empty() && !now.fingerprint.empty();
    const bool identical = comparable && before.fingerprint == now.fingerprint;
    for (const auto compare : {columnChanges, classChanges, scalingChanges}) {
        if (identical && compare == columnChanges) continue;
        for (std::string& change : compare(before, now)) changes.push_back(std::move(change));
    }
    if (changes.empty() && comparable && !identical)
        changes.emplace_back("the values or the order of its samples differ");
    return changes;
}

std::string changesText(const std::vector<std::string>& changes) {
    std::string text;
    for (const std::string& change : changes) text += (text.empty() ? "" : "; ") + change;
    return text;
}

DataSpec withScalingOf(const ImageSchema& image, DataSpec data) {
    auto* arrays = std::get_if<NpyData>(&data);
    if (arrays && !arrays->keepValues && !image.keepsValues) arrays->keepValues = false;
    return data;
}

DataSpec withRandomTestSet(DataSpec data, bool groupCopies) {
    std::visit(
        [groupCopies](auto& kind) {
            if constexpr (requires { kind.groupCopies; }) {
                kind.groupCopies = kind.groupCopies.value_or(groupCopies);
                if constexpr (requires { kind.group; })
                    if (!kind.group.empty()) return;
                if (kind.holdOut == HoldOut::Auto) kind.holdOut = HoldOut::Random;
            }
        },
        data);
    return data;
}

DataSpec withCategoriesOf(const DataSchema& model, DataSpec data) {
    DataUse use = useOf(data);
    if (use.ofModel || !std::ranges::contains(model.columns, ColumnType::Category, &ColumnSchema::type))
        return data;
    use.ofModel = std::make_shared<const DataSchema>(model);
    setUse(data, use);
    return data;
}

DataSpec asRecorded(DataSpec data, const DataSchema& schema) {
    DataUse use = useOf(data);
    use.recorded = std::make_shared<const DataSchema>(schema);
    setUse(data, use);
    return data;
}

}  // namespace rondo
