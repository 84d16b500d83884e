// The Memory view: its bars, the chart over a step, and the remedies for a run that does not fit.
#include "engine/data/sources/data_files.h"
#include "engine/results/predicted_report.h"
#include "tests/support/test_main.h"
#include "tests/support/window/inspected_window.h"
#include "tests/support/window/text_audit.h"
#include "ui/views/memory/memory_view.h"

namespace tst_memory_view {

using namespace rondo;
using namespace rondo::test;
using namespace rondo::ui;

namespace {

/// Without sharding, a worker needs 3.34 MB.
RunSpec withCapacity(AlgorithmSpec algorithm, std::int64_t workers = 4) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = workers;
    spec.optimizer = AdamOptimizer{};
    spec.algorithm = std::move(algorithm);
    spec.cluster.memoryGb = 0.003;
    spec.stop.steps = 4;
    return spec;
}

QPushButton* buttonStartingWith(const QWidget& view, const QString& text) {
    for (QPushButton* button : view.findChildren<QPushButton*>())
        if (button->isVisible() && button->text().startsWith(text)) return button;
    return nullptr;
}

struct ShownView {
    ShownView() {
        view.resize(700, 430);
        view.show();
    }
    RunStore store;
    Focus focus;
    MemoryView view{store, focus};
};

}  // namespace

class TestMemoryView : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void manyRanks_shareABarUnlessTheyDiffer() {
        RunSpec spec = withCapacity(ParameterServerAlgorithm{}, 4096);
        spec.batch = 1;
        spec.cluster.overrides = {{.worker = 7, .memoryGb = 0.001}};
        QStringList labels;
        for (const MemoryRow& row : memoryRows(spec, MemoryLedger(resolveRun(spec)).ranks(), 8))
            labels << row.label;
        QCOMPARE(labels, (QStringList{"4,095 workers", "Worker 7", "Server 0"}));
    }

    void chart_showsTheStepAtTheCursorOfTheSelectedRank() {
        ShownView shown;
        const ResolvedRun run = resolveRun(withCapacity(ZeroAlgorithm{}));
        shown.store.apply(predictReport(run)->events);
        QTest::mouseClick(&shown.view, Qt::LeftButton, {}, shown.view.bars().rowBox(2).center().toPoint());
        QCOMPARE(shown.focus.rank(), 2);
        QVERIFY(shown.view.reading().startsWith("Peak"));
        QCOMPARE(shown.view.chart()->curve().peak().level.total(), MemoryLedger(run).ranks()[2].peak);

        const auto spans = laneOf(shown.store, 2, Lane::Compute)->spans();
        const LaneSpan& first = *std::ranges::find_if(
            spans, [](const LaneSpan& span) { return span.step == 1 && span.phase == Phase::Forward; });
        shown.focus.setCursor(static_cast<double>(first.begin + first.end) / 2e9);
        QVERIFY2(shown.view.reading().startsWith("Forward pass of fc1"), qPrintable(shown.view.reading()));
        QVERIFY(!shown.view.chart()->gatheredBlock(1).isEmpty());
        QTest::keyClick(&shown.view, Qt::Key_Right);
        QVERIFY(*shown.focus.cursor() > static_cast<double>(first.end) / 1e9);
    }

    void text_isLegibleInEveryThemeAndCard() {
        for (const RunSpec& spec : {withCapacity(AllReduceAlgorithm{}), withCapacity(ZeroAlgorithm{}, 16),
                                    withCapacity(PipelineAlgorithm{}, 3), withCapacity(FederatedAlgorithm{})})
            for (const Theme* theme : {&Theme::light(), &Theme::projector()})
                for (const QSize size : {QSize(1056, 172), QSize(690, 430), QSize(1500, 280)}) {
                    ShownView shown;
                    shown.view.setStyleSheet(windowSheet(*theme));
                    setTheme(shown.view, *theme);
                    shown.view.setPreview(resolveRun(spec));
                    shown.view.resize(size);
                    QCOMPARE(textProblems(shown.view), QStringList());
                }
    }

    void settingsThatDoNotFit_openTheViewWhereOneClickHelps() {
        InspectedWindow lab;
        auto* view = lab.window->findChild<MemoryView*>();
        RunSpec spec = withCapacity(AllReduceAlgorithm{});
        spec.cluster.memoryGb.reset();
        lab.load(spec);
        QVERIFY(!view->isVisible());
        lab.click(1);
        lab.type(PartSetting::Memory, "3 MB");
        QCOMPARE(lab.spec().cluster.overrides,
                 (std::vector<WorkerOverride>{{.worker = 1, .memoryGb = 0.003}}));
        QVERIFY(view->isVisible());
        QTRY_VERIFY(
            view->accessibleDescription().startsWith("Does not fit. Worker 1 needs 340\u00a0kB more"));

        QTRY_VERIFY(buttonStartingWith(*view, "ZeRO stage 1"));
        QTest::mouseClick(buttonStartingWith(*view, "ZeRO stage 1"), Qt::LeftButton);
        QCOMPARE(lab.spec().algorithm, AlgorithmSpec(ZeroAlgorithm{.stage = 1}));
        QTRY_VERIFY(!view->accessibleDescription().contains("Does not fit"));
        lab.undoStack().undo();
        QCOMPARE(lab.spec().algorithm, spec.algorithm);
    }
};

RONDO_TEST(TestMemoryView)

}  // namespace tst_memory_view

#include "tst_memory_view.moc"
