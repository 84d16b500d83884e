#include "engine/training/coordinator/client_baselines.h"

#include <algorithm>
#include <cmath>

#include "engine/algorithms/federated/federated.h"
#include "engine/base/random.h"
#include "engine/base/text.h"
#include "engine/results/client_scores.h"
#include "engine/training/ranks/torch_clients.h"
#include "engine/training/tensors/evaluator.h"

namespace rondo {

namespace {

constexpr std::int64_t kMaxClientsAlone = 50;

/// A client without a server, who therefore has nothing to correct, compress or attack.
RunSpec settingsOfLoneClient(const RunSpec& run, std::int64_t localSteps) {
    return {
        .seed = run.seed,
        .batch = run.batch,
        .accumulation = run.accumulation,
        .images = run.images,
        .distill = run.distill,
        .optimizer = run.optimizer,
        .clipNorm = run.clipNorm,
        .algorithm = FederatedAlgorithm{.localEpochs = std::max<std::int64_t>(1, traitsOf(run).localEpochs),
                                        .localSteps = localSteps}};
}

/// A baseline trains whole passes. With local steps, this many of them make up one round of a client.
double passesOfLocalSteps(const RunSpec& spec, std::int64_t own) {
    if (traitsOf(spec).localSteps == 0 || own == 0) return 1;
    return static_cast<double>(localWorkOf(spec, own).samples) / static_cast<double>(own);
}

/// The mean of `passesOf` a client's samples in all of its rounds, over the samples.
double roundsPerSample(const Report& report, const ClientSplit& split,
                       FunctionRef<double(std::int64_t)> passesOf) {
    double uses = 0, samples = 0;
    for (std::size_t client = 0; client < std::min(report.clients.size(), split.amounts().size()); ++client) {
        const auto own = static_cast<double>(split.amounts()[client]);
        uses += own * passesOf(split.amounts()[client]) * static_cast<double>(report.clients[client].rounds);
        samples += own;
    }
    return uses / std::max(1.0, samples);
}

}  // namespace

std::string addBaselines(Report& report, const Dataset& data, const ClientSplit& split,
                         const ModelPlan& model, std::span<const float> initial, std::span<const float> final,
                         const std::stop_token& stop) {
    const RunSpec spec = settingsOfLoneClient(report.spec, 0),
                  fineTuning = settingsOfLoneClient(report.spec, traitsOf(report.spec).localSteps);
    const auto passesOf = [&](std::int64_t own) { return passesOfLocalSteps(report.spec, own); };
    const double meanRounds = roundsPerSample(report, split, [](std::int64_t) { return 1.0; });
    const TrainingGpu* const gpu = trainingGpuOf(report.spec);
    const auto device = DeviceReplica::on(gpu, model);
    const auto scoresOf = [&](const Replica& replica) {
        Report scored{.spec = report.spec};
        const Scores evaluated = device ? device->evaluate(replica, data.test) : evaluate(replica, data.test);
        scoreClients(scored, data, split, evaluated.predicted, evaluated.outputs);
        return scored.clientScores;
    };
    // It leaves out the schedule, which may have ended at a rate of 0.
    const auto scoresAfterFineTuning = [&](std::span<const std::int64_t> samples) {
        ClientData own{ClientSplit(std::vector(1, std::vector(samples.begin(), samples.end())))};
        DetachedClients lone(fineTuning, LearningRates(spec, 1), data.train, own, model, final, gpu);
        lone.clients.train(0, report.steps);
        return scoresOf(lone.clients.trainedReplica());
    };
    const auto scoresAfterTraining = [&](std::span<const std::int64_t> samples, double federatedRounds) {
        const auto rounds = static_cast<std::int64_t>(std::ceil(federatedRounds));
        const double lastFraction = federatedRounds - static_cast<double>(rounds - 1);
        // A second client holds the samples of the last round, which may be a partial pass.
        std::vector parts(2, std::vector(samples.begin(), samples.end()));
        Random(seedFor(static_cast<std::uint64_t>(spec.seed), "baseline")).shuffle(std::span(parts[1]));
        parts[1].resize(
            static_cast<std::size_t>(std::llround(lastFraction * static_cast<double>(samples.size()))));
        ClientData own{ClientSplit(parts)};
        DetachedClients lone(spec, LearningRates(report.spec, report.steps), data.train, own, model, initial,
                             gpu);
        for (std::int64_t round = 0; round < rounds && !stop.stop_requested(); ++round) {
            lone.clients.train(round + 1 < rounds ? 0 : 1, round * report.steps / rounds);
            lone.clients.trainedReplica();  // the next round starts from it
        }
        return scoresOf(lone.replica);
    };
    std::vector<std::int64_t> all;
    for (std::int64_t client = 0; client < split.clients(); ++client)
        std::ranges::copy(split.samplesOf(client), std::back_inserter(all));
    std::vector<ClientScore> scores = report.clientScores;
    const std::vector<ClientScore> pooled =
        scoresAfterTraining(all, roundsPerSample(report, split, passesOf));
    for (std::size_t client = 0; client < scores.size(); ++client)
        scores[client].pooled = pooled[client].federated;
    const std::int64_t alone = std::min<std::int64_t>(split.clients(), kMaxClientsAlone);
    for (std::int64_t i = 0; i < alone && !stop.stop_requested(); ++i) {
        const std::int64_t client = i * split.clients() / alone;
        const auto place = static_cast<std::size_t>(client);
        scores[place].alone =
            scoresAfterTraining(split.samplesOf(client), meanRounds * passesOf(split.amounts()[place]))[place]
                .federated;
        scores[place].personalised = scoresAfterFineTuning(split.samplesOf(client))[place].federated;
    }
    if (stop.stop_requested()) return "The run was stopped, so it has no baselines.";
    report.clientScores = std::move(scores);
    if (alone == split.clients()) return {};
    return "Only " + std::to_string(alone) + " of the " + counted(split.clients(), "client") +
           " also trained alone and fine-tuned the model.";
}

}  // namespace rondo
