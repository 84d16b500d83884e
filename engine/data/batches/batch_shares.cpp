#include "engine/data/batches/batch_shares.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace rondo {

std::vector<std::int64_t> divideInProportion(std::span<const double> weights, std::int64_t samples) {
    const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
    std::vector<std::int64_t> parts(weights.size());
    std::vector<double> remainders(weights.size());
    std::int64_t left = samples;
    for (std::size_t i = 0; i < weights.size(); ++i) {
        const double quota = static_cast<double>(samples) * weights[i] / total;
        parts[i] = std::min(left, static_cast<std::int64_t>(quota));
        remainders[i] = quota - static_cast<double>(parts[i]);
        left -= parts[i];
    }
    std::vector<std::size_t> order(weights.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_sort(order,
                             [&](std::size_t a, std::size_t b) { return remainders[a] > remainders[b]; });
    for (std::size_t i = 0; left > 0; ++i, --left) ++parts[order[i % order.size()]];
    return parts;
}

std::vector<double> replicaSpeeds(const RunSpec& spec) {
    const MeshShape mesh = meshOf(spec);
    const std::ptrdiff_t ranksEach = std::ptrdiff_t{mesh.pipeline} * mesh.tensor;
    std::vector<double> workers(static_cast<std::size_t>(mesh.data * ranksEach), 1.0), replicas;
    for (const WorkerOverride& own : spec.cluster.overrides)
        if (own.worker < std::ssize(workers)) workers[static_cast<std::size_t>(own.worker)] = own.speed;
    replicas.reserve(static_cast<std::size_t>(mesh.data));
    for (auto first = workers.begin(); first != workers.end(); first += ranksEach)
        replicas.push_back(*std::min_element(first, first + ranksEach));
    return replicas;
}

BatchShares::Part BatchShares::of(int replica, std::int64_t globalSamples) const {
    std::vector<Part>& parts = parts_[globalSamples];
    if (parts.empty()) {
        parts.reserve(weights_.size());
        for (const std::int64_t size : divideInProportion(weights_, globalSamples))
            parts.push_back({parts.empty() ? 0 : parts.back().begin + parts.back().size, size});
    }
    return parts[static_cast<std::size_t>(replica)];
}

}  // namespace rondo
