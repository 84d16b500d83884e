#pragma once

#include <condition_variable>
#include <list>
#include <memory>
#include <mutex>
#include <string>

#include "engine/training/ranks/data_source.h"

namespace rondo::cli {

/// Keeps the datasets of the latest runs until their files change, and makes this process keep those files as
/// decoded (engine/data/decoded_files.h) for runs with other seeds. Thread: any.
class DataCache {
  public:
    DataCache();
    /// The cache must outlive it.
    DataSource source() {
        return [this](const RunSpec& spec, const LoadWatch& watch) { return get(spec, watch); };
    }

  private:
    struct Entry {
        DataSpec spec;
        std::int64_t seed = 0;
        std::size_t stamp = 0;                     ///< of all its files
        std::shared_ptr<const Dataset> data = {};  ///< null while it is being loaded
    };
    std::shared_ptr<const Dataset> get(const RunSpec& spec, const LoadWatch& watch);
    bool mustWait(const Entry& wanted) const;
    void shrinkTo(std::size_t bytes);

    const std::size_t maxBytes_;
    std::mutex mutex_;
    std::condition_variable_any loaded_;
    std::list<Entry> entries_;  ///< the one that was used last comes first
};

}  // namespace rondo::cli
