// A preset that compares: one click runs all it names, one after the other, and keeps them.
#include <QAction>
#include <QDir>
#include <QTest>
#include <QToolButton>

#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/preset_hint.h"

namespace tst_compare_all {

using namespace rondo;
using namespace rondo::ui;

class TestCompareAll final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        QVERIFY(QDir().mkpath(folder_->path("resources/runs")));
        folder_->write("resources/runs/presets.json",
                       R"([{"file": "few.json", "title": "Few", "hint": "Look", "show": ["compare"],
            "sweep": ["algorithm.kind=federated,large_batch", "seed=1,2"]}])");
        folder_->write("resources/runs/few.json",
                       R"({"name": "Few clients", "run_on": "virtual", "workers": 1,
            "data": {"kind": "digits", "train": 400, "test": 100}, "model": {"kind": "logistic"},
            "algorithm": {"kind": "federated"}, "stop": {"rounds": 5, "accuracy": 0.99}, "evaluate_every": 5})");
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
        QVERIFY(!button()->isVisible());
        for (QAction* one : window_->findChildren<QAction*>())
            if (one->text() == "Few") one->trigger();
        QVERIFY(button()->isVisible());
        QCOMPARE(button()->text(), QString("Run all 4 and compare"));
    }
    void cleanup() { window_.reset(); }

    void oneClick_runsAndKeepsAll() {
        QTest::mouseClick(button(), Qt::LeftButton);
        QVERIFY(window_->controller().busy() && !button()->isEnabled());
        QVERIFY2(window_->topBar().status().startsWith("1 of 4"), qPrintable(window_->topBar().status()));
        QTRY_COMPARE_WITH_TIMEOUT(kept().size(), std::size_t(4), 60'000);
        QStringList names;
        for (const KeptRuns::Entry& entry : kept()) {
            names << entry.name;
            QCOMPARE(*entry.run->metrics[Metric::Steps], 5.0);
            QVERIFY(entry.run->metrics[Metric::ClientUpload] > 0);
        }
        QCOMPARE(names, QStringList({"FedAvg · Seed: 1", "FedAvg · Seed: 2", "FedSGD · Seed: 1",
                                     "FedSGD · Seed: 2"}));
        auto* panel = window_->findChild<ComparisonPanel*>();
        QVERIFY(panel->isVisible());
        QCOMPARE(panel->model()
                     .headerData(ComparisonModel::StepsToTarget, Qt::Horizontal, Qt::DisplayRole)
                     .toString(),
                 QString("Steps to 99%"));
        QTRY_VERIFY(button()->isEnabled());
        QVERIFY(window_->document().validSpec().algorithm == window_->store().spec().algorithm);
        QCOMPARE(window_->document().validSpec().seed, window_->store().spec().seed);
        QCOMPARE(window_->messages().count(), 0);
    }

    void stop_endsTheSeries() {
        window_->document().change("stop.rounds", 1'000'000, false);
        QTest::mouseClick(button(), Qt::LeftButton);
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().steps().size() > 2, 30'000);
        window_->controller().stop();
        QTRY_VERIFY_WITH_TIMEOUT(window_->messages().text().contains("ended after 1 of 4 runs"), 30'000);
        QVERIFY(!window_->controller().busy());
        QCOMPARE(kept().size(), std::size_t(1));  // the runs that had ended
        QVERIFY(button()->isEnabled());
    }

    void settingsThatCantBeCompared_areNamed() {
        window_->document().change("model.kind", "lenet", false);
        window_->document().change("model.norm", "batch", false);
        QVERIFY(window_->document().problems().empty());  // the first of the compared runs is valid
        QTest::mouseClick(button(), Qt::LeftButton);
        const QString message = window_->messages().text();
        QVERIFY2(message.contains("large_batch") && message.contains("model.norm"), qPrintable(message));
        QVERIFY(!window_->controller().busy() && button()->isEnabled());
    }

  private:
    QToolButton* button() const { return window_->findChild<QToolButton*>("remedyButton"); }
    const std::vector<KeptRuns::Entry>& kept() const { return window_->kept().entries(); }

    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
};

RONDO_TEST(TestCompareAll)

}  // namespace tst_compare_all

#include "tst_compare_all.moc"
