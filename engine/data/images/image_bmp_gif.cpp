#include <algorithm>
#include <cstdlib>
#include <cstring>

#include "engine/data/images/image_codecs.h"

namespace {

/// The most bytes that decoding may take at once on this thread. A small file can unpack to gigabytes.
thread_local std::size_t mostPictureMemory = 0;

void* pictureMemory(void* before, std::size_t size) {
    return size <= mostPictureMemory ? std::realloc(before, size) : nullptr;
}

}  // namespace

#define STBI_MALLOC(size) pictureMemory(nullptr, size)
#define STBI_REALLOC(before, size) pictureMemory(before, size)
#define STBI_FREE(memory) std::free(memory)
#define STB_IMAGE_IMPLEMENTATION
#define STB_IMAGE_STATIC
#define STBI_ONLY_BMP
#define STBI_ONLY_GIF
#define STBI_NO_STDIO
#define STBI_NO_HDR
#define STBI_NO_LINEAR
#define STBI_NO_SIMD
#include <stb/stb_image.h>

namespace rondo {

namespace {

/// Hands a file's bytes to the decoder, and notes whether it asked for more than there are.
struct PictureBytes {
    std::string_view rest;
    bool ranOut = false;

    static int read(void* self, char* into, int size) {
        auto& bytes = *static_cast<PictureBytes*>(self);
        const std::size_t count = std::min(bytes.rest.size(), static_cast<std::size_t>(size));
        std::memcpy(into, bytes.rest.data(), count);
        bytes.rest.remove_prefix(count);
        bytes.ranOut = bytes.ranOut || (count == 0 && size > 0);
        return static_cast<int>(count);
    }
    static void skip(void* self, int size) {
        auto& bytes = *static_cast<PictureBytes*>(self);
        const auto count = static_cast<std::size_t>(std::max(size, 0));
        bytes.ranOut = bytes.ranOut || count > bytes.rest.size();
        bytes.rest.remove_prefix(std::min(bytes.rest.size(), count));
    }
    static int atEnd(void* self) { return static_cast<PictureBytes*>(self)->rest.empty(); }
};
constexpr stbi_io_callbacks kReadPicture{PictureBytes::read, PictureBytes::skip, PictureBytes::atEnd};

/// True if the blocks of a GIF file lead to its trailer. The decoder stops after the first frame.
bool hasGifTrailer(std::string_view bytes) {
    const auto byte = [&](std::size_t at) -> std::size_t {
        return at < bytes.size() ? static_cast<std::uint8_t>(bytes[at]) : 0;
    };
    const auto palette = [](std::size_t flags) { return flags & 0x80 ? std::size_t{6} << (flags & 7) : 0; };
    std::size_t at = 13 + palette(byte(10));
    for (; byte(at) == '!' || byte(at) == ','; ++at) {
        at += byte(at) == '!' ? 2 : 11 + palette(byte(at + 9));  // the header of an extension or a frame
        while (byte(at) != 0) at += 1 + byte(at);
    }
    return byte(at) == ';';
}

}  // namespace

DecodedImage decodeBmpOrGif(const std::string& file, std::string_view bytes) {
    if (bytes.starts_with("GIF") && !hasGifTrailer(bytes)) refuseDamagedImage(file);
    int width = 0, height = 0, channels = 0;
    mostPictureMemory = 1'000'000;  // for the header
    PictureBytes header{bytes}, whole{bytes};
    if (!stbi_info_from_callbacks(&kReadPicture, &header, &width, &height, &channels) || header.ranOut)
        refuseDamagedImage(file);
    const std::int64_t rows = std::abs(std::int64_t{height});  // a top-down BMP states a negative height
    requireImageSize(file, width, rows);
    mostPictureMemory += 4 * static_cast<std::size_t>(width * rows);
    const std::unique_ptr<stbi_uc, decltype(&stbi_image_free)> pixels(
        stbi_load_from_callbacks(&kReadPicture, &whole, &width, &height, &channels, 0), stbi_image_free);
    if (!pixels || whole.ranOut) refuseDamagedImage(file);
    DecodedImage image{static_cast<std::size_t>(width), static_cast<std::size_t>(height),
                       static_cast<std::size_t>(channels)};
    image.allocate();
    std::copy_n(pixels.get(), image.height * image.rowBytes(), image.pixels.get());
    return image;
}

}  // namespace rondo
