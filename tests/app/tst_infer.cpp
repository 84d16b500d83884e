// `rondo-cli infer`, and the same questions to the training process of a window.
#include "tests/support/exhaustive.h"
#include "tests/support/programs/engine_program.h"
#include "tests/support/test_main.h"

namespace tst_infer {

using namespace rondo;
using namespace rondo::test;

namespace {

/// A grey picture of 56 × 56 points with a stroke from top to bottom, as BMP.
void drawStroke(const QString& file, char ground, char stroke) {
    constexpr int kSide = 56;
    QByteArray bytes("BM");
    const auto number = [&](quint32 value, int size) {
        for (int i = 0; i < size; ++i) bytes.append(static_cast<char>(value >> (8 * i)));
    };
    number(54 + 3 * kSide * kSide, 4);
    for (const quint32 value : {0, 54, 40, kSide, kSide}) number(value, 4);
    number(1, 2);
    number(24, 2);
    for (int i = 0; i < 6; ++i) number(0, 4);
    for (int y = 0; y < kSide; ++y)
        for (int x = 0; x < kSide; ++x)
            bytes.append(3, x >= 26 && x < 30 && y >= 8 && y < 48 ? stroke : ground);
    QFile out(file);
    QVERIFY(out.open(QIODevice::WriteOnly));
    out.write(bytes);
}

}  // namespace

class TestInfer : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void pictures_areTurnedToLightOnDark() {
        SKIP_UNLESS_EXHAUSTIVE();
        const QTemporaryDir folder;
        const QString model = folder.filePath("m.safetensors"), onWhite = folder.filePath("white.bmp"),
                      onBlack = folder.filePath("black.bmp");
        QCOMPARE(call(quick({"--weights", model, "--quiet"})).code, 0);
        drawStroke(onWhite, '\xff', '\0');
        drawStroke(onBlack, '\0', '\xff');
        const Outcome white = execute({"infer", model, onWhite, "--json"});
        QVERIFY2(white.code == 0, qPrintable(white.err));
        QCOMPARE(white.json()["shares"].toArray().size(), 10);
        QCOMPARE(white.out, execute({"infer", model, onBlack, "--json"}).out);
        QVERIFY(white.out != execute({"infer", model, onWhite, "--json", "--no-invert"}).out);
        const Outcome missing = execute({"infer", model, folder.filePath("none.png")});
        QCOMPARE(missing.code, 2);
        QVERIFY2(missing.err.contains("none.png"), qPrintable(missing.err));
    }

    void window_isAnsweredDuringARun() {
        Engine engine;
        RunSpec spec;
        spec.workers = 2;
        spec.data = DigitsData{.train = 600, .test = 100};
        spec.model = MlpModel{.hidden = {20}};
        spec.stop.steps = 1'000'000;
        spec.evaluateEvery = 0;
        engine.send(StartRun{toText(spec), {}});
        QVERIFY(engine.until([&] { return engine.steps > 3; }));
        engine.send(AskModel{.question = 7, .sample = std::vector<double>(784, 0.1), .text = {}});
        QVERIFY(engine.until([&] { return !engine.answers.empty(); }));
        QCOMPARE(engine.answers[0].question, std::int64_t{7});
        QCOMPARE(engine.answers[0].shares.size(), std::size_t{10});
        engine.send(ExamineModel{});
        QVERIFY(engine.until([&] { return !engine.looks.empty(); }));
        QCOMPARE(engine.looks[0].problem, std::string());
        QVERIFY(engine.looks[0].step >= engine.answers[0].step);
        QVERIFY(engine.ends.empty());
        QCOMPARE(engine.leave(), 0);
    }
};

RONDO_TEST(TestInfer)

}  // namespace tst_infer

#include "tst_infer.moc"
