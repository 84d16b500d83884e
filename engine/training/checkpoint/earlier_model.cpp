#include "engine/training/checkpoint/earlier_model.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "engine/base/atomic_file.h"
#include "engine/base/platform/cores.h"
#include "engine/data/same_data.h"
#include "engine/data/sources/data_files.h"
#include "engine/studies/answer.h"

namespace rondo {

bool areFinite(std::span<const float> weights) {
    return std::ranges::all_of(weights, [](float weight) { return std::isfinite(weight); });
}

bool holdsWork(const std::string& file) {
    std::error_code unknown;
    return std::filesystem::is_regular_file(file, unknown) && !std::filesystem::is_empty(file, unknown);
}

std::string keepAs(const std::string& file, const std::string& name) {
    const std::string target = AtomicFile::targetOf(file);
    std::error_code failed;
    std::filesystem::create_hard_link(target, name, failed);
    if (!failed) return name;
    if (std::filesystem::copy_file(target, name, failed)) return name;
    if (failed != std::errc::file_exists) std::filesystem::remove(name, failed);
    return {};
}

std::string newNameForEarlier(const std::string& file) {
    const std::filesystem::path path(file);
    return newFileName((path.parent_path() / path.stem()).string() + "-earlier", path.extension().string());
}

std::string keptSentence(const std::string& file, const std::string& keptAs, const std::string& why) {
    return "The earlier " + file + " is kept as " + keptAs + ", because " + why + ".";
}

Problem unkeptProblem(const std::string& file) {
    return {file, "can't be replaced, because the earlier file can't be kept beside it"};
}

std::optional<DataSchema> schemaWithSeed(const TrainedWith& data, std::int64_t seed) {
    if (!data.schema || seed == data.seed || !isFromFiles(data.data)) return data.schema;
    try {
        return loadDataset(asDescribed(data.data, *data.schema), static_cast<std::uint64_t>(seed),
                           platform::usableCores())
            .schema;
    } catch (const BadInput&) {
        return std::nullopt;
    }
}

bool isSameTask(const ModelSpec& earlierModel, const TrainedWith& earlier, const ModelSpec& model,
                const TrainedWith& data) {
    if (earlierModel != model || earlier.data.index() != data.data.index()) return false;
    if (!isFromFiles(data.data)) return earlier.data == data.data;
    if (!earlier.schema || !data.schema) return false;
    if (earlier.seed == data.seed) return dataChanges(*earlier.schema, *data.schema).empty();
    const std::optional<DataSchema> asEarlier = schemaWithSeed(data, earlier.seed);
    return asEarlier && asEarlier->fingerprint == earlier.schema->fingerprint;
}

std::string whyNotAsGood(const std::optional<TestScore>& score, const std::optional<TestScore>& earlierBest,
                         Metric mainScore) {
    if (!score) return "this run has no test score";
    if (!earlierBest) return kUnknownScoreClause;
    // Stored scores are rounded to four decimals.
    constexpr double kMargin = 0.03 + 0.5e-4;
    const auto fallText = [](Metric metric, double now, double best) {
        return "this run's test " + scoreNoun(metric) + " is " + measureText(metric, now) +
               ", and the best under that name was " + measureText(metric, best);
    };
    if (score->main < earlierBest->main - kMargin) return fallText(mainScore, score->main, earlierBest->main);
    if (score->auc && earlierBest->auc && *score->auc < *earlierBest->auc - kMargin)
        return fallText(Metric::Auc, *score->auc, *earlierBest->auc);
    return {};
}

}  // namespace rondo
