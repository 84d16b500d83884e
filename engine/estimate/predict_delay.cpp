#include "engine/estimate/predict_delay.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <memory>
#include <numeric>
#include <utility>

#include "engine/algorithms/pipeline/stage_plan.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/comm/cluster_links.h"
#include "engine/estimate/dry_run.h"
#include "engine/estimate/joint_delay.h"
#include "engine/estimate/longest_delay.h"
#include "engine/estimate/predict_large_model.h"
#include "engine/estimate/predict_rounds.h"
#include "engine/model/cost_model.h"
#include "engine/spec/link_sharing.h"

namespace rondo {

namespace {

using DelayKind = BottleneckKind;
using Suspected = CausePart::What;

/// One property that overrides can change, for every worker. Higher values are better.
class WorkerProperty {
  public:
    WorkerProperty(const RunSpec& spec, double standard, auto&& valueOf)
        : values_(static_cast<std::size_t>(spec.workers), standard) {
        for (const WorkerOverride& own : spec.cluster.overrides)
            values_[static_cast<std::size_t>(own.worker)] = valueOf(own);
        std::vector<double> sorted = values_;
        std::ranges::sort(sorted);
        // The default stays the reference even if most workers are slower, as long as one has it.
        typical_ = std::min(sorted.back(), std::max(standard, sorted[sorted.size() / 2]));
    }
    double typical() const { return typical_; }
    double of(std::int64_t worker) const { return values_[static_cast<std::size_t>(worker)]; }
    double repaired(std::int64_t worker) const { return std::max(of(worker), typical_); }
    std::int32_t worst() const {
        return static_cast<std::int32_t>(std::ranges::min_element(values_) - values_.begin());
    }
    /// The workers that are worse than a typical one, the worst first.
    std::vector<std::int32_t> outliers() const {
        std::vector<std::int32_t> workers;
        for (std::int32_t worker = 0; worker < std::ssize(values_); ++worker)
            if (of(worker) < typical_) workers.push_back(worker);
        std::ranges::stable_sort(workers, {}, [this](std::int32_t worker) { return of(worker); });
        return workers;
    }
    bool hasOutliers() const { return of(worst()) < typical_; }

  private:
    std::vector<double> values_;
    double typical_ = 0;
};

std::int32_t busiestWorker(const RunSpec& spec, const DryRun::Estimate& estimate) {
    const auto begin = estimate.computing.begin();
    return static_cast<std::int32_t>(std::max_element(begin, begin + spec.workers) - begin);
}

/// Of an override or the server link, in Gbit/s.
double slowerDirection(const auto& own, const ClusterSpec& cluster) {
    const double up = own.gbitPerS.value_or(cluster.link.gbitPerS);
    return std::min(up, own.downGbitPerS.value_or(up));
}

Delay delayBy(const CausePart& part, double stepSeconds) {
    return Delay::of({part}, stepSeconds);
}

/// The workers and links of a cluster that are worse than typical ones, and how to repair them.
struct ClusterParts {
    static constexpr std::size_t kUsuallySingly = 3;

    ClusterParts(const RunSpec& spec, const RealMachines& real, std::size_t singly)
        : spec_(spec),
          real_(real),
          singly_(singly),
          speed_(spec, 1, [](const WorkerOverride& own) { return own.speed; }),
          bandwidth_(spec, spec.cluster.link.gbitPerS,
                     [&](const WorkerOverride& own) { return slowerDirection(own, spec.cluster); }),
          latency_(spec, -spec.cluster.link.latencyUs, [&](const WorkerOverride& own) {
              return -own.latencyUs.value_or(spec.cluster.link.latencyUs);
          }) {}

    /// With the second NIC, if there is one.
    double nicRate(double gbitPerS) const { return gbitPerS + spec_.cluster.link.secondGbitPerS.value_or(0); }
    std::int32_t firstServer() const { return static_cast<std::int32_t>(spec_.workers); }

    ClusterSpec repairedExcept(const WorkerProperty* kept) const {
        ClusterSpec cluster = spec_.cluster;
        cluster.overrides.clear();
        for (std::int64_t worker = 0; worker < spec_.workers; ++worker) {
            const auto value = [&](const WorkerProperty& property) {
                // A slow worker with a smaller part of the batch holds up nobody.
                const bool keeps = &property == kept || (&property == &speed_ && keepsSpeeds_);
                return keeps ? property.of(worker) : property.repaired(worker);
            };
            cluster.overrides.push_back({worker, value(speed_), -value(latency_), value(bandwidth_)});
        }
        for (const WorkerOverride& own : spec_.cluster.overrides) {
            WorkerOverride& repaired = cluster.overrides[static_cast<std::size_t>(own.worker)];
            repaired.relayed = own.relayed;
            if (!own.downGbitPerS) continue;
            repaired.downGbitPerS = std::max(own.downGbitPerS, repaired.gbitPerS);
            repaired.gbitPerS = std::max(own.gbitPerS.value_or(cluster.link.gbitPerS), *repaired.gbitPerS);
        }
        return cluster;
    }
    CausePart slowWorker(std::int32_t rank) const {
        return {Suspected::Straggler, rank, speed_.typical() / speed_.of(rank)};
    }
    CausePart slowLink(std::int32_t rank) const {
        return {Suspected::SlowLink, rank, nicRate(bandwidth_.of(rank))};
    }
    CausePart distantLink(std::int32_t rank) const {
        return {Suspected::DistantLink, rank, -latency_.of(rank) * 1e-6};
    }
    CausePart allLinks() const { return {Suspected::AllLinks, std::nullopt, nicRate(bandwidth_.typical())}; }

    /// The worst outliers one by one and the rest together, which bounds the number of dry runs.
    void suspectOutliers(std::vector<SuspectPart>& suspects, const WorkerProperty& property,
                         CausePart (ClusterParts::*partOf)(std::int32_t) const,
                         const std::function<void(WorkerOverride&)>& repairOne) const {
        const std::vector<std::int32_t> outliers = property.outliers();
        for (std::size_t first = 0, end = 0; first < outliers.size(); first = end) {
            end = first < singly_ ? first + 1 : outliers.size();
            const std::vector group(outliers.begin() + static_cast<std::ptrdiff_t>(first),
                                    outliers.begin() + static_cast<std::ptrdiff_t>(end));
            CausePart part = (this->*partOf)(group.front());
            part.count = std::ssize(group);
            const auto repair = [group, repairOne](ClusterSpec& cluster) {
                for (const std::int32_t rank : group) {
                    const auto own = std::ranges::find(cluster.overrides, rank, &WorkerOverride::worker);
                    repairOne(own != cluster.overrides.end()
                                  ? *own
                                  : cluster.overrides.emplace_back(WorkerOverride{rank}));
                }
            };
            suspects.push_back({part, repair});
        }
    }

    std::vector<SuspectPart> suspects() const {
        std::vector<SuspectPart> all;
        const auto repaired = std::make_shared<const ClusterSpec>(repairedExcept(nullptr));
        const auto repairedOf = [repaired](const WorkerOverride& own) {
            return repaired->overrides[static_cast<std::size_t>(own.worker)];
        };
        if (!keepsSpeeds_ || (splitsBySpeed_ && singly_ > kUsuallySingly))
            suspectOutliers(all, speed_, &ClusterParts::slowWorker,
                            [typical = speed_.typical()](WorkerOverride& own) { own.speed = typical; });
        suspectOutliers(all, bandwidth_, &ClusterParts::slowLink, [=](WorkerOverride& own) {
            own.gbitPerS = repairedOf(own).gbitPerS;
            own.downGbitPerS = repairedOf(own).downGbitPerS;
        });
        suspectOutliers(all, latency_, &ClusterParts::distantLink,
                        [=](WorkerOverride& own) { own.latencyUs = repairedOf(own).latencyUs; });
        return all;
    }

    const RunSpec& spec_;
    const RealMachines& real_;
    const std::size_t singly_;
    const AlgorithmTraits traits_ = traitsOf(spec_);
    const bool splitsBySpeed_ = spec_.batchSplit == BatchSplit::Speed;
    /// A real stage's measured speed depends on its layers as much as on its machine.
    const bool keepsSpeeds_ = splitsBySpeed_ || (!real_.names.empty() && traits_.mesh.pipeline > 1);
    const WorkerProperty speed_, bandwidth_, latency_;  ///< latencies are negated
};

/// Compares the cluster with a repaired one, in which no worker is worse than a typical one. An outlier costs
/// what it adds to the repaired cluster, so that two outliers can't hide each other. Latency, bandwidth and
/// the bubble cost what the repaired cluster would gain without them, unless a straggler hides them. If no
/// single part explains the step, several are named together.
class WhatIf : ClusterParts {
    static constexpr std::int64_t kLargeCluster = 64;

  public:
    using MakeDryRun = std::function<DryRun(const RunSpec&)>;
    using PredictRound = std::function<std::optional<double>(const RunSpec&)>;

    /// `predictRound` stands in for the dry run if the workers host federated clients.
    WhatIf(const RunSpec& spec, const ModelPlan& model, MakeDryRun makeDryRun, PredictRound predictRound,
           bool unevenShards, const RealMachines& real)
        : ClusterParts(spec, real, spec.workers > kLargeCluster ? 0 : kUsuallySingly),
          modelBytes_(4 * static_cast<double>(model.trainedParameters())),
          makeDryRun_(std::move(makeDryRun)),
          predictRound_(std::move(predictRound)),
          dryRun_(traits_.hasClients() ? nullptr : new DryRun(makeDryRun_(spec))),
          unevenShards_(unevenShards && dryRun_) {}

    std::optional<Delay> longestDelay() {
        auto actual = estimateOn(spec_.cluster);
        if (!actual) return std::nullopt;
        endsEarly_ = endsBeforeItsSlowestWorker(spec_, actual->seconds);
        if (const auto step = sharesBudget(spec_) ? dryRun_->asynchronousStepSeconds(false) : std::nullopt)
            batchesPerStep_ = step->fastest / step->mean;
        if (endsEarly_) actual = estimateOn(spec_.cluster);
        if (!actual) return std::nullopt;
        const bool stragglers = (speed_.hasOutliers() && !keepsSpeeds_) || unevenShards_;
        const bool outliers = stragglers || bandwidth_.hasOutliers() || latency_.hasOutliers();
        const auto repaired = outliers ? estimateOn(repairedExcept(nullptr), true) : actual;
        if (!repaired) return std::nullopt;
        repairedSeconds_ = repaired->seconds;
        LongestDelay longest(perStep(actual->seconds));
        actualSeconds_ = actual->seconds;
        if (stragglers) longest.consider(straggler());
        if (splitsBySpeed_) longest.consider(remainingImbalance(*actual));
        if (longest.found()) stragglerSeconds_ = longest.delay().stepSeconds;
        if (bandwidth_.hasOutliers()) longest.consider(slowNic());
        if (latency_.hasOutliers()) longest.consider(distantNic());
        considerFixedCosts(longest);
        if (spec_.workers + traits_.servers == 1) return longest.delay();
        if (traits_.mesh.pipeline > 1 && hasModelledCompute(spec_)) considerPipeline(longest);
        const Delay latency = delayBy({Suspected::Latency}, saving(withoutLatency(repairedExcept(nullptr))));
        const double ofBandwidth = saving(withUnlimitedBandwidth(repairedExcept(nullptr)));
        // One link may cost less than the latency, although all of them cost more.
        if (!longest.consider(bandwidth(ofBandwidth)) || latency.stepSeconds > ofBandwidth)
            longest.consider(latency);
        if (traits_.servers > 0)
            longest.consider(
                delayBy({Suspected::ServerUpdate, firstServer()}, perStep(repaired->computing.back())));
        const bool isExplained =
            !longest.delay().rank && longest.delay().stepSeconds > 0.75 * perStep(actualSeconds_);
        if (!outliers || isExplained) return longest.delay();
        if (auto joint = jointDelay();
            joint && (longest.delay().rank || joint->stepSeconds > longest.delay().stepSeconds))
            return joint;
        return withOtherLinks(longest.delay());
    }

  private:
    /// If the run ends before its slowest worker does, the seconds follow from the throughput of all workers.
    std::optional<DryRun::Estimate> estimateOn(const ClusterSpec& cluster, bool evenShards = false) {
        if (!dryRun_) {
            RunSpec changed = spec_;
            changed.cluster = cluster;
            const auto seconds = predictRound_(changed);
            if (!seconds) return std::nullopt;
            return DryRun::Estimate{*seconds, *seconds,
                                    std::vector<double>(static_cast<std::size_t>(spec_.workers) + 1)};
        }
        auto estimate = dryRun_->on(cluster, evenShards);
        if (const auto step =
                estimate && endsEarly_ ? dryRun_->asynchronousStepSeconds(evenShards) : std::nullopt) {
            // Even with a shared budget, the run lasts as long as one step of its slowest worker.
            const double least = sharesBudget(spec_) && spec_.stop.steps
                                     ? estimate->stepSeconds / static_cast<double>(*spec_.stop.steps)
                                     : 0;
            estimate->seconds =
                std::max(step->mean, least) * batchesPerStep_ * static_cast<double>(dryRun_->steps());
        }
        return estimate;
    }
    double perStep(double seconds) const {
        return dryRun_ ? seconds / static_cast<double>(dryRun_->steps()) : seconds;
    }
    /// Seconds per step by which that cluster is faster than the repaired one.
    double gain(const ClusterSpec& cluster) {
        const auto estimate = estimateOn(cluster, true);
        return estimate ? perStep(repairedSeconds_ - estimate->seconds) : 0;
    }

    /// Where transfers overlap, the others run while the one on a slow link does, so speeding them up gains
    /// little.
    double gainDespiteSlowLinks(ClusterSpec improved) {
        if (!sharesFairly(spec_.cluster) || !bandwidth_.hasOutliers()) return perStep(actualSeconds_);
        for (const WorkerOverride& own : spec_.cluster.overrides) {
            if (bandwidth_.of(own.worker) >= bandwidth_.typical()) continue;
            WorkerOverride& slow = improved.overrides[static_cast<std::size_t>(own.worker)];
            slow.gbitPerS = own.gbitPerS;
            slow.downGbitPerS = own.downGbitPerS;
        }
        return gain(improved) + slowLinkSeconds_;
    }

    /// The gain from an improved network, but no more than it gains while a straggler sets the pace.
    double saving(ClusterSpec improved) {
        const double withoutStraggler = std::min(gain(improved), gainDespiteSlowLinks(improved));
        if (stragglerSeconds_ == 0 || withoutStraggler <= stragglerSeconds_) return withoutStraggler;
        for (WorkerOverride& own : improved.overrides) own.speed = speed_.of(own.worker);
        const auto estimate = estimateOn(improved);
        if (!estimate) return withoutStraggler;
        return std::min(withoutStraggler, perStep(repairedSeconds_ - estimate->seconds) + stragglerSeconds_);
    }

    std::optional<Delay> jointDelay() {
        constexpr double kNotableGain = 0.3;
        std::vector<SuspectPart> all = suspects();
        if (!limiting_.empty())
            all.push_back({limiting_.front(), [this](ClusterSpec& one) {
                               one = withFasterLinks(one, limiting_, kUnlimitedFactor);
                           }});
        const auto joint = findJointCause(all.size(), perStep(actualSeconds_), kNotableGain,
                                          [&](const std::vector<bool>& repaired) {
                                              ClusterSpec cluster = spec_.cluster;
                                              for (std::size_t i = 0; i < all.size(); ++i)
                                                  if (repaired[i]) all[i].repair(cluster);
                                              const auto estimate = estimateOn(cluster);
                                              return perStep(estimate ? estimate->seconds : actualSeconds_);
                                          });
        if (!joint || joint->suspects.size() < 2) return std::nullopt;
        std::vector<CausePart> parts;
        for (const std::size_t suspect : joint->suspects)
            if (isSharedLink(all[suspect].part))
                parts.insert(parts.end(), limiting_.begin(), limiting_.end());
            else
                parts.push_back(all[suspect].part);
        return Delay::of(std::move(parts), joint->stepSeconds);
    }

    /// A link that is only a little slower hides what all links cost.
    Delay withOtherLinks(const Delay& longest) {
        constexpr double kWeakCause = 0.25;
        const double step = perStep(actualSeconds_);
        const bool isWeakLink = longest.kind == DelayKind::Link && longest.stepSeconds < kWeakCause * step;
        if (!bandwidth_.hasOutliers() || (longest.kind != DelayKind::None && !isWeakLink)) return longest;
        const auto unlimited = estimateOn(withUnlimitedBandwidth(spec_.cluster));
        if (!unlimited || unlimited->seconds > actualSeconds_ / 2) return longest;
        Delay all = Delay::of({slowLink(bandwidth_.worst()), allLinks()},
                              perStep(actualSeconds_ - unlimited->seconds));
        all.rank.reset();
        return all;
    }

    Delay straggler() {
        const auto estimate = estimateOn(repairedExcept(&speed_));
        if (!estimate) return {};
        std::int32_t rank = busiestWorker(spec_, *estimate);
        // In a pipeline, the busiest stage may be a normal worker with more layers.
        if (!dryRun_ || (!unevenShards_ && speed_.of(rank) >= speed_.typical())) rank = speed_.worst();
        CausePart part = slowWorker(rank);
        if (!(part.value > 1)) part.what = Suspected::LargerShard;
        return delayBy(part, perStep(estimate->seconds - repairedSeconds_));
    }
    /// What a split by speed leaves of a straggler: samples are whole, and an update takes the same work for
    /// any part of the batch. A pipeline's stages are compared separately.
    Delay remainingImbalance(const DryRun::Estimate& actual) const {
        if (spec_.workers == 1 || traits_.mesh.pipeline > 1) return {};
        const std::int32_t rank = busiestWorker(spec_, actual);
        const double most = actual.computing[static_cast<std::size_t>(rank)];
        const double all =
            std::accumulate(actual.computing.begin(), actual.computing.begin() + spec_.workers, 0.0);
        return delayBy({Suspected::UnevenSplit, rank},
                       perStep(most - (all - most) / static_cast<double>(spec_.workers - 1)));
    }
    Delay slowNic() {
        slowLinkSeconds_ = -gain(repairedExcept(&bandwidth_));
        return delayBy(slowLink(bandwidth_.worst()), slowLinkSeconds_);
    }
    Delay distantNic() { return delayBy(distantLink(latency_.worst()), -gain(repairedExcept(&latency_))); }

    /// `all` is what the limits of all links add to a step.
    Delay bandwidth(double all) {
        const ClusterSpec cluster = repairedExcept(nullptr);
        if (const auto relay = relaying(cluster); relay && relay->stepSeconds > all / 3) return *relay;
        limiting_ = limitingLinks(suspectLinksOf(spec_, real_), cluster, 0,
                                  [this](const ClusterSpec& changed) { return gain(changed); });
        if (!limiting_.empty()) {
            Delay delay = Delay::of(limiting_, saving(withFasterLinks(cluster, limiting_, kUnlimitedFactor)));
            if (limiting_.size() == 1 && isSaturatedServer(limiting_.front()))
                delay.parts.front().what = Suspected::SaturatedServerLink;
            return delay;
        }
        if (traits_.star && spec_.workers > 2) return delayBy({Suspected::Hub, 0}, all);
        return delayBy(allLinks(), all);
    }

    std::optional<Delay> relaying(ClusterSpec cluster) {
        std::vector<std::int32_t> relayed;
        for (WorkerOverride& own : cluster.overrides)
            if (std::exchange(own.relayed, false)) relayed.push_back(static_cast<std::int32_t>(own.worker));
        if (relayed.empty()) return std::nullopt;
        CausePart part{.what = Suspected::Relay, .count = std::ssize(relayed)};
        if (part.count == 1) part.rank = relayed.front();
        return delayBy(part, saving(cluster));
    }

    bool isSaturatedServer(const CausePart& link) const {
        constexpr double kSaturated = 0.85;
        if (link.what != Suspected::ServerLink) return false;
        const double replying =
            static_cast<double>(spec_.workers) * modelBytes_ / traits_.servers / (link.value * 1e9 / 8);
        return replying >= kSaturated * perStep(actualSeconds_);
    }

    /// Work on the device that trains nothing.
    void considerFixedCosts(LongestDelay& longest) {
        if (chargesCompression(spec_)) {
            ClusterSpec cluster = repairedExcept(nullptr);
            cluster.compressionCost = 0;
            longest.consider(delayBy({Suspected::Compression}, saving(cluster)));
        }
        if (passOverheadMsOf(spec_) > 0) {
            ClusterSpec cluster = repairedExcept(nullptr);
            cluster.passOverheadMs = 0;
            longest.consider(delayBy({Suspected::PassOverhead}, saving(cluster)));
        }
    }

    void considerPipeline(LongestDelay& longest) {
        const auto ideal = dryRun_->on(withoutLatency(withUnlimitedBandwidth(repairedExcept(nullptr))), true);
        if (!ideal) return;
        const double mean = std::accumulate(ideal->computing.begin(), ideal->computing.end(), 0.0) /
                            static_cast<double>(spec_.workers);
        const Delay imbalance = stageImbalance(*ideal, mean);
        // An outlier that matters has become the slowest stage, whichever stage has the most work.
        if (!longest.found()) longest.consider(imbalance);
        longest.consider(
            delayBy({Suspected::Bubble}, perStep(ideal->seconds - mean) - imbalance.stepSeconds));
    }

    /// What partitioning the layers by time would gain. If that does not help, what equal stages would gain.
    Delay stageImbalance(const DryRun::Estimate& estimate, double meanWork) {
        constexpr double kNegligible = 0.01;
        const std::int32_t busiest = busiestWorker(spec_, estimate);
        const auto workOf = [&](std::int64_t rank) {
            return estimate.computing[static_cast<std::size_t>(rank)] / meanWork;
        };
        if (!(workOf(busiest) > 1 + kNegligible)) return {};
        const CausePart stage{Suspected::Stage, busiest, workOf(busiest)};

        ClusterSpec cluster = repairedExcept(nullptr);
        RunSpec balanced = spec_;
        balanced.cluster = cluster;
        stagesOf(balanced)->cut = CutBy::Time;
        stagesOf(balanced)->cutAt.clear();
        if (const auto better = makeDryRun_(balanced).on(cluster, true);
            better && better->seconds < (1 - kNegligible) * repairedSeconds_)
            return delayBy(stage, perStep(repairedSeconds_ - better->seconds));
        for (WorkerOverride& own : cluster.overrides) own.speed *= std::max(kNegligible, workOf(own.worker));
        return delayBy(stage, std::max(0.0, gain(cluster)));
    }

    const double modelBytes_;
    const MakeDryRun makeDryRun_;
    const PredictRound predictRound_;
    const std::unique_ptr<DryRun> dryRun_;
    const bool unevenShards_;
    std::vector<CausePart> limiting_;  ///< the shared links that limit the repaired cluster
    bool endsEarly_ = false;
    double batchesPerStep_ = 1;  ///< below 1 if a step is the fastest worker's, and the others lag
    double actualSeconds_ = 0, repairedSeconds_ = 0;
    double slowLinkSeconds_ = 0;   ///< what the slow links add to a step
    double stragglerSeconds_ = 0;  ///< what a straggler adds to a step, if that matters
};

}  // namespace

std::vector<SuspectPart> suspectsIn(const RunSpec& spec, const RealMachines& real) {
    return ClusterParts(spec, real, std::numeric_limits<std::size_t>::max()).suspects();
}

std::vector<CausePart> suspectLinksOf(const RunSpec& spec, const RealMachines& real,
                                      std::span<const CausePart> others,
                                      std::span<const BytesBetween> traffic) {
    std::vector<CausePart> links = busiestLinks(spec, others, traffic);
    if (real.serverLinkIsLowerBound)
        std::erase_if(links, [](const CausePart& link) { return link.what == Suspected::ServerLink; });
    return links;
}

std::optional<Delay> predictDelay(const RunSpec& spec, const ModelPlan& model, std::int64_t trainSamples,
                                  std::span<const std::int64_t> amounts, std::optional<std::int64_t> steps,
                                  const RealMachines& real) {
    constexpr std::int64_t kSimulatedSteps = 8;
    if (!traitsOf(spec).trains || !hasModelledLinks(spec)) return std::nullopt;
    if (traitsOf(spec).represented) return predictLargeModelDelay(spec);
    if (traitsOf(spec).hasClients() && !spec.cluster.clientsOnWorkers) {
        if (!hasModelledTimes(spec)) return std::nullopt;
        const auto rounds = predictRounds(spec, model, trainSamples, amounts, steps, real.names);
        return rounds ? std::optional(rounds->delay) : std::nullopt;
    }
    RunSpec simulated = spec;
    if (!hasModelledCompute(spec)) {
        simulated.cluster.deviceGflops = kUnlimitedRate;
        simulated.cluster.passOverheadMs = 0;
        for (WorkerOverride& own : simulated.cluster.overrides) own.speed = 1;
    }
    if (!amounts.empty()) trainSamples = std::accumulate(amounts.begin(), amounts.end(), std::int64_t{0});
    const auto makeDryRun = [&](const RunSpec& variant) {
        // On a large cluster, fair sharing makes every step costly, and one shows the same causes as eight.
        constexpr std::int64_t kLargeCluster = 128;
        const bool isCostly = sharesFairly(spec.cluster) && !sharesNoLink(spec) &&
                              spec.workers > kLargeCluster && traitsOf(spec).lockStep() &&
                              meshOf(spec).pipeline == 1;
        return DryRun(variant, model, trainSamples, amounts, steps, isCostly ? 1 : kSimulatedSteps);
    };
    const bool uneven = !amounts.empty() && std::ranges::max(amounts) > std::ranges::min(amounts) + 1;
    const auto predictRound = [&](const RunSpec& variant) {
        return predictRoundSeconds(variant, model, trainSamples, amounts,
                                   std::min(steps.value_or(kSimulatedSteps), kSimulatedSteps));
    };
    auto delay = WhatIf(simulated, model, makeDryRun, predictRound, uneven, real).longestDelay();
    if (delay) delay->cause = describeCause(delay->parts, spec, real);
    // The ranks of a simulated federated run are its clients, which need not match the workers.
    if (const ClientsSpec* clients = clientsOf(spec);
        delay && clients && real.names.empty() && (clients->clients != spec.workers || clients->fraction < 1))
        delay->rank.reset();
    return delay;
}

}  // namespace rondo
