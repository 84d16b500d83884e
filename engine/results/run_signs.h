#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/text.h"
#include "engine/data/batches/data_skew.h"
#include "engine/events/event.h"

namespace rondo {

/// Who trains in a run with the class's phones.
struct PhoneSeats {
    std::int64_t real = 0, simulated = 0;

    /// "3 real phones and 2 simulated"
    std::string text() const {
        return (real == 0 ? "no real phone" : counted(real, "real phone")) +
               (simulated == 0 ? "" : " and " + std::to_string(simulated) + " simulated");
    }
    static void fields(auto& io, auto& seats) {
        io("real", seats.real, 0, 1'000'000);
        io("simulated", seats.simulated, 0, 1'000'000);
    }
    bool operator==(const PhoneSeats&) const = default;
};

/// What a verdict needs from a run's events. A stored report may lack it, but its recording does not.
struct RunSigns {
    bool diverged = false;
    std::optional<PhoneSeats> phones;  ///< of the latest round that had any client
    std::optional<DataSkew> skew;
    std::vector<std::int32_t> threads = {};  ///< of the latest ThreadsAssigned
    bool resumed = false;                    ///< it continued a checkpoint
    bool resumedWithChanges = false;         ///< that checkpoint had other training settings

    void take(const Event& event);
};

}  // namespace rondo
