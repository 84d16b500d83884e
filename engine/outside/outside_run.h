#pragma once

#include <array>
#include <deque>
#include <limits>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "engine/events/event_sink.h"
#include "engine/results/outside_report.h"
#include "engine/results/report.h"

namespace rondo {

/// A stretch of time on one lane of a rank. Those of a lane must not overlap, because views sum them.
struct Activity {
    Nanoseconds begin{0}, end{0};
    Rank rank;
    Phase phase = Phase::Other;
    Lane lane = Lane::Compute;
    bool includesWaiting = false;  ///< of a transfer whose peers are unknown
    bool idle = false;             ///< of a wait for something other than a rank
    std::int32_t label = kNone;
    Rank peer{kNone};           ///< of a wait: the rank that it waited for
    std::int32_t step = kNone;  ///< if not given, the step in which it begins
};

/// Collects what a script or a traced job did, and turns it into a report and an ordinary recording.
class OutsideRun {
  public:
    /// Later spans and messages count in the report, but are not recorded.
    static constexpr std::size_t kMaxRecorded = 2'000'000;

    /// Unless it `records`, it keeps only totals.
    OutsideRun(RunSpec spec, bool records) : spec_(std::move(spec)), records_(records) {}
    const RunSpec& spec() const { return spec_; }

    /// The id of a label; kNone once there are more than the window can tell apart.
    std::int32_t label(const std::string& name, const std::string& file = {}, std::int32_t line = 0);
    const std::vector<LabelDefined>& labels() const { return labels_; }

    void add(const Activity& activity);
    /// Its `bucket` is a label.
    void add(const Delivery& message);
    /// Adds source text or output.
    void attach(Event event);
    /// Repeated warnings are kept once.
    void warn(const std::string& text);
    /// Declares a rank, and for how long it was observed. Time without an activity counts as idle.
    void observe(Rank rank, Nanoseconds duration) { ranks_[rank].observed = duration; }
    /// A script's last step is extended to the end of the run, and a script without steps has one. With
    /// ascending indices, steps can be left out.
    void completeStep(Nanoseconds end, double loss = std::numeric_limits<double>::quiet_NaN(),
                      std::int32_t index = kNone);

    /// The report without a status and a verdict. It adds the ranks to `details`.
    Report measure(double seconds, OutsideReport details) const;
    /// Publishes the whole run, from RunStarted to RunEnded.
    void publish(const Report& report, EventSink& sink) const;
    /// For a run that goes on: publishes what has been added since the last call, and forgets it.
    void publishNews(const Report& report, EventSink& sink);

  private:
    class NumberedEvents;
    using Sequences = std::map<Rank, std::uint64_t>;
    void publishStart(const Report& report, NumberedEvents& events) const;
    void publishSteps(const std::vector<StepCompleted>& steps, NumberedEvents& events) const;

    struct RankTotals {
        Nanoseconds observed{0};
        std::map<Phase, Nanoseconds> phases;  ///< of the compute lane
        std::map<Rank, LinkTraffic> sentTo;
    };
    bool hasRoom();
    std::vector<StepCompleted> stepsUntil(Nanoseconds end) const;

    RunSpec spec_;
    bool records_;
    std::map<Rank, RankTotals> ranks_;
    std::vector<LabelDefined> labels_;
    std::map<std::tuple<std::int32_t, std::string, std::string>, std::int32_t, std::less<>> labelIds_;
    std::deque<Activity> activities_;
    std::deque<Delivery> messages_;
    std::vector<Event> attached_;
    std::vector<StepCompleted> steps_;
    std::vector<std::string> warnings_;
    std::uint64_t dropped_ = 0;
    Sequences published_;
    std::size_t labelsPublished_ = 0;
};

/// The mean over the ranks that the report of a script or trace has.
TimeSplit meanTimeSplit(const Report& report);

/// The bottleneck for the longest of `delays` that reaches its threshold. Their times are a rank's mean over
/// the whole run, like those of meanTimeSplit().
Bottleneck bottleneckAmong(const std::vector<Delay>& delays, const Report& report);
/// The bottleneck for one delay, or for none if it has no cause. `namesSeveralRanks` is about that cause.
Bottleneck bottleneckFor(const Delay& delay, const TimeSplit& mean, bool namesSeveralRanks = false);

}  // namespace rondo
