// A study's table for a thesis.
#include <algorithm>
#include <array>

#include "engine/base/svg.h"
#include "engine/base/text.h"
#include "engine/exports/study_export.h"

namespace rondo {

namespace {

/// How a markup language writes the parts of the table.
struct TableMarkup {
    std::string (*escaped)(const std::string& text);
    const char *boldBegin, *boldEnd;
};

/// pdfLaTeX reads accented Latin letters, but neither Greek ones nor these signs.
std::string latexFor(char32_t character) {
    static constexpr std::array kGreek{
        "alpha", "beta",   "gamma",   "delta",  "varepsilon", "zeta",      "eta",  "theta", "iota",
        "kappa", "lambda", "mu",      "nu",     "xi",         "mathit{o}", "pi",   "rho",   "varsigma",
        "sigma", "tau",    "upsilon", "varphi", "chi",        "psi",       "omega"};
    static constexpr auto kSigns =
        std::to_array<std::pair<char32_t, const char*>>({{U'\\', "\\textbackslash{}"},
                                                         {U'^', "\\textasciicircum{}"},
                                                         {U'~', "\\textasciitilde{}"},
                                                         {U'<', "\\textless{}"},
                                                         {U'>', "\\textgreater{}"},
                                                         {U'|', "\\textbar{}"},
                                                         {U'"', "\\texttt{\\char34}"},
                                                         {U'`', "\\texttt{\\char18}"},
                                                         {U'[', "{[}"},
                                                         {U'*', "{*}"},
                                                         {U'±', "$\\pm$"},
                                                         {U'×', "$\\times$"},
                                                         {U'²', "$^2$"},
                                                         {U'₁', "$_1$"},
                                                         {U'₂', "$_2$"},
                                                         {U'µ', "$\\mu$"},
                                                         {U'−', "$-$"},
                                                         {U'≤', "$\\le$"},
                                                         {U'≥', "$\\ge$"},
                                                         {U'≈', "$\\approx$"},
                                                         {U'∞', "$\\infty$"},
                                                         {U'→', "$\\to$"},
                                                         {U'Δ', "$\\Delta$"},
                                                         {U'\u00a0', "~"},
                                                         {U'\u202f', "\\,"},
                                                         {U'\u2009', "\\,"}});
    if (character >= U'α' && character <= U'ω') return std::string("$\\") + kGreek[character - U'α'] + '$';
    if (const auto sign = std::ranges::find(kSigns, character, &std::pair<char32_t, const char*>::first);
        sign != kSigns.end())
        return sign->second;
    std::string text = std::u32string_view(U"#$%&_{}").contains(character) ? "\\" : "";
    appendCharacter(text, character);
    return text;
}

std::string escapedForLatex(const std::string& text) {
    const std::string plain = svg::plain(text);
    std::string escaped;
    for (std::string_view rest = plain; !rest.empty();) escaped += latexFor(takeCharacter(rest));
    return escaped;
}

std::string escapedForMarkdown(const std::string& text) {
    std::string escaped;
    for (const char c : svg::plain(text)) {
        if (std::string_view("\\`*_[]<>|&~$#").contains(c)) escaped += '\\';
        escaped += c;
    }
    return escaped;
}

std::string markedCell(const StudyCell& cell, const TableMarkup& markup) {
    if (cell.finished.empty()) return "–";
    std::string text = cell.mean.empty() ? "–" : markup.escaped(cell.mean);
    if (cell.isBest) text = markup.boldBegin + text + markup.boldEnd;
    if (!cell.deviation.empty()) text += markup.escaped(" ± " + cell.deviation);
    if (!cell.isComplete())
        text += " (" + std::to_string(cell.finished.size()) + " of " + std::to_string(cell.planned) + ')';
    if (cell.diverged > 0) text += " (" + std::to_string(cell.diverged) + " diverged)";
    return text;
}

bool namesRows(const StudyGrid& grid) {
    return grid.rows.size() > 1 || !grid.rows.front().empty();
}

/// The heading and then each row, with `between` between their cells.
std::vector<std::string> markedLines(const StudyGrid& grid, const TableMarkup& markup, const char* between) {
    std::vector<std::string> lines(grid.rows.size() + 1);
    for (std::size_t row = 0; row < grid.rows.size(); ++row) lines[row + 1] = markup.escaped(grid.rows[row]);
    for (std::size_t column = 0; column < grid.columns.size(); ++column) {
        const char* before = column > 0 || namesRows(grid) ? between : "";
        lines.front() += before + markup.escaped(grid.columns[column]);
        for (std::size_t row = 0; row < grid.rows.size(); ++row)
            lines[row + 1] += before + markedCell(grid.at(row, column), markup);
    }
    return lines;
}

std::string captionOfGrid(const StudyGrid& grid) {
    const auto isPartial = [](const StudyCell& cell) { return !cell.isComplete() && !cell.finished.empty(); };
    const auto isEmpty = [](const StudyCell& cell) { return cell.mean.empty(); };
    return grid.titleOf(grid.metric) + ". " + grid.legend +
           (std::ranges::any_of(grid.cells, isPartial)
                ? " A cell with missing runs says how many have finished."
                : "") +
           (std::ranges::any_of(grid.cells, isEmpty)
                ? " A dash means that no run has finished, or that a run has no such value."
                : "");
}

}  // namespace

std::string studyLatex(const StudyGrid& grid) {
    const std::vector<std::string> lines = markedLines(grid, {escapedForLatex, "\\textbf{", "}"}, " & ");
    std::string text =
        "% This table needs \\usepackage{booktabs}.\n\\begin{table}\n  \\centering\n  \\caption{" +
        escapedForLatex(captionOfGrid(grid)) +
        "}\n  \\smallskip\n  \\small\n  \\setlength{\\tabcolsep}{4pt}\n  \\begin{tabular}{" +
        (namesRows(grid) ? "l" : "") + std::string(grid.columns.size(), 'c') + "}\n    \\toprule\n";
    for (const std::string& line : lines)
        text += "    " + line + (&line == &lines.front() ? " \\\\\n    \\midrule\n" : " \\\\\n");
    return text + "    \\bottomrule\n  \\end{tabular}\n\\end{table}\n";
}

std::string studyMarkdown(const StudyGrid& grid) {
    std::vector<std::string> lines = markedLines(grid, {escapedForMarkdown, "**", "**"}, " | ");
    std::string rule = namesRows(grid) ? "--- | ---:" : "---:";
    for (std::size_t column = 1; column < grid.columns.size(); ++column) rule += " | ---:";
    lines.insert(lines.begin() + 1, rule);
    std::string text = escapedForMarkdown(captionOfGrid(grid)) + "\n\n";
    for (const std::string& line : lines) text += "| " + line + " |\n";
    return text;
}

}  // namespace rondo
