#include "engine/comm/virtual_time/ring_times.h"

#include <algorithm>

namespace rondo {

std::vector<RingEnd> ringTimes(std::span<const Picoseconds> entered, std::span<const Picoseconds> holds,
                               Picoseconds latency,
                               FunctionRef<void(std::size_t member, Picoseconds, Picoseconds)> transfers,
                               std::size_t observed, FunctionRef<void(const RingArrival&)> arrivals) {
    const std::size_t n = entered.size();
    std::vector<Picoseconds> clocks(entered.begin(), entered.end()), busySince = clocks;
    // Twice in a row, so that the messages of any step are a contiguous range.
    std::vector<Picoseconds> twice(holds.begin(), holds.end());
    twice.insert(twice.end(), holds.begin(), holds.end());
    std::vector<RingEnd> ends(n);
    for (std::size_t step = 0; step + 1 < n; ++step) {
        const Picoseconds* const hold = twice.data() + n - step;
        Picoseconds* const clock = clocks.data();
        const bool last = step + 2 == n;
        for (std::size_t i = 0; i < std::min(observed, n); ++i) {
            const std::size_t left = (i + n - 1) % n;
            arrivals({i, step, clock[left], clock[left] + hold[left] + latency});
        }
        Picoseconds leftBegan = clock[n - 1], received = leftBegan + hold[n - 1] + latency;
        for (std::size_t i = 0; i < n; ++i) {
            const Picoseconds began = clock[i], sent = began + hold[i], delivered = sent + latency;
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
