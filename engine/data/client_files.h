#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

// A folder of files holds the data of several clients: east.csv belongs to the client "east", and so do the
// files in a subfolder east/. The words "train" and "test" in a path give a file's role, as in
// east/train.csv, east_test.csv or test/east.csv.

namespace rondo {

struct ClientFile {
    enum class Role : std::uint8_t { Train, Test, Unused };
    std::string path;
    std::string name;    ///< the path within the folder
    std::string client;  ///< empty if the name has nothing but the role, as train.csv does
    Role role = Role::Train;
};

/// The files with one of these endings in the folder and its subfolders, sorted by path. Validation files are
/// the test files if there are no others, and otherwise unused.
std::vector<ClientFile> clientFilesIn(const std::string& folder, std::span<const std::string_view> endings);

/// Why these files do not form clients, with the file's name; empty if they do. A test file without a client
/// is shared by all.
std::string whyNoClients(std::span<const ClientFile> files);

/// A note that names the unused files; empty if there are none.
std::string noteOnUnusedFiles(std::span<const ClientFile> files);

}  // namespace rondo
