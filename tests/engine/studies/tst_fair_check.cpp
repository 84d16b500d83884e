// The search for a rate and the race over the seeds, with invented results in place of training.
#include <QTest>
#include <cmath>
#include <random>
#include <set>

#include "engine/model/learning_rates.h"
#include "engine/settings/run_spec_json.h"
#include "engine/studies/fair_check.h"
#include "engine/studies/paired_race.h"
#include "tests/support/test_main.h"

namespace tst_fair_check {

using namespace rondo;

namespace {

/// The accuracy of a run; NaN if it diverges.
using Score = std::function<double(const RunOrder&)>;

RunSpec withSettings(const QStringList& assignments) {
    boost::json::value json = toStandardJson(RunSpec());
    for (const QString& one : QStringList{"run_on=simulated", "stop.steps=120"} + assignments)
        json = withAssignment(json, one.toStdString()).value();
    return runSpecFrom(json).value();
}

struct Checked {
    std::vector<NamedOutcome> runs;
    std::vector<RunOrder> orders;

    double rateOf(std::size_t run) const { return configuredRate(runs.at(run).outcome.spec); }
    QString winner() const {
        return QString::fromStdString(fairWinnerSentence(std::array{Metric::TestAccuracy}, runs));
    }
};

Checked check(const std::vector<RunSpec>& specs, const Score& scoreOf, FairRules rules = {},
              const Score& lossOf = {}) {
    rules.measure = {Metric::TestAccuracy};
    Checked checked;
    KnownRuns known;
    FairCheck state = checkFairly(specs, rules, known);
    for (; !state.missing.empty(); state = checkFairly(specs, rules, known))
        for (const RunOrder& order : state.missing) {
            const double score = scoreOf(order);
            RunOutcome outcome{order.spec, {}};
            outcome.metrics[Metric::TestAccuracy] = score;
            outcome.metrics[Metric::TestLoss] = lossOf ? lossOf(order) : 1 - score;
            if (std::isnan(score)) outcome.ending = {.state = RunState::Failed, .diverged = true};
            known.add(order.purpose, outcome);
            checked.orders.push_back(order);
        }
    for (const RunOutcome& outcome : state.outcomes)
        checked.runs.push_back({std::string(1, static_cast<char>('A' + checked.runs.size())), outcome});
    return checked;
}

/// 90% at the best rate, 50% far from it, and divergence far above it.
double hillAt(double best, double rate) {
    if (rate > 30 * best) return std::nan("");
    return std::max(0.5, 0.9 - 0.3 * std::pow(std::log10(rate / best), 2));
}

std::vector<RunSpec> alternativesWithBatches(int count) {
    std::vector<RunSpec> specs;
    specs.reserve(static_cast<std::size_t>(count));
    for (int i = 0; i < count; ++i) specs.push_back(withSettings({QString("batch=%1").arg(8 + i)}));
    return specs;
}

}  // namespace

class TestFairCheck final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void eachAlternative_isTuned_unlessTheRateIsTheSubject_data() {
        QTest::addColumn<QString>("other");
        QTest::addColumn<QString>("winner");
        QTest::addColumn<int>("seeds");
        QTest::newRow("a larger step") << "optimizer.momentum=0.875"
                                       << "no clear winner" << 4;
        QTest::newRow("a real loss") << "compression.kind=sign"
                                     << "learns best with A" << 4;
        QTest::newRow("the rate") << "optimizer.warmup_steps=9"
                                  << "" << 3;
    }
    void eachAlternative_isTuned_unlessTheRateIsTheSubject() {
        QFETCH(QString, other);
        QFETCH(QString, winner);
        QFETCH(int, seeds);
        const Checked checked =
            check({withSettings({"optimizer.learning_rate=0.03"}),
                   withSettings({"optimizer.learning_rate=0.03", other})},
                  [](const RunOrder& order) {
                      const RunSpec& run = order.spec;
                      const double step =
                          configuredRate(run) / (1 - std::get<SgdOptimizer>(run.optimizer).momentum);
                      return hillAt(0.45, step) - (run.compression.index() == 0 ? 0 : 0.05) -
                             0.02 * static_cast<double>(run.seed % 7);
                  });
        QCOMPARE(seedsOfAll(checked.runs), static_cast<std::size_t>(seeds));
        QCOMPARE(checked.rateOf(0), winner.isEmpty() ? 0.03 : 0.48);
        QVERIFY2(checked.winner().contains(winner) && checked.winner().isEmpty() == winner.isEmpty(),
                 qPrintable(checked.winner()));
    }

    void theSearch_findsTheHill_fromAFlatOrDivergedStart() {
        for (const double start : {1e-7, 1e-4, 0.003, 0.5, 12.0, 400.0})
            for (const double best : {0.002, 0.4}) {
                const Checked checked =
                    check({withSettings({QString("optimizer.learning_rate=%1").arg(start)})},
                          [best](const RunOrder& order) { return hillAt(best, configuredRate(order.spec)); });
                QVERIFY2(std::abs(std::log2(checked.rateOf(0) / best)) < 1,
                         qPrintable(QString("%1 from %2").arg(checked.rateOf(0)).arg(start)));
            }
    }

    void aDipInTheScore_doesNotEndTheSearch_whileTheLossFalls() {
        const auto scoreOf = [](const RunOrder& order) {
            const double rate = configuredRate(order.spec);
            if (rate > 0.002 && rate < 0.05) return 0.42;
            return hillAt(1, rate);
        };
        const auto lossOf = [](const RunOrder& order) {
            return 0.7 + std::abs(std::log(configuredRate(order.spec))) / 100;
        };
        QCOMPARE(check({withSettings({"optimizer.learning_rate=0.001"})}, scoreOf, {}, lossOf).rateOf(0),
                 1.0);
    }

    void aRateWhoseDoubleFails_needsAClearLead() {
        for (const auto& [atEdge, rate] : {std::pair(0.81, 0.2), std::pair(0.85, 0.4)}) {
            const auto scoreOf = [atEdge](const RunOrder& order) {
                const double tried = configuredRate(order.spec);
                if (tried > 0.3) return tried > 0.5 ? 0.1 : atEdge;
                return 0.6 + tried;
            };
            QCOMPARE(check({withSettings({"optimizer.learning_rate=0.1"})}, scoreOf).rateOf(0), rate);
        }
    }

    void tuning_seesNeitherTheTestSetNorTheSeedsOfTheRace() {
        for (const FairRules& rules :
             {FairRules{}, FairRules{.seeds = 100}, FairRules{.givenSeeds = {1001, 1002, 5}}}) {
            const Checked checked = check(
                alternativesWithBatches(2),
                [](const RunOrder& order) {
                    return hillAt(order.purpose == RunPurpose::Tuning ? 0.4 : 0.1,
                                  configuredRate(order.spec));
                },
                rules);
            QCOMPARE(checked.rateOf(1), 0.4);
            std::set<std::int64_t> tuning, racing;
            for (const RunOrder& order : checked.orders)
                (order.purpose == RunPurpose::Tuning ? tuning : racing).insert(order.spec.seed);
            QVERIFY(tuning.size() == 1 && !racing.contains(*tuning.begin()));
            QCOMPARE(racing.size(),
                     rules.givenSeeds.empty() ? static_cast<std::size_t>(rules.seeds.value_or(4)) : 3);
        }
    }

    void drawnTies_rarelyGetAWinner_data() {
        QTest::addColumn<QString>("scatter");
        QTest::addColumn<int>("alternatives");
        QTest::newRow("normal") << "normal" << 2;
        QTest::newRow("normal, four alternatives") << "normal" << 4;
        QTest::newRow("half of the seeds get stuck") << "stuck" << 2;
        QTest::newRow("twenty test samples") << "coarse" << 2;
    }
    void drawnTies_rarelyGetAWinner() {
        QFETCH(QString, scatter);
        QFETCH(int, alternatives);
        const std::vector<RunSpec> specs = alternativesWithBatches(alternatives);
        std::mt19937 random(static_cast<unsigned>(alternatives + scatter.size()));
        const auto scoreOf = [&](const RunOrder& order) {
            if (order.purpose == RunPurpose::Tuning) return 1.0;
            if (scatter == "coarse") return std::binomial_distribution(20, 0.8)(random) / 20.0;
            if (scatter == "stuck")
                return (random() % 2 == 0 ? 0.55 : 0.95) + std::normal_distribution(0.0, 0.005)(random);
            return std::normal_distribution(0.6, 0.08)(random);
        };
        int winners = 0;
        for (int tie = 0; tie < 200; ++tie)
            winners += check(specs, scoreOf).winner().contains("learns best") ? 1 : 0;
        qInfo("%d of 200 ties have a winner", winners);
        QVERIFY(winners <= 16);
    }

    void aSmallLead_getsMoreSeeds_andWinsByItsPairs() {
        std::mt19937 random(QTest::currentTestFunction()[0]);
        std::set<std::size_t> seeds;
        int winners = 0;
        for (int race = 0; race < 40; ++race) {
            const Checked checked = check(alternativesWithBatches(2), [&](const RunOrder& order) {
                if (order.purpose == RunPurpose::Tuning) return 1.0;
                const double ofSeed = 0.1 * static_cast<double>(order.spec.seed % 3);
                return ofSeed + std::normal_distribution(order.spec.batch == 9 ? 0.65 : 0.6, 0.02)(random);
            });
            QVERIFY(!checked.winner().contains("with A"));
            QVERIFY(overlapSentence(std::array{Metric::TestAccuracy}, checked.runs).empty());
            winners += checked.winner().contains("best with B") ? 1 : 0;
            seeds.insert(seedsOfAll(checked.runs));
        }
        QVERIFY(winners >= 36);
        QCOMPARE(seeds, (std::set<std::size_t>{4, 7, 10}));
    }

    // For these pairs, scipy.stats.ttest_rel(alternative="greater") gives p = 0.01087.
    void theRace_isAPairedTTest_dividedAmongThePairs() {
        const PairedRace race(Metric::TestAccuracy,
                              {{0.70, 0.66, 0.81, 0.59, 0.74}, {0.78, 0.69, 0.83, 0.70, 0.80}});
        QCOMPARE(race.leaders(2 * 0.0109), std::vector<std::size_t>{1});
        QCOMPARE(race.leaders(2 * 0.0108), (std::vector<std::size_t>{1, 0}));
    }

    void aMissedTarget_losesItsSeed() {
        const std::optional<double> never;
        const PairedRace race(Metric::SecondsToTarget, {{never, never, never, never}, {2.0, 2.2, 1.9, 2.1}});
        QCOMPARE(race.leaders(0.005), std::vector<std::size_t>{1});
    }
};

RONDO_TEST(TestFairCheck)

}  // namespace tst_fair_check

#include "tst_fair_check.moc"
