#include "engine/algorithms/visible_updates.h"

#include <algorithm>

#include "engine/algorithms/federated/federated.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/base/text.h"

namespace rondo {

std::string describeVisibleUpdate(const RunSpec& spec, const SampleShape& shape, std::int64_t samples,
                                  std::int64_t steps) {
    const ClientsSpec* clients = clientsOf(spec);
    const auto* dp = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    const bool noisy = clients && dp && dp->at == NoiseAddedBy::Clients && dp->multiplier > 0;
    const std::string harder = " makes gradient inversion harder";
    if (clients && usesSecureAggregation(spec.privacy))
        return std::string("The server sees only the ") + (noisy ? "noisy" : "exact") + " sum of " +
               (dp ? "about " : "") + counted(chosenPerRound(*clients), "update") +
               (noisy ? ". More noise" + harder : ". A sum over few samples can still reveal one of them");
    std::string text = std::string("The server sees each ") + (clients ? "client's " : "worker's ");
    text += steps > 1 ? "update after " + counted(steps, "local step") + " on " : "gradient of ";
    text += counted(samples, shape.isSequence() || shape.isPoint() ? "sample" : "image");
    if (noisy) return text + ", with Gaussian noise added. More noise" + harder;
    if (!std::holds_alternative<NoCompression>(spec.compression))
        return text + ", compressed. Stronger compression" + harder;
    if (samples > 1) return text + ". Averaging over more samples" + harder;
    return text + ", which gradient inversion can reconstruct";
}

std::optional<std::string> describeVisibleUpdate(const RunSpec& spec, const DataFacts& data) {
    if (!serverReceivesUpdates(spec)) return std::nullopt;
    const ClientsSpec* clients = clientsOf(spec);
    if (!clients) return describeVisibleUpdate(spec, data.shape, spec.batch, 1);
    if (!data.trainSamples) return std::nullopt;
    const std::int64_t samples =
        std::max<std::int64_t>(1, *data.trainSamples / std::max<std::int64_t>(1, clients->clients));
    const LocalWork work = localWorkOf(spec, samples);
    return describeVisibleUpdate(spec, data.shape, std::min(samples, work.samples), work.steps);
}

}  // namespace rondo
