// The entries of the menu Topology: each can run, and changes nothing else about the run.
#include <QAction>
#include <QMenu>
#include <QPushButton>
#include <QTemporaryDir>
#include <QTest>
#include <boost/json/parse.hpp>
#include <set>

#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/run/settings/topologies.h"
#include "ui/window/main_window.h"

namespace tst_topologies {

using namespace rondo;
using namespace rondo::ui;

/// The settings after a click on the entry, and on the form's offer if it has one; empty if they stay
/// invalid.
std::optional<RunSpec> settingsWith(const RunSpec& spec, const AlgorithmSpec& algorithm) {
    SettingsDocument document;
    document.replace(spec, {});
    document.chooseAlgorithm(algorithm);
    if (document.offer().isProblem) document.acceptOffer();
    const bool isTaken =
        document.problems().empty() && sameTopology(document.validSpec().algorithm, algorithm);
    return isTaken ? std::optional(document.validSpec()) : std::nullopt;
}

class TestTopologies final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void choices_areAllDifferentAndCanRun() {
        RunSpec spec;
        spec.workers = 4;
        spec.cluster.groups.size = 2;
        spec.stop.steps = 10;
        const auto all = topologiesFor(spec);
        std::set<QString> names;
        for (const Topology& one : all) {
            QVERIFY(names.insert(one.family + one.name).second);
            QVERIFY2(settingsWith(spec, one.algorithm), qPrintable(one.name));
            for (const Topology& other : all)
                QCOMPARE(sameTopology(one.algorithm, other.algorithm), &one == &other);
        }
    }

    void modelInParts_getsWhatItNeedsToRun_data() {
        QTest::addColumn<QString>("settings");
        const std::pair<const char*, const char*> starts[] = {
            {"as it is", "{}"},
            {"one worker", R"({"workers": 1, "algorithm": {"kind": "single"}})"},
            {"five workers", R"({"workers": 5})"},
            {"sixteen workers", R"({"workers": 16})"},
            {"batch of a prime", R"({"batch": 31})"},
            {"batch of one", R"({"batch": 1})"},
            {"logistic", R"({"model": {"kind": "logistic"}})"},
            {"least squares", R"({"model": {"kind": "least_squares"}})"},
            {"odd widths", R"({"model": {"kind": "mlp", "hidden": [33, 7]}})"},
            {"cnn", R"({"workers": 8, "model": {"kind": "cnn"}})"},
            {"resnet20", R"({"workers": 8, "model": {"kind": "resnet20"}})"},
            {"layers", R"({"workers": 8, "model": {"kind": "layers", "layers": ["conv 8 5x5", "pool 2"]}})"},
            {"linear layers",
             R"({"model": {"kind": "layers", "layers": ["linear 33", "gelu", "linear 7", "relu"]}})"},
            {"transformer", R"({"workers": 8, "data": {"kind": "sequences"},
                                "model": {"kind": "transformer", "layers": 1, "width": 30, "heads": 3}})"},
            {"points", R"({"data": {"kind": "spirals"}})"},
            {"compressed", R"({"compression": {"kind": "top_k"}})"},
            {"the same shard", R"({"split": {"kind": "same"}})"},
            {"cut by hand", R"({"algorithm": {"kind": "pipeline", "cut": "hand", "cut_at": [1, 2, 3],
                                              "freeze_layers": 3, "micro_batches": 4},
                                "model": {"kind": "mlp", "hidden": [20, 20, 20]}})"},
            {"measured layers", R"({"run_on": "virtual", "cluster": {"times": {"layers": [
                                    {"forward_ms": 1}, {"forward_ms": 1}, {"forward_ms": 1}]}}})"},
        };
        for (const auto& [name, text] : starts) QTest::newRow(name) << QString::fromLatin1(text);
    }
    void modelInParts_getsWhatItNeedsToRun() {
        SKIP_UNLESS_SAMPLED(4);
        QFETCH(QString, settings);
        boost::json::object json = boost::json::parse(settings.toStdString()).as_object();
        json["stop"] = {{"steps", 10}};
        const auto start = runSpecFrom(json);
        QVERIFY2(start.ok(), start ? "" : start.error().c_str());
        const bool isOwn = std::holds_alternative<LayersModel>(start->model);
        int inParts = 0;
        for (const Topology& first : topologiesFor(*start)) {
            const auto there = settingsWith(*start, first.algorithm);
            QVERIFY2(there || isOwn, qPrintable(first.name));
            if (!there || !cutsModel(*there)) continue;
            ++inParts;
            // From each topology to any other.
            for (const Topology& second : topologiesFor(*there)) {
                const auto on = settingsWith(*there, second.algorithm);
                QVERIFY2(on || isOwn, qPrintable(first.name + " to " + second.name));
                if (on && isOwn) QVERIFY(on->model == start->model);
            }
        }
        // Tensor parallelism cannot split these lists of layers, and they are too short for some schedules.
        QVERIFY(isOwn ? inParts >= 4 : inParts == 7);
    }

    void newPipeline_hasFourStages_andAnotherScheduleChangesNothingElse() {
        RunSpec spec;
        spec.stop.steps = 10;
        const auto choose = [&](const char* name) {
            for (const Topology& one : topologiesFor(spec))
                if (one.name == name) return settingsWith(spec, one.algorithm).value();
            return spec;
        };
        spec = choose("Pipeline, 1F1B");
        QVERIFY(spec.workers == 4 && stagesOf(spec)->microBatches == 8);
        RunSpec gpipe = choose("Pipeline, GPipe");
        stagesOf(gpipe)->schedule = ScheduleChoice::OneFOneB;
        gpipe.name = spec.name;
        QVERIFY(gpipe == spec);
    }

    void choiceOfTheSameFamily_keepsTheOtherSettings() {
        RunSpec spec;
        spec.algorithm = AllReduceAlgorithm{.collective = Collective::Ring, .bucketMb = 3};
        for (const Topology& one : topologiesFor(spec))
            if (const auto* sums = std::get_if<AllReduceAlgorithm>(&one.algorithm))
                QCOMPARE(sums->bucketMb, 3.0);
    }

    void hierarchicalAllReduce_getsItsGroups() {
        RunSpec spec;
        spec.workers = 4;
        AllReduceAlgorithm groups{.collective = Collective::Hierarchical};
        spec.stop.steps = 10;
        QCOMPARE(settingsWith(spec, groups).value().cluster.groups.size, 2);
    }

    void twoClicks_changeTheAlgorithmAndOneUndoTakesItBack() {
        QTemporaryDir folder;
        MainWindow window({.engine = {folder.filePath("no-engine")},
                           .resources = test::sourcePath("resources"),
                           .recordings = folder.filePath("recordings"),
                           .sessionFile = folder.filePath("session.ini")});
        window.restoreSession(false);
        const RunSpec before = window.document().validSpec();
        QMenu* menu = nullptr;
        for (QMenu* one : window.findChildren<QMenu*>())
            if (one->title() == "&Topology") menu = one;
        QVERIFY(menu);
        Q_EMIT menu->aboutToShow();
        int checked = 0;
        for (QAction* entry : menu->actions()) checked += entry->isChecked();
        QCOMPARE(checked, 1);
        for (QAction* entry : menu->actions())
            if (entry->text() == "Asynchronous") {
                entry->trigger();
                break;
            }
        RunSpec expected = before;
        expected.algorithm = ParameterServerAlgorithm{.mode = ServerMode::Async, .sharedBudget = true};
        expected.name = "Async parameter server · 4 workers";
        QVERIFY(window.document().validSpec() == expected);
        window.document().undoStack().undo();
        QVERIFY(window.document().validSpec() == before);
        // It needs more hidden layers, which are a change of their own.
        Q_EMIT menu->aboutToShow();
        for (QAction* entry : menu->actions())
            if (entry->text() == "Pipeline, interleaved") {
                entry->trigger();
                break;
            }
        QVERIFY(window.document().readable().spec().model == before.model);
        window.findChild<QPushButton*>("offerButton")->click();
        QVERIFY(window.document().problems().empty());
        QCOMPARE(stagesOf(window.document().validSpec())->chunks, 2);
        window.document().undoStack().undo();
        window.document().undoStack().undo();
        QVERIFY(window.document().validSpec() == before);
    }
};

RONDO_TEST(TestTopologies)

}  // namespace tst_topologies

#include "tst_topologies.moc"
