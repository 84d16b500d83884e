#pragma once

#include <QtGlobal>
#include <optional>
#include <vector>

#include "engine/spec/run_spec.h"
#include "ui/kit/curve_quantity.h"
#include "ui/run/store/links.h"
#include "ui/views/curves/curve_points.h"
#include "ui/views/curves/run_rates.h"

namespace rondo {
struct PredictionsCounted;
}  // namespace rondo

namespace rondo::ui {

class RunStore;
struct KeptRun;

/// The x axis of the plots.
enum class Along { Steps, Seconds, Epochs, Bytes };

/// The curves of one run, in a few hundred points each whatever its length, and where its loss went wrong.
class RunCurves {
  public:
    RunCurves();
    explicit RunCurves(const KeptRun& run);
    /// Reads what is new in the store. Another run needs another object.
    void follow(const RunStore& store);

    const ThinnedCurve& operator[](CurveQuantity quantity) const { return curves_[indexOf(quantity)]; }
    struct ClientCurve {
        int client = 0;
        ThinnedCurve accuracy;
    };
    /// Of all clients, or of an even sample of many. A kept run has none.
    const std::vector<ClientCurve>& clients() const { return clients_; }
    double xOf(const CurvePoint& point, Along along) const;
    double stepsPerEpoch() const { return stepsPerEpoch_; }
    bool countsRounds() const { return countsRounds_; }
    bool hasRateSchedule() const { return rates_ && rates_->hasSchedule(); }

    /// Where the run and its ancestors left their parents.
    const std::vector<CurvePoint>& forks() const { return forks_; }

    /// The loss at the start, or that of an untrained model if the first round already blew up.
    double startLoss() const { return startLoss_; }
    /// Losses above this would flatten all others, so the axis doesn't follow them.
    double ceiling() const;
    /// Where the engine warned of divergence. Without a warning, the first loss that is not finite or has
    /// grown a thousandfold. A round without any update is only a gap.
    const std::optional<CurvePoint>& divergence() const { return divergence_; }
    /// The highest loss above ceiling().
    const std::optional<CurvePoint>& spike() const { return spike_; }

  private:
    ThinnedCurve& curve(CurveQuantity quantity) { return curves_[indexOf(quantity)]; }
    void start(const RunSpec& spec, Metric mainScore);
    void addLoss(const CurvePoint& point, bool isGap);
    void takeDivergenceWarning(const RunStore& store);
    void followEvaluations(const RunStore& store);
    void addPredictions(const RunStore& store, const PredictionsCounted& counted);
    /// Adds a point for each group of steps whose spans and messages have arrived. The groups grow with the
    /// run.
    void followIntervals(const RunStore& store);
    void addInterval(const RunStore& store, std::size_t first, std::size_t last);
    /// Redraws the curve of the busiest link if another one has become the busiest of the whole run.
    void followLink(const RunStore& store);
    void addRate(CurvePoint point);
    /// Recomputes the curve of the learning rate if the run has a new fork or generation.
    void followRates(const RunStore& store);

    std::vector<ThinnedCurve> curves_;
    std::vector<ClientCurve> clients_;
    std::optional<RunRates> rates_;
    std::optional<std::size_t> rateChangesTaken_;
    std::optional<CurvePoint> divergence_, spike_;
    std::vector<CurvePoint> forks_;
    struct LinkInterval {
        CurvePoint point;
        double begin = 0, end = 0;
    };
    std::vector<LinkInterval> linkIntervals_;  ///< those of which no message was dropped
    std::size_t linkIntervalsTaken_ = 0;
    std::optional<NetworkLink> link_;
    double stepsPerEpoch_ = 1, startLoss_ = 1;
    bool countsRounds_ = false, hasKnownStartLoss_ = false;
    quint64 stepsTaken_ = 0, evaluationsTaken_ = 0, stepsInIntervals_ = 0, eventsDropped_ = 0;
    std::size_t noticesTaken_ = 0;
    int trustStep_ = -1, driftStep_ = -1;
    quint64 predictionsTaken_ = 0;
};

/// The point of a kept run after `steps` steps, or the next one that it has.
CurvePoint pointAfter(const KeptRun& run, std::int64_t steps);

}  // namespace rondo::ui
