#include "engine/outside/script/script_file.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <optional>
#include <sstream>
#include <vector>

#include "engine/base/json/read_json.h"
#include "engine/base/text_file.h"
#include "engine/outside/script/notebook_cell.h"

namespace rondo {

namespace {

constexpr std::size_t kMaxCodeBytes = 2'000'000, kMaxNotebookBytes = 50'000'000;

bool hasEnding(std::string_view name, std::string_view ending) {
    return name.size() > ending.size() &&
           std::ranges::equal(name.substr(name.size() - ending.size()), ending,
                              [](unsigned char own, char wanted) { return std::tolower(own) == wanted; });
}

/// A cell's source is a string or a list of lines.
std::string sourceOfCell(const boost::json::value& source) {
    if (const auto* text = source.if_string()) return std::string(*text);
    std::string text;
    if (const auto* lines = source.if_array())
        for (const boost::json::value& line : *lines)
            if (line.is_string()) text += line.get_string();
    return text;
}

/// The first line of a cell, if that is a command such as %%bash.
struct CellCommand {
    std::string name;
    std::string file;  ///< that %%writefile writes
    bool appends = false;
};

CellCommand commandOfCell(std::string_view source) {
    source.remove_prefix(std::min(source.find_first_not_of(" \t\r\n"), source.size()));
    if (!source.starts_with("%%")) return {};
    std::istringstream words{std::string(source.substr(0, source.find('\n')))};
    CellCommand command;
    words >> command.name;
    if (command.name != "%%writefile" && command.name != "%%file") return command;
    for (std::string word; words >> word;) {
        std::erase_if(word, [](char c) { return c == '"' || c == '\''; });
        if (word == "-a" || word == "--append")
            command.appends = true;
        else
            command.file = std::filesystem::path(word).filename();
    }
    return command;
}

/// True for a cell under whose command there is no Python.
bool isForeignCell(std::string_view source) {
    const CellCommand command = commandOfCell(source);
    return !command.name.empty() && command.name != "%%time" && command.name != "%%capture" &&
           !hasEnding(command.file, ".py");
}

/// The solution's file name if this is a tool cell of an exported exercise; otherwise empty.
std::string solutionNamedIn(std::string_view source) {
    const std::size_t mark = source.find(kToolCellMark);
    if (mark == std::string_view::npos) return {};
    source.remove_prefix(mark + kToolCellMark.size());
    return std::string(source.substr(0, source.find_first_of(" \r\n")));
}

/// What running all cells of an exported exercise leaves in the solution file, after one line for the
/// command.
std::optional<std::string> writtenSolution(const std::vector<std::string>& cells) {
    std::string file;
    for (const std::string& cell : cells)
        if (file.empty()) file = solutionNamedIn(cell);
    std::optional<std::string> code;
    for (const std::string& cell : cells) {
        const CellCommand command = commandOfCell(cell);
        if (file.empty() || command.file != file) continue;
        if (!command.appends || !code) code = "# %%writefile " + file + '\n';
        *code += cell.substr(std::min(cell.find('\n', cell.find('%')), cell.size() - 1) + 1);
        if (!code->ends_with('\n')) *code += '\n';
    }
    return code;
}

void appendCell(std::string source, ScriptText& script) {
    source.erase(0, source.find_first_not_of("\r\n"));
    if (!isForeignCell(source)) {
        const PlainCell plain = withoutIpythonCommands(source);
        script.code += plain.code;
        script.skippedCommands += plain.skippedCommands;
        return;
    }
    ++script.skippedCommands;
    std::istringstream lines(source);
    for (std::string line; std::getline(lines, line);) script.code += "# " + line + '\n';
}

Result<ScriptText> notebookCode(const std::string& file, const boost::json::array& cells) {
    std::vector<std::string> sources;
    for (const boost::json::value& entry : cells) {
        const auto* cell = entry.if_object();
        if (!cell || !cell->contains("source") || !cell->contains("cell_type") ||
            cell->at("cell_type") != "code")
            continue;
        sources.push_back(textFrom(sourceOfCell(cell->at("source"))));
    }
    if (sources.empty()) return Problem{file, "this notebook has no code cells"};
    if (auto solution = writtenSolution(sources)) return ScriptText{*std::move(solution), true};
    ScriptText script{.code = {}, .isNotebook = true};
    for (std::size_t cell = 0; cell < sources.size(); ++cell) {
        if (cell > 0) script.code += "\n# Code cell " + std::to_string(cell + 1) + '\n';
        if (solutionNamedIn(sources[cell]).empty()) appendCell(sources[cell], script);
    }
    return script;
}

Result<ScriptText> codeIn(const std::string& file, std::string text) {
    constexpr std::size_t kMaxDepth = 200;  // outputs may hold any JSON
    const std::size_t first = text.find_first_not_of(" \t\n");
    if (first != std::string::npos && text[first] == '{') {
        const JsonText json = readJson(text, kMaxDepth);
        const auto* cells = json.value.is_object() ? json.value.get_object().if_contains("cells") : nullptr;
        if (cells && cells->is_array()) return notebookCode(file, cells->get_array());
        if (hasEnding(file, ".ipynb") || text.find("\"cell_type\"") != std::string::npos)
            return Problem{file,
                           "this notebook is damaged, or older than format 4; save it again in Jupyter"};
    }
    if (!solutionNamedIn(text).empty())
        return Problem{file,
                       "this exercise's notebook was converted to a script, which cannot run; use the .ipynb "
                       "file itself"};
    return ScriptText{std::move(text)};
}

}  // namespace

Result<ScriptText> readScript(const std::string& file) {
    if (std::error_code error; std::filesystem::is_other(file, error))
        return Problem{file, "a script must be a regular file"};
    auto text = readTextFile(file, kMaxNotebookBytes, "a script or notebook");
    if (!text) return text.problems();
    auto script = codeIn(file, std::move(text.value()));
    if (script && script->code.size() > kMaxCodeBytes)
        return Problem{file, "is too large for a script, which can have 2 MB of code"};
    return script;
}

std::string scriptStem(const std::string& name) {
    for (const std::string_view ending : {".py", ".ipynb", ".py.txt", ".ipynb.txt"})
        if (hasEnding(name, ending)) return name.substr(0, name.size() - ending.size());
    return {};
}

}  // namespace rondo
