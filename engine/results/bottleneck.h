#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <type_traits>

#include "engine/estimate/delay.h"

namespace rondo {

/// What limits the speed of a run: the report's `bottleneck`.
struct Bottleneck {
    BottleneckKind kind = BottleneckKind::None;
    std::optional<std::int32_t> rank;    ///< the slow worker or client, or the owner of the slow link
    double fraction = 0;                 ///< of the run's time; see `isCost`
    std::string cause;                   ///< a sentence; empty if there is no diagnosis
    std::string cost = {}, remark = {};  ///< further sentences: its share of the time, and what else matters
    /// If it was found in only a part of the run. They count from 1.
    std::optional<std::int64_t> firstStep = {}, lastStep = {};
    bool isSimulated = false;  ///< the cause is Prediction::delay, so dry runs can find remedies; not stored
    bool isCost =
        false;  ///< `fraction` is what the run saves without the cause, and not a share that was seen

    std::string text() const {
        return cause + (cost.empty() ? "" : " ") + cost + (remark.empty() ? "" : " ") + remark;
    }
    static void fields(auto& io, auto& bottleneck) {
        io("kind", bottleneck.kind);
        io("rank", bottleneck.rank);
        io("fraction", bottleneck.fraction);
        if (io.has("is_cost", true)) io("is_cost", bottleneck.isCost);
        std::string text = bottleneck.text();
        io("text", text);
        io("cause", bottleneck.cause);
        io.optional("cost", bottleneck.cost);
        io.optional("remark", bottleneck.remark);
        io.optional("first_step", bottleneck.firstStep);
        io.optional("last_step", bottleneck.lastStep);
        // A stored report may have only the whole text.
        if constexpr (std::remove_reference_t<decltype(io)>::reads)
            if (bottleneck.cause.empty()) bottleneck.cause = text;
    }
    void addRemark(const std::string& sentence) { remark += (remark.empty() ? "" : " ") + sentence; }
    bool operator==(const Bottleneck& other) const {
        const auto stored = [](const Bottleneck& one) {
            return std::tie(one.kind, one.rank, one.fraction, one.cause, one.cost, one.remark, one.firstStep,
                            one.lastStep, one.isCost);
        };
        return stored(*this) == stored(other);
    }
};

}  // namespace rondo
