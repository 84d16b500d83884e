#include "ui/views/topology/diagram.h"

namespace rondo::ui {

std::vector<TravellingMessage> messagesInFlight(const RunStore& run, double seconds) {
    constexpr std::size_t kMaxInFlight = 4096;
    std::vector<TravellingMessage> travelling;
    for (const Message& message : run.messages()) {
        const double sent = secondsOf(message.begin), arrived = secondsOf(message.stamp.at);
        if (sent <= seconds && seconds < arrived && travelling.size() < kMaxInFlight)
            travelling.push_back({message, (seconds - sent) / (arrived - sent)});
    }
    return travelling;
}

std::vector<TravellingMessage> Diagram::travellingMessages() const {
    std::vector<TravellingMessage> travelling;
    if (auto chosen = messages())
        travelling = std::move(*chosen);
    else if (scene_.showsMoment())
        travelling = messagesInFlight(scene_.run(), scene_.moment());
    std::erase_if(travelling, [this](const TravellingMessage& one) {
        const FaultHappened* fault = scene_.faultOf(LinkId{one.message.from.value, one.message.to.value});
        return fault && fault->kind == FaultKind::CutLink;
    });
    return travelling;
}

std::optional<QPointF> Diagram::pointOn(LinkId link, double progress) const {
    const DiagramLink* line = layout_.linkOf(link);
    if (!line) return std::nullopt;
    return line->at(line->link == link ? progress : 1 - progress);
}

QPolygonF Diagram::trailOf(LinkId link, double progress) const {
    constexpr int kPieces = 16;
    QPolygonF trail;
    for (int piece = 0; piece <= kPieces; ++piece)
        if (const auto point = pointOn(link, progress * piece / kPieces)) trail << *point;
    return trail;
}

}  // namespace rondo::ui
