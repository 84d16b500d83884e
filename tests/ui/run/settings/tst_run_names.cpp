// Runs are named by all settings that differ and have an effect.
#include <QTest>

#include "engine/results/run_names.h"
#include "engine/settings/setting_words.h"
#include "tests/support/test_main.h"
#include "ui/run/settings/settings_document.h"

namespace tst_run_names {

using namespace rondo;
using namespace rondo::ui;

namespace {

QStringList listOf(const std::vector<std::string>& texts) {
    QStringList list;
    for (const std::string& text : texts) list << QString::fromStdString(text);
    return list;
}

}  // namespace

class TestRunNames final : public QObject {
    Q_OBJECT
    RunSpec choose(Strategy strategy) {
        document_->chooseStrategy(strategy);
        return document_->validSpec();
    }
    RunSpec change(const std::string& path, const boost::json::value& value) {
        document_->change(path, value, false);
        return document_->validSpec();
    }

    std::unique_ptr<SettingsDocument> document_;

  private Q_SLOTS:
    void init() {
        document_ = std::make_unique<SettingsDocument>();
        document_->startNew();
    }

    void aName_growsOnlyWhenANewRunMakesItAmbiguous() {
        RunNames names;
        std::vector<RunSpec> runs;
        const auto after = [&](RunSpec spec) {
            spec.name.clear();
            names.add(runs.emplace_back(spec));
            QStringList all;
            for (const RunSpec& run : runs) all << QString::fromStdString(names.of(run));
            return all.join(" | ");
        };
        const RunSpec ring = choose(Strategy::AllReduce);
        RunSpec faulty = ring, larger = ring;
        faulty.faults.push_back({.kind = FaultKind::Kill, .worker = 1, .atStep = 2});
        larger.workers = 2 * ring.workers;
        QCOMPARE(after(ring), "Ring");
        QCOMPARE(after(faulty), "Ring | Ring, worker 1 killed");
        QCOMPARE(after(choose(Strategy::ParameterServer)), "Ring | Ring, worker 1 killed | Parameter server");
        QCOMPARE(after(larger),
                 "Ring, 4 workers | Ring, worker 1 killed | Parameter server | Ring, 8 workers");

        names = RunNames();
        runs.clear();
        after(faulty);
        QCOMPARE(after(ring), "Ring, worker 1 killed | Ring, no faults");  // never the name of another run
    }

    void aSimulatedClass_isNotNamedByItsMeasurements() {
        const RunSpec real = change("run_on", "class");
        change("run_on", "simulated");
        change("cluster.device_gflops", 19.5);
        const QStringList names =
            listOf(namesOfRuns(std::vector{real, change("cluster.link.gbit_per_s", 0.0185)}));
        QVERIFY2(names[0] != names[1] && !names[1].contains("/s"), qPrintable(names.join('|')));
    }

    void fourStrategies_areCalledByTheirNames() {
        const std::vector runs{choose(Strategy::ParameterServer), choose(Strategy::AllReduce),
                               choose(Strategy::Federated), choose(Strategy::Pipeline)};
        QCOMPARE(listOf(namesOfRuns(runs)),
                 QStringList({"Parameter server", "Ring", "FedAvg", "1F1B pipeline"}));
    }

    void whatDiffersBesideTheStrategy_isNamed() {
        const RunSpec ring = change("run_on", "this_pc");
        RunSpec server = choose(Strategy::ParameterServer);
        server.cluster.slowMotion *= 2;
        server.cluster.overrides = {{.worker = 2, .speed = 0.2, .gbitPerS = 0.1}};
        server.cluster.deviceGflops = 2;
        std::get<ParameterServerAlgorithm>(server.algorithm).servers = 2;
        QCOMPARE(listOf(changesFrom(ring, server)).join(", ").replace(u'\u00a0', u' '),
                 QString("the parameter server, worker 2 slowed 5× and at 100 Mbit/s, a device speed of 2 "
                         "GFLOP/s, 2 servers"));

        RunSpec pipeline = choose(Strategy::Pipeline), federated = choose(Strategy::Federated);
        pipeline.batch = ring.batch;
        QCOMPARE(listOf(changesFrom(ring, pipeline)),
                 QStringList({"the 1F1B pipeline", "a global batch of 32"}));
        federated.stop.rounds = 30;
        QCOMPARE(listOf(namesOfRuns(std::vector{ring, federated})),
                 QStringList({"Ring, 240 steps", "FedAvg, 30 rounds"}));
    }

    void settingsWithoutEffect_areNotNamed() {
        RunSpec first = change("run_on", "class"), second = first;
        second.cluster.deviceGflops = 50;
        second.cluster.link = {.gbitPerS = 10};
        second.cluster.overrides = {{.worker = 1, .speed = 0.5}};
        QCOMPARE(listOf(namesOfRuns(std::vector{first, second})), QStringList({"", ""}));
    }

    void oneClick_isOneChange_data() {
        QTest::addColumn<bool>("onThisPc");
        QTest::newRow("simulated") << false;
        QTest::newRow("this PC") << true;
    }
    void oneClick_isOneChange() {
        QFETCH(bool, onThisPc);
        QStringList wrong;
        const auto expectOne = [&](const RunSpec& a, const RunSpec& b) {
            for (const QStringList& changes : {listOf(changesFrom(a, b)), listOf(changesFrom(b, a))})
                if (changes.size() != 1) wrong << changes.join(" + ");
        };
        constexpr int kStrategies = static_cast<int>(Strategy::Serving) + 1;
        const auto isLarge = [](int strategy) {
            return static_cast<Strategy>(strategy) == Strategy::LargeModel;
        };
        for (int from = 0; from < kStrategies; ++from)
            for (int to = from + 1; to < kStrategies; ++to) {
                if (isLarge(from) || isLarge(to)) continue;  // it needs another model
                document_->startNew();
                const RunSpec simulated = choose(static_cast<Strategy>(from));
                const RunSpec before = onThisPc ? change("run_on", "this_pc") : simulated;
                if (to == from + 1 && before.runOn != simulated.runOn) expectOne(simulated, before);
                expectOne(before, choose(static_cast<Strategy>(to)));
            }
        wrong.removeDuplicates();
        QVERIFY2(wrong.isEmpty(), qPrintable(wrong.join('\n')));
    }

    void theStrategy_comesFirst_thenThePlace_thenTheRest() {
        const RunSpec first = document_->validSpec(), eight = change("workers", 8);
        choose(Strategy::ParameterServer);
        const RunSpec async = change("algorithm.mode", "async"), threads = change("run_on", "threads");
        QCOMPARE(listOf(changesFrom(first, threads)),
                 QStringList({"the async parameter server on threads", "8 workers"}));
        QCOMPARE(listOf(namesOfRuns(std::vector{first, eight, async})),
                 QStringList({"Ring, 4 workers", "Ring, 8 workers", "Async parameter server, 8 workers"}));
    }

    void aLongName_leavesOutWhatMostRunsShare() {
        const RunSpec plain = document_->validSpec();
        std::vector runs(4, plain);
        runs[1].workers = 8;
        runs[2].runOn = RunOn::Threads;
        runs[3] = choose(Strategy::ParameterServer);
        QCOMPARE(listOf(namesOfRuns(runs)),
                 QStringList({"Ring", "Ring, 8 workers", "Ring on threads", "Parameter server"}));
    }

    void moreStages_nameTheModelThatTheyNeeded() {
        const RunSpec four = choose(Strategy::Pipeline);
        change("workers", 6);
        document_->acceptOffer();
        const QStringList changes = listOf(changesFrom(four, document_->validSpec()));
        QVERIFY2(changes.size() == 2 && changes[0] == "6 stages" && changes[1].contains("hidden layers"),
                 qPrintable(changes.join('+')));
    }

    void aLiveFault_isAChange_andAPlannedOneIsNot() {
        RunSpec planned = document_->validSpec();
        planned.faults.push_back({.kind = FaultKind::Pause, .worker = 0, .atStep = 3});
        std::vector<FaultHappened> happened(2);
        happened[0].kind = FaultKind::Pause;
        happened[0].stamp.rank = Rank{0};
        happened[1].kind = FaultKind::Kill;
        happened[1].stamp.rank = Rank{2};
        QVERIFY(withLiveFaults(planned, std::span(happened).first(1)) == planned);
        const RunSpec plain = document_->validSpec();
        QCOMPARE(listOf(namesOfRuns(std::vector{plain, withLiveFaults(plain, std::span(happened).last(1))})),
                 QStringList({"No faults", "Worker 2 killed"}));
    }
};

RONDO_TEST(TestRunNames)

}  // namespace tst_run_names

#include "tst_run_names.moc"
