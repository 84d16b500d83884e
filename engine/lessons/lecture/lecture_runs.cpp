// The edits of a lecture that bring runs from the Lab.
#include <algorithm>
#include <climits>
#include <ranges>
#include <set>

#include "engine/base/plain_number.h"
#include "engine/lessons/lecture/lecture.h"
#include "engine/lessons/lecture/run_files.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/view_kinds.h"
#include "engine/results/run_names.h"

namespace rondo {

namespace {

/// Takes each run's settings from its recording, and labels it. `beside` are other runs on the same page,
/// whose labels are returned.
Result<std::vector<std::string>> describeRuns(PageSubject& subject, std::span<const DraftRun> beside) {
    std::vector<RunSpec> specs;
    for (const DraftRun& run : beside) specs.push_back(run.settings.run().spec());
    for (PageSubject::Run& run : subject.runs) {
        if (run.recording.empty() && run.spec.runOn != RunOn::Virtual)
            return Problem{{}, "Run these settings first. A lecture can make only simulated runs by itself."};
        if (run.recording.empty()) {
            specs.push_back(run.spec);
            continue;
        }
        const auto recorded = readPageRecording(run.recording);
        if (!recorded) return recorded.problems();
        run.spec = recorded->spec;
        specs.push_back(recorded->specAsRun);
    }
    for (RunSpec& spec : specs) spec.name.clear();
    std::vector<std::string> labels = labelsFor(specs, subject.question);
    for (std::size_t i = 0; i < subject.runs.size(); ++i)
        if (subject.runs[i].label.empty()) subject.runs[i].label = labels[beside.size() + i];
    labels.resize(beside.size());
    return labels;
}

/// `names` are those of the first runs. The others get new ones.
Result<std::vector<DraftRun>> addRuns(const PageSubject& subject, std::vector<std::string> names,
                                      const Lesson& lesson, NewRunFiles& files) {
    auto taken = lesson.runs | std::views::transform(&LessonRun::name) | std::ranges::to<std::vector>();
    std::vector<DraftRun> added;
    for (const PageSubject::Run& run : subject.runs) {
        if (names.size() == added.size()) taken.push_back(names.emplace_back(runNameFor(run.label, taken)));
        auto draft = files.add(run, names[added.size()]);
        if (!draft) return draft.problems();
        added.push_back(*std::move(draft));
    }
    return added;
}

std::vector<Experiment> settingsOfDrafts(std::span<const DraftRun> runs) {
    return runs | std::views::transform(&DraftRun::settings) | std::ranges::to<std::vector>();
}

void setPicture(PageSource& page, const PagePicture& picture) {
    page.setBlock("view", {}, picture.view);
    page.removeBlocks("control");
    for (const std::string& control : picture.controls) page.addBlock(control);
}

bool hasWordsFromFile(const LessonView& view) {
    return !view.notes.empty() || !view.title.empty() || !view.caption.empty();
}

}  // namespace

Result<std::vector<std::string>> Lecture::addPage(PageSubject subject) {
    if (const auto described = describeRuns(subject, {}); !described) return described;
    NewRunFiles files(file_, presets_);
    const auto runs = addRuns(subject, {}, lesson_, files);
    if (!runs) return runs.problems();
    const auto picture = pictureFor(subject, *runs, presets_);
    if (!picture) return picture.problems();
    if (Problems problems = files.copy(picture->copies); !problems.empty()) return problems;

    // Further pages of a demo name their alternative instead of repeating its question.
    const std::string question = lineSource(subject.question.text);
    const bool asks =
        !question.empty() && !std::ranges::contains(lesson_.pages, question, &LessonPage::title);
    PageSource page(asks ? question : lineSource(firstTitleOf(settingsOfDrafts(*runs))));
    page.setText(
        textSource(asks && !subject.hint.empty() ? subject.hint : firstTextOf(settingsOfDrafts(*runs))));
    for (const DraftRun& one : *runs)
        page.addBlock(fencedBlock("open " + one.run.name, files.linesOf(one.run)));
    setPicture(page, *picture);
    page.endWithEmptyLine();
    Edit edit = beginEdit();
    edit.source.useNewestFormat();
    edit.source.pages.push_back(std::move(page));
    edit.changed = static_cast<int>(lesson_.pages.size());
    if (Problems problems = commit(edit); !problems.empty()) return problems;
    files.keep();
    return picture->leftOut;
}

Problems Lecture::addDemo(DemoSubject demo) {
    if (!demo.all.runs.empty())
        if (const auto described = describeRuns(demo.all, {}); !described) return described.problems();
    // The control's own words are shorter than a list of all the settings that differ.
    std::vector<std::string> labels;
    labels.reserve(demo.all.runs.size());
    for (const PageSubject::Run& run : demo.all.runs)
        labels.push_back(labelsFor({&run.spec, 1}, demo.all.question).front());
    if (std::set(std::from_range, labels).size() == labels.size())
        for (auto [run, label] : std::views::zip(demo.all.runs, labels)) run.label = label;
    NewRunFiles files(file_, presets_);
    const auto runs = addRuns(demo.all, {}, lesson_, files);
    if (!runs) return runs.problems();
    const auto pages = pagesOfDemo(demo, *runs, lesson_, files, presets_);
    if (!pages) return pages.problems();
    Edit edit = beginEdit();
    edit.source.useNewestFormat();
    edit.source.pages.append_range(*pages);
    edit.changed = static_cast<int>(edit.source.pages.size()) - 1;
    if (Problems problems = commit(edit); !problems.empty()) return problems;
    files.keep();
    return {};
}

Result<std::vector<std::string>> Lecture::updatePage(int index, PageSubject subject) {
    const LessonPage old = pageAt(index);
    std::vector<DraftRun> before;
    for (const LessonRun& run : lesson_.runs)
        if (run.page == index && !run.recording.empty()) before.push_back(draftRunOf(run, presets_));
    if (before.empty()) return Problem{{}, "This page keeps no run of its own. Add a new page instead."};
    const auto names = before | std::views::transform([](const DraftRun& one) { return one.run.name; }) |
                       std::ranges::to<std::vector>();
    // Only a result shows whether a question about it can still be answered.
    const bool isUnrun = std::ranges::any_of(subject.runs, &std::string::empty, &PageSubject::Run::recording);
    for (int page = 0; page < index && isUnrun; ++page)
        if (const auto& question = pageAt(page).question;
            question && !question->hasOptions() && question->revealedOn == index)
            return Problem{{},
                           "Run these settings first, because their result answers the question " +
                               nameOfPage(lesson_, page) + '.'};
    const bool replacesLast = subject.runs.size() == 1 && before.size() > 1;
    std::vector<DraftRun> runs(before.begin(), replacesLast ? before.end() - 1 : before.begin());
    auto labels = describeRuns(subject, runs);
    if (!labels) return labels;
    for (std::size_t i = 0; i < runs.size(); ++i) {
        runs[i].run.label = lineSource((*labels)[i]);
        runs[i].settings = *experimentOf(runs[i].run, presets_);
    }
    NewRunFiles files(file_, presets_);
    const auto added = addRuns(subject, {names.begin() + std::ssize(runs), names.end()}, lesson_, files);
    if (!added) return added.problems();
    std::ranges::copy(*added, std::back_inserter(runs));

    Edit edit = beginEdit();
    edit.changed = index;
    PageSource& page = edit.source.pages[static_cast<std::size_t>(index)];
    for (const std::string& name : names | std::views::drop(runs.size())) page.removeBlocks("open", name);
    for (const DraftRun& one : runs)
        page.setBlock("open", one.run.name, fencedBlock("open " + one.run.name, files.linesOf(one.run)));
    // Words that the lecturer has not changed follow the new settings.
    if (lineAsTyped(old.title) == firstTitleOf(settingsOfDrafts(before)))
        page.setTitle(lineSource(firstTitleOf(settingsOfDrafts(runs))));
    if (textAsTyped(old.text) == firstTextOf(settingsOfDrafts(before)))
        page.setText(textSource(firstTextOf(settingsOfDrafts(runs))));
    page.setLines("view", {}, {"at:"}, {});

    const bool isHandWritten = old.view && (hasWordsFromFile(*old.view) || old.view->runs != names);
    const auto picture = pictureFor(subject, runs, presets_);
    const bool isSameView = old.view && picture && picture->kind == old.view->kind &&
                            picture->x == old.view->option("x") && picture->y == old.view->option("y");
    const bool keepsView = isHandWritten || (old.view && runs.size() == before.size() &&
                                             (replacesLast || !picture || isSameView));
    if (!keepsView && !picture) return picture.problems();
    if (!keepsView) page.setBlock("view", {}, picture->view);
    if (keepsView && subject.moment &&
        std::ranges::contains(viewKindNamed(old.view->kind)->keys, "at", &ViewKey::name))
        page.setLines("view", {}, {}, "at: " + plainNumber(*subject.moment) + '\n');

    // The page keeps as much as still fits its new runs.
    std::vector<std::string> leftOut;
    const bool bringsControls = picture && !isHandWritten && !replacesLast && !picture->controls.empty();
    if (bringsControls) {
        if (Problems problems = files.copy(picture->copies); !problems.empty()) return problems;
        setPicture(page, *picture);
    }
    if (bringsControls || !keepsView) leftOut = picture->leftOut;
    const auto isOfControl = [&](const LessonRun& run) {
        const int end = index + 1 < std::ssize(lesson_.pages) ? pageAt(index + 1).line : INT_MAX;
        return run.page == kNone && !run.recording.empty() && old.line < run.line && run.line < end;
    };
    if (!bringsControls && std::ranges::any_of(lesson_.runs, isOfControl)) {
        page.removeBlocks("control");
        leftOut.emplace_back(
            "The page's control was left out, because its recordings are of the old settings.");
    }
    Problems problems = commit(edit);
    if (!problems.empty() && !isHandWritten && old.controls.size() + old.withheldControls.size() > 0) {
        page.removeBlocks("control");
        leftOut.emplace_back("The page's controls were left out, because they do not fit its new run.");
        problems = commit(edit);
    }
    if (!problems.empty() && !isHandWritten && picture) {
        setPicture(page, *picture);
        problems = commit(edit);
    }
    if (!problems.empty()) return problems;
    files.keep();
    return leftOut;
}

std::vector<ViewChoice> Lecture::viewsFor(int page) const {
    const std::optional<LessonView>& view = pageAt(page).view;
    if (!view || hasWordsFromFile(*view)) return {};
    std::vector<Experiment> runs;
    for (const std::string& name : view->runs) {
        if (lesson_.run(name)->isCluster) return {};
        runs.push_back(*experimentOf(*lesson_.run(name), presets_));
    }
    return viewChoicesFor(*view, runs);
}

Result<std::vector<std::string>> Lecture::setView(int index, const ViewChoice& view) {
    const LessonPage& old = pageAt(index);
    std::vector<DraftRun> runs;
    for (const std::string& name : old.view.value().runs)
        runs.push_back(draftRunOf(*lesson_.run(name), presets_));
    const PageSubject subject{
        .runs = {}, .picture = view.picture, .moment = momentOf(*old.view), .options = view.options};
    const auto picture = pictureFor(subject, runs, presets_);
    if (!picture) return picture.problems();
    const bool hasControls = old.controls.size() + old.withheldControls.size() > 0;
    Edit edit = beginEdit();
    edit.changed = index;
    PageSource& page = edit.source.pages[static_cast<std::size_t>(index)];
    page.setBlock("view", {}, picture->view);
    std::vector<std::string> leftOut = picture->leftOut;
    Problems problems = commit(edit);
    if (!problems.empty() && hasControls) {
        page.removeBlocks("control");
        leftOut.emplace_back("The page's controls were left out, because this view cannot follow them.");
        problems = commit(edit);
    }
    if (!problems.empty()) return problems;
    return leftOut;
}

}  // namespace rondo
