#include "engine/training/ranks/client_registry.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/algorithms/federated/privacy_summary.h"
#include "engine/algorithms/robustness/attacks.h"
#include "engine/algorithms/robustness/robust_aggregation.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/text.h"
#include "engine/results/lost_updates.h"
#include "engine/training/ranks/client_memory.h"
#include "engine/training/ranks/torch_worker.h"

namespace rondo {

ClientsDescribed describeClients(const RunSpec& spec, const ClientSplit& split, const Samples& train,
                                 std::span<const std::int64_t> withOwnData) {
    ClientsDescribed described;
    described.classes = static_cast<std::int32_t>(train.shape.labels());
    described.samples = labelCounts(split, train);
    const auto width = static_cast<std::size_t>(described.classes);
    const bool withheld = usesSecureNoise(spec, !withOwnData.empty());
    std::vector<std::int32_t> known;
    for (std::int64_t client = 0; client < split.clients(); ++client) {
        const auto own =
            std::span(described.samples).subspan(static_cast<std::size_t>(client) * width, width);
        if (!withheld && std::find(withOwnData.begin(), withOwnData.end(), client) == withOwnData.end())
            known.insert(known.end(), own.begin(), own.end());
        else
            std::fill(own.begin(), own.end(), ClientsDescribed::kNotShared);
    }
    described.divergence =
        known.empty() ? std::numeric_limits<double>::quiet_NaN() : labelDivergence(known, described.classes);
    const auto seed = static_cast<std::uint64_t>(spec.seed);
    for (const std::uint8_t device : dealDevices(spec.cluster, split.clients(), seed))
        described.devices.push_back(static_cast<std::uint8_t>(spec.cluster.devices[device].kind));
    return described;
}

namespace {

const std::string kRemembered = "server.";

}  // namespace

ClientRegistry::ClientRegistry(const SharedRun& shared, EventSequence& sequence, Change change)
    : shared_(shared),
      data_(*shared.clients),
      sequence_(sequence),
      parameters_(static_cast<std::size_t>(shared.model.trainedParameters())),
      change_(std::move(change)),
      accountant_(accountantOf(shared.spec)),
      activity_(shared.spec, shared.model),
      eventCounts_(static_cast<std::size_t>(data_.split.clients())) {
    shared.faults.leaveToClients();
    if (traitsOf(shared.spec).siteRounds == 0) return;
    for (const SiteSpec& site : shared.spec.cluster.sites) sites_.names.push_back(site.name);
    sites_.traffic.resize(sites_.names.size());
    eventCounts_.resize(eventCounts_.size() + 1 + sites_.names.size());
}

std::vector<float>& ClientRegistry::remembered(const std::string& name, float first) {
    std::vector<float>& floats = remembered_[name];
    floats.resize(parameters_, first);
    return floats;
}

Picoseconds ClientRegistry::now() const {
    return shared_.runtime.now();
}

void ClientRegistry::othersDataAt(std::span<const Rank> workers) {
    std::vector<std::int64_t> clients;
    std::int64_t most = 0;
    for (const Rank worker : workers) {
        const auto own = clientsAt(worker, shared_.spec);
        clients.insert(clients.end(), own.begin(), own.end());
        most = std::max<std::int64_t>(most, std::ssize(own));
    }
    presentMachineClients_ = most;
    if (most > machineClients_) {
        const std::string warning =
            machinePrivacyWarning(shared_.spec, most, shared_.plannedSteps, state_.privacy);
        if (!warning.empty()) notice(Notice::Kind::Warning, warning);
    }
    {
        const std::lock_guard lock(mutex_);
        privateWorkers_.assign(workers.begin(), workers.end());
    }
    ClientsDescribed described = describeClients(shared_.spec, data_.split, shared_.data.train, clients);
    described.stamp = sequence_.stamp(nanosecondsOf(now()));
    shared_.sink.publish(described);
}

const RemoteRound* ClientRegistry::askRemoteClients(const RemoteClients::Request& request) {
    if (!data_.remote) return nullptr;
    const RemoteRound before = std::exchange(data_.remoteRound, data_.remote->collect(request, data_.stop));
    for (const std::string& text : data_.remoteRound.notices) notice(Notice::Kind::Information, text);
    describeSeats(before.seats, data_.remoteRound.seats);
    return &data_.remoteRound;
}

void ClientRegistry::describeSeats(const std::vector<RemoteSeat>& before,
                                   const std::vector<RemoteSeat>& seats) {
    const auto where = [](const std::vector<RemoteSeat>& all, const auto& holds) {
        std::vector<std::int64_t> clients;
        for (std::size_t client = 0; client < all.size(); ++client)
            if (holds(all[client])) clients.push_back(static_cast<std::int64_t>(client));
        return clients;
    };
    using Use = RemoteSeat::Use;
    const auto simulated = std::ranges::count(seats, Use::Simulated, &RemoteSeat::use);
    if (simulated > 0 && !std::exchange(toldOfSimulatedSeats_, true))
        notice(Notice::Kind::Warning,
               "Simulated clients fill the empty seats, so the accuracy is not that of the phones alone.");
    if (simulated == 0 && std::ranges::count(before, Use::Simulated, &RemoteSeat::use) > 0)
        notice(Notice::Kind::Warning,
               "Only real phones train now, but the model has also learnt from simulated clients.");
    if (!std::ranges::equal(before, seats, {}, &RemoteSeat::use, &RemoteSeat::use)) {
        const auto unknown = where(seats, [](const RemoteSeat& seat) { return seat.use != Use::Simulated; });
        ClientsDescribed described = describeClients(shared_.spec, data_.split, shared_.data.train, unknown);
        described.stamp = sequence_.stamp(nanosecondsOf(now()));
        using Seat = ClientsDescribed::Seat;
        for (const RemoteSeat& seat : seats)
            described.devices.push_back(static_cast<std::uint8_t>(seat.use == Use::Remote ? Seat::Phone
                                                                  : seat.use == Use::Simulated
                                                                      ? Seat::Simulated
                                                                      : Seat::Empty));
        shared_.sink.publish(described);
    }
    const auto attacks = [](const RemoteSeat& seat) { return seat.attacks; };
    if (const auto attackers = where(seats, attacks); attackers != where(before, attacks)) {
        LiarsDescribed described;
        described.stamp = sequence_.stamp(nanosecondsOf(now()));
        described.liars = selectAttackers(shared_.spec);
        for (const std::int64_t client : attackers)
            if (std::ranges::count(described.liars, client) == 0)
                described.liars.push_back(static_cast<std::int32_t>(client));
        std::ranges::sort(described.liars);
        shared_.sink.publish(described);
    }
}

void ClientRegistry::awaitTime(Picoseconds time) {
    if (data_.clock)
        data_.clock->tell(time);
    else if (const Picoseconds wait = time - now(); wait.count() > 0)
        shared_.runtime.idle(wait);
}

void ClientRegistry::tell(ClientReturned returned, ClientMessages messages) {
    auto& [client, judged] = state_.clients[returned.client];
    ++client.rounds;
    const bool counted = returned.outcome == ClientReturned::Outcome::Counted,
               leftOut = returned.outcome == ClientReturned::Outcome::LeftOut;
    client.counted += counted ? 1 : 0;
    if (rejectsUpdates(shared_.spec.defence)) {
        judged.all += counted || leftOut ? 1 : 0;
        judged.leftOut += leftOut ? 1 : 0;
    }
    client.bytesDown += returned.bytesDown;
    client.bytesUp += returned.bytesUp;
    client.messages += messages.down + messages.up;
    client.messagesDown += messages.down;
    client.seconds += secondsOf(returned.stamp.at - returned.begin);
    client.joules += returned.joules;
    if (!shared_.sink.wantsSamples()) return;
    if (data_.clock) publishActivity(activity_.eventsOf(returned, nanosecondsOf(now())));
    returned.stamp = sequence_.stamp(returned.stamp.at);
    shared_.sink.publish(returned);
}

void ClientRegistry::count(std::span<const SiteTransfer> transfers,
                           std::vector<ClientFigures>& traffic) const {
    for (const SiteTransfer& transfer : transfers) {
        ClientFigures& site = traffic[static_cast<std::size_t>(transfer.site)];
        (transfer.upload ? site.bytesUp : site.bytesDown) += modelBytes();
        ++site.messages;
        site.messagesDown += transfer.upload ? 0 : 1;
    }
}

void ClientRegistry::tell(std::span<const SiteTransfer> transfers, std::int64_t round) {
    if (transfers.empty()) return;
    count(transfers, sites_.traffic);
    data_.siteBytes += std::ssize(transfers) * modelBytes();
    publish(transfers, round);
}

void ClientRegistry::tellFinalAverage(std::span<const SiteTransfer> uploads) {
    finalUploads_.assign(uploads.begin(), uploads.end());
    data_.finalAverage = {durationOf(uploads, true), std::ssize(uploads) * modelBytes()};
    publish(uploads, state_.rounds.timeline.round - 1);
}

void ClientRegistry::publish(std::span<const SiteTransfer> transfers, std::int64_t round) {
    if (transfers.empty() || !shared_.sink.wantsSamples()) return;
    std::vector<Event> events;
    for (const SiteTransfer& transfer : transfers) events.emplace_back(activity_.messageOf(transfer, round));
    publishActivity(std::move(events));
}

void ClientRegistry::notice(Notice::Kind kind, std::string text) {
    Notice event;
    event.stamp = sequence_.stamp(nanosecondsOf(now()));
    event.kind = kind;
    event.text = std::move(text);
    shared_.sink.publish(event);
}

void ClientRegistry::tellDiverged(std::int64_t client) {
    constexpr std::size_t kMaxNamed = 3;
    if (toldDiverged_.size() >= kMaxNamed || std::ranges::count(toldDiverged_, client) > 0) return;
    toldDiverged_.push_back(client);
    notice(Notice::Kind::Warning,
           "The local training of " +
               clientName(shared_.spec, shared_.data.schema, static_cast<std::size_t>(client)) +
               " ended in NaN or infinity, so its update was rejected. Check the scale of its data, or lower "
               "the learning rate.");
}

void ClientRegistry::publishActivity(std::vector<Event> events) {
    for (Event& event : events) {
        Stamp& stamp = stampOf(event);
        stamp.run = sequence_.run;
        stamp.sequence = stamp.rank.value == data_.split.clients() ? sequence_.stamp(stamp.at).sequence
                                                                   : eventCounts_[stamp.rank.index()]++;
    }
    shared_.sink.publish(events);
}

std::vector<FaultSpec> ClientRegistry::takeInjectedFaults() {
    return shared_.faults.takeAdded();
}

FaultHappened ClientRegistry::eventOf(const ClientFault& fault) const {
    FaultHappened event;
    event.stamp.run = sequence_.run;
    event.stamp.rank = Rank{static_cast<std::int32_t>(fault.spec.worker)};
    event.stamp.at = nanosecondsOf(fault.begin);
    event.kind = fault.spec.kind;
    if (event.kind == FaultKind::CutLink || event.kind == FaultKind::DegradeLink)
        event.peer = Rank{static_cast<std::int32_t>(data_.split.clients())};
    event.step = static_cast<std::int32_t>(fault.round);
    event.seconds = fault.spec.forSeconds.value_or(event.seconds);
    event.factor = fault.spec.factor;
    return event;
}

void ClientRegistry::tellFaults(const std::vector<ClientFault>& begun) {
    for (const ClientFault& fault : begun) {
        state_.faults.push_back(fault);
        FaultHappened event = eventOf(fault);
        event.stamp.sequence =
            data_.clock ? eventCounts_[event.stamp.rank.index()]++ : sequence_.stamp(event.stamp.at).sequence;
        shared_.sink.publish(event);
        if (data_.clock) continue;
        // In real time the ranks of all other events are workers, so exports leave the fault out.
        notice(Notice::Kind::Warning, "A " + std::string(nameOf(fault.spec.kind)) + " fault hit client " +
                                          std::to_string(fault.spec.worker) + " in round " +
                                          std::to_string(fault.round + 1) + ".");
    }
}

void ClientRegistry::completeRound(RoundsState state, bool secure) {
    state_.rounds = std::move(state);
    addRound(state_.privacy, shared_.spec);
    state_.secureRounds += secure ? 1 : 0;
    const std::lock_guard lock(mutex_);
    machineClients_ = std::max(machineClients_, presentMachineClients_);
}

void ClientRegistry::describe(RankFigures& figures) const {
    figures.clients.assign(static_cast<std::size_t>(data_.split.clients()), {});
    figures.judged.assign(rejectsUpdates(shared_.spec.defence) ? figures.clients.size() : 0, {});
    figures.aggregators = sites_.traffic;
    count(finalUploads_, figures.aggregators);
    for (const auto& [client, totals] : state_.clients) {
        figures.clients[static_cast<std::size_t>(client)] = totals.figures;
        if (!figures.judged.empty()) figures.judged[static_cast<std::size_t>(client)] = totals.judged;
    }
    figures.faults.clear();
    for (const ClientFault& fault : state_.faults) figures.faults.push_back(eventOf(fault));
    figures.secureRounds = state_.secureRounds;
    figures.epsilon =
        accountant_ ? std::optional(accountant_->after(state_.rounds.timeline.round)) : std::nullopt;
    const std::lock_guard lock(mutex_);
    figures.privateWorkers = privateWorkers_;
    if (accountant_ && machineClients_ > 0)
        figures.machinePrivacy = {machineClients_,
                                  machineAccountantOf(shared_.spec, machineClients_, state_.privacy)
                                      ->after(state_.rounds.timeline.round)};
}

void ClientRegistry::save(RankState& into) const {
    for (const auto& [name, floats] : remembered_) into.floats.emplace_back(kRemembered + name, floats);
    saveFederatedState(state_, into);
    saveClientWindows(state_.rounds.timeline.windows, into);
    if (traitsOf(shared_.spec).siteRounds > 0)
        saveSitesState({sites_.names, sites_.traffic, state_.rounds.timeline.sites, sites_.models}, into);
    if (const std::lock_guard lock(mutex_); machineClients_ > 0)
        into.counts.emplace_back(kMachineClients, machineClients_);
    if (!ranksAreProcesses(shared_.spec)) saveMemories(memoriesIn(data_, shared_.spec), kSavedMemories, into);
}

void ClientRegistry::restore(const RankState& from) {
    const auto requireSize = [&](const std::string& name, const std::vector<float>& floats) {
        if (floats.size() == parameters_) return;
        throw BadInput(Problem{
            "state." + name, counted(floats.size(), "value") + ", expected " + std::to_string(parameters_)});
    };
    for (const auto& [name, floats] : from.floats) {
        clientsResumed_ = clientsResumed_ || name == kResumedMemories;
        if (!name.starts_with(kRemembered)) continue;
        requireSize(name, floats);
        remembered_[name.substr(kRemembered.size())] = floats;
    }
    // The clients drop their control variates too.
    if (traitsOf(shared_.spec).correction != ClientCorrection::Scaffold) remembered_.erase("control");
    machineClients_ =
        std::min(StateReader(from, "").count(kMachineClients, 1).value_or(0), data_.split.clients());
    auto state = readFederatedState(from, data_.split.clients());
    if (!state) return;
    for (const auto& [task, answer] : state->rounds.inFlight) {
        requireSize("federated.update", answer.update.values);
        if (!answer.control.empty()) requireSize("federated.control", answer.control);
    }
    state_ = *std::move(state);
    state_.rounds.timeline.windows = readClientWindows(from);
    accountant_ = accountantOf(shared_.spec, state_.privacy);
    if (data_.clock) data_.clock->startAt(state_.rounds.timeline.now);
    if (auto sites = readSitesState(from, parameters_)) restoreSites(*std::move(sites));
}

void ClientRegistry::restoreSites(SitesState saved) {
    for (std::size_t site = 0; site < saved.names.size(); ++site)
        if (const auto same = std::ranges::find(sites_.names, saved.names[site]); same != sites_.names.end())
            sites_.traffic[static_cast<std::size_t>(same - sites_.names.begin())] = saved.traffic[site];
    if (traitsOf(shared_.spec).siteRounds > 0 && saved.names == sites_.names) {
        sites_.models = std::move(saved.models);
        state_.rounds.timeline.sites = std::move(saved.period);
    } else if (!saved.models.groups.empty()) {
        notice(Notice::Kind::Information,
               "The sites or their rounds have changed, so all clients continue from the checkpoint's global "
               "average instead of their sites' models.");
    }
}

}  // namespace rondo
