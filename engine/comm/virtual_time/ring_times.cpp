#include "engine/comm/virtual_time/ring_times.h"

#include <algorithm>

namespace rondo {

std::vector<RingEnd> ringTimes(std::span<const Picoseconds> entered, std::span<const Picoseconds> holds,
                               Picoseconds latency, const RingWindows& connections,
                               FunctionRef<void(std::size_t member, Picoseconds, Picoseconds)> transfers,
                               std::size_t observed, FunctionRef<void(const RingArrival&)> arrivals) {
    const std::size_t n = entered.size();
    std::vector<Picoseconds> clocks(entered.begin(), entered.end()), busySince = clocks, deliveries(n);
    // Twice in a row, so that the messages of any step are a contiguous range.
    std::vector<Picoseconds> twice(holds.begin(), holds.end());
    twice.insert(twice.end(), holds.begin(), holds.end());
    const bool isLimited = CongestionWindow::limits(connections.path);
    const Picoseconds roundTrip = picosecondsOf(2 * connections.path.latency);
    const Picoseconds timeout = picosecondsOf(CongestionWindow::timeoutOn(connections.path));
    std::vector<RingEnd> ends(n);
    for (std::size_t step = 0; step + 1 < n; ++step) {
        const Picoseconds* const hold = twice.data() + n - step;
        Picoseconds* const clock = clocks.data();
        for (std::size_t i = 0; i < connections.windows.size(); ++i) {
            CongestionWindow& window = connections.windows[i];
            const Picoseconds idle = clock[i] - window.lastSent;
            const std::size_t chunk = i < step ? n - step + i : i - step;
            const auto bytes = static_cast<std::int64_t>(connections.bytes[chunk]);
            if (idle.count() < 0 || idle >= timeout ||
                (isLimited && window.bytes >= CongestionWindow::kMaxBytes) ||
                !window.sendAtOnce(clock[i], bytes, roundTrip))
                window.send(clock[i], static_cast<double>(bytes), connections.path);
            window.lastSent = std::max(window.lastSent, clock[i] + hold[i]);
            deliveries[i] = window.lastSent + latency;
        }
        const bool last = step + 2 == n, hasWindows = !connections.windows.empty();
        const auto deliveryOf = [&](std::size_t i) {
            return hasWindows ? deliveries[i] : clock[i] + hold[i] + latency;
        };
        for (std::size_t i = 0; i < std::min(observed, n); ++i) {
            const std::size_t left = (i + n - 1) % n;
            arrivals({i, step, clock[left], deliveryOf(left)});
        }
        Picoseconds leftBegan = clock[n - 1], received = deliveryOf(n - 1);
        for (std::size_t i = 0; i < n; ++i) {
            const Picoseconds began = clock[i], sent = began + hold[i], delivered = deliveryOf(i);
            if (leftBegan > delivered) [[unlikely]] {
                transfers(i, busySince[i], delivered);
                busySince[i] = leftBegan;
            }
            clock[i] = std::max(sent, received);
            if (last) ends[i] = {sent, received};
            leftBegan = began;
            received = delivered;
        }
    }
    for (std::size_t i = 0; i < n; ++i) transfers(i, busySince[i], clocks[i]);
    return ends;
}

}  // namespace rondo
