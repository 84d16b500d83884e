#include "engine/platform/paged_floats.h"

#include <sys/mman.h>

#include <algorithm>
#include <new>

namespace rondo::platform {

namespace {

constexpr std::size_t kMinPagedFloats = (std::size_t{1} << 20) / sizeof(float);

float* allocatePagedFloats(std::size_t size) {
    if (size < kMinPagedFloats) return new float[size]();
    void* const pages = ::mmap(nullptr, size * sizeof(float), PROT_READ | PROT_WRITE,
                               MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (pages == MAP_FAILED) throw std::bad_alloc();
    return static_cast<float*>(pages);
}

}  // namespace

PagedFloats::PagedFloats(std::size_t size) : floats_(allocatePagedFloats(size), size) {}

PagedFloats::~PagedFloats() {
    if (floats_.size() < kMinPagedFloats)
        delete[] floats_.data();
    else
        ::munmap(floats_.data(), floats_.size_bytes());
}

void PagedFloats::release() {
    if (floats_.size() < kMinPagedFloats ||
        ::madvise(floats_.data(), floats_.size_bytes(), MADV_DONTNEED) != 0)
        std::ranges::fill(floats_, 0.0f);
}

}  // namespace rondo::platform
