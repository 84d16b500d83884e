#include "engine/lessons/lecture/question_draft.h"

#include "engine/base/plain_number.h"
#include "engine/lessons/lecture/lesson_source.h"
#include "engine/lessons/lecture/typed_text.h"

namespace rondo {

std::string newNameFor(const QuestionDraft& question, const Lesson& lesson) {
    const std::string stem =
        "vote_" + std::to_string(std::hash<std::string>()(questionBlock({}, question)) % 100'000);
    std::string name = stem;
    for (int number = 2; lesson.question(name); ++number) name = stem + '_' + std::to_string(number);
    return name;
}

std::string questionBlock(const std::string& name, const QuestionDraft& question) {
    std::string lines = "ask: " + lineSource(question.ask) + '\n';
    for (int i = 0; i < std::ssize(question.options); ++i)
        lines += (i == question.right ? "right: " : "choice: ") +
                 lineSource(question.options[static_cast<std::size_t>(i)]) + '\n';
    if (question.options.empty())
        lines += "number: 0 to " + plainNumber(question.high) + (question.unit.empty() ? "" : " ") +
                 question.unit + "\nfigure: " + question.figure + '\n';
    return fencedBlock("predict " + name, lines);
}

}  // namespace rondo
