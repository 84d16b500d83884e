#include "engine/estimate/preview_amounts.h"

#include <memory>
#include <mutex>
#include <tuple>

#include "engine/data/batches/client_split.h"

namespace rondo {

namespace {

std::shared_ptr<const Dataset> keptData(const ResolvedRun& run) {
    static std::mutex mutex;
    static std::tuple<DataSpec, std::int64_t, DataFacts> source;
    static std::shared_ptr<const Dataset> data;
    const std::lock_guard lock(mutex);
    const std::tuple wanted(dataOf(run.spec()), run.spec().seed, run.data());
    if (data && source == wanted) return data;
    data = std::make_shared<const Dataset>(
        loadDataset(dataOf(run.spec()), static_cast<std::uint64_t>(run.spec().seed)));
    source = wanted;
    return data;
}

}  // namespace

bool hasUnknownShards(const RunSpec& spec) {
    if (!traitsOf(spec).hasClients() && !workersOwnSamples(spec)) return false;
    return spec.quantitySkew > 0 ||
           !(std::holds_alternative<IidSplit>(spec.split) || std::holds_alternative<ShardsSplit>(spec.split));
}

std::vector<std::int64_t> previewAmounts(const ResolvedRun& run) try {
    constexpr std::int64_t kMaxValues = 10'000'000;
    const RunSpec& spec = run.spec();
    const auto samples = run.data().trainSamples;
    if (!traitsOf(spec).hasClients() || !hasUnknownShards(spec) || !samples ||
        *samples * run.data().shape.features() > kMaxValues ||
        (isFromFiles(spec.data) && !std::holds_alternative<CsvData>(spec.data)))
        return {};
    const ClientSplit split = splitAmongClients(spec, keptData(run)->train);
    return {split.amounts().begin(), split.amounts().end()};
} catch (const BadInput&) {  // the run will report it
    return {};
}

}  // namespace rondo
