#include "engine/algorithms/federated/client_timeline.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "engine/algorithms/updates/client_choice.h"
#include "engine/algorithms/updates/private_round.h"
#include "engine/base/text.h"
#include "engine/spec/link_sharing.h"
#include "engine/spec/sites.h"

namespace rondo {

namespace {

using Outcome = ClientReturned::Outcome;

/// A round ends after this many tasks, even if too few clients answer to fill the buffer.
constexpr std::size_t kMostReturns = 10'000;

double maskSeconds(const MaskTalk& talk, const DeviceProfile& device) {
    return 2 * static_cast<double>(talk.twoWays) * device.latency +
           static_cast<double>(talk.bytesDown) / device.downPerSecond +
           static_cast<double>(talk.bytesUp) / device.upPerSecond;
}

bool byRoundAndClient(const ClientTask& a, const ClientTask& b) {
    return std::tie(a.round, a.client) < std::tie(b.round, b.client);
}
bool byReturn(const ClientTask& a, const ClientTask& b) {
    return std::tie(a.returned, a.client) < std::tie(b.returned, b.client);
}

}  // namespace

Picoseconds durationOf(std::span<const SiteTransfer> transfers, bool uploads) {
    Picoseconds longest{0};
    for (const SiteTransfer& transfer : transfers)
        if (transfer.upload == uploads) longest = std::max(longest, transfer.end - transfer.begin);
    return longest;
}

ClientTimeline::ClientTimeline(const RunSpec& spec, std::vector<ClientLoad> loads, bool secure)
    : clients_(*clientsOf(spec)),
      buffer_(traitsOf(spec).updateBuffer),
      chosen_(chosenPerRound(clients_)),
      siteRounds_(traitsOf(spec).siteRounds),
      seed_(static_cast<std::uint64_t>(spec.seed)),
      hasRoundLimit_(hasRoundLimit(spec)),
      independently_(std::holds_alternative<DifferentialPrivacySpec>(spec.privacy)),
      secure_(secure),
      masks_(usesSecureAggregation(spec.privacy)),
      simulated_(spec.runOn == RunOn::Virtual),
      takesTurns_(buffer_ > 0 || clients_.late != LateUpdates::Drop ||
                  (!sharesFairly(spec.cluster) && !spec.cluster.clientsOnWorkers)),
      loads_(std::move(loads)),
      sitesOfWorkers_(sitesOfWorkers(spec.cluster, spec.workers)),
      aggregatingSites_(aggregatingSites(spec)) {
    if (simulated_) network_.emplace(spec);
    for (const DeviceProfile& device : profilesOfClients(spec))
        all_.push_back(
            {device, ClientAvailability(seed_, all_.size(), device.available), device.batteryJoules});
}

TimelineState ClientTimeline::state() const {
    TimelineState state{now_, round_, draws_, {}, away_, {}, period_, windows_};
    for (std::int64_t number = 0; const Client& client : all_) {
        if (client.left < client.device.batteryJoules) state.batteries[number] = client.left;
        if (client.busy) state.busy.push_back(number);
        ++number;
    }
    return state;
}

void ClientTimeline::restore(const TimelineState& state) {
    now_ = state.now;
    round_ = state.round;
    draws_ = state.draws;
    away_ = state.away;
    period_ = state.sites;
    windows_ = state.windows;
    // The devices may have changed.
    for (const auto& [number, joules] : state.batteries)
        if (Client& client = all_[static_cast<std::size_t>(number)]; std::isfinite(client.left))
            client.left = std::min(client.left, joules);
    for (const std::int64_t number : state.busy) all_[static_cast<std::size_t>(number)].busy = true;
}

const ClientLoad& ClientTimeline::loadOf(std::int64_t client) const {
    return loads_.size() == 1 ? loads_.front() : loads_[static_cast<std::size_t>(client)];
}

std::vector<std::int64_t> ClientTimeline::ready() {
    std::vector<std::int64_t> ready;
    for (std::int64_t number = 0; Client & client : all_) {
        if (client.left > 0 && !client.busy && client.availability.isOnlineAt(now_) &&
            faults_.lostAt(number) > now_ && faults_.backAt(number, now_) == now_)
            ready.push_back(number);
        ++number;
    }
    return ready;
}

Picoseconds ClientTimeline::nextChance() {
    Picoseconds next = Picoseconds::max();
    for (std::int64_t number = 0; Client & client : all_) {
        if (client.left > 0 && !client.busy && faults_.lostAt(number) > now_)
            next = std::min(next, client.availability.isOnlineAt(now_) ? faults_.backAt(number, now_)
                                                                       : client.availability.until());
        ++number;
    }
    return next;
}

std::string ClientTimeline::whyNoneIsLeft() const {
    const std::int64_t lost = faults_.lostBy(now_);
    const char* const cause = lost == 0 ? "run out of battery"
                              : lost == clients_.clients
                                  ? "dropped out because of faults"
                                  : "run out of battery or dropped out because of faults";
    return "all " + counted(clients_.clients, "client") + " have " + cause + " after " +
           counted(round_, "round");
}

std::vector<std::int64_t> ClientTimeline::awaitReady() {
    for (;;) {
        if (auto found = ready(); !found.empty()) return found;
        Picoseconds next = nextChance();
        for (const ClientTask& task : away_)
            if (task.returned > now_) next = std::min(next, task.returned);
        if (next == Picoseconds::max()) throw NoClientsLeft(whyNoneIsLeft());
        if (next >= kLongestRun) throw NoClientsLeft("no client will become available again");
        now_ = std::max(next, now_);
        // Clients that finish in the meantime are free again.
        for (const ClientTask& task : away_)
            if (task.returned <= now_) all_[static_cast<std::size_t>(task.client)].busy = false;
    }
}

ClientTask ClientTimeline::begin(std::int64_t number) {
    Client& client = all_[static_cast<std::size_t>(number)];
    const DeviceProfile& device = client.device;
    const ClientLoad& load = loadOf(number);
    Random chance(seedFor(seedFor(seed_, "client's luck", static_cast<std::uint64_t>(number)), "draw",
                          static_cast<std::uint64_t>(draws_++)));
    ClientTask task;
    task.client = number;
    task.round = round_;
    task.begin = now_;
    const double down =
        maskSeconds(load.before, device) + device.latency + load.bytesDown / device.downPerSecond;
    const double compute = load.gflop / device.gflops;
    const double up = device.latency + load.bytesUp / device.upPerSecond + maskSeconds(load.after, device);
    task.received = now_ + picosecondsOf(down);
    task.trained = task.received + picosecondsOf(compute);
    task.returned = task.trained + picosecondsOf(up);
    task.joules =
        load.gflop * device.joulesPerGflop +
        (load.bytesDown + load.bytesUp + load.before.bytes() + load.after.bytes()) / 1e6 * device.joulesPerMb;

    // The task may end early: by a random dropout or an empty battery.
    double share = 1;
    if (chance.uniform() < device.dropout) share = chance.uniform();
    task.broken = chance.uniform() < device.broken;
    if (share * task.joules > client.left) share = client.left / task.joules;
    if (share < 1) {
        task.outcome = Outcome::Dropped;
        task.returned = now_ + picosecondsOf(share * (down + compute + up));
        task.received = std::min(task.received, task.returned);
        task.trained = std::min(task.trained, task.returned);
        task.joules *= share;
    }
    client.left = std::max(0.0, client.left - task.joules);
    client.busy = true;
    if (simulated_)
        task.durations = {task.received - now_, task.trained - task.received, task.returned - task.trained};
    task.plannedJoules = task.joules;
    schedule(task);
    return task;
}

void ClientTimeline::schedule(ClientTask& task) const {
    const TaskEnds ends = faults_.endsOf(task.client, task.begin, task.durations);
    const DeviceProfile& device = all_[static_cast<std::size_t>(task.client)].device;
    task.joules = task.plannedJoules + ends.restarts * loadOf(task.client).gflop * device.joulesPerGflop;
    task.returned = std::clamp(faults_.lostAt(task.client), task.begin, ends.returned);
    task.received = std::min(ends.received, task.returned);
    task.trained = std::min(ends.trained, task.returned);
    if (task.returned == ends.returned) return;
    task.outcome = Outcome::Dropped;
    task.joules *= secondsOf(task.returned - task.begin) / secondsOf(ends.returned - task.begin);
}

ClientNetwork::NewTask ClientTimeline::newTaskOf(ClientTask& task) const {
    return {&task, &all_[static_cast<std::size_t>(task.client)].device, &loadOf(task.client)};
}

void ClientTimeline::contend(std::span<ClientTask> begun) {
    if (!network_) return;
    std::vector<ClientNetwork::NewTask> tasks;
    for (ClientTask& task : begun) tasks.push_back(newTaskOf(task));
    if (contends_ && !takesTurns_) {
        network_->share(tasks, faults_, windows_);
    } else {
        network_->addSlowStart(tasks, windows_);
        if (contends_) network_->queue(tasks, away_);
    }
    for (ClientTask& task : begun) schedule(task);
}

Picoseconds ClientTimeline::returnAlone(ClientTask task) const {
    const ClientNetwork::NewTask alone = newTaskOf(task);
    CongestionWindows cold;
    network_->share({&alone, 1}, faults_, cold);
    schedule(task);
    return task.returned;
}

void ClientTimeline::finish(const ClientTask& task, RoundPlan& plan) {
    Client& client = all_[static_cast<std::size_t>(task.client)];
    client.busy = false;
    // Its battery has already paid for one attempt. Whether a restart hits a task depends on other clients'
    // data, so under differential privacy it must not empty the battery sooner.
    if (!independently_)
        client.left = std::max(0.0, client.left - std::max(0.0, task.joules - task.plannedJoules));
    plan.returns.push_back(task);
}

void ClientTimeline::beginSampled(RoundPlan& plan) {
    const auto isLost = [this](std::int64_t number) { return faults_.lostAt(number) <= now_; };
    // When the last battery runs out depends on that client's data, so it must not end the run.
    bool anyLeft = false;
    for (std::int64_t number = 0; number < clients_.clients && !anyLeft; ++number)
        anyLeft = (hasRoundLimit_ || all_[static_cast<std::size_t>(number)].left > 0) && !isLost(number);
    if (!anyLeft) throw NoClientsLeft(whyNoneIsLeft());

    const std::vector<std::int64_t> drawn = drawClients(clients_, seed_, round_, secure_);
    plan.sampled = std::ssize(drawn);
    for (const std::int64_t number : drawn) {
        const Client& client = all_[static_cast<std::size_t>(number)];
        if (isLost(number) || !client.availability.isOnlineIn(round_)) continue;
        if (client.left > 0)
            plan.begins.push_back(begin(number));
        else
            ++draws_;  // so that an empty battery does not change which of the others drop out
    }
}

RoundPlan ClientTimeline::nextRound() {
    RoundPlan plan;
    if (independently_)
        beginSampled(plan);
    else
        for (const std::int64_t client : chooseClients(awaitReady(), chosen_, seed_, round_))
            plan.begins.push_back(begin(client));
    const Picoseconds deadline =
        clients_.deadline ? now_ + picosecondsOf(*clients_.deadline) : Picoseconds::max();
    const bool dropsLate = clients_.late == LateUpdates::Drop;
    const bool judgesAlone = independently_ && clients_.deadline && dropsLate && network_;
    const std::vector<ClientTask> uncontended = judgesAlone ? plan.begins : std::vector<ClientTask>();
    if (judgesAlone) windows_.clear();
    contend(plan.begins);

    plan.starts = plan.ends = now_;
    std::vector<bool> isLate;
    for (const ClientTask& task : plan.begins) {
        isLate.push_back((judgesAlone ? returnAlone(uncontended[isLate.size()]) : task.returned) > deadline);
        plan.ends = std::max(plan.ends, isLate.back() ? deadline : task.returned);
    }
    std::vector<ClientTask> away = std::exchange(away_, {});
    for (std::size_t i = 0; i < plan.begins.size(); ++i) {
        ClientTask& task = plan.begins[i];
        if (isLate[i] && dropsLate) {
            task.outcome = Outcome::Late;
            task.returned = deadline;
        }
        away.push_back(task);
    }
    for (const ClientTask& task : away)
        if (task.returned <= plan.ends)
            finish(task, plan);
        else
            away_.push_back(task);
    std::sort(plan.returns.begin(), plan.returns.end(), byRoundAndClient);
    return plan;
}

void ClientTimeline::fill(RoundPlan& plan) {
    const auto room = chosen_ - static_cast<std::int64_t>(away_.size());
    if (room <= 0) return;
    std::vector<ClientTask> begun;
    for (const std::int64_t client : chooseClients(ready(), room, seed_, draws_))
        begun.push_back(begin(client));
    contend(begun);
    plan.begins.insert(plan.begins.end(), begun.begin(), begun.end());
    away_.insert(away_.end(), begun.begin(), begun.end());
}

RoundPlan ClientTimeline::nextBuffer() {
    RoundPlan plan;
    plan.starts = now_;
    std::vector<Client*> resting;  // clients that have answered already
    for (std::int64_t counted = 0; counted < buffer_ && plan.returns.size() < kMostReturns;) {
        if (away_.empty() && !resting.empty() && ready().empty()) break;
        if (away_.empty()) awaitReady();
        fill(plan);
        const auto first = std::min_element(away_.begin(), away_.end(), byReturn);
        const ClientTask task = *first;
        away_.erase(first);
        now_ = std::max(now_, task.returned);
        finish(task, plan);
        if (!task.answers()) continue;
        resting.push_back(&all_[static_cast<std::size_t>(task.client)]);
        resting.back()->busy = true;
        if (!task.broken) ++counted;
    }
    for (Client* client : resting) client->busy = false;
    plan.ends = now_;
    std::sort(plan.begins.begin(), plan.begins.end(), byRoundAndClient);
    std::sort(plan.returns.begin(), plan.returns.end(), byRoundAndClient);
    return plan;
}

std::vector<SiteTransfer> ClientTimeline::exchange(std::span<const int> sites, bool upload,
                                                   CongestionWindows& windows) const {
    std::vector<SiteTransfer> transfers;
    for (const int site : sites) transfers.push_back({site, upload, now_, now_});
    if (network_ && contends_) network_->exchange(transfers, loads_.front().bytesDown, windows);
    return transfers;
}

std::vector<SiteTransfer> ClientTimeline::siteUploads() const {
    if (period_.trained.empty()) return {};
    CongestionWindows unchanged = windows_;
    return exchange(period_.trained, true, unchanged);
}

RoundPlan ClientTimeline::nextSiteRound() {
    std::vector<SiteTransfer> transfers;
    if (!period_.haveModel) {
        awaitReady();
        transfers = exchange(aggregatingSites_, false, windows_);
        now_ += durationOf(transfers, false);
        period_.haveModel = true;
    }
    RoundPlan plan = nextRound();
    std::vector<int>& trained = period_.trained;
    for (const ClientTask& task : plan.returns) {
        const int site = sitesOfWorkers_[static_cast<std::size_t>(task.client) % sitesOfWorkers_.size()];
        if (site != kNone && task.answers() && !task.broken && !std::ranges::binary_search(trained, site))
            trained.insert(std::ranges::upper_bound(trained, site), site);
    }
    plan.averagesSites = (round_ + 1) % siteRounds_ == 0;
    if (plan.averagesSites) {
        now_ = plan.ends;
        std::ranges::copy(exchange(trained, true, windows_), std::back_inserter(transfers));
        plan.ends += durationOf(transfers, true);
        period_ = {};
    }
    plan.siteTransfers = std::move(transfers);
    return plan;
}

RoundPlan ClientTimeline::next() {
    faults_.startRound(round_, now_);
    for (ClientTask& task : away_) schedule(task);
    const std::int64_t lost = faults_.lostBy(now_);
    if (masks_ && lost > 0 && clients_.clients - lost < 3)
        throw NoClientsLeft("faults have left " + std::to_string(clients_.clients - lost) + " of " +
                            counted(clients_.clients, "client") + " after " + counted(round_, "round") +
                            ", but secure aggregation needs at least 3");
    RoundPlan plan;
    if (siteRounds_ > 0)
        plan = nextSiteRound();
    else
        plan = buffer_ > 0 ? nextBuffer() : nextRound();
    now_ = plan.ends;
    ++round_;
    return plan;
}

}  // namespace rondo
