#pragma once

#include <c10/core/Stream.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/functions.h"

// Everything that needs CUDA's headers. Only the GPU trainer is compiled with them; any other program finds
// no GPU.

namespace rondo::cuda {

/// The product name of each GPU that LibTorch can use. It initialises CUDA, so the process must not fork
/// later.
std::vector<std::string> deviceNames();

/// One of LibTorch's 32 streams for that device, which it hands out in turn.
c10::Stream nextStream(c10::Device device);

/// CUDA graphs that share their memory, and that therefore never run at the same time.
class Graphs {
  public:
    virtual ~Graphs() = default;
    /// Records the kernels that `work` launches on the current stream, without running them. The result
    /// replays them on the current stream, as long as this object lives.
    virtual std::function<void()> capture(FunctionRef<void()> work) = 0;
};
std::unique_ptr<Graphs> makeGraphs();

}  // namespace rondo::cuda
