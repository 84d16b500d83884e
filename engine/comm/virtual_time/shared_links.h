#pragma once

#include <boost/container/static_vector.hpp>
#include <cstdint>
#include <vector>

#include "engine/comm/virtual_time/scheduler.h"
#include "engine/spec/cluster_spec.h"

namespace rondo {

/// Links whose bandwidth concurrent transfers compete for. A transfer is a flow over several links at once.
///
/// With LinkSharing::Fair, rates are max-min fair: no flow can get more without taking it from one that has
/// less. With LinkSharing::Fifo, a flow waits until all of its links are free. Rates are recomputed once per
/// instant, and only for the flows that are connected to a changed one. A flow that shares no link needs no
/// such computation. Thread: the scheduler's.
class SharedLinks final : private Scheduler::Target {
  public:
    using Path = boost::container::static_vector<int, 8>;
    using FlowId = std::uint32_t;

    /// Its functions are called between events, never on a fiber or from inside start().
    class Sender {
      public:
        /// The last byte has left; the first one left at `begin`.
        virtual void flowEnded(std::uint32_t label, Picoseconds begin) = 0;
        /// The flow had this rate from `begin` until now.
        virtual void flowCarried(std::uint32_t label, Picoseconds begin, double bytesPerSecond) = 0;

      protected:
        ~Sender() = default;
    };

    SharedLinks(Scheduler& scheduler, LinkSharing sharing) : scheduler_(scheduler), sharing_(sharing) {}
    virtual ~SharedLinks() = default;
    SharedLinks(const SharedLinks&) = delete;
    SharedLinks& operator=(const SharedLinks&) = delete;

    int addLink(double bytesPerSecond);
    /// `path` has at least one link, and none twice.
    FlowId start(const Path& path, double bytes, Sender& sender, std::uint32_t label);
    /// Removes a flow that has not ended.
    void cancel(FlowId id);
    /// When a flow ends if its rate stays as it is; 0 if it has none yet.
    Picoseconds expectedEnd(FlowId id) const { return flows_[id].end; }

  private:
    struct Link {
        double bytesPerSecond = 0;
        std::vector<FlowId> flows = {};
        // Of one computation of rates.
        std::uint64_t visit = 0;
        double left = 0;
        int unfixed = 0;
    };
    struct Flow {  // NOLINT(bugprone-exception-escape): paths have equal capacities, so moving one fits
        Path path;
        boost::container::static_vector<std::size_t, Path::static_capacity> slots =
            {};                    ///< its place in each link's flows
        Sender* sender = nullptr;  ///< null once it has ended
        std::uint32_t label = 0;
        std::uint64_t order = 0, visit = 0;
        double bytes = 0, rate = 0, newRate = 0;  ///< `bytes` were left at `since`
        Picoseconds begin{0}, since{0}, end{0};
    };

    void happen(std::uint32_t flow) override;
    /// True if each link of the path has only this many flows.
    bool isAlone(const Path& path, std::size_t ownFlows) const;
    void changed(const Path& path);
    void recompute();
    void findAffected();
    void shareFairly();
    void shareInTurns();
    void setRate(Flow& flow, double rate);
    /// Also schedules the flow's end.
    void continueAt(FlowId id, double rate);
    void assertCapacities() const;

    Scheduler& scheduler_;
    const LinkSharing sharing_;
    std::vector<Link> links_;
    std::vector<Flow> flows_;
    std::vector<FlowId> unused_, affected_;
    std::vector<int> changed_, touched_;
    std::uint64_t order_ = 0, visit_ = 0;
};

}  // namespace rondo
