// Lays out a grammar's help text, for --help and for man(1).
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <memory>
#include <sstream>

#include "app/command_line/self_description.h"
#include "engine/base/version.h"

namespace rondo {

namespace {

/// The standard name and the kind of value: "--stages INT in [1 - 8]".
std::string usageOf(const CLI::Option& option) {
    if (option.get_items_expected_max() == 0) return option.get_name();
    const std::string type = option.get_type_name();  // a validator appends its own text after a colon
    const bool validated =
        type.starts_with("INT:") || type.starts_with("FLOAT:") || type.starts_with("TEXT:");
    return option.get_name() + " " + (validated ? type.substr(type.find(':') + 1) : type);
}

std::string helpOf(const CLI::Option& option) {
    std::string help = option.get_description() + ".";
    if (option.get_required() && !option.get_positional()) help += " Required.";
    if (!option.get_default_str().empty()) help += " Default: " + option.get_default_str() + ".";
    if (option.get_lnames().size() > 1) help += " Alias: --" + option.get_lnames().back() + ".";
    if (!option.get_snames().empty()) help += " Short form: -" + option.get_snames().front() + ".";
    return help;
}

std::string helpOf(const CLI::App& command) {
    const auto& aliases = command.get_aliases();
    return command.get_description() + "." + (aliases.empty() ? "" : " Alias: " + aliases.front() + ".");
}

/// Two columns that fit an 80-column terminal.
class WrappedHelp : public CLI::Formatter {
  public:
    std::string make_option(const CLI::Option* option, bool /*positional*/) const override {
        return row(usageOf(*option), helpOf(*option));
    }
    std::string make_subcommand(const CLI::App* command) const override {
        return row(command->get_name(), helpOf(*command));
    }

  private:
    static std::string row(const std::string& name, const std::string& help) {
        constexpr std::size_t kIndent = 21, kWidth = 80;
        std::string text, line = "  " + name;
        std::istringstream words(help);
        bool first = true;
        for (std::string word; words >> word; first = false) {
            if (first ? line.size() >= kIndent : line.size() + 1 + word.size() > kWidth) {
                text.append(line).append("\n");
                line.clear();
            }
            line.resize(std::max(line.size(), kIndent), ' ');
            line.append(" ").append(word);
        }
        return text + line + "\n";
    }
};

/// Text for roff, where a backslash, a hyphen and a dot or quote at the beginning of a line have a meaning.
std::string roff(const std::string& text) {
    std::string result;
    for (const char c : text) {
        const bool begins = result.empty() || result.back() == '\n';
        if (begins && (c == '.' || c == '\'')) result += "\\&";
        if (c == '\\')
            result += "\\e";
        else if (c == '-')
            result += "\\-";
        else
            result += c;
    }
    return result;
}

std::string bold(const std::string& text) {
    return "\\fB" + roff(text) + "\\fR";
}

std::string optionsOf(const CLI::App& command) {
    std::string text;
    for (const std::string& group : command.get_groups()) {
        if (group.empty()) continue;  // hidden
        if (group != "Options") text += ".PP\n" + roff(group) + ":\n";
        for (const CLI::Option* option : command.get_options())
            if (option->get_group() == group && !(command.get_parent() && option == command.get_help_ptr()))
                text += ".TP\n" + bold(usageOf(*option)) + "\n" + roff(helpOf(*option)) + "\n";
    }
    if (!command.get_footer().empty()) text += ".PP\n.nf\n" + roff(command.get_footer()) + "\n.fi\n";
    return text;
}

/// Each command that --help shows, those of `bench` too. `name`: with the program's.
std::string commandsOf(const CLI::App& app, const std::string& name) {
    std::string text;
    for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
        if (command->get_group().empty()) continue;
        const std::string whole = name + " " + command->get_name();
        text += ".SS " + roff(whole) + "\n" + roff(helpOf(*command)) + "\n" + optionsOf(*command) +
                commandsOf(*command, whole);
    }
    return text;
}

}  // namespace

void useWrappedHelp(CLI::App& app) {
    const auto formatter = std::make_shared<WrappedHelp>();
    formatter->label("SUBCOMMAND", "COMMAND");
    formatter->label("Positionals", "Arguments");
    app.formatter(formatter);
}

std::string manualPage(const CLI::App& app, const std::string& name, const std::string& date) {
    std::string title = name, other = name == "rondo" ? "rondo-cli" : "rondo";
    for (char& c : title) c = static_cast<char>(std::toupper(c));
    const std::string commands = commandsOf(app, name);
    std::string page = ".TH " + roff(title) + " 1 " + date + " \"Rondo " + programVersion() + "\"\n";
    page += ".SH NAME\n" + roff(name) + " \\- " + roff(app.get_description()) + "\n";
    page += ".SH SYNOPSIS\n" + bold(name) + (commands.empty() ? "" : " \\fIcommand\\fR");
    for (const CLI::Option* option : app.get_options())
        if (option->get_positional()) page += " [\\fI" + roff(option->get_name(true)) + "\\fR]";
    page += " [\\fIoption\\fR ...]\n.SH OPTIONS\n" + optionsOf(app);
    if (!commands.empty()) page += ".SH COMMANDS\n" + commands;
    page += ".SH EXIT STATUS\n.TP\n0\nSuccess.\n.TP\n1\n";
    page += commands.empty()
                ? "No display is available, or a screenshot could not be saved.\n"
                : "The run failed, an output could not be written, or a connection was refused or lost.\n";
    page += ".TP\n2\nAn argument, a setting or an input file is invalid.\n";
    if (!commands.empty())
        page +=
            ".TP\n130\nAborted by a second Ctrl\\-C. The first stops a run at its next step, with exit code "
            "0.\n";
    return page + ".SH SEE ALSO\n" + bold(other) + "(1)\n";
}

}  // namespace rondo
