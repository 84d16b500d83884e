// The c10d store protocol, byte by byte. The request numbers are written out, because LibTorch fixes them.
#include <QTest>

#include "engine/comm/gloo/store_state.h"
#include "tests/support/test_main.h"

namespace tst_store_state {

using namespace rondo;
using namespace std::string_literals;

std::string number(std::uint64_t value) {
    std::string bytes;
    putNumber(bytes, value);
    return bytes;
}
std::string text(const std::string& value) {
    return number(value.size()) + value;
}
std::string request(int type, const std::string& arguments = {}) {
    return static_cast<char>(type) + arguments;
}

struct Store {
    StoreState state{true};
    /// Delivers the bytes one at a time, and returns what the client has got since the last call.
    std::string exchange(int socket, const std::string& bytes = {}) {
        StoreState::Client& client = state.clients[socket];
        for (const char byte : bytes) {
            client.received += byte;
            if (!state.handleRequests(client)) return "disconnected";
        }
        return std::exchange(client.response, {});
    }
    Store() {
        for (const int socket : {1, 2}) exchange(socket, "\0\xCE\xF7\x85\x3C"s);
    }
};

class TestStoreState : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void ping_isEchoed() { QCOMPARE(Store().exchange(1, request(13, "a\0cd"s)), "a\0cd"s); }

    void values_areSetAppendedListedAndDeleted() {
        Store store;
        QCOMPARE(store.exchange(1, request(11, number(2) + text("a") + text("1") + text("b") + text("2"))),
                 ""s);
        QCOMPARE(store.exchange(1, request(9, text("b") + text("3")) + request(9, text("c") + text("4"))),
                 ""s);
        QCOMPARE(store.exchange(2, request(10, number(2) + text("b") + text("c"))), text("23") + text("4"));
        QCOMPARE(store.exchange(2, request(8, text("b"))), number(1));
        QCOMPARE(store.exchange(2, request(17)), number(2) + text("a") + text("c"));
        QCOMPARE(store.exchange(2, request(7)), number(2));
    }

    void compareSet_setsOnlyWhatWasExpected() {
        Store store;
        QCOMPARE(store.exchange(1, request(2, text("k") + text("old") + text("new"))), text("old"));
        QCOMPARE(store.exchange(1, request(2, text("k") + text("") + text("first"))), text("first"));
        QCOMPARE(store.exchange(1, request(2, text("k") + text("old") + text("new"))), text("first"));
        QCOMPARE(store.exchange(1, request(2, text("k") + text("first") + text("new"))), text("new"));
    }

    void wait_endsWhenAllKeysExist_orWhenItIsCancelled() {
        Store store;
        QCOMPARE(store.exchange(1, request(6, number(2) + text("a") + text("b"))), ""s);
        store.exchange(2, request(1, text("a") + text("")));
        QCOMPARE(store.exchange(1), ""s);
        store.exchange(2, request(4, text("b") + number(1)));
        QCOMPARE(store.exchange(1), "\0"s);
        QCOMPARE(store.exchange(1, request(6, number(1) + text("c")) + request(12)), "\1"s);
        store.exchange(2, request(1, text("c") + text("")));
        QCOMPARE(store.exchange(1), ""s);
    }

    void queue_isFirstInFirstOut_andWakesAWaitingClient() {
        Store store;
        QCOMPARE(store.exchange(1, request(15, text("q")) + request(6, number(1) + text("q"))), number(0));
        store.exchange(2, request(14, text("q") + text("x")) + request(14, text("q") + text("y")));
        QCOMPARE(store.exchange(1, request(16, text("q"))), "\0"s + number(2));
        QCOMPARE(store.exchange(1, request(15, text("q"))), number(2) + text("x"));
        QCOMPARE(store.exchange(1, request(15, text("q"))), number(1) + text("y"));
        QCOMPARE(store.exchange(1, request(5, number(1) + text("q"))), "\1"s);
    }

    void barrier_releasesAllClientsWhenTheLastArrives() {
        Store store;
        QCOMPARE(store.exchange(1, request(18, text("b") + number(2))), ""s);
        QCOMPARE(store.exchange(2, request(18, text("b") + number(2))), "\0"s);
        QCOMPARE(store.exchange(1), "\0"s);
    }

    void legacyClient_sharesTheValuesOfCurrentOnes() {
        Store store;
        QCOMPARE(store.exchange(3, request(0, text("k") + text("v")) + request(6)), number(1));
        QCOMPARE(store.exchange(1, request(3, text("k"))), text("v"));
        QCOMPARE(store.exchange(3, request(8, text("k"))), number(1));
        QCOMPARE(store.exchange(3, request(13, "abcd")), "disconnected"s);
    }

    void invalidRequest_disconnectsItsClient() {
        for (const std::string& bytes :
             {request(19), request(0), request(3, text("absent")), request(10, number(1) + text("absent")),
              request(1, number(1 << 20)), request(9, text("k") + number(1 << 30)),
              request(11, number(1 << 20))})
            QCOMPARE(Store().exchange(1, bytes), "disconnected"s);
    }
};

RONDO_TEST(TestStoreState)

}  // namespace tst_store_state

#include "tst_store_state.moc"
