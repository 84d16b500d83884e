#include <algorithm>
#include <map>

#include "engine/base/phrases.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/comm/cluster_links.h"
#include "engine/diagnosis/diagnosis.h"
#include "engine/serving/saturation.h"
#include "engine/serving/serving_parts.h"

namespace rondo {

namespace {

/// Serving has a bottleneck only if a resource is saturated. Otherwise the requests set the pace.
class ServingDiagnosis {
  public:
    ServingDiagnosis(const RunSpec& spec, const MeasuredInterval& measured, const ServingFigures& figures)
        : spec_(spec), figures_(figures), seconds_(measured.seconds), busy_(measured.computing) {
        busy_.resize(static_cast<std::size_t>(spec.workers));
        for (double& fraction : busy_) {
            fraction = std::min(1.0, fraction / seconds_);
            busyWorkers_ += fraction;
        }
        busiest_ = std::ranges::max(busy_);
    }

    Bottleneck result(const Prediction& prediction, std::span<const LinkReport> traffic) const {
        if (const auto cores = prediction.cores;
            cores && spec_.workers > *cores &&
            isSaturated(spec_, busyWorkers_ / static_cast<double>(*cores), figures_.meanBatch))
            return {BottleneckKind::Cpu, std::nullopt,
                    1 - static_cast<double>(*cores) / static_cast<double>(spec_.workers),
                    counted(spec_.workers, noun()) + " share " + counted(*cores, "core") +
                        ", and the CPU is saturated."};
        if (isSaturated(spec_, busiest_, figures_.meanBatch)) return saturatedWorkers();
        if (const auto link = saturatedLink(traffic)) return *link;
        return queuesInBursts() ? describeBursts() : describeHeadroom();
    }

  private:
    static std::string busyText(double fraction) {
        return "busy " + formatPercent(fraction) + " of the time";
    }
    std::string noun() const {
        const ServingShape shape = servingShape(spec_);
        if (shape.stages > 1) return "stage";
        return shape.tensor > 1 ? "rank" : "replica";
    }
    std::string workerName(std::int32_t rank) const {
        return capitalised(noun()) + ' ' + std::to_string(rank);
    }

    Bottleneck saturatedWorkers() const {
        const auto isAsBusy = [this](double other) { return other > kSaturatedUtilisation * busiest_; };
        if (std::ranges::count_if(busy_, isAsBusy) > 1)
            return {BottleneckKind::Worker, std::nullopt, busiest_, "The " + noun() + "s are saturated.",
                    "They are " + busyText(busiest_) + "."};
        const auto rank = static_cast<std::int32_t>(std::ranges::max_element(busy_) - busy_.begin());
        return {BottleneckKind::Worker, rank, busiest_, workerName(rank) + " is saturated.",
                "It is " + busyText(busiest_) + "."};
    }

    std::optional<Bottleneck> saturatedLink(std::span<const LinkReport> traffic) const {
        if (spec_.runOn != RunOn::Virtual) return std::nullopt;
        const ClusterLinks links = ClusterLinks::of(spec_);
        // A slow NIC also occupies its peer, so each transfer is charged to its slower end.
        std::map<Rank, double> sending;
        for (const LinkReport& link : traffic) {
            const bool toSlower =
                links.nic(link.to.value).bytesPerSecond < links.nic(link.from.value).bytesPerSecond;
            sending[toSlower ? link.to : link.from] +=
                static_cast<double>(link.traffic.payloadBytes) /
                links.between(link.from.value, link.to.value).bytesPerSecond / seconds_;
        }
        const auto most = std::ranges::max_element(sending, {}, [](const auto& nic) { return nic.second; });
        if (most == sending.end() || most->second < kSaturatedUtilisation) return std::nullopt;
        const std::int32_t rank = most->first.value;
        const bool server = rank >= spec_.workers;
        const double fraction = std::min(1.0, most->second);
        return Bottleneck{server ? BottleneckKind::Server : BottleneckKind::Link, rank, fraction,
                          (server ? "The dispatcher" : workerName(rank)) + "'s link is saturated.",
                          "It is " + busyText(fraction) + "."};
    }

    /// True if the slowest requests of a run with bursts wait far longer than it takes to serve them.
    bool queuesInBursts() const {
        constexpr double kLongWait = 10;
        const RequestTimes &latency = figures_.latencyMs, &wait = figures_.waitMs;
        return spec_.requests.arrivals == Arrivals::Burst && latency.p95 && latency.mean && wait.mean &&
               *latency.p95 > kLongWait * (*latency.mean - *wait.mean) + spec_.batching.maxWaitMs;
    }

    Bottleneck describeBursts() const {
        const auto* replicas = std::get_if<ReplicaServing>(&spec_.serving);
        const bool scales =
            replicas && replicas->elastic.least > 0 && replicas->elastic.least < spec_.workers;
        return {.cause = "Bursts overload the " + noun() + (spec_.workers > 1 ? "s" : "") +
                         (scales ? " until the autoscaler catches up." : "."),
                .remark = "Requests queue up, although the average load is below capacity."};
    }

    Bottleneck describeHeadroom() const {
        const bool several = spec_.workers > 1;
        const std::string busiest = (several ? "The busiest " : "The ") + noun();
        if (busiest_ < kSaturatedUtilisation)
            return {.cause = several ? "No " + noun() + " is saturated." : busiest + " is not saturated.",
                    .cost = (several ? "The busiest one is " : "It is ") + busyText(busiest_) + "."};
        if (!figures_.meanBatch) return {.cause = busiest + " is " + busyText(busiest_) + "."};
        return {.cause = "Batching keeps up with the load.",
                .cost = busiest + " is " + busyText(busiest_) + ", but its batches are only " +
                        formatPercent(*figures_.meanBatch / static_cast<double>(spec_.batching.maxBatch)) +
                        " full."};
    }

    const RunSpec& spec_;
    const ServingFigures figures_;
    const double seconds_;
    std::vector<double> busy_;  ///< the fraction of the time, by worker
    double busyWorkers_ = 0, busiest_ = 0;
};

}  // namespace

Bottleneck diagnoseServing(const DiagnosisInput& input) {
    return ServingDiagnosis(input.spec, input.measured, input.serving)
        .result(input.prediction, input.traffic);
}

}  // namespace rondo
