#include "engine/training/gpu/gpu_stream.h"

#include <deque>
#include <map>

#include "engine/comm/rank_threads.h"
#include "engine/training/gpu/cuda_calls.h"
#include "engine/training/tensors/machine.h"

namespace rondo {

GpuStream& GpuStream::next(const TrainingGpu& gpu) {
    constexpr std::size_t kStreamsPerGpu = 16;
    struct Pool {
        std::deque<GpuStream> streams;
        std::size_t handedOut = 0;
    };
    static std::mutex mutex;
    static std::map<const TrainingGpu*, Pool> pools;
    const std::lock_guard lock(mutex);
    Pool& pool = pools[&gpu];
    if (pool.streams.size() < kStreamsPerGpu) pool.streams.emplace_back(gpu.device);
    return pool.streams[pool.handedOut++ % kStreamsPerGpu];
}

GpuStream::GpuStream(c10::Device device)
    : stream_(device.is_cuda() ? cuda::nextStream(device) : c10::Stream(c10::Stream::DEFAULT, device)) {}

void GpuStream::launch(FunctionRef<void()> work) {
    static std::mutex launching;
    // The thread never ends: at the process's exit, CUDA may be gone before its handles are.
    static ThreadLane& thread = *new ThreadLane;
    const Scope scope(*this);
    const std::lock_guard lock(launching);
    std::exception_ptr failure;
    thread.post([&] {
        try {
            useOneTorchThread();
            const c10::StreamGuard guard(stream_);
            work();
        } catch (...) {
            failure = std::current_exception();
        }
    });
    thread.finish();
    if (failure) std::rethrow_exception(failure);
}

void GpuStream::wait() {
    const Scope scope(*this);  // another replica may be capturing a graph on it
    if (stream_.device().is_cuda()) stream_.synchronize();
}

}  // namespace rondo
