#include "engine/diagnosis/diagnosis.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <span>
#include <utility>

#include "engine/account/account_words.h"
#include "engine/algorithms/shared_budget.h"
#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"
#include "engine/base/text.h"
#include "engine/diagnosis/repeated_cause.h"
#include "engine/estimate/longest_delay.h"
#include "engine/estimate/predict_delay.h"
#include "engine/planner/plan_text.h"
#include "engine/spec/split_learning.h"

namespace rondo {

namespace {

std::string othersWait(std::int64_t count) {
    constexpr std::array kWords{"two", "three", "four", "five", "six", "seven", "eight", "nine"};
    if (count == 1) return "The other worker waits";
    const auto number = count < 10 ? kWords.at(static_cast<std::size_t>(count - 2)) : groupedDigits(count);
    return "The other " + number + " workers wait";
}

/// The name of a machine or client keeps its spelling.
std::string startingSentence(const std::string& name) {
    return name.starts_with("worker ") || name.starts_with("client ") ? capitalised(name) : name;
}

std::string overheadName(const MinorDelay& delay, const std::string& worker) {
    using enum BottleneckKind;
    if (delay.kind == Worker) return "waiting for " + worker;
    if (delay.kind == Link) return delay.rank ? worker + "'s link" : "limited bandwidth";
    if (delay.kind == Server) return "waiting for the server";
    if (delay.kind == Latency) return "network latency";
    if (delay.kind == Bubble) return "the pipeline bubble";
    if (delay.kind == Compression) return "encoding and decoding the gradients";
    return delay.kind == PassOverhead ? "the fixed time of each pass" : "sharing the CPU";
}

/// A minor straggler is instead reported as the time that the others wait.
bool isPartOfComputation(const MinorDelay& delay) {
    return isSpentComputing(delay.kind) && delay.kind != BottleneckKind::Worker;
}

/// `who` and `peer` are named as within a sentence; `peer` is empty for a client, which has only one link.
std::string describeFault(const auto& fault, std::string who, const std::string& peer) {
    const std::string link = peer.empty() ? "The link of " + who : "The link between " + who + " and " + peer;
    who = startingSentence(who);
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
    explicit TrainingDiagnosis(const DiagnosisInput& input)
        : input_(input),
          steps_(static_cast<double>(measured_.steps)),
          step_(measured_.seconds / steps_),
          longest_(step_) {
        // After workers have joined or left, their number is no longer that of the settings.
        const auto workers = std::ssize(measured_.computing) - traits_.servers;
        for (std::ptrdiff_t rank = 0; rank < std::max<std::ptrdiff_t>(1, workers); ++rank)
            computing_.push_back(computingOf(static_cast<std::size_t>(rank)));
        sorted_ = computing_;
        std::ranges::sort(sorted_);
        busiest_ = std::min(step_, sorted_.back());
        median_ = sorted_[(sorted_.size() - 1) / 2];
    }

    Bottleneck result() {
        const std::optional<RepeatedCause> repeated = findRepeatedCause(input_);
        double explained = repeated ? considerRepeated(*repeated) : considerSeenFaults();
        const bool outrunsSimulation = simulatesClass() && step_ < *predictedStep() / 2;
        const bool hasDelay = prediction_.delay && predictionHolds();
        if (hasDelay && !outrunsSimulation)
            explained += considerPredicted(repeated ? delayBeside(*repeated) : *prediction_.delay);
        if (const double lag = lagBehindPace(); lag >= kLagAsCause * step_) return cannotKeepUp(lag);
        const double coreWait = idlesByDesign() ? 0 : considerCoreWait(step_ - explained);
        const bool waitsUnmeasured = sharesCores() && !measured_.coreWait;
        if (simulatesClass() && !outrunsSimulation) {
            if (traits_.mesh.pipeline == 1 && !repeated) considerStraggler(0);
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
            found.remark = "This PC barely keeps up with the chosen speeds, which takes " +
                           formatPercent(lagBehindPace() / step_) + '.';
        return found;
    }

  private:
    // The fraction of a paced step beyond its simulation from which the PC cannot keep up, or barely does.
    static constexpr double kLagAsCause = 0.2, kLagAsRemark = 0.1;
    enum class Source { Measurement, Simulation, Repetition };

    void consider(Delay delay, Source source = Source::Measurement) {
        // A large cost that was verified says more than a share that was only seen.
        const bool isLarge = longest_.delay().stepSeconds >= thresholdOf({}) * step_;
        if (source_ == Source::Repetition && isLarge && delay.isOfSlowPart) return;
        if (longest_.consider(std::move(delay))) source_ = source;
    }

    /// Returns the time that all of its suspects cost together.
    double considerRepeated(const RepeatedCause& cause) {
        if (cause.parts.empty()) return 0;
        Delay delay = Delay::of(cause.parts, cause.cost * step_);
        const auto isSamePart = [](const CausePart& a, const CausePart& b) {
            const bool areServers = isSharedLink(a) && isSharedLink(b) && a.rank && b.rank;
            return areServers ||
                   std::tie(a.what, a.rank, a.count, a.site) == std::tie(b.what, b.rank, b.count, b.site);
        };
        const bool onlyFaults = std::ranges::count(cause.parts, CausePart::What::Fault, &CausePart::what) ==
                                std::ssize(cause.parts);
        const bool beginsWithFault = cause.parts.front().what == CausePart::What::Fault;
        const FaultKind leading = beginsWithFault ? cause.faults.front().kind : FaultKind::Slow;
        if (leading == FaultKind::CutLink || leading == FaultKind::DegradeLink)
            delay.kind = BottleneckKind::Link;
        // The prediction's words include what a class has measured.
        if (prediction_.delay &&
            std::ranges::is_permutation(cause.parts, prediction_.delay->parts, isSamePart)) {
            delay = *prediction_.delay;
            delay.stepSeconds = cause.cost * step_;
        } else if (onlyFaults) {
            const FaultSpec& first = cause.faults.front();
            const std::string struck = namesOfStruck(cause.faults);
            const bool isOne = cause.faults.size() == 1;
            delay.cause = isOne ? describeFault(first, struck, peerOf(first.peer.value_or(kNone)))
                                : "The faults of " + struck + " slow down the run together";
            if (cause.cost >= thresholdOf(delay))
                passedOver_ = (isOne ? "Without the fault of " : "Without the faults of ") + struck + ", " +
                              timeWithout(cause.cost) + '.';
        } else {
            RealMachines real = cause.machines;
            for (auto rank = static_cast<std::int32_t>(real.names.size());
                 !prediction_.machines.empty() && rank < spec_.workers; ++rank)
                real.names.push_back(nameOf(rank));
            delay.cause = startingSentence(describeCause(cause.parts, cause.simulated, real));
        }
        // The ranks of a federated run are its clients, which need not match the workers.
        if (clientsOf(spec_) && !beginsWithFault && spec_.runOn != RunOn::Lab &&
            delay.kind != BottleneckKind::Server && clientsOf(spec_)->clients != spec_.workers)
            delay.rank.reset();
        if (!onlyFaults && cause.cost >= thresholdOf({}))
            passedOver_ =
                "There is another cause: " + delay.cause + ". Without it, " + timeWithout(cause.cost) + '.';
        consider(std::move(delay), Source::Repetition);
        return cause.costOfAll * step_;
    }

    /// The prediction has only its longest delay. If that is a suspect which costs less, another may be
    /// longer.
    Delay delayBeside(const RepeatedCause& cause) const {
        constexpr double kTolerance = 0.03;
        const Delay& predicted = *prediction_.delay;
        const auto namesSharedLink = [](const auto& one) {
            return std::ranges::any_of(one.parts, isSharedLink);
        };
        if (namesSharedLink(predicted) && namesSharedLink(cause)) return {};
        if (!predicted.isOfSlowPart) return predicted;
        if (cause.cost >= predicted.stepSeconds / step_ - kTolerance) return {};
        const auto& [run, amounts] = std::tie(input_.finished->run, input_.finished->amounts);
        const std::int64_t samples = run.data().trainSamples.value_or(0);
        Delay next =
            predictDelay(cause.repaired, run.model(), samples, amounts, measured_.steps, cause.machines)
                .value_or(Delay{});
        // A link that limits the repaired cluster may be hidden behind the suspects in the real one.
        if (namesSharedLink(next)) next.stepSeconds = costOfLinks(input_, cause, next.parts) * step_;
        return next;
    }

    double considerPredicted(Delay delay) {
        const bool isEstimate = delay.isOfSlowPart && !input_.isPredicted;
        if (!input_.isPredicted && delay.minor && delay.minor->rank &&
            delay.minor->kind != BottleneckKind::Server)
            delay.minor.reset();
        consider(limitedToIdleTime(delay), isEstimate ? Source::Measurement : Source::Simulation);
        return delay.stepSeconds;
    }

    Bottleneck longestCause(bool outrunsSimulation) {
        if (!longest_.found() && shares_.bubble) considerBubble(*shares_.bubble * step_);
        if (!longest_.found()) return withoutBottleneck();
        const Delay& delay = longest_.delay();
        const bool isSeen = source_ == Source::Measurement && delay.isOfSlowPart;
        const double estimate = fractionOf(delay.kind, delay.stepSeconds);
        const auto [fraction, effect] =
            isSeen ? seenEffectOf(delay) : std::pair(estimate, effectOf(delay, estimate));
        Bottleneck found{delay.kind, delay.rank, fraction, delay.cause + '.', effect + '.'};
        found.isSimulated = prediction_.delay && delay.cause == prediction_.delay->cause;
        found.isCost = source_ == Source::Repetition;
        if (delay.kind == BottleneckKind::Worker && !traits_.lockStep() && !traits_.hasClients() &&
            !spec_.stop.accuracy && !spec_.stop.seconds && measured_.faults.empty())
            found.remark = sharesBudget(spec_)
                               ? "Nobody waits for it: the faster workers take over some of its steps."
                               : "Nobody waits for it, but every worker has the same number of steps, so it "
                                 "finishes alone.";
        if (spec_.batchSplit == BatchSplit::Speed && source_ == Source::Repetition &&
            !waitingOfOthers(delay) && delay.kind == BottleneckKind::Worker && measured_.faults.empty())
            found.remark = "The batch is split by speed, so only a faster device would save this time.";
        if (outrunsSimulation)
            found.remark =
                "The run is much faster than its simulation, so the measured links may be out of date.";
        if (source_ != Source::Repetition && !passedOver_.empty()) found.remark = passedOver_;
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
        if (index >= std::ssize(measured_.places)) return static_cast<std::int32_t>(index);
        return measured_.places[static_cast<std::size_t>(index)];
    }
    /// The reverse; past the end of `computing` for a worker that has left.
    std::size_t indexOf(Rank place) const {
        if (measured_.places.empty()) return place.index();
        return static_cast<std::size_t>(std::ranges::find(measured_.places, place.value) -
                                        measured_.places.begin());
    }

    /// As within a sentence: "worker 2", or the name of its machine or client.
    std::string nameOf(std::int32_t place) const {
        const auto index = static_cast<std::size_t>(place);
        if (index < prediction_.machines.size() && !prediction_.machines[index].empty())
            return prediction_.machines[index];
        if (traits_.hasClients()) return "client " + std::to_string(place);
        const bool joined = !measured_.places.empty() && place >= spec_.workers;
        return "worker " + std::to_string(place - (joined ? traits_.servers : 0));
    }
    std::string peerOf(std::int64_t peer) const {
        if (traits_.hasClients() || peer == kNone) return {};
        const std::int64_t server = peer - spec_.workers;
        if (server < 0 || server >= traits_.servers) return nameOf(static_cast<std::int32_t>(peer));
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
                "That takes " + percentOfTime(std::min(1.0, lag / step_)) + '.',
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
        consider({BottleneckKind::Bubble,
                  {},
                  seconds,
                  isSplitLearning(spec_) ? "The device and the server wait for each other in turn"
                                         : "The pipeline bubble is the largest overhead"});
    }

    /// Faults, local steps and sampled clients make the steps differ.
    bool isRegular() const {
        return traits_.lockStep() && traits_.stepsPerRound == 1 && !traits_.hasClients() &&
               measured_.faults.empty();
    }
    std::string percentOfTime(double fraction) const {
        return formatPercent(fraction) + (isRegular() ? " of every step" : " of the time");
    }

    /// True if the interval's steps are those that the prediction's account describes.
    bool followsAccount() const {
        constexpr double kMaxRatio = 1.25;
        if (prediction_.account.empty() || traits_.represented || !predictionHolds() ||
            !measured_.faults.empty())
            return false;
        const auto isStep = [this](double seconds) {
            return step_ < kMaxRatio * seconds && seconds < kMaxRatio * step_;
        };
        const bool isMeanStep = prediction_.seconds && prediction_.steps > 0 &&
                                isStep(*prediction_.seconds / static_cast<double>(*prediction_.steps));
        return input_.isPredicted || isMeanStep || isStep(secondsIn(prediction_.account));
    }

    /// "a step would take 55 ms instead of 98 ms", if that `fraction` of the time is saved.
    std::string timeWithout(double fraction) const {
        const std::string step = traits_.hasClients() ? "round" : "step";
        const bool isOfStep = measured_.steps == 1 || (measured_.faults.empty() && traits_.lockStep());
        const double seconds = isOfStep ? step_ : measured_.seconds;
        return (isOfStep ? "a " + step : "these " + counted(measured_.steps, step)) + " would take " +
               quantityText((1 - fraction) * seconds, Quantity::Time) + " instead of " +
               quantityText(seconds, Quantity::Time);
    }

    Bottleneck withoutBottleneck() const {
        if (followsAccount()) {
            const std::string next = nextPartText(prediction_.account);
            return {.cause = largestPartText(prediction_.account, spec_) + '.',
                    .cost = next.empty() ? next : next + '.'};
        }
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
                        ", at " + formatPercent(fraction) + "."};
    }

    static std::string describeOverheads(StepBreakdown time) {
        time.compute += std::exchange(time.recompute, 0) + std::exchange(time.update, 0);
        return largestOverhead(time);
    }

    /// A cause's part of the step, and the time without it. That saving is never given as a percentage.
    std::string effectOf(const Delay& delay, double fraction) const {
        const bool hasWords = followsAccount() && !delay.part.empty();
        const auto waiting = hasWords && input_.isPredicted ? std::nullopt : waitingOfOthers(delay);
        if (hasWords) {
            const std::string part = waiting ? waitingSentence(*waiting) : delay.part;
            return delay.saving.empty() ? part : part + ". " + delay.saving;
        }
        if (delay.kind == BottleneckKind::Bubble && followsAccount())
            return bubbleText(prediction_.account, spec_);
        const bool isSaving =
            source_ != Source::Measurement && delay.kind != BottleneckKind::Bubble && !traits_.represented;
        const bool isOfAllLinks = delay.kind == BottleneckKind::Link && !delay.rank && !delay.isOfSlowPart;
        std::string saving = isOfAllLinks ? "With unlimited bandwidth, " : "Without this cause, ";
        saving += timeWithout(fraction);
        if (waiting) return waitingSentence(*waiting) + (isSaving ? ". " + saving : "");
        if (isSaving) return saving;
        // Workers' waits for a core overlap in ways that only roughly add up.
        constexpr double kMostOfStep = 0.75;
        if (delay.kind == BottleneckKind::Cpu && fraction > kMostOfStep) return "This takes most of the time";
        std::string takes =
            (delay.kind == BottleneckKind::Bubble ? "It takes " : "This takes ") + percentOfTime(fraction);
        // The cost of a straggler or of shared cores is itself time spent in computation.
        if (!shares_.compute || delay.kind == BottleneckKind::Cpu || isSpentComputing(delay.kind))
            return takes;
        return takes + ", and computation takes " + formatPercent(*shares_.compute);
    }

    std::string waitingSentence(double waiting) const {
        return othersWait(std::ssize(computing_) - 1) + " for " + percentOfTime(waiting) +
               ", and computation and transfers take the other " + formatPercent(1 - waiting);
    }

    /// What was measured of a slow part whose cost is unknown, as a fraction of the time and in words.
    std::pair<double, std::string> seenEffectOf(const Delay& delay) const {
        if (const auto waiting = waitingOfOthers(delay)) return {*waiting, waitingSentence(*waiting)};
        const auto said = [this](double seconds, const char* lead) {
            const double fraction = std::clamp(seconds / step_, 0.0, 1.0);
            return std::pair(fraction, lead + percentOfTime(fraction));
        };
        if (const auto lasted = faultSeconds_.find(delay.cause); lasted != faultSeconds_.end())
            return said(lasted->second, "That lasted for ");
        if (delay.cause.starts_with("Rounds wait"))
            return said(delay.stepSeconds, "The wait after each round's median client takes ");
        if (traits_.hasClients() && !split_.empty()) {
            double transfer = 0, all = 0;
            for (const TimeSplit& client : split_.first(split_.size() - 1)) {
                transfer += client.transfer;
                all += client.transfer + client.compute;
            }
            return {transfer / all,
                    "Transfers take " + formatPercent(transfer / all) + " of the clients' work"};
        }
        const bool isOfWorker = delay.kind == BottleneckKind::Worker && delay.rank;
        const double own = isOfWorker ? computingOf(indexOf(Rank{*delay.rank})) : 0;
        // A worker that stands still does not compute any longer than the others.
        if (2 * own <= delay.stepSeconds) return said(step_ - busiest_, "Transfers and waiting take ");
        if (!waitsForSlowest()) return said(own, "It computes for ");
        return said(own - median_, "The others wait for it for ");
    }
    /// A pipeline's stages wait even without a straggler.
    bool waitsForSlowest() const {
        return traits_.lockStep() && traits_.mesh.pipeline == 1 && !traits_.hasClients();
    }

    /// The fraction of the time for which the others wait, if one worker holds them all up about equally.
    std::optional<double> waitingOfOthers(const Delay& delay) const {
        const std::size_t workers = computing_.size();
        if (!delay.rank || delay.kind == BottleneckKind::Server || !waitsForSlowest() || workers < 2 ||
            split_.size() < workers)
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
    std::string namesOfStruck(std::span<const FaultSpec> faults) const {
        constexpr std::size_t kMaxNamed = 4;
        std::set<Rank> ranks;
        for (const FaultSpec& fault : faults) ranks.insert(Rank{static_cast<std::int32_t>(fault.worker)});
        if (ranks.size() > kMaxNamed)
            return counted(ranks.size(), traits_.hasClients() ? "client" : "worker");
        std::vector<std::string> names;
        names.reserve(ranks.size());
        for (const Rank rank : ranks) names.push_back(nameOf(rank.value));
        return joinedWithAnd(names);
    }

    /// A fault is a candidate by how long it lasted, as far as the measured times show such a loss. Returns
    /// the time of all candidates.
    double considerSeenFaults() {
        // In real time nothing says whether a round has waited for the client of a fault.
        if (traits_.hasClients() && spec_.runOn != RunOn::Virtual) return 0;
        const double lost = step_ - (simulatesClass() ? 0 : predictedStep().value_or(0));
        std::map<std::string, Delay> delays;
        for (const FaultHappened& fault : measured_.faults) {
            const double began = secondsOf(fault.stamp.at);
            const double lasted = std::min(measured_.begin + measured_.seconds, began + fault.seconds) -
                                  std::max(measured_.begin, began);
            if (fault.kind == FaultKind::Kill || !(lasted > 0)) continue;
            const std::string cause =
                describeFault(fault, nameOf(fault.stamp.rank.value), peerOf(fault.peer.value));
            double shown = std::min(lost, faultSeconds_[cause] += lasted / steps_);
            if (fault.peer.value != kNone) shown = std::min(shown, step_ - busiest_);
            if (fault.kind == FaultKind::Slow && waitsForSlowest())
                shown = std::min(shown, computingOf(indexOf(fault.stamp.rank)) - median_);
            delays[cause] = {
                .kind = fault.peer.value == kNone ? BottleneckKind::Worker : BottleneckKind::Link,
                .rank = fault.stamp.rank.value,
                .stepSeconds = std::max(0.0, shown),
                .cause = cause,
                .isOfSlowPart = true};
        }
        double all = 0;
        for (const auto& [cause, delay] : delays) {
            all += delay.stepSeconds;
            if (delay.stepSeconds >= thresholdOf(delay) * step_) consider(delay);
        }
        return std::min(all, std::max(0.0, lost));
    }

    /// Waiting for a core counts as computing, so a difference of up to `coreWait` means nothing.
    void considerStraggler(double coreWait) {
        // Federated workers take the next client whenever they are free, so none holds up the others.
        if (computing_.size() < 2 || traits_.hasClients() || longest_.delay().kind == BottleneckKind::Worker)
            return;
        // A worker that has outlived another has computed longer.
        if (std::ranges::count(measured_.faults, FaultKind::Kill, &FaultHappened::kind) > 0) return;
        const auto awaited = std::max<std::int64_t>(1, std::ssize(sorted_) - traits_.backupWorkers);
        const double slowest = sorted_[static_cast<std::size_t>(awaited - 1)];
        const double median = sorted_[static_cast<std::size_t>(awaited - 1) / 2];
        // Smaller differences arise by chance on real machines.
        if (median <= 0 || slowest - coreWait < 1.3 * median) return;
        const std::int32_t rank = placeOf(std::ranges::find(computing_, slowest) - computing_.begin());
        const std::string factor = roundedNumber(slowest / median, 2);
        Delay delay = Delay::of({{CausePart::What::Straggler, rank}}, slowest - median);
        delay.cause = startingSentence(nameOf(rank)) + " is a straggler that " +
                      (spec_.batchSplit == BatchSplit::Speed
                           ? "needs " + factor + "× as long as the others for its part of the batch"
                           : "computes " + factor + "× slower than the others");
        consider(delay);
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

    const DiagnosisInput& input_;
    const RunSpec& spec_ = input_.spec;
    const AlgorithmTraits traits_ = traitsOf(spec_);
    const Prediction& prediction_ = input_.prediction;
    const MeasuredInterval& measured_ = input_.measured;
    const std::span<const TimeSplit> split_ = input_.split;
    const TimeShares shares_ = input_.shares;
    const double steps_, step_;
    LongestDelay longest_;
    Source source_ = Source::Measurement;  ///< of the longest
    std::string passedOver_;               ///< a cost that is stated even if another cause takes longer
    std::map<std::string, double> faultSeconds_;  ///< by cause
    std::vector<double> computing_, sorted_;      ///< by worker
    double busiest_ = 0, median_ = 0;
};

}  // namespace

Bottleneck diagnose(const DiagnosisInput& input) {
    const MeasuredInterval& measured = input.measured;
    if (serves(input.spec) && measured.seconds > 0) return diagnoseServing(input);
    if (measured.steps <= 0 || !(measured.seconds > 0)) return {.cause = "No steps have been timed."};
    return TrainingDiagnosis(input).result();
}

Bottleneck diagnose(const Report& report, const Prediction& prediction, const ResolvedRun* run,
                    std::span<const std::int64_t> amounts) {
    DiagnosisInput input{report.spec, prediction, intervalOf(report), report.timeSplit};
    input.serving = report.serving.value_or(ServingFigures{});
    input.traffic = report.links;
    const std::int64_t samples = std::llround(report.samplesPerSecond * report.seconds);
    if (run) input.finished = {*run, amounts, endedAsPlanned(report), 0, samples, report.measuredClass};
    return diagnose(input);
}

bool endedAsPlanned(const Report& report) {
    return report.status == RunState::Finished && !report.spec.stop.accuracy && !report.spec.stop.seconds;
}

}  // namespace rondo
