#pragma once

#include "engine/spec/run_spec.h"

namespace rondo::cli {

/// McMahan's 2NN, a hundred clients with a hundred samples each, ten of them in a batch.
RunSpec hundredClients(std::int64_t localEpochs);
/// Carries out such a run, or one with other rules, and returns the seconds of one of its rounds.
double secondsOfARound(const RunSpec& spec);

}  // namespace rondo::cli
