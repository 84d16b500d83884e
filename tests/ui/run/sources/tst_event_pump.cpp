#include <QSignalSpy>
#include <QTemporaryDir>
#include <QTest>

#include "tests/support/samples/made_events.h"
#include "tests/support/test_main.h"
#include "ui/run/sources/event_pump.h"
#include "ui/run/sources/recordings.h"

namespace tst_event_pump {

using namespace rondo;
using namespace rondo::ui;

class TestEventPump final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void manyPieces_becomeOneBatch() {
        RunStore store;
        EventPump pump(store);
        QSignalSpy batches(&store, &RunStore::changed);
        const std::string bytes = test::streamOf(test::madeRun(50));
        for (const char& byte : bytes) pump.feed({&byte, 1});
        QCOMPARE(batches.count(), 0);  // nothing between frames
        QTRY_COMPARE(store.steps().size(), std::size_t(50));
        QCOMPARE(batches.count(), 1);
        QCOMPARE(pump.waiting(), std::size_t(0));
    }

    void moreThanOneFrameHolds_comesInSeveralBatchesInOrder() {
        RunStore store;
        EventPump pump(store);
        QSignalSpy batches(&store, &RunStore::changed);
        const int steps = static_cast<int>(EventPump::kMaxBatch) + 10;
        pump.take(test::madeRun(steps));
        QTRY_COMPARE(store.steps().size(), std::size_t(steps));
        QCOMPARE(batches.count(), 2);
        QCOMPARE(store.steps().back().step, steps - 1);
    }

    void damagedBytes_areReportedOnce_andEarlierEventsStay() {
        RunStore store;
        EventPump pump(store);
        QSignalSpy damage(&pump, &EventPump::damagedStream);
        std::string bytes = test::streamOf(test::madeRun(5));
        bytes += std::string(64, '\xff');
        pump.feed(bytes);
        pump.feed(std::string(64, '\xff'));
        pump.finishDecoding();
        QCOMPARE(damage.count(), 1);
        QVERIFY(!damage[0][0].toString().isEmpty());
        QTRY_COMPARE(store.steps().size(), std::size_t(5));
    }

    void newStreamAfterDamage_isReadAgain() {
        RunStore store;
        EventPump pump(store);
        pump.feed(std::string(64, 'x'));
        QTRY_VERIFY(pump.damaged());
        pump.restartStream();
        pump.feed(test::streamOf(test::madeRun(7)));
        QTRY_COMPARE(store.steps().size(), std::size_t(7));
    }

    void recordingWithTooManyMessages_isShownToItsEndWithFewerOfThem() {
        constexpr std::size_t kMessages = 5000, kMost = 1000;
        std::vector<Event> events = test::madeRun(100);
        events.insert(events.begin() + 50, kMessages, Message{{}, Rank{0}, Rank{1}});
        QTemporaryDir folder;
        QFile file(folder.filePath("thousand.rondo"));
        QVERIFY(file.open(QIODevice::WriteOnly));
        file.write(QByteArray::fromStdString(test::streamOf(events)));
        file.close();
        RecordingLoader loader(kMost);
        QSignalSpy loaded(&loader, &RecordingLoader::loaded);
        loader.load(file.fileName());
        QTRY_COMPARE(loaded.count(), 1);
        const auto recording = loaded[0][1].value<std::shared_ptr<Recording>>();
        QVERIFY(!recording->cut);
        QVERIFY(recording->events.size() <= kMost + 1);
        std::size_t messages = 0, steps = 0, dropped = 0;
        for (const Event& event : recording->events) {
            messages += std::holds_alternative<Message>(event) ? 1 : 0;
            steps += std::holds_alternative<StepCompleted>(event) ? 1 : 0;
            if (const auto* gap = std::get_if<EventsDropped>(&event)) dropped += gap->count;
        }
        QCOMPARE(steps, std::size_t(100));
        QVERIFY(messages > 100);
        QCOMPARE(messages + dropped, kMessages);
        QVERIFY(std::holds_alternative<RunEnded>(recording->events.back()));
    }

    void discardedEvents_neverReachTheStore() {
        RunStore store;
        EventPump pump(store);
        QSignalSpy drained(&pump, &EventPump::drained);
        pump.take(test::madeRun(3));
        pump.feed(test::streamOf(test::madeRun(9)));
        pump.discardWaiting();
        pump.take(test::madeRun(2));
        QVERIFY(drained.wait());
        pump.flush();
        QCOMPARE(store.steps().size(), std::size_t(2));
    }

    void flush_includesBytesThatAreNotDecodedYet() {
        RunStore store;
        EventPump pump(store);
        const std::string bytes = test::streamOf(test::madeRun(25'000));
        pump.feed(bytes.substr(0, bytes.size() / 2));
        pump.feed(bytes.substr(bytes.size() / 2));
        QCOMPARE(pump.waiting(), std::size_t(0));
        pump.flush();
        QCOMPARE(store.steps().size(), std::size_t(25'000));
        QVERIFY(store.ended());
    }
};

RONDO_TEST(TestEventPump)

}  // namespace tst_event_pump

#include "tst_event_pump.moc"
