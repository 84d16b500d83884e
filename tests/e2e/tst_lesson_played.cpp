// Every lesson as a student who answers wrongly plays it: by mouse, with real runs, up to the last page. Its
// claims must hold on those runs. By default three are played, in the projector theme, which is the tightest.
// `tests/run --all` plays all, and again in the light theme. RONDO_SCREENSHOTS=FOLDER saves every page.
#include <QDir>
#include <QScrollArea>
#include <QTest>

#include "engine/lessons/lesson_check.h"
#include "engine/stored/stored_lessons.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/lesson_student.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/views/panels/message_bar.h"

namespace tst_lesson_played {

using namespace rondo;
using namespace rondo::ui;

class TestLessonPlayed final : public QObject {
    Q_OBJECT
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
    QStringList problems_;

    void report(const QString& problem) {
        problems_ << QString("page %1: %2").arg(test::LessonStudent(*window_).page() + 1).arg(problem);
    }

    void checkLooks(const QString& theme, const char* moment) {
        const test::LessonStudent student(*window_);
        const Lesson& lesson = student.player().lesson();
        if (const QString folder = qEnvironmentVariable("RONDO_SCREENSHOTS"); !folder.isEmpty())
            window_->grab().save(QString("%1/%2-%3-%4%5.png")
                                     .arg(folder, QString::fromStdString(lesson.name), theme)
                                     .arg(student.page() + 1, 2, 10, QChar('0'))
                                     .arg(moment));
        if (window_->size() != QSize(1366, 768)) report("the window has grown");
        if (window_->place() != Place::Course) report("the lesson has left Course");
        if (window_->messages().count() > 0) report("message: " + window_->messages().text());
        if (student.screen().stage().isEmpty()) report("the stage is empty");
        const StageView* view = student.screen().stage().view();
        // Until one of its runs exists, a view has only their placeholders to show.
        const bool hasRun = view && std::ranges::any_of(view->scene().runs, &StageRun::hasMetrics);
        if (student.player().page().view && (!view || (hasRun && view->isBlank())))
            report("the view is blank");
        if (lesson.format == 1) return;  // it was written for a column that scrolls
        for (const QString& problem : test::textProblems(*window_)) report(theme + ": " + problem);
        for (const auto* area : student.screen().findChildren<QAbstractScrollArea*>())
            if (area->isVisible() &&
                area->verticalScrollBar()->maximum() + area->horizontalScrollBar()->maximum() > 0)
                report(theme + ": " + area->accessibleName() + " scrolls");
    }

    void checkPage() {
        const test::LessonStudent student(*window_);
        const LessonPage& page = student.player().page();
        for (const QString& contradiction : student.player().contradictions()) report(contradiction);
        for (const LessonOutcome& outcome : student.player().outcomes()) {
            if (!outcome.correct) report("an outcome has no verdict");
            if (outcome.correct.value_or(false) && outcome.question.hasOptions())
                report("a wrong answer counts as correct");
        }
        const StageView* view = student.screen().stage().view();
        if (!view) return;
        if (view->isBlank()) report("the view of the completed page is blank");
        const std::vector<StageNote>& shown = view->scene().notes;
        for (const LessonNote& note : page.view->notes)
            if (std::ranges::none_of(shown, [&](const auto& one) { return one.note.line == note.line; }) ||
                view->anchorOf(note).isEmpty())
                report(QString("the note on line %1 is not drawn").arg(note.line));
    }

    void playToTheLastPage(const Theme& theme) {
        const test::LessonStudent student(*window_);
        window_->setTheme(theme);
        for (;;) {
            QVERIFY(student.waitForRuns());
            if (student.player().step() != LessonPlayer::Step::Next) checkLooks(theme.name, "-before");
            QVERIFY2(student.completePage(), student.player().page().title.c_str());
            QCoreApplication::processEvents();
            checkLooks(theme.name, "");
            checkPage();
            if (student.player().step() == LessonPlayer::Step::Finish) return;
            QVERIFY(student.clickMain());
        }
    }

    void openWindow() {
        problems_.clear();
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
    }

  private Q_SLOTS:
    void initTestCase() { QApplication::setStyle(QStringLiteral("Fusion")); }
    void cleanup() { window_.reset(); }

    void lesson_isPlayedToItsEnd_data() {
        QTest::addColumn<QString>("file");
        QFileInfoList files = QDir(test::sourcePath("resources/lessons")).entryInfoList({"[0-9]*.md"});
        files.prepend(QFileInfo(test::sourcePath("tests/app/released/lesson.md")));
        for (const QFileInfo& file : files) QTest::newRow(qPrintable(file.fileName())) << file.filePath();
    }
    void lesson_isPlayedToItsEnd() {
        const bool again = test::exhaustive() || !qEnvironmentVariableIsEmpty("RONDO_SCREENSHOTS");
        if (!again) SKIP_UNLESS_ROW("03-ring.md", "05-pipeline.md", "14-cluster.md");
        openWindow();
        if (QTest::currentTestFailed()) return;
        QFETCH(QString, file);
        const RunSpec labSettings = window_->document().validSpec();
        window_->openLesson(file);
        QVERIFY2(window_->inLesson(), qPrintable(window_->messages().text()));
        const test::LessonStudent student(*window_);
        playToTheLastPage(Theme::projector());
        if (QTest::currentTestFailed()) return;
        for (const Problem& problem : checkResults(student.player().lesson(), file.toStdString(),
                                                   student.player().results().reports()))
            problems_ << QString::fromStdString(problem.text());
        if (again) {  // without the answers, but with the runs
            QVERIFY(student.goTo(0));
            student.player().restore({});
            playToTheLastPage(Theme::light());
        }
        problems_.removeDuplicates();
        for (const QString& problem : std::as_const(problems_)) qWarning("%s", qPrintable(problem));
        QVERIFY(problems_.isEmpty());

        QVERIFY(student.clickMain());
        QTRY_VERIFY(!window_->inLesson());
        const Lesson& lesson = student.player().lesson();
        const QString stored = folder_->session().text(progressKeyOf(lesson.name, lesson.format).c_str());
        QVERIFY(LessonProgress::from(stored).finished);
        QVERIFY(window_->document().validSpec() == labSettings);
    }
};

RONDO_TEST(TestLessonPlayed)

}  // namespace tst_lesson_played

#include "tst_lesson_played.moc"
