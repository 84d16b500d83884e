// The faults offered for a worker or link, and the consequences that the menu names.
#include <QTest>

#include "engine/settings/validate.h"
#include "tests/support/test_main.h"
#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/views/inspector/fault_choices.h"

namespace tst_fault_choices {

using namespace rondo;
using namespace rondo::ui;

namespace {

RunSpec specOf(RunOn runOn, AlgorithmSpec algorithm = AllReduceAlgorithm{}) {
    RunSpec spec;
    spec.runOn = runOn;
    spec.workers = 4;
    spec.algorithm = std::move(algorithm);
    spec.stop.steps = 100;
    return spec;
}

const FaultChoice& ofKind(const std::vector<FaultChoice>& choices, FaultKind kind) {
    for (const FaultChoice& choice : choices)
        if (choice.fault.kind == kind) return choice;
    static const FaultChoice none{};
    QTest::qFail("no such offer", __FILE__, __LINE__);
    return none;
}

}  // namespace

class TestFaultChoices : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void clients_haveAllFaultsInRounds() {
        RunSpec spec = specOf(RunOn::Virtual, FederatedAlgorithm{});
        const FaultSituation situation{spec, false, {}, 1, 2};
        for (const int client : {0, 99})
            for (const FaultChoice& choice : faultChoices(client, situation))
                QVERIFY2(choice.possible && !choice.text.contains("step"), qPrintable(choice.tip));
        const auto choices = faultChoices(7, situation);
        QCOMPARE(faultName(ofKind(choices, FaultKind::CutLink).fault, RankNames::of(spec)),
                 "the link of client 7 is cut");
        QVERIFY(faultChoices(100, situation).front().tip.startsWith("The server cannot fail"));
        spec.runOn = RunOn::Threads;
        QVERIFY(faultChoices(1, situation).front().possible);
    }

    void offeredFaults_areThoseTheRunAccepts_data() {
        QTest::addColumn<bool>("isVirtual");
        QTest::addColumn<bool>("underWay");
        for (const bool isVirtual : {true, false})
            for (const bool underWay : {true, false})
                QTest::addRow("%s, %s", isVirtual ? "virtual" : "threads",
                              underWay ? "under way" : "next run")
                    << isVirtual << underWay;
    }
    void offeredFaults_areThoseTheRunAccepts() {
        QFETCH(bool, isVirtual);
        QFETCH(bool, underWay);
        const RunSpec spec = specOf(isVirtual ? RunOn::Virtual : RunOn::Threads, ParameterServerAlgorithm{});
        const FaultSituation situation{spec, underWay, {}, 0.01, 20};
        int possible = 0;
        const auto check = [&](const std::vector<FaultChoice>& choices) {
            for (const FaultChoice& choice : choices) {
                QCOMPARE(choice.possible, validate(spec, choice.fault, "fault").empty());
                QVERIFY(!choice.tip.isEmpty());
                possible += choice.possible;
                QCOMPARE(choice.fault.atStep.has_value(), !underWay);
                if (!choice.possible || underWay) continue;
                RunSpec next = spec;
                next.faults = {choice.fault};
                QVERIFY2(validate(next).empty(), qPrintable(choice.text));
            }
        };
        for (int rank = 0; rank < 5; ++rank) check(faultChoices(rank, situation));
        check(faultChoices(LinkId{1, 2}, situation));
        check(faultChoices(LinkId{4, 2}, situation));  // from the server
        check(faultChoices(LinkId{2, 4}, situation));
        QCOMPARE(possible, 4 * 5 - 1 + (isVirtual ? 3 * 4 : 0));
    }

    void inVirtualTime_durationsSuitTheStep() {
        const RunSpec spec = specOf(RunOn::Virtual);
        const FaultChoice slow = ofKind(faultChoices(1, {spec, true, {}, 0.0123456, 0}), FaultKind::Slow);
        QCOMPARE(*slow.fault.forSeconds, 0.12);
        QVERIFY2(slow.text.contains(durationText(0.12)) && slow.text.contains("10 steps"),
                 qPrintable(slow.text));
        const RunSpec real = specOf(RunOn::Threads);
        QCOMPARE(*ofKind(faultChoices(1, {real, true, {}, 0.0123456, 0}), FaultKind::Slow).fault.forSeconds,
                 5.0);
    }

    void worker0_canNotBeKilled_withAReason() {
        const RunSpec spec = specOf(RunOn::Virtual);
        const FaultChoice kill = ofKind(faultChoices(0, {spec, true, {}, 0.01, 0}), FaultKind::Kill);
        QVERIFY(!kill.possible);
        QVERIFY(kill.tip.contains("reports"));
        QVERIFY(ofKind(faultChoices(1, {spec, true, {}, 0.01, 0}), FaultKind::Kill).possible);
    }

    void linkFaultsOfThreads_areMarkedAsVirtualOnly() {
        const RunSpec spec = specOf(RunOn::Threads);
        for (const FaultChoice& choice : faultChoices(LinkId{1, 2}, {spec, true, {}, 0.01, 0})) {
            QVERIFY(!choice.possible);
            QVERIFY(choice.tip.contains("Threads have no links"));
        }
    }

    void ranksThatTheNextRunLacks_haveNoFaults() {
        const RunSpec spec = specOf(RunOn::Virtual);
        for (const FaultChoice& choice : faultChoices(7, {spec, false, {}, 0.01, 20})) {
            QVERIFY(!choice.possible);
            QVERIFY(choice.tip.contains("only 4 workers"));
        }
    }

    void withoutAPossibleFault_everyEntryGivesTheReason() {
        const RunSpec spec = specOf(RunOn::Virtual);
        for (const FaultChoice& choice : faultChoices(1, {spec, true, "The run is about to end", 0.01, 0})) {
            QVERIFY(!choice.possible);
            QCOMPARE(choice.tip, QString("The run is about to end"));
        }
    }

    void consequences_areThoseOfTheAlgorithm_data() {
        QTest::addColumn<int>("algorithm");
        QTest::addColumn<FaultKind>("kind");
        QTest::addColumn<QString>("words");
        const auto row = [](int algorithm, FaultKind kind, const char* words) {
            QTest::addRow("%d %s", algorithm, std::string(nameOf(kind)).c_str())
                << algorithm << kind << QString(words);
        };
        row(0, FaultKind::Slow, "all wait");
        row(0, FaultKind::Kill, "the run ends");
        row(1, FaultKind::Pause, "all wait");
        row(2, FaultKind::Slow, "the others continue");
        row(2, FaultKind::Kill, "others continue without it");
        row(3, FaultKind::Slow, "2 steps ahead");
        row(3, FaultKind::Kill, "the run ends");
        row(4, FaultKind::Slow, "dropped");
        row(4, FaultKind::Kill, "updates continue without it");
        row(5, FaultKind::Slow, "its neighbours wait");
        row(5, FaultKind::Kill, "the run ends");
        row(6, FaultKind::Restart, "re-executed");
    }
    void consequences_areThoseOfTheAlgorithm() {
        QFETCH(int, algorithm);
        QFETCH(FaultKind, kind);
        QFETCH(QString, words);
        const std::array<AlgorithmSpec, 7> algorithms{
            AllReduceAlgorithm{},
            ParameterServerAlgorithm{},
            ParameterServerAlgorithm{.mode = ServerMode::Async},
            ParameterServerAlgorithm{.mode = ServerMode::Stale, .staleness = 2},
            ParameterServerAlgorithm{.backup = 1},
            GossipAlgorithm{},
            MapReduceAlgorithm{}};
        const RunSpec spec = specOf(RunOn::Virtual, algorithms[static_cast<std::size_t>(algorithm)]);
        const QString text = whatFollows(spec, kind, kind != FaultKind::Kill);
        QVERIFY2(text.contains(words), qPrintable(text));
    }

    void stagesOfAPipeline_areNotCalledWorkers() {
        const RunSpec spec = specOf(RunOn::Virtual, PipelineAlgorithm{});
        for (const FaultKind kind :
             {FaultKind::Slow, FaultKind::Kill, FaultKind::CutLink, FaultKind::DegradeLink})
            for (const bool lasts : {true, false}) {
                const QString text = whatFollows(spec, kind, lasts);
                QVERIFY2(!text.contains("worker"), qPrintable(text));
            }
    }

    void killedWorker_endsTheRunWhereTheOthersCantGoOn() {
        for (const AlgorithmSpec& algorithm :
             {AlgorithmSpec{AllReduceAlgorithm{}}, AlgorithmSpec{GossipAlgorithm{}},
              AlgorithmSpec{ParameterServerAlgorithm{.mode = ServerMode::Stale}}}) {
            for (const RunOn runOn : {RunOn::Threads, RunOn::Virtual}) {
                const QString text = whatFollows(specOf(runOn, algorithm), FaultKind::Kill, false);
                QVERIFY2(text.contains("the run ends") && text.contains("in a class they would continue"),
                         qPrintable(text));
            }
            for (const RunOn runOn : {RunOn::Processes, RunOn::Lab}) {
                const QString text = whatFollows(specOf(runOn, algorithm), FaultKind::Kill, false);
                QVERIFY2(text.contains(runOn == RunOn::Lab ? "a spare machine" : "restart without it"),
                         qPrintable(text));
            }
        }
    }

    void nameOfAFault_hasItsWorkerAndKind() {
        FaultHappened cut;
        cut.stamp.rank = Rank{2};
        cut.stamp.at = Nanoseconds{1'500'000'000};
        cut.kind = FaultKind::CutLink;
        cut.peer = Rank{4};
        cut.step = 7;
        cut.seconds = 0.25;
        QCOMPARE(faultName(cut, 4), QString("link 2–server 0 cut"));
        const QString tip = faultTip(cut, 4);
        QVERIFY2(
            tip.contains(durationText(1.5)) && tip.contains(durationText(0.25)) && tip.contains("step 8"),
            qPrintable(tip));
        FaultSpec slow;
        slow.worker = 2;
        QCOMPARE(faultName(slow, 4), QString("worker 2 is 4× slower"));
    }
};

RONDO_TEST(TestFaultChoices)

}  // namespace tst_fault_choices

#include "tst_fault_choices.moc"
