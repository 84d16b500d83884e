// WhyView: geometry and painting.
#include <QFontMetricsF>
#include <QPainter>
#include <algorithm>
#include <cmath>

#include "ui/kit/chart_text.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/rank_words.h"
#include "ui/kit/strokes.h"
#include "ui/views/charts/time_split_bar.h"
#include "ui/views/charts/why_view.h"
#include "ui/views/timeline/shown_ranks.h"

namespace rondo::ui {

QString WhyView::stepName() const {
    return (traitsOf(store_.spec()).hasClients() ? tr("round %1") : tr("step %1"))
        .arg(countText(stepNumber(step_)));
}

QRectF WhyView::pathArea() const {
    if (path_.empty() || width() < 52 * theme().fontPixels) return {};
    const double left = std::round(width() * 0.64);
    return {left, 0, width() - left - theme().space(2), height() - 4.0};
}

QRectF WhyView::splitsArea() const {
    const double right =
        pathArea().isEmpty() ? width() - theme().space(2) : pathArea().left() - theme().space(7);
    return {QPointF(theme().space(2), chartHeadHeight(theme()) + 2), QPointF(right, height() - 4)};
}

QRectF WhyView::splitRow(std::size_t index) const {
    const QRectF area = splitsArea();
    const double pitch =
        std::min<double>(std::floor(area.height() / static_cast<double>(splits_.size())), theme().space(12));
    return {area.left(), area.top() + static_cast<double>(index) * pitch, area.width(),
            pitch - std::clamp(std::floor(pitch / 5), 2.0, 8.0)};
}

QRectF WhyView::strip() const {
    const QRectF area = pathArea();
    return {area.left(), splitsArea().top(), area.width(), static_cast<double>(theme().space(5))};
}

void WhyView::paintEvent(QPaintEvent*) {
    trace();
    measureSplits();
    QPainter painter(this);
    painter.fillRect(rect(), theme().panel);
    if (splits_.empty())
        return paintPlaceholder(
            painter, rect(),
            {tr("During a run, this view shows how much of its time each worker spends computing, "
                "transferring data and waiting.")},
            theme());
    paintSplits(painter);
    if (!pathArea().isEmpty()) paintPath(painter);
}

void WhyView::paintSplits(QPainter& painter) const {
    const RankNames names = RankNames::of(store_);
    const QString title = focus_.cursor() && shownStep() ? tr("Time split in %1").arg(stepName())
                          : names.clients                ? tr("Time split while sampled")
                                                         : tr("Time split of the run");
    QStringList titles{title, tr("Time split")};
    if (splits_.size() < ranks_) {
        const QString sample = (names.clients ? tr("%1 of %2 clients") : tr("%1 of %2 ranks"))
                                   .arg(splits_.size())
                                   .arg(countText(static_cast<qint64>(ranks_)));
        titles = {tr("%1, for %2").arg(title, sample), sample};
    }
    TimeSplit shown;
    for (const RankSplit& one : splits_) shown += one.split;
    const QRectF area = splitsArea();
    paintChartHead(painter, QRectF(area.left(), 0, area.width(), chartHeadHeight(theme())), titles,
                   timeSplitLegend(shown, store_, theme()), theme());

    QFont plain = captionFont(theme());
    plain.setPixelSize(std::clamp(static_cast<int>(splitRow(0).height()), 8, plain.pixelSize()));
    QFont strong = plain;
    strong.setWeight(QFont::DemiBold);
    const QFontMetricsF metrics(strong);
    double nameWidth = 0;
    for (const RankSplit& one : splits_)
        nameWidth = std::max(nameWidth, metrics.horizontalAdvance(rankName(one.rank, names)));
    const auto bottleneck = verdicts_->verdict().bottleneck.rank;
    for (std::size_t i = 0; i < splits_.size(); ++i) {
        const QRectF row = splitRow(i);
        const int rank = splits_[i].rank;
        const bool limits = bottleneck == rank, selected = focus_.rank() == rank;
        const double cap = metrics.capHeight(), baseline = std::round(row.center().y() + cap / 2);
        painter.setFont(limits || selected ? strong : plain);
        painter.setPen(selected ? theme().accent : limits ? theme().faultText : theme().text);
        painter.drawText(QPointF(row.left(), baseline), rankName(rank, names));
        if (limits)
            paintFaultMark(painter,
                           {row.left() + nameWidth + theme().space(1), baseline - cap - 1, cap + 3, cap + 2},
                           theme());
        painter.setFont(plain);
        paintTimeSplit(painter, row.adjusted(std::ceil(nameWidth) + theme().space(6), 0, 0, 0),
                       splits_[i].split, theme());
    }
}

void WhyView::paintPath(QPainter& painter) const {
    const QRectF area = pathArea(), bar = strip();
    const double begin = secondsOf(path_.front().begin), whole = secondsOf(path_.back().end) - begin;
    const QString title = tr("Critical path of %1").arg(stepName());
    paintChartHead(painter, QRectF(area.left(), 0, area.width(), chartHeadHeight(theme())),
                   {tr("%1: %2").arg(title, durationText(whole)), title, tr("Critical path")}, {}, theme());
    if (whole <= 0) return;
    const auto xOf = [&](Nanoseconds at) {
        return std::round(bar.left() + bar.width() * (secondsOf(at) - begin) / whole);
    };
    for (const PathPart& part : path_) {
        const double left = xOf(part.begin), width = xOf(part.end) - left;
        const Phase look = part.kind == PathPart::Kind::Computes ? Phase::Forward
                           : part.kind == PathPart::Kind::Sends  ? Phase::Synchronise
                                                                 : Phase::Wait;
        if (width > 0)
            paintPhaseGround(painter, {left, bar.top(), width - (width > 5 ? 1 : 0), bar.height()}, look,
                             theme());
    }
    paintBlame(painter, QRectF(QPointF(area.left(), bar.bottom() + theme().space(2)), area.bottomRight()));
}

/// The diagnosis follows the list if there is room for it.
void WhyView::paintBlame(QPainter& painter, QRectF room) const {
    constexpr std::size_t kMaxRows = 6;
    painter.setFont(captionFont(theme()));
    const QFontMetricsF metrics(painter.font());
    const double line = std::ceil(metrics.height()) + theme().space(1), side = theme().space(2);
    for (const Blame& one : std::span(blame_).first(std::min(blame_.size(), kMaxRows))) {
        if (line > room.height()) return;
        const QRectF row(room.topLeft(), QSizeF(room.width(), line));
        const bool link = one.peer.value != kNone;
        const QString name = nameOf(one.rank, one.peer);
        painter.fillRect(QRectF(row.left(), std::round(row.center().y() - side / 2), side, side),
                         link ? theme().communication : theme().forward);
        painter.setPen(theme().text);
        painter.drawText(row, Qt::AlignVCenter | Qt::AlignRight, shortPercentText(one.share));
        painter.drawText(row.adjusted(theme().space(4), 0, 0, 0), Qt::AlignVCenter,
                         firstFitting({name}, painter.font(), row.width() - theme().space(14)));
        room.setTop(row.bottom());
    }
    room.setTop(room.top() + theme().space(2));
    if (wrappedHeight(words_, painter.font(), room.width()) > room.height()) return;
    painter.setPen(theme().mutedText);
    painter.drawText(room, Qt::TextWordWrap, words_);
}

const PathPart* WhyView::partAt(QPointF point) const {
    const QRectF bar = strip();
    if (pathArea().isEmpty() || !bar.contains(point)) return nullptr;
    const double whole = secondsOf(path_.back().end - path_.front().begin);
    const Nanoseconds moment =
        path_.front().begin + Nanoseconds{nsOf((point.x() - bar.left()) / bar.width() * whole)};
    return &*std::find_if(path_.begin(), path_.end() - 1,
                          [moment](const PathPart& one) { return one.end > moment; });
}

const WhyView::RankSplit* WhyView::splitAt(QPointF point) const {
    for (std::size_t i = 0; i < splits_.size(); ++i)
        if (splitRow(i).contains(point)) return &splits_[i];
    return nullptr;
}

}  // namespace rondo::ui
