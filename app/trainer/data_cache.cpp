#include "app/trainer/data_cache.h"

#include <algorithm>
#include <filesystem>
#include <optional>

#include "engine/base/scope_exit.h"
#include "engine/data/decoded_files.h"
#include "engine/results/memory_need.h"
#include "engine/settings/run_inputs.h"

namespace rondo::cli {

namespace {

/// Of all files that the data may be read from. Empty for a pipe, or a folder too large to be watched.
std::optional<std::size_t> stampOfData(const DataSpec& data) {
    namespace fs = std::filesystem;
    constexpr std::size_t kMaxFiles = 2'000'000;
    constexpr int kMaxDepth = 10;
    std::size_t sum = 0, files = 0;  // a sum, because a folder lists its files in any order
    const auto add = [&](const std::string& file) {
        sum += std::hash<std::string>()(file + ' ' + stampOfFile(file));
    };
    const std::vector<InputFile> inputs = inputsOf(data);
    for (const InputFile& input : inputs) {
        std::error_code error;
        if (input.path.empty()) continue;
        if (!fs::is_directory(input.path, error)) {
            if (stampOfFile(input.path).empty()) return std::nullopt;
            add(input.path);
        } else if (input.reads) {
            // A folder that is the data has every file watched, and one that merely holds it only those
            // beside it.
            for (fs::recursive_directory_iterator
                     entry(input.path, fs::directory_options::follow_directory_symlink, error),
                 end;
                 !error && entry != end; entry.increment(error)) {
                if (entry.depth() >= std::min(input.depth, kMaxDepth)) entry.disable_recursion_pending();
                if (++files > kMaxFiles) return std::nullopt;
                if (input.depth > 0 || input.reads(entry->path().filename().string()))
                    add(entry->path().string());
            }
            if (error) return std::nullopt;
        } else if (input.name == "data.test_path") {
            return std::nullopt;
        }
    }
    return sum;
}

std::size_t bytesOf(const Dataset& data) {
    std::size_t bytes = 0;
    for (const Samples* samples : {&data.train, &data.test})
        bytes += samples->pixels.size() + samples->labels.size() +
                 sizeof(float) * (samples->values.size() + samples->targets.size());
    return bytes;
}

/// False for files that name their own test set and keep their order.
bool dependsOnSeed(const DataSpec& data) {
    return !std::holds_alternative<IdxData>(data) && !std::holds_alternative<CifarData>(data);
}

}  // namespace

DataCache::DataCache() : maxBytes_(static_cast<std::size_t>(std::min(freeMemory() / 16, 1e9))) {
    keepDecodedFiles(2 * maxBytes_);
}

/// A run waits for the same dataset, or for the first decoding of the same files.
bool DataCache::mustWait(const Entry& wanted) const {
    bool isBeingRead = false, wasRead = false;
    for (const Entry& entry : entries_) {
        if (entry.spec != wanted.spec || entry.stamp != wanted.stamp) continue;
        if (entry.seed == wanted.seed) return !entry.data;
        (entry.data ? wasRead : isBeingRead) = true;
    }
    return isFromFiles(wanted.spec) && isBeingRead && !wasRead;
}

void DataCache::shrinkTo(std::size_t bytes) {
    constexpr std::size_t kMaxDatasets = 32;
    std::size_t sum = 0, count = 0;
    std::erase_if(entries_, [&](const Entry& entry) {
        return entry.data && ((sum += bytesOf(*entry.data)) > bytes || ++count > kMaxDatasets);
    });
}

std::shared_ptr<const Dataset> DataCache::get(const RunSpec& spec, const LoadWatch& watch) {
    const std::optional<std::size_t> stamp = stampOfData(spec.data);
    if (!stamp) return loadData(spec, watch);
    const Entry wanted{dataOf(spec), dependsOnSeed(spec.data) ? spec.seed : 0, *stamp};
    std::unique_lock lock(mutex_);
    if (!loaded_.wait(lock, watch.stop(), [&] { return !mustWait(wanted); })) throw DataCancelled();
    const auto known = std::ranges::find_if(entries_, [&](const Entry& entry) {
        return entry.seed == wanted.seed && entry.stamp == wanted.stamp && entry.spec == wanted.spec;
    });
    if (known != entries_.end()) {
        entries_.splice(entries_.begin(), entries_, known);
        return known->data;
    }
    shrinkTo(maxBytes_);  // only now, so that even a larger dataset serves the next run
    const auto entry = entries_.insert(entries_.begin(), wanted);
    lock.unlock();
    std::shared_ptr<const Dataset> data;
    const ScopeExit publish([&] {
        lock.lock();
        entry->data = data;
        if (!data) entries_.erase(entry);
        loaded_.notify_all();
    });
    data = loadData(spec, watch);
    return std::shared_ptr<const Dataset>(data);  // a move would leave nothing to publish
}

}  // namespace rondo::cli
