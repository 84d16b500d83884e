#include "engine/training/checkpoint/earlier_model.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "engine/base/atomic_file.h"
#include "engine/base/platform/cores.h"
#include "engine/data/same_data.h"
#include "engine/data/sources/data_files.h"
#include "engine/results/answer.h"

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
    if (failed) std::filesystem::rename(target, name, failed);
    return failed ? std::string() : name;
}

std::string newNameForEarlier(const std::string& file) {
    const std::filesystem::path path(file);
    return newFileName((path.parent_path() / path.stem()).string() + "-earlier", path.extension().string());
}

std::string keptSentence(const std::string& file, const std::string& keptAs, const std::string& why) {
    return "The earlier " + file + " is kept as " + keptAs + ", because " + why + ".";
}

bool isSameTask(const ModelSpec& earlierModel, const TrainedWith& earlier, const ModelSpec& model,
                const TrainedWith& data) {
    if (earlierModel != model || earlier.data.index() != data.data.index()) return false;
    if (!isFromFiles(data.data)) return earlier.data == data.data;
    if (!earlier.schema || !data.schema) return false;
    if (earlier.seed == data.seed) return dataChanges(*earlier.schema, *data.schema).empty();
    try {
        const Dataset asEarlier =
            loadDataset(asDescribed(data.data, *data.schema), static_cast<std::uint64_t>(earlier.seed),
                        platform::usableCores());
        return asEarlier.schema.fingerprint == earlier.schema->fingerprint;
    } catch (const BadInput&) {
        return false;
    }
}

std::string whyPoorReplacement(const Report& report) {
    if (report.status == RunState::Failed) return "this run failed";
    if (report.status == RunState::Stopped) return "this run was stopped early";
    return RunEnding::of(report).learntNothing ? "this run learnt nothing" : "";
}

}  // namespace rondo
