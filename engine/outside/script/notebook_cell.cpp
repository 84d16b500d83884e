#include "engine/outside/script/notebook_cell.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <sstream>
#include <string_view>

namespace rondo {

namespace {

/// Follows Python's strings, brackets and comments from line to line.
class StatementScanner {
  public:
    bool isInStatement() const { return depth_ > 0 || !quote_.empty() || isContinued_; }

    /// Returns the line's last character outside strings and comments, or a blank.
    char scan(std::string_view line) {
        char last = ' ';
        for (std::size_t i = 0; i < line.size(); ++i) {
            const char c = line[i];
            if (!quote_.empty()) {
                if (c == '\\') ++i;
                if (c == '\\' || !line.substr(i).starts_with(quote_)) continue;
                i += quote_.size() - 1;
                quote_.clear();
                continue;
            }
            if (c == '#') break;
            if (c == '"' || c == '\'') {
                quote_.assign(line.substr(i).starts_with(std::string(3, c)) ? 3 : 1, c);
                i += quote_.size() - 1;
            }
            if (c == '(' || c == '[' || c == '{') ++depth_;
            if (c == ')' || c == ']' || c == '}') depth_ = std::max(depth_ - 1, 0);
            if (c != ' ' && c != '\t') last = c;
        }
        isContinued_ = last == '\\';
        if (quote_.size() == 1 && !line.ends_with('\\')) quote_.clear();
        return last;
    }

  private:
    std::string quote_;
    int depth_ = 0;
    bool isContinued_ = false;
};

bool beginsIpythonCommand(std::string_view text) {
    return !text.empty() && (text[0] == '!' || text[0] == '%' || text[0] == '?');
}

/// IPython accepts some commands without their "%" if they are alone in a cell.
bool isBareCommand(std::string_view statement) {
    constexpr std::array<std::string_view, 14> kNames{"pip", "conda",      "ls",       "cd",  "pwd",
                                                      "cat", "cp",         "mv",       "rm",  "mkdir",
                                                      "env", "matplotlib", "load_ext", "whos"};
    const std::string_view name = statement.substr(0, statement.find(' '));
    const std::size_t next = statement.find_first_not_of(' ', name.size());
    return std::ranges::find(kNames, name) != kNames.end() &&
           (next == std::string_view::npos ||
            std::string_view("=,(:").find(statement[next]) == std::string_view::npos);
}

/// Where the command of "files = !ls" begins.
std::optional<std::size_t> assignedCommand(std::string_view statement) {
    const std::size_t equals = statement.find('='), start = statement.find_first_not_of(" \t", equals + 1);
    if (equals == std::string_view::npos || start == std::string_view::npos ||
        statement.find_first_of("\"'#") < equals)
        return {};
    return beginsIpythonCommand(statement.substr(start)) ? std::optional(start) : std::nullopt;
}

}  // namespace

PlainCell withoutIpythonCommands(const std::string& source) {
    constexpr std::string_view kTimed = "%time ";
    const bool isOneLine = source.find('\n') > source.find_last_not_of(" \t\n");
    // IPython removes the first line's indentation from all lines.
    const std::string margin = source.substr(0, source.find_first_not_of(" \t"));
    PlainCell cell;
    StatementScanner scanner;
    bool continuesCommand = false;
    std::istringstream lines(source);
    for (std::string line; std::getline(lines, line); cell.code += line + '\n') {
        if (line.starts_with(margin)) line.erase(0, margin.size());
        if (continuesCommand) {
            continuesCommand = line.insert(0, "# ").ends_with('\\');
            continue;
        }
        if (scanner.isInStatement()) {
            scanner.scan(line);
            continue;
        }
        const std::size_t indent = std::min(line.find_first_not_of(" \t"), line.size());
        const bool hasPrefix = beginsIpythonCommand(std::string_view(line).substr(indent));
        const std::size_t start = hasPrefix ? indent : assignedCommand(line).value_or(indent);
        if (line.compare(start, kTimed.size(), kTimed) == 0)
            line.erase(start, line.find_first_not_of(' ', start + kTimed.size()) - start);
        const std::string_view statement = std::string_view(line).substr(start);
        if (!beginsIpythonCommand(statement) && !(isOneLine && isBareCommand(statement)) &&
            scanner.scan(line) != '?')
            continue;
        scanner = {};
        continuesCommand = line.ends_with('\\');
        const char* value = line[start] == '!' ? "[]  # " : "None  # ";
        line.insert(start, start > indent ? value : indent > 0 ? "pass  # " : "# ");
        ++cell.skippedCommands;
    }
    return cell;
}

}  // namespace rondo
