// Requests, queues and replicas in virtual time, beside what theory says.
#include <QTemporaryDir>
#include <QTest>
#include <cmath>
#include <fstream>

#include "engine/data/sources/data_files.h"
#include "engine/serving/arrivals.h"
#include "engine/serving/dispatcher.h"
#include "engine/serving/queue_theory.h"
#include "engine/serving/replica_table.h"
#include "engine/serving/virtual_replicas.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "tests/support/exhaustive.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_serving {

using namespace rondo;

namespace {

/// `workers` that each answer a batch in `milliseconds`.
RunSpec servingSpec(std::int64_t workers, double milliseconds, double perSecond,
                    std::int64_t count = 200'000) {
    RunSpec spec;
    spec.task = Task::Serve;
    spec.runOn = RunOn::Virtual;
    spec.workers = workers;
    spec.weights.modelled = true;
    spec.cluster.times.forwardMs = milliseconds;
    spec.requests.perSecond = perSecond;
    spec.requests.count = count;
    return spec;
}

class Kept final : public EventSink {
  public:
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        for (Event& event : batch) {
            if (auto* measured = std::get_if<ServingMeasured>(&event)) of.push_back(*measured);
            if (const auto* span = std::get_if<Span>(&event); span && span->phase == Phase::Forward) ++spans;
        }
    }
    std::vector<ServingMeasured> of;
    std::int64_t spans = 0;
};

ServingOutcome serveWith(const RunSpec& spec, EventSink& sink) {
    if (const Problems problems = validate(spec); !problems.empty()) throw BadInput(problems);
    RunControl control(static_cast<int>(spec.workers), true);
    const Dataset data;
    const ModelPlan model = planModel(spec, inspectData(spec.data).shape);
    FaultPlan faults(spec.faults);
    const ServingInputs inputs{.spec = spec,
                               .data = data,
                               .model = model,
                               .weights = {},
                               .control = control,
                               .sink = sink,
                               .faults = faults};
    const auto replicas = makeVirtualReplicas(inputs, {});
    ServingOutcome outcome = dispatch(
        inputs, faults, arrivalTimes(spec.requests, static_cast<std::uint64_t>(spec.seed)), *replicas);
    replicas->figures();  // publishes the last events
    return outcome;
}

ServingFigures figuresOf(const RunSpec& spec) {
    NullSink sink;
    return serveWith(spec, sink).figures;
}

ServingTheory theoryOf(const RunSpec& spec) {
    return predictServing(spec, planModel(spec, inspectData(spec.data).shape));
}

/// Over several seeds: 200,000 requests at a load of 90 % still miss the mean by 2 % on average.
double meanWait(RunSpec spec, int seeds) {
    double sum = 0;
    for (spec.seed = 1; spec.seed <= seeds; ++spec.seed) sum += *figuresOf(spec).waitMs.mean;
    return sum / seeds;
}

#define NEARLY(measured, expected, share)                    \
    QVERIFY2(std::abs((measured) / (expected)-1) <= (share), \
             qPrintable(QString("%1 instead of %2").arg(double(measured)).arg(double(expected))))

}  // namespace

class TestServing : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    std::string file(const std::string& text) {
        std::string name = folder_.filePath("times.csv").toStdString();
        std::ofstream(name, std::ios::binary) << text;
        return name;
    }

  private Q_SLOTS:
    void oneWorker_waitsAsTheFormulaSays_data() {
        QTest::addColumn<double>("load");
        for (const double load : {0.5, 0.8, 0.9}) QTest::addRow("load=%g", load) << load;
    }
    void oneWorker_waitsAsTheFormulaSays() {
        SKIP_UNLESS_ROW("load=0.8");
        QFETCH(double, load);
        const RunSpec spec = servingSpec(1, 10, load * 100);
        const double expected = load * 10 / (2 * (1 - load));
        NEARLY(*theoryOf(spec).figures.waitMs.mean, expected, 1e-9);
        NEARLY(meanWait(spec, load > 0.8 ? 12 : 4), expected, 0.02);
        // Also where a request takes hardly longer than its messages.
        NEARLY(meanWait(servingSpec(1, 1, load * 1000), 1), meanWait(spec, 1) / 10, 0.001);
    }

    void severalWorkers_waitAsCrommelinSays_data() {
        QTest::addColumn<int>("workers");
        QTest::addColumn<double>("load");
        for (const int workers : {2, 16})
            for (const double load : {0.5, 0.9})
                QTest::addRow("c=%d load=%g", workers, load) << workers << load;
    }
    void severalWorkers_waitAsCrommelinSays() {
        SKIP_UNLESS_ROW("c=2 load=0.9");
        QFETCH(int, workers);
        QFETCH(double, load);
        const RunSpec spec = servingSpec(workers, 10, load * workers * 100);
        const double wait = meanWait(spec, 4);
        const WaitBounds bounds = boundsForMany(load, 10, workers);
        QVERIFY2(wait >= bounds.atLeast && wait <= bounds.atMost, qPrintable(QString::number(wait)));
        const double exact = *waitForMany(load, 10, workers);
        QVERIFY2(std::abs(wait - exact) < 0.04 * exact + 0.001,
                 qPrintable(QString("%1 instead of %2").arg(wait).arg(exact)));
    }

    void queue_isAsLongAsLittleSays() {
        Kept sink;
        const RunSpec spec = servingSpec(3, 10, 270);
        const ServingFigures figures = serveWith(spec, sink).figures;
        NEARLY(*figures.meanQueue, *figures.answersPerSecond * *figures.waitMs.mean * 1e-3, 1e-3);
        // As it looks from outside, now and then.
        double seen = 0;
        for (const ServingMeasured& event : sink.of) seen += static_cast<double>(event.waiting);
        NEARLY(seen / static_cast<double>(sink.of.size()), *figures.meanQueue, 0.25);
        QVERIFY(sink.of.size() >= 250 && sink.of.size() <= 500);
        QCOMPARE(sink.of.back().answered, 200'000);
        QCOMPARE(sink.spans, 200'000);
        NEARLY(*figures.utilisation, 0.9, 0.01);
    }

    void batches_raiseWhatIsAnswered_andCostLatencyBelow() {
        RunSpec spec = servingSpec(1, 10, 3000, 100'000);
        spec.batching.maxBatch = 32;
        const ServingFigures full = figuresOf(spec);
        NEARLY(*full.answersPerSecond, 3000.0, 0.01);  // of 3,200; one by one it would be 100
        QVERIFY(*full.meanBatch > 28);
        spec.requests.perSecond = 50;
        const double one = *figuresOf(servingSpec(1, 10, 50, 100'000)).latencyMs.mean;
        spec.batching.maxWaitMs = 20;
        QVERIFY(*figuresOf(spec).latencyMs.mean > one + 5);
    }

    void batchesOfAllThatWait_areAsTheFormulaSays() {
        RunSpec spec = servingSpec(1, 10, 150);
        spec.batching.maxBatch = 64;
        const ServingTheory theory = theoryOf(spec);
        QVERIFY(theory.figures.waitMs.mean.has_value());
        NEARLY(*figuresOf(spec).waitMs.mean, *theory.figures.waitMs.mean, 0.03);
    }

    void fourStages_serveFourTimesAsMuch() {
        const double one = *figuresOf(servingSpec(1, 10, 1, 1000)).latencyMs.mean;
        RunSpec spec = servingSpec(4, 2.5, 1, 1000);
        spec.model = MlpModel{{64, 64, 64}};
        spec.serving = PipelineServing{};
        const double four = *figuresOf(spec).latencyMs.mean;
        QVERIFY2(four > one && four < one + 0.4, qPrintable(QString("%1 and %2").arg(one).arg(four)));
        spec.requests = {.perSecond = 390, .count = 100'000};
        const ServingFigures full = figuresOf(spec);
        NEARLY(*full.answersPerSecond, 390.0, 0.01);
        NEARLY(*full.utilisation, 0.975, 0.01);
    }
    void typedInStages_mayBeMoreThanLayers() {
        RunSpec spec = servingSpec(4, 2.5, 390, 100'000);  // of three layers
        spec.serving = PipelineServing{};
        NEARLY(*figuresOf(spec).answersPerSecond, 390.0, 0.01);
        NEARLY(*theoryOf(spec).mostPerSecond, 400.0, 1e-9);
    }

    void elasticWorkers_keepTheTargetWithFewerMachines() {
        RunSpec spec = servingSpec(10, 10, 150, 300'000);
        spec.requests.arrivals = Arrivals::Burst;
        spec.requests.burstSeconds = 60;
        spec.requests.burstEvery = 300;
        const ServingFigures fixed = figuresOf(spec);
        ReplicaServing replicas;
        replicas.elastic = {.least = 3, .by = ScalingMetric::Latency, .targetMs = 100, .startupSeconds = 1};
        spec.serving = replicas;
        Kept sink;
        const ServingFigures elastic = serveWith(spec, sink).figures;
        QVERIFY2(*elastic.latencyMs.p95 <= 100, qPrintable(QString::number(*elastic.latencyMs.p95)));
        QVERIFY2(*elastic.machineSeconds <= 0.6 * *fixed.machineSeconds,
                 qPrintable(QString("%1 of %2").arg(*elastic.machineSeconds).arg(*fixed.machineSeconds)));
    }

    void vanishedMachines_loseNoRequest() {
        RunSpec spec = servingSpec(4, 10, 200, 50'000);
        ReplicaServing replicas;
        replicas.mtbfSeconds = 10;
        for (const Queues queues : {Queues::Shared, Queues::Random, Queues::Shortest}) {
            replicas.queues = queues;
            spec.serving = replicas;
            const ServingFigures figures = figuresOf(spec);
            QCOMPARE(*figures.answered, 50'000);
            QVERIFY(*figures.askedAgain > 10);
        }
    }

    void manyReplicas_waitLeastInOneQueue_data() {
        QTest::addColumn<int>("replicas");
        for (const int replicas : {256, 4096}) QTest::addRow("%d replicas", replicas) << replicas;
    }
    void manyReplicas_waitLeastInOneQueue() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(int, replicas);
        RunSpec spec = servingSpec(replicas, 100, 0.9 * 10 * replicas, std::int64_t{25} * replicas);
        const auto wait = [&](Queues queues) {
            spec.serving = ReplicaServing{.queues = queues};
            return *figuresOf(spec).waitMs.mean;
        };
        const double shared = wait(Queues::Shared), shortest = wait(Queues::Shortest);
        QVERIFY2(shared <= shortest && shortest < wait(Queues::Random) / 4,
                 qPrintable(QString("%1 and %2").arg(shared).arg(shortest)));
    }

    void shortBatches_areTakenAhead_longOnesAreNot() {
        using std::chrono::microseconds;
        const std::vector<Picoseconds> since(1);
        const auto taken = [&](Picoseconds lasts) {
            ReplicaTable table(1, {.atOnce = 2, .ahead = microseconds(2000)}, since);
            table.change(0, [&](auto& replica) {
                replica.state = ReplicaTable::State::Ready;
                replica.lasts = lasts;
            });
            while (table.soonestFree(1) == 0)
                table.change(0, [](auto& replica) { replica.asked.push_back({}); });
            return table[0].asked.size();
        };
        QCOMPARE(taken(microseconds(0)), std::size_t{2});  // not known yet
        QCOMPARE(taken(microseconds(500)), std::size_t{5});
        QCOMPARE(taken(microseconds(50'000)), std::size_t{2});
    }

    void faults_strikeAndAreReported() {
        RunSpec spec = servingSpec(3, 10, 100, 5'000);
        spec.faults = {{.kind = FaultKind::Slow, .worker = 0, .atSecond = 1, .forSeconds = 5, .factor = 3},
                       {.kind = FaultKind::Pause, .worker = 1, .atSecond = 2, .forSeconds = 1},
                       {.kind = FaultKind::Restart, .worker = 2, .atStep = 3, .forSeconds = 1},
                       {.kind = FaultKind::Kill, .worker = 0, .atSecond = 20}};
        NullSink sink;
        const ServingOutcome outcome = serveWith(spec, sink);
        QCOMPARE(outcome.state, RunState::Finished);
        QCOMPARE(*outcome.figures.answered, 5'000);
        QCOMPARE(outcome.faults.size(), std::size_t{4});
    }

    void tooManyRequests_endTheRunWithItsFigures() {
        RunSpec spec = servingSpec(1, 10, 200);
        spec.batching.maxQueue = 1000;
        VERIFY_FACTS(theoryOf(spec).overload, "…about 10 s…1000 requests…serving.max_queue…");
        NullSink sink;
        const ServingOutcome outcome = serveWith(spec, sink);
        QCOMPARE(outcome.state, RunState::Stopped);
        QVERIFY(outcome.problem.find("serving.max_queue") != std::string::npos);
        NEARLY(*outcome.figures.answersPerSecond, 100.0, 0.01);
    }
    void fullLoadAtEqualIntervals_isNoOverload() {
        RunSpec spec = servingSpec(1, 10, 100);
        QVERIFY(!theoryOf(spec).overload.empty());
        spec.requests.arrivals = Arrivals::Steady;
        QCOMPARE(theoryOf(spec).overload, std::string());
        QCOMPARE(*theoryOf(spec).figures.waitMs.mean, 0.0);
        QCOMPARE(*figuresOf(spec).waitMs.mean, 0.0);
    }

    void messagesLongerThanThePass_limitTheAnswers() {
        RunSpec spec = servingSpec(4, 0.01, 1e6, 50'000);
        spec.batching.maxQueue = 50'000;
        const ServingTheory theory = theoryOf(spec);
        QVERIFY(*theory.mostPerSecond < 390'000);  // 400,000 without messages
        NEARLY(*figuresOf(spec).answersPerSecond, *theory.mostPerSecond, 0.03);
        QVERIFY2(theory.overload.find("1,000,000 requests/s") != std::string::npos, theory.overload.c_str());
    }

    void timesInAFile_areReadAsPeopleSaveThem() {
        RequestsSpec requests;
        requests.arrivals = Arrivals::File;
        requests.path = file("\"Zeit in s\"\r\n0,25\r\n1,5\r\n\r\n1.234,5\r\n");
        const std::vector<Picoseconds> times = arrivalTimes(requests, 1);
        QCOMPARE(times.size(), std::size_t{3});
        QCOMPARE(secondsOf(times[0]), 0.25);
        QCOMPARE(secondsOf(times[2]), 1234.5);
    }
    void impossibleTimes_areNamedWithTheirLine_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QString>("named");
        QTest::newRow("unsorted") << "1\n3\n2.5\n"
                                  << "line 3: 2.5, expected times in ascending order";
        QTest::newRow("negative") << "time\n-1\n"
                                  << "line 2: -1, expected 0 or more";
        QTest::newRow("word") << "0\n1\nsoon\n"
                              << "line 3: soon, expected a single number";
        QTest::newRow("mistyped at the start") << "0..5\n1\n"
                                               << "line 1: 0..5, expected a single number";
        QTest::newRow("workbook") << "PK\3\4 0 1"
                                  << "times.csv: is a zip file";
        QTest::newRow("empty") << "time\n"
                               << "has no arrival times";
    }
    void impossibleTimes_areNamedWithTheirLine() {
        QFETCH(QString, text);
        QFETCH(QString, named);
        RequestsSpec requests;
        requests.arrivals = Arrivals::File;
        requests.path = file(text.toStdString());
        try {
            arrivalTimes(requests, 1);
            QFAIL("was accepted");
        } catch (const BadInput& bad) {
            QVERIFY2(QString(bad.what()).contains(named), bad.what());
        }
    }

    void typedInTimes_meanVirtualTime() {
        const auto read = parseRunSpec(R"({"task":"serve","cluster":{"times":{"forward_ms":10}}})");
        QVERIFY2(read, read ? "" : read.error().c_str());
        QCOMPARE(read->runOn, RunOn::Virtual);
        QVERIFY(
            !parseRunSpec(R"({"task":"serve","run_on":"threads","cluster":{"times":{"forward_ms":10}}})"));
    }

    void impossibleSettings_areNamed() {
        const auto problemOf = [](const auto& change) {
            RunSpec spec = servingSpec(4, 10, 100);
            change(spec);
            return textOf(validate(spec));
        };
        const auto names = [&](const auto& change, const char* path) {
            return problemOf(change).find(path) != std::string::npos;
        };
        QCOMPARE(problemOf([](RunSpec&) {}), std::string());
        const auto fourStagesOfThreeLayers = [](RunSpec& s) {
            s.serving = PipelineServing{};
            s.cluster.times = {};
        };
        QVERIFY(names(fourStagesOfThreeLayers, "workers"));
        QVERIFY(
            names([](RunSpec& s) { s.batching = {.maxBatch = 64, .maxQueue = 32}; }, "serving.max_queue"));
        QVERIFY(names([](RunSpec& s) { s.requests.perSecond = 1e-6; }, "requests.count"));
        QVERIFY(names([](RunSpec& s) { s.requests.arrivals = Arrivals::File; }, "requests.path"));
        const auto onGloo = [](ServingSpec serving) {
            return [serving](RunSpec& s) {
                s = RunSpec{.task = Task::Serve, .serving = serving, .runOn = RunOn::Gloo, .workers = 2};
            };
        };
        QVERIFY(names(onGloo(ReplicaServing{}), "run_on"));
        QCOMPARE(problemOf(onGloo(PipelineServing{})), std::string());
    }
};

RONDO_TEST(TestServing)

}  // namespace tst_serving

#include "tst_serving.moc"
