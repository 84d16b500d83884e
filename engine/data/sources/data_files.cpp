#include "engine/data/sources/data_files.h"

#include <chrono>
#include <filesystem>
#include <limits>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "engine/base/result.h"
#include "engine/base/user_path.h"
#include "engine/data/held_back.h"
#include "engine/data/images/cifar.h"
#include "engine/data/images/idx.h"
#include "engine/data/tables/client_tables.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kQuickBytes = 4'000'000;
constexpr std::size_t kQuickTable = 1'000'000;  // which takes 40 ms, at each letter of a label that is typed
constexpr std::size_t kWhole = std::numeric_limits<std::size_t>::max();

/// A file's time and size, which show whether it has changed.
struct FileStamp {
    std::string file;
    fs::file_time_type written;
    std::uintmax_t size = 0;
    bool operator==(const FileStamp&) const = default;
};

FileStamp fileStampOf(const std::string& file) {
    std::error_code error;
    return {file, fs::last_write_time(file, error), fs::file_size(file, error)};
}

/// Remembers what was found in some files until one of them changes.
template <class Found>
class FileCache {
  public:
    std::optional<Found> find(const std::vector<FileStamp>& files) const {
        const std::lock_guard lock(mutex_);
        const auto known = known_.find(files.front().file);
        return known != known_.end() && known->second.first == files ? std::optional(known->second.second)
                                                                     : std::nullopt;
    }
    /// The same where only what was found tells which files belong to the first.
    std::optional<Found> findAt(const std::string& first) const {
        const std::lock_guard lock(mutex_);
        const auto known = known_.find(first);
        if (known == known_.end()) return std::nullopt;
        for (const FileStamp& file : known->second.first)
            if (fileStampOf(file.file) != file) return std::nullopt;
        return known->second.second;
    }
    void keep(const std::vector<FileStamp>& files, const Found& found) {
        const std::lock_guard lock(mutex_);
        known_.insert_or_assign(files.front().file, std::pair(files, found));
    }

  private:
    mutable std::mutex mutex_;
    std::map<std::string, std::pair<std::vector<FileStamp>, Found>> known_;
};

/// Remembers for a second that these settings lead to no data. A search that finds nothing takes longest, and
/// a form repeats it many times for each key typed.
class MissingData {
  public:
    bool knows(const DataSpec& data) const {
        const std::lock_guard lock(mutex_);
        return data == data_ && Clock::now() < until_;
    }
    void note(const DataSpec& data) {
        const std::lock_guard lock(mutex_);
        data_ = data;
        until_ = Clock::now() + std::chrono::seconds(1);
    }

  private:
    using Clock = std::chrono::steady_clock;
    mutable std::mutex mutex_;
    DataSpec data_;
    Clock::time_point until_;
};

FileFacts remembered(const IdxData& data) {
    static FileCache<FileFacts> memory;
    const IdxSet set = findIdxSet(resolvedPath(data.path), true);
    const std::vector<FileStamp> files{fileStampOf(set.trainImages), fileStampOf(set.trainLabels),
                                       fileStampOf(set.testImages), fileStampOf(set.testLabels)};
    auto facts = memory.find(files);
    if (!facts) memory.keep(files, *(facts = idxFacts({data.path, 0, 0})));
    if (data.train > 0) facts->train = std::min(data.train, facts->train);
    return *facts;
}

FileFacts remembered(const TextData& data, std::size_t most) {
    struct Symbols {
        std::int64_t count = 0;
        std::size_t bytes = 0;  ///< in which they were counted
        std::string encoding;
    };
    static FileCache<Symbols> memory;
    const std::vector<FileStamp> files{fileStampOf(resolvedPath(data.path))};
    auto symbols = memory.find(files);
    if (!symbols || symbols->bytes < most || symbols->encoding != data.encoding)
        memory.keep(files, *(symbols = Symbols{static_cast<std::int64_t>(alphabetOf(data, most).size()), most,
                                               data.encoding}));
    return {{{data.length}, symbols->count, data.length}, data.train};
}

FileFacts remembered(const CsvData& data, std::size_t most) {
    struct Rows {
        FileFacts facts;
        CsvData settings;
        std::size_t bytes = 0;  ///< in which they were counted
    };
    static FileCache<Rows> memory;
    // The beginning of a table need not contain every client.
    if (!data.use.clientColumn.empty() || !data.client.empty()) most = kWhole;
    std::vector<FileStamp> files{fileStampOf(resolvedPath(data.path))};
    if (!data.testPath.empty()) files.push_back(fileStampOf(resolvedPath(data.testPath)));
    for (const std::string& folder : {data.path, data.testPath})
        for (const std::string& table : clientTablesIn(folder)) files.push_back(fileStampOf(table));
    auto rows = memory.find(files);
    if (!rows || rows->settings != data || rows->bytes < most)
        memory.keep(files, *(rows = Rows{csvFacts(data, most), data, most}));
    return rows->facts;
}

template <class Own>
FileFacts withoutTest(const OwnSamples& own, const Own& data) {
    FileFacts facts = own.all;
    facts.holdsOutTest = !own.hasTest;
    if (!own.hasTest) facts.train -= heldBackOf(facts.train, data.test, data.path, "sample");
    if (data.train > 0) facts.train = std::min(data.train, facts.train);
    return facts;
}

template <class Own>
FileFacts rememberedOwn(const Own& data, const auto& look) {
    static FileCache<std::pair<Own, OwnSamples>> memory;
    auto own = memory.findAt(resolvedPath(data.path));
    if (!own || own->first != data) {
        own = {data, look()};
        std::vector<FileStamp> files;
        for (const std::string& file : own->second.files) files.push_back(fileStampOf(file));
        memory.keep(files, *own);
    }
    return withoutTest(own->second, data);
}

FileFacts remembered(const ImagesData& data) {
    return rememberedOwn(data, [&] { return lookAt(data); });
}
FileFacts remembered(const NpyData& data) {
    return rememberedOwn(data, [&] { return lookAt(data, kQuickBytes); });
}

/// A pipe can be read only once, which the run itself has to do.
bool canBeReadAgain(const std::string& path) {
    std::error_code error;
    return fs::is_regular_file(resolvedPath(path), error) || fs::is_directory(resolvedPath(path), error);
}

std::optional<FileFacts> quickLook(const IdxData& data) {
    return remembered(data);
}
std::optional<FileFacts> quickLook(const TextData& data) {
    if (!canBeReadAgain(data.path)) return std::nullopt;
    return remembered(data, kQuickBytes);
}
std::optional<FileFacts> quickLook(const CsvData& data) {
    if (!canBeReadAgain(data.path) || (!data.testPath.empty() && !canBeReadAgain(data.testPath)))
        return std::nullopt;
    return remembered(data, kQuickTable);
}
std::optional<FileFacts> quickLook(const ImagesData& data) {
    return remembered(data);
}
std::optional<FileFacts> quickLook(const NpyData& data) {
    return remembered(data);
}

std::optional<FileFacts> quickLook(const CifarData& data) {
    const CifarFiles files = findCifar(data);
    return FileFacts{{data.shape().dims, files.classes}, files.trainSamples};
}

FileFacts wholeLook(const CifarData& data) {
    return *quickLook(data);
}
FileFacts wholeLook(const IdxData& data) {
    return idxFacts(data);
}
FileFacts wholeLook(const TextData& data) {
    return remembered(data, kWhole);
}
FileFacts wholeLook(const CsvData& data) {
    return remembered(data, kWhole);
}
FileFacts wholeLook(const ImagesData& data) {
    return remembered(data);
}
FileFacts wholeLook(const NpyData& data) {
    return withoutTest(lookAt(data, kWhole), data);
}

}  // namespace

std::optional<FileFacts> factsOfFiles(const DataSpec& data) {
    static MissingData missing;
    const auto look = [&](const auto& kind) -> std::optional<FileFacts> {
        if constexpr (requires { kind.path; }) {
            if (kind.path.empty() || missing.knows(data)) return std::nullopt;
            try {
                return quickLook(kind);
            } catch (const BadInput&) {
                missing.note(data);  // the problem is reported when the data is read
            }
        }
        return std::nullopt;
    };
    return std::visit(look, data);
}

std::optional<FileFacts> requireFiles(const DataSpec& data) {
    const auto look = [](const auto& kind) -> std::optional<FileFacts> {
        if constexpr (requires { kind.path; }) return wholeLook(kind);
        return std::nullopt;
    };
    return std::visit(look, data);
}

DataFacts impliedFacts(const DataSpec& data) {
    return std::visit(
        [&](const auto& kind) -> DataFacts {
            return {kind.shape(), kind.train > 0 ? std::optional(kind.train) : std::nullopt, 0,
                    !filesDecideShape(data)};
        },
        data);
}

DataFacts inspectData(const DataSpec& data) {
    if (const auto files = factsOfFiles(data))
        return {files->shape,       files->train,      files->clients,     true,
                files->clientNames, files->classNames, files->holdsOutTest};
    return impliedFacts(data);
}

ResolvedRun resolveRun(RunSpec spec) {
    DataFacts data = inspectData(dataOf(spec));
    return {std::move(spec), std::move(data)};
}

}  // namespace rondo
