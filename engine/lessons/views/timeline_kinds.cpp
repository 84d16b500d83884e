#include <algorithm>
#include <charconv>

#include "engine/lessons/figure.h"
#include "engine/lessons/run_metrics.h"
#include "engine/lessons/view_kinds.h"
#include "engine/lessons/views/timeline_options.h"

namespace rondo {

namespace {

std::optional<int> timelineIndexIn(std::string_view text) {
    int value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    const bool whole = error == std::errc() && end == text.data() + text.size();
    return whole && value >= 0 ? std::optional(value) : std::nullopt;
}

std::int64_t timelineLanes(const TimelineOptions& options, const RunSpec& spec) {
    return spec.workers + (options.servers ? traitsOf(spec).servers : 0);
}

std::string whyNoTimeline(const LessonView& view, const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    const auto options = timelineOptionsOf(view);
    if (!options)
        return "steps must be from 1 to " + std::to_string(kMaxTimelineSteps) +
               ", and from_step must be a whole number";
    if (!view.option("at").empty() && !momentOf(view)) return "at: needs a number of seconds";
    if (!traits.trains || traits.hasClients()) return "a timeline cannot show federated learning or serving";
    if (timelineLanes(*options, spec) > kMaxTimelineLanes)
        return "a timeline has room for " + std::to_string(kMaxTimelineLanes) + " ranks";
    if (options->memory && traits.mesh.pipeline != spec.workers)
        return "memory needs a pipeline with one worker for each stage";
    if (options->fromStep && spec.stop.steps && *options->fromStep >= *spec.stop.steps)
        return "the run ends before step " + std::to_string(*options->fromStep);
    return {};
}

/// Asks the preview. A run without one, such as a run with faults, gets the benefit of the doubt.
std::string whyNoActivity(const std::string& target, RankRange ranks, const ResolvedRun& run) {
    RunReports reports;
    reports.set("run", previewOf(run).metrics);
    reports.current = "run";
    // Anything shorter is too thin to see.
    constexpr double kLeastFraction = 0.02;
    const std::string part = target == "forward" || target == "backward" ? "compute" : target;
    for (int rank = ranks.first; rank <= ranks.last; ++rank) {
        if (rank >= run.spec().workers && part != target) return "a server has no " + target + " pass";
        const auto fraction =
            figureOf("per_step." + std::to_string(rank) + "." + part + " / step_seconds", reports);
        if (fraction && *fraction < kLeastFraction)
            return "rank " + std::to_string(rank) + " spends less than 2% of a step on " + part;
    }
    return {};
}

std::string whyNoDroppedGradient(RankRange ranks, const ResolvedRun& run) {
    if (!traitsOf(run.spec()).skipsSteps()) return "only a run with backup workers drops gradients";
    const std::vector<Event> events = previewOf(run).events;
    for (int rank = ranks.first; rank <= ranks.last && !events.empty(); ++rank) {
        int computed = 0, applied = 0;
        for (const Event& event : events) {
            if (const auto* span = std::get_if<Span>(&event))
                computed += span->stamp.rank.value == rank && span->phase == Phase::Forward;
            if (const auto* gradient = std::get_if<GradientApplied>(&event))
                applied += gradient->worker.value == rank;
        }
        if (applied >= computed * traitsOf(run.spec()).servers)
            return "no gradient of rank " + std::to_string(rank) + " is dropped";
    }
    return {};
}

std::string whyNoTimelineTarget(const LessonView& view, const LessonNote& note, const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    const TimelineOptions options = timelineOptionsOf(view).value_or(TimelineOptions{});
    if (note.target == "step" || note.target == "fault") {
        if (!note.arguments.empty()) return "\"" + note.target + "\" takes no arguments";
        return note.target == "fault" && spec.faults.empty() ? "the run has no fault" : "";
    }
    const auto ranks = ranksOfNote(note);
    if (!ranks) return "\"" + note.target + "\" needs a rank, such as 3, or a range, such as 0-2";
    if (ranks->last >= timelineLanes(options, spec))
        return "the timeline has no lane for rank " + std::to_string(ranks->last);
    if (note.target == "memory") return options.memory ? "" : "the view needs the line memory: yes";
    if (note.target == "dropped") return whyNoDroppedGradient(*ranks, run);
    if (note.target != "staleness") return whyNoActivity(note.target, *ranks, run);
    const AlgorithmTraits traits = traitsOf(spec);
    const bool marksUpdates = traits.servers > 0 && traits.synchrony == Synchrony::Asynchronous;
    return marksUpdates && ranks->last < spec.workers ? ""
                                                      : "staleness needs a worker of an asynchronous server";
}

}  // namespace

std::optional<TimelineOptions> timelineOptionsOf(const LessonView& view) {
    const auto steps = timelineIndexIn(view.option("steps", "2"));
    const std::string from = view.option("from_step");
    const auto fromStep = timelineIndexIn(from);
    if (!steps || *steps < 1 || *steps > kMaxTimelineSteps || (!from.empty() && !fromStep))
        return std::nullopt;
    return TimelineOptions{*steps, fromStep, view.option("memory") == "yes", view.option("servers") != "no"};
}

std::optional<RankRange> ranksOfNote(const LessonNote& note) {
    if (note.arguments.size() != 1) return std::nullopt;
    const std::string_view text = note.arguments.front();
    const std::size_t dash = text.find('-');
    const auto first = timelineIndexIn(text.substr(0, dash));
    const auto last = dash == std::string_view::npos ? first : timelineIndexIn(text.substr(dash + 1));
    return first && last && *first <= *last ? std::optional(RankRange{*first, *last}) : std::nullopt;
}

std::vector<ViewKind> timelineKinds() {
    return {{.name = "timeline",
             .previews = true,
             .keys = {{.name = "steps"},
                      {.name = "from_step"},
                      {.name = "at"},
                      {.name = "memory", .words = {"yes", "no"}},
                      {.name = "servers", .words = {"yes", "no"}}},
             .targets = {"waiting", "compute", "transfer", "forward", "backward", "step", "memory", "dropped",
                         "staleness", "fault"},
             .whyEmpty = whyNoTimeline,
             .whyNoTarget = whyNoTimelineTarget}};
}

}  // namespace rondo
