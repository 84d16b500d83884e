#include "engine/results/measured_class.h"

#include "engine/base/plain_number.h"
#include "engine/base/quantity.h"

namespace rondo {

std::string MeasuredMachine::bandwidthText() const {
    const auto rate = mbitPerS();
    return rate ? (atLeast ? "at least " : "") + formatBandwidth(*rate / 1e3) : "";
}

std::string MeasuredMachine::text() const {
    std::string text = mbitPerS() ? bandwidthText() : "bandwidth unknown";
    if (upMbitPerS != downMbitPerS)
        text += upMbitPerS < downMbitPerS ? " up (faster down)" : " down (faster up)";
    if (roundTripMs) text += ", " + formatLatency(*roundTripMs / 1e3) + " round trip";
    if (gflops) text += ", " + roundedNumber(*gflops, 2) + " GFLOP/s on this model";
    if (secondSwitch) text += ", on a second switch";
    return relayed ? text + ", relayed" : text;
}

std::vector<std::string> MeasuredClass::names() const {
    std::vector<std::string> all(machines.size());
    std::ranges::transform(machines, all.begin(), &MeasuredMachine::name);
    return all;
}

}  // namespace rondo
