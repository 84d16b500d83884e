#pragma once

#include <boost/json/array.hpp>
#include <string>

#include "app/bench/python_peer.h"
#include "engine/base/functions.h"

namespace rondo::cli {

/// The part of `bench training` with CIFAR-sized models: one worker with `worker_threads: auto` against
/// PyTorch on all cores, and two workers against `ddp`, with one thread each.
boost::json::array measureCourseModels(DdpPeer& ddp, FunctionRef<void(const std::string&)> printRow);

}  // namespace rondo::cli
