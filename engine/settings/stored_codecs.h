#pragma once

#include <boost/json/value.hpp>

#include "engine/spec/run_spec.h"

namespace rondo {

// Simulated times decide the order of asynchronous updates, so a stored run can be repeated only with the
// costs that it had. toJson() writes `cluster.earlier_codecs` whenever compression is charged, and Rondo 0.6
// never did.

/// `spec`, which was read from the settings of a recording, checkpoint or report, with that run's costs.
inline RunSpec withStoredCodecs(RunSpec spec, const boost::json::value& stored) {
    boost::system::error_code missing;
    if (chargesCompression(spec) && !stored.find_pointer("/cluster/earlier_codecs", missing))
        spec.cluster.earlierCodecs = true;
    return spec;
}

/// `spec` with the costs of the run that it continues.
inline RunSpec withCodecsOf(const RunSpec& resumed, RunSpec spec) {
    if (resumed.cluster.earlierCodecs) spec.cluster.earlierCodecs = true;
    return spec;
}

}  // namespace rondo
