// A real run as the window receives it: the playhead moves through it, and the picture shows what the
// timeline has there.
#include <QSlider>
#include <QTest>
#include <QToolButton>

#include "engine/settings/run_spec_json.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/run/sources/playback.h"
#include "ui/views/timeline/scrubber.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace tst_one_instant {

using namespace rondo;
using namespace rondo::ui;
using Mode = Playhead::Mode;

/// Keeps the events of a simulated run in one batch per step.
struct StepBatches final : EventSink {
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch) {
            steps.back().push_back(event);
            if (std::holds_alternative<StepCompleted>(event)) steps.emplace_back();
        }
    }
    std::vector<std::vector<Event>> steps{1};
};

/// The views of four steps of the first example.
struct Views {
    static constexpr double kPace = 0.002;

    explicit Views(std::vector<FaultSpec> faults = {}) {
        RunSpec spec = *loadRunSpec(test::sourcePath("resources/runs/first-run.json"));
        spec.stop = {.steps = 4};
        spec.faults = std::move(faults);
        RunControl control(4, true);
        runTraining(spec, control, batches);
        picture.resize(900, 600);
        picture.show();
        timeline.show();
    }
    void receive(int steps) {
        while (steps-- > 0) store.apply(batches.steps.at(received++));
    }
    QStringList pictureTexts() {
        QStringList texts;
        for (const test::PaintedText& painted : test::TextRecorder::record(picture)) texts << painted.text;
        return texts;
    }
    QString status() const { return picture.diagram().status().value(0); }
    int workersIn(Phase phase) const {
        return static_cast<int>(std::ranges::count_if(store.lanes(), [&](const SpanLane& lane) {
            const LaneSpan* span = lane.at(std::llround(*focus.instant() * 1e9));
            return lane.lane() == Lane::Compute && span && span->phase == phase;
        }));
    }
    void press(Qt::Key key) const { QTest::keyClick(scrubber.findChild<QSlider*>(), key); }

    StepBatches batches;
    std::size_t received = 0;
    RunStore store;
    Focus focus;
    TopologyView picture{store, focus};
    TimelineView timeline{store, focus};
    Scrubber scrubber{store, focus};
    Playback playback{store, focus};
};

class TestOneInstant : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void pictureAtThePlayhead_showsTheTimelinesState() {
        Views views;
        views.playback.setPace(Views::kPace);
        for (int step = 0; step < 3; ++step) {
            views.receive(1);
            const StepPoint shown = views.store.steps().back();
            QStringList statuses;
            for (int frame = 0; frame < 40; ++frame) {
                views.playback.advance((shown.seconds - shown.begin) / Views::kPace / 40);
                const Playhead playhead = views.focus.playhead().value();
                QVERIFY(playhead.mode == Mode::Live && shown.begin < playhead.seconds &&
                        playhead.seconds < shown.seconds);
                QVERIFY(views.timeline.window().begin < playhead.seconds &&
                        playhead.seconds < views.timeline.window().end);
                const QStringList texts = views.pictureTexts();
                const int transferring = views.workersIn(Phase::Synchronise);
                QCOMPARE(texts.count("transferring"), transferring);
                QCOMPARE(texts.count("computing"), 4 - transferring);
                QCOMPARE(std::ssize(views.picture.diagram().travellingMessages()), transferring);
                QCOMPARE(views.status() == "Every worker has the sum", views.workersIn(Phase::Update) == 4);
                if (transferring > 0 && !statuses.endsWith(views.status())) statuses << views.status();
            }
            QCOMPARE(statuses.size(), 6);  // one whole all-reduce in each step
        }
    }

    void noChunk_crossesACutLink() {
        Views views({{.kind = FaultKind::CutLink, .worker = 1, .peer = 2, .atStep = 1, .forSeconds = 0.02}});
        views.receive(3);
        const double cutAt = secondsOf(views.store.faults().at(0).stamp.at);
        int elsewhere = 0;
        for (int frame = 1; frame < 100; ++frame) {
            views.focus.setPlayhead(Playhead{cutAt + frame * 0.0002});
            for (const TravellingMessage& one : views.picture.diagram().travellingMessages()) {
                QVERIFY(one.message.from != Rank{1});
                ++elsewhere;
            }
        }
        QVERIFY(elsewhere > 0);
    }

    void fastRun_replaysItsLatestStep_andSaysSo() {
        Views views;
        views.receive(2);
        views.playback.advance(0.01);
        views.receive(2);
        views.playback.advance(Playback::kReplaySeconds / 2);
        QVERIFY(views.pictureTexts().join(' ').contains("Slow replay of step 2"));
        const auto halfway = views.focus.playhead();
        views.playback.setFrozen(true);
        views.playback.advance(60);
        QCOMPARE(views.focus.playhead(), halfway);
        views.playback.setFrozen(false);
        views.playback.advance(Playback::kReplaySeconds);
        QVERIFY(views.pictureTexts().join(' ').contains("Slow replay of step 4"));
        views.receive(1);
        QVERIFY(views.store.over() && !views.focus.playhead());
    }

    void scrubber_stepsByMessagePhaseAndStep() {
        Views views;
        QVERIFY(!views.scrubber.isEnabled());
        views.receive(5);
        for (const auto key : {Qt::Key_Home, Qt::Key_Left, Qt::Key_Right, Qt::Key_Right}) views.press(key);
        QCOMPARE(views.status(), "Reduce-scatter, step 2 of 3");
        views.scrubber.findChildren<QToolButton*>().at(1)->click();  // back, after the pause button
        QCOMPARE(views.status(), "Reduce-scatter, step 1 of 3");
        views.press(Qt::Key_PageDown);
        views.playback.advance(1);
        QCOMPARE(views.focus.cursor(), std::optional(views.store.steps()[1].begin));
        QVERIFY(views.picture.bannerText().startsWith("Step 2: "));
        for (const auto key : {Qt::Key_Down, Qt::Key_Right, Qt::Key_Right, Qt::Key_Right}) views.press(key);
        QCOMPARE(views.workersIn(Phase::Synchronise), 4);
        views.press(Qt::Key_End);
        QVERIFY(!views.focus.instant());
    }
};

RONDO_TEST(TestOneInstant)

}  // namespace tst_one_instant

#include "tst_one_instant.moc"
