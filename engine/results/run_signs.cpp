#include "engine/results/run_signs.h"

#include <algorithm>

namespace rondo {

void RunSigns::take(const Event& event) {
    if (const auto* notice = std::get_if<Notice>(&event))
        diverged = diverged || notice->kind == Notice::Kind::Divergence;
    if (const auto* measured = std::get_if<SkewMeasured>(&event))
        skew = {measured->labels, measured->labelsIfIid, measured->features};
    if (const auto* assigned = std::get_if<ThreadsAssigned>(&event)) threads = assigned->threads;
    using Seat = ClientsDescribed::Seat;
    const auto* clients = std::get_if<ClientsDescribed>(&event);
    if (clients) skew = labelSkewOf(clients->samples, clients->classes);
    if (!clients || clients->devices.empty() || static_cast<Seat>(clients->devices.front()) < Seat::Empty)
        return;
    const PhoneSeats now{std::ranges::count(clients->devices, static_cast<std::uint8_t>(Seat::Phone)),
                         std::ranges::count(clients->devices, static_cast<std::uint8_t>(Seat::Simulated))};
    if (!phones || now != PhoneSeats{}) phones = now;
}

}  // namespace rondo
