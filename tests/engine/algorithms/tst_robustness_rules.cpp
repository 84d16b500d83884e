// Rules for attacks and defences, what their messages say is allowed, and what is foreseen before a run.
#include <QTest>
#include <bit>
#include <cmath>

#include "engine/algorithms/doubts.h"
#include "engine/algorithms/robustness_theory.h"
#include "engine/data/sources/data_files.h"
#include "engine/estimate/predict.h"
#include "engine/results/memory_need.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_robustness_rules {

using namespace rondo;

namespace {

/// Ten clients, all of them in each round.
RunSpec tenClients() {
    RunSpec spec;
    spec.algorithm = FederatedAlgorithm{.clients = {.clients = 10, .fraction = 1}};
    spec.stop.rounds = 10;
    return spec;
}

RunSpec against(const DefenceSpec& defence, double liars, double suspected = 0.2) {
    RunSpec spec = tenClients();
    spec.attack = SignFlipAttack{};
    spec.liars.share = liars;
    spec.defence = defence;
    spec.assumedAttackers.share = suspected;
    return spec;
}

}  // namespace

class TestRobustnessRules : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void invalidSettings_sayWhatIsAllowed_data() {
        QTest::addColumn<QString>("change");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* change, const char* says) {
            QTest::newRow(change) << QString(change) << QString(says);
        };
        row(R"(attack={"kind":"flip_sign","share":1.1})", "attack.share: 1.1, expected 0 to 1");
        row(R"(attack={"kind":"flip_sign","factor":0})", "attack.factor: 0, expected more than 0");
        row(R"(attack={"kind":"backdoor","label":10})", "attack.label: 10…0 to 9");
        row(R"(defence={"kind":"trimmed_mean","share":0.5})",
            "defence.share: …0.5 of the 10 updates…less than 0.5");
        row(R"(defence={"kind":"krum","share":0.8})", "defence.share: …less than 0.8");
        row(R"(defence={"kind":"multi_krum","share":1})", "defence.share: …less than 0.8");
        row(R"(defence={"kind":"held_out","share":1})", "defence.share: …less than 1");
        row(R"(defence={"kind":"median"})", "");
        row(R"(privacy={"kind":"masks"})", "");
    }
    void invalidSettings_sayWhatIsAllowed() {
        QFETCH(QString, change);
        QFETCH(QString, says);
        const auto changed = withAssignment(toJson(tenClients()), change.toStdString());
        QVERIFY(changed.ok());
        const auto read = runSpecFrom(*changed);
        QCOMPARE(read.ok(), says.isEmpty());
        if (!read) VERIFY_FACTS(read.error(), "…" + says.toStdString() + "…");
    }

    void settingsThatExcludeEachOther_areRefusedWithTheReason_data() {
        QTest::addColumn<QString>("first");
        QTest::addColumn<QString>("second");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* first, const char* second, const char* says) {
            QTest::addRow("%s %s", first, second) << QString(first) << QString(second) << QString(says);
        };
        row("data.kind=spirals", "attack.kind=backdoor", "attack.kind: …backdoor…images");
        row("defence.kind=krum", "privacy.kind=masks", "defence.kind: krum…only their sum");
        row("defence.kind=median", "algorithm.correction=scaffold",
            "algorithm.correction: …defence…scaffold");
        row("algorithm.clients=2", "defence.kind=krum", "defence.kind: krum…at least 3…2");
        row("algorithm.clients=2000", "defence.kind=krum", "defence.kind: krum…at most 1000…2000");
    }
    void settingsThatExcludeEachOther_areRefusedWithTheReason() {
        QFETCH(QString, first);
        QFETCH(QString, second);
        QFETCH(QString, says);
        for (const QString& alone : {first, second})
            QVERIFY(runSpecFrom(*withAssignment(toJson(tenClients()), alone.toStdString())).ok());
        const auto changed = withAssignment(toJson(tenClients()), first.toStdString());
        const auto read = runSpecFrom(*withAssignment(*changed, second.toStdString()));
        QVERIFY(!read.ok());
        VERIFY_FACTS(read.error(), "…" + says.toStdString() + "…");
    }

    void whereNoUpdatesAreSent_noLieIsPossible() {
        RunSpec spec;
        spec.stop.steps = 10;
        spec.attack = SignFlipAttack{};
        const Problems problems = validate(spec);
        QCOMPARE(problems.size(), std::size_t{1});
        VERIFY_FACTS(problems.front().text(),
                     "attack: …all_reduce…parameter_server, gossip, federated or large_batch");
        spec.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Async};
        VERIFY_FACTS(textOf(validate(spec)), "attack: algorithm.mode async…use sync");
    }

    // All subsets of ten clients, one after the other.
    void chanceOfTooManyLiars_equalsCounting() {
        constexpr int kAll = 10;
        for (int red = 0; red <= kAll; red += 3)
            for (int drawn = 1; drawn <= kAll; drawn += 3)
                for (int most = 0; most < drawn; ++most) {
                    int sets = 0, more = 0;
                    for (unsigned chosen = 0; chosen < 1u << kAll; ++chosen) {
                        if (std::popcount(chosen) != drawn) continue;
                        ++sets;
                        more += std::popcount(chosen & ((1u << red) - 1)) > most ? 1 : 0;
                    }
                    const double counted = static_cast<double>(more) / sets,
                                 formula = hypergeometricTail(most, kAll, red, drawn);
                    QVERIFY2(std::abs(counted - formula) < 1e-9, qPrintable(QString::number(formula)));
                }
    }

    void moreLiarsThanADefenceWithstands_areForeseen() {
        const auto doubts = [](const RunSpec& spec) { return textOf(doubtsAbout(resolveRun(spec))); };
        QCOMPARE(predict(against(KrumDefence{}, 0.3, 0.3)).maxByzantine, std::optional<std::int64_t>(3));
        QCOMPARE(doubts(against(KrumDefence{}, 0.3, 0.3)), std::string());
        const std::string krum = doubts(against(KrumDefence{}, 0.4, 0.4));
        VERIFY_FACTS(krum, "defence: …at most 3 Byzantine updates out of 10…4 on average…every round…");
        QCOMPARE(doubts(against(MedianDefence{}, 0.4)), std::string());
        QVERIFY(!doubts(against(MedianDefence{}, 0.5)).empty());
        // No more than are cut off.
        QVERIFY(!doubts(against(TrimmedMeanDefence{}, 0.3, 0.2)).empty());
        QCOMPARE(doubts(against(TrimmedMeanDefence{}, 0.3, 0.3)), std::string());
        // The mean promises nothing, and is there to be looked at.
        QCOMPARE(doubts(against(NoDefence{}, 0.4)), std::string());
    }

    void attacksThatDoNothing_areForeseen() {
        RunSpec spec = against(NoDefence{}, 0.04);
        VERIFY_FACTS(textOf(doubtsAbout(resolveRun(spec))), "attack: …no effect…4% of 10 clients…");
        spec.attack = AlieAttack{};
        spec.liars.share = 0.2;
        VERIFY_FACTS(textOf(doubtsAbout(resolveRun(spec))),
                     "attack: …ALIE…no effect…2 Byzantine updates out of 10…");
        spec.liars.share = 0.4;
        QVERIFY(doubtsAbout(resolveRun(spec)).empty());
    }

    void someRounds_mayHaveTooManyLiars() {
        RunSpec spec = against(MedianDefence{}, 0.3);
        std::get<FederatedAlgorithm>(spec.algorithm).clients = {.clients = 100, .fraction = 0.1};
        const RobustnessTheory theory = predictRobustness(spec);
        QCOMPARE(theory.updates, std::int64_t{10});
        QCOMPARE(theory.liars, 3.0);
        QVERIFY(theory.failing > 0.1 && theory.failing < 0.2);  // more than 4 of 10
        QVERIFY(textOf(theory.doubts).find("% of the rounds") != std::string::npos);
    }

    void updatesOfARound_mustFitIntoMemory() {
        RunSpec spec = against(MedianDefence{}, 0.2);
        const auto bytes = [&] {
            double sum = 0;
            for (const MemoryNeed& need : memoryFor(spec)) sum += need.bytes;
            return sum;
        };
        const double judged = bytes();
        spec.defence = NoDefence{};
        const auto parameters = static_cast<double>(predict(spec).parameters);
        QCOMPARE(judged - bytes(), 10 * 4 * parameters);
    }
};

RONDO_TEST(TestRobustnessRules)

}  // namespace tst_robustness_rules

#include "tst_robustness_rules.moc"
