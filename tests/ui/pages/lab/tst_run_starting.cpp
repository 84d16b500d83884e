// The parts of the window that start runs, without the window and without a training process: its events are
// made here.
#include <QComboBox>
#include <QDialog>
#include <QHeaderView>
#include <QPushButton>
#include <QSignalSpy>
#include <QTableWidget>
#include <QTemporaryDir>
#include <QTest>
#include <QWidget>

#include "engine/settings/quick_start.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "ui/kit/save_file.h"
#include "ui/pages/lab/comparison.h"
#include "ui/pages/lab/run_status.h"
#include "ui/pages/lab/training_place.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/panels/message_bar.h"

namespace tst_run_starting {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;

struct Parts {
    QTemporaryDir folder;
    QWidget window;
    RunStore store;
    KeptRuns kept;
    RoomStore room;
    SettingsDocument document;
    RunController controller{store, {folder.filePath("no-engine")}, folder.filePath("recordings")};
    MessageBar messages;
    SetupForm form{document};
    TrainingPlace place{room, document, messages, window};
    RunStarter starter{controller, document, place, form, messages, window};
    RunSeries series{starter, controller, store, kept, messages, &window};
    Comparison comparison{window, series, starter, store, kept, document, messages};

    void end(RunState state, const char* report) {
        RunEnded ended;
        ended.state = state;
        ended.report = report;
        store.apply(std::vector<Event>{ended});
    }
    /// Handles only calls that were deferred to the event loop.
    void runDeferred() { QCoreApplication::sendPostedEvents(&series, QEvent::MetaCall); }
};

class TestRunStarting final : public QObject {
    Q_OBJECT
    std::unique_ptr<Parts> parts_;

  private Q_SLOTS:
    void init() { parts_ = std::make_unique<Parts>(); }
    void cleanup() { parts_.reset(); }

    void settingsWithAProblem_startNothing_untilCorrected() {
        QSignalSpy starting(&parts_->starter, &RunStarter::starting);
        parts_->document.change("batch", -3, false);
        parts_->starter.run();
        QCOMPARE(starting.count(), 0);
        QVERIFY(parts_->messages.text().contains("Batch size"));
        parts_->document.undoStack().undo();
        QCOMPARE(parts_->messages.count(), 0);
        parts_->starter.run();
        QCOMPARE(starting.count(), 1);
        QVERIFY(parts_->controller.busy() && !parts_->starter.mayBegin());
        QVERIFY(parts_->starter.latest() == parts_->document.validSpec());
    }

    void openedTable_isConfirmedInASheet_whoseChoicesDecideTheStrategy() {
        QByteArray table = "site,hours,age,major,passed\n";
        for (int i = 0; i < 90; ++i)
            table += QByteArray(1, "NSW"[i % 3]) + ',' + QByteArray::number(i * 37 % 61 * 0.5) + ',' +
                     QByteArray::number(18 + i % 7) + ',' + "ABCD"[i % 4] + ',' + "01"[i % 5 < 2] + '\n';
        const QString file = parts_->folder.filePath("students.csv");
        QCOMPARE(saveFile(file, table), "");
        parts_->document.load(*runSpecFrom(*settingsForData(file.toStdString())));
        QSignalSpy starting(&parts_->starter, &RunStarter::starting);
        const auto ask = [&] {
            QCoreApplication::sendPostedEvents(nullptr, QEvent::DeferredDelete);
            parts_->starter.run();
            return parts_->window.findChild<QDialog*>("tableSheet");
        };
        ask()->reject();
        QDialog* sheet = ask();
        QCOMPARE(starting.count(), 0);
        auto* label = qobject_cast<QComboBox*>(sheet->focusWidget());
        QVERIFY(label);
        QCOMPARE(label->currentText(), "passed");
        QTest::keyClick(label, Qt::Key_H);
        QCOMPARE(label->currentText(), "hours");
        for (QPushButton* button : sheet->findChildren<QPushButton*>())
            if (button->text() == "Make each site a client") button->click();
        const QHeaderView* header = sheet->findChild<QTableWidget*>()->horizontalHeader();
        for (const int column : {2, 3, 3, 1})  // The label cannot be left out.
            QTest::mouseClick(header->viewport(), Qt::LeftButton, {},
                              {header->sectionViewportPosition(column) + header->sectionSize(column) / 2, 5});
        QTest::keyClick(label, Qt::Key_Return);
        QCOMPARE(starting.count(), 1);
        const RunSpec& spec = parts_->starter.latest();
        const auto& data = std::get<CsvData>(spec.data);
        QCOMPARE(data.label, "hours");
        QCOMPARE(data.client, "site");
        QVERIFY(data.ignore == std::vector<std::string>{"age"} && data.holdOut == HoldOut::Auto);
        QVERIFY(clientsOf(spec) && clientsOf(spec)->clients == 3 && spec.clipNorm == 1);
        QVERIFY(!ask());
    }

    void settingOnWhichARunFailed_isMarkedInTheForm() {
        parts_->starter.run();
        parts_->end(RunState::Failed, R"({"status": "failed", "error": "batch: too large for this data"})");
        QCOMPARE(parts_->form.editor("batch")->problem(), QString("Too large for this data."));
        parts_->document.change("batch", 16, false);
        QVERIFY(parts_->form.editor("batch")->problem().isEmpty());
    }

    void changedSettings_areMarkedForTheNextRun() {
        parts_->starter.run();
        QVERIFY(parts_->starter.note().isEmpty());
        parts_->document.change("batch", 77, false);
        QVERIFY(!parts_->starter.note().isEmpty());
    }

    void series_keepsEachRun_andStartsTheNext() {
        QSignalSpy ended(&parts_->series, &RunSeries::ended);
        const ComparedRun first{.name = "first"}, second{.name = "second", .begun = 1};
        QVERIFY(parts_->series.run({first.spec(), second.spec()}));
        QVERIFY(runStatus(parts_->controller, parts_->store, parts_->series.text())
                    .front()
                    .startsWith("1 of 2: "));
        parts_->store.apply(first.events());
        QCOMPARE(parts_->kept.entries().size(), std::size_t{1});
        parts_->runDeferred();
        QCOMPARE(parts_->series.text(), QString("2 of 2: "));
        QCOMPARE(parts_->starter.latest().name, std::string("second"));
        parts_->store.apply(second.events());
        QCOMPARE(parts_->kept.entries().size(), std::size_t{2});
        QVERIFY(!parts_->series.underWay());
        QCOMPARE(ended.count(), 1);
    }

    void series_endsWithARunThatIsStopped() {
        const ComparedRun run;
        QVERIFY(parts_->series.run({run.spec(), run.spec()}));
        parts_->end(RunState::Stopped, "{}");
        QVERIFY(!parts_->series.underWay());
        QVERIFY(parts_->messages.text().contains("ended after 1 of 2 runs"));
    }

    void seriesWithoutRoom_isRefused() {
        QVERIFY(!parts_->series.run(std::vector<RunSpec>(KeptRuns::kMost + 1, ComparedRun{}.spec())));
        QVERIFY(!parts_->controller.busy() && !parts_->series.underWay());
        QVERIFY(parts_->messages.text().contains("no room"));
    }

    void settingsForAClass_waitForItsMachines() {
        QSignalSpy wanted(&parts_->place, &TrainingPlace::classWanted);
        parts_->document.change("run_on", "lab", false);
        parts_->document.change("workers", 2, false);
        QVERIFY(!parts_->place.ready());
        QCOMPARE(wanted.count(), 1);
        QCOMPARE(parts_->messages.count(), 1);
        parts_->room.apply(
            std::vector<Event>{test::madeRoom(), test::madeMember(1, "a"), test::madeMember(2, "b")});
        QCOMPARE(parts_->messages.count(), 0);
        QVERIFY(parts_->place.ready());
        bool begun = false;
        parts_->place.choose([&] { begun = true; });
        QVERIFY2(begun, "nothing to ask: the settings say where");
    }
};

RONDO_TEST(TestRunStarting)

}  // namespace tst_run_starting

#include "tst_run_starting.moc"
