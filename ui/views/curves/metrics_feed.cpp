#include "ui/views/curves/metrics_feed.h"

#include <utility>

namespace rondo::ui {

MetricsFeed::MetricsFeed(const RunStore& store, const Focus& focus, QWidget& view)
    : store_(store), verdicts_(VerdictFeed::shared(store, focus)), shown_(store), predictor_(view) {
    connect(verdicts_.get(), &VerdictFeed::changed, this, &MetricsFeed::invalidate);
    connect(&shown_, &ShownRun::changed, this, &MetricsFeed::onShownChanged);
    connect(&store_, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset || changes.has<ServingMeasured>()) invalidate();
    });
}

void MetricsFeed::setShowsPredictions(bool shows) {
    if (std::exchange(showsPredictions_, shows) != shows) figures_.reset();
    invalidate();
}

void MetricsFeed::mirror(const MetricsFeed& shown) {
    setShowsPredictions(shown.showsPredictions_);
    shown_.mirror(shown.shown_);
    predictor_.finish();
}

void MetricsFeed::onShownChanged() {
    if (shown_.showsPreview())
        return predictor_.start(*shown_.preview(), [this](const auto&) { invalidate(); });
    predictor_.cancel();
    invalidate();
}

void MetricsFeed::invalidate() {
    if (!predictor_.pending()) figures_.reset();
    Q_EMIT changed();
}

RunFigures MetricsFeed::currentFigures() const {
    if (!shown_.showsPreview() || predictor_.pending()) return measuredMetrics(store_, verdicts_->verdict());
    if (showsPredictions_) return predictedMetrics(*shown_.preview());
    return store_.hasRun() ? measuredMetrics(store_, verdicts_->verdict()) : blankMetrics(*shown_.preview());
}

const RunFigures& MetricsFeed::figures() const {
    if (figures_) return *figures_;
    figures_ = currentFigures();
    figures_->link = busiestLinkMetric(store_, verdicts_->verdict());
    return *figures_;
}

}  // namespace rondo::ui
