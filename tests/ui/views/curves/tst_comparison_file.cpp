// Kept runs as a file: the user's own, which the window stores, and one for a colleague.
#include <zlib.h>

#include <QDir>
#include <QDragEnterEvent>
#include <QDropEvent>
#include <QMimeData>
#include <QTabWidget>
#include <QTest>
#include <QUrl>

#include "tests/support/exhaustive.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/compared_run.h"
#include "tests/support/window/window_folder.h"
#include "ui/views/curves/comparison_file.h"
#include "ui/views/panels/comparison_panel.h"
#include "ui/views/panels/message_bar.h"

namespace tst_comparison_file {

using namespace rondo;
using namespace rondo::ui;
using rondo::test::ComparedRun;

class TestComparisonFile final : public QObject {
    Q_OBJECT
    /// Four runs: a group of two seeds drawn apart, a renamed one, and a hidden one that diverged.
    static void fill(KeptRuns& kept) {
        ComparedRun{.seed = 1, .begun = 1}.keepIn(kept);
        ComparedRun{.seed = 2, .begun = 2}.keepIn(kept);
        ComparedRun{.begun = 3}.keepIn(kept);
        ComparedRun{.workers = 5, .lostFrom = 40, .begun = 4}.keepIn(kept);
        ComparedRun{.workers = 8,
                    .begun = 5,
                    .report = R"({"status":"finished","clients":[{"received":1,"sent":2,"joules":3}],
                              "backdoor_accuracy":0.75,"epsilon":2.5})"}
            .keepIn(kept);
        kept.remove(std::vector<int>{kept.entries()[2].id});
        kept.setAsOne(kept.groups()[0].key, false);
        kept.rename(kept.entries()[1].id, "Grün <b>");
        kept.setShown(kept.entries()[2].id, false);
    }
    static void compare(const KeptRuns& kept, const KeptRuns& expected) {
        QCOMPARE(kept.entries().size(), expected.entries().size());
        for (std::size_t i = 0; i < kept.entries().size(); ++i) {
            const KeptRuns::Entry &one = kept.entries()[i], &other = expected.entries()[i];
            QCOMPARE(one.name, other.name);
            QCOMPARE(one.slot, other.slot);
            QCOMPARE(one.shown, other.shown);
            QVERIFY(one.run->spec == other.run->spec);
            QCOMPARE(one.run->status, other.run->status);
            QCOMPARE(one.run->metrics[Metric::BackdoorAccuracy],
                     other.run->metrics[Metric::BackdoorAccuracy]);
            QCOMPARE(one.run->metrics[Metric::Epsilon], other.run->metrics[Metric::Epsilon]);
            QCOMPARE(one.run->accuracy.size(), other.run->accuracy.size());
        }
        QCOMPARE(kept.groups().size(), std::size_t(1));
        QCOMPARE(kept.groups()[0].asOne, expected.groups()[0].asOne);
    }
    QString path() const { return folder_->path("runs.rondocmp"); }
    std::unique_ptr<test::WindowFolder> folder_;

  private Q_SLOTS:
    void init() { folder_ = std::make_unique<test::WindowFolder>(); }

    void everything_isReadBack() {
        KeptRuns kept;
        fill(kept);
        QCOMPARE(QString::fromStdString(textOf(writeComparison(path(), kept.entries()))), QString());
        auto runs = readComparison(path());
        QVERIFY2(runs.ok(), runs.ok() ? "" : runs.error().c_str());
        QVERIFY(looksLikeComparison(path()) && !looksLikeRecording(path()));
        KeptRuns again;
        QCOMPARE(again.add(*runs), std::optional(std::size_t(4)));
        compare(again, kept);
        QCOMPARE(again.entries()[3].run->metrics[Metric::Epsilon], std::optional(2.5));
        QCOMPARE(comparisonBytes(again.entries()), comparisonBytes(kept.entries()));
        QCOMPARE(again.add(*runs), std::optional(std::size_t(0)));  // they are there already
    }

    void fileOfTheFirstVersion_isRead() {
        const auto runs = readComparison(test::sourcePath("tests/ui/version-1.rondocmp"));
        QVERIFY2(runs.ok(), runs.ok() ? "" : runs.error().c_str());
        QCOMPARE(runs->size(), std::size_t(2));
        const KeptRuns::Entry& second = (*runs)[1];
        QCOMPARE(second.name, QString("Ring · workers 8"));
        QCOMPARE(second.run->spec.workers, 8);
        QCOMPARE(second.run->loss.size(), std::size_t(20));
        QCOMPARE(second.run->metrics[Metric::TestAccuracy], std::optional(1.0));
    }

    void storedRunsOfARelease_becomeAnEarlierExperiment() {
        QDir().mkpath(folder_->path("recordings"));
        QVERIFY(QFile::copy(test::sourcePath("tests/ui/version-1.rondocmp"),
                            folder_->path("recordings/kept.rondocmp")));
        auto window = folder_->open(false);
        QVERIFY(window->kept().entries().empty());
        QCOMPARE(window->kept().earlier().size(), std::size_t(1));
        window->kept().showEarlier(0);
        QCOMPARE(window->kept().entries().size(), std::size_t(2));
    }

    void fileWithExperiments_isRead() {
        const auto runs = readComparison(test::sourcePath("tests/ui/experiments.rondocmp"));
        QVERIFY2(runs.ok(), runs.ok() ? "" : runs.error().c_str());
        KeptRuns restored, opened;
        restored.restore(*runs);
        QCOMPARE(restored.entries().size(), std::size_t(1));
        QCOMPARE(restored.entries()[0].run->backdoor.back().value, 0.75);
        QCOMPARE(restored.earlier().at(0).name, QString("First"));
        QCOMPARE(opened.add(*runs), std::optional(std::size_t(2)));
    }

    void fileOfVersion2_isRead() {
        const auto runs = readComparison(test::sourcePath("tests/ui/version-2.rondocmp"));
        QVERIFY2(runs.ok(), runs.ok() ? "" : runs.error().c_str());
        QCOMPARE(runs->size(), std::size_t{65});
    }

    void fullExperiment_leavesRoomForTheNext_andAllAreStored() {
        KeptRuns kept, again;
        for (int i = 0; kept.room() > 0; ++i) ComparedRun{.steps = 1, .begun = i}.keepIn(kept);
        QCOMPARE(comparisonBytes(kept.stored())[8], std::byte{1});
        kept.startExperiment("Next");
        QCOMPARE((ComparedRun{.steps = 1}.keepIn(kept)), KeptRuns::Answer::Kept);
        QCOMPARE(comparisonBytes(kept.stored())[8], std::byte{2});
        QVERIFY(writeComparison(path(), kept.stored()).empty());
        again.restore(*readComparison(path()));
        QCOMPARE(again.entries().size(), std::size_t(1));
        again.showEarlier(0);
        QCOMPARE(again.entries().size(), KeptRuns::kMost);
        QCOMPARE(again.earlier().at(0).name, QString("Next"));
    }

    void damagedFile_isRefusedAsAWhole_data() {
        QTest::addColumn<QByteArray>("bytes");
        QTest::addColumn<QString>("why");
        KeptRuns kept;
        fill(kept);
        const auto made = comparisonBytes(kept.entries());
        const QByteArray good(reinterpret_cast<const char*>(made.data()),
                              static_cast<qsizetype>(made.size()));
        const auto with = [&](qsizetype at, char byte) {
            QByteArray bytes = good;
            bytes[at] = byte;
            return bytes;
        };
        QTest::newRow("empty") << QByteArray() << "not a comparison";
        QTest::newRow("cut in its header") << good.left(13) << "not a comparison";
        QTest::newRow("cut in a run") << good.left(good.size() - 1) << "run 4 can't be read: the file is cut";
        QTest::newRow("cut before a run") << good.left(16) << "run 1 can't be read: the file is cut";
        QTest::newRow("changed") << with(200, '\x7f') << "run 1 can't be read: it was changed";
        QTest::newRow("longer") << good + 'x' << "more bytes follow";
        QTest::newRow("later version")
            << with(8, 9) << "format version 9, but this program reads versions up to 2";
        QTest::newRow("too many runs") << with(13, 1) << "260 runs, at most 64";
        QTest::newRow("length beyond the file") << with(19, '\x7f') << "run 1 can't be read: the file is cut";
    }
    void damagedFile_isRefusedAsAWhole() {
        SKIP_UNLESS_SAMPLED(3);
        QFETCH(QByteArray, bytes);
        QFETCH(QString, why);
        folder_->write("runs.rondocmp", bytes.toStdString());
        const auto runs = readComparison(path());
        QVERIFY(!runs.ok());
        QVERIFY2(QString::fromStdString(runs.error()).contains(why), runs.error().c_str());
        auto window = folder_->open(false);
        window->openFile(path());
        QVERIFY2(window->messages().text().startsWith("runs.rondocmp can't be opened. "),
                 qPrintable(window->messages().text()));
        QVERIFY(window->kept().entries().empty());
    }

    void fieldsCutAnywhere_areRefused_thoughTheirChecksumIsRight() {
        KeptRuns kept;
        ComparedRun{.steps = 10}.keepIn(kept);
        const auto made = comparisonBytes(kept.entries());
        const std::string good(reinterpret_cast<const char*>(made.data()), made.size());
        const auto little = [](std::uint32_t v) {
            return std::string{char(v), char(v >> 8), char(v >> 16), char(v >> 24)};
        };
        // Older files end before the forks (one byte if there are none), before the fields of experiments
        // (five bytes if they are empty), or before those of pipelines, privacy or serving (two bytes each).
        const std::size_t whole = good.size() - 24;
        constexpr std::size_t kStepAndMemory = 9 + 1 + 1;  // of which this run has the first
        // The lists of metrics and of curves come last. Each begins with its length and that of its first
        // key.
        const std::size_t named = good.rfind("test_accuracy") - 2 - 24;
        const std::size_t curves =
            good.rfind(kept.entries()[0].run->otherCurves.begin()->first.toStdString()) - 2 - 24;
        for (std::size_t size = 0; size < whole; ++size) {
            const std::string fields = good.substr(24, size);
            const auto sum = crc32(0, reinterpret_cast<const Bytef*>(fields.data()), static_cast<uInt>(size));
            folder_->write("runs.rondocmp", good.substr(0, 16) + little(static_cast<std::uint32_t>(size)) +
                                                little(static_cast<std::uint32_t>(sum)) + fields);
            QVERIFY2(
                readComparison(path()).ok() ==
                    (size == named || size == curves ||
                     QList<std::size_t>({0, 1, 2, 7, 9, 11, 13}).contains(named - kStepAndMemory - size)),
                qPrintable(QString::number(size)));
        }
    }

    void keptRuns_areThereAfterARestart_andAfterACrash() {
        const RunStore none;
        KeptRuns expected;
        expected.follow(none);  // as in a window
        fill(expected);
        auto crashed = folder_->open(false);
        fill(crashed->kept());
        // What a crash leaves: the file, although the window was never closed.
        QTRY_COMPARE(folder_->read("recordings/kept.rondocmp").size(),
                     static_cast<qsizetype>(comparisonBytes(crashed->kept().stored()).size()));
        crashed.reset();
        auto window = folder_->open(false);
        compare(window->kept(), expected);
        window->kept().remove(std::vector<int>{window->kept().entries()[0].id});
        window.reset();
        window = folder_->open(false);
        QCOMPARE(window->kept().entries().size(), std::size_t(3));
        QCOMPARE(window->messages().count(), 0);
    }

    void storedRunsThatCantBeRead_stayInTheirFile() {
        QDir().mkpath(folder_->path("recordings"));
        folder_->write("recordings/kept.rondocmp", "rondocmp and more");
        auto window = folder_->open(false);
        QVERIFY(window->messages().text().contains("can't be read"));
        ComparedRun{}.keepIn(window->kept());
        window.reset();
        const QStringList files = QDir(folder_->path("recordings")).entryList({"kept until*"});
        QCOMPARE(files.size(), 1);
        QCOMPARE(folder_->read("recordings/" + files[0]), QByteArray("rondocmp and more"));
        QCOMPARE(folder_->open(false)->kept().entries().size(), std::size_t(1));
    }

    void secondWindow_leavesTheRunsOfTheFirst() {
        auto first = folder_->open(false);
        ComparedRun{.begun = 1}.keepIn(first->kept());
        auto second = folder_->open(false);
        second->kept().remove(std::vector<int>{1});
        ComparedRun{.begun = 2}.keepIn(second->kept());
        QVERIFY(second->messages().text().contains("Another window"));
        second.reset();
        first.reset();
        auto window = folder_->open(false);
        QCOMPARE(window->kept().entries().size(), std::size_t(1));
        QCOMPARE(window->kept().entries()[0].run->begun, qint64(1));
    }

    void windowThatIsOpenLonger_leavesTheRunsOfTheOther() {
        auto first = folder_->open(false), second = folder_->open(false);
        ComparedRun{.begun = 1}.keepIn(first->kept());
        first.reset();
        ComparedRun{.begun = 2}.keepIn(second->kept());
        QVERIFY(second->messages().text().contains("Another window"));
        second.reset();
        auto window = folder_->open(false);
        QCOMPARE(window->kept().entries().size(), std::size_t(1));
        QCOMPARE(window->kept().entries()[0].run->begun, qint64(1));
    }

    void droppedFile_addsItsRuns() {
        KeptRuns others;
        fill(others);
        writeComparison(path(), others.entries());
        auto window = folder_->open(false);
        window->show();
        ComparedRun{.begun = 99}.keepIn(window->kept());
        QMimeData files;
        files.setUrls({QUrl::fromLocalFile(path())});
        QDragEnterEvent enter(QPoint(50, 50), Qt::CopyAction, &files, Qt::LeftButton, Qt::NoModifier);
        QApplication::sendEvent(window.get(), &enter);
        QVERIFY(enter.isAccepted());
        QDropEvent drop(QPointF(50, 50), Qt::CopyAction, &files, Qt::LeftButton, Qt::NoModifier);
        QApplication::sendEvent(window.get(), &drop);
        QCOMPARE(window->kept().entries().size(), std::size_t(5));
        QSet<int> slots;
        QSet<QString> names;
        for (const KeptRuns::Entry& entry : window->kept().entries()) {
            slots << entry.slot;
            names << entry.name;
        }
        QVERIFY(slots.size() == 5 && names.size() == 5 && names.contains("Grün <b>"));
        QVERIFY(window->findChild<ComparisonPanel*>()->isVisible());
    }
};

RONDO_TEST(TestComparisonFile)

}  // namespace tst_comparison_file

#include "tst_comparison_file.moc"
