#pragma once

#include <span>
#include <vector>

#include "engine/algorithms/federated/client_timeline.h"
#include "engine/algorithms/ports/clients.h"
#include "engine/algorithms/ports/server.h"
#include "engine/algorithms/updates/client_choice.h"
#include "engine/model/model_plan.h"

namespace rondo {

/// FedAvg (McMahan et al. 2017), its variants, and FedSGD. In each round the server samples clients and sends
/// them the model. Each trains some epochs or steps on its own data and returns its weight delta, and the
/// server applies their mean, weighted by sample counts. In FedSGD (`large_batch`) a client returns the
/// gradient of one batch instead, and the weighted mean goes to the server's optimiser.
///
///   FedProx   (Li et al. 2020) A proximal term, `proximal_mu`, pulls clients towards the global model.
///   SCAFFOLD  (Karimireddy et al. 2020, option II) Clients correct their gradients with control variates
///             (ServerControl), which doubles the bytes in both directions.
///   FedNova   (Wang et al. 2020) Each delta is divided by its effective number of local steps, and the mean
///             is multiplied by the mean of those numbers. With equal numbers it is FedAvg.
///   FedBuff   (Nguyen et al. 2022) The server applies Σ s(τ)·Δ/K after every K updates, where
///             s(τ) = 1/√(1+τ) discounts a staleness of τ rounds. Late updates without a buffer get it too.
///
/// With non-IID data and a constant learning rate, SCAFFOLD converges to the global optimum, even with
/// partial participation. FedSGD and FedNova do so with full participation, FedNova up to an error that
/// shrinks with the learning rate. FedAvg and FedProx miss it by an amount that grows with client
/// heterogeneity.
///
/// Clients are not ranks: each worker hosts one client after another, so there can be ten thousand, and the
/// number of workers does not affect the result. Updates are summed in client order.
class Federated {
  public:
    /// `spec` and `model` must outlive it.
    Federated(const RunSpec& spec, const ModelPlan& model) : spec_(spec), model_(model) {}
    void train(ClientHost& host) const;
    void serve(Server& server, ClientRoster& roster) const;

  private:
    const RunSpec& spec_;
    const ModelPlan& model_;
};

/// The training behind one client's update.
struct LocalWork {
    std::int64_t steps = 0, samples = 0;
};
/// Of a client with `own` samples. It passes over them in batches, and the last batch of a pass may be
/// smaller.
LocalWork localWorkOf(const RunSpec& spec, std::int64_t own);

/// What each client computes and transfers in a round, given its number of samples.
std::vector<ClientLoad> clientLoads(const RunSpec& spec, const ModelPlan& model,
                                    std::span<const std::int64_t> samples);
/// The number of client updates that the server aggregates in a round if none is lost.
std::int64_t updatesPerRound(const RunSpec& spec);
/// The bytes of one client's update after compression, including SCAFFOLD's control variate and the
/// running `statistics`, which are not compressed.
std::int64_t uploadBytes(const RunSpec& spec, std::int64_t parameters, std::int64_t statistics);
/// How many epochs of all clients' samples together are processed in a round. `samples`: their number, which
/// does not matter with local epochs.
double epochsPerRound(const RunSpec& spec, std::int64_t samples);
/// The number of rounds in which the chosen clients process as many samples as `epochs` epochs of all have.
std::int64_t roundsUntil(const RunSpec& spec, std::int64_t samples, std::int64_t epochs);

/// Of the forward and the backward pass.
double gflopPerSample(const ModelPlan& model);
/// A client's modelled work to compress its update. The server decodes and aggregates in no time.
double gflopOfEncoding(const RunSpec& spec, const ModelPlan& model);

}  // namespace rondo
