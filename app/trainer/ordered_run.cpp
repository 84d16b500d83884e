#include "app/trainer/ordered_run.h"

#include <utility>

#include "app/room/room.h"
#include "app/trainer/stored_reading.h"
#include "app/trainer/trained_model.h"
#include "engine/data/batches/client_split.h"
#include "engine/data/validation_set.h"
#include "engine/estimate/predict.h"
#include "engine/events/event_sink.h"
#include "engine/events/recording.h"
#include "engine/studies/without_network.h"
#include "engine/training/gradient_inversion/invert_update.h"
#include "engine/training/tensors/machine.h"

namespace rondo::cli {

namespace {

RunSpec settingsToTrain(const RunOrder& order) {
    if (order.purpose != RunPurpose::Learning && order.purpose != RunPurpose::Tuning) return order.spec;
    try {
        return withoutNetwork(order.spec).value_or(order.spec);
    } catch (const BadInput&) {
        return order.spec;  // the run will refuse its data
    }
}

RunOrder withSettings(RunOrder order, RunSpec spec) {
    order.spec = std::move(spec);
    return order;
}

}  // namespace

RunOutcome OrderResult::outcome() const {
    if (!inversion) return RunOutcome::of(report);
    RunOutcome outcome{report.spec, {}};
    outcome.metrics[Metric::ReconstructionError] = inversion->distance;
    return outcome;
}

boost::json::value OrderResult::json() const {
    return inversion ? inversionJson(*inversion) : toJson(report);
}

OrderedRun::OrderedRun(RunOrder order, DeviceChoice device)
    : ordered_(order.spec),
      order_(withSettings(std::move(order), std::move(device.spec))),
      deviceNote_(std::move(device.note)),
      trained_(settingsToTrain(order_)),
      control_(static_cast<int>(trained_.workers), ranksAreFibers(trained_)) {}

Report OrderedRun::train(const DataSource& files) {
    const DataSource source = order_.storedData ? readingAsStored(files, *order_.storedData) : files;
    std::shared_ptr<const Dataset> data;
    TrainingOptions options{.source = [&](const RunSpec& spec, const LoadWatch& watch) {
        if (order_.purpose != RunPurpose::Tuning) return data = source(spec, watch);
        RunSpec tuning = spec;
        DataUse use = useOf(spec.data);
        use.validates = true;
        setUse(tuning.data, use);
        data = source(tuning, watch);
        if (auto parted = withValidationSet(*data, spec.data, static_cast<std::uint64_t>(spec.seed)))
            data = std::make_shared<const Dataset>(*std::move(parted));
        return data;
    }};
    options.deviceNote = deviceNote_;
    keepLastWeights(options, order_.lastWeights);
    NullSink unrecorded;
    std::unique_ptr<Recorder> recorder;
    if (!order_.recording.empty())
        recorder = valueOrThrow(Recorder::create(order_.recording, recorded(trained_)));
    TrainingResult result =
        trainAsSet(trained_, control_, recorder ? static_cast<EventSink&>(*recorder) : unrecorded, options);
    if (recorder) recorder->finish();
    if (recorder && recorder->failed()) throw std::runtime_error(recorder->failure());
    if (!order_.model.empty() && !result.weights.empty())
        if (Problems problems = writeModel(order_.model, result); !problems.empty())
            throw BadInput(std::move(problems));
    if (trained_ != order_.spec && order_.purpose == RunPurpose::Learning && data) {
        const ClientSplit own = splitAmongWorkers(order_.spec, data->train);
        standInFor(order_.spec, predict(order_.spec, data->train.size(), data->train.shape, own.amounts()),
                   result.report);
    }
    return std::move(result.report);
}

OrderResult OrderedRun::make(const DataSource& source, GpuRunner& gpu) {
    OrderResult result;
    try {
        if (order_.purpose == RunPurpose::Inversion) {
            useOneTorchThread();
            const std::stop_token stop = control_.stopToken();
            invertUpdate(0, initialSnapshot(order_.spec, stop), stop,
                         [&](PictureGuessed guess) { result.inversion = std::move(guess); });
            if (stop.stop_requested()) throw DataCancelled();
        } else {
            requireGpuFor(order_.spec);
            result.report =
                needsGpuTrainer(order_.spec) ? gpu.make(order_, control_.stopToken()) : train(source);
        }
    } catch (const DataCancelled&) {
        result = {};
        result.report.status = RunState::Stopped;
    } catch (const std::exception& error) {
        result = {.report = {.status = RunState::Failed, .error = error.what()}, .isRefused = true};
    }
    result.report.spec = ordered_;
    return result;
}

boost::json::object inversionJson(const PictureGuessed& result) {
    const auto list = [](const std::vector<std::uint8_t>& pixels) {
        return boost::json::array(pixels.begin(), pixels.end());
    };
    return {{"client", result.client},        {"distance", result.distance},
            {"label", result.label},          {"guessed_label", result.guessedLabel},
            {"server_sees", result.text},     {"width", result.width},
            {"height", result.height},        {"original", list(result.original)},
            {"guessed", list(result.guessed)}};
}

}  // namespace rondo::cli
