#include <QFontMetricsF>
#include <algorithm>
#include <cmath>

#include "engine/base/phrases.h"
#include "engine/preview/step_preview.h"
#include "engine/settings/pace_word.h"
#include "engine/settings/setting_words.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/kit/text_size.h"
#include "ui/tr.h"
#include "ui/views/timeline/latest_steps.h"
#include "ui/views/timeline/pass_words.h"
#include "ui/views/timeline/shown_ranks.h"
#include "ui/views/timeline/timeline_parts.h"
#include "ui/views/timeline/trace_lanes.h"

namespace rondo::ui {

namespace {

QString headLinkText(const TimelineScene& scene) {
    return scene.following ? tr("Show all") : tr("Show latest");
}

/// What the prediction covers and how long that takes.
QStringList predictedWordings(const RunStore& store, double seconds) {
    const QString time = durationText(seconds);
    const auto timed = [&](const QString& what) { return QStringList{tr("%1: %2").arg(what, time), time}; };
    if (serves(store.spec())) return timed(tr("One batch"));
    if (traitsOf(store.spec()).hasClients()) {
        const auto mean = meanStepSeconds(store.prediction());
        if (!mean) return {tr("One round, if all clients had equally many samples"), tr("One round")};
        if (durationText(*mean) == time) return timed(tr("One round"));
        const QString first = tr("First round: %1").arg(time);
        return {tr("%1, mean round: %2").arg(first, durationText(*mean)), first};
    }
    if (traitsOf(store.spec()).stepsPerRound > 1) return timed(tr("One period"));
    const auto hasLaterStep = [](const SpanLane& lane) { return lane.spans().back().step > 0; };
    if (std::ranges::any_of(store.lanes(), hasLaterStep)) return timed(tr("First steps"));
    // A server staggers its workers, for example, so that later steps are shorter than the first.
    const auto later = store.prediction().stepSeconds;
    if (!later || std::abs(*later - seconds) <= 0.02 * seconds) return timed(tr("One step"));
    const QString first = tr("First step: %1").arg(time);
    return {tr("%1, later steps: %2").arg(first, durationText(*later)), first};
}

/// The most swatches from the front of `legend` that fit into `width`.
std::span<const Swatch> swatchesWithin(double width, std::span<const Swatch> legend, const Theme& theme) {
    while (!legend.empty() && swatchRowWidth(legend, theme) > width) legend = legend.first(legend.size() - 1);
    return legend;
}

}  // namespace

void TimelineHead::paint(QPainter& painter, const Remark& selection) {
    tips_.clear();
    overview_ = link_ = {};
    QRectF free = scene_.head();
    paintTitle(painter, free);
    if (scene_.predicted && !scene_.isStacked) paintPredictedChip(painter, free);
    if (scene_.legendLines > 0) paintLegendLines(painter);
    if (!selection.wordings.isEmpty()) {
        const Note remark{selection.wordings, selection.inkIn(scene_.theme), {}};
        const double needed = cachedTextWidth(remark.wordings.front(), captionFont(scene_.theme));
        QRectF beside = free.adjusted(0, 0, -needed - scene_.theme.space(4), 0);
        if (scene_.figures)
            for (const Note& note : notes()) paintNote(painter, beside, note);
        free.setLeft(beside.left());
        return paintNote(painter, free, remark);
    }
    // The figures of a schedule matter more than its legend.
    if (scene_.figures)
        for (const Note& note : notes()) paintNote(painter, free, note);
    if (scene_.legendLines == 0) {
        placeNavigation(free);
        paintLegend(painter, free);
        paintNavigation(painter);
    }
    if (!scene_.figures)
        for (const Note& note : notes()) paintNote(painter, free, note);
}

void TimelineHead::paintTitle(QPainter& painter, QRectF& free) const {
    if (scene_.title.isEmpty()) return;
    painter.setFont(titleFont(scene_.theme));
    painter.setPen(scene_.theme.text);
    drawCachedText(painter, free, Qt::AlignVCenter, scene_.title);
    free.setLeft(free.left() + cachedTextWidth(scene_.title, painter.font()) + scene_.theme.space(3));
}

std::vector<Swatch> TimelineHead::legend() const {
    using enum Phase;
    std::vector<Swatch> swatches;
    const auto add = [&](std::initializer_list<Phase> phases) {
        for (const Phase phase : phases)
            if (scene_.phases.test(static_cast<std::size_t>(phase)))
                swatches.push_back(phaseSwatch(phase, scene_.nameOf(phase), scene_.theme));
    };
    if (hasCpuLanes(*scene_.store)) swatches.push_back({tr("GPU waits for CPU"), scene_.theme.mutedText});
    // A narrow legend leaves out the last entries first.
    add({Forward, Recompute, BackwardInput, BackwardWeight, Compress, Update, Other, Synchronise, Wait, Load,
         Evaluate});
    stages_.addSwatches(swatches);
    add({Preprocess, Partition});
    return swatches;
}

void TimelineHead::addPredictedNotes(std::vector<Note>& notes) const {
    const QColor& ink = scene_.theme.text;
    const RunStore& store = *scene_.store;
    const QString notice =
        store.notices().empty() ? QString() : QString::fromStdString(store.notices().front().text);
    if (const auto steady = steadyStep(store)) {
        const QString time = durationText(steady->length());
        notes.push_back({{tr("One step of the steady state: %1").arg(time), time}, ink, notice});
    } else {
        notes.push_back({predictedWordings(store, scene_.end()), ink, notice});
    }
    if (!scene_.figures || scene_.theme.sparse) return;
    const QString peak = bytesText(static_cast<double>(scene_.figures->peakBytes()));
    notes.push_back({{tr("Peak activations: %1").arg(peak), peak},
                     ink,
                     tr("The most that any stage stores for its backward passes")});
}

std::vector<TimelineHead::Note> TimelineHead::notes() const {
    const Theme& theme = scene_.theme;
    std::vector<Note> notes;
    if (scene_.predicted) addPredictedNotes(notes);
    const bool isNarrated = scene_.grows || scene_.marksBubble;  // the narration ends with the bubble
    if (const auto bubble = scene_.verdict.shares.bubble; bubble && !isNarrated) {
        QStringList wordings{tr("Bubble %1").arg(shortPercentText(*bubble))};
        if (scene_.textbookBubble)
            wordings.prepend(tr("%1 (%2)").arg(wordings.front(), equalStagesText(*scene_.textbookBubble)));
        notes.insert(notes.begin(), {wordings, theme.text, scene_.bubbleMeaning});
    }
    if (const QString name = stages_.equalSchedule(); !name.isEmpty())
        notes.insert(notes.begin(),
                     {{tr("Same order as %1").arg(name), tr("Equals %1").arg(name)}, theme.accent, {}});
    // In real time, the lanes are those of the workers that train the clients.
    const qint64 clients = scene_.names().clients ? scene_.store->clients().count() : 0;
    const qint64 all = std::max<qint64>(std::ssize(ranksWithSpans(*scene_.store)), clients);
    if (const auto shown = static_cast<qint64>(scene_.layout.bands.size()); shown < all) {
        const QString count = tr("%1 of %2").arg(countText(shown), countText(all));
        notes.push_back(
            {{(scene_.names().clients ? tr("Showing %1 clients") : tr("Showing %1 ranks")).arg(count), count},
             theme.mutedText,
             tr("Select a rank in the topology, or press Up and Down here, to show its lane.")});
    }
    if (const auto faults = visibleFaults(scene_); !faults.empty()) {
        const QString count = countedText(static_cast<qint64>(faults.size()), tr("1 fault"), tr("%1 faults"));
        const QString latest = faultName(*faults.back(), scene_.names());
        notes.push_back(
            {{faults.size() == 1 ? tr("Fault: %1").arg(latest) : tr("%1, latest: %2").arg(count, latest),
              count},
             theme.faultText,
             {}});
    }
    if (const std::string slowed = slowdownLabel(scene_.store->spec()); !slowed.empty() && !scene_.predicted)
        notes.push_back({{QString::fromStdString(slowed),
                          tr("Real processes, %1").arg(tr(paceWord(scene_.store->spec()))),
                          QString::fromStdString(capitalised(paceWord(scene_.store->spec())))},
                         theme.mutedText,
                         tr("%1. These times do not measure this PC.").arg(QString::fromStdString(slowed))});
    if (notes.empty()) {
        const QString clock = scene_.store->virtualTime() ? tr("Simulated time") : tr("Wall-clock time");
        const QString length = tr("%1 shown").arg(durationText(scene_.window.length()));
        notes.push_back({{scene_.hasRuler() ? clock : length}, theme.mutedText, {}});
    }
    return notes;
}

void TimelineHead::paintPredictedChip(QPainter& painter, QRectF& free) const {
    const Theme& theme = scene_.theme;
    QFont font = captionFont(theme);
    font.setWeight(QFont::DemiBold);
    const QString text = tr("Predicted");
    QRectF chip = free.adjusted(0, 2, 0, -3);
    chip.setWidth(std::ceil(QFontMetricsF(font).horizontalAdvance(text)) + theme.space(4));
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme.accentSoft);
    painter.drawRoundedRect(chip, chip.height() / 2, chip.height() / 2);
    painter.setFont(font);
    painter.setPen(theme.accent);
    drawCachedText(painter, chip, Qt::AlignCenter, text);
    painter.restore();
    free.setLeft(chip.right() + theme.space(3));
}

void TimelineHead::paintLegend(QPainter& painter, QRectF& free) {
    const Theme& theme = scene_.theme;
    const std::vector<Swatch> all = legend();
    auto shown = swatchesWithin(free.width(), all, theme);
    if (shown.size() < all.size()) {
        if (free.width() < theme.space(7)) return;
        const QRectF more = free.adjusted(free.width() - theme.space(7), 0, 0, 0);
        free.setRight(more.left());
        shown = swatchesWithin(free.width(), all, theme);
        QStringList names;
        for (const Swatch& swatch : std::span(all).subspan(shown.size())) names << swatch.name;
        painter.setFont(captionFont(theme));
        painter.setPen(theme.mutedText);
        drawCachedText(painter, more, Qt::AlignRight | Qt::AlignVCenter, tr("+%1").arg(names.size()));
        tips_.emplace_back(more, names.join(u'\n'));
    }
    const QRectF row = free.adjusted(free.width() - swatchRowWidth(shown, theme), 0, 0, 0);
    paintSwatchRow(painter, row, shown, theme);
    free.setRight(row.left() - theme.space(4));
}

void TimelineHead::paintLegendLines(QPainter& painter) const {
    const std::vector<Swatch> all = legend();
    std::span<const Swatch> rest(all);
    QRectF row = scene_.head();
    for (int line = 0; line < scene_.legendLines; ++line) {
        row.translate(0, row.height());
        const auto shown = swatchesWithin(row.width(), rest, scene_.theme);
        paintSwatchRow(painter, row, shown, scene_.theme);
        rest = rest.subspan(shown.size());
    }
}

void TimelineHead::paintNote(QPainter& painter, QRectF& free, const Note& note) {
    painter.setFont(captionFont(scene_.theme));
    const QFontMetricsF metrics(painter.font());
    const QString text = firstFitting(note.wordings, painter.font(), free.width());
    if (text.isEmpty()) return;
    const QRectF place(free.topLeft(), QSizeF(cachedTextWidth(text, painter.font()), free.height()));
    painter.setPen(note.colour);
    drawCachedText(painter, QPointF(place.left(), std::round(place.center().y() + metrics.capHeight() / 2)),
                   text);
    tips_.emplace_back(place, note.tip);
    free.setLeft(place.right() + scene_.theme.space(4));
}

/// The legend and the notes matter more, so the overview and the link get only the space that they leave.
void TimelineHead::placeNavigation(QRectF& free) {
    const Theme& theme = scene_.theme;
    if (scene_.predicted || scene_.exported || theme.sparse) return;
    const QFont font = captionFont(theme);
    double spare = free.width() - swatchRowWidth(legend(), theme) - theme.space(4);
    for (const Note& note : notes()) spare -= cachedTextWidth(note.wordings.front(), font) + theme.space(4);
    const double linkWidth = std::ceil(cachedTextWidth(tr("Show latest"), font)) + theme.space(2);
    if (spare < linkWidth + theme.space(2)) return;
    link_ = free.adjusted(free.width() - linkWidth, 0, 0, 0);
    tips_.emplace_back(link_,
                       scene_.following ? tr("Show the whole run (F)") : tr("Follow the latest steps (End)"));
    free.setRight(link_.left() - theme.space(2));
    const double overviewWidth = theme.space(30);
    if (spare < linkWidth + overviewWidth + theme.space(6)) return;
    overview_ = QRectF(link_.left() - overviewWidth, free.top(), overviewWidth, free.height());
    tips_.emplace_back(overview_, tr("The whole run. Click or drag to move the visible part."));
    free.setRight(overview_.left() - theme.space(6));
}

void TimelineHead::paintNavigation(QPainter& painter) const {
    if (link_.isEmpty()) return;
    const Theme& theme = scene_.theme;
    painter.setFont(captionFont(theme));
    const QFontMetricsF metrics(painter.font());
    const QString text = headLinkText(scene_);
    painter.setPen(theme.accent);
    drawCachedText(painter,
                   QPointF(link_.right() - cachedTextWidth(text, painter.font()),
                           std::round(link_.center().y() + metrics.capHeight() / 2)),
                   text);
    if (overview_.isEmpty()) return;

    constexpr double kTrackHeight = 6;
    const QRectF track(overview_.left(), std::round(overview_.center().y() - kTrackHeight / 2),
                       overview_.width(), kTrackHeight);
    const double width =
        std::clamp(scene_.window.length() / scene_.end() * track.width(), kTrackHeight, track.width());
    const double left =
        std::clamp(scene_.window.begin / scene_.end() * track.width(), 0.0, track.width() - width);
    painter.save();
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(theme.border);
    painter.drawRoundedRect(track, kTrackHeight / 2, kTrackHeight / 2);
    painter.setBrush(theme.accent);
    painter.drawRoundedRect(QRectF(track.left() + left, track.top(), width, kTrackHeight), kTrackHeight / 2,
                            kTrackHeight / 2);
    painter.restore();
    paintFaultsOnOverview(painter, scene_, track);
}

QString TimelineHead::tipAt(QPoint point) const {
    for (const auto& [place, tip] : tips_)
        if (place.contains(point)) return tip;
    return {};
}

}  // namespace rondo::ui
