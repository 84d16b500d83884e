#include "net/membership/member_registry.h"

#include <algorithm>
#include <utility>

#include "net/security/authentication.h"

namespace rondo::net {
namespace {

/// "lab (2)". A long name is cut between characters, so that the number has room.
std::string numbered(std::string_view name, int number) {
    const std::string behind = " (" + std::to_string(number) + ")";
    std::size_t end = std::min(name.size(), kMostNameBytes - behind.size());
    while (end > 0 && end < name.size() && (static_cast<unsigned char>(name[end]) & 0xc0) == 0x80) --end;
    return std::string(name.substr(0, end)) + behind;
}

}  // namespace

MemberChanged eventOf(const MemberInfo& info) {
    MemberChanged event;
    event.state = info.state;
    event.member = info.member;
    event.name = info.name;
    event.rank = info.rank;
    event.cores = info.cores;
    event.gflops = info.gflops;
    event.roundTrip = info.roundTrip;
    event.clockOffset = info.clockOffset;
    event.clockUncertainty = info.clockUncertainty;
    event.address = info.address;
    event.detail = info.detail;
    return event;
}

MemberRegistry::Entered MemberRegistry::enter(std::string_view name, const std::optional<Bytes16>& token,
                                              std::string_view address) {
    Entered entered;
    const std::string wanted = tidyName(name);
    MemberInfo* info = nullptr;
    if (token)
        if (const auto known = ofToken(*token)) info = find(*known);
    std::string free = wanted;
    for (int number = 2; !info; ++number) {
        MemberInfo* const owner = ownerOf(free);
        if (!owner) break;
        if (!owner->present()) info = owner;
        free = numbered(wanted, number);
    }
    if (info) {
        entered.returned = true;
        entered.replaces = info->present();
    } else {
        forgetOldest();
        const MemberId id = next_++;
        info = &members_[id];
        info->member = id;
        info->name = free;
    }
    entered.member = info->member;
    const Bytes32 random = randomSecret();
    std::copy_n(random.begin(), entered.token.size(), entered.token.begin());
    tokens_[info->member] = entered.token;
    info->state = MemberState::Joining;
    info->detail.clear();
    info->rank = Rank{kNone};
    info->clockKnown = false;
    info->address = address;
    info->peerPort = 0;
    return entered;
}

MemberInfo* MemberRegistry::find(MemberId member) {
    const auto found = members_.find(member);
    return found == members_.end() ? nullptr : &found->second;
}

const MemberInfo* MemberRegistry::find(MemberId member) const {
    const auto found = members_.find(member);
    return found == members_.end() ? nullptr : &found->second;
}

std::optional<MemberId> MemberRegistry::ofToken(const Bytes16& token) const {
    for (const auto& [member, own] : tokens_)
        if (same(own, token)) return member;
    return std::nullopt;
}

std::optional<std::string> MemberRegistry::rename(MemberId member, std::string_view name) {
    MemberInfo* info = find(member);
    if (!info) return std::nullopt;
    const std::string wanted = tidyName(name);
    std::string free = wanted;
    for (int number = 2;; ++number) {
        const MemberInfo* const owner = ownerOf(free);
        if (!owner || owner == info) break;
        free = numbered(wanted, number);
    }
    info->name = free;
    return free;
}

void MemberRegistry::gone(MemberId member, MemberState state, std::string why) {
    MemberInfo* info = find(member);
    if (!info) return;
    info->state = state;
    info->detail = std::move(why);
    info->rank = Rank{kNone};
    if (state == MemberState::Removed) tokens_.erase(member);
}

std::size_t MemberRegistry::present() const {
    return static_cast<std::size_t>(std::count_if(members_.begin(), members_.end(),
                                                  [](const auto& one) { return one.second.present(); }));
}

MemberInfo* MemberRegistry::ownerOf(std::string_view name) {
    for (auto& [id, info] : members_)
        if (info.state != MemberState::Removed && info.name == name) return &info;
    return nullptr;
}

/// A program that joins and leaves again and again under new names must not fill the memory.
void MemberRegistry::forgetOldest() {
    if (members_.size() < kMostGone) return;
    for (const bool removed : {true, false})
        for (auto one = members_.begin(); one != members_.end(); ++one) {
            if (one->second.present() || (removed && one->second.state != MemberState::Removed)) continue;
            tokens_.erase(one->first);
            members_.erase(one);
            return;
        }
}

MemberDirectory::Entered MemberDirectory::enter(const Hello& hello,
                                                const std::shared_ptr<Connection>& connection) {
    const std::lock_guard lock(mutex_);
    Entered entered;
    entered.how = registry_.enter(hello.name, hello.token, connection->remoteAddress());
    connections_[entered.how.member] = connection;
    MemberInfo& info = *registry_.find(entered.how.member);
    info.reachedAt = connection->localAddress();
    entered.info = info;
    return entered;
}

std::optional<MemberInfo> MemberDirectory::change(MemberId member,
                                                  const std::function<void(MemberInfo&)>& how) {
    const std::lock_guard lock(mutex_);
    MemberInfo* const known = registry_.find(member);
    if (!known) return std::nullopt;
    const MemberInfo before = *known;
    how(*known);
    if (*known == before) return std::nullopt;
    return *known;
}

std::optional<MemberInfo> MemberDirectory::rename(MemberId member, const std::string& name) {
    const std::lock_guard lock(mutex_);
    if (!registry_.rename(member, name)) return std::nullopt;
    return *registry_.find(member);
}

MemberInfo MemberDirectory::gone(MemberId member, MemberState state, const std::string& why) {
    const std::lock_guard lock(mutex_);
    registry_.gone(member, state, why);
    connections_.erase(member);
    return *registry_.find(member);
}

void MemberDirectory::forgetConnections() {
    const std::lock_guard lock(mutex_);
    connections_.clear();
}

std::optional<MemberId> MemberDirectory::ofToken(const Bytes16& token) const {
    const std::lock_guard lock(mutex_);
    return registry_.ofToken(token);
}

std::vector<MemberInfo> MemberDirectory::all() const {
    const std::lock_guard lock(mutex_);
    std::vector<MemberInfo> all;
    for (const auto& [id, info] : registry_.all()) all.push_back(info);
    return all;
}

Roster MemberDirectory::roster() const {
    const std::lock_guard lock(mutex_);
    Roster roster;
    for (const auto& [id, info] : registry_.all())
        roster.members.push_back({id, info.name, info.state, info.rank, info.cores, info.gflops});
    return roster;
}

std::shared_ptr<Connection> MemberDirectory::connection(MemberId member) const {
    const std::lock_guard lock(mutex_);
    const auto found = connections_.find(member);
    return found == connections_.end() ? nullptr : found->second;
}

Bytes16 MemberDirectory::addOwnRank(MemberId member, Rank rank) {
    const Secret32 random = randomSecret();
    OwnRank own;
    std::copy_n(random.begin(), own.token.size(), own.token.begin());
    own.info.member = member;
    own.info.name = "the host";
    own.info.state = MemberState::Training;
    own.info.rank = rank;
    const std::lock_guard lock(mutex_);
    std::erase_if(ownRanks_, [&](const OwnRank& other) { return other.info.member == member; });
    ownRanks_.push_back(own);
    return own.token;
}

void MemberDirectory::setProbeRanks(std::vector<MemberId> members) {
    const std::lock_guard lock(mutex_);
    probeRanks_ = std::move(members);
}

std::optional<MemberInfo> MemberDirectory::inRunByToken(const Bytes16& token) const {
    const std::lock_guard lock(mutex_);
    std::optional<MemberInfo> info;
    if (const auto id = registry_.ofToken(token)) info = *registry_.find(*id);
    for (Rank rank{0}; info && rank.index() < probeRanks_.size(); ++rank.value)
        if (probeRanks_[rank.index()] == info->member) info->rank = rank;
    for (const OwnRank& own : ownRanks_)
        if (same(own.token, token)) info = own.info;
    if (info && info->present() && info->rank.value >= 0) return info;
    return std::nullopt;
}

}  // namespace rondo::net
