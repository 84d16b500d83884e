#include "engine/lessons/lecture/lecture.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <filesystem>
#include <random>
#include <ranges>

#include "engine/base/atomic_file.h"
#include "engine/base/format_text.h"
#include "engine/base/text_file.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/lesson_check.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/page_recording.h"
#include "engine/lessons/quoted_text.h"

namespace rondo {

namespace {

/// The lecturer sees no line numbers.
Problems asRefusal(const Problems& problems) {
    if (problems.empty()) return {};
    return {{{}, "The lecture would no longer pass its check: " + problems.front().what + '.'}};
}

/// What a page's pictures and numbers come from. A page without runs of its own takes them from earlier
/// pages.
std::vector<std::string> sourcesOfPage(const Lesson& lesson, LessonPage page) {
    page.outcomes.clear();
    if (page.question) page.outcomes.push_back(page.question->name);
    std::vector<std::string> sources;
    for (const std::string& name : runsUsedBy(lesson, page))
        if (const LessonRun* run = lesson.run(name)) {
            sources.push_back(run->preset + run->recording);
            std::ranges::copy(run->changes, std::back_inserter(sources));
        }
    return sources;
}

/// checkResults() for the pages that use one of `runs`, as far as their recordings are there.
Problems checkRecordedResults(Lesson lesson, const std::vector<std::string>& runs,
                              const std::string& presets) {
    RunReports reports;
    const auto isRecorded = [&](const std::string& name) {
        const LessonRun& run = *lesson.run(name);
        if (reports.byName.contains(name)) return true;
        const auto recorded = readPageRecording(run.recording);
        if (recorded) reports.set(name, experimentOf(run, presets)->metrics(recorded->report));
        return recorded.ok();
    };
    std::vector<LessonPage> checked;
    for (const LessonPage& page : lesson.pages) {
        LessonPage withOutcome = page;
        if (page.question) withOutcome.outcomes.push_back(page.question->name);
        const std::vector<std::string> used = runsUsedBy(lesson, withOutcome);
        if (std::ranges::find_first_of(used, runs) != used.end() && std::ranges::all_of(used, isRecorded))
            checked.push_back(page);
    }
    lesson.pages = std::move(checked);
    return checkResults(lesson, {}, reports);
}

}  // namespace

Result<Lecture> Lecture::open(const std::string& file, const std::string& presets) {
    auto bytes = readBytes(file, kMaxLessonBytes, "a lesson");
    if (!bytes) return bytes.problems();
    Lecture lecture(file, presets);
    lecture.text_ = textFrom(*bytes);
    lecture.bytes_ = *std::move(bytes);
    auto lesson = readLessonText(lecture.text_, file, presets);
    if (!lesson) return lesson.problems();
    if (lesson->isConverted())
        return Problem{file, "the window edits only lessons with a Format: line of 2 or more"};
    lecture.lesson_ = *std::move(lesson);
    return lecture;
}

Lecture Lecture::create(const std::string& file, const std::string& title, const std::string& presets) {
    Lecture lecture(file, presets);
    const std::string line = lineAsTyped(lineSource(title));
    std::random_device random;
    lecture.text_ = formatText("# {}\nFormat: {}\nId: {:08x}{:08x}\n\n", line.empty() ? "Lecture" : line,
                               kLessonFormat, random(), random());
    return lecture;
}

bool Lecture::isOutdated() const {
    std::error_code unknown;
    if (!bytes_) return std::filesystem::exists(file_, unknown);
    const auto now = readBytes(file_, kMaxLessonBytes, "a lesson");
    return !now || *now != *bytes_;
}

std::string Lecture::nameOfPage(const Lesson& lesson, int page) {
    const LessonPage& named = lesson.pages.at(static_cast<std::size_t>(page));
    const std::string title = withoutQuotes(named.question ? named.question->ask : named.title);
    return title.empty() ? std::to_string(page + 1) : "“" + title + "”";
}

Problems Lecture::save(const std::string& text) {
    if (isOutdated()) return {{{}, "Another program has changed or removed " + file_ + '.'}};
    std::string bytes = text;
    if (bytes_ && bytes_->contains("\r\n")) boost::replace_all(bytes, "\n", "\r\n");
    if (constexpr std::string_view kMark = "\xEF\xBB\xBF"; bytes_ && bytes_->starts_with(kMark))
        bytes.insert(0, kMark);
    if (bytes.size() > kMaxLessonBytes) return {{{}, "A lecture's file can have at most 1 MB of text."}};
    std::error_code reportedBelow;
    if (!bytes_)
        std::filesystem::create_directories(std::filesystem::path(file_).parent_path(), reportedBelow);
    AtomicFile file(file_);
    file.write(std::as_bytes(std::span(bytes)));
    if (Problems problems = file.finish(); !problems.empty()) return problems;
    text_ = text;
    bytes_ = std::move(bytes);
    unsaved_.clear();
    return {};
}

Problems Lecture::saveAs(const std::string& file) {
    namespace fs = std::filesystem;
    Lecture copy(file, presets_);
    if (copy.isOutdated()) return {{file, "this file exists already; choose another name"}};
    std::vector<fs::path> used;
    for (const LessonRun& run : lesson_.runs) used.insert(used.end(), {run.preset, run.recording});
    for (const LessonPage& page : lesson_.pages)
        for (const LessonPicture& picture : page.pictures)
            if (const auto found = findPicture(lesson_.folder, picture)) used.emplace_back(*found);
    const fs::path folder = fs::absolute(file).parent_path();
    for (const fs::path& source : used) {
        std::error_code error;
        if (!source.is_absolute() || !fs::is_regular_file(source, error)) continue;
        const fs::path target = folder / fs::relative(source, lesson_.folder, error);
        fs::create_directories(target.parent_path(), error);
        fs::copy_file(source, target, fs::copy_options::skip_existing, error);
        if (error && !fs::exists(target))
            return {{target.string(), "it cannot be written: " + error.message()}};
    }
    Problems problems = copy.restore(text_);
    if (problems.empty()) *this = std::move(copy);
    return problems;
}

Problems Lecture::restore(const std::string& text) {
    auto next = readLessonText(text, file_, presets_);
    if (!next) return asRefusal(next.problems());
    Problems problems = save(text);
    if (problems.empty()) lesson_ = *std::move(next);
    return problems;
}

Lecture::Edit Lecture::beginEdit() const {
    return {LessonSource::of(text_),
            std::views::iota(0, static_cast<int>(lesson_.pages.size())) | std::ranges::to<std::vector>()};
}

Problems Lecture::whyBroken(const Lesson& next, const Edit& edit) const {
    if (edit.changed == kNone) {
        for (int page = 0; page < std::ssize(next.pages); ++page)
            if (const int origin = edit.origins[static_cast<std::size_t>(page)];
                sourcesOfPage(next, next.pages[static_cast<std::size_t>(page)]) !=
                sourcesOfPage(lesson_, pageAt(origin)))
                return {{{},
                         "The page " + nameOfPage(lesson_, origin) +
                             " takes its run from an earlier page, and would then get another one."}};
        return {};
    }
    LessonPage changed = next.pages[static_cast<std::size_t>(edit.changed)];
    if (const Problems problems = checkPicture(next, changed, file_, presets_); !problems.empty())
        return asRefusal(problems);
    if (changed.question) changed.outcomes.push_back(changed.question->name);
    return asRefusal(checkRecordedResults(next, runsUsedBy(next, changed), presets_));
}

Problems Lecture::commit(const Edit& edit) {
    const std::string text = edit.source.text();
    auto next = readLessonText(text, file_, presets_);
    if (!next) return asRefusal(next.problems());
    Problems problems = whyBroken(*next, edit);
    if (problems.empty()) problems = save(text);
    if (problems.empty()) lesson_ = *std::move(next);
    return problems;
}

/// Words change no settings, and cannot add a term or a quote.
Problems Lecture::commitWords(const Edit& edit) {
    const std::string text = edit.source.text();
    const auto next = parseLesson(text, file_);
    if (!next) return asRefusal(next.problems());
    if (text.size() > kMaxLessonBytes) return save(text);
    unsaved_ = save(text);
    text_ = text;
    const LessonPage& typed = next->pages.at(static_cast<std::size_t>(edit.changed));
    LessonPage& page = lesson_.pages[static_cast<std::size_t>(edit.changed)];
    page.title = typed.title;
    page.text = typed.text;
    page.textLines = typed.textLines;
    return {};
}

Problems Lecture::setTitle(int page, const std::string& typed) {
    Edit edit = beginEdit();
    edit.source.pages.at(static_cast<std::size_t>(page)).setTitle(lineSource(typed, pageAt(page).title));
    edit.changed = page;
    return commitWords(edit);
}

Problems Lecture::setText(int page, const std::string& typed) {
    Edit edit = beginEdit();
    edit.source.pages.at(static_cast<std::size_t>(page)).setText(textSource(typed, pageAt(page).text));
    edit.changed = page;
    return commitWords(edit);
}

Problems Lecture::addTextPage(int index, const std::string& typedTitle) {
    PageSource page(lineSource(typedTitle));
    page.endWithEmptyLine();
    Edit edit = beginEdit();
    edit.source.useNewestFormat();
    edit.source.pages.insert(edit.source.pages.begin() + index, std::move(page));
    edit.changed = index;
    return commit(edit);
}

Problems Lecture::movePage(int from, int to) {
    Edit edit = beginEdit();
    const auto move = [&](auto& list) {
        auto moved = std::move(list.at(static_cast<std::size_t>(from)));
        list.erase(list.begin() + from);
        list.insert(list.begin() + std::clamp<std::ptrdiff_t>(to, 0, std::ssize(list)), std::move(moved));
    };
    move(edit.source.pages);
    move(edit.origins);
    const auto comesAfter = [&](int page, int other) {
        return std::ranges::find(edit.origins, page) > std::ranges::find(edit.origins, other);
    };
    for (int page = 0; page < std::ssize(lesson_.pages); ++page) {
        for (const std::string& question : pageAt(page).outcomes)
            if (const int asked = lesson_.pageOfQuestion(question); comesAfter(asked, page))
                return {{{},
                         "The question " + nameOfPage(lesson_, asked) + " must stay before the page " +
                             nameOfPage(lesson_, page) + ", which reveals it."}};
        for (const std::string& name : pageAt(page).needs)
            if (const LessonRun& run = *lesson_.run(name);
                !run.recording.empty() && comesAfter(run.page, page))
                return {{{},
                         "The page " + nameOfPage(lesson_, page) + " uses the run of the page " +
                             nameOfPage(lesson_, run.page) + ", so it must stay after it."}};
    }
    return commit(edit);
}

Problems Lecture::removePage(int page) {
    if (lesson_.pages.size() == 1) return {{{}, "A lecture needs at least one page."}};
    const LessonPage& removed = pageAt(page);
    Edit edit = beginEdit();
    for (int other = 0; other < std::ssize(lesson_.pages); ++other) {
        if (const auto& question = pageAt(other).question;
            question && lesson_.pageOfOutcome(question->name) == page)
            return {{{},
                     "This page reveals the question " + nameOfPage(lesson_, other) +
                         ". Delete that question first, or choose another page for it."}};
        for (const std::string& name : runsUsedBy(lesson_, pageAt(other)))
            if (other != page && lesson_.run(name)->page == page)
                return {{{}, "The page " + nameOfPage(lesson_, other) + " uses the run of this page."}};
        std::vector<std::string> outcomes = pageAt(other).outcomes;
        if (!removed.question || std::erase(outcomes, removed.question->name) == 0) continue;
        edit.source.pages[static_cast<std::size_t>(other)].setOutcomes(outcomes);
    }
    edit.source.pages.erase(edit.source.pages.begin() + page);
    edit.origins.erase(edit.origins.begin() + page);
    return commit(edit);
}

}  // namespace rondo
