#include "engine/outside/exercise/homework.h"

#include <openssl/evp.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <cctype>
#include <filesystem>
#include <map>
#include <sstream>

#include "engine/base/plain_number.h"
#include "engine/base/resources.h"
#include "engine/base/text_file.h"
#include "engine/outside/script/script_file.h"
#include "engine/settings/run_spec_json.h"

namespace rondo {

namespace {

constexpr double kFractionForValues = 0.5;

namespace fs = std::filesystem;

std::string homeworkResource(const std::string& name) {
    constexpr std::size_t kMaxBytes = 100'000;
    return valueOrThrow(readBytes(resourcesFolder() + "/homework/" + name, kMaxBytes, "a script"));
}

/// Boost's JSON strings are valid in Python too.
std::string pythonLiteral(const std::string& text) {
    return boost::json::serialize(boost::json::string(textFrom(text)));
}

std::string inBase64(const std::string& bytes) {
    std::string text((bytes.size() + 2) / 3 * 4, '\0');
    EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                    reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
    return text;
}

/// Markdown that shows a line as it is.
std::string literalMarkdown(const std::string& text) {
    std::string escaped;
    for (const char c : text) {
        if (std::string_view("<>&[]*_`$\\#~\r\n").find(c) == std::string_view::npos)
            escaped += c;
        else
            escaped += "&#" + std::to_string(c) + ';';
    }
    return escaped;
}

/// A statement is plain text everywhere else, so "a*b*c" and "i<j" must not become markup here.
std::string verbatimBlock(std::string text) {
    std::size_t longest = 2, run = 0;
    for (const char c : text) {
        run = c == '`' ? run + 1 : 0;
        longest = std::max(longest, run);
    }
    const std::string fence(longest + 1, '`');
    text.erase(text.find_last_not_of('\n') + 1);
    return fence + "text\n" + text + '\n' + fence;
}

/// `isFolded` hides the code of a cell that a student only runs, in JupyterLab and Colab.
boost::json::object notebookCell(const char* id, std::string_view type, const std::string& source,
                                 bool isFolded = false) {
    boost::json::array lines;
    std::istringstream text(source);
    for (std::string line; std::getline(text, line);) lines.emplace_back(text.eof() ? line : line + '\n');
    boost::json::object metadata;
    if (isFolded)
        metadata = {{"cellView", "form"}, {"jupyter", boost::json::object{{"source_hidden", true}}}};
    boost::json::object cell{{"id", id}, {"cell_type", type}, {"metadata", metadata}, {"source", lines}};
    if (type == "code") {
        cell["execution_count"] = nullptr;
        cell["outputs"] = boost::json::array();
    }
    return cell;
}

}  // namespace

Result<WheelAddress> wheelAddressFrom(const std::string& typed) {
    const bool isFile =
        !typed.starts_with("https://") && !typed.starts_with("http://") && !typed.starts_with("file://");
    const std::string name = fs::path(isFile ? typed : typed.substr(0, typed.find_first_of("?#"))).filename();
    if (std::error_code error; isFile && (!name.ends_with(".whl") || !fs::is_regular_file(typed, error)))
        return Problem{"--wheel", typed +
                                      " is neither an existing .whl file nor an address that begins with "
                                      "https://. Give the wheel that app/package --wheel builds"};
    return WheelAddress{isFile ? fs::absolute(typed).string() : typed, isFile,
                        name.starts_with("rondo_lab-") && name.ends_with(".whl") &&
                            name.find_first_of(" (") == std::string::npos &&
                            std::ranges::count(name, '-') >= 4};
}

std::string homeworkNotebook(const Homework& homework) {
    const Exercise& exercise = homework.exercise;
    // IPython would expand or split a name with other characters.
    std::string file = solutionFileOf(exercise, {});
    std::ranges::replace_if(
        file, [](unsigned char c) { return c != '.' && (c > 127 || std::isalnum(c) == 0); }, '_');
    const std::string mark = std::string(kToolCellMark) + file + '\n';

    std::string install = "# @title Install Rondo\n" + mark + homeworkResource("install_cell.py") +
                          "\n\ninstall(" + pythonLiteral(homework.wheel.location) + ')';
    std::string arguments = pythonLiteral(exercise.name) + ", " + pythonLiteral(file) +
                            ", time_limit=" + plainNumber(homework.timeLimit) +
                            ", memory_limit=" + plainNumber(homework.memoryLimitGb);
    if (!isBuiltIn(exercise)) {
        install += "\nEXERCISE_FILES = \"" + inBase64(zipArchiveOf(homework.files.contents)) + '"';
        arguments += ", files=EXERCISE_FILES";
    }
    const boost::json::array cells{
        notebookCell("statement", "markdown",
                     "# " + literalMarkdown(exercise.title) + "\n\n" +
                         verbatimBlock(valueOrThrow(statementOf(exercise))) +
                         "\n\nFirst run the next cell, which installs Rondo."),
        notebookCell("install", "code", install, true),
        notebookCell("about-solution", "markdown",
                     "## Your solution\n\nWrite all of your code in the next cell, and keep its first line. "
                     "Only this cell is graded. Run it after every change, which saves it for the check."),
        notebookCell("solution", "code",
                     "%%writefile " + file + '\n' + valueOrThrow(starterCodeOf(exercise))),
        notebookCell(
            "about-check", "markdown",
            "## Check\n\nRondo runs your solution on a simulated cluster, and shows its feedback and each "
            "rank's timeline. When you are done, save this notebook and hand in the `.ipynb` file."),
        notebookCell("check", "code",
                     mark + "from rondo_lab.notebook import check\n\ncheck(" + arguments + ')')};
    const boost::json::object kernel{
        {"name", "python3"}, {"display_name", "Python 3"}, {"language", "python"}};
    return prettyPrint(boost::json::object{{"nbformat", 4},
                                           {"nbformat_minor", 5},
                                           {"metadata", boost::json::object{{"kernelspec", kernel}}},
                                           {"cells", cells}}) +
           '\n';
}

std::string gradescopeAutograder(const Homework& homework) {
    constexpr std::size_t kMaxWheelBytes = 100'000'000;
    const fs::path folder = "exercise/" + homework.exercise.name;
    FileContents files;
    for (const char* name : {"setup.sh", "run_autograder"}) files[name] = homeworkResource(name);
    for (const auto& [name, content] : homework.files.contents) files[folder / name] = content;
    std::string wheel = homework.wheel.location;
    if (homework.wheel.isFile) {
        wheel = fs::path(wheel).filename();
        files[wheel] = valueOrThrow(readBytes(homework.wheel.location, kMaxWheelBytes, "Rondo's wheel"));
    }
    files["autograder.json"] = prettyPrint(boost::json::object{{"exercise", folder.string()},
                                                               {"wheel", wheel},
                                                               {"points", homework.points},
                                                               {"fraction_for_values", kFractionForValues},
                                                               {"time_limit", homework.timeLimit},
                                                               {"memory_limit", homework.memoryLimitGb}}) +
                               '\n';
    return zipArchiveOf(files);
}

double fractionOfPoints(const ExerciseCheck& check) {
    if (!check.correct || check.passed) return check.correct ? 1 : 0;
    std::map<ExerciseCost, bool> isMissed;
    for (const CostCheck& cost : check.costs) isMissed[cost.cost] |= !cost.passed;
    const auto missed = std::ranges::count_if(isMissed, [](const auto& target) { return target.second; });
    return 1 - (1 - kFractionForValues) * static_cast<double>(missed) / static_cast<double>(isMissed.size());
}

}  // namespace rondo
