#include "engine/data/array_files.h"

#include <algorithm>
#include <array>

#include "engine/base/typed_input.h"
#include "engine/data/client_files.h"
#include "engine/data/column_guess.h"
#include "engine/data/file_problem.h"

namespace rondo {

namespace {

const NpyPlace* arrayCalled(const std::vector<NpyPlace>& arrays, std::string_view name) {
    const auto found = std::find_if(arrays.begin(), arrays.end(),
                                    [&](const NpyPlace& one) { return sameName(one.name(), name); });
    return found == arrays.end() ? nullptr : &*found;
}

/// Finds the arrays to learn from and, if they are there, those for the test, by their usual names.
std::vector<ArrayPair> pairsAmong(const std::vector<NpyPlace>& arrays, const std::string& path,
                                  bool isTestFile = false) {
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
    if (isTestFile) known.push_back({"x_test", "y_test"});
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
    std::vector<std::string> names;
    names.reserve(arrays.size());
    for (const NpyPlace& array : arrays) names.push_back(array.name());
    refuseFile(path, (arrays.empty() ? "has no arrays" : "has the arrays " + listOfNames(names, 10)) +
                         "; Rondo needs x and y, or x_train, y_train, x_test and y_test");
}

ArrayFiles arraysOfClients(const std::vector<ClientFile>& files, const std::string& folder) {
    if (!whyNoClients(files).empty())
        refuseFile(folder,
                   "is read as one .npz file for each client, but the names of its files do not fit. Use "
                   "names such as east.npz, or east/train.npz with east/test.npz");
    ArrayFiles found{.pairs = {}, .note = noteOnUnusedFiles(files)};
    for (const ClientFile& file : files)
        if (file.role == ClientFile::Role::Train) found.clients.push_back(file.client);
    std::ranges::sort(found.clients);
    found.clients.erase(std::ranges::unique(found.clients).begin(), found.clients.end());
    for (const ClientFile& file : files) {
        if (file.role == ClientFile::Role::Unused) continue;
        const bool isTest = file.role == ClientFile::Role::Test;
        const auto client = std::ranges::lower_bound(found.clients, file.client) - found.clients.begin();
        for (ArrayPair pair : pairsAmong(findArrays(file.path), file.path, isTest)) {
            pair.isTest = pair.isTest || isTest;
            if (!file.client.empty()) pair.client = static_cast<std::int32_t>(client);
            found.pairs.push_back(std::move(pair));
        }
    }
    std::ranges::stable_sort(found.pairs, {}, &ArrayPair::isTest);
    return found;
}

}  // namespace

ArrayFiles findArrayFiles(const std::string& path) {
    const std::vector<NpyPlace> arrays = findArrays(path);
    const std::vector<ClientFile> archives = clientFilesIn(path, std::array<std::string_view, 1>{".npz"});
    if (arrays.empty() && !archives.empty()) return arraysOfClients(archives, path);
    return {pairsAmong(arrays, path)};
}

}  // namespace rondo
