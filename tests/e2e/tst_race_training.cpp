// The Schedules tab trains its schedules as runs of the Lab.
#include <QTest>
#include <algorithm>
#include <cmath>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/on_screen.h"
#include "tests/support/window/window_folder.h"
#include "ui/pages/lab/run_pair.h"
#include "ui/views/panels/message_bar.h"
#include "ui/views/panels/race_panel.h"
#include "ui/views/panels/race_setup.h"
#include "ui/views/schedules/schedule_view.h"

namespace tst_race_training {

using namespace rondo;
using namespace rondo::ui;

namespace {

RunSpec pipelineSpec() {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = 4;
    spec.batch = 32;
    spec.data = DigitsData{640, 100};
    spec.model = MlpModel{{32, 32, 32}};
    PipelineAlgorithm pipeline;
    pipeline.stages.microBatches = 8;
    spec.algorithm = pipeline;
    spec.cluster.times = {1.0, 1.0, 1.0, {}, 0.0};
    spec.stop.steps = 20;
    return spec;
}

}  // namespace

class tst_race_training : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        window_ = folder_->open(false);
        window_->document().replace(pipelineSpec(), {});
        window_->show();
        QVERIFY(QTest::qWaitForWindowExposed(window_.get()));
        window_->panels().show({"schedules"});
    }
    void cleanup() { window_.reset(); }

    void trainedSchedules_takeTheComputedTimes_andLearnTheSame() {
        choose({ScheduleChoice::GPipe, ScheduleChoice::OneFOneB, ScheduleChoice::ZbH1,
                ScheduleChoice::PipeDream});
        const std::vector<Racer> computed = panel().view().racers();
        QVERIFY(test::clickOn(panel(), "Train"));
        QTRY_COMPARE_WITH_TIMEOUT(kept().size(), std::size_t{4}, 60'000);
        for (std::size_t i = 0; i < 4; ++i) {
            const KeptRun& run = *kept()[i].run;
            QCOMPARE(kept()[i].name, computed[i].name);
            QCOMPARE(
                std::abs(*run.metrics[Metric::TrainLoss] - *kept()[0].run->metrics[Metric::TrainLoss]) < 1e-5,
                isSynchronous(computed[i].choice));
            if (!isSynchronous(computed[i].choice)) continue;
            QVERIFY(std::abs(*run.metrics[Metric::LongestStageIdle] - computed[i].played.bubbleRate) < 1e-6);
            QCOMPARE(*run.metrics[Metric::Activations],
                     std::ranges::max(computed[i].schedule.peakActivations()));
        }
        window_->findChild<RunPair*>()->showKept(kept()[0].id, kept()[3].id);
        QVERIFY(test::comesToShow(*window_, "Distance from the initial weights"));
    }

    void twoSchedules_standSideBySide_evenIfEquallyFast() {
        SKIP_UNLESS_EXHAUSTIVE();
        choose({ScheduleChoice::GPipe, ScheduleChoice::OneFOneB});
        QVERIFY(test::clickOn(panel(), "Train"));
        QVERIFY(test::comesToShow(*window_, "4 activations with 1F1B, and 8 with GPipe"));
        QVERIFY(test::comesToShow(*window_, "Same: test accuracy, time, bubble"));
        QVERIFY(test::comesToShow(*window_, "Activations: 8 vs. 4"));
    }

    void scheduleThatCantBeTrained_isNamed_andTheOthersTrain() {
        SKIP_UNLESS_EXHAUSTIVE();
        // Only the order by hand has 3 micro-batches, into which 32 samples can't be divided.
        choose({ScheduleChoice::GPipe, ScheduleChoice::OneFOneB, ScheduleChoice::Hand},
               "F0 F1 F2 BW0 BW1 BW2\nF0 BW0 F1 BW1 F2 BW2");
        QVERIFY(test::clickOn(panel(), "Train"));
        QTRY_COMPARE_WITH_TIMEOUT(kept().size(), std::size_t{2}, 60'000);
        const QString message = window_->messages().text();
        QVERIFY2(message.contains("Custom") && message.contains("micro_batches"), qPrintable(message));
    }

  private:
    RacePanel& panel() const { return window_->panels().get<RacePanel>(); }
    const std::vector<KeptRuns::Entry>& kept() const { return window_->kept().entries(); }
    void choose(std::vector<ScheduleChoice> racers, std::string order = {}) {
        RaceSettings settings = panel().setup().settings();
        settings.racers = std::move(racers);
        settings.order = std::move(order);
        panel().setup().setSettings(settings);
    }

    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;
};

RONDO_TEST(tst_race_training)

}  // namespace tst_race_training

#include "tst_race_training.moc"
