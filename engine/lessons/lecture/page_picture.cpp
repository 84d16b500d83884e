// The view, the headline and the controls of a page, from what the Lab shows.
#include <algorithm>
#include <map>
#include <ranges>

#include "engine/base/phrases.h"
#include "engine/base/plain_number.h"
#include "engine/base/text.h"
#include "engine/lessons/lecture/lesson_source.h"
#include "engine/lessons/lecture/page_controls.h"
#include "engine/lessons/trimmed.h"
#include "engine/lessons/view_kinds.h"
#include "engine/studies/answer.h"

namespace rondo {

namespace {

RunReports reportsOfDraft(const boost::json::value& metrics) {
    RunReports reports;
    reports.set({}, metrics);
    return reports;
}

class PictureDrafter {
  public:
    PictureDrafter(const PageSubject& subject, std::span<const DraftRun> runs, const std::string& presets)
        : subject_(subject), runs_(runs), presets_(presets), first_(runs.front().settings.run().spec()) {}

    Result<PagePicture> draft() {
        const std::vector<LessonView> views = candidates();
        const auto chosen =
            std::ranges::find_if(views, [this](const LessonView& view) { return canShow(view); });
        if (chosen == views.end())
            return Problem{{},
                           "A page can compare up to " + counted(viewKindNamed("bars")->maxRuns, "run") +
                               ". Tick fewer runs, and add the page again."};
        LessonView view = *chosen;
        PagePicture picture{.kind = view.kind, .x = view.option("x"), .y = view.option("y")};
        if (chosen != views.begin() && runs_.size() <= 2)
            picture.leftOut.emplace_back(
                "A page cannot have this view of these runs, so it has another one.");
        std::vector<PageMeasure> measures = measuresFor(view);
        addControls(picture, view, measures);
        addResult(view, measures);
        addEndOfAxis(view);
        if (subject_.moment && std::ranges::contains(viewKindNamed(view.kind)->keys, "at", &ViewKey::name))
            view.options.push_back({.key = "at", .value = plainNumber(*subject_.moment)});
        else if (subject_.moment)
            picture.leftOut.emplace_back("This view shows the whole run instead of the playhead's moment.");
        picture.view = blockOf(view);
        return picture;
    }

  private:
    /// Runs that have no question are about learning if they differ little in speed.
    bool isAboutLearning() const {
        if (clientsOf(first_)) return true;
        const auto stepOf = [](const DraftRun& run) {
            return measureOf(Metric::StepSeconds, reportsOfDraft(run.metrics)).value_or(PageMeasure()).value;
        };
        const auto [fastest, slowest] = std::ranges::minmax(runs_ | std::views::transform(stepOf));
        return runs_.size() > 1 && slowest < 1.05 * fastest && !stagesOf(first_);
    }

    LessonView viewOf(const std::string& kind, std::vector<LessonView::Option> options = {}) const {
        LessonView view{.kind = kind, .options = std::move(options)};
        for (const DraftRun& run : runs_) view.runs.push_back(run.run.name);
        if (kind != "timeline" || !stagesOf(first_) || !traitsOf(first_).flushes) return view;
        view.options.push_back({.key = "steps", .value = "1"});
        if (meshOf(first_).pipeline == first_.workers)
            view.options.push_back({.key = "memory", .value = "yes"});
        return view;
    }

    /// The Lab's own view comes first. The others stand in if it cannot show these runs.
    std::vector<LessonView> candidates() const {
        static const std::map<std::string, std::string> kinds{
            {"topology", "topology"},     {"map", "map"},
            {"derivation", "derivation"}, {"timeline", "timeline"},
            {"curves", "curves"},         {"memory", "memory"},
            {"updateVectors", "updates"}, {"clients", "clients"},
            {"consensus", "consensus"},   {"bars", "bars"}};
        // These panels need the trained model, the form or other runs, and a page has none of them.
        static constexpr std::string_view kLivePanels[]{"predictions", "curious", "schedules", "sweep",
                                                        "class",       "curves",  "compare"};
        std::vector<LessonView> views;
        if (const auto own = kinds.find(subject_.picture); own != kinds.end())
            views.push_back(viewOf(own->second, subject_.options));
        if (!std::ranges::contains(kLivePanels, subject_.picture) &&
            std::ranges::contains(kPanelNames, subject_.picture))
            views.push_back(viewOf("panel", {{.key = "name", .value = subject_.picture}}));
        views.push_back(viewOf("topology"));
        views.push_back(viewOf("bars"));
        return views;
    }

    bool canShow(const LessonView& view) const {
        const ViewKind& kind = *viewKindNamed(view.kind);
        return runs_.size() <= kind.maxRuns && std::ranges::all_of(runs_, [&](const DraftRun& run) {
                   return !kind.whyEmpty || kind.whyEmpty(view, run.settings.run()).empty();
               });
    }

    /// Those of `metrics` that every run has.
    std::vector<PageMeasure> available(const std::vector<Metric>& metrics) const {
        // No prediction has the score that a run will report once it has been prepared.
        const auto reportsOf = [](const DraftRun& run) {
            const RunSpec& spec = run.settings.run().spec();
            boost::json::object metrics = run.metrics.as_object();
            if (!metrics.contains("status") && !serves(spec) && !spec.weights.modelled)
                metrics.emplace(infoOf(mainScoreOf(spec)).key, 0);
            return reportsOfDraft(metrics);
        };
        std::vector<PageMeasure> measures;
        for (const Metric metric : metrics) {
            const auto measure = measureOf(metric, reportsOf(runs_.front()));
            const auto hasIt = [&](const DraftRun& run) {
                return figureOf(measure->expression, reportsOf(run)).ok();
            };
            if (measure && std::ranges::all_of(runs_, hasIt)) measures.push_back(*measure);
        }
        return measures;
    }

    std::vector<PageMeasure> measuresFor(const LessonView& view) const {
        if (view.kind == "curves") {
            const auto metric = metricWithKey(view.option("y", "test_accuracy"));
            return metric ? available({*metric}) : std::vector<PageMeasure>();
        }
        if (view.kind == "derivation") return available({Metric::StepSeconds});
        if (view.kind == "memory") return available({Metric::PeakMemory});
        std::vector<PageMeasure> measures = available(subject_.question.measure);
        const Metric usual = isAboutLearning() ? mainScoreOf(first_) : Metric::StepSeconds;
        for (const Metric metric : {serves(first_) ? Metric::LatencyP95 : usual, Metric::StepSeconds})
            if (measures.empty()) measures = available({metric});
        return measures;
    }

    /// A prediction has no time to an accuracy, but it has the step time that explains it.
    std::vector<PageMeasure> predictable(std::vector<PageMeasure> measures) const {
        const auto preview = runs_.front().settings.preview();
        if (!preview) return {};
        const RunReports predicted = reportsOfDraft(preview->metrics);
        const auto needsRun = [&](const PageMeasure& one) { return !measureOf(one.metric, predicted); };
        if (std::ranges::none_of(measures, needsRun)) return measures;
        const bool isAboutTime = std::ranges::all_of(measures, [&](const PageMeasure& one) {
            return !needsRun(one) || one.quantity == Quantity::Time;
        });
        measures = isAboutTime ? available({Metric::StepSeconds}) : std::vector<PageMeasure>();
        std::erase_if(measures, needsRun);
        return measures;
    }

    void addControls(PagePicture& picture, const LessonView& view, std::vector<PageMeasure>& measures) const {
        if (subject_.question.controls.empty()) return;
        const bool areRepeatable =
            std::ranges::all_of(runs_, [](const DraftRun& one) { return one.run.repeats; });
        const std::vector<PageMeasure> predicted = viewKindNamed(view.kind)->previews && areRepeatable
                                                       ? predictable(measures)
                                                       : std::vector<PageMeasure>();
        std::map<std::string, std::vector<std::string>> labelsByReason;
        std::string recorded;
        for (const ExampleControl& control : subject_.question.controls) {
            Result<std::string> block = Problem{{}, "only a run would show the effect"};
            if (recorded.empty())
                block = controlBlockFor(control, subject_.question, view, predicted, runs_, presets_);
            const bool isFirst = &control == &subject_.question.controls.front();
            if (!block && isFirst && runs_.size() == 1 && !subject_.alternatives.empty()) {
                recorded = recordedControlFor(subject_, view, runs_.front(), presets_, picture.copies);
                if (!recorded.empty()) block = recorded;
            }
            if (block)
                picture.controls.push_back(*block);
            else
                labelsByReason[block.error()].push_back("“" + labelOfControl(control, first_) + "”");
        }
        for (const auto& [reason, labels] : labelsByReason)
            picture.leftOut.push_back(
                (labels.size() == 1 ? "It leaves out the control " : "It leaves out the controls ") +
                joinedWithAnd(labels) + ", because " + reason + '.');
        if (!picture.controls.empty() && recorded.empty()) measures = predicted;
    }

    static void addResult(LessonView& view, const std::vector<PageMeasure>& measures) {
        for (const PageMeasure& measure : measures) {
            if (view.kind != "bars") {
                view.headline += (view.headline.empty() ? "" : " · ") + measure.quoted();
                continue;
            }
            view.options.push_back({.key = "value", .argument = measure.label, .value = measure.expression});
            view.options.push_back({.key = "quantity",
                                    .argument = measure.label,
                                    .value = std::string(nameOf(measure.quantity))});
        }
        if (view.kind == "bars") view.options.push_back({.key = "columns", .value = "yes"});
        if (view.kind == "curves" && !measures.empty())
            view.headline = view.headline.substr(view.headline.find("{{"));  // the axis names it
    }

    /// Curves over time or bytes end at different places, so each says where.
    void addEndOfAxis(LessonView& view) const {
        const std::string x = view.option("x");
        if (view.headline.empty() || (x != "seconds" && x != "payload_bytes")) return;
        for (const PageMeasure& end : available({x == "seconds" ? Metric::Seconds : Metric::Traffic}))
            view.headline += " after " + end.quoted().substr(end.quoted().find("{{"));
    }

    static std::string blockOf(const LessonView& view) {
        std::string lines = "runs: " + listed(view.runs) + '\n';
        if (!view.headline.empty()) lines += "headline: " + view.headline + '\n';
        for (const LessonView::Option& option : view.options)
            lines += option.key + (option.argument.empty() ? "" : " ") + option.argument + ": " +
                     option.value + '\n';
        return fencedBlock("view " + view.kind, lines);
    }

    const PageSubject& subject_;
    const std::span<const DraftRun> runs_;
    const std::string& presets_;
    const RunSpec& first_;
};

}  // namespace

std::vector<ViewChoice> viewChoicesFor(const LessonView& current, std::span<const Experiment> runs) {
    const RunSpec& first = runs.front().run().spec();
    std::vector<ViewChoice> choices{{"Network", "topology"}};
    if (!first.cluster.sites.empty()) choices.push_back({"Map", "map"});
    choices.append_range(std::vector<ViewChoice>{{"Timeline", "timeline"},
                                                 {"Where the time goes", "derivation"},
                                                 {"Memory", "memory"},
                                                 {"Clients' data", "clients"}});
    if (runs.size() > 1) choices.push_back({"Bars", "bars"});
    const std::string score = mainScoreOf(first) == Metric::TestAccuracy ? "test_accuracy" : "test_r2";
    const std::string step = clientsOf(first) ? "round" : "step";
    using Axis = std::pair<std::string, std::string>;
    for (const auto& [name, x] : {Axis(step, step), Axis("time", "seconds"), Axis("epoch", "epoch"),
                                  Axis("bytes", "payload_bytes")}) {
        ViewChoice& curves = choices.emplace_back("Curves by " + name, "curves");
        curves.options = {{.key = "y", .value = score}};
        if (current.kind == "curves") curves.options = current.options;
        std::erase_if(curves.options, [](const LessonView::Option& option) { return option.key == "x"; });
        curves.options.push_back({.key = "x", .value = x});
        curves.isCurrent = current.kind == "curves" && current.option("x", step) == x;
    }
    std::erase_if(choices, [&](const ViewChoice& choice) {
        const ViewKind& kind = *viewKindNamed(choice.picture);
        const LessonView view{.kind = choice.picture, .options = choice.options};
        return runs.size() > kind.maxRuns || std::ranges::any_of(runs, [&](const Experiment& run) {
                   return kind.whyEmpty && !kind.whyEmpty(view, run.run()).empty();
               });
    });
    for (ViewChoice& choice : choices)
        if (choice.picture != "curves") choice.isCurrent = choice.picture == current.kind;
    return choices;
}

Result<PagePicture> pictureFor(const PageSubject& subject, std::span<const DraftRun> runs,
                               const std::string& presets) {
    return PictureDrafter(subject, runs, presets).draft();
}

}  // namespace rondo
