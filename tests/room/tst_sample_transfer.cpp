// Samples on their way from the host to its members.
#include <QTest>

#include "app/room/room.h"
#include "app/room/sample_transfer.h"
#include "engine/base/sha256.h"
#include "engine/comm/communicator.h"
#include "tests/support/net/scripted_host.h"
#include "tests/support/runs/small_runs.h"
#include "tests/support/test_main.h"

namespace tst_sample_transfer {

using namespace rondo;
using namespace rondo::test;
using cli::SampleReceiver;
using net::test::TestMember;

namespace {

constexpr std::size_t kFourPieces = 4 * ((std::size_t{1} << 20) + net::FrameHeader::kBytes);

std::shared_ptr<const Dataset> manyPixels(std::size_t bytes) {
    auto data = std::make_shared<Dataset>();
    data->train.shape = {{1, 1000}, 10};
    data->train.pixels.resize(bytes / 1000 * 1000);
    for (std::size_t i = 0; i < data->train.pixels.size(); ++i)
        data->train.pixels[i] = static_cast<std::uint8_t>(i * 2654435761u >> 13);
    data->train.labels.resize(bytes / 1000);
    return data;
}

net::FrameHeader blob(std::uint32_t id) {
    net::FrameHeader header;
    header.kind = net::FrameHeader::Kind::Blob;
    header.tag = id;
    return header;
}

std::vector<std::byte> twoPoints() {
    Samples samples;
    samples.shape = {{2}, 2};
    samples.values = {0.5f, 1, -1, 0};
    samples.labels = {0, 1};
    return packed(samples);
}

QString problemOf(SampleReceiver& samples) {
    try {
        samples.await({});
    } catch (const BadInput& wrong) {
        return wrong.what();
    }
    return {};
}

}  // namespace

class TestSampleTransfer : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void samples_reachAllMembersInPieces() {
        ScriptedHost host;
        TestMember ann(host.room, "ann"), bob(host.room, "bob");
        QVERIFY(ann.untilJoined() && bob.untilJoined());
        const auto data = manyPixels(40'000'000);
        const auto whole = packed(data->train);
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        const std::string sha = host.pool->offer(data);
        QCOMPARE(sha, sha256(whole));
        const MemberId a = ann.welcome->member, b = bob.welcome->member;
        std::vector<BeginWorld> world(2);
        world[1].rank = Rank{1};
        host.pool->arrange(std::vector<MemberId>{a, b}, world);  // no order is sent: only blobs come
        ann.member->send(net::Want{sha});
        bob.member->send(net::Want{sha});
        for (TestMember* member : {&ann, &bob}) {
            QVERIFY(member->notes.until([&] { return member->bytes.size() >= whole.size(); }));
            QVERIFY(member->bytes.size() == whole.size() &&
                    std::memcmp(member->bytes.data(), whole.data(), whole.size()) == 0);
        }
    }

    void memberThatReadsNoSamples_costsAFewPiecesOfMemory() {
        ScriptedHost host;
        net::IoThread frozen;
        net::MemberOptions own;
        own.url = *net::readUrl(host.room.place.url);
        own.code = host.room.place.code;
        own.name = "ann";
        net::test::Notes notes;
        bool joined = false, goOn = false;
        std::size_t came = 0;
        bool over = false;
        net::MemberHandlers handlers;
        handlers.joined = [&](const net::Welcome&) { notes.note([&] { joined = true; }); };
        // When the transfer begins, its io thread stops reading.
        handlers.controlMessage = [&](const net::ControlMessage& message) {
            if (std::holds_alternative<net::BlobComes>(message)) notes.until([&] { return goOn; });
            if (std::holds_alternative<net::NoBlob>(message)) notes.note([&] { over = true; });
        };
        handlers.binaryMessage = [&](const net::FrameHeader&, std::span<const std::byte> body) {
            notes.note([&] { came += body.size(); });
        };
        net::Member ann(frozen, own, handlers);
        QVERIFY(notes.until([&] { return joined; }));
        const auto data = manyPixels(60'000'000);
        std::optional<cli::HostWorkerPool::Run> run;
        run.emplace(*host.pool, 1);
        const std::string sha = host.pool->offer(data);
        ann.send(net::Want{sha});
        ann.send(net::Want{sha});  // a second request starts no second transfer
        QTRY_VERIFY_WITH_TIMEOUT(host.room.host->figures().waitingBytes > 0, 60'000);
        QVERIFY(host.room.host->figures().waitingBytes <= kFourPieces + 4096);
        run.reset();  // stopped: nothing more is sent
        notes.note([&] { goOn = true; });
        QVERIFY(notes.until([&] { return over; }));
        QVERIFY2(notes.look([&] { return came; }) < data->train.pixels.size() / 2,
                 qPrintable(QString::number(notes.look([&] { return came; }))));
    }

    void runStoppedWhileSamplesAreSent_endsAtOnce() {
        const QTemporaryDir folder;
        QFile text(folder.filePath("words.txt"));
        QVERIFY(text.open(QIODevice::WriteOnly));
        for (int i = 0; i < 2000; ++i) text.write("the quick brown fox jumps over the lazy dog. ");
        text.close();
        RunSpec spec = smallSpec(RunOn::Lab, 1, 8);
        spec.algorithm = SingleAlgorithm{};
        spec.data = TextData{.path = text.fileName().toStdString()};
        spec.model = TransformerModel{.layers = 1, .width = 8, .heads = 2};

        NullSink nullSink;
        cli::Room::Options options;
        options.host.address = "127.0.0.1";
        cli::Room room(options, nullSink);
        const net::HostPlace& place = room.open();
        RunControl control(1, false);
        // A member that asks for the samples, never gets all of them, and waits for the end of its world.
        net::IoThread io;
        net::MemberOptions own;
        own.url = *net::readUrl(place.url);
        own.code = place.code;
        own.name = "ann";
        net::test::Notes notes;
        net::Member* self = nullptr;
        net::MemberHandlers handlers;
        handlers.joined = [&](const net::Welcome&) {
            notes.until([&] { return self != nullptr; });
            self->send(net::Ready{1, 0, 0, net::ownSoftware()});
        };
        handlers.controlMessage = [&](const net::ControlMessage& message) {
            if (std::holds_alternative<net::BlobComes>(message)) control.stop();
        };
        handlers.binaryMessage = [&](const net::FrameHeader& header, std::span<const std::byte> body) {
            if (header.kind != net::FrameHeader::Kind::RankMessage) return;
            const auto order = decodeRankCommand(body);
            if (const auto* world = std::get_if<BeginWorld>(&*order))
                self->send(net::Want{world->dataSha256});
            if (const auto* end = std::get_if<EndWorld>(&*order))
                self->send(cli::rankFrame(RankReport(StateAtEnd{end->generation, {}, {}}), end->generation));
        };
        net::Member ann(io, own, handlers);
        notes.note([&] { self = &ann; });
        QVERIFY(room.waitFor(1, {}));
        const Report report = room.train(spec, control).report;
        QCOMPARE(QString::fromStdString(report.error), QString());
        QCOMPARE(report.status, RunState::Stopped);
        QCOMPARE(report.steps, 0);
    }

    void latecomer_joinsOnlyOnceItHasTheSamples() {
        ScriptedHost host;
        const cli::HostWorkerPool::Run run(*host.pool, 1);
        host.pool->handOut(smallSpec(RunOn::Lab, 1, 8), host.pool->offer(manyPixels(1000)), {});
        TestMember ann(host.room, "ann");
        QVERIFY(ann.untilJoined());
        const MemberId id = ann.welcome->member;
        ann.member->send(net::Ready{1, 0, 0, net::ownSoftware()});
        QTRY_COMPARE_WITH_TIMEOUT(host.pool->preparing(), std::vector{id}, 60'000);
        QVERIFY(host.pool->workers().empty() && !host.inbox.take({}));
        host.pool->progressed(id, {.bytes = 400, .dataPercent = 40});
        QTRY_VERIFY_WITH_TIMEOUT(host.room.host->roster().front().detail == "downloading the data: 40%",
                                 60'000);

        sendAs(ann, cli::kDownloadWorld, WaitingForStep{Step{0}});
        QVERIFY(std::holds_alternative<MemberJoined>(host.next().value().news));
        QCOMPARE(host.pool->workers(), std::vector{id});
    }

    void samplesOfAnEndedRun_areRefused() {
        ScriptedHost host;
        TestMember ann(host.room, "ann");
        QVERIFY(ann.untilJoined());
        std::string sha;
        {
            const cli::HostWorkerPool::Run run(*host.pool, 1);
            sha = host.pool->offer(manyPixels(1000));
        }
        ann.member->send(net::Want{sha});
        QVERIFY(ann.notes.until([&] {
            return std::any_of(ann.control.begin(), ann.control.end(),
                               [&](const net::ControlMessage& message) {
                                   const auto* none = std::get_if<net::NoBlob>(&message);
                                   return none && none->sha256 == sha;
                               });
        }));
        QVERIFY(ann.bytes.empty());
    }

    // The receiver's side.

    void samplesNamedByTheHost_areAccepted() {
        const auto bytes = twoPoints();
        SampleReceiver samples;
        QVERIFY(samples.expect(sha256(bytes)));
        samples.received(net::BlobComes{sha256(bytes), 3, static_cast<std::int64_t>(bytes.size())});
        samples.received(blob(2), bytes);  // of another transfer
        samples.received(blob(3), std::span(bytes).first(5));
        samples.received(blob(3), std::span(bytes).subspan(5));
        QCOMPARE(samples.await({}).value().size(), 2);
    }
    void otherBytes_areRefused() {
        auto bytes = twoPoints();
        const std::string sha = sha256(bytes);
        bytes.back() ^= std::byte{1};
        SampleReceiver samples;
        samples.expect(sha);
        samples.received(net::BlobComes{sha, 1, static_cast<std::int64_t>(bytes.size())});
        samples.received(blob(1), bytes);
        QVERIFY(problemOf(samples).contains("does not match the SHA-256"));
    }
    void tooManyBytes_areRefused() {
        const auto bytes = twoPoints();
        const std::string sha = sha256(bytes);
        SampleReceiver samples;
        samples.expect(sha);
        samples.received(net::BlobComes{sha, 1, static_cast<std::int64_t>(bytes.size()) - 1});
        samples.received(blob(1), bytes);
        QVERIFY(problemOf(samples).contains("more data than it announced"));
        samples.expect(sha);
        samples.received(net::BlobComes{sha, 2, SampleReceiver::kMost + 1});
        samples.received(blob(2), bytes);
        QVERIFY(!samples.await({}));
        samples.expect(sha);
        samples.received(net::NoBlob{sha, "the run is over"});
        QVERIFY(problemOf(samples).contains("the run is over"));
    }
    void ownCopyOfSamplesTooLargeToSend_mustEqualTheHosts() {
        RunSpec spec = smallSpec(RunOn::Lab, 1, 8);
        const std::string sha = sha256(packed(dataOnce(spec, {})->train));
        QCOMPARE(cli::readOwnCopy(spec, sha, {})->train.size(), 300);
        ++spec.seed;
        QVERIFY_THROWS_EXCEPTION(BadInput, cli::readOwnCopy(spec, sha, {}));
        spec.data = CsvData{.path = "/no/such/table.csv"};
        QVERIFY_THROWS_EXCEPTION(BadInput, cli::readOwnCopy(spec, sha, {}));
    }
    void worldThatEndsWhileSamplesArrive_keepsThem() {
        const auto bytes = twoPoints();
        const std::string sha = sha256(bytes);
        SampleReceiver samples;
        QVERIFY(samples.expect(sha));
        samples.received(net::BlobComes{sha, 1, static_cast<std::int64_t>(bytes.size())});
        samples.received(blob(1), std::span(bytes).first(9));
        std::stop_source stop;
        stop.request_stop();
        QVERIFY_THROWS_EXCEPTION(CommError, samples.await(stop.get_token()));
        // The next world needs the same, and they still come.
        QVERIFY(!samples.expect(sha));
        samples.received(blob(1), std::span(bytes).subspan(9));
        QCOMPARE(samples.await({}).value().size(), 2);
        // Once they were taken, or the host gave up, they have to be requested again.
        QVERIFY(samples.expect(sha));
        samples.received(net::NoBlob{sha, "the run is over"});
        QVERIFY(samples.expect(sha));
    }
};

RONDO_TEST(TestSampleTransfer)

}  // namespace tst_sample_transfer

#include "tst_sample_transfer.moc"
