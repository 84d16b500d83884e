// The runs that this computer has recorded: their list, their files and the room that they take.
#include <sys/file.h>

#include <QAction>
#include <QApplication>
#include <QDir>
#include <QFileDialog>
#include <QFileInfo>
#include <QLabel>
#include <QLineEdit>
#include <QMessageBox>
#include <QPushButton>
#include <QSpinBox>
#include <QTableView>
#include <QTest>
#include <QTimer>

#include "engine/events/recording.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/pages/runs/run_copy.h"
#include "ui/pages/runs/run_list.h"
#include "ui/run/form/setup_form.h"
#include "ui/views/panels/message_bar.h"

namespace tst_run_list {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;

class TestRunList final : public QObject {
    Q_OBJECT
    void write(const QString& name, const std::string& bytes, qint64 minute) {
        QFile file(folder_->write("recordings/" + name + ".rondo", bytes));
        QVERIFY(file.open(QIODevice::ReadWrite));
        // The list begins with the latest.
        file.setFileTime(QDateTime::fromMSecsSinceEpoch(1'000'000'000'000 + 60'000 * minute),
                         QFileDevice::FileModificationTime);
    }
    void record(const QString& name, const ComparedRun& run) {
        write(name, test::streamOf(run.events()), (run.begun - 1'000'000'000'000) / 60'000);
    }
    void open() {
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
        QTRY_VERIFY(window_->messages().text().contains("keeps crashing"));
        window_->messages().dismiss();
    }
    void show() {
        if (!window_) open();
        window_->activateWindow();
        QTRY_COMPARE(QApplication::activeWindow(), window_.get());
        QTest::keyClick(window_.get(), Qt::Key_R, Qt::ControlModifier);
        QVERIFY(list() && list()->isVisible());
        QTRY_VERIFY(!list()->model().reading());
    }
    RunList* list() const { return window_->findChild<RunList*>(); }
    QStringList texts(int column) const {
        QStringList texts;
        const auto* model = list()->table().model();
        for (int row = 0; row < model->rowCount(); ++row)
            texts << model->index(row, column).data().toString();
        return texts;
    }
    QPushButton* button(const QString& text) const {
        for (auto* one : list()->findChildren<QPushButton*>())
            if (one->text() == text) return one;
        return nullptr;
    }
    QStringList files() const {
        return QDir(folder_->path("recordings")).entryList({"*.rondo"}, QDir::Files);
    }
    /// Clicks a button of the next question.
    void answer(const QString& text) {
        question_.clear();
        auto* wait = new QTimer(this);
        connect(wait, &QTimer::timeout, this, [this, wait, text] {
            auto* box = qobject_cast<QMessageBox*>(QApplication::activeModalWidget());
            if (!box) return;
            wait->deleteLater();
            question_ = box->text();
            details_ = box->informativeText();
            for (QAbstractButton* one : box->buttons())
                if (one->text().remove('&') == QString(text).remove('&')) return one->click();
            box->reject();
        });
        wait->start(5);
    }
    QString question_, details_;
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>();
        QDir().mkpath(folder_->path("recordings"));
        qputenv("XDG_DATA_HOME", folder_->path("data").toUtf8());  // with the trash
        QDir().mkpath(folder_->path("data"));
    }
    void cleanup() { window_.reset(); }

    void runs_areGroupedByExperiment_andOnlyTheNewestIsExpanded() {
        const RecordingsFolder recordings(folder_->path("recordings"));
        for (int i = 0; i < 5; ++i) {
            const ComparedRun run{.name = "Run " + std::to_string(i),
                                  .begun = 1'000'000'000'000 + 60'000LL * i};
            record(QString::fromStdString(run.name), run);
            if (i != 2) recordings.noteExperiment(run.begun, {i % 3 == 0 ? "Older" : "Newer\none"});
        }
        show();
        QCOMPARE(texts(RunListModel::Name), QStringList({"Newer one", "Run 4", "Run 1", "Older", "Run 2"}));
        QTableView& table = list()->table();
        QTest::mouseClick(table.viewport(), Qt::LeftButton, {},
                          table.visualRect(table.model()->index(3, 0)).center());
        QCOMPARE(texts(RunListModel::Name).mid(3), QStringList({"Older", "Run 3", "Run 0", "Run 2"}));
        QVERIFY(button("Co&mpare")->isEnabled() && !button("&Rename")->isEnabled());
        table.sortByColumn(RunListModel::Name, Qt::AscendingOrder);
        QCOMPARE(texts(RunListModel::Name),
                 QStringList({"Newer one", "Run 1", "Run 4", "Older", "Run 0", "Run 3", "Run 2"}));
        list()->findChild<QLineEdit*>()->setText("older");
        QCOMPARE(texts(RunListModel::Name), QStringList({"Run 0", "Run 3"}));
    }

    void list_namesTheRunsAndWhatWasChanged() {
        record("Ring",
               {.begun = 1'000'000'000'000, .report = R"({"status":"finished","test_accuracy":0.5})"});
        record("Ring (2)", {.workers = 8, .begun = 1'000'000'060'000});
        const std::string cut =
            test::streamOf(ComparedRun{.workers = 8, .begun = 1'000'000'120'000}.events());
        write("lesson", cut.substr(0, cut.size() - 9), 2);
        write("broken", "hello", 3);
        show();
        QCOMPARE(texts(RunListModel::Name), QStringList({"broken", "lesson", "Ring", "Ring"}));
        QCOMPARE(texts(RunListModel::Changed), QStringList({"–", "Same settings", "8 workers", "–"}));
        QCOMPARE(texts(RunListModel::Accuracy), QStringList({"–", "–", "–", percentText(0.5)}));
        QCOMPARE(texts(RunListModel::End),
                 QStringList({"unreadable", "interrupted", "finished", "finished"}));
    }

    void hundredsOfRuns_areThereAtOnce() {
        for (int i = 0; i < 300; ++i)
            write(QStringLiteral("run %1").arg(i), test::streamOf(test::madeRun(3)), i);
        open();
        QTest::keyClick(window_.get(), Qt::Key_R, Qt::ControlModifier);
        QCOMPARE(list()->table().model()->rowCount(), 300);
        QTRY_VERIFY(!list()->model().reading());
        QVERIFY(list()->model().runs()[299].spec != nullptr);
    }

    void search_findsNamesAndSettings() {
        record("Ring", {.begun = 1'000'000'000'000});
        record("Star", {.name = "Star", .workers = 37, .begun = 1'000'000'060'000});
        record("Star (2)", {.name = "Star", .workers = 5, .begun = 1'000'000'120'000});
        show();
        auto* search = list()->findChild<QLineEdit*>();
        QTest::keyClicks(search, "star 37");
        QCOMPARE(texts(RunListModel::Changed), QStringList({"37 workers"}));
        search->clear();
        QCOMPARE(list()->table().model()->rowCount(), 3);
    }

    void return_opensTheRunWithItsSettings_andUndoBringsBackTheUsers() {
        record("Ring", {.workers = 8, .begun = 1'000'000'000'000});
        show();
        window_->document().change("workers", 3, false);
        window_->setup().reveal("optimizer.learning_rate");
        QVERIFY(window_->setup().section());
        QTest::keyClick(&list()->table(), Qt::Key_Return);
        QVERIFY(!list()->isVisible());
        QTRY_VERIFY(window_->store().over());
        QCOMPARE(window_->document().validSpec().workers, 8);
        QVERIFY(!window_->setup().section());
        QVERIFY(window_->document().validSpec() == window_->store().spec());
        QCOMPARE(window_->session().aside().size(), std::size_t(1));  // also after the window has closed
        window_->document().undoStack().undo();
        QCOMPARE(window_->document().validSpec().workers, 3);
        QVERIFY(window_->store().hasRun());
        window_->controller().replay();  // the same recording, but not chosen as one to repeat
        QTRY_VERIFY(window_->store().over());
        test::settleLayouts();
        QCOMPARE(window_->document().validSpec().workers, 3);
    }

    void newName_isThatOfTheFile() {
        record("2026-01-02 03-04-05 Ring", {.begun = 1'000'000'000'000});
        show();
        QTest::keyClick(&list()->table(), Qt::Key_F2);
        auto* editor = list()->table().findChild<QLineEdit*>();
        QVERIFY(editor);
        editor->selectAll();
        QTest::keyClicks(editor, "Best: 1/2");
        QTest::keyClick(editor, Qt::Key_Return);
        QVERIFY(list()->isVisible());
        QTRY_COMPARE(texts(RunListModel::Name), QStringList("Best_ 1_2"));
        QVERIFY(QFile::exists(folder_->path("recordings/2026-01-02 03-04-05 Best_ 1_2.rondo")));
        QTest::keyClick(&list()->table(), Qt::Key_Return);
        QTRY_VERIFY(window_->store().over());
        window_.reset();
        show();
        QCOMPARE(texts(RunListModel::Name), QStringList("Best_ 1_2"));
    }

    void renamedRun_isStillTheOneOfLastTime() {
        record("Ring", {.begun = 1'000'000'000'000});
        show();
        QTest::keyClick(&list()->table(), Qt::Key_Return);
        QTRY_VERIFY(window_->store().over());
        show();
        QVERIFY(list()->model().setData(list()->model().index(0, 0), "Other", Qt::EditRole));
        window_.reset();
        window_ = folder_->open();
        QTRY_VERIFY(window_->store().over());
        QVERIFY(window_->controller().recordingFile().endsWith("Other.rondo"));
    }

    void deletedRuns_arePutBack() {
        for (int i = 0; i < 4; ++i) record(QString::number(i), {.begun = 1'000'000'000'000 + i});
        show();
        list()->table().selectRow(0);  // the dates that were read may have moved the first one
        QTest::keyClick(&list()->table(), Qt::Key_Down);
        QTest::keyClick(&list()->table(), Qt::Key_Down, Qt::ShiftModifier);
        answer("Cancel");
        QTest::keyClick(&list()->table(), Qt::Key_Delete);
        QVERIFY2(question_.startsWith("Move 2 runs"), qPrintable(question_));
        QCOMPARE(files().size(), 4);
        answer("&Delete");
        QTest::keyClick(&list()->table(), Qt::Key_Delete);
        QCOMPARE(files(), QStringList({"0.rondo", "3.rondo"}));
        QTest::mouseClick(button("&Undo delete"), Qt::LeftButton);
        QCOMPARE(files().size(), 4);
        QCOMPARE(list()->table().model()->rowCount(), 4);
        QVERIFY(!button("&Undo delete")->isEnabled());
    }

    void runThatAnotherProgramRecords_stays() {
        const std::string file = folder_->path("recordings/other.rondo").toStdString();
        const auto recorder = Recorder::create(file);
        QVERIFY(recorder.ok() && isBeingRecorded(file));
        std::vector<Event> begin = ComparedRun{}.events();
        begin.resize(3);
        (*recorder)->publish(std::span<Event>(begin));
        QTRY_VERIFY(QFileInfo(QString::fromStdString(file)).size() > 100);
        show();
        QCOMPARE(texts(RunListModel::End), QStringList("running"));
        QVERIFY(!button("&Delete…")->isEnabled() && !button("&Rename")->isEnabled());
        QTest::keyClick(&list()->table(), Qt::Key_Delete);
        QCOMPARE(files(), QStringList("other.rondo"));
        (*recorder)->finish();
        QVERIFY(!isBeingRecorded(file));
        show();
        QCOMPARE(texts(RunListModel::End), QStringList("interrupted"));
        QVERIFY(button("&Delete…")->isEnabled());
    }

    void interruptedRun_isRemembered_untilItsFileChanges() {
        const std::string cut = test::streamOf(ComparedRun{}.events());
        write("cut", cut.substr(0, cut.size() - 9), 0);
        show();
        QCOMPARE(texts(RunListModel::End), QStringList("interrupted"));
        // Held as by a program that records: only opening the file would show it.
        QFile file(folder_->path("recordings/cut.rondo"));
        QVERIFY(file.open(QIODevice::ReadWrite | QIODevice::Append) && flock(file.handle(), LOCK_SH) == 0);
        QCOMPARE(texts(RunListModel::End), QStringList("interrupted"));
        QVERIFY(file.write("x") == 1 && file.flush());
        show();
        QCOMPARE(texts(RunListModel::End), QStringList("running"));
    }

    void nameThatBeginsWithADot_staysInTheList() {
        record("Ring", {.begun = 1'000'000'000'000});
        show();
        QVERIFY(list()->model().setData(list()->model().index(0, 0), ".best", Qt::EditRole));
        QCOMPARE(files(), QStringList("_best.rondo"));
    }

    void beyondTheLimit_theWindowAsks_andTheOldestGo() {
        // Sparse files: they take no room.
        for (int i = 0; i < 4; ++i) {
            record(QString::number(i), {.begun = 1'000'000'000'000 + i * std::int64_t{60'000}});
            QVERIFY(QFile::resize(folder_->path(QStringLiteral("recordings/%1.rondo").arg(i)), 600'000'000));
        }
        folder_->session().keep("recordingsLimit", 1);
        open();
        ComparedRun{.begun = 1'000'000'000'000}.keepIn(window_->kept());
        MessageBar& messages = window_->messages();
        while (messages.count() > 1) messages.dismiss();  // those about the missing training process
        QVERIFY2(messages.text().contains("above your limit of 1 GB"), qPrintable(messages.text()));
        QCOMPARE(files().size(), 4);  // nothing goes by itself
        auto* offer = messages.findChild<QPushButton*>();
        QVERIFY(offer && offer->text() == "Free up space…");
        answer("Cancel");
        QTest::mouseClick(offer, Qt::LeftButton);
        QTRY_VERIFY(!question_.isEmpty());
        QVERIFY2(
            question_.contains("oldest 3 runs") && !details_.contains("\n0 ·") && details_.contains("\n1 ·"),
            qPrintable(question_ + details_));  // the first is kept for comparison
        QCOMPARE(files().size(), 4);
        answer("&Delete permanently");
        QTest::mouseClick(button("&Free up space…"), Qt::LeftButton);
        QTRY_COMPARE(files(), QStringList({"0.rondo"}));
    }

    void list_fitsEveryTheme_data() {
        QTest::addColumn<QString>("theme");
        for (const char* theme : {"light", "dark", "projector"}) QTest::newRow(theme) << QString(theme);
    }
    void list_fitsEveryTheme() {
        SKIP_UNLESS_ROW("projector");
        QFETCH(QString, theme);
        const std::int64_t workers[] = {4, 8, 8, 16, 2};
        for (int i = 0; i < 24; ++i)
            record(QStringLiteral("2026-01-02 03-%1-00 Ring").arg(i, 2, 10, QChar('0')),
                   {.seed = i / 5,
                    .workers = workers[i % 5],
                    .begun = 1'767'323'000'000 + i * std::int64_t{60'000},
                    .report = QStringLiteral(R"({"status":"finished","test_accuracy":0.%1})")
                                  .arg(70 + i)
                                  .toStdString()});
        QVERIFY(QFile::resize(folder_->path("recordings/2026-01-02 03-00-00 Ring.rondo"), 1'600'000'000));
        folder_->session().keep("recordingsLimit", 1);
        open();
        window_->setTheme(Theme::byName(theme));
        show();
        const QSize least = list()->minimumSizeHint();
        QVERIFY2(least.width() <= 1280 && least.height() <= 700, qPrintable(QString::number(least.width())));
        QDir().mkpath(QStringLiteral("screenshots"));
        QVERIFY(list()->grab().save(QStringLiteral("screenshots/recorded-runs_%1.png").arg(theme)));
        QVERIFY(window_->grab().save(QStringLiteral("screenshots/room-offer_%1.png").arg(theme)));
    }

    void savedRun_isACopy() {
        record("Ring", {.begun = 1'000'000'000'000});
        open();
        QAction* save = nullptr;
        for (auto* action : window_->findChildren<QAction*>())
            if (action->text() == "Sa&ve run as…") save = action;
        QVERIFY(save && !save->isEnabled());
        QVERIFY(save->toolTip().contains("No recorded run"));
        window_->openFile(folder_->path("recordings/Ring.rondo"));
        QTRY_VERIFY(window_->store().over());
        QVERIFY(save->isEnabled());
        QTimer::singleShot(0, this, [&] {
            auto* dialog = qobject_cast<QFileDialog*>(QApplication::activeModalWidget());
            if (!dialog) return;
            dialog->setDirectory(folder_->path({}));
            dialog->findChild<QLineEdit*>()->setText("copy");
            QMetaObject::invokeMethod(dialog, "accept", Qt::QueuedConnection);
        });
        save->trigger();
        QTRY_COMPARE(folder_->read("copy.rondo"), folder_->read("recordings/Ring.rondo"));
    }

    void copyOfARunUnderWay_hasItsCompleteBlocks() {
        const std::string whole = test::streamOf(test::madeRun(100));
        folder_->write("live.rondo", whole.substr(0, whole.size() / 2));
        QVERIFY(copyRecording(folder_->path("live.rondo"), folder_->path("copy.rondo")).empty());
        const auto recording = readRecording(folder_->path("copy.rondo").toStdString());
        QVERIFY(recording.ok() && recording->events.size() > 20);
        QVERIFY(recording->cut->text().find("end of the run is missing") != std::string::npos);
    }
};

RONDO_TEST(TestRunList)

}  // namespace tst_run_list

#include "tst_run_list.moc"
