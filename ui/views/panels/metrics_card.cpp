#include "ui/views/panels/metrics_card.h"

#include <QPainter>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

MetricsCard::MetricsCard(const RunStore& store, const Focus& focus, QWidget* parent)
    : MetricsRow(parent), store_(store), verdicts_(VerdictFeed::shared(store, focus)), shown_(store) {
    connect(verdicts_.get(), &VerdictFeed::changed, this, &MetricsCard::invalidate);
    connect(&shown_, &ShownRun::changed, this, &MetricsCard::onShownChanged);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.has<ServingMeasured>()) invalidate();
    });
}

void MetricsCard::setShowsPredictions(bool shows) {
    if (std::exchange(showsPredictions_, shows) != shows) metrics_.reset();
    invalidate();
}

void MetricsCard::mirror(const MetricsCard& shown) {
    setShowsPredictions(shown.showsPredictions_);
    shown_.mirror(shown.shown_);
    predictor_.finish();
}

void MetricsCard::onShownChanged() {
    if (shown_.showsPreview())
        return predictor_.start(*shown_.preview(), [this](const auto&) { invalidate(); });
    predictor_.cancel();
    invalidate();
}

void MetricsCard::paintEvent(QPaintEvent* event) {
    MetricsRow::paintEvent(event);
    QPainter painter(this);
    predictor_.paintFade(painter);
}

void MetricsCard::invalidate() {
    if (!predictor_.pending()) metrics_.reset();
    update();
}

HeadlineMetrics MetricsCard::currentMetrics() const {
    if (!shown_.showsPreview() || predictor_.pending()) return measuredMetrics(store_, verdicts_->verdict());
    if (showsPredictions_) return predictedMetrics(*shown_.preview());
    return store_.hasRun() ? measuredMetrics(store_, verdicts_->verdict()) : blankMetrics(*shown_.preview());
}

const HeadlineMetrics& MetricsCard::metrics() const {
    if (!metrics_) metrics_ = currentMetrics();
    return *metrics_;
}

}  // namespace rondo::ui
