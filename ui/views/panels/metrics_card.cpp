#include "ui/views/panels/metrics_card.h"

#include <QPainter>

namespace rondo::ui {

MetricsCard::MetricsCard(const RunStore& store, const Focus& focus, QWidget* parent)
    : MetricsRow(parent), feed_(store, focus, *this) {
    connect(&feed_, &MetricsFeed::changed, this, [this] { update(); });
}

void MetricsCard::paintEvent(QPaintEvent* event) {
    MetricsRow::paintEvent(event);
    QPainter painter(this);
    feed_.paintFade(painter);
}

}  // namespace rondo::ui
