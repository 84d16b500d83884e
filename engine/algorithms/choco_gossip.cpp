#include "engine/algorithms/choco_gossip.h"

#include <numeric>

#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {
constexpr Tag kDifferenceTag = 0, kPublicWeightsTag = 1;
}

ChocoGossip::ChocoGossip(const CompressionSpec& spec, Compressor& compressor, Neighbourhood neighbourhood,
                         Values weights, RunningStatistics statistics)
    : method_(methodOf(spec)),
      compressor_(compressor),
      neighbourhood_(neighbourhood),
      statistics_(std::move(statistics)),
      copies_(neighbourhood.ranks.size(), std::vector<float>(weights.floats().size())),
      hasCopies_(weights.onlyCounted()) {
    std::vector<float>& own = compressor.publicWeights();
    if (own.empty()) own.assign(weights.floats().begin(), weights.floats().end());
}

void ChocoGossip::average(Communicator& comm, Values weights) {
    const std::span<float> x = weights.floats();
    std::vector<float>& own = compressor_.publicWeights();
    scratch_.resize(x.size());
    for (std::size_t i = 0; i < x.size(); ++i) scratch_[i] = x[i] - own[i];
    statistics_.extract(scratch_);
    const Parcel difference =
        compressor_.encode(weights.onlyCounted() ? weights : Values(scratch_), 0, kDifferenceTag);
    exchange(comm, difference);
    std::vector<float> statistics = statistics_.gather(x);
    if (const auto count = static_cast<std::size_t>(statistics_.size()); count > 0) {
        const auto& [ranks, sendOrder, mixing] = neighbourhood_;
        neighbourAverage(comm, weights.onlyCounted() ? Values::counted(count) : Values(statistics), ranks,
                         sendOrder, 1 - std::accumulate(mixing.begin(), mixing.end(), 0.0), mixing);
    }
    if (weights.onlyCounted()) return;
    method_.codec->add(difference.bytes, own);
    for (std::size_t k = 0; k < copies_.size(); ++k) {
        const auto factor = static_cast<float>(method_.consensusStepSize * neighbourhood_.mixing[k]);
        for (std::size_t i = 0; i < x.size(); ++i) x[i] += factor * (copies_[k][i] - own[i]);
    }
    statistics_.scatter(statistics, x);
}

void ChocoGossip::exchange(Communicator& comm, const Parcel& difference) {
    Parcel whole = parcelOf(compressor_.publicWeights(), kPublicWeightsTag);
    whole.traffic = Traffic::Control;
    std::vector<SendTicket> sends;
    for (const int neighbour : neighbourhood_.sendOrder) {
        if (!hasCopies_) sends.push_back(comm.beginSend(Rank{neighbour}, whole));
        sends.push_back(comm.beginSend(Rank{neighbour}, difference));
    }
    for (std::size_t k = 0; k < copies_.size(); ++k) {
        const Rank neighbour{neighbourhood_.ranks[k]};
        if (!hasCopies_)
            comm.receive(neighbour, kPublicWeightsTag,
                         [&](ReceivedBytes bytes) { copyFloats(copies_[k], bytes); });
        comm.receive(neighbour, kDifferenceTag, [&](ReceivedBytes bytes) {
            if (!copies_[k].empty()) method_.codec->add(bytes, copies_[k]);
        });
    }
    for (const SendTicket ticket : sends) comm.finishSend(ticket);
    hasCopies_ = true;
}

}  // namespace rondo
