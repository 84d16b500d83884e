#include "engine/algorithms/choco_gossip.h"

#include "engine/comm/collectives/collectives.h"

namespace rondo {

namespace {
constexpr Tag kDifferenceTag = 0, kPublicWeightsTag = 1;
}

ChocoGossip::ChocoGossip(const CompressionSpec& spec, Compressor& compressor, Neighbourhood neighbourhood,
                         Values weights)
    : method_(methodOf(spec)),
      compressor_(compressor),
      neighbourhood_(neighbourhood),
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
    const Parcel difference =
        compressor_.encode(weights.onlyCounted() ? weights : Values(scratch_), 0, kDifferenceTag);
    exchange(comm, difference);
    if (weights.onlyCounted()) return;
    method_.codec->add(difference.bytes, own);
    for (std::size_t k = 0; k < copies_.size(); ++k) {
        const auto factor = static_cast<float>(method_.consensusStepSize * neighbourhood_.mixing[k]);
        for (std::size_t i = 0; i < x.size(); ++i) x[i] += factor * (copies_[k][i] - own[i]);
    }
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
