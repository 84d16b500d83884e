#include "engine/base/plain_words.h"
#include "engine/lessons/answers/gradebook.h"
#include "tests/fuzz/targets.h"

namespace fuzz_answers {

using namespace rondo;
using namespace rondo::fuzz;

static const std::vector<AnswerKey>& keys() {
    static const std::vector<AnswerKey> all{{*parseLesson(
        "# T\nFormat: 2\nGroup: peers\nMinutes: 1\nLearn: x\n"
        "## A\n```predict a\nask: Q\nthen: x\nthen: y\n```\n## B\n```predict b\nask: Q\nchoice: x\nright: "
        "y\n```\n"
        "## C\n```predict c\nask: Q\nnumber: 0 to 4\nfigure: 2\n```\n```explain\nask: Why?\n```\n",
        "lesson.md")}};
    return all;
}

/// Any file gets exactly one row, whose cells are single lines.
static void check(Input input) {
    const auto rows = gradebookOf({{"file", parseAllAnswers(seedOf(input)).back()}}, keys());
    const auto table = gradebookCells(rows, keys());
    require(table.size() == 2 && table[1].size() == table[0].size());
    for (const std::string& cell : table[1]) require(arePlainWords(cell));
    misconceptionsIn(rows, keys());
}

static std::vector<std::string> seeds() {
    AnswersFile answers = blankAnswers(keys().front().lesson, false);
    answers.student = "Ada";
    answers.predictions[0].answer = {1, 0};
    answers.predictions[1].answer = {1};
    answers.predictions[2].answer = answers.predictions[2].result = {3.5};
    answers.explanations[0].text = "=So\n";
    return {answersText(answers)};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_answers
