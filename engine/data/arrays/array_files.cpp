#include "engine/data/arrays/array_files.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include "engine/base/typed_input.h"
#include "engine/data/data_words.h"
#include "engine/data/file_problem.h"
#include "engine/data/folders/folder_layout.h"

namespace rondo {

namespace {

const NpyPlace* arrayCalled(const std::vector<NpyPlace>& arrays, std::string_view name) {
    const auto found = std::find_if(arrays.begin(), arrays.end(),
                                    [&](const NpyPlace& one) { return sameName(one.name(), name); });
    return found == arrays.end() ? nullptr : &*found;
}

/// Finds the arrays to learn from and, if they are there, those for the test, by their usual names. Empty if
/// they have other names.
std::vector<ArrayPair> pairsAmong(const std::vector<NpyPlace>& arrays, const std::string& path) {
    // A .npy file that the path names itself is the samples, and its labels lie beside it.
    const auto named = std::find_if(arrays.begin(), arrays.end(), [&](const NpyPlace& one) {
        return one.entry.empty() && one.file == path;
    });
    const std::string own = named == arrays.end() ? "" : named->name();
    using Names = std::array<std::string, 4>;  // samples, labels, and both for the test
    std::vector<Names> known{{"x_train", "y_train", "x_test", "y_test"},
                             {"train_images", "train_labels", "test_images", "test_labels"},
                             {"train_x", "train_y", "test_x", "test_y"},
                             {"train_data", "train_labels", "test_data", "test_labels"},
                             {"x", "y"},
                             {"data", "labels"},
                             {"data", "target"},
                             {"images", "labels"},
                             {"features", "labels"},
                             // As savez() calls them if they are given without names.
                             {"arr_0", "arr_1", "arr_2", "arr_3"}};
    if (!own.empty()) {
        std::erase_if(known, [&](const Names& names) { return !sameName(names[0], own); });
        for (const std::string& labels : {own + "_labels", std::string("labels"), std::string("y")})
            known.push_back({own, labels});
    }
    for (const Names& names : known) {
        std::array<const NpyPlace*, 4> places{};
        for (std::size_t i = 0; i < names.size(); ++i)
            if (!names[i].empty()) places[i] = arrayCalled(arrays, names[i]);
        if (!places[0] || !places[1]) continue;
        std::vector<ArrayPair> pairs{{*places[0], *places[1]}};
        if (places[2] && places[3]) pairs.push_back({*places[2], *places[3], true});
        return pairs;
    }
    if (!own.empty())
        refuseFile(path,
                   "has no labels file; put " + own + "_labels.npy, labels.npy or y.npy in the same folder");
    return {};
}

[[noreturn]] void refuseArrayNames(const std::vector<NpyPlace>& arrays, const std::string& path) {
    std::vector<std::string> names;
    names.reserve(arrays.size());
    for (const NpyPlace& array : arrays) names.push_back(array.name());
    refuseFile(path, (arrays.empty() ? "has no arrays" : "has the arrays " + listOfNames(names, 10)) +
                         "; Rondo needs x and y, or x_train, y_train, x_test and y_test");
}

constexpr std::array<std::string_view, 2> kArrayEndings{".npz", ".npy"};

/// The array of an .npy file, or the first of an archive.
NpyPlace onlyArrayOf(const std::string& file) {
    return file.ends_with(".npy") ? NpyPlace{file, {}} : findArrays(file).at(0);
}

bool holdsOneArray(const std::string& file) {
    return file.ends_with(".npy") || findArrays(file).size() == 1;
}

/// The pairs in one archive of a folder. Arrays such as x_val and y_val provide a test set too.
std::vector<ArrayPair> pairsInArchive(const DataFile& archive, bool earlierNames) {
    const std::vector<NpyPlace> arrays = findArrays(archive.path);
    std::vector<ArrayPair> pairs = pairsAmong(arrays, archive.path);
    if (!pairs.empty() && (pairs.back().isTest || earlierNames)) return pairs;
    std::vector<DataFile> entries;
    entries.reserve(arrays.size());
    for (const NpyPlace& array : arrays) entries.push_back({array.entry, array.name() + ".npy"});
    const bool hasTraining = !pairs.empty();
    for (const DataFile& entry : layoutOfFiles(entries, {.needsTraining = false}).files) {
        const bool isTest = entry.role == DataFile::Role::Test;
        if (entry.client.empty() && (isTest || (entry.role == DataFile::Role::Train && !hasTraining)))
            pairs.push_back({{archive.path, entry.path}, {archive.path, entry.labelsPath}, isTest});
    }
    const bool lacksTraining =
        archive.role == DataFile::Role::Train && std::ranges::all_of(pairs, &ArrayPair::isTest);
    if (pairs.empty() || lacksTraining) refuseArrayNames(arrays, archive.path);
    return pairs;
}

ArrayFiles arraysOfFolder(const DataFolder& folder, bool earlierNames) {
    ArrayFiles found{{}, folder.clients, folder.notes(), folder.warnings, folder.record()};
    for (const DataFile& file : folder.files) {
        if (file.role == DataFile::Role::Unused) continue;
        const auto client = std::ranges::lower_bound(found.clients, file.client) - found.clients.begin();
        std::vector<ArrayPair> pairs;
        if (file.labelsPath.empty())
            pairs = pairsInArchive(file, earlierNames);
        else
            pairs.push_back({onlyArrayOf(file.path), onlyArrayOf(file.labelsPath)});
        for (ArrayPair pair : pairs) {
            pair.isTest = pair.isTest || file.role == DataFile::Role::Test;
            if (!file.client.empty()) pair.client = static_cast<std::int32_t>(client);
            found.pairs.push_back(std::move(pair));
        }
    }
    std::ranges::stable_sort(found.pairs, {}, &ArrayPair::isTest);
    return found;
}

/// Arrays with the usual names at the top of a folder are its data, whatever else it has.
DataFolder withUsualArrays(const DataFolder& layout, const std::vector<ArrayPair>& usual, bool addsTests) {
    const auto nameOf = [](const NpyPlace& place) {
        return std::filesystem::path(place.file).filename().string();
    };
    DataFolder folder;
    std::set<std::string> taken;
    for (const ArrayPair& pair : usual) {
        folder.files.push_back({pair.samples.file,
                                nameOf(pair.samples),
                                {},
                                pair.isTest ? DataFile::Role::Test : DataFile::Role::Train,
                                pair.labels.file,
                                nameOf(pair.labels)});
        taken.insert({nameOf(pair.samples), nameOf(pair.labels)});
    }
    for (DataFile file : layout.files) {
        if (taken.contains(file.name)) continue;
        const bool isTest = file.role == DataFile::Role::Test && file.client.empty() && !usual.back().isTest;
        if (isTest && !addsTests)
            folder.warnings.push_back(
                "The files are read by the earlier rules, so " + file.name +
                " is not used. In a new run without data.earlier_names, it is test data");
        if (!isTest || !addsTests) file.role = DataFile::Role::Unused;
        folder.files.push_back(std::move(file));
    }
    return folder;
}

}  // namespace

ArrayFiles findArrayFiles(const std::string& path, bool earlierNames, std::span<const FileRecord> recorded) {
    const std::vector<DataFile> files = dataFilesIn(path, kArrayEndings);
    if (const auto folder = recordedLayout(files, recorded)) return arraysOfFolder(*folder, earlierNames);
    const std::vector<NpyPlace> arrays = findArrays(path);
    const std::vector<ArrayPair> usual = pairsAmong(arrays, path);
    if (files.empty() && usual.empty()) refuseArrayNames(arrays, path);
    if (files.empty()) return {usual};
    LayoutRules rules{.arePair = [](const std::string& features, const std::string& labels) {
        return holdsOneArray(features) && holdsOneArray(labels);
    }};
    if (!usual.empty())
        return arraysOfFolder(withUsualArrays(layoutOfFiles(files, rules), usual, !earlierNames),
                              earlierNames);
    rules.earlierNames = earlierNames;
    const DataFolder folder =
        layoutOfFiles(earlierNames ? dataFilesIn(path, std::span(kArrayEndings).first(1)) : files, rules);
    if (!folder.has(DataFile::Role::Train) && !folder.has(DataFile::Role::Test))
        refuseArrayNames(arrays, path);
    if (!folder.problem.empty()) refuseFile(path, folder.problem);
    return arraysOfFolder(folder, earlierNames);
}

bool hasArrayFiles(const std::string& folder) {
    return !dataFilesIn(folder, kArrayEndings).empty();
}

}  // namespace rondo
