// ZeRO's picture and the labels of its spans, on the predicted step that the algorithm's own code makes.
#include <QTest>
#include <algorithm>
#include <set>

#include "engine/algorithms/shard_plan.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/memory/memory_ledger.h"
#include "engine/exports/run_export.h"
#include "engine/preview/step_preview.h"
#include "tests/support/test_main.h"
#include "tests/support/window/text_audit.h"
#include "ui/kit/memory_bar.h"
#include "ui/views/timeline/transfer_labels.h"
#include "ui/views/topology/shard_activity.h"
#include "ui/views/topology/shard_bands.h"
#include "ui/views/topology/topology_view.h"

namespace tst_zero_diagram {

using namespace rondo;
using namespace rondo::ui;

ResolvedRun zeroRun(const ZeroAlgorithm& algorithm, int workers = 4) {
    RunSpec spec;
    spec.runOn = RunOn::Virtual;
    spec.workers = workers;
    spec.model = MlpModel{.hidden = {200, 200, 200}};
    spec.optimizer = AdamOptimizer{};
    spec.algorithm = algorithm;
    spec.cluster.deviceGflops = 5;
    spec.cluster.link.gbitPerS = 10;
    spec.stop.steps = 10;
    return resolveRun(spec);
}

std::vector<LaneSpan> spansOf(const RunStore& store, int rank) {
    std::vector<LaneSpan> spans;
    for (const SpanLane& lane : store.lanes())
        if (lane.rank() == rank) spans.insert(spans.end(), lane.spans().begin(), lane.spans().end());
    return spans;
}

class TestZeroDiagram final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void temporaryCopies_areThoseOfThePlan() {
        for (const ZeroAlgorithm& algorithm :
             {ZeroAlgorithm{.stage = 1}, ZeroAlgorithm{.stage = 2}, ZeroAlgorithm{},
              ZeroAlgorithm{.prefetch = false}, ZeroAlgorithm{.reshardAfterForward = false},
              ZeroAlgorithm{.shardGroup = 2}}) {
            const ResolvedRun run = zeroRun(algorithm);
            const ShardPlan plan = *shardPlanOf(run.spec(), run.model());
            UnshardedFloats held;
            std::int64_t planned = 0, shown = 0;
            for (const ShardAction& action : plan.finishing) {
                held.apply(action, plan.layout);
                planned = std::max(planned, held.parameters + held.gradients);
            }
            RunStore store;
            store.apply(previewStep(run));
            const ShardActivity activity(spansOf(store, 1), plan.layout, algorithm.reshardAfterForward);
            std::int64_t floats = -1;
            std::set<std::int64_t> changes;
            for (const LaneSpan& span : spansOf(store, 1)) changes.insert({span.begin, span.end});
            for (const std::int64_t time : changes) {
                const ShardActivity::Moment now = activity.at(time);
                floats = 0;
                for (int layer = 0; layer < plan.layout.layers(); ++layer)
                    for (const auto* copies : {&now.parameters, &now.gradients})
                        if (copies->at(static_cast<std::size_t>(layer)))
                            floats += plan.layout.layer(layer).size();
                shown = std::max(shown, floats);
                if (algorithm.stage == 3 && now.computing && now.computing->phase != Phase::Update)
                    QCOMPARE(now.parameters.at(
                                 static_cast<std::size_t>(ShardLabel::of(now.computing->bucket).layer)),
                             std::optional(1.0));
            }
            QCOMPARE(shown, planned);
            QCOMPARE(floats, 0);
        }
    }

    void paintedAreas_areInProportionToBytes() {
        const Theme& theme = Theme::light();
        for (const OptimizerSpec& optimizer :
             std::vector<OptimizerSpec>{AdamOptimizer{}, SgdOptimizer{.momentum = 0.9}, SgdOptimizer{}})
            for (const int stage : {0, 1, 2, 3}) {
                RunSpec spec = zeroRun({.stage = stage}).spec();
                spec.optimizer = optimizer;
                spec.weights.frozen = stage % 2;
                const ResolvedRun run = resolveRun(spec);
                const ShardBands bands(shardPlanOf(spec, run.model())->layout, optimizer);
                QImage image(40, 4000, QImage::Format_RGB32);
                image.fill(theme.panel);
                QPainter painter(&image);
                bands.paint(painter, theme, image.rect(), 0, {});
                const std::span pixels(reinterpret_cast<const QRgb*>(image.constBits()),
                                       static_cast<std::size_t>(image.sizeInBytes()) / sizeof(QRgb));
                const auto areaOf = [&](MemoryKind kind) {
                    return static_cast<double>(std::ranges::count(pixels, memoryColour(kind, theme).rgb()));
                };
                const MemoryLevel bytes = peakLevel(MemoryLedger(run).ranks().front());
                const double pixelsPerByte =
                    areaOf(MemoryKind::Parameters) / static_cast<double>(bytes[MemoryKind::Parameters]);
                QVERIFY(pixelsPerByte > 0);
                for (const MemoryKind kind : kShardedKinds) {
                    const double expected = pixelsPerByte * static_cast<double>(bytes[kind]);
                    QVERIFY2(std::abs(areaOf(kind) - expected) <= 0.02 * expected,
                             qPrintable(memoryName(kind)));
                }
            }
    }

    void spans_nameTheirCollectiveAndLayer() {
        const std::vector<Event> events = previewStep(zeroRun({.shardGroup = 2}));
        RunStore store;
        store.apply(events);
        TransferLabels labels(store, {0, store.duration()});
        std::set<QString> names;
        for (const LaneSpan& span : spansOf(store, 0)) names.insert(labels.label(0, span).value(0));
        for (const char* name : {"all-gather fc2", "reduce-scatter fc2", "all-reduce fc2", "Forward fc2"})
            QVERIFY2(names.contains(name), name);
        const auto trace = perfettoExport();
        for (const Event& event : events) trace->take(event);
        trace->finish();
        const std::string bytes = trace->takeBytes();
        for (const char* name : {"reduce-scatter fc2", "forward fc2", "all-gather fc2 to rank 1"})
            QVERIFY2(bytes.find(name) != std::string::npos, name);
    }

    void everySize_isReadable_andWorkersAndLinksCanBeClicked() {
        RunStore store;
        Focus focus;
        TopologyView view(store, focus);
        view.resize(704, 420);
        view.show();
        for (const auto& [workers, group] : {std::pair(2, 0), {8, 0}, {8, 4}, {64, 8}, {100, 0}}) {
            view.setPreview(zeroRun({.shardGroup = group}, workers));
            for (const Theme* theme : {&Theme::projector(), &Theme::light()}) {
                setTheme(view, *theme);
                const QStringList problems = test::textProblems(view);
                QVERIFY2(problems.isEmpty(), qPrintable(problems.join('\n')));
            }
            if (workers > 8) continue;
            QTest::mouseClick(&view, Qt::LeftButton, {}, view.pointOf(workers - 1).value());
            QCOMPARE(focus.rank(), std::optional(workers - 1));
            const LinkId link{0, std::max(1, group)};
            QTest::mouseClick(&view, Qt::LeftButton, {}, view.pointOf(link).value());
            QVERIFY(focus.link() == link);
        }
    }
};

RONDO_TEST(TestZeroDiagram)

}  // namespace tst_zero_diagram

#include "tst_zero_diagram.moc"
