#pragma once

#include "engine/comm/virtual_time/network_model.h"

namespace rondo {

/// α + S/β: the time for which a message is on the wire, without the time that it spends in queues.
inline Picoseconds wireTimeOf(const NetworkModel::Departure& departure) {
    return departure.arrival - departure.begin + departure.holds;
}

}  // namespace rondo
