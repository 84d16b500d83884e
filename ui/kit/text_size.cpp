#include "ui/kit/text_size.h"

#include <QCoreApplication>
#include <QFontMetricsF>
#include <QHash>
#include <QPaintEngine>
#include <QTextLayout>
#include <QThread>
#include <cmath>
#include <memory>

namespace rondo::ui {

namespace {

constexpr double kUnwrapped = 1e6;

/// Each `make` has a cache of its own, for the GUI thread.
auto shapeOnce(const QString& text, const QFont& font, double width, auto make) {
    constexpr int kMaxTexts = 2048;
    if (QThread::currentThread() != QCoreApplication::instance()->thread()) return make();
    const std::pair key(std::pair(text, width), font);
    static QHash<std::decay_t<decltype(key)>, decltype(make())> known;
    if (const auto found = known.constFind(key); found != known.cend()) return *found;
    if (known.isEmpty()) qAddPostRoutine([] { known.clear(); });  // fonts must not outlive the application
    if (known.size() >= kMaxTexts) known.clear();
    return *known.insert(key, make());
}

/// Null for SVG, PDF and other devices whose text differs from the screen's.
std::shared_ptr<QTextLayout> layoutFor(const QPainter& painter, const QString& text, double width) {
    if (painter.paintEngine()->type() != QPaintEngine::Raster) return nullptr;
    return shapeOnce(text, painter.font(), width, [&] {
        auto layout =
            std::make_shared<QTextLayout>(QString(text).replace(u'\n', QChar::LineSeparator), painter.font());
        layout->setCacheEnabled(true);
        layout->beginLayout();
        double top = 0;
        for (QTextLine line = layout->createLine(); line.isValid(); line = layout->createLine()) {
            line.setLineWidth(width);
            line.setPosition({0, top});
            top += std::ceil(line.ascent() + line.descent() + line.leading());
        }
        layout->endLayout();
        return layout;
    });
}

}  // namespace

double cachedTextWidth(const QString& text, const QFont& font) {
    return shapeOnce(text, font, kUnwrapped, [&] { return QFontMetricsF(font).horizontalAdvance(text); });
}

QSizeF cachedTextSize(const QString& text, const QFont& font) {
    return shapeOnce(text, font, kUnwrapped, [&] { return QFontMetricsF(font).size(0, text); });
}

QSizeF cachedTextSize(const QString& text, const QFont& font, double width) {
    return shapeOnce(text, font, width, [&] {
        return QFontMetricsF(font).boundingRect(QRectF(0, 0, width, 1e4), Qt::TextWordWrap, text).size();
    });
}

void drawCachedText(QPainter& painter, const QRectF& box, int flags, const QString& text) {
    const auto layout = layoutFor(painter, text, flags & Qt::TextWordWrap ? box.width() : kUnwrapped);
    if (!layout) return painter.drawText(box, flags, text);
    const auto fraction = [flags](int centre, int end) { return flags & centre ? 0.5 : flags & end ? 1 : 0; };
    const QTextLine last = layout->lineAt(layout->lineCount() - 1);
    const double down = fraction(Qt::AlignVCenter, Qt::AlignBottom) *
                        (box.height() - last.y() - last.ascent() - last.descent());
    for (int i = 0; i < layout->lineCount(); ++i) {
        const QTextLine line = layout->lineAt(i);
        const double across =
            fraction(Qt::AlignHCenter, Qt::AlignRight) * (box.width() - line.horizontalAdvance());
        line.draw(&painter, box.topLeft() + QPointF(across - line.naturalTextRect().left(), down));
    }
}

void drawCachedText(QPainter& painter, QPointF start, const QString& text) {
    const auto layout = layoutFor(painter, text, kUnwrapped);
    if (!layout || layout->lineCount() > 1) return painter.drawText(start, text);
    const QTextLine line = layout->lineAt(0);
    line.draw(&painter, start - QPointF(line.naturalTextRect().left(), line.ascent()));
}

}  // namespace rondo::ui
