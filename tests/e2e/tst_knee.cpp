// One click runs a model that answers requests under a growing load, and draws where latency bends upwards.
#include <QDir>
#include <QPushButton>
#include <QTest>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/views/charts/knee_view.h"
#include "ui/views/charts/load_view.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/serving_panel.h"

namespace tst_knee {

using namespace rondo;
using namespace rondo::ui;

class TestKnee final : public QObject {
    Q_OBJECT
    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        window_ = folder_->open(false);
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
        RunSpec spec;
        spec.name = "Answers";
        spec.task = Task::Serve;
        spec.runOn = RunOn::Virtual;
        spec.workers = 2;
        spec.data = DigitsData{.train = 400, .test = 100};
        spec.cluster.times.forwardMs = 10;
        spec.requests.count = 4000;
        spec.weights.modelled = true;
        window_->document().replace(spec, {});
    }
    void cleanup() { window_.reset(); }

    void servingRun_fillsItsPanels() {
        QVERIFY(window_->findChild<LoadView*>()->isVisible());
        QVERIFY(!window_->findChild<CurvePlot*>()->isVisible());
        auto* panel = window_->findChild<ServingPanel*>();
        QVERIFY(panel->isVisible());
        window_->startRun();
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().over(), 60'000);
        QCOMPARE(window_->store().state(), RunState::Finished);
        QCOMPARE(window_->store().serving().answered(), 4000);
        QVERIFY2(panel->figures().words().contains("theory"), qPrintable(panel->figures().words()));
        const QString status = window_->topBar().status();
        QVERIFY2(status.contains("p95 latency"), qPrintable(status));
        // Back to training: the derivation of a step is there as soon as the run is cleared.
        window_->document().change("task", "train", false);
        window_->document().change("stop.steps", 100, false);  // else the settings can't run
        QVERIFY(window_->findChild<LoadView*>()->isVisible());
        window_->controller().reset();
        QTRY_VERIFY(window_->findChild<QWidget*>("derivationCard")->isVisible());
        QVERIFY(!window_->findChild<LoadView*>()->isVisible());
    }

    void moreRequestsThanMayWait_endTheRun_andTheWindowSaysWhy() {
        window_->document().change("requests.per_second", 1000, false);
        window_->document().change("serving.most_waiting", 50, false);
        window_->startRun();
        QTRY_VERIFY_WITH_TIMEOUT(window_->store().over(), 60'000);
        QCOMPARE(window_->store().state(), RunState::Stopped);
        const QString words = "the queue exceeded 50 requests";
        QVERIFY2(window_->messages().text().contains(words), qPrintable(window_->messages().text()));
        QVERIFY2(window_->topBar().status().startsWith("Stopped: " + words),
                 qPrintable(window_->topBar().status()));
    }

    void oneClick_findsTheKnee() {
        SKIP_UNLESS_EXHAUSTIVE();
        auto* panel = window_->findChild<ServingPanel*>();
        QTest::mouseClick(panel->findChild<QPushButton*>(), Qt::LeftButton);
        QVERIFY(window_->controller().busy());
        const auto& curves = panel->knee().curves();
        QTRY_VERIFY_WITH_TIMEOUT(!curves.empty() && curves.front().points.size() == 12, 120'000);
        QCOMPARE(curves.size(), std::size_t{1});
        const auto& points = curves.front().points;
        QVERIFY(points.front().p95 < 25 && points.back().p95 > 10 * points.front().p95);
        const double knee = curves.front().knee()->answered;
        QVERIFY2(knee > 155 && knee < 195, qPrintable(panel->knee().words()));
        QDir(QCoreApplication::applicationDirPath()).mkpath("screenshots");
        window_->grab().save(QCoreApplication::applicationDirPath() + "/screenshots/knee.png");
        // Two workers carry 200 a second, however many more come.
        QVERIFY(std::abs(points.back().answered - 200) < 5);
        QVERIFY(panel->isVisible());
    }
};

RONDO_TEST(TestKnee)

}  // namespace tst_knee

#include "tst_knee.moc"
