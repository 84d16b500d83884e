#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

#include "engine/base/pulse.h"
#include "engine/comm/rank_network.h"
#include "engine/data/batches/sample_share.h"
#include "engine/events/event_sink.h"
#include "engine/training/messages/rank_messages.h"
#include "engine/training/ranks/data_source.h"

namespace rondo {

/// Runs one rank, worker or server, for a coordinator in another process or on another thread: one world
/// after the other, by its commands.
///
/// Thread: `run` is the rank's; `take` and `close` any. An error in a world is reported to the coordinator
/// and ends neither the thread nor the process.
class RemoteRank {
  public:
    /// Reads this machine's own data for a run with this schema and shape. Throws BadInput.
    using OwnData = std::function<std::shared_ptr<const Dataset>(const DataSchema&, const SampleShape&)>;

    struct Environment {
        /// Sends to the coordinator; `generation` is that of the rank's world. Never blocks; any thread.
        std::function<void(std::uint32_t generation, RankReport)> tell;
        /// Never blocks.
        EventSink& events;
        /// This machine's estimate of the host's clock.
        std::function<Nanoseconds()> hostNow;
        /// Connects the rank with its peers. Throws CommError with the peers that can't be reached, or with
        /// Cancelled soon after a request through `stop`. `now` is run time.
        std::function<std::unique_ptr<RankNetwork>(const BeginWorld&, std::function<Nanoseconds()> now,
                                                   std::stop_token stop)>
            connect;
        DataSource data = loadData;
        /// Replaces `data` for a worker if withholdsOthersSamples(); null: `data` has all samples even then.
        std::function<std::shared_ptr<const SampleShare>(const RunSpec&, Rank, const std::stop_token&)>
            share = nullptr;
        /// This machine's own data for its clients; null: they use that of the run.
        OwnData ownData = nullptr;
        /// Shows a sentence about that data on this machine. The coordinator never gets it.
        std::function<void(const std::string&)> tellOwner = [](const std::string&) {};
        /// True if the rank has its process to itself, so that the resident memory is its own.
        bool ownsProcess = false;
        /// Shows the progress of a worker's steps; null if nobody reads it.
        Pulse* pulse = nullptr;
    };
    explicit RemoteRank(Environment environment);
    ~RemoteRank();

    void take(RankCommand order);
    /// The connection to the coordinator is closed: cancels the present world and lets run() return.
    void close(const std::string& why);
    void run();
    /// The shard of the weights that this rank serves now; empty if it does not. Any thread.
    std::vector<float> serverWeights();
    struct FinalState {
        StateAtEnd answer;              ///< to EndWorld, with its floats
        std::optional<RankState> kept;  ///< for a BeginWorld with `keepsState`
    };
    /// None if there was no world. After run(), on its thread.
    std::optional<FinalState> finalState() const;

  private:
    class World;
    std::optional<RankCommand> nextOrder();
    void begin(BeginWorld order);
    static void deliver(World& world, RankCommand order);

    const Environment environment_;
    std::mutex mutex_;
    std::condition_variable ordered_;
    std::deque<RankCommand> orders_;  ///< for the rank's own thread
    int toBegin_ = 0;                 ///< BeginWorld commands in orders_
    std::vector<RankCommand> early_;  ///< other commands for the last of those worlds
    std::optional<std::string> closed_;
    std::shared_ptr<World> current_;  ///< for other threads, with the mutex
    std::shared_ptr<World> latest_;  ///< for the rank's thread; keeps its weights until the next world begins
    std::pair<std::string, std::shared_ptr<const Dataset>> dataset_;  ///< with the key of its settings
};

}  // namespace rondo
