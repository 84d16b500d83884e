#include "ui/panels/metrics_card.h"

#include <QFontMetricsF>
#include <QHelpEvent>
#include <QPainter>
#include <QToolTip>
#include <algorithm>

#include "ui/draw/chart_text.h"
#include "ui/draw/controls.h"
#include "ui/store/run_store.h"

namespace rondo::ui {

MetricsCard::MetricsCard(const RunStore& store, QWidget* parent)
    : QWidget(parent), store_(store), shown_(store) {
    setAccessibleName(tr("Key metrics"));
    setAttribute(Qt::WA_OpaquePaintEvent);
    setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Fixed);
    connect(&shown_, &ShownRun::changed, this, &MetricsCard::invalidate);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.state || changes.has<StepCompleted, ServingMeasured, TrustMeasured>())
            invalidate();
    });
}

void MetricsCard::setTheme(const Theme& theme) {
    theme_ = theme;
    updateGeometry();
    update();
}

void MetricsCard::setShowsPredictions(bool shows) {
    showsPredictions_ = shows;
    invalidate();
}

void MetricsCard::mirror(const MetricsCard& shown) {
    setShowsPredictions(shown.showsPredictions_);
    shown_.mirror(shown.shown_);
}

void MetricsCard::invalidate() {
    metrics_.reset();
    update();
}

HeadlineMetrics MetricsCard::currentMetrics() const {
    if (!shown_.showsPreview()) return measuredMetrics(store_);
    if (showsPredictions_) return predictedMetrics(*shown_.preview());
    return store_.hasRun() ? measuredMetrics(store_) : blankMetrics(*shown_.preview());
}

const HeadlineMetrics& MetricsCard::metrics() const {
    if (!metrics_) metrics_ = currentMetrics();
    return *metrics_;
}

QString MetricsCard::words() const {
    QStringList lines;
    for (const HeadlineMetric& metric : metrics())
        lines << tr("%1: %2 (%3)").arg(metric.names.first(), metric.value, metric.notes.first());
    return lines.join(u'\n');
}

QSize MetricsCard::sizeHint() const {
    return {theme_.space(85), theme_.space(theme_.sparse ? 19 : 22)};
}

QSize MetricsCard::minimumSizeHint() const {
    return {theme_.space(62), sizeHint().height()};
}

QRectF MetricsCard::columnOf(std::size_t index) const {
    const double margin = theme_.space(3), each = (width() - margin) / 3;
    return {margin + each * static_cast<double>(index), 0, each - theme_.space(1),
            static_cast<double>(height())};
}

QFont MetricsCard::valueFont() const {
    for (const TextStyle style : {TextStyle::Metric, TextStyle::Heading}) {
        const QFontMetricsF measure(fontOf(theme_, style));
        const auto fits = [&](const HeadlineMetric& metric) {
            return measure.horizontalAdvance(metric.value) <= columnOf(0).width();
        };
        if (std::ranges::all_of(metrics(), fits)) return fontOf(theme_, style);
    }
    return titleFont(theme_);
}

void MetricsCard::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.fillRect(rect(), theme_.panel);
    const QFont caption = captionFont(theme_), large = valueFont();
    const double small = QFontMetricsF(caption).height();
    const double middle = QFontMetricsF(fontOf(theme_, TextStyle::Metric)).height() + theme_.space(1);
    for (std::size_t i = 0; i < metrics().size(); ++i) {
        const HeadlineMetric& metric = metrics()[i];
        const QRectF column = columnOf(i);
        double top = std::round((height() - 2 * small - middle) / 2);
        const auto write = [&](const QStringList& wordings, const QFont& font, const QColor& ink,
                               double high) {
            painter.setFont(font);
            painter.setPen(ink);
            painter.drawText(QRectF(column.left(), top, column.width(), high), Qt::AlignVCenter,
                             firstFitting(wordings, font, column.width()));
            top += high;
        };
        write(metric.names, caption, theme_.mutedText, small);
        write({metric.value}, large, metric.measured ? theme_.text : theme_.mutedText, middle);
        write(metric.notes, caption, theme_.mutedText, small);
    }
    if (const QString said = words(); said != accessibleDescription()) setAccessibleDescription(said);
}

bool MetricsCard::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    for (std::size_t i = 0; i < metrics().size(); ++i)
        if (columnOf(i).contains(help->pos()))
            QToolTip::showText(help->globalPos(), plainTip(metrics()[i].tip), this, columnOf(i).toRect());
    return true;
}

}  // namespace rondo::ui
