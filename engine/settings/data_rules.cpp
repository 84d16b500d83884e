#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/model/language_model.h"
#include "engine/settings/rules.h"

namespace rondo {

namespace {

/// The clients or workers that each keep a partition of the data.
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
                  "only applies when each worker keeps its own partition of the data; remove it");
    std::int64_t before = -1;
    for (const std::int64_t part : spec.missingParts) {
        check.require(part > before && part < parts, "split.missing", part,
                      ", expected distinct partitions from 0 to ", parts - 1, " in ascending order");
        before = part;
    }
}

void checkClientColumn(const ResolvedRun& run, const ColumnSplit& split, const Owners& owners,
                       RuleCheck& check) {
    const auto* images = std::get_if<ImagesData>(&run.spec().data);
    const bool arraysOfClients = std::holds_alternative<NpyData>(run.spec().data) &&
                                 (run.data().clients > 0 || !run.data().trainSamples);
    check.require(std::holds_alternative<CsvData>(run.spec().data) || (images && images->clientFolders) ||
                      arraysOfClients,
                  "split.kind",
                  "column needs a table, so data.kind must be csv, images with data.client_folders, or npy "
                  "with a folder of .npz files");
    // A worker knows the shape of the data, but neither its samples nor its clients.
    check.require(!split.column.empty() || run.data().clients > 0 || !run.data().trainSamples, "split.column",
                  "name the column that says which client a row belongs to");
    check.require(
        run.spec().quantitySkew == 0, "split.quantity_skew",
        "must be 0 with a split by column, because the table decides how many rows each client has");
    const std::int64_t found = run.data().clients;
    check.require(found == 0 || owners.count == found, owners.path, "is ", owners.count,
                  split.column.empty() ? ", but the data" : ", but the column ", split.column, " defines ",
                  counted(found, owners.word), "; set it to ", found);
}

/// There must be enough samples and labels for all owners.
void checkAmounts(const SplitSpec& split, const DataFacts& data, const Owners& owners, RuleCheck& check) {
    if (const auto* labels = std::get_if<LabelsSplit>(&split))
        check.require(labels->perWorker <= data.shape.labels() || !data.shapeKnown, "split.per_worker",
                      labels->perWorker, ", expected at most the ", counted(data.shape.labels(), "label"));
    if (!data.trainSamples) return;
    const std::string samples = counted(*data.trainSamples, "training sample");
    check.require(owners.count <= *data.trainSamples, owners.path, owners.count, ", expected at most the ",
                  samples);
    if (const auto* shards = std::get_if<ShardsSplit>(&split))
        check.require(owners.count * shards->perWorker <= *data.trainSamples, "split.per_worker", samples,
                      " cannot fill ", counted(shards->perWorker, "shard"), " for each of ",
                      counted(owners.count, owners.word), "; use fewer shards");
}

}  // namespace

void checkSplit(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    const Owners owners = ownersOf(spec);
    checkMissingParts(spec, owners.count, check);
    const bool iid = std::holds_alternative<IidSplit>(spec.split);
    if (cutsModel(spec)) {
        const char* const why = "with model parallelism the workers share each batch; use ";
        check.require(iid, "split.kind", why, "iid instead of ", spec.split);
        check.require(spec.quantitySkew == 0, "split.quantity_skew", why, "0");
        return;
    }
    if (!traitsOf(spec).hasClients() && !workersOwnSamples(spec)) {
        check.require(spec.quantitySkew == 0, "split.quantity_skew", "must be 0 with split.kind same");
        return;
    }
    check.require(!std::holds_alternative<SameSplit>(spec.split), "split.kind",
                  "same cannot be used with clients, which each keep their own data");
    check.require(!run.data().shape.isSequence() || iid, "split.kind", "data.kind ", spec.data,
                  " has no per-sample label to split by; use iid instead of ", spec.split);
    check.require(
        !std::holds_alternative<WritersSplit>(spec.split) || std::holds_alternative<DigitsData>(spec.data),
        "split.kind", "writers needs data.kind digits, the only dataset that has writers");
    if (const auto* column = std::get_if<ColumnSplit>(&spec.split))
        checkClientColumn(run, *column, owners, check);
    checkAmounts(spec.split, run.data(), owners, check);
}

void checkBatchNorm(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    const AlgorithmTraits traits = traitsOf(spec);
    if (!traits.trains || !run.model().trainsBatchNorm()) return;
    const bool listed = std::holds_alternative<LayersModel>(spec.model);
    const char* const setting = listed ? "model.layers" : "model.norm";
    const char* const advice = listed ? "use norm group instead of norm batch" : "use group or none";
    const bool aggregatesGradients = traits.servers > 0 && !traits.trainsLocally();
    check.require(!aggregatesGradients || std::holds_alternative<NoDefence>(spec.defence), setting,
                  "robust aggregation of gradients does not cover the running statistics of batch "
                  "normalisation, so one attacker could still corrupt the model; ",
                  advice, ", or use FedAvg, whose updates include the statistics");
    const auto* dp = std::get_if<DifferentialPrivacySpec>(&spec.privacy);
    check.require(!dp || dp->multiplier == 0, setting,
                  "differential privacy does not support batch normalisation: noise would make the running "
                  "variances negative, and without noise they would reveal the data; ",
                  advice);
    check.require(spec.batchSplit == BatchSplit::Equal || spec.workers == 1, "batch_split",
                  "speed cannot be used here: batch normalisation uses each worker's own samples, so the "
                  "result would change; use equal");
}

void checkImageTransforms(const ResolvedRun& run, RuleCheck& check) {
    const ImageTransforms& images = run.spec().images;
    const SampleShape& shape = run.data().shape;
    const auto& [mean, deviation] = images.given;
    check.require(!images.normalise || (!mean.empty() && !deviation.empty()) ||
                      !std::holds_alternative<DifferentialPrivacySpec>(run.spec().privacy),
                  "data.normalise",
                  "under differential privacy, no statistic may come from the data; give public values in "
                  "data.mean and data.std");
    if (!run.data().shapeKnown) return;
    for (const auto& [setting, isSet] : {std::pair("data.normalise", images.normalise),
                                         {"data.mean", !mean.empty()},
                                         {"data.std", !deviation.empty()},
                                         {"data.random_crop", images.cropPadding > 0},
                                         {"data.random_flip", images.flip}})
        check.require(!isSet || shape.isImage(), setting, "applies only to images; remove it");
    if (!shape.isImage()) return;
    for (const auto& [setting, count] :
         {std::pair("data.mean", std::ssize(mean)), {"data.std", std::ssize(deviation)}})
        check.require(count <= 1 || count == shape.dims[0], setting, "has ", counted(count, "value"),
                      ", but the images have ", counted(shape.dims[0], "channel"));
    const std::int64_t side = std::min(shape.dims[1], shape.dims[2]);
    check.require(images.cropPadding < side, "data.random_crop", images.cropPadding,
                  ", expected less than the image size of ", side, " pixels");
}

void checkModel(const ResolvedRun& run, RuleCheck& check) {
    const RunSpec& spec = run.spec();
    check.require(
        !std::holds_alternative<TextData>(spec.data) ||
            !std::holds_alternative<DifferentialPrivacySpec>(spec.privacy),
        "privacy.kind",
        "differential privacy cannot protect a text, because its vocabulary comes from the private text "
        "itself");
    const auto* transformer = std::get_if<TransformerModel>(&spec.model);
    const bool sequence = run.data().shape.isSequence() && !languageModelOf(spec.model);
    check.require(!sequence || transformer, "model.kind", "data.kind ", spec.data,
                  " needs a prediction at every position; use transformer");
    check.require(sequence || !transformer, "model.kind", "transformer needs data.kind sequences or text");
    if (transformer)
        check.require(transformer->width % transformer->heads == 0, "model.heads", transformer->heads,
                      ", expected a divisor of the width, ", transformer->width);

    const auto* listed = std::get_if<LayersModel>(&spec.model);
    const std::int64_t classes = run.data().shape.classes;
    check.require(!listed || listed->output != OutputKind::Sigmoid || classes <= 2 || !run.data().shapeKnown,
                  "model.output", "a single sigmoid output can only tell 2 classes apart, but the data has ",
                  classes, "; choose other data, or use softmax");

    const bool shapeOnly = spec.weights.modelled;
    check.require(!shapeOnly || spec.runOn == RunOn::Virtual, "model.weights",
                  "shape_only needs run_on simulated; otherwise use real");
    check.require(!shapeOnly || spec.weights.startFrom.empty(), "model.start_from",
                  "a shape_only model has no weights to load; use model.weights real");
    check.require(shapeOnly || !spec.weights.megabytes, "model.megabytes",
                  "setting the model's size needs model.weights shape_only");
    check.require(!shapeOnly || !spec.stop.accuracy, "stop.accuracy",
                  "a shape_only model has no accuracy; use another stop condition, or model.weights real");
    std::visit(
        [&](const auto& data) {
            if constexpr (requires { data.path; })
                check.require(!data.path.empty(), "data.path", "empty, expected ", data.expectedPath);
            if constexpr (requires { data.encoding; })
                check.require(isKnownEncoding(data.encoding), "data.encoding", '"' + data.encoding + '"',
                              ", expected an encoding that iconv --list shows, such as windows-1250");
        },
        spec.data);
}

}  // namespace rondo
