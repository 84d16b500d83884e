#include "ui/run/store/client_history.h"

#include <algorithm>
#include <numeric>

namespace rondo::ui {

namespace {
// A larger number is taken for damage of the stream.
constexpr std::size_t kMostClients = 20'000;
}  // namespace

void ClientHistory::take(const ClientsDescribed& event) {
    if (event.classes < 1 || event.samples.size() % static_cast<std::size_t>(event.classes) != 0) return;
    const std::size_t clients = event.samples.size() / static_cast<std::size_t>(event.classes);
    if (clients > kMostClients) return;
    described_ = event;
    // A run describes its clients again when their samples turn out to lie on other machines.
    if (clients != clients_.size()) clients_.assign(clients, {});
}

void ClientHistory::take(const ClientReturned& event) {
    if (event.client < 0 || event.client >= count()) return;
    Client& client = clients_[static_cast<std::size_t>(event.client)];
    ++client.rounds;
    client.bytesDown += event.bytesDown;
    client.bytesUp += event.bytesUp;
    client.joules += event.joules;
    client.latest = event;
    if (countsIn(event) > round_.number) round_ = {countsIn(event)};
    switch (event.outcome) {
        case ClientReturned::Outcome::Counted:
            ++client.counted;
            ++round_.counted;
            break;
        case ClientReturned::Outcome::Late:
            ++round_.late;
            break;
        case ClientReturned::Outcome::Dropped:
            ++round_.dropped;
            break;
        case ClientReturned::Outcome::Refused:
            ++round_.refused;
            break;
        case ClientReturned::Outcome::LeftOut:
            ++round_.leftOut;
            ++client.leftOut;
            break;
        case ClientReturned::Outcome::Masked:
            ++round_.masked;
            break;
    }
}

std::span<const std::int32_t> ClientHistory::samplesOf(int number) const {
    const auto width = static_cast<std::size_t>(described_.classes);
    return std::span(described_.samples).subspan(static_cast<std::size_t>(number) * width, width);
}

bool ClientHistory::hasOwnData(int number) const {
    const auto labels = samplesOf(number);
    return !labels.empty() && labels.front() == ClientsDescribed::kNotShared;
}

qint64 ClientHistory::samples(int number) const {
    if (hasOwnData(number)) return client(number).latest ? client(number).latest->samples : 0;
    const auto own = samplesOf(number);
    return std::accumulate(own.begin(), own.end(), qint64{0});
}

std::optional<DeviceKind> ClientHistory::device(int number) const {
    const auto place = static_cast<std::size_t>(number);
    if (place >= described_.devices.size() ||
        described_.devices[place] > static_cast<int>(DeviceKind::Laptop))
        return std::nullopt;
    return static_cast<DeviceKind>(described_.devices[place]);
}

std::optional<ClientHistory::Seat> ClientHistory::seat(int number) const {
    const auto place = static_cast<std::size_t>(number);
    if (place >= described_.devices.size()) return std::nullopt;
    const auto seat = static_cast<Seat>(described_.devices[place]);
    return seat >= Seat::Empty && seat <= Seat::Phone ? std::optional(seat) : std::nullopt;
}

int ClientHistory::seatsOf(Seat holder) const {
    return static_cast<int>(std::ranges::count(described_.devices, static_cast<std::uint8_t>(holder)));
}

bool ClientHistory::inRound(int number) const {
    const auto& latest = client(number).latest;
    return latest && countsIn(*latest) == round_.number;
}

}  // namespace rondo::ui
