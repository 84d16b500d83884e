#include "app/bench/hundred_clients.h"

#include <algorithm>
#include <memory>

#include "app/bench/bench.h"
#include "engine/base/platform/cores.h"
#include "engine/events/event_sink.h"
#include "engine/training/coordinator/training_run.h"

namespace rondo::cli {

RunSpec hundredClients(std::int64_t localEpochs) {
    RunSpec spec;
    spec.name = "bench";
    spec.workers = platform::usableCores();
    spec.batch = 10;
    spec.data = DigitsData{isBrief() ? 1000 : 10'000, 32};
    spec.model = MlpModel{{200, 200}};
    spec.optimizer = SgdOptimizer{0.1, 0, 0};
    spec.algorithm =
        FederatedAlgorithm{.clients = {.clients = 100, .fraction = 1}, .localEpochs = localEpochs};
    spec.stop.rounds = isBrief() ? 1 : 3;
    return spec;
}

double secondsOfARound(const RunSpec& spec) {
    static const auto data = std::make_shared<const Dataset>(loadDataset(hundredClients(1).data, 1, 2));
    RunControl control(static_cast<int>(spec.workers), false);
    NullSink nullSink;
    const auto source = [&](const RunSpec&, const std::stop_token&) { return data; };
    const Report report = runTraining(spec, control, nullSink, {.source = source}).report;
    return report.seconds / static_cast<double>(report.rounds);
}

}  // namespace rondo::cli
