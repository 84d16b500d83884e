#include "engine/account/account_words.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/base/phrases.h"
#include "engine/base/quantity.h"
#include "engine/estimate/predict_delay.h"
#include "engine/results/metrics.h"

namespace rondo {

namespace {

std::string partTime(double seconds) {
    return quantityText(seconds, Quantity::Time);
}

/// "57 ms of each 98 ms step"
std::string partOfStepText(double seconds, double step, const RunSpec& spec) {
    const AlgorithmTraits traits = traitsOf(spec);
    const bool stepsAreAlike = traits.lockStep() && traits.stepsPerRound == 1 && !traits.hasClients();
    return partTime(seconds) + (stepsAreAlike ? " of each " : " of an average ") + partTime(step) +
           (traits.hasClients() ? " round" : " step");
}

StepAccount kindsByTime(const StepAccount& account) {
    StepAccount kinds = summedByKind(account);
    std::ranges::stable_sort(kinds, std::greater(), &AccountEntry::seconds);
    return kinds;
}

/// Words the part that a cause has in the account.
class PartWords {
  public:
    PartWords(const Delay& delay, const StepWork& work, const ResolvedRun& run)
        : delay_(delay), work_(work), spec_(run.spec()), network_(run, work.connections) {}

    /// Of the cause's own pieces, or else of all pieces of their kind.
    double seconds() const {
        double own = 0, ofKind = 0;
        for (const StepPiece& piece : work_.pieces) {
            own += isOwn(piece) ? piece.seconds : 0;
            ofKind +=
                piece.kind == kind() || (isDelayByDistance(piece.kind) && kind() == StepResource::Latency)
                    ? piece.seconds
                    : 0;
        }
        return own > 0 ? own : ofKind;
    }

    std::string sentence() const {
        using enum StepResource;
        if (kind() == Bubble) return bubbleText(work_.account, spec_);
        if (!(seconds() > 0)) return largestPartText(work_.account, spec_);
        const bool hasOwn =
            std::ranges::any_of(work_.pieces, [this](const StepPiece& piece) { return isOwn(piece); });
        const std::string part = partOfStepText(seconds(), work_.step, spec_);
        const bool isPipeline = meshOf(spec_).pipeline > 1;
        if (hasOwn && delay_.parts.size() > 1) return "Together they take " + part;
        if (kind() == Latency) return latencySentence();
        if (kind() == Compute && hasOwn) return "It computes for " + part;
        if (kind() == Compute)
            return (isPipeline ? "The busiest stage computes for " : "Computation takes ") + part;
        if (kind() != Bandwidth) return "It takes " + part;
        if (isPipeline) return "At the busiest stage, sending the bytes takes " + part;
        const bool areSeveral = !hasOwn || (delay_.parts.front().what != What::SlowLink && ownLinks() > 1);
        if (isBusyTime()) return (areSeveral ? "They are busy for " : "It is busy for ") + part;
        return (hasOwn && !areSeveral ? "Sending the bytes over it takes " : "Sending the bytes takes ") +
               part;
    }

  private:
    using What = CausePart::What;

    static bool isDelayByDistance(StepResource kind) {
        return isCommunication(kind) && kind != StepResource::Bandwidth;
    }
    StepResource kind() const {
        if (!delay_.parts.empty() && delay_.parts.front().what == What::ServerUpdate)
            return StepResource::Server;
        switch (delay_.kind) {
            case BottleneckKind::Worker:
                return StepResource::Compute;
            case BottleneckKind::Latency:
                return StepResource::Latency;
            case BottleneckKind::Bubble:
                return StepResource::Bubble;
            case BottleneckKind::Compression:
                return StepResource::Codec;
            case BottleneckKind::PassOverhead:
                return StepResource::PassOverhead;
            default:
                return StepResource::Bandwidth;
        }
    }

    bool isLinkOf(const CausePart& cause, const NetworkLink& link) const {
        using enum NetworkLink::Kind;
        if (cause.what == What::Uplink)
            return link.kind == Uplink && (!cause.site || cause.site == network_.siteOfUplink(link));
        if (cause.what == What::Medium)
            return link.kind == Medium && link.index == cause.site.value_or(kNone) + 1;
        if (isSharedLink(cause)) return network_.isServer(link);
        const bool isOfWorker = cause.what == What::SlowLink || cause.what == What::Hub;
        return isOfWorker && link.kind == Machine && link.index == cause.rank;
    }
    bool isOwn(const StepPiece& piece) const {
        return std::ranges::any_of(delay_.parts, [&](const CausePart& cause) {
            if (cause.what == What::DistantLink) return isDelayByDistance(piece.kind);
            if (cause.what == What::AllLinks && delay_.parts.size() > 1)
                return piece.kind == StepResource::Bandwidth;
            if (piece.kind == StepResource::Compute)
                return Delay::of({cause}, 0).kind == BottleneckKind::Worker &&
                       std::ranges::contains(piece.ranks, cause.rank);
            return std::ranges::any_of(piece.links,
                                       [&](const NetworkLink& link) { return isLinkOf(cause, link); });
        });
    }
    std::ptrdiff_t ownLinks() const {
        return std::ranges::count_if(network_.loads(), [this](const auto& load) {
            return load.first.outgoing && isLinkOf(delay_.parts.front(), load.first.link);
        });
    }
    /// True if the part is the whole time for which its links carry data, and the cause names such links.
    bool isBusyTime() const {
        const auto isPart = [this](double other) { return std::abs(seconds() - other) < 0.01 * other; };
        const bool namesAll = delay_.parts.size() == 1 && delay_.parts.front().what == What::AllLinks;
        const auto piece = std::ranges::find_if(work_.pieces, [&](const StepPiece& one) {
            return !one.links.empty() && (namesAll || isOwn(one));
        });
        if (piece == work_.pieces.end()) return false;
        const double out = network_.loadOf({piece->links.front(), true}).seconds(),
                     in = network_.loadOf({piece->links.front(), false}).seconds();
        return isPart(out + in) || (serversOf(spec_) == 0 && isPart(std::max(out, in)));
    }

    std::string latencySentence() const {
        constexpr double kNotable = 0.02;
        std::string text;
        for (const AccountEntry& entry : kindsByTime(work_.account)) {
            if (!isDelayByDistance(entry.kind)) continue;
            if (text.empty())
                text = capitalised(entry.resource) + " takes " +
                       partOfStepText(entry.seconds, work_.step, spec_);
            else if (entry.seconds >= kNotable * work_.step)
                text += ", and " + entry.resource + " another " + partTime(entry.seconds);
        }
        return meshOf(spec_).pipeline > 1 ? text + " at the busiest stage" : text;
    }

    const Delay& delay_;
    const StepWork& work_;
    const RunSpec& spec_;
    const StepNetwork network_;
};

/// A run without a cause, and the words for that: "With an unlimited link".
struct RunWithout {
    RunSpec spec;
    std::string lead = {};
    bool hasEqualShards = false;

    /// False if no setting removes this part.
    bool remove(const CausePart& part, const RunSpec& given) {
        using enum CausePart::What;
        ClusterSpec& cluster = spec.cluster;
        if (isSharedLink(part)) {
            cluster = withFasterLinks(cluster, {&part, 1}, kUnlimitedFactor);
            const bool areSeveral = (part.what == Uplink && !part.site) || (part.rank && serversOf(spec) > 1);
            lead = areSeveral ? "With unlimited links" : "With an unlimited link";
            if (part.what == Medium) lead = "With an unlimited medium";
        } else if (part.what == Straggler || part.what == SlowLink || part.what == DistantLink) {
            for (const SuspectPart& suspect : suspectsIn(given, {}))
                if (suspect.part.what == part.what && (part.count > 1 || suspect.part.rank == part.rank))
                    suspect.repair(cluster);
            lead = part.what == Straggler ? "At the speed of the others" : "With a link like the others";
        } else if (part.what == AllLinks || part.what == Hub) {
            cluster = withUnlimitedBandwidth(cluster);
            lead = "With unlimited bandwidth";
        } else if (part.what == Latency) {
            cluster = withoutLatency(cluster);
            lead = "Without latency";
        } else if (part.what == Relay) {
            for (WorkerOverride& own : cluster.overrides) own.relayed = false;
            lead = "Without the relay";
        } else if (part.what == Compression || part.what == PassOverhead) {
            if (part.what == Compression) cluster.compressionCost = 0;
            if (part.what == PassOverhead) cluster.passOverheadMs = 0;
            lead = "If it took no time";
        } else if (part.what == LargerShard) {
            hasEqualShards = true;
            lead = "With equal shards";
        } else {
            return false;
        }
        return true;
    }
};

std::optional<RunWithout> runWithoutCause(const Delay& delay, const RunSpec& spec) {
    RunWithout without{spec};
    std::vector<CausePart> parts = delay.parts;
    if (parts.empty() && delay.kind == BottleneckKind::Link && !delay.isOfSlowPart)
        parts = {{CausePart::What::AllLinks}};
    if (parts.empty() ||
        !std::ranges::all_of(parts, [&](const CausePart& part) { return without.remove(part, spec); }))
        return std::nullopt;
    if (parts.size() > 1)
        without.lead =
            std::ranges::all_of(parts, isSharedLink) ? "If these links had no limit" : "Without these causes";
    return without;
}

/// The resource whose part has grown most.
std::string successorIn(const StepAccount& after, const StepAccount& before) {
    const auto growthOf = [&](const AccountEntry& entry) {
        // Workers and links that are alike have one entry, which is named after one or all of them.
        if (entry.kind != StepResource::Bandwidth)
            return secondsIn(after, entry.kind) - secondsIn(before, entry.kind);
        const auto earlier = std::ranges::find(before, entry.resource, &AccountEntry::resource);
        return entry.seconds - (earlier == before.end() ? 0 : earlier->seconds);
    };
    const AccountEntry& grown = *std::ranges::max_element(after, {}, growthOf);
    constexpr double kNotable = 0.1;
    return growthOf(grown) > kNotable * secondsIn(after) ? grown.resource : after.front().resource;
}

using RepeatStep = FunctionRef<std::optional<double>(const ResolvedRun&, std::span<const std::int64_t>)>;

std::string savingText(const Prediction& prediction, double part, const ResolvedRun& run,
                       std::span<const std::int64_t> amounts, RepeatStep repeat) {
    const Delay& delay = *prediction.delay;
    const RunSpec& spec = run.spec();
    const double step = secondsIn(prediction.account);
    const std::string wouldTake = clientsOf(spec) ? ", a round would take " : ", a step would take ";
    // Only the timeline of the clients can remove the latency of their devices, and has done so for the
    // delay.
    if (delay.kind == BottleneckKind::Latency && delay.parts.empty())
        return "Without latency" + wouldTake + partTime(std::max(0.0, step - delay.stepSeconds));
    const auto without = runWithoutCause(delay, spec);
    if (!without) return {};
    const ResolvedRun changed = run.with(without->spec);
    std::vector<std::int64_t> shards(amounts.begin(), amounts.end());
    if (without->hasEqualShards && !shards.empty())
        std::ranges::fill(
            shards, std::accumulate(shards.begin(), shards.end(), std::int64_t{0}) / std::ssize(shards));
    const std::optional<double> seconds = repeat(changed, shards);
    if (!seconds) return {};
    const std::string text = without->lead + wouldTake + partTime(*seconds);
    constexpr double kMuchLess = 0.5;
    // A straggler's part never vanishes, because it still computes at the speed of the others.
    const bool isHidden = delay.kind != BottleneckKind::Worker && step - *seconds < kMuchLess * part;
    const auto next = isHidden ? workOfStepWith(*seconds, changed, shards) : std::nullopt;
    return next ? text + ", because " + successorIn(next->account, prediction.account) + " would take over"
                : text;
}

void addAccountWith(Prediction& prediction, const ResolvedRun& run, std::span<const std::int64_t> amounts,
                    RepeatStep repeat) {
    const std::optional<StepWork> work = predictedWork(run, prediction, amounts);
    if (!work) return;
    prediction.account = work->account;
    // A large model's verdict reads its plan.
    if (!prediction.delay || prediction.delay->kind == BottleneckKind::None ||
        traitsOf(run.spec()).represented)
        return;
    const PartWords words(*prediction.delay, *work, run);
    prediction.delay->part = words.sentence();
    prediction.delay->saving = savingText(prediction, words.seconds(), run, amounts, repeat);
}

}  // namespace

void addAccount(Prediction& prediction, const ResolvedRun& run, std::span<const std::int64_t> amounts) {
    addAccountWith(
        prediction, run, amounts, [](const ResolvedRun& changed, std::span<const std::int64_t> shards) {
            const DataFacts& data = changed.data();
            const Prediction repeated =
                shards.empty() ? predict(changed)
                               : predict(changed.spec(), data.trainSamples.value_or(0), data.shape, shards);
            return infoOf(Metric::StepSeconds).predicted(repeated);
        });
}

void addAccount(Prediction& prediction, const ResolvedRun& run, std::span<const std::int64_t> amounts,
                FunctionRef<std::optional<double>(const ResolvedRun&)> repeat) {
    addAccountWith(prediction, run, amounts, [&](const ResolvedRun& changed, std::span<const std::int64_t>) {
        return repeat(changed);
    });
}

std::string largestPartText(const StepAccount& account, const RunSpec& spec) {
    const AccountEntry largest = kindsByTime(account).at(0);
    if (largest.kind == StepResource::Bubble) return bubbleText(account, spec);
    const bool isOfStage = meshOf(spec).pipeline > 1;
    return (isOfStage ? "At the busiest stage, " + largest.resource : capitalised(largest.resource)) +
           " takes " + partOfStepText(largest.seconds, secondsIn(account), spec);
}

std::string nextPartText(const StepAccount& account) {
    constexpr double kNotable = 0.01;
    const StepAccount kinds = kindsByTime(account);
    if (kinds.size() < 2 || kinds[1].seconds < kNotable * secondsIn(account)) return {};
    return "The next largest part is " + kinds[1].resource + ", with " + partTime(kinds[1].seconds);
}

std::string bubbleText(const StepAccount& account, const RunSpec& spec) {
    return "The busiest stage is idle for " +
           partOfStepText(secondsIn(account, StepResource::Bubble), secondsIn(account), spec);
}

}  // namespace rondo
