#include "engine/training/gradient_inversion/invert_update.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <limits>

#include "engine/algorithms/visible_updates.h"
#include "engine/base/text.h"
#include "engine/data/images/image_transforms.h"
#include "engine/data/sources/data_files.h"
#include "engine/training/checkpoint/model_data.h"
#include "engine/training/checkpoint/start_weights.h"
#include "engine/training/gradient_inversion/reconstruction.h"
#include "engine/training/ranks/data_source.h"
#include "engine/training/ranks/distillation.h"
#include "engine/training/ranks/shared_run.h"

namespace rondo {

namespace {

constexpr std::chrono::milliseconds kEventInterval{150};

void requireImages(const RunSpec& spec, const SampleShape& shape) {
    if (spec.weights.modelled)
        throw BadInput(
            Problem{"model.weights", "a shape-only model has no gradients to invert; use real weights"});
    const std::string kind = shape.isSequence() ? "text or sequences" : "points or tables";
    if (shape.isSequence() || shape.isPoint())
        throw BadInput(Problem{"data", "gradient inversion needs images, not " + kind});
    if (shape.isRegression())
        throw BadInput(
            Problem{"data", "gradient inversion needs classes, but this run predicts a number (regression)"});
}

/// Puts the reconstructed image and the original with the lowest mean squared error into the event.
void fillClosestPair(const Reconstruction& reconstruction, const Samples& train,
                     const std::vector<std::int64_t>& originals, PictureGuessed& event) {
    const auto features = static_cast<std::size_t>(train.shape.features());
    event.distance = std::numeric_limits<double>::infinity();
    for (std::size_t i = 0; i < reconstruction.labels.size(); ++i) {
        const auto candidate = std::span(reconstruction.pixels).subspan(i * features, features);
        for (const std::int64_t index : originals) {
            const auto original =
                std::span(train.pixels).subspan(static_cast<std::size_t>(index) * features, features);
            double squares = 0;
            for (std::size_t p = 0; p < features; ++p) {
                const double error = static_cast<double>(candidate[p]) - original[p] / 255.0;
                squares += error * error;
            }
            const double distance = squares / static_cast<double>(features);
            if (distance >= event.distance) continue;
            event.distance = distance;
            event.guessedLabel = static_cast<std::int32_t>(reconstruction.labels[i]);
            event.label = train.labels[static_cast<std::size_t>(index)];
            event.original.assign(original.begin(), original.end());
            event.guessed.clear();
            for (const float value : candidate)
                event.guessed.push_back(static_cast<std::uint8_t>(std::lround(255 * value)));
        }
    }
}

}  // namespace

RunSnapshot initialSnapshot(const RunSpec& spec, const std::stop_token& stop) {
    requireImages(spec, inspectData(spec.data).shape);
    std::shared_ptr<const Dataset> data = loadData(spec, stop);
    if (!spec.distill.from.empty()) data = askTeacher(spec.distill.from, *data, stop);
    RunSnapshot snapshot{spec, planModel(spec, data->train.shape), std::move(data), {}, 0};
    followSchema(snapshot.model,
                 normalisedSchema(*snapshot.data, spec.images, imageSchemaIn(spec.weights.startFrom)));
    snapshot.weights = firstWeights(spec, snapshot.model);
    if (!spec.weights.startFrom.empty())
        takeWeightsFrom(spec.weights.startFrom, snapshot.model, snapshot.weights);
    return snapshot;
}

void invertUpdate(std::int64_t client, const RunSnapshot& snapshot, const std::stop_token& stop,
                  FunctionRef<void(PictureGuessed)> onProgress) {
    const Samples& train = snapshot.data->train;
    requireImages(snapshot.spec, train.shape);
    const ObservedUpdate observed = observeNextUpdate(client, snapshot, stop);
    if (stop.stop_requested()) return;
    if (!std::ranges::all_of(observed.gradient, [](float value) { return std::isfinite(value); }))
        throw BadInput(Problem{"", "The client's update contains NaN or infinity: the model has diverged."});
    const auto images = static_cast<std::int64_t>(observed.images.size());
    PictureGuessed event;
    event.client = static_cast<std::int32_t>(client);
    event.height = static_cast<std::int32_t>(train.shape.dims[1]);
    event.width = static_cast<std::int32_t>(train.shape.dims[2]);
    event.text = describeVisibleUpdate(snapshot.spec, train.shape, images, observed.steps);
    if (observed.senders > 1)
        event.text += ". The original shown is the closest of the " + counted(images, "image") +
                      " in these " + counted(observed.senders, "update");
    std::chrono::steady_clock::time_point lastEvent;
    invertGradient(
        {snapshot.model, snapshot.weights, observed.gradient, images}, stop,
        [&](const Reconstruction& reconstruction) {
            const auto now = std::chrono::steady_clock::now();
            if (reconstruction.iterations < reconstruction.maxIterations && now - lastEvent < kEventInterval)
                return;
            lastEvent = now;
            event.attempts = reconstruction.iterations;
            event.mostAttempts = reconstruction.maxIterations;
            fillClosestPair(reconstruction, train, observed.images, event);
            onProgress(event);
        });
}

}  // namespace rondo
