// The stage's timeline: what its notes point at, what it shows before a run, and that it stays legible.
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "engine/lessons/run_metrics.h"
#include "engine/lessons/view_kinds.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/pages/course/views/stage_views.h"
#include "ui/pages/course/views/timeline/timeline_picture.h"

namespace tst_stage_timeline {

using namespace rondo;
using namespace rondo::ui;

/// Passes take 3 ms and messages 1.5 ms. The last worker computes `slowdown` times more slowly.
RunSpec timedSpec(const AlgorithmSpec& algorithm, double slowdown = 1, std::int64_t workers = 4) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = workers;
    spec.batch = 8;
    spec.data = DigitsData{.train = 1024, .test = 16};
    spec.model = MlpModel{{64, 64, 64}};
    spec.algorithm = algorithm;
    spec.cluster.times = {.forwardMs = 1, .backwardInputMs = 1, .backwardWeightMs = 1, .messageMs = 1.5};
    spec.cluster.overrides = {{.worker = workers - 1, .speed = 1 / slowdown}};
    spec.stop = {.steps = 100};
    return spec;
}

RunSpec pipelineSpec(ScheduleChoice schedule) {
    PipelineAlgorithm algorithm;
    algorithm.stages.schedule = schedule;
    algorithm.stages.microBatches = 8;
    return timedSpec(algorithm);
}

LessonNote noteOn(const std::string& target, const std::string& ranks = {}) {
    return {.run = "now",
            .target = target,
            .arguments = ranks.empty() ? std::vector<std::string>() : std::vector{ranks}};
}

/// The last run is named "now".
StageScene sceneWith(const std::vector<RunSpec>& specs, std::vector<LessonView::Option> options = {}) {
    StageScene scene{.view = {.kind = "timeline", .options = std::move(options)}};
    for (const RunSpec& spec : specs) {
        const std::string name = &spec == &specs.back() ? "now" : "before";
        const ResolvedRun settings = resolveRun(spec);
        const RunPreview preview = previewOf(settings);
        const auto store = std::make_shared<RunStore>();
        store->apply(preview.events);
        scene.reports.set(name, preview.metrics);
        scene.runs.push_back({name, QStringLiteral("Four workers, ") + name.c_str(),
                              StageRun::State::Predicted, settings, store, QStringLiteral("15 ms per step")});
    }
    return scene;
}

/// A ring whose worker 2 is killed at the start of step 3, after which the others never finish their
/// exchange.
StageScene hungScene() {
    const RunSpec spec = timedSpec(AllReduceAlgorithm{.overlap = false});
    StageScene scene = sceneWith({spec});
    constexpr Nanoseconds kStep = std::chrono::milliseconds(12), kCompute = std::chrono::milliseconds(3);
    std::vector<Event> events = previewOf(scene.runs[0].settings).events;
    std::erase_if(events, [&](const Event& event) {
        return stampOf(event).at > 3 * kStep + (stampOf(event).rank.value == 2 ? Nanoseconds{0} : kCompute);
    });
    events.emplace_back(
        FaultHappened{.stamp = {.rank = Rank{2}, .at = 3 * kStep}, .kind = FaultKind::Kill, .step = 3});
    events.emplace_back(RunEnded{.stamp = {.at = 3 * kStep + kCompute}, .state = RunState::Failed});
    const auto store = std::make_shared<RunStore>();
    store->apply(events);
    scene.runs[0].store = store;
    scene.runs[0].state = StageRun::State::Measured;
    return scene;
}

std::unique_ptr<StageView> viewOf(const StageScene& scene, QSize size = {920, 610}) {
    std::unique_ptr<StageView> view(makeStageView("timeline"));
    view->resize(size);
    view->setScene(scene);
    return view;
}

TimelinePicture pictureOf(const StageScene& scene) {
    return timelinePictureOf(scene, {0, 0, 920, 610}, Theme::light());
}

QStringList textsOf(StageView& view) {
    QStringList texts;
    for (const auto& painted : test::TextRecorder::record(view)) texts << painted.text;
    return texts;
}

std::string whyNoTarget(const RunSpec& spec, const LessonNote& note) {
    return viewKindNamed("timeline")->whyNoTarget({}, note, resolveRun(spec));
}

class TestStageTimeline final : public QObject {
    Q_OBJECT
    const RunSpec equal_ = timedSpec(ParameterServerAlgorithm{}),
                  slow_ = timedSpec(ParameterServerAlgorithm{}, 4),
                  backup_ = timedSpec(ParameterServerAlgorithm{.backup = 1}, 4);

  private Q_SLOTS:
    void notes_pointAtTheWaitingAndTheStraggler() {
        const auto view = viewOf(sceneWith({equal_, slow_}));
        const QRectF step = view->anchorOf(noteOn("step")),
                     waiting = view->anchorOf(noteOn("waiting", "0-2")),
                     compute = view->anchorOf(noteOn("compute", "3"));
        QVERIFY(std::abs(waiting.width() / step.width() - 9.0 / 15) < 0.02);
        QVERIFY(std::abs(compute.width() / step.width() - 12.0 / 15) < 0.02);
        QVERIFY(waiting.bottom() < compute.top());
        for (const LessonNote& note : {noteOn("waiting", "3"), noteOn("waiting", "7"), noteOn("fault"),
                                       noteOn("memory", "0"), noteOn("dropped", "3")})
            QVERIFY2(view->anchorOf(note).isEmpty(), note.target.c_str());
    }

    void lessonCheck_refusesNotesWithoutATarget() {
        QCOMPARE(whyNoTarget(slow_, noteOn("waiting", "0-2")), std::string());
        QCOMPARE(whyNoTarget(backup_, noteOn("dropped", "3")), std::string());
        QVERIFY(!whyNoTarget(equal_, noteOn("waiting", "0-2")).empty());
        QVERIFY(!whyNoTarget(backup_, noteOn("dropped", "0")).empty());
        for (const LessonNote& note : {noteOn("waiting", "0-3"), noteOn("waiting", "2-1"), noteOn("waiting"),
                                       noteOn("compute", "5"), noteOn("forward", "4"), noteOn("fault"),
                                       noteOn("memory", "0"), noteOn("dropped", "3"), noteOn("step", "1")})
            QVERIFY2(!whyNoTarget(slow_, note).empty(), note.target.c_str());
    }

    void lessonCheck_refusesViewsThatCannotBeDrawn() {
        const auto why = [](const RunSpec& spec, std::vector<LessonView::Option> options) {
            return viewKindNamed("timeline")->whyEmpty({.options = std::move(options)}, resolveRun(spec));
        };
        QCOMPARE(why(slow_, {{.key = "steps", .value = "3"}}), std::string());
        QVERIFY(!why(slow_, {{.key = "steps", .value = "0"}}).empty());
        QVERIFY(!why(slow_, {{.key = "from_step", .value = "100"}}).empty());
        QVERIFY(!why(slow_, {{.key = "memory", .value = "yes"}}).empty());
        QVERIFY(!why(timedSpec(AllReduceAlgorithm{}, 1, 32), {}).empty());
    }

    void missingRun_revealsNothingOfItsEvents() {
        const auto pictureWith = [&](const RunSpec& hidden) {
            StageScene scene = sceneWith({equal_, hidden});
            scene.runs[1].state = StageRun::State::Missing;
            const auto view = viewOf(scene);
            return std::pair(view->grab().toImage(), view->anchorOf(noteOn("step")));
        };
        const auto [image, anchor] = pictureWith(slow_);
        QVERIFY(anchor.isEmpty());
        QCOMPARE(pictureWith(timedSpec(ParameterServerAlgorithm{}, 8)).first, image);
    }

    void viewWithoutRuns_hasNamedLanesAndNoReplay() {
        StageScene scene = sceneWith({slow_});
        scene.runs[0].store = std::make_shared<RunStore>();
        const auto view = viewOf(scene);
        QVERIFY(view->isBlank() && view->replaySeconds() == 0);
        QVERIFY(textsOf(*view).contains("Worker 3") && textsOf(*view).contains("Server"));
    }

    void runs_shareAnAxisUnlessOneWouldBeUnreadable() {
        const TimelinePicture shared = pictureOf(sceneWith({equal_, slow_}));
        QVERIFY(shared.runs[0].axis.isEmpty());
        QCOMPARE(shared.runs[0].seconds, shared.runs[1].seconds);
        QVERIFY(std::abs(shared.runs[0].rows[0].lane.blocks.back().end - 0.030) < 1e-6);
        const TimelinePicture apart =
            pictureOf(sceneWith({equal_, timedSpec(ParameterServerAlgorithm{}, 100)}));
        QVERIFY(!apart.runs[0].axis.isEmpty() && apart.runs[0].seconds < apart.runs[1].seconds / 16);
    }

    void onlyTheLateWorker_hasDroppedGradients() {
        const auto view = viewOf(sceneWith({slow_, backup_}));
        QVERIFY(!view->anchorOf(noteOn("dropped", "3")).isEmpty());
        QVERIFY(view->anchorOf(noteOn("dropped", "0")).isEmpty());
        QVERIFY(textsOf(*view).join(u' ').contains("dropped", Qt::CaseInsensitive));
    }

    void transfersToAndFromAServer_areNamed() {
        const StageScene scene = sceneWith({slow_}, {{.key = "steps", .value = "1"}});
        const TimelinePicture picture = pictureOf(scene);
        std::vector<SliceBlock::Direction> directions;
        for (const SliceBlock& block : picture.runs[0].rows[0].lane.blocks)
            if (block.phase == Phase::Synchronise) directions.push_back(block.direction);
        QVERIFY((directions == std::vector{SliceBlock::Direction::Push, SliceBlock::Direction::Pull}));
        const QStringList texts = textsOf(*viewOf(scene));
        QVERIFY(texts.contains("Push") && texts.contains("Pull") && !texts.contains("Asynchronous update"));
        QVERIFY(
            !textsOf(*viewOf(sceneWith({timedSpec(AllReduceAlgorithm{.overlap = false})}))).contains("Push"));
    }

    void asynchronousServer_marksEachUpdate() {
        const StageScene scene = sceneWith({timedSpec(ParameterServerAlgorithm{.mode = ServerMode::Async})});
        const TimelinePicture picture = pictureOf(scene);
        QCOMPARE(picture.runs[0].rows[0].lane.applied.size(), std::size_t{2});
        QVERIFY(textsOf(*viewOf(scene)).contains("Asynchronous update"));
    }

    void stalenessNote_bracketsAllUpdatesThatTheGradientMisses() {
        const RunSpec spec = timedSpec(ParameterServerAlgorithm{.mode = ServerMode::Async}, 4.2);
        const StageScene scene = sceneWith({spec}, {{.key = "steps", .value = "8"}});
        const auto view = viewOf(scene);
        const double steps =
            view->anchorOf(noteOn("staleness", "3")).width() / view->anchorOf(noteOn("step")).width();
        // From pull to push, the straggler needs 15.6 ms, of which it computes 12.6 ms. The others need 6 ms.
        QVERIFY(std::abs(steps - 15.6 / 6) < 0.1);
        QCOMPARE(whyNoTarget(spec, noteOn("staleness", "3")), std::string());
        QVERIFY(!whyNoTarget(spec, noteOn("staleness", "4")).empty());
        QVERIFY(!whyNoTarget(slow_, noteOn("staleness", "3")).empty());
    }

    void stepWithShardedParameters_beginsWithItsFirstAllGather() {
        for (const int stage : {1, 3}) {
            const TimelinePicture picture = pictureOf(sceneWith({timedSpec(ZeroAlgorithm{.stage = stage})}));
            QCOMPARE(picture.runs[0].rows[0].lane.blocks.front().phase,
                     stage == 3 ? Phase::Synchronise : Phase::Forward);
        }
    }

    void overlappedTransfers_lieWithinTheBackwardPass() {
        const auto hiddenWith = [](bool overlap) {
            const RunSpec spec = timedSpec(AllReduceAlgorithm{.overlap = overlap, .bucketMb = 0.01});
            return pictureOf(sceneWith({spec})).runs[0].rows[0].lane.hidden;
        };
        QVERIFY(hiddenWith(false).empty());
        const std::vector<SliceBlock> hidden = hiddenWith(true);
        QVERIFY(!hidden.empty() && hidden[0].begin > 0.001 && hidden[0].end < 0.003001);
    }

    void memory_showsThat1F1BStoresLessThanGPipe() {
        const TimelinePicture picture =
            pictureOf(sceneWith({pipelineSpec(ScheduleChoice::GPipe), pipelineSpec(ScheduleChoice::OneFOneB)},
                                {{.key = "memory", .value = "yes"}}));
        QCOMPARE(*picture.runs[1].rows[0].peakBytes, *picture.runs[0].rows[0].peakBytes * 4 / 8);
        QCOMPARE(*picture.runs[1].rows[3].peakBytes, *picture.runs[0].rows[3].peakBytes / 8);
        QCOMPARE(
            std::ranges::max(picture.runs[0].rows[0].lane.stored, {}, &SliceLane::Stored::fraction).fraction,
            1.0);
    }

    void hungRing_hasOneKilledWorkerAndThreeThatWait() {
        const auto view = viewOf(hungScene());
        QCOMPARE(textsOf(*view).count("Killed"), 1);
        QVERIFY(textsOf(*view).contains("Time since the start of step 3"));
        QVERIFY(!view->anchorOf(noteOn("fault")).isEmpty());
        QVERIFY(view->anchorOf(noteOn("waiting", "2")).isEmpty());
        for (const char* ranks : {"0-1", "3"})
            QVERIFY(view->anchorOf(noteOn("waiting", ranks)).right() > view->width() - 10);
    }

    void restartingWorker_isDownAndNotWaiting() {
        using namespace std::chrono_literals;
        StageScene scene = sceneWith({equal_});
        const auto span = [](Phase phase, Nanoseconds begin, Nanoseconds end) {
            return Span{.stamp = {.rank = Rank{0}, .at = end}, .phase = phase, .step = 0, .begin = begin};
        };
        const auto store = std::make_shared<RunStore>();
        store->apply(std::vector<Event>{
            *scene.runs[0].store->started(),
            FaultHappened{
                .stamp = {.rank = Rank{0}}, .kind = FaultKind::Restart, .step = 0, .seconds = 0.008},
            span(Phase::Forward, 0ms, 1ms), span(Phase::Wait, 1ms, 9ms), span(Phase::Forward, 9ms, 10ms)});
        scene.runs[0].store = store;
        const auto view = viewOf(scene);
        QVERIFY(textsOf(*view).contains("Down"));
        QVERIFY(view->anchorOf(noteOn("waiting", "0")).isEmpty());
        QVERIFY(std::abs(pictureOf(scene).runs[0].faults.at(0).time - 0.001) < 1e-9);
    }

    void text_isLegibleAtEverySize() {
        std::vector scenes{
            sceneWith({slow_, backup_}), hungScene(),
            sceneWith({equal_, timedSpec(ParameterServerAlgorithm{}, 100)}),
            sceneWith({timedSpec(AllReduceAlgorithm{}, 1, 16), timedSpec(AllReduceAlgorithm{}, 3, 16)}),
            sceneWith({pipelineSpec(ScheduleChoice::GPipe), pipelineSpec(ScheduleChoice::OneFOneB)},
                      {{.key = "memory", .value = "yes"}, {.key = "steps", .value = "1"}})};
        scenes[0].title = QStringLiteral("A backup worker");
        scenes[0].view.notes = {noteOn("dropped", "3")};
        scenes[0].notes = {{noteOn("dropped", "3"), QStringLiteral("this work never reaches the model")}};
        QStringList problems;
        for (const StageScene& scene : scenes)
            for (const auto& [theme, size] : {std::pair(&Theme::light(), QSize(640, 400)),
                                              std::pair(&Theme::projector(), QSize(880, 480)),
                                              std::pair(&Theme::dark(), QSize(1400, 900))}) {
                const auto view = viewOf(scene, size);
                setTheme(*view, *theme);
                if (const QString folder = qEnvironmentVariable("RONDO_SCREENSHOTS"); !folder.isEmpty()) {
                    QImage image(size, QImage::Format_RGB32);
                    image.fill(theme->panel);
                    view->render(&image, {}, {}, QWidget::DrawChildren);
                    image.save(QStringLiteral("%1/timeline-%2-%3.png")
                                   .arg(folder)
                                   .arg(&scene - scenes.data())
                                   .arg(theme->name));
                }
                problems << test::textProblems(*view);
            }
        QCOMPARE(problems.join(u'\n'), QString());
    }
};

RONDO_TEST(TestStageTimeline)

}  // namespace tst_stage_timeline

#include "tst_stage_timeline.moc"
