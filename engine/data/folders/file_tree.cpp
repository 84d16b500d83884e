#include "engine/data/folders/file_tree.h"

#include <zip.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>

#include "engine/base/text_file.h"
#include "engine/data/decoded_files.h"
#include "engine/data/file_problem.h"

namespace rondo {

namespace {

class DiskTree final : public FileTree {
  public:
    Result<std::vector<Entry>> list(const std::string& folder) const override {
        std::vector<Entry> entries;
        std::error_code error, ignored;
        for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
             entry.increment(error))
            entries.push_back({entry->path().filename().string(), entry->path().string(),
                               entry->is_directory(ignored), entry->is_regular_file(ignored),
                               entry->is_symlink(ignored)});
        if (error) return Problem{folder, "can't be read: " + error.message()};
        return entries;
    }
    Result<std::string> read(const std::string& file, std::size_t maxBytes) const override {
        return beginningOf(file, maxBytes);
    }
    std::string stampOf(const std::string& file) const override { return stampOfFile(file); }
};

/// Some archivers write backslashes, or begin names with "/" or "./".
std::string normalisedZipName(std::string_view name) {
    std::string path = "/";
    for (const char c : name) {
        if (c != '/' && c != '\\')
            path += c;
        else if (path.ends_with("/."))
            path.pop_back();
        else if (!path.ends_with('/'))
            path += '/';
    }
    return path;
}

class ZipTree final : public FileTree {
  public:
    /// It reads `file` unless there are `bytes`.
    ZipTree(const std::string& file, std::optional<std::string> bytes)
        : file_(file), bytes_(std::move(bytes)), stamp_(bytes_ ? "" : stampOfFile(file)) {
        zip_error_t error;
        zip_error_init(&error);
        zip_source_t* source = bytes_ ? zip_source_buffer_create(bytes_->data(), bytes_->size(), 0, &error)
                                      : zip_source_file_create(file.c_str(), 0, -1, &error);
        if (source) archive_.reset(zip_open_from_source(source, ZIP_RDONLY, &error));
        const std::string why = zip_error_strerror(&error);
        zip_error_fini(&error);
        if (!archive_) {
            zip_source_free(source);
            refuseFile(file, "is not a folder or a readable zip archive (" + why + ")");
        }
        const auto count = static_cast<zip_uint64_t>(zip_get_num_entries(archive_.get(), 0));
        for (zip_uint64_t i = 0; i < count; ++i)
            if (const char* name = zip_get_name(archive_.get(), i, 0)) indices_[normalisedZipName(name)] = i;
    }

    /// Folders need not have entries of their own, so they are derived from the names of their contents.
    Result<std::vector<Entry>> list(const std::string& folder) const override {
        const std::string prefix = folder.substr(file_.size()) + '/';
        std::vector<Entry> entries;
        for (auto at = indices_.upper_bound(prefix); at != indices_.end() && at->first.starts_with(prefix);) {
            const std::size_t slash = at->first.find('/', prefix.size());
            const std::string path = at->first.substr(0, slash);
            const bool isFolder = slash != std::string::npos;
            entries.push_back({path.substr(prefix.size()), file_ + path, isFolder, !isFolder});
            // '0' follows '/' in ASCII, so this skips the folder's contents.
            at = isFolder ? indices_.lower_bound(path + '0') : std::next(at);
        }
        return entries;
    }

    Result<std::string> read(const std::string& file, std::size_t maxBytes) const override {
        const auto index = indices_.find(file.substr(file_.size()));
        if (index == indices_.end()) return Problem{file, "no such file"};
        const auto failure = [&](const std::string& why) {
            return Problem{file, "can't be read from the archive (" + why + ")"};
        };
        const std::lock_guard lock(mutex_);
        const std::unique_ptr<zip_file_t, decltype(&zip_fclose)> entry(
            zip_fopen_index(archive_.get(), index->second, 0), zip_fclose);
        if (!entry) return failure(zip_strerror(archive_.get()));
        std::string bytes;
        std::array<char, 65'536> block;
        while (bytes.size() < maxBytes) {
            const zip_int64_t count =
                zip_fread(entry.get(), block.data(), std::min(block.size(), maxBytes - bytes.size()));
            if (count < 0) return failure(zip_file_strerror(entry.get()));
            if (count == 0) break;
            bytes.append(block.data(), static_cast<std::size_t>(count));
        }
        return bytes;
    }
    std::string stampOf(const std::string& /*file*/) const override { return stamp_; }

  private:
    std::string file_;
    std::optional<std::string> bytes_;
    std::string stamp_;
    std::map<std::string, zip_uint64_t> indices_;  ///< by normalised name
    mutable std::mutex mutex_;                     ///< libzip allows one thread at a time per archive
    std::unique_ptr<zip_t, decltype(&zip_discard)> archive_{nullptr, zip_discard};
};

}  // namespace

std::shared_ptr<const FileTree> filesOnDisk() {
    return std::make_shared<DiskTree>();
}

std::shared_ptr<const FileTree> filesInZip(const std::string& archive) {
    return std::make_shared<ZipTree>(archive, std::nullopt);
}

std::shared_ptr<const FileTree> filesInZip(const std::string& name, std::string bytes) {
    return std::make_shared<ZipTree>(name, std::move(bytes));
}

}  // namespace rondo
