#include "engine/data/client_files.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/data/column_guess.h"
#include "engine/data/file_tree.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;
using Role = ClientFile::Role;

void addFilesIn(const std::string& folder, bool withSubfolders, std::span<const std::string_view> endings,
                std::vector<std::string>& paths) {
    const auto entries = filesOnDisk()->list(folder);
    if (!entries) return;
    for (const FileTree::Entry& entry : *entries) {
        if (entry.name.starts_with('.') || entry.name.starts_with("~$") || entry.name == "__MACOSX") continue;
        if (entry.isFolder && withSubfolders) addFilesIn(entry.path, false, endings, paths);
        const std::string ending = fs::path(entry.name).extension().string();
        if (hasNameAmong(fs::path(entry.name).stem().string(), {"readme", "license", "licence", "notes"}))
            continue;
        if (entry.isRegularFile &&
            std::ranges::any_of(endings, [&](std::string_view known) { return sameName(ending, known); }))
            paths.push_back(entry.path);
    }
}

/// Removes the last word that gives a role, and notes that role.
std::string withoutRole(std::string name, Role& role) {
    constexpr std::string_view kSeparators = "._- ";
    for (std::size_t end = name.size(); end > 0;) {
        const std::size_t begin = name.find_last_of(kSeparators, end - 1) + 1;
        const std::string word = name.substr(begin, end - begin);
        const bool isTest = hasNameAmong(word, {"test", "testing"}),
                   isValidation = sameName(word, "validation");
        if (isTest || isValidation || hasNameAmong(word, {"train", "training"})) {
            if (isTest) role = Role::Test;
            if (isValidation) role = Role::Unused;
            return name.erase(begin > 0 ? begin - 1 : 0, word.size() + 1);
        }
        end = begin > 0 ? begin - 1 : 0;
    }
    return name;
}

ClientFile describeFile(const std::string& path, const std::string& folder) {
    const fs::path relative = fs::path(path).lexically_relative(folder);
    ClientFile file{path, relative.string(), {}};
    const std::string subfolder = withoutRole(relative.parent_path().string(), file.role),
                      stem = withoutRole(relative.stem().string(), file.role);
    file.client = subfolder.empty() ? stem : subfolder;
    return file;
}

}  // namespace

std::vector<ClientFile> clientFilesIn(const std::string& folder, std::span<const std::string_view> endings) {
    if (folder.empty()) return {};
    const std::string place = resolvedPath(folder);
    std::vector<std::string> paths;
    addFilesIn(place, true, endings, paths);
    std::ranges::sort(paths);
    std::vector<ClientFile> files;
    files.reserve(paths.size());
    for (const std::string& path : paths) files.push_back(describeFile(path, place));
    if (std::ranges::count(files, Role::Test, &ClientFile::role) > 0) return files;
    for (ClientFile& file : files)
        if (file.role == Role::Unused) file.role = Role::Test;
    return files;
}

std::string whyNoClients(std::span<const ClientFile> files) {
    std::set<std::string_view> clients;
    for (const ClientFile& file : files) {
        if (file.role != Role::Train) continue;
        if (file.client.empty())
            return file.name +
                   " looks like part of a train/test split, but a folder is read as the files of several "
                   "clients. Give the parts separately, in data.path and data.test_path";
        clients.insert(file.client);
    }
    for (const ClientFile& file : files)
        if (file.role == Role::Test && !clients.contains(file.client) &&
            (!file.client.empty() || clients.empty()))
            return file.name +
                   " looks like a client's test file, but that client has no training file; add one, or "
                   "rename this file";
    return {};
}

std::string noteOnUnusedFiles(std::span<const ClientFile> files) {
    std::vector<std::string> names;
    for (const ClientFile& file : files)
        if (file.role == Role::Unused) names.push_back(file.name);
    return names.empty() ? "" : "Validation files are not used beside test files: " + listOfNames(names, 3);
}

}  // namespace rondo
