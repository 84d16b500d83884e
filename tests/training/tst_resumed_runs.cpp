// A run that resumes from a checkpoint equals the run that never stopped: weights, history and report, bit
// for bit.
#include <QTest>
#include <boost/json/serialize.hpp>
#include <condition_variable>
#include <set>

#include "engine/data/dataset.h"
#include "engine/estimate/predict.h"
#include "engine/stored/earlier_readings.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_resumed_runs {

using namespace rondo;
using namespace rondo::test;

namespace {

namespace json = boost::json;

/// The steps after which a run is saved and ends.
constexpr std::int64_t kBorder = 11, kEnd = 28;

struct Case {
    const char* name;
    RunSpec spec;
    bool onThreads = false;  ///< also on threads, which save at other moments: once for each algorithm
};

RunSpec with(RunSpec spec, AlgorithmSpec algorithm, CompressionSpec compression = NoCompression{},
             OptimizerSpec optimizer = SgdOptimizer{0.05, 0.9, 0}) {
    spec.algorithm = std::move(algorithm);
    spec.compression = std::move(compression);
    spec.optimizer = optimizer;
    return spec;
}

RunSpec hybrid() {
    RunSpec spec = pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB);
    const StagesSpec stages = stagesIn(spec);
    spec.model = MlpModel{{24, 24, 24, 24, 24, 24, 24}};
    spec.workers = 8;
    spec.batch = 16;
    spec.algorithm = HybridAlgorithm{2, 2, 2, stages};
    return spec;
}

std::vector<Case> cases() {
    const RunSpec four = smallSpec(RunOn::Virtual, 4, 8), one = smallSpec(RunOn::Virtual, 1, 16);
    const auto reduce = [](Collective collective, bool overlap) {
        AllReduceAlgorithm algorithm;
        algorithm.collective = collective;
        algorithm.overlap = overlap;
        algorithm.bucketMb = 0.03;
        return algorithm;
    };
    const auto server = [](ServerMode mode, int servers, int staleness = 1) {
        ParameterServerAlgorithm algorithm;
        algorithm.mode = mode;
        algorithm.servers = servers;
        algorithm.staleness = staleness;
        return algorithm;
    };
    RunSpec slow = with(four, reduce(Collective::Ring, true));
    slow.cluster.overrides = {{2, 0.25, {}, {}}};
    RunSpec bySpeed = slow;
    bySpeed.batchSplit = BatchSplit::Speed;
    const HybridAlgorithm replicas = hybridOf(2, 2, 1, ScheduleChoice::OneFOneB);
    RunSpec faulty = with(four, reduce(Collective::Ring, true));
    faulty.faults = {{.kind = FaultKind::Pause, .worker = 1, .atStep = 5, .forSeconds = 0.001},
                     {.kind = FaultKind::Slow, .worker = 2, .atStep = 9, .factor = 3},
                     {.kind = FaultKind::Restart, .worker = 3, .atStep = 20, .forSeconds = 0.002}};
    RunSpec modelled = with(four, reduce(Collective::Ring, true));
    modelled.weights = {.modelled = true, .megabytes = 1};
    RunSpec own = with(four, reduce(Collective::Ring, true));
    own.split = DirichletSplit{0.5};
    RunSpec tensor = with(four, TensorAlgorithm{});
    tensor.model = MlpModel{{32, 32}};
    return {
        {"single, momentum", with(one, SingleAlgorithm{}), true},
        {"single, adam", with(one, SingleAlgorithm{}, {}, AdamOptimizer{})},
        {"ring, momentum", with(four, reduce(Collective::Ring, false))},
        {"ring, adam", with(four, reduce(Collective::Ring, false), {}, AdamOptimizer{})},
        {"ring, overlap", with(four, reduce(Collective::Ring, true)), true},
        {"tree, overlap", with(four, reduce(Collective::Tree, true))},
        {"halving and doubling", with(four, reduce(Collective::HalvingDoubling, true))},
        {"a straggler", slow},
        {"faults", faulty},
        {"modelled", modelled},
        {"data of their own", own, true},
        {"top-k", with(four, reduce(Collective::Ring, true), TopKCompression{0.05, true})},
        {"dgc", with(four, reduce(Collective::Ring, true), DgcCompression{.density = 0.05}), true},
        {"power_sgd", with(four, reduce(Collective::Ring, false), PowerSgdCompression{})},
        {"random_mask", with(four, reduce(Collective::Ring, false), RandomMaskCompression{})},
        {"quantize", with(four, reduce(Collective::Ring, false), QuantizeCompression{})},
        {"server, sync", with(four, server(ServerMode::Sync, 1))},
        {"two servers, sync, adam", with(four, server(ServerMode::Sync, 2), {}, AdamOptimizer{}), true},
        {"server, top-k", with(four, server(ServerMode::Sync, 1), TopKCompression{0.05, true})},
        {"two servers, stale", with(four, server(ServerMode::Stale, 2, 1)), true},
        {"gossip on a ring", with(four, GossipAlgorithm{}), true},
        {"map and reduce, tree", with(four, MapReduceAlgorithm{})},
        {"map and reduce, star, failing tasks", with(four, MapReduceAlgorithm{ReduceShape::Star, 0.1}), true},
        {"gpipe", pipelineSpec(RunOn::Virtual, ScheduleChoice::GPipe)},
        {"1f1b", pipelineSpec(RunOn::Virtual, ScheduleChoice::OneFOneB), true},
        {"interleaved", pipelineSpec(RunOn::Virtual, ScheduleChoice::Interleaved)},
        {"zb_h1", pipelineSpec(RunOn::Virtual, ScheduleChoice::ZbH1)},
        {"zb_h2", pipelineSpec(RunOn::Virtual, ScheduleChoice::ZbH2), true},
        {"zb_v", pipelineSpec(RunOn::Virtual, ScheduleChoice::ZbV)},
        {"dualpipe_v", pipelineSpec(RunOn::Virtual, ScheduleChoice::DualPipeV), true},
        {"tensor", tensor, true},
        {"hybrid", hybrid(), true},
        {"hybrid, quantize", with(four, replicas, QuantizeCompression{})},
        {"hybrid, power_sgd", with(four, replicas, PowerSgdCompression{})},
        {"gossip, top-k", with(four, GossipAlgorithm{}, TopKCompression{0.05, true}), true},
        {"batch split by speed", bySpeed},
    };
}

RunSpec upTo(RunSpec spec, std::int64_t steps) {
    spec.stop = {.steps = steps};
    return spec;
}

TrainingResult trainWith(const RunSpec& spec, const TrainingOptions& options, EventSink& sink) {
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    return runTraining(spec, control, sink, options);
}
TrainingResult trainWith(const RunSpec& spec, const TrainingOptions& options) {
    NullSink nullSink;
    return trainWith(spec, options, nullSink);
}

std::shared_ptr<const Checkpoint> readFrom(const QString& file) {
    auto read = readCheckpoint(file.toStdString());
    if (!read) qWarning("%s", read.error().c_str());
    return read ? std::make_shared<const Checkpoint>(std::move(*read)) : nullptr;
}

/// The report without values that depend on real time or on the order of a sum.
json::object comparable(const Report& report, bool time) {
    json::object all = toJson(report);
    for (const char* name : {"wall_seconds", "phases", "bottleneck", "verdict", "spec", "predicted",
                             "events_dropped", "resumed"})
        all.erase(name);
    if (time) return all;
    for (const char* name : {"seconds", "samples_per_second", "bubble_fraction", "faults", "time_split"})
        all.erase(name);
    // Threads add their weights to the mean in any order: its last digits differ.
    const bool mean = std::holds_alternative<GossipAlgorithm>(report.spec.algorithm);
    for (json::value& entry : all["history"].as_array()) {
        entry.as_object().erase("seconds");
        if (mean) entry.as_object().erase("consensus_distance");
        if (mean) entry.as_object().erase("test_loss");
    }
    return all;
}

void compare(const TrainingResult& whole, const TrainingResult& parts, bool time) {
    QCOMPARE(parts.report.error, std::string());
    QCOMPARE(parts.report.status, RunState::Finished);
    QCOMPARE(parts.report.weightsSha256, whole.report.weightsSha256);
    const json::object a = comparable(whole.report, time), b = comparable(parts.report, time);
    for (const auto& [name, value] : a) {
        const json::value other = b.contains(name) ? b.at(name) : json::value();
        if (other == value) continue;
        const std::string one = json::serialize(value), two = json::serialize(other);
        const auto differs = std::mismatch(one.begin(), one.end(), two.begin(), two.end());
        const std::size_t from = std::max<std::ptrdiff_t>(0, differs.first - one.begin() - 60);
        QFAIL(
            (std::string(name) + ": …" + one.substr(from, 120) + "\nbut …" + two.substr(from, 120)).c_str());
    }
    QCOMPARE(b.size(), a.size());
    QCOMPARE(parts.report.phases.size(), whole.report.phases.size());
    for (std::size_t rank = 0; time && rank < whole.report.phases.size(); ++rank)
        for (const auto& [phase, seconds] : whole.report.phases[rank])
            compareClosely(parts.report.phases[rank].at(phase), seconds, 1e-9, "seconds of a phase");
}

/// Asks for a checkpoint when `step` is completed, and keeps the notices.
class SaveAtStep final : public EventSink {
  public:
    using EventSink::publish;
    RunControl* control = nullptr;
    std::int32_t step = 16;
    std::int32_t noticeByStep = -1;  ///< the run waits there for a notice about a checkpoint
    std::string file;
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch) {
            const auto* completed = std::get_if<StepCompleted>(&event);
            if (completed && completed->step == step) control->saveCheckpoint(file);
            if (completed && completed->step == noticeByStep) {
                std::unique_lock lock(mutex);
                noticed.wait_for(lock, std::chrono::seconds(30), [this] { return hasNotice("checkpoint"); });
            }
            if (const auto* notice = std::get_if<Notice>(&event)) {
                const std::lock_guard lock(mutex);
                notices.push_back(*notice);
                noticed.notify_all();
            }
        }
    }
    bool hasNotice(const std::string& words) const {
        return std::any_of(notices.begin(), notices.end(), [&](const Notice& notice) {
            return notice.text.find(words) != std::string::npos;
        });
    }
    std::mutex mutex;
    std::condition_variable noticed;
    std::vector<Notice> notices;
};

/// Keeps each step's samples, the evaluations and how the run ended.
class Counting final : public EventSink {
  public:
    using EventSink::publish;
    std::vector<std::int64_t> samples;
    std::vector<std::pair<std::int32_t, double>> evaluated;
    RunState ended = RunState::Running;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex_);
        for (const Event& event : batch) {
            if (const auto* step = std::get_if<StepCompleted>(&event)) samples.push_back(step->samples);
            if (const auto* end = std::get_if<RunEnded>(&event)) ended = end->state;
            if (const auto* made = std::get_if<Evaluated>(&event))
                evaluated.emplace_back(made->step, made->testLoss);
        }
    }

  private:
    std::mutex mutex_;
};

/// After the fifth step makes one more, pauses there and asks for a checkpoint; resumes when it has been
/// written.
class SaveWhilePaused final : public EventSink {
  public:
    using EventSink::publish;
    RunControl* control = nullptr;
    std::string file;
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch) {
            if (const auto* step = std::get_if<StepCompleted>(&event); step && step->step == 4) {
                control->stepOnce();
                control->saveCheckpoint(file);
            }
            if (const auto* notice = std::get_if<Notice>(&event))
                if (notice->text.find(file) != std::string::npos) control->resume();
        }
    }
};

}  // namespace

class TestResumedRuns : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;
    QString at(const char* name) const { return folder_.filePath(name); }

    static void addCases() {
        QTest::addColumn<int>("place");
        QTest::addColumn<bool>("isVirtual");
        const auto all = cases();
        for (const bool isVirtual : {true, false})
            for (std::size_t i = 0; i < all.size(); ++i)
                if (isVirtual || all[i].onThreads)
                    QTest::addRow("%s, %s", isVirtual ? "virtual" : "threads", all[i].name)
                        << static_cast<int>(i) << isVirtual;
    }
    static RunSpec thisCase() {
        QFETCH(int, place);
        QFETCH(bool, isVirtual);
        RunSpec spec = upTo(cases()[static_cast<std::size_t>(place)].spec, kEnd);
        if (!isVirtual) spec.runOn = RunOn::Threads;
        return spec;
    }
    /// Whether the bits depend on the order in which gradients arrive.
    static bool dependsOnArrival(const RunSpec& spec) {
        const auto* server = std::get_if<ParameterServerAlgorithm>(&spec.algorithm);
        return server && server->mode == ServerMode::Stale && spec.runOn != RunOn::Virtual;
    }

    /// Compares with the run of the same settings that never stopped and was not saved.
    static void compareWithWhole(const RunSpec& spec, const TrainingResult& result) {
        QCOMPARE(result.report.error, std::string());
        QCOMPARE(result.report.steps, kEnd);
        if (!dependsOnArrival(spec)) compare(trainOnce(spec), result, spec.runOn == RunOn::Virtual);
    }

  private Q_SLOTS:
    void resumedRun_equalsTheRunThatNeverStopped_data() { addCases(); }
    void resumedRun_equalsTheRunThatNeverStopped() {
        SKIP_UNLESS_SAMPLED(7);
        const RunSpec spec = thisCase();
        const std::string file = at("stopped.safetensors").toStdString();
        const TrainingResult first = trainWith(upTo(spec, kBorder), {.checkpoints = {file}});
        QCOMPARE(first.report.error, std::string());
        const auto checkpoint = readFrom(QString::fromStdString(file));
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->stepsDone, kBorder);
        compareWithWhole(spec, trainWith(spec, {.resume = checkpoint}));
    }

    void runSavedOnTheWay_equalsTheRunThatWasNot_data() { addCases(); }
    void runSavedOnTheWay_equalsTheRunThatWasNot() {
        SKIP_UNLESS_SAMPLED(17);
        const RunSpec spec = thisCase();
        SaveAtStep sink;
        RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
        sink.control = &control;
        sink.step = kBorder - 1;
        sink.file = at("passing.safetensors").toStdString();
        const TrainingResult saved = runTraining(spec, control, sink);
        const auto checkpoint = readFrom(QString::fromStdString(sink.file));
        QVERIFY(checkpoint);
        QVERIFY2(checkpoint->stepsDone >= kBorder && checkpoint->stepsDone < kEnd,
                 qPrintable(QString::number(checkpoint->stepsDone)));
        QVERIFY(sink.hasNotice("Checkpoint after " + std::to_string(checkpoint->stepsDone) + " steps"));
        compareWithWhole(spec, saved);
        if (QTest::currentTestFailed()) return;
        compareWithWhole(spec, trainWith(spec, {.resume = checkpoint}));
    }

    void runResumedTwice_equalsTheRunThatNeverStopped() {
        const RunSpec spec = cases()[5].spec;
        const std::string file = at("twice.safetensors").toStdString();
        trainWith(upTo(spec, 9), {.checkpoints = {file}});
        trainWith(upTo(spec, 26), {.checkpoints = {file}, .resume = readFrom(at("twice.safetensors"))});
        compare(trainWith(upTo(spec, 40), {}),
                trainWith(upTo(spec, 40), {.resume = readFrom(at("twice.safetensors"))}), true);
    }

    void runResumedAtItsEnd_hasTheSameMetrics() {
        const RunSpec spec = upTo(cases()[5].spec, 12);
        const TrainingResult whole = trainWith(spec, {.checkpoints = {at("end.safetensors").toStdString()}});
        TrainingResult resumed = trainWith(spec, {.resume = readFrom(at("end.safetensors"))});
        QCOMPARE(resumed.report.status, RunState::Finished);
        QCOMPARE(std::exchange(resumed.report.notices, {}).size(), std::size_t{1});
        compare(whole, resumed, true);
    }

    void checkpointWrittenByVersion01_resumes() {
        const auto checkpoint = readFrom(sourcePath("tests/training/version-0.1.safetensors"));
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->stepsDone, std::int64_t{7});
        const RunSpec spec = upTo(checkpoint->spec, 12);
        const Report resumed = trainWith(spec, {.resume = checkpoint}).report;
        QCOMPARE(resumed.error, std::string());
        QCOMPARE(resumed.seconds, 0.00120862272);  // as version 0.1 had it for all 12 steps
        // Another processor may round the weights differently.
        compareClosely(*resumed.testLoss, *trainWith(spec, {}).report.testLoss, 1e-4, "test loss");
    }

    // Version 0.1 took bytes for symbols, and gave a model ten outputs for two labels.
    void checkpointOfVersion01_resumesWithItsDataAsReadThen_data() {
        QTest::addColumn<QByteArray>("text");  // none: images
        QTest::addColumn<QString>("ranks");
        const QByteArray german("Größe, Länge und Übermaß. ");
        QTest::newRow("text") << german << "one";
        QTest::newRow("text, in stages") << german << "stages";
        QTest::newRow("text, tensor ranks") << german << "tensor";
        // In Windows-1252 each character is a byte, but ’ comes before é only as a byte.
        QTest::newRow("text with as many characters as bytes")
            << QByteArray::fromPercentEncoding("L%92%E9t%E9 et l%92hiver. ") << "one";
        QTest::newRow("images") << QByteArray() << "one";
    }
    void checkpointOfVersion01_resumesWithItsDataAsReadThen() {
        QFETCH(QByteArray, text);
        QFETCH(QString, ranks);
        const auto write = [&](const char* name, const QByteArray& bytes) {
            QFile file(at(name));
            QVERIFY(file.open(QIODevice::WriteOnly));
            QCOMPARE(file.write(bytes), bytes.size());
        };
        RunSpec spec = smallSpec(RunOn::Threads, ranks == "one" ? 1 : 2, 16);
        if (ranks == "stages") spec.algorithm = pipeline(ScheduleChoice::OneFOneB);
        if (ranks == "tensor") spec.algorithm = TensorAlgorithm{};
        if (!text.isEmpty()) {
            write("words.txt", text.repeated(40));
            spec.data = TextData{at("words.txt").toStdString(), 8, 200, 20};
            spec.model = TransformerModel{1, 8, 2};
        } else {
            const QByteArray images = QByteArray::fromHex("00000803000000280000000200000002") +
                                      QByteArray::fromHex("00ff00ffff00ff00").repeated(20),
                             labels = QByteArray::fromHex("0000080100000028") +
                                      QByteArray::fromHex("0001").repeated(20);
            for (const char* part : {"train", "t10k"}) {
                write((std::string(part) + "-images-idx3-ubyte").c_str(), images);
                write((std::string(part) + "-labels-idx1-ubyte").c_str(), labels);
            }
            spec.data = IdxData{folder_.path().toStdString(), 0, 0};
        }
        const auto before = [](const RunSpec& run, const std::stop_token&) {
            return std::make_shared<const Dataset>(
                *readAsFirstEdition(run.data, static_cast<std::uint64_t>(run.seed)));
        };
        const std::string file = at("before.safetensors").toStdString();
        const auto resumed = [&] {
            return trainWith(upTo(spec, 12), {.resume = readFrom(at("before.safetensors"))}).report;
        };
        trainWith(upTo(spec, 5), {.source = before, .checkpoints = {file}});
        // The checkpoints of a resumed run continue like the first one.
        trainWith(upTo(spec, 8), {.checkpoints = {file}, .resume = readFrom(at("before.safetensors"))});
        const Report whole = trainWith(upTo(spec, 12), {.source = before}).report, then = resumed();
        QCOMPARE(then.error, std::string());
        QCOMPARE(then.weightsSha256, whole.weightsSha256);

        const Report today = trainWith(upTo(spec, 12), {}).report;
        QVERIFY(today.weightsSha256 != whole.weightsSha256);
        trainWith(upTo(spec, 5), {.checkpoints = {file}});
        QCOMPARE(resumed().weightsSha256, today.weightsSha256);
    }

    // Version 0.2 took the last column for the label, however many values it had.
    void checkpointWithAnotherGuessedLabel_resumesWithThatLabel() {
        QByteArray table = "height,kind,depth\n";
        for (int i = 0; i < 200; ++i)
            table += QByteArray::number(i * 37 % 101 * 0.25) + (i % 3 ? ",fern," : ",moss,") +
                     QByteArray::number(i % 70 + 5) + '\n';
        QFile csv(at("plants.csv"));
        QVERIFY(csv.open(QIODevice::WriteOnly) && csv.write(table) == table.size() && csv.flush());
        RunSpec spec = smallSpec(RunOn::Virtual, 2, 16);
        spec.data = CsvData{.path = csv.fileName().toStdString()};
        const auto before = [](const RunSpec& run, const std::stop_token&) {
            CsvData data = std::get<CsvData>(run.data);
            data.label = "depth";
            return std::make_shared<const Dataset>(loadDataset(data, static_cast<std::uint64_t>(run.seed)));
        };
        QCOMPARE(loadDataset(spec.data, 1).schema.label, "kind");

        trainWith(upTo(spec, 5), {.source = before, .checkpoints = {at("plants.safetensors").toStdString()}});
        const Report resumed =
            trainWith(upTo(spec, 12), {.resume = readFrom(at("plants.safetensors"))}).report;
        QCOMPARE(resumed.error, std::string());
        QCOMPARE(resumed.weightsSha256, trainWith(upTo(spec, 12), {.source = before}).report.weightsSha256);
    }

    void otherNumberOfWorkers_resumes_andUsesEachSampleOnce_data() {
        QTest::addColumn<bool>("isVirtual");
        QTest::addColumn<bool>("server");
        for (const bool isVirtual : {true, false})
            for (const bool server : {false, true})
                QTest::addRow("%s %s", isVirtual ? "virtual" : "threads", server ? "server" : "ring")
                    << isVirtual << server;
    }
    void otherNumberOfWorkers_resumes_andUsesEachSampleOnce() {
        QFETCH(bool, isVirtual);
        QFETCH(bool, server);
        // 300 samples: five steps of 32 by four workers, then of 24 by three until the epoch is over.
        const auto trained = [&](int before, int after, const char* name,
                                 std::vector<std::int64_t>& samples) {
            RunSpec spec = smallSpec(isVirtual ? RunOn::Virtual : RunOn::Threads, before, 32 / before);
            spec.algorithm = AllReduceAlgorithm{};
            if (server) spec.algorithm = ParameterServerAlgorithm{};
            Counting sink;
            trainWith(upTo(spec, 5), {.checkpoints = {at(name).toStdString()}}, sink);
            spec.workers = after;
            spec.batch = 24 / after;
            spec.stop = {.epochs = 1};
            const TrainingResult result = trainWith(spec, {.resume = readFrom(at(name))}, sink);
            samples = sink.samples;
            return result;
        };
        std::vector<std::int64_t> samples, ofOne;
        const TrainingResult changed = trained(4, 3, "four.safetensors", samples);
        const TrainingResult one = trained(1, 1, "one.safetensors", ofOne);
        QCOMPARE(samples, (std::vector<std::int64_t>{32, 32, 32, 32, 32, 24, 24, 24, 24, 24, 20}));
        QCOMPARE(ofOne, samples);
        QCOMPARE(changed.report.error, std::string());
        QCOMPARE(changed.report.steps, 11);
        // The same batches, however they were divided.
        for (std::size_t i = 0; i < one.weights.size(); ++i)
            QVERIFY(std::abs(changed.weights[i] - one.weights[i]) < 1e-5);
        // Traffic of all ranks that took part: four sent in the first steps, three in the last.
        std::set<int> senders;
        for (const LinkReport& link : changed.report.links) senders.insert(link.from.value);
        QCOMPARE(senders.size(), std::size_t(server ? 5 : 4));
    }

    void resumedRun_publishesItsEarlierEvaluationsAgain() {
        const RunSpec spec = cases()[5].spec;
        const std::string file = at("curves.safetensors").toStdString();
        Counting first, second, whole;
        trainWith(upTo(spec, 16), {.checkpoints = {file}}, first);
        trainWith(upTo(spec, 40), {.resume = readFrom(at("curves.safetensors"))}, second);
        trainWith(upTo(spec, 40), {}, whole);
        QCOMPARE(second.evaluated, whole.evaluated);
        QCOMPARE(second.samples.size(), std::size_t(24));  // each run publishes only its own steps
    }

    void unwritableCheckpoint_isAWarning_andTheRunFinishes() {
        SaveAtStep sink;
        const RunSpec spec = upTo(smallSpec(RunOn::Threads, 1, 16), 20);
        RunControl control(1, false);
        sink.step = -1;
        sink.noticeByStep = 10;  // a writer that starts late would only see the last checkpoint
        const TrainingResult result =
            runTraining(spec, control, sink, {.checkpoints = {at("no/such/folder").toStdString(), 1}});
        QCOMPARE(result.report.status, RunState::Finished);
        QVERIFY(sink.hasNotice("No such file or directory"));
        // Each time for the same reason: once in the middle, once at the end.
        QCOMPARE(std::count_if(sink.notices.begin(), sink.notices.end(),
                               [](const Notice& notice) { return notice.kind == Notice::Kind::Warning; }),
                 2);
    }

    void checkpointAskedForBeforeTheRun_hasItsFirstState_data() {
        checkpointOfAPausedRun_isWrittenAtOnce_data();
    }
    void checkpointAskedForBeforeTheRun_hasItsFirstState() {
        QFETCH(bool, isVirtual);
        RunSpec spec = upTo(smallSpec(isVirtual ? RunOn::Virtual : RunOn::Threads, 3, 8), 12);
        spec.algorithm = ParameterServerAlgorithm{.servers = 2};
        RunControl control(3, isVirtual);
        NullSink nullSink;
        control.saveCheckpoint(at("begin.safetensors").toStdString());
        const TrainingResult whole = runTraining(spec, control, nullSink);
        const auto checkpoint = readFrom(at("begin.safetensors"));
        QVERIFY(checkpoint);
        QCOMPARE(checkpoint->stepsDone, 0);
        compare(whole, trainWith(spec, {.resume = checkpoint}), isVirtual);
    }

    void checkpointOfAPausedRun_isWrittenAtOnce_data() {
        QTest::addColumn<bool>("isVirtual");
        QTest::newRow("virtual") << true;
        QTest::newRow("threads") << false;
    }
    void checkpointOfAPausedRun_isWrittenAtOnce() {
        QFETCH(bool, isVirtual);
        RunSpec spec = smallSpec(isVirtual ? RunOn::Virtual : RunOn::Threads, 3, 8);
        spec.algorithm = ParameterServerAlgorithm{};
        RunControl control(3, isVirtual);
        SaveWhilePaused sink;
        sink.control = &control;
        sink.file = at("paused.safetensors").toStdString();
        // Only the notice of the checkpoint resumes the run.
        QCOMPARE(runTraining(upTo(spec, 12), control, sink).report.status, RunState::Finished);
        const auto checkpoint = readFrom(at("paused.safetensors"));
        QVERIFY(checkpoint && checkpoint->stepsDone > 0 && checkpoint->stepsDone < 12);
    }

    void checkpointThatDoesntFit_isRefused() {
        const RunSpec spec = upTo(cases()[3].spec, 5);
        trainWith(spec, {.checkpoints = {at("fits.safetensors").toStdString()}});
        const auto refused = [&](const RunSpec& with, std::shared_ptr<const Checkpoint> from) {
            Counting sink;
            try {
                trainWith(with, {.resume = std::move(from)}, sink);
            } catch (const BadInput& problem) {
                return sink.ended == RunState::Failed ? QString(problem.what()) : QString("no error");
            }
            return QString("went on");
        };
        RunSpec other = spec;
        other.model = MlpModel{{30}};
        QVERIFY2(refused(other, readFrom(at("fits.safetensors"))).contains("model"), "another model");
        // Checkpoints that contradict themselves.
        auto lying = std::make_shared<Checkpoint>(*readFrom(at("fits.safetensors")));
        for (auto& [name, values] : lying->states.common.floats)
            if (name != "weights") values.pop_back();
        QVERIFY2(refused(spec, lying).contains("values, expected"), qPrintable(refused(spec, lying)));
        lying = std::make_shared<Checkpoint>(*readFrom(at("fits.safetensors")));
        lying->place.used = 1'000'000;
        QVERIFY2(refused(spec, lying).contains("data position"), qPrintable(refused(spec, lying)));
    }
};

RONDO_TEST(TestResumedRuns)

}  // namespace tst_resumed_runs

#include "tst_resumed_runs.moc"
