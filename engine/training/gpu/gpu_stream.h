#pragma once

#include <c10/core/StreamGuard.h>

#include <mutex>

#include "engine/base/functions.h"
#include "engine/training/gpu/gpus.h"

namespace rondo {

/// A queue of work for a GPU. Different streams run side by side. LibTorch has only a few, so replicas share
/// them, and take turns to queue their work. Thread: any.
class GpuStream {
  public:
    /// The GPU's streams, in turn. They last as long as the process.
    static GpuStream& next(const TrainingGpu& gpu);
    explicit GpuStream(c10::Device device);

    /// While it lives, the calling thread's tensor operations go to the stream, and nobody else's do. A fiber
    /// must not be switched meanwhile, because the current stream belongs to the thread.
    class Scope {
      public:
        explicit Scope(GpuStream& stream) : lock_(stream.mutex_), guard_(stream.stream_) {}

      private:
        std::lock_guard<std::recursive_mutex> lock_;
        c10::StreamGuard guard_;
    };

    /// Calls `work` on the process's one thread for cuDNN and cuBLAS, whose handles and plans belong to a
    /// thread, and which need a larger stack than a fiber has. Returns once the kernels are queued.
    void launch(FunctionRef<void()> work);
    /// Returns once all queued work is done.
    void wait();

  private:
    std::recursive_mutex mutex_;
    const c10::Stream stream_;
};

}  // namespace rondo
