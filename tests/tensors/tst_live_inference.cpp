// Questions to the model of a run, in its middle and at its end, beside plain forward passes.
#include <QTemporaryDir>
#include <QTest>
#include <atomic>
#include <condition_variable>
#include <fstream>
#include <mutex>
#include <numeric>
#include <thread>

#include "engine/training/checkpoint/weights_file.h"
#include "engine/training/live/live_inference.h"
#include "engine/training/tensors/inference.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/coordinated.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_live_inference {

using namespace rondo;
using namespace rondo::test;

namespace {

/// Keeps the answers. Thread: any.
class Answers final : public EventSink {
  public:
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex_);
        for (Event& event : batch) {
            if (auto* answer = std::get_if<ModelAnswered>(&event)) all_.push_back(std::move(*answer));
            if (auto* examined = std::get_if<ModelExamined>(&event)) examined_ = std::move(*examined);
        }
        changed_.notify_all();
    }
    /// All answers to that question, once there are so many.
    std::vector<ModelAnswered> to(std::int64_t question, std::size_t count = 1) {
        std::unique_lock lock(mutex_);
        std::vector<ModelAnswered> found;
        changed_.wait_for(lock, std::chrono::seconds(60), [&] {
            found.clear();
            std::ranges::copy_if(all_, std::back_inserter(found),
                                 [&](const ModelAnswered& answer) { return answer.question == question; });
            return found.size() >= count;
        });
        return found;
    }
    std::size_t count() {
        const std::lock_guard lock(mutex_);
        return all_.size();
    }
    std::optional<ModelExamined> examined() {
        std::unique_lock lock(mutex_);
        changed_.wait_for(lock, std::chrono::seconds(60), [&] { return examined_.has_value(); });
        return std::exchange(examined_, std::nullopt);
    }

  private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<ModelAnswered> all_;
    std::optional<ModelExamined> examined_;
};

/// Pauses a run from its own thread after each of its first steps, so that it cannot end before a question.
class StepPauser final : public EventSink {
  public:
    StepPauser(RunControl& control, int steps) : control_(control), left_(steps) {}
    bool wantsSamples() const override { return false; }
    void publish(std::span<Event> batch) override {
        for (const Event& event : batch)
            if (std::holds_alternative<StepCompleted>(event) && left_-- > 0) control_.pause();
    }

  private:
    RunControl& control_;
    std::atomic<int> left_;
};

/// A model that can be asked, and a run of it on a thread of its own.
class Asked {
  public:
    ~Asked() {
        if (control_) control_->stop();
        if (thread_.joinable()) thread_.join();
    }
    /// It stands still before its first step, and again after each of the first `pauses` steps.
    void beginPaused(const RunSpec& spec, int pauses = 0) {
        control_.emplace(static_cast<int>(spec.workers), spec.runOn == RunOn::Virtual);
        control_->pause();
        thread_ = std::thread([this, spec, pauses] {
            StepPauser sink(*control_, pauses);
            result = runTraining(spec, *control_, sink, {.source = dataOnce, .live = &live});
        });
    }
    RunControl& control() { return *control_; }
    /// Asks until the model has made so many steps.
    ModelAnswered after(std::int32_t steps, const AskModel& question) {
        for (;;) {
            ModelAnswered answer = ask(question).front();
            if (answer.step >= steps) return answer;
        }
    }
    std::vector<ModelAnswered> ask(AskModel question, std::size_t answers = 1) {
        question.question = ++questions_;
        inference.predict(question);
        const auto found = told.to(questions_, answers);
        return found.empty() ? std::vector<ModelAnswered>(1) : found;
    }
    const TrainingResult& join() {
        thread_.join();
        return result;
    }

    Answers told;
    LiveModel live;
    LiveInference inference{live, told};
    TrainingResult result;

  private:
    std::optional<RunControl> control_;
    std::thread thread_;
    std::int64_t questions_ = 0;
};

AskModel firstDigit(const RunSpec& spec) {
    const auto data = dataOnce(spec, {});
    AskModel question;
    for (std::size_t i = 0; i < 784; ++i) question.sample.push_back(data->test.pixels[i] / 255.0);
    return question;
}

/// What the model says after so many steps of the same run.
std::vector<float> plainAnswer(RunSpec spec, std::int64_t steps, const AskModel& question) {
    spec.stop = {.steps = steps};
    spec.evaluateEvery = 0;
    const TrainingResult& run = trainOnce(spec);
    return classProbabilities(Replica(run.model, std::span<const float>(run.weights)), question.sample);
}

struct Way {
    const char* name;
    AlgorithmSpec algorithm;
};
const std::vector<Way> kWays{
    {"all_reduce", AllReduceAlgorithm{}}, {"parameter_server", ParameterServerAlgorithm{}},
    {"map_reduce", MapReduceAlgorithm{}}, {"pipeline", pipeline(ScheduleChoice::OneFOneB)},
    {"tensor", TensorAlgorithm{}},        {"federated", FederatedAlgorithm{kTen}},
};

}  // namespace

class TestLiveInference : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void answersDuringARun_areThoseOfItsWeights_andChangeNothing_data() {
        QTest::addColumn<int>("way");
        QTest::addColumn<bool>("isVirtual");
        for (const bool isVirtual : {false, true})
            for (std::size_t way = 0; way < kWays.size(); ++way)
                QTest::addRow("%s %s", kWays[way].name, isVirtual ? "virtual" : "threads")
                    << static_cast<int>(way) << isVirtual;
    }
    void answersDuringARun_areThoseOfItsWeights_andChangeNothing() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(int, way);
        QFETCH(bool, isVirtual);
        RunSpec spec = smallSpec(isVirtual ? RunOn::Virtual : RunOn::Threads, 2, 16);
        spec.model = MlpModel{{32}};  // tensor ranks share the 32 outputs
        spec.algorithm = kWays[static_cast<std::size_t>(way)].algorithm;
        spec.stop = {.steps = 12};
        const AskModel question = firstDigit(spec);
        Asked model;
        model.beginPaused(spec);
        for (const std::int32_t steps : {1, 2, 3}) {
            model.control().stepOnce();
            const ModelAnswered answer = model.after(steps, question);
            QCOMPARE(answer.step, steps);
            QCOMPARE(answer.stamp.rank.value, kNone);
            QCOMPARE(answer.shares, plainAnswer(spec, steps, question));
        }
        model.control().resume();
        while (model.ask(question).front().step < 12) {
        }
        const TrainingResult& asked = model.join();
        const TrainingResult& unasked = trainOnce(spec);
        QCOMPARE(asked.weights, unasked.weights);
        const ModelAnswered last = model.ask(question).front();
        QCOMPARE(last.step, 12);
        QCOMPARE(last.shares, plainAnswer(spec, 12, question));
    }

    void questionsInVirtualTime_takeNone_data() {
        QTest::addColumn<int>("way");
        for (std::size_t way = 0; way < kWays.size(); ++way)
            QTest::newRow(kWays[way].name) << static_cast<int>(way);
    }
    void questionsInVirtualTime_takeNone() {
        QFETCH(int, way);
        RunSpec spec = smallSpec(RunOn::Virtual, 2, 16);
        spec.model = MlpModel{{32}};
        spec.algorithm = kWays[static_cast<std::size_t>(way)].algorithm;
        spec.stop = {.steps = 12};
        const AskModel question = firstDigit(spec);
        Asked model;
        model.beginPaused(spec, 6);
        model.control().setSpeed(0.25);  // so slow that questions come in its middle
        int between = 0;
        for (std::int32_t step = 0; step < 12;) {
            model.control().resume();
            step = model.ask(question).front().step;
            model.control().pause();  // time freezes, also in the middle of a step
            step = std::max(step, model.ask(question).front().step);
            between += step > 0 && step < 12;
        }
        model.control().resume();
        const TrainingResult& asked = model.join();
        const TrainingResult& unasked = trainOnce(spec);
        QVERIFY(between > 0);
        QVERIFY(asked.weights == unasked.weights);
        QVERIFY(asked.report.seconds == unasked.report.seconds);
        // Clients train on cores, whose phases take real time.
        if (ranksAreFibers(spec)) QVERIFY(asked.report.phases == unasked.report.phases);
    }

    void virtualTimeFrozenInAStep_answersWithTheWeightsItStandsAt() {
        RunSpec spec = smallSpec(RunOn::Virtual, 4, 8);
        spec.stop = {.steps = 2'000'000};
        spec.evaluateEvery = 0;
        const AskModel question = firstDigit(spec);
        Asked model;
        model.beginPaused(spec);
        model.control().resume();
        model.after(1, question);
        model.control().pause();
        ModelAnswered before, last = model.ask(question).front();
        do {
            before = std::exchange(last, model.ask(question).front());
        } while (last.step != before.step);
        QCOMPARE(last.shares, plainAnswer(spec, last.step, question));
    }

    void workersWithModelsOfTheirOwn_answerEach_data() {
        QTest::addColumn<bool>("gossips");
        QTest::newRow("gossip") << true;
        QTest::newRow("asynchronous server") << false;
    }
    void workersWithModelsOfTheirOwn_answerEach() {
        QFETCH(bool, gossips);
        RunSpec spec = smallSpec(RunOn::Virtual, 20, 4);
        spec.stop = {.steps = 2'000'000};
        spec.evaluateEvery = 0;
        spec.algorithm = gossips ? AlgorithmSpec(GossipAlgorithm{})
                                 : AlgorithmSpec(ParameterServerAlgorithm{.mode = ServerMode::Async});
        const AskModel question = firstDigit(spec);
        Asked model;
        model.beginPaused(spec);
        model.control().resume();
        for (ModelAnswered one; one.stamp.rank.value == kNone || one.step < 2;)
            one = model.ask(question).front();
        model.control().pause();
        const auto answers = model.ask(question, 16);
        QCOMPARE(answers.size(), std::size_t{16});
        std::vector<int> ranks(16);
        for (const ModelAnswered& answer : answers) ++ranks.at(answer.stamp.rank.index());
        QCOMPARE(ranks, std::vector<int>(16, 1));
        if (gossips) QVERIFY(answers[0].shares != answers[1].shares);
        model.control().stop();
        model.join();
        QCOMPARE(model.ask(question).front().stamp.rank.value, kNone);
    }

    void runsElsewhere_answerWithTheLatestEvaluation() {
        RunSpec spec = smallSpec(RunOn::Processes, 2, 16);
        spec.stop = {.steps = 10};
        spec.evaluateEvery = 4;
        const AskModel question = firstDigit(spec);
        Asked model;
        std::vector<ModelAnswered> during;
        Coordinated elsewhere(spec);
        elsewhere.pool.onCommand = [&](MemberId, const RankCommand& command) {
            if (std::holds_alternative<EvaluationOver>(command) && during.empty())
                during = model.ask(question);
        };
        const TrainingResult run = elsewhere.train({.live = &model.live});
        QCOMPARE(run.report.status, RunState::Finished);
        QCOMPARE(during.size(), std::size_t{1});
        QCOMPARE(during[0].step, 4);
        QVERIFY(apart(during[0].shares, plainAnswer(spec, 4, question)) < 1e-5);
        QCOMPARE(model.ask(question).front().step, 10);
    }

    void wrongSamples_areNamed() {
        RunSpec spec = smallSpec(RunOn::Threads, 1, 16);
        spec.stop = {.steps = 1};
        Asked model;
        const auto textFor = [&](std::vector<double> sample) {
            return QString::fromStdString(model.ask({.sample = std::move(sample)}).front().text);
        };
        QVERIFY(textFor({1, 2}).contains("Start a run"));
        model.beginPaused(spec);
        model.control().resume();
        model.join();
        QVERIFY2(textFor({1, 2}).contains("2 values") && textFor({1, 2}).contains("1×28×28 = 784"),
                 qPrintable(textFor({1, 2})));
        QVERIFY(textFor(std::vector<double>(784, 1e300)).contains("too large"));
        QVERIFY(textFor(std::vector<double>(784, 0.5)).isEmpty());
    }

    void ofQuestionsThatWait_onlyTheLatestIsAnswered() {
        RunSpec spec = smallSpec(RunOn::Threads, 1, 16);
        spec.stop = {.steps = 1};
        const AskModel question = firstDigit(spec);
        Asked model;
        model.beginPaused(spec);
        model.control().resume();
        model.join();
        for (std::int64_t i = 1000; i < 3000; ++i) {
            AskModel next = question;
            next.question = i;
            model.inference.predict(std::move(next));
        }
        QCOMPARE(model.told.to(2999).size(), std::size_t{1});
        QVERIFY(model.told.count() < 2000);
    }

    void beforeARun_theModelItBeginsWithAnswers() {
        RunSpec spec = smallSpec(RunOn::Threads, 1, 16);
        spec.stop = {.steps = 3};
        const AskModel question = firstDigit(spec);
        const TrainingResult& trained = trainOnce(spec);
        const QTemporaryDir folder;
        const std::string file = folder.filePath("digits.safetensors").toStdString();
        QVERIFY(writeWeights(file, spec.model, trained.model, trained.weights).empty());
        Asked model;
        spec.weights.startFrom = file;
        model.live.prepare(1, spec);
        QCOMPARE(model.ask(question).front().shares,
                 plainAnswer(smallSpec(RunOn::Threads, 1, 16), 3, question));
        spec.weights.startFrom = file + ".missing";
        model.live.prepare(2, spec);
        QVERIFY(model.ask(question).front().text.find(".missing") != std::string::npos);
    }

    void examination_countsTheTestSet_surestMistakesFirst() {
        RunSpec spec = smallSpec(RunOn::Threads, 2, 16);
        spec.stop = {.steps = 20};
        Asked model;
        model.inference.evaluate();
        QVERIFY(model.told.examined()->problem.find("Start a run") != std::string::npos);
        model.beginPaused(spec);
        model.control().resume();
        const double accuracy = *model.join().report.testAccuracy;
        model.inference.evaluate();
        const ModelExamined look = *model.told.examined();
        QCOMPARE(look.problem, std::string());
        QCOMPARE(look.step, 20);
        QCOMPARE(look.classes, 10);
        QCOMPARE(std::accumulate(look.counts.begin(), look.counts.end(), 0), 100);
        int right = 0;
        for (std::size_t label = 0; label < 10; ++label) right += look.counts[label * 11];
        QCOMPARE(right, static_cast<int>(std::lround(accuracy * 100)));
        QCOMPARE(look.width, 28);
        QCOMPARE(look.pixels.size(), look.samples.size() * 784);
        const auto data = dataOnce(spec, {});
        std::map<std::pair<int, int>, int> cells;
        for (std::size_t i = 0; i < look.samples.size(); ++i) {
            QCOMPARE(look.labels[i], data->test.labels[static_cast<std::size_t>(look.samples[i])]);
            QVERIFY((++cells[{look.labels[i], look.answers[i]}] <= 12));
            if (i == 0) continue;
            const auto isWrong = [&](std::size_t at) { return look.labels[at] != look.answers[at]; };
            QVERIFY(isWrong(i - 1) >= isWrong(i));
            if (isWrong(i - 1) == isWrong(i)) QVERIFY(look.shares[i - 1] >= look.shares[i]);
        }
    }

    void textsAndSequences_goOnAsTheirDataIsWritten() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QTemporaryDir folder;
        const QString file = folder.filePath("text.txt");
        std::ofstream(file.toStdString()) << [] {
            std::string text;
            for (int i = 0; i < 100; ++i) text += "abc für ";
            return text;
        }();
        RunSpec spec = smallSpec(RunOn::Threads, 1, 8);
        spec.model = TransformerModel{};
        spec.data = TextData{.path = file.toStdString(), .length = 16, .train = 64, .test = 8};
        spec.stop = {.steps = 150};
        spec.evaluateEvery = 0;
        spec.optimizer = AdamOptimizer{0.003};
        Asked text;
        text.beginPaused(spec);
        text.control().resume();
        QCOMPARE(text.join().report.error, std::string());
        const ModelAnswered next = text.ask({.text = "abc f"}).front();
        QCOMPARE(next.shares.size(), std::size_t{7});
        QVERIFY2(next.text.starts_with("ür abc"), next.text.c_str());
        QVERIFY(text.ask({.text = "abcxyz"}).front().text.find("“x”") != std::string::npos);

        spec.data = SequencesData{.length = 3, .symbols = 5, .train = 64, .test = 8};
        Asked sequence;
        sequence.beginPaused(spec);
        sequence.control().resume();
        QCOMPARE(sequence.join().report.error, std::string());
        QCOMPARE(sequence.ask({.text = "3 1 4"}).front().text.size(), std::size_t{5});
        QCOMPARE(sequence.ask({.text = "314"}).front().text, sequence.ask({.text = "3, 1, 4"}).front().text);
        for (const char* wrong : {"3 1", "3 1 9", "3 1 x", "3 1 4 1"})
            QVERIFY2(sequence.ask({.text = wrong}).front().text.find("expected 3 numbers from 0 to 4") !=
                         std::string::npos,
                     wrong);
    }
};

RONDO_TEST(TestLiveInference)

}  // namespace tst_live_inference

#include "tst_live_inference.moc"
