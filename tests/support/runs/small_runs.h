#pragma once

#include <QTest>
#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <memory>
#include <span>
#include <string>

#include "engine/events/event_sink.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::test {

/// A run of a second or so.
inline RunSpec smallSpec(RunOn runOn, std::int64_t workers, std::int64_t batch) {
    RunSpec spec;
    spec.seed = 7;
    spec.runOn = runOn;
    spec.workers = workers;
    spec.batch = batch;
    spec.data = DigitsData{300, 100};
    spec.model = MlpModel{{31}};  // 24,655 parameters: no world size here divides them
    spec.optimizer = SgdOptimizer{0.1, 0.9, 0};
    spec.stop.epochs = 3;
    spec.evaluateEvery = 4;
    return spec;
}

/// The same run with a smooth model: GELU replaces ReLU in an MLP, and strides replace pooling in LeNet.
///
/// Two runs that differ by rounding stay that close only if the model is smooth. Otherwise a ReLU or a max
/// pool near a tie goes one way in one run and the other way in the other, and training amplifies the
/// difference. Whether that happens depends on the processor's kernels.
inline RunSpec smooth(RunSpec spec) {
    if (const auto* mlp = std::get_if<MlpModel>(&spec.model)) {
        LayersModel model{{}};
        for (const std::int64_t width : mlp->hidden)
            model.layers.insert(model.layers.end(), {"linear " + std::to_string(width), "gelu"});
        spec.model = model;
    } else if (std::holds_alternative<LenetModel>(spec.model)) {
        spec.model = LayersModel{
            {"conv 6 5x5 same stride 2", "gelu", "conv 16 5x5 stride 2", "gelu", "linear 32", "gelu"}};
    }
    return spec;
}

inline AlgorithmSpec pipeline(ScheduleChoice schedule) {
    PipelineAlgorithm pipeline;
    pipeline.stages.schedule = schedule;
    pipeline.stages.microBatches = 4;
    return pipeline;
}

/// The run's data, generated once for all runs with the same. Files may have changed and are read again.
inline std::shared_ptr<const Dataset> dataOnce(const RunSpec& spec, const std::stop_token& stop) {
    if (isFromFiles(spec.data)) return loadData(spec, stop);
    static std::map<std::string, std::shared_ptr<const Dataset>> made;
    RunSpec same;
    same.seed = spec.seed;
    same.data = spec.data;
    auto& data = made[toText(same)];
    if (!data) data = loadData(spec, stop);
    return data;
}

inline TrainingResult train(const RunSpec& spec) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    NullSink nullSink;
    return runTraining(spec, control, nullSink, {.source = dataOnce});
}

/// The same, for a run that several rows of a test are compared with: made once for equal settings.
[[gnu::no_dangling]] inline const TrainingResult& trainOnce(const RunSpec& spec) {
    static std::map<std::string, TrainingResult> results;
    const auto [place, isNew] = results.try_emplace(toText(spec));
    if (isNew) place->second = train(spec);
    return place->second;
}

inline TrainingResult trainSmooth(const RunSpec& spec) {
    return train(smooth(spec));
}
inline const TrainingResult& trainSmoothOnce(const RunSpec& spec) {
    return trainOnce(smooth(spec));
}

inline std::int64_t sentBy(const Report& report, int rank) {
    std::int64_t sum = 0;
    for (const LinkReport& link : report.links)
        if (link.from.value == rank) sum += link.traffic.payloadBytes;
    return sum;
}

inline std::int64_t messagesOf(const Report& report) {
    std::int64_t sum = 0;
    for (const LinkReport& link : report.links) sum += link.traffic.messages;
    return sum;
}

inline void compareClosely(double a, double b, double relative, const char* what) {
    QVERIFY2(std::abs(a - b) <= relative * std::max(std::abs(a), std::abs(b)),
             qPrintable(QString("%1: %2 against %3").arg(what).arg(a, 0, 'g', 9).arg(b, 0, 'g', 9)));
}

/// Two ways to the same weights, up to rounding. Unless they round alike, the model must be smooth().
inline void compareRuns(const TrainingResult& a, const TrainingResult& b) {
    QCOMPARE(a.report.status, RunState::Finished);
    QCOMPARE(a.report.steps, b.report.steps);
    compareClosely(*a.report.weightsL2, *b.report.weightsL2, 1e-4, "weights_l2");
    compareClosely(*a.report.updateL2, *b.report.updateL2, 1e-4, "update_l2");
    QVERIFY(*a.report.updateL2 > 0.1);
    QCOMPARE(a.report.history.size(), b.report.history.size());
    for (std::size_t i = 0; i < a.report.history.size(); ++i) {
        QCOMPARE(a.report.history[i].step, b.report.history[i].step);
        compareClosely(*a.report.history[i].trainLoss, *b.report.history[i].trainLoss, 1e-4, "train_loss");
    }
    for (std::size_t i = 0; i < a.weights.size(); ++i) QVERIFY(std::abs(a.weights[i] - b.weights[i]) < 1e-4);
}

/// From this step on so many workers train.
struct WorkersFrom {
    std::int64_t step = 0, workers = 0;
    std::vector<std::int64_t> missing = {};  ///< parts of the data, where workers have samples of their own
};

/// The largest difference.
inline double apart(std::span<const float> a, std::span<const float> b) {
    if (a.size() != b.size()) return std::numeric_limits<double>::infinity();
    double most = 0;
    for (std::size_t i = 0; i < a.size(); ++i)
        most = std::max(most, std::abs(static_cast<double>(a[i]) - static_cast<double>(b[i])));
    return most;
}

/// A model of eight layers in four stages; batches of 32 in 8 micro-batches.
inline RunSpec pipelineSpec(RunOn runOn, ScheduleChoice schedule, std::int64_t stages = 4) {
    RunSpec spec = smallSpec(runOn, stages, 32);
    spec.model = MlpModel{{24, 23, 22, 21, 20, 19, 18}};
    spec.optimizer = SgdOptimizer{0.2, 0.9, 0};
    auto& pipeline = spec.algorithm.emplace<PipelineAlgorithm>();
    pipeline.stages.schedule = schedule;
    pipeline.stages.microBatches = 8;
    if (schedule == ScheduleChoice::Interleaved) pipeline.stages.chunks = 2;
    spec.stop = {.steps = 20};
    spec.evaluateEvery = 10;
    return spec;
}

/// Cut by layers, 4 micro-batches.
inline HybridAlgorithm hybridOf(std::int64_t data, std::int64_t pipeline, std::int64_t tensor,
                                ScheduleChoice schedule) {
    HybridAlgorithm hybrid{data, pipeline, tensor, {}};
    hybrid.stages.schedule = schedule;
    hybrid.stages.cut = CutBy::Layers;
    hybrid.stages.microBatches = 4;
    return hybrid;
}

/// The same run by one worker with the whole model.
inline RunSpec unsplit(RunSpec spec) {
    spec.batch *= meshOf(spec).data;
    spec.algorithm = SingleAlgorithm{};
    spec.workers = 1;
    spec.cluster = {};
    return spec;
}

inline StagesSpec& stagesIn(RunSpec& spec) {
    if (auto* hybrid = std::get_if<HybridAlgorithm>(&spec.algorithm)) return hybrid->stages;
    return std::get<PipelineAlgorithm>(spec.algorithm).stages;
}

inline void compareWeights(const TrainingResult& parts, const TrainingResult& whole, double most) {
    QCOMPARE(parts.report.error, std::string());
    QCOMPARE(parts.report.status, RunState::Finished);
    QCOMPARE(parts.weights.size(), whole.weights.size());
    QVERIFY2(*whole.report.updateL2 > 0.1, qPrintable(QString::number(*whole.report.updateL2)));
    double furthest = 0;
    for (std::size_t i = 0; i < parts.weights.size(); ++i)
        furthest = std::max(furthest, std::abs(static_cast<double>(parts.weights[i]) - whole.weights[i]));
    QVERIFY2(furthest <= most, qPrintable(QString("furthest apart: %1").arg(furthest)));
    QCOMPARE(parts.report.history.size(), whole.report.history.size());
    for (std::size_t i = 0; i < parts.report.history.size(); ++i) {
        QCOMPARE(parts.report.history[i].step, whole.report.history[i].step);
        compareClosely(*parts.report.history[i].trainLoss, *whole.report.history[i].trainLoss, 1e-4,
                       "train_loss");
        compareClosely(*parts.report.history[i].testLoss, *whole.report.history[i].testLoss, 1e-4,
                       "test_loss");
    }
}

/// A federated run of a second: ten clients of thirty samples, half of them in a round.
inline RunSpec clientsSpec(AlgorithmSpec algorithm, RunOn runOn = RunOn::Threads, std::int64_t workers = 2) {
    RunSpec spec = smooth(smallSpec(runOn, workers, 10));
    spec.optimizer = SgdOptimizer{0.1, 0, 0};
    spec.algorithm = std::move(algorithm);
    spec.stop = {.rounds = 6};
    spec.evaluateEvery = 2;
    return spec;
}
inline constexpr ClientsSpec kTen{.clients = 10, .fraction = 0.5}, kAllTen{.clients = 10, .fraction = 1};

}  // namespace rondo::test
