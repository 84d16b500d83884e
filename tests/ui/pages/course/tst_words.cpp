// Every term that the window shows has an entry in the glossary, and F1 finds it.
#include <QComboBox>
#include <QDir>
#include <QHeaderView>
#include <QListWidget>
#include <QTabBar>
#include <QTableView>
#include <QTest>
#include <QTextBrowser>
#include <set>

#include "engine/lessons/glossary.h"
#include "engine/lessons/lesson.h"
#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/phases.h"
#include "ui/pages/course/glossary_window.h"
#include "ui/pages/course/player/lesson_list.h"
#include "ui/pages/course/word_finder.h"
#include "ui/pages/course/word_picture.h"
#include "ui/run/form/setup_form.h"
#include "ui/run/settings/topologies.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/client_panel.h"
#include "ui/views/panels/comparison_panel.h"

namespace tst_words {

using namespace rondo;
using namespace rondo::ui;

class TestWords final : public QObject {
    Q_OBJECT
    const Glossary glossary_ = *Glossary::read(test::sourcePath("resources/glossary.md"));
    QStringList missing_;
    void look(const QString& shown) {
        if (!shown.isEmpty() && !glossary_.find(shown.toStdString())) missing_ << shown;
    }

  private Q_SLOTS:
    void init() { missing_.clear(); }

    void phasesAndTopologies_areExplained() {
        for (int phase = 0; phase < kPhases; ++phase)
            for (const bool fused : {false, true}) look(phaseName(static_cast<Phase>(phase), fused));
        for (const Topology& topology : topologiesFor({})) look(glossaryName(topology.algorithm));
        QVERIFY2(missing_.isEmpty(), qPrintable(missing_.join(", ")));
    }

    void tabsAndColumns_areExplained() {
        const test::WindowFolder folder;
        const auto window = folder.open(false);
        for (const QTabBar* tabs : window->findChildren<QTabBar*>())
            for (int i = 0; i < tabs->count(); ++i) {
                if (auto* row = qobject_cast<QTabWidget*>(tabs->parentWidget())) row->setTabVisible(i, true);
                const QPoint place = tabs->tabRect(i).center();
                look(wordAt(*tabs, &place));
            }
        for (const QWidget* panel : std::initializer_list<QWidget*>{window->findChild<ComparisonPanel*>(),
                                                                    window->findChild<ClientPanel*>()})
            for (const QTableView* table : panel->findChildren<QTableView*>()) {
                const QHeaderView* head = table->horizontalHeader();
                for (int column = 0; column < head->count(); ++column) {
                    // Also of hidden columns, which have no place.
                    QString name = head->model()->headerData(column, Qt::Horizontal).toString();
                    look(name.remove(QRegularExpression(" [0-9.]+%$")));
                }
            }
        QVERIFY2(missing_.isEmpty(), qPrintable(missing_.join(", ")));
    }

    void axesOfTheCurves_areExplained() {
        const test::WindowFolder folder;
        const auto window = folder.open(false);
        auto* axes = window->findChild<CurvePlot*>()->findChild<QComboBox*>();
        for (int i = 0; i < axes->count(); ++i) {
            axes->setCurrentIndex(i);
            QVERIFY(!wordAt(*axes).isEmpty());
            look(wordAt(*axes));
        }
        QVERIFY2(missing_.isEmpty(), qPrintable(missing_.join(", ")));
    }

    void lessonsOfWords_areThere() {
        std::set<QString> lessons;
        for (const LessonEntry& lesson : findLessons(test::sourcePath("resources/lessons")))
            lessons.insert(lesson.name);
        for (const GlossaryEntry& entry : glossary_.entries())
            QVERIFY2(entry.lesson.empty() || lessons.contains(QString::fromStdString(entry.lesson)),
                     entry.lesson.c_str());
    }

    void picturesOfWords_areDrawn() {
        QVERIFY(QDir().mkpath(test::buildPath("tests/screenshots")));
        int drawn = 0;
        for (const GlossaryEntry& entry : glossary_.entries()) {
            QCOMPARE(entry.picture.empty(), entry.caption.empty());
            if (entry.picture.empty()) continue;
            const QImage picture = wordPicture(QString::fromStdString(entry.picture), Theme::light(), 440);
            QVERIFY2(!picture.isNull() && !picture.allGray(), entry.name.c_str());
            QVERIFY(picture.save(QString(test::buildPath("tests/screenshots/word-%1.png")).arg(++drawn)));
        }
        QVERIFY(drawn > 0);
        for (const char* wrong :
             {"", "photo", "links workers=-1", "schedule gpipe", "lanes a=X", "values a=b"})
            QVERIFY2(wordPicture(wrong, Theme::light(), 440).isNull(), wrong);
    }

    void lessons_knowEveryPanel() {
        const test::WindowFolder folder;
        const auto window = folder.open(false);
        std::set<std::string> panels{"chunks"};  // LessonPanel shows the topology with a scrubber for it
        for (const QWidget* widget : window->findChildren<QWidget*>())
            if (const QVariant name = widget->property("view"); name.isValid())
                panels.insert(name.toString().toStdString());
        std::set<std::string> named{"answer"};  // only the Lab has its results
        for (const std::string_view name : kPanelNames)
            named.insert(panelNameFor(QString::fromUtf8(name)).toStdString());
        QCOMPARE(panels, named);
    }

    void f1_explainsWhatHasTheKeyboard() {
        const test::WindowFolder folder;
        const auto window = folder.open(false);
        window->show();
        QVERIFY(QTest::qWaitForWindowExposed(window.get()));
        window->activateWindow();
        window->setup().goTo("algorithm.collective");
        QTRY_VERIFY(window->setup().editor("algorithm.collective")->field()->hasFocus());
        QTest::keyClick(window->setup().editor("algorithm.collective")->field(), Qt::Key_F1);
        auto* words = window->findChild<GlossaryWindow*>();
        QTRY_VERIFY(words->isVisible());
        QCOMPARE(words->current(), QString("Ring all-reduce"));
        QVERIFY(words->findChild<QTextBrowser*>()->toPlainText().contains("Patarasuk"));
    }

    void search_findsNamesBeforeTexts() {
        GlossaryWindow words(glossary_, nullptr);
        words.explain("algorithm.mode=stale");
        QCOMPARE(words.current(), QString("Stale-synchronous parallel (SSP)"));
        QTest::keyClicks(words.findChild<QLineEdit*>(), "straggler");
        auto* names = words.findChild<QListWidget*>();
        QVERIFY(names->count() > 1);
        QCOMPARE(names->item(0)->text(), QString("Straggler"));
        QCOMPARE(words.current(), QString("Straggler"));
    }
};

RONDO_TEST(TestWords)

}  // namespace tst_words

#include "tst_words.moc"
