#pragma once

#include <cstddef>
#include <span>

namespace rondo::platform {

/// Floats at a fixed address that occupy physical memory only from their first use until release(). They
/// start as zeros. Views of them stay valid for the life of the object.
class PagedFloats {
  public:
    /// Throws std::bad_alloc if the address space is exhausted.
    explicit PagedFloats(std::size_t size);
    ~PagedFloats();
    PagedFloats(const PagedFloats&) = delete;
    PagedFloats& operator=(const PagedFloats&) = delete;

    std::span<float> floats() const { return floats_; }
    /// Resets the floats to zeros and returns their memory to the system. A buffer below 1 MiB keeps its
    /// memory, because faulting it in again would cost more than the computation that uses it.
    void release();

  private:
    std::span<float> floats_;
};

}  // namespace rondo::platform
