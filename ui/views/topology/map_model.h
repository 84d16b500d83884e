#pragma once

#include <QString>
#include <optional>
#include <vector>

#include "ui/views/topology/diagram_scene.h"

namespace rondo::ui {

/// A site, a rack, or the machines that are directly on the switch.
struct MapSite {
    int index = kNone;  ///< among the sites or racks; kNone for the switch
    QString name = {};
    std::vector<int> seats = {};  ///< the ranks of its machines, and the first server's if it is here
    // In bytes per second. They are empty if the run's links are not known.
    std::optional<double> uplink = {}, medium = {};
    std::optional<double> download = {};  ///< if it differs from the uplink's other direction
    bool aggregates = false;
};

/// What a machine does at the scene's moment.
struct SeatState {
    bool isPresent = true;
    QString note = {};  ///< the most important thing about it, in a word or two
    bool isAlert = false;
    int clients = 0, clientsInRound = 0;  ///< 0 unless it is known which clients it has
};

/// Where the machines of a scene are. A seat has its machine's rank in the scene. In a simulated federated
/// run, whose ranks are clients, it has the number of its worker.
class MapModel {
  public:
    /// `scene` must outlive it.
    explicit MapModel(const DiagramScene& scene);

    /// The first is the switch, which may have no seats.
    const std::vector<MapSite>& sites() const { return sites_; }
    const MapSite& siteOf(int seat) const;
    const std::vector<int>& machines() const { return machines_; }
    /// The first server's rank, or kNone.
    int server() const { return server_; }
    bool isServer(int rank) const {
        return server_ != kNone && rank >= server_ && rank < server_ + scene_.servers();
    }
    /// True if the seats show clients, or machines that train clients. Faults then belong to the clients.
    bool hasClients() const { return clients_ > 0; }
    /// True if each seat is one simulated client, so that both have the same rank.
    bool seatsAreClients() const { return ranksAreClients_ && clients_ == std::ssize(machines_); }
    /// False if any machine may train any client.
    bool knowsClients() const { return knowsClients_; }

    /// The seat that sends the messages of a rank; kNone for an aggregator.
    int seatOf(int rank) const;
    /// The site of an aggregator's rank, or null.
    const MapSite* siteOfAggregator(int rank) const;
    /// Who sends to whom at the scene's moment, by seats and aggregators.
    std::vector<LinkId> pairs() const;

    /// Empty if the machine has only a number.
    QString ownName(int seat) const;
    QString name(int seat) const;
    /// For each of machines().
    std::vector<SeatState> states() const;
    TimeSplit sharesOf(int seat) const;
    /// Seats that stay apart when the others are only counted, most important first.
    std::vector<int> outliers() const;
    /// False if the scene's load is that of one predicted round, and other rounds differ from it.
    bool knowsLoad() const;
    std::optional<double> uplinkUtilisation(const MapSite& site) const;

  private:
    void findSites();
    void findMeasuredSites();
    void addSeat(int seat, int site);
    QString whyAbsent(int seat) const;
    void describeAlerts(int seat, SeatState& state) const;

    const DiagramScene& scene_;
    const int clients_;
    const bool ranksAreClients_, knowsClients_;
    const int server_;
    std::vector<int> machines_;
    std::vector<MapSite> sites_;
    std::vector<int> siteBySeat_;  ///< positions in sites_
};

}  // namespace rondo::ui
