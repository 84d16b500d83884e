#pragma once

#include "engine/algorithms/graph.h"
#include "engine/algorithms/ports/algorithm.h"
#include "engine/algorithms/updates/update_pipeline.h"

namespace rondo {

/// Decentralised SGD: each worker makes a step of its own, then averages its weights with those of its
/// neighbours, x_i ← Σ_j W_ij x_j, with Metropolis weights. No rank has the sum of all; the run's model is
/// their mean. Averaging alone would shrink the distance between workers by the second eigenvalue of W each
/// round. Steps increase it again, most where workers have different data. With the full graph this is
/// synchronous data parallelism; on a disconnected graph the groups never agree.
///
/// D-PSGD (Lian et al. 2017) averages the weights from before the step while it computes the gradient, which
/// hides the exchange; then workers differ even on the full graph.
///
/// Some workers may lie about their weights, and the others may defend themselves: value by value each takes
/// the median of its neighbours' weights and its own, or their mean without the b highest and lowest (Fang,
/// Yang and Bajwa 2022; ByRDiE, Yang and Bajwa 2019, does so with one value at a time). That withstands b
/// liars among the neighbours of each worker if each has at least 2b + 1, and if honest workers stay
/// connected whichever b neighbours each of them ignores. b = ⌊share · (neighbours + 1)⌋. Memory: S for each
/// neighbour.
///
/// In a step a worker of degree d_i sends d_i·S; the exchange takes α + d·S/β, d the largest degree. A
/// straggler delays its neighbours, and a step later theirs.
class Gossip final : public Algorithm {
  public:
    Gossip(const GossipAlgorithm& spec, const RunSpec& run);
    void train(Worker& worker) const override;
    bool agrees() const override { return false; }
    std::optional<double> secondEigenvalue() const override;
    std::vector<DirectedLink> links(std::size_t most) const override;
    std::string picture() const override;
    std::string formula() const override;
    std::int64_t bytesSent(std::span<const BucketRange> buckets, Rank rank, int workers) const override;
    std::int64_t messages(std::span<const BucketRange> buckets, int workers) const override;
    double exchangeSeconds(const BucketRange& bucket, const NetworkTerms& network) const override;
    bool overlaps() const override { return false; }
    int roundsPerStep() const override { return 1; }

  private:
    /// In place of the average, where some lie.
    void exchangeWarily(Communicator& comm, Worker& worker) const;
    GraphKind kind_;
    Graph graph_;
    std::vector<MixingRow> mixing_;
    std::vector<std::vector<int>> sendOrder_;
    UpdatePipeline pipeline_;
    DefenceSpec defence_;
    SuspicionSpec suspicion_;
    bool wary_;  ///< there is an attack or a defence
};

}  // namespace rondo
