#include "ui/pages/course/views/chart/chart_history.h"

#include <algorithm>
#include <boost/json/value.hpp>
#include <limits>

namespace rondo::ui {

namespace {

constexpr double kNoHistoryValue = std::numeric_limits<double>::quiet_NaN();

std::vector<QPointF> reportedHistory(const boost::json::value& metrics, const std::string& x,
                                     const std::string& y) {
    const auto* history = metrics.is_object() ? metrics.get_object().if_contains("history") : nullptr;
    if (!history || !history->is_array()) return {};
    std::vector<QPointF> points;
    for (const boost::json::value& entry : history->get_array()) {
        const auto number = [&](const std::string& key) {
            const auto* value = entry.is_object() ? entry.get_object().if_contains(key) : nullptr;
            return value && value->is_number() ? value->to_number<double>() : kNoHistoryValue;
        };
        points.emplace_back(number(x), number(y));
    }
    return points;
}

/// A field of the event of this kind that belongs to the evaluation at `step`.
template <class Kind>
double measuredWithEvaluation(const RunStore& store, int step, double Kind::*field) {
    const auto found = std::ranges::lower_bound(store.all<Kind>(), step, {}, &Kind::step);
    return found != store.all<Kind>().end() && found->step == step ? (*found).*field : kNoHistoryValue;
}

double liveHistoryValue(const RunStore& store, const Evaluated& test, const std::string& key) {
    if (key == "step") return test.step;
    if (key == "round") {
        const AlgorithmTraits traits = traitsOf(store.spec());
        const std::int64_t completed = std::int64_t{test.step} * traits.roundsPerStep / traits.stepsPerRound;
        return static_cast<double>(completed);
    }
    if (key == "seconds") return secondsOf(test.stamp.at);
    if (key == "payload_bytes") return static_cast<double>(test.payloadBytes);
    if (key == "test_accuracy") return test.testAccuracy;
    if (key == "test_loss") return test.testLoss;
    if (key == "train_loss") return test.trainLoss;
    if (key == "consensus_distance")
        return measuredWithEvaluation(store, test.step, &ConsensusMeasured::distance);
    return measuredWithEvaluation(
        store, test.step, key == "epsilon" ? &TrustMeasured::epsilon : &TrustMeasured::backdoorAccuracy);
}

constexpr std::pair<Along, std::string_view> kAxisKeys[]{{Along::Steps, "step"},
                                                         {Along::Steps, "round"},
                                                         {Along::Seconds, "seconds"},
                                                         {Along::Epochs, "epoch"},
                                                         {Along::Bytes, "payload_bytes"}};

/// What the report's history lacks comes from the events, as in the Lab.
std::vector<QPointF> curveOfLab(const RunStore& store, Along along, CurveQuantity quantity) {
    RunCurves curves;
    curves.follow(store);
    const double scale = infoOf(quantity).unit == CurveUnit::BitsPerSecond ? 1e-6 : 1;
    std::vector<QPointF> points;
    for (const CurvePoint& point : curves[quantity].points())
        points.emplace_back(curves.xOf(point, along), scale * point.value);
    return points;
}

}  // namespace

Along alongOfKey(std::string_view x) {
    return std::ranges::find(kAxisKeys, x, &std::pair<Along, std::string_view>::second)->first;
}

std::string keyOfAlong(Along along, const RunSpec& spec) {
    if (along == Along::Steps && clientsOf(spec)) return "round";
    return std::string(
        std::ranges::find(kAxisKeys, along, &std::pair<Along, std::string_view>::first)->second);
}

std::vector<QPointF> chartHistoryOf(const StageScene& scene, const StageRun& run, const std::string& x,
                                    const std::string& y) {
    constexpr std::string_view kInEveryHistory[]{"test_accuracy",      "train_loss", "test_loss",
                                                 "consensus_distance", "epsilon",    "backdoor_accuracy"};
    if (run.state == StageRun::State::Missing) return {};
    if (x == "epoch" || !std::ranges::contains(kInEveryHistory, y))
        return curveOfLab(*run.store, alongOfKey(x), quantityWithColumn(y).value());
    if (run.hasMetrics()) {
        const auto found = scene.reports.byName.find(run.name);
        return found == scene.reports.byName.end() ? std::vector<QPointF>()
                                                   : reportedHistory(*found->second, x, y);
    }
    if (run.state != StageRun::State::Running) return {};
    constexpr std::size_t kMaxPoints = 500;
    const std::vector<Evaluated>& tests = run.store->evaluations();
    std::vector<QPointF> points;
    for (std::size_t i = 0; i < tests.size(); i += 1 + tests.size() / kMaxPoints)
        points.emplace_back(liveHistoryValue(*run.store, tests[i], x),
                            liveHistoryValue(*run.store, tests[i], y));
    return points;
}

}  // namespace rondo::ui
