// Which page makes each run of a lesson, and which runs each part of a page refers to.
#include <algorithm>
#include <numeric>

#include "engine/lessons/lesson_blocks.h"

namespace rondo {

namespace {

using TaskKind = LessonTask::Kind;

/// Follows the pages in order. A page's run is the latest one opened. A `do` block that changes a setting, or
/// a second `run` block, continues with a copy of that run, so that every page keeps its own result.
class RunAssigner {
  public:
    RunAssigner(Lesson& lesson, const std::vector<PageSetup>& setups) : lesson_(lesson), setups_(setups) {
        for (std::size_t page = 0; page < setups.size(); ++page) follow(page);
        nameRuns();
    }

    const std::string& runOf(std::size_t page) const { return lesson_.runs[ofPage_[page]].name; }
    /// The next run that is made before other settings are opened, or else the page's own.
    std::string runThatAnswers(std::size_t page) const {
        for (std::size_t at = page; at < setups_.size() && (at == page || setups_[at].opens.empty()); ++at)
            if (lesson_.runs[ofPage_[at]].page == static_cast<int>(at)) return runOf(at);
        return runOf(page);
    }

  private:
    void follow(std::size_t page) {
        const std::vector<std::size_t>& opens = setups_[page].opens;
        const bool beginsWithRecording = !lesson_.runs.empty() && !lesson_.runs.front().recording.empty();
        if (page == 0 && opens.empty()) open(beginsWithRecording ? 0 : add(introductoryRun()));
        for (const std::size_t run : opens) open(run);
        const auto& task = lesson_.pages[page].task;
        if (task && task->kind == TaskKind::Setting) {
            continueWithCopy();
            change(*task);
        } else if (task && task->kind != TaskKind::Explain) {
            if (lesson_.runs[current_].page != kNone) continueWithCopy();
            for (const std::size_t run : opens) make(run, page);
            make(current_, page);
        }
        for (const std::size_t run : opens)
            if (!lesson_.runs[run].recording.empty()) make(run, page);
        ofPage_.push_back(current_);
    }
    /// For the pages before the first `open` block.
    LessonRun introductoryRun() const {
        LessonRun run = lesson_.runs.empty() ? LessonRun{.preset = "welcome"} : lesson_.runs.front();
        run.line = lesson_.pages.front().line;
        run.name.clear();
        return run;
    }
    void change(const LessonTask& task) {
        LessonRun& run = lesson_.runs[current_];
        // An earlier value is dropped, so that the list stays short. An earlier kind has other effects too.
        if (!task.path.ends_with("kind"))
            std::erase_if(run.changes,
                          [&](const std::string& one) { return one.starts_with(task.path + "="); });
        run.changes.push_back(task.path + "=" + task.value);
        run.line = task.line;
    }
    std::size_t add(LessonRun run) {
        lesson_.runs.push_back(std::move(run));
        return lesson_.runs.size() - 1;
    }
    void open(std::size_t run) {
        if (lastMade_) before_ = lastMade_;
        select(run);
    }
    void select(std::size_t run) {
        current_ = run;
        if (before_) previous_.emplace_back(run, *before_);
    }
    void make(std::size_t run, std::size_t page) {
        lesson_.runs[run].page = static_cast<int>(page);
        lastMade_ = run;
    }
    void continueWithCopy() {
        LessonRun copy = lesson_.runs[current_];
        copy.name.clear();
        copy.recording.clear();
        copy.page = kNone;
        select(add(std::move(copy)));
    }
    /// Results are stored under these names. A run without a name is called "page-3".
    void nameRuns() {
        for (std::size_t i = 0; i < lesson_.runs.size(); ++i)
            if (LessonRun& run = lesson_.runs[i]; run.name.empty())
                run.name = run.page == kNone ? "settings-" + std::to_string(i + 1)
                                             : "page-" + std::to_string(run.page + 1);
        for (const auto& [run, before] : previous_) lesson_.runs[run].previous = lesson_.runs[before].name;
    }

    Lesson& lesson_;
    const std::vector<PageSetup>& setups_;
    std::size_t current_ = 0;
    std::optional<std::size_t> lastMade_, before_;  ///< before_: the last run made with earlier settings
    std::vector<std::size_t> ofPage_;
    std::vector<std::pair<std::size_t, std::size_t>> previous_;
};

void checkRunNames(const Lesson& lesson, LineProblems& problems) {
    constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz0123456789_";
    for (const LessonRun& run : lesson.runs) {
        if (run.name.empty()) continue;
        if (run.name.find_first_not_of(kLetters) != std::string::npos || run.name.size() > 40 ||
            run.name == "previous")
            problems.add(run.line, "\"" + run.name +
                                       "\" cannot name a run; use up to 40 lower-case letters, digits and "
                                       "underscores, other than \"previous\"");
        else if (lesson.run(run.name) != &run)
            problems.add(run.line, "another run is already named \"" + run.name + "\"");
    }
}

/// The Lab's panel with this name, or the topology of a run whose setting has this name.
LessonView panelView(int line, const std::string& show) {
    const bool isPanel = std::ranges::find(kPanelNames, show) != std::end(kPanelNames);
    LessonView view{
        .line = line, .kind = "panel", .options = {{line, "name", {}, isPanel ? show : "topology"}}};
    if (!isPanel) view.options.push_back({line, "setting", {}, show});
    return view;
}

void fillInRuns(LessonPage& page) {
    if (!page.view) return;
    if (page.view->runs.empty()) page.view->runs = {page.run};
    for (LessonNote& note : page.view->notes)
        if (note.run.empty()) note.run = page.view->runs.back();
    for (LessonControl& control : page.controls)
        if (control.runs.empty()) control.runs = {page.view->runs.back()};
}

/// A choice with a recording is a run of the lesson, so that a lecture can prepare it. No page waits for it.
void addRecordedChoices(Lesson& lesson, LessonPage& page, LineProblems& problems) {
    for (LessonControl& control : page.controls)
        for (LessonControl::Stop& stop : control.stops) {
            const LessonRun* const changed =
                control.runs.empty() ? nullptr : lesson.run(control.runs.front());
            if (stop.recording.empty() || !changed) continue;
            if (page.controls.size() > 1 || changed->recording.empty())
                return problems.add(
                    control.line,
                    "a control with recordings must be the only one of its page, and change a "
                    "run that has a recording too");
            LessonRun run = *changed;
            run.line = control.line;
            run.name = stop.run = "choice " + std::to_string(lesson.runs.size());
            run.label = stop.label;
            run.changes.append_range(stop.changes);
            run.page = kNone;
            run.recording = stop.recording;
            lesson.runs.push_back(std::move(run));
        }
}

/// A lecture's question that no run follows is about the page that shows its outcome.
void assignRevealingPage(Lesson& lesson, int index) {
    LessonQuestion& question = *lesson.pages[static_cast<std::size_t>(index)].question;
    const int revealing = lesson.pageOfOutcome(question.name);
    if (revealing <= index || std::ranges::contains(lesson.runs, index, &LessonRun::page)) return;
    const LessonRun& run = *lesson.run(lesson.pages[static_cast<std::size_t>(revealing)].run);
    if (run.recording.empty() && question.awaitsRun) return;
    if (!run.recording.empty()) question.run = run.name;
    question.awaitsRun = false;
    question.revealedOn = revealing;
}

/// A page that cannot quote numbers depends only on the run that it shows, and a missing recording blocks
/// only the pages that use it.
void assignNeeds(Lesson& lesson, int index) {
    LessonPage& page = lesson.pages[static_cast<std::size_t>(index)];
    const std::vector<std::string> used =
        lesson.isLecture() ? runsUsedBy(lesson, page) : std::vector<std::string>();
    for (const LessonRun& run : lesson.runs) {
        if (run.page == kNone || run.page > index || (lesson.isConverted() && run.name != page.run)) continue;
        if (run.recording.empty() || run.page == index || std::ranges::contains(used, run.name))
            page.needs.push_back(run.name);
    }
}

}  // namespace

void assignRuns(Lesson& lesson, const std::vector<PageSetup>& setups, LineProblems& problems) {
    checkRunNames(lesson, problems);
    const RunAssigner assigner(lesson, setups);
    for (std::size_t i = 0; i < lesson.pages.size(); ++i) {
        LessonPage& page = lesson.pages[i];
        page.run = assigner.runOf(i);
        if (page.question) {
            page.question->run = assigner.runThatAnswers(i);
            page.question->awaitsRun = lesson.run(page.question->run)->page >= static_cast<int>(i);
        }
        if (!page.view && !page.code && !setups[i].show.empty())
            page.view = panelView(page.line, setups[i].show);
        fillInRuns(page);
    }
    for (int i = 0; i < std::ssize(lesson.pages); ++i) {
        if (lesson.isLecture() && lesson.pages[static_cast<std::size_t>(i)].question)
            assignRevealingPage(lesson, i);
        assignNeeds(lesson, i);
    }
    for (LessonPage& page : lesson.pages) addRecordedChoices(lesson, page, problems);
}

}  // namespace rondo
