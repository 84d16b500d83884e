#include "engine/estimate/delay.h"

#include <algorithm>
#include <array>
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
        case Standstill:
        case Fault:
            return BottleneckKind::Worker;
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
            return BottleneckKind::Bubble;
        default:
            return BottleneckKind::Link;
    }
}

}  // namespace

Delay Delay::of(std::vector<CausePart> parts, double stepSeconds) {
    using enum CausePart::What;
    const CausePart first = parts.at(0);
    const bool isOfSlowPart = std::ranges::any_of(parts, [](const CausePart& part) {
        const std::array slow{Straggler, LargerShard, CoreWait,  Standstill, SlowLink,
                              Uplink,    DistantLink, LossyLink, Fault};
        return part.site || std::ranges::count(slow, part.what) > 0;
    });
    return {.kind = kindOfPart(first.what),
            .rank = first.rank,
            .stepSeconds = stepSeconds,
            .parts = std::move(parts),
            .isOfSlowPart = isOfSlowPart};
}

}  // namespace rondo
