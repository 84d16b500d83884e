#include "engine/ranks/client_registry.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "engine/algorithms/federated/client_devices.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/ranks/torch_worker.h"
#include "engine/robustness/robust_aggregation.h"

namespace rondo {

ClientsDescribed describeClients(const RunSpec& spec, const ClientSplit& split, const Samples& train,
                                 std::span<const std::int64_t> withOwnData) {
    ClientsDescribed described;
    described.classes = static_cast<std::int32_t>(train.shape.classes);
    described.samples = labelCounts(split, train);
    const auto width = static_cast<std::size_t>(described.classes);
    const auto* noise = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    const bool withheld = noise && noise->secure.value_or(!withOwnData.empty());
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
      figures_(static_cast<std::size_t>(data_.split.clients())),
      judged_(rejectsUpdates(shared.spec.defence) ? figures_.size() : 0),
      activity_(shared.spec, shared.model),
      eventCounts_(figures_.size()) {}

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
    for (const Rank worker : workers) {
        const auto own = clientsAt(worker, shared_.spec);
        clients.insert(clients.end(), own.begin(), own.end());
    }
    ClientsDescribed described = describeClients(shared_.spec, data_.split, shared_.data.train, clients);
    described.stamp = sequence_.stamp(nanosecondsOf(now()));
    shared_.sink.publish(described);
}

void ClientRegistry::timeIs(Picoseconds now) {
    data_.clock->tell(now);
}

void ClientRegistry::tell(ClientReturned returned, ClientMessages messages) {
    ClientFigures& client = figures_[static_cast<std::size_t>(returned.client)];
    ++client.rounds;
    const bool counted = returned.outcome == ClientReturned::Outcome::Counted,
               leftOut = returned.outcome == ClientReturned::Outcome::LeftOut;
    client.counted += counted ? 1 : 0;
    if (!judged_.empty()) {
        JudgedUpdates& judged = judged_[static_cast<std::size_t>(returned.client)];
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
    if (data_.clock) publishActivity(returned);
    returned.stamp = sequence_.stamp(returned.stamp.at);
    shared_.sink.publish(returned);
}

void ClientRegistry::notice(Notice::Kind kind, std::string text) {
    Notice event;
    event.stamp = sequence_.stamp(nanosecondsOf(now()));
    event.kind = kind;
    event.text = std::move(text);
    shared_.sink.publish(event);
}

void ClientRegistry::publishActivity(const ClientReturned& returned) {
    std::vector<Event> events = activity_.eventsOf(returned, nanosecondsOf(now()));
    for (Event& event : events) {
        Stamp& stamp = stampOf(event);
        stamp.run = sequence_.run;
        stamp.sequence = stamp.rank.value == returned.client ? eventCounts_[stamp.rank.index()]++
                                                             : sequence_.stamp(stamp.at).sequence;
    }
    shared_.sink.publish(events);
}

void ClientRegistry::save(RankState& into) const {
    for (const auto& [name, floats] : remembered_) into.floats.emplace_back(kRemembered + name, floats);
}

void ClientRegistry::restore(const RankState& from) {
    for (const auto& [name, floats] : from.floats)
        if (name.starts_with(kRemembered) && floats.size() == parameters_)
            remembered_[name.substr(kRemembered.size())] = floats;
}

}  // namespace rondo
