#include "engine/algorithms/federated/phone_run.h"

#include <algorithm>
#include <string>

#include "engine/algorithms/robustness/data_poisoning.h"
#include "engine/base/quantity.h"
#include "engine/data/generated/centred_digits.h"
#include "engine/data/generated/digits.h"

namespace rondo {

namespace {

constexpr std::int64_t kPhoneTestSamples = 250, kMaxPhoneEpochs = 20, kMaxPhoneSteps = 100;

const SplitSpec kSplitOfPhones = LabelsSplit{kClassesPerPhone};

Problems phoneSettingProblems(const RunSpec& spec) {
    const auto* algorithm = serves(spec) ? nullptr : std::get_if<FederatedAlgorithm>(&spec.algorithm);
    if (!algorithm)
        return {{"algorithm.kind", "phones need federated learning; start from the example phones"}};
    Problems problems;
    const auto require = [&](bool holds, const char* setting, const std::string& why) {
        if (!holds) problems.push_back({setting, why});
    };
    const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
    require(sgd && sgd->momentum == 0 && sgd->weightDecay == 0 && !spec.clipNorm, "optimizer",
            "phones train with plain SGD; use sgd without momentum, weight decay or clipping");
    require(algorithm->correction == ClientCorrection::None, "algorithm.correction",
            "phones apply no correction; use none");
    require(algorithm->proximalMu == 0, "algorithm.proximal_mu", "phones have no proximal term; use 0");
    require(algorithm->buffer == 0, "algorithm.buffer", "phones train in rounds; use 0");
    require(algorithm->localSteps <= kMaxPhoneSteps, "algorithm.local_steps",
            "phones train for at most " + std::to_string(kMaxPhoneSteps) + " steps in a round");
    require(traitsOf(spec).localEpochs <= kMaxPhoneEpochs, "algorithm.local_epochs",
            "phones train for at most " + std::to_string(kMaxPhoneEpochs) + " epochs in a round");
    require(std::holds_alternative<NoCompression>(spec.compression), "compression.kind",
            "phones send uncompressed updates; use none");
    require(!usesSecureAggregation(spec.privacy), "privacy",
            "the host sees each phone's update, so secure aggregation would protect nothing; turn it off");
    require(spec.images == ImageTransforms{}, "data",
            "phones neither normalise nor augment images; turn that off");
    require(sharesSamples(spec), "data.share_samples",
            "every phone gets test samples from your files; set it to true if the class may see them");
    require(spec.weights.frozen == 0, "model.frozen", "phones train all layers; use 0");
    require(spec.distill.from.empty(), "distill.teacher", "phones have no teacher model; remove it");
    return problems;
}

/// The window of the max pooling that the operation begins with; 1 if there is none.
std::int64_t poolingBefore(const OpPlan& op) {
    const bool pools = !op.before.empty() && op.before.front().kind == Fixed::Pool &&
                       !op.before.front().average && op.before.front().padding == 0;
    if (!pools) return 1;
    const FixedPlan& pool = op.before.front();
    return pool.size == pool.stride && pool.size.isSquare() ? pool.size.height : 1;
}

/// Fills in the pooling and the widths. False if the model is no MLP with ReLU.
bool describeMlp(const ModelPlan& model, RemoteTask& task) {
    std::int64_t activations = 0;
    for (const LayerPlan& layer : model.layers)
        for (const OpPlan& op : layer.ops) {
            if (op.opensBranch) return false;
            const bool mayPool = task.widths.empty() && task.pool == 1;
            if (mayPool) task.pool = poolingBefore(op);
            for (std::size_t i = mayPool && task.pool > 1 ? 1 : 0; i < op.before.size(); ++i) {
                if (op.before[i].kind != Fixed::Relu && op.before[i].kind != Fixed::Flatten) return false;
                activations += op.before[i].kind == Fixed::Relu ? 1 : 0;
            }
            if (std::holds_alternative<PassPlan>(op.kind)) continue;
            const auto* linear = std::get_if<LinearPlan>(&op.kind);
            if (!linear || !linear->bias || (!task.widths.empty() && activations == 0)) return false;
            if (task.widths.empty()) task.widths.push_back(linear->in);
            task.widths.push_back(linear->out);
            activations = 0;
        }
    return activations == 0 && !task.widths.empty() && model.loss == ModelPlan::Loss::CrossEntropy;
}

void addTestSamples(const Samples& test, RemoteTask& task) {
    const std::int64_t count = test.pixels.empty() ? 0 : std::min(kPhoneTestSamples, test.size()),
                       side = kDigitSide / task.pool;
    task.testPixels.resize(static_cast<std::size_t>(count * side * side));
    for (std::int64_t i = 0; i < count; ++i) {
        const std::int64_t sample = i * test.size() / count;
        task.testLabels.push_back(test.labels[static_cast<std::size_t>(sample)]);
        for (std::int64_t y = 0; y < side * task.pool; ++y)
            for (std::int64_t x = 0; x < side * task.pool; ++x) {
                std::uint8_t& pooled = task.testPixels[static_cast<std::size_t>(
                    (i * side + y / task.pool) * side + x / task.pool)];
                pooled = std::max(
                    pooled,
                    test.pixels[static_cast<std::size_t>((sample * kDigitSide + y) * kDigitSide + x)]);
            }
    }
}

}  // namespace

Result<RunSpec> withPhones(RunSpec spec, std::int64_t phones) {
    if (Problems problems = phoneSettingProblems(spec); !problems.empty()) return problems;
    spec.runOn = RunOn::Threads;
    spec.workers = 1;
    if (usesGpu(spec)) spec.device = ComputeDevice::Cpu;  // the phones do the training
    spec.cluster = {};
    spec.split = kSplitOfPhones;
    spec.quantitySkew = 0;
    ClientsSpec& clients = *clientsOf(spec);
    clients.clients = std::max(clients.clients, phones);
    clients.deadline.reset();
    clients.late = LateUpdates::Drop;
    if (auto* digits = std::get_if<DigitsData>(&spec.data))
        digits->train = std::max(digits->train, clients.clients * kSamplesPerPhone);
    return spec;
}

std::vector<std::string> settingsIgnoredByPhones(const RunSpec& spec) {
    std::vector<std::string> ignored;
    if (spec.split != kSplitOfPhones || spec.quantitySkew != 0)
        ignored.push_back("The split is ignored: every phone draws " + std::to_string(kSamplesPerPhone) +
                          " digits of " + std::to_string(kClassesPerPhone) +
                          " classes, and simulated clients get the same.");
    if (poisons(spec.attack))
        ignored.emplace_back(
            "attack.kind poisons only simulated clients, because it cannot change a phone's drawings.");
    return ignored;
}

Problems phoneModelProblems(const ModelPlan& model) {
    if (model.input.isRegression())
        return {
            {"data.kind",
             "phones classify the digits that students draw, but this run predicts a number (regression)"}};
    if (model.input != DigitsData().shape())
        return {{"data.kind",
                 "students draw digits, so the data must be grey images of 28 × 28 pixels and 10 classes, "
                 "such as digits or MNIST"}};
    if (RemoteTask task; !describeMlp(model, task))
        return {{"model.kind",
                 "phones can train only linear layers with ReLU after one optional pooling, as in: pool 2, "
                 "linear 32, relu"}};
    if (model.parameters() > kMaxPhoneParameters)
        return {{"model.kind", "the model has " + groupedDigits(model.parameters()) +
                                   " parameters, but phones can train at most " +
                                   groupedDigits(kMaxPhoneParameters)}};
    return {};
}

RemoteTask phoneTaskOf(const RunSpec& spec, const ModelPlan& model, const Samples& test) {
    if (Problems problems = phoneModelProblems(model); !problems.empty()) throw BadInput(std::move(problems));
    RemoteTask task{
        .epochs = traitsOf(spec).localEpochs, .steps = traitsOf(spec).localSteps, .batch = spec.batch};
    describeMlp(model, task);
    addTestSamples(test, task);
    task.generatedTests = !isFromFiles(spec.data);
    return task;
}

Dataset withTheLookOfDrawings(Dataset digits) {
    cropAndCentre(digits.train);
    cropAndCentre(digits.test);
    return digits;
}

ClientSplit withPhoneSizedClients(const ClientSplit& split) {
    std::vector<std::vector<std::int64_t>> kept(static_cast<std::size_t>(split.clients()));
    for (std::size_t client = 0; client < kept.size(); ++client) {
        const auto all = split.samplesOf(static_cast<std::int64_t>(client));
        const std::size_t count = std::min<std::size_t>(all.size(), kSamplesPerPhone);
        for (std::size_t i = 0; i < count; ++i) kept[client].push_back(all[i * all.size() / count]);
    }
    return ClientSplit(kept);
}

void applyRemoteRound(RoundPlan& plan, const RemoteRound& remote, Picoseconds begin) {
    const auto seatOf = [&](const ClientTask& task) -> const RemoteSeat& {
        return remote.seats[static_cast<std::size_t>(task.client)];
    };
    for (std::vector<ClientTask>* tasks : {&plan.begins, &plan.returns}) {
        std::erase_if(*tasks,
                      [&](const ClientTask& task) { return seatOf(task).use == RemoteSeat::Use::Empty; });
        for (ClientTask& task : *tasks) {
            const RemoteSeat& seat = seatOf(task);
            task.begin = begin;
            task.returned = begin + picosecondsOf(seat.seconds);
            if (seat.use != RemoteSeat::Use::Remote || task.broken) continue;
            task.outcome = seat.outcome;
            task.broken = seat.outcome == ClientReturned::Outcome::Refused;
        }
    }
}

}  // namespace rondo
