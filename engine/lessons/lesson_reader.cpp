// Splits a lesson file into its head, pages and blocks.
#include <algorithm>
#include <filesystem>

#include "engine/base/text.h"
#include "engine/base/typed_input.h"
#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/trimmed.h"
#include "engine/stored/stored_lessons.h"

namespace rondo {

namespace {

constexpr std::string_view kBlockFence = "```";

LessonBlock::Line blockLine(int number, std::string_view text) {
    const auto colon = text.find(": ");
    const std::string_view head = trimmed(text.substr(0, colon)), key = head.substr(0, head.find(' '));
    return {number, std::string(trimmed(text)), std::string(key),
            std::string(trimmed(head.substr(key.size()))),
            std::string(colon == std::string_view::npos ? "" : trimmed(text.substr(colon + 2)))};
}

class LessonReader {
  public:
    LessonReader(std::string_view text, LineProblems& problems) : problems_(problems) {
        for (int number = 1; !text.empty(); ++number) {
            const std::string_view line = text.substr(0, text.find('\n'));
            lines_.push_back({number, std::string(line)});
            text.remove_prefix(std::min(line.size() + 1, text.size()));
        }
    }

    Lesson read() {
        while (!isAtPage() && next()) {
            readHead();
            if (lesson_.format > kLessonFormat) return {};
        }
        if (lesson_.isConverted()) convertPages();
        while (next()) {
            if (now_.starts_with("## "))
                beginPage();
            else if (now_.starts_with(kBlockFence))
                readBlock();
            else
                readText();
            if (!withinLimits()) return {};
        }
        requireHead();
        for (LessonPage& one : lesson_.pages) finish(one);
        if (problems_.empty()) assignRuns(lesson_, setups_, problems_);
        if (problems_.empty()) checkReferences(lesson_, problems_);
        return std::move(lesson_);
    }

  private:
    bool next() {
        if (taken_ == lines_.size()) return false;
        now_ = lines_[taken_].text;
        line_ = lines_[taken_++].number;
        return true;
    }
    bool isAtPage() const { return taken_ < lines_.size() && lines_[taken_].text.starts_with("## "); }
    void convertPages() {
        ConvertedPages pages = convertPagesOfFormat1(std::span(lines_).subspan(taken_), kPanelNames);
        for (const int line : pages.newerBlocks)
            problems_.add(line, "this block needs the line Format: 2 below the lesson's title");
        lines_ = std::move(pages.lines);
        taken_ = 0;
    }
    LessonPage& page() { return lesson_.pages.back(); }
    /// Reads the value after a key at the start of this line.
    bool takes(std::string_view key, std::string& value) {
        if (!now_.starts_with(key)) return false;
        value = trimmed(now_.substr(key.size()));
        return true;
    }
    bool withinLimits() {
        if (lesson_.isConverted() ||
            (lesson_.pages.size() <= kMaxLessonPages && lesson_.runs.size() <= kMaxLessonRuns &&
             (lesson_.pages.empty() || page().claims.size() <= kMaxPageClaims)))
            return true;
        problems_.add(line_, "a lesson can have at most " + counted(kMaxLessonPages, "page") + ", " +
                                 counted(kMaxLessonRuns, "run") + " and " + counted(kMaxPageClaims, "claim") +
                                 " on a page");
        return false;
    }

    void beginPage() {
        lesson_.pages.push_back({.line = line_, .title = std::string(trimmed(now_.substr(3)))});
        setups_.emplace_back();
    }
    void readHead() {
        if (takes("# ", lesson_.title) || takes("Subtitle: ", lesson_.subtitle) ||
            takes("Group: ", lesson_.group) || takes("Learn: ", lesson_.learn) || takes("Id: ", lesson_.id))
            return;
        hasMinutes_ = hasMinutes_ || now_.starts_with("Minutes: ");
        if (std::string number; takes("Minutes: ", number))
            lesson_.minutes = wholeNumber(number);
        else if (takes("Format: ", number))
            readFormat(number);
        else if (!trimmed(now_).empty())
            problems_.add(line_, "unexpected text \"" + std::string(trimmed(now_)) +
                                     "\" before the first page; use # Title, Format:, Subtitle:, Group:, "
                                     "Minutes:, Learn:, Id: or ## Page");
    }
    static int wholeNumber(const std::string& text) {
        return static_cast<int>(std::min(1e6, std::max(0.0, typedNumber(text, true).value())));
    }
    void readFormat(const std::string& number) {
        lesson_.format = wholeNumber(number);
        if (lesson_.format < 1 || lesson_.format > kLessonFormat)
            problems_.add(line_, "format \"" + number + "\"; this version of Rondo reads formats 1 to " +
                                     std::to_string(kLessonFormat));
    }
    void requireHead() {
        if (lesson_.title.empty())
            problems_.add(1, "the lesson has no title; add a line such as # Data parallelism");
        const bool needsAll = !lesson_.isLecture();
        if ((needsAll || !lesson_.group.empty()) && !std::ranges::contains(kGroups, lesson_.group))
            problems_.add(1, "unknown group \"" + lesson_.group + "\"; add a Group: line with one of " +
                                 listed(kGroups));
        if (needsAll && lesson_.learn.empty())
            problems_.add(1, "add a Learn: line that says what the lesson teaches");
        const int maxMinutes = needsAll ? 60 : 600;
        if ((needsAll || hasMinutes_) && (lesson_.minutes < 1 || lesson_.minutes > maxMinutes))
            problems_.add(1, "add a Minutes: line with a duration from 1 to " + std::to_string(maxMinutes));
        if (lesson_.pages.empty())
            problems_.add(line_, "the lesson has no pages; add a line such as ## First look");
    }

    void readText() {
        if (takes("Show: ", setups_.back().show)) return;
        page().pictures.append_range(picturesIn(now_, line_));
        if (isPictureLine(now_)) return;
        if (std::string value; takes("Outcome: ", value))
            page().outcomes = typedTexts(value);
        else if (takes("Paper: ", value))
            page().papers.push_back(value);
        else if (!now_.empty() || !page().text.empty())
            page().text += std::string(now_) + '\n', page().textLines.push_back(line_);
    }

    void readBlock() {
        LessonBlock block{.line = line_};
        const std::string head(trimmed(now_.substr(kBlockFence.size())));
        block.kind = head.substr(0, head.find(' '));
        block.name = trimmed(std::string_view(head).substr(block.kind.size()));
        while (next()) {
            if (now_.starts_with(kBlockFence)) return take(block);
            block.text += std::string(now_) + '\n';
            if (!trimmed(now_).empty()) block.lines.push_back(blockLine(line_, now_));
        }
        problems_.add(block.line, "this block is never closed; end it with a ``` line");
    }

    template <class Part>
    void setOnce(std::optional<Part>& slot, Part part, const LessonBlock& block, const std::string& what) {
        if (slot) problems_.add(block.line, "a page can have only one " + what);
        slot = std::move(part);
    }
    void take(const LessonBlock& block) {
        const std::string& kind = block.kind;
        if (kind == "open")
            takeRun(block);
        else if (kind == "predict")
            setOnce(page().question, questionIn(block, problems_), block, "question");
        else if (kind == "run" || kind == "do" || kind == "explain")
            setOnce(page().task, taskIn(block, problems_), block, "task");
        else if (kind == "view")
            setOnce(page().view, viewIn(block, problems_), block, "view");
        else if (kind == "code")
            setOnce(page().code, {block.name, block.text}, block, "code block");
        else if (kind == "control")
            page().controls.push_back(controlIn(block, problems_));
        else if (kind == "takeaways")
            std::ranges::transform(block.lines, std::back_inserter(page().takeaways),
                                   &LessonBlock::Line::whole);
        else if (kind == "claims")
            takeClaims(block);
        else
            problems_.add(block.line, "unknown block \"" + kind +
                                          "\", expected one of claims, code, control, do, explain, open, "
                                          "predict, run, takeaways, view");
    }
    void takeRun(const LessonBlock& block) {
        LessonRun run = runIn(block, lesson_.runs, problems_);
        if (!run.recording.empty() && !lesson_.isLecture())
            problems_.add(block.line, "a recording: line needs the line Format: 3 below the lesson's title");
        setups_.back().opens.push_back(lesson_.runs.size());
        lesson_.runs.push_back(std::move(run));
    }
    void takeClaims(const LessonBlock& block) {
        for (const LessonBlock::Line& line : block.lines) {
            if (auto claim = parseClaim(line.whole))
                page().claims.emplace_back(*std::move(claim)).line = line.number;
            else
                problems_.add(line.number, claim.error());
        }
    }

    void finish(LessonPage& one) {
        while (one.text.ends_with('\n')) one.text.pop_back();
        if (!lesson_.isLecture() && one.text.empty() && one.pictures.empty() && !one.question && !one.task &&
            one.takeaways.empty())
            problems_.add(one.line, "this page is empty; add text, a question or a task");
        if (one.view && one.code) problems_.add(one.line, "a page can show a view or code, but not both");
        if (one.controls.size() > kMaxControls)
            problems_.add(one.controls.back().line,
                          "a page can have at most " + counted(kMaxControls, "control"));
    }

    std::vector<LessonLine> lines_;
    std::size_t taken_ = 0;
    std::string_view now_;
    int line_ = 0;
    bool hasMinutes_ = false;
    LineProblems& problems_;
    Lesson lesson_;
    std::vector<PageSetup> setups_;
};

/// "resources/lessons/03-ring.md" is "ring".
std::string lessonNameOf(const std::string& file) {
    std::string name = std::filesystem::path(file).stem().string();
    const auto letters = name.find_first_not_of("0123456789- ");
    return letters == std::string::npos ? name : name.substr(letters);
}

}  // namespace

std::string withPlainBlanks(std::string_view text) {
    std::string plain;
    while (!text.empty()) {
        const char32_t character = takeCharacter(text);
        appendCharacter(plain, character == 0xA0 ? U' ' : character);
    }
    return plain;
}

Result<Lesson> parseLesson(std::string_view text, const std::string& file) {
    const std::string plain = withPlainBlanks(text);
    LineProblems problems;
    Lesson lesson = LessonReader(plain, problems).read();
    if (!problems.empty()) return problems.in(file);
    lesson.name = lessonNameOf(file);
    return lesson;
}

}  // namespace rondo
