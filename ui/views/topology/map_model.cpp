#include "ui/views/topology/map_model.h"

#include <QCollator>
#include <algorithm>
#include <set>

#include "engine/algorithms/topology.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/spec/sites.h"
#include "ui/kit/faults.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/site_edits.h"
#include "ui/run/store/data_names.h"
#include "ui/tr.h"
#include "ui/views/topology/federated_round.h"

namespace rondo::ui {

MapModel::MapModel(const DiagramScene& scene)
    : scene_(scene),
      clients_(clientsOf(scene.spec()) ? static_cast<int>(clientsOf(scene.spec())->clients) : 0),
      ranksAreClients_(clients_ > 0 && scene.spec().runOn == RunOn::Virtual),
      knowsClients_((ranksAreClients_ && !scene.spec().cluster.clientsOnWorkers) ||
                    clientsAreProcesses(scene.spec())),
      server_(scene.servers() > 0 ? scene.workers() : kNone),
      machines_(scene.workerRanks()),
      sites_{{.name = tr("On the switch")}} {
    // A worker without a client has no part in a simulation.
    if (ranksAreClients_)
        machines_.resize(std::min(machines_.size(), static_cast<std::size_t>(scene.spec().workers)));
    if (scene.spec().runOn == RunOn::Lab)
        findMeasuredSites();
    else
        findSites();
}

void MapModel::addSeat(int seat, int site) {
    const auto index = static_cast<std::size_t>(seat);
    if (siteBySeat_.size() <= index) siteBySeat_.resize(index + 1);
    siteBySeat_[index] = site + 1;
    if (!isServer(seat) || site != kNone) sites_[static_cast<std::size_t>(site) + 1].seats.push_back(seat);
}

void MapModel::findSites() {
    const RunSpec spec = withRacksAsSites(scene_.spec());
    const bool isKnown = hasModelledLinks(spec) && !spec.cluster.times.messageMs;
    const auto rateOf = [isKnown](std::optional<double> gbitPerS) {
        return isKnown && gbitPerS ? std::optional(*gbitPerS * 1e9 / 8) : std::nullopt;
    };
    sites_.front().medium = rateOf(spec.cluster.mediumGbitPerS);
    for (int index = 0; const SiteSpec& site : spec.cluster.sites)
        sites_.push_back({index++,
                          QString::fromStdString(site.name),
                          {},
                          rateOf(site.gbitPerS),
                          rateOf(site.mediumGbitPerS),
                          rateOf(site.downGbitPerS)});
    for (const int site : aggregatingSites(spec))
        sites_[static_cast<std::size_t>(site) + 1].aggregates = true;
    const std::vector<int> homes = sitesOfWorkers(spec.cluster, spec.workers);
    for (const int seat : machines_)
        addSeat(seat, seat < std::ssize(homes) ? homes[static_cast<std::size_t>(seat)] : kNone);
    if (server_ != kNone) addSeat(server_, siteOfServers(spec.cluster));
}

void MapModel::findMeasuredSites() {
    const MeasuredClass& measured = scene_.run().capacities().measured();
    const auto rateOf = [](std::optional<double> mbitPerS) {
        return mbitPerS ? std::optional(*mbitPerS * 1e6 / 8) : std::nullopt;
    };
    const auto measuredSite = [&](int seat) {
        const MeasuredMachine* machine = scene_.machineOf(seat);
        return static_cast<int>(machine ? machine->site.value_or(kNone) : kNone);
    };
    sites_.front().name = measured.hasLinks() ? tr("On the host's switch") : tr("The class's machines");
    sites_.front().medium = rateOf(measured.mediumMbitPerS);
    for (std::size_t site = 0; const MeasuredSite& uplink : measured.sites) {
        const bool differs = uplink.downMbitPerS != uplink.upMbitPerS;
        sites_.push_back({static_cast<int>(site),
                          QString::fromStdString(measured.nameOfSite(site)),
                          {},
                          rateOf(uplink.upMbitPerS),
                          {},
                          differs ? rateOf(uplink.downMbitPerS) : std::nullopt});
        ++site;
    }
    // A machine is looked for by its name. Those that join later come last, so that no other has to move.
    QCollator collator{QLocale(QLocale::English)};
    collator.setNumericMode(true);
    std::vector<std::pair<QString, int>> named;
    RankNames names = scene_.names();
    names.moment = 0;
    for (const int seat : machines_) named.emplace_back(names.machineOf(seat), seat);
    std::stable_sort(named.begin(), named.begin() + scene_.workers(),
                     [&](const auto& a, const auto& b) { return collator(a.first, b.first); });
    for (const auto& [name, seat] : named) addSeat(seat, measuredSite(seat));
    if (server_ != kNone) addSeat(server_, kNone);
}

const MapSite& MapModel::siteOf(int seat) const {
    const bool isKnown = seat >= 0 && seat < std::ssize(siteBySeat_);
    return sites_[isKnown ? static_cast<std::size_t>(siteBySeat_[static_cast<std::size_t>(seat)]) : 0];
}

int MapModel::seatOf(int rank) const {
    if (isServer(rank)) return server_;
    if (!ranksAreClients_) return rank;
    return rank < clients_ ? static_cast<int>(homeOf(rank, static_cast<int>(scene_.spec().workers))) : kNone;
}

const MapSite* MapModel::siteOfAggregator(int rank) const {
    const int position = rank - server_;
    return ranksAreClients_ && position > 0 && position < std::ssize(sites_)
               ? &sites_[static_cast<std::size_t>(position)]
               : nullptr;
}

std::vector<LinkId> MapModel::pairs() const {
    constexpr std::size_t kMaxPairs = 20'000;
    std::set<LinkId> pairs;
    const auto both = [&](int one, int other) { pairs.insert({{one, other}, {other, one}}); };
    if (hasClients()) {
        for (const int seat : machines_) {
            const MapSite& site = siteOf(seat);
            const int hub = site.aggregates ? aggregatorOf(site.index, server_) : server_;
            both(seat, hub);
            if (hub != server_) both(hub, server_);
        }
        return {pairs.begin(), pairs.end()};
    }
    // After a loss, the strategy connects those that are left.
    RunSpec spec = scene_.spec();
    const auto* gossip = std::get_if<GossipAlgorithm>(&spec.algorithm);
    const bool keepsPairs =
        (gossip && gossip->graph == GraphKind::Edges) || !spec.cluster.sites.empty() || cutsModel(spec);
    const bool regroups =
        scene_.isRegrouped() && (!keepsPairs || traitsOf(spec).collective == Collective::Ring);
    if (regroups) spec.workers = scene_.presentWorkers();
    const auto seatOfRank = [&](Rank rank) {
        return seatOf(regroups ? scene_.placeOf(rank.value) : rank.value);
    };
    for (const auto& [from, to] : topologyOf(spec, kMaxPairs).links)
        pairs.insert({seatOfRank(from), seatOfRank(to)});
    if (pairs.empty() && !regroups)
        for (const auto& [link, sent] : scene_.events().links())
            pairs.insert({seatOf(link.from), seatOf(link.to)});
    std::erase_if(pairs, [this](LinkId pair) {
        return pair.from == pair.to || !scene_.isPresent(pair.from) || !scene_.isPresent(pair.to);
    });
    return {pairs.begin(), pairs.end()};
}

QString MapModel::ownName(int seat) const {
    const RunSpec& spec = scene_.spec();
    if (const std::vector<std::string>& names = scene_.resolved().data().clientNames;
        knowsClients_ && std::holds_alternative<ColumnSplit>(spec.split) && seat < clients_) {
        constexpr int kMaxNamed = 3;
        QStringList own;
        for (int client = seat; client < clients_ && own.size() <= kMaxNamed;
             client += static_cast<int>(spec.workers)) {
            const QString ofRun = clientName(scene_.run(), client);
            own << (ofRun.isEmpty() && client < std::ssize(names)
                        ? QString::fromStdString(names[static_cast<std::size_t>(client)])
                        : ofRun);
        }
        if (own.size() <= kMaxNamed && !own.contains(QString())) return own.join(QStringLiteral(", "));
    }
    if (spec.runOn == RunOn::Lab) {
        RankNames names = scene_.names();
        names.moment = scene_.moment();
        return names.machineOf(seat);
    }
    const auto own = std::ranges::find(spec.cluster.overrides, seat, &WorkerOverride::worker);
    return own == spec.cluster.overrides.end() ? QString() : QString::fromStdString(own->name);
}

QString MapModel::name(int seat) const {
    if (isServer(seat)) {
        if (scene_.spec().runOn == RunOn::Lab) return tr("Host");
        return scene_.servers() > 1 ? tr("%1 servers").arg(scene_.servers()) : tr("Server");
    }
    if (QString own = ownName(seat); !own.isEmpty()) return own;
    if (knowsClients_ && clients_ == std::ssize(machines_)) return tr("Client %1").arg(seat);
    const QString number = ranksAreClients_ ? QString::number(seat) : rankNumber(seat, scene_.names());
    return (hasClients() ? tr("Machine %1") : tr("Worker %1")).arg(number);
}

QString MapModel::whyAbsent(int seat) const {
    using State = MemberChanged::State;
    const auto& log = scene_.run().all<MemberChanged>();
    const auto last = std::find_if(log.rbegin(), log.rend(),
                                   [&](const MemberChanged& entry) { return entry.rank.value == seat; });
    const bool joinsLater =
        seat > scene_.workers() - 1 && (last == log.rend() || secondsOf(last->stamp.at) > scene_.moment());
    if (joinsLater && scene_.moment() < scene_.run().duration()) return tr("joins later");
    // The log has only a machine's latest state.
    if (last == log.rend() || scene_.focus.cursor()) return tr("lost");
    if (last->state == State::Ready && !scene_.run().over()) return tr("spare");
    if (last->state == State::Joining) return tr("joining");
    if (last->state == State::Removed) return tr("removed");
    return last->state == State::Left ? tr("left") : tr("lost");
}

void MapModel::describeAlerts(int seat, SeatState& state) const {
    const auto alert = [&](const QString& note, bool harms = true) {
        state.note = note;
        state.isAlert = harms;
    };
    if (!hasClients() || seatsAreClients()) {
        if (const FaultHappened* fault = scene_.faultOf(seat))
            return alert(faultBadge(fault->kind, fault->factor));
        if (scene_.isByzantine(seat)) return alert(tr("Byzantine"));
    }
    const bool limits = scene_.bottleneck.rank && seatOf(*scene_.bottleneck.rank) == seat;
    if (const MeasuredMachine* machine = scene_.machineOf(seat); machine && !scene_.spec().cluster.shaped) {
        if (limits && scene_.bottleneck.kind == BottleneckKind::Worker) return alert(tr("slowest"));
        if (machine->mbitPerS() && (limits || scene_.hasSlowNic(seat)))
            alert(QString::fromStdString(machine->bandwidthText()), limits);
        return;
    }
    const RunSpec& spec = scene_.spec();
    const auto own = std::ranges::find(spec.cluster.overrides, seat, &WorkerOverride::worker);
    if (own != spec.cluster.overrides.end() && spec.cluster.devices.empty()) {
        const LinkSpec& usual = spec.cluster.link;
        if (own->speed != 1 && hasModelledCompute(spec))
            return alert(tr("%1× speed").arg(own->speed, 0, 'g', 3), own->speed < 1);
        if (const double rate = own->gbitPerS.value_or(usual.gbitPerS);
            rate != usual.gbitPerS && hasModelledLinks(spec))
            return alert(gigabitsText(rate), rate < usual.gbitPerS);
        if (own->latencyUs > usual.latencyUs && hasModelledLinks(spec))
            return alert(latencyText(own->latencyUs.value_or(0) * 1e-6));
    }
    if (limits) alert(scene_.bottleneck.kind == BottleneckKind::Worker ? tr("slowest") : tr("slow link"));
}

std::vector<SeatState> MapModel::states() const {
    std::vector<SeatState> states(machines_.size());
    const auto workers = static_cast<int>(scene_.spec().workers);
    if (knowsClients_)
        for (const ClientReturned& result : FederatedRound::at(scene_.run(), scene_.focus.instant()).results)
            if (const auto home = static_cast<std::size_t>(homeOf(result.client, workers));
                home < states.size())
                ++states[home].clientsInRound;
    for (std::size_t i = 0; i < states.size(); ++i) {
        const int seat = machines_[i];
        SeatState& state = states[i];
        if (knowsClients_ && seat < std::min(workers, clients_) && clients_ > std::ssize(machines_))
            state.clients = (clients_ - seat + workers - 1) / workers;
        state.isPresent = ranksAreClients_ || scene_.rankAt(seat) != kNone;
        if (state.isPresent)
            describeAlerts(seat, state);
        else
            state.note = whyAbsent(seat);
    }
    return states;
}

TimeSplit MapModel::sharesOf(int seat) const {
    if (!knowsLoad()) return {};
    if (!ranksAreClients_) return scene_.sharesOf(seat);
    TimeSplit sum;
    for (auto client = static_cast<std::size_t>(seat);
         client < std::min(scene_.timeSplit.size(), static_cast<std::size_t>(clients_));
         client += static_cast<std::size_t>(scene_.spec().workers)) {
        const TimeSplit& own = scene_.timeSplit[client];
        sum = {sum.compute + own.compute, sum.transfer + own.transfer, sum.waiting + own.waiting};
    }
    const double total = sum.compute + sum.transfer + sum.waiting;
    return total > 0 && knowsClients_
               ? TimeSplit{sum.compute / total, sum.transfer / total, sum.waiting / total}
               : TimeSplit{};
}

std::vector<int> MapModel::outliers() const {
    std::vector<int> seats;
    const auto add = [&](int seat) {
        if (std::ranges::binary_search(machines_, seat) && std::ranges::count(seats, seat) == 0)
            seats.push_back(seat);
    };
    if (!hasClients() || ranksAreClients_)
        for (const int rank : scene_.outliers()) add(seatOf(rank));
    for (const int seat : machines_)
        if (!ranksAreClients_ && scene_.rankAt(seat) == kNone) add(seat);
    return seats;
}

bool MapModel::knowsLoad() const {
    const RunSpec& spec = scene_.spec();
    return scene_.hasRun() || !hasClients() ||
           (chosenPerRound(*clientsOf(spec)) == clients_ && traitsOf(spec).siteRounds <= 1);
}

std::optional<double> MapModel::uplinkUtilisation(const MapSite& site) const {
    if (!site.uplink || !knowsLoad()) return std::nullopt;
    const auto ofUplink = [this](int index) {
        return scene_.load.utilisation({NetworkLink::Kind::Uplink, index});
    };
    // In a class, the machines on the host's switch are a site of the model too.
    if (scene_.spec().runOn == RunOn::Lab) return ofUplink(site.index + 1);
    if (scene_.spec().cluster.link.sharing == LinkSharing::Fair) return ofUplink(site.index);
    // With fifo, each machine of a rack has an uplink of its own.
    std::optional<double> busiest;
    for (const int seat : site.seats) busiest = std::max(busiest, ofUplink(seat));
    return busiest;
}

}  // namespace rondo::ui
