#include "engine/core/text.h"
#include "engine/data/data_files.h"
#include "engine/settings/rules.h"

namespace rondo {

namespace {

/// Clients, or workers, that have samples of their own.
struct Owners {
    std::int64_t count = 0;
    const char* word;
    const char* path;
};

Owners ownersOf(const RunSpec& spec) {
    if (const ClientsSpec* clients = clientsOf(spec))
        return {clients->clients, "client", "algorithm.clients"};
    return {spec.workers + static_cast<std::int64_t>(spec.missingParts.size()), "worker", "workers"};
}

void checkMissingParts(const RunSpec& spec, std::int64_t parts, RuleCheck& check) {
    check.require(workersOwnSamples(spec) || spec.missingParts.empty(), "split.missing",
                  "given, expected none unless workers have samples of their own");
    std::int64_t before = -1;
    for (const std::int64_t part : spec.missingParts) {
        check.require(part > before && part < parts, "split.missing",
                      std::to_string(part) + ", expected parts from 0 to " + std::to_string(parts - 1) +
                          ", each once and in order");
        before = part;
    }
}

void checkClientColumn(const RunSpec& spec, const ColumnSplit& split, const Owners& owners,
                       RuleCheck& check) {
    check.require(std::holds_alternative<CsvData>(spec.data), "split.kind",
                  "column needs a table, so data.kind must be csv");
    check.require(!split.column.empty(), "split.column",
                  "name the column that says which client a row belongs to");
    check.require(
        spec.quantitySkew == 0, "split.quantity_skew",
        "must be 0 with a split by column, because the table decides how many rows each client has");
    const auto facts = factsOfFiles(dataOf(spec));
    if (!facts || facts->clients == 0) return;
    check.require(owners.count == facts->clients, owners.path,
                  "is " + std::to_string(owners.count) + ", but the column " + split.column + " defines " +
                      counted(facts->clients, owners.word) + "; set it to " + std::to_string(facts->clients));
}

/// Whether there are samples and labels enough for all owners.
void checkAmounts(const RunSpec& spec, const SampleShape& shape, const Owners& owners, RuleCheck& check) {
    // A machine that is sent samples from files can't count their labels before.
    const bool labelsKnown = !filesDecideShape(spec.data) || factsOfFiles(spec.data);
    if (const auto* labels = std::get_if<LabelsSplit>(&spec.split))
        check.require(
            labels->perWorker <= shape.classes || !labelsKnown, "split.per_worker",
            std::to_string(labels->perWorker) + ", expected at most the " + counted(shape.classes, "label"));
    const auto samples = promisedSamples(spec.data);
    if (!samples) return;
    const std::string there = counted(*samples, "training sample");
    check.require(owners.count <= *samples, owners.path,
                  std::to_string(owners.count) + ", expected at most the " + there);
    if (const auto* shards = std::get_if<ShardsSplit>(&spec.split))
        check.require(owners.count * shards->perWorker <= *samples, "split.per_worker",
                      std::to_string(shards->perWorker) + " shards for each of " +
                          counted(owners.count, owners.word) + ", expected no more shards than the " + there);
}

}  // namespace

void checkSplit(const RunSpec& spec, RuleCheck& check) {
    const Owners owners = ownersOf(spec);
    checkMissingParts(spec, owners.count, check);
    const bool iid = std::holds_alternative<IidSplit>(spec.split);
    if (cutsModel(spec)) {
        check.require(iid, "split.kind",
                      std::string(nameOf(spec.split)) +
                          ", expected iid with a model in parts, whose workers share each batch");
        check.require(spec.quantitySkew == 0, "split.quantity_skew",
                      "given, expected 0 with a model in parts, whose workers share each batch");
        return;
    }
    if (!clientsOf(spec) && !workersOwnSamples(spec)) {
        check.require(spec.quantitySkew == 0, "split.quantity_skew",
                      "given, expected 0 with split.kind same");
        return;
    }
    const SampleShape shape = expectedShape(spec.data);
    check.require(!std::holds_alternative<SameSplit>(spec.split), "split.kind",
                  "same, expected another one where clients train");
    check.require(!shape.isSequence() || iid, "split.kind",
                  "expected iid with data.kind sequences or text, whose samples have no label of their own");
    check.require(
        !std::holds_alternative<WritersSplit>(spec.split) || std::holds_alternative<DigitsData>(spec.data),
        "split.kind", "writers, expected another one unless data.kind is digits: other data has no writers");
    if (const auto* column = std::get_if<ColumnSplit>(&spec.split))
        checkClientColumn(spec, *column, owners, check);
    checkAmounts(spec, shape, owners, check);
}

namespace {

/// Whether the means and variances of a batch normalisation are the same after a step as they were noted,
/// or their average over clients.
bool keepsStatistics(const RunSpec& spec) {
    const auto* sgd = std::get_if<SgdOptimizer>(&spec.optimizer);
    if (std::holds_alternative<AcceleratedOptimizer>(spec.optimizer) || (sgd && sgd->weightDecay > 0))
        return false;
    const auto* federated = std::get_if<FederatedAlgorithm>(&spec.algorithm);
    if (!federated) return std::holds_alternative<SingleAlgorithm>(spec.algorithm);
    return std::holds_alternative<AverageRule>(federated->server) &&
           federated->correction == ClientCorrection::None && federated->proximalMu == 0 &&
           federated->buffer == 0 && federated->clients.late == LateUpdates::Drop &&
           std::holds_alternative<NoCompression>(spec.compression);
}

}  // namespace

void checkModel(const RunSpec& spec, RuleCheck& check) {
    const SampleShape shape = expectedShape(spec.data);
    const auto* lenet = std::get_if<LenetModel>(&spec.model);
    check.require(
        !lenet || lenet->norm != Norm::Batch || serves(spec) || keepsStatistics(spec), "model.norm",
        "batch, expected none or group unless algorithm.kind is single, or federated with server.kind "
        "average, no correction, proximal_mu 0, no late or buffered answers and no compression; and "
        "without weight decay: means and variances are no weights to reckon with");
    check.require(
        !std::holds_alternative<TextData>(spec.data) || !std::holds_alternative<NoisePrivacy>(spec.privacy),
        "privacy.kind",
        "differential privacy cannot protect a text, because its vocabulary comes from the private text "
        "itself");
    const auto* transformer = std::get_if<TransformerModel>(&spec.model);
    check.require(!shape.isSequence() || transformer, "model.kind",
                  "expected transformer with data.kind sequences or text, where every position is answered");
    check.require(shape.isSequence() || !transformer, "model.kind",
                  "transformer, expected another one unless data.kind is sequences or text");
    if (transformer)
        check.require(transformer->width % transformer->heads == 0, "model.heads",
                      std::to_string(transformer->heads) + ", expected a divisor of the width of " +
                          std::to_string(transformer->width));

    const bool modelled = spec.weights.modelled;
    check.require(!modelled || spec.runOn == RunOn::Virtual, "model.weights",
                  "modelled, expected real unless run_on is virtual");
    check.require(!modelled || spec.weights.startFrom.empty(), "model.start_from",
                  "given, expected none with model.weights modelled, which has no weights");
    check.require(modelled || !spec.weights.megabytes, "model.megabytes",
                  "given, expected only with model.weights modelled");
    check.require(!modelled || !spec.stop.accuracy, "stop.accuracy",
                  "given, expected none with model.weights modelled, which learn nothing");
    std::visit(
        [&](const auto& data) {
            if constexpr (requires { data.path; })
                check.require(!data.path.empty(), "data.path",
                              "empty, expected " + std::string(data.expectedPath));
        },
        spec.data);
}

}  // namespace rondo
