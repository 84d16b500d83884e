#include <algorithm>
#include <cmath>

#include "engine/algorithms/shard_names.h"
#include "ui/kit/number_text.h"
#include "ui/run/store/outside_facts.h"
#include "ui/tr.h"
#include "ui/views/timeline/pass_chains.h"
#include "ui/views/timeline/pass_words.h"
#include "ui/views/timeline/timeline_parts.h"

namespace rondo::ui {

void paintTimelineArrow(QPainter& painter, QPointF tail, QPointF tip, const QColor& colour,
                        const Theme& theme) {
    painter.setPen(QPen(theme.panel, 4));
    painter.drawLine(tail, tip);
    painter.setPen(QPen(colour, 2));
    painter.drawLine(tail, tip);
    const QPointF way = tip - tail;
    const double length = std::hypot(way.x(), way.y());
    if (length < 1) return;
    const QPointF along = way / length, across(-along.y(), along.x());
    painter.setBrush(colour);
    painter.setPen(Qt::NoPen);
    painter.drawPolygon(QPolygonF({tip, tip - along * 8 + across * 4, tip - along * 8 - across * 4}));
    painter.drawEllipse(tail, 3, 3);
}

void ChosenSpan::choose(std::optional<PlacedSpan> span) {
    span_ = span;
    sent_.reset();
    received_.reset();
    chain_.clear();
    if (!span_) return;
    if (stages_.history().isStage(span_->rank) && span_->lane == Lane::Compute) {
        if (isPass(span_->span.phase)) chain_ = wayOfMicroBatch(*scene_.store, stages_.history(), *span_);
        if (span_->span.phase == Phase::Wait) chain_ = chainBehind(*scene_.store, *span_);
    }
    if (const Message* message = sentBy(*scene_.store, *span_)) sent_ = *message;
    if (const Message* message = receivedBy(*scene_.store, *span_)) received_ = *message;
}

std::optional<PlacedSpan> ChosenSpan::alongMessage(bool forth) const {
    const auto& message = forth ? sent_ : received_;
    if (!message) return {};
    return forth ? receiverOf(*scene_.store, *message) : senderOf(*scene_.store, *message);
}

QStringList ChosenSpan::wordings() const {
    if (!span_) return {};
    const RankNames names = scene_.names();
    const LaneSpan& span = span_->span;
    const QString rank = rankName(span_->rank, names), duration = durationText(span.seconds());
    const SpanLane* lane = laneOf(*scene_.store, span_->rank, span_->lane);
    QString name = passName(span, scene_.store->transferIncludesWaiting());
    if (const auto shards = ShardNames::of(scene_.store->resolved()); shards && span.bucket >= 0)
        name = tr("%1 (%2)").arg(name, QString::fromStdString(shards->name(span.bucket)));
    if (spanLabel(*scene_.store, span)) name = tr("%1 (%2)").arg(name, spanLabelText(*scene_.store, span));
    const QString what = span.phase == Phase::Wait && lane ? rank + u' ' + waitWords(*lane, span, names)
                                                           : tr("%1: %2, %3").arg(rank, name, duration);
    QString withKeys = what + u'.';
    if (span.phase == Phase::Wait && chain_.size() > 1)
        return {tr("%1. The highlighted passes must run first.").arg(what), what};
    if (const QString age = stages_.weightAgeWords(*span_); !age.isEmpty()) withKeys += u' ' + age;
    if (received_)
        withKeys += tr(" Press [ for its message from %1.").arg(rankWord(received_->from.value, names));
    if (sent_) withKeys += tr(" Press ] for its message to %1.").arg(rankWord(sent_->to.value, names));
    return {withKeys, what, tr("%1, %2").arg(scene_.nameOf(span.phase), duration)};
}

void ChosenSpan::paintMessage(QPainter& painter, const Message& message) const {
    const auto middleOf = [&](int rank) {
        const QRectF own = scene_.placeOf(rank, span_->lane);
        // A rank without a communication lane has everything on the other one.
        return own.isEmpty() ? scene_.placeOf(rank, Lane::Compute) : own;
    };
    const QRectF from = middleOf(message.from.value), to = middleOf(message.to.value);
    if (from.isEmpty() || to.isEmpty()) return;
    // Far outside of the visible part, an approximate position is enough for the direction.
    const auto place = [&](Nanoseconds when, double y) {
        return QPointF(std::clamp(scene_.xOf(secondsOf(when)), -1e5, 1e5), y);
    };
    paintTimelineArrow(painter, place(message.begin, from.center().y()),
                       place(message.stamp.at, to.center().y()), scene_.theme.accent, scene_.theme);
}

/// Fades all other spans, and draws an arrow wherever the chain changes its stage.
void ChosenSpan::paintChain(QPainter& painter) const {
    const QRect lanes = scene_.lanes();
    QRegion others(lanes);
    for (const PlacedSpan& pass : chain_)
        others -= scene_.placeOf(pass).intersected(QRectF(lanes)).toAlignedRect();
    for (const QRect& part : others) painter.fillRect(part, faded(scene_.theme.panel, 165));
    std::optional<QRectF> previous;
    for (const PlacedSpan& pass : chain_) {
        const QRectF box = scene_.placeOf(pass);
        const bool isBranch = pass.span.phase == Phase::BackwardWeight && span_->span.phase != Phase::Wait;
        if (box.isNull() || isBranch) continue;  // nothing waits for the weight gradients of a micro-batch
        const auto point = [](double x, const QRectF& of) {
            return QPointF(std::clamp(x, -1e5, 1e5), of.center().y());
        };
        if (previous && previous->top() != box.top())
            paintTimelineArrow(painter, point(previous->right(), *previous), point(box.left(), box),
                               scene_.theme.accent, scene_.theme);
        previous = box;
    }
}

void ChosenSpan::paint(QPainter& painter, bool explains) const {
    if (!span_) return;
    const QRect lanes = scene_.lanes();
    painter.save();
    painter.setClipRect(lanes);
    painter.setRenderHint(QPainter::Antialiasing, true);
    if (explains && chain_.size() > 1) {
        paintChain(painter);
    } else if (explains) {
        if (received_) paintMessage(painter, *received_);
        if (sent_) paintMessage(painter, *sent_);
    }
    painter.setRenderHint(QPainter::Antialiasing, false);
    const QRectF place = scene_.placeOf(*span_);
    if (!place.isNull() && place.right() >= lanes.left() && place.left() <= lanes.right()) {
        const double left = std::max<double>(place.left(), lanes.left() - 4);
        const double right = std::max(left + 3, std::min<double>(place.right(), lanes.right() + 4));
        const QRectF frame(left, place.top(), right - left, place.height());
        painter.setBrush(Qt::NoBrush);
        painter.setPen(QPen(scene_.theme.panel, 4));
        painter.drawRect(frame);
        painter.setPen(QPen(scene_.theme.accent, 2));
        painter.drawRect(frame);
    }
    painter.restore();
}

}  // namespace rondo::ui
