#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "engine/algorithms/federated/client_availability.h"
#include "engine/algorithms/federated/client_devices.h"
#include "engine/algorithms/federated/client_faults.h"
#include "engine/algorithms/federated/client_network.h"
#include "engine/algorithms/federated/mask_talk.h"
#include "engine/base/clock.h"
#include "engine/base/random.h"
#include "engine/events/event.h"

namespace rondo {

/// The work of one client in a round.
struct ClientLoad {
    double gflop = 0;
    double bytesDown = 0, bytesUp = 0;
    /// Short messages there and back, before it gets the model and after its answer, if masks hide it. Its
    /// answer counts once the last is over.
    MaskTalk before = {}, after = {};
};

/// One client's task in a round, from its choice until its answer arrives or is given up.
struct ClientTask {
    std::int64_t client = 0;
    std::int64_t round = 0;  ///< it starts from the model at the beginning of this round
    ClientReturned::Outcome outcome = ClientReturned::Outcome::Counted;
    bool broken = false;  ///< it will send values that aren't numbers
    Picoseconds begin{0}, received{0}, trained{0}, returned{0};
    double joules = 0;
    TaskDurations durations = {};  ///< without faults
    double plannedJoules = 0;      ///< likewise
    /// Whether its answer reaches the server, so that it has to be trained at all.
    bool answers() const {
        return outcome == ClientReturned::Outcome::Counted || outcome == ClientReturned::Outcome::Refused;
    }
};

struct RoundPlan {
    std::vector<ClientTask> begins;  ///< tasks that begin in this round, by client
    std::vector<ClientTask>
        returns;            ///< tasks of any round that end in this one, answered or not; by round and client
    Picoseconds starts{0};  ///< later than the end of the last round if it had to wait for a client
    Picoseconds ends{0};
    std::int64_t sampled = 0;  ///< under differential privacy: the clients drawn, available or not
    /// If the sites aggregate: true if the round ends with a global average.
    bool averagesSites = false;
    /// The global model on its way to the sites before `starts`, and theirs to the server before `ends`.
    std::vector<SiteTransfer> siteTransfers;
};

/// The time from the first of these transfers in this direction until the last has ended.
Picoseconds durationOf(std::span<const SiteTransfer> transfers, bool uploads);

/// How far the sites have come since the last global average.
struct SitePeriod {
    bool haveModel = false;
    std::vector<int> trained;  ///< the sites that have received an update, in order
};

/// A ClientTimeline between two rounds, without its faults. Availability and sampling follow from the seed.
struct TimelineState {
    Picoseconds now{0};
    std::int64_t round = 0, draws = 0;
    std::map<std::int64_t, double> batteries;  ///< the joules left, for clients that have used any
    std::vector<ClientTask> away;              ///< tasks in progress
    std::vector<std::int64_t> busy;            ///< clients that cannot be sampled because of them
    SitePeriod sites = {};
    CongestionWindows windows = {};
};

/// Thrown if no client can be chosen any more.
struct NoClientsLeft final : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Simulates the clients of a federated run: which of them take part in each round, and when they answer. It
/// follows from devices, links, batteries, faults and the seed alone, so it is known before any training. The
/// clients compete for the server's link (client_network.h).
///
/// A round begins for all chosen clients at the same time and ends with the last answer or at the deadline.
/// Late answers are lost, or count in the round in which they arrive. With a buffer (Nguyen et al. 2022) the
/// same number of clients trains at any time, each from the model at its beginning, and a round ends with
/// every K answers, each from a different client: a client that has answered starts again only once the model
/// has changed. If no other client is left, a round ends with fewer answers. If no client is available, a
/// round waits for the first one. With noise for privacy (private_round.h) each available client takes part
/// by a draw of its own, so a round may also have none. One client's data must then not decide whether
/// another misses the deadline, so each is judged by the time that it would take alone, on new connections.
///
/// If the sites aggregate, all of them download the global model before the first of their k rounds. After
/// the last one, those that have received an update upload their model. All sites wait for both exchanges.
class ClientTimeline {
  public:
    /// `loads`: one for each client, or one for all. `secure`: clients are sampled by OpenSSL, not by the
    /// seed.
    ClientTimeline(const RunSpec& spec, std::vector<ClientLoad> loads, bool secure = false);
    /// Continues from a state of the same clients. Call it before the first round.
    void restore(const TimelineState& state);
    TimelineState state() const;
    /// Empty at first: the caller adds those of the settings.
    ClientFaults& faults() { return faults_; }
    /// When the last round ended.
    Picoseconds now() const { return now_; }
    /// For runs in real time. Their tasks take no time here, and the caller sets the clock between rounds.
    void setTime(Picoseconds now) { now_ = std::max(now_, now); }
    /// The next round. Throws NoClientsLeft.
    RoundPlan next();
    /// The uploads of a global average that begins now. A run that stops between two averages ends with
    /// these.
    std::vector<SiteTransfer> siteUploads() const;
    /// From now on, each client has its own link to the server, and shares no other. It is for what-ifs.
    void removeContention() { contends_ = false; }
    /// Likewise, the clients' devices have no latency from now on.
    void removeLatencyOfDevices() {
        for (Client& client : all_) client.device.latency = 0;
    }

  private:
    struct Client {
        DeviceProfile device;
        ClientAvailability availability;
        double left = 0;  ///< joules in its battery
        bool busy = false;
    };
    const ClientLoad& loadOf(std::int64_t client) const;
    std::vector<std::int64_t> ready();
    /// Lets time pass until at least one client is ready.
    std::vector<std::int64_t> awaitReady();
    /// The first time after now at which an idle client may become ready; Picoseconds::max() if none will.
    Picoseconds nextChance();
    std::string whyNoneIsLeft() const;
    ClientTask begin(std::int64_t client);
    /// Sets the task's times and energy from its durations and its client's faults.
    void schedule(ClientTask& task) const;
    /// Lets the tasks that have just begun compete for the server's link, with each other and with `away_`.
    void contend(std::span<ClientTask> begun);
    ClientNetwork::NewTask newTaskOf(ClientTask& task) const;
    /// When a task that has just begun would return if it had the network to itself.
    Picoseconds returnAlone(ClientTask task) const;
    void finish(const ClientTask& task, RoundPlan& plan);
    /// Begins the tasks of a round under differential privacy. Who takes part must not depend on the time,
    /// which depends on the clients' data, so the round waits for a paused client instead of passing it over.
    void beginSampled(RoundPlan& plan);
    RoundPlan nextRound();
    RoundPlan nextBuffer();
    void fill(RoundPlan& plan);
    RoundPlan nextSiteRound();
    std::vector<SiteTransfer> exchange(std::span<const int> sites, bool upload,
                                       CongestionWindows& windows) const;

    const ClientsSpec clients_;
    const std::int64_t buffer_, chosen_, siteRounds_;
    const std::uint64_t seed_;
    const bool hasRoundLimit_;
    const bool independently_;  ///< each client is drawn for itself
    const bool secure_, masks_, simulated_;
    const bool takesTurns_;  ///< the server's link carries one message at a time
    bool contends_ = true;
    const std::vector<ClientLoad> loads_;
    const std::vector<int> sitesOfWorkers_, aggregatingSites_;
    SitePeriod period_;
    std::vector<Client> all_;
    ClientFaults faults_;
    std::optional<ClientNetwork> network_;  ///< in a simulation
    CongestionWindows windows_;
    std::vector<ClientTask> away_;  ///< tasks in progress
    Picoseconds now_{0};
    std::int64_t round_ = 0, draws_ = 0;
};

}  // namespace rondo
