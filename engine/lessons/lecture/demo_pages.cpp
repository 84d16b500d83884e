#include "engine/lessons/lecture/demo_pages.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <ranges>

#include "engine/base/phrases.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/trimmed.h"
#include "engine/lessons/view_kinds.h"
#include "engine/preview/predicted_measures.h"
#include "engine/settings/setting_words.h"
#include "engine/studies/learning_curves.h"

namespace rondo {

namespace {

std::string superlativeFor(const MetricInfo& metric) {
    const bool counts = metric.unit == MetricUnit::Count;
    if (metric.better != MetricInfo::Better::Lower) return counts ? "most" : "highest";
    if (metric.unit == MetricUnit::Seconds) return "shortest";
    if (metric.metric == Metric::Bubble) return "smallest";
    return counts ? "fewest" : "lowest";
}

class DemoPages {
  public:
    DemoPages(const DemoSubject& demo, std::span<const DraftRun> runs, const NewRunFiles& files,
              const std::string& presets)
        : demo_(demo), question_(demo.all.question), runs_(runs), files_(files), presets_(presets) {
        for (const DraftRun& run : runs.first(runs.size() - (demo.isChosenApart ? 1 : 0))) {
            const auto report =
                readReport(boost::json::serialize(readPageRecording(run.run.recording)->report));
            outcomes_.push_back({run.settings.name(), RunOutcome::of(report.value_or(Report()))});
        }
    }

    Result<std::vector<PageSource>> make(const Lesson& lesson) {
        const std::optional<QuestionDraft> vote = voteOn(question_.measure.front(), outcomes_);
        const std::string name = vote ? newNameFor(*vote, lesson) : std::string();
        PageSource& first = pages_.emplace_back(lineSource(question_.text));
        first.setText(textSource(demo_.all.hint));
        if (vote) first.addBlock(questionBlock(name, *vote));
        if (runs_.empty()) {
            pages_.emplace_back("Running the alternatives…")
                .setText("The slides continue when they have finished.");
        } else {
            addSteps();
            addOwnPicture();
        }
        if (outcomes_.size() > 1) addAnswer();
        if (!problems_.empty()) return problems_;
        if (vote) pages_.back().setOutcomes({name});
        for (PageSource& page : pages_) page.endWithEmptyLine();
        return std::move(pages_);
    }

  private:
    const RunSpec& chosenSpec() const { return runs_[demo_.chosen].settings.run().spec(); }

    std::string pictureOfStep() const {
        if (demo_.all.picture == "map" || demo_.all.picture == "timeline") return demo_.all.picture;
        return traitsOf(chosenSpec()).shardsLayers && meshOf(chosenSpec()).pipeline > 1 ? "timeline"
                                                                                        : "topology";
    }

    /// The alternative whose prediction differs most from the chosen one's, or else the last. No result of a
    /// run has any part in that choice.
    std::size_t contrastingRun() const {
        const auto predicted = [this](std::size_t index) {
            return predictedMeasure(runs_[index].settings.run(), question_.measure.front());
        };
        const std::optional<double> own = predicted(demo_.chosen);
        std::size_t other = 0;
        double widest = 0;
        for (std::size_t i = 0; i < outcomes_.size(); ++i) {
            const double gap = own ? std::abs(predicted(i).value_or(*own) - *own) : 0;
            if (i == demo_.chosen || gap < widest) continue;
            widest = gap;
            other = i;
        }
        return other;
    }

    /// A question about learning gets no contrast, because the steps of its alternatives look alike.
    void addSteps() {
        PageSubject subject{
            .runs = {}, .picture = pictureOfStep(), .moment = demo_.all.moment, .question = question_};
        // The first control is what the vote is about.
        subject.question.controls.erase(subject.question.controls.begin());
        addPage({demo_.chosen}, subject);
        if (!demo_.all.hint.empty()) pages_.back().setText(textSource(demo_.all.hint));
        if (outcomes_.size() < 2 || !question_.isAboutSpeed()) return;
        subject.question.controls.clear();
        subject.moment.reset();
        addPage({demo_.chosen, contrastingRun()}, subject);
        pages_.back().setLines("view", {}, {"headline:"}, {});  // it would be the answer
    }

    void addOwnPicture() {
        constexpr std::string_view kShownElsewhere[]{"",         "topology", "map",
                                                     "timeline", "curves",   "schedules"};
        if (std::ranges::contains(kShownElsewhere, demo_.all.picture)) return;
        PageSubject subject{.runs = {}, .picture = demo_.all.picture, .question = question_};
        subject.question.controls.clear();
        addPage({demo_.chosen}, subject);
        pages_.back().setText({});
    }

    void addAnswer() {
        PageSubject subject{.runs = {}, .picture = "bars", .question = question_};
        subject.question.controls.clear();
        // Otherwise the first of two bars is grey, as if it were the earlier state.
        const auto names = runs_.first(outcomes_.size()) |
                           std::views::transform([](const DraftRun& one) { return one.run.name; });
        subject.options = {{.key = "highlight", .value = listed(names)}};
        const auto curve = curveMetricFor(question_.measure, outcomes_);
        if (curve && outcomes_.size() <= viewKindNamed("curves")->maxRuns) {
            const bool isAboutTime = infoOf(question_.measure.front()).unit == MetricUnit::Seconds;
            subject.picture = "curves";
            subject.options = {{.key = "y", .value = infoOf(*curve).column}};
            // An epoch has the same samples in all runs, and a step may not.
            if (isAboutTime || !clientsOf(chosenSpec()))
                subject.options.push_back({.key = "x", .value = isAboutTime ? "seconds" : "epoch"});
        }
        addPage(std::views::iota(std::size_t{0}, outcomes_.size()) | std::ranges::to<std::vector>(), subject);
        pages_.back().setTitle(lineSource(question_.text));  // a conclusion may begin with "Yes"
        pages_.back().setText(textSource(demo_.conclusion + "\n\n" + demo_.why));
    }

    void addPage(const std::vector<std::size_t>& shown, const PageSubject& subject) {
        const auto runs = shown | std::views::transform([this](std::size_t index) { return runs_[index]; }) |
                          std::ranges::to<std::vector>();
        const auto settings =
            runs | std::views::transform(&DraftRun::settings) | std::ranges::to<std::vector>();
        PageSource& page = pages_.emplace_back(lineSource(firstTitleOf(settings)));
        page.setText(textSource(firstTextOf(settings)));
        for (const DraftRun& one : runs) {
            if (std::ranges::contains(opened_, one.run.name)) continue;
            opened_.push_back(one.run.name);
            page.addBlock(fencedBlock("open " + one.run.name, files_.linesOf(one.run)));
        }
        const auto picture = pictureFor(subject, runs, presets_);
        if (!picture) return problems_.append_range(picture.problems());
        page.addBlock(picture->view);
        for (const std::string& control : picture->controls) page.addBlock(control);
    }

    const DemoSubject& demo_;
    const ExampleQuestion& question_;
    const std::span<const DraftRun> runs_;
    const NewRunFiles& files_;
    const std::string& presets_;
    std::vector<NamedOutcome> outcomes_;  ///< of the alternatives
    std::vector<PageSource> pages_;
    std::vector<std::string> opened_;
    Problems problems_;
};

}  // namespace

std::optional<QuestionDraft> voteOn(Metric metric, std::span<const NamedOutcome> runs) {
    const MetricInfo& info = infoOf(metric);
    const double sign = info.better == MetricInfo::Better::Lower ? -1 : 1;
    const auto merit = [&](const NamedOutcome& run) -> std::optional<double> {
        const std::optional<double> value = run.outcome[metric];
        return value && std::isfinite(*value) ? std::optional(sign * *value) : std::nullopt;
    };
    const auto best = std::ranges::max_element(runs, {}, merit);
    if (runs.size() < 2 || runs.size() >= Question::kMostOptions || !merit(*best)) return std::nullopt;
    const auto isWorse = [&](const NamedOutcome& run) {
        return !merit(run) || differsNotably(metric, *run.outcome[metric], *best->outcome[metric]);
    };
    const bool areAlike = std::ranges::none_of(runs, isWorse);
    QuestionDraft vote{.ask = "Which has the " + superlativeFor(info) + ' ' +
                              asCommonNoun(measureTitle(metric, best->outcome.spec)) + '?'};
    for (const NamedOutcome& run : runs) {
        if (&run == &*best) vote.right = static_cast<int>(vote.options.size());
        if (areAlike || &run == &*best || isWorse(run)) vote.options.push_back(run.phrase);
    }
    if (areAlike) vote.right = static_cast<int>(vote.options.size());
    vote.options.emplace_back("About the same");
    return vote;
}

Result<std::vector<PageSource>> pagesOfDemo(const DemoSubject& demo, std::span<const DraftRun> runs,
                                            const Lesson& lesson, const NewRunFiles& files,
                                            const std::string& presets) {
    return DemoPages(demo, runs, files, presets).make(lesson);
}

}  // namespace rondo
