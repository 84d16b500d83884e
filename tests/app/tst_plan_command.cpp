// rondo-cli plan, and running the settings that it prints.
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_plan_command {

using namespace rondo::test;

QStringList words(const char* line) {
    return QString(line).split(' ');
}

class TestPlanCommand : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

  private Q_SLOTS:
    void aFixedPlan_isPrintedWithItsTime_evenIfItDoesNotFit() {
        const Outcome outcome =
            call(words("plan --json --layers 48 --width 6144 --heads 64 --sequence 2048 --vocabulary 51200 "
                       "--device a100-80gb --devices 8 --machine-gbit 1600 --batch 4 --tp 8 --pp 1 "
                       "--micro-batch 4 --chunks 1 --zero 0 --recompute none --sequence-parallel off"));
        QVERIFY2(outcome.code == 0, qPrintable(outcome.err));
        const QJsonArray plans = outcome.json()["plans"].toArray();
        QCOMPARE(plans.size(), 1);
        QCOMPARE(plans[0]["fits"].toBool(true), false);
        QCOMPARE(plans[0]["memory"]["activations"].toDouble(), 59.25 * (1 << 30));
        QVERIFY(plans[0]["step_seconds"].toDouble() > 0 && plans[0]["dp"] == 1);
        QVERIFY(outcome.json()["advice"].toString().contains("Other choices fit"));
    }

    void theBestPlanOn16384Gpus_runsAsEstimated() {
        const QString file = folder_.filePath("best.json");
        const QJsonObject planned = call(words("plan --json --top 1 --model llama3-405b --device h100 "
                                               "--devices 16384 --batch 2048 --save")
                                         << file)
                                        .json();
        QCOMPARE(planned["parameters"].toInteger(), 405'853'388'800);
        const QJsonValue best = planned["plans"][0];
        QCOMPARE(best["settings"].toObject(), jsonIn(file));
        const QJsonObject report = call({"run", file, "--json"}).json();
        QVERIFY(std::abs(report["seconds"].toDouble() / best["step_seconds"].toDouble() - 1) < 0.05);
        QCOMPARE(report["large_model"]["gpus"].toInt(), 16'384);
        QCOMPARE(report["memory"]["per_rank"][best["memory"]["stage"].toInt()]["peak"],
                 best["memory"]["peak"]);
    }

    void aPlanWithExpertAndContextRanks_runsAsEstimated() {
        const QString file = folder_.filePath("experts.json");
        const QJsonObject planned =
            call(words("plan --json --top 1 --model mixtral-8x7b --sequence 32768 --device h200 "
                       "--devices 64 --batch 64 --ep 8 --cp 2 --save")
                 << file)
                .json();
        QCOMPARE(planned["active_parameters"].toInteger(), 12'879'925'248);
        const QJsonValue best = planned["plans"][0];
        QVERIFY(best["ep"] == 8 && best["cp"] == 2 && best["time"]["expert_parallel"].toDouble() > 0);
        const QJsonObject report = call({"run", file, "--json"}).json();
        QVERIFY(std::abs(report["seconds"].toDouble() / best["step_seconds"].toDouble() - 1) < 0.05);
        QCOMPARE(report["large_model"]["gpus"].toInt(), 64);
    }

    void aTokenBudgetAndAPrice_giveDaysAndCost() {
        const QJsonObject planned = call(words("plan --json --model gpt2 --tokens 1.5T --price 2.5")).json();
        const QJsonValue plan = planned["plans"][0];
        const double hours = 1.5e12 / (64 * 1024) * plan["step_seconds"].toDouble() / 3600;
        QCOMPARE(plan["days"].toDouble(), hours / 24);
        QCOMPARE(plan["cost"].toDouble(), hours * 8 * 2.5);
        QVERIFY(planned["recommended"][0]["plan"]["cost"].toDouble() > 0);
    }

    void badInput_namesItsOption_data() {
        QTest::addColumn<QString>("options");
        QTest::addColumn<QString>("message");
        const auto row = [](const char* options, const char* message) {
            QTest::newRow(options) << options << message;
        };
        row("--model gpt3 --devices 40 --tp 5",
            "--tp: 5 does not divide the 96 attention heads; the nearest valid values are 4 and 8");
        row("--model gpt2 --tokens many", "expected a number such as 300B");
        row("--model gpt2 --tokens 0", "--tokens: 0, expected");
        row("--model gpt2 --price 2", "add --tokens");
        row("--model gpt2 --shard-group 3", "--shard-group: 3 does not divide the 8 replicas");
        row("--model gpt2 --part head_size=0", "--part: head_size: 0, expected");
        row("--model gpt5", "llama3-405b");
        row("--layers 2 --width 64", "--heads: missing");
        row("--model gpt2 --layers 5000", "--layers: 5000, expected");
        row("--model gpt2 --machine-gbit 0", "--machine-gbit: 0, expected");
        row("--model gpt2 --tflops -1", "--tflops: -1, expected");
        row("--model gpt2 --memory-gb 0", "--memory-gb: 0, expected");
        row("--model gpt2 --device p100", "expected a100-80gb, a100-40gb, h100-80gb, h200, b200, l40s");
        row("--model gpt2 --weight-bits 4", "--weight-bits: quantised weights are frozen");
        row("--model gpt2 --lora 8 --weight-bits 6", "--weight-bits: 6, expected 4, 8 or 16");
        row("--model gpt2 --lora-targets all", "set --lora");
        row("--model gpt2 --optimizer-bits 16", "--optimizer-bits: 16, expected 8 or 32");
        row("--model gpt2 --gradient-bits 8", "--gradient-bits: 8, expected 16 or 32");
        row("--model gpt2 --ep 2", "--ep: the model has no experts");
        row("--model gpt2 --cp 0", "--cp: 0, expected");
        row("--model gpt2 --lora 0", "--lora: 0, expected");
        row("--model gpt2 --zero 4", "--zero: 4, expected 0 to 3");
    }
    void badInput_namesItsOption() {
        QFETCH(QString, options);
        QFETCH(QString, message);
        const Outcome outcome = call(("plan " + options).split(' '));
        QCOMPARE(outcome.code, 2);
        QVERIFY2(outcome.err.contains(message), qPrintable(outcome.err));
    }

    void saving_neverOverwritesTheModelsConfig() {
        const QString config = folder_.filePath("config.json");
        const QByteArray bytes =
            R"({"model_type": "gpt2", "n_layer": 2, "n_embd": 64, "n_head": 2, "n_ctx": 8, "vocab_size": 9})";
        QFile file(config);
        QVERIFY(file.open(QIODevice::WriteOnly) && file.write(bytes) > 0 && file.flush());
        QCOMPARE(call({"plan", "--model", folder_.path()}).code, 0);
        QCOMPARE(call({"plan", "--model", folder_.path(), "--save", config}).code, 2);
        QCOMPARE(QFileInfo(config).size(), bytes.size());
    }

    void theDefaultAnswer_fitsOnAScreen_andItsOffersCanBeTyped() {
        QVERIFY(call(words("plan --model llama3-70b --device h100 --devices 256")).out.count('\n') <= 24);
        const QStringList question =
            words("plan --model llama2-13b --device rtx4090 --devices 1 --sequence 1024");
        const QString advice = call(question).out;
        QVERIFY(!advice.contains("Gbit") && advice.contains("For QLoRA, add "));
        const QStringList options = advice.section("For QLoRA, add ", 1).section('.', 0, 0).split(' ');
        QCOMPARE(call(question + options << "--json").json()["recommended"].toArray().size(), 1);
    }

    void theManual_listsTheCurrentErrors() {
        QFile page(sourcePath("resources/manual/planner-accuracy.md"));
        QVERIFY(page.open(QIODevice::ReadOnly));
        const QString text = QString::fromUtf8(page.readAll()).remove('|').replace(u'−', '-').simplified();
        const QStringList rows = QString(call(words("plan --measurements")).out)
                                     .section("Their mean error", 1)
                                     .split('\n', Qt::SkipEmptyParts);
        QCOMPARE(rows.size(), 5);
        for (const QString& row : rows) QVERIFY2(text.contains(row.simplified()), qPrintable(row));
    }
};

RONDO_TEST(TestPlanCommand)

}  // namespace tst_plan_command

#include "tst_plan_command.moc"
