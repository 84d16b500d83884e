#pragma once

#include <QByteArray>
#include <QJsonObject>
#include <QString>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/algorithms/predict.h"

namespace rondo::ui {

/// A number in a report; none where it is missing or null.
inline std::optional<double> realOf(const QJsonObject& json, const char* key) {
    const QJsonValue value = json[QLatin1String(key)];
    return value.isDouble() ? std::optional(value.toDouble()) : std::nullopt;
}

/// The figures of a run's report that the window shows.
struct Outcome {
    QString status, error;
    QString bottleneck;  ///< the diagnosis as text; empty in reports of earlier versions
    std::optional<double> accuracy, testLoss, trainLoss, seconds, samplesPerSecond;
    std::optional<qint64> steps, parameters, payloadBytes;
    std::optional<double> backdoorAccuracy, epsilon;
    std::optional<double> bubble;  ///< of a pipeline: the share of a step in which its slowest stage is idle
    /// When the model is split, by stage; else empty.
    std::vector<double> peakActivations;  ///< in micro-batches
    std::vector<double> weightVersions, weightDelay;

    /// By number of client or worker: left out by the defence more often than not. None where the defence
    /// never leaves out whole updates.
    std::optional<std::vector<int>> leftOut;

    /// Means over the clients of a federated run.
    struct PerClient {
        double received = 0, sent = 0;  ///< bytes
        double joules = 0;
    };
    std::optional<PerClient> perClient;
    std::optional<ServingFigures> serving;  ///< of a run that answers requests

    /// Empty when the text is no report.
    static std::optional<Outcome> of(const QByteArray& report);
};

/// The predicted seconds for the steps that a run made, which may be fewer than planned; empty without a
/// prediction.
std::optional<double> predictedSeconds(const Prediction& prediction, const Outcome& outcome);

/// Reads the prediction that a run sends. Predicting a run of a thousand workers takes long, so this is done
/// only where it was started. Empty for a text without traffic.
std::optional<Prediction> wholePrediction(std::string_view json);

/// Figures of serving by their names in the report; empty where the text has none.
std::optional<ServingFigures> servingFrom(std::string_view json);
std::string servingText(const ServingFigures& figures);

/// Overwrites figures of `prediction` with those in the text. Missing and null ones stay, and text that can't
/// be read changes nothing.
void mergePrediction(std::string_view json, Prediction& prediction);

}  // namespace rondo::ui
