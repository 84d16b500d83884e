#include "engine/events/recording.h"

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <iterator>
#include <memory>
#include <mutex>
#include <new>
#include <thread>

#include "engine/base/streamed_file.h"
#include "engine/base/text.h"
#include "engine/events/event_blocks.h"

namespace rondo {

namespace {
constexpr std::size_t kQueued = 65536;
constexpr std::size_t kBlockBytes = 256u << 10;
/// Together with the waits below, no event is older than a second when it is written.
constexpr std::chrono::milliseconds kBlockTime{700};
constexpr std::chrono::milliseconds kIdle{200};
/// Between two looks at a queue that fills slowly, so that a run of many small batches doesn't wake this
/// thread for each.
constexpr std::chrono::milliseconds kPause{100};
using Clock = std::chrono::steady_clock;
}  // namespace

struct Recorder::Impl {
    Impl(std::unique_ptr<StreamedFile> opened, std::string name, WhenFull whenFull)
        : queue(kQueued, {}, whenFull),
          file(std::move(name)),
          out(std::move(opened)),
          thread([this] { run(); }) {}
    ~Impl() { finish(); }

    void finish() {
        if (!thread.joinable()) return;
        queue.close();
        thread.join();
    }

    void run() {
        try {
            record();
        } catch (const std::bad_alloc&) {
            errno = ENOMEM;
            fail();
        }
        queue.close();  // publishing threads no longer wait for this recording
        if (!out->close()) fail();
    }

    void record() {
        BlockWriter writer;
        std::vector<Event> batch;
        bool healthy = write(BlockWriter::header());
        Clock::time_point closeBy = Clock::now() + kBlockTime;
        while (queue.wait(kIdle) && healthy) {
            queue.gather(kPause);
            bool ended = false;
            if (writer.pendingBytes() == 0) closeBy = Clock::now() + kBlockTime;
            queue.drain(batch);
            for (Event& event : batch) {
                if (auto* started = std::get_if<RunStarted>(&event)) {
                    healthy = healthy && checked(out->replaceContents());
                    addDemoTo(started->spec);
                }
                writer.add(event);
                ended = ended || std::holds_alternative<RunEnded>(event);
                if (writer.pendingBytes() >= kBlockBytes) healthy = healthy && write(writer.takeBlock());
            }
            if (ended || Clock::now() >= closeBy) healthy = healthy && write(writer.takeBlock());
        }
        if (healthy) write(writer.takeBlock());
    }

    void addDemoTo(std::string& settings) {
        const std::lock_guard lock(mutex);
        if (!demo.empty() && settings.ends_with('}'))
            settings.insert(settings.size() - 1, ",\"demo\":" + demo);
    }

    bool write(const std::string& block) { return checked(out->write(block)); }
    bool checked(bool succeeded) {
        if (!succeeded) fail();
        return succeeded;
    }

    void fail() {
        const std::string why = out->failure("the recording", errno);
        const std::lock_guard lock(mutex);
        if (problem.empty()) problem = file + ": " + why;
    }

    EventQueue queue;
    const std::string file;
    const std::unique_ptr<StreamedFile> out;
    mutable std::mutex mutex;
    std::string problem, demo;
    std::thread thread;  // last: it uses everything above
};

Recorder::Recorder(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Recorder::~Recorder() = default;

Result<std::unique_ptr<Recorder>> Recorder::create(const std::string& file, WhenFull whenFull) {
    auto opened = StreamedFile::open(file);
    if (!opened) return opened.problems();
    return std::unique_ptr<Recorder>(
        new Recorder(std::make_unique<Impl>(std::move(*opened), file, whenFull)));
}

bool isBeingRecorded(const std::string& file) {
    return StreamedFile::isBeingWritten(file);
}

void Recorder::attachDemo(std::string json) {
    constexpr std::size_t kMaxDemoBytes = 64U << 10;
    const std::lock_guard lock(impl_->mutex);
    if (json.size() <= kMaxDemoBytes) impl_->demo = std::move(json);
}

std::uint64_t Recorder::dropped() const {
    return impl_->queue.dropped();
}

void Recorder::publish(std::span<Event> batch) {
    impl_->queue.publish(batch);
}
void Recorder::finish() {
    impl_->finish();
}
bool Recorder::failed() const {
    return !failure().empty();
}
std::string Recorder::failure() const {
    const std::lock_guard lock(impl_->mutex);
    return impl_->problem;
}
std::string Recorder::missing() const {
    const std::lock_guard lock(impl_->mutex);
    if (!impl_->problem.empty() || dropped() == 0) return impl_->problem;
    return impl_->file + ": the recording is missing " + counted(dropped(), "event") +
           ", because the run produced events faster than they could be written";
}

namespace {
// Small, so that a hostile file's tightly packed blocks are looked at one by one.
constexpr std::size_t kFilePiece = 16u << 10;

/// Looks for a run without an end, which is all that shows where a file is cut between two blocks.
class OpenRun {
  public:
    void take(const std::vector<Event>& events) {
        count_ += events.size();
        for (const Event& event : events) {
            const auto* changed = std::get_if<RunStateChanged>(&event);
            if (std::holds_alternative<RunStarted>(event) || (changed && !isFinal(changed->state)))
                open_ = true;
            if (std::holds_alternative<RunEnded>(event)) open_ = false;
        }
    }
    std::optional<Problem> problem(const std::string& file) const {
        if (count_ == 0) return Problem{file, "the recording is truncated and contains no events"};
        if (!open_) return std::nullopt;
        return Problem{file, "the recording is truncated after " + counted(count_, "event") +
                                 "; the end of the run is missing"};
    }

  private:
    std::uint64_t count_ = 0;
    bool open_ = false;
};
}  // namespace

Result<RecordingEnd> readEvents(const std::string& file, FunctionRef<bool(std::vector<Event>&)> take) {
    const auto close = [](std::FILE* f) { std::fclose(f); };
    const std::unique_ptr<std::FILE, decltype(close)> input(std::fopen(file.c_str(), "rb"), close);
    if (!input) return Problem{file, std::string("cannot open the file: ") + std::strerror(errno)};

    BlockReader reader;
    std::vector<char> piece(kFilePiece);
    std::vector<Event> events;
    OpenRun run;
    std::uint64_t read = 0;
    std::optional<Problem> damage;
    while (!damage) {
        errno = 0;
        const std::size_t n = std::fread(piece.data(), 1, piece.size(), input.get());
        if (n == 0) {
            if (std::ferror(input.get()))
                damage = Problem{"byte " + std::to_string(read), std::strerror(errno)};
            break;
        }
        read += n;
        damage = reader.feed(std::span<const char>(piece.data(), n), events);
        run.take(events);
        if (!events.empty() && !take(events)) return RecordingEnd{};
        events.clear();
    }
    const bool nothing = reader.consumed() == 0;
    if (nothing && damage) return Problem{file, damage->text()};
    if (nothing && read == 0) return Problem{file, "the file is empty, so it is not a recording"};
    if (nothing)
        return Problem{file, "the recording is truncated in its header, after " + counted(read, "byte")};
    if (damage) return RecordingEnd{Problem{file, "the recording is readable only up to " + damage->text()}};
    if (!reader.atBoundary())
        return RecordingEnd{Problem{file, "the recording is truncated and readable only up to byte " +
                                              std::to_string(reader.consumed()) + " of " +
                                              std::to_string(read)}};
    return RecordingEnd{run.problem(file)};
}

Result<Recording> readRecording(const std::string& file, std::size_t most) {
    Recording recording;
    bool full = false;
    const auto outcome = readEvents(file, [&](std::vector<Event>& events) {
        full = recording.events.size() + events.size() > most;
        if (full) events.resize(most - recording.events.size());
        recording.events.insert(recording.events.end(), std::make_move_iterator(events.begin()),
                                std::make_move_iterator(events.end()));
        return !full;
    });
    if (!outcome) return outcome.problems();
    recording.cut = outcome->cut;
    if (full)
        recording.cut = Problem{
            file, "the recording is too long; only its first " + std::to_string(most) + " events were read"};
    return recording;
}

}  // namespace rondo
