
#include "ui/views/classroom/room_words.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "engine/comm/control/progress_rule.h"
#include "engine/settings/validate.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/this_pc.h"
#include "ui/tr.h"
#include "ui/views/classroom/machine_rows.h"

namespace rondo::ui {

namespace {

const QString kUnknown = QStringLiteral("–");

double secondsOf(Nanoseconds time) {
    return std::chrono::duration<double>(time).count();
}

QString machines(int count) {
    return count == 1 ? tr("1 machine") : tr("%1 machines").arg(count);
}

}  // namespace

QString stateWords(const RoomStore::Member& member) {
    if (member.awaited) return tr("reconnecting");
    const std::string& detail = member.known.detail;
    if (member.present() && (detail.starts_with(kDownloadDetail) || detail == kProofDetail))
        return tr("preparing");
    if (member.present() && detail.starts_with(kHeldBackDetail)) return tr("waiting");
    switch (member.known.state) {
        case MemberChanged::State::Joining:
            return tr("joining");
        case MemberChanged::State::Ready:
            return tr("ready");
        case MemberChanged::State::Training:
            return tr("training");
        case MemberChanged::State::Lost:
            return tr("lost");
        case MemberChanged::State::Left:
            return tr("left");
        case MemberChanged::State::Removed:
            return tr("removed");
    }
    return {};
}

QString roundTripWords(const MemberChanged& member) {
    return member.roundTrip.count() > 0 ? durationText(secondsOf(member.roundTrip)) : kUnknown;
}

QString speedWords(const MemberChanged& member) {
    if (!(member.gflops > 0) || !std::isfinite(member.gflops)) return kUnknown;
    return tr("%1 GFLOP/s").arg(member.gflops, 0, 'f', member.gflops < 9.95 ? 1 : 0);
}

QString rosterWords(const RoomStore& room) {
    using enum MachineRow::Stage;
    std::map<MachineRow::Stage, int> counts;
    int connected = 0;
    for (const MachineRow& row : machineRows(room)) {
        ++counts[row.stage()];
        if (row.present() > 0) ++connected;
    }
    QStringList parts;
    for (const auto& [stage, words] : {std::pair(Ready, tr("%1 ready")),
                                       {Training, tr("%1 training")},
                                       {Joining, tr("%1 joining")},
                                       {Reconnecting, tr("%1 reconnecting")},
                                       {Failed, tr("%1 failed")},
                                       {Disconnected, tr("%1 disconnected")}})
        if (counts[stage] > 0) parts << words.arg(counts[stage]);
    int all = 0;
    for (const auto& [stage, count] : counts) all += count;
    QString workers = machines(all) + QStringLiteral(": ") + parts.join(tr(", "));
    if (room.present() > connected) workers += tr(" · %1 workers").arg(room.present());
    if (room.phones() == 0) return parts.isEmpty() ? tr("No worker has joined yet") : workers;
    const QString phones = countedText(room.phones(), tr("1 phone has joined"), tr("%1 phones have joined"));
    return parts.isEmpty() ? phones : tr("%1 · %2").arg(phones, workers);
}

QString whyNoLab(const RoomStore& room, int workers) {
    if (room.state() == RoomStore::State::Opening) return tr("The class is opening. Try again in a moment.");
    if (room.state() == RoomStore::State::Lost)
        return tr("The class is reopening. Try again when its machines have reconnected.");
    if (!room.open())
        return tr(
            "This run needs a class, but none is open. Press Host on the Machines page, let the machines "
            "join, "
            "and press Run again.");
    if (room.ready() >= workers) return {};
    return tr("This run needs %1, but %2 ready. Let more machines join from the Machines page, or use fewer "
              "workers.")
        .arg(machines(workers), room.ready() == 0   ? tr("none is")
                                : room.ready() == 1 ? tr("1 is")
                                                    : tr("%1 are").arg(room.ready()));
}

QString labWords(const RoomStore& room, int workers) {
    switch (room.state()) {
        case RoomStore::State::Closed:
            return tr("No class is open. Press Host on the Machines page.");
        case RoomStore::State::Opening:
        case RoomStore::State::Lost:
            return tr("The class is opening.");
        case RoomStore::State::Open:
            break;
    }
    const int ready = room.ready();
    if (ready < workers)
        return tr("%1 of %2 %3 ready.").arg(ready).arg(machines(workers), ready == 1 ? tr("is") : tr("are"));
    if (ready == workers)
        return ready == 1 ? tr("The machine is ready.") : tr("All %1 are ready.").arg(machines(ready));
    return tr("%1 are ready. The run uses the first %2.").arg(machines(ready)).arg(workers);
}

QString listenedAddress(const QString& listen) {
    // "7077" alone is a port, and so is the part behind the last colon; "[::1]" has none.
    const bool isPort = std::ranges::all_of(listen, [](QChar c) { return c.isDigit(); });
    if (isPort) return {};
    return listen.endsWith(QLatin1Char(']')) ? listen : listen.left(listen.lastIndexOf(QLatin1Char(':')));
}

QString listenWords(const QString& listen, bool isOpen) {
    const QString address = listenedAddress(listen);
    const QString port = listen.mid(address.size()).remove(QLatin1Char(':'));
    const bool everywhere =
        address.isEmpty() || address == QLatin1String("0.0.0.0") || address == QLatin1String("[::]");
    QString where = everywhere ? tr("all of this computer's addresses") : tr("%1 only").arg(address);
    if (port.toInt() > 0) where += tr(", port %1").arg(port);
    return (isOpen ? tr("The class listens on %1.") : tr("This opens the class on %1.")).arg(where);
}

bool onlyHere(const RoomChanged& place) {
    const auto local = [](const std::string& url) {
        return url.find("//127.") != std::string::npos || url.find("//localhost") != std::string::npos ||
               url.find("//[::1]") != std::string::npos;
    };
    return local(place.url) && place.others.empty();
}

LabOffer labOfferOf(const RunSpec& spec, int ready) {
    RunSpec there = spec;
    there.runOn = RunOn::Lab;
    if (spec.cluster.paced) runAtFullSpeed(there);
    followPlaceWithThreads(spec, there);
    if (!there.cluster.shaped) dropSharedNetwork(there.cluster);
    // A machine beyond the clients would have none to train.
    const ClientsSpec* clients = clientsOf(spec);
    const std::int64_t most =
        std::min<std::int64_t>(ready, clients ? std::max(clients->clients, spec.workers) : ready);
    const std::int64_t fewest = std::min<std::int64_t>(spec.workers, ready);
    for (there.workers = most; there.workers > fewest && !validate(there).empty();) --there.workers;
    std::erase_if(there.cluster.overrides,
                  [&](const WorkerOverride& own) { return own.worker >= there.workers; });
    if (const Problems problems = validate(there); !problems.empty())
        return {{},
                elsewhereWords(spec, ready) + QLatin1Char(' ') +
                    tr("It can't run there: %1").arg(QString::fromStdString(problems.front().text()))};
    const QString machines = countedText(ready, tr("One machine in the class is ready."),
                                         tr("%1 machines in the class are ready."));
    const QString question = there.workers != spec.workers
                                 ? countedText(there.workers, tr("Train there, with 1 worker instead of %2?"),
                                               tr("Train there, with %1 workers instead of %2?"))
                                       .arg(spec.workers)
                             : there.workers < ready ? tr("Train on %1 of them?").arg(there.workers)
                                                     : tr("Train on them?");
    return {there, machines + QLatin1Char(' ') + question};
}

QString elsewhereWords(const RunSpec& spec, int ready) {
    const QString here = spec.runOn == RunOn::Virtual ? tr("This run is simulated on this computer")
                                                      : tr("This run trains on this computer");
    return here + countedText(ready, tr(", although one machine in the class is ready."),
                              tr(", although %1 machines in the class are ready."));
}

}  // namespace rondo::ui
