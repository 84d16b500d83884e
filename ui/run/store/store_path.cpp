#include "ui/run/store/store_path.h"

#include <cmath>

namespace rondo::ui {

std::vector<PathPart> criticalPathIn(const RunStore& store, std::int64_t begin, std::int64_t end,
                                     std::optional<Rank> last) {
    std::vector<Message> messages;
    for (const Message& message : store.messages())
        if (message.stamp.at.count() > begin && message.begin.count() < end) messages.push_back(message);
    std::vector<Span> spans;
    for (const SpanLane& lane : store.lanes())
        for (const LaneSpan& one : lane.visible(begin, end)) {
            Span& span = spans.emplace_back();
            span.stamp.rank = Rank{lane.rank()};
            span.stamp.at = Nanoseconds{one.end};
            span.begin = Nanoseconds{one.begin};
            span.lane = lane.lane();
            span.phase = one.phase;
            span.step = one.step;
            span.microBatch = one.microBatch;
        }
    const double microseconds = store.virtualTime() ? store.spec().cluster.link.latencyUs : 0;
    return criticalPath(spans, messages, Nanoseconds{begin}, Nanoseconds{end},
                        Nanoseconds{std::llround(1000 * microseconds)}, last);
}

}  // namespace rondo::ui
