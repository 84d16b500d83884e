// The Lab's pictures of a large model, drawn from the events of its previewed step.
#include <QTest>

#include "engine/data/sources/data_files.h"
#include "engine/preview/step_preview.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/pages/planner/step_parts_view.h"
#include "ui/run/store/run_verdict.h"
#include "ui/views/curves/metrics_values.h"
#include "ui/views/timeline/transfer_labels.h"
#include "ui/views/topology/topology_view.h"

namespace tst_large_model_views {

using namespace rondo;
using namespace rondo::ui;

namespace {

ResolvedRun gpt3On(int stages, int replicas, int tensor) {
    const QString settings = QStringLiteral(R"({"workers": %1, "batch": 8, "stop": {"steps": 1},
        "model": {"kind": "gpt", "layers": 96, "width": 12288, "heads": 96, "sequence": 2048},
        "algorithm": {"kind": "large_model", "data": %2, "tensor": %3, "zero": 1, "micro_batches": 8,
                      "recompute": "selective"}})");
    return resolveRun(
        valueOrThrow(parseRunSpec(settings.arg(stages).arg(replicas).arg(tensor).toStdString())));
}

void simulateStep(RunStore& store, const ResolvedRun& run) {
    std::vector<Event> events = previewStep(run);
    Nanoseconds end{0};
    for (const Event& event : events) end = std::max(end, stampOf(event).at);
    events.emplace_back(StepCompleted{.stamp = {.at = end}});
    store.apply(events);
}

}  // namespace

class TestLargeModelViews : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void pictures_areLegibleAtEveryScale_data() {
        QTest::addColumn<int>("stages");
        QTest::addColumn<int>("replicas");
        QTest::addColumn<int>("tensor");
        QTest::newRow("one machine") << 1 << 2 << 4;
        QTest::newRow("one stage") << 1 << 2048 << 8;
        QTest::newRow("tensor ranks across machines") << 4 << 2 << 16;
        QTest::newRow("64 stages") << 64 << 32 << 8;
    }
    void pictures_areLegibleAtEveryScale() {
        QFETCH(int, stages);
        QFETCH(int, replicas);
        QFETCH(int, tensor);
        RunStore store;
        simulateStep(store, gpt3On(stages, replicas, tensor));
        Focus focus;
        focus.setCursor(0.4 * store.duration());
        QWidget page;
        TopologyView diagram(store, focus, &page);
        StepPartsView parts(store, focus, &page);
        for (const Theme* theme : {&Theme::light(), &Theme::projector()}) {
            page.resize(1050, 420);
            diagram.setGeometry(0, 0, 700, 420);
            parts.setGeometry(700, 0, 350, 320);
            setTheme(diagram, *theme);
            setTheme(parts, *theme);
            page.show();
            QCOMPARE(test::textProblems(page), QStringList());
            for (int stage = 0; stage < stages; ++stage)
                QVERIFY(QRectF(diagram.rect()).contains(diagram.diagram().layout().nodeOf(stage)->box));
        }
        QCOMPARE(diagram.bannerText().contains("does not fit"), !store.prediction().memory->fits);
    }

    void stepParts_metricsAndLabels_comeFromTheSimulatedStep() {
        const ResolvedRun run = gpt3On(4, 16, 8);
        const StepBreakdown plan = estimatePlan(*largeRunOf(run.spec())).time;
        RunStore store;
        Focus focus;
        StepPartsView parts(store, focus);
        parts.setPreview(run);
        QCOMPARE(parts.shown()->stage, kNone);
        simulateStep(store, run);
        const StepPartsView::Shown shown = parts.shown().value();
        QVERIFY(shown.stage != kNone);
        QVERIFY(std::abs(shown.time.seconds() - store.duration()) < 1e-6);
        QVERIFY(std::abs(shown.time.tensorTransfer / plan.tensorTransfer - 1) < 0.05);

        const HeadlineMetrics metrics = measuredMetrics(store, verdictAt(store, {})).headline;
        QVERIFY(metrics[0].notes.first().startsWith("plan "));
        QCOMPARE(metrics[1].names.first(), "Est. MFU");

        QSet<QString> labels;
        for (const LaneSpan& span : laneOf(store, 1, Lane::Compute)->spans())
            if (span.phase == Phase::Synchronise)
                labels << TransferLabels(store, {0, store.duration()}).label(1, span).join(u'|');
        QCOMPARE(labels, (QSet<QString>{"tensor transfer", "pipeline send", "gradient reduction",
                                        "parameter all-gather"}));
    }
};

RONDO_TEST(TestLargeModelViews)

}  // namespace tst_large_model_views

#include "tst_large_model_views.moc"
