// This PC: real processes that play the user's cluster in slow motion.
#include <QTest>
#include <cmath>

#include "engine/preview/step_preview.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "ui/run/settings/presets.h"
#include "ui/run/settings/settings_document.h"
#include "ui/run/settings/this_pc.h"

namespace tst_this_pc {

using namespace rondo;
using namespace rondo::ui;

class TestThisPc : public QObject {
    Q_OBJECT
    static void chooseThisPc(SettingsDocument& document) {
        document.change("run_on", boost::json::value(kThisPc), false);
    }

  private Q_SLOTS:
    void everyStrategy_canBeFollowed_andLastsAsLongAsTheFormSays_data() {
        QTest::addColumn<int>("strategy");
        QTest::addColumn<bool>("thisPcFirst");
        for (int strategy = 0; strategy < static_cast<int>(Strategy::Serving); ++strategy)
            for (const bool first : {true, false})
                if (static_cast<Strategy>(strategy) != Strategy::LargeModel)
                    QTest::addRow("strategy %d, %s", strategy, first ? "afterwards" : "before")
                        << strategy << first;
    }
    void everyStrategy_canBeFollowed_andLastsAsLongAsTheFormSays() {
        QFETCH(int, strategy);
        QFETCH(bool, thisPcFirst);
        SettingsDocument document;
        document.startNew();
        if (thisPcFirst) chooseThisPc(document);
        document.chooseStrategy(static_cast<Strategy>(strategy));
        if (!thisPcFirst) chooseThisPc(document);
        QVERIFY2(document.problems().empty(), qPrintable(document.problemText()));
        const RunSpec& spec = document.validSpec();
        QVERIFY(spec.runOn == RunOn::Processes && spec.cluster.paced && spec.cluster.shaped);
        const Prediction prediction = predict(document.resolved());
        const double seconds = prediction.seconds.value() * spec.cluster.slowMotion,
                     step = seconds / static_cast<double>(*prediction.steps);
        QVERIFY2(seconds >= 12 && step >= 0.1 && step <= 3,
                 qPrintable(QString("%1 s in steps of %2 s").arg(seconds).arg(step)));
        QVERIFY(std::abs(expectedDurationOf(document.resolved()).value().seconds / seconds - 1) < 0.05);
        QVERIFY2(document.offer().text.contains(spec.cluster.slowMotion > 1 ? "slow motion" : "real time"),
                 qPrintable(document.offer().text));
    }

    void theClusterAndTheLength_stayAsTheyAre() {
        SettingsDocument document;
        document.startNew();
        const RunSpec before = document.validSpec();
        chooseThisPc(document);
        QVERIFY(document.validSpec().cluster.slowMotion > 1 && asSimulation(document.validSpec()) == before);
        document.undoStack().undo();
        QVERIFY(document.validSpec() == before);
        document.undoStack().redo();
        document.change("run_on", "simulated", false);
        QVERIFY(document.validSpec() == before);
    }

    void aSimulatedClass_movesToRealLinks_andBack() {
        for (const Strategy strategy : {Strategy::ParameterServer, Strategy::Federated})
            for (const char* place : {"class", "processes"}) {
                SettingsDocument document;
                document.startNew();
                document.modify("cluster", [](RunSpec& spec) {
                    spec.cluster.link = {.gbitPerS = 0.0185, .sharing = LinkSharing::Fair};
                    spec.cluster.serverLink = {0, 0.019};
                    spec.cluster.overrides = {{.worker = 1, .gbitPerS = 0.005}};
                });
                document.chooseStrategy(strategy);
                const RunSpec simulated = document.validSpec();
                document.change("run_on", place, false);
                QVERIFY2(document.problems().empty(), qPrintable(document.problemText()));
                QVERIFY(!hasModelledLinks(document.validSpec()));
                document.change("run_on", "simulated", false);
                QCOMPARE(toText(document.validSpec()), toText(simulated));
            }
    }

    void aSlowCluster_isSpedUp() {
        SettingsDocument document;
        document.startNew();
        document.change("cluster.device_gflops", 0.001, false);
        chooseThisPc(document);
        QVERIFY(document.validSpec().cluster.slowMotion < 1);
        QCOMPARE(document.validSpec().cluster.deviceGflops, 0.001);
    }

    void theUsersFactor_stays_andALongRunIsOnlyShortenedOnRequest() {
        SettingsDocument document;
        document.startNew();
        chooseThisPc(document);
        QCOMPARE(document.offer().button, QString());
        document.change("cluster.slow_motion", 70, false);
        document.change("run_on", "simulated", false);
        document.chooseStrategy(Strategy::ParameterServer);
        chooseThisPc(document);
        SettingsDocument nextSession;
        QVERIFY(nextSession.restore(document.text(), {}, true));
        nextSession.setWorkers(3);
        QVERIFY(nextSession.validSpec().cluster.slowMotion == 70 &&
                nextSession.validSpec().stop.steps == 240);
        QVERIFY(nextSession.offer().button.startsWith("Shorten"));
        nextSession.acceptOffer();
        QVERIFY(expectedDurationOf(nextSession.resolved()).value().seconds < 60);
        QCOMPARE(nextSession.validSpec().cluster.slowMotion, 70);
    }

    void aClassAndServing_areNotSlowed() {
        SettingsDocument document;
        document.startNew();
        chooseThisPc(document);
        document.chooseStrategy(Strategy::Serving);
        QVERIFY(document.problems().empty() && !isSlowed(document.validSpec()));
        document.chooseStrategy(Strategy::AllReduce);
        QVERIFY(document.validSpec().cluster.paced);
        document.change("run_on", "class", false);
        QVERIFY(document.problems().empty() && !isSlowed(document.validSpec()));
    }

    void eachClientOfARound_getsAProcess() {
        SettingsDocument document;
        document.startNew();
        chooseThisPc(document);
        document.chooseStrategy(Strategy::Federated);
        document.change("algorithm.fraction", 0.5, false);
        QCOMPARE(document.validSpec().workers, 10);
        document.change("workers", 3, false);
        QCOMPARE(document.offer().button, QString("Simulate instead"));
        document.acceptOffer();
        QVERIFY(document.problems().empty() && !isSlowed(document.validSpec()));
    }

    void everyExample_staysValid_orIsOfferedAChange() {
        int index = 0;
        for (const Preset& preset : findPresets(QString::fromStdString(test::sourcePath("resources/runs")))) {
            if (index++ % 6 != 0 && !test::exhaustive()) continue;
            SettingsDocument document;
            if (!document.open(preset.file, true)) continue;
            const bool wasValid = document.problems().empty();
            chooseThisPc(document);
            if (document.offer().isProblem) document.acceptOffer();
            QVERIFY2(!wasValid || document.problems().empty(),
                     qPrintable(preset.file + document.problemText()));
        }
        QVERIFY(index > 0);
    }
};

RONDO_TEST(TestThisPc)

}  // namespace tst_this_pc

#include "tst_this_pc.moc"
