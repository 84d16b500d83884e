#pragma once

#include "engine/algorithms/compression/gradient_codec.h"
#include "engine/algorithms/graph.h"
#include "engine/algorithms/ports/algorithm.h"
#include "engine/algorithms/updates/update_pipeline.h"

namespace rondo {

/// Decentralised SGD: each worker takes a local step and then averages its weights with its neighbours', x_i
/// ← Σ_j W_ij x_j, using Metropolis weights. The run's model is the mean over all workers. Averaging
/// multiplies the consensus distance by at most λ₂ (graph.h), and local steps increase it again, above all
/// with non-IID data. On the complete graph this is synchronous data parallelism; on a disconnected graph the
/// components never agree. D-PSGD (Lian et al. 2017) instead averages the weights from before the step, which
/// overlaps the exchange with computation but lets workers differ even on the complete graph.
///
/// Against Byzantine workers, each worker can take the coordinate-wise median or trimmed mean of its own and
/// its neighbours' weights (Fang, Yang and Bajwa 2022; ByRDiE, Yang and Bajwa 2019, updates one coordinate at
/// a time). That tolerates b = ⌊fraction · (neighbours + 1)⌋ Byzantine neighbours if each worker has at least
/// 2b + 1, and if the honest workers stay connected whichever b neighbours each ignores. It needs a copy of
/// the model for each neighbour.
///
/// A worker with k neighbours sends k·S bytes per step, or fewer with compression (choco_gossip.h). A
/// straggler delays its neighbours, and one step later theirs.
class Gossip final : public DataParallelAlgorithm {
  public:
    Gossip(const GossipAlgorithm& spec, const RunSpec& run, const ModelPlan& model);
    void train(DataParallelWorker& worker) const override;

  private:
    /// Replaces the plain average if there is an attack or a defence.
    void aggregateRobustly(Communicator& comm, DataParallelWorker& worker) const;
    Graph graph_;
    std::vector<MixingRow> mixing_;
    std::vector<std::vector<int>> sendOrder_;
    CompressionSpec compression_;
    CodecFlops flopsPerValue_;
    UpdatePipeline pipeline_;
    DefenceSpec defence_;
    AssumedAttackersSpec suspicion_;
    bool adversarial_;
};

}  // namespace rondo
