#pragma once

#include <algorithm>
#include <cstring>
#include <numeric>

#include "engine/comm/collectives/collectives.h"
#include "engine/comm/sub_communicator.h"
#include "tests/support/conformance/world.h"

namespace rondo::test {

/// Requirements for single messages.
class MessageConformance : public QObject {
    Q_OBJECT
  public:
    explicit MessageConformance(NetworksUnderTest networks) : networks_(std::move(networks)) {}

  protected:
    std::unique_ptr<WorldUnderTest> ranks(const QString& kind, int size) const {
        return networks_.make(kind, size);
    }
    void addKinds() const {
        QTest::addColumn<QString>("kind");
        for (const QByteArray& kind : networks_.kinds) QTest::newRow(kind.constData()) << QString(kind);
    }
    static float floatIn(ReceivedBytes bytes) {
        float content = 0;
        std::memcpy(&content, bytes.data(), sizeof content);
        return content;
    }
    const NetworksUnderTest networks_;

  private Q_SLOTS:
    void subCommunicator_numbersItsRanks_andKeepsItsMessages_data() { addKinds(); }
    void subCommunicator_numbersItsRanks_andKeepsItsMessages() {
        QFETCH(QString, kind);
        std::vector<float> sums(7);
        ranks(kind, 7)->run([&](Communicator& comm) {
            const int rank = comm.rank().value;
            if (rank == 6) return;  // in no group
            // Odd and even ranks, numbered backwards.
            SubCommunicator group(comm, {Rank{4 + rank % 2}, Rank{2 + rank % 2}, Rank{rank % 2}});
            if (group.worldSize() != 3 || group.rank().value != 2 - rank / 2)
                throw std::runtime_error("other numbers");
            std::vector<float> values{static_cast<float>(rank)};
            ringAllReduce(group, values);
            sums[comm.rank().index()] = values[0];
            const float own = static_cast<float>(group.rank().value);
            if (group.rank().value != 0) return send(group, Rank{0}, parcelOf({&own, 1}, 5));
            for (int i = 0; i < 2; ++i)
                group.receiveAny(5, [&](Rank from, ReceivedBytes bytes) {
                    if (floatIn(bytes) != static_cast<float>(from.value))
                        throw std::runtime_error("a message of another rank");
                });
        });
        QCOMPARE(sums, (std::vector<float>{6, 9, 6, 9, 6, 9, 0}));
        QVERIFY_THROWS_EXCEPTION(std::invalid_argument, ranks(kind, 3)->run([](Communicator& comm) {
            SubCommunicator(comm, {Rank{(comm.rank().value + 1) % 3}});
        }));
    }

    void messagesOfOneTag_keepTheirOrder_data() { addKinds(); }
    void messagesOfOneTag_keepTheirOrder() {
        QFETCH(QString, kind);
        std::vector<float> got;
        ranks(kind, 2)->run([&](Communicator& comm) {
            for (int i = 0; i < 100; ++i) {
                const float value = static_cast<float>(i);
                if (comm.rank().value == 0)
                    send(comm, Rank{1}, parcelOf({&value, 1}, 9));
                else
                    comm.receive(Rank{0}, 9, [&](ReceivedBytes bytes) { got.push_back(floatIn(bytes)); });
            }
        });
        QCOMPARE(got.size(), 100u);
        QVERIFY(std::is_sorted(got.begin(), got.end()));
    }

    void receive_takesOnlyMessagesOfItsTag_data() { addKinds(); }
    void receive_takesOnlyMessagesOfItsTag() {
        QFETCH(QString, kind);
        ranks(kind, 2)->run([&](Communicator& comm) {
            float one = 1, two = 2;
            if (comm.rank().value == 0) {
                const auto first = comm.beginSend(Rank{1}, parcelOf({&one, 1}, 1));
                const auto second = comm.beginSend(Rank{1}, parcelOf({&two, 1}, 2));
                comm.finishSend(second);
                comm.finishSend(first);
            } else {
                receiveInto(comm, Rank{0}, 2, std::as_writable_bytes(std::span(&two, 1)));
                receiveInto(comm, Rank{0}, 1, std::as_writable_bytes(std::span(&one, 1)));
                if (one != 1 || two != 2) throw std::runtime_error("mixed up");
            }
        });
    }

    void receiveAny_takesFromEveryRank_data() { addKinds(); }
    void receiveAny_takesFromEveryRank() {
        QFETCH(QString, kind);
        std::vector<int> senders;
        ranks(kind, 5)->run([&](Communicator& comm) {
            const float value = static_cast<float>(comm.rank().value);
            if (comm.rank().value != 0) return send(comm, Rank{0}, parcelOf({&value, 1}, 4));
            for (int i = 0; i < 4; ++i)
                comm.receiveAny(4, [&](Rank from, ReceivedBytes bytes) {
                    if (floatIn(bytes) != static_cast<float>(from.value))
                        throw std::runtime_error("a message of another rank");
                    senders.push_back(from.value);
                });
        });
        std::sort(senders.begin(), senders.end());
        QCOMPARE(senders, (std::vector<int>{1, 2, 3, 4}));
    }

    // Around the sizes at which networks begin to send in pieces.
    void messagesOfAnySize_arriveWhole_data() {
        QTest::addColumn<QString>("kind");
        QTest::addColumn<int>("bytes");
        for (const QByteArray& kind : networks_.kinds)
            for (const int bytes : {0, 1, 3, 47, 77, 78, 4096, 65'487, 65'488, 65'536, 1'000'003, 9'000'001})
                QTest::addRow("%s bytes=%d", kind.constData(), bytes) << QString(kind) << bytes;
    }
    void messagesOfAnySize_arriveWhole() {
        QFETCH(QString, kind);
        QFETCH(int, bytes);
        ranks(kind, 3)->run([&](Communicator& comm) {
            const int rank = comm.rank().value;
            const auto made = [&](int from, int turn) {
                std::vector<std::byte> content(static_cast<std::size_t>(bytes));
                for (std::size_t i = 0; i < content.size(); ++i)
                    content[i] = static_cast<std::byte>(i * 7 + static_cast<std::size_t>(from * 31 + turn));
                return content;
            };
            for (int turn = 0; turn < 2; ++turn) {
                const auto own = made(rank, turn);
                const Rank right{(rank + 1) % 3}, left{(rank + 2) % 3};
                const SendTicket ticket =
                    comm.beginSend(right, {.tag = 5, .bytes = own, .payloadBytes = bytes});
                const std::int64_t size = comm.receive(left, 5, [&](ReceivedBytes got) {
                    if (!std::ranges::equal(got, made(left.value, turn)))
                        throw std::runtime_error("other bytes arrived");
                });
                if (size != bytes) throw std::runtime_error("another size arrived");
                comm.finishSend(ticket);
            }
        });
    }

    // As modelled weights are sent.
    void messageWithoutBytes_carriesItsSize_data() { addKinds(); }
    void messageWithoutBytes_carriesItsSize() {
        QFETCH(QString, kind);
        const auto world = ranks(kind, 2);
        world->run([&](Communicator& comm) {
            if (comm.rank().value == 0) return send(comm, Rank{1}, {.tag = 5, .payloadBytes = 3'000'000'000});
            const std::int64_t size = comm.receive(Rank{0}, 5, [](ReceivedBytes bytes) {
                if (!bytes.empty()) throw std::runtime_error("bytes arrived");
            });
            if (size != 3'000'000'000) throw std::runtime_error("another size arrived");
        });
        QCOMPARE(world->payloadSent(0), 3'000'000'000);
    }

    void manyTags_areReceivedInAnyOrder_data() { addKinds(); }
    void manyTags_areReceivedInAnyOrder() {
        QFETCH(QString, kind);
        constexpr int kTags = 300;
        ranks(kind, 2)->run([&](Communicator& comm) {
            std::vector<float> values(kTags);
            std::iota(values.begin(), values.end(), 0.0f);
            if (comm.rank().value == 0) {
                std::vector<SendTicket> tickets;
                tickets.reserve(kTags);
                for (int tag = 0; tag < kTags; ++tag)
                    tickets.push_back(comm.beginSend(
                        Rank{1},
                        parcelOf({&values[static_cast<std::size_t>(tag)], 1}, static_cast<Tag>(tag))));
                for (const SendTicket ticket : tickets) comm.finishSend(ticket);
                return;
            }
            for (int i = 0; i < kTags; ++i) {
                const int tag = (i * 7919 + 13) % kTags;
                float value = -1;
                receiveInto(comm, Rank{0}, static_cast<Tag>(tag),
                            std::as_writable_bytes(std::span(&value, 1)));
                if (value != static_cast<float>(tag)) throw std::runtime_error("mixed up");
            }
        });
    }

    void allRanks_sendToAllOthersAtOnce_data() { addKinds(); }
    void allRanks_sendToAllOthersAtOnce() {
        QFETCH(QString, kind);
        constexpr int kWorld = 5, kTurns = 20;
        ranks(kind, kWorld)->run([&](Communicator& comm) {
            const int rank = comm.rank().value;
            const std::vector<float> values(1000, static_cast<float>(rank));
            std::vector<int> received(kWorld);
            for (int turn = 0; turn < kTurns; ++turn) {
                // A send may wait for its receiver. With one tag for all turns, two ranks could each take a
                // faster rank's next message instead of the other's, and then wait for each other.
                const auto tag = static_cast<Tag>(turn);
                std::vector<SendTicket> tickets;
                for (int to = 0; to < kWorld; ++to)
                    if (to != rank) tickets.push_back(comm.beginSend(Rank{to}, parcelOf(values, tag)));
                for (int i = 0; i < kWorld - 1; ++i) {
                    const Rank from = comm.receiveAny(tag, [&](Rank sender, ReceivedBytes bytes) {
                        if (floatIn(bytes) != static_cast<float>(sender.value) || bytes.size() != 4000)
                            throw std::runtime_error("a message of another rank");
                    });
                    ++received[from.index()];
                }
                for (const SendTicket ticket : tickets) comm.finishSend(ticket);
            }
            for (int from = 0; from < kWorld; ++from)
                if (received[static_cast<std::size_t>(from)] != (from == rank ? 0 : kTurns))
                    throw std::runtime_error("another number of messages arrived");
        });
    }
};

}  // namespace rondo::test
