// A lecture in the window: its pages keep their runs, edits can be undone, and a presentation gives nothing
// away.
#include <QComboBox>
#include <QDirIterator>
#include <QDropEvent>
#include <QLineEdit>
#include <QMimeData>
#include <QProcess>
#include <QSlider>

#include "engine/lessons/view_kinds.h"
#include "tests/support/test_main.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/lesson_student.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/slide_deck.h"
#include "tests/support/window/text_audit.h"
#include "tests/support/window/window_folder.h"
#include "ui/html/lesson_page.h"
#include "ui/html/lesson_slides.h"
#include "ui/pages/course/editor/question_dialog.h"
#include "ui/pages/course/editor/typed_field.h"
#include "ui/pages/course/lesson_column.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/timeline/scrubber.h"

namespace tst_lecture {

using namespace rondo;
using namespace rondo::ui;
using namespace rondo::test;
using Step = LessonPlayer::Step;

class TestLecture final : public QObject {
    Q_OBJECT
    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

    QString file() const { return folder_->path("Week 6/Week 6.md"); }
    LessonPlayer& player() const { return *window_->lessons().player(); }
    LessonScreen& screen() const { return *window_->lessons().screen(); }
    const Lesson& lesson() const { return player().lesson(); }
    QMap<QString, QByteArray> files() const {
        QMap<QString, QByteArray> all;
        for (QDirIterator next(folder_->path("Week 6"), QDir::Files, QDirIterator::Subdirectories);
             next.hasNext();) {
            const QString name = QDir(folder_->path("")).relativeFilePath(next.next());
            all[name] = folder_->read(name);
        }
        return all;
    }
    bool waitForRun() const {
        return QTest::qWaitFor([this] { return !window_->controller().busy() && window_->store().over(); },
                               120'000);
    }
    bool run() const {
        window_->showPlace(Place::Lab);
        window_->startRun();
        return waitForRun();
    }
    bool runRing(int workers) const {
        window_->document().change("workers", workers, false);
        return run();
    }
    bool add() const {
        const std::size_t before = window_->lessons().player() ? lesson().pages.size() : 1;
        settleLayouts();
        if (!clickOn(*window_, "Add to lecture")) return false;
        settleLayouts();
        if (window_->lessons().player() && lesson().pages.size() == before + 1) return true;
        qWarning("%s", qPrintable(window_->messages().text()));
        return false;
    }
    bool showPage(int page) const {
        window_->showPlace(Place::Course);
        window_->messages().dismissAll();
        settleLayouts();
        QTest::mouseClick(screen().findChildren<QAbstractButton*>("pageTile").at(page), Qt::LeftButton);
        return LessonStudent(*window_).waitForRuns() && player().progress().page == page;
    }
    void press(Qt::Key key, Qt::KeyboardModifiers modifiers = {}) const {
        QTest::keyClick(window_->focusWidget(), key, modifiers);
        settleLayouts();
    }
    QString paintedOnStage() const {
        QStringList all;
        for (const PaintedText& painted : TextRecorder::record(*screen().stage().view())) all << painted.text;
        return all.join(' ');
    }
    bool addNumberQuestion() const {
        if (!clickOn(screen(), "+ Question")) return false;
        QuestionDialog& dialog = *window_->findChild<QuestionDialog*>();
        QTest::keyClicks(dialog.findChild<QLineEdit*>("questionText"), "How long?");
        if (!clickOn(dialog, "Number")) return false;
        auto* pages = dialog.findChild<QComboBox*>("revealingPage");
        pages->setCurrentIndex(pages->count() - 1);
        settleLayouts();
        keepPicture(dialog, "lecture-number");
        if (!clickOn(dialog, "Add")) return false;
        settleLayouts();
        window_->activateWindow();
        return QTest::qWaitForWindowActive(window_.get()) && player().page().question.has_value();
    }

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>(kEngine);
        QDir().mkpath(folder_->path("Week 6"));
        folder_->session().keep(
            kLectureKey, folder_->write("Week 6/Week 6.md", "# Week 6\nFormat: 3\n## Welcome\nHello.\n"));
        window_ = folder_->open();
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        RunSpec ring = *loadRunSpec(sourcePath("resources/runs/simulated-ring-8.json"));
        ring.stop = {.steps = 8};
        window_->document().replace(ring, {});
    }
    void cleanup() { window_.reset(); }

    void aMissingRun_blocksOnlyItsPage_andIsPreparedOnlyIfItCanBeRepeated() {
        QVERIFY(runRing(2) && add() && runRing(3) && add());
        window_->document().change("stop.steps", 2000, false);
        window_->controller().step(window_->document().validSpec());
        QTRY_COMPARE_WITH_TIMEOUT(window_->controller().state(), RunController::State::Paused, 60'000);
        window_->controller().injectFault({.kind = FaultKind::Kill, .worker = 1});
        window_->controller().resume();
        QVERIFY(waitForRun() && !window_->store().faults().empty() && add());
        window_->document().change("stop.steps", 4, false);
        window_->document().change("run_on", "threads", false);
        QVERIFY(run() && add());
        const auto whole = files();
        for (const int page : {3, 4}) {
            QVERIFY(showPage(page) && !screen().stage().view()->isBlank());
            keepPicture(*window_, QString("lecture-kept-%1").arg(page));
        }
        window_->lessons().restart();
        QCOMPARE(files(), whole);

        const std::vector<LessonRun> runs = lesson().runs;
        for (const int run : {0, 2, 3}) QVERIFY(QFile::remove(QString::fromStdString(runs[run].recording)));
        window_->openLesson(file());
        QVERIFY(showPage(2) && player().step() == Step::Next && paintedOnStage().contains("Step time"));
        QVERIFY(showPage(3) && comesToShow(screen(), "because it was changed or stopped by hand"));
        keepPicture(*window_, "lecture-missing");
        QVERIFY(showPage(4) && comesToShow(screen(), "because it ran on real workers"));
        QVERIFY(showPage(1) && !paintedOnStage().contains("Step time"));
        QVERIFY(clickOn(*window_, "Prepare 1 run") && comesToShow(*window_, "Missing: 2 recordings"));
        QVERIFY(showPage(1) && paintedOnStage().contains("Step time"));
        QCOMPARE(files().size(), whole.size() - 2);

        QVERIFY(QFile::remove(QString::fromStdString(runs[3].preset)));
        window_->openLesson(file());
        QVERIFY(showPage(4) && comesToShow(screen(), "its settings are missing too"));
    }

    void tickedRuns_areThePage_andMoreThanTwoAreAChart() {
        QVERIFY(runRing(2) && runRing(3) && runRing(4));
        window_->panels().show({"compare"});
        QVERIFY(add());
        QCOMPARE(lesson().pages.back().view->runs.size(), 1);
        for (const KeptRuns::Entry& entry : std::vector(window_->kept().entries())) {
            window_->kept().setShown(entry.id, false);
            window_->kept().setShown(entry.id, true);
        }
        window_->kept().rename(window_->kept().entries().front().id, "The {{small}} one");
        QVERIFY(add() && showPage(2));
        QCOMPARE(player().page().view->kind, "bars");
        QVERIFY(
            paintedOnStage().contains(QRegularExpression(R"(The \{\{small\}\} one.*3 workers.*4 workers)")));
        keepPicture(*window_, "lecture-chart");
    }

    void aPage_hasTheQuantityAndTheAxisOfTheCurves() {
        QVERIFY(runRing(2));
        window_->panels().feature("curves");
        auto& curves = window_->panels().get<CurvePlot>();
        for (const Along along : {Along::Bytes, Along::Epochs, Along::Seconds}) {
            window_->showPlace(Place::Lab);
            curves.setAlong(along);
            QVERIFY(add() && showPage(static_cast<int>(lesson().pages.size()) - 1));
            const QMap<Along, QString> names{
                {Along::Bytes, "bytes sent"}, {Along::Epochs, "Epoch"}, {Along::Seconds, "Simulated time"}};
            QVERIFY2(paintedOnStage().contains(names[along]) && paintedOnStage().contains("Test accuracy"),
                     qPrintable(paintedOnStage()));
            QVERIFY(!screen().stage().view()->isBlank());
        }
        for (const CurveQuantity quantity : curves.canvas().offeredPlots()) {
            window_->showPlace(Place::Lab);
            curves.canvas().reveal(quantity);
            QVERIFY(add() && showPage(static_cast<int>(lesson().pages.size()) - 1));
            QCOMPARE(player().page().view->option("y"), infoOf(quantity).column);
            QVERIFY2(!screen().stage().view()->isBlank(), infoOf(quantity).column);
            keepPicture(*window_, QString("lecture-curve-%1").arg(infoOf(quantity).name));
        }
        QVERIFY(showPage(1) && clickOn(screen(), "Open in Lab") && waitForRun());
        QTRY_COMPARE(curves.along(), Along::Bytes);
    }

    void aTimeline_staysOne_besideTickedRuns() {
        QVERIFY(runRing(2) && runRing(3) && runRing(4));
        window_->panels().feature("timeline");
        window_->panels().show({"compare"});
        for (const KeptRuns::Entry& entry : std::vector(window_->kept().entries())) {
            window_->kept().setShown(entry.id, false);
            window_->kept().setShown(entry.id, true);
        }
        QVERIFY(add());
        QCOMPARE(lesson().pages.back().view->kind, "timeline");
    }

    void droppedSlides_landInTheGapUnderTheMouse_andFillTheScreen() {
        QVERIFY(runRing(2) && add() && showPage(1));
        QMimeData content;
        content.setUrls({QUrl::fromLocalFile(writeSlideDeck(folder_->path("deck.pdf"), {"One", "Two"}))});
        const QPoint gap = screen().findChildren<QWidget*>("pageTile").at(1)->mapTo(&screen(), QPoint(20, 0));
        QDragEnterEvent enter(gap, Qt::CopyAction, &content, Qt::LeftButton, {});
        QDropEvent drop(gap, Qt::CopyAction, &content, Qt::LeftButton, {});
        QVERIFY(QApplication::sendEvent(&screen(), &enter) && enter.isAccepted());
        QApplication::sendEvent(&screen(), &drop);
        QTRY_COMPARE(lesson().pages.size(), 4);
        QVERIFY(lesson().pages[1].title == "One" && lesson().pages[2].isSlide() && lesson().pages[3].view);
        QVERIFY(showPage(1));
        press(Qt::Key_F5, Qt::ShiftModifier);
        const auto* slide = screen().findChild<QWidget*>("pagePictures");
        QVERIFY(slide->width() >= screen().width() - 2 && slide->height() >= screen().height() - 2);
        QTest::mouseClick(&screen().stage(), Qt::LeftButton);
        QCOMPARE(player().progress().page, 2);
        press(Qt::Key_Return);
        QVERIFY(player().progress().page == 3 && screen().column().isVisible());
    }

    void longText_isPrintedWhole_data() {
        QTest::addColumn<int>("words");
        QTest::addColumn<QString>("between");
        QTest::addColumn<QString>("view");
        QTest::newRow("smaller type") << 17 << "\n\n" << "";
        QTest::newRow("one paragraph") << 1500 << " " << "";
        QTest::newRow("a list beside code") << 90 << "\n- " << "```code c\nx\n```\n";
    }
    void longText_isPrintedWhole() {
        QFETCH(int, words);
        QFETCH(QString, between);
        QFETCH(QString, view);
        QStringList all;
        for (int word = 0; word < words; ++word) all << QString("w%1").arg(word);
        const QString text = "# Long\nFormat: 3\n## Rules\n" + all.join(between) + '\n' + view + "## End\n";
        LessonRecorder recorder(
            {{folder_->path("no-engine")}, sourcePath("resources"), folder_->path("scratch"), [] {}},
            valueOrThrow(
                readLessonText(text.toStdString(), file().toStdString(), sourcePath("resources/runs"))));
        QProcess reader;
        reader.start("pdftotext",
                     {"-raw", folder_->write("long.pdf", lessonSlides(recorder, {}).toStdString()), "-"});
        QVERIFY(reader.waitForFinished(-1));
        const QString printed = QString::fromUtf8(reader.readAll());
        QStringList found;
        for (const auto& word : QRegularExpression(R"(w\d+)").globalMatch(printed)) found << word.captured();
        // Within a paragraph, Qt also writes the line above a sheet, where it is clipped.
        if (between == " ") found.removeDuplicates();
        QCOMPARE(found, all);
        QCOMPARE(printed.count('\f') > 2, words > 20);
    }

    void thePlayhead_isThePagesMoment() {
        QVERIFY(runRing(4));
        const StepPoint step = window_->store().steps().at(5);
        const double moment = std::lerp(step.begin, step.seconds, 0.8);
        Scrubber& scrubber = *window_->findChild<Scrubber*>();
        QTest::keyClick(scrubber.findChild<QSlider*>(), Qt::Key_Home);
        QVERIFY(add() && momentOf(*lesson().pages.back().view));
        PageSubject subject{{{{}, window_->controller().recordingFile().toStdString()}}, "topology", moment};
        QStringList leftOut;
        QCOMPARE(window_->lessons().editor().addPage(subject, leftOut), QString());
        QVERIFY(showPage(2) && paintedOnStage().contains("transferring"));
    }

    void tryingSomething_changesNoFile_untilThePageIsUpdated() {
        QVERIFY(runRing(4));
        window_->panels().feature("timeline");
        QVERIFY(add() && showPage(1));
        const auto before = files();
        QVERIFY(clickOn(screen(), "Open in Lab") && waitForRun());
        QCOMPARE(window_->place(), Place::Lab);
        QCOMPARE(window_->store().workers(), 4);
        QTRY_COMPARE(window_->panels().featured().name, "timeline");
        QVERIFY(runRing(6));
        QCOMPARE(files(), before);
        keepPicture(*window_, "lecture-update");
        QVERIFY(clickOn(*window_, "Update the page") && clickOn(window_->messages(), "Show the page"));
        settleLayouts();
        QCOMPARE(player().page().title.c_str(), "Ring all-reduce with 6 workers");
        QVERIFY(showPage(1) && paintedOnStage().contains("Worker 5"));
        press(Qt::Key_Z, Qt::ControlModifier);
        QVERIFY(showPage(1) && !paintedOnStage().contains("Worker 5"));
        QCOMPARE(files()["Week 6/Week 6.md"], before["Week 6/Week 6.md"]);
        QCOMPARE(window_->document().validSpec().workers, 6);
    }

    void everyEdit_isSavedAndCanBeUndone() {
        QVERIFY(runRing(2) && add() && runRing(3) && add() && showPage(1));
        QList<QByteArray> texts{folder_->read("Week 6/Week 6.md")};
        const auto wasSaved = [&] {
            texts << folder_->read("Week 6/Week 6.md");
            return texts.last() != texts[texts.size() - 2];
        };
        QTest::mouseClick(screen().findChild<TypedField*>("typedTitle")->viewport(), Qt::LeftButton);
        QTest::keyClicks(window_->focusWidget(), "Ring & run <b>1</b>");
        QVERIFY(wasSaved() && player().page().title == "Ring & run <b>1</b>");
        press(Qt::Key_Return);
        QTest::keyClicks(window_->focusWidget(), "## not a page");
        QVERIFY(wasSaved() && !window_->controller().busy() && showPage(1));
        press(Qt::Key_Down, Qt::ControlModifier);
        QVERIFY(wasSaved() && lesson().pages[2].title == "Ring & run <b>1</b>" &&
                player().progress().page == 2);
        QVERIFY(addNumberQuestion() && wasSaved());
        QVERIFY(showPage(3) && clickOn(screen(), "Delete page") &&
                window_->messages().text().contains("reveals the question"));
        QVERIFY(showPage(2) && clickOn(screen(), "Edit the question…"));
        QTest::keyClicks(
            window_->findChildren<QuestionDialog*>().last()->findChild<QLineEdit*>("questionText"),
            " Guess.");
        QVERIFY(clickOn(*window_->findChildren<QuestionDialog*>().last(), "Save") && wasSaved());
        window_->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()) && showPage(1));
        press(Qt::Key_Delete);
        QVERIFY(wasSaved());
        for (qsizetype step = texts.size() - 2; step >= 0; --step) {
            press(Qt::Key_Z, Qt::ControlModifier);
            QCOMPARE(folder_->read("Week 6/Week 6.md"), texts[step]);
        }
        for (qsizetype step = 1; step < texts.size(); ++step) press(Qt::Key_Y, Qt::ControlModifier);
        QCOMPARE(folder_->read("Week 6/Week 6.md"), texts.last());
    }

    void wordsThatCannotBeSaved_surviveTurningThePage_untilReload() {
        QVERIFY(runRing(2) && add() && showPage(0));
        folder_->write("Week 6/Week 6.md",
                       folder_->read("Week 6/Week 6.md").replace("Hello.", "Theirs.").toStdString());
        QTest::mouseClick(screen().findChild<TypedField*>("typedText")->viewport(), Qt::LeftButton);
        for (int line = 0; line < 60; ++line) press(Qt::Key_Return);
        QTest::keyClicks(window_->focusWidget(), "Mine.");
        settleLayouts();
        const auto* field = screen().findChild<TypedField*>("typedText");
        QVERIFY(field->viewport()->visibleRegion().contains(field->cursorRect().center()));
        QVERIFY(window_->messages().text().contains("Another program") && comesToShow(*window_, "Not saved"));
        keepPicture(*window_, "lecture-unsaved");
        QVERIFY(showPage(1) && showPage(0) && player().page().text.ends_with("Mine."));
        QVERIFY(clickOn(*window_, "Reload") && comesToShow(*window_, "All results are stored"));
        QCOMPARE(player().page().text, "Theirs.");
    }

    void aPresentation_asksAfresh_andPhonesGetTheResultOnItsPage() {
        QVERIFY(runRing(2) && add() && runRing(3) && add() && showPage(0) && addNumberQuestion());
        const double milliseconds = 1000 * window_->store().result()->seconds / 8;
        window_->room().open("127.0.0.1:0");
        QTRY_VERIFY_WITH_TIMEOUT(window_->room().store().open(), 60'000);
        for (int rehearsal = 0; rehearsal < 2; ++rehearsal) {
            press(Qt::Key_F5);
            QCOMPARE(screen().mode(), LessonMode::Presenting);
            QCOMPARE(player().progress().page, 0);
            press(Qt::Key_PageDown);
            QVERIFY(player().poll().takesVotes() && player().poll().ballots.empty());
            player().count({.poll = player().poll().id, .voter = 1, .ballot = {.answer = {0.5}}});
            QVERIFY(clickOn(screen(), "Reveal votes"));
            keepPicture(*window_, "lecture-votes");
            for (int presses = 0; player().progress().page < 3; ++presses) {
                QVERIFY(presses < 60 && player().poll().revealed && player().poll().outcome.empty());
                press(Qt::Key_Right);
            }
            QCOMPARE(player().poll().outcome.at(0), milliseconds);
            keepPicture(*window_, "lecture-revealed");
            press(Qt::Key_PageUp);
            QVERIFY(player().progress().page == 2 && player().poll().outcome.empty());
            press(Qt::Key_Escape);
            QCOMPARE(screen().mode(), LessonMode::Editing);
        }
        QVERIFY(window_->messages().text().contains("replaced the earlier answers"));
        press(Qt::Key_F5, Qt::ShiftModifier);
        QVERIFY(player().progress().page == 2 && player().poll().ballots.size() == 1);
    }

    void aStudentWhoPressesF5_keepsTheirAnswers() {
        window_->openLesson("ring");
        LessonStudent student(*window_);
        QVERIFY(student.completePage() && student.goTo(3) && student.completePage());
        const QString given = player().progress().answers["traffic"].given;
        QVERIFY(!given.isEmpty());
        press(Qt::Key_F5);
        QVERIFY(student.waitForRuns() && player().progress().answers["traffic"].given.isEmpty());
        press(Qt::Key_PageDown);
        QVERIFY(player().progress().page == 0 && !screen().findChild<QLabel*>("narration")->text().isEmpty());
        keepPicture(*window_, "lesson-presented");
        press(Qt::Key_Escape);
        QCOMPARE(player().progress().answers["traffic"].given, given);
    }

    void theMapAndTheDerivation_predict_andExportWithoutAnEngine() {
        window_->openFirst(sourcePath("resources/runs/two-racks.json"));
        QVERIFY(run());
        window_->panels().feature("map");
        window_->setup().showQuestion(false);
        QVERIFY(add() && clickOn(*window_, "Where the time goes ›") && add());
        for (const int page : {1, 2}) {
            QVERIFY(showPage(page));
            QCOMPARE(player().page().view->kind, page == 1 ? "map" : "derivation");
            const QString measured = paintedOnStage();
            keepPicture(*window_, QString("lecture-view-%1").arg(page));
            const auto before = files();
            player().setControl(0, player().page().controls.at(0).start == 0 ? 1 : 0);
            settleLayouts();
            QVERIFY(paintedOnStage().contains("Predicted") && paintedOnStage() != measured &&
                    files() == before);
            window_->setTheme(Theme::projector());
            settleLayouts();
            keepPicture(*window_, QString("lecture-predicted-%1").arg(page));
            QCOMPARE(textProblems(*window_), QStringList());
            window_->setTheme(Theme::light());
        }
        LessonRecorder recorder(
            {{folder_->path("no-engine")}, sourcePath("resources"), folder_->path("scratch"), [] {}},
            lesson());
        packedLesson(recorder, {}, {}, [](int) {});
        QVERIFY(lessonSlides(recorder, {}).startsWith("%PDF"));
    }
};

RONDO_TEST(TestLecture)

}  // namespace tst_lecture

#include "tst_lecture.moc"
