#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <cstdio>
#include <deque>
#include <mutex>
#include <system_error>

#include "app/cli/commands.h"
#include "app/command_line/interrupt.h"
#include "app/command_line/joining.h"
#include "app/command_line/poll_console.h"
#include "app/command_line/program.h"
#include "app/command_line/terminal_progress.h"
#include "engine/base/streamed_file.h"
#include "engine/base/terminal.h"
#include "engine/base/text.h"
#include "engine/events/event_blocks.h"
#include "net/membership/member.h"

namespace rondo::cli {

namespace {

/// What the host may send before it gets new credit: the most that waits here.
constexpr std::int64_t kCredit = std::int64_t{4} << 20;

/// Event blocks on their way from the connection's thread to the command's.
class BlockQueue {
  public:
    void put(std::span<const std::byte> bytes) {
        {
            const std::lock_guard lock(mutex_);
            if (end_) return;
            const auto* first = reinterpret_cast<const char*>(bytes.data());
            blocks_.emplace_back(first, first + bytes.size());
        }
        changed_.notify_all();
    }
    /// Only the first end counts.
    void end(const net::MemberEnd& end) {
        {
            const std::lock_guard lock(mutex_);
            if (!end_) end_ = end;
        }
        changed_.notify_all();
    }
    /// Waits. None after the end.
    std::optional<std::string> next() {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [&] { return end_ || !blocks_.empty(); });
        if (blocks_.empty()) return std::nullopt;
        std::string block = std::move(blocks_.front());
        blocks_.pop_front();
        return block;
    }
    net::MemberEnd how() const { return *end_; }  ///< after next() has returned none

  private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<std::string> blocks_;
    std::optional<net::MemberEnd> end_;
};

/// Where the events go: to a file, to standard output, to the terminal's progress.
class EventOutput {
  public:
    explicit EventOutput(const WatchOptions& options) : options_(options) {
        if (!options.record.empty()) {
            auto opened = StreamedFile::open(options.record);
            if (!opened) throw BadInput(opened.problems());
            file_ = std::move(*opened);
        }
        if (!options.stream && !options.quiet) progress_.emplace();
    }
    /// False if standard output has been closed.
    bool write(const std::string& block) {
        const bool open = !options_.stream || writeData(STDOUT_FILENO, block);
        if (file_) require(file_->write(block));
        if (!progress_ && !file_) return open;
        events_.clear();
        if (const auto problem = reader_.feed(block, events_)) throw std::runtime_error(problem->text());
        for (const Event& event : events_) {
            if (const auto* gap = std::get_if<EventsDropped>(&event)) dropped_ += gap->count;
            if (file_ && std::holds_alternative<RunStarted>(event)) require(file_->replaceContents());
        }
        if (progress_) progress_->publish(std::span<Event>(events_));
        return open;
    }
    void finish() {
        progress_.reset();
        if (file_) require(file_->close());
        if (dropped_ == 0 || options_.parent.json) return;
        std::fprintf(stderr, "rondo-cli watch: this viewer fell behind, so the host dropped %s%s%s\n",
                     counted(dropped_, "event").c_str(), file_ ? " from " : "", options_.record.c_str());
    }

  private:
    void require(bool written) const {
        if (written) return;
        const std::string why = file_->failure("the recording", errno);
        throw std::runtime_error(options_.record + ": " + why);
    }

    const WatchOptions& options_;
    std::unique_ptr<StreamedFile> file_;
    std::optional<TerminalProgress> progress_;
    BlockReader reader_;
    std::vector<Event> events_;
    std::uint64_t dropped_ = 0;
};

}  // namespace

int watchCommand(const WatchOptions& options) {
    const HostToJoin host =
        hostToJoin(options.join, codeGiven(options.code), options.fingerprint, options.plain);
    EventOutput output(options);
    BlockQueue blocks;
    const auto leave = [&] { blocks.end({.why = "left", .joined = true}); };
    const Interrupt interrupt(leave);
    std::optional<InputReader> parent;
    if (options.parent.leaveOnEof) parent.emplace(leave);
    const JoinReport report("rondo-cli watch", options.parent, true);
    report.tell({.kind = JoinStatus::Kind::Dialling});

    PollConsole polls({.host = host, .name = options.name});
    net::IoThread io;
    net::MemberOptions joining;
    joining.url = host.url;
    joining.code = host.code;
    joining.fingerprint = host.fingerprint;
    joining.role = net::Role::Viewer;
    joining.name = options.name.empty() ? "viewer" : options.name;
    joining.credit = 0;  // given below, as blocks are written
    std::optional<net::Member> member(
        std::in_place, io, joining,
        net::MemberHandlers{
            .joined =
                [&](const net::Welcome& welcome) {
                    report.tell({.kind = JoinStatus::Kind::Joined, .name = welcome.name});
                    if (!options.quiet && !options.stream && isAttended(options.parent)) polls.start();
                    blocks.put({});  // for which the loop below gives the first credit
                },
            .binaryMessage =
                [&](const net::FrameHeader& header, std::span<const std::byte> body) {
                    if (header.kind == net::FrameHeader::Kind::Events) blocks.put(body);
                },
            .controlMessage = [](const net::ControlMessage&) {},
            .closed = [&](const net::MemberEnd& end) { blocks.end(end); },
        });
    while (const auto block = blocks.next()) {
        // Credit for a block only when it is taken: if this program is slow, the host drops samples for it
        // and goes on.
        const auto taken = static_cast<std::int64_t>(block->size());
        member->send(net::Credit{taken > 0 ? taken : kCredit});
        if (!output.write(*block)) blocks.end({.why = "standard output was closed", .joined = true});
    }
    output.finish();
    member.reset();
    const net::MemberEnd how = blocks.how();
    return report.over(how.why, how.joined && how.code == net::CloseCode::Normal, how.mayRetry);
}

}  // namespace rondo::cli
