// What recordings become as files of other programs. tests/app/tst_export reads them as those programs do.
#include <QTest>

#include "engine/exports/run_export.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/samples/one_of_each.h"
#include "tests/support/test_main.h"

namespace tst_exports {

using namespace rondo;
using rondo::test::madeRun;
using rondo::test::stamp;

namespace {

std::string exported(std::unique_ptr<RunExport> run, const std::vector<Event>& events) {
    std::string bytes;
    for (const Event& event : events) {
        run->take(event);
        bytes += run->takeBytes();
    }
    run->finish();
    return bytes + run->takeBytes();
}

int countOf(const std::string& text, const std::string& part) {
    return static_cast<int>(QByteArray::fromStdString(text).count(part.c_str()));
}

Evaluated evaluated(int step, double testLoss, double accuracy) {
    return {stamp(-1, 0, 1'500'000'000), step, 1.0, testLoss, accuracy, 80};
}

StepCompleted completed(int index, std::int64_t at, double loss) {
    return {stamp(-1, 0, at), index, index / 2, loss, 32, std::int64_t{40} * (index + 1)};
}

}  // namespace

class TestExports : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void curve_hasALineForEachStep_withItsEvaluation() {
        // An evaluation may be published before its step is complete everywhere.
        const std::string table =
            exported(csvExport(CsvTable::Curve), {completed(0, 1'000'000'000, 2.5), evaluated(2, 0.75, 0.5),
                                                  completed(1, 1'250'000'000, std::nan(""))});
        QCOMPARE(QString::fromStdString(table),
                 "step,epoch,seconds,samples,payload_bytes,train_loss,test_loss,test_accuracy\r\n"
                 "1,1,1,32,40,2.5,,\r\n"
                 "2,1,1.25,32,80,,0.75,0.5\r\n");
    }
    void repeatedSteps_countOnce() {
        // A run that has lost a part of its model goes back to its checkpoint.
        const std::string table = exported(csvExport(CsvTable::Curve),
                                           {completed(0, 1, 3), completed(1, 2, 2), completed(1, 3, 1)});
        QCOMPARE(countOf(table, "\r\n"), 3);
        QVERIFY2(table.find("2,1,3e-09,32,80,1,") != std::string::npos, table.c_str());
    }
    void spans_areExactToTheNanosecond() {
        const Span span{stamp(3, 0, 2'000'000'001),
                        Phase::BackwardInput,
                        Lane::Compute,
                        true,
                        0,
                        kNone,
                        Nanoseconds{1'500'000'000},
                        7,
                        kNone,
                        Rank{kNone}};
        QCOMPARE(QString::fromStdString(exported(csvExport(CsvTable::Spans), {span})).section("\r\n", 1),
                 "3,compute,backward,1,7,,,,1.5,2.000000001\r\n");
    }
    void links_areThoseOfTheReport_whichHasUnrecordedMessagesToo() {
        Message message;
        message.to = message.stamp.rank = Rank{1};
        message.payloadBytes = 10;
        message.wireBytes = 12;
        const std::vector<Event> cut{message, message};
        QCOMPARE(QString::fromStdString(exported(csvExport(CsvTable::Links), cut)).section("\r\n", 1),
                 "0,1,2,20,24\r\n");
        std::vector<Event> whole = cut;
        whole.push_back(RunEnded{{}, RunState::Finished, R"({"traffic":{"links":[
            {"from":0,"to":1,"payload_bytes":30,"wire_bytes":36,"messages":3}]}})"});
        QCOMPARE(QString::fromStdString(exported(csvExport(CsvTable::Links), whole)).section("\r\n", 1),
                 "0,1,3,30,36\r\n");
    }

    void everyEvent_isTaken_alsoWithValuesAtTheEdges() {
        const std::vector<Event> edges = rondo::test::oneOfEach();
        QVERIFY(!exported(perfettoExport(), edges).empty());
        QVERIFY(!exported(tensorboardExport(), edges).empty());
        for (const CsvTable table : {CsvTable::Curve, CsvTable::Spans, CsvTable::Links})
            QVERIFY(!exported(csvExport(table), edges).empty());
        const std::string picture = exported(svgExport(), edges);
        QVERIFY(picture.find("nan") == std::string::npos && picture.find("inf") == std::string::npos);
        QVERIFY(!exported(svgExport(), {}).empty());
    }

    void picture_escapesText() {
        RunStarted started;
        started.spec = R"({"name": "<script>&\u0007"})";
        const std::string picture = exported(svgExport(), {started});
        QVERIFY2(picture.find(">&lt;script&gt;&amp;?<") != std::string::npos, picture.c_str());
    }
    void pictureOfALongRun_isSmall() {
        // 100,000 steps, and 400,000 spans in one of them.
        std::vector<Event> events = madeRun(100'000);
        for (int i = 0; i < 400'000; ++i) {
            Span span;
            span.stamp.rank = Rank{i % 20};
            span.step = 2;
            span.phase = i % 3 ? Phase::Forward : Phase::Wait;
            span.begin = Nanoseconds{i * 1000};
            span.stamp.at = Nanoseconds{i * 1000 + 18'000};
            events.push_back(span);
        }
        const std::string picture = exported(svgExport(), events);
        QVERIFY2(picture.size() < 700'000, qPrintable(QString::number(picture.size())));
        QVERIFY(picture.find("first 16 of 20 ranks") != std::string::npos);
    }
    void chosenSteps_areDrawn() {
        std::vector<Event> events;
        for (int step = 0; step < 9; ++step) {
            Span span;
            span.step = step;
            span.begin = Nanoseconds{step * 1000};
            span.stamp.at = Nanoseconds{step * 1000 + 900};
            events.push_back(span);
        }
        QVERIFY(exported(svgExport(), events).find(">Steps 2 to 4<") != std::string::npos);
        QVERIFY(exported(svgExport(StepRange{6, 7}), events).find(">Steps 6 to 7<") != std::string::npos);
        QVERIFY(exported(svgExport(StepRange{60, 70}), events).find("no timeline for these steps") !=
                std::string::npos);
        QVERIFY(exported(svgExport(), {events.front()}).find(">Step 1<") != std::string::npos);
    }
};

RONDO_TEST(TestExports)

}  // namespace tst_exports

#include "tst_exports.moc"
