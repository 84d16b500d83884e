#pragma once

#include <memory>
#include <mutex>

#include "engine/training/ranks/data_source.h"

namespace rondo::cli {

/// Keeps generated data, since the next run mostly uses the same. Files are read again, as they may have
/// changed. Thread: any.
class DataCache {
  public:
    /// The cache must outlive it.
    DataSource source() {
        return [this](const RunSpec& spec, const LoadWatch& watch) {
            if (isFromFiles(spec.data)) return loadData(spec, watch);
            const std::lock_guard lock(mutex_);
            if (!data_ || !(spec_ == spec.data) || seed_ != spec.seed) {
                data_ = nullptr;  // before loading, so that only one is in memory
                data_ = loadData(spec, watch);
                spec_ = spec.data;
                seed_ = spec.seed;
            }
            return data_;
        };
    }

  private:
    std::mutex mutex_;
    std::shared_ptr<const Dataset> data_;
    DataSpec spec_;
    std::int64_t seed_ = 0;
};

}  // namespace rondo::cli
