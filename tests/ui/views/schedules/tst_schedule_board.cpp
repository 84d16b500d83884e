// Building a pipeline schedule with the mouse, the keyboard and text, next to other schedules.
#include <QCheckBox>
#include <QLabel>
#include <QMenu>
#include <QPlainTextEdit>
#include <QSignalSpy>
#include <QTemporaryFile>
#include <QTest>
#include <QToolButton>

#include "engine/algorithms/pipeline/schedule_csv.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/run/settings/settings_document.h"
#include "ui/views/schedules/schedule_board.h"

namespace tst_schedule_board {

using namespace rondo;
using namespace rondo::ui;

class TestScheduleBoard : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        board_ = std::make_unique<ScheduleBoard>();
        connect(document_.get(), &SettingsDocument::changed, board_.get(),
                [this] { board_->setPreview(document_->resolved()); });
        connect(board_.get(), &ScheduleBoard::settingsEdited, document_.get(),
                [this](const RunSpec& next, bool typing) {
                    document_->changeTo(next, "algorithm.order", typing);
                });
        QVERIFY(document_->open(test::sourcePath("resources/runs/pipeline-own-schedule.json"), true));
        board_->resize(1050, 620);
        board_->show();
        settle();
    }
    void cleanup() { board_.reset(); }

    void sixMoves_reachTheFirstGoal_andSplittingTheSecond() {
        board_->setGoals({"memory", "bubble"});
        settle();
        const ScheduleFigures gpipe = *view().figures();
        QCOMPARE(goals(), QString("--"));
        for (const auto& [stage, from, to] :
             {std::array{2, 4, 1}, {2, 5, 3}, {2, 6, 5}, {1, 4, 2}, {1, 5, 4}}) {
            drag(stage, from, to);
            QCOMPARE(goals(), QString("--"));
        }
        drag(0, 4, 3);
        QCOMPARE(goals(), QString("x-"));
        QCOMPARE(order(),
                 "F0 F1 F2 BW0 F3 BW1 BW2 BW3/F0 F1 BW0 F2 BW1 F3 BW2 BW3/F0 BW0 F1 BW1 F2 BW2 F3 BW3");
        QCOMPARE(view().marks().equalSchedule(), QString("1F1B"));
        QCOMPARE(4 * view().figures()->activationBytes[0], 3 * gpipe.activationBytes[0]);
        QVERIFY2(said().simplified().endsWith("a step still takes 18 ms."), qPrintable(said()));

        named<QCheckBox>("Split backward passes")->click();
        settle();
        QCOMPARE(goals(), QString("xx"));
        QVERIFY(std::abs(view().figures()->stepSeconds - 0.016) < 1e-9);
        QCOMPARE(view().marks().equalSchedule(), QString());
    }

    void dropThatWouldDeadlock_changesNothing_andSaysWhatWouldWait() {
        drag(0, 4, 3);
        QCOMPARE(
            said(),
            QString("Not here: backward 0 would wait for stage 1, while stage 1 waits for forward 3 of this "
                    "stage. That is a deadlock."));
        drag(2, 0, 5);
        QCOMPARE(said(),
                 QString("Not here: backward 0 would wait for forward 0, which would come after it."));
        QCOMPARE(stagesOf(document_->validSpec())->schedule, ScheduleChoice::GPipe);
    }

    void escape_cancelsADrag() {
        const QPoint target = placeOf(2, 1).center() - QPoint(4, 0);
        QTest::mousePress(&view(), Qt::LeftButton, {}, placeOf(2, 4).center());
        QTest::mouseMove(&view(), target);
        settle();
        QVERIFY2(said().startsWith("With backward 0 here, stage 2 stores"), qPrintable(said()));
        QTest::keyClick(&view(), Qt::Key_Escape);
        QTest::mouseRelease(&view(), Qt::LeftButton, {}, target);
        QCOMPARE(order(), "");
    }

    void keys_moveAPass_alsoFasterThanItsPrediction() {
        QTest::mouseClick(&view(), Qt::LeftButton, {}, placeOf(2, 4).center());
        for (int press = 0; press < 4; ++press) QTest::keyClick(&view(), Qt::Key_Left, Qt::AltModifier);
        QVERIFY(said().startsWith("Not here"));
        settle();
        QVERIFY2(order().ends_with("/F0 BW0 F1 F2 F3 BW1 BW2 BW3"), order().c_str());
        QTest::keyClick(&view(), Qt::Key_Right, Qt::AltModifier);
        QVERIFY2(order().ends_with("/F0 F1 BW0 F2 F3 BW1 BW2 BW3"), order().c_str());
    }

    void undo_bringsBackAnOrderThatAnotherShapeHasReset() {
        drag(2, 4, 1);
        const std::string own = order();
        for (const char* path : {"workers", "algorithm.micro_batches"}) {
            document_->change(path, 2, false);
            settle();
            QVERIFY(document_->problems().empty() && order().empty());
            document_->undoStack().undo();
            settle();
            QCOMPARE(order(), own);
        }
        document_->undoStack().undo();
        QCOMPARE(stagesOf(document_->validSpec())->schedule, ScheduleChoice::GPipe);
    }

    void comparedSchedules_shareTheScale_andTheLabsFigures() {
        using enum ScheduleChoice;
        board_->compareWith({GPipe, Vanilla, PipeDream, DualPipeV});
        settle();
        QVERIFY(says("DualPipeV cannot run with these settings"));
        const auto rivals = board_->compared();
        QCOMPARE(rivals.size(), 2U);
        // One micro-batch at a time takes 3 stages · 3 ms, and a full pipeline 3 ms.
        QVERIFY(std::abs(rivals[0]->predictedStep().length() - 4 * 0.009) < 1e-9);
        QVERIFY(std::abs(rivals[1]->predictedStep().length() - 4 * 0.003) < 1e-9);
        QVERIFY(rivals[1]->figures()->bubble < 0.02);
        QTest::keyClick(&view(), Qt::Key_Plus);
        for (const TimelineView* rival : rivals)
            QVERIFY(std::abs(rival->window().length() - 0.036 / 1.4) < 1e-9);
        QCOMPARE(test::textProblems(*board_), QStringList());
    }

    void typedOrder_isDrawn_withItsOwnShape() {
        named<QToolButton>("As text")->click();
        auto* text = board_->findChild<QPlainTextEdit*>();
        const QString typed = "F0 F1 F2 B0 B1 B2\nF0 B0 F1 B1 F2 B2";
        text->setPlainText("F0 F1 F2 F3 F4 B0 B1 B2 B3 B4");  // on its way, and with a batch of 65
        text->setPlainText(typed);
        settle();
        QCOMPARE(view().figures()->activationBytes.size(), 2U);
        QCOMPARE(text->toPlainText(), typed);
        QVERIFY(says("The batch size is now 66"));
        text->setPlainText("F0 B0 F1 B1\nF0 F1 B0 B1");
        QVERIFY(says("This order is not used") && says("can never begin"));
        QCOMPARE(document_->validSpec().batch, 66);
        document_->undoStack().undo();
        QCOMPARE(document_->validSpec().batch, 64);
        QVERIFY(text->toPlainText().startsWith("F0 F1 F2 F3 BW0"));
    }

    void importedSchedule_isExportedUnchanged() {
        const auto import = [this](const std::string& text) {
            QTemporaryFile file;
            QVERIFY(file.open());
            file.write(text.c_str());
            file.close();
            board_->importFile(file.fileName());
        };
        const std::string csv = *toCsv(*makeSchedule(ScheduleKind::DualPipeV, 3, 7));
        import("0UNSHARD," + csv);
        QVERIFY(says("Ignored 1 communication action"));
        import("0F0,0X0");
        QVERIFY(says("row 1 (rank 0), column 2: 0X0"));
        const QSignalSpy saved(board_.get(), &ScheduleBoard::saveWanted);
        QMenu* menu = named<QToolButton>("Export")->menu();
        Q_EMIT menu->aboutToShow();
        menu->actions().front()->trigger();
        QCOMPARE(saved.at(0).at(1).toByteArray().toStdString(), csv);
        QVERIFY(!menu->actions().back()->text().contains("cannot train"));
        import("F0 F1 B0 B1 / F1 F0 B0 B1");
        Q_EMIT menu->aboutToShow();
        QVERIFY(menu->actions().back()->text().contains("cannot train"));
    }

    void selections_showTheWayOfAMicroBatch_andWhatAGapWaitsFor() {
        QTest::mouseClick(&view(), Qt::LeftButton, {}, placeOf(1, 2).center());
        QCOMPARE(listOf(view().chain()), QString("0F2 1F2 2F2 2B2 1B2 0B2"));
        QTest::mouseClick(&view(), Qt::LeftButton, {},
                          placeOf(0, 4).center() - QPoint(placeOf(0, 4).width(), 0));
        QCOMPARE(listOf(view().chain()), QString("2F2 2F3 2B0 1B0 0B0"));
        // Of the paths that are equally long, this one stays on a stage as long as it can.
        QCOMPARE(listOf(view().marks().criticalPath()),
                 QString("0F0 1F0 2F0 2F1 2F2 2F3 2B0 1B0 0B0 0B1 0B2 0B3"));
    }

    void withoutFlushes_aSteadyStepIsShown_withTheAgeOfItsWeights() {
        document_->change("algorithm.schedule", "pipedream", false);
        for (const int microBatches : {4, 1}) {
            document_->change("algorithm.micro_batches", microBatches, false);
            settle();
            const TimeWindow step = view().predictedStep();
            for (int stage = 0; stage < 3; ++stage)
                for (const LaneSpan& span : laneOf(view().shownStore(), stage, Lane::Compute)
                                                ->visible(nsOf(step.begin), nsOf(step.end))) {
                    QVERIFY(span.phase != Phase::Wait);
                    if (isPass(span.phase))
                        QCOMPARE(view().marks().weightAge({stage, Lane::Compute, span}), 2 - stage);
                }
        }
    }

  protected:
    TimelineView& view() const { return board_->timeline(); }
    std::string order() const { return stagesOf(document_->validSpec())->order; }
    QString said() const { return view().remark().wordings.value(0); }
    void settle() const {
        test::finishPreviews(*board_);
        QCoreApplication::processEvents();
    }
    /// Of a stage's pass, counted from its first.
    QRect placeOf(int stage, int index) const {
        for (const LaneSpan& span : laneOf(view().shownStore(), stage, Lane::Compute)->spans())
            if (isPass(span.phase) && index-- == 0)
                return view().placeOf({stage, Lane::Compute, span}).toRect();
        return {};
    }
    void drag(int stage, int from, int to) const {
        const QPoint target = placeOf(stage, to).center() + QPoint(to < from ? -4 : 4, 0);
        QTest::mousePress(&view(), Qt::LeftButton, {}, placeOf(stage, from).center());
        QTest::mouseMove(&view(), target);
        QTest::mouseRelease(&view(), Qt::LeftButton, {}, target);
        settle();
    }
    QString goals() const {
        QString ticks;
        for (const auto* goal : board_->findChildren<QCheckBox*>("scheduleGoal"))
            ticks += goal->isChecked() ? 'x' : '-';
        return ticks;
    }
    bool says(const QString& words) const {
        return std::ranges::any_of(board_->findChildren<QLabel*>(), [&](const QLabel* label) {
            return label->isVisible() && label->text().contains(words);
        });
    }
    template <class Button>
    Button* named(const QString& text) const {
        const auto buttons = board_->findChildren<Button*>();
        return *std::ranges::find(buttons, text, &Button::text);
    }
    static QString listOf(const std::vector<PlacedSpan>& passes) {
        QStringList names;
        for (const PlacedSpan& pass : passes)
            names << QString("%1%2%3")
                         .arg(pass.rank)
                         .arg(pass.span.phase == Phase::Forward ? "F" : "B")
                         .arg(pass.span.microBatch);
        return names.join(' ');
    }

    std::unique_ptr<SettingsDocument> document_;
    std::unique_ptr<ScheduleBoard> board_;
};

RONDO_TEST(TestScheduleBoard)

}  // namespace tst_schedule_board

#include "tst_schedule_board.moc"
