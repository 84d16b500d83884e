// The class of this computer in the window: settings that need its machines, and machines that leave or join.
#include <QAbstractButton>
#include <QMessageBox>
#include <QPushButton>
#include <QStatusBar>
#include <QTest>

#include "tests/support/samples/made_events.h"
#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/regroupings.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"

namespace tst_window_class {

using namespace rondo;
using namespace rondo::test;
using namespace rondo::ui;

namespace {

RunSpec labSpec(int workers) {
    RunSpec spec;
    spec.runOn = RunOn::Lab;
    spec.workers = workers;
    spec.stop.steps = 10;
    return spec;
}

}  // namespace

class tst_window_class final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<WindowFolder>();
        window_ = folder_->open(false);
        window_->document().load(labSpec(2));
        window_->show();
    }
    void cleanup() {
        window_.reset();
        folder_.reset();
    }

    void runWithoutARoom_saysWhatToDo_andShowsWhere() {
        window_->startRun();
        QVERIFY(window_->messages().text().contains("none is open"));
        QCOMPARE(window_->controller().state(), RunController::State::Idle);
        QCOMPARE(window_->place(), Place::Class);

        // The message was about the closed room, so it closes although a machine is still missing.
        receive({madeRoom(), madeMember(1, "a")});
        QCOMPARE(window_->messages().count(), 0);
        QCOMPARE(note(), QString("1 of 2 machines is ready."));
        QVERIFY(window_->findChild<QAbstractButton*>("roomText")->text().contains("K7M-Q2X"));
        window_->startRun();
        QVERIFY(window_->messages().text().contains("needs 2 machines, but 1 is ready"));
        receive({madeMember(2, "b")});
        QCOMPARE(window_->messages().count(), 0);
        QCOMPARE(note(), QString("All 2 machines are ready."));
    }

    void settingsOfAnotherMode_askForNoRoom() {
        window_->startRun();
        QCOMPARE(window_->messages().count(), 1);
        RunSpec spec = labSpec(2);
        spec.runOn = RunOn::Threads;
        window_->document().load(spec);
        QCOMPARE(window_->messages().count(), 0);
        QVERIFY(!note().contains("class"));
    }

    void runBesideAReadyClass_asksOnceWhereToTrain_data() {
        QTest::addColumn<bool>("onClass");
        QTest::newRow("on the class's machines") << true;
        QTest::newRow("on this computer") << false;
    }
    void runBesideAReadyClass_asksOnceWhereToTrain() {
        QFETCH(bool, onClass);
        RunSpec spec = labSpec(4);
        spec.runOn = RunOn::Threads;
        window_->document().load(spec);
        receive({madeRoom(), madeMember(1, "a"), madeMember(2, "b"), madeMember(3, "c")});
        QVERIFY2(note().contains("although 3 machines"), qPrintable(note()));
        window_->startRun();
        QVERIFY(question() && !window_->controller().busy());
        QVERIFY2(question()->text().contains("with 3 workers instead of 4"), qPrintable(question()->text()));
        QTest::keyClick(question(), Qt::Key_Escape);
        QVERIFY(!question() && !window_->controller().busy());

        window_->startRun();
        answer(onClass);
        QVERIFY(!question() && window_->controller().busy());
        QCOMPARE(window_->document().validSpec().runOn, onClass ? RunOn::Lab : RunOn::Threads);
        QCOMPARE(window_->document().validSpec().workers, std::int64_t{onClass ? 3 : 4});
        QCOMPARE(window_->statusBar()->currentMessage().contains("on this computer"), !onClass);
        // The answer holds for other settings as long as the class is the same.
        QTRY_VERIFY(!window_->controller().busy());
        receive({madeRoom(), madeMember(1, "a"), madeMember(2, "b"), madeMember(3, "c")});
        openOther(spec);
        window_->startRun();
        QVERIFY(!question() && window_->controller().busy());
        QCOMPARE(window_->document().validSpec().runOn, onClass ? RunOn::Lab : RunOn::Threads);
        // A place chosen in the settings is kept.
        QTRY_VERIFY(!window_->controller().busy());
        receive({madeRoom(), madeMember(1, "a"), madeMember(2, "b"), madeMember(3, "c")});
        window_->document().change("run_on", "processes", false);
        window_->startRun();
        QCOMPARE(window_->document().validSpec().runOn, RunOn::Processes);
        // For another class the question comes again.
        QTRY_VERIFY(!window_->controller().busy());
        receive({madeRoom("ABC-DEF"), madeMember(1, "a")});
        window_->startRun();
        QVERIFY(question());
        QTest::keyClick(question(), Qt::Key_Escape);
        openOther(spec);
        window_->startRun();
        QVERIFY(question());
    }

    void tooFewMachines_areOfferedForTheRun() {
        window_->document().load(labSpec(4));
        receive({madeRoom(), madeMember(1, "a"), madeMember(2, "b")});
        window_->startRun();
        auto* offer = window_->messages().findChild<QPushButton*>();
        QCOMPARE(offer->text(), "Train on 2 machines");
        offer->click();
        QTRY_COMPARE(window_->document().validSpec().workers, 2);
        QCOMPARE(window_->place(), Place::Lab);
    }

    void simulationAfterARunOnTheClass_doesNotAsk() {
        window_->document().load(labSpec(1));
        receive({madeRoom(), madeMember(1, "a")});
        window_->startRun();
        QTRY_VERIFY(!window_->controller().busy());
        receive({madeRoom(), madeMember(1, "a")});
        window_->document().change("run_on", "simulated", false);
        window_->startRun();
        QVERIFY(!question() && window_->controller().busy());
    }

    void simulatedRun_asksToo() {
        RunSpec spec = labSpec(2);
        spec.runOn = RunOn::Virtual;
        window_->document().load(spec);
        receive({madeRoom(), madeMember(1, "a")});
        window_->startRun();
        QVERIFY(question() && !window_->controller().busy());
        answer(false);
        QVERIFY(window_->controller().busy());
        QVERIFY(window_->statusBar()->currentMessage().startsWith("This run is simulated on this computer"));
    }

    void newRun_keepsTheMembersOfTheRoom() {
        receive({madeRoom(), madeMember(1, "a")});
        window_->store().clear();
        window_->controller().clear();
        QCOMPARE(window_->room().store().members().size(), std::size_t{1});
    }

    void membersThatLeaveOrJoin_areMarksWithStepAndReason() {
        WorldChanged first, fewer, more;
        first.workers = 3;
        fewer.generation = 1;
        fewer.firstStep = 111;
        fewer.workers = 2;
        fewer.why = "desk-2: connection broke off";
        more = fewer;
        more.generation = 2;
        more.firstStep = 150;
        more.workers = 3;
        more.why = "desk-4 joined";
        const std::vector<Event> start{madeRun(3, false)[0], first};
        window_->store().apply(start);
        QCOMPARE(window_->messages().count(), 0);
        window_->store().apply(std::vector<Event>{fewer, more});
        const std::vector<Regrouping> marks = regroupingsOf(window_->store());
        QCOMPARE(marks.size(), 2U);
        QCOMPARE(marks[0].sentence,
                 "desk-2: connection broke off. Training continues with 2 workers from step 112.");
        QCOMPARE(marks[1].sentence, "desk-4 joined. Training continues with 3 workers from step 151.");
        QCOMPARE(marks[1].label, "2 → 3 workers");
        QCOMPARE(window_->messages().count(), 0);
    }

  private:
    void receive(const std::vector<Event>& events) { Q_EMIT window_->controller().roomEvents(events); }
    QMessageBox* question() {
        for (QMessageBox* box : window_->findChildren<QMessageBox*>("placeQuestion"))
            if (box->isVisible()) return box;
        return nullptr;
    }
    void answer(bool onClass) {
        for (QAbstractButton* button : question()->buttons())
            if (button->text().contains(onClass ? "class's" : "this computer")) return button->click();
    }
    void openOther(const RunSpec& spec) { window_->openFirst(folder_->write("other.json", toText(spec))); }
    QString note() { return window_->findChild<PresetHint*>()->findChild<FittingLabel*>()->fullText(); }

    std::unique_ptr<WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
};

RONDO_TEST(tst_window_class)

}  // namespace tst_window_class

#include "tst_window_class.moc"
