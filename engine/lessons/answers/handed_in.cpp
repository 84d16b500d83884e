#include "engine/lessons/answers/handed_in.h"

#include <algorithm>
#include <filesystem>

#include "engine/base/typed_input.h"
#include "engine/data/file_tree.h"

namespace rondo {

namespace {

bool isAddedBySystem(const FileTree::Entry& entry) {
    const std::string& name = entry.name;
    return name.starts_with("._") || (entry.isFolder && name.starts_with('.')) || name == ".DS_Store" ||
           name == "__MACOSX" || name == "Thumbs.db" || name == "desktop.ini";
}

bool hasZipSuffix(const std::string& file) {
    return sameName(std::filesystem::path(file).extension().string(), ".zip");
}

Result<std::shared_ptr<const FileTree>> openedArchive(const std::string& file) {
    try {
        return filesInZip(file);
    } catch (const BadInput& bad) {
        return bad.problems();
    }
}

class HandedInCollector {
  public:
    explicit HandedInCollector(std::string ignored) : ignored_(std::move(ignored)) {}

    /// Returns why the folder or archive itself cannot be read. `prefix` precedes the names of its files.
    Problems addContents(const FileTree& tree, const std::string& path, const std::string& prefix,
                         bool isArchive) {
        if (isArchive) {
            const auto archive = openedArchive(path);
            return archive ? addContents(**archive, path, prefix, false) : archive.problems();
        }
        const auto entries = tree.list(path);
        if (!entries) return entries.problems();
        for (const FileTree::Entry& entry : *entries) {
            std::error_code unknown;
            if (isFull()) break;
            if (!isAddedBySystem(entry) && !std::filesystem::equivalent(entry.path, ignored_, unknown))
                add(tree, entry, prefix + entry.name);
        }
        return {};
    }
    bool isFull() const { return files.size() > maxFiles_ || bytes_ > kMaxHandedInBytes; }

    const std::shared_ptr<const FileTree> disk = filesOnDisk();
    std::vector<HandedIn> files;

  private:
    void add(const FileTree& tree, const FileTree::Entry& entry, const std::string& name) {
        constexpr int kMaxDepth = 16;
        constexpr std::size_t kMaxArchiveFiles = 2000;
        const auto refuse = [&](const std::string& why) { files.push_back({name, Problem{{}, why}}); };
        const bool isArchive = &tree == disk.get() && entry.isRegularFile && hasZipSuffix(entry.name);
        if (entry.isFolder && entry.isLink) return refuse("a link to a folder, which is not followed");
        if (std::ranges::count(name, '/') > kMaxDepth) return refuse("nested too deeply to be read");
        if (entry.isFolder || isArchive) {
            // One student's archive must not fill the whole gradebook.
            const std::size_t before = files.size(), outer = maxFiles_;
            if (isArchive) maxFiles_ = std::min(outer, before + kMaxArchiveFiles);
            const Problems problems = addContents(tree, entry.path, name + '/', isArchive);
            maxFiles_ = outer;
            if (!problems.empty()) return refuse(problems.front().what);
            if (files.size() == before) return refuse("it contains no files");
            if (!isArchive || files.size() <= before + kMaxArchiveFiles) return;
            files.erase(files.begin() + static_cast<std::ptrdiff_t>(before), files.end());
            return refuse("it has more than 2,000 files; unpack the answers files from it");
        }
        if (!entry.isRegularFile) return refuse("not a regular file");
        auto bytes = tree.read(entry.path, kMaxAnswersBytes + 1);
        if (!bytes) return refuse(bytes.problems().front().what);
        const std::size_t size = bytes->size();
        files.push_back({name, parseAnswers(std::move(bytes).value())});
        if (files.back().answers) bytes_ += size;
    }

    const std::string ignored_;
    std::size_t bytes_ = 0, maxFiles_ = kMaxHandedInFiles;
};

}  // namespace

Result<std::vector<HandedIn>> handedInFiles(const std::string& folder, const std::string& ignored) {
    std::error_code error;
    const bool isFile = std::filesystem::is_regular_file(folder, error);
    if (isFile && !hasZipSuffix(folder))
        return Problem{folder, "this is a file; name the folder or zip archive that has the answers files"};
    HandedInCollector collector(ignored);
    if (Problems problems = collector.addContents(*collector.disk, folder, {}, isFile); !problems.empty())
        return problems;
    if (collector.isFull())
        return Problem{folder,
                       "it has more than 20,000 files or 500 MB of answers; grade its subfolders one by one"};
    if (collector.files.empty())
        return Problem{folder, "it has no files; put the students' answers files into it"};
    std::ranges::sort(collector.files, {}, &HandedIn::file);
    return std::move(collector.files);
}

}  // namespace rondo
