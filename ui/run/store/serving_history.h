#pragma once

#include <QtGlobal>
#include <cstddef>
#include <optional>
#include <vector>

#include "engine/events/event.h"
#include "engine/serving/serving_figures.h"

namespace rondo::ui {

/// A serving run between two of its ServingMeasured events, or between several that were joined.
struct ServingPoint {
    double begin = 0, end = 0;       ///< run seconds
    qint64 asked = 0, answered = 0;  ///< within it
    qint64 waiting = 0;              ///< requests; the most of those joined, as with the latencies
    int replicas = 0, startingUp = 0;
    double busy = 0;                   ///< share of the replicas' time
    double p50 = 0, p95 = 0, p99 = 0;  ///< latency in ms; NaN without answers

    double seconds() const { return end - begin; }
};

/// Counts by latency, in bins that widen by 12 %: bin i holds what took from 10^(i/20) µs to the next.
struct LatencyBins {
    static constexpr std::size_t kMost = 260;  ///< up to 10^13 µs, four months
    std::vector<quint64> counts;

    void add(const std::vector<std::int32_t>& some);
    quint64 all() const;
    static double lowMs(double bin);  ///< the least latency of a bin
    /// The latency within which this share (0–1) was answered, and the mean, to within the width of a bin.
    std::optional<double> quantileMs(double share) const;
    std::optional<double> meanMs() const;
};

/// What a run that answers requests has told of itself. Its memory is limited: of a long run neighbouring
/// points are joined. Thread: GUI only.
class ServingHistory {
  public:
    static constexpr std::size_t kMostPoints = 4096, kMostBatch = 65'536;

    void take(const ServingMeasured& event);
    bool empty() const { return points_.empty(); }
    const std::vector<ServingPoint>& points() const { return points_; }
    const ServingPoint* at(double seconds) const;  ///< the point that covers it; nullptr outside
    const LatencyBins& latencies() const { return latencies_; }
    const std::vector<quint64>& batches() const { return batches_; }  ///< by size; [0] are those of one
    // So far.
    qint64 asked() const { return latest_.asked; }
    qint64 answered() const { return latest_.answered; }
    qint64 askedAgain() const { return latest_.askedAgain; }
    double machineSeconds() const { return latest_.machineSeconds; }
    /// As the report will have them; what was computed from bins is right to within 12 %.
    ServingFigures figures() const;
    int mostReplicas() const { return mostReplicas_; }
    int leastReplicas() const { return leastReplicas_; }

  private:
    static std::optional<double> meanOver(double sum, double seconds) {
        return seconds > 0 ? std::optional(sum / seconds) : std::nullopt;
    }
    std::optional<double> meanBatch() const;
    void joinNeighbours();

    std::vector<ServingPoint> points_;
    std::size_t joined_ = 1;  ///< events in each point but the last
    std::size_t inLast_ = 0;
    LatencyBins latencies_;
    std::vector<quint64> batches_;
    ServingMeasured latest_;  ///< without its lists
    double now_ = 0, waitingSeconds_ = 0, busySeconds_ = 0, replicaSeconds_ = 0;
    int mostReplicas_ = 0, leastReplicas_ = 0;
};

}  // namespace rondo::ui
