#include "ui/kit/faults.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "ui/kit/number_text.h"
#include "ui/kit/strokes.h"
#include "ui/kit/theme.h"
#include "ui/run/store/fault_times.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

RankNames namesAtFault(const FaultHappened& fault, const RankNames& ofRanks) {
    RankNames names = ofRanks.ofClients();
    names.moment = secondsOf(fault.stamp.at);
    return names;
}

QString nameOf(FaultKind kind, int worker, int peer, double factor, const RankNames& names) {
    const QString badge = faultBadge(kind, factor);
    if (isOfLink(kind) && names.clients)
        return tr("the link of %1 is %2").arg(rankWord(worker, names), badge);
    if (isOfLink(kind)) {
        const auto end = [&](int rank) {
            return rank < names.workers && names.machineOf(rank).isEmpty() ? rankNumber(rank, names)
                                                                           : rankWord(rank, names);
        };
        return (kind == FaultKind::DegradeLink ? tr("link %1–%2 is %3") : tr("link %1–%2 %3"))
            .arg(end(worker), end(peer), badge);
    }
    // "worker 2 4× slower" would read as one number.
    return (kind == FaultKind::Slow ? tr("%1 is %2") : tr("%1 %2")).arg(rankWord(worker, names), badge);
}

/// The loss of a worker that the others depend on. Only processes can regroup with a smaller world size.
QString afterLoss(const RunSpec& spec, const AlgorithmTraits& traits) {
    if (!ranksAreProcesses(spec))
        return traits.shardsModel() ? tr("no other rank has its layers, so the run ends")
                                    : tr("the others cannot continue, so the run ends; as processes or in a "
                                         "class they would continue");
    if (traits.shardsModel() || traits.sharding)
        return spec.runOn == RunOn::Lab
                   ? tr("a machine takes its place, and the run may have to repeat steps")
                   : tr("a new process takes its place, and the run may have to repeat steps");
    return spec.runOn == RunOn::Lab
               ? tr("a spare machine takes its place, or else the others continue without it")
               : tr("the others restart without it, from the last step that any of them finished");
}

QString effectOnRounds(const RunSpec& spec, FaultKind kind, bool permanent) {
    if (permanent) return tr("it drops out for good, and the other clients continue");
    if (kind == FaultKind::Pause) return tr("it is offline, so rounds sample other clients");
    if (traitsOf(spec).updateBuffer > 0) return tr("the others continue, and its update arrives stale");
    const ClientsSpec& clients = *clientsOf(spec);
    if (!clients.deadline) return tr("a round that samples it waits for it");
    return clients.late == LateUpdates::Drop
               ? tr("its update is dropped if it misses the deadline")
               : tr("its update counts in a later round if it misses the deadline");
}

/// `permanent`: the worker is killed, or the link is cut and never restored.
QString effectOf(const RunSpec& spec, const AlgorithmTraits& traits, FaultKind kind, bool permanent) {
    if (traits.hasClients()) return effectOnRounds(spec, kind, permanent);
    const bool killed = kind == FaultKind::Kill;
    if (traits.layout == RankLayout::Alone) return tr("no other worker waits for it");
    if (!traits.lockStep())
        return killed      ? tr("the others continue without it")
               : permanent ? tr("the others continue, but the run fails at the end because this worker never "
                                "finishes")
                           : tr("the others continue");
    if (traits.skipsSteps())
        return permanent ? countedText(traits.backupWorkers,
                                       tr("updates continue without it while at most 1 worker is missing"),
                                       tr("updates continue without it while at most %1 workers are missing"))
                         : tr("its late gradients are dropped, and no other worker waits");
    if (killed) return afterLoss(spec, traits);
    if (permanent) return tr("the run ends once a rank needs the link");
    if (traits.synchrony == Synchrony::BoundedStaleness)
        return countedText(traits.maxStaleness,
                           tr("the others continue until they are 1 step ahead, then wait"),
                           tr("the others continue until they are %1 steps ahead, then wait"));
    if (traits.layout == RankLayout::Neighbours)
        return isOfLink(kind) ? tr("both ends wait, and their neighbours wait one step later")
                              : tr("its neighbours wait for it, and their neighbours wait one step later");
    if (isOfLink(kind)) return tr("both ends are delayed, and the others all wait for them");
    if (traits.taskFailure && kind == FaultKind::Restart)
        return tr("its task is re-executed, and the others all wait for it");
    return tr("the others all wait for it");
}

QString effectOnServing(const ServingSpec& serving, FaultKind kind) {
    const auto* replicas = std::get_if<ReplicaServing>(&serving);
    if (!replicas) return tr("no other worker has its layers, so requests wait");
    if (kind == FaultKind::Kill || kind == FaultKind::Restart)
        return tr("its pending requests are retried on the other replicas");
    return replicas->queues == Queues::Random
               ? tr("requests in its queue wait, even while other replicas are idle")
               : tr("it responds later, and the other replicas take more of the requests");
}

}  // namespace

QString faultBadge(FaultKind kind, double factor) {
    switch (kind) {
        case FaultKind::Slow:
        case FaultKind::DegradeLink:
            return factor == 1 ? tr("at full speed") : tr("%1× slower").arg(factor, 0, 'g', 3);
        case FaultKind::Pause:
            return tr("paused");
        case FaultKind::Restart:
            return tr("restarting");
        case FaultKind::Kill:
            return tr("killed");
        case FaultKind::CutLink:
            return tr("cut");
    }
    return {};
}

QString faultName(const FaultHappened& fault, const RankNames& names) {
    return nameOf(fault.kind, fault.stamp.rank.value, fault.peer.value, fault.factor,
                  namesAtFault(fault, names));
}

QString faultName(const FaultSpec& fault, const RankNames& names) {
    return nameOf(fault.kind, static_cast<int>(fault.worker), static_cast<int>(fault.peer.value_or(kNone)),
                  fault.factor, names.ofClients());
}

QString faultTip(const FaultHappened& fault, const RankNames& names) {
    const double begin = secondsOf(fault.stamp.at);
    const QString step = fault.step == kNone ? QString()
                         : names.ofClients().clients
                             ? tr(" (round %1)").arg(stepNumber(fault.step))
                             : tr(" (step %1 of %2)")
                                   .arg(stepNumber(fault.step))
                                   .arg(rankWord(fault.stamp.rank.value, namesAtFault(fault, names)));
    const bool lasts = std::isfinite(fault.seconds) && fault.kind != FaultKind::Kill;
    const QString when =
        lasts ? tr("Starts at %1 and lasts %2%3").arg(durationText(begin), durationText(fault.seconds), step)
              : tr("Starts at %1 and is permanent%2").arg(durationText(begin), step);
    return faultName(fault, names) + QLatin1Char('\n') + when;
}

QString effectOfFault(const RunSpec& spec, FaultKind kind, bool lasts) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool permanent = kind == FaultKind::Kill || (kind == FaultKind::CutLink && !lasts);
    return traits.trains ? effectOf(spec, traits, kind, permanent) : effectOnServing(spec.serving, kind);
}

QString whatFollows(const RunSpec& spec, FaultKind kind, bool lasts) {
    return tr("%1: %2").arg(QString::fromUtf8(traitsOf(spec).title), effectOfFault(spec, kind, lasts));
}

QString whatFollows(const RunSpec& spec, const FaultHappened& fault) {
    return whatFollows(spec, fault.kind, std::isfinite(fault.seconds));
}

FaultLayout FaultLayout::of(std::span<const FaultTime> times, const std::function<double(double)>& xOf,
                            double reached, double left, double right) {
    FaultLayout layout;
    for (const FaultTime& time : times) {
        const double from = xOf(std::min(time.begin, reached)), to = xOf(std::min(time.end, reached));
        if (from > right || to < left) continue;
        if (from >= left) {
            if (!layout.lines.empty() && from - layout.lines.back().x < kApart)
                ++layout.lines.back().count;
            else
                layout.lines.push_back({from, time.fault, 1});
        }
        const Band band{std::max(from, left), std::min(to, right)};
        if (band.right <= band.left) continue;
        if (!layout.bands.empty() && band.left <= layout.bands.back().right)
            layout.bands.back().right = std::max(layout.bands.back().right, band.right);
        else
            layout.bands.push_back(band);
    }
    return layout;
}

std::vector<std::size_t> faultsAt(std::span<const FaultTime> times, const std::function<double(double)>& xOf,
                                  double reached, double x) {
    std::vector<std::size_t> began, felt;
    for (const FaultTime& time : times) {
        const double from = xOf(std::min(time.begin, reached)), to = xOf(std::min(time.end, reached));
        if (std::abs(from - x) <= FaultLayout::kApart + 1) began.push_back(time.fault);
        if (from <= x && x < to) felt.push_back(time.fault);
    }
    return began.empty() ? felt : began;
}

namespace {

constexpr std::size_t kMostTold = 4;
constexpr std::size_t kCrowd = 16;

}  // namespace

void paintFaults(QPainter& painter, const FaultLayout& layout, std::span<const FaultHappened> faults,
                 const RankNames& names, const QRectF& area, const Theme& theme, double below) {
    if (layout.lines.empty() && layout.bands.empty()) return;
    painter.save();
    painter.setClipRect(area);
    for (const FaultLayout::Band& band : layout.bands) {
        painter.fillRect(QRectF(band.left, area.top(), band.right - band.left, area.height()),
                         faded(theme.fault, theme.isDark ? 46 : 30));
        painter.fillRect(QRectF(band.left, area.top(), band.right - band.left, 2), theme.fault);
    }
    painter.setFont(captionFont(theme));
    const QFontMetricsF metrics(painter.font());
    const double side = metrics.ascent();
    // Many faults are drawn fainter, to keep the chart visible.
    const bool crowd = layout.lines.size() > kCrowd;
    double free = area.left() - 1;  // right edge of the last mark and its name
    for (std::size_t i = 0; i < layout.lines.size(); ++i) {
        const FaultLayout::Line& line = layout.lines[i];
        const double x = std::round(line.x);
        painter.fillRect(QRectF(x, area.top(), 1, area.height()),
                         crowd ? faded(theme.fault, 90) : theme.fault);
        if (x < free) continue;
        const double shift = std::min(
            0.0, area.right() - (x + 2 + side));  // at the very end of the chart the name stands at the left
        paintFaultMark(painter, QRectF(x + 2 + shift, area.top() + below + 3, side, side), theme);
        free = x + side + 4;
        const QString name =
            line.count > 1 ? tr("%1 faults").arg(line.count) : faultName(faults[line.fault], names);
        const double wide = metrics.horizontalAdvance(name) + 6;
        const double until = i + 1 < layout.lines.size() ? layout.lines[i + 1].x - 2 : area.right();
        if (free + wide > until) continue;
        const QRectF plate(free, area.top() + below + 3, wide, metrics.height());
        paintPlate(painter, plate, name, theme);
        free = plate.right() + 2;
    }
    painter.restore();
}

QString faultTips(std::span<const FaultHappened> faults, std::span<const std::size_t> which,
                  const RunSpec& spec, const RankNames& names) {
    QStringList tips;
    for (const std::size_t i : which.first(std::min(which.size(), kMostTold)))
        tips << faultTip(faults[i], names) + QLatin1Char('\n') + whatFollows(spec, faults[i]);
    if (which.size() > kMostTold) tips << tr("and %1 more").arg(which.size() - kMostTold);
    return tips.join(QStringLiteral("\n\n"));
}

}  // namespace rondo::ui
