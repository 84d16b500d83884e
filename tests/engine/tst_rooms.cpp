// Each folder has a row in its README's table, and includes only folders above it there.
#include <QFile>
#include <QRegularExpression>
#include <QTest>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>

#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_rooms {

namespace fs = std::filesystem;

const fs::path kRoot = rondo::test::sourcePath();

std::vector<std::string> linesOf(const fs::path& file) {
    std::ifstream stream(file);
    std::vector<std::string> lines;
    for (std::string line; std::getline(stream, line);) lines.push_back(line);
    return lines;
}

/// A folder may include only folders whose place is not greater: its layer's row, and then its own.
using Place = std::pair<std::size_t, std::size_t>;

/// Folders as their tables name them ("| `comm/gloo/` …"). Only the engine has a table of layers.
std::map<std::string, Place> rowsOf(const std::string& top) {
    static const std::regex row("^\\| `(([a-z_]+)[a-z_/]*)/`.*");
    std::map<std::string, Place> rows;
    std::map<std::string, std::size_t> layers;
    std::size_t number = 0, layerPart = 1;  // in the table of layers, a subfolder is a layer of its own
    std::smatch found;
    for (const std::string& line : linesOf(kRoot / top / "README.md")) {
        if (line.starts_with("| Folder |")) layerPart = 2;
        if (!std::regex_match(line, found, row)) continue;
        const std::size_t layer =
            layers.emplace(top == "engine" ? found[layerPart].str() : top, number).first->second;
        rows[top + "/" + found[1].str()] = {layer, number++};
    }
    return rows;
}

/// The rule between the top folders, from the table in .github/CONTRIBUTING.md.
bool mayUse(const std::string& top, const std::string& other) {
    if (other == "net" || other == "ui" || other == "app") return top == other || top == "app";
    return other != "tests";
}

class TestRooms : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void folders_includeOnlyFoldersAboveThem_data() {
        QTest::addColumn<QString>("top");
        for (const char* top : {"engine", "net", "ui", "app"}) QTest::newRow(top) << top;
    }
    void folders_includeOnlyFoldersAboveThem() {
        QFETCH(QString, top);
        const auto rows = rowsOf(top.toStdString());
        QVERIFY2(rows.size() > 3, "the table of folders was not found");
        static const std::regex include("^#include (?!<net/if)[<\"]([a-z_0-9/]+)/[a-z_0-9]+\\.h[>\"].*");
        QStringList problems;
        for (const auto& entry : fs::recursive_directory_iterator(kRoot / top.toStdString())) {
            if (entry.path().extension() != ".h" && entry.path().extension() != ".cpp") continue;
            const std::string file = fs::relative(entry.path(), kRoot).string();
            const std::string folder = fs::path(file).parent_path().string();
            // Headers at the top are for all folders and include none of them.
            if (folder == top.toStdString()) continue;
            if (!rows.contains(folder)) {
                problems << QString::fromStdString(folder + " has no row");
                continue;
            }
            std::smatch found;
            for (const std::string& line : linesOf(entry.path())) {
                if (!std::regex_match(line, found, include)) continue;
                const auto other = rows.find(found[1]);
                if (other == rows.end() ? !mayUse(top.toStdString(), *fs::path(found[1].str()).begin())
                                        : other->second > rows.at(folder))
                    problems << QString::fromStdString(file + " must not include " + found[1].str() + '/');
            }
        }
        problems.removeDuplicates();
        QVERIFY2(problems.isEmpty(), qPrintable("\n" + problems.join('\n')));
    }

    void sources_mentionEarlierReleasesOnlyInStored() {
        const QRegularExpression mention(
            R"(\b(Rondo|version|releases?( up to)?|as in|before|since) 0\.\d+(?![\d%])\b(?! ?[mµ]?s\b)|)"
            R"(\b(earlier|older|previous|first|released) (releases?|versions?|Rondo)\b|\bolder (host|worker|viewer|program))",
            QRegularExpression::CaseInsensitiveOption);
        QVERIFY(mention.match("as Rondo 0.7 did").hasMatch() && mention.match("Older releases").hasMatch());
        const QRegularExpression lineBreak(R"(\s*\n\s*(//+<?)?\s*)");
        QStringList problems;
        for (const char* top : {"engine", "net", "ui", "app"})
            for (const auto& entry : fs::recursive_directory_iterator(kRoot / top)) {
                const QString file = QString::fromStdString(fs::relative(entry.path(), kRoot).string());
                if ((!file.endsWith(".h") && !file.endsWith(".cpp")) || file.startsWith("engine/stored/"))
                    continue;
                QFile source(entry.path().c_str());
                QVERIFY(source.open(QIODevice::ReadOnly));
                const auto found = mention.match(QString::fromUtf8(source.readAll()).replace(lineBreak, " "));
                if (found.hasMatch()) problems << file + ": " + found.captured();
            }
        QVERIFY2(problems.isEmpty(), qPrintable("\n" + problems.join('\n')));
    }

    /// The linker keeps one of two inline functions with the same name, so such types corrupt each other.
    void types_haveOneDefinitionInTheirNamespace() {
        const std::regex opens(R"(namespace ([\w:]*) ?\{)");
        const std::regex defines(R"((?:struct|class|union|enum class|enum) (\w+)(?: final)? [:{].*)");
        std::map<std::string, fs::path> definitions;
        for (const char* top : {"engine", "net", "ui", "app"})
            for (const auto& entry : fs::recursive_directory_iterator(kRoot / top)) {
                if (entry.path().extension() != ".h" && entry.path().extension() != ".cpp") continue;
                std::vector<std::string> scopes{""};
                std::smatch found;
                for (const std::string& line : linesOf(entry.path())) {
                    if (line.empty() || line.front() == ' ') continue;
                    if (std::regex_match(line, found, opens)) {
                        // An unnamed namespace belongs to its file.
                        const std::string name = found.length(1) > 0 ? found[1].str() : entry.path().string();
                        scopes.push_back(scopes.back() + "::" + name);
                    } else if (line.starts_with("}  // namespace") && scopes.size() > 1) {
                        scopes.pop_back();
                    } else if (std::regex_match(line, found, defines)) {
                        const auto& [type, file] =
                            *definitions.emplace(scopes.back() + "::" + found[1].str(), entry.path()).first;
                        QVERIFY2(
                            file == entry.path(),
                            (type + " is in " + file.string() + " and " + entry.path().string()).c_str());
                    }
                }
            }
        QVERIFY(definitions.contains("::rondo::Report") && definitions.contains("::rondo::ui::ChartAxis"));
    }
};

RONDO_TEST(TestRooms)

}  // namespace tst_rooms

#include "tst_rooms.moc"
