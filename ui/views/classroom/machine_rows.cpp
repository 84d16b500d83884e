#include "ui/views/classroom/machine_rows.h"

#include <algorithm>
#include <map>

#include "engine/comm/control/progress_rule.h"
#include "ui/tr.h"
#include "ui/views/classroom/room_words.h"

namespace rondo::ui {

namespace {

QString withSecondLine(const QString& state, const QString& detail) {
    return detail.isEmpty() ? state : state + QLatin1Char('\n') + detail;
}

QString launchWords(const LaunchStatus& status) {
    const QString text = QString::fromStdString(status.text);
    if (status.kind != LaunchStatus::Kind::Failed)
        return withSecondLine(QString::fromStdString(std::string(nameOf(status.kind))), text);
    const QString failure = status.retries ? tr("failed: %1. Rondo keeps trying.") : tr("failed: %1");
    return withSecondLine(failure.arg(text), QString::fromStdString(status.detail));
}

}  // namespace

QString MachineRow::key() const {
    return listed ? QString::fromStdString("listed " + listed->host.label())
                  : QString::number(workers.front()->serial);
}

int MachineRow::present() const {
    return static_cast<int>(std::ranges::count_if(workers, &RoomStore::Member::present));
}

MachineRow::Stage MachineRow::stage() const {
    if (present() > 0) {
        const auto trains = [](const RoomStore::Member* worker) {
            return worker->present() && worker->known.state == MemberChanged::State::Training;
        };
        if (std::ranges::any_of(workers, trains)) return Stage::Training;
        const std::string& detail = workers.front()->known.detail;
        const bool isAdmitted = detail != kProofDetail && !detail.starts_with(kHeldBackDetail);
        return workers.front()->ready() && isAdmitted ? Stage::Ready : Stage::Joining;
    }
    if (!listed) return workers.front()->awaited ? Stage::Reconnecting : Stage::Disconnected;
    if (listed->status.kind == LaunchStatus::Kind::Failed) return Stage::Failed;
    if (listed->status.isOver()) return Stage::Disconnected;
    return listed->status.isSettled() && !workers.empty() ? Stage::Reconnecting : Stage::Joining;
}

QString MachineRow::name() const {
    if (listed && listed->host.workers > 1)
        return tr("%1 (%2 workers)")
            .arg(QString::fromStdString(listed->host.name), QString::number(listed->host.workers));
    return QString::fromStdString(workers.empty() ? listed->host.name : workers.front()->known.name);
}

QString MachineRow::stateText() const {
    const bool launched = listed && listed->status.kind == LaunchStatus::Kind::Ready;
    if (present() == 0 && listed && !launched) return launchWords(listed->status);
    if (workers.empty()) return tr("joining");

    const RoomStore::Member& first = *workers.front();
    if (first.awaited)
        return withSecondLine(stateWords(first),
                              tr("the host restarted; this machine will reconnect automatically"));
    QString detail = QString::fromStdString(first.known.detail);
    if (present() == 0) return withSecondLine(launched ? tr("reconnecting") : stateWords(first), detail);
    if (detail.isEmpty() && listed && present() < listed->host.workers)
        detail = tr("%1 of %2 workers").arg(present()).arg(listed->host.workers);
    return withSecondLine(stage() == Stage::Training ? tr("training") : stateWords(first), detail);
}

QString MachineRow::pathText() const {
    QStringList relayed;
    for (const RoomStore::Member* worker : workers) relayed << worker->relayedTo;
    relayed.removeDuplicates();
    if (relayed.size() == 1) return tr("relayed to %1").arg(relayed.first());
    if (!relayed.isEmpty()) return tr("relayed to %1 peers").arg(relayed.size());
    return std::ranges::any_of(workers, &RoomStore::Member::connectsDirectly) ? tr("direct") : QString();
}

std::vector<MachineRow> machineRows(const RoomStore& room) {
    std::multimap<std::string, const RoomStore::Member*> unlisted;
    for (const RoomStore::Member& member : room.members()) unlisted.emplace(member.joinedAs, &member);
    std::vector<MachineRow> rows;
    for (const RoomStore::Listed& machine : room.listed()) {
        MachineRow& row = rows.emplace_back(MachineRow{&machine, {}});
        for (int slot = 0; slot < machine.host.workers; ++slot)
            while (const auto found = unlisted.extract(machine.host.workerName(slot)))
                row.workers.push_back(found.mapped());
        std::ranges::stable_partition(row.workers, &RoomStore::Member::present);
    }
    for (const RoomStore::Member& member : room.members())
        if (unlisted.contains(member.joinedAs)) rows.push_back({nullptr, {&member}});
    return rows;
}

std::vector<std::string> listedWorkerNames(const RoomStore& room) {
    std::vector<std::string> names;
    for (const MachineRow& row : machineRows(room))
        for (const RoomStore::Member* worker : row.workers)
            if (row.listed) names.push_back(worker->known.name);
    return names;
}

}  // namespace rondo::ui
