#include "engine/data/decoded_files.h"

#include <sys/stat.h>

#include <list>
#include <mutex>
#include <unordered_map>
#include <utility>

namespace rondo {

namespace {

struct DecodedStore {
    struct Entry {
        Decoding decoding;
        std::shared_ptr<const void> result;
        std::size_t bytes = 0;
    };
    using Place = std::list<Entry>::iterator;

    std::mutex mutex;
    std::list<Entry> entries;  ///< the one that was used last comes first
    std::unordered_map<std::string, Place> byKey;
    std::size_t bytes = 0, maxBytes = 0;

    static DecodedStore& instance() {
        static DecodedStore store;
        return store;
    }
    void drop(Place entry) {
        bytes -= entry->bytes;
        byKey.erase(entry->decoding.key);
        entries.erase(entry);
    }
    void shrink() {
        while (bytes > maxBytes) drop(std::prev(entries.end()));
    }
};

}  // namespace

std::string stampOfFile(const std::string& file) {
    struct stat status = {};
    if (::stat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return {};
    // A copy can keep the time of modification, but not that of the last change.
    return std::to_string(status.st_ino) + ' ' + std::to_string(status.st_size) + ' ' +
           std::to_string(status.st_mtim.tv_sec) + '.' + std::to_string(status.st_mtim.tv_nsec) + ' ' +
           std::to_string(status.st_ctim.tv_sec) + '.' + std::to_string(status.st_ctim.tv_nsec);
}

void keepDecodedFiles(std::size_t maxBytes) {
    DecodedStore& store = DecodedStore::instance();
    const std::lock_guard lock(store.mutex);
    store.maxBytes = maxBytes;
    store.shrink();
}

bool Decoding::isWorthKeeping(std::size_t bytes) const {
    DecodedStore& store = DecodedStore::instance();
    const std::lock_guard lock(store.mutex);
    return !stamp.empty() && bytes < store.maxBytes;
}

void Decoding::keep(std::shared_ptr<const void> result, std::size_t bytes) const {
    constexpr std::size_t kEntryBytes = 256;
    bytes += kEntryBytes + 2 * key.size();
    if (!isWorthKeeping(bytes)) return;
    DecodedStore& store = DecodedStore::instance();
    const std::lock_guard lock(store.mutex);
    if (const auto earlier = store.byKey.find(key); earlier != store.byKey.end()) store.drop(earlier->second);
    store.entries.push_front({*this, std::move(result), bytes});
    store.byKey[key] = store.entries.begin();
    store.bytes += bytes;
    store.shrink();
}

std::shared_ptr<const void> Decoding::findAny() const {
    DecodedStore& store = DecodedStore::instance();
    const std::lock_guard lock(store.mutex);
    const auto found = store.byKey.find(key);
    if (found == store.byKey.end() || found->second->decoding.stamp != stamp) return nullptr;
    store.entries.splice(store.entries.begin(), store.entries, found->second);
    return found->second->result;
}

}  // namespace rondo
