#include "ui/views/topology/link_load.h"

#include <algorithm>

#include "ui/run/store/run_store.h"

namespace rondo::ui {

LinkLoad::LinkLoad(const RunStore& store, const RunInterval& interval) : LinkRates(of(store, interval)) {
    const auto& messages = store.messages();
    const bool forgot = store.messagesEver() > messages.size() && !messages.empty();
    const double from = forgot ? std::max(begin(), secondsOf(messages.front().stamp.at)) : begin();
    if (isFromReport() || from >= end()) {
        const auto& report = store.result();
        if (!report || !(report->seconds > 0)) return;
        for (const LinkReport& entry : report->links)
            pairs_[{entry.from.value, entry.to.value}] =
                static_cast<double>(entry.traffic.payloadBytes) / report->seconds;
        return;
    }
    for (const Message& message : messages)
        if (const double arrived = secondsOf(message.stamp.at); arrived > from && arrived <= end())
            pairs_[{message.from.value, message.to.value}] +=
                static_cast<double>(message.payloadBytes) / (end() - from);
}

double LinkLoad::bytesPerSecond(LinkId pair) const {
    const auto found = pairs_.find(pair);
    return found == pairs_.end() ? 0 : found->second;
}

double LinkLoad::busierBytesPerSecond(LinkId pair) const {
    return std::max(bytesPerSecond(pair), bytesPerSecond({pair.to, pair.from}));
}

}  // namespace rondo::ui
