#include <QDir>
#include <QSignalSpy>
#include <QTemporaryDir>
#include <QTest>
#include <random>
#include <set>

#include "engine/events/recording.h"
#include "tests/support/places.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/samples/ring_run.h"
#include "tests/support/test_main.h"
#include "ui/run/sources/player.h"
#include "ui/run/sources/recordings.h"

namespace tst_recordings {

using namespace rondo;
using namespace rondo::ui;

class TestRecordings final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void sortedByTime_isStableAndKeepsStartAndEnd_data() {
        QTest::addColumn<int>("count");
        for (const int count : {0, 1, 2, 3, 100, 5000}) QTest::addRow("events=%d", count) << count;
    }
    void sortedByTime_isStableAndKeepsStartAndEnd() {
        QFETCH(int, count);
        std::mt19937 random(7);
        std::vector<Event> events;
        for (int i = 0; i < count; ++i) {
            StepCompleted step;
            step.stamp.at = Nanoseconds{random() % 50};
            step.step = i;
            events.push_back(step);
        }
        const auto at = [](const Event& event) { return stampOf(event).at; };
        std::vector<Event> expected = events;
        std::stable_sort(expected.begin(), expected.end(),
                         [&](const Event& a, const Event& b) { return at(a) < at(b); });
        RunEnded end;
        end.stamp.at = Nanoseconds{-5};
        RunStarted start;
        start.stamp.at = Nanoseconds{1000};
        events.insert(events.begin() + count / 2, {end, start});
        sortByTime(events);
        QCOMPARE(events.size(), expected.size() + 2);
        QVERIFY(std::holds_alternative<RunStarted>(events.front()));
        QVERIFY(std::holds_alternative<RunEnded>(events.back()));
        for (std::size_t i = 0; i < expected.size(); ++i)
            QCOMPARE(std::get<StepCompleted>(events[i + 1]).step, std::get<StepCompleted>(expected[i]).step);
    }

    void nextLoad_replacesTheOneUnderWay() {
        RecordingLoader loader;
        QSignalSpy loaded(&loader, &RecordingLoader::loaded);
        loader.load(write("a.rondo", test::streamOf(test::madeRun(3000))));
        const QString wanted = write("b.rondo", test::streamOf(test::madeRun(5)));
        loader.load(wanted);
        QTRY_COMPARE(loaded.count(), 1);
        QCOMPARE(loaded[0][0].toString(), wanted);
    }

    void destroyedLoader_endsItsThreads() {
        const QString file = write("a.rondo", test::streamOf(test::madeRun(3000)));
        auto loader = std::make_unique<RecordingLoader>();
        const QSignalSpy loaded(loader.get(), &RecordingLoader::loaded),
            failed(loader.get(), &RecordingLoader::failed);
        const auto threads = [] { return QDir("/proc/self/task").count(); };
        const auto threadsBefore = threads();
        for (int i = 0; i < 5; ++i) loader->load(file);
        loader.reset();
        for (const QFileInfo& open : QDir("/proc/self/fd").entryInfoList(QDir::Files))
            QVERIFY2(open.canonicalFilePath() != QFileInfo(file).canonicalFilePath(),
                     "the file is still being read");
        QTRY_VERIFY(threads() <= threadsBefore);
        QCoreApplication::processEvents();
        QCOMPARE(loaded.count() + failed.count(), 0);
    }

    void releasedPrivateRun_keepsItsDeadline() {
        RunStore store;
        const auto end = readEvents(test::sourcePath("tests/training/released/private-deadline.rondo"),
                                    [&](std::vector<Event> events) {
                                        store.apply(events);
                                        return true;
                                    });
        QVERIFY(end.ok() && store.ended());
        QVERIFY(clientsOf(store.spec()) && clientsOf(store.spec())->deadline == 9.0);
    }

    void recordingWithTooManyEvents_isCut_withTheReason() {
        RecordingLoader loader(10);
        QSignalSpy loaded(&loader, &RecordingLoader::loaded);
        loader.load(write("long.rondo", test::streamOf(test::madeRun(20))));
        QTRY_COMPARE(loaded.count(), 1);
        const auto recording = loaded[0][1].value<std::shared_ptr<Recording>>();
        QCOMPARE(recording->events.size(), std::size_t(10));
        QVERIFY(recording->cut && recording->cut->text().find("more than 10 events") != std::string::npos);
    }

    void longRecording_waitsInThePlayerNotInThePump() {
        RunStore store;
        EventPump pump(store);
        Player player(pump);
        std::size_t most = 0;
        connect(&store, &RunStore::changed, this, [&] { most = std::max(most, pump.waiting()); });
        const int steps = 3 * static_cast<int>(EventPump::kMaxBatch);
        player.load(test::madeRun(steps));
        player.showAll();
        QVERIFY(player.atEnd());
        most = pump.waiting();
        QTRY_COMPARE(store.steps().size(), std::size_t(steps));
        QVERIFY(store.ended());
        QVERIFY(most <= EventPump::kMaxBatch);
        QCOMPARE(store.steps().back().step, steps - 1);
    }

    void slowReplay_givesEachStepWholeWhenItBegins() {
        RunStore store;
        EventPump pump(store);
        Player player(pump);
        auto events = test::RingRun{.steps = 3}.all();
        sortByTime(events);
        player.load(events);
        player.setSpeed(1e-9);
        player.play();
        QTRY_COMPARE(store.steps().size(), std::size_t{1});
        QVERIFY(player.playing() && !store.ended());
        player.setSpeed(1);
        QTRY_VERIFY(store.ended());
    }

    void rewindAmidALongRecording_showsItsStart() {
        RunStore store;
        EventPump pump(store);
        Player player(pump);
        QSignalSpy batches(&store, &RunStore::changed);
        player.load(test::madeRun(3 * static_cast<int>(EventPump::kMaxBatch)));
        const auto rewind = [&] {
            QVERIFY(!store.steps().empty() && !store.ended());
            player.rewind();
        };
        connect(&store, &RunStore::changed, &player, rewind, Qt::SingleShotConnection);
        player.showAll();
        QVERIFY(batches.wait());
        QTRY_VERIFY(store.hasRun() && store.steps().empty());
        QCOMPARE(pump.waiting(), std::size_t(0));
    }

  private:
    QString write(const QString& name, const std::string& bytes) {
        QFile file(folder_.filePath(name));
        if (file.open(QIODevice::WriteOnly)) file.write(bytes.data(), static_cast<qint64>(bytes.size()));
        return file.fileName();
    }
    QTemporaryDir folder_;
};

RONDO_TEST(TestRecordings)

}  // namespace tst_recordings

#include "tst_recordings.moc"
