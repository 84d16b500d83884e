// The grid of a sweep, and the table and summaries it ends with.
#include <QTest>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <limits>

#include "engine/settings/run_spec_json.h"
#include "engine/studies/sweep.h"
#include "engine/studies/sweep_table.h"
#include "tests/support/test_main.h"

namespace tst_sweep {

using namespace rondo;

namespace {

using Texts = std::vector<std::string>;

Sweep sweepOf(const Texts& axes) {
    return *Sweep::parse(axes);
}

boost::json::value settings() {
    return boost::json::parse(R"({"stop": {"steps": 1}, "data": {"kind": "moons"}})");
}

SweepRow row(const Texts& values, std::optional<double> accuracy, double seconds = 1,
             RunState status = RunState::Finished) {
    SweepRow made{values, status, {}};
    made.metrics[Metric::Steps] = 10;
    made.metrics[Metric::Traffic] = 400;
    made.metrics[Metric::Seconds] = seconds;
    made.metrics[Metric::TestAccuracy] = accuracy;
    made.metrics[Metric::TrainLoss] = 0.25;
    return made;
}

}  // namespace

class TestSweep : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void grid_isEveryValueWithEveryOther_theLastKeyFirst() {
        const Sweep sweep = sweepOf({"workers=2,4", "batch=8,16,32"});
        QCOMPARE(sweep.runs(), 6u);
        QCOMPARE(sweep.keys(), (Texts{"workers", "batch"}));
        Texts names;
        for (std::size_t run = 0; run < 6; ++run) names.push_back(sweep.nameOf(run));
        QCOMPARE(names, (Texts{"workers=2 batch=8", "workers=2 batch=16", "workers=2 batch=32",
                               "workers=4 batch=8", "workers=4 batch=16", "workers=4 batch=32"}));
    }

    void values_areSplitAtTheirOwnCommas_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QStringList>("values");
        const auto row = [](const char* text, const QStringList& values) {
            QTest::newRow(text) << QString(text) << values;
        };
        row("a=1", {"1"});
        row("a=1..4", {"1", "2", "3", "4"});
        row("a=3..3", {"3"});
        row("a=-1..1,7", {"-1", "0", "1", "7"});
        row("a=[1,2],[3]", {"[1,2]", "[3]"});
        row("a={\"k\":[1,2]},{\"k\":\"x,y\"}", {"{\"k\":[1,2]}", "{\"k\":\"x,y\"}"});
        row("a=\"q,\\\",r\",s", {"\"q,\\\",r\"", "s"});
        row("a=0.1..0.5", {"0.1..0.5"});  // no range of whole numbers: a word, which settings refuse
        row("a=b=c,d", {"b=c", "d"});
        row("name=01,02", {"01", "02"});
        row("name=run,01", {"run", "01"});
    }
    void values_areSplitAtTheirOwnCommas() {
        QFETCH(QString, text);
        QFETCH(QStringList, values);
        const Sweep sweep = sweepOf({text.toStdString()});
        QStringList found;
        for (std::size_t run = 0; run < sweep.runs(); ++run)
            found << QString::fromStdString(sweep.valuesOf(run)[0]);
        QCOMPARE(found, values);
    }

    void invalidSweep_isRefusedWithItsText_data() {
        QTest::addColumn<QStringList>("axes");
        QTest::addColumn<QString>("message");
        const auto row = [](const char* name, const QStringList& axes, const char* message) {
            QTest::newRow(name) << axes << QString(message);
        };
        row("no values", {"workers"}, "--sweep: workers: expected key=value,value");
        row("no key", {"=1,2"}, "--sweep: =1,2: expected key=value,value");
        row("empty", {"workers="}, "a value is empty");
        row("empty between", {"workers=1,,2"}, "--sweep: workers=1,,2: a value is empty");
        row("backwards", {"seed=5..1"}, "--sweep: seed=5..1: the range 5..1 must start");
        row("value twice", {"seed=1..3,2"}, "2 is given twice");
        row("key twice", {"seed=1", "batch=1", "seed=2"}, "--sweep: seed is given twice");
        row("long range", {"seed=1..10001"}, "--sweep: the sweep has more than 10000 runs");
        row("longest range", {"seed=-9223372036854775808..9223372036854775807"},
            "--sweep: the sweep has more than 10000 runs");
        row("large grid", {"seed=1..101", "batch=1..100"}, "--sweep: the sweep has more than 10000 runs");
        row("decimal comma", {"optimizer.learning_rate=0,05"}, "values 0 and 05; write 0.05");
        row("decimal commas", {"optimizer.learning_rate=0,1,0,2"}, "0 is given twice (commas separate");
        row("key twice, otherwise written", {"evaluate_every=1", "evaluate-every=2"}, "is given twice");
        row("ranges together", {"seed=1..6000,10001..15000"}, "--sweep: the sweep has more than 10000 runs");
    }
    void invalidSweep_isRefusedWithItsText() {
        QFETCH(QStringList, axes);
        QFETCH(QString, message);
        Texts texts;
        for (const QString& axis : axes) texts.push_back(axis.toStdString());
        const auto sweep = Sweep::parse(texts);
        QVERIFY(!sweep);
        QVERIFY2(sweep.error().find(message.toStdString()) != std::string::npos, sweep.error().c_str());
    }

    void mostRunsAllowed_areAllowed() {
        QCOMPARE(sweepOf({"seed=1..100", "batch=1..100"}).runs(), std::size_t{10'000});
    }

    void specs_areTheSettingsWithTheirValues() {
        const auto specs = sweepOf({"workers=2,3", "algorithm.collective=tree,naive"}).specsFrom(settings());
        QVERIFY2(specs.ok(), specs ? "" : specs.error().c_str());
        QCOMPARE(specs->size(), 4u);
        QCOMPARE((*specs)[2].workers, 3);
        QCOMPARE(std::get<AllReduceAlgorithm>((*specs)[3].algorithm).collective, Collective::Naive);
        QVERIFY(std::holds_alternative<MoonsData>((*specs)[3].data));
    }

    void sweepOverTeachers_mayHaveARunWithoutOne() {
        const auto specs =
            sweepOf({"distill.from=\"\",a.safetensors", "distill.weight=0.5,1"}).specsFrom(settings());
        QVERIFY2(specs.ok(), specs ? "" : specs.error().c_str());
        QCOMPARE((*specs)[1].distill.from, std::string());
        QCOMPARE((*specs)[2].distill.from, std::string("a.safetensors"));
        const auto forgotten = sweepOf({"distill.weight=0.5,1"}).specsFrom(settings());
        QVERIFY(!forgotten && forgotten.error().find("distill.teacher: missing") != std::string::npos);
    }

    void oneBadCombination_refusesTheSweepAndNamesIt() {
        const auto one = sweepOf({"workers=2,4", "batch=8,-1"}).specsFrom(settings());
        QVERIFY(!one);
        QCOMPARE(one.error(), std::string("--sweep workers=2 batch=-1: batch: -1, expected 1 to 1000000\n"
                                          "--sweep: 2 of 4 runs have invalid settings"));
        const auto comma = sweepOf({"optimizer.learning_rate=0,5"}).specsFrom(settings());
        QVERIFY2(comma.error().find("with a point: 0.5") != std::string::npos, comma.error().c_str());
        QVERIFY(!sweepOf({"wrkers=2"}).specsFrom(settings()));
        QVERIFY(!sweepOf({"workers.x=2"}).specsFrom(*withAssignment(settings(), "workers=3")));
    }

    void cellsForSpreadsheets_stayText() {
        SweepTable table({"name", "optimizer.momentum"});
        const std::string line = table.csvLine(row({"=1+1", "-0.5"}, 0.5));
        QVERIFY2(line.starts_with("'=1+1,-0.5,10,"), line.c_str());
        QVERIFY(table.csvLine(row({"", "a;b"}, 0.5)).starts_with(",\"a;b\",10,"));
    }

    void groups_summariseRowsThatDifferInTheirSeedOnly() {
        SweepTable table({"workers", "seed"});
        table.add(row({"2", "1"}, 0.5, 3));
        table.add(row({"2", "2"}, 0.75, 1));
        table.add(row({"2", "3"}, 0.25, 2));
        table.add(row({"4", "1"}, 1.0, 5));
        table.add(row({"4", "2"}, {}, 900, RunState::Failed));
        table.add(row({"4", "3"}, 0.0, 900, RunState::Stopped));
        const auto groups = table.groups();
        QCOMPARE(groups.size(), 2u);
        QCOMPARE(groups[0].values, Texts{"2"});
        QCOMPARE(groups[0].finished.size(), 3u);
        QCOMPARE(groups[0].summaries.at(Metric::TestAccuracy)->mean, 0.5);
        QCOMPARE(groups[0].summaries.at(Metric::TestAccuracy)->deviation, 0.25);
        QCOMPARE(groups[0].summaries.at(Metric::TestAccuracy)->least, 0.25);
        QCOMPARE(groups[0].summaries.at(Metric::TestAccuracy)->most, 0.75);
        QCOMPARE(groups[0].summaries.at(Metric::Seconds)->mean, 2.0);
        QCOMPARE(groups[1].finished.size(), 1u);  // the others didn't finish
        QCOMPARE(groups[1].summaries.at(Metric::Seconds)->most, 5.0);
    }

    void groups_areOfSeedsOnly_andShowMissingValues() {
        SweepTable other({"workers"});
        other.add(row({"2"}, 0.5));
        QVERIFY(other.groupsJson().empty());

        SweepTable table({"seed"});
        table.add(row({"1"}, 0.5, 1, RunState::Failed));
        QCOMPARE(table.groups()[0].finished.size(), 0u);
        QVERIFY(!table.groups()[0].summaries.at(Metric::Seconds));
        table.add(row({"2"}, {}));
        QVERIFY(!table.groups()[0].summaries.at(Metric::TestAccuracy));
        QVERIFY(table.groups()[0].summaries.at(Metric::TrainLoss));

        SweepTable diverged({"seed"});
        diverged.add(row({"1"}, 0.5));
        diverged.add(row({"2"}, std::numeric_limits<double>::quiet_NaN()));
        QVERIFY(std::isnan(diverged.groups()[0].summaries.at(Metric::TestAccuracy)->least));
        QCOMPARE(boost::json::serialize(diverged.groupsJson()[0].at("test_accuracy")),
                 std::string(R"({"mean":null,"std":null,"min":null,"max":null})"));
    }

    void csv_isQuotedWhereItMustBe() {
        SweepTable table({"model", "workers"});
        QCOMPARE(table.csvHeader(),
                 std::string(
                     "model,workers,steps,seconds,payload_bytes,test_accuracy,"
                     "train_loss,status,error,macro_f1,test_loss,compute_seconds,communication_seconds\r\n"));
        QCOMPARE(table.csvLine(row({R"({"kind":"mlp","hidden":[1,2]})", "2"}, 0.1, 0.3)),
                 std::string(R"("{""kind"":""mlp"",""hidden"":[1,2]}",2,10,0.3,400,0.1,0.25,finished,,,,,)"
                             "\r\n"));
        SweepRow failed = row({"", "2"}, {}, 0, RunState::Failed);
        failed.error = "line\nand another";
        failed.metrics[Metric::TrainLoss].reset();
        QCOMPARE(table.csvLine(failed), std::string(",2,10,0,400,,,failed,\"line\nand another\",,,,\r\n"));
    }

    void json_hasValuesAsTheSettingsHaveThem() {
        SweepTable table({"workers", "algorithm.collective"});
        table.add(row({"2", "tree"}, 0.5));
        QCOMPARE(
            boost::json::serialize(table.json()),
            std::string(
                R"([{"workers":2,"algorithm.collective":"tree","steps":10,"seconds":1E0,)"
                R"("payload_bytes":400,"test_accuracy":5E-1,"train_loss":2.5E-1,)"
                R"("macro_f1":null,"test_loss":null,"compute_seconds":null,"communication_seconds":null,"status":"finished"}])"));
        QVERIFY(table.groupsJson().empty());
    }

    void text_hasOneLineARunInColumns() {
        SweepTable table({"name", "seed"});
        table.add(row({"α", "1"}, 0.5));
        SweepRow failed = row({"longer", "2"}, {}, 0, RunState::Failed);
        failed.error = "two\nlines";
        table.add(failed);
        const QStringList lines = QString::fromStdString(table.text()).split('\n');
        QCOMPARE(lines[1], QString("α       1        10        1            400         0.5000      0.2500   "
                                   "      -          -                -                      -  finished"));
        QVERIFY(lines[2].endsWith("failed: two lines"));
        QCOMPARE(lines[0].indexOf("steps") + 5, lines[1].indexOf("10") + 2);
        QVERIFY(lines.filter(QRegularExpression("^longer +0 of 1( +-)+$")).size() == 1);
        QVERIFY(lines.filter(QRegularExpression("^α +1 +1 +0.5000 +0.2500")).size() == 1);
    }
};

RONDO_TEST(TestSweep)

}  // namespace tst_sweep

#include "tst_sweep.moc"
