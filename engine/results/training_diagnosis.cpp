#include "engine/results/training_diagnosis.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <span>
#include <utility>

#include "engine/algorithms/shared_budget.h"
#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/estimate/longest_delay.h"
#include "engine/planner/plan_text.h"

namespace rondo {

namespace {

std::string othersWait(std::int64_t count) {
    constexpr std::array kWords{"two", "three", "four", "five", "six", "seven", "eight", "nine"};
    if (count == 1) return "The other worker waits";
    return "The other " +
           (count < 10 ? kWords.at(static_cast<std::size_t>(count - 2)) : groupedDigits(count)) +
           " workers wait";
}

/// The name of a machine or client keeps its spelling.
std::string startingSentence(std::string name) {
    if (name.starts_with("worker ") || name.starts_with("client "))
        name.front() = static_cast<char>(std::toupper(name.front()));
    return name;
}

std::string overheadName(const MinorDelay& delay, const std::string& worker) {
    switch (delay.kind) {
        case BottleneckKind::Worker:
            return "waiting for " + worker;
        case BottleneckKind::Link:
            return delay.rank ? worker + "'s link" : "limited bandwidth";
        case BottleneckKind::Server:
            return "waiting for the server";
        case BottleneckKind::Latency:
            return "network latency";
        case BottleneckKind::Bubble:
            return "the pipeline bubble";
        case BottleneckKind::Compression:
            return "encoding and decoding the gradients";
        case BottleneckKind::PassOverhead:
            return "the fixed time of each pass";
        default:
            return "sharing the CPU";
    }
}

/// A minor straggler is instead reported as the time that the others wait.
bool isPartOfComputation(const MinorDelay& delay) {
    return isSpentComputing(delay.kind) && delay.kind != BottleneckKind::Worker;
}

/// `who` and `peer` are named as within a sentence; `peer` is empty for a client, which has only one link.
std::string describeFault(const FaultHappened& fault, std::string who, const std::string& peer) {
    const std::string link = peer.empty() ? "The link of " + who : "The link between " + who + " and " + peer;
    who = startingSentence(std::move(who));
    switch (fault.kind) {
        case FaultKind::CutLink:
            return link + " was cut";
        case FaultKind::DegradeLink:
            return link + " was " + roundedNumber(fault.factor) + "× slower because of a fault";
        case FaultKind::Slow:
            return who + " is a straggler because a fault made it " + roundedNumber(fault.factor) +
                   "× slower";
        default:
            return who + " is a straggler because it " +
                   (fault.kind == FaultKind::Pause ? "was paused" : "had to repeat its work");
    }
}

/// Weighs the possible causes of one interval of a training run. All times are seconds per step.
class TrainingDiagnosis {
  public:
    TrainingDiagnosis(const RunSpec& spec, const Prediction& prediction, const MeasuredInterval& measured,
                      std::span<const TimeSplit> split, const TimeShares& shares,
                      std::optional<FaultCosts> replayed)
        : spec_(spec),
          traits_(traitsOf(spec)),
          prediction_(prediction),
          measured_(measured),
          split_(split),
          shares_(shares),
          replayed_(std::move(replayed)),
          steps_(static_cast<double>(measured.steps)),
          step_(measured.seconds / steps_),
          longest_(step_) {
        // After workers have joined or left, their number is no longer that of the settings.
        const auto workers = std::ssize(measured.computing) - traits_.servers;
        for (std::ptrdiff_t rank = 0; rank < std::max<std::ptrdiff_t>(1, workers); ++rank)
            computing_.push_back(computingOf(static_cast<std::size_t>(rank)));
        busiest_ = std::min(step_, std::ranges::max(computing_));
    }

    Bottleneck result() {
        double explained = considerFaults();
        // The measured speeds of a class include the effect of its faults.
        const bool repeatsFault =
            simulatesClass() && explained > 0 && prediction_.delay->kind == BottleneckKind::Worker;
        const bool outrunsSimulation = simulatesClass() && step_ < *predictedStep() / 2;
        const bool hasDelay = prediction_.delay && predictionHolds();
        if (hasDelay && !repeatsFault && !outrunsSimulation) {
            consider(limitedToIdleTime(*prediction_.delay), Source::Simulation);
            explained += prediction_.delay->stepSeconds;
        }
        if (const double lag = lagBehindPace(); lag >= kLagAsCause * step_) return cannotKeepUp(lag);
        const double coreWait = idlesByDesign() ? 0 : considerCoreWait(step_ - explained);
        const bool waitsUnmeasured = sharesCores() && !measured_.coreWait;
        if (simulatesClass() && !outrunsSimulation) {
            if (traits_.mesh.pipeline == 1) considerStraggler(0);
            considerUnexplained(explained);
        } else if (!waitsUnmeasured && (!hasModelledTimes(spec_) || !hasDelay)) {
            // A stage's time depends on when it gets a core at least as much as on its layers.
            if (!sharesCores() || traits_.mesh.pipeline == 1) considerStraggler(coreWait);
            considerWaiting(step_ - busiest_ - explained - coreWait);
        }
        Bottleneck found = longestCause(outrunsSimulation);
        if (waitsUnmeasured && found.kind == BottleneckKind::None)
            return {.cause = sharedCoresText() + ", and the time that they wait for one was not measured."};
        if (idlesByDesign() && !spec_.cluster.paced && measured_.coreWait >= kLagAsCause &&
            found.remark.empty())
            found.remark = "The stages also wait for a core, because this PC is busy.";
        if (lagBehindPace() >= kLagAsRemark * step_)
            found.remark = "This PC barely keeps up with the chosen speeds, which costs " +
                           formatPercent(lagBehindPace() / step_) + '.';
        return found;
    }

  private:
    static constexpr double kLagAsCause = 0.2, kLagAsRemark = 0.1;
    enum class Source { Measurement, Simulation, Fault };

    void consider(Delay delay, Source source = Source::Measurement) {
        if (source == Source::Fault) longestFault_.consider(delay);
        if (longest_.consider(std::move(delay))) source_ = source;
    }

    Bottleneck longestCause(bool outrunsSimulation) {
        if (!longest_.found() && shares_.bubble) considerBubble(*shares_.bubble * step_);
        if (!longest_.found()) return withoutBottleneck();
        const Delay& delay = longest_.delay();
        const double fraction = fractionOf(delay.kind, delay.stepSeconds);
        Bottleneck found{delay.kind, delay.rank, fraction, delay.cause + '.',
                         effectOf(delay, fraction) + '.'};
        found.isSimulated = source_ == Source::Simulation;
        if (delay.kind == BottleneckKind::Worker && !traits_.lockStep() && !traits_.hasClients() &&
            !spec_.stop.accuracy && !spec_.stop.seconds && measured_.faults.empty())
            found.remark = sharesBudget(spec_)
                               ? "Nobody waits for it: the faster workers take over some of its steps."
                               : "Nobody waits for it, but every worker has the same number of steps, so it "
                                 "finishes alone.";
        if (outrunsSimulation)
            found.remark =
                "The run is much faster than its simulation, so the measured links may be out of date.";
        if (const Delay& fault = longestFault_.delay(); longestFault_.found() && source_ != Source::Fault)
            found.remark = (replayed_ && replayed_->named.size() > 1
                                ? "The faults of " + namesOfStruck(replayed_->named) + " cost "
                                : "The fault of " + nameOf(*fault.rank) + " costs ") +
                           formatPercent(fault.stepSeconds / step_) + '.';
        return found;
    }

    bool predictionHolds() const { return measured_.places.empty() || measured_.isPredictedAgain; }
    std::optional<double> predictedStep() const {
        if (!predictionHolds()) return std::nullopt;
        if (prediction_.stepSeconds || !prediction_.seconds || !(prediction_.steps > 0))
            return prediction_.stepSeconds;
        return *prediction_.seconds / static_cast<double>(*prediction_.steps);
    }
    bool simulatesClass() const { return spec_.runOn == RunOn::Lab && prediction_.delay && predictedStep(); }

    std::int32_t placeOf(std::ptrdiff_t index) const {
        const bool isListed = index < std::ssize(measured_.places);
        return isListed ? measured_.places[static_cast<std::size_t>(index)]
                        : static_cast<std::int32_t>(index);
    }
    /// The reverse; past the end of `computing` for a worker that has left.
    std::size_t indexOf(Rank place) const {
        if (measured_.places.empty()) return place.index();
        return static_cast<std::size_t>(std::ranges::find(measured_.places, place.value) -
                                        measured_.places.begin());
    }

    /// As within a sentence: "worker 2", or the name of its machine or client.
    std::string nameOf(std::int32_t place) const {
        if (place >= 0 && place < std::ssize(prediction_.machines))
            if (const std::string& name = prediction_.machines[static_cast<std::size_t>(place)];
                !name.empty())
                return name;
        if (traits_.hasClients()) return "client " + std::to_string(place);
        const bool joined = !measured_.places.empty() && place >= spec_.workers;
        return "worker " + std::to_string(place - (joined ? traits_.servers : 0));
    }
    std::string peerOf(const FaultHappened& fault) const {
        if (traits_.hasClients() || fault.peer.value == kNone) return {};
        const std::int64_t server = fault.peer.value - spec_.workers;
        if (server < 0 || server >= traits_.servers) return nameOf(fault.peer.value);
        return traits_.servers == 1 ? "the server" : "server " + std::to_string(server);
    }

    bool sharesCores() const {
        return !spec_.cluster.paced && prediction_.cores && std::ssize(computing_) > *prediction_.cores;
    }
    /// Stages that mostly wait for each other do not, however many they are.
    bool competeForCores() const {
        constexpr double kBusyFraction = 0.6;
        const double computing = std::accumulate(computing_.begin(), computing_.end(), 0.0);
        return sharesCores() && computing > kBusyFraction * static_cast<double>(*prediction_.cores) * step_;
    }
    /// True if the bubble takes half of a step or more on any computer, and this one has cores enough.
    bool idlesByDesign() const {
        const StagesSpec* stages = stagesOf(spec_);
        return stages && stages->flushes() && stages->microBatches < traits_.mesh.pipeline &&
               !competeForCores();
    }
    std::string sharedCoresText() const {
        return counted(std::ssize(computing_), "worker") + " share " + counted(*prediction_.cores, "core");
    }

    /// Returns the time lost to waiting for a core, of the seconds that no other cause has `left`.
    double considerCoreWait(double left) {
        if (!prediction_.cores || !measured_.coreWait || spec_.cluster.paced) return 0;
        const double seconds = std::min(*measured_.coreWait * step_, std::max(0.0, left));
        std::string cause =
            "The workers wait for a core, because other threads or programs also need the CPU";
        if (competeForCores())
            cause = sharedCoresText() + ", so they take turns on the CPU";
        else if (sharesCores())
            cause = sharedCoresText() + " with each other and with other programs, so they wait for the CPU";
        consider({BottleneckKind::Cpu, std::nullopt, seconds, cause});
        return seconds;
    }

    /// The time by which a paced step is longer than its model: computation that overran, and, where the
    /// steps are alike or all are measured, anything else that the prediction lacks.
    double lagBehindPace() const {
        constexpr std::int64_t kMinSteps = 8;
        if (!spec_.cluster.paced || !measured_.coreWait) return 0;
        const double overrun = *measured_.coreWait * step_;
        if (!measured_.faults.empty() || measured_.steps < kMinSteps || traits_.skipsSteps()) return overrun;
        if (measured_.steps == prediction_.steps && prediction_.seconds && predictionHolds())
            return std::max(overrun, step_ - *prediction_.seconds / steps_);
        const StagesSpec* stages = stagesOf(spec_);
        const bool changesOverTime =
            std::holds_alternative<DgcCompression>(spec_.compression) || (stages && stages->freezeLayers > 0);
        if (!isRegular() || changesOverTime || !predictedStep()) return overrun;
        return std::max(overrun, step_ - *predictedStep());
    }

    Bottleneck cannotKeepUp(double lag) const {
        return {BottleneckKind::Cpu,
                std::nullopt,
                std::min(1.0, lag / step_),
                "This PC cannot keep up with the chosen speeds.",
                "That costs " + percentOfTime(std::min(1.0, lag / step_)) + '.',
                spec_.cluster.shaped ? "Raise the slow-motion factor, or use fewer workers."
                                     : "Lower the device speed, or use fewer workers."};
    }

    /// Very short transfers do not show a link that has changed, and the simulation leaves out the CPU time
    /// of messages.
    void considerUnexplained(double explained) {
        constexpr double kTolerance = 1.0 / 3;
        const double rest = step_ - std::max(*predictedStep(), busiest_ + explained);
        if (rest > kTolerance * step_ && spec_.workers + traits_.servers > 1)
            consider({BottleneckKind::Link, std::nullopt, rest,
                      "Communication takes longer than the measured links explain"});
    }

    double fractionOf(BottleneckKind kind, double seconds) const {
        return kind == BottleneckKind::Bubble && shares_.bubble ? *shares_.bubble
                                                                : std::min(1.0, seconds / step_);
    }

    /// A prediction is for the average step, but in these steps only a faster worker can shorten the
    /// computation.
    Delay limitedToIdleTime(Delay delay) const {
        // A class that is faster than its simulation loses the same share of its step, not as many seconds.
        if (simulatesClass()) delay.stepSeconds *= std::min(1.0, step_ / *predictedStep());
        const double idle = (1 - shares_.compute.value_or(0)) * step_;
        if (!isSpentComputing(delay.kind)) delay.stepSeconds = std::min(delay.stepSeconds, idle);
        if (delay.minor && !isPartOfComputation(*delay.minor))
            delay.minor->stepSeconds = std::min(delay.minor->stepSeconds, idle);
        return delay;
    }

    void considerBubble(double seconds) {
        consider(
            {BottleneckKind::Bubble, std::nullopt, seconds, "The pipeline bubble is the largest overhead"});
    }

    /// Faults, local steps and sampled clients make the steps differ.
    bool isRegular() const {
        return traits_.lockStep() && traits_.stepsPerRound == 1 && !traits_.hasClients() &&
               measured_.faults.empty();
    }
    std::string percentOfTime(double fraction) const {
        return formatPercent(fraction) + (isRegular() ? " of every step" : " of the time");
    }

    Bottleneck withoutBottleneck() const {
        if (!shares_.compute) return {.cause = "No single worker or link limits this run."};
        const std::string takes = " takes " + percentOfTime(*shares_.compute) + ".";
        if (const auto large = largeRunOf(spec_))
            return {.cause = "By this estimate, computation" + takes,
                    .cost = describeOverheads(estimatePlan(*large).time)};
        const std::optional<MinorDelay>& minor = longest_.delay().minor;
        if (!minor) return {.cause = "Computation" + takes};
        const double fraction = fractionOf(minor->kind, minor->stepSeconds);
        if (isPartOfComputation(*minor))
            return {.cause = "Computation" + takes,
                    .cost = "That includes " + formatPercent(fraction) + " for " + overheadName(*minor, {}) +
                            '.'};
        return {.cause = "Computation" + takes,
                .cost = "The largest overhead is " + overheadName(*minor, nameOf(minor->rank.value_or(0))) +
                        ", at " + formatPercent(fraction) + remainderClause(*shares_.compute, fraction) +
                        "."};
    }

    std::string describeOverheads(StepBreakdown time) const {
        time.compute += std::exchange(time.recompute, 0) + std::exchange(time.update, 0);
        const double largest = std::max(time.bubble, time.*time.longestTransfer().seconds);
        std::string text = largestOverhead(time);
        return text.insert(text.size() - 1,
                           remainderClause(shares_.compute.value_or(1), largest / time.seconds()));
    }

    std::string effectOf(const Delay& delay, double fraction) const {
        // A pipeline's stages wait even without a straggler, so their waiting is not its cost.
        if (const auto waiting = traits_.mesh.pipeline == 1 ? waitingOfOthers(delay) : std::nullopt)
            return othersWait(std::ssize(computing_) - 1) + " for " + percentOfTime(*waiting) +
                   ", and computation and transfers take the other " + formatPercent(1 - *waiting);
        // The gain from bandwidth is less than the time in transfers, which includes their latency.
        const bool bandwidth =
            delay.kind == BottleneckKind::Link && !delay.rank && source_ == Source::Simulation;
        // Workers' waits for a core overlap in ways that only roughly add up.
        constexpr double kMostOfStep = 0.75;
        if (delay.kind == BottleneckKind::Cpu && fraction > kMostOfStep) return "This costs most of the time";
        const char* lead = bandwidth ? "Limited bandwidth costs " : "This costs ";
        std::string cost =
            (delay.kind == BottleneckKind::Bubble ? "It takes " : lead) + percentOfTime(fraction);
        // The cost of a straggler or of shared cores is itself time spent in computation.
        if (!shares_.compute || delay.kind == BottleneckKind::Cpu || isSpentComputing(delay.kind))
            return cost;
        const std::string remainder = remainderClause(*shares_.compute, fraction);
        return cost + (remainder.empty() ? ", and" : ",") + " computation takes " +
               formatPercent(*shares_.compute) + remainder;
    }

    /// The fraction of the time for which the others wait, if one worker holds them all up about equally.
    std::optional<double> waitingOfOthers(const Delay& delay) const {
        const std::size_t workers = computing_.size();
        if (!delay.rank || delay.kind == BottleneckKind::Server || traits_.hasClients() ||
            !traits_.lockStep() || workers < 2 || split_.size() < workers)
            return std::nullopt;
        double min = 1, max = 0, sum = 0;
        for (std::size_t rank = 0; rank < workers; ++rank) {
            if (std::cmp_equal(rank, *delay.rank)) continue;
            const auto& [compute, transfer, waiting, idle] = split_[rank];
            const double fraction = waiting > 0 ? waiting / (compute + transfer + waiting) : 0;
            min = std::min(min, fraction);
            max = std::max(max, fraction);
            sum += fraction;
        }
        if (min < thresholdOf(delay) || max - min > 0.1) return std::nullopt;
        return sum / static_cast<double>(workers - 1);
    }

    double computingOf(std::size_t rank) const {
        return rank < measured_.computing.size() ? measured_.computing[rank] / steps_ : 0;
    }

    /// "worker 1 and worker 3"; of many, their number.
    std::string namesOfStruck(std::span<const FaultHappened> faults) const {
        constexpr std::size_t kMaxNamed = 4;
        std::set<Rank> ranks;
        for (const FaultHappened& fault : faults) ranks.insert(fault.stamp.rank);
        if (ranks.size() > kMaxNamed) return counted(ranks.size(), "worker");
        std::vector<std::string> names;
        names.reserve(ranks.size());
        for (const Rank rank : ranks) names.push_back(nameOf(rank.value));
        return joinedWithAnd(names);
    }

    Delay delayOf(std::span<const FaultHappened> faults, double seconds) const {
        const FaultHappened& first = faults.front();
        return {first.peer.value == kNone ? BottleneckKind::Worker : BottleneckKind::Link,
                first.stamp.rank.value, seconds,
                faults.size() == 1
                    ? describeFault(first, nameOf(first.stamp.rank.value), peerOf(first))
                    : "The faults of " + namesOfStruck(faults) + " slow down the run together"};
    }

    /// True if the measured speeds of a class show this fault, so that their dry run has found its cost.
    bool isInSimulation(const FaultHappened& fault) const {
        return simulatesClass() && fault.kind == FaultKind::Slow && measured_.faults.size() == 1 &&
               costOf(fault) > 0 && prediction_.delay->kind == BottleneckKind::Worker &&
               prediction_.delay->rank == fault.stamp.rank.value;
    }

    /// An upper bound of the time that a fault costs, where no dry run can answer.
    double costOf(const FaultHappened& fault) const {
        const double began = secondsOf(fault.stamp.at), end = measured_.begin + measured_.seconds;
        if (began >= end || began + fault.seconds < measured_.begin) return 0;
        const double active =
            (std::min(end, began + fault.seconds) - std::max(measured_.begin, began)) / steps_;
        // The phases of a federated run are those of its workers, but its time split is by client.
        const std::size_t rank = indexOf(fault.stamp.rank);
        const double own =
            traits_.hasClients() && rank < split_.size() ? split_[rank].compute / steps_ : computingOf(rank);
        const double transferring = step_ - (traits_.hasClients() ? own : busiest_);
        switch (fault.kind) {
            case FaultKind::Slow: {
                const double slowed = std::min(active, own) * (1 - 1 / std::max(1.0, fault.factor));
                // Measured speeds move the slow worker's samples to the others.
                const bool rebalances = spec_.batchSplit == BatchSplit::Speed && !hasModelledCompute(spec_);
                return rebalances ? std::clamp(own - std::ranges::min(computing_), 0.0, slowed) : slowed;
            }
            case FaultKind::DegradeLink:
                return std::min(active, transferring) * (1 - 1 / std::max(1.0, fault.factor));
            case FaultKind::CutLink:
                return std::min(active, transferring);
            case FaultKind::Pause:
                return active;
            case FaultKind::Restart:
                return active + own / (steps_ + 1);
            case FaultKind::Kill:
                break;
        }
        return 0;
    }

    /// Returns the time that all faults cost together.
    double considerFaults() {
        // In real time nothing says whether a round has waited for the client of a fault.
        if (traits_.hasClients() && spec_.runOn != RunOn::Virtual) return 0;
        if (replayed_) {
            if (replayed_->named.empty()) return 0;
            const Delay delay = delayOf(replayed_->named, replayed_->ofNamed * step_);
            consider(delay, Source::Fault);
            return replayed_->ofAll * step_;
        }
        std::map<std::pair<Rank, FaultKind>, Delay> delays;
        double all = 0;
        for (const FaultHappened& fault : measured_.faults) {
            Delay& delay = delays[{fault.stamp.rank, fault.kind}];
            const double cost =
                isInSimulation(fault) ? limitedToIdleTime(*prediction_.delay).stepSeconds : costOf(fault);
            delay = delayOf({&fault, 1}, delay.stepSeconds + cost);
            all += cost;
        }
        // In simulated time the run without faults is known, so faults can't cost more than the difference.
        const double lost = std::max(
            0.0, step_ - (simulatesClass() || !predictionHolds() ? 0 : prediction_.stepSeconds.value_or(0)));
        for (auto& [key, delay] : delays) {
            delay.stepSeconds = std::min(delay.stepSeconds, lost);
            consider(delay, Source::Fault);
        }
        return std::min(all, lost);
    }

    /// Waiting for a core counts as computing, so a difference of up to `coreWait` means nothing.
    void considerStraggler(double coreWait) {
        // Federated workers take the next client whenever they are free, so none holds up the others.
        if (computing_.size() < 2 || traits_.hasClients() || longest_.delay().kind == BottleneckKind::Worker)
            return;
        std::vector<double> sorted = computing_;
        std::ranges::sort(sorted);
        const auto awaited = std::max<std::int64_t>(1, std::ssize(sorted) - traits_.backupWorkers);
        const double slowest = sorted[static_cast<std::size_t>(awaited - 1)];
        const double median = sorted[static_cast<std::size_t>(awaited - 1) / 2];
        // Smaller differences arise by chance on real machines.
        if (median <= 0 || slowest - coreWait < 1.3 * median) return;
        const std::int32_t rank = placeOf(std::ranges::find(computing_, slowest) - computing_.begin());
        const std::string factor = roundedNumber(slowest / median, 2);
        consider({BottleneckKind::Worker, rank, slowest - median,
                  startingSentence(nameOf(rank)) + " is a straggler that " +
                      (spec_.batchSplit == BatchSplit::Speed
                           ? "needs " + factor + "× as long as the others for its part of the batch"
                           : "computes " + factor + "× slower than the others")});
    }

    /// `seconds`: in which even the busiest worker doesn't compute, for no reason found so far.
    void considerWaiting(double seconds) {
        const int servers = traits_.servers;
        const auto workers = static_cast<std::int32_t>(computing_.size());
        if (workers + servers == 1 || (traits_.hasClients() && spec_.runOn == RunOn::Virtual)) return;
        if (traits_.mesh.pipeline > 1 && shares_.bubble.value_or(1) * step_ >= seconds / 2)
            considerBubble(seconds);
        else if (servers > 0 && spec_.runOn == RunOn::Lab)
            consider({BottleneckKind::Link, std::nullopt, seconds,
                      "Communication with the server is the largest overhead"});
        else if (servers > 0)
            consider({BottleneckKind::Server, placeOf(workers), seconds, "The workers wait for the server"});
        else if (spec_.runOn == RunOn::Threads)
            consider({BottleneckKind::Cpu, std::nullopt, seconds,
                      "The threads spend CPU time on synchronising and copying gradients"});
        else
            consider({BottleneckKind::Link, std::nullopt, seconds,
                      "Communication between the workers is the largest overhead"});
    }

    const RunSpec& spec_;
    const AlgorithmTraits traits_;
    const Prediction& prediction_;
    const MeasuredInterval& measured_;
    const std::span<const TimeSplit> split_;  ///< by rank; may be empty
    const TimeShares shares_;
    const std::optional<FaultCosts> replayed_;
    const double steps_, step_;
    LongestDelay longest_;
    Source source_ = Source::Measurement;  ///< of the longest
    LongestDelay longestFault_{step_};     ///< is named even if another cause costs more
    std::vector<double> computing_;        ///< by worker
    double busiest_ = 0;
};

}  // namespace

Bottleneck diagnoseTraining(const RunSpec& spec, const Prediction& prediction,
                            const MeasuredInterval& measured, std::span<const TimeSplit> split,
                            const TimeShares& shares, std::optional<FaultCosts> replayed) {
    return TrainingDiagnosis(spec, prediction, measured, split, shares, std::move(replayed)).result();
}

}  // namespace rondo
