#include <QProcess>
#include <QTest>
#include <algorithm>

#include "engine/base/random.h"
#include "engine/events/event_blocks.h"
#include "engine/events/recording.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/exhaustive.h"
#include "tests/support/net/test_room.h"
#include "tests/support/places.h"
#include "tests/support/samples/made_events.h"
#include "tests/support/test_main.h"

namespace tst_viewers {

using namespace rondo;
using namespace rondo::net;
using namespace rondo::net::test;
using namespace std::chrono_literals;

namespace {

MemberOptions viewerOf(TestRoom& room) {
    MemberOptions options;
    options.url = *readUrl(room.place.url);
    options.code = room.place.code;
    options.role = Role::Viewer;
    options.name = "viewer";
    return options;
}

/// A viewer that reads the stream.
struct Watcher {
    explicit Watcher(TestRoom& room, std::int64_t credit = 1 << 20) : givesCredit(credit > 0) {
        MemberOptions options = viewerOf(room);
        options.software.clear();  // a viewer needs no version
        options.credit = credit;
        MemberHandlers handlers;
        handlers.joined = [this](const Welcome&) { notes.note([&] { joined = true; }); };
        handlers.binaryMessage = [this](const FrameHeader& header, std::span<const std::byte> body) {
            notes.note([&] {
                if (header.kind != FrameHeader::Kind::Events) damage = "another kind";
                if (const auto problem =
                        reader.feed({reinterpret_cast<const char*>(body.data()), body.size()}, events))
                    damage = problem->text();
                if (!reader.atBoundary()) damage = "a message that doesn't end with a block";
            });
        };
        handlers.closed = [this](const MemberEnd& how) { notes.note([&] { end = how; }); };
        member = std::make_unique<Member>(room.io, options, handlers);
    }
    /// Also until the stream has begun: the host leaves out samples until the first credit has reached it.
    bool untilJoined() {
        return notes.until([&] { return joined && (!givesCredit || reader.consumed() > 0); });
    }
    /// Until an event of this type with this step has come.
    bool untilStep(int step) {
        return notes.until([&] {
            return std::any_of(events.begin(), events.end(), [&](const Event& event) {
                const auto* done = std::get_if<StepCompleted>(&event);
                return done && done->step == step;
            });
        });
    }
    bool untilEndOfRun() {
        return notes.until(
            [&] { return !events.empty() && std::holds_alternative<RunEnded>(events.back()); });
    }
    std::uint64_t steps() const {
        return static_cast<std::uint64_t>(std::count_if(events.begin(), events.end(), [](const Event& event) {
            return std::holds_alternative<StepCompleted>(event);
        }));
    }
    std::uint64_t reportedLost() const {
        std::uint64_t sum = 0;
        for (const Event& event : events)
            if (const auto* gap = std::get_if<EventsDropped>(&event)) sum += gap->count;
        return sum;
    }

    const bool givesCredit;
    Notes notes;
    bool joined = false;
    std::vector<Event> events;
    BlockReader reader;
    std::string damage;
    std::optional<MemberEnd> end;
    std::unique_ptr<Member> member;
};

HostOptions quickViewers() {
    HostOptions options = quickHost();
    options.feedInterval = 1ms;
    return options;
}

void publishAll(Host& host, std::vector<Event> events) {
    for (Event& event : events) host.viewers().publish(std::move(event));
}

}  // namespace

class TestViewers : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void viewer_getsTheRunAsItWas() {
        TestRoom room(quickViewers());
        Watcher watcher(room);
        QVERIFY(watcher.untilJoined());
        const std::vector<Event> run = rondo::test::madeRun(500);
        publishAll(*room.host, run);
        QVERIFY(watcher.untilEndOfRun());
        QVERIFY2(watcher.damage.empty(), watcher.damage.c_str());
        QVERIFY(watcher.events == run);
        QCOMPARE(room.host->figures().viewers, std::size_t{1});
    }

    void lateViewer_getsTheStateSoFar() {
        TestRoom room(quickViewers());
        publishAll(*room.host, rondo::test::madeRun(3));  // a run before
        std::vector<Event> run = rondo::test::madeRun(20, false);
        Evaluated evaluated;
        evaluated.step = 10;
        evaluated.trainLoss = evaluated.testLoss = evaluated.testAccuracy = 0.5;
        run.push_back(evaluated);
        MemberChanged member;
        member.member = 7;
        member.state = MemberChanged::State::Joining;
        run.push_back(member);
        member.state = MemberChanged::State::Ready;
        run.push_back(member);
        publishAll(*room.host, run);

        Watcher watcher(room);
        QVERIFY(watcher.notes.until([&] { return watcher.events.size() >= 4; }));
        const std::vector<Event> expected{member, run[0], run[1],
                                          evaluated};  // only the latest state of the member
        QVERIFY(watcher.events == expected);

        RunEnded end;
        room.host->viewers().publish(end);
        QVERIFY(watcher.untilEndOfRun());
        QCOMPARE(watcher.events.size(), std::size_t{5});
    }

    void eventsThatWaitWhenAViewerJoins_reachItOnceAndBehindTheBeginning() {
        HostOptions options = quickViewers();
        options.feedInterval = 1h;  // they wait until the viewer joins
        TestRoom room(options);
        const std::vector<Event> run = rondo::test::madeRun(3, false);
        publishAll(*room.host, run);
        Watcher watcher(room);
        QVERIFY(watcher.notes.until([&] { return !watcher.events.empty() || !watcher.damage.empty(); }));
        QVERIFY2(watcher.damage.empty(), watcher.damage.c_str());
        const std::vector<Event> expected{run[0], run[1]};
        QVERIFY(watcher.events == expected);
    }

    void viewerWithoutCredit_losesSamples_andGetsTheirNumber() {
        TestRoom room(quickViewers());
        Watcher slow(room, 0), quick(room);
        QVERIFY(slow.untilJoined() && quick.untilJoined());
        // Enough for the magic and the start of the stream only.
        slow.member->send(Credit{1});
        QVERIFY(slow.notes.until([&] { return slow.reader.consumed() > 0; }));
        std::vector<Event> run = rondo::test::madeRun(2000, false);
        const std::vector<Event> all = run;
        publishAll(*room.host, run);
        QVERIFY(quick.untilStep(1999));
        QVERIFY(quick.events == all);  // the slow viewer delays no other
        QVERIFY(slow.notes.look([&] { return slow.events.empty(); }));

        slow.member->send(Credit{1 << 20});
        QVERIFY(slow.notes.until([&] { return slow.events.size() == 2; }));  // state changes were kept for it
        StepCompleted last;
        last.step = 5000;
        room.host->viewers().publish(last);
        QVERIFY(slow.untilStep(5000));
        QVERIFY2(slow.damage.empty(), slow.damage.c_str());
        QVERIFY(std::holds_alternative<RunStarted>(slow.events[0]));
        QVERIFY(std::holds_alternative<RunStateChanged>(slow.events[1]));
        QCOMPARE(slow.reportedLost(), std::uint64_t{2000});
        QCOMPARE(slow.steps(), std::uint64_t{1});
    }

    void receivedAndLostSamples_areAllThatWerePublished() {
        TestRoom room(quickViewers());
        // It gives little credit now and then: some samples fit, others don't.
        Watcher some(room, 400);
        QVERIFY(some.untilJoined());
        constexpr int kSteps = 3000;
        for (int i = 0; i < kSteps; ++i) {
            StepCompleted step;
            step.step = i;
            room.host->viewers().publish(step);
            if (i % 300 == 0) room.host->figures();  // lets the io thread catch up
        }
        RunEnded end;
        room.host->viewers().publish(end);
        QVERIFY(some.untilEndOfRun());
        some.member->send(Credit{1 << 20});
        StepCompleted last;
        last.step = kSteps;
        room.host->viewers().publish(last);
        QVERIFY(some.untilStep(kSteps));
        QCOMPARE(some.steps() + some.reportedLost(), std::uint64_t{kSteps + 1});
    }

    void viewerThatDoesNotRead_takesBoundedMemory_andDelaysNoOther() {
        SKIP_UNLESS_EXHAUSTIVE();
        HostOptions options = quickViewers();
        options.silence = 10s;
        TestRoom room(options);
        IoThread frozen;
        Notes notes;
        bool joined = false, goOn = false;
        MemberOptions own = viewerOf(room);
        own.credit = 1 << 30;  // enough for everything, but it stops reading
        MemberHandlers handlers;
        // The first message answers its credit, so the host has that by now.
        handlers.binaryMessage = [&](const FrameHeader&, std::span<const std::byte>) {
            notes.note([&] { joined = true; });
            notes.until([&] { return goOn; });
        };
        Member hung(frozen, own, handlers);
        QVERIFY(notes.until([&] { return joined; }));
        Watcher quick(room, 8 << 20);
        QVERIFY(quick.untilJoined());
        std::size_t most = 0;
        for (int round = 0; round < 100; ++round) {
            Notice notice;
            notice.text = std::string(100'000, static_cast<char>('a' + round % 26));
            room.host->viewers().publish(notice);
            // Hard to compress.
            std::vector<Event> spans;
            Random random(static_cast<std::uint64_t>(round));
            for (int i = 0; i < 15'000; ++i) {
                Span span;
                span.begin = Nanoseconds{static_cast<std::int64_t>(random.bits() >> 2)};
                span.stamp.at = Nanoseconds{static_cast<std::int64_t>(random.bits() >> 2)};
                spans.push_back(span);
            }
            room.host->viewers().publish(std::span(spans));
            most = std::max(most, room.host->figures().waitingBytes);
        }
        room.host->viewers().publish(Event{RunEnded{}});
        QVERIFY(quick.untilEndOfRun());
        QVERIFY2(quick.damage.empty(), quick.damage.c_str());
        qInfo("at most %zu kB waited for both", most / 1000);
        QVERIFY(most > options.viewer.outbox / 2);  // the outbox did fill up
        QVERIFY(most < options.viewer.outbox + options.viewer.waiting + (std::size_t{16} << 20));
        notes.note([&] { goOn = true; });
    }

    void viewerWithoutCreditForTransitions_isDisconnected() {
        HostOptions options = quickViewers();
        options.viewer.waiting = 200'000;
        TestRoom room(options);
        Watcher never(room, 0);
        QVERIFY(never.untilJoined());
        Random random(1);
        for (int i = 0; i < 100 && never.notes.look([&] { return !never.end; }); ++i) {
            Notice notice;
            for (int c = 0; c < 20'000; ++c) notice.text += static_cast<char>('0' + random.below(75));
            room.host->viewers().publish(notice);
            room.host->figures();
        }
        QVERIFY(never.notes.until([&] { return never.end.has_value(); }));
        QCOMPARE(static_cast<int>(never.end->code), static_cast<int>(CloseCode::Overflow));
        QVERIFY(never.end->mayRetry);
    }

    void foreignClient_watchesByTheProtocolAlone() {
        TestRoom room(quickViewers());
        const std::vector<Event> run = rondo::test::madeRun(200);
        publishAll(*room.host, {run.begin(), run.begin() + 2});
        QTemporaryDir directory;
        const QString file = directory.filePath("seen.rondo");
        QProcess python;
        python.setProcessChannelMode(QProcess::MergedChannels);
        python.start("/usr/bin/python3", {rondo::test::sourcePath("tests/net/foreign_viewer.py"),
                                          QString::fromStdString(room.place.url),
                                          QString::fromStdString(shown(room.place.code)), file});
        while (!python.canReadLine())
            QVERIFY2(python.waitForReadyRead(60'000), qPrintable(python.errorString()));
        QCOMPARE(python.readLine(), QByteArray("joined\n"));
        QVERIFY(room.untilLogged("python is watching"));
        publishAll(*room.host, {run.begin() + 2, run.end()});
        Watcher ours(room);
        QVERIFY(ours.untilEndOfRun());
        // A host that ends waits for slow viewers only briefly.
        const auto isThere = [&] {
            const auto soFar = readRecording(file.toStdString());
            return soFar.ok() && soFar->events.size() == run.size();
        };
        QTRY_VERIFY_WITH_TIMEOUT(isThere(), 60'000);
        room.host.reset();
        QVERIFY2(python.waitForFinished(60'000), python.readAll());
        QVERIFY2(python.exitCode() == 0, python.readAll());
        const auto seen = readRecording(file.toStdString());
        QVERIFY2(seen.ok(), seen ? "" : seen.error().c_str());
        QVERIFY(!seen->cut);
        QVERIFY(seen->events == run);
    }

    void foreignClientWithAWrongCode_isRefused() {
        TestRoom room(quickViewers());
        QProcess python;
        python.start("/usr/bin/python3", {rondo::test::sourcePath("tests/net/foreign_viewer.py"),
                                          QString::fromStdString(room.place.url), "AAA-AAA", "/dev/null"});
        QVERIFY2(python.waitForFinished(60'000), qPrintable(python.errorString()));
        QCOMPARE(python.readAllStandardOutput(), QByteArray("wrong code\n"));
        QCOMPARE(python.exitCode(), 3);
    }

    void manyViewers_allGetEverything_data() {
        QTest::addColumn<int>("viewers");
        for (const int viewers : {8, 200}) QTest::addRow("%d viewers", viewers) << viewers;
    }
    void manyViewers_allGetEverything() {
        SKIP_UNLESS_SAMPLED(2);
        QFETCH(int, viewers);
        TestRoom room(quickViewers());
        std::vector<std::unique_ptr<Watcher>> watchers;
        watchers.reserve(static_cast<std::size_t>(viewers));
        // One thread derives all keys, so a crowd would miss the handshake's deadline on a busy machine.
        for (int i = 0; i < viewers; ++i)
            QVERIFY(watchers.emplace_back(std::make_unique<Watcher>(room))->untilJoined());
        const std::vector<Event> run = rondo::test::madeRun(5000);
        QElapsedTimer timer;
        timer.start();
        publishAll(*room.host, run);
        const double publishing = static_cast<double>(timer.nsecsElapsed()) / static_cast<double>(run.size());
        for (const auto& watcher : watchers) QVERIFY(watcher->untilEndOfRun());
        qInfo("%zu events to %d viewers: %.0f ns an event for the publisher, all there after %lld ms",
              run.size(), viewers, publishing, timer.elapsed());
        for (const auto& watcher : watchers) {
            QVERIFY2(watcher->damage.empty(), watcher->damage.c_str());
            QCOMPARE(watcher->steps() + watcher->reportedLost(), std::uint64_t{5000});
        }
    }
};

RONDO_TEST(TestViewers)

}  // namespace tst_viewers

#include "tst_viewers.moc"
