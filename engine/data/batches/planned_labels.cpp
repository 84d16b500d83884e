#include "engine/data/batches/planned_labels.h"

#include "engine/base/result.h"
#include "engine/data/batches/client_split.h"

namespace rondo {

std::vector<std::int32_t> plannedLabelCounts(const RunSpec& spec) {
    const auto* digits = std::get_if<DigitsData>(&spec.data);
    if (!digits || !clientsOf(spec)) return {};
    const Samples train = trainingLabelsOf(*digits, static_cast<std::uint64_t>(spec.seed));
    try {
        return labelCounts(splitAmongClients(spec, train), train);
    } catch (const BadInput&) {
        return {};  // the run itself reports the problem
    }
}

}  // namespace rondo
