#include "engine/settings/quick_start.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <filesystem>
#include <tuple>

#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/data/arrays/array_files.h"
#include "engine/data/cells/leaf.h"
#include "engine/data/folders/file_tree.h"
#include "engine/data/images/image_folder.h"
#include "engine/data/sources/data_files.h"
#include "engine/data/tables/client_tables.h"
#include "engine/settings/run_spec_json.h"
#include "engine/stored/earlier_readings.h"
#include "engine/stored/released_names.h"

namespace rondo {

namespace {

/// A single table in a fuller folder may only describe the images around it.
bool hasOnlyFewFiles(const std::string& folder) {
    constexpr std::size_t kMaxFiles = 5;
    const auto entries = filesOnDisk()->list(folder);
    return entries && entries->size() <= kMaxFiles &&
           std::ranges::none_of(*entries, &FileTree::Entry::isFolder);
}

std::optional<DataSpec> dataAt(const std::string& path, bool earlierNames) {
    CsvData table{.path = path, .earlierNames = earlierNames};
    const NpyData arrays{.path = path, .earlierNames = earlierNames};
    const ImagesData images{.path = path, .side = 32, .colour = true, .earlierNames = earlierNames};
    if (std::error_code unknown; std::filesystem::is_directory(path, unknown)) {
        for (const DataSpec& data : {DataSpec(CifarData{path}), DataSpec(IdxData{path})})
            if (factsOfFiles(data)) return data;
        const std::optional<FileFacts> inArrays = factsOfFiles(arrays);
        if (inArrays && inArrays->clients == 0) return arrays;
        if (factsOfFiles(images) || looksLikeClientFolders(path)) return images;
        const std::vector<std::string> tables = clientTablesIn(path);
        if (tables.size() >= 2 || (tables.size() == 1 && isLeafFile(tables.front()))) return table;
        if (hasArrayFiles(path)) return arrays;
        return tables.size() == 1 && hasOnlyFewFiles(path) ? DataSpec(table) : images;
    }
    const std::string ending = std::filesystem::path(path).extension().string();
    const auto endsWith = [&](std::initializer_list<const char*> endings) {
        return std::ranges::any_of(endings, [&](const char* one) { return sameName(ending, one); });
    };
    if (endsWith({".npz", ".npy"})) return arrays;
    if (isLeafFile(path)) return table;
    // Settings may be saved under any name.
    if (endsWith({".csv", ".tsv", ".tab", ".arff", ".data", ".xlsx"}) && !loadJson(path)) return table;
    if (endsWith({".txt", ".dat"}) && !loadJson(path) && factsOfFiles(table)) return table;
    return endsWith({".zip"}) ? std::optional<DataSpec>(images) : std::nullopt;
}

boost::json::object defaultsFor(const DataSpec& data, const std::string& place,
                                const std::optional<FileFacts>& facts) {
    constexpr std::int64_t kWorkers = 2, kEpochs = 20, kMinSteps = 300, kMaxSteps = 3000, kLenetSide = 28;
    const std::int64_t samples = facts ? facts->train : 1000;
    const std::int64_t batch = std::clamp<std::int64_t>(samples / (4 * kWorkers), 1, 32);
    const std::int64_t steps =
        std::clamp(kEpochs * samples / (kWorkers * batch), kMinSteps, kMaxSteps) / 20 * 20;
    const bool largeImages = facts && facts->shape.dims.size() == 3 &&
                             std::min(facts->shape.dims[1], facts->shape.dims[2]) >= kLenetSide;
    RunSpec described;
    described.data = data;
    const std::filesystem::path file(place);
    boost::json::object settings{
        {"name", (file.has_filename() ? file : file.parent_path()).filename().string()},
        {"workers", kWorkers},
        {"batch", batch},
        {"data", toStandardJson(described).at("data")},
        {"model", largeImages ? boost::json::object{{"kind", "lenet"}}
                              : boost::json::object{{"kind", "mlp"}, {"hidden", boost::json::array{64, 32}}}},
        {"algorithm", {{"kind", "all_reduce"}, {"overlap", false}}},
        {"optimizer", {{"kind", "adam"}, {"learning_rate", largeImages ? 0.001 : 0.002}}},
        {"stop", boost::json::object{{"steps", steps}}},
        {"evaluate_every", steps / 20}};
    if (!facts || facts->clients < 2) return settings;
    constexpr std::int64_t kRounds = 30, kMaxSelected = 20;
    const double fraction = std::min(1.0, kMaxSelected / static_cast<double>(facts->clients));
    settings["split"] = boost::json::object{{"kind", "column"}};
    settings["algorithm"] = {{"kind", "federated"}, {"clients", facts->clients}, {"fraction", fraction}};
    settings["optimizer"] = {{"kind", "sgd"}, {"learning_rate", 0.05}};
    settings["batch"] = 16;
    settings["stop"] = boost::json::object{{"rounds", kRounds}};
    settings["evaluate_every"] = 1;
    return settings;
}

/// One far value in a feature can make a client's local steps diverge, which clipping prevents.
constexpr double kDefaultClipNorm = 1;
bool needsClipping(const std::optional<FileFacts>& facts) {
    return facts && facts->clients > 1 && facts->shape.isRegression();
}

bool assigns(const std::string& assignment, std::initializer_list<std::string_view> paths) {
    const std::string path = standardPath(assignment.substr(0, assignment.find('=')));
    return std::ranges::count(paths, path) > 0;
}

Result<RunSpec> finalSettings(const boost::json::value& settings,
                              const std::vector<std::string>& assignments) {
    const auto changed = withAssignments(settings, assignments);
    return changed ? runSpecFrom(*changed) : Result<RunSpec>(changed.problems());
}

/// As far as they can be read.
RunSpec specIn(const boost::json::value& settings) {
    RunSpec spec;
    Problems unchecked;
    readInto(spec, settings.as_object(), unchecked);
    return spec;
}

/// The data with the assignments that say what its columns and files mean.
DataSpec withChoices(const boost::json::value& settings, std::vector<std::string> assignments) {
    std::erase_if(assignments, [](const std::string& one) {
        return !assigns(
            one, {"data.label", "data.target", "data.client", "data.hold_out", "data.ignore", "data.numeric",
                  "data.categorical", "data.header", "data.date_order", "data.earlier_reading", "data.group",
                  "data.test", "data.encoding", "data.ignore_files"});
    });
    const auto changed = withAssignments(settings, assignments);
    return specIn(changed ? *changed : settings).data;
}

}  // namespace

std::optional<boost::json::value> settingsForData(const std::string& path,
                                                  const std::vector<std::string>& assignments, bool mayClip) {
    const std::string place = resolvedPath(path);
    std::error_code unknown;
    const auto turnsOn = [&](const char* assignment) {
        return std::ranges::count(assignments, assignment) > 0;
    };
    const bool earlierNames = turnsOn(kEarlierNames) && std::filesystem::is_directory(place, unknown);
    std::optional<DataSpec> data =
        std::filesystem::exists(place, unknown) ? dataAt(place, earlierNames) : std::nullopt;
    if (!data) return std::nullopt;
    if (auto* images = std::get_if<ImagesData>(&*data)) images->clientFolders = looksLikeClientFolders(place);
    const bool asEarlier = earlierNames || turnsOn(kEarlierReading);
    if (turnsOn(kEarlierReading)) data = withEarlierReading(*data);
    std::optional<FileFacts> facts = factsOfFiles(*data);
    boost::json::object settings = defaultsFor(*data, place, facts);
    if (asEarlier) return settings;

    if (const auto chosen = factsOfFiles(withChoices(settings, assignments))) {
        const bool hasOtherStrategy = !facts || facts->clients != chosen->clients;
        if (const auto suited = defaultsFor(*data, place, chosen);
            hasOtherStrategy && (finalSettings(suited, assignments) || !finalSettings(settings, assignments)))
            settings = suited;
        facts = chosen;
    }
    const auto setsOptimiser = [](const std::string& one) {
        return assigns(one, {"optimizer", "optimizer.kind"});
    };
    if (!mayClip || !needsClipping(facts) || std::ranges::any_of(assignments, setsOptimiser)) return settings;
    boost::json::object clipped = settings;
    clipped["optimizer"].as_object()["clip_norm"] = kDefaultClipNorm;
    const Result<RunSpec> result = finalSettings(clipped, assignments);
    return result && clientsOf(*result) ? clipped : settings;
}

Result<boost::json::value> withAssignments(boost::json::value settings,
                                           const std::vector<std::string>& assignments) {
    Result<boost::json::value> changed = std::move(settings);
    for (const std::string& assignment : assignments)
        if (changed) changed = withAssignment(*changed, assignment);
    return changed;
}

RunSpec withTableChoices(RunSpec spec, const CsvData& chosen, bool hasOtherClients) {
    const auto defaultsOf = [&](const DataSpec& data) {
        const std::optional<FileFacts> facts = factsOfFiles(data);
        RunSpec defaults = specIn(defaultsFor(data, chosen.path, facts));
        if (needsClipping(facts)) defaults.clipNorm = kDefaultClipNorm;
        return defaults;
    };
    const RunSpec before = defaultsOf(spec.data), after = defaultsOf(chosen);
    const auto follow = [&](auto setting) {
        if (hasOtherClients || spec.*setting == before.*setting) spec.*setting = after.*setting;
    };
    const bool hasDefaultTraining = spec.optimizer == before.optimizer &&
                                    spec.algorithm == before.algorithm &&
                                    spec.compression == before.compression;
    if (hasOtherClients || hasDefaultTraining) follow(&RunSpec::clipNorm);
    if (spec.model == before.model) spec.model = after.model;
    std::apply([&](auto... settings) { (follow(settings), ...); },
               std::tuple(&RunSpec::split, &RunSpec::algorithm, &RunSpec::optimizer, &RunSpec::batch,
                          &RunSpec::stop, &RunSpec::evaluateEvery));
    // Leaving out a file or holding out clients changes their number under any strategy.
    if (const auto facts = factsOfFiles(chosen);
        facts && facts->clients > 0 && clientsOf(spec) && std::holds_alternative<ColumnSplit>(spec.split))
        clientsOf(spec)->clients = facts->clients;
    spec.data = chosen;
    return spec;
}

}  // namespace rondo
