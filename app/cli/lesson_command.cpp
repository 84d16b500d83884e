#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <cstdio>

#include "app/cli/commands.h"
#include "app/cli/lesson_runs.h"
#include "app/command_line/program.h"
#include "engine/base/plain_words.h"
#include "engine/base/resources.h"
#include "engine/base/text.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/lesson_check.h"
#include "engine/lessons/quoted_text.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

/// The lesson as a student reads it, with the result of each numeric question.
std::string textWithNumbers(const Lesson& lesson, const RunReports& reports) {
    std::string all;
    const auto add = [&](const std::string& indent, const std::string& text, const std::string& run,
                         bool isMarkdown = false) {
        std::string filled = quotedText(text, reportsAt(lesson, run, reports));
        if (isMarkdown) filled = textAsTyped(filled);
        all += indent + plainWords(filled, filled.size()) + '\n';
    };
    for (const LessonPage& page : lesson.pages) {
        const char* indent = "";
        for (const PageText& text : textsOf(page)) {
            const bool isMarkdown = lesson.isLecture() && std::ranges::contains(page.textLines, text.line);
            add(std::exchange(indent, "    "), text.text, text.run, isMarkdown);
        }
        if (const auto& question = page.question; question && question->kind == Question::Kind::Number)
            add(indent,
                question->ask + " Measured: {{" + question->figure + "}}" +
                    (question->theory.empty() ? "" : ", theory: {{" + question->theory + "}}"),
                question->run);
    }
    return all + '\n';
}

/// Both sides of each claim, for comparing seeds.
boost::json::array claimValues(const Lesson& lesson, const RunReports& reports) {
    boost::json::array claims;
    for (const LessonPage& page : lesson.pages)
        for (const Claim& claim : page.claims) {
            boost::json::array values;
            for (const std::string& term : claim.terms)
                if (const auto value = figureOf(term, reportsAt(lesson, page.run, reports)))
                    values.emplace_back(*value);
            claims.push_back({{"claim", claim.text}, {"values", std::move(values)}});
        }
    return claims;
}

}  // namespace

int lessonCommand(const LessonOptions& options) {
    const std::string file = lessonFileNamed(options.file), presets = resourcesFolder() + "/runs";
    const auto lesson = readLesson(file, presets);
    if (!lesson) throw BadInput(lesson.problems());
    const auto glossary = Glossary::read(resourcesFolder() + "/glossary.md");
    if (!glossary) throw std::runtime_error(glossary.error());
    if (const Problems problems = checkStage(*lesson, file, presets, *glossary); !problems.empty())
        throw BadInput(problems);

    boost::json::array warnings;
    Problems doubts = checkRecordings(*lesson, file, presets);
    std::ranges::copy(uncheckedComparisons(*lesson, file), std::back_inserter(doubts));
    for (const Problem& warning : doubts) {
        warnings.emplace_back(warning.text());
        std::fprintf(stderr, "Warning: %s\n", plainWords(warning.text(), warning.text().size()).c_str());
    }
    const auto questions =
        std::ranges::count_if(lesson->pages, [](const auto& page) { return page.question.has_value(); });
    boost::json::object summary{{"name", lesson->name},
                                {"title", lesson->title},
                                {"pages", lesson->pages.size()},
                                {"questions", questions},
                                {"warnings", std::move(warnings)}};
    if (options.run) {
        const RunReports reports = makeLessonRuns(*lesson, presets, options);
        if (!options.json) print(textWithNumbers(*lesson, reports));
        if (const Problems problems = checkResults(*lesson, file, reports); !problems.empty())
            throw BadInput(problems);
        summary["claims"] = claimValues(*lesson, reports);
    }
    const std::string said = options.json ? prettyPrint(summary)
                                          : plainWords(lesson->title, lesson->title.size()) + ": " +
                                                counted(lesson->pages.size(), "page") + " and " +
                                                counted(questions, "question") + ", no errors found";
    print(said + "\n");
    return kDone;
}

}  // namespace rondo::cli
