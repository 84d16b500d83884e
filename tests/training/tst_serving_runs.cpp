// A trained model that answers requests, from its settings to its report.
#include <QTemporaryDir>
#include <QTest>
#include <atomic>
#include <functional>
#include <thread>

#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/serving_run/serving_run.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_serving_runs {

using namespace rondo;
using namespace rondo::test;

namespace {

RunSpec servingRun() {
    RunSpec spec = smallSpec(RunOn::Virtual, 2, 32);
    spec.task = Task::Serve;
    spec.requests.count = 1000;
    spec.cluster.times.forwardMs = 5;
    return spec;
}

class Log final : public EventSink {
  public:
    using EventSink::publish;
    void publish(std::span<Event> batch) override { events.insert(events.end(), batch.begin(), batch.end()); }
    template <class E>
    std::vector<E> all() const {
        std::vector<E> found;
        for (const Event& event : events)
            if (const auto* one = std::get_if<E>(&event)) found.push_back(*one);
        return found;
    }
    std::vector<Event> events;
};

/// Calls a function with each event.
class Watching final : public EventSink {
  public:
    explicit Watching(std::function<void(const Event&)> see) : see_(std::move(see)) {}
    using EventSink::publish;
    void publish(std::span<Event> batch) override { std::for_each(batch.begin(), batch.end(), see_); }

  private:
    std::function<void(const Event&)> see_;
};

Report serve(const RunSpec& spec, EventSink& sink) {
    RunControl control(static_cast<int>(spec.workers), true);
    return runServing(spec, control, sink, {.source = dataOnce}).report;
}

}  // namespace

class TestServingRuns : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

  private Q_SLOTS:
    void diagnosis_tellsSaturationFromBatchingAndBursts() {
        RunSpec spec = servingRun();
        spec.workers = 1;
        spec.batching.maxBatch = 8;
        const auto textAt = [&spec](double perSecond) {
            spec.requests.perSecond = perSecond;
            Log log;
            return QString::fromStdString(serve(spec, log).bottleneck.text()).section('.', 0, 0);
        };
        QCOMPARE(textAt(50), QString("The replica is not saturated"));
        QCOMPARE(textAt(800), QString("Batching keeps up with the load"));
        QCOMPARE(textAt(3200), QString("Replica 0 is saturated"));
        spec.batching.maxBatch = 1;
        spec.requests.arrivals = Arrivals::Burst;
        spec.requests.burstFactor = 10;
        spec.requests.burstSeconds = 1;
        spec.requests.burstEvery = 5;
        QCOMPARE(textAt(40), QString("Bursts overload the replica"));
    }

    void answers_areThoseOfTheTrainedModel() {
        RunSpec training = smallSpec(RunOn::Threads, 1, 32);
        const TrainingResult trained = train(training);
        const std::string file = folder_.filePath("trained.safetensors").toStdString();
        QVERIFY(writeWeights(file, training.model, trained.model, trained.weights).empty());
        RunSpec spec = servingRun();
        spec.weights.startFrom = file;
        Log log;
        const Report report = serve(spec, log);
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(*report.serving->answered, 1000);
        // 1,000 requests are ten times the test set.
        QVERIFY(std::abs(*report.testAccuracy - *trained.report.testAccuracy) < 1e-9);
        QCOMPARE(report.weightsSha256, trained.report.weightsSha256);
        QCOMPARE(log.all<RunStarted>().size(), std::size_t{1});
        QVERIFY(std::holds_alternative<RunEnded>(log.events.back()));
        QVERIFY(log.all<ServingMeasured>().size() > 100);
        QCOMPARE(std::ranges::count(log.all<Span>(), Phase::Forward, &Span::phase), report.steps);
        QCOMPARE(log.all<Message>().size(), 2 * static_cast<std::size_t>(report.steps));
    }

    void untrainedModel_saysSo() {
        Log log;
        serve(servingRun(), log);
        const auto notices = log.all<Notice>();
        QVERIFY(std::any_of(notices.begin(), notices.end(), [](const Notice& notice) {
            return notice.text.find("model.start_from") != std::string::npos;
        }));
    }

    void sameSeed_sameRun() {
        NullSink sink;
        const Report first = serve(servingRun(), sink), second = serve(servingRun(), sink);
        QVERIFY(first.serving == second.serving);
    }

    void stop_endsTheRunWithItsFigures() {
        const RunSpec spec = servingRun();
        RunControl control(2, true);
        Watching sink([&](const Event& event) {
            if (std::holds_alternative<ServingMeasured>(event)) control.stop();
        });
        const Report report = runServing(spec, control, sink, {.source = dataOnce}).report;
        QCOMPARE(report.status, RunState::Stopped);
        QVERIFY(report.serving.has_value() && *report.serving->answered < 1000);
    }

    void step_answersOneBatchMore() {
        const RunSpec spec = servingRun();
        RunControl control(2, true);
        std::atomic<int> batches = 0;
        Watching sink([&](const Event& event) {
            const auto* span = std::get_if<Span>(&event);
            batches += span && span->phase == Phase::Forward;
        });
        control.pause();
        Report report;
        std::thread run([&] { report = runServing(spec, control, sink, {.source = dataOnce}).report; });
        for (int steps = 1; steps <= 3; ++steps) {
            control.stepOnce();
            QTRY_COMPARE(batches.load(), steps);
        }
        control.stop();
        run.join();
        QCOMPARE(batches.load(), 3);
    }

    void unusableTimes_areRefusedBeforeTheRunBegins() {
        RunSpec spec = servingRun();
        spec.requests.arrivals = Arrivals::File;
        spec.requests.path = "/no/such/file";
        Log log;
        QVERIFY_EXCEPTION_THROWN(serve(spec, log), BadInput);
        QVERIFY(log.all<RunStarted>().empty());
        QCOMPARE(log.all<RunEnded>().size(), std::size_t{1});
    }
};

RONDO_TEST(TestServingRuns)

}  // namespace tst_serving_runs

#include "tst_serving_runs.moc"
