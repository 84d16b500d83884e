#pragma once

#include <functional>
#include <memory>

#include "engine/base/platform/cores.h"
#include "engine/data/dataset.h"
#include "engine/spec/run_spec.h"

namespace rondo {

/// Gives a run its data; throws as loadDataset does, for instance DataCancelled.
using DataSource = std::function<std::shared_ptr<const Dataset>(const RunSpec&, const LoadWatch&)>;

/// Makes or reads the data of the settings, on all cores.
inline std::shared_ptr<const Dataset> loadData(const RunSpec& spec, const LoadWatch& watch) {
    return std::make_shared<Dataset>(
        loadDataset(dataOf(spec), static_cast<std::uint64_t>(spec.seed), platform::usableCores(), watch));
}

}  // namespace rondo
