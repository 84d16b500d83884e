// The stage's views `topology` and `chunks`, and what the Lab's topology says about a run that hangs.
#include <QRegularExpression>
#include <QTest>
#include <memory>

#include "engine/lessons/lesson_settings.h"
#include "engine/lessons/run_metrics.h"
#include "engine/lessons/view_kinds.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/number_text.h"
#include "ui/pages/course/views/stage_views.h"
#include "ui/views/topology/topology_view.h"

namespace tst_stage_network {

using namespace rondo;
using namespace rondo::ui;
using State = StageRun::State;

ResolvedRun settingsFrom(const std::string& preset, const std::vector<std::string>& changes = {}) {
    LessonRun run;
    run.preset = preset;
    run.changes = changes;
    const auto settings = experimentOf(run, test::sourcePath("resources/runs"));
    if (!settings) throw std::runtime_error(settings.error());
    return settings->run();
}

ResolvedRun ringOf(int workers, const std::string& collective = "ring") {
    return settingsFrom("simulated-ring-8", {"workers=" + std::to_string(workers), "algorithm.overlap=false",
                                             "algorithm.collective=" + collective});
}

/// The previewed steps stand in for a run's events. A Missing run gets them too, and must not show them.
StageRun runOf(const std::string& name, const ResolvedRun& settings, State state) {
    std::vector<Event> events = previewOf(settings).events;
    if (state == State::Measured) {
        RunStateChanged finished;
        finished.state = RunState::Finished;
        events.emplace_back(finished);
    }
    const auto store = std::make_shared<RunStore>();
    store->apply(events);
    return {
        .name = name, .label = QStringLiteral("A run"), .state = state, .settings = settings, .store = store};
}

LessonNote noteAt(const QString& words, const std::string& run = "now") {
    LessonNote note{.run = run, .target = words.section(' ', 0, 0).toStdString()};
    for (const QString& argument : words.split(' ').mid(1)) note.arguments.push_back(argument.toStdString());
    return note;
}

std::unique_ptr<StageView> stageOf(const LessonView& view, const std::vector<StageRun>& runs,
                                   const Theme& theme = Theme::light(), QSize size = {920, 610}) {
    std::unique_ptr<StageView> stage(makeStageView(view.kind));
    setTheme(*stage, theme);
    stage->resize(size);
    stage->setScene({.view = view, .runs = runs});
    stage->show();
    return stage;
}

QStringList textsOn(QWidget& widget) {
    QStringList texts;
    for (const test::PaintedText& text : test::TextRecorder::record(widget)) texts << text.text;
    return texts;
}

bool isRefused(const LessonView& view, const QString& target, const ResolvedRun& run) {
    return !viewKindNamed(view.kind)->whyNoTarget(view, noteAt(target), run).empty();
}

const LessonView kTopology{.kind = "topology"}, kChunks{.kind = "chunks"};

class TestStageNetwork final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyStrategy_isLegibleAndAnchored_andRevealsNothingBeforeItsRun_data() {
        QTest::addColumn<QString>("preset");
        QTest::addColumn<QStringList>("targets");
        QTest::newRow("ring") << "simulated-ring-8"
                              << QStringList{"rank 7", "rank 0-2", "link 7 0", "link 1 0"};
        QTest::newRow("tree") << "tree-or-ring" << QStringList{"rank 0", "link 0 4"};
        QTest::newRow("server") << "server-or-ring" << QStringList{"server", "link server", "link 3 server"};
        QTest::newRow("pipeline") << "pipeline-gpipe" << QStringList{"rank 3", "link 1 2"};
        QTest::newRow("gossip") << "gossip-ring" << QStringList{"rank 1", "link 0 1"};
        QTest::newRow("federated") << "byzantine-clients" << QStringList{"server", "rank 5"};
        QTest::newRow("serving") << "serve-queue" << QStringList{"server", "rank 0"};
    }
    void everyStrategy_isLegibleAndAnchored_andRevealsNothingBeforeItsRun() {
        QFETCH(QString, preset);
        QFETCH(QStringList, targets);
        const ResolvedRun settings = settingsFrom(preset.toStdString());
        for (const State state : {State::Missing, State::Predicted}) {
            const StageRun run = runOf("now", settings, state);
            for (const Theme* theme : {&Theme::light(), &Theme::projector()}) {
                const auto stage = stageOf(kTopology, {run}, *theme, {860, 520});
                QVERIFY(!stage->isBlank());
                QCOMPARE(test::textProblems(*stage), QStringList());
                for (const QString& target : targets) {
                    QVERIFY2(!isRefused(kTopology, target, settings), qPrintable(target));
                    const QRectF anchor = stage->anchorOf(noteAt(target));
                    QVERIFY2(!anchor.isEmpty() && QRectF(stage->rect()).contains(anchor), qPrintable(target));
                }
                static const QRegularExpression result(R"(\d ?([kMG]?B\b|%)|Byzantine|Attack|Slowest)");
                if (state == State::Missing) QCOMPARE(textsOn(*stage).filter(result), QStringList());
            }
        }
    }

    void lessonCheck_refusesWhatTheTopologyLacks() {
        for (const char* target :
             {"rank 4", "rank 2-1", "rank", "rank x", "server", "link server", "link 0 2", "link 0"})
            QVERIFY2(isRefused(kTopology, target, ringOf(4)), target);
        QVERIFY(isRefused(kTopology, "server 1", settingsFrom("server-or-ring")));
        QVERIFY(isRefused(kTopology, "link 0 1", settingsFrom("server-or-ring")));
    }

    void aServer_showsItsTotalLoad_andShardsDivideIt() {
        const ResolvedRun one = settingsFrom("server-or-ring"),
                          four = settingsFrom("server-or-ring", {"algorithm.servers=4"});
        const double total = 2.0 * 8 * 4 * static_cast<double>(one.model().parameters());
        const auto stage =
            stageOf(kTopology, {runOf("before", one, State::Measured), runOf("now", four, State::Predicted)});
        const QStringList texts = textsOn(*stage);
        QVERIFY(texts.contains(bytesText(total) + " per step"));
        QCOMPARE(texts.count(bytesText(total / 4)), 4);
        QVERIFY(stage->anchorOf(noteAt("server", "before")).right() <
                stage->anchorOf(noteAt("server")).left());
        QCOMPARE(test::textProblems(*stage), QStringList());
    }

    void aMeasuredTopology_replaysOneStep() {
        const auto stage = stageOf(kTopology, {runOf("now", ringOf(4), State::Measured)});
        QVERIFY(stage->replaySeconds() > 0);
        stage->setReplayPosition(0.05);
        QCOMPARE(textsOn(*stage).count("computing"), 4);
        stage->setReplayPosition(0.9);
        QCOMPARE(textsOn(*stage).count("transferring"), 4);
        QCOMPARE(stageOf(kTopology, {runOf("now", ringOf(4), State::Missing)})->replaySeconds(), 0.0);
    }

    void inAHang_healthyWorkersAreWaiting_data() {
        QTest::addColumn<std::optional<FaultKind>>("fault");
        QTest::addColumn<int>("waiting");
        QTest::newRow("killed worker") << std::optional(FaultKind::Kill) << 3;
        QTest::newRow("cut link") << std::optional(FaultKind::CutLink) << 4;
        QTest::newRow("deadlock") << std::optional<FaultKind>() << 4;
    }
    void inAHang_healthyWorkersAreWaiting() {
        QFETCH(std::optional<FaultKind>, fault);
        QFETCH(int, waiting);
        const auto store = std::make_shared<RunStore>();
        store->apply(previewOf(ringOf(4)).events);
        FaultHappened struck;
        struck.stamp.rank = Rank{2};
        struck.kind = fault.value_or(FaultKind::Kill);
        if (fault == FaultKind::CutLink) struck.peer = Rank{3};
        if (fault) store->apply(std::vector<Event>{struck});
        RunEnded failed;
        failed.state = RunState::Failed;
        failed.report = fault ? R"({"error": "rank 2 is gone"})" : R"({"error": "deadlock: rank 0 waits"})";
        store->apply(std::vector<Event>{failed});

        Focus focus;
        TopologyView lab(*store, focus);
        lab.resize(900, 600);
        lab.show();
        const auto stage = stageOf(
            kTopology, {{.name = "now", .state = State::Measured, .settings = ringOf(4), .store = store}});
        for (QWidget* picture : std::initializer_list<QWidget*>{&lab, stage.get()}) {
            QCOMPARE(textsOn(*picture).count("waiting"), waiting);
            QCOMPARE(textsOn(*picture).count("killed"), 4 - waiting);
        }
    }

    void chunks_showTheRoundThatTheReplayHasReached() {
        const auto stage = stageOf(kChunks, {runOf("now", ringOf(4), State::Measured)});
        const auto sumsAt = [&](double position) {
            stage->setReplayPosition(position);
            return textsOn(*stage).filter(QRegularExpression("^ ?Sum$")).size();
        };
        QCOMPARE(sumsAt(0), 0);
        QCOMPARE(sumsAt(0.5), 4);
        QCOMPARE(sumsAt(1), 16);
        const double gradient = 4.0 * static_cast<double>(ringOf(4).model().parameters());
        QCOMPARE(textsOn(*stage).count(bytesText(1.5 * gradient)), 4);
    }

    void chunks_hideTheRoundsAndTheTrafficBeforeTheRun() {
        const auto stage = stageOf(kChunks, {runOf("now", ringOf(4), State::Missing)});
        QVERIFY(!stage->isBlank());
        QCOMPARE(textsOn(*stage).count("?"), 4);
        QVERIFY(!textsOn(*stage).contains("All-gather"));
        QVERIFY(stage->anchorOf(noteAt("round 1")).isEmpty());
        QCOMPARE(stage->replaySeconds(), 0.0);
    }

    void chunks_areLegibleAndAnchored_forEveryCollective() {
        for (const ResolvedRun& settings :
             {ringOf(4), ringOf(16), ringOf(8, "tree"), ringOf(6, "halving_doubling")})
            for (const QSize size : {QSize(860, 480), QSize(1400, 900)}) {
                const auto stage =
                    stageOf(kChunks, {runOf("now", settings, State::Measured)}, Theme::projector(), size);
                QCOMPARE(test::textProblems(*stage), QStringList());
                for (const char* target : {"round 6", "worker 3", "chunk 0", "cell 1 0"})
                    QVERIFY2(
                        !isRefused(kChunks, target, settings) && !stage->anchorOf(noteAt(target)).isEmpty(),
                        target);
            }
    }

    void lessonCheck_refusesWhatTheAllReduceLacks() {
        for (const char* target : {"round 0", "round 7", "phase reduce", "worker 4", "chunk 4", "cell 1"})
            QVERIFY2(isRefused(kChunks, target, ringOf(4)), target);
        const LessonView half{.kind = "chunks", .options = {{.key = "until", .value = "reduce-scatter"}}};
        QVERIFY(!isRefused(half, "phase reduce-scatter", ringOf(4)));
        QVERIFY(isRefused(half, "phase all-gather", ringOf(4)));
        const auto& whyEmpty = viewKindNamed("chunks")->whyEmpty;
        QVERIFY(!whyEmpty(half, ringOf(4, "tree")).empty());
        QVERIFY(!whyEmpty(kChunks, ringOf(17)).empty());
        QVERIFY(!whyEmpty(kChunks, settingsFrom("server-or-ring")).empty());
    }
};

RONDO_TEST(TestStageNetwork)

}  // namespace tst_stage_network

#include "tst_stage_network.moc"
