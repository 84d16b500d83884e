// Charts of a lesson's runs. resources/manual/writing-lessons.md describes their options.
//
//   bars    value [LABEL]: EXPR     several values form a group for each run, one bar with `stack: yes`,
//                                   or charts side by side with `columns: yes`
//           quantity [LABEL]: time  theory [LABEL]: EXPR     reference LABEL: EXPR    axis: TEXT
//           colour [LABEL]: good    highlight: RUN, RUN      scale [LABEL]: log
//           low [LABEL]: EXPR       high [LABEL]: EXPR       note @run bar [LABEL]
//   curves  y: test_accuracy        x: step|round|epoch|seconds|payload_bytes         level LABEL: EXPR
//           scale: log              x_scale: log             y_min:, y_max:           colour RUN: fault
//           note @run end, reach Y, at X, gap OTHER_RUN
//   points  x LABEL: EXPR           y LABEL: EXPR (several)  x_quantity:, quantity:   axis: TEXT
//           theory [LABEL]: EXPR    level LABEL: EXPR        series LABEL: RUN, RUN   scale:, x_scale:
//           y_min:, y_max:          colour LABEL: fault      labels: runs             join: no
//           low [LABEL]: EXPR       high [LABEL]: EXPR       note @run point [LABEL]
#include <algorithm>
#include <cmath>

#include "engine/base/typed_input.h"
#include "engine/lessons/view_kinds.h"
#include "engine/studies/answer.h"

namespace rondo {

namespace {

// The plots of the Lab, by the names of their columns.
constexpr std::string_view kLearningCurves[]{
    "test_accuracy",     "train_loss",         "test_loss",     "test_r2",
    "test_rmse",         "macro_f1",           "auc",           "epsilon",
    "backdoor_accuracy", "consensus_distance", "learning_rate", "worst_client_accuracy"};
constexpr std::string_view kSpeedCurves[]{"step_seconds",   "step_bytes", "busiest_link_bit_per_s",
                                          "efficiency",     "bubble",     "mean_staleness",
                                          "steps_completed"};

bool hasChartSeries(const LessonView& view, std::string_view key, const std::string& label) {
    return std::ranges::any_of(view.options,
                               [&](const auto& one) { return one.key == key && one.argument == label; });
}

bool chartShowsRun(const LessonView& view, const std::string& run) {
    return std::ranges::count(view.runs, run) > 0;
}

/// Mistakes in the options that the kinds of chart share.
std::string whyBadChartOptions(const LessonView& view) {
    for (const LessonView::Option& option : view.options) {
        const std::string& key = option.key;
        if ((key == "y_min" || key == "y_max") && !std::isfinite(typedNumber(option.value, false).value()))
            return key + ": needs a number";
        if (key == "highlight" || key == "series")
            for (const std::string& run : typedList(option.value))
                if (!chartShowsRun(view, run)) return "\"" + run + "\" is not one of the view's runs";
        const bool ofOneValue =
            view.kind == "bars" && (key == "quantity" || key == "colour" || key == "theory");
        if (ofOneValue && !option.argument.empty() && !hasChartSeries(view, "value", option.argument))
            return "no value has the label \"" + option.argument + "\"";
    }
    return {};
}

std::string whyNoChartSeries(const LessonView& view, std::string_view key, const LessonNote& note) {
    std::string label;
    for (const std::string& word : note.arguments) label += (label.empty() ? "" : " ") + word;
    if (label.empty() || hasChartSeries(view, key, label)) return {};
    return "no " + std::string(key) + " has the label \"" + label + "\"";
}

std::string whyNoChartCurve(const LessonView& view, const ResolvedRun& run) {
    const RunSpec& spec = run.spec();
    if (serves(spec)) return "a serving run has no training curves";
    const std::string y = view.option("y");
    if (spec.weights.modelled && !std::ranges::contains(kSpeedCurves, y))
        return "a shape-only model has no loss or accuracy";
    if (y == "consensus_distance" && traitsOf(spec).replicasAgree)
        return "all replicas have the same weights";
    if (y == "epsilon" && !std::holds_alternative<DifferentialPrivacySpec>(spec.privacy))
        return "it does not use differential privacy";
    if (y == "test_accuracy" && mainScoreOf(spec) != Metric::TestAccuracy)
        return "a regression has no accuracy; use y: test_loss";
    if (y == "backdoor_accuracy" && !std::holds_alternative<BackdoorAttack>(spec.attack))
        return "it has no backdoor attack";
    return whyBadChartOptions(view);
}

std::string whyNoCurveTarget(const LessonView& view, const LessonNote& note, const ResolvedRun& run) {
    if (note.target == "end") return note.arguments.empty() ? "" : "\"end\" takes no arguments";
    if (note.arguments.size() != 1) return "\"" + note.target + "\" takes one argument";
    const std::string& argument = note.arguments.front();
    if (note.target == "gap")
        return argument != note.run && chartShowsRun(view, argument)
                   ? ""
                   : "\"" + argument + "\" is not another run of the view";
    const double value = typedNumber(argument, false).value();
    if (!(value >= 0)) return "\"" + argument + "\" is not a number of at least 0";
    if (note.target == "reach")
        return view.option("y", "test_accuracy").ends_with("accuracy") && value > 1
                   ? "an accuracy is a fraction from 0 to 1"
                   : "";
    const StopSpec& stop = run.spec().stop;
    const std::string x = view.option("x", "step");
    const auto last = x == "round" || clientsOf(run.spec()) ? stop.rounds : stop.steps;
    const bool countsSteps = x == "step" || x == "round";
    const bool late = x == "seconds" ? stop.seconds && value > *stop.seconds
                                     : countsSteps && last && value > static_cast<double>(*last);
    return late ? "the run stops before " + argument : "";
}

}  // namespace

std::vector<ViewKind> chartKinds() {
    using Type = ViewKey::Type;
    const ViewKey scale{.name = "scale", .words = {"linear", "log"}};
    const ViewKey xScale{.name = "x_scale", .words = scale.words};
    const ViewKey colour{
        .name = "colour",
        .words = {"compute", "backward", "transfer", "waiting", "accent", "fault", "good", "muted"}};
    const ViewKey quantity{"quantity", Type::Quantity}, axis{"axis", Type::Text};
    const ViewKey theory{"theory", Type::Expression}, level{"level", Type::Expression};
    const ViewKey low{"low", Type::Expression}, high{"high", Type::Expression};
    ViewKey curve{.name = "y", .words = {std::from_range, kLearningCurves}};
    curve.words.append_range(kSpeedCurves);
    const auto badOptions = [](const LessonView& view, const ResolvedRun&) {
        return whyBadChartOptions(view);
    };
    const auto seriesOf = [](std::string_view key) {
        return [key](const LessonView& view, const LessonNote& note, const ResolvedRun&) {
            return whyNoChartSeries(view, key, note);
        };
    };
    return {{.name = "bars",
             .maxRuns = 12,
             .previews = true,
             .keys = {{"value", Type::Expression, true},
                      quantity,
                      axis,
                      theory,
                      low,
                      high,
                      scale,
                      {"reference", Type::Expression},
                      {.name = "stack", .words = {"yes", "no"}},
                      {.name = "columns", .words = {"yes", "no"}},
                      {.name = "highlight"},
                      colour},
             .targets = {"bar"},
             .whyEmpty = badOptions,
             .whyNoTarget = seriesOf("value"),
             .shows = ViewKind::Shows::Both},
            {.name = "curves",
             .maxRuns = 6,
             .keys = {curve,
                      {.name = "x", .words = {"step", "round", "epoch", "seconds", "payload_bytes"}},
                      level,
                      scale,
                      xScale,
                      colour,
                      {.name = "y_min"},
                      {.name = "y_max"}},
             .targets = {"end", "reach", "at", "gap"},
             .whyEmpty = whyNoChartCurve,
             .whyNoTarget = whyNoCurveTarget},
            {.name = "points",
             .minRuns = 2,
             .maxRuns = 24,
             .previews = true,
             .keys = {{"x", Type::Expression, true},
                      {"y", Type::Expression, true},
                      {"x_quantity", Type::Quantity},
                      quantity,
                      axis,
                      theory,
                      low,
                      high,
                      level,
                      scale,
                      xScale,
                      colour,
                      {.name = "series"},
                      {.name = "labels", .words = {"values", "runs"}},
                      {.name = "join", .words = {"yes", "no"}},
                      {.name = "y_min"},
                      {.name = "y_max"}},
             .targets = {"point"},
             .whyEmpty = badOptions,
             .whyNoTarget = seriesOf("y"),
             .shows = ViewKind::Shows::Both}};
}

}  // namespace rondo
