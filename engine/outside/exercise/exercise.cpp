#include "engine/outside/exercise/exercise.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "engine/base/atomic_file.h"
#include "engine/base/json/json_fields.h"
#include "engine/base/resources.h"
#include "engine/base/text_file.h"
#include "engine/base/typed_input.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

constexpr std::string_view kExerciseMark = "# Rondo exercise: ";
constexpr std::size_t kMaxPartBytes = 1'000'000;

Result<Exercise> readExercise(const std::filesystem::path& folder) {
    const std::string file = folder / "exercise.json";
    auto json = loadJson(file);
    if (!json) return json.problems();
    if (!json->is_object()) return Problem{file, "expected an object with a title and workers"};
    boost::json::object& object = json.value().get_object();
    const boost::json::value cluster = object.contains("cluster") ? object["cluster"] : boost::json::object();
    object.erase("cluster");

    Exercise exercise;
    exercise.name = folder.filename();
    exercise.folder = folder;
    std::vector<std::int64_t> sizes, unevenSizes;
    Problems problems;
    JsonFieldReader io(object, file, problems);
    io("title", exercise.title, 1);
    io.optional("summary", exercise.summary);
    io.optional("number", exercise.number);
    io("workers", sizes);
    io.optional("uneven_workers", unevenSizes);
    if (problems.empty()) io.require("workers", !sizes.empty(), "at least one world size");
    io.refuseOthers();
    for (const char* part : {"statement.md", "starter.py", "check.py"})
        if (!std::filesystem::exists(folder / part))
            problems.push_back({folder / part, "an exercise needs this file"});
    if (!problems.empty()) return problems;
    for (const auto& [list, runs] : {std::pair(&sizes, &exercise.runs), {&unevenSizes, &exercise.unevenRuns}})
        for (const std::int64_t size : *list) {
            const auto spec = scriptSpecFrom(
                boost::json::object{{"name", exercise.title}, {"workers", size}, {"cluster", cluster}});
            if (!spec) return Problem{file, spec.error()};
            runs->push_back(*spec);
        }
    return exercise;
}

std::filesystem::path exercisesFolder() {
    return resourcesFolder() + "/exercises";
}

}  // namespace

std::vector<Exercise> builtInExercises() {
    std::vector<Exercise> all;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(exercisesFolder(), error))
        if (const auto exercise = readExercise(entry.path())) all.push_back(*exercise);
    std::ranges::sort(all, {}, &Exercise::number);
    return all;
}

Result<Exercise> findExercise(const std::string& nameOrFolder) {
    std::string names;
    for (const Exercise& exercise : builtInExercises()) {
        if (nameOrFolder.find('/') == std::string::npos && sameName(exercise.name, nameOrFolder))
            return exercise;
        names += (names.empty() ? "" : ", ") + exercise.name;
    }
    if (std::error_code error; std::filesystem::is_directory(nameOrFolder, error))
        return readExercise(std::filesystem::canonical(nameOrFolder, error));
    return Problem{nameOrFolder, "no such exercise; give the folder of one, or one of " + names};
}

bool isBuiltIn(const Exercise& exercise) {
    return exercisesFolder() / exercise.name == exercise.folder;
}

std::string solutionFileOf(const Exercise& exercise, const std::string& folder) {
    std::string name = exercise.name;
    std::ranges::replace(name, '-', '_');
    return std::filesystem::path(folder) / (name + ".py");
}

Result<std::string> statementOf(const Exercise& exercise) {
    return readTextFile(exercise.folder + "/statement.md", kMaxPartBytes, "a statement");
}

Result<std::string> starterCodeOf(const Exercise& exercise) {
    return readTextFile(exercise.folder + "/starter.py", kMaxPartBytes, "a starter file");
}

Result<std::string> starterOf(const Exercise& exercise) {
    const auto statement = statementOf(exercise);
    const auto starter = starterCodeOf(exercise);
    if (!statement || !starter) return (statement ? starter : statement).problems();
    std::string text =
        std::string(kExerciseMark) + (isBuiltIn(exercise) ? exercise.name : exercise.folder) + "\n#\n";
    std::istringstream lines(*statement);
    for (std::string line; std::getline(lines, line);) text += (line.empty() ? "#" : "# ") + line + '\n';
    return text + *starter;
}

Result<std::string> startExercise(const Exercise& exercise, const std::string& folder) {
    const auto text = starterOf(exercise);
    if (!text) return text.problems();
    const std::string file = solutionFileOf(exercise, folder);
    std::error_code error;
    if (std::filesystem::exists(file, error))
        return Problem{file, "this file exists and may hold your work; choose another folder to start again"};
    std::filesystem::create_directories(folder, error);
    AtomicFile out(file);
    out.write(std::as_bytes(std::span(*text)));
    if (Problems problems = out.finish(); !problems.empty()) return problems;
    return file;
}

std::string exerciseNamedIn(const std::string& source) {
    return source.starts_with(kExerciseMark)
               ? source.substr(0, source.find('\n')).substr(kExerciseMark.size())
               : "";
}

}  // namespace rondo
