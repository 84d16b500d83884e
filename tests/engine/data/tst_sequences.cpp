#include <QTemporaryDir>
#include <QTest>
#include <algorithm>

#include "engine/data/dataset.h"
#include "engine/data/sources/data_files.h"
#include "tests/support/test_main.h"

namespace tst_sequences {

using namespace rondo;

namespace {

/// The symbols before the mark, and the labels behind it.
struct Task {
    std::vector<std::uint8_t> asked, answered;
};

/// Splits a sample at its mark and checks its form.
Task taskOf(const Samples& samples, std::int64_t sample, const SequencesData& spec) {
    const std::int64_t length = spec.length, positions = 2 * length;
    const auto in = samples.pixels.begin() + sample * positions;
    const auto label = samples.labels.begin() + sample * positions;
    const Task task{{in, in + length}, {label + length, label + positions}};
    for (const auto symbol : task.asked)
        if (symbol >= spec.symbols) qFatal("a symbol that isn't one");
    if (in[length] != spec.symbols) qFatal("no mark");
    if (!std::all_of(label, label + length, [](std::uint8_t l) { return l == kNotCounted; }))
        qFatal("asked before the mark");
    // Behind the mark the model gets the right answers, each one position later (teacher forcing).
    if (!std::equal(in + length + 1, in + positions, task.answered.begin())) qFatal("fed something else");
    return task;
}

}  // namespace

class TestSequences : public QObject {
    Q_OBJECT
    QTemporaryDir folder_;

    std::string file(const QByteArray& text) {
        const QString name = folder_.filePath("text");
        QFile out(name);
        if (!out.open(QIODevice::WriteOnly) || out.write(text) != text.size()) qFatal("no file");
        return name.toStdString();
    }
    static QByteArray alphabet(int repeats) {
        QByteArray text;
        for (int i = 0; i < repeats; ++i) text += "the quick brown fox jumps over the lazy dog\n";
        return text;
    }

  private Q_SLOTS:
    void copyAndSort_areWhatTheirNamesSay_data() {
        QTest::addColumn<bool>("sort");
        QTest::addColumn<int>("length");
        for (const bool sort : {false, true})
            for (const int length : {1, 2, 9})
                QTest::addRow("%s length=%d", sort ? "sort" : "copy", length) << sort << length;
    }
    void copyAndSort_areWhatTheirNamesSay() {
        QFETCH(bool, sort);
        QFETCH(int, length);
        const SequencesData spec{sort ? SequenceTask::Sort : SequenceTask::Copy, length, 7, 200, 50};
        const Dataset data = loadDataset(spec, 3);
        QCOMPARE(data.train.size(), 200);
        QCOMPARE(data.test.size(), 50);
        QCOMPARE(data.train.shape, inspectData(spec).shape);
        QCOMPARE(data.train.shape.classes, 8);
        std::vector<int> seen(7);
        for (std::int64_t i = 0; i < 200; ++i) {
            Task task = taskOf(data.train, i, spec);
            for (const auto symbol : task.asked) ++seen[symbol];
            if (sort) std::sort(task.asked.begin(), task.asked.end());
            QCOMPARE(task.answered, task.asked);
        }
        for (const int times : seen) QVERIFY(times > 200 * length / 7 / 2);
    }

    void sequences_areOfTheirSeed_andTheirOwn() {
        const SequencesData spec{SequenceTask::Copy, 6, 10, 100, 100};
        const Dataset a = loadDataset(spec, 3), b = loadDataset(spec, 3), c = loadDataset(spec, 4);
        QCOMPARE(a.train.fingerprint(), b.train.fingerprint());
        QVERIFY(a.train.fingerprint() != c.train.fingerprint());
        QVERIFY(a.train.fingerprint() != a.test.fingerprint());
    }

    void symbols_areGatheredAsTheyAre() {
        const SequencesData spec{SequenceTask::Sort, 3, 5, 4, 1};
        const Samples samples = loadDataset(spec, 1).train;
        std::vector<float> in(12);
        std::vector<std::int64_t> labels(12);
        const std::vector<std::int64_t> chosen{2, 0};
        samples.gather(chosen, in);
        samples.gatherLabels(chosen, labels);
        for (std::size_t i = 0; i < 6; ++i) {
            QCOMPARE(in[i], static_cast<float>(samples.pixels[12 + i]));
            QCOMPARE(in[6 + i], static_cast<float>(samples.pixels[i]));
            QCOMPARE(labels[i], samples.labels[12 + i]);
            QCOMPARE(labels[6 + i], samples.labels[i]);
        }
    }

    void text_isCutIntoPieces_eachByteFollowedByTheNext() {
        const QByteArray text = alphabet(40);
        const TextData spec{file(text), 16, 300, 60};
        const Dataset data = loadDataset(spec, 5);
        QCOMPARE(data.train.size(), 300);
        QCOMPARE(data.test.size(), 60);
        QCOMPARE(data.train.shape, (SampleShape{{16}, 28, 16}));  // 26 letters, space, line end
        QByteArray sorted = text;
        std::sort(sorted.begin(), sorted.end());
        sorted.resize(std::unique(sorted.begin(), sorted.end()) - sorted.begin());
        const qsizetype forTraining = text.size() - text.size() / 10;
        for (const auto& [samples, part] : {std::pair(&data.train, text.first(forTraining)),
                                            std::pair(&data.test, text.sliced(forTraining))})
            for (std::int64_t i = 0; i < samples->size(); ++i) {
                QByteArray piece;
                for (int t = 0; t < 16; ++t) {
                    piece += sorted[samples->pixels[static_cast<std::size_t>(16 * i + t)]];
                    if (t > 0)
                        QCOMPARE(samples->labels[static_cast<std::size_t>(16 * i + t - 1)],
                                 samples->pixels[static_cast<std::size_t>(16 * i + t)]);
                }
                piece += sorted[samples->labels[static_cast<std::size_t>(16 * i + 15)]];
                QVERIFY(part.contains(piece));
            }
        QCOMPARE(loadDataset(spec, 5).train.fingerprint(), data.train.fingerprint());
        QVERIFY(loadDataset(spec, 6).train.fingerprint() != data.train.fingerprint());
    }

    void characters_areSymbols_whateverTheirBytes() {
        const QString text = QString("Größe und Übermaß, naïve Füße. ").repeated(40);
        const auto read = [&](const QByteArray& bytes) {
            return loadDataset(TextData{file(bytes), 16, 100, 20}, 1).train.fingerprint();
        };
        const Dataset data = loadDataset(TextData{file(text.toUtf8()), 16, 100, 20}, 1);
        const QSet<QChar> characters(text.begin(), text.end());
        QCOMPARE(data.train.shape.classes, characters.size());
        QCOMPARE(factsOfFiles(TextData{file(text.toUtf8()), 16, 100, 20})->shape, data.train.shape);
        QByteArray wide("\xFF\xFE"), narrow;
        for (const QChar c : text) {
            (wide += static_cast<char>(c.unicode())) += static_cast<char>(c.unicode() >> 8);
            narrow += static_cast<char>(c.unicode());
        }
        QCOMPARE(read("\xEF\xBB\xBF" + text.toUtf8()), data.train.fingerprint());
        QCOMPARE(read(wide), data.train.fingerprint());
        QCOMPARE(read(narrow), data.train.fingerprint());  // Windows-1252
    }
    void rarestOfTooManyCharacters_shareOneSymbol() {
        QString text;
        for (int i = 0; i < 400; ++i) text += QString(QChar(0x4E00 + i)).repeated(i < 100 ? 1 : 5);
        const Samples samples = loadDataset(TextData{file(text.toUtf8()), 4, 2000, 20}, 1).train;
        QCOMPARE(samples.shape.classes, 255);
        const auto [least, most] = std::minmax_element(samples.pixels.begin(), samples.pixels.end());
        QCOMPARE(int(*least), 0);
        QCOMPARE(int(*most), 254);
        // The first hundred occur once: all of them are the last symbol.
        QVERIFY(std::count(samples.pixels.begin(), samples.pixels.end(), 254) > 400);
    }

    void shortestText_isAccepted_andAShorterOneIsNot() {
        const QByteArray text = QByteArray("ab").repeated(1000);
        const TextData spec{file(text.first(80)), 7, 5, 5};  // a tenth holds a piece of 7 and the next
        QCOMPARE(loadDataset(spec, 1).test.size(), 5);
        file(text.first(79));
        QVERIFY_EXCEPTION_THROWN(loadDataset(spec, 1), BadInput);
    }

    void badFiles_areNamed_data() {
        QTest::addColumn<QByteArray>("text");
        QTest::addColumn<QString>("what");
        QByteArray allBytes;
        for (int i = 0; i < 25600; ++i) allBytes += static_cast<char>(i);
        QTest::newRow("empty") << QByteArray() << "is empty";
        QTest::newRow("short") << QByteArray("abc") << "has 3 characters but needs more than 320";
        QTest::newRow("one character") << QByteArray(1000, 'x') << "one distinct character";
        QTest::newRow("no text") << allBytes << "control characters";
        QTest::newRow("zip") << QByteArray("PK\3\4").repeated(100) << "is a zip file";
    }
    void badFiles_areNamed() {
        QFETCH(QByteArray, text);
        QFETCH(QString, what);
        const std::string name = file(text);
        try {
            loadDataset(TextData{name}, 1);
            QFAIL("taken");
        } catch (const BadInput& problem) {
            QCOMPARE(problem.problems()[0].where, std::string("data.path"));
            QVERIFY2(QString(problem.what()).contains(what), problem.what());
            QVERIFY(QString(problem.what()).contains(QString::fromStdString(name)));
        }
    }
    void pathWithoutAFile_isNamed_data() {
        QTest::addColumn<QString>("path");
        QTest::newRow("missing") << "/no/such/file";
        QTest::newRow("folder") << "/tmp";
    }
    void pathWithoutAFile_isNamed() {
        QFETCH(QString, path);
        try {
            loadDataset(TextData{path.toStdString()}, 1);
            QFAIL("taken");
        } catch (const BadInput& problem) {
            QVERIFY2(QString(problem.what()).contains(path), problem.what());
        }
    }
    void endlessFile_isRefused_beforeItFillsTheMemory() {
        try {
            loadDataset(TextData{"/dev/zero"}, 1);
            QFAIL("taken");
        } catch (const BadInput& problem) {
            QVERIFY2(QString(problem.what()).contains("larger than 64 MB"), problem.what());
        }
    }
};

RONDO_TEST(TestSequences)

}  // namespace tst_sequences

#include "tst_sequences.moc"
