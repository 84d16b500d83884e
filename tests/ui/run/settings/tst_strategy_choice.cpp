// A click on a strategy or a place changes only that, whatever was clicked before.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <fstream>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/random.h"
#include "engine/comm/cluster_links.h"
#include "engine/estimate/predict.h"
#include "engine/model/language_model.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/runs/chosen_seed.h"
#include "tests/support/test_main.h"
#include "ui/run/settings/presets.h"
#include "ui/run/settings/settings_document.h"

namespace tst_strategy_choice {

using namespace rondo;
using namespace rondo::ui;
namespace json = boost::json;

constexpr int kStrategies = static_cast<int>(Strategy::Serving) + 1;

/// The settings without their name, which an example keeps until it is wrong.
QStringList settingsOf(const SettingsDocument& document) {
    RunSpec spec = document.readable().spec();
    spec.name.clear();
    return QString::fromStdString(toText(spec)).split('\n');
}

QString differencesBetween(const QStringList& a, const QStringList& b) {
    QStringList lines;
    for (const QString& line : a)
        if (!b.contains(line)) lines << "-" + line.trimmed();
    for (const QString& line : b)
        if (!a.contains(line)) lines << "+" + line.trimmed();
    return lines.join(' ');
}

class TestStrategyChoice final : public QObject {
    Q_OBJECT
    std::unique_ptr<SettingsDocument> document_;
    QTemporaryDir folder_;
    const RunSpec& spec() const { return document_->readable().spec(); }
    void set(const char* path, const char* value) { document_->change(path, json::parse(value), false); }
    void place(bool thisPc) { document_->change("run_on", thisPc ? "this_pc" : "simulated", false); }

    /// 300 rows of three clinics.
    void useOwnTable(bool namesClients) {
        const std::string file = folder_.filePath("clinics.csv").toStdString();
        std::ofstream out(file);
        out << "clinic,age,pulse,ill\n";
        for (int row = 0; row < 300; ++row)
            out << "clinic " << row % 3 << ',' << 20 + row % 57 << ',' << 50 + row * 7 % 61 << ','
                << row / 3 % 2 << '\n';
        out.close();
        json::object data{{"kind", "csv"}, {"path", file}, {"label", "ill"}};
        if (namesClients) data["client"] = "clinic";
        document_->change("data", data, false);
    }

    void editAtRandom(Random& random) {
        const std::pair<const char*, const char*> edits[]{
            {"workers", "3"},
            {"workers", "8"},
            {"batch", "25"},
            {"stop", R"({"steps": 77})"},
            {"stop", R"({"epochs": 3, "accuracy": 0.9})"},
            {"evaluate_every", "7"},
            {"split.kind", R"("dirichlet")"},
            {"compression.kind", R"("top_k")"},
            {"cluster.link.gbit_per_s", "0.05"},
            {"cluster.overrides", R"([{"worker": 2, "speed": 0.2, "gbit_per_s": 0.1}])"},
            {"faults", R"([{"kind": "slow", "worker": 1, "at_step": 3}])"}};
        if (random.below(4) == 0) useOwnTable(random.below(2) == 0);
        for (std::uint64_t count = random.below(4); count > 0; --count) {
            const auto& [path, value] = edits[random.below(std::size(edits))];
            set(path, value);
        }
    }

  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        document_->startNew();
    }

    void newExperiment_suitsEveryTrainedStrategy_withTheSameSamples() {
        const RunSpec ring = spec();
        for (int i = 0; i < static_cast<int>(Strategy::LargeModel); ++i) {
            document_->chooseStrategy(static_cast<Strategy>(i));
            QCOMPARE(document_->problemText(), QString());
            QVERIFY(spec().data == ring.data && spec().split == ring.split && spec().model == ring.model);
            QVERIFY(spec().optimizer == ring.optimizer && spec().cluster == asSimulation(ring).cluster);
            const std::int64_t batches =
                clientsOf(spec()) ? chosenPerRound(*clientsOf(spec())) : meshOf(spec()).data;
            QCOMPARE(batches * spec().batch, 128);
            // Four epochs have 4 × 60 steps, or 20 rounds in which a fifth of the clients train for an epoch.
            const std::int64_t steps = predict(document_->resolved()).steps.value_or(0);
            QVERIFY2(traitsOf(spec()).trainsLocally() ? steps == 20 : steps == 240,
                     qPrintable(document_->name()));
        }
    }

    void conversionsAndRounding_areShown() {
        document_->chooseStrategy(Strategy::Pipeline);
        QCOMPARE(document_->adjustment(), QString("The batch size is now the global batch, 128."));
        set("batch", "100");
        set("workers", "3");
        document_->chooseStrategy(Strategy::AllReduce);
        QVERIFY2(document_->adjustment().startsWith("The global batch is rounded from 100 to 99."),
                 qPrintable(document_->adjustment()));
        document_->chooseStrategy(Strategy::Federated);
        QVERIFY2(document_->adjustment().contains(
                     "16 rounds instead of 243 steps, rounded from 23,938 to 24,576 samples"),
                 qPrintable(document_->adjustment()));
        document_->chooseStrategy(Strategy::Pipeline);
        QVERIFY(spec().batch == 100 && spec().stop.steps == 240 && spec().workers == 3);
    }

    void editsUnderOneStrategy_carryOver_alsoAfterUndo() {
        document_->chooseStrategy(Strategy::Federated);
        set("stop.rounds", "5");
        set("batch", "16");
        document_->chooseStrategy(Strategy::Single);
        document_->undoStack().undo();
        document_->chooseStrategy(Strategy::Pipeline);
        QVERIFY(spec().batch == 64 && spec().stop == StopSpec{.steps = 120});  // one epoch of 7,680 samples
    }

    void dataThatNamesItsClients_givesThemToFederatedStrategiesOnly() {
        useOwnTable(true);
        const QStringList ring = settingsOf(*document_);
        document_->chooseStrategy(Strategy::Federated);
        QCOMPARE(document_->problemText(), QString());
        QVERIFY(std::holds_alternative<ColumnSplit>(spec().split) && spec().batch == 32);
        QCOMPARE(chosenPerRound(*clientsOf(spec())), 3);
        document_->chooseStrategy(Strategy::AllReduce);
        QCOMPARE(settingsOf(*document_), ring);
    }

    void anyOrderOfClicks_givesTheSameSettings() {
        Random random(static_cast<std::uint64_t>(test::chosenSeed().value_or(1)));
        const std::vector<Preset> presets = findPresets(test::sourcePath("resources/runs"));
        for (int trial = 0; trial < (test::exhaustive() ? 600 : 60); ++trial) {
            init();
            if (trial % 3 == 0)
                document_->load(*loadRunSpec(presets[random.below(presets.size())].file.toStdString()));
            else
                editAtRandom(random);
            const QString start = document_->name();
            const auto strategy = static_cast<Strategy>(random.below(kStrategies));
            const bool thisPc = random.below(2) == 0;
            const int first = document_->undoStack().index();
            document_->chooseStrategy(strategy);
            place(thisPc);
            const QStringList direct = settingsOf(*document_);

            document_->undoStack().setIndex(first);
            QStringList clicks;
            for (std::uint64_t count = random.below(7); count > 0; --count) {
                const auto click = static_cast<int>(random.below(kStrategies + 6));
                clicks << QString::number(click);
                if (click < kStrategies)
                    document_->chooseStrategy(static_cast<Strategy>(click));
                else
                    place(click % 2 == 0);
            }
            const bool placeFirst = random.below(2) == 0;
            if (placeFirst) place(thisPc);
            document_->chooseStrategy(strategy);
            if (!placeFirst) place(thisPc);
            QVERIFY2(settingsOf(*document_) == direct,
                     qPrintable(QString("trial %1, %2, clicks %3, then strategy %4: %5")
                                    .arg(trial)
                                    .arg(start, clicks.join(' '))
                                    .arg(static_cast<int>(strategy))
                                    .arg(differencesBetween(direct, settingsOf(*document_)))));
        }
    }

    void aClick_keepsTheExperiment_andAConflictIsNeverADeadEnd() {
        Random random(static_cast<std::uint64_t>(test::chosenSeed().value_or(1)));
        for (int trial = 0; trial < (test::exhaustive() ? 600 : 60); ++trial) {
            init();
            editAtRandom(random);
            place(random.below(2) == 0);
            const RunSpec before = spec();
            const auto strategy = static_cast<Strategy>(random.below(kStrategies));
            document_->chooseStrategy(strategy);
            QVERIFY(spec().data == before.data && spec().model == before.model &&
                    spec().optimizer == before.optimizer);
            QVERIFY(spec().compression == before.compression && spec().faults == before.faults);
            QVERIFY(asSimulation(spec()).cluster == asSimulation(before).cluster &&
                    spec().runOn == before.runOn);
            if (document_->problems().empty()) continue;
            const FormOffer offer = document_->offer();
            QVERIFY2(offer.isProblem && !offer.text.isEmpty() && !offer.button.isEmpty(),
                     qPrintable(document_->problemText()));
            document_->acceptOffer();
            QCOMPARE(document_->problemText(), QString());
            QCOMPARE(strategyOf(spec()), strategy);
        }
    }

    void nonIidData_isKeptForAPipeline_untilTheButtonIsPressed() {
        set("split.kind", R"("dirichlet")");
        document_->chooseStrategy(Strategy::Pipeline);
        QVERIFY(std::holds_alternative<DirichletSplit>(spec().split));
        QCOMPARE(document_->offer().button, QString("Set Split to IID"));
        SettingsDocument nextSession;
        QVERIFY(nextSession.restore(document_->text(), {}, true));
        nextSession.acceptOffer();
        QVERIFY(nextSession.problems().empty() && stagesOf(nextSession.validSpec()));
        document_->chooseStrategy(Strategy::Gossip);
        QVERIFY(document_->problems().empty() && document_->offer().text.isEmpty());
    }

    void largeModel_isOffered_andSoIsTheWayBack() {
        set("batch", "20");
        const QStringList ring = settingsOf(*document_);
        document_->chooseStrategy(Strategy::LargeModel);
        QVERIFY(!languageModelOf(spec().model));
        QCOMPARE(document_->offer().button, QString("Simulate Llama 3 8B"));
        document_->acceptOffer();
        QVERIFY(document_->problems().empty() && languageModelOf(spec().model));
        document_->chooseStrategy(Strategy::AllReduce);
        QVERIFY(languageModelOf(spec().model));
        document_->acceptOffer();
        QCOMPARE(settingsOf(*document_), ring);
    }

    void anotherSetting_neverSwitchesTheStrategyByItself() {
        document_->chooseStrategy(Strategy::Pipeline);
        set("compression.kind", R"("top_k")");
        QCOMPARE(strategyOf(spec()), Strategy::Pipeline);
        document_->acceptOffer();
        QVERIFY(document_->problems().empty() && std::holds_alternative<TopKCompression>(spec().compression));
    }
};

RONDO_TEST(TestStrategyChoice)

}  // namespace tst_strategy_choice

#include "tst_strategy_choice.moc"
