// Workers that answer requests, as the dispatcher sees them: on threads, and as members of a pool.
#include <QTest>
#include <atomic>
#include <future>

#include "engine/training/serving_ranks/served_model.h"
#include "engine/training/serving_ranks/thread_replicas.h"
#include "engine/training/serving_run/remote_replicas.h"
#include "engine/training/serving_run/serving_run.h"
#include "engine/training/tensors/batch.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/test_main.h"

namespace tst_replicas {

using namespace rondo;
using namespace rondo::test;

namespace {

constexpr Picoseconds kEver = kLongestRun;
constexpr std::size_t kRequests = 130;  // more than the test set has samples
constexpr std::size_t kBatch = 7;

RunSpec servingSpec(RunOn runOn, ServingSpec serving, std::int64_t workers) {
    RunSpec spec = smallSpec(runOn, workers, 8);
    spec.task = Task::Serve;
    spec.serving = serving;
    spec.model = MlpModel{{32, 16, 8}};
    spec.stop = {};
    spec.evaluateEvery = 0;
    return spec;
}

/// A run without a dispatcher.
struct Served {
    RunSpec spec;
    std::shared_ptr<const Dataset> data = dataOnce(spec, {});
    ModelPlan model = planModel(spec, data->test.shape);
    Replica plain{model, 5};
    RunControl control{static_cast<int>(spec.workers), false};
    RunLog sink;
    FaultPlan faults{spec.faults};
    ServingInputs inputs{spec, *data, model, plain.weights(), control, sink, faults};
    explicit Served(RunSpec s) : spec(std::move(s)) { spec.batching.maxBatch = kBatch; }

    /// What one plain forward pass over the same samples says.
    std::vector<float> rightIn(const RequestBatch& batch) {
        std::vector<std::int64_t> samples;
        for (const std::int32_t request : batch.requests) samples.push_back(request % data->test.size());
        const torch::NoGradGuard noGrad;
        return accuracyPerSample(data->test, samples,
                                 predictedClasses(plain.forward(batchOf(data->test, samples).inputs)));
    }
};

std::vector<RequestBatch> batches() {
    std::vector<RequestBatch> all;
    for (std::size_t request = 0; request < kRequests; ++request) {
        if (request % kBatch == 0) all.push_back({static_cast<std::int64_t>(all.size()), {}});
        all.back().requests.push_back(static_cast<std::int32_t>(request));
    }
    return all;
}

/// Asks each replica for as many batches as it takes, until all are answered; those of a vanished one go to
/// the others. Returns how many were asked again.
int askAll(Served& run, Replicas& replicas, const std::function<void(std::size_t)>& onAnswer = {}) {
    const std::vector<RequestBatch> all = batches();
    std::vector<std::deque<std::int64_t>> asked(static_cast<std::size_t>(replicas.count()));
    std::vector<bool> vanished(asked.size());
    std::deque<std::int64_t> open;
    for (const RequestBatch& batch : all) open.push_back(batch.number);
    int again = 0;
    for (std::size_t answered = 0; answered < all.size();) {
        for (std::size_t r = 0; r < asked.size(); ++r)
            while (!vanished[r] && !open.empty() && std::ssize(asked[r]) < replicas.batchesAtOnce()) {
                asked[r].push_back(open.front());
                replicas.submit(static_cast<int>(r), all[static_cast<std::size_t>(open.front())]);
                open.pop_front();
            }
        const auto news = replicas.next(kEver);
        if (!news) return -1;
        const auto r = static_cast<std::size_t>(news->replica);
        vanished[r] = news->kind == ReplicaEvent::Kind::Failed;
        if (vanished[r]) {
            again += static_cast<int>(asked[r].size());
            open.insert(open.end(), asked[r].begin(), asked[r].end());
            asked[r].clear();
        }
        if (news->kind != ReplicaEvent::Kind::Completed) continue;
        // In the order in which it was asked, and as the model itself answers.
        if (asked[r].empty() || asked[r].front() != news->batch) return -2;
        asked[r].pop_front();
        if (news->accuracy != run.rightIn(all[static_cast<std::size_t>(news->batch)])) return -3;
        if (news->arrived > news->began || news->began > news->ended || news->ended > replicas.now())
            return -4;
        if (onAnswer)
            onAnswer(++answered);
        else
            ++answered;
    }
    return again;
}

struct Shape {
    const char* name;
    ServingSpec serving;
    std::int64_t workers;
};
const std::vector<Shape>& shapes() {
    static const std::vector<Shape> all{{"one", ReplicaServing{}, 1},
                                        {"three replicas", ReplicaServing{}, 3},
                                        {"three stages", PipelineServing{}, 3},
                                        {"two tensor ranks", TensorServing{}, 2}};
    return all;
}

}  // namespace

class TestReplicas : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void onThreads_everyAnswerIsTheModelsOwn_data() {
        QTest::addColumn<int>("shape");
        for (std::size_t i = 0; i < shapes().size(); ++i)
            QTest::newRow(shapes()[i].name) << static_cast<int>(i);
    }
    void onThreads_everyAnswerIsTheModelsOwn() {
        QFETCH(int, shape);
        const Shape& chosen = shapes()[static_cast<std::size_t>(shape)];
        Served run(servingSpec(RunOn::Threads, chosen.serving, chosen.workers));
        const auto replicas = makeThreadReplicas(run.inputs);
        QCOMPARE(replicas->count(), chosen.workers == 3 && shape == 1 ? 3 : 1);
        QCOMPARE(askAll(run, *replicas), 0);
        const auto figures = replicas->figures();
        QCOMPARE(std::ssize(figures), chosen.workers + 1);
        for (std::int64_t worker = 0; worker < chosen.workers; ++worker)
            QVERIFY(figures[static_cast<std::size_t>(worker)]
                        .phaseSeconds[static_cast<std::size_t>(Phase::Forward)] > 0);
    }
    void inPool_everyAnswerIsTheModelsOwn_data() { onThreads_everyAnswerIsTheModelsOwn_data(); }
    void inPool_everyAnswerIsTheModelsOwn() {
        QFETCH(int, shape);
        const Shape& chosen = shapes()[static_cast<std::size_t>(shape)];
        Served run(servingSpec(RunOn::Processes, chosen.serving, chosen.workers));
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, run.sink);
        for (int i = 0; i < chosen.workers; ++i) pool.add();
        std::atomic<int> withSamples = 0;
        pool.onCommand = [&](MemberId, const RankCommand& order) {
            const auto* asked = std::get_if<InferenceRequest>(&order);
            withSamples += asked && !asked->pixels.empty();
        };
        const auto replicas = makeRemoteReplicas(run.inputs, pool, inbox, 0);
        QCOMPARE(askAll(run, *replicas), 0);
        const auto figures = replicas->figures();
        std::int64_t sent = 0;
        for (const auto& [to, traffic] : figures.back().sentTo) sent += traffic.payloadBytes;
        const int sharing = std::holds_alternative<TensorServing>(chosen.serving) ? 2 : 1;
        QCOMPARE(sent, static_cast<std::int64_t>(kRequests * 784) * sharing);
        QCOMPARE(withSamples.load(), static_cast<int>(batches().size()) * sharing);
        for (std::int64_t worker = 0; worker < chosen.workers; ++worker)
            QVERIFY(figures[static_cast<std::size_t>(worker)]
                        .phaseSeconds[static_cast<std::size_t>(Phase::Forward)] > 0);
    }
    void lostPart_isTakenOver_andTheOthersBeginAnew_data() {
        QTest::addColumn<int>("shape");
        QTest::newRow("stage") << 2;
        QTest::newRow("tensor rank") << 3;
    }
    void lostPart_isTakenOver_andTheOthersBeginAnew() {
        QFETCH(int, shape);
        const Shape& chosen = shapes()[static_cast<std::size_t>(shape)];
        Served run(servingSpec(RunOn::Processes, chosen.serving, chosen.workers));
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, run.sink);
        pool.add();
        MemberId second = pool.add();
        for (int i = 2; i < chosen.workers; ++i) pool.add();
        pool.onReplace = [&] {
            inbox.post({second = pool.add(), MemberJoined{}});
            return std::chrono::seconds(60);
        };
        const auto replicas = makeRemoteReplicas(run.inputs, pool, inbox, 0);
        const int again = askAll(run, *replicas, [&](std::size_t answered) {
            if (answered == 4 || answered == 9) pool.kill(second);
        });
        QVERIFY2(again >= 2, qPrintable(QString::number(again)));
        QVERIFY(run.sink.hasNotice("was lost"));
        QVERIFY(run.sink.hasNotice("now serving"));
    }
    void partWithoutAnotherMember_endsTheRun() {
        Served run(servingSpec(RunOn::Processes, PipelineServing{}, 2));
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, run.sink);
        pool.add();
        const MemberId second = pool.add();
        const auto replicas = makeRemoteReplicas(run.inputs, pool, inbox, 0);
        pool.kill(second);
        const auto news = replicas->next(kEver);
        QVERIFY(news && news->kind == ReplicaEvent::Kind::Failed);
        QVERIFY_EXCEPTION_THROWN(replicas->next(kEver), CommError);
    }
    void lostMember_givesItsBatchesBack_andOneThatJoinsIsUsed() {
        Served run(servingSpec(RunOn::Processes, ReplicaServing{}, 2));
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, run.sink);
        const MemberId first = pool.add();
        pool.add();
        pool.onReport = [&](MemberId member, RankReport& report) {
            return member != first || !std::holds_alternative<InferenceResponse>(report);
        };
        const auto replicas = makeRemoteReplicas(run.inputs, pool, inbox, 0);
        const int again = askAll(run, *replicas, [&](std::size_t answered) {
            if (answered == 4) pool.kill(first);
            if (answered == 6) inbox.post({pool.add(), MemberJoined{}});
        });
        QCOMPARE(again, 2);
        QVERIFY(run.sink.hasNotice("was lost"));
    }
    void lastMember_isWaitedFor_orTheRunFails() {
        Served run(servingSpec(RunOn::Processes, ReplicaServing{}, 1));
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, run.sink);
        const MemberId only = pool.add();
        const auto replicas = makeRemoteReplicas(run.inputs, pool, inbox, 0);
        pool.kill(only);
        const auto news = replicas->next(kEver);
        QVERIFY(news && news->kind == ReplicaEvent::Kind::Failed);
        QVERIFY_EXCEPTION_THROWN(replicas->next(kEver), CommError);
    }
    void wholeRun_goesOnWithoutALostMember() {
        RunSpec spec = servingSpec(RunOn::Processes, ReplicaServing{}, 2);
        spec.requests.count = 200;
        spec.requests.perSecond = 1e9;
        spec.batching.maxBatch = 5;
        RunLog sink;
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, sink);
        const MemberId first = pool.add();
        pool.add();
        std::atomic<int> answers = 0;
        pool.onReport = [&](MemberId member, RankReport& report) {
            if (!std::holds_alternative<InferenceResponse>(report)) return true;
            if (member != first && ++answers == 3) pool.kill(first);
            return member != first;
        };
        RunControl control(2, false);
        const Report report =
            runServing(spec, control, sink, {.source = dataOnce}, [&](const ServingInputs& inputs) {
                return makeRemoteReplicas(inputs, pool, inbox, 0);
            }).report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(*report.serving->answered, 200);
        QCOMPARE(*report.serving->askedAgain, 2 * 5);
    }
    void wholeRun_waitsForTheReplacementOfItsOnlyMember() {
        RunSpec spec = servingSpec(RunOn::Processes, ReplicaServing{}, 1);
        spec.requests.count = 50;
        spec.requests.perSecond = 1e9;
        spec.batching.maxBatch = 5;
        RunLog sink;
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, sink);
        const MemberId first = pool.add();
        pool.onCommand = [&, killed = false](MemberId, const RankCommand& order) mutable {
            if (std::holds_alternative<InferenceRequest>(order) && !std::exchange(killed, true))
                pool.kill(first);
        };
        pool.onReplace = [&] {
            inbox.post({pool.add(), MemberJoined{}});
            return std::chrono::seconds(60);
        };
        RunControl control(1, false);
        const Report report =
            runServing(spec, control, sink, {.source = dataOnce}, [&](const ServingInputs& inputs) {
                return makeRemoteReplicas(inputs, pool, inbox, 0);
            }).report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Finished);
        QCOMPARE(*report.serving->answered, 50);
        QCOMPARE(*report.serving->askedAgain, 2 * 5);
    }
    void wholeRun_answersAndSendsAsInVirtualTime_data() { onThreads_everyAnswerIsTheModelsOwn_data(); }
    void wholeRun_answersAndSendsAsInVirtualTime() {
        QFETCH(int, shape);
        const Shape& chosen = shapes()[static_cast<std::size_t>(shape)];
        const auto reportOf = [&](RunOn runOn) {
            RunSpec spec = servingSpec(runOn, chosen.serving, chosen.workers);
            spec.requests.count = 150;
            spec.requests.perSecond = 1e5;
            RunControl control(static_cast<int>(spec.workers), runOn == RunOn::Virtual);
            NullSink sink;
            WorkerInbox inbox;
            ThreadWorkerPool pool(inbox, sink);
            for (int i = 0; i < chosen.workers; ++i) pool.add();
            const auto inPool = [&](const ServingInputs& run) {
                return makeRemoteReplicas(run, pool, inbox, 0);
            };
            return runServing(spec, control, sink, {.source = dataOnce},
                              runOn == RunOn::Processes ? ReplicasFactory(inPool) : ReplicasFactory())
                .report;
        };
        const Report modelled = reportOf(RunOn::Virtual);
        for (const RunOn runOn : {RunOn::Threads, RunOn::Processes})
            compareWithVirtualTime(reportOf(runOn), modelled);
    }
    static void compareWithVirtualTime(const Report& real, const Report& modelled) {
        QCOMPARE(QString::fromStdString(real.error), QString());
        QCOMPARE(real.status, RunState::Finished);
        QCOMPARE(*real.serving->answered, 150);
        QCOMPARE(real.testAccuracy, modelled.testAccuracy);
        const auto sent = [](const Report& report) {
            LinkTraffic sum;
            for (const LinkReport& link : report.links) sum += link.traffic;
            return sum;
        };
        QCOMPARE(sent(real).payloadBytes, sent(modelled).payloadBytes);
        QCOMPARE(sent(real).messages, sent(modelled).messages);
    }
    void memberThatCannotServe_isLeftOut_inWords() {
        Served run(servingSpec(RunOn::Processes, ReplicaServing{}, 2));
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, run.sink);
        const MemberId old = pool.add();
        pool.add();
        pool.onReport = [&](MemberId member, RankReport& report) {
            if (member == old) report = RankFailed{{}, "its memory is full", {}};
            return true;
        };
        const auto replicas = makeRemoteReplicas(run.inputs, pool, inbox, 0);
        QVERIFY(run.sink.hasNotice("member 1 cannot serve: its memory is full."));
        const auto news = replicas->next(kEver);
        QVERIFY(news && news->kind == ReplicaEvent::Kind::Failed && news->replica == 0);
    }

    void memberThatCannotServe_givesItsPartToAnother() {
        Served run(servingSpec(RunOn::Processes, PipelineServing{}, 2));
        WorkerInbox inbox;
        ThreadWorkerPool pool(inbox, run.sink);
        const MemberId old = pool.add();
        for (int i = 0; i < 2; ++i) pool.add();
        pool.onReport = [&](MemberId member, RankReport& report) {
            if (member == old) report = RankFailed{{}, "its memory is full", {}};
            return true;
        };
        const auto replicas = makeRemoteReplicas(run.inputs, pool, inbox, 0);
        QVERIFY(run.sink.hasNotice("member 1 cannot serve: its memory is full."));
        QCOMPARE(askAll(run, *replicas), 0);
    }

    void stop_endsTheWaitForNews() {
        Served run(servingSpec(RunOn::Threads, ReplicaServing{}, 2));
        const auto replicas = makeThreadReplicas(run.inputs);
        auto news = std::async(std::launch::async, [&] { return replicas->next(kEver); });
        run.control.stop();
        QVERIFY(!news.get());
        QVERIFY(!replicas->enterStep(Step{0}));
    }
    void pause_holdsTheNextBatchBack_andRunTimeStands() {
        Served run(servingSpec(RunOn::Threads, ReplicaServing{}, 1));
        const auto replicas = makeThreadReplicas(run.inputs);
        QVERIFY(replicas->enterStep(Step{0}));
        run.control.pause();
        auto entered = std::async(std::launch::async, [&] { return replicas->enterStep(Step{1}); });
        Picoseconds seen{-1};
        while (replicas->now() != seen) seen = replicas->now();
        QVERIFY(entered.wait_for(std::chrono::seconds(0)) == std::future_status::timeout);
        run.control.resume();
        QVERIFY(entered.get());
    }
    void heldWorker_answersOnceItMay() {
        Served run(servingSpec(RunOn::Threads, ReplicaServing{}, 1));
        const auto replicas = makeThreadReplicas(run.inputs);
        const Picoseconds until = replicas->now() + std::chrono::milliseconds(30);
        replicas->stall(Rank{0}, until);
        replicas->submit(0, batches().front());
        const auto news = replicas->next(kEver);
        QVERIFY(news && news->began >= until);
    }
};

RONDO_TEST(TestReplicas)

}  // namespace tst_replicas

#include "tst_replicas.moc"
