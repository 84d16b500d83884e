#pragma once

#include <QAbstractScrollArea>
#include <QHeaderView>
#include <QLabel>
#include <QPaintEngine>
#include <QScrollBar>
#include <vector>

#include "ui/run/sources/preview_job.h"
#include "ui/views/curves/custom_plot.h"

namespace rondo::test {

/// A run of text as it was painted, in the coordinates of its widget.
struct PaintedText {
    QString text;
    QRectF ink, clip;
    const QWidget* widget = nullptr;
};

inline void finishPreviews(const QWidget& root) {
    for (auto* job : root.findChildren<ui::PreviewJob*>()) job->finish();
}

/// A paint device that records text and ignores everything else.
class TextRecorder final : public QPaintDevice, private QPaintEngine {
  public:
    /// Records what `widget` paints itself, without its children.
    static std::vector<PaintedText> record(QWidget& widget) {
        finishPreviews(widget);
        TextRecorder recorder(widget);
        if (auto* plot = qobject_cast<QCustomPlot*>(&widget)) {  // it shows a cached pixmap otherwise
            QCPPainter painter(&recorder);
            plot->toPainter(&painter, widget.width(), widget.height());
        } else {
            widget.render(&recorder, {}, {}, QWidget::IgnoreMask);
        }
        return std::move(recorder.texts_);
    }
    QPaintEngine* paintEngine() const override { return const_cast<TextRecorder*>(this); }

  private:
    explicit TextRecorder(const QWidget& widget) : QPaintEngine(AllFeatures), widget_(widget) {}

    int metric(PaintDeviceMetric metric) const override {
        if (metric == PdmWidth) return widget_.width();
        if (metric == PdmHeight) return widget_.height();
        if (metric == PdmDepth) return 32;
        if (metric == PdmDevicePixelRatio) return 1;
        if (metric == PdmDevicePixelRatioScaled) return static_cast<int>(devicePixelRatioFScale());
        return widget_.logicalDpiX();
    }
    void drawTextItem(const QPointF& origin, const QTextItem& item) override {
        if (item.text().trimmed().isEmpty()) return;
        const QTransform transform = painter()->combinedTransform();
        const QRectF ink = QFontMetricsF(item.font()).tightBoundingRect(item.text()).translated(origin);
        QRectF clip = widget_.rect();
        if (painter()->hasClipping()) clip &= transform.mapRect(painter()->clipBoundingRect());
        texts_.push_back({item.text(), transform.mapRect(ink), clip, &widget_});
    }
    bool begin(QPaintDevice* /*device*/) override { return true; }
    bool end() override { return true; }
    Type type() const override { return User; }
    void updateState(const QPaintEngineState& /*state*/) override {}
    void drawPath(const QPainterPath& /*path*/) override {}
    void drawPolygon(const QPointF* /*points*/, int /*count*/, PolygonDrawMode /*mode*/) override {}
    void drawPolygon(const QPoint* /*points*/, int /*count*/, PolygonDrawMode /*mode*/) override {}
    void drawPixmap(const QRectF& /*to*/, const QPixmap& /*pixmap*/, const QRectF& /*from*/) override {}
    void drawTiledPixmap(const QRectF& /*to*/, const QPixmap& /*pixmap*/, const QPointF& /*from*/) override {}
    void drawImage(const QRectF& /*to*/, const QImage& /*image*/, const QRectF& /*from*/,
                   Qt::ImageConversionFlags /*flags*/) override {}

    const QWidget& widget_;
    std::vector<PaintedText> texts_;
};

namespace audit {

inline QString describe(const PaintedText& painted) {
    const QWidget* owner = painted.widget;
    while (owner->parentWidget() && !QByteArray(owner->metaObject()->className()).startsWith("rondo"))
        owner = owner->parentWidget();
    return QStringLiteral("\"%1\" (%2 at %3, %4)")
        .arg(painted.text, QLatin1String(owner->metaObject()->className()))
        .arg(qRound(painted.ink.left()))
        .arg(qRound(painted.ink.top()));
}

/// An ellipsis is intended if the widget's own text has it too, as on a button that opens a dialog.
inline bool isElided(const PaintedText& painted) {
    if (!painted.text.contains(u'…')) return false;
    for (const char* name : {"text", "placeholderText", "currentText", "plainText", "accessibleDescription"})
        if (painted.widget->property(name).toString().remove(u'&').contains(painted.text.trimmed()))
            return false;
    return true;
}

/// Moves a text into the coordinates of `root`, and returns the part of it that can be seen there. Its `clip`
/// shrinks to the parents' bounds, except in directions in which the user can scroll.
inline QRectF place(PaintedText& painted, const QWidget& root) {
    const QPointF origin = painted.widget->mapTo(&root, QPoint());
    painted.ink.translate(origin);
    painted.clip.translate(origin);
    QRectF seen = painted.ink & painted.clip;
    bool across = false, down = false;
    const auto bound = [&](QRectF box) {
        if (across) box.adjust(-1e6, 0, 1e6, 0);
        if (down) box.adjust(0, -1e6, 0, 1e6);
        return box;
    };
    for (const QWidget* widget = painted.widget;; widget = widget->parentWidget()) {
        const auto* area = qobject_cast<const QAbstractScrollArea*>(widget->parentWidget());
        if (area && area->viewport() == widget) {
            // The numbers of a table's rows scroll with them.
            if (const auto* header = qobject_cast<const QHeaderView*>(area);
                header && header->orientation() == Qt::Vertical)
                area = qobject_cast<const QAbstractScrollArea*>(header->parentWidget());
            across |= area->horizontalScrollBar()->maximum() > 0;
            down |= area->verticalScrollBar()->maximum() > 0;
            if (widget == painted.widget) painted.clip = bound(painted.clip);
        }
        const QRectF box(widget->mapTo(&root, QPoint()), widget->size());
        seen &= box;
        painted.clip &= bound(box);
        if (widget == &root) return seen;
    }
}

}  // namespace audit

/// Every text in `root` that is elided, clipped or overlaps another, with its widget and position.
inline QStringList textProblems(QWidget& root) {
    finishPreviews(root);
    QList<QWidget*> widgets = root.findChildren<QWidget*>();
    widgets.prepend(&root);
    QStringList problems;
    std::vector<std::pair<QRectF, PaintedText>> earlier;
    for (QWidget* widget : widgets) {
        if (widget != &root && (!widget->isVisibleTo(&root) || widget->window() != root.window())) continue;
        for (PaintedText& painted : TextRecorder::record(*widget)) {
            const QRectF seen = audit::place(painted, root).adjusted(1, 1, -1, -1);
            // A view may paint what is out of sight. A label must show all of its lines.
            if (seen.isEmpty() && (painted.clip.isEmpty() || !qobject_cast<QLabel*>(widget))) continue;
            if (audit::isElided(painted)) problems << "elided: " + audit::describe(painted);
            if (!painted.clip.adjusted(-1.5, -1.5, 1.5, 1.5).contains(painted.ink))
                problems << "clipped: " + audit::describe(painted);
            if (seen.isEmpty()) continue;
            for (const auto& [box, other] : earlier)
                // Some styles paint a text twice, for a shadow or a selection.
                if (box.intersects(seen) &&
                    (other.text != painted.text ||
                     (other.ink.center() - painted.ink.center()).manhattanLength() > 2))
                    problems << "overlapping: " + audit::describe(other) + " and " + audit::describe(painted);
            earlier.emplace_back(seen, painted);
        }
    }
    return problems;
}

}  // namespace rondo::test
