// The panels Ask and Mistakes, with made-up answers.
#include <QElapsedTimer>
#include <QLabel>
#include <QLineEdit>
#include <QSignalSpy>
#include <QTest>
#include <QToolButton>

#include "tests/support/samples/made_answers.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/inference/answer_bars.h"
#include "ui/views/inference/ask_panel.h"
#include "ui/views/inference/confusion.h"
#include "ui/views/inference/mistakes_panel.h"
#include "ui/views/inference/pad.h"
#include "ui/views/inference/plane_pad.h"
#include "ui/views/inference/sample_list.h"

namespace tst_ask_panel {

using namespace rondo;
using namespace rondo::ui;
using test::answerOf;

class tst_ask_panel : public QObject {
    Q_OBJECT
    void start(RunSpec spec) {
        spec.stop.steps = 100;
        RunStarted started;
        started.spec = toText(spec);
        started.workers = 4;
        started.unixMilliseconds = 1;
        store_->apply(std::vector<Event>{started, RunStateChanged{{}, RunState::Running, ""}});
    }
    void begin() {
        start(RunSpec{});
        store_->apply(std::vector<Event>{test::digitsPreview()});
    }
    void drawLine() {
        QTest::mousePress(pad(), Qt::LeftButton, {}, {90, 40});
        QTest::mouseMove(pad(), {90, 100});
        QTest::mouseMove(pad(), {90, 160});
        QTest::mouseRelease(pad(), Qt::LeftButton, {}, {90, 160});
    }
    Pad* pad() const { return ask_->findChild<Pad*>(); }
    bool hasAskedAboutTheDrawing() const {
        return !questions_.empty() && std::ranges::equal(questions_.back().sample, pad()->sample(), {}, {},
                                                         [](auto pixel) { return pixel / 255.0; });
    }
    AnswerBars* bars() const { return ask_->findChild<AnswerBars*>(); }
    bool says(const QString& what) const { return ask_->words().contains(what); }

    std::unique_ptr<RunStore> store_;
    ClassNames names_;
    std::unique_ptr<AskPanel> ask_;
    std::unique_ptr<MistakesPanel> mistakes_;
    std::vector<AskModel> questions_;

  private Q_SLOTS:
    void init() {
        store_ = std::make_unique<RunStore>();
        ask_ = std::make_unique<AskPanel>(*store_, names_);
        mistakes_ = std::make_unique<MistakesPanel>(*store_, names_);
        for (QWidget* panel : std::initializer_list<QWidget*>{ask_.get(), mistakes_.get()}) {
            panel->resize(1366, 225);
            panel->show();
            QVERIFY(QTest::qWaitForWindowExposed(panel));
        }
        connect(ask_.get(), &AskPanel::asked, this,
                [this](const AskModel& one) { questions_.push_back(one); });
        questions_.clear();
    }
    void cleanup() {
        ask_.reset();
        mistakes_.reset();
    }

    void drawing_asks_atMostThirtyTimesASecond() {
        begin();
        QElapsedTimer clock;
        clock.start();
        QTest::mousePress(pad(), Qt::LeftButton, {}, {60, 40});
        for (int i = 0; i < 300; ++i) {
            QTest::mouseMove(pad(), {60 + i % 80, 40 + i / 3});
            QTest::qWait(1);
        }
        QTest::mouseRelease(pad(), Qt::LeftButton, {}, {60, 140});
        QTRY_VERIFY(hasAskedAboutTheDrawing());
        const double seconds = static_cast<double>(clock.elapsed()) / 1000;
        QVERIFY2(questions_.size() > 3 && static_cast<double>(questions_.size()) <= 30 * seconds + 2,
                 qPrintable(QStringLiteral("%1 in %2 s").arg(questions_.size()).arg(seconds)));
        QCOMPARE(questions_.back().sample.size(), std::size_t{784});
        for (std::size_t i = 1; i < questions_.size(); ++i)
            QVERIFY(questions_[i].question > questions_[i - 1].question);
    }

    void answers_standThereWithTheirStep() {
        begin();
        store_->apply(std::vector<Event>{answerOf(7, 0.97f)});
        QVERIFY2(says("Draw on the pad"), qPrintable(ask_->words()));  // nothing was asked
        drawLine();
        store_->apply(std::vector<Event>{answerOf(7, 0.97f)});
        QCOMPARE(ask_->words(), QString("The model predicts 7"));
        QCOMPARE(bars()->stepWords(), QString("after step 120"));
        QCOMPARE(ask_->sheet().rows.size(), std::size_t{10});
        QCOMPARE(ask_->sheet().rows[7][0], QString("7"));
    }

    void workersWithModelsOfTheirOwn_disagreeAndThenAgree() {
        begin();
        drawLine();
        store_->apply(std::vector<Event>{answerOf(7, 0.9f, 0), answerOf(1, 0.6f, 1), answerOf(7, 0.8f, 2),
                                         answerOf(7, 0.5f, 3)});
        QCOMPARE(ask_->words(), QString("3 of 4 workers predict 7"));
        store_->apply(std::vector<Event>{answerOf(7, 0.9f, 1)});
        QCOMPARE(ask_->words(), QString("All 4 workers predict 7"));
        QCOMPARE(ask_->sheet().header.size(), 5);
        store_->apply(std::vector<Event>{answerOf(2, 0.9f)});
        QCOMPARE(ask_->words(), QString("The model predicts 2"));
    }

    void step_asksAgain() {
        begin();
        drawLine();
        QTRY_VERIFY(hasAskedAboutTheDrawing());
        const std::size_t before = questions_.size();
        store_->apply(test::RingRun{}.step(1));
        QTRY_VERIFY(questions_.size() > before);
        QCOMPARE(questions_.back().sample, questions_[before - 1].sample);
    }

    void hiddenPanel_andAMissingModel_askNothing() {
        begin();
        drawLine();
        QTRY_VERIFY(hasAskedAboutTheDrawing());
        ask_->setAbsence("This is a recording.");
        QVERIFY(says("This is a recording."));
        questions_.clear();
        drawLine();
        store_->apply(test::RingRun{}.step(1));
        QTest::qWait(300);
        QVERIFY(questions_.empty());
        ask_->setAbsence({});
        QTRY_VERIFY(!questions_.empty());
        ask_->hide();
        questions_.clear();
        store_->apply(test::RingRun{}.step(2));
        QTest::qWait(300);
        QVERIFY(questions_.empty());
    }

    void plane_isAskedByAClick() {
        RunSpec spec;
        spec.data = MoonsData{};
        DataPreview points;
        points.points = {1, 1, -1, -1};
        points.labels = {0, 1};
        DecisionBoundary boundary;
        boundary.extent = 2;
        start(spec);
        store_->apply(std::vector<Event>{points, boundary});
        auto* plane = ask_->findChild<PlanePad*>();
        QVERIFY(plane->isVisible());
        const QRectF area = plane->area();
        QTest::mouseClick(plane, Qt::LeftButton, {},
                          QPoint(qRound(area.center().x() + area.width() / 4), qRound(area.top() + 1)));
        QTRY_VERIFY(!questions_.empty());
        QVERIFY(std::abs(questions_.back().sample[0] - 1) < 0.05 && questions_.back().sample[1] > 1.9);
        QTest::keyClick(plane, Qt::Key_Left, Qt::ShiftModifier);
        QTRY_VERIFY(std::abs(questions_.back().sample[0] - 0.8) < 0.05);
    }

    void numbers_areTyped_andGoOn() {
        RunSpec spec;
        spec.data = SequencesData{.length = 3};
        spec.model = TransformerModel{};
        start(spec);
        auto* field = ask_->findChild<QLineEdit*>();
        QVERIFY(field->isVisible());
        QTest::keyClicks(field, "3 1 4");
        QTRY_VERIFY(!questions_.empty() && questions_.back().text == "3 1 4");
        ModelAnswered answer = answerOf(3, 0.9f, kNone, 11);
        answer.text = "3 1 4";
        store_->apply(std::vector<Event>{answer});
        QCOMPARE(ask_->words(), QString("3 1 4"));
    }

    void table_offersItsTestSamples() {
        QSignalSpy wanted(ask_.get(), &AskPanel::samplesWanted);
        RunSpec spec;
        spec.data = CsvData{.path = "nowhere.csv"};
        start(spec);
        store_->apply(test::RingRun{}.step(0));
        store_->apply(std::vector<Event>{RunStateChanged{{}, RunState::Paused, ""}});
        QVERIFY(!wanted.isEmpty());
        QVERIFY(says("Choose a test sample"));
        const qsizetype before = wanted.size();
        ModelExamined failed;
        failed.problem = "The run has diverged.";
        store_->apply(std::vector<Event>{failed});
        QCOMPARE(wanted.size(), before);
        ModelExamined look;
        look.classes = 2;
        look.counts = {3, 1, 0, 4};
        look.samples = {5, 8};
        look.labels = {0, 1};
        look.answers = {1, 1};
        look.shares = {0.8f, 0.9f};
        look.points = {1, 2, 3, 4, 5, 6};
        store_->apply(std::vector<Event>{look});
        auto* list = ask_->findChild<SampleList*>();
        QCOMPARE(list->count(), 2);
        QTest::mouseClick(list->viewport(), Qt::LeftButton, {}, list->visualItemRect(list->item(1)).center());
        QTRY_VERIFY(!questions_.empty());
        QCOMPARE(questions_.back().sample, (std::vector<double>{4, 5, 6}));
    }

    void mistakes_countAndShowTheSurestFirst() {
        begin();
        store_->apply(std::vector<Event>{test::digitsExamined()});
        QVERIFY2(mistakes_->words().contains("97.3% test accuracy"), qPrintable(mistakes_->words()));
        QVERIFY(mistakes_->words().contains("9 predicted as 0 (10 of 200)"));
        auto* list = mistakes_->findChild<SampleList*>();
        QCOMPARE(list->count(), 19);
        QVERIFY(list->item(0)->text().startsWith("9, not 0"));
        auto* matrix = mistakes_->findChild<Confusion*>();
        QTest::mouseClick(matrix, Qt::LeftButton, {}, matrix->boxOf({3, 4}).center().toPoint());
        QCOMPARE(list->count(), 2);
        QTest::keyClick(matrix, Qt::Key_Left);
        QCOMPARE(list->count(), 1);  // threes that it knows
        QTest::keyClick(matrix, Qt::Key_Escape);
        QCOMPARE(list->count(), 19);
        QSignalSpy chosen(mistakes_.get(), &MistakesPanel::sampleChosen);
        QTest::mouseClick(list->viewport(), Qt::LeftButton, {}, list->visualItemRect(list->item(0)).center());
        QVERIFY(!chosen.isEmpty());
        ask_->put(chosen[0][0].toInt());
        QVERIFY(!pad()->isBlank());
        const Sheet sheet = mistakes_->sheet();
        QCOMPARE(sheet.rows[9][1], QString("10"));
        QCOMPARE(sheet.rows[9][10], QString("190"));
    }

    void replay_showsTheRecordedMatrix_withoutSamples() {
        begin();
        mistakes_->setAbsence("This is a recording.");
        // Of 90 zeros, 2 are predicted as 1. Of 10 ones, 7 are predicted as 0.
        store_->apply(std::vector<Event>{PredictionsCounted{{}, 40, 2, {0, 0, 0, 0}, {88, 2, 7, 3}, {}}});
        for (const char* words :
             {"91.0% test accuracy", "after step 40", "class is 1, with 40.0%", "(7 of 10)"})
            QVERIFY2(mistakes_->words().contains(words), qPrintable(mistakes_->words()));
        QVERIFY(mistakes_->findChild<Confusion*>()->isVisible());
        QVERIFY(!mistakes_->findChild<SampleList*>()->isVisible());
        QCOMPARE(mistakes_->sheet().rows[1], QStringList({"1", "7", "3"}));
    }

    void samplesWithoutPictures_wrapInANarrowList() {
        begin();
        ModelExamined look;
        look.classes = 2;
        look.counts = {3, 1, 1, 4};
        look.samples = {5, 123'456};
        look.labels = {0, 1};
        look.answers = {1, 0};
        look.shares = {0.8F, 1.0F};
        store_->apply(std::vector<Event>{look});
        SampleList list(*store_, names_);
        list.show();
        list.present({0, 1});
        for (const int width : {600, 200, 120}) {
            list.resize(width, 300);
            QTRY_COMPARE(test::textProblems(list), QStringList());
        }
        QVERIFY(list.visualItemRect(list.item(1)).height() >= 2 * list.fontMetrics().height());
    }

    void chosenCell_endsWithItsClasses() {
        begin();
        store_->apply(std::vector<Event>{test::digitsExamined()});
        auto* matrix = mistakes_->findChild<Confusion*>();
        matrix->choose(Confusion::Cell{1, 9});
        QVERIFY(matrix->cell());
        ModelExamined look;
        look.classes = 2;
        look.counts = {3, 1, 0, 4};
        store_->apply(std::vector<Event>{look});
        QVERIFY(!matrix->cell());
    }

    void mistakes_lookAgainAfterEachEvaluation() {
        QSignalSpy wanted(mistakes_.get(), &MistakesPanel::lookWanted);
        begin();
        const qsizetype first = wanted.size();
        QVERIFY(first >= 1);
        store_->apply(std::vector<Event>{Evaluated{}});
        QCOMPARE(wanted.size(), first + 1);
        store_->apply(std::vector<Event>{test::digitsExamined()});
        QCOMPARE(wanted.size(), first + 1);
        mistakes_->hide();
        store_->apply(std::vector<Event>{Evaluated{}});
        QCOMPARE(wanted.size(), first + 1);
        mistakes_->show();
        QCOMPARE(wanted.size(), first + 2);
    }

    void classes_haveTheirNames() {
        QTemporaryDir folder;
        QFile table(folder.filePath("flowers.csv"));
        QVERIFY(table.open(QIODevice::WriteOnly));
        for (int i = 0; i < 12; ++i) table.write(i % 2 ? "1.5,2,rose\n" : "2.5,3,aster\n");
        table.close();
        RunSpec spec;
        spec.data = CsvData{.path = table.fileName().toStdString()};
        start(spec);
        ModelExamined look;
        look.classes = 2;
        look.counts = {3, 1, 0, 4};
        store_->apply(std::vector<Event>{look});
        QTRY_VERIFY2(mistakes_->words().contains("aster predicted as rose"), qPrintable(mistakes_->words()));
        QCOMPARE(mistakes_->sheet().header, (QStringList{"Label", "aster", "rose"}));
    }
};

RONDO_TEST(tst_ask_panel)

}  // namespace tst_ask_panel

#include "tst_ask_panel.moc"
