#include "engine/data/folders/class_download.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "engine/base/typed_input.h"
#include "engine/data/folders/file_tree.h"

namespace rondo {

namespace {

using TreeEntries = std::vector<FileTree::Entry>;

bool isAddedBySystem(const FileTree::Entry& entry) {
    const std::string& name = entry.name;
    return name.starts_with("._") || (entry.isFolder && name.starts_with('.')) || name == ".DS_Store" ||
           name == "__MACOSX" || name == "__pycache__" || name == "Thumbs.db" || name == "desktop.ini";
}

bool hasZipSuffix(const std::string& file) {
    return sameName(std::filesystem::path(file).extension().string(), ".zip");
}

bool hasMoreEntriesThan(const FileTree& tree, const std::string& root, std::size_t limit) {
    std::vector<std::string> folders{root};
    for (std::size_t next = 0, count = 0; next < folders.size(); ++next)
        for (const FileTree::Entry& entry : valueOrThrow(tree.list(folders[next]))) {
            if (isAddedBySystem(entry)) continue;
            if (++count > limit) return true;
            if (entry.isFolder) folders.push_back(entry.path);
        }
    return false;
}

class DownloadReader {
  public:
    DownloadReader(std::string ignored, const std::function<bool(const SubmittedFile&)>& visit)
        : ignored_(std::move(ignored)), visit_(visit) {}

    /// These throw BadInput if the folder or archive itself cannot be read.
    void readFolder(const std::string& folder) { readEntries(*disk_, entriesOf(*disk_, folder), {}, true); }
    /// Compressing a folder puts that folder into the archive. It is not a student's.
    void readArchive(const std::string& archive) {
        const auto tree = filesInZip(archive);
        TreeEntries entries = entriesOf(*tree, archive);
        SubmittedFile parent;
        while (entries.size() == 1 && entries[0].isFolder && parent.path.size() < kMaxPathBytes &&
               !platformNames({&entries[0].name, 1}, {}, 1)[0]) {
            parent.path += (parent.path.empty() ? "" : "/") + entries[0].name;
            entries = entriesOf(*tree, entries[0].path);
        }
        readEntries(*tree, entries, parent, true);
    }

  private:
    static constexpr std::size_t kMaxPathBytes = 1000, kMaxDepth = 16, kMaxArchiveEntries = 2000,
                                 kMaxNestedBytes = 100'000'000;

    TreeEntries entriesOf(const FileTree& tree, const std::string& folder) const {
        TreeEntries entries = valueOrThrow(tree.list(folder));
        std::erase_if(entries, [&](const FileTree::Entry& entry) {
            std::error_code unknown;
            return isAddedBySystem(entry) ||
                   (&tree == disk_.get() && std::filesystem::equivalent(entry.path, ignored_, unknown));
        });
        std::ranges::sort(entries, {}, &FileTree::Entry::name);
        return entries;
    }

    /// A platform's names count at any depth, except within what one of its students has uploaded.
    void readEntries(const FileTree& tree, const TreeEntries& entries, const SubmittedFile& parent,
                     bool isTop) {
        std::vector<std::string> names(entries.size());
        std::ranges::transform(entries, names.begin(), &FileTree::Entry::name);
        const auto platform = platformNames(names, parent.path, isTop ? 1 : 2);
        for (std::size_t i = 0; i < entries.size() && !stopped_; ++i) {
            SubmittedFile file = parent;
            file.path += (parent.path.empty() ? "" : "/") + names[i];
            file.name = names[i];
            file.onDisk = &tree == disk_.get() ? entries[i].path : "";
            if (isTop) file.entry = file.path;
            if (platform[i] && !parent.submitter) {
                file.entry = file.path;
                file.submitter = platform[i]->submitter;
                if (!platform[i]->original.empty()) file.name = platform[i]->original;
            }
            readEntry(tree, entries[i], std::move(file), isTop);
        }
    }

    void readEntry(const FileTree& tree, const FileTree::Entry& entry, SubmittedFile file, bool isTop) {
        const auto refuse = [](const char* why) { throw BadInput(Problem{{}, why}); };
        try {
            if (entry.isFolder && entry.isLink && !isTop) refuse("a link to a folder, which is not followed");
            if (std::cmp_greater(std::ranges::count(file.path, '/'), kMaxDepth))
                refuse("nested too deeply to be read");
            if (!entry.isFolder && !entry.isRegularFile) refuse("not a regular file");
            if (entry.isFolder || hasZipSuffix(entry.name)) {
                const auto archive = entry.isFolder ? nullptr : openedArchive(tree, entry, file);
                const TreeEntries entries = entriesOf(archive ? *archive : tree, entry.path);
                if (entries.empty()) refuse("it contains no files");
                return readEntries(archive ? *archive : tree, entries, file, false);
            }
            file.read = [&](std::size_t maxBytes) { return tree.read(entry.path, maxBytes); };
        } catch (const BadInput& bad) {
            file.read = [why = bad.problems().front().what](std::size_t) { return Problem{{}, why}; };
        }
        stopped_ = !visit_(file);
    }

    /// One student's archives must not use up the time or memory of the whole class.
    std::shared_ptr<const FileTree> openedArchive(const FileTree& tree, const FileTree::Entry& entry,
                                                  const SubmittedFile& file) {
        std::shared_ptr<const FileTree> archive;
        if (&tree == disk_.get()) {
            archive = filesInZip(entry.path);
        } else {
            std::size_t& used = nestedBytes_[file.entry];
            std::string bytes = valueOrThrow(tree.read(entry.path, kMaxNestedBytes + 1 - used));
            if (used += bytes.size(); used > kMaxNestedBytes)
                throw BadInput(
                    Problem{{}, "this student's archives exceed 100 MB; unpack the download first"});
            archive = filesInZip(entry.path, std::move(bytes));
        }
        if (hasMoreEntriesThan(*archive, entry.path, kMaxArchiveEntries))
            throw BadInput(Problem{{}, "it has more than 2,000 files; unpack those that you need"});
        return archive;
    }

    const std::shared_ptr<const FileTree> disk_ = filesOnDisk();
    const std::string ignored_;
    const std::function<bool(const SubmittedFile&)>& visit_;
    std::map<std::string, std::size_t> nestedBytes_;  ///< of archives within archives, by entry
    bool stopped_ = false;
};

}  // namespace

Problems visitDownload(const std::string& download, const std::string& ignored,
                       const std::function<bool(const SubmittedFile&)>& visit) {
    std::error_code error;
    const bool isFile = std::filesystem::is_regular_file(download, error);
    if (isFile && !hasZipSuffix(download))
        return {{download, "this is a file; name the folder or zip archive that has the students' files"}};
    try {
        DownloadReader reader(ignored, visit);
        isFile ? reader.readArchive(download) : reader.readFolder(download);
    } catch (const BadInput& bad) {
        return bad.problems();
    }
    return {};
}

std::string markedForExcel(const std::string& csv) {
    return std::ranges::any_of(csv, [](unsigned char c) { return c > 127; }) ? "\xEF\xBB\xBF" + csv : csv;
}

}  // namespace rondo
