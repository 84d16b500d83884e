#include "ui/run/store/machine_names.h"

#include <QStringList>
#include <algorithm>
#include <chrono>
#include <iterator>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

namespace {

/// Long host names differ at their ends, so the middle is left out.
QString shortMachineName(const std::string& name) {
    constexpr int kMaxLength = 18, kKept = 8;
    const QString text = QString::fromStdString(name);
    return text.size() <= kMaxLength ? text : text.first(kKept) + u'…' + text.last(kKept);
}

}  // namespace

void logMachine(MachineLog& log, const MemberChanged& event, Rank place, double now) {
    constexpr std::size_t kMaxEntries = 4096;
    using State = MemberChanged::State;
    const bool trains = event.state == State::Training && place.value >= 0;
    bool known = false;
    for (MemberChanged& entry : log) {
        if (entry.member != event.member) continue;
        entry.name = event.name;
        if (trains && entry.state == State::Training && entry.rank == place)
            known = true;
        else
            entry.state = event.state == State::Training ? State::Ready : event.state;
    }
    if (!trains || known || log.size() >= kMaxEntries) return;
    log.push_back({.state = State::Training, .member = event.member, .name = event.name, .rank = place});
    log.back().stamp.at = std::chrono::duration_cast<Nanoseconds>(std::chrono::duration<double>(now));
}

MachineLog machinesStillTraining(const MachineLog& log) {
    MachineLog kept;
    std::ranges::copy_if(log, std::back_inserter(kept), [](const MemberChanged& entry) {
        return entry.state == MemberChanged::State::Training;
    });
    for (MemberChanged& entry : kept) entry.stamp.at = {};
    return kept;
}

QString machineAt(const MachineLog& log, int place, std::optional<double> seconds) {
    QStringList names;
    for (const MemberChanged& entry : log) {
        if (entry.rank.value != place) continue;
        if (seconds && !names.isEmpty() && secondsOf(entry.stamp.at) >= *seconds) break;
        if (seconds) names.clear();
        if (const QString name = shortMachineName(entry.name); !names.contains(name)) names << name;
    }
    return names.size() > 2 ? QString() : names.join(QStringLiteral(" / "));
}

QMap<int, QString> latestMachines(const RunStore& store) {
    QMap<int, QString> names;
    for (const MemberChanged& entry : store.all<MemberChanged>())
        names[entry.rank.value] = shortMachineName(entry.name);
    return names;
}

}  // namespace rondo::ui
