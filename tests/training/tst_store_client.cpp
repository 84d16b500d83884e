// Values that processes leave for each other at a Gloo store, before they are connected.
#include <QTest>
#include <thread>

#include "engine/comm/communicator.h"
#include "engine/comm/gloo/gloo_network.h"
#include "engine/comm/gloo/sockets.h"
#include "engine/comm/gloo/store_client.h"
#include "tests/support/reserved_port.h"
#include "tests/support/test_main.h"

namespace tst_store_client {

using namespace rondo;
using namespace std::chrono_literals;

namespace {

const std::string kHere = "127.0.0.1";

StoreClient::WaitLimits waitLimits(std::chrono::milliseconds most = 60s, std::stop_token stop = {}) {
    return {std::chrono::steady_clock::now() + most, std::move(stop)};
}

/// The communication error that ends `action`, or none.
std::optional<CommError> errorOf(const std::function<void()>& action) {
    try {
        action();
    } catch (const CommError& error) {
        return error;
    }
    return std::nullopt;
}

}  // namespace

class TestStoreClient : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void value_isReadByOtherClients() {
        const GlooStore store;
        StoreClient one(kHere, store.port(), waitLimits()), other(kHere, store.port(), waitLimits());
        QVERIFY(!other.read("room"));
        const std::string text("7077 K7M-Q2X\0\n", 14);
        one.write("room", text);
        QVERIFY(other.read("room") == text);
        one.write("room", "");
        QVERIFY(other.read("room") == "");
    }

    void await_returnsAValueWrittenLater() {
        const GlooStore store;
        StoreClient one(kHere, store.port(), waitLimits());
        std::thread later([&] { StoreClient(kHere, store.port(), waitLimits()).write("turn", "join"); });
        QCOMPARE(one.await("turn", waitLimits(), "the turn"), std::string("join"));
        later.join();
    }

    void await_namesTheMissingValueAtTheDeadline() {
        const GlooStore store;
        StoreClient board(kHere, store.port(), waitLimits());
        const auto error = errorOf([&] { board.await("turn", waitLimits(1ms), "rank 0"); });
        QVERIFY(error && error->kind() == CommError::Kind::Deadline);
        QCOMPARE(std::string(error->what()), std::string("timed out waiting for rank 0"));
    }

    void everyWait_canBeCancelled() {
        std::stop_source stop;
        stop.request_stop();
        const GlooStore store;
        StoreClient board(kHere, store.port(), waitLimits());
        const auto await =
            errorOf([&] { board.await("turn", waitLimits(60s, stop.get_token()), "the turn"); });
        QVERIFY(await && await->kind() == CommError::Kind::Cancelled);
        const auto connect =
            errorOf([&] { StoreClient(kHere, test::reservedPort(), waitLimits(60s, stop.get_token())); });
        QVERIFY(connect && connect->kind() == CommError::Kind::Cancelled);
    }

    void storeThatDoesNotListen_isNamedAtTheDeadline() {
        std::string notices;
        const auto error = errorOf([&] {
            StoreClient(kHere, test::reservedPort(), waitLimits(200ms),
                        [&](const std::string& notice) { notices += notice; });
        });
        QVERIFY(error && error->kind() == CommError::Kind::Deadline);
        QVERIFY2(QString(error->what()).contains("cannot connect to 127.0.0.1:"), error->what());
        QVERIFY2(QString::fromStdString(notices).count("waiting for") == 1, notices.c_str());  // once
    }

    void storeThatHasEnded_isReportedAsPeerGone() {
        std::optional<GlooStore> store(std::in_place);
        StoreClient board(kHere, store->port(), waitLimits());
        // The store takes connections in turn: once it has answered a later one it has taken all of ours. One
        // that it never took would be reset, at which a thread of LibTorch's store ends the process.
        StoreClient(kHere, store->port(), waitLimits()).count("taken");
        store.reset();
        const auto error = errorOf([&] {
            board.write("room", "1");
            board.read("room");
        });
        QVERIFY(error && error->kind() == CommError::Kind::PeerGone);
    }

    void calls_areCountedTogether() {
        const GlooStore store;
        StoreClient one(kHere, store.port(), waitLimits()), other(kHere, store.port(), waitLimits());
        QCOMPARE(one.count("taken/1"), std::int64_t{1});
        QCOMPARE(other.count("taken/1"), std::int64_t{2});
        QCOMPARE(other.count("taken/2"), std::int64_t{1});
        // A counter can be read as a value, too.
        QVERIFY(one.read("taken/2").has_value());
    }

    void ownAddresses_areRecognised() {
        for (const char* own : {"127.0.0.1", "localhost", "127.0.1.1"}) QVERIFY2(isOwnAddress(own), own);
        for (const char* foreign : {"192.0.2.1", "elsewhere.invalid"})
            QVERIFY2(!isOwnAddress(foreign), foreign);
        for (const char* loopback : {"127.0.0.1", "127.0.1.1", "::1"})
            QVERIFY2(isLoopback(loopback), loopback);
        for (const char* reached : {"10.77.0.1", "fe80::1", "192.0.2.127"})
            QVERIFY2(!isLoopback(reached), reached);
    }
};

RONDO_TEST(TestStoreClient)

}  // namespace tst_store_client

#include "tst_store_client.moc"
