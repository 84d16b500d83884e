#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <cstdio>
#include <filesystem>

#include "app/cli/commands.h"
#include "app/cli/lesson_runs.h"
#include "app/command_line/program.h"
#include "engine/base/resources.h"
#include "engine/base/scratch_folder.h"
#include "engine/base/text.h"
#include "engine/data/folders/class_download.h"
#include "engine/events/recording.h"
#include "engine/lessons/answers/gradebook.h"
#include "engine/lessons/stored_run.h"
#include "engine/settings/run_spec_json.h"

namespace rondo::cli {

namespace {

AnswerKey keyWithoutResults(const std::string& file) {
    return {valueOrThrow(readLesson(file, resourcesFolder() + "/runs")),
            isBuiltInLesson(file, resourcesFolder())};
}

/// The lessons that were named, or else the built-in ones that some file answers. A student's file never
/// names a path.
std::vector<AnswerKey> lessonsToGrade(const LessonGradeOptions& options, const std::vector<HandedIn>& files) {
    std::vector<AnswerKey> keys;
    for (const std::string& name : options.lessons) {
        AnswerKey key = keyWithoutResults(lessonFileNamed(name));
        if (std::ranges::any_of(keys,
                                [&](const AnswerKey& other) { return other.lesson.name == key.lesson.name; }))
            throw BadInput(
                Problem{"--lesson " + name, "another lesson has the same name; grade them separately"});
        keys.push_back(std::move(key));
    }
    if (!keys.empty()) return keys;
    std::vector<std::string> builtIn;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(resourcesFolder() + "/lessons", error))
        if (entry.path().extension() == ".md" && entry.path().stem() != "README")
            builtIn.push_back(entry.path());
    std::ranges::sort(builtIn);
    for (const std::string& file : builtIn) {
        AnswerKey key = keyWithoutResults(file);
        const auto answersIt = [&](const HandedIn& one) {
            return one.answers && isAnswersTo(*one.answers, key.lesson, true);
        };
        if (std::ranges::any_of(files, answersIt)) keys.push_back(std::move(key));
    }
    return keys;
}

AnswerValues recordedCurve(const LessonQuestion& question, const std::string& recording) {
    const bool isAccuracy = question.figure == "test_accuracy";
    std::vector<std::pair<double, double>> points;
    const auto end = readEvents(recording, [&](std::vector<Event>& events) {
        for (const Event& event : events) {
            if (const auto* evaluated = std::get_if<Evaluated>(&event); evaluated && isAccuracy)
                points.emplace_back(evaluated->step, evaluated->testAccuracy);
            if (const auto* step = std::get_if<StepCompleted>(&event); step && !isAccuracy)
                points.emplace_back(step->step, step->loss);
        }
        return true;
    });
    std::ranges::stable_sort(points, {}, &std::pair<double, double>::first);
    return end && !end->cut ? curveResult(question, points) : AnswerValues();
}

void measureResults(AnswerKey& key) {
    const ScratchFolder folder("lesson");
    key.reports = makeLessonRuns(key.lesson, resourcesFolder() + "/runs", {.keep = folder.path()});
    for (const LessonPage& page : key.lesson.pages)
        if (const auto& question = page.question; question && question->kind == Question::Kind::Curve)
            key.curves[question->name] =
                recordedCurve(*question, recordingFileOf(folder.path(), question->run));
}

std::string gradebookCsv(const std::vector<std::vector<std::string>>& table) {
    std::string csv;
    for (const auto& row : table)
        for (std::size_t i = 0; i < row.size(); ++i)
            csv += csvCell(row[i]) + (i + 1 < row.size() ? ',' : '\n');
    return csv;
}

boost::json::object gradebookJson(const std::vector<std::vector<std::string>>& table,
                                  const std::vector<Misconception>& misconceptions) {
    boost::json::array rows, common;
    for (std::size_t row = 1; row < table.size(); ++row) {
        boost::json::object cells;
        for (std::size_t i = 0; i < table[row].size(); ++i) cells[table.front()[i]] = table[row][i];
        rows.push_back(std::move(cells));
    }
    for (const Misconception& one : misconceptions)
        common.push_back({{"lesson", one.lesson},
                          {"question", one.question},
                          {"ask", one.ask},
                          {"prediction", one.prediction},
                          {"reply", one.reply},
                          {"students", one.students},
                          {"answered", one.answered}});
    return {{"rows", std::move(rows)}, {"misconceptions", std::move(common)}};
}

std::string gradebookSummary(const std::vector<GradebookRow>& rows,
                             const std::vector<Misconception>& misconceptions) {
    constexpr std::size_t kMaxListed = 8;
    const auto students = std::ranges::count(rows, std::string(), &GradebookRow::problem);
    const auto noted =
        std::ranges::count_if(rows, [](const GradebookRow& row) { return !row.notes.empty(); });
    std::string text = "Graded " + counted(students, "student") + ".\n";
    if (noted > 0) text += "The notes column has something to check for " + counted(noted, "student") + ".\n";
    if (const auto ungraded = std::ssize(rows) - students; ungraded > 0) {
        const GradebookRow& first = rows[static_cast<std::size_t>(students)];
        text += counted(ungraded, "file") + " could not be graded; see the problem column. " +
                (ungraded > 1 ? "The first is " : "It is ") + first.files.front() + ": " + first.problem +
                ".\n";
    }
    if (!misconceptions.empty()) text += "\nThe most common misconceptions:\n";
    for (std::size_t i = 0; i < std::min(kMaxListed, misconceptions.size()); ++i) {
        const Misconception& one = misconceptions[i];
        text += '\n' + one.lesson + ": " + one.ask + "\n    " + std::to_string(one.students) + " of " +
                counted(one.answered, "student") + " predicted: " + one.prediction + '\n';
        if (!one.reply.empty()) text += "    " + one.reply + '\n';
    }
    return text;
}

}  // namespace

int lessonGradeCommand(const LessonGradeOptions& options) {
    const std::vector<HandedIn> files = valueOrThrow(handedInFiles(options.folder, options.csv));
    std::vector<AnswerKey> keys = lessonsToGrade(options, files);
    for (AnswerKey& key : keys) {
        std::fprintf(stderr, "Making the runs of the lesson %s …\n", key.lesson.name.c_str());
        measureResults(key);
    }
    const std::vector<GradebookRow> rows = gradebookOf(files, keys);
    const auto table = gradebookCells(rows, keys);
    const std::vector<Misconception> misconceptions = misconceptionsIn(rows, keys);
    if (!options.csv.empty() && !writeFile(options.csv, markedForExcel(gradebookCsv(table))))
        return kRunFailed;
    if (options.json) {
        print(prettyPrint(gradebookJson(table, misconceptions)) + '\n');
    } else if (options.csv.empty()) {
        printData(gradebookCsv(table));
        std::fputs(gradebookSummary(rows, misconceptions).c_str(), stderr);
    } else {
        print("Wrote " + options.csv + ". " + gradebookSummary(rows, misconceptions));
    }
    return kDone;
}

}  // namespace rondo::cli
