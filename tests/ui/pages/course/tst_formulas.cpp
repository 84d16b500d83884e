// The glossary's formulas: how their plain text is read, and how they are typeset.
#include <QTest>
#include <QTextBrowser>

#include "engine/lessons/glossary.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "ui/pages/course/formula_parser.h"
#include "ui/pages/course/formula_picture.h"
#include "ui/pages/course/glossary_window.h"

namespace tst_formulas {

using namespace rondo;
using namespace rondo::ui;

namespace {

/// Fractions as [a|b], and variables in angle brackets.
QString structureOf(const FormulaRow& row) {
    using Kind = FormulaNode::Kind;
    QString text;
    for (const FormulaNode& node : row) {
        const QString inside = structureOf(node.parts);
        text += node.kind == Kind::Fraction   ? '[' + inside + '|' + structureOf(node.below) + ']'
                : node.kind == Kind::Root     ? "root{" + inside + '}'
                : node.kind == Kind::Group    ? '(' + inside + ')'
                : node.kind == Kind::Variable ? '<' + node.text + '>'
                                              : node.text;
        if (!node.subscript.empty()) text += "_{" + structureOf(node.subscript) + '}';
        if (!node.superscript.empty()) text += "^{" + structureOf(node.superscript) + '}';
    }
    return text;
}

}  // namespace

class TestFormulas final : public QObject {
    Q_OBJECT
    const Glossary glossary_ = *Glossary::read(test::sourcePath("resources/glossary.md"));

  private Q_SLOTS:
    void plainText_isReadWithTheUsualPrecedence_data() {
        QTest::addColumn<QString>("formula");
        QTest::addColumn<QString>("structure");
        const auto row = [](const char* formula, const char* structure) {
            QTest::newRow(formula) << formula << structure;
        };
        row("α + S/(Nβ)", "<α> + [<S>|<N><β>]");
        row("2(N−1)/N · S", "[2(<N>−1)|<N>] · <S>");
        row("N/g−1", "[<N>|<g>]−1");
        row("ratio = bytes before / bytes sent, so", "ratio = [bytes before|bytes sent], so");
        row("w + Σₖ nₖ·Δₖ / Σₖ nₖ", "<w> + [Σ_{<k>} <n>_{<k>}·Δ_{<k>}|Σ_{<k>} <n>_{<k>}]");
        row("1/√(1+τ)", "[1|root{1+<τ>}]");
        row("e^ε·β₁ᵏ·x_(k+1)", "<e>^{<ε>}·<β>_{1}^{<k>}·<x>_{<k>+1}");
        row("a ring; M/D/1 and 1F1B", "a ring\nM/D/1 and 1F1B");
        row("/ a/ (b √", "/ <a>/ (<b> √)");
        row("x / ", "<x> / ");
    }
    void plainText_isReadWithTheUsualPrecedence() {
        QFETCH(QString, formula);
        QFETCH(QString, structure);
        QStringList rows;
        for (const FormulaRow& row : parseFormula(formula)) rows << structureOf(row);
        QCOMPARE(rows.join('\n'), structure);
    }

    void everyFormula_fitsItsWell_atTheScreensResolution() {
        const QString folder = qEnvironmentVariable("RONDO_SCREENSHOTS");
        int number = 100;
        for (const GlossaryEntry& entry : glossary_.entries()) {
            const QString formula = QString::fromStdString(entry.formula);
            if (formula.isEmpty()) continue;
            const Theme& theme = Theme::light();
            const QImage picture = formulaPicture(formula, theme, 34 * theme.fontPixels, 2);
            if (!folder.isEmpty()) picture.save(folder + QString("/formula-%1.png").arg(++number));
            QCOMPARE(picture.width(), 68 * theme.fontPixels);
            for (int y = 20; y < picture.height() - 20; ++y)
                QVERIFY2(picture.pixelColor(picture.width() - 16, y) == theme.raised, entry.name.c_str());
            QVERIFY2(formula.count('(') == formula.count(')'), entry.name.c_str());
        }
    }

    void glossary_showsThePicture_andGivesScreenReadersTheText() {
        for (const Theme* theme : {&Theme::dark(), &Theme::projector()}) {
            GlossaryWindow window(glossary_, nullptr);
            window.setStyleSheet(windowSheet(*theme));
            setTheme(window, *theme);
            window.explain(theme->isDark ? "Adam" : "Pipeline bubble");
            test::keepPicture(window, "glossary-" + theme->name);
            const auto* text = window.findChild<QTextBrowser*>();
            const std::string& formula = glossary_.find(window.current().toStdString())->formula;
            QCOMPARE(text->accessibleDescription(), "Formula: " + QString::fromStdString(formula));
            QVERIFY(!text->document()
                         ->resource(QTextDocument::ImageResource, QUrl("formula"))
                         .value<QImage>()
                         .isNull());
        }
    }
};

RONDO_TEST(TestFormulas)

}  // namespace tst_formulas

#include "tst_formulas.moc"
