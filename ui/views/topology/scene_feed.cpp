#include "ui/views/topology/scene_feed.h"

#include <utility>

#include "ui/run/sources/preview_job.h"
#include "ui/views/topology/scene_metrics.h"

namespace rondo::ui {

namespace {

bool sameStrategy(const RunSpec& a, const RunSpec& b) {
    return a.origin == b.origin && a.task == b.task && a.workers == b.workers && a.algorithm == b.algorithm &&
           a.serving == b.serving;
}

}  // namespace

SceneFeed::SceneFeed(const RunStore& store, const Focus& focus)
    : store_(store), verdicts_(VerdictFeed::shared(store, focus)), shown_(store), scene_{.focus = focus} {
    connect(&shown_, &ShownRun::changed, this, [this] {
        if (shown_.showsPreview() || !scene_.hasRun()) chooseSubject();
    });
    connect(&store, &RunStore::changed, this, [this](const RunStore::Changes& changes) {
        if (changes.reset) chooseSubject();
    });
    connect(verdicts_.get(), &VerdictFeed::changed, this, [this] {
        if (scene_.hasRun()) measure();
    });
    chooseSubject();
}

void SceneFeed::setPreview(const ResolvedRun& next) {
    shown_.setPreview(next);
}

void SceneFeed::setShowsPredictions(bool on) {
    if (std::exchange(scene_.showsPredictions, on) != on && !scene_.hasRun()) chooseSubject();
}

void SceneFeed::mirror(const SceneFeed& shown) {
    shown_.mirror(shown.shown_);
    scene_.showsPredictions = shown.scene_.showsPredictions;
    if (scene_.hasRun()) return;
    predictor_.cancel();
    predictedStep_ = shown.predictedStep_;
    scene_.predictedStep = predictedStep_.get();
    scene_.bottleneck = shown.scene_.bottleneck;
    scene_.predicted = shown.scene_.predicted;
    scene_.load = shown.scene_.load;
    scene_.timeSplit = shown.scene_.timeSplit;
    Q_EMIT subjectChanged();
}

bool SceneFeed::showsSettings() const {
    if (!shown_.preview()) return false;
    return !scene_.hasRun() || (store_.over() && sameStrategy(store_.spec(), shown_.preview()->spec()));
}

void SceneFeed::chooseSubject() {
    const bool showsRun = store_.hasRun() && !shown_.showsPreview();
    // While a slider moves, the last prediction stays until the next one arrives, so that nothing flickers.
    const bool keepsPrediction = scene_.showsPredictions && !showsRun && !scene_.hasRun() &&
                                 shown_.preview() &&
                                 sameStrategy(scene_.preview.spec(), shown_.preview()->spec());
    if (!keepsPrediction) forgetMeasurements();
    scene_.shownRun = showsRun ? &store_ : nullptr;
    if (shown_.preview()) scene_.preview = *shown_.preview();
    predictor_.cancel();
    if (scene_.showsPredictions && !showsRun && shown_.preview()) predict();
    Q_EMIT subjectChanged();
    if (showsRun) measure();
}

void SceneFeed::forgetMeasurements() {
    scene_.bottleneck = {};
    scene_.predicted = evidenceIn(Prediction{});
    scene_.load = {};
    scene_.timeSplit.clear();
    scene_.predictedStep = nullptr;
    predictedStep_.reset();
}

void SceneFeed::measure() {
    showVerdict(scene_, verdict());
    Q_EMIT measured();
}

void SceneFeed::predict() {
    const auto work = [run = scene_.preview](const std::stop_token& stop) {
        const auto step = predictStep(run, stop);
        return std::pair(step, step ? predictedLoad(step->events) : LinkLoad());
    };
    predictor_.start(work, [this](auto outcome) {
        auto& [step, load] = outcome;
        // The obsolete diagram still refers to the previous step.
        const auto previous = std::exchange(predictedStep_, {step, &step->events});
        showPredictedStep(scene_, step->events, step->verdict, std::move(load));
        scene_.predicted = evidenceIn(step->prediction);
        Q_EMIT subjectChanged();
    });
}

}  // namespace rondo::ui
