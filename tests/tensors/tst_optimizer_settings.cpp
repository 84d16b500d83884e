// Learning-rate schedules, gradient clipping, gradient accumulation and AdamW, against a plain LibTorch loop.
#include <torch/types.h>
// In LibTorch 1.13, clip_grad.h uses Tensor without including it.
#include <torch/nn/utils/clip_grad.h>
#include <torch/optim/adamw.h>

#include <QRegularExpression>
#include <QTest>
#include <boost/json/parse.hpp>
#include <numbers>

#include "engine/algorithms/doubts.h"
#include "engine/data/batches/batch_plan.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/exports/run_export.h"
#include "engine/model/accumulation.h"
#include "engine/model/learning_rates.h"
#include "engine/training/checkpoint/checkpoint.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/traced_run.h"
#include "tests/support/test_main.h"

namespace tst_optimizer_settings {

using namespace rondo;
using namespace rondo::test;
namespace json = boost::json;

namespace {

/// Epochs of four steps, of which the last has only 5 samples. `more` replaces top-level settings.
Result<RunSpec> read(const std::string& more) {
    json::object all = json::parse(R"({"run_on": "virtual", "seed": 3, "workers": 2, "batch": 10,
        "data": {"kind": "spirals", "train": 65, "test": 20},
        "model": {"kind": "layers", "layers": ["linear 8", "gelu", "linear 8", "gelu", "linear 8", "gelu"]},
        "optimizer": {"kind": "adam", "learning_rate": 0.05, "epsilon": 0.01, "weight_decay": 0.2,
                      "warmup_steps": 3, "schedule": "cosine", "clip_norm": 0.15},
        "cluster": {"device_gflops": 0.05}, "stop": {"steps": 12}, "evaluate_every": 4})")
                           .as_object();
    const json::object changes = json::parse("{" + more + "}").as_object();
    for (const auto& [key, value] : changes) all[key] = value;
    return runSpecFrom(all);
}

RunSpec specWith(const std::string& more = {}) {
    const auto spec = read(more);
    if (!spec) qFatal("%s", spec.error().c_str());
    return *spec;
}

TrainingResult trainWith(const RunSpec& spec, const TrainingOptions& options, EventSink& sink) {
    if (spec.runOn == RunOn::Processes) return Coordinated(spec).train(options);
    RunControl control(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
    return runTraining(spec, control, sink, options);
}
TrainingResult trainAnywhere(const RunSpec& spec, const TrainingOptions& options = {}) {
    NullSink sink;
    return trainWith(spec, options, sink);
}

/// The run of specWith() as one would write it in PyTorch.
std::vector<float> libTorchLoop() {
    const RunSpec spec = specWith();
    const auto data = loadData(spec, {});
    Replica replica(planModel(spec, data->train.shape), 3);
    std::vector<torch::Tensor> tensors;
    for (const Replica::Parameter& parameter : replica.parameters()) tensors.push_back(parameter.tensor);
    torch::optim::AdamW optimizer(tensors, torch::optim::AdamWOptions().eps(0.01).weight_decay(0.2));
    EpochOrders orders(data->train.size(), 3);
    BatchPlan plan(orders, 20, 1, spec.split);
    int clipped = 0;
    for (std::int32_t step = 0; step < 12; ++step) {
        const auto samples = plan.slice(Rank{0}, Step{step}).samples;
        const Batch batch = batchOf(data->train, samples);
        replica.flatGradients().zero_();
        (replica.lossSum(replica.forward(batch.inputs), batch.targets) / static_cast<double>(samples.size()))
            .backward();
        clipped += torch::nn::utils::clip_grad_norm_(tensors, 0.15) > 0.15 ? 1 : 0;
        const double factor =
            step < 3 ? (step + 1) / 3.0 : (1 + std::cos(std::numbers::pi * (step - 3) / 9)) / 2;
        optimizer.param_groups()[0].options().set_lr(0.05 * factor);
        optimizer.step();
    }
    if (clipped < 3) qFatal("the limit clips only %d steps", clipped);
    return {replica.weights().begin(), replica.weights().end()};
}

/// Strategies that equal one worker with the global batch of 20.
const std::vector<std::string> kSynchronous{
    R"("algorithm": {"kind": "single"}, "workers": 1, "batch": 20, "accumulation": 7)",
    R"("algorithm": {"kind": "all_reduce", "bucket_mb": 0.0002}, "accumulation": 3)",
    R"("algorithm": {"kind": "all_reduce", "overlap": false}, "accumulation": 10)",
    R"("algorithm": {"kind": "zero", "stage": 3}, "accumulation": 3)",
    R"("algorithm": {"kind": "map_reduce"}, "accumulation": 4)",
    R"("algorithm": {"kind": "parameter_server"}, "accumulation": 4)",
    R"("algorithm": {"kind": "pipeline", "schedule": "zb_h1", "micro_batches": 4}, "workers": 3, "batch": 20)",
    R"("algorithm": {"kind": "tensor"}, "batch": 20)",
    R"("algorithm": {"kind": "hybrid", "data": 2, "pipeline": 2, "tensor": 2, "partition": "layers",
                     "micro_batches": 2}, "workers": 8)"};

const std::string kSgd = R"("optimizer": {"kind": "sgd", "learning_rate": 0.3, "warmup_steps": 3,
                                          "schedule": "cosine")";
const std::string kClients = R"("clients": 4, "fraction": 0.5)";

/// Strategies with a result of their own.
const std::vector<std::string> kOthers{
    R"("algorithm": {"kind": "gossip"}, "accumulation": 3)",
    R"("algorithm": {"kind": "local_sgd", "period": 3}, "accumulation": 3)",
    R"("algorithm": {"kind": "parameter_server", "mode": "async"}, "accumulation": 3)",
    R"("algorithm": {"kind": "parameter_server", "mode": "stale"})",
    R"("algorithm": {"kind": "parameter_server", "backup": 1}, "workers": 3)",
    R"("algorithm": {"kind": "pipeline", "schedule": "pipedream", "micro_batches": 2}, )" + kSgd + "}",
    R"("algorithm": {"kind": "large_batch", )" + kClients + R"(}, "accumulation": 3)",
    R"("algorithm": {"kind": "federated", )" + kClients + R"(}, "accumulation": 3)",
    R"("algorithm": {"kind": "federated", "correction": "scaffold", )" + kClients + "}, " + kSgd + "}"};

std::shared_ptr<const Checkpoint> checkpointAfter(std::int64_t steps, const RunSpec& spec) {
    std::shared_ptr<const Checkpoint> first;
    const auto take = [&](Checkpoint checkpoint) {
        if (!first) first = std::make_shared<const Checkpoint>(std::move(checkpoint));
    };
    trainAnywhere(spec, {.checkpoints = {.file = "unused", .every = steps, .take = take}});
    return first;
}

}  // namespace

class TestOptimizerSettings : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    // The rates of PyTorch's SequentialLR([LinearLR(1/4, total_iters=3), …], milestones=[4]).
    void rates_followPyTorch() {
        const auto compare = [](RateScheduleSpec schedule, const std::vector<double>& factors) {
            const LearningRates rates({.optimizer = SgdOptimizer{2}, .rateSchedule = schedule}, 8);
            for (std::size_t step = 0; step < factors.size(); ++step)
                QVERIFY(std::abs(rates.at(static_cast<std::int64_t>(step)) - 2 * factors[step]) < 1e-6);
        };
        compare({}, {1, 1, 1});
        compare({4}, {0.25, 0.5, 0.75, 1, 1, 1});
        compare({4, RateSchedule::Step, 2, 0.5}, {0.25, 0.5, 0.75, 1, 1, 1, 0.5, 0.5, 0.25});
        compare({4, RateSchedule::Cosine}, {0.25, 0.5, 0.75, 1, 1, 0.8535534, 0.5, 0.1464466, 0, 0});
        compare({0, RateSchedule::Cosine, 2, 0.1, 0.2}, {1, 0.6, 0.2, 0.2});
    }

    void microBatches_coverTheSamplesAndTheTime() {
        for (std::int64_t samples = 0; samples < 12; ++samples)
            for (int count = 1; count < 7; ++count) {
                const Accumulation split(samples, count);
                Picoseconds time{0};
                for (int i = 0; i < count; ++i) {
                    QVERIFY(split.size(i) == samples / count || split.size(i) == split.largest());
                    time += split.partOf(Picoseconds{1009}, i);
                }
                QCOMPARE(split.begin(0), 0);
                QCOMPARE(split.begin(count), samples);
                QCOMPARE(split.largest(), (samples + count - 1) / count);
                QCOMPARE(time.count(), 1009);
            }
    }

    void synchronousStrategies_equalLibTorchInEveryWayOfRunning() {
        const std::vector<float> expected = libTorchLoop();
        for (const std::string& strategy : kSynchronous)
            for (const RunOn runOn : {RunOn::Virtual, RunOn::Threads, RunOn::Processes}) {
                RunSpec spec = specWith(strategy);
                spec.runOn = runOn;
                const TrainingResult result = trainAnywhere(spec);
                QVERIFY2(apart(result.weights, expected) < 1e-5, (strategy + result.report.error).c_str());
                QCOMPARE(result.report.history.front().learningRate, 0.05);
                QCOMPARE(result.report.history.back().learningRate, LearningRates(spec, 12).at(11));
            }
    }

    void bytesAndSeconds_arePredicted() {
        for (const std::string& strategy : kSynchronous) {
            const Report report = train(specWith(strategy)).report;
            const json::value& traffic = report.predicted.at("traffic");
            QCOMPARE(traffic.at("payload_bytes").as_int64(), report.traffic.payloadBytes);
            QCOMPARE(traffic.at("messages").as_int64(), messagesOf(report));
            compareClosely(*predict(report.spec).seconds, report.seconds, 1e-3, strategy.c_str());
        }
    }

    void accumulation_overlapsOnlyTheLastBackwardPass() {
        const RunSpec spec = specWith(kSynchronous[1] + R"(, "stop": {"steps": 1})");
        const TracedRun run(spec);
        std::string passes;
        Nanoseconds lastForward{0}, firstTransfer = Nanoseconds::max();
        for (const Span& span : eventsOfKind<Span>(run.events)) {
            if (span.stamp.rank.value != 0) continue;
            if (span.phase == Phase::Synchronise) firstTransfer = std::min(firstTransfer, span.begin);
            if (span.phase == Phase::Forward) lastForward = span.stamp.at;
            if (span.microBatch == kNone) continue;
            const std::string pass =
                (span.phase == Phase::Forward ? "F" : "B") + std::to_string(span.microBatch);
            if (!passes.ends_with(pass)) passes += pass;
        }
        QCOMPARE(passes, std::string("F0B0F1B1F2B2"));
        QVERIFY(firstTransfer > lastForward);
        RunSpec whole = spec;
        whole.accumulation = 1;
        const Report plain = train(whole).report;
        QCOMPARE(run.report.traffic.payloadBytes, plain.traffic.payloadBytes);
        QVERIFY(run.report.seconds > plain.seconds);
    }

    void otherStrategies_useEverySetting() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const std::string& strategy : kOthers) {
            const RunSpec spec = specWith(strategy);
            const std::vector<float> weights = train(spec).weights;
            const auto changeBy = [&](auto change) {
                RunSpec other = spec;
                change(other);
                return apart(train(other).weights, weights);
            };
            QVERIFY2(changeBy([](RunSpec& s) { s.accumulation = 1; }) < 1e-5, strategy.c_str());
            QVERIFY2(changeBy([](RunSpec& s) { s.rateSchedule = {3}; }) > 1e-3, strategy.c_str());
            QVERIFY2(!spec.clipNorm || changeBy([](RunSpec& s) { s.clipNorm.reset(); }) > 1e-3,
                     strategy.c_str());
        }
    }

    // SCAFFOLD divides by the learning rate.
    void aRateOfZero_leavesTheModelAsItIs() {
        for (const std::string& strategy : kOthers) {
            RunSpec spec = specWith(strategy);
            if (!traitsOf(spec).lockStep()) continue;  // slower workers push after the end of a shorter run
            spec.rateSchedule.decaySteps = 6;
            const std::vector<float> longer = train(spec).weights;
            QVERIFY(textOf(doubtsAbout(spec, resolveRun(spec).model())).find("last 6 steps") !=
                    std::string::npos);
            spec.stop.steps = 6;
            QVERIFY2(apart(train(spec).weights, longer) < 1e-6 && std::isfinite(longer[0]), strategy.c_str());
        }
    }

    void resumedRuns_continueTheScheduleToTheBit() {
        SKIP_UNLESS_EXHAUSTIVE();
        for (const auto* strategies : {&kSynchronous, &kOthers})
            for (const std::string& strategy : *strategies) {
                const RunSpec spec = specWith(strategy);
                const Report whole = train(spec).report;
                const Report resumed = trainAnywhere(spec, {.resume = checkpointAfter(5, spec)}).report;
                QVERIFY2(resumed.weightsSha256 == whole.weightsSha256, (strategy + resumed.error).c_str());
                QCOMPARE(resumed.history.front().learningRate, whole.history.front().learningRate);
            }
    }

    void aCosineThatGetsLonger_isAnnounced() {
        const auto warnsWith = [](const RunSpec& before, StopSpec stop) {
            RunSpec spec = before;
            spec.stop = stop;
            RunLog log;
            trainWith(spec, {.resume = checkpointAfter(5, before)}, log);
            return log.hasNotice("cosine of the new length");
        };
        RunSpec spec = specWith();
        QVERIFY(warnsWith(spec, {.steps = 16}));
        QVERIFY(!warnsWith(spec, {.epochs = 3}));
        spec.rateSchedule.decaySteps = 12;
        QVERIFY(!warnsWith(spec, {.steps = 16}));
    }

    void exports_haveTheRateOnlyIfItHasASchedule() {
        const auto exported = [](const RunSpec& spec, const std::unique_ptr<RunExport>& to) {
            const TracedRun run(spec);
            for (const Event& event : run.events) to->take(event);
            to->finish();
            return to->takeBytes();
        };
        const std::string csv = exported(specWith(), csvExport(CsvTable::Curve));
        QVERIFY(csv.find("test_accuracy,learning_rate,macro_f1,auc\r\n") != std::string::npos);
        QVERIFY(QString::fromStdString(csv).contains(QRegularExpression(",0\\.05,[\\d.]*,[\\d.]*\r\n5,")));
        const RunSpec constant = specWith(R"("optimizer": {"kind": "sgd"})");
        QVERIFY(exported(constant, csvExport(CsvTable::Curve)).find("learning_rate") == std::string::npos);
    }

    void impossibleSettings_areRefusedWithARemedy() {
        const std::string sgd = R"("optimizer": {"kind": "sgd", )";
        for (const auto& [change, remedy] : std::vector<std::pair<std::string, std::string>>{
                 {R"("accumulation": 11)", "use at most 10"},
                 {R"("accumulation": 2, "algorithm": {"kind": "tensor"})", "algorithm.micro_batches"},
                 {R"("stop": {"seconds": 1})", "stop.steps or stop.epochs"},
                 {sgd + R"("schedule": "step"})", "optimizer.decay_steps"},
                 {kSgd + R"(, "decay_steps": 3})", "use at least 4"},
                 {R"("algorithm": {"kind": "parameter_server", "servers": 2})", "algorithm.servers to 1"},
                 {R"("algorithm": {"kind": "pipeline", "schedule": "pipedream", "micro_batches": 2})",
                  "1f1b"},
                 {sgd + R"("clip_norm": 1}, "compression": {"kind": "dgc"})", "compression.clipping_norm"},
                 {sgd + R"("schedule": "step", "decay_steps": 3, "milestones": [4]})",
                  "remove one of them"}}) {
            const auto spec = read(change);
            QVERIFY2(!spec.ok(), change.c_str());
            QVERIFY2(spec.error().find(remedy) != std::string::npos, spec.error().c_str());
        }
    }
};

RONDO_TEST(TestOptimizerSettings)

}  // namespace tst_optimizer_settings

#include "tst_optimizer_settings.moc"
