// Gradient inversion: what an honest-but-curious server reconstructs from one client's update.
#include <QTest>
#include <condition_variable>
#include <mutex>

#include "engine/training/gradient_inversion/inversion_service.h"
#include "engine/training/gradient_inversion/invert_update.h"
#include "engine/training/tensors/machine.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_gradient_inversion {

using namespace rondo;
using namespace rondo::test;

namespace {

constexpr double kRecognisable = 0.03;  ///< two digits of the data are 0.1 apart

/// Ten clients that send the gradient of one image.
RunSpec oneImage(const ModelSpec& model) {
    RunSpec spec = smallSpec(RunOn::Threads, 1, 1);
    spec.model = model;
    spec.optimizer = SgdOptimizer{0.1, 0, 0};
    spec.algorithm = LargeBatchAlgorithm{{.clients = 10, .fraction = 1}};
    return spec;
}

PictureGuessed guessOf(const RunSpec& spec, std::int64_t client = 0) {
    PictureGuessed last;
    invertUpdate(client, initialSnapshot(spec, {}), {},
                 [&](PictureGuessed guess) { last = std::move(guess); });
    return last;
}

QString refusalOf(const RunSpec& spec, std::int64_t client = 0) {
    try {
        guessOf(spec, client);
    } catch (const BadInput& problem) {
        return QString::fromStdString(problem.what());
    }
    return {};
}

/// Keeps the guesses. Thread: any.
class Guesses final : public EventSink {
  public:
    using EventSink::publish;
    void publish(std::span<Event> batch) override {
        const std::lock_guard lock(mutex_);
        for (Event& event : batch)
            if (auto* guess = std::get_if<PictureGuessed>(&event)) all_.push_back(std::move(*guess));
        changed_.notify_all();
    }
    /// The last one to that question.
    PictureGuessed last(std::int64_t question) {
        std::unique_lock lock(mutex_);
        const auto over = [&] {
            return !all_.empty() && all_.back().question == question &&
                   all_.back().attempts == all_.back().mostAttempts;
        };
        return changed_.wait_for(lock, std::chrono::seconds(60), over) ? all_.back() : PictureGuessed{};
    }

  private:
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<PictureGuessed> all_;
};

}  // namespace

class TestGradientInversion : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void initTestCase() { useOneTorchThread(); }

    void linearFirstLayer_revealsTheImageExactly_data() {
        QTest::addColumn<int>("kind");
        QTest::newRow("mlp") << 0;
        QTest::newRow("logistic") << 1;
        QTest::newRow("least squares") << 2;
    }
    void linearFirstLayer_revealsTheImageExactly() {
        QFETCH(int, kind);
        const ModelSpec models[]{MlpModel{{31}}, LogisticModel{}, LeastSquaresModel{}};
        for (const std::int64_t client : {0, 7}) {
            RunSpec spec = oneImage(models[kind]);
            spec.images.normalise = client == 7 && kind != 2;
            const PictureGuessed guess = guessOf(spec, client);
            // No pixel is further off than the root of all squares together.
            QVERIFY2(std::sqrt(guess.distance * 784) < 1e-3, qPrintable(QString::number(guess.distance)));
            QCOMPARE(guess.guessed, guess.original);
            QCOMPARE(guess.guessedLabel, guess.label);
            QCOMPARE(guess.client, static_cast<std::int32_t>(client));
            QCOMPARE(guess.attempts, 1);
        }
    }

    void workerOfAParameterServer_isNoSafer() {
        RunSpec spec = oneImage(MlpModel{{31}});
        spec.workers = 3;
        spec.algorithm = ParameterServerAlgorithm{};
        QVERIFY(guessOf(spec, 2).distance < 1e-9);
    }

    void lenet_isRecognisable() {
        SKIP_UNLESS_EXHAUSTIVE();
        const PictureGuessed guess = guessOf(oneImage(LenetModel{}));
        qInfo("distance %.4f", guess.distance);
        QVERIFY(guess.distance < kRecognisable);
        QCOMPARE(guess.guessedLabel, guess.label);
        QCOMPARE(guess.attempts, guess.mostAttempts);
    }

    void mitigations_degradeTheReconstruction_data() {
        QTest::addColumn<QString>("change");
        for (const char* change : {"batch", "steps", "compression", "noise", "masks and noise"})
            QTest::newRow(change) << QString(change);
    }
    void mitigations_degradeTheReconstruction() {
        QFETCH(QString, change);
        RunSpec spec = oneImage(MlpModel{{31}});
        if (change == "batch") spec.batch = 16;
        if (change == "steps")  // each of the client's 30 images in a step of its own
            spec.algorithm = FederatedAlgorithm{{.clients = 10, .fraction = 1}};
        if (change == "compression") spec.compression = TopKCompression{.density = 0.01};
        if (change == "noise") spec.privacy = DifferentialPrivacySpec{.at = NoiseAddedBy::Clients};
        if (change == "masks and noise")
            spec.privacy = DifferentialPrivacySpec{.at = NoiseAddedBy::Clients, .secureAggregation = true};
        const double distance = guessOf(spec).distance;
        qInfo("%s: distance %.4f", qPrintable(change), distance);
        QVERIFY(distance > 0.005);  // without any it is below 1e-9
    }

    // After one step of plain SGD, the change of the weights shows what the server has received.
    void observedUpdates_areWhatTheServerTrainsWith_data() {
        QTest::addColumn<QStringList>("changes");
        const QString server = "algorithm.kind=parameter_server";
        for (const char* attack : {"flip_sign", "scale", "noise", "flip_labels", "backdoor", "little"}) {
            const QString change = QStringLiteral(R"(attack={"kind":"%1","share":0.5})").arg(attack);
            QTest::addRow("workers, %s", attack) << QStringList{server, change};
            QTest::addRow("clients, %s", attack) << QStringList{change};
        }
        QTest::newRow("compressed shards")
            << QStringList{server, "algorithm.servers=3", "compression.kind=top_k"};
        QTest::newRow("noise at clients") << QStringList{R"(privacy={"kind":"noise","at":"clients"})"};
        QTest::newRow("masks") << QStringList{"privacy.kind=masks", "attack.kind=flip_sign"};
        QTest::newRow("masks and noise")
            << QStringList{R"(privacy={"kind":"noise","at":"clients","secure_aggregation":true})"};
    }
    void observedUpdates_areWhatTheServerTrainsWith() {
        QFETCH(QStringList, changes);
        constexpr int kSenders = 4;
        RunSpec start = oneImage(LogisticModel{});
        start.workers = kSenders;
        start.algorithm = LargeBatchAlgorithm{{.clients = kSenders, .fraction = 1}};
        start.stop = {.steps = 1};
        auto settings = toJson(start);
        for (const QString& change : changes) settings = *withAssignment(settings, change.toStdString());
        const auto spec = runSpecFrom(settings);
        QVERIFY2(spec.ok(), spec ? "" : spec.error().c_str());
        const RunSnapshot snapshot = initialSnapshot(*spec, {});
        std::vector<float> expected = snapshot.weights;
        for (int sender = 0; sender < kSenders; ++sender) {
            const ObservedUpdate seen = observeNextUpdate(sender, snapshot);
            if (usesSecureAggregation(spec->privacy)) QCOMPARE(std::ssize(seen.images), kSenders);
            for (std::size_t i = 0; i < expected.size(); ++i)
                expected[i] -= 0.1f / kSenders * seen.gradient[i];
        }
        const TrainingResult run = train(*spec);
        QVERIFY(*run.report.updateL2 > 0.01);
        QVERIFY2(apart(run.weights, expected) < 1e-5,
                 qPrintable(QString::number(apart(run.weights, expected))));
    }

    // Each image activates only some neurons, so a small sum keeps the images apart.
    void secureAggregationOfThreeImages_stillRevealsOne() {
        RunSpec spec = oneImage(MlpModel{{200}});
        spec.algorithm = LargeBatchAlgorithm{{.clients = 3, .fraction = 1}};
        spec.privacy = SecureAggregationSpec{};
        const PictureGuessed guess = guessOf(spec);
        QVERIFY2(guess.distance < kRecognisable, qPrintable(QString::number(guess.distance)));
        QVERIFY(guess.text.find("3 images") != std::string::npos);
    }

    void unsupportedRuns_sayWhy() {
        const RunSpec good = oneImage(MlpModel{{31}});
        RunSpec spec = good;
        spec.algorithm = AllReduceAlgorithm{};
        QVERIFY2(refusalOf(spec).contains("a server that receives individual updates"),
                 qPrintable(refusalOf(spec)));
        spec = good;
        spec.weights.modelled = true;
        QVERIFY(refusalOf(spec).contains("shape-only"));
        spec = good;
        spec.data = SequencesData{};
        QVERIFY(refusalOf(spec).contains("needs images, not text"));
        spec.data = SpiralsData{};
        QVERIFY(refusalOf(spec).contains("needs images, not points"));
        QCOMPARE(refusalOf(good, 10), QString("client: 10, expected 0 to 9"));
        QCOMPARE(refusalOf(good, -1), QString("client: -1, expected 0 to 9"));
    }

    void service_worksBeforeAndAfterARun() {
        RunSpec spec = oneImage(MlpModel{{31}});
        spec.stop = {.rounds = 3};
        Guesses told;
        LiveModel live;
        InversionService server(live, told);
        server.reconstruct({1, 0});
        QVERIFY(told.last(1).text.find("Start a run") != std::string::npos);
        server.reconstruct({2, 0, toText(spec)});
        const PictureGuessed before = told.last(2);
        QVERIFY(before.distance < 1e-9);
        RunControl control(1, false);
        NullSink unread;
        runTraining(spec, control, unread, {.source = dataOnce, .live = &live});
        server.reconstruct({3, 0});
        const PictureGuessed after = told.last(3);
        QVERIFY(after.distance < 1e-9);
        QVERIFY(after.original != before.original);  // that of another round
    }

    void newRequest_cancelsThePreviousOne() {
        Guesses told;
        LiveModel live;
        InversionService server(live, told);
        const std::string slow = toText(oneImage(CnnModel{}));  // it would take minutes
        for (std::int64_t question = 1; question <= 3; ++question) server.reconstruct({question, 0, slow});
        server.reconstruct({4, 0, toText(oneImage(MlpModel{{31}}))});
        QVERIFY(told.last(4).distance < 1e-9);
        server.reconstruct({5, 0, slow});
    }
};

RONDO_TEST(TestGradientInversion)

}  // namespace tst_gradient_inversion

#include "tst_gradient_inversion.moc"
