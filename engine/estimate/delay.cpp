#include "engine/estimate/delay.h"

#include <utility>

namespace rondo {

namespace {

BottleneckKind kindOfPart(CausePart::What what) {
    using enum CausePart::What;
    switch (what) {
        case Straggler:
        case LargerShard:
        case UnevenSplit:
        case Stage:
        case CoreWait:
            return BottleneckKind::Worker;
        case SlowLink:
        case Medium:
        case Uplink:
        case AllLinks:
        case LossyLink:
        case Hub:
        case Relay:
            return BottleneckKind::Link;
        case ServerLink:
        case SaturatedServerLink:
        case ServerUpdate:
            return BottleneckKind::Server;
        case DistantLink:
        case Latency:
            return BottleneckKind::Latency;
        case Compression:
            return BottleneckKind::Compression;
        case PassOverhead:
            return BottleneckKind::PassOverhead;
        case Bubble:
            break;
    }
    return BottleneckKind::Bubble;
}

}  // namespace

Delay Delay::of(std::vector<CausePart> parts, double stepSeconds) {
    const CausePart first = parts.at(0);
    return {.kind = kindOfPart(first.what),
            .rank = first.rank,
            .stepSeconds = stepSeconds,
            .parts = std::move(parts)};
}

}  // namespace rondo
