#include "engine/training/gpu/cuda_calls.h"

#ifdef RONDO_CUDA

#include <ATen/cuda/CUDAGraph.h>
#include <c10/cuda/CUDAException.h>
#include <c10/cuda/CUDAFunctions.h>
#include <c10/cuda/CUDAStream.h>

#include <deque>
#include <mutex>
#include <shared_mutex>

namespace rondo::cuda {

namespace {

/// All graphs share the state of LibTorch's random generator, which a capture changes.
std::shared_mutex generatorMutex;

class PooledGraphs final : public Graphs {
  public:
    ~PooledGraphs() override {
        const std::lock_guard lock(generatorMutex);
        graphs_.clear();
    }

    std::function<void()> capture(FunctionRef<void()> work) override {
        const std::lock_guard lock(generatorMutex);
        at::cuda::CUDAGraph& graph = graphs_.emplace_back();
        // In this mode, other threads may go on using their own streams.
        graph.capture_begin(pool_, cudaStreamCaptureModeThreadLocal);
        try {
            work();
        } catch (...) {
            endFailedCapture(graph);
            throw;
        }
        graph.capture_end();
        return [&graph] {
            const std::shared_lock replaying(generatorMutex);
            graph.replay();
        };
    }

  private:
    /// Later runs of this process use the stream again.
    static void endFailedCapture(at::cuda::CUDAGraph& graph) {
        try {
            graph.capture_end();
        } catch (const c10::Error&) {  // the first error is the one to report
        }
    }

    const c10::cuda::MempoolId_t pool_ = at::cuda::graph_pool_handle();
    std::deque<at::cuda::CUDAGraph> graphs_;
};

}  // namespace

std::vector<std::string> deviceNames() {
    std::vector<std::string> names;
    for (int index = 0; index < c10::cuda::device_count(); ++index) {
        cudaDeviceProp properties{};
        C10_CUDA_CHECK(cudaGetDeviceProperties(&properties, index));
        names.emplace_back(properties.name);
    }
    return names;
}

c10::Stream nextStream(c10::Device device) {
    return c10::cuda::getStreamFromPool(false, device.index()).unwrap();
}

std::unique_ptr<Graphs> makeGraphs() {
    return std::make_unique<PooledGraphs>();
}

}  // namespace rondo::cuda

#else

#include <stdexcept>

namespace rondo::cuda {

std::vector<std::string> deviceNames() {
    return {};
}

c10::Stream nextStream(c10::Device /*device*/) {
    throw std::logic_error("a program without CUDA has no streams");
}

std::unique_ptr<Graphs> makeGraphs() {
    throw std::logic_error("a program without CUDA has no graphs");
}

}  // namespace rondo::cuda

#endif
