#include "ui/views/topology/serving_load.h"

#include <algorithm>
#include <cmath>

#include "engine/preview/step_preview.h"
#include "engine/serving/arrivals.h"
#include "engine/serving/saturation.h"
#include "engine/settings/validate.h"

namespace rondo::ui {

namespace {

void takeServingMeans(ServingLoad& load, const ServingFigures& figures) {
    load.responsesPerSecond = figures.answersPerSecond;
    load.queue = figures.meanQueue;
    load.busy = figures.utilisation;
    load.meanBatch = figures.meanBatch;
    load.p95Ms = figures.latencyMs.p95;
}

void takeServingPoint(ServingLoad& load, const ServingPoint& point) {
    load.basis = ServingLoad::Basis::Moment;
    if (point.seconds() > 0) {
        load.requestsPerSecond = static_cast<double>(point.asked) / point.seconds();
        load.responsesPerSecond = static_cast<double>(point.answered) / point.seconds();
    }
    load.queue = static_cast<double>(point.waiting);
    load.busy = point.busy;
    load.p95Ms = std::isfinite(point.p95) ? std::optional(point.p95) : std::nullopt;
    load.running = point.replicas;
    load.starting = point.startingUp;
}

}  // namespace

ServingLoad ServingLoad::of(const DiagramScene& scene, const std::optional<ServingFigures>& predicted) {
    const RunSpec& spec = scene.spec();
    const RunStore& run = scene.run();
    const ServingHistory& history = run.serving();
    ServingLoad load;
    if (history.empty()) {
        const auto* replicas = std::get_if<ReplicaServing>(&spec.serving);
        const bool scales = replicas && replicas->elastic.least > 0;
        load.running = scales ? static_cast<int>(replicas->elastic.least) : shownMesh(spec).data;
        if (spec.requests.arrivals != Arrivals::File) load.requestsPerSecond = meanRate(spec.requests);
        if (predicted) takeServingMeans(load, *predicted);
        return load;
    }
    for (const ServingPoint& point : history.points())
        load.peakQueue = std::max(load.peakQueue, static_cast<double>(point.waiting));
    takeServingMeans(load, servingFigures(run).value_or(ServingFigures{}));
    const ServingPoint& latest = history.points().back();
    if (const std::optional<double> cursor = scene.focus.instant(); cursor || !run.over()) {
        const ServingPoint* point = cursor ? history.at(*cursor) : nullptr;
        takeServingPoint(load, point ? *point : latest);
        return load;
    }
    load.basis = Basis::Mean;
    if (latest.end > 0) load.requestsPerSecond = static_cast<double>(history.asked()) / latest.end;
    load.running = history.mostReplicas();
    return load;
}

bool ServingLoad::saturates(const RunSpec& spec, std::optional<double> utilisation) const {
    // The mean batch is that of the whole run. At a moment, the queue shows how full the next ones will be.
    const double next = basis == Basis::Moment ? queue.value_or(0) / std::max(1, running) : 0;
    return isSaturated(spec, utilisation.value_or(0), std::max(next, meanBatch.value_or(1)));
}

std::optional<ServingFigures> predictedServing(const DiagramScene& scene) {
    if (scene.hasRun() || !scene.showsPredictions || !validate(scene.resolved()).empty()) return {};
    return previewPrediction(scene.resolved()).serving;
}

}  // namespace rondo::ui
