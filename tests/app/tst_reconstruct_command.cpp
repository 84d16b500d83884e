// `rondo-cli reconstruct`, and the same question to the training process of a window.
#include "tests/support/exhaustive.h"
#include "tests/support/programs/engine_program.h"
#include "tests/support/test_main.h"

namespace tst_reconstruct_command {

using namespace rondo;
using namespace rondo::test;

class TestReconstructCommand : public QObject {
    Q_OBJECT
    static QStringList oneImage(const QStringList& more = {}) {
        return QStringList{"reconstruct", "welcome",
                           "--set",       "algorithm={\"kind\":\"large_batch\",\"clients\":10}",
                           "--set",       "model.kind=mlp",
                           "--set",       "data.train=100",
                           "--set",       "batch=1"} +
               more;
    }
  private Q_SLOTS:
    void reconstruction_isPrinted_withItsError() {
        const Outcome drawn = call(oneImage());
        QVERIFY2(drawn.code == 0, qPrintable(drawn.err));
        QVERIFY2(drawn.out.contains("0.0000 after 1 iteration"), qPrintable(drawn.out));
        QVERIFY(drawn.out.contains("can reconstruct"));
        for (const QString& line : drawn.out.split('\n').first(14)) {
            const QStringList pictures = line.split("   |   ");
            QCOMPARE(pictures.size(), 2);
            QCOMPARE(pictures[0], pictures[1]);
        }
        const Outcome json = call(oneImage({"--json", "--client", "3"}));
        QCOMPARE(json.json()["client"].toInt(), 3);
        QCOMPARE(json.json()["guessed"].toArray(), json.json()["original"].toArray());
        QCOMPARE(json.json()["guessed"].toArray().size(), 784);
    }

    void wrongClients_andRunsWithoutAny_areNamed() {
        SKIP_UNLESS_EXHAUSTIVE();
        const Outcome wrong = call(oneImage({"--client", "10"}));
        QCOMPARE(wrong.code, 2);
        QVERIFY2(wrong.err.contains("client: 10, expected 0 to 9"), qPrintable(wrong.err));
        const Outcome none = call({"reconstruct", "welcome"});
        QCOMPARE(none.code, 2);
        QVERIFY2(none.err.contains("a server that receives individual updates"), qPrintable(none.err));
    }

    void window_isAnsweredBeforeAnyRun() {
        RunSpec spec;
        spec.batch = 1;
        spec.data = DigitsData{100, 10};
        spec.algorithm = LargeBatchAlgorithm{{.clients = 10}};
        spec.stop.rounds = 1;
        Engine engine;
        engine.send(ReconstructPicture{5, 2, toText(spec)});
        QVERIFY(engine.until([&] { return !engine.guesses.empty(); }));
        QCOMPARE(engine.guesses[0].question, std::int64_t{5});
        QVERIFY2(engine.guesses[0].distance < 1e-9, engine.guesses[0].text.c_str());
        QCOMPARE(engine.leave(), 0);
    }
};

RONDO_TEST(TestReconstructCommand)

}  // namespace tst_reconstruct_command

#include "tst_reconstruct_command.moc"
