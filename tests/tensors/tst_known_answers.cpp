// Federated runs on least squares: each variant against its paper written out, and against the one optimum.
#include <QTest>
#include <functional>
#include <numeric>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/random.h"
#include "engine/data/batches/client_split.h"
#include "engine/estimate/step_cost.h"
#include "engine/training/tensors/replica.h"
#include "tests/support/exhaustive.h"
#include "tests/support/runs/reference_solutions.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_known_answers {

using namespace rondo;
using namespace rondo::test;

namespace {

using Change = std::function<void(RunSpec&, FederatedAlgorithm&)>;
struct Variant {
    const char* name;
    Change change;
};

/// Points in the plane, ten clients.
RunSpec squares(const Change& change, ClientsSpec clients = kTen) {
    FederatedAlgorithm algorithm{.clients = clients, .localEpochs = 3};
    RunSpec spec = clientsSpec(algorithm);
    spec.data = MoonsData{.train = 200, .test = 20};
    spec.model = LeastSquaresModel{};
    spec.evaluateEvery = 0;
    change(spec, algorithm);
    if (std::holds_alternative<FederatedAlgorithm>(spec.algorithm)) spec.algorithm = algorithm;
    return spec;
}

double lengthOf(const Line& line) {
    double squares = 0;
    for (const double value : line) squares += value * value;
    return std::sqrt(squares);
}

/// The papers' algorithms with one client after the other, in 64 bits.
class PlainFederated {
  public:
    explicit PlainFederated(const RunSpec& spec)
        : spec_(spec),
          averaging_(std::get_if<FederatedAlgorithm>(&spec_.algorithm)),
          sgd_(std::get<SgdOptimizer>(spec.optimizer)),
          data_(loadData(spec, {})),
          split_(splitAmongClients(spec, data_->train)),
          controls_(static_cast<std::size_t>(split_.clients())) {
        Replica replica(planModel(spec, data_->train.shape), static_cast<std::uint64_t>(spec.seed));
        model_.assign(replica.weights().begin(), replica.weights().end());
        for (Line* line : {&control_, &mean_, &velocity_}) line->resize(model_.size());
        for (Line& control : controls_) control.resize(model_.size());
    }

    std::vector<float> afterAllRounds() {
        std::vector<std::int64_t> all(static_cast<std::size_t>(split_.clients()));
        std::iota(all.begin(), all.end(), 0);
        const ClientsSpec& clients = *clientsOf(spec_);
        for (std::int64_t round = 0; round < *spec_.stop.rounds; ++round)
            carryOut(
                chooseClients(all, chosenPerRound(clients), static_cast<std::uint64_t>(spec_.seed), round),
                round);
        return {model_.begin(), model_.end()};
    }
    double longest = 0;  ///< of all answers

  private:
    /// Σ aₖ of Wang et al. 2020.
    double normaliser(double steps) const {
        const double pull = sgd_.learningRate * averaging_->proximalMu, m = sgd_.momentum;
        if (pull > 0) return (1 - std::pow(1 - pull, steps)) / pull;
        return m > 0 ? (steps - m * (1 - std::pow(m, steps)) / (1 - m)) / (1 - m) : steps;
    }

    void carryOut(const std::vector<std::int64_t>& chosen, std::int64_t round) {
        Line sum(model_.size()), controlSum(model_.size());
        double samples = 0, normalisers = 0;
        for (const std::int64_t client : chosen) {
            const auto own = split_.samplesOf(client);
            std::vector<std::int64_t> order(own.begin(), own.end());
            const auto n = static_cast<double>(own.size());
            const std::uint64_t seed = seedFor(seedFor(static_cast<std::uint64_t>(spec_.seed),
                                                       "client trains", static_cast<std::uint64_t>(client)),
                                               "round", static_cast<std::uint64_t>(round));
            const auto [change, steps] = averaging_ ? train(client, order, seed) : gradient(order, seed);
            longest = std::max(longest, lengthOf(change));
            const bool nova = averaging_ && averaging_->correction == ClientCorrection::Nova;
            const double divisor = nova ? normaliser(steps) : 1;
            Line& control = controls_[static_cast<std::size_t>(client)];
            for (std::size_t i = 0; i < sum.size(); ++i) {
                sum[i] += n * change[i] / divisor;
                if (!averaging_ || averaging_->correction != ClientCorrection::Scaffold) continue;
                const double next =
                    control[i] - control_[i] - change[i] / (normaliser(steps) * sgd_.learningRate);
                controlSum[i] += n * (next - control[i]);
                control[i] = next;
            }
            samples += n;
            normalisers += n * divisor;
        }
        for (std::size_t i = 0; i < sum.size(); ++i) {
            sum[i] *= normalisers / samples / samples;
            control_[i] += controlSum[i] / static_cast<double>(data_->train.size());
        }
        update(sum);
    }

    std::pair<Line, double> train(std::int64_t client, std::vector<std::int64_t>& order, std::uint64_t seed) {
        Line line = model_, velocity(model_.size());
        const auto batch = static_cast<std::size_t>(spec_.batch);
        double steps = 0;
        for (std::int64_t epoch = 0; epoch < averaging_->localEpochs; ++epoch) {
            Random random(seedFor(seed, "epoch", static_cast<std::uint64_t>(epoch)));
            random.shuffle(std::span(order));
            for (std::size_t begin = 0; begin < order.size(); begin += batch, ++steps) {
                const Line gradient = leastSquaresGradient(
                    data_->train, std::span(order).subspan(begin, std::min(batch, order.size() - begin)),
                    line);
                for (std::size_t i = 0; i < line.size(); ++i) {
                    velocity[i] = sgd_.momentum * velocity[i] + gradient[i] +
                                  averaging_->proximalMu * (line[i] - model_[i]) + control_[i] -
                                  controls_[static_cast<std::size_t>(client)][i];
                    line[i] -= sgd_.learningRate * velocity[i];
                }
            }
        }
        for (std::size_t i = 0; i < line.size(); ++i) line[i] -= model_[i];
        return {line, steps};
    }

    std::pair<Line, double> gradient(std::vector<std::int64_t>& order, std::uint64_t seed) const {
        if (const auto batch = static_cast<std::size_t>(spec_.batch); batch < order.size()) {
            Random random(seed);
            random.shuffle(std::span(order));
            order.resize(batch);
        }
        return {leastSquaresGradient(data_->train, order, model_), 1};
    }

    void update(const Line& by) {
        if (!averaging_) {
            for (std::size_t i = 0; i < by.size(); ++i) {
                velocity_[i] = sgd_.momentum * velocity_[i] + by[i];
                model_[i] -= sgd_.learningRate * velocity_[i];
            }
            return;
        }
        if (const auto* momentum = std::get_if<MomentumRule>(&averaging_->server)) {
            for (std::size_t i = 0; i < by.size(); ++i) {
                velocity_[i] = momentum->momentum * velocity_[i] + by[i];
                model_[i] += momentum->learningRate * velocity_[i];
            }
            return;
        }
        if (const auto* adam = std::get_if<AdamRule>(&averaging_->server)) {
            if (squares_.empty()) squares_.resize(by.size(), adam->tau * adam->tau);
            for (std::size_t i = 0; i < by.size(); ++i) {
                mean_[i] = adam->beta1 * mean_[i] + (1 - adam->beta1) * by[i];
                squares_[i] = adam->beta2 * squares_[i] + (1 - adam->beta2) * by[i] * by[i];
                model_[i] += adam->learningRate * mean_[i] / (std::sqrt(squares_[i]) + adam->tau);
            }
            return;
        }
        for (std::size_t i = 0; i < by.size(); ++i) model_[i] += by[i];
    }

    const RunSpec spec_;
    const FederatedAlgorithm* const averaging_;
    const SgdOptimizer sgd_;
    const std::shared_ptr<const Dataset> data_;
    const ClientSplit split_;
    Line model_, control_, mean_, velocity_, squares_;
    std::vector<Line> controls_;
};

Change corrected(ClientCorrection correction, double mu = 0, double momentum = 0) {
    return [=](RunSpec& spec, FederatedAlgorithm& s) {
        s.correction = correction;
        s.proximalMu = mu;
        std::get<SgdOptimizer>(spec.optimizer).momentum = momentum;
    };
}
constexpr auto kNoCorrection = ClientCorrection::None, kScaffold = ClientCorrection::Scaffold,
               kNova = ClientCorrection::Nova;

/// Clients of different size and with different labels take many small steps.
const std::vector<Variant> kVariants{
    {"FedAvg", corrected(kNoCorrection)},
    {"FedProx", corrected(kNoCorrection, 0.5)},
    {"FedAvg with momentum", corrected(kNoCorrection, 0, 0.9)},
    {"SCAFFOLD", corrected(kScaffold)},
    {"SCAFFOLD with a proximal term", corrected(kScaffold, 0.5)},
    {"FedNova", corrected(kNova)},
    {"FedNova with a proximal term", corrected(kNova, 0.5)},
    {"FedNova pulled back at once", corrected(kNova, 10)},
    {"FedNova pulled beyond", corrected(kNova, 15)},
    {"FedNova with momentum", corrected(kNova, 0, 0.9)},
    {"server momentum", [](RunSpec&, FederatedAlgorithm& s) { s.server = MomentumRule{}; }},
    {"FedAdam", [](RunSpec&, FederatedAlgorithm& s) { s.server = AdamRule{}; }},
    {"large batch",
     [](RunSpec& spec, FederatedAlgorithm& s) {
         spec.algorithm = LargeBatchAlgorithm{s.clients};
         spec.optimizer = SgdOptimizer{0.1, 0.9, 0};
     }},
};

/// How samples are divided among the clients.
const std::vector<std::pair<const char*, std::function<void(RunSpec&)>>> kSplits{
    {"equal", [](RunSpec&) {}},
    {"skewed", [](RunSpec& spec) { spec.quantitySkew = 1; }},
    {"dirichlet", [](RunSpec& spec) { spec.split = DirichletSplit{0.3}; }},
    {"both",
     [](RunSpec& spec) {
         spec.split = DirichletSplit{0.3};
         spec.quantitySkew = 1;
     }},
};

/// SCAFFOLD's answers may be refused, late or buffered, on devices of which half are slow.
Change scaffoldOnSlowDevices(std::function<void(DeviceSpec& slow, FederatedAlgorithm&)> what) {
    return [what = std::move(what)](RunSpec& spec, FederatedAlgorithm& s) {
        spec.runOn = RunOn::Virtual;
        s.correction = kScaffold;
        DeviceSpec fast, slow;
        slow.gflops = 1e-6;  // some seconds for so small a model
        what(slow, s);
        spec.cluster.devices = {fast, slow};
    };
}
/// With clients that have different numbers and kinds of samples.
const std::vector<Variant> kReachTheOptimum{
    {"scaffold with a proximal term", corrected(kScaffold, 1)},
    {"scaffold with momentum", corrected(kScaffold, 0, 0.5)},
    {"scaffold with refused answers",
     scaffoldOnSlowDevices([](DeviceSpec& slow, auto&) { slow.broken = 0.4; })},
    {"scaffold with late answers", scaffoldOnSlowDevices([](DeviceSpec&, FederatedAlgorithm& s) {
         s.clients.deadline = 1;
         s.clients.late = LateUpdates::Accept;
     })},
    {"scaffold with buffered answers", scaffoldOnSlowDevices([](DeviceSpec& slow, FederatedAlgorithm& s) {
         slow.gflops = 1e-4;
         s.buffer = 2;
     })},
    {"large batch of all",
     [](RunSpec& spec, FederatedAlgorithm&) {
         spec.algorithm = LargeBatchAlgorithm{kAllTen};
         spec.optimizer = SgdOptimizer{0, 0.7, 0};
     }},
};

std::vector<float> optimumOf(const RunSpec& spec) {
    const auto data = loadData(spec, {});
    return leastSquaresOptimum(std::array{&data->train});
}

}  // namespace

class TestKnownAnswers : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void eachVariant_equalsThePlainLoopOfItsPaper_data() {
        QTest::addColumn<int>("which");
        for (std::size_t i = 0; i < kVariants.size(); ++i)
            QTest::newRow(kVariants[i].name) << static_cast<int>(i);
    }
    void eachVariant_equalsThePlainLoopOfItsPaper() {
        QFETCH(int, which);
        RunSpec spec = squares(kVariants[static_cast<std::size_t>(which)].change);
        kSplits.back().second(spec);
        spec.batch = 7;
        const TrainingResult run = train(spec);
        QVERIFY(*run.report.updateL2 > 0.02);
        const double far = apart(run.weights, PlainFederated(spec).afterAllRounds());
        QVERIFY2(far < 1e-5, qPrintable(QString::number(far)));
    }

    void variantsThatShouldReachTheOptimum_do_data() {
        QTest::addColumn<int>("which");
        QTest::addColumn<int>("split");
        const int last = static_cast<int>(kSplits.size()) - 1;
        for (int split = 0; split <= last; ++split)
            QTest::addRow("scaffold, %s", kSplits[static_cast<std::size_t>(split)].first) << -1 << split;
        for (std::size_t i = 0; i < kReachTheOptimum.size(); ++i)
            QTest::newRow(kReachTheOptimum[i].name) << static_cast<int>(i) << last;
    }
    void variantsThatShouldReachTheOptimum_do() {
        SKIP_UNLESS_SAMPLED(10);
        QFETCH(int, which);
        QFETCH(int, split);
        RunSpec spec = squares(
            which < 0 ? corrected(kScaffold) : kReachTheOptimum[static_cast<std::size_t>(which)].change,
            {.clients = 10, .fraction = 0.4});
        kSplits[static_cast<std::size_t>(split)].second(spec);
        spec.batch = 1000;
        std::get<SgdOptimizer>(spec.optimizer).learningRate = 0.4;
        spec.stop.rounds = 250;
        const TrainingResult run = train(spec);
        QCOMPARE(run.report.status, RunState::Finished);
        const double far = apart(run.weights, optimumOf(spec));
        QVERIFY2(far < 1e-3, qPrintable(QString::number(far)));
    }

    // A client with more samples makes more steps and draws the mean to its own optimum. FedNova corrects
    // this; its distance to the common optimum shrinks with the length of the steps.
    void nova_approachesTheOptimumWithShorterSteps_andAveragingDoesNot() {
        SKIP_UNLESS_EXHAUSTIVE();
        const auto far = [](ClientCorrection correction, double length) {
            RunSpec spec = squares(corrected(correction), {.clients = 5, .fraction = 1});
            kSplits.back().second(spec);
            spec.data = MoonsData{.train = 60, .test = 20};
            spec.batch = 1;
            spec.optimizer = SgdOptimizer{length, 0, 0};
            auto& averaging = std::get<FederatedAlgorithm>(spec.algorithm);
            averaging.localEpochs = 1;
            averaging.server = AverageRule{0.04 / length};
            spec.stop.rounds = 200;
            return apart(train(spec).weights, optimumOf(spec));
        };
        const double nova = far(kNova, 2e-4), shorter = far(kNova, 1e-4),
                     averaging = far(kNoCorrection, 1e-4);
        QVERIFY2(shorter < 0.6 * nova && shorter < 0.1 * averaging,
                 qPrintable(QString("%1 %2 %3").arg(nova).arg(shorter).arg(averaging)));
    }

    // Two devices alike, each answer makes a round: from the second on each is one update old.
    void bufferedAnswers_weighLessWhenStale() {
        RunSpec spec = squares(
            [](RunSpec& changed, FederatedAlgorithm& s) {
                changed.runOn = RunOn::Virtual;
                s.localEpochs = 1;
                s.buffer = 1;
            },
            {.clients = 2, .fraction = 1});
        spec.batch = 1000;
        const auto data = loadData(spec, {});
        const ClientSplit split = splitAmongClients(spec, data->train);
        Replica replica(planModel(spec, data->train.shape), static_cast<std::uint64_t>(spec.seed));
        Line now(replica.weights().begin(), replica.weights().end()), before = now;
        for (std::int64_t round = 0; round < *spec.stop.rounds; ++round) {
            const Line gradient = leastSquaresGradient(data->train, split.samplesOf(round % 2), before);
            before = now;
            for (std::size_t i = 0; i < now.size(); ++i)
                now[i] -= 0.1 * gradient[i] / std::sqrt(round == 0 ? 1.0 : 2.0);
        }
        const TrainingResult run = train(spec);
        QVERIFY(*run.report.updateL2 > 0.02);
        QVERIFY(apart(run.weights, std::vector<float>(now.begin(), now.end())) < 1e-5);
    }

    // Lin et al. 2018, with all values sent: what is left is momentum, where it is, and clipping.
    void dgc_ofWeightChanges_hasTheMomentumOfTheStepsAlone() {
        RunSpec spec = squares(corrected(kNoCorrection, 0, 0.9));
        spec.batch = 7;
        PlainFederated paper(spec);
        const std::vector<float> expected = paper.afterAllRounds();
        // Answers are averaged: √m of them together are as long as one.
        const double clip = 1.01 * paper.longest / std::sqrt(5);
        spec.compression = DgcCompression{.density = 1, .clip = clip};
        QVERIFY(apart(train(spec).weights, expected) < 1e-5);
        spec.compression = DgcCompression{.density = 1, .clip = clip / 2};
        QVERIFY(apart(train(spec).weights, expected) > 1e-3);
    }
    // Factor masking: a worker that sends every value keeps no velocity.
    void dgcThatSendsEverything_equalsPlainDescent() {
        RunSpec spec = squares([](RunSpec& changed, FederatedAlgorithm& s) {
            changed.algorithm = LargeBatchAlgorithm{s.clients};
        });
        PlainFederated paper(spec);
        const std::vector<float> expected = paper.afterAllRounds();
        spec.optimizer = SgdOptimizer{0.1, 0.9, 0};
        spec.compression = DgcCompression{.density = 1, .clip = 1.01 * paper.longest / std::sqrt(5)};
        QVERIFY(apart(train(spec).weights, expected) < 1e-5);
    }

    void formula_isOfSecondsAndOfBytes() {
        const auto formulaOf = [](const AlgorithmSpec& algorithm, const CompressionSpec& compression) {
            RunSpec spec = clientsSpec(algorithm);
            spec.compression = compression;
            return QString::fromStdString(communicationFormula(spec));
        };
        const FederatedAlgorithm scaffold{.correction = kScaffold};
        QVERIFY(formulaOf(FederatedAlgorithm{}, {}).startsWith("at least 2α + S/β + S/β', with 2·n·S bytes"));
        QVERIFY(formulaOf(scaffold, {}).startsWith("at least 2α + 2S/β + 2S/β', with 4·n·S bytes"));
        QVERIFY(formulaOf(scaffold, Fp16Compression{})
                    .startsWith("at least 2α + 2S/β + (S + c)/β', with n·(3S + c) bytes"));
        QVERIFY(formulaOf(LargeBatchAlgorithm{}, Fp16Compression{})
                    .startsWith("at least 2α + S/β + c/β', with n·(S + c) bytes"));
    }

    void traffic_isAsPredicted_data() {
        QTest::addColumn<int>("compression");
        QTest::addColumn<int>("algorithm");
        const char* const compressions[] = {"none",     "half", "top_k",       "dgc",
                                            "quantize", "sign", "random_mask", "dgc warming up"};
        const char* const algorithms[] = {"federated", "scaffold", "buffered", "large batch"};
        for (int c = 0; c < 8; ++c)
            for (int a = 0; a < 4; ++a)
                // Old answers have the density of the epoch in which they began.
                if (c < 7 || a != 2) QTest::addRow("%s, %s", algorithms[a], compressions[c]) << c << a;
    }
    void traffic_isAsPredicted() {
        QFETCH(int, compression);
        QFETCH(int, algorithm);
        const CompressionSpec compressions[] = {{},
                                                Fp16Compression{},
                                                TopKCompression{.density = 0.1},
                                                DgcCompression{.density = 0.1},
                                                QuantizeCompression{},
                                                SignCompression{},
                                                RandomMaskCompression{},
                                                DgcCompression{.density = 0.1, .warmupEpochs = 2}};
        const AlgorithmSpec algorithms[] = {
            FederatedAlgorithm{.clients = kTen}, FederatedAlgorithm{.clients = kTen, .correction = kScaffold},
            FederatedAlgorithm{.clients = kTen, .buffer = 2}, LargeBatchAlgorithm{kTen}};
        RunSpec spec = clientsSpec(algorithms[algorithm], RunOn::Virtual);
        spec.compression = compressions[compression];
        const bool warmsUp = compression == 7;
        spec.stop.rounds = warmsUp ? 6 : 2;
        const Report report = train(spec).report;
        const auto& predicted = report.predicted.at("traffic");
        std::int64_t payload = 0;
        for (const LinkReport& link : report.links) payload += link.traffic.payloadBytes;
        // The mean of unequal rounds is rounded for each of the three ranks.
        const std::int64_t within = warmsUp ? 3 * 6 : 0;
        QVERIFY(std::abs(payload - predicted.at("payload_bytes").to_number<std::int64_t>()) <= within);
        QCOMPARE(messagesOf(report), predicted.at("messages").to_number<std::int64_t>());
    }
};

RONDO_TEST(TestKnownAnswers)

}  // namespace tst_known_answers

#include "tst_known_answers.moc"
