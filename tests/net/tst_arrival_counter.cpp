// Measuring a tunnelled connection at its receiver. tests/rooms/links tries it through the relay.
#include <QTest>

#include "net/data/transfer_sampler.h"
#include "tests/support/test_main.h"

namespace tst_arrival_counter {

using namespace rondo;

class TestArrivalCounter : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void onlyTheTimeWithinAMessage_counts() {
        constexpr std::int64_t kPacket = 32'000;
        std::atomic<std::int64_t> awaited = 0;
        platform::TcpState state;
        net::ArrivalCounter counter(state, awaited);
        TransferCounts total;
        const auto wait = [&](int ticks) {
            for (int tick = 0; tick < ticks; ++tick)
                total += counter.advance(state, std::chrono::milliseconds(5));
        };
        for (int message = 0; message < 3; ++message) {
            wait(400);
            // The receiver may be busy when the message ends, and then leaves this value as it is.
            awaited = state.received + 4 * kPacket;
            for (int packet = 0; packet < 4; ++packet) {
                state.received += kPacket;
                wait(26);
            }
        }
        QCOMPARE(total.backlogBytes, 9 * kPacket);
        QCOMPARE(total.backlogUs, 9 * 130'000);
    }
};

RONDO_TEST(TestArrivalCounter)

}  // namespace tst_arrival_counter

#include "tst_arrival_counter.moc"
