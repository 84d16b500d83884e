#include <QAction>
#include <QClipboard>
#include <QDoubleSpinBox>
#include <QGuiApplication>
#include <QKeySequence>
#include <QLabel>
#include <QLineEdit>
#include <QSignalSpy>
#include <QTableView>
#include <QTest>
#include <QToolButton>

#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "ui/views/curves/comparison_text.h"
#include "ui/views/panels/comparison_panel.h"

namespace tst_comparison_panel {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;

class tst_comparison_panel : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        kept_ = std::make_unique<KeptRuns>();
        panel_ = std::make_unique<ComparisonPanel>(*kept_, baseline_);
        panel_->resize(1300, 230);
        panel_->show();
        QVERIFY(QTest::qWaitForWindowActive(panel_.get()));
    }
    void cleanup() { panel_.reset(); }

    void emptyTable_saysWhatItIsFor() {
        QVERIFY(!panel_->table().isVisible());
        QStringList words;
        for (const QLabel* label : panel_->findChildren<QLabel*>())
            if (label->isVisible()) words << label->text();
        QCOMPARE(words.filter("Ticked runs").size(), 1);
        for (const char* name : {"Copy", "Export…", "Remove", "Put back"})
            QVERIFY(!button(name)->isEnabled());
        ComparedRun{}.keepIn(*kept_);
        QVERIFY(panel_->table().isVisible());
        QVERIFY(button("Copy")->isEnabled() && button("Export…")->isEnabled());
    }

    void figures_standInTheirColumns() {
        ComparedRun{}.keepIn(*kept_);
        using M = ComparisonModel;
        QCOMPARE(cell(0, M::Name), QString("Ring"));
        QCOMPARE(cell(0, M::Workers), QString("4"));
        QCOMPARE(cell(0, M::columnOf(Metric::Steps)), QString("100"));
        QCOMPARE(cell(0, M::columnOf(Metric::Seconds)), QString("10\u00a0s"));
        QCOMPARE(cell(0, M::columnOf(Metric::Traffic)).simplified(), QString("100 kB"));
        QCOMPARE(cell(0, M::columnOf(Metric::TestAccuracy)), QString("100.0%"));
        QCOMPARE(cell(0, M::columnOf(Metric::TrainLoss)), QString("0.0200"));
        QVERIFY(panel_->table().isColumnHidden(M::StepsToTarget));  // nobody has chosen a target
        panel_->findChild<QDoubleSpinBox*>()->setValue(90);
        QCOMPARE(cell(0, M::StepsToTarget), QString("90"));
        QCOMPARE(cell(0, M::SecondsToTarget), QString("9\u00a0s"));
        QCOMPARE(cell(0, M::Status), QString("finished"));
        QCOMPARE(cell(0, M::Algorithm), QString("Ring all-reduce, 4 workers"));
    }

    void mainMetrics_stayWhenTheyAreEqual_andWhenOtherColumnsNeedTheRoom() {
        using M = ComparisonModel;
        ComparedRun{}.keepIn(*kept_);
        ComparedRun{
            .begun = 1,
            .report = R"({"status": "finished", "clients": [{"received": 3000, "sent": 10, "joules": 5}]})"}
            .keepIn(*kept_);
        kept_->rename(kept_->entries()[1].id, "A federated run with a long name");
        panel_->resize(panel_->minimumSizeHint().width(), 200);
        panel_->show();
        QCoreApplication::processEvents();
        for (const Metric metric :
             {Metric::TestAccuracy, Metric::TestLoss, Metric::Seconds, Metric::StepSeconds, Metric::Traffic})
            QVERIFY2(!panel_->table().isColumnHidden(M::columnOf(metric)), infoOf(metric).key);
        QVERIFY(panel_->table().isColumnHidden(M::columnOf(Metric::ClientEnergy)));
    }

    void clientsFigures_showWhereARunHasClients() {
        using M = ComparisonModel;
        ComparedRun{}.keepIn(*kept_);
        QVERIFY(panel_->table().isColumnHidden(M::columnOf(Metric::ClientUpload)));
        ComparedRun{.begun = 1, .report = R"({"status": "finished", "clients": [
                        {"received": 3000000, "sent": 1000, "joules": 5},
                        {"received": 1000000, "sent": 0, "joules": 0}]})"}
            .keepIn(*kept_);
        for (const int column : {M::columnOf(Metric::ClientDownload), M::columnOf(Metric::ClientUpload),
                                 M::columnOf(Metric::ClientEnergy)})
            QVERIFY(!panel_->table().isColumnHidden(column));
        QCOMPARE(cell(1, M::columnOf(Metric::ClientDownload)).simplified(), QString("2 MB"));
        QCOMPARE(cell(1, M::columnOf(Metric::ClientUpload)).simplified(), QString("500 B"));
        QCOMPARE(cell(1, M::columnOf(Metric::ClientEnergy)).simplified(), QString("2.5 J"));
        QVERIFY(cell(0, M::columnOf(Metric::ClientUpload)) != cell(1, M::columnOf(Metric::ClientUpload)));
        const QStringList row = sheetOf(*kept_, 0.9).csv().split("\r\n")[2].split(',');
        QCOMPARE(row.mid(row.indexOf("2000000"), 3), QStringList({"2000000", "500", "2.5"}));
    }

    void target_isChosen() {
        ComparedRun{}.keepIn(*kept_);
        auto* target = panel_->findChild<QDoubleSpinBox*>();
        target->setValue(65);
        QCOMPARE(cell(0, ComparisonModel::StepsToTarget), QString("70"));
        const auto head =
            panel_->model().headerData(ComparisonModel::StepsToTarget, Qt::Horizontal, Qt::DisplayRole);
        QCOMPARE(head.toString(), QString("Steps to 65%"));
    }

    void unreachedTarget_isExplained() {
        ComparedRun run{.report = R"({"status": "stopped"})"};
        auto events = run.events();
        std::erase_if(events, [](const Event& event) {
            const auto* test = std::get_if<Evaluated>(&event);
            return test && test->testAccuracy >= 0.9;
        });
        RunStore store;
        store.apply(events);
        kept_->keep(store);
        panel_->findChild<QDoubleSpinBox*>()->setValue(90);
        QCOMPARE(cell(0, ComparisonModel::SecondsToTarget), QString("never"));
    }

    void divergedLoss_isShownAsNotANumber() {
        ComparedRun{.lostFrom = 50}.keepIn(*kept_);
        QCOMPARE(cell(0, ComparisonModel::columnOf(Metric::TrainLoss)), QString("not a number"));
    }

    void seeds_haveARowOfMeanAndDeviation() {
        ComparedRun{.seed = 1, .height = 2}.keepIn(*kept_);
        ComparedRun{.seed = 2, .height = 4}.keepIn(*kept_);
        ComparedRun{.seed = 3, .height = 6, .lostFrom = 99}.keepIn(*kept_);
        QCOMPARE(panel_->model().rowCount(), 4);
        QCOMPARE(cell(3, ComparisonModel::Name), QString("Ring: mean of 3 seeds"));
        QCOMPARE(cell(3, ComparisonModel::columnOf(Metric::TrainLoss)),
                 QString("2 of 3"));  // no mean: one of the runs diverged
        QCOMPARE(cell(3, ComparisonModel::columnOf(Metric::Steps)), QString("100"));
        kept_->remove(std::vector<int>{kept_->entries()[2].id});
        QCOMPARE(cell(2, ComparisonModel::columnOf(Metric::TrainLoss)), QString("0.0300 ± 0.0141"));
        QVERIFY(!panel_->model().idOf(2));
        panel_->table().selectRow(2);  // a group is no run: there is nothing to remove
        QVERIFY(!button("Remove")->isEnabled());
        QTest::keyClick(&panel_->table(), Qt::Key_Delete);
        QCOMPARE(kept_->entries().size(), std::size_t(2));
        QTest::keyClick(&panel_->table(), Qt::Key_Space);
        QVERIFY(!kept_->groups()[0].asOne);
    }

    void meanAndDeviation_haveTheirUnits() {
        ComparedRun{.seed = 1, .report = R"({"status": "finished", "seconds": 0.25})"}.keepIn(*kept_);
        ComparedRun{.seed = 2, .report = R"({"status": "finished", "seconds": 0.75})"}.keepIn(*kept_);
        QCOMPARE(cell(2, ComparisonModel::columnOf(Metric::Seconds)).simplified().replace(QChar(0xa0), ' '),
                 QString("500 ms ± 354 ms"));
        kept_->remove(std::vector<int>{kept_->entries()[1].id});
        ComparedRun{.seed = 2, .begun = 9, .report = R"({"status": "finished", "seconds": 1.75})"}.keepIn(
            *kept_);
        QCOMPARE(cell(2, ComparisonModel::columnOf(Metric::Seconds)).simplified().replace(QChar(0xa0), ' '),
                 QString("1 s ± 1.06 s"));
    }

    void latestRun_isShownBelowMany() {
        for (int begun = 1; begun <= 20; ++begun)
            ComparedRun{.name = std::to_string(begun), .begun = begun}.keepIn(*kept_);
        const QTableView& table = panel_->table();
        QVERIFY(table.viewport()->rect().contains(table.visualRect(table.model()->index(19, 0))));
    }

    void keys_drawNameAndRemove() {
        ComparedRun{.begun = 1}.keepIn(*kept_);
        ComparedRun{.begun = 2}.keepIn(*kept_);
        QTableView& table = panel_->table();
        table.setFocus();
        table.selectRow(1);
        QTest::keyClick(&table, Qt::Key_Space);
        QVERIFY(kept_->entries()[0].shown && !kept_->entries()[1].shown);
        QTest::keyClick(&table, Qt::Key_Space);
        QVERIFY(kept_->entries()[1].shown);
        QTest::keyClick(&table, Qt::Key_F2);
        auto* field = table.findChild<QLineEdit*>();
        QVERIFY(field);
        field->selectAll();
        QTest::keyClicks(field, "Mine");
        QTest::keyClick(field, Qt::Key_Return);
        QTRY_COMPARE(kept_->entries()[1].name, QString("Mine"));
        table.setFocus();
        QTest::keyClick(&table, Qt::Key_Delete);
        QCOMPARE(kept_->entries().size(), std::size_t(1));
        QCOMPARE(table.currentIndex().row(), 0);  // the row that took its place
        QTest::mouseClick(button("Put back"), Qt::LeftButton);
        QCOMPARE(kept_->entries().size(), std::size_t(2));
        QCOMPARE(kept_->entries()[1].name, QString("Mine"));
    }

    void runTickedByMouse_isDrawn() {
        ComparedRun{}.keepIn(*kept_);
        QTableView& table = panel_->table();
        const QRect name = table.visualRect(panel_->model().index(0, 0));
        QTest::mouseClick(table.viewport(), Qt::LeftButton, {}, {name.left() + 12, name.center().y()});
        QVERIFY(!kept_->entries()[0].shown);
    }

    void everyRunThatIsSelected_isRemoved() {
        for (int i = 0; i < 30; ++i) ComparedRun{.steps = 10, .begun = i}.keepIn(*kept_);
        QCOMPARE(panel_->model().rowCount(), 30);
        panel_->table().selectAll();
        QTest::mouseClick(button("Remove"), Qt::LeftButton);
        QVERIFY(kept_->entries().empty());
        QVERIFY(!panel_->table().isVisible());
        QVERIFY(button("Put back")->isEnabled());
    }

    void copy_isTheWholeTable() {
        ComparedRun{}.keepIn(*kept_);
        QTest::mouseClick(button("Copy"), Qt::LeftButton);
        QCOMPARE(QGuiApplication::clipboard()->text(), sheetOf(*kept_, std::nullopt).tabbed());
        QGuiApplication::clipboard()->clear();
        panel_->table().setFocus();
        QTest::keySequence(&panel_->table(), QKeySequence::Copy);
        QCOMPARE(QGuiApplication::clipboard()->text(), sheetOf(*kept_, std::nullopt).tabbed());
    }

    void exportedTable_hasTheChosenTarget() {
        ComparedRun{.name = "α, β"}.keepIn(*kept_);
        panel_->findChild<QDoubleSpinBox*>()->setValue(50);
        QSignalSpy wanted(panel_.get(), &ComparisonPanel::exportWanted);
        QTest::mouseClick(button("Export…"), Qt::LeftButton);
        QCOMPARE(wanted.size(), 1);
        QCOMPARE(panel_->sheet().csv(), sheetOf(*kept_, 0.5).csv());
    }

    void smallPane_losesNoButton_data() {
        QTest::addColumn<QString>("theme");
        for (const char* theme : {"light", "projector"}) QTest::newRow(theme) << QString(theme);
    }
    void smallPane_losesNoButton() {
        QFETCH(QString, theme);
        setTheme(*panel_, Theme::byName(theme));
        panel_->setStyleSheet(windowSheet(Theme::byName(theme)));
        ComparedRun{}.keepIn(*kept_);
        panel_->resize(panel_->minimumSizeHint());
        for (const QToolButton* one : panel_->findChildren<QToolButton*>()) {
            if (one->isHidden()) continue;
            QVERIFY(panel_->rect().contains(QRect(one->mapTo(panel_.get(), QPoint()), one->size())));
            QVERIFY(one->width() >= one->fontMetrics().horizontalAdvance(one->text()));
        }
    }

  private:
    QString cell(int row, int column) {
        return panel_->model().index(row, column).data(Qt::DisplayRole).toString();
    }
    QToolButton* button(const QString& text) {
        for (QToolButton* one : panel_->findChildren<QToolButton*>())
            if (one->text() == text) return one;
        return nullptr;
    }
    QAction baseline_{"Run the baseline"};
    std::unique_ptr<KeptRuns> kept_;
    std::unique_ptr<ComparisonPanel> panel_;
};

RONDO_TEST(tst_comparison_panel)

}  // namespace tst_comparison_panel

#include "tst_comparison_panel.moc"
