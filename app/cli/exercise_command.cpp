#include <algorithm>
#include <array>
#include <cstdio>

#include "app/cli/commands.h"
#include "app/cli/outside_command.h"
#include "app/command_line/program.h"
#include "engine/base/atomic_file.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/output_check.h"
#include "engine/base/plain_number.h"
#include "engine/base/scratch_folder.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/data/folders/class_download.h"
#include "engine/outside/exercise/exercise_check.h"
#include "engine/outside/exercise/homework.h"
#include "engine/outside/exercise/submissions.h"
#include "engine/outside/outside_tables.h"
#include "engine/outside/script/python_process.h"

namespace rondo::cli {

namespace {

int listExercises(OutsideCommand& command) {
    boost::json::array list;
    std::vector<std::vector<std::string>> lines;
    for (const Exercise& exercise : builtInExercises()) {
        list.push_back(boost::json::object{
            {"name", exercise.name}, {"title", exercise.title}, {"summary", exercise.summary}});
        lines.push_back({exercise.name, exercise.summary});
    }
    command.printResult(boost::json::object{{"exercises", list}}, inColumns(lines, 1));
    return kDone;
}

int writeStarter(const Exercise& exercise, const ExerciseOptions& options, OutsideCommand& command) {
    const std::string file = valueOrThrow(startExercise(exercise, options.path));
    command.printResult(
        boost::json::object{{"exercise", exercise.name}, {"file", file}},
        "Wrote " + file +
            ", which begins with the statement. To check your solution, run:\n  rondo-cli exercise check " +
            options.name + ' ' + file + '\n');
    return kDone;
}

ScriptLaunch limitedLaunch(const std::string& file, const ExerciseOptions& options, OutsideCommand& command) {
    ScriptLaunch launch = command.launchOf(file, options.python);
    launch.maxSeconds = options.timeLimit;
    launch.maxBytes = static_cast<std::int64_t>(options.memoryLimitGb * 1e9);
    return launch;
}

boost::json::object checkJson(const ExerciseCheck& check, const std::string& file) {
    boost::json::object json{{"file", file}};
    JsonFieldWriter writer(json);
    ExerciseCheck::fields(writer, check);
    for (std::size_t index = 0; index < check.costs.size(); ++index) {
        const CostCheck& cost = check.costs[index];
        boost::json::object& entry = json["costs"].at(index).as_object();
        entry["title"] = cost.title();
        entry["text"] = "With " + counted(cost.workers, "rank") + ": " + cost.textOf(cost.measured) +
                        ", which " + (cost.passed ? "meets" : "misses") + " the target of " +
                        cost.textOf(cost.target) + '.';
    }
    return json;
}

int checkOneSolution(const Exercise& exercise, const ExerciseOptions& options, OutsideCommand& command) {
    const auto [check, shown] = checkSolution(exercise, limitedLaunch(options.path, options, command));
    const bool recorded = command.record(shown.run, shown.report);
    boost::json::object json = checkJson(check, options.path);
    JsonFieldWriter(json).optional("problem", shown.report.outside->problem);
    command.printResult(
        json, (check.costs.empty() ? "" : inColumns(targetTable(check), 1)) + check.feedback + '\n');
    return check.passed && recorded ? kDone : kRunFailed;
}

/// The costs that have a column. Both kinds of rounds share one.
constexpr std::array kCostColumns{ExerciseCost::BytesPerRank, ExerciseCost::TotalBytes, ExerciseCost::Memory,
                                  ExerciseCost::Messages, ExerciseCost::Seconds};

/// Each cost is the worst ratio to its target over the world sizes.
std::string gradeRow(const Submission& submission, const ExerciseCheck& check, double maxPoints) {
    std::string row = csvCell(submission.student) + ',';
    for (const bool holds : {check.passed, check.correct})
        row += check.graded == false ? "," : holds ? "1," : "0,";
    for (const ExerciseCost column : kCostColumns) {
        std::optional<double> worst;
        for (const CostCheck& cost : check.costs)
            if (check.correct && cost.target > 0 &&
                column == (cost.cost == ExerciseCost::Rounds ? ExerciseCost::Messages : cost.cost))
                worst = std::max(worst.value_or(0), cost.measured / cost.target);
        row += (worst ? plainNumber(std::round(*worst * 1000) / 1000) : "") + ',';
    }
    const std::string points =
        check.graded == false ? "" : plainNumber(std::round(100 * maxPoints * fractionOfPoints(check)) / 100);
    return row + csvCell(check.feedback) + ',' + csvCell(submission.notes) + ',' + points + ',' +
           csvCell(submission.studentId) + '\n';
}

/// The signs in Rondo's own feedback are no reason for a byte order mark.
std::string gradesFile(const std::string& csv) {
    std::string plain;
    for (std::string_view rest = csv; !rest.empty();) {
        const char32_t c = takeCharacter(rest);
        appendCharacter(plain, c == U'×'        ? 'x'
                               : c == U'−'      ? '-'
                               : c == U'µ'      ? 'u'
                               : c == U'\u00A0' ? ' '
                                                : c);
    }
    return markedForExcel(plain) == plain ? plain : markedForExcel(csv);
}

int gradeSubmissions(const Exercise& exercise, const ExerciseOptions& options, OutsideCommand& command) {
    const ScratchFolder scratch("submissions");
    auto submissions = valueOrThrow(submissionsIn(exercise, options.path, scratch.path(), options.csv));
    const auto noted =
        std::ranges::count_if(submissions, [](const Submission& one) { return !one.notes.empty(); });
    std::vector<std::string> hidden{options.path, scratch.path()};
    if (!options.csv.empty()) hidden.push_back(options.csv);
    Sandbox sandbox;
    try {
        if (!options.noSandbox)
            sandbox = Sandbox(limitedLaunch({}, options, command), exercise.folder, hidden);
    } catch (const ScriptInterrupted&) {
        std::fputs("rondo-cli: stopped before the first submission\n", stderr);
        return kRunFailed;
    }
    for (Submission& submission : submissions)
        if (options.noSandbox && !submission.script.empty())
            submission.notes.append(submission.notes.empty() ? "" : " ")
                .append("It ran without a sandbox and could read your files and other submissions.");
    std::string csv = "student,passed,correct,";
    for (const ExerciseCost column : kCostColumns) csv.append(nameOf(column)).append("_ratio,");
    csv += "feedback,notes,points,student_id\n";
    boost::json::array grades;
    std::size_t ungraded = 0;
    for (const Submission& submission : submissions) {
        command.showProgress("Grading " + std::to_string(grades.size() + 1) + " of " +
                             std::to_string(submissions.size()));
        const ExerciseCheck check = gradeSubmission(
            exercise, submission, limitedLaunch(submission.script, options, command), sandbox);
        if (command.stopToken().stop_requested()) break;
        ungraded += check.graded == false ? 1 : 0;
        csv += gradeRow(submission, check, options.points);
        boost::json::object& grade = grades.emplace_back(checkJson(check, submission.file)).as_object();
        grade["student"] = submission.student;
        grade["notes"] = submission.notes;
    }
    // Partial grades are printed, and do not replace an earlier file.
    const bool complete = grades.size() == submissions.size();
    const bool saved = complete && !options.csv.empty() && writeFile(options.csv, gradesFile(csv));
    std::string summary = "Wrote " + counted(grades.size(), "grade") + " to " + options.csv + ".\n";
    if (noted > 0)
        summary += "The notes column has something to check for " + counted(noted, "student") + ".\n";
    command.printResult(boost::json::object{{"exercise", exercise.name}, {"submissions", grades}},
                        saved ? summary : csv);
    if (ungraded > 0)
        std::fprintf(
            stderr,
            "rondo-cli: the exercise's check.py failed on %zu of %zu submissions, which have no grade\n",
            ungraded, submissions.size());
    if (!complete)
        std::fprintf(stderr, "rondo-cli: stopped after %zu of %zu submissions\n", grades.size(),
                     submissions.size());
    return complete && (saved || options.csv.empty()) ? kDone : kRunFailed;
}

std::string commaSeparated(const std::vector<std::string>& names) {
    std::string text;
    for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
    return text;
}

std::string exportText(const Homework& homework, const std::string& out, bool isNotebook) {
    std::string text = "Wrote " + out + ". ";
    text += !isNotebook ? "Upload it as the autograder of a Gradescope assignment with " +
                              plainNumber(homework.points) + " points.\n"
            : homework.wheel.isFile ? "Hand it out with the wheel, which students put into the same folder.\n"
                                    : "Students can open it in Colab or Jupyter.\n";
    if (!isBuiltIn(homework.exercise))
        text += "It contains " + commaSeparated(homework.files.included) +
                (isNotebook ? ", which students can read.\n" : ".\n");
    if (!homework.files.leftOut.empty())
        text += "It leaves out " + commaSeparated(homework.files.leftOut) +
                ". If the check needs one of these, name it in quotes in check.py.\n";
    return text;
}

int exportExercise(const Exercise& exercise, const ExerciseOptions& options, OutsideCommand& command) {
    const Homework homework{
        exercise,          filesNeededBy(exercise), valueOrThrow(wheelAddressFrom(options.wheel)),
        options.timeLimit, options.memoryLimitGb,   options.points};
    const bool isNotebook = options.to == "notebook";
    const std::string out =
        options.out.empty() ? newFileName(exercise.name, isNotebook ? ".ipynb" : ".zip") : options.out;
    std::vector<InputFile> inputs{{"--wheel", options.wheel}};
    for (const auto& file : homework.files.contents)
        inputs.push_back({"the exercise", exercise.folder + '/' + file.first});
    const std::vector<OutputFile> outputs{{"--out", out}};
    if (Problems problems = checkOutputs(outputs, inputs); !problems.empty())
        throw BadInput(std::move(problems));

    if (!writeFile(out, isNotebook ? homeworkNotebook(homework) : gradescopeAutograder(homework)))
        return kRunFailed;
    if (!homework.wheel.hasOriginalName)
        std::fputs(
            "warning: pip will probably refuse --wheel, which must end in the wheel's original name, "
            "rondo_lab-VERSION-py3-none-PLATFORM.whl\n",
            stderr);
    boost::json::object json{{"exercise", exercise.name}, {"to", options.to}, {"file", out}};
    JsonFieldWriter writer(json);
    writer("included", homework.files.included);
    writer("left_out", homework.files.leftOut);
    command.printResult(json, exportText(homework, out, isNotebook));
    return kDone;
}

}  // namespace

int exerciseCommand(const ExerciseOptions& options) {
    using Action = ExerciseOptions::Action;
    OutsideCommand command(options.output);
    if (options.action == Action::List) return listExercises(command);
    const Exercise exercise = valueOrThrow(findExercise(options.name));
    if (options.action == Action::Start) return writeStarter(exercise, options, command);
    if (options.action == Action::Check) return checkOneSolution(exercise, options, command);
    if (options.action == Action::Export) return exportExercise(exercise, options, command);
    return gradeSubmissions(exercise, options, command);
}

}  // namespace rondo::cli
