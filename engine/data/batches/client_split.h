#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "engine/data/dataset.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// The training samples of each client, or of each worker if workers have their own, for the whole run. Every
/// sample has one owner. Only with split `labels` some may have none, if their label was given to no owner.
class ClientSplit {
  public:
    ClientSplit() = default;
    explicit ClientSplit(const std::vector<std::vector<std::int64_t>>& samples);
    std::int64_t clients() const { return static_cast<std::int64_t>(amounts_.size()); }
    std::span<const std::int64_t> samplesOf(std::int64_t client) const;
    /// The number of samples of each client.
    std::span<const std::int64_t> amounts() const { return amounts_; }

  private:
    std::vector<std::int64_t> samples_, begins_, amounts_;
};

/// Divides the training samples among clients as the settings say; equal seeds give equal splits. With
/// quantity skew the amounts are proportional to exp(skew·z), z normally distributed, as far as the kind of
/// split allows. Throws BadInput if a client gets no samples.
ClientSplit splitAmongClients(const RunSpec& spec, const Samples& train);
/// The same among workers, by rank; empty if workers share every batch (workersOwnSamples). The samples of
/// workers that have left are unused.
ClientSplit splitAmongWorkers(const RunSpec& spec, const Samples& train);
/// The part of the data that each worker has, by rank: all parts in order, without the missing ones.
std::vector<std::int64_t> partsOfWorkers(const RunSpec& spec);

/// For a machine with its own data: divides its samples evenly among the given clients, which it trains. All
/// other clients have no samples there. Throws BadInput if there are fewer samples than clients.
ClientSplit splitOwnSamples(const RunSpec& spec, const Samples& own, std::span<const std::int64_t> clients);

/// A warning that names the classes of the samples that have no owner; empty if there are none. `owner` is
/// "client" or "worker".
std::string unusedSamplesText(const ClientSplit& split, const Dataset& data, const std::string& owner);

/// The number of samples of each label that each client has, client by client. All 0 for sequences.
std::vector<std::int32_t> labelCounts(const ClientSplit& split, const Samples& train);
/// How much the labels of clients differ, from 0 to 1: half the sum of the differences between a client's
/// share of each label and the share in all clients' samples together, as a mean over clients.
double labelDivergence(std::span<const std::int32_t> counts, std::int64_t classes);

}  // namespace rondo
