#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/clock.h"
#include "engine/base/ids.h"
#include "engine/base/platform/processor.h"
#include "engine/events/event.h"
#include "net/control/connection.h"
#include "net/wire/control_message.h"

namespace rondo::net {

using MemberId = std::uint32_t;  ///< from 1 on; never reused
using MemberState = MemberChanged::State;

/// What a host knows of a worker.
struct MemberInfo {
    MemberId member = 0;
    std::string name;
    MemberState state = MemberState::Joining;
    std::string detail;  ///< why it is in this state, for people
    Rank rank{kNone};
    std::uint32_t cores = 0;
    double gflops = 0;  ///< of one core, as the member measured it; 0: unknown
    bool clockKnown = false;
    Nanoseconds roundTrip{0}, clockOffset{0}, clockUncertainty{0};  ///< its clock minus ours
    std::string address;                                            ///< as this machine sees it
    std::string reachedAt;       ///< the address of this machine that it has dialled
    std::uint16_t peerPort = 0;  ///< where other ranks dial it; 0: nowhere
    std::vector<std::string> offeredAddresses;
    WorkerSituation situation;
    platform::Processor processor;
    bool present() const {
        return state == MemberState::Joining || state == MemberState::Ready || state == MemberState::Training;
    }
    bool operator==(const MemberInfo&) const = default;
};

/// The event that reports this state; its stamp is empty.
MemberChanged eventOf(const MemberInfo& info);

/// The members of a host, present and past. A member that returns keeps its number and name. It is recognised
/// by the token of its last welcome, even if its old connection hasn't been found dead yet, or by the name of
/// a member that is gone. One thread.
class MemberRegistry {
  public:
    struct Entered {
        MemberId member = 0;
        Bytes16 token{};  ///< for its next return; a new one each time
        bool returned = false;
        bool replaces = false;  ///< its old connection still exists
    };
    Entered enter(std::string_view name, const std::optional<Bytes16>& token, std::string_view address);

    MemberInfo* find(MemberId member);
    const MemberInfo* find(MemberId member) const;
    std::optional<MemberId> ofToken(const Bytes16& token) const;
    /// Returns its new name: `name`, with a number behind it if another member has that name. None: no such
    /// member.
    std::optional<std::string> rename(MemberId member, std::string_view name);
    /// The member is gone. One that was removed can't return under its token or name.
    void gone(MemberId member, MemberState state, std::string why);

    const std::map<MemberId, MemberInfo>& all() const { return members_; }
    std::size_t present() const;

  private:
    MemberInfo* ownerOf(std::string_view name);
    void forgetOldest();

    static constexpr std::size_t kMostGone = 4096;
    std::map<MemberId, MemberInfo> members_;
    std::map<MemberId, Bytes16> tokens_;
    MemberId next_ = 1;
};

/// A MemberRegistry for all threads, with the connections of the members. It also holds the ranks of this
/// process, which have no connection. Changes return the new state, which is to be published.
class MemberDirectory {
  public:
    struct Entered {
        MemberRegistry::Entered how;
        MemberInfo info;
    };
    Entered enter(const Hello& hello, const std::shared_ptr<Connection>& connection);
    /// None: nothing has changed, or there is no such member.
    std::optional<MemberInfo> change(MemberId member, const std::function<void(MemberInfo&)>& how);
    std::optional<MemberInfo> rename(MemberId member, const std::string& name);
    MemberInfo gone(MemberId member, MemberState state, const std::string& why);
    void forgetConnections();

    std::optional<MemberId> ofToken(const Bytes16& token) const;
    std::vector<MemberInfo> all() const;  ///< by number, with those that are gone
    Roster roster() const;                ///< the same as a message to members
    /// Null: it isn't connected.
    std::shared_ptr<Connection> connection(MemberId member) const;

    /// Adds a rank of this process, under a number that no worker has. Returns its token, which replaces the
    /// one it had.
    Bytes16 addOwnRank(MemberId member, Rank rank);
    /// See Host::setProbeRanks.
    void setProbeRanks(std::vector<MemberId> members);
    /// The member with this token, or the rank of this process, if it takes part in a run: it may open
    /// relays.
    std::optional<MemberInfo> inRunByToken(const Bytes16& token) const;

  private:
    struct OwnRank {
        Bytes16 token;
        MemberInfo info;
    };
    mutable std::mutex mutex_;
    MemberRegistry registry_;
    std::map<MemberId, std::shared_ptr<Connection>> connections_;
    std::vector<OwnRank> ownRanks_;
    std::vector<MemberId> probeRanks_;
};

}  // namespace rondo::net
