#include "ui/pages/shared_cluster/views/cluster_style.h"

#include <QFontMetricsF>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Three or four significant digits without trailing zeros, and the unit.
QString roundedWithUnit(double value, const QString& unit) {
    const double scale = value < 100 ? 100 : 10;
    const QString number =
        value < 999.95 ? QString::number(std::round(value * scale) / scale, 'g', 6) : wholeText(value);
    return number + QChar(0x00a0) + unit;
}

}  // namespace

QColor jobColour(int job) {
    // By Okabe and Ito, and by Tol. The green is darkened, so that white text can be read on it.
    constexpr std::array<QRgb, 8> kColours{0x0072b2, 0x00825e, 0xe69f00, 0xcc79a7,
                                           0x56b4e9, 0x882255, 0xf0e442, 0x44aa99};
    return QColor::fromRgb(kColours[static_cast<std::size_t>(job) % kColours.size()]);
}

QColor paleJobColour(int job, const Theme& theme) {
    return mixed(jobColour(job), theme.panel, 0.74);
}

QString jobName(const JobsPlan& plan, int job) {
    constexpr std::size_t kMaxLength = 28;
    const std::string& name = plan.jobs[job].name;
    return name.size() > kMaxLength ? tr("Job %1").arg(job) : QString::fromStdString(name).simplified();
}

QStringList jobLabels(const JobsPlan& plan, int job) {
    const QString name = jobName(plan, job), first = name.section(u' ', 0, 0);
    if (first == tr("Job") && name != first) return {name, name.section(u' ', 1)};
    return {name, first, tr("Job %1").arg(job), u'#' + QString::number(job)};
}

QString policyName(PolicyKind kind) {
    constexpr std::array kNames{"FIFO", "SRTF", "LAS", "Gavel"};
    return QLatin1String(kNames[static_cast<std::size_t>(kind)]);
}

QString jobStateName(JobState state) {
    constexpr std::array<const char*, kJobStates> kNames{"Queued",    "Running", "Lost work", "Switching",
                                                         "Migrating", "Saving",  "Restarting"};
    return tr(kNames[static_cast<std::size_t>(state)]);
}

Swatch jobStateSwatch(JobState state, int job, const Theme& theme) {
    const std::array<QColor, kJobStates> colours{theme.wait,
                                                 jobColour(job),
                                                 mixed(theme.fault, theme.panel, 0.55),
                                                 theme.update,
                                                 mixed(theme.communication, Qt::white, 0.5),
                                                 theme.line,
                                                 theme.fault};
    return {jobStateName(state), colours[static_cast<std::size_t>(state)],
            state == JobState::Queued ? Swatch::Look::Hatched : Swatch::Look::Solid};
}

QString workerActivityText(const ClusterIndex& index, int job, int worker, Nanoseconds time) {
    const JobSegment* segment = index.segmentAt(job, time);
    if (!segment) return {};
    if (segment->state != JobState::Running && segment->state != JobState::Lost)
        return jobStateName(segment->state).toLower();
    if (!index.plan().jobs[job].run || time >= index.stepsKnownUntil()) return tr("running");
    const auto does = [&](StepActivity::Kind kind) {
        return entryAt(index.activitiesOf(job, worker, kind), time) != nullptr;
    };
    if (does(StepActivity::Kind::Compute)) return tr("computing");
    if (does(StepActivity::Kind::Transfer)) return tr("transferring");
    return does(StepActivity::Kind::Host) ? tr("off the device") : tr("waiting");
}

double secondsSpent(const JobOutcome& job, JobState state) {
    return secondsOf(job.spent[static_cast<std::size_t>(state)]);
}

QString elapsedText(double seconds) {
    constexpr double kHour = 3600, kDay = 24 * kHour;
    if (seconds < 1) return durationText(std::round(seconds * 1e9) / 1e9);
    if (seconds < 2 * kHour) return roundedWithUnit(seconds, tr("s"));
    return seconds < 10 * kDay ? roundedWithUnit(seconds / kHour, tr("h"))
                               : roundedWithUnit(seconds / kDay, tr("days"));
}

QString deviceCountText(qint64 devices) {
    return countedText(devices, tr("1 device"), tr("%1 devices"));
}

QStringList migrationWordings(const JobsPlan& plan, const Migration& migration) {
    const QString name = jobName(plan, migration.job), cost = elapsedText(migration.costSeconds);
    const auto units = migration.breakEven();
    if (!units)
        return {tr("Migrating %1 costs %2 and makes it no faster, so it never pays off.").arg(name, cost),
                tr("Migration costs %1 and never pays off.").arg(cost)};
    const bool isRun = plan.jobs[migration.job].run != nullptr;
    const QString point = isRun ? countedText(*units, tr("1 step"), tr("%1 steps"))
                                : tr("%1 of work").arg(elapsedText(static_cast<double>(*units)));
    const QString effect =
        isRun ? tr("cuts its step from %1 to %2")
                    .arg(elapsedText(migration.secondsPerUnitBefore),
                         elapsedText(migration.secondsPerUnitAfter))
              : tr("makes it %1× as fast")
                    .arg(significantText(migration.secondsPerUnitBefore / migration.secondsPerUnitAfter));
    return {tr("Migrating %1 costs %2 and %3. It breaks even after %4.").arg(name, cost, effect, point),
            tr("Migration costs %1 and breaks even after %2.").arg(cost, point)};
}

QString jobTip(const ClusterIndex& index, int job) {
    const PlannedJob& planned = index.plan().jobs[job];
    const JobOutcome& outcome = index.outcome().jobs[job];
    QStringList lines{
        tr("%1 (#%2) · %3")
            .arg(jobName(index.plan(), job), QString::number(job), deviceCountText(planned.devices)),
        tr("Arrives at %1 and completes %2 later")
            .arg(elapsedText(secondsOf(planned.arrival)),
                 elapsedText(index.simulated().completionSeconds(job)))};
    for (std::size_t state = 0; state < kJobStates; ++state)
        if (outcome.spent[state].count() > 0)
            lines << tr("%1: %2").arg(jobStateName(static_cast<JobState>(state)),
                                      elapsedText(secondsOf(outcome.spent[state])));
    if (outcome.preemptions > 0) lines << tr("Preemptions: %1").arg(countText(outcome.preemptions));
    if (outcome.stepSeconds) lines << tr("Last step: %1").arg(elapsedText(*outcome.stepSeconds));
    return lines.join(u'\n');
}

double writeFitting(QPainter& painter, const QRectF& box, const QStringList& wordings, const QColor& colour,
                    Qt::Alignment alignment) {
    const QFontMetricsF metrics(painter.font());
    if (box.height() < painter.font().pixelSize() || box.width() < 1) return 0;
    const QString text = firstFitting(wordings, painter.font(), box.width());
    if (text.isEmpty()) return 0;
    const double width = metrics.horizontalAdvance(text), spare = box.width() - width;
    const double indent = alignment & Qt::AlignRight ? spare : alignment & Qt::AlignHCenter ? spare / 2 : 0;
    painter.setPen(colour);
    painter.drawText(QPointF(box.left() + indent, std::round(box.center().y() + metrics.capHeight() / 2)),
                     text);
    return width;
}

void fillRounded(QPainter& painter, const QRectF& box, double radius, const QColor& fill,
                 const QPen& outline) {
    const bool antialiased = painter.testRenderHint(QPainter::Antialiasing);
    const double inset = outline.style() == Qt::NoPen ? 0 : outline.widthF() / 2;
    radius = std::min(radius, std::min(box.width(), box.height()) / 2);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(outline);
    painter.setBrush(fill.alpha() == 0 ? QBrush() : QBrush(fill));
    painter.drawRoundedRect(box.adjusted(inset, inset, -inset, -inset), radius, radius);
    painter.setRenderHint(QPainter::Antialiasing, antialiased);
}

double captionHeight(const Theme& theme) {
    return std::ceil(QFontMetricsF(captionFont(theme)).height());
}

double captionWidth(const QString& text, const Theme& theme) {
    return std::ceil(QFontMetricsF(captionFont(theme)).horizontalAdvance(text));
}

}  // namespace rondo::ui
