// The addresses that a host tells ranks to dial, in rooms behind tunnels and routers.
#include <QTest>

#include "app/room/rank_endpoint.h"
#include "tests/support/test_main.h"

namespace tst_rank_endpoint {

using rondo::cli::RankEndpoint;

constexpr const char* kDocker = "172.17.0.1";

class TestRankEndpoint final : public QObject {
    Q_OBJECT
    const RankEndpoint server_{.address = "127.0.0.1", .offered = {"192.0.2.1", kDocker}, .port = 40000};

    static RankEndpoint worker(const std::string& seenAs, const std::string& own, bool tunnelled) {
        return {seenAs, {own, kDocker}, 7077, "192.0.2.1", tunnelled};
    }

  private Q_SLOTS:
    void tunnelledWorkers_dialEachOther_butNotThemselvesOrTheHost() {
        const RankEndpoint one = worker("10.0.0.1", "10.0.0.1", true),
                           two = worker("10.0.0.2", "10.0.0.2", true);
        QCOMPARE(two.addressesFor(one), "10.0.0.2");
        QCOMPARE(two.addressesFor(server_), "10.0.0.2");
        QCOMPARE(server_.addressesFor(one), "");
        QVERIFY(!one.sharesComputerWith(two) && !one.sharesComputerWith(server_));
    }
    void workersBehindOneRouter_areDifferentComputers() {
        const RankEndpoint one = worker("198.51.100.9", "10.0.0.1", false);
        const RankEndpoint two = worker("198.51.100.9", "10.0.0.2", false);
        QCOMPARE(two.addressesFor(one), "198.51.100.9 10.0.0.2");
        QCOMPARE(server_.addressesFor(one), "192.0.2.1");
        QVERIFY(!one.sharesComputerWith(two) && one.sharesComputerWith(one));
    }
};

RONDO_TEST(TestRankEndpoint)

}  // namespace tst_rank_endpoint

#include "tst_rank_endpoint.moc"
