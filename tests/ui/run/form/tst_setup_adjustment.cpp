// An edit keeps the settings valid or offers a change that does, says what it adjusted, and names the run.
#include <QSignalSpy>
#include <QTest>
#include <algorithm>
#include <boost/json/parse.hpp>

#include "engine/algorithms/unused_settings.h"
#include "engine/model/named_models.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/run/form/stage_table.h"
#include "ui/run/settings/presets.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/run/settings/settings_document.h"

namespace tst_setup_adjustment {

using namespace rondo;
using namespace rondo::ui;
namespace json = boost::json;

struct Choice {
    std::string path, value;
};

std::vector<Choice> mainChoices() {
    std::vector<Choice> all{{"task", "serve"}};
    for (const FormRow& row : allFormRows({}))
        for (const char* path : {"algorithm.kind", "data.kind", "model.kind", "compression.kind", "run_on"})
            for (const std::string& choice : row.choices)
                if (row.path == path) all.push_back({path, choice});
    return all;
}

/// Only the user can name a file.
bool isValidButForFiles(const SettingsDocument& document) {
    return std::ranges::all_of(document.problems(),
                               [](const Problem& one) { return one.where == "data.path"; });
}

/// A layer list is the user's own. If it does not fit, the form keeps it and says why.
bool keepsUnfitLayers(const SettingsDocument& document, const json::value& before) {
    const auto isExpected = [](const Problem& one) {
        return one.where.starts_with("model") || one.where == "data.path";
    };
    return valueAt(before, "model.kind") == json::value("layers") &&
           valueAt(document.json(), "model") == valueAt(before, "model") &&
           std::ranges::all_of(document.problems(), isExpected);
}

class TestSetupAdjustment final : public QObject {
    Q_OBJECT
    std::unique_ptr<SettingsDocument> document_;
    const RunSpec& spec() const { return document_->validSpec(); }
    void acceptIfConflicting() {
        if (document_->offer().isProblem) document_->acceptOffer();
    }
    void loadPreset(const QString& name) {
        document_->load(*loadRunSpec(test::sourcePath("resources/runs/") + name.toStdString() + ".json"));
    }

  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        document_->startNew();
    }

    void everyPairOfMainChoices_isTaken_andValidAfterOneClickAtMost() {
        QStringList wrong;
        for (const Choice& first : test::sample(mainChoices(), 9)) {
            document_->startNew();
            document_->change(first.path, json::value(first.value), false);
            acceptIfConflicting();
            const json::value start = document_->json();
            const int undoSteps = document_->undoStack().index();
            for (const Choice& second : mainChoices()) {
                if (second.path == first.path && first.path != "algorithm.kind") continue;
                document_->change(second.path, json::value(second.value), false);
                const bool isChosen = valueAt(document_->json(), second.path) == json::value(second.value);
                acceptIfConflicting();
                if (!(isValidButForFiles(*document_) || keepsUnfitLayers(*document_, start)) || !isChosen)
                    wrong << QString::fromStdString(first.value + ", then " + second.value + ": ") +
                                 document_->problemText();
                document_->undoStack().setIndex(undoSteps);
                QVERIFY(document_->json() == start);
            }
        }
        QVERIFY2(wrong.isEmpty(), qPrintable(wrong.join('\n')));
    }

    void everyPreset_acceptsEveryStrategyAndSize() {
        QStringList wrong;
        for (const Preset& preset : test::sample(findPresets(test::sourcePath("resources/runs")), 16)) {
            const RunSpec start = *loadRunSpec(preset.file.toStdString());
            const auto attempt = [&](const QString& what, const auto& edit) {
                document_->replace(start, {});
                const json::value before = document_->json();
                edit();
                acceptIfConflicting();
                if (!document_->problems().empty() && !keepsUnfitLayers(*document_, before))
                    wrong << preset.title + ", " + what + ": " + document_->problemText();
            };
            for (int i = 0; i <= static_cast<int>(Strategy::Serving); ++i)
                attempt(QString("strategy %1").arg(i),
                        [&] { document_->chooseStrategy(static_cast<Strategy>(i)); });
            for (const int workers : {1, 3, 12})
                attempt(QString("%1 workers").arg(workers), [&] { document_->setWorkers(workers); });
            attempt("threads", [&] { document_->change("run_on", "threads", false); });
        }
        QVERIFY2(wrong.isEmpty(), qPrintable(wrong.join('\n')));
    }

    void everyNewerSetting_acceptsEveryStrategy() {
        const std::pair<const char*, json::value> settings[]{{"accumulation", 4},
                                                             {"optimizer.warmup_steps", 10},
                                                             {"optimizer.schedule", "step"},
                                                             {"optimizer.schedule", "cosine"},
                                                             {"optimizer.clip_norm", 1},
                                                             {"cluster.memory_gb", 1}};
        QStringList wrong;
        for (const auto& [path, value] : settings)
            for (int i = 0; i <= static_cast<int>(Strategy::Serving); ++i) {
                document_->startNew();
                document_->change(path, value, false);
                document_->chooseStrategy(static_cast<Strategy>(i));
                acceptIfConflicting();
                if (!document_->problems().empty())
                    wrong << QString("%1, strategy %2: ").arg(path).arg(i) + document_->problemText();
            }
        QVERIFY2(wrong.isEmpty(), qPrintable(wrong.join('\n')));
    }

    void everySchedule_canFollowEveryOther() {
        for (const std::string_view first : namesOf(ScheduleChoice{}))
            for (const std::string_view second : namesOf(ScheduleChoice{})) {
                document_->startNew();
                document_->chooseStrategy(Strategy::Pipeline);
                for (const std::string_view schedule : {first, second}) {
                    document_->change("algorithm.schedule", json::value(schedule), false);
                    acceptIfConflicting();
                }
                QCOMPARE(traitsOf(spec()).variant, second);
                QVERIFY2(document_->problems().empty(), qPrintable(document_->problemText()));
            }
    }

    void shardGroupAndWorkers_followEachOther() {
        document_->chooseStrategy(Strategy::Zero);
        document_->change("algorithm.shard_group", 8, false);
        QCOMPARE(spec().workers, 8);
        document_->setWorkers(12);
        QCOMPARE(document_->adjustment(), QString("Rondo also set Shard group to 4 workers."));
    }

    void languageModel_bringsItsStrategy_andAnotherModelRestoresATrainedRun() {
        document_->change("model.kind", "llama", false);
        QCOMPARE(document_->name(), QString("Llama 3 8B · 32 × A100 80 GB · t = 4, p = 4, d = 2 · ZeRO-1"));
        for (const NamedModel& named : namedModels()) {
            document_->change("model.named", json::value(named.name), false);
            QCOMPARE(document_->problemText(), QString());
            QVERIFY(languageModelOf(spec().model) == named.model);
        }
        document_->change("model.kind", "lenet", false);
        RunSpec fresh = newExperiment();
        fresh.model = LenetModel{};
        fresh.name = spec().name;
        QVERIFY(spec() == fresh);
    }

    void points_needNoLenet_andOneUndoRestoresBoth() {
        document_->change("model.kind", "lenet", false);
        const RunSpec before = spec();
        QSignalSpy said(document_.get(), &SettingsDocument::settingsAdjusted);
        document_->change("data.kind", "spirals", false);
        QVERIFY(document_->problems().empty() && std::holds_alternative<MlpModel>(spec().model));
        QCOMPARE(said.last().first().toString(), QString("Rondo also set Model to MLP."));
        document_->undoStack().undo();
        QVERIFY(spec() == before);
        QCOMPARE(said.last().first().toString(), QString());
    }

    void ownMistake_isNotAdjustedAway() {
        document_->change("faults", json::parse(R"([{"kind": "slow", "worker": 1, "at_step": 3}])"), false);
        document_->change("faults.0.worker", 9, false);
        document_->change("batch", 16, false);
        QCOMPARE(document_->problemText(), QString("Fault 1, Worker: Expected 0 to 3, not 9."));
    }

    void timeOfAFault_replacesItsStep() {
        document_->change("faults", json::parse(R"([{"kind": "slow", "worker": 1, "at_step": 3}])"), false);
        document_->change("faults.0.at_second", 2, true);
        QCOMPARE(document_->adjustment(), QString("Rondo also cleared After step."));
    }

    void compressionCost_needsNoAdjustment() {
        document_->change("compression.kind", "top_k", false);
        for (const char* place : {"class", "simulated"}) {
            document_->change("run_on", place, false);
            QCOMPARE(document_->adjustment(), QString());
        }
        QVERIFY(chargesCompression(document_->validSpec()));
    }

    void newExperiment_hasALayerForEachStage_andComputesMoreThanItWaits() {
        document_->chooseStrategy(Strategy::Pipeline);
        QCOMPARE(document_->name(), QString("1F1B pipeline · 4 stages · 8 micro-batches"));
        const std::vector<StageRow> rows = stageRows(document_->resolved());
        QCOMPARE(std::ssize(rows), 4);
        // The last stage has only the small output layer.
        const double latency = spec().cluster.link.latencyUs * 1e-6;
        for (const StageRow& row : rows) QVERIFY(row.seconds > (&row == &rows.back() ? 4 : 20) * latency);
    }

    void dragThatComesBack_losesNothing() {
        document_->change("cluster.overrides", json::parse(R"([{"worker": 3, "speed": 0.5}])"), false);
        const int steps = document_->undoStack().index();
        document_->setWorkers(2, true);
        QCOMPARE(document_->adjustment(), QString("Rondo also removed a worker override."));
        document_->setWorkers(6, true);
        QCOMPARE(spec().cluster.overrides.size(), std::size_t(1));
        QCOMPARE(document_->undoStack().index(), steps + 1);
    }

    void removedWorker_takesItsOverridesAlong_andServerLinksFollow() {
        document_->chooseStrategy(Strategy::ParameterServer);
        RunSpec next = spec();
        next.cluster.overrides = {{.worker = 1, .speed = 0.5}, {.worker = 3, .speed = 0.25}};
        next.faults = {{.kind = FaultKind::CutLink, .worker = 2, .peer = 4, .atStep = 5}};
        document_->changeTo(next, "cluster");
        document_->removeWorker(1);
        QCOMPARE(spec().workers, 3);
        QVERIFY((spec().cluster.overrides == std::vector<WorkerOverride>{{.worker = 2, .speed = 0.25}}));
        QVERIFY(spec().faults.at(0).worker == 1 && spec().faults.at(0).peer == 3);
    }

    void manualChoices_startFromThePreviousOnes() {
        document_->chooseStrategy(Strategy::Gossip);
        document_->change("algorithm.graph", "edges", false);
        QCOMPARE(std::get<GossipAlgorithm>(spec().algorithm).edges.size(), std::size_t(4));
        document_->chooseStrategy(Strategy::Pipeline);
        document_->change("algorithm.partition", "manual", false);
        document_->change("algorithm.schedule", "manual", false);
        QCOMPARE(document_->problemText(), QString());
        QCOMPARE(stagesOf(spec())->cutAt.size(), std::size_t(3));
    }

    void name_followsTheSettings_untilTheUserTypesOne() {
        document_->chooseStrategy(Strategy::ParameterServer);
        document_->setWorkers(6);
        document_->change("cluster.overrides", json::parse(R"([{"worker": 0, "gbit_per_s": 0.01}])"), false);
        QCOMPARE(document_->name(), QString("Parameter server · 6 workers · one slow link"));
        document_->rename("Six workers");
        SettingsDocument nextSession;
        QVERIFY(nextSession.restore(document_->text(), {}, true) && nextSession.problems().empty());
        nextSession.chooseStrategy(Strategy::Gossip);
        QCOMPARE(nextSession.name(), QString("Six workers"));
        nextSession.rename({});
        QCOMPARE(nextSession.name(), QString("Gossip (ring) · 6 workers · one slow link"));
    }

    void nameOfAnExampleOrFile_lastsUntilItIsWrong() {
        loadPreset("welcome");
        const RunSpec welcome = spec();
        document_->change("seed", 2, false);
        QCOMPARE(spec().name, welcome.name);
        document_->change("algorithm.collective", "tree", false);
        QCOMPARE(document_->name(), QString("Tree all-reduce · 4 workers"));
        QCOMPARE(document_->loadedName().toStdString(), welcome.name);
        for (const auto& [name, kept] : {std::pair("Homework 2", true), std::pair("My ring", false)}) {
            RunSpec own = welcome;
            own.name = name;
            document_->load(own, "own.json");
            document_->chooseStrategy(Strategy::ParameterServer);
            QCOMPARE(document_->name() == name, kept);
        }
    }

    void warningAboutADisabledSetting_isLeftToTheForm() {
        document_->change("run_on", "threads", false);
        document_->change("faults", json::parse(R"([{"kind": "slow", "worker": 1, "at_step": 999}])"), false);
        QStringList shown;
        for (const Problem& unused : unusedSettings(spec())) shown << runWarningText(unused.what, spec());
        QCOMPARE(
            shown,
            QStringList(
                {"“After step” has no effect: the run ends after 240 steps, before the fault occurs.", ""}));
    }

    void messages_useTheLabelsOfTheForm_data() {
        QTest::addColumn<QString>("where");
        QTest::addColumn<QString>("what");
        QTest::addColumn<QString>("shown");
        QTest::newRow("limits") << "batch"
                                << "-1, expected 1 to 10"
                                << "Expected 1 to 10, not -1.";
        QTest::newRow("setting and option") << "algorithm.collective"
                                            << "send_first needs run_on simulated"
                                            << "Send-first ring needs “Run on” set to Simulated.";
        QTest::newRow("own options") << "model.kind"
                                     << "convolutions need image data; use logistic or mlp"
                                     << "Convolutions need image data; use Logistic regression or MLP.";
        QTest::newRow("file") << "data.path"
                              << "top_k.csv in /tmp/run_on/x: no such file"
                              << "top_k.csv in /tmp/run_on/x: no such file.";
    }
    void messages_useTheLabelsOfTheForm() {
        QFETCH(QString, where);
        QFETCH(QString, what);
        QTEST(problemSentence({where.toStdString(), what.toStdString()}), "shown");
    }
};

RONDO_TEST(TestSetupAdjustment)

}  // namespace tst_setup_adjustment

#include "tst_setup_adjustment.moc"
