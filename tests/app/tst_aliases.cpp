// Every released name of a command, option, benchmark or preset means the same as its standard name.
#include <QTest>

#include "app/command_line/program.h"
#include "tests/support/exhaustive.h"
#include "tests/support/programs/programs.h"
#include "tests/support/test_main.h"

namespace tst_aliases {

using namespace rondo::cli;
using namespace rondo::test;

namespace {

/// Throws if the line is refused or is another command.
template <class Options>
Options parsed(const QString& line) {
    QByteArrayList words = ("rondo-cli " + line).toUtf8().split(' ');
    std::vector<char*> arguments;
    for (QByteArray& word : words) arguments.push_back(word.data());
    return std::get<Options>(
        parseCommandLine(static_cast<int>(arguments.size()), arguments.data()).command.value());
}

}  // namespace

class TestAliases : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void commands_data() {
        QTest::addColumn<QString>("standard");
        QTest::addColumn<QString>("alias");
        for (const auto& [standard, alias] :
             {std::pair{"quantize", "shrink"}, {"infer", "ask"}, {"profile", "measure"}})
            QTest::newRow(standard) << standard << alias;
    }
    void commands() {
        QFETCH(QString, standard);
        QFETCH(QString, alias);
        const Outcome help = execute({alias, "--help"});
        QCOMPARE(help.code, 0);
        QCOMPARE(help.out, execute({standard, "--help"}).out);
        QCOMPARE(execute({alias}).code, 2);
        QCOMPARE(execute({"--help"}).out.simplified().count("Alias: " + alias + "."), 1);

        // Completion understands the alias, but suggests only the standard name.
        const QString options = execute({"--complete", alias, "--"}).out;
        QVERIFY(options.contains("--json"));
        QCOMPARE(options, execute({"--complete", standard, "--"}).out);
        const QStringList suggested = execute({"--complete", ""}).out.split('\n');
        QVERIFY(suggested.contains(standard) && !suggested.contains(alias));
    }

    void releasedCommands_printTheSameJson() {
        const QTemporaryDir folder;
        const QString model = folder.filePath("m.safetensors");
        QCOMPARE(call(quick({"--set", R"(model={"kind":"logistic"})", "--weights", model, "--quiet"})).code,
                 0);
        const Outcome shrunk = execute({"shrink", model, "--json"});
        QCOMPARE(shrunk.json()["models"].toArray().size(), 4);
        QCOMPARE(shrunk.out, execute({"quantize", model, "--json"}).out);

        // These two are handed over to rondo-trainer, which parses the alias again.
        const Outcome measured = execute({"measure", "spirals", "--json"});
        QVERIFY2(!measured.json()["layers"].toArray().isEmpty(), qPrintable(measured.err));
        const Outcome asked = execute({"ask", model, folder.filePath("none.png")});
        QCOMPARE(asked.code, 2);
        QVERIFY2(asked.err.contains("none.png"), qPrintable(asked.err));
    }

    void options() {
        for (const char* line : {"run a --world-size 3 --timeout 7", "run a --world 3 --within 7"}) {
            QCOMPARE(parsed<RunOptions>(line).gloo.world.value_or(0), 3);
            QCOMPARE(parsed<RunOptions>(line).gloo.within, 7);
        }
        for (const char* line : {"infer m i --no-invert", "ask m i --as-it-is"})
            QVERIFY(parsed<InferOptions>(line).noInvert);
        for (const char* flag : {"--no-reconnect", "--once"})
            QVERIFY(parsed<WorkerOptions>(QString("worker --join a --code b ") + flag).once);
        for (const char* line : {"bench allreduce --transport ws", "bench allreduce --over ws"})
            QCOMPARE(parsed<BenchOptions>(line).over, std::string("ws"));
    }

    void benchmarks() {
        for (const auto& [standard, alias] : {std::pair{"robust-aggregation", "defences"},
                                              {"secure-aggregation", "masks"},
                                              {"secure-aggregation", "Masks"},
                                              {"allreduce", "all-reduce"},
                                              {"allreduce", "all_reduce"}})
            for (const char* name : {standard, alias})
                QCOMPARE(parsed<BenchOptions>(QString("bench ") + name).name, std::string(standard));
    }

    void presets_data() {
        QTest::addColumn<QString>("standard");
        QTest::addColumn<QString>("alias");
        for (const auto& [standard, alias] : {std::pair{"byzantine-clients", "liars"},
                                              {"secure-aggregation", "masks"},
                                              {"differential-privacy", "private-clients"},
                                              {"gradient-inversion", "curious-server"},
                                              {"simulated-ring-8", "virtual-ring-8"},
                                              {"serve-model-parallel", "serve-parts"},
                                              {"local-epochs", "local-work"},
                                              {"gossip-non-iid", "gossip-own-digits"},
                                              {"pipeline-unbalanced", "pipeline-badly-cut"},
                                              {"on-device-inference", "phones-offline"}})
            QTest::newRow(standard) << standard << alias;
    }
    void presets() {
        SKIP_UNLESS_ROW("secure-aggregation", "gradient-inversion", "simulated-ring-8",
                        "serve-model-parallel");
        QFETCH(QString, standard);
        QFETCH(QString, alias);
        const Outcome expected = execute({"predict", standard, "--json"});
        QVERIFY2(expected.code == 0, qPrintable(expected.err));
        QCOMPARE(execute({"predict", alias, "--json"}).out, expected.out);
        QCOMPARE(execute({"predict", kRuns + alias + ".json", "--json"}).out, expected.out);
    }
};

RONDO_TEST(TestAliases)

}  // namespace tst_aliases

#include "tst_aliases.moc"
