#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "engine/outside/live/job_records.h"

namespace rondo::live {

/// Where a job's records come from.
class RecordSource {
  public:
    virtual ~RecordSource() = default;
    /// Passes on what is new, without waiting. Returns false once nothing more can come. Throws BadInput.
    virtual bool readInto(JobRecords& records) = 0;
    /// The folder with the job's profiler traces; empty if it is on another computer.
    virtual std::string profileFolder() const { return {}; }
};

/// True for the name of a file that rondo_watch.py writes.
bool isRecordFile(std::string_view name);
bool isRecordFolder(const std::string& path);

/// It opens only regular files that are directly in the folder, which need not exist yet.
std::unique_ptr<RecordSource> recordsInFolder(std::string folder);
/// The output of `rondo_watch.py send`.
std::unique_ptr<RecordSource> recordsInPipe(int descriptor);

}  // namespace rondo::live
