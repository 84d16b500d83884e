#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/timeouts.h"
#include "engine/comm/control/progress_rule.h"
#include "engine/data/batches/sample_share.h"
#include "engine/data/dataset.h"
#include "engine/model/worker_threads.h"
#include "engine/results/measured_class.h"
#include "engine/training/messages/rank_messages.h"

namespace rondo {

/// A process (or thread) that runs one rank at a time.
using MemberId = std::uint32_t;

struct MemberLost {
    std::string why;
    enum class How { Lost, Left, Removed } how = How::Lost;  ///< a member that was removed cannot return
};
struct MemberJoined {};
/// The member's link to `peer` is dead, although both are still there. Later worlds relay their messages.
struct LinkStalled {
    MemberId peer = 0;
    std::uint32_t generation = 0;
};
struct MemberMessage {
    MemberId member = 0;
    std::variant<RankReport, MemberLost, MemberJoined, LinkStalled> news;
};

/// The longest message of a rank for a model with so many parameters: weights, the state of optimiser,
/// compression and pipeline stage, and figures.
std::size_t mostBytesOfRank(std::int64_t parameters);

/// The queue of messages from members. Its size is limited for each member, so that none can fill the memory
/// of this process. Thread: any may post; one takes.
class WorkerInbox {
  public:
    /// For messages of this process itself; not limited.
    void post(MemberMessage news);
    /// `bytes`: length of the message. Drops it and returns false if more than `mostBytes` of that member
    /// would be in the queue.
    [[nodiscard]] bool post(MemberMessage news, std::size_t bytes);
    /// Sets the limit, which is that of a model without parameters until then.
    void allow(std::size_t bytesOfMember);
    std::size_t mostBytes() const;
    /// Ends a wait in take(), now or the next.
    void wake();
    /// The next message; none after `most`, or after wake().
    std::optional<MemberMessage> take(Nanoseconds most);
    void clear();

  private:
    struct Waiting {
        MemberMessage news;
        std::size_t bytes = 0;
    };
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<Waiting> news_;
    std::map<MemberId, std::size_t> bytes_;  ///< in the queue, by member
    std::size_t most_ = mostBytesOfRank(0);
    bool woken_ = false;
};

/// Numbers for the worlds of a pool. Each run counts its worlds (generations) from 0, but members may still
/// be in a world of the run before. So messages to members use numbers that are never used again.
class WorldNumbers {
  public:
    /// Generations count from 0 again.
    void beginRun() { first_ = next_; }
    std::uint32_t numberOf(std::uint32_t generation) {
        next_ = std::max(next_, first_ + generation + 1);
        return first_ + generation;
    }
    /// None: the number belongs to an earlier run.
    std::optional<std::uint32_t> generationOf(std::uint32_t number) const {
        return number < first_ ? std::nullopt : std::optional(number - first_);
    }

  private:
    std::uint32_t first_ = 0, next_ = 0;
};

/// How long a worker has computed in the present world, and for how much work.
struct ComputeTally {
    double seconds = 0;
    std::int64_t steps = 0, samples = 0;
    std::int32_t lastStep = kNone;
};

/// What the verdict on a class may have to say about a machine, besides its speeds.
struct MachineFindings {
    std::optional<Nanoseconds> slowSince;  ///< when its link became slower, by the host's clock
    double packetLoss = 0;
    std::string onlyPeer;  ///< see LinkNotes
    bool peerIsFastHost = false;
    double coreWait = 0;    ///< the fraction of the present world's time for which it has waited for a core
    double standstill = 0;  ///< the fraction of the recent time for which its process did not run at all
    static constexpr double kLongStandstill = 0.2;
};
/// The transfers that describe a period, by the host's clock.
struct EvidenceWindow {
    Nanoseconds begin{0}, end{0};
    /// A link that has become slower only after this may have had a mere hiccup, and does not count yet.
    Nanoseconds latestChange{0};
};
struct ClassEvidence {
    MeasuredClass measured;
    std::vector<MachineFindings> findings;  ///< by rank, and then the host
    /// Since when some transfers have been slower than the latest probe explains, by the host's clock.
    std::optional<Nanoseconds> slowSince = {};
};

/// A timeout for a user who can stop the run.
inline constexpr std::chrono::seconds kUntilStopped = std::chrono::years(1);

/// The members of a run, as its coordinator sees them. The application implements it over a network.
/// Thread: the coordinator's.
class WorkerPool {
  public:
    virtual ~WorkerPool() = default;
    /// Members that can run a worker, in the order in which they joined or were started.
    virtual std::vector<MemberId> workers() = 0;
    /// Members for `count` servers, which run beside the coordinator.
    virtual std::vector<MemberId> servers(int count) = 0;
    /// The name shown to users.
    virtual std::string nameOf(MemberId member) = 0;
    /// The process id of a worker that the pool has started on this computer; 0 for any other member.
    virtual std::int32_t processOf(MemberId /*member*/) { return 0; }
    /// True if that process has ended. Call it for a lost member only: it may wait for up to a second.
    virtual bool hasExited(MemberId /*member*/) { return false; }
    /// Kills that process, and returns once the member is no longer among workers().
    virtual void endProcess(MemberId /*member*/) {}
    /// Fills in how ranks reach each other: member i gets world[i].
    virtual void arrange(std::span<const MemberId> members, std::span<BeginWorld> world) = 0;
    /// Offers the training samples to members that can't read them themselves. Returns their key
    /// (BeginWorld::dataSha256); empty if no member needs them.
    virtual std::string offer(std::shared_ptr<const Dataset> data) = 0;
    /// Keeps the data for the servers, but offers no member all of it.
    // NOLINTNEXTLINE(performance-unnecessary-value-param): an override keeps it
    virtual void withhold(std::shared_ptr<const Dataset> /*data*/) {}
    /// Offers these samples to this member alone, in the place of its earlier share. Returns their key.
    // NOLINTNEXTLINE(performance-unnecessary-value-param): an override keeps it
    virtual std::string offerShare(MemberId /*member*/, SampleShare /*share*/) { return {}; }
    /// Starts sending the offered samples to these members, and to all that join later. A member is not among
    /// workers() until it has them, and is then announced by MemberJoined.
    virtual void handOut(const RunSpec& /*spec*/, const std::string& /*sha256*/,
                         std::span<const MemberId> /*members*/) {}
    /// From the first world on, a machine that joins must carry so many bytes in each direction before it is
    /// among workers().
    virtual void expectTransfers(std::int64_t /*modelBytes*/) {}
    /// The members that are still receiving the samples, or proving their links.
    virtual std::vector<MemberId> preparing() { return {}; }
    /// Measures these workers' links, which takes a few seconds. Returns a sentence if any stays unknown.
    /// The result replaces that of an earlier probe for the time from `validFrom` on.
    virtual std::string probeLinks(std::span<const MemberId> /*workers*/, Nanoseconds /*validFrom*/,
                                   const std::stop_token& /*stop*/) {
        return {};
    }
    /// Everything that is known about these workers, except their speeds.
    virtual ClassEvidence describe(std::span<const MemberId> /*workers*/, const EvidenceWindow& /*window*/) {
        return {};
    }
    /// The longest time for which a member has sent no heartbeat, between `since` and now.
    virtual Nanoseconds silenceOf(MemberId /*member*/, Nanoseconds /*since*/) { return {}; }
    /// From their spans, so it is empty for a run that nobody watches.
    virtual std::vector<ComputeTally> computeTallies(std::span<const MemberId> /*workers*/) { return {}; }
    /// Changes while bytes move to or from a rank.
    virtual std::int64_t progress() { return 0; }
    virtual std::chrono::seconds maxWaitWithoutProgress() { return timeouts().noProgress; }
    /// A server's shard of the weights, as it is now.
    virtual std::vector<float> weightsOf(MemberId server) = 0;
    /// Sends a command. Never blocks; does nothing for a member that is gone.
    virtual void order(MemberId member, RankCommand order) = 0;
    /// True if the members are processes that the pool starts itself.
    virtual bool startsMembers() { return false; }
    /// Starts a member, if the pool can: `lost` again, or else a new one. Returns how long to wait for one.
    virtual std::chrono::seconds startMember(std::optional<MemberId> /*lost*/) {
        return std::chrono::seconds(0);
    }
    /// How long to wait for lost workers to reconnect, however their connections ended; 0 if none can.
    virtual std::chrono::seconds returnTimeout() { return std::chrono::seconds(0); }
    /// The wait may be this long instead if other workers are left, but cannot continue.
    virtual std::chrono::seconds replacementTimeout() { return std::chrono::seconds(0); }
    /// True if the host has just woken from a suspension.
    virtual bool wasSuspended() { return false; }
    /// True if its federated clients train on its machine's own data.
    virtual bool hasOwnData(MemberId /*member*/) { return false; }
    /// What each of these workers may compute on.
    virtual std::vector<WorkerCores> coresOf(std::span<const MemberId> workers) {
        return std::vector<WorkerCores>(workers.size());
    }
    /// The member's latest pulse in the present world (base/pulse.h).
    virtual std::int64_t pulseOf(MemberId /*member*/) { return 0; }
    /// The host's clock, with which members compare theirs.
    virtual Nanoseconds now() const = 0;
};

}  // namespace rondo
