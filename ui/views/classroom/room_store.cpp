#include "ui/views/classroom/room_store.h"

#include <algorithm>

#include "engine/results/simulated_class.h"

namespace rondo::ui {

bool RoomStore::Member::present() const {
    using S = MemberChanged::State;
    return !awaited && (known.state == S::Joining || known.state == S::Ready || known.state == S::Training);
}

bool RoomStore::Member::ready() const {
    return present() && known.state != MemberChanged::State::Joining;
}

void RoomStore::apply(std::span<const Event> events) {
    bool any = false;
    for (const Event& event : events) {
        if (const auto* room = std::get_if<RoomChanged>(&event))
            take(*room);
        else if (const auto* member = std::get_if<MemberChanged>(&event))
            take(*member);
        else if (const auto* gpu = std::get_if<GpuOffered>(&event))
            take(*gpu);
        else if (const auto* route = std::get_if<RouteChosen>(&event))
            take(*route);
        else if (const auto* measured = std::get_if<ClassMeasured>(&event))
            take(*measured);
        else if (std::holds_alternative<WorldChanged>(event))
            forgetRoutes();
        else if (const auto* phones = std::get_if<PhonesChanged>(&event);
                 phones && phones->connected != phones_)
            phones_ = phones->connected;
        else
            continue;
        any = true;
    }
    if (any) Q_EMIT changed();
}

void RoomStore::setOpening() {
    problem_.clear();
    // Machines of a lost room return with the same code, so they stay in the list.
    if (state_ != State::Lost) state_ = State::Opening;
    Q_EMIT roomChanged();
    Q_EMIT changed();
}

void RoomStore::setBrowsersAllowed(bool allowed) {
    browsersAllowed_ = allowed;
    Q_EMIT roomChanged();
    Q_EMIT changed();
}

void RoomStore::chooseAddress(const QString& url) {
    chosenAddress_ = url;
    showChosenAddress();
    Q_EMIT roomChanged();
    Q_EMIT changed();
}

void RoomStore::showChosenAddress() {
    QStringList others = addresses_;
    if (!others.removeOne(chosenAddress_)) return;
    const QString shown = QString::fromStdString(place_.url);
    place_.joinLine = QString::fromStdString(place_.joinLine).replace(shown, chosenAddress_).toStdString();
    place_.url = chosenAddress_.toStdString();
    place_.others = others.join('\n').toStdString();
}

void RoomStore::setLost(const QString& why) {
    if (state_ == State::Closed) return;
    state_ = State::Lost;
    problem_ = why;
    for (Member& member : members_) {
        if (!member.present()) continue;
        member.awaited = true;
        member.known.rank = Rank{kNone};
    }
    Q_EMIT roomChanged();
    Q_EMIT changed();
}

void RoomStore::forget(int row) {
    const auto place = static_cast<std::size_t>(row);
    if (row < 0 || place >= members_.size() || members_[place].present()) return;
    removeRow(place);
    Q_EMIT changed();
}

void RoomStore::setListed(std::vector<Listed> listed) {
    listed_ = std::move(listed);
    Q_EMIT changed();
}

void RoomStore::setLaunchStatus(const LaunchStatus& status) {
    for (Listed& machine : listed_)
        if (machine.host.label() == status.machine) machine.status = status;
    Q_EMIT changed();
}

int RoomStore::present() const {
    return static_cast<int>(
        std::count_if(members_.begin(), members_.end(), [](const Member& one) { return one.present(); }));
}

int RoomStore::ready() const {
    return static_cast<int>(
        std::count_if(members_.begin(), members_.end(), [](const Member& one) { return one.ready(); }));
}

void RoomStore::take(const RoomChanged& event) {
    const bool onlyAddressesChanged = open() && event.open && event.code == place_.code;
    const bool again = state_ == State::Lost && event.open;
    if (!onlyAddressesChanged) {
        phones_ = 0;
        codeIsNew_ = again && event.code != place_.code;
        firstAddress_ = QString::fromStdString(event.url);
        // The numbers of the old host are no longer valid. Members that had left before are removed.
        std::erase_if(members_, [again](const Member& member) { return !again || !member.awaited; });
    }
    if (!event.open) listed_.clear();
    state_ = event.open ? State::Open : State::Closed;
    place_ = event.open ? event : RoomChanged{};
    addresses_ = QString::fromStdString(place_.url + '\n' + place_.others).split('\n', Qt::SkipEmptyParts);
    showChosenAddress();
    problem_ = QString::fromStdString(event.detail);
    Q_EMIT roomChanged();
}

std::size_t RoomStore::rowOf(const MemberChanged& event) const {
    const auto find = [&](auto probe) {
        return static_cast<std::size_t>(std::find_if(members_.begin(), members_.end(), probe) -
                                        members_.begin());
    };
    const std::size_t known =
        find([&](const Member& one) { return !one.awaited && one.known.member == event.member; });
    if (known < members_.size()) return known;
    return find([&](const Member& one) { return one.awaited && one.known.name == event.name; });
}

void RoomStore::take(const MemberChanged& event) {
    const std::size_t row = rowOf(event);
    const bool isNew = row == members_.size();
    // The user removed this machine, so it needn't stay in the list.
    if (event.state == MemberChanged::State::Removed) {
        if (!isNew) removeRow(row);
        return;
    }
    if (!isNew) {
        if (members_[row].awaited) members_[row].gpu.clear();
        members_[row].known = event;
        members_[row].awaited = false;
        return;
    }
    if (members_.size() >= kMostMembers)
        for (std::size_t old = 0; old < members_.size(); ++old) {
            if (members_[old].present()) continue;
            removeRow(old);
            break;
        }
    members_.push_back({.known = event, .joinedAs = event.name, .serial = ++lastSerial_});
}

void RoomStore::take(const GpuOffered& event) {
    for (Member& member : members_)
        if (!member.awaited && member.known.member == event.member)
            member.gpu = QString::fromStdString(event.name);
}

void RoomStore::take(const RouteChosen& event) {
    const auto withRank = [this](Rank rank) {
        return std::ranges::find_if(
            members_, [&](const Member& one) { return one.present() && one.known.rank == rank; });
    };
    for (const auto& [from, to] :
         {std::pair(event.stamp.rank, event.peer), std::pair(event.peer, event.stamp.rank)}) {
        const auto member = withRank(from), peer = withRank(to);
        if (member == members_.end()) continue;
        const QString name =
            peer == members_.end() ? tr("the server") : QString::fromStdString(peer->known.name);
        if (!event.relayed)
            member->connectsDirectly = true;
        else if (!member->relayedTo.contains(name))
            member->relayedTo << name;
    }
}

void RoomStore::take(const ClassMeasured& event) {
    Prediction unused;
    const MeasuredClass measured = readClassEvent(event, unused);
    for (Member& member : members_) {
        const auto machine = std::ranges::find(measured.machines, member.known.name, &MeasuredMachine::name);
        if (machine != measured.machines.end())
            member.bandwidth = QString::fromStdString(machine->bandwidthText());
    }
}

void RoomStore::forgetRoutes() {
    for (Member& member : members_) {
        member.relayedTo.clear();
        member.connectsDirectly = false;
    }
}

void RoomStore::removeRow(std::size_t row) {
    members_.erase(members_.begin() + static_cast<std::ptrdiff_t>(row));
}

}  // namespace rondo::ui
