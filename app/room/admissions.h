#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/base/clock.h"
#include "engine/comm/probe/link_probe.h"
#include "net/membership/member_registry.h"

namespace rondo::cli {

/// The machines that have joined a run in progress, and may not train yet. Each proves its link first. One
/// that has failed before also waits, and longer after each failure. Failures belong to a machine's name, so
/// that they outlast its process. Thread: one at a time.
class Admissions {
  public:
    struct Candidate {
        net::MemberId member = 0;
        std::string name;
        LinkProof proof = {};
        bool isDoubtful = false;  ///< a run does not wait any longer for its sake
    };

    /// `why` completes "because …".
    void noteFailure(const std::string& name, std::string why, Nanoseconds now);
    /// It does not count if the member says goodbye at about the same time.
    void noteFailedProof(const Candidate& candidate, Nanoseconds now);
    void noteGoodbye(net::MemberId member, const std::string& name, Nanoseconds now);
    int failuresOf(const std::string& name, Nanoseconds now) const;
    /// The detail of a machine's row while it has to wait; empty if it does not.
    std::string whyWaiting(const std::string& name, Nanoseconds now) const;

    void add(Candidate candidate);
    void remove(net::MemberId member);
    const std::deque<Candidate>& candidates() const { return candidates_; }
    bool holds(net::MemberId member) const;
    /// The first candidate that need not wait any longer. If the run cannot continue without another
    /// machine, waiting protects nobody, and is brief.
    std::optional<Candidate> next(Nanoseconds now, bool runIsWaiting) const;

  private:
    struct Failures {
        int count = 0;
        Nanoseconds latest{0};
        std::string why;
        std::chrono::seconds pause() const;
    };
    std::map<std::string, Failures> failures_;
    /// The latest proof that has failed, and its machine's record before that.
    struct FailedProof {
        net::MemberId member = 0;
        Nanoseconds at{0};
        Failures before;
    };
    std::optional<FailedProof> failedProof_;
    std::set<net::MemberId> left_;
    std::deque<Candidate> candidates_;
};

}  // namespace rondo::cli
