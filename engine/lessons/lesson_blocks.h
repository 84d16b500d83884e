#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/lessons/lesson.h"

namespace rondo {

// The parts of parseLesson().

/// Text that was copied from a web page has no-break spaces, also after "##" and "ask:".
std::string withPlainBlanks(std::string_view text);

/// The mistakes in a lesson file.
class LineProblems {
  public:
    void add(int line, std::string what) { all_.emplace_back(line, std::move(what)); }
    bool empty() const { return all_.empty(); }
    /// In the order of their lines, without repeats.
    Problems in(const std::string& file) const;

  private:
    std::vector<std::pair<int, std::string>> all_;
};

/// A fenced block, such as "```predict speed". Most blocks have lines of the form "key argument: value".
struct LessonBlock {
    struct Line {
        int number = 0;
        std::string whole;  ///< without the spaces around it
        std::string key, argument, value;
    };
    int line = 0;
    std::string kind, name;
    std::vector<Line> lines;  ///< without the empty ones
    std::string text;         ///< all lines as they are written
};

void refuseKey(const LessonBlock::Line& line, std::string_view expected, LineProblems& problems);

LessonQuestion questionIn(const LessonBlock& block, LineProblems& problems);
LessonTask taskIn(const LessonBlock& block, LineProblems& problems);
/// `earlier` has the runs that "from:" may name.
LessonRun runIn(const LessonBlock& block, const std::vector<LessonRun>& earlier, LineProblems& problems);
/// The view's runs and those of its notes are empty where the block leaves them out.
LessonView viewIn(const LessonBlock& block, LineProblems& problems);
LessonControl controlIn(const LessonBlock& block, LineProblems& problems);

/// What a page declares besides its LessonPage.
struct PageSetup {
    std::vector<std::size_t> opens;  ///< indices in Lesson::runs
    std::string show;                ///< a panel or a setting
};
/// Decides which page makes each run, and which runs each page, question, view and control refers to.
void assignRuns(Lesson& lesson, const std::vector<PageSetup>& setups, LineProblems& problems);
/// Checks the names of runs and questions, the syntax of expressions, and that no page quotes a result early.
void checkReferences(const Lesson& lesson, LineProblems& problems);

}  // namespace rondo
