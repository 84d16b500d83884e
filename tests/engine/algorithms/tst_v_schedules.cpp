// ZB-V and DualPipeV against published figures, free placement of chunks, and PyTorch's CSV format.
#include <QTest>
#include <algorithm>
#include <cmath>

#include "engine/algorithms/pipeline/pipeline_theory.h"
#include "engine/algorithms/pipeline/schedule_check.h"
#include "engine/algorithms/pipeline/schedule_csv.h"
#include "engine/algorithms/topology.h"
#include "tests/support/test_main.h"

namespace tst_v_schedules {

using namespace rondo;

namespace {

constexpr PassTimes kOnePerChunk{2, 2, 2};

/// Calls `each` with both V schedules for many stages and micro-batches.
void eachVSchedule(auto&& each) {
    for (const ScheduleKind kind : {ScheduleKind::ZbV, ScheduleKind::DualPipeV})
        for (int p = 1; p <= 9; ++p)
            for (int m = kind == ScheduleKind::ZbV ? 1 : 2 * p; m <= 3 * p + 2; ++m)
                each(kind, *makeSchedule(kind, p, m),
                     QString("%1 p=%2 m=%3").arg(nameOf(kind).data()).arg(p).arg(m).toLatin1());
}

bool sameOrder(const PipelineSchedule& a, const PipelineSchedule& b) {
    return a.stages == b.stages && a.placement == b.placement && a.chunks == b.chunks &&
           a.microBatches == b.microBatches;
}

RunSpec manualRun(std::string order, std::int64_t stages) {
    RunSpec spec;
    spec.workers = stages;
    spec.algorithm = PipelineAlgorithm{{.schedule = ScheduleChoice::Hand, .order = std::move(order)}};
    return spec;
}

}  // namespace

class TestVSchedules : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void orders_equalThoseOfPyTorch() {
        QCOMPARE(toText(*makeSchedule(ScheduleKind::ZbV, 2, 4)),
                 std::string(
                     "placement v\n"
                     "F0.0 F1.0 F2.0 F0.1 B0.1 W0.1 F1.1 B1.1 W1.1 F3.0 B0.0 W0.0 F2.1 B2.1 W2.1 B1.0 W1.0 "
                     "F3.1 B3.1 W3.1 B2.0 W2.0 B3.0 W3.0\n"
                     "F0.0 F0.1 F1.0 F1.1 B0.1 W0.1 F2.0 B0.0 W0.0 F2.1 B1.1 W1.1 F3.0 B1.0 W1.0 F3.1 B2.1 "
                     "W2.1 B2.0 B3.1 B3.0 W2.0 W3.1 W3.0\n"));
        QCOMPARE(toText(*makeSchedule(ScheduleKind::DualPipeV, 2, 4)),
                 std::string(
                     "placement v\n"
                     "F0.0 F1.0 F2.0 F0.1 B0.1 W0.1 F1.1 (F3.0 BW1.1) (F2.1 BW0.0) BW2.1 (F3.1 BW1.0) BW3.1 "
                     "B2.0 W2.0 B3.0 W3.0\n"
                     "F0.0 F0.1 F1.0 F1.1 F2.0 BW0.1 (F2.1 BW0.0) (F3.0 BW1.1) (F3.1 BW1.0) BW2.1 BW2.0 B3.1 "
                     "B3.0 W3.1 W3.0\n"));
    }

    void costMakespanAndPeak_equalThoseOfPyTorchsOrders() {
        struct Row {
            ScheduleKind kind;
            int p, m;
            double cost, makespan, peakChunks;
        };
        for (const Row& row :
             {Row{ScheduleKind::ZbV, 4, 8, 48, 51, 8}, Row{ScheduleKind::ZbV, 8, 32, 192, 199, 16},
              Row{ScheduleKind::DualPipeV, 4, 8, 54, 54, 9},
              Row{ScheduleKind::DualPipeV, 8, 32, 206, 206, 17}}) {
            const PipelineSchedule schedule = *makeSchedule(row.kind, row.p, row.m);
            const PlayedSchedule played = *playSchedule(schedule, kOnePerChunk);
            QCOMPARE(played.cost, row.cost);
            QCOMPARE(played.makespan, row.makespan);
            QCOMPARE(schedule.peakActivations(), std::vector(std::size_t(row.p), row.peakChunks / 2));
        }
    }

    void everyShape_isCompleteAndEnds_alsoWithFrozenParts() {
        eachVSchedule([](ScheduleKind, const PipelineSchedule& schedule, const QByteArray& name) {
            QVERIFY2(schedule.isVShaped() && !findIncomplete(schedule, ownNotation(schedule)), name);
            for (int frozen = 0; frozen < schedule.partCount(); ++frozen)
                QVERIFY2(playSchedule(freeze(schedule, frozen), kOnePerChunk).ok(), name);
        });
    }

    void formulas_equalTheSimulationWhereTheyAreGiven() {
        int given = 0;
        eachVSchedule([&](ScheduleKind kind, const PipelineSchedule& schedule, const QByteArray& name) {
            for (const PassTimes& times :
                 {kOnePerChunk, PassTimes{4, 4, 1}, PassTimes{4, 4, 3}, PassTimes{3, 5, 2}}) {
                const PipelineTheory theory =
                    pipelineTheory({kind, schedule.stageCount(), schedule.microBatches, 2, times});
                given += theory.cost.has_value();
                const double cost = playSchedule(schedule, times)->cost;
                QVERIFY2(theory.cost.value_or(cost) == cost,
                         name + " W=" + QByteArray::number(times.backwardWeight));
                for (const ClosedForm& line : theory.lines)
                    if (line.name == "activations at most")
                        QVERIFY2(line.value == std::ranges::max(schedule.peakActivations()), name);
            }
        });
        QVERIFY(given > 100);
    }

    void theTurnOfTheV_sendsNoMessage() {
        const PlayedSchedule played =
            *playSchedule(*makeSchedule(ScheduleKind::ZbV, 2, 1), PassTimes{2, 2, 0, 10});
        QCOMPARE(played.makespan, 8 + 4 * 10.0);
    }

    void wrongShapes_areRefusedWithAValidOne() {
        QVERIFY(makeSchedule(ScheduleKind::DualPipeV, 4, 7).error().ends_with("use at least 8"));
        QVERIFY(makeSchedule(ScheduleKind::ZbV, 4, 8, 3).error().starts_with("chunks: 3, expected 2"));
        QCOMPARE(scheduleKindOf("zbv"), ScheduleKind::ZbV);
        QCOMPARE(scheduleKindOf("DualPipeV"), ScheduleKind::DualPipeV);
    }

    void bothFormats_roundTripEveryFlushingSchedule() {
        const auto check = [](ScheduleKind, const PipelineSchedule& schedule, const QByteArray& name) {
            for (const std::string& text : {toText(schedule), *toCsv(schedule)}) {
                const auto back = parseSchedule(text);
                QVERIFY2(back && sameOrder(*back, schedule), name);
            }
        };
        eachVSchedule(check);
        for (const ScheduleKind kind : {ScheduleKind::Vanilla, ScheduleKind::GPipe, ScheduleKind::OneFOneB,
                                        ScheduleKind::Interleaved, ScheduleKind::ZbH1, ScheduleKind::ZbH2})
            check(kind, *makeSchedule(kind, 3, 6, kind == ScheduleKind::Interleaved ? 3 : 1),
                  nameOf(kind).data());
        const PipelineSchedule free = *parseSchedule("1F0,2F0,2B0,1B0\n0F0,3F0,3B0,0B0");
        QVERIFY(toText(free).starts_with("placement 1 0 0 1\n"));
        check({}, free, "free");
        QVERIFY(!toCsv(*makeSchedule(ScheduleKind::PipeDream, 2, 2)));
        QVERIFY(!toCsv(*makeSchedule(ScheduleKind::GPipe, 2, 2, 1, 1)));
    }

    void csv_usesPyTorchsLetters() {
        QCOMPARE(*toCsv(*makeSchedule(ScheduleKind::OneFOneB, 2, 2)),
                 std::string("0F0,0F1,0B0,0B1\n1F0,1B0,1F1,1B1\n"));
        QCOMPARE(toText(*parseSchedule("0F0,0I0,0W0")), std::string("F0 B0 W0\n"));
        QVERIFY(toCsv(*makeSchedule(ScheduleKind::DualPipeV, 2, 4))->find(",3F1,(0F3;3B1)OVERLAP_F_B,") !=
                std::string::npos);
    }

    void csv_isReadAsPeopleSaveIt() {
        const PipelineSchedule expected = *parseSchedule("F0 (F1 BW0) BW1 / F0 BW0 F1 BW1");
        for (const char* text : {"\xEF\xBB\xBF"
                                 "0F0,(0F1;0B0)OVERLAP_F_B,,0B1,\r\n,1F0,1B0,1F1,1B1\r\n\r\n",
                                 "\"0F0\";\"(0F1;0B0)OVERLAP_F_B\";\"0B1\"\n;;;\n1F0;1B0;1F1;1B1",
                                 "0f0 , (0F1, 0B0) overlap_f_b , 0B1 # first\n1F0\t1B0\t1F1\t1B1",
                                 "0F0 (0F1;0B0)OVERLAP_F_B 0B1 / 1F0  1B0 1F1 1B1"}) {
            const auto read = importSchedule(text);
            QVERIFY2(read && sameOrder(read->schedule, expected) && read->notes.empty(), text);
        }
    }

    void ignoredRowsAndActions_areReported() {
        const auto read = importSchedule(
            "My "
            "schedule\n0UNSHARD,0F0,0SEND_F0,0RECV_B0,0B0,0REDUCE_GRAD,0RESHARD\n1RECV_F0,1F0,1B0,1SEND_B0");
        QCOMPARE(toText(read->schedule), std::string("F0 BW0\nF0 BW0\n"));
        QCOMPARE(read->notes.size(), 2u);
        QVERIFY(read->notes[1].starts_with("Ignored 7 communication actions"));
    }

    void problems_nameRowColumnAndCell_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QString>("message");
        const auto row = [](const char* text, const char* message) {
            QTest::newRow(message) << text << message;
        };
        row("0F0,0B0\n\n1F0,,1X0", "row 3 (rank 1), column 3: 1X0, expected a stage, an action");
        row("0F0,0B", "row 1 (rank 0), column 2: 0B, expected");
        row("0F99999999999999999999",
            "column 1: 0F99999999999999999999, expected a micro-batch from 0 to 65535");
        row("999999F0", "column 1: 999999F0, expected a stage from 0 to 262143");
        row("262143F65535", "row 1 (rank 0), column 1: it has stage 262143, but no row has stage 0");
        row("0F65535,0B65535", "row 1 (rank 0): 0F0 is missing");
        row("0F0,0I0", "row 1 (rank 0): 0W0 is missing");
        row("0F0,0B0,0F0", "column 3: 0F0 appears twice");
        row("0F0,0B0,0W0", "column 2: 0B0 is the full backward pass; use either B or separate I and W");
        row("0F0,0B0\n0F1", "row 2 (rank 1), column 1: stage 0 is already in row 1");
        row("0F0,2F0,2B0,0B0\n1F0,1B0", "row 2 (rank 1): it has 1 stage, but rank 0 has 2");
        row("0F0,(0F1;0W0)OVERLAP_F_B", "column 2: (0F1;0W0)OVERLAP_F_B, expected a forward pass and then");
        row("0F0,0B0,0F1,0B1\n1F0,1F1,1B0,1B1",
            "row 1 (rank 0), column 2: 0B0 can never begin: it waits for 1B0 of rank 1, which comes after "
            "1F1");
        row("(0F0;0B0)OVERLAP_F_B\n1F0,1B0", "which is in the overlapped pair of 0B0");
        row("0F0,0F1,0B0,0B1\n1F1,1B1,1F2,1B2",
            "row 2 (rank 1), column 3: 1F2 is out of range; the other ranks have 2 micro-batches");
        row("F0 BW0 / F0.1 BW0", "stage 1: F0.1 is out of range; the other stages have 1 chunk");
        row("F0 (F1 BW0 BW1", "line 1, stage 0: BW0, expected an overlapped pair");
        row("F0 BW0 (F1", "the last overlapped pair has no closing bracket");
        row("placement 0 0\nF0 BW0\nF0 BW0", "line 1, placement: expected loop, v");
    }
    void problems_nameRowColumnAndCell() {
        QFETCH(QString, text);
        QFETCH(QString, message);
        const auto read = parseSchedule(text.toStdString());
        QVERIFY(!read);
        QVERIFY2(QString::fromStdString(read.error()).contains(message), read.error().c_str());
    }

    void wrongNumberInACell_isBlamedOnItsOwnRow() {
        for (const int chunks : {1, 2}) {
            const QStringList rows =
                QString::fromStdString(*toCsv(*makeSchedule(ScheduleKind::Interleaved, 2, 3, chunks)))
                    .split('\n');
            for (int rank = 0; rank < 2; ++rank)
                for (int column = 0; column < 6 * chunks; ++column)
                    for (const int digit : {0, 2})  // the stage and the micro-batch
                        for (const QChar wrong : QString("012345")) {
                            QStringList changed = rows;
                            changed[rank][4 * column + digit] = wrong;
                            if (changed == rows) continue;
                            const std::string error = parseSchedule(changed.join('\n').toStdString()).error();
                            QVERIFY2(error.starts_with("row " + std::to_string(rank + 1)), error.c_str());
                        }
        }
    }

    void vOrderWithoutItsPlacement_isRefusedWithAHint() {
        const std::string text = toText(*makeSchedule(ScheduleKind::ZbV, 2, 4));
        QVERIFY(playSchedule(*parseSchedule(text.substr(text.find('\n'))), kOnePerChunk)
                    .error()
                    .ends_with("add the line \"placement v\""));
    }

    void links_followThePlacement() {
        RunSpec spec = manualRun(*toCsv(*makeSchedule(ScheduleKind::ZbV, 3, 1)), 3);
        const std::vector<DirectedLink> chain = topologyOf(spec, 100).links;
        QCOMPARE(chain.size(), 4u);
        *stagesOf(spec) = {.schedule = ScheduleChoice::ZbV, .chunks = 2};
        QVERIFY(topologyOf(spec, 100).links == chain);
        QVERIFY(std::ranges::count(topologyOf(manualRun("0F0,0B0/2F0,2B0/1F0,1B0", 3), 100).links,
                                   DirectedLink{Rank{0}, Rank{2}}) == 1);
    }
};

RONDO_TEST(TestVSchedules)

}  // namespace tst_v_schedules

#include "tst_v_schedules.moc"
