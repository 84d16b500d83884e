// "Branch from here" as a user does it: at the time cursor of a finished, paused or replayed run.
#include <QCheckBox>
#include <QComboBox>
#include <QLabel>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/inspected_window.h"
#include "tests/support/window/keep_picture.h"
#include "tests/support/window/text_audit.h"
#include "ui/pages/lab/branch_sheet.h"
#include "ui/views/curves/comparison_file.h"
#include "ui/views/curves/curve_canvas.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/timeline/timeline_view.h"

namespace tst_branch_from_here {

using namespace rondo;
using namespace rondo::ui;
using Lab = test::InspectedWindow;

class TestBranchFromHere final : public QObject {
    Q_OBJECT
    std::unique_ptr<Lab> lab_;

    MainWindow& window() { return *lab_->window; }
    template <class Widget>
    Widget& find(const char* name = nullptr) {
        return *window().findChild<Widget*>(name);
    }
    CurveCanvas& curves() { return find<CurveCanvas>(); }
    QString outcome() { return find<QLabel>("branchOutcome").text(); }

    void click(const char* button) {
        QVERIFY(find<QPushButton>(button).isVisible() && find<QPushButton>(button).isEnabled());
        QTest::mouseClick(&find<QPushButton>(button), Qt::LeftButton);
    }
    void clickStep(int step) {
        const PlotFrame& frame = curves().scene().charts.front().frame;
        QTest::mouseClick(&curves(), Qt::LeftButton, {},
                          QPointF(frame.xOf(step), frame.area.center().y()).toPoint());
    }
    void type(const char* slider, const QString& text) {
        QLineEdit& field = find<ValueSlider>(slider).field();
        field.setFocus();
        field.selectAll();
        QTest::keyClicks(&field, text);
        QTest::keyClick(&field, Qt::Key_Return);
    }
    void choose(const char* box, int index) {
        for (int i = 0; i < index; ++i) QTest::keyClick(&find<QComboBox>(box), Qt::Key_Down);
    }
    void runBranch(std::size_t keptAfterwards) {
        click("runBranch");
        QTRY_VERIFY2_WITH_TIMEOUT(
            window().kept().entries().size() == keptAfterwards && !window().controller().busy(),
            qPrintable(window().messages().text()), 120'000);
        QCOMPARE(window().store().state(), RunState::Finished);
    }
    void runToEnd() {
        window().startRun();
        QTRY_VERIFY_WITH_TIMEOUT(window().store().ended() && !window().controller().busy(), 120'000);
    }
    void startExperiment(const RunSpec& spec) {
        window().controller().clear();
        window().kept().startExperiment({});
        lab_->load(spec);
    }
    void checkPicture(const QString& name) {
        for (const Theme* theme : {&Theme::dark(), &Theme::projector(), &Theme::light()}) {
            window().setTheme(*theme);
            QCoreApplication::processEvents();
            test::keepPicture(window(), name + '-' + theme->name);
            auto* sheet = window().findChild<BranchSheet*>();
            const QStringList problems =
                test::textProblems(sheet->isVisible() ? static_cast<QWidget&>(*sheet) : window());
            QVERIFY2(problems.isEmpty(), qPrintable(problems.join("; ")));
            QVERIFY(sheet->isHidden() || sheet->parentWidget()->rect().contains(sheet->geometry()));
        }
    }
    static RunSpec ring() {
        RunSpec spec = Lab::cluster(AllReduceAlgorithm{});
        spec.name = "Ring";
        spec.workers = 4;
        spec.batch = 8;
        spec.stop.steps = 80;
        spec.evaluateEvery = 10;
        return spec;
    }

  private Q_SLOTS:
    void initTestCase() {
        lab_ = std::make_unique<Lab>(test::kEngine);
        window().resize(1366, 768);
        lab_->load(ring());
        QVERIFY(!find<QPushButton>("branchLink").isEnabled());
        QVERIFY(find<QPushButton>("branchLink").toolTip().contains("Run at least one step"));
    }
    void cleanupTestCase() { lab_.reset(); }

    void finishedRun_branchesAtTheCursor_andShowsBothFutures() {
        runToEnd();
        const QString parentFile = window().controller().recordingFile();
        const qint64 parentSize = QFileInfo(parentFile).size();
        clickStep(30);
        click("branchAtCursor");
        QCOMPARE(find<BranchSheet>().accessibleName(), "Branch at step 30");
        type("branchRate", "0.01");
        QCOMPARE(outcome(), "Branch: learning rate 0.01.");
        checkPicture("branch-sheet");
        runBranch(2);

        const CurveCanvas::Scene& scene = curves().scene();
        QCOMPARE(scene.current.names.first(), "Branch: learning rate 0.01");
        QVERIFY2(scene.compared.at(0).names.first().endsWith(", learning rate 0.1"),
                 qPrintable(scene.compared[0].names.first()));
        const auto &branch = scene.current[CurveQuantity::Loss].line,
                   &parent = scene.compared[0][CurveQuantity::Loss].line;
        QCOMPARE(branch.size(), 80u);
        QCOMPARE(parent.front().x, 30.0);
        QCOMPARE(parent.front().y, branch[29].y);
        QCOMPARE(QFileInfo(parentFile).size(), parentSize);
        QVERIFY(lab_->spec().optimizer == window().store().spec().optimizer);
    }

    void furtherBranches_coexist_andSurviveAComparisonFile() {
        SKIP_UNLESS_EXHAUSTIVE();
        QTest::keyClick(&window(), Qt::Key_B, Qt::ControlModifier);
        choose("branchKill", 3);
        QVERIFY2(outcome().startsWith("Branch: without worker 2. "), qPrintable(outcome()));
        runBranch(3);
        QCOMPARE(window().store().workers(), 3);

        Lab::chooseInMenu(find<TimelineView>(), "Branch from here");
        type("branchStep", "50");
        choose("branchCompression", 2);
        runBranch(4);
        QCOMPARE(curves().scene().current.names.first(), "Branch: Top-k, without worker 2");
        find<TimelineView>().zoomToAll();
        QCOMPARE(find<TimelineView>().window().begin,
                 window().kept().entries().back().run->forks.back().seconds);
        checkPicture("branches");

        QTemporaryDir folder;
        QVERIFY(writeComparison(folder.filePath("a"), window().kept().stored()).empty());
        const auto read = readComparison(folder.filePath("a"));
        QCOMPARE(read->back().run->forks.size(), 2u);
        QVERIFY(read->back().run->forks == window().kept().entries().back().run->forks);
    }

    void branchWhoseEventsArriveAtOnce_isShownInTheForm() {
        startExperiment(ring());
        runToEnd();
        click("branchLink");
        type("branchRate", "0.01");
        click("runBranch");
        QCoreApplication::processEvents();
        QTest::qSleep(1500);  // the window is busy while the branch runs
        QTRY_COMPARE_WITH_TIMEOUT(window().kept().entries().size(), std::size_t{2}, 120'000);
        QVERIFY(lab_->spec().optimizer == window().store().spec().optimizer);
    }

    void pausedRun_branchesWithTheChangesInTheForm() {
        SKIP_UNLESS_EXHAUSTIVE();
        startExperiment(ring());
        for (std::size_t steps = 1; steps <= 3; ++steps) {
            window().controller().step(lab_->spec());
            QTRY_VERIFY_WITH_TIMEOUT(window().store().steps().size() == steps &&
                                         window().controller().state() == RunController::State::Paused,
                                     120'000);
        }
        click("branchLink");
        window().document().change("seed", 5, false);
        QVERIFY2(outcome().contains("cannot change"), qPrintable(outcome()));
        QVERIFY(!find<QPushButton>("runBranch").isEnabled());
        checkPicture("branch-refused");
        lab_->undoStack().undo();
        window().document().change("batch", 4, false);
        runBranch(2);
        QCOMPARE(window().store().result()->branch->step, 3);
        QCOMPARE(window().store().result()->branch->changes, std::vector<std::string>{"batch=4"});
    }

    void replayOfAPipeline_cannotLoseAWorker_butCanSlowOne() {
        SKIP_UNLESS_EXHAUSTIVE();
        RunSpec spec = ring();
        spec.algorithm = PipelineAlgorithm{};
        spec.model = MlpModel{{8, 8, 8}};
        spec.cluster.times.forwardMs = 5;
        startExperiment(spec);
        runToEnd();
        window().controller().replay();
        QTRY_COMPARE(window().controller().source(), RunController::Source::Replay);
        window().controller().reset();
        for (int i = 0; i < 5; ++i) window().controller().step({});
        QTRY_VERIFY(window().store().steps().size() >= 4 && !window().store().over());
        click("branchLink");
        QVERIFY(!find<QComboBox>("branchKill").isEnabled());
        choose("branchSlow", 2);
        checkPicture("branch-pipeline");
        runBranch(2);
        QCOMPARE(window().kept().entries().front().run->metrics[Metric::Steps], std::optional(80.0));
        QCOMPARE(window().store().result()->bottleneck.rank, 1);
        checkPicture("branch-slow");
    }
};

RONDO_TEST(TestBranchFromHere)

}  // namespace tst_branch_from_here

#include "tst_branch_from_here.moc"
