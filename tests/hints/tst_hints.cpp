// The hint and the explanation of every example in resources/runs/presets.json: what they name is operated in
// the window, the runs are trained, and what they claim is asserted. A slot is named after the file of its
// example. ctest runs it in parts side by side: `tst_hints 2/4`.
#include <QApplication>
#include <QPushButton>
#include <QRegularExpression>
#include <QTest>
#include <cmath>

#include "engine/algorithms/federated/device_inference.h"
#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/data/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/events/recording.h"
#include "engine/serving/queue_theory.h"
#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/gradient_inversion/invert_update.h"
#include "engine/training/serving_run/serving_run.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"
#include "tests/support/window/preset_window.h"
#include "ui/pages/speed_button.h"

namespace tst_hints {

using namespace rondo;
using namespace rondo::test;

namespace {

Report reportOf(const RunSpec& spec) {
    Report report = train(spec).report;
    if (report.status != RunState::Finished) {
        qWarning("%s", report.error.c_str());
        throw std::runtime_error(report.error);
    }
    return report;
}
/// A few steps, for hints that hold for every step.
RunSpec brief(RunSpec spec, std::int64_t steps = 20) {
    spec.stop = {.steps = steps};
    spec.evaluateEvery = 0;
    return spec;
}
/// Compares a share with the percentage.
void percent(std::optional<double> share, double stated, double tolerance = 0.05) {
    QVERIFY(share);
    logMeasurement(qPrintable(QStringLiteral("%1 ± %2%").arg(stated).arg(tolerance)), 100 * *share);
    QVERIFY2(std::abs(100 * *share - stated) <= tolerance,
             qPrintable(QStringLiteral("%1, stated %2").arg(100 * *share).arg(stated)));
}
/// Compares a fraction with a range of percentages.
void percentWithin(std::optional<double> fraction, double low, double high) {
    percent(fraction, (low + high) / 2, (high - low) / 2);
}
void about(double value, double stated, double tolerance) {
    logMeasurement("about", value);
    QVERIFY2(std::abs(value - stated) <= tolerance,
             qPrintable(QStringLiteral("%1, stated %2").arg(value).arg(stated)));
}
void within(double value, double low, double high) {
    about(value, (low + high) / 2, (high - low) / 2);
}
void more(double value, double limit) {
    logMeasurement("margin", value - limit);
    QVERIFY2(value > limit, qPrintable(QStringLiteral("%1, expected more than %2").arg(value).arg(limit)));
}
/// Trains only until more than this share of the test set is right.
Report learnsMoreThan(double accuracy, RunSpec spec) {
    spec.stop.accuracy = accuracy + 1e-6;
    Report report = reportOf(spec);
    more(*report.testAccuracy, accuracy);
    return report;
}
std::int64_t payloadOf(const Report& report) {
    std::int64_t sum = 0;
    for (const LinkReport& link : report.links) sum += link.traffic.payloadBytes;
    return sum;
}
std::int64_t mostActivations(const Report& report) {
    const auto& peaks = report.stages->peakActivations;
    return static_cast<std::int64_t>(*std::max_element(peaks.begin(), peaks.end()));
}
/// Seconds of the run until the test accuracy reaches `accuracy`; infinite if it never does.
double secondsTo(double accuracy, const Report& report) {
    for (const HistoryEntry& entry : report.history)
        if (entry.testAccuracy.value_or(0) >= accuracy) return entry.seconds;
    return std::numeric_limits<double>::infinity();
}
double lastDistance(const Report& report) {
    return report.history.back().consensusDistance.value();
}
/// Of a run that answers requests.
ServingFigures servedBy(const RunSpec& spec) {
    RunControl control(static_cast<int>(spec.workers), true);
    NullSink nullSink;
    const Report report = runServing(spec, control, nullSink, {.source = dataOnce}).report;
    if (report.status != RunState::Finished) {
        qWarning("%s", report.error.c_str());
        throw std::runtime_error(report.error);
    }
    return *report.serving;
}
RunSpec uncompressed(RunSpec spec) {
    spec.compression = NoCompression{};
    return spec;
}

}  // namespace

class TestHints : public QObject {
    Q_OBJECT
    std::unique_ptr<PresetWindow> preset_;

    /// The numbers in the hint and the explanation, in their order.
    std::vector<double> stated() const {
        std::vector<double> numbers;
        static const QRegularExpression number(QStringLiteral(R"(\d+(,\d{3})*(\.\d+)?)"));
        for (auto found = number.globalMatch(preset_->text()); found.hasNext();)
            numbers.push_back(found.next().captured().remove(',').toDouble());
        return numbers;
    }
    void compareServerWithRing(double statedRatio) {
        const std::vector<RunSpec> both = preset_->all();
        QCOMPARE(both.size(), std::size_t{2});
        const Report server = reportOf(both[0]), ring = reportOf(both[1]);
        const auto perStep = [](const Report& run) { return run.seconds / static_cast<double>(run.steps); };
        about(perStep(server) / perStep(ring), statedRatio, 0.05);
        // Both make the same updates, so rounding moves the end by a few evaluations at most.
        about(secondsTo(0.9, server) / secondsTo(0.9, ring), statedRatio, 0.2 * statedRatio);
    }

  private Q_SLOTS:
    void initTestCase() { preset_ = std::make_unique<PresetWindow>(); }
    void init() {
        QString file = QString::fromLatin1(QTest::currentTestFunction());
        if (file == "everyHint_isFollowed") return;
        preset_->open(file.replace('_', '-'));
        QVERIFY(!preset_->text().trimmed().isEmpty());
        if (const auto seed = chosenSeed()) {
            preset_->set("Seed", QString::number(*seed));
            QCOMPARE(preset_->spec().seed, *seed);
        }
    }
    void cleanupTestCase() { preset_.reset(); }

    void everyHint_isFollowed() {
        for (const ui::Preset& preset : ui::findPresets(sourcePath("resources/runs"))) {
            const QByteArray slot = QFileInfo(preset.file).baseName().replace('-', '_').toLatin1() + "()";
            QVERIFY2(metaObject()->indexOfSlot(slot) >= 0, slot);
            QVERIFY2(!preset.hint.isEmpty() && preset.hint.split(' ').size() <= 30, slot);
            QVERIFY2(!preset.why.isEmpty(), slot);
        }
    }

    void first_run() {
        RunSpec slowed = brief(preset_->spec());
        slowed.cluster.overrides = {{.worker = 2, .speed = 0.25}};
        const Report usual = reportOf(brief(preset_->spec()));
        // Every step lasts longer by the three extra computations of the slow worker.
        const double extra = 3 * *predict(preset_->spec()).computeSeconds * static_cast<double>(usual.steps);
        about(reportOf(slowed).seconds - usual.seconds, extra, 0.05 * extra);
        const Report largest = reportOf(brief(preset_->all().back(), 1));
        within(static_cast<double>(sentBy(largest, 0)) / static_cast<double>(4 * largest.parameters), 1.7, 2);
    }

    void welcome() {
        // The recording that the first start shows is a run of it (tst_resources).
        const auto recording = readRecording(sourcePath("resources/recordings/welcome.rondo"));
        QVERIFY(recording.ok());
        std::set<std::pair<int, int>> links;
        double accuracy = 0;
        for (const Event& event : recording->events) {
            if (const auto* message = std::get_if<Message>(&event))
                links.emplace(message->from.value, message->to.value);
            if (const auto* evaluated = std::get_if<Evaluated>(&event)) accuracy = evaluated->testAccuracy;
        }
        QCOMPARE(links, (std::set<std::pair<int, int>>{{0, 1}, {1, 2}, {2, 3}, {3, 0}}));
        more(accuracy, 0.9);
    }

    void simulated_ring_8() {
        const Report once = reportOf(brief(preset_->spec())), again = reportOf(brief(preset_->spec()));
        QCOMPARE(once.seconds, again.seconds);
        QCOMPARE(once.weightsSha256, again.weightsSha256);
        QVERIFY(preset_->window().topBar().speedButton()->isEnabled());
        const Report many = reportOf(brief(preset_->all().back(), 2));
        QCOMPARE(messagesOf(many), 2 * 32 * 2 * (32 - 1));
        more(many.seconds / 2, once.seconds / 20);
    }

    void mnist_folder() {
        const QString folder = sourcePath("../shared/data/mnist-10k");
        if (!QDir(folder).exists()) QSKIP("../shared/data/mnist-10k isn't here");
        preset_->set("Folder", folder, "data");
        more(*reportOf(brief(preset_->spec(), 100)).testAccuracy, 0.8);
    }

    void spirals() {
        const Report report = learnsMoreThan(0.98, preset_->spec());
        // The boundary begins as a straight line and ends up wound around the spirals.
        QVERIFY(*report.history.front().testAccuracy < 0.75);
        more(0.85, *reportOf(preset_->all().front()).testAccuracy);
    }

    void server_async() {
        const RunSpec byStaleness = preset_->spec();
        const std::vector<RunSpec> divided =
            preset_->swept({"algorithm.divide_by=nothing,workers,staleness"});
        QCOMPARE(divided.size(), std::size_t{3});
        QVERIFY(divided[2].algorithm == byStaleness.algorithm);
        const double seconds = secondsTo(0.9, reportOf(byStaleness));
        within(seconds, 1, 2);
        within(secondsTo(0.9, reportOf(preset_->all().front())) / seconds, 1.2, 2.6);
        QVERIFY(std::isfinite(secondsTo(0.9, reportOf(divided[1]))));
        QVERIFY(std::isinf(secondsTo(0.9, reportOf(divided[0]))));
        RunSpec fixed = brief(byStaleness);
        fixed.cluster.link.gbitPerS = 100;
        QVERIFY(reportOf(fixed).bottleneck.remark.ends_with("finishes alone."));
        fixed.stop = {.seconds = 0.05};
        QCOMPARE(reportOf(fixed).bottleneck.remark, "");
    }

    void server_or_ring() { compareServerWithRing(2.6); }

    void server_or_ring_straggler() {
        compareServerWithRing(1.2);
        QCOMPARE(preset_->spec().cluster.overrides.front().speed, 0.1);
    }

    void tree_or_ring() {
        const RunSpec tree = brief(preset_->spec(), 5);
        preset_->topology("All-reduce", "Ring");
        const RunSpec ring = brief(preset_->spec(), 5);
        const Report few = reportOf(tree), many = reportOf(ring);
        QVERIFY(messagesOf(few) < messagesOf(many));
        QVERIFY(few.seconds < many.seconds);
        preset_->set("Hidden layers", "1000, 1000");
        const RunSpec large = brief(preset_->spec(), 5);
        preset_->topology("All-reduce", "Tree");
        QVERIFY(reportOf(large).seconds < reportOf(brief(preset_->spec(), 5)).seconds);
    }

    void two_racks() {
        const RunSpec grouped = brief(preset_->spec());
        preset_->topology("All-reduce", "Ring");
        const double within = reportOf(grouped).seconds, ring = reportOf(brief(preset_->spec())).seconds;
        about(ring / within, 1.3, 0.05);
        for (const auto& [spec, gradients] : {std::pair(grouped, 1.0), {preset_->spec(), stated().at(0)}}) {
            const Report report = reportOf(brief(spec, 1));
            std::int64_t crossing = 0;
            for (const LinkReport& link : report.links)
                if (link.from.value < 4 && link.to.value >= 4) crossing += link.traffic.payloadBytes;
            about(static_cast<double>(crossing) / static_cast<double>(4 * report.parameters), gradients,
                  0.001);
        }
        about(within / *predict(grouped).seconds, 1, 0.05);
        about(ring / *predict(brief(preset_->spec())).seconds, 1, 0.05);
    }

    void zero_does_not_fit() {
        for (const RunSpec& spec : preset_->all()) {
            const MemoryReport memory = reportOf(brief(spec, 1)).memory.value();
            const int stage = traitsOf(spec).sharding->stage;
            QCOMPARE(memory.fits, stage == 3);
            QCOMPARE(static_cast<double>(memory.perRank[0].capacity.value()) / 1e6, stated().at(0));
            if (stage == 0) about(static_cast<double>(memory.perRank[0].peak) / 1e6, 14.5, 0.05);
        }
    }

    void zero_fsdp() {
        const std::vector<RunSpec> both = preset_->all();
        QVERIFY(both.at(1).algorithm == preset_->spec().algorithm);
        const Report waits = reportOf(brief(both[0], 2)), prefetches = reportOf(brief(both[1], 2));
        about(waits.seconds / prefetches.seconds, 1.5, 0.05);
        QVERIFY(prefetches.memory->perRank[0].peak > waits.memory->perRank[0].peak);
    }

    void zero_hybrid() {
        const std::vector<RunSpec> both = preset_->all();
        const Report all = reportOf(brief(both.at(1), 2)), hybrid = reportOf(brief(both.at(0), 2));
        about(all.seconds / hybrid.seconds, 1.9, 0.1);
        about(static_cast<double>(all.memory->perRank[0].owned()) /
                  static_cast<double>(hybrid.memory->perRank[0].owned()),
              0.5, 0.001);
    }

    void gossip_ring() {
        std::map<QString, double> apart;
        const auto follow = [&](const QString& name) {
            RunSpec spec = preset_->spec();
            spec.stop.steps = 200;
            apart[name] = lastDistance(reportOf(spec));
        };
        follow("ring");
        preset_->topology("Gossip", "Line");
        follow("line");
        preset_->topology("Gossip", "Full graph");
        follow("full");
        preset_->set("Graph", "Custom edges");
        preset_->set("Edges", "0-1, 1-2, 2-3, 4-5, 5-6, 6-7");
        follow("parts");
        QVERIFY(apart["full"] < apart["ring"] && apart["ring"] < apart["line"] &&
                apart["line"] < apart["parts"]);
    }

    void gossip_non_iid() {
        const std::vector<RunSpec> runs =
            preset_->swept({"split.per_worker=1,10", "algorithm.graph=ring,full"});
        QCOMPARE(runs.size(), std::size_t{4});
        const auto ring = reportOf(runs[0]).testAccuracy, full = reportOf(runs[1]).testAccuracy;
        percentWithin(ring, 74, 84);
        preset_->topology("Gossip", "Full graph");
        QVERIFY(preset_->spec().algorithm == runs[1].algorithm);
        percent(full, 88, 2);
        more(*full, *ring + 0.04);
        percent(reportOf(runs[2]).testAccuracy, 88, 2);
        percent(reportOf(runs[3]).testAccuracy, 88, 2);
    }

    void local_sgd() {
        const Report rarely = reportOf(preset_->spec());
        preset_->set("Local steps", "1");
        const Report always = reportOf(preset_->spec());
        for (const Report* run : {&rarely, &always}) percentWithin(run->testAccuracy, 85, 90);
        QCOMPARE(payloadOf(always), 20 * payloadOf(rarely));
        about(always.seconds / rarely.seconds, 6.4, 0.05);
    }

    void diloco() {
        const Report nesterov = reportOf(preset_->spec());
        const Report averaged = reportOf(preset_->all().front());
        QVERIFY(averaged.spec.algorithm == AlgorithmSpec(LocalSgdAlgorithm{25}));
        more(*averaged.testAccuracy, 0.88);
        about(*nesterov.testAccuracy, *averaged.testAccuracy, 0.02);
        QCOMPARE(payloadOf(averaged), payloadOf(nesterov));
        preset_->set("Learning rate", "0.0005", "optimizer");
        more(*reportOf(preset_->all()[1]).testAccuracy, *reportOf(preset_->all()[0]).testAccuracy + 0.01);
    }

    void hand_drawn_gossip() {
        const RunSpec spec = preset_->spec();
        about(std::log(2.0) / -std::log(*predict(spec).secondEigenvalue), 9.4, 0.05);
        preset_->set("Edges", "0-1, 0-2, 0-3, 1-2, 1-3, 2-3, 4-5, 4-6, 4-7, 5-6, 5-7, 6-7, 3-4, 0-7");
        about(lastDistance(reportOf(spec)), 0.11, 0.015);
        about(lastDistance(reportOf(preset_->spec())), 0.08, 0.015);
    }

    void straggler_strikes() {
        const RunSpec spec = brief(preset_->spec(), 150);
        QCOMPARE(spec.faults.size(), std::size_t{1});
        const FaultSpec fault = spec.faults[0];
        QVERIFY(fault.worker == 2 && *fault.atStep == 80 && fault.factor == 4 && *fault.forSeconds == 0.5);
        RunSpec calm = spec;
        calm.faults.clear();
        const Report struck = reportOf(spec), undisturbed = reportOf(calm);
        QCOMPARE(struck.weightsSha256, undisturbed.weightsSha256);
        // From the time lost in half a second follows how many times longer each step took.
        const double lost = struck.seconds - undisturbed.seconds;
        about(*fault.forSeconds / (*fault.forSeconds - lost), 3, 0.2);
    }

    void unequal_workers() {
        const Report bySpeed = reportOf(brief(preset_->spec()));
        QCOMPARE(bySpeed.batchSizes, (std::vector<std::int64_t>{32, 32, 64, 128}));
        QCOMPARE(bySpeed.bottleneck.kind, BottleneckKind::None);
        preset_->window().setup().showQuestion(false);
        const auto buttons = preset_->window().findChildren<QPushButton*>();
        const auto button = std::ranges::find(buttons, QStringLiteral("Split equally"), &QPushButton::text);
        QVERIFY(button != buttons.end() && (*button)->isVisibleTo(&preset_->window()));
        QTest::mouseClick(*button, Qt::LeftButton);
        QCOMPARE((*button)->text(), QStringLiteral("Split by speed"));
        const Report equal = reportOf(brief(preset_->spec()));
        about(equal.seconds / bySpeed.seconds, 2, 0.2);
        QCOMPARE(equal.bottleneck.kind, BottleneckKind::Worker);
        about(*equal.testAccuracy, *bySpeed.testAccuracy, 0.01);
    }

    void warm_up() {
        percentWithin(reportOf(preset_->spec()).testAccuracy, 88, 100);
        preset_->set("Warm-up steps", "0");
        percentWithin(reportOf(preset_->spec()).testAccuracy, 0, 70);
        preset_->set("Learning rate", "0.03");
        percentWithin(reportOf(preset_->spec()).testAccuracy, 90, 100);
    }

    void accumulation() {
        const Report split = reportOf(brief(preset_->spec(), 2));
        preset_->set("Gradient accumulation", "1");
        const Report whole = reportOf(brief(preset_->spec(), 2));
        about(*split.updateL2 / *whole.updateL2, 1, 1e-3);
        QCOMPARE(payloadOf(split), payloadOf(whole));
        QCOMPARE(whole.memory->perRank.at(0).activations, 4 * split.memory->perRank.at(0).activations);
    }

    void serve_queue() {
        // "… in 10 ms, so its capacity is 100 … The mean wait is 5 ms at half load, 45 ms at 90%"
        const auto said = stated();
        QCOMPARE(said.size(), std::size_t{5});
        RunSpec spec = preset_->spec();
        QCOMPARE(*spec.cluster.times.forwardMs, said[0]);
        QCOMPARE(1000 / said[0], said[1]);
        QCOMPARE(spec.requests.perSecond, said[1] / 2);
        about(*predict(spec).serving->waitMs.mean, said[2], 0.1);
        about(*servedBy(spec).waitMs.mean, said[2], 0.1 * said[2]);
        const auto buttons = preset_->window().findChildren<QPushButton*>();
        QVERIFY(std::any_of(buttons.begin(), buttons.end(), [](const QPushButton* button) {
            return button->text() == "Find the knee" && button->isEnabled();
        }));
        preset_->set("Request rate", QString::number(said[4]));
        about(*predict(preset_->spec()).serving->waitMs.mean, said[3], 1);
        about(*servedBy(preset_->spec()).waitMs.mean, said[3], 0.25 * said[3]);
    }

    void serve_batches() {
        // "400 inference requests arrive per second … a batch of up to 8 takes 10 ms"
        const auto said = stated();
        QCOMPARE(said.size(), std::size_t{3});
        const std::vector<RunSpec> runs = preset_->swept({"serving.max_batch=1,8"});
        QCOMPARE(runs[0].requests.perSecond, said[0]);
        const ServingFigures alone = servedBy(runs[0]), together = servedBy(runs[1]);
        about(*alone.answersPerSecond, 1000 / said[2], 2);
        about(*alone.latencyMs.p99 / 1000, 75, 1.5);
        QCOMPARE(static_cast<double>(runs[1].batching.maxBatch), said[1]);
        about(*together.latencyMs.p95, 2 * said[2], 2);
    }

    void serve_burst() {
        // "For 10 s in every 40 s, the load is 5 times higher … A replica takes 4 s to start"
        const auto said = stated();
        QCOMPARE(said.size(), std::size_t{4});
        const std::vector<RunSpec> runs = preset_->all();
        QCOMPARE(runs.size(), std::size_t{2});
        const RequestsSpec& requests = runs[0].requests;
        QCOMPARE(requests.burstSeconds, said[0]);
        QCOMPARE(requests.burstEvery, said[1]);
        QCOMPARE(requests.burstFactor, said[2]);
        QCOMPARE(runs[0].workers, 8);
        QCOMPARE(std::get<ReplicaServing>(runs[1].serving).elastic.startupSeconds, said[3]);
        const ServingFigures always = servedBy(runs[0]), follow = servedBy(runs[1]);
        about(*always.machineSeconds, 960, 20);
        about(*always.latencyMs.p95, 10, 0.5);
        more(*always.machineSeconds, 2 * *follow.machineSeconds);
        more(*follow.latencyMs.p95, 1000);
    }

    void serve_model_parallel() {
        const auto most = [](const RunSpec& spec) {
            return *predictServing(spec, resolveRun(spec).model()).mostPerSecond;
        };
        about(most(preset_->spec()), 400, 2);
        about(*servedBy(preset_->spec()).latencyMs.mean, 13.8, 0.1);
        const ModelPlan model = resolveRun(preset_->spec()).model();
        more(static_cast<double>(
                 stageFigures(preset_->spec(), model, planStages(preset_->spec(), model)).front().parameters),
             0.5 * static_cast<double>(model.parameters()));
        preset_->topology({}, "Replicas");
        about(most(preset_->spec()), 400, 2);
        about(*servedBy(preset_->spec()).latencyMs.mean, 11.5, 0.1);
    }

    void thousand_workers() {
        const TrainingResult modelled = train(brief(preset_->spec(), 2));
        QCOMPARE(modelled.report.links.size(), std::size_t{1024});
        QVERIFY(modelled.weights.empty() && std::isnan(modelled.report.testAccuracy.value_or(NAN)));
        about(static_cast<double>(sentBy(modelled.report, 0)) / 2e6, 2 * 1023.0 / 1024 * 100, 0.01);
        more(2 * stated().at(1) / 1000,
             modelled.report.seconds / 2);  // more than half of a step is computation
    }

    void least_squares() {
        const RunSpec accelerated = preset_->spec();
        preset_->set("Steps", "500");
        const RunSpec plain = preset_->all().front();
        QCOMPARE(std::get<SgdOptimizer>(plain.optimizer).learningRate, 0.045);
        QCOMPARE(*plain.stop.steps, 5 * *accelerated.stop.steps);
        more(*reportOf(plain).trainLoss, *reportOf(accelerated).trainLoss);
    }

    void top_k() {
        const RunSpec spec = preset_->spec();
        const Report sparse = reportOf(spec), dense = reportOf(uncompressed(spec));
        about(static_cast<double>(sparse.compression->denseBytes) /
                  static_cast<double>(sparse.compression->encodedBytes),
              500, 10);
        about(static_cast<double>(payloadOf(dense)) / static_cast<double>(payloadOf(sparse)), 250, 5);
        more(*sparse.testAccuracy, *dense.testAccuracy - 0.03);
        preset_->set("Error feedback", "off");
        more(*sparse.testAccuracy - 0.2, *reportOf(preset_->spec()).testAccuracy);
    }

    void dgc() {
        const RunSpec spec = preset_->spec();
        preset_->set("Compression", "Top-k");
        const RunSpec topK = preset_->spec();
        QCOMPARE(std::get<TopKCompression>(topK.compression).density, 0.001);
        const double corrected = *reportOf(spec).testAccuracy;
        more(corrected, *reportOf(topK).testAccuracy + 0.02);
        RunSpec withoutMomentum = topK;
        withoutMomentum.optimizer = SgdOptimizer{.learningRate = 0.5};
        more(*reportOf(withoutMomentum).testAccuracy, corrected - 0.04);
        preset_->set("Compression", "DGC");
        preset_->set("Warm-up", "2");
        RunSpec warm = preset_->spec();
        warm.stop = {.epochs = 3};
        const Report report = reportOf(warm);
        const auto& history = report.history;
        const auto bytesBetween = [&](std::size_t i) {
            return history[i].payloadBytes - (i > 0 ? history[i - 1].payloadBytes : 0);
        };
        QVERIFY(bytesBetween(0) > 3 * bytesBetween(1) && bytesBetween(1) > 3 * bytesBetween(2));
    }

    void power_sgd() {
        const RunSpec spec = preset_->spec();
        const Report thin = reportOf(spec), whole = reportOf(uncompressed(spec));
        about(static_cast<double>(payloadOf(whole)) / static_cast<double>(payloadOf(thin)), 55, 1);
        about(whole.seconds / thin.seconds, 27, 0.5);
        about(*thin.testAccuracy, *whole.testAccuracy, 0.03);
        preset_->set("Error feedback", "off");
        more(*thin.testAccuracy - 0.05, *reportOf(preset_->spec()).testAccuracy);
    }

    void pipeline_gpipe() {
        const RunSpec spec = brief(preset_->spec());
        const TrainingResult gpipe = train(spec);
        percent(gpipe.report.stages->bubbleFraction, 27.3);
        percent(bubbleTheory(resolveRun(spec))->value, 27.3);
        QCOMPARE(QString::fromStdString(bubbleTheory(resolveRun(spec))->formula),
                 QString("(p − 1) / (m + p − 1)"));
        QCOMPARE(gpipe.report.stages->peakActivations, std::vector<double>(4, 8));
        preset_->topology("Model parallelism", "Pipeline, 1F1B");
        const TrainingResult turns = train(brief(preset_->spec()));
        percent(turns.report.stages->bubbleFraction, 27.3);
        QCOMPARE(mostActivations(turns.report), 4);
        QVERIFY(turns.weights == gpipe.weights);
    }

    void pipeline_zero_bubble() {
        const Report first = reportOf(brief(preset_->spec()));
        percent(first.stages->bubbleFraction, 11.1);
        QCOMPARE(mostActivations(first), 4);
        preset_->set("Schedule", "Zero bubble H2");
        const Report second = reportOf(brief(preset_->spec()));
        percent(second.stages->bubbleFraction, 0);
        QCOMPARE(mostActivations(second), 7);
    }

    void pipeline_interleaved() {
        const Report two = reportOf(brief(preset_->spec()));
        percent(two.stages->bubbleFraction, 15.8);
        preset_->topology("Model parallelism", "Pipeline, 1F1B");
        const Report one = reportOf(brief(preset_->spec()));
        percent(one.stages->bubbleFraction, 27.3);
        about(static_cast<double>(messagesOf(two)) / static_cast<double>(messagesOf(one)), 2.3, 0.05);
    }

    void pipeline_zb_v() {
        const Report inV = reportOf(brief(preset_->spec()));
        percent(inV.stages->bubbleFraction, 0);
        QCOMPARE(inV.stages->peakActivations, std::vector(4, 4.0));
        preset_->set("Schedule", "Zero bubble H2");
        const Report straight = reportOf(brief(preset_->spec()));
        percent(straight.stages->bubbleFraction, 0);
        QCOMPARE(mostActivations(straight), 7);
        QCOMPARE(messagesOf(inV), 2 * messagesOf(straight));
    }

    void pipeline_dualpipe_v() {
        const Report paired = reportOf(brief(preset_->spec()));
        percent(paired.stages->bubbleFraction, 11.1);
        QCOMPARE(paired.stages->peakActivations, std::vector(4, 4.5));
        preset_->set("Schedule", "1F1B");
        percent(reportOf(brief(preset_->spec())).stages->bubbleFraction, 27.3);
    }

    void pipeline_unbalanced() {
        const RunSpec spec = brief(preset_->spec());
        const ModelPlan model = resolveRun(spec).model();
        const auto figures = stageFigures(spec, model, planStages(spec, model));
        percent(static_cast<double>(figures.back().parameters) / static_cast<double>(model.parameters()),
                98.8);
        const Report by = reportOf(spec);
        const double busy = by.phases[0].at(Phase::Forward) + by.phases[0].at(Phase::BackwardInput);
        percent(1 - busy / by.seconds, 99, 0.5);
        preset_->set("Partition by", "Compute time");
        about(by.seconds / reportOf(brief(preset_->spec())).seconds, 2.9, 0.05);
    }

    void pipeline_stale() {
        const Report dream = reportOf(brief(preset_->spec(), 200));
        QVERIFY(*dream.stages->bubbleFraction < 0.01);
        QCOMPARE(dream.stages->weightVersions.front(), 4);
        QCOMPARE(dream.stages->weightDelay.front(), 3);
        preset_->set("Schedule", "PipeDream-2BW");
        const Report twice = reportOf(brief(preset_->spec()));
        QCOMPARE(twice.stages->weightVersions, std::vector<std::int64_t>(4, 2));
        QCOMPARE(twice.stages->weightDelay, std::vector<std::int64_t>(4, 1));
    }

    void pipeline_recompute() {
        const TrainingResult again = train(brief(preset_->spec()));
        preset_->set("Recompute", "off");
        const TrainingResult kept = train(brief(preset_->spec()));
        QCOMPARE(mostActivations(again.report), 1);
        QCOMPARE(mostActivations(kept.report), 8);
        about(again.report.seconds / kept.report.seconds, 4.0 / 3, 1e-6);
        QVERIFY(again.weights == kept.weights);
    }

    void pipeline_frozen() {
        RunSpec spec = brief(preset_->spec(), 120);
        spec.evaluateEvery = 10;
        const Report report = reportOf(spec);
        const auto millisecondsAStep = [&](std::int64_t from, std::int64_t to) {
            double begin = -1, end = -1;
            for (const HistoryEntry& entry : report.history) {
                if (entry.step == from) begin = entry.seconds;
                if (entry.step == to) end = entry.seconds;
            }
            return begin < 0 || end < 0 ? 0 : 1000 * (end - begin) / static_cast<double>(to - from);
        };
        about(millisecondsAStep(80, 100), 33, 1e-3);
        about(millisecondsAStep(110, 120), 26, 1e-3);
    }

    void tensor_copy() {
        const Report report = reportOf(preset_->spec());
        more(*report.testAccuracy, 0.99);
        // Two blocks, two sums each way, each of 2 · (2 − 1) messages of two ranks.
        QCOMPARE(messagesOf(report), report.steps * 2 * (2 + 2) * 4);
    }

    void large_gpt3() {
        const Report plain = reportOf(preset_->spec());
        QCOMPARE(plain.largeModel->gpus, 1024);
        QCOMPARE(plain.bottleneck.kind, BottleneckKind::Bubble);
        percent(plain.bottleneck.fraction, 22, 1.5);
        preset_->set("Chunks", "4");
        percent(1 - reportOf(preset_->spec()).seconds / plain.seconds, 15, 1.5);
    }

    void large_llama3() {
        const Report sharded = reportOf(preset_->spec());
        QCOMPARE(sharded.largeModel->gpus, 16 * 1024);
        percent(sharded.largeModel->mfu, 40, 3);
        QVERIFY(sharded.memory->fits);
        preset_->set("ZeRO stage", "0");
        QVERIFY(!reportOf(preset_->spec()).memory->fits);
    }

    void hybrid_mesh() {
        const RunSpec spec = brief(preset_->spec());
        compareWeights(train(spec), train(unsplit(spec)), 1e-4);
    }

    void federated() {
        const Report plain = reportOf(preset_->spec());
        percentWithin(plain.testAccuracy, 68, 82);
        // A phone gets 0.2 MB, computes 0.06 GFLOP and sends as much back.
        double sending = 0;
        for (const ClientFigures& client : plain.clients)
            sending +=
                (static_cast<double>(client.bytesDown) / 2.5 + static_cast<double>(client.bytesUp) / 1.25) /
                1e6;
        more(sending / 10, 0.7 * plain.seconds);
        preset_->set("Correction", "SCAFFOLD");
        const Report corrected = reportOf(preset_->spec());
        percentWithin(*corrected.testAccuracy - *plain.testAccuracy, 3, 13);
        const auto sentUp = [](const Report& report) {
            std::int64_t sum = 0;
            for (const ClientFigures& client : report.clients) sum += client.bytesUp;
            return sum;
        };
        QCOMPARE(sentUp(corrected), 2 * sentUp(plain));
    }

    void phones() { percentWithin(reportOf(preset_->spec()).testAccuracy, 75, 100); }

    // Benditkis et al. 2019: until the same accuracy, and with the answers compressed.
    void edge_comparison() {
        const std::vector<RunSpec> runs = preset_->swept(
            {"algorithm.kind=federated,large_batch", "compression.kind=none,dgc,random_mask,quantize"});
        QCOMPARE(runs.size(), std::size_t{8});
        const Report federated = reportOf(runs[0]), masked = reportOf(runs[2]),
                     large = reportOf(preset_->all().back());
        for (const Report* report : {&federated, &masked, &large}) QVERIFY(*report->testAccuracy >= 0.85);
        more(static_cast<double>(large.rounds) / static_cast<double>(federated.rounds), 2.5);
        more(large.seconds / federated.seconds, 2.5);
        QVERIFY(masked.seconds < federated.seconds);
    }

    // McMahan et al. 2017: communication is dear, computation cheap.
    void who_gains() {
        const auto gainsIn = [](const Report& report) {
            return std::ranges::count_if(report.clientScores, [](const ClientScore& one) {
                return one.testAccuracy > one.aloneAccuracy;
            });
        };
        QVERIFY(gainsIn(reportOf(preset_->all().at(0))) >= 4);
        QVERIFY(gainsIn(reportOf(preset_->all().at(1))) <= 2);
    }

    void rounds_or_epochs() {
        const std::vector<RunSpec> runs = preset_->all();
        QCOMPARE(runs.size(), std::size_t{2});
        const Report average = reportOf(runs[0]), each = reportOf(runs[1]);
        QCOMPARE(8 * average.rounds, each.rounds);
        const auto lossAfter = [](const Report& report, std::int64_t round) {
            for (const auto& point : report.history)
                if (point.step == round) return *point.testLoss;
            return std::nan("");
        };
        for (std::int64_t round = 10; round <= average.rounds; round += 10) {
            QVERIFY(lossAfter(average, round) < lossAfter(each, round));
            QVERIFY(lossAfter(average, round) > lossAfter(each, 8 * round));
        }
    }

    // McMahan et al. 2017; a table with their model is in the manual's benchmarks.
    void local_epochs() {
        const std::vector<RunSpec> runs = preset_->swept({"algorithm.local_epochs=1,5", "batch=600,50,10"});
        QCOMPARE(runs.size(), std::size_t{6});
        within(static_cast<double>(reportOf(runs[5]).rounds), 3, 6);
        within(static_cast<double>(reportOf(runs[2]).rounds), 11, 18);
        RunSpec faster = runs[2];
        faster.optimizer = SgdOptimizer{.learningRate = 0.3};
        more(10, static_cast<double>(reportOf(faster).rounds));
    }

    // Bonawitz et al. 2017.
    void secure_aggregation() {
        const Report hidden = reportOf(preset_->spec());
        preset_->set("Privacy", "None");
        const Report plain = reportOf(preset_->spec());
        percent(hidden.testAccuracy, 86, 2);
        about(*hidden.testAccuracy, *plain.testAccuracy, 0.002);
        std::int64_t counted = 0, rounds = 0;
        for (const ClientFigures& client : plain.clients) {
            counted += client.counted;
            rounds += client.rounds;
        }
        about(1 - static_cast<double>(counted) / static_cast<double>(rounds), 0.1, 0.05);
        about(1e-3 * static_cast<double>(payloadOf(hidden) - payloadOf(plain)) / static_cast<double>(rounds),
              4, 0.5);
    }

    void gradient_inversion() {
        const auto guess = [&] {
            PictureGuessed last;
            invertUpdate(0, initialSnapshot(preset_->spec(), {}), {},
                         [&](PictureGuessed next) { last = std::move(next); });
            return last;
        };
        const PictureGuessed drawn = guess();
        more(0.05, drawn.distance);  // Two different digits are about 0.1 apart.
        QCOMPARE(drawn.guessedLabel, drawn.label);
        preset_->set("Model", "MLP");
        const PictureGuessed exact = guess();
        QCOMPARE(exact.guessed, exact.original);
        QCOMPARE(exact.attempts, 1);
        preset_->set("Batch size", "16");
        more(guess().distance, 0.02);
    }

    // McMahan et al. 2018.
    void differential_privacy() {
        const std::vector<RunSpec> runs = preset_->swept({"privacy.noise_multiplier=0,1,4"});
        QCOMPARE(runs.size(), std::size_t{3});
        const Report open = reportOf(runs[0]), usual = reportOf(preset_->spec()), closed = reportOf(runs[2]);
        QCOMPARE(preset_->spec().privacy, runs[1].privacy);
        percent(usual.testAccuracy, 77, 2);
        about(*usual.epsilon, 4.85, 0.006);
        percent(open.testAccuracy, 80, 2);
        about(*closed.epsilon, 0.59, 0.006);
        percentWithin(closed.testAccuracy, 50, 61);
    }

    // Hsieh et al. 2020, at its worst: a label for each client.
    void batch_norm() {
        const std::vector<RunSpec> runs = preset_->all();
        QCOMPARE(runs.size(), std::size_t{2});
        const auto begun = [](RunSpec spec) {
            spec.stop = {.rounds = 4};
            return reportOf(spec);
        };
        const Report batch = begun(runs[0]);
        QVERIFY2(*batch.testAccuracy < 0.2, qPrintable(QString::number(*batch.testAccuracy)));
        QVERIFY2(*batch.trainLoss < 0.5, "in training all seems well");
        learnsMoreThan(0.4, runs[1]);
    }

    void byzantine_clients() {
        const std::vector<RunSpec> runs = preset_->swept({"defence.kind=none,trimmed_mean"});
        QCOMPARE(runs.size(), std::size_t{2});
        const Report mean = reportOf(runs[0]);
        QCOMPARE(mean.liars.size(), std::size_t{2});
        percent(mean.testAccuracy, 10, 3);
        preset_->set("Defence", "Trimmed mean");
        QCOMPARE(preset_->spec().defence, runs[1].defence);
        percent(reportOf(preset_->spec()).testAccuracy, 87, 2);
        const std::vector<RunSpec> many =
            preset_->swept({"attack.fraction=0.3", "defence.kind=median,trimmed_mean"});
        more(*reportOf(many[0]).testAccuracy, *reportOf(many[1]).testAccuracy + 0.3);
    }

    void krum_rare() {
        percent(reportOf(preset_->spec()).testAccuracy, 10, 3);
        preset_->set("Defence", "None");
        percent(reportOf(preset_->spec()).testAccuracy, 71, 3);
    }

    void backdoor() {
        const Report open = reportOf(preset_->spec());
        percent(open.testAccuracy, 89, 2);
        percentWithin(open.backdoorAccuracy, 95, 100);
        preset_->set("Defence", "Multi-Krum");
        const Report closed = reportOf(preset_->spec());
        percent(closed.testAccuracy, 89, 2);
        percentWithin(closed.backdoorAccuracy, 0, 3);
    }

    // Hinton, Vinyals and Dean 2015.
    void distillation() {
        const std::vector<RunSpec> both = preset_->swept({"distill.weight=0,0.9"});
        QCOMPARE(both.size(), std::size_t{2});
        const auto learned = [](RunSpec spec) {
            spec.evaluateEvery = 0;
            return reportOf(unsplit(spec));  // one worker learns the same as the ring, and sooner
        };
        const Report alone = learned(both[0]), taught = learned(both[1]);
        QCOMPARE(static_cast<double>(alone.parameters), stated().front());
        percentWithin(alone.testAccuracy, 75, 85);
        percentWithin(*taught.testAccuracy - *alone.testAccuracy, 2, 9);
        about(static_cast<double>(readModel(both[1].distill.from).plan.parameters()) / 1554, stated().back(),
              0.5);
    }

    void on_device_inference() {
        const TrainingResult result = train(preset_->spec());
        const Report& report = result.report;
        percent(report.testAccuracy, 90, 2.5);
        QCOMPARE(report.rounds, 24);
        // Each answer has the size of the weights, and nothing else is sent.
        const std::int64_t weights = 4 * report.parameters;
        about(1e-3 * static_cast<double>(weights), 8.8, 0.05);
        std::int64_t up = 0;
        for (const ClientFigures& client : report.clients) {
            QCOMPARE(client.bytesUp % weights, 0);
            up += client.bytesUp;
        }
        QCOMPARE(up, std::int64_t{24} * 12 * weights);
        const ModelFootprint need = footprintOf(result.model, Precision::Int8);
        about(1e-3 * static_cast<double>(need.flash), 2.4, 0.05);
        const DeviceInference phone = estimateDeviceInference(need, result.model.input).front();
        QVERIFY(phone.fits && phone.milliseconds < 1);
    }

    void break_sum() {
        QVERIFY(*reportOf(preset_->spec()).testAccuracy < 0.25);
        preset_->set("Average", "on");
        learnsMoreThan(0.85, preset_->spec());
    }

    void break_same_shard() {
        const RunSpec spec = preset_->spec();
        const double same = *reportOf(spec).testAccuracy;
        RunSpec one = spec;
        one.workers = 1;
        one.split = IidSplit{};
        one.algorithm = SingleAlgorithm{};
        about(same, *reportOf(one).testAccuracy, 0.2);  // other samples, as few of them
        learnsMoreThan(same + 0.05, preset_->all().back());
    }

    void break_send_first() {
        const Report report = train(preset_->spec()).report;
        QCOMPARE(report.status, RunState::Failed);
        QCOMPARE(report.error,
                 std::string(
                     "deadlock: rank 0 waits for rank 1 to receive its message; rank 1 waits for rank 2 to "
                     "receive its message; rank 2 waits for rank 3 to receive its message; rank 3 waits for "
                     "rank 0 to receive its message"));
    }

    void break_no_feedback() {
        const double without = *reportOf(preset_->spec()).testAccuracy;
        preset_->set("Error feedback", "on");
        learnsMoreThan(without + 0.2, preset_->spec());
    }

    void break_learning_rate() {
        percentWithin(reportOf(preset_->spec()).testAccuracy, 35, 55);
        QCOMPARE(16 * std::get<SgdOptimizer>(preset_->spec().optimizer).learningRate, 0.4);
        preset_->set("Learning rate", QString::number(0.4));
        percentWithin(reportOf(preset_->spec()).testAccuracy, 80, 100);
    }
};

/// "2/4": the second part of four, of about as many slots each.
RONDO_TEST_MAIN(int argc, char** argv) {
    QApplication app(argc, argv);
    TestHints hints;
    QStringList arguments = app.arguments();
    const QStringList part = arguments.value(1).split('/');
    if (part.size() == 2) {
        arguments.removeAt(1);
        const QMetaObject& meta = TestHints::staticMetaObject;
        const QStringList frame{"initTestCase", "init", "cleanupTestCase"};
        for (int i = meta.methodOffset(), n = 0; i < meta.methodCount(); ++i) {
            const QString name = QString::fromLatin1(meta.method(i).name());
            if (!frame.contains(name) && n++ % part[1].toInt() == part[0].toInt() - 1) arguments << name;
        }
    }
    return QTest::qExec(&hints, arguments);
}

}  // namespace tst_hints

#include "tst_hints.moc"
