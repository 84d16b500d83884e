#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/base/functions.h"
#include "engine/base/result.h"
#include "engine/events/event_queue.h"

namespace rondo {

/// Writes a recording on a thread of its own, each block with one system call. At most one second of events
/// is kept in memory, so a killed program loses no more than that. A full disk or a lost file ends the
/// recording, but never the run. If events come faster than they can be written, samples are dropped and the
/// recording has their number, or the run waits (WhenFull).
class Recorder final : public EventSink {
  public:
    /// Fails if the file can't be written or another run records to it. An existing file is replaced only
    /// when RunStarted arrives, so a run that is refused leaves it as it was. It is put back if the disk
    /// fills up.
    static Result<std::unique_ptr<Recorder>> create(const std::string& file,
                                                    WhenFull whenFull = WhenFull::Drop);
    ~Recorder() override;  ///< calls finish()
    /// Stores the `demo` object of the run's settings with them. Call it before RunStarted is published.
    void attachDemo(std::string json);

    using EventSink::publish;
    std::uint64_t dropped() const override;
    void publish(std::span<Event> batch) override;
    /// Writes all waiting events to the disk and closes the file; later events are ignored. Thread: one.
    void finish();
    /// True if writing has failed; dropped samples are no failure. Thread: any.
    bool failed() const;
    std::string failure() const override;
    /// What is missing in the file, and why; empty if it is complete. Thread: any.
    std::string missing() const;

  private:
    struct Impl;
    explicit Recorder(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

/// Whether a Recorder of any program is writing this file. False where the file system has no locks.
bool isBeingRecorded(const std::string& file);

/// Runs in virtual time are recorded completely, since their clock stands still while they wait.
inline WhenFull recorded(const RunSpec& spec) {
    return spec.runOn == RunOn::Virtual ? WhenFull::Wait : WhenFull::Drop;
}

/// Why a recording can't be read to the end of its run, if so: the file is damaged or incomplete, or the
/// program that wrote it ended before the run.
struct RecordingEnd {
    std::optional<Problem> cut;
};
/// Reads a recording in pieces: `take` gets the events of a few blocks at a time, may move from them, and
/// returns false to stop. Fails only if there is no such file or it isn't a recording. Memory: a few blocks.
Result<RecordingEnd> readEvents(const std::string& file, FunctionRef<bool(std::vector<Event>&)> take);

/// A whole recording in memory, about 130 bytes an event. `cut` is also set if it has more than `most`
/// events.
struct Recording {
    std::vector<Event> events;
    std::optional<Problem> cut;
};
inline constexpr std::size_t kMostEventsInMemory = 8'000'000;
Result<Recording> readRecording(const std::string& file, std::size_t most = kMostEventsInMemory);

}  // namespace rondo
