#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/events/event.h"
#include "engine/results/run_signs.h"

namespace rondo::ui {

/// The clients of a federated run, from its events. When events were dropped, only the report has exact sums.
/// Cost: O(1) for each event.
class ClientHistory {
  public:
    struct Client {
        int rounds = 0;   ///< in which it was chosen
        int counted = 0;  ///< in which its answer counted
        int leftOut = 0;  ///< … in which a defence left it out
        qint64 bytesDown = 0, bytesUp = 0;
        double joules = 0;
        std::optional<ClientReturned> latest;
    };
    /// The answers of one round.
    struct Round {
        int number = -1;  ///< from 0 on; −1: no answer yet
        int counted = 0, late = 0, dropped = 0, refused = 0, leftOut = 0, masked = 0;
        int all() const { return counted + late + dropped + refused + leftOut + masked; }
    };

    void take(const ClientsDescribed& event);
    void take(const ClientReturned& event);

    int count() const { return static_cast<int>(clients_.size()); }
    int labels() const { return described_.classes; }
    const Client& client(int number) const { return clients_[static_cast<std::size_t>(number)]; }
    /// The number of samples with each label; kOnlyItKnows for a client with data of its own.
    std::span<const std::int32_t> samplesOf(int number) const;
    bool hasOwnData(int number) const;
    qint64 samples(int number) const;  ///< 0 for a client with data of its own that has not answered yet
    std::optional<DeviceKind> device(int number) const;
    using Seat = ClientsDescribed::Seat;
    /// Who has the client's seat in the latest round. Empty unless the run trains on the class's phones.
    std::optional<Seat> seat(int number) const;
    bool hasSeats() const { return seat(0).has_value(); }
    int seatsOf(Seat holder) const;
    PhoneSeats seats() const { return {seatsOf(Seat::Phone), seatsOf(Seat::Simulated)}; }
    /// The clients, without the empty seats of a run with phones.
    int present() const { return count() - seatsOf(Seat::Empty); }
    double divergence() const { return described_.divergence; }
    const Round& round() const { return round_; }
    /// Its latest answer belongs to the latest round.
    bool inRound(int number) const;

  private:
    static int countsIn(const ClientReturned& event) { return event.round + event.staleness; }
    ClientsDescribed described_;
    std::vector<Client> clients_;
    Round round_;
};

}  // namespace rondo::ui
