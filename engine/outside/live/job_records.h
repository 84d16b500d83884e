#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/functions.h"
#include "engine/outside/script/rank_request.h"

// What rondo_watch.py has recorded about a real job. The manual's "Watching a real job" has the format.
namespace rondo::live {

using Micros = std::int64_t;  ///< Unix time, or a duration
inline constexpr Micros kSecond = 1'000'000;
inline constexpr std::int32_t kMaxWatchedRanks = 1024;
inline constexpr std::size_t kMaxRecordBytes = 4 << 20;
/// The first steps include building the model, compiling it and filling caches.
inline constexpr std::int64_t kWarmUpSteps = 2;

/// Identifies a group, or the messages with one sender, receiver and tag in a group.
using ChannelId = std::size_t;
enum class RankPhase : std::uint8_t { Other, Load, Backward, Update, Wait, Post };

struct Site {
    std::string_view file;
    std::int32_t line = 0;
};

struct RecordedCall {
    ChannelId channel = 0, group = 0;
    std::int64_t number = 0;  ///< on its channel, from 1; 0 for a receive whose sender is not known yet
    CallKind kind = CallKind::Barrier;
    std::int32_t peer = kNone;  ///< the other end, or a collective's root
    std::int64_t tag = 0, elements = 0, bytes = 0;
    std::string_view dtype;
    Site site;
    Micros begin = 0;
    std::optional<Micros> end;

    bool isMessage() const { return kind == CallKind::Send || kind == CallKind::Receive; }
};

struct StepDetail {
    struct Mark {
        Micros at;
        RankPhase phase;
    };
    std::optional<std::vector<Mark>> marks;  ///< when each phase began; unknown on a GPU
    std::vector<RecordedCall> calls;
};

/// What a rank's time is counted as in every step, timed or not. Between is the code from the optimiser step
/// to the next batch. In Unseen time, the rank may have computed or waited.
enum class Account : std::uint8_t { Other, Load, Backward, Update, Wait, Between, Unseen };
inline constexpr std::size_t kAccounts = static_cast<std::size_t>(Account::Unseen) + 1;
using Accounts = std::array<Micros, kAccounts>;

struct StepTotals {
    Accounts own{}, soFar{};  ///< of this step, and of all steps up to its end
};

struct RecordedStep {
    Micros begin = 0, end = 0;
    double loss = 0;  ///< NaN if there is none, and infinite if it has diverged
    std::unique_ptr<const StepDetail> detail;
    std::optional<StepTotals> totals = {};  ///< the first watchers did not record them

    Micros length() const { return end - begin; }
    bool isTimed() const { return detail && detail->marks; }
};

/// A rank writes one every second.
struct Heartbeat {
    Micros at = 0, stillFor = 0;
    std::int64_t progress = 0, dropped = 0;
    RankPhase phase = RankPhase::Other;
    Site site;
    bool onGpu = false;
    std::int64_t skippedSteps = 0;    ///< by GradScaler
    std::int64_t divergedLosses = 0;  ///< since the last step
    bool trainsAlone = false;  ///< it has computed gradients, but has made no call that could carry them
};

/// Where a heartbeat found its rank.
struct Sighting {
    Micros at = 0;
    RankPhase phase = RankPhase::Other;
    Site site;
};

struct StackFrame {
    Site site;
    std::string_view function;
};

/// What a rank had posted when it stood still or exited.
struct PostedState {
    std::int64_t progress = 0;
    std::map<ChannelId, std::int64_t> counts;
    std::vector<RecordedCall> recent;
    std::vector<std::size_t> awaited;  ///< indices into `recent`
    bool isCertain = false;            ///< nothing but their completion can release the rank
    std::vector<StackFrame> stack;     ///< outside PyTorch, the outermost first
};

struct RankExit {
    Micros at = 0;
    std::string error;  ///< empty without an exception
    Site site;
    std::optional<bool> cameOutOfCall;  ///< the first watchers did not say
    std::optional<std::int64_t> code;   ///< of sys.exit(), or else 0; earlier watchers did not say
};

/// The end of a rank that could not record its own exit, as its node's launcher saw it.
struct RankDeath {
    Micros at = 0;
    std::optional<int> code;  ///< negative for a signal
    Account doing = Account::Other;
    std::vector<RecordedCall> lastCalls;
};

/// A rank that has entered init_process_group().
struct Arrival {
    std::int32_t world = 0;
    std::string host;
    Site site;
    bool hasJoined = false;
};

/// When something was last recorded.
struct Liveness {
    Micros recordedAt = 0;  ///< on the writer's clock
    Micros heardAt = 0;     ///< on the reader's clock, unless the record was already there when it began
    bool isNews = false;
};

/// One start of one rank.
struct RankProcess : Liveness {
    std::int32_t rank = 0, world = 0;  ///< the world size is 0 until the rank has introduced itself
    Micros start = 0;
    std::string host;
    std::string_view script;
    std::string missesCallsBecause;
    std::int64_t profiledStep = 0;
    std::map<ChannelId, const std::vector<std::int32_t>*> groups;
    std::map<std::int64_t, RecordedStep> steps;  ///< by number, from 1
    Heartbeat beat;
    std::vector<Sighting> sightings;  ///< in order, and thinned to a bounded number
    std::optional<PostedState> state;
    std::optional<RankExit> exit;
    std::optional<RankDeath> death;
    std::size_t addedSinceThinning = 0;

    std::int64_t lastStep() const { return steps.empty() ? 0 : steps.rbegin()->first; }
    const RecordedStep* step(std::int64_t number) const;
    /// ", mostly at train.py:12" if most of the chosen sightings are there, and at least two; otherwise
    /// empty.
    std::string usualPlace(FunctionRef<bool(const Sighting&)> isChosen) const;
    /// Empty if the group is unknown.
    const std::vector<std::int32_t>& membersOf(const RecordedCall& call) const;
};

/// One `rondo_watch.py run`.
struct Launcher : Liveness {
    std::optional<int> exitCode;  ///< negative for a signal
};

/// Reads records, which are untrusted, in any order. However long a job runs, it keeps a bounded number of
/// steps: a thinned sample, and the details of the first, the slowest and the latest ones. All views of texts
/// point into it.
class JobRecords {
  public:
    JobRecords() = default;
    JobRecords(const JobRecords&) = delete;
    JobRecords& operator=(const JobRecords&) = delete;

    /// Skips everything before the first header, and counts damaged lines after it. Throws BadInput for
    /// records of a later version or a job beyond the limits.
    void take(std::string_view line);
    void countDamagedLine() { ++damagedLines_; }
    /// Says that everything up to this time has been taken.
    void endPass(Micros now);

    bool hasHeader() const { return hasHeader_; }
    std::int64_t passes() const { return passes_; }
    Micros now() const { return now_; }
    std::int64_t damagedLines() const { return damagedLines_; }
    /// By rank and start.
    const std::map<std::pair<std::int32_t, Micros>, RankProcess>& processes() const { return processes_; }
    const std::map<Micros, Launcher>& launchers() const { return launchers_; }
    /// By rank and time.
    const std::map<std::pair<std::int32_t, Micros>, Arrival>& arrivals() const { return arrivals_; }
    const std::set<std::string>& notices() const { return notices_; }
    struct Source {
        Micros start = 0;
        std::string text;
    };
    const std::map<std::string_view, Source>& sources() const { return sources_; }

  private:
    class Parser;
    RankProcess* processOf(std::int32_t rank, Micros start);

    std::map<std::pair<std::int32_t, Micros>, RankProcess> processes_;
    std::map<Micros, Launcher> launchers_;
    std::map<std::pair<std::int32_t, Micros>, Arrival> arrivals_;
    std::set<std::string> notices_;
    std::map<std::string_view, Source> sources_;
    std::set<std::string, std::less<>> names_;
    std::set<std::vector<std::int32_t>> groups_;
    bool hasHeader_ = false;
    std::int64_t passes_ = 0, damagedLines_ = 0;
    Micros now_ = 0;
};

}  // namespace rondo::live
