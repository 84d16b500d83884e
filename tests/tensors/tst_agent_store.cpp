// The store of a launcher such as torchrun, LibTorch's own, with Rondo's clients; and Rondo's store with
// LibTorch's client.
#include <QTest>
#include <future>
#include <torch/csrc/distributed/c10d/TCPStore.hpp>

#include "engine/comm/gloo/store_client.h"
#include "engine/comm/gloo/store_options.h"
#include "engine/comm/gloo/store_server.h"
#include "tests/support/test_main.h"

namespace tst_agent_store {

using namespace rondo;
using namespace std::chrono_literals;

using Bytes = std::vector<std::uint8_t>;

/// Each block runs only with a LibTorch that has these requests.
template <class Store>
void useNewerRequests(Store& one, Store& other) {
    if constexpr (requires { one.hasExtendedApi(); }) {
        one.multiSet({"x", "y"}, {{1}, {2}});
        one.append("y", {3});
        QVERIFY((one.multiGet({"y", "x"}) == std::vector<Bytes>{{2, 3}, {1}}));
        // After a wait has timed out, the client cancels it and keeps using the connection.
        QVERIFY_THROWS_EXCEPTION(std::exception, other.wait({"never"}, 10ms));
        QVERIFY((other.get("x") == Bytes{1}));
    }
    if constexpr (requires { one.listKeys(); }) QCOMPARE(std::ssize(one.listKeys()), one.getNumKeys());
    if constexpr (requires { one.barrier("barrier", 2, 60s); }) {
        auto first = std::async(std::launch::async, [&] { one.barrier("barrier", 2, 60s); });
        other.barrier("barrier", 2, 60s);
        first.get();
    }
}

class TestAgentStore : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void agentStore_acceptsClientsOfLibTorch() {
        c10d::TCPStoreOptions options = storeOptions(0);
        options.isServer = true;
        c10d::TCPStore agent("127.0.0.1", options);
        const StoreClient::WaitLimits patience{std::chrono::steady_clock::now() + 60s, {}};
        const auto client = [&](const char* name) {
            return std::make_unique<StoreClient>("127.0.0.1", agent.getPort(), patience, nullptr, name);
        };
        const auto one = client("rondo/none/0"), other = client("rondo/none/0"),
                   startedAgain = client("rondo/none/1");
        const std::string text("7077 K7M-Q2X\0\n", 14);
        one->write("room", text);
        QVERIFY(other->read("room") == text);
        QVERIFY(!startedAgain->read("room"));
        QCOMPARE(one->count("taken/1"), std::int64_t{1});
        QCOMPARE(other->count("taken/1"), std::int64_t{2});
        QCOMPARE(startedAgain->count("taken/1"), std::int64_t{1});
        // Other users' keys are untouched.
        agent.set("worker/0", {1, 2, 3});
        QVERIFY((agent.get("worker/0") == std::vector<std::uint8_t>{1, 2, 3}));
    }

    void rondoStore_servesTheClientOfThisLibTorch() {
        const StoreServer server("127.0.0.1", 0);
        c10d::TCPStore one("127.0.0.1", storeOptions(server.port())),
            other("127.0.0.1", storeOptions(server.port()));
        auto awaited = std::async(std::launch::async, [&] { return other.get("key"); });
        one.set("key", Bytes{1, 0, 2});
        QVERIFY((awaited.get() == Bytes{1, 0, 2}));
        QCOMPARE(one.add("count", 5), 5);
        QCOMPARE(other.add("count", -7), -2);
        QVERIFY((one.compareSet("key", Bytes{9}, Bytes{3}) == Bytes{1, 0, 2}));
        QVERIFY((one.compareSet("key", Bytes{1, 0, 2}, Bytes{3}) == Bytes{3}));
        QVERIFY(other.check({"key", "count"}) && !other.check({"key", "absent"}));
        QCOMPARE(one.getNumKeys(), 2);
        QVERIFY(one.deleteKey("key") && !one.deleteKey("key"));
        useNewerRequests(one, other);
    }
};

RONDO_TEST(TestAgentStore)

}  // namespace tst_agent_store

#include "tst_agent_store.moc"
