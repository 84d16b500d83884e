#include "engine/training/checkpoint/export_origin.h"

#include <boost/json/serialize.hpp>
#include <charconv>

#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/sha256.h"
#include "engine/data/sources/data_files.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/checkpoint/earlier_model.h"

namespace rondo {

namespace {

constexpr std::size_t kTaskDigits = 24;

std::string taskHashOf(const ModelSpec& model, const DataSpec& data, const DataSchema& schema) {
    const DataSchema shared = schema.shareable();
    const boost::json::value settings = toJson(RunSpec{.data = data, .model = model});
    std::string text = boost::json::serialize(settings.at("model")) + shared.fingerprint + shared.label;
    if (!isFromFiles(data)) text += boost::json::serialize(settings.at("data"));
    // Under differential privacy there is no fingerprint.
    for (const ColumnSchema& column : shared.columns) text += column.name + roundedNumber(column.mean);
    for (const std::string& name : shared.classes) text += name;
    return sha256(std::as_bytes(std::span(text))).substr(0, kTaskDigits);
}

}  // namespace

ExportOrigin ExportOrigin::of(const ModelSpec& model, const TrainedWith& trained, const DataSchema& schema) {
    return {taskHashOf(model, trained.data, schema), trained.seed, trained.bestScore};
}

std::optional<ExportOrigin> ExportOrigin::foundIn(std::string_view bytes) {
    constexpr std::string_view kSeed = ";seed=", kBest = ";best=";
    const std::size_t seedAt = bytes.find(kSeed);
    if (seedAt == std::string_view::npos || seedAt < kTaskDigits) return std::nullopt;
    ExportOrigin origin{.task = std::string(bytes.substr(seedAt - kTaskDigits, kTaskDigits))};
    const char* const seedEnd =
        std::from_chars(bytes.begin() + seedAt + kSeed.size(), bytes.end(), origin.seed).ptr;
    std::string_view rest(seedEnd, bytes.end());
    if (!rest.starts_with(kBest) || !rest.substr(kBest.size()).contains(';')) return std::nullopt;
    rest.remove_prefix(kBest.size());
    origin.bestScore = testScoreFrom(rest.substr(0, rest.find(';')));
    return origin;
}

std::string ExportOrigin::text() const {
    return formatText("task={};seed={};best={};", task, seed, bestScore ? toText(*bestScore) : std::string());
}

bool ExportOrigin::isSameTask(const ModelSpec& model, const TrainedWith& data) const {
    const std::optional<DataSchema> schema = schemaWithSeed(data, seed);
    return schema && taskHashOf(model, data.data, *schema) == task;
}

}  // namespace rondo
