#pragma once

#include <csetjmp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "engine/data/file_problem.h"

namespace rondo {

/// The pixels of an image file, row by row, with interleaved channels.
struct DecodedImage {
    std::size_t width = 0, height = 0;
    std::size_t channels = 0;  ///< 1 grey, 2 grey and alpha, 3 RGB, 4 RGBA
    bool sixteenBit = false;   ///< each value takes two bytes, the high byte first
    /// Uninitialised at first, so that a short file with a large header touches little memory.
    std::unique_ptr<std::uint8_t[]> pixels = {};

    std::size_t rowBytes() const { return width * channels * (sixteenBit ? 2 : 1); }
    std::uint8_t* row(std::size_t y) const { return pixels.get() + y * rowBytes(); }
    void allocate() { pixels = std::make_unique_for_overwrite<std::uint8_t[]>(height * rowBytes()); }
};

// The decoders print nothing and may run on any thread. They throw BadInput, naming `file`, if the bytes are
// damaged or truncated or the image is too large. Animations yield their first frame.
DecodedImage decodePng(const std::string& file, std::string_view bytes);
DecodedImage decodeJpeg(const std::string& file, std::string_view bytes);
DecodedImage decodeWebp(const std::string& file, std::string_view bytes);
DecodedImage decodeBmpOrGif(const std::string& file, std::string_view bytes);
bool isNetpbm(std::string_view bytes);
DecodedImage decodeNetpbm(const std::string& file, std::string_view bytes);

[[noreturn]] inline void refuseDamagedImage(const std::string& file) {
    refuseFile(file, "is damaged or incomplete");
}

/// Every decoder calls this with the size in the header, before it allocates memory for pixels.
inline void requireImageSize(const std::string& file, std::int64_t width, std::int64_t height) {
    constexpr std::int64_t kMaxPixels = 50'000'000;
    if (width < 1 || height < 1 || width > kMaxPixels / height)
        refuseFile(file, "has " + std::to_string(width) + " × " + std::to_string(height) +
                             " pixels; the limit is " + std::to_string(kMaxPixels));
}

/// Runs `calls` into a C library that reports errors by a longjmp to `onError`. Returns false after an error.
/// The jump skips destructors, so `calls` must not create objects that have one.
template <class Calls>
bool runsWithoutLongjmp(std::jmp_buf& onError, const Calls& calls) {
    if (setjmp(onError) != 0) return false;
    calls();
    return true;
}

}  // namespace rondo
