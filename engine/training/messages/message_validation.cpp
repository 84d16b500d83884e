#include "engine/training/messages/message_validation.h"

#include <cmath>

#include "engine/base/functions.h"
#include "engine/data/batches/batch_plan.h"

namespace rondo {

namespace {

/// Limits of one value: sums over the largest world don't overflow.
constexpr std::int64_t kMostBytes = 1'000'000'000'000'000, kMostSamples = 1'000'000'000'000;
/// The greatest difference allowed between the clocks of two machines.
constexpr Nanoseconds kClocksApart = std::chrono::seconds(10);

bool within(std::int64_t value, std::int64_t least, std::int64_t most) {
    return value >= least && value <= most;
}
bool within(Picoseconds time) {
    return time.count() >= 0 && time <= kLongestRun;
}
bool isTime(Nanoseconds time) {
    return time.count() >= 0 && time <= std::chrono::duration_cast<Nanoseconds>(kLongestRun);
}
bool isAmount(double value) {
    return std::isfinite(value) && value >= 0;
}

struct ReportCheck {
    const MessageBounds& bounds;
    std::optional<std::string> wrong = {};

    void must(bool holds, const char* what) {
        if (!holds && !wrong) wrong = what;
    }
    void step(Step step) {
        must(within(step.value, bounds.first.value, kMostSteps), "a step outside the current generation");
    }
    void stepsDone(std::int64_t done, std::int64_t least) {
        must(within(done, least, kMostSteps), "an invalid step count");
    }
    void bytes(std::int64_t bytes) { must(within(bytes, 0, kMostBytes), "an invalid byte count"); }

    void figures(const RankFigures& f) {
        must(within(f.firstStepBegan) && within(f.lastStepEnded), "a time outside the run");
        for (const double seconds : f.phaseSeconds) must(isAmount(seconds), "an invalid phase duration");
        must(isAmount(f.transferSeconds.value_or(0)), "an invalid transfer duration");
        bytes(f.residentBytes.value_or(0));
        std::int64_t sent = 0;
        for (const auto& [to, traffic] : f.sentTo) {
            must(within(to.value, 0, bounds.ranks - 1), "traffic to a rank that does not exist");
            bytes(traffic.payloadBytes);
            bytes(traffic.wireBytes);
            bytes(traffic.messages);
            if (wrong) return;
            sent += traffic.wireBytes;
            bytes(sent);
        }
        for (const FaultHappened& fault : f.faults) {
            must(fault.stamp.rank == bounds.rank, "another rank's fault");
            must(within(fault.peer.value, kNone, bounds.ranks - 1), "a fault with an invalid peer");
            must(within(fault.step, kNone, kMostSteps), "a fault at an invalid step");
        }
        if (f.compression) {
            bytes(f.compression->denseBytes);
            bytes(f.compression->encodedBytes);
        }
        must(f.compressionSteps >= 0, "an invalid step count");
        must(isAmount(f.peakActivations) && f.weightVersions >= 0 && f.weightDelay >= 0,
             "invalid memory use for a stage");
        for (const std::int64_t count : f.staleness)
            must(within(count, 0, kMostBytes), "an invalid staleness histogram");
        must(f.clockSpread >= 0, "a negative clock spread");
        for (const ClientFigures& client : f.clients) {
            for (const auto count :
                 {client.rounds, client.counted, client.bytesDown, client.bytesUp, client.messages,
                  client.messagesDown, client.messages - client.messagesDown})
                must(within(count, 0, kMostBytes), "invalid traffic for a client");
            must(isAmount(client.seconds) && isAmount(client.joules), "invalid time or energy for a client");
        }
        for (const JudgedUpdates& updates : f.judged)
            must(within(updates.all, 0, kMostSteps) && within(updates.leftOut, 0, updates.all),
                 "an invalid count of rejected updates");
        must(!f.epsilon || *f.epsilon >= 0, "an invalid ε");
    }

    void operator()(const StepEnded& report) {
        step(report.step);
        must(within(report.samples, 0, kMostSamples), "an invalid sample count");
        bytes(report.payloadBytes);
        must(isTime(report.firstBegan) && isTime(report.ended), "a time outside the run");
        must(isAmount(report.coreWait.value_or(0)), "an invalid duration");
        if (report.share)
            must(isAmount(report.share->time) && isAmount(report.share->busy), "an invalid duration");
    }
    void operator()(const StepsSkipped& report) {
        step(report.first);
        step(report.next);
    }
    void operator()(const WaitingForStep& report) { step(report.step); }
    void operator()(const ReadyForEvaluation& report) { stepsDone(report.stepsDone, bounds.first.value); }
    void operator()(const RankEnded& report) { figures(report.figures); }
    void operator()(const FiguresSoFar& report) { figures(report.figures); }
    void operator()(const RankFailed& report) { figures(report.figures); }
    void operator()(const StateAtEnd& report) {
        stepsDone(report.state.stepsDone, 0);
        figures(report.figures);
    }
    void operator()(const StateSaved& report) {
        stepsDone(report.state.stepsDone, bounds.first.value);
        figures(report.figures);
    }
    /// Whether it was asked so is checked by the coordinator.
    void operator()(const InferenceResponse& report) {
        must(isTime(report.arrived) && report.arrived <= report.began && report.began <= report.ended &&
                 isTime(report.ended),
             "a time outside the run");
        if (wrong) return;
        must(report.computed.count() >= 0 && report.computed <= report.ended - report.began,
             "a compute time longer than the batch took");
    }
};

}  // namespace

std::optional<std::string> whyImpossible(const RankReport& report, const MessageBounds& bounds) {
    ReportCheck check{bounds};
    std::visit(check, report);
    return check.wrong;
}

namespace {

/// Checks the fields of an event from another machine: each type of field has a range.
class FieldRanges {
  public:
    FieldRanges(int ranks, Nanoseconds now) : ranks_(ranks), now_(now) {}
    void operator()(const auto&... fields) { (look(fields), ...); }
    void since(int /*version*/, const auto&... fields) { (look(fields), ...); }
    void before(Nanoseconds begin, Nanoseconds end) { must(begin >= -kClocksApart && begin <= end); }
    bool kept() const { return kept_; }

  private:
    void must(bool holds) { kept_ = kept_ && holds; }
    void look(const Stamp& stamp) { must(stamp.at >= -kClocksApart && stamp.at <= now_ + kClocksApart); }
    void look(Rank rank) { must(within(rank.value, kNone, ranks_ - 1)); }
    void look(std::int32_t index) { must(index >= kNone); }
    void look(std::int64_t amount) { must(within(amount, 0, kMostBytes)); }
    void look(const auto&) {}  // checked when it was decoded

    const int ranks_;
    const Nanoseconds now_;
    bool kept_ = true;
};

}  // namespace

bool isPlausible(const Event& event, int ranks, Nanoseconds now) {
    FieldRanges ranges(ranks, now);
    bool possible = true;
    std::visit(
        [&](const auto& e) {
            e.fields(ranges, e);
            if constexpr (requires { e.isPossible(); }) possible = e.isPossible();
        },
        event);
    return factsOf(event).ranksSendIt && ranges.kept() && possible;
}

}  // namespace rondo
