// A trained model in integers: what it computes stays close to floats, the C file gives exactly the same, and
// what a device needs is what the file has.
#include <QProcess>
#include <QRegularExpression>
#include <QStandardPaths>
#include <QTemporaryDir>
#include <QTest>
#include <cmath>

#include "engine/base/random.h"
#include "engine/quantization/c_export.h"
#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"

namespace tst_quantization {

using namespace rondo;

namespace {

struct Made {
    ModelPlan plan;
    std::vector<float> weights;
    Samples samples;
};

/// A model with weights of the size that training begins with, and random samples.
Made make(const ModelSpec& spec, const SampleShape& shape, std::int64_t samples = 30) {
    Made made{planModel(spec, shape), {}, {}};
    Random random(7);
    const auto draw = [&] { return static_cast<float>(random.uniform()) * 2 - 1; };
    for (const LayerPlan& layer : made.plan.layers)
        for (const OpPlan& op : layer.ops)
            for (const TensorPlan& tensor : op.tensors) {
                const std::int64_t inputs = tensor.elements() / tensor.shape.front();
                for (std::int64_t i = 0; i < tensor.elements(); ++i)
                    made.weights.push_back(tensor.name.ends_with("running_var")
                                               ? 1 + draw() / 2
                                               : draw() * std::sqrt(3.0F / static_cast<float>(inputs)));
            }
    made.samples.shape = shape;
    made.samples.labels.resize(static_cast<std::size_t>(samples));
    for (std::int64_t i = 0; i < samples * shape.features(); ++i)
        if (shape.isPoint())
            made.samples.values.push_back(3 * draw());
        else
            made.samples.pixels.push_back(static_cast<std::uint8_t>(random.bits() % 256));
    return made;
}

QuantizedModel quantized(const Made& made, Precision precision) {
    return {made.plan, made.weights, calibrateRanges(made.plan, made.weights, made.samples), precision};
}

/// Compiles a program as strictly as compilers can, with a check of everything that C leaves undefined.
QString compiled(const QString& folder, const std::string& text, const QStringList& more = {}) {
    QFile file(folder + "/model.c");
    if (!file.open(QIODevice::WriteOnly) || file.write(text.c_str()) < 0) return "not written";
    file.close();
    QProcess cc;
    cc.setWorkingDirectory(folder);
    cc.start("cc", QStringList{"-std=c99", "-pedantic", "-Wall", "-Wextra", "-Werror", "-O2",
                               "-fsanitize=undefined", "-fno-sanitize-recover", "-o", "model"} +
                       more);
    if (!cc.waitForFinished(120'000)) return "no compiler";
    return cc.exitCode() == 0 ? QString() : QString::fromUtf8(cc.readAllStandardError());
}

/// Prints all scores, which say more than classes.
constexpr const char* kPrintScores = R"(
#include <stdio.h>
#include "model.c"
int main(void) {
    static uint8_t sample[RONDO_INPUTS];
    static int32_t scores[RONDO_CLASSES];
    while (fread(sample, 1, sizeof sample, stdin) == sizeof sample) {
        int i;
        rondo_scores(sample, scores);
        for (i = 0; i < RONDO_CLASSES; ++i) printf("%ld ", (long)scores[i]);
        printf("\n");
    }
    return 0;
}
)";

/// The same over the serial port of an ATmega328P (Arduino Uno), for the samples in its flash.
constexpr const char* kPrintOnAvr = R"(
#include <avr/interrupt.h>
#include <avr/io.h>
#include <avr/sleep.h>
#include <stdlib.h>
static void put(char c) {
    while (!(UCSR0A & (1 << UDRE0))) {
    }
    UDR0 = (uint8_t)c;
}
int main(void) {
    static uint8_t sample[RONDO_INPUTS];
    static int32_t scores[RONDO_CLASSES];
    size_t at = 0, i;
    UCSR0B = 1 << TXEN0;
    while (at + 1 < sizeof samples) {
        for (i = 0; i < RONDO_INPUTS; ++i) sample[i] = pgm_read_byte(samples + at++);
        rondo_scores(sample, scores);
        for (i = 0; i < RONDO_CLASSES; ++i) {
            char text[12], *c;
            for (c = ltoa(scores[i], text, 10); *c; ++c) put(*c);
            put(' ');
        }
        put('\n');
    }
    cli();
    sleep_mode();
    return 0;
}
)";

const SampleShape kDigits{{1, 28, 28}, 10}, kColours{{3, 12, 14}, 4}, kPoints{{3}, 2};

}  // namespace

class TestQuantization final : public QObject {
    Q_OBJECT
    /// The figures at the head of the file are those of its arrays.
    static void checkFootprint(const QString& text, const ModelFootprint& footprint,
                               const SampleShape& shape) {
        static const QRegularExpression constant(
            "const (uint8_t|int32_t|uint32_t) \\w+\\[(\\d+)\\] IN_FLASH"),
            arena("static uint8_t arena\\[(\\d+)\\]");
        std::int64_t flash = 0;
        for (auto i = constant.globalMatch(text); i.hasNext();) {
            const auto found = i.next();
            flash += found.captured(2).toLongLong() * (found.captured(1) == "uint8_t" ? 1 : 4);
        }
        QCOMPARE(flash, footprint.flash);
        QCOMPARE(arena.match(text).captured(1).toLongLong() + shape.features() + 4 * shape.classes,
                 footprint.ram);
    }

    using Spec = std::pair<ModelSpec, SampleShape>;
    const std::map<QString, Spec> models_{
        {"logistic", {LogisticModel{}, kDigits}},
        {"mlp of colours", {MlpModel{{20, 10}}, kColours}},
        {"mlp of points", {MlpModel{{9}}, kPoints}},
        {"least_squares", {LeastSquaresModel{}, kDigits}},
        {"lenet", {LenetModel{}, kDigits}},
        {"lenet, batch", {LenetModel{Norm::Batch}, kDigits}},
        {"small_cnn", {SmallCnnModel{}, kColours}},
        {"overlapping pool",
         {LayersModel{{"conv 5 3x3 same", "relu", "pool 3 stride 2", "linear 9"}}, kColours}},
        {"pool first",
         {LayersModel{{"pool 2", "conv 5 3x3 stride 2", "flatten", "linear 9", "relu"}}, kDigits}},
        {"pool twice", {LayersModel{{"conv 5 3x3", "pool 2", "relu", "pool 2"}}, kDigits}},
        {"no relu", {LayersModel{{"conv 5 5x5 same", "conv 6 3x3 same", "linear 9"}}, kColours}}};

    void modelRows() const {
        QTest::addColumn<QString>("model");
        QTest::addColumn<int>("bits");
        for (const auto& [name, spec] : models_)
            for (const int bits : {8, 4})
                QTest::addRow("%s, %d bits", qPrintable(name), bits) << name << bits;
    }

  private Q_SLOTS:
    void integers_stayCloseToFloats_data() { modelRows(); }
    void integers_stayCloseToFloats() {
        QFETCH(QString, model);
        QFETCH(int, bits);
        const auto& [spec, shape] = models_.at(model);
        const Made made = make(spec, shape);
        const QuantizedModel integers = quantized(made, bits == 4 ? Precision::Int4 : Precision::Int8);
        const FloatModel floats(fusedWeights(made.plan, made.weights));
        double difference = 0, all = 0;
        for (std::int64_t i = 0; i < made.samples.size(); ++i) {
            const auto scores = integers.forward(integers.quantizeInput(made.samples, i)).scores;
            const auto exact = floats.forward(channelsLastSample(made.samples, i)).back();
            QCOMPARE(scores.size(), exact.size());
            for (std::size_t c = 0; c < exact.size(); ++c) {
                difference += std::pow(scores[c] / 1024.0 - exact[c], 2);
                all += std::pow(exact[c], 2);
            }
        }
        const double error = std::sqrt(difference / all);
        QVERIFY2(error < (bits == 4 ? 0.35 : 0.03), qPrintable(QString::number(error)));
    }

    void cFile_givesExactlyTheScoresOfTheIntegers_data() { modelRows(); }
    void cFile_givesExactlyTheScoresOfTheIntegers() {
        SKIP_UNLESS_SAMPLED(5);
        QFETCH(QString, model);
        QFETCH(int, bits);
        const auto& [spec, shape] = models_.at(model);
        const Made made = make(spec, shape);
        const Precision precision = bits == 4 ? Precision::Int4 : Precision::Int8;
        const QuantizedModel integers = quantized(made, precision);
        const ModelFootprint footprint = footprintOf(made.plan, precision);
        const std::string text = cFileOf(integers, footprint, "made");

        QTemporaryDir folder;
        QFile printing(folder.filePath("scores.c"));
        QVERIFY(printing.open(QIODevice::WriteOnly) && printing.write(kPrintScores) > 0);
        printing.close();
        const QString problems = compiled(folder.path(), text, {"scores.c"});
        QVERIFY2(problems.isEmpty(), qPrintable(problems));

        QByteArray input, expected;
        for (std::int64_t i = 0; i < made.samples.size(); ++i) {
            const auto bytes = integers.quantizeInput(made.samples, i);
            input.append(reinterpret_cast<const char*>(bytes.data()), static_cast<qsizetype>(bytes.size()));
            for (const std::int32_t score : integers.forward(bytes).scores)
                expected += QByteArray::number(score) + ' ';
            expected += '\n';
        }
        QProcess program;
        program.start(folder.filePath("model"));
        program.write(input);
        program.closeWriteChannel();
        QVERIFY(program.waitForFinished(60'000));
        QCOMPARE(program.readAllStandardOutput(), expected);
        checkFootprint(QString::fromStdString(text), footprint, shape);
    }

    void eightBitProcessor_givesTheSameScores() {
        if (QStandardPaths::findExecutable("avr-gcc").isEmpty() ||
            QStandardPaths::findExecutable("simavr").isEmpty())
            QSKIP("needs gcc-avr, avr-libc and simavr");
        const Made made =
            make(LayersModel{{"conv 4 3x3 stride 2", "pool 2", "relu", "linear 9", "relu"}}, kDigits, 3);
        const QuantizedModel integers = quantized(made, Precision::Int8);
        std::string text = cFileOf(integers, footprintOf(made.plan, Precision::Int8), "made");
        text += "static const uint8_t samples[] PROGMEM = {";
        QByteArray expected;
        for (std::int64_t i = 0; i < made.samples.size(); ++i) {
            const auto bytes = integers.quantizeInput(made.samples, i);
            for (const std::uint8_t byte : bytes) text += std::to_string(byte) + ',';
            for (const std::int32_t score : integers.forward(bytes).scores)
                expected += QByteArray::number(score) + ' ';
        }
        QTemporaryDir folder;
        QFile file(folder.filePath("model.c"));
        QVERIFY(file.open(QIODevice::WriteOnly) && file.write((text + "0};\n" + kPrintOnAvr).c_str()) > 0);
        file.close();
        QProcess avr;
        avr.setWorkingDirectory(folder.path());
        avr.start("avr-gcc", {"-mmcu=atmega328p", "-std=c99", "-pedantic", "-Wall", "-Wextra", "-Werror",
                              "-Os", "model.c", "-o", "model.elf"});
        QVERIFY(avr.waitForFinished(60'000));
        QVERIFY2(avr.exitCode() == 0, avr.readAllStandardError().constData());
        avr.setProcessChannelMode(QProcess::MergedChannels);
        avr.start("simavr", {"-m", "atmega328p", "-f", "16000000", "model.elf"});
        QVERIFY(avr.waitForFinished(120'000));
        // simavr shows a line end as a dot, and colours the lines.
        const QByteArray printed =
            avr.readAll().replace(".", "").replace("\n", "").replace("\x1b[0m", "").replace("\x1b[32m", "");
        QVERIFY2(printed.contains(expected), printed.constData());
    }

    void otherLayers_areRefusedByName_data() {
        QTest::addColumn<QString>("model");
        QTest::addColumn<QString>("words");
        QTest::newRow("resnet20") << "resnet20"
                                  << "stem: group normalisation cannot be quantised";
        QTest::newRow("transformer") << "transformer"
                                     << "embedding: an embedding cannot";
        QTest::newRow("gelu") << "layers"
                              << "GELU cannot";
        QTest::newRow("norm") << "lenet"
                              << "conv1: group normalisation cannot";
    }
    void otherLayers_areRefusedByName() {
        QFETCH(QString, model);
        QFETCH(QString, words);
        const bool sequence = model == "transformer";
        const ModelSpec spec = model == "resnet20" ? ModelSpec(Resnet20Model{})
                               : sequence          ? ModelSpec(TransformerModel{})
                               : model == "lenet"  ? ModelSpec(LenetModel{Norm::Group})
                                                   : ModelSpec(LayersModel{{"linear 8", "gelu"}});
        const ModelPlan plan = planModel(spec, sequence ? SampleShape{{6}, 7, 6} : kDigits);
        try {
            footprintOf(plan, Precision::Int8);
            QFAIL("taken");
        } catch (const BadInput& bad) {
            QVERIFY2(QString(bad.what()).contains(words) && QString(bad.what()).contains("onnx"), bad.what());
        }
        QVERIFY(footprintOf(plan, Precision::Half).multiplications > 0);
        QCOMPARE(2 * footprintOf(plan, Precision::Half).flash, footprintOf(plan, Precision::Float).flash);
    }

    void extremeWeights_neverOverflow() {
        for (const float size : {0.0F, 1e-30F, 1e6F}) {
            Made made = make(MlpModel{{6}}, {{1, 300, 300}, 3}, 2);
            for (float& weight : made.weights) weight = std::abs(weight) * size;
            std::ranges::fill(made.samples.pixels, std::uint8_t{255});
            const QuantizedModel integers = quantized(made, Precision::Int8);
            const auto scores = integers.forward(integers.quantizeInput(made.samples, 0)).scores;
            QVERIFY(std::ranges::all_of(scores, [](std::int32_t score) { return score >= 0; }));
        }
    }

    void names_stayWithinTheirComment_data() {
        QTest::addColumn<QByteArray>("name");
        QTest::newRow("end of comment") << QByteArray("*/ int x = ; /*");
        QTest::newRow("joined by what is taken out") << QByteArray("*\x01/ #error a *//*/");
        QTest::newRow("trigraph") << QByteArray("?\?\?/\n#error b");
        QTest::newRow("line end") << QByteArray("a\r\n#error c\\");
        QTest::newRow("direction") << QByteArray("\u202E */ \u2066 x");
        QTest::newRow("no UTF-8") << QByteArray("\xff\xfe*/");
        QTest::newRow("long") << QByteArray(100'000, '/');
        QTest::newRow("umlauts") << QByteArray("Ziffern für Käthe");
    }
    void names_stayWithinTheirComment() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QByteArray, name);
        const Made made = make(LogisticModel{}, kPoints);
        const std::string text = cFileOf(quantized(made, Precision::Int8),
                                         footprintOf(made.plan, Precision::Int8), name.toStdString());
        QTemporaryDir folder;
        const QString problems = compiled(folder.path(), text, {"-DRONDO_MAIN", "model.c"});
        QVERIFY2(problems.isEmpty(), qPrintable(problems));
        QVERIFY(text.size() < 20'000);
    }
};

RONDO_TEST(TestQuantization)

}  // namespace tst_quantization

#include "tst_quantization.moc"
