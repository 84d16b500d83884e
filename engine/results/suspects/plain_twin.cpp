#include "engine/results/suspects/plain_twin.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "engine/algorithms/run_size.h"
#include "engine/algorithms/unused_settings.h"
#include "engine/base/names.h"
#include "engine/data/sources/data_files.h"
#include "engine/settings/setting_words.h"

namespace rondo {

namespace {

/// The settings that cannot change what is learnt, or that belong to the strategy itself. Any other one is
/// compared, so a new setting needs no entry.
constexpr std::string_view kNotCompared =
    " workers worker_threads device batch batch_split accumulation optimizer.learning_rate evaluate_every"
    " algorithm.collective algorithm.overlap algorithm.bucket_mb algorithm.servers algorithm.shared_budget"
    " algorithm.reduce algorithm.task_failure algorithm.order algorithm.micro_batches algorithm.chunks"
    " algorithm.recompute algorithm.partition algorithm.split_points algorithm.data algorithm.pipeline"
    " algorithm.tensor algorithm.stage algorithm.prefetch algorithm.reshard_after_forward "
    "algorithm.shard_group"
    " algorithm.clients algorithm.fraction algorithm.baselines cluster.devices.*.fraction"
    " cluster.devices.*.gflops cluster.devices.*.down_mbit_per_s cluster.devices.*.up_mbit_per_s ";

bool isCompared(const FormRow& row) {
    using enum FormRow::Editor;
    return row.applies && row.editor != Heading && row.editor != Item && row.editor != List &&
           kNotCompared.find(' ' + genericPath(row.path) + ' ') == std::string_view::npos;
}

/// What the twin keeps.
RunSpec taskOf(const RunSpec& spec) {
    RunSpec task{.name = spec.name, .seed = spec.seed, .runOn = spec.runOn, .data = spec.data};
    task.model = spec.model;
    task.weights.startFrom = spec.weights.startFrom;
    task.optimizer = alternativeAt<OptimizerSpec>(spec.optimizer.index());
    // Given weights expect the inputs that they were trained on.
    if (!spec.weights.startFrom.empty()) {
        task.images = {.normalise = spec.images.normalise, .given = spec.images.given};
        return task;
    }
    std::visit(
        [](auto& data) {
            if constexpr (requires { data.standardise; }) data.standardise = true;
        },
        task.data);
    return task;
}

/// The twin's settings under the run's strategy, which synchronises as often as it can.
RunSpec plainRunOf(const RunSpec& spec) {
    RunSpec plain = taskOf(spec);
    plain.workers = spec.workers;
    plain.algorithm = alternativeAt<AlgorithmSpec>(spec.algorithm.index());
    if (auto* local = std::get_if<LocalSgdAlgorithm>(&plain.algorithm)) local->period = 1;
    if (traitsOf(spec).localSteps > 0) std::get<FederatedAlgorithm>(plain.algorithm).localSteps = 1;
    if (auto* gossip = std::get_if<GossipAlgorithm>(&plain.algorithm)) gossip->graph = GraphKind::Full;
    for (const DeviceSpec& device : spec.cluster.devices) plain.cluster.devices.push_back({device.kind});
    // These values are as good as the defaults.
    if (traitsOf(spec).layout == RankLayout::Neighbours && spec.workers < 3) plain.algorithm = spec.algorithm;
    if (stagesOf(spec) && stagesOf(spec)->flushes()) stagesOf(plain)->schedule = stagesOf(spec)->schedule;
    if (std::holds_alternative<SameSplit>(spec.split) && batchesPerStep(spec) < 2) plain.split = spec.split;
    if (spec.liars.share == 0) {
        plain.attack = spec.attack;
        plain.liars = spec.liars;
    }
    return plain;
}

std::vector<FormRow> rowsInEffect(const RunSpec& spec) {
    std::vector<FormRow> rows = allFormRows(spec);
    std::erase_if(rows, [](const FormRow& row) { return !isCompared(row); });
    std::vector<std::string> paths(rows.size());
    std::ranges::transform(rows, paths.begin(), &FormRow::path);
    const auto idle = reasonsForNoEffect(spec, paths);
    std::erase_if(rows, [&](const FormRow& row) { return idle.contains(row.path); });
    return rows;
}

std::string_view groupOf(std::string_view path) {
    return path.substr(0, path.rfind('.'));
}

}  // namespace

void poolData(RunSpec& spec) {
    const auto* column = std::get_if<ColumnSplit>(&spec.split);
    if (auto* table = std::get_if<CsvData>(&spec.data); table && column && !column->column.empty())
        table->client = column->column;
    spec.split = IidSplit{};
    spec.quantitySkew = 0;
    spec.missingParts.clear();
}

RunSpec plainTwinOf(const RunSpec& spec, double samples) {
    // A smaller batch gives a short run enough updates, and a larger one keeps a long run quick.
    constexpr double kMinSteps = 75, kMaxSteps = 4000;
    constexpr std::int64_t kMinBatch = 8, kMaxBatch = 128, kEvaluations = 8;
    RunSpec twin = taskOf(spec);
    twin.split = spec.split;
    poolData(twin);
    twin.workers = 1;
    twin.algorithm = SingleAlgorithm{};
    twin.cluster.deviceGflops = spec.cluster.deviceGflops;
    twin.batch = kOrdinaryBatch;
    const auto steps = [&] { return samples / static_cast<double>(twin.batch); };
    while (steps() < kMinSteps && twin.batch > kMinBatch) twin.batch /= 2;
    while (steps() > kMaxSteps && twin.batch < kMaxBatch) twin.batch *= 2;
    const double perStep = samplesPerStep(twin, inspectData(dataOf(twin)).trainSamples);
    const std::int64_t length = std::max<std::int64_t>(1, std::llround(samples / perStep));
    twin.stop.steps = length;
    twin.evaluateEvery = (length + kEvaluations - 1) / kEvaluations;
    return twin;
}

std::vector<Departure> departuresOf(const RunSpec& spec) {
    RunSpec run = spec;
    run.cluster = {};
    run.cluster.devices = spec.cluster.devices;
    run.faults.clear();
    run.stop = {};
    std::map<std::string, boost::json::value> plain;
    for (FormRow& row : rowsInEffect(plainRunOf(run))) plain[row.path] = std::move(row.value);
    std::vector<Departure> departures;
    for (FormRow& row : rowsInEffect(run)) {
        const auto other = plain.find(row.path);
        Departure* last = departures.empty() ? nullptr : &departures.back();
        const bool isInGroup = last && groupOf(last->row.path) == groupOf(row.path);
        // Two kinds may share a key, such as the server's learning rate, but not its meaning.
        if (isInGroup && (other == plain.end() || last->row.editor == FormRow::Editor::Kind))
            last->own.push_back(std::move(row));
        else if (other != plain.end() && other->second != row.value)
            departures.push_back({std::move(row), other->second});
    }
    return departures;
}

}  // namespace rondo
