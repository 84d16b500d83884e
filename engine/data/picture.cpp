#include "engine/data/picture.h"

#include <zlib.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

#include "engine/config/json_fault.h"
#include "engine/core/text_file.h"
#include "engine/core/typed_input.h"
#include "engine/data/exif.h"
#include "engine/data/file_problem.h"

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
#define STBI_ONLY_PNG
#define STBI_ONLY_JPEG
#define STBI_ONLY_BMP
#define STBI_ONLY_GIF
#define STBI_NO_STDIO
#define STBI_NO_HDR
#define STBI_NO_LINEAR
#define STBI_NO_SIMD  // the same pixels on every processor
#include <stb/stb_image.h>

namespace rondo {

namespace {

constexpr std::size_t kMostPictureBytes = 64'000'000;  // of a file
constexpr std::int64_t kMostPicturePixels = 50'000'000;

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

/// Whether the checksum of each part of a PNG file is right. The decoder doesn't look at them.
bool isUndamagedPng(std::string_view bytes) {
    const auto number = [&](std::size_t at) {
        std::uint32_t value = 0;
        for (std::size_t i = 0; i < 4; ++i) value = value << 8 | static_cast<std::uint8_t>(bytes[at + i]);
        return value;
    };
    for (std::size_t at = 8; at + 12 <= bytes.size();) {
        const std::size_t size = number(at);
        if (size > bytes.size() - at - 12) return false;
        const auto* const part = reinterpret_cast<const Bytef*>(bytes.data() + at + 4);
        if (crc32(0, part, static_cast<uInt>(size + 4)) != number(at + 8 + size)) return false;
        if (bytes.substr(at + 4, 4) == "IEND") return true;
        at += size + 12;
    }
    return false;
}

/// Whether a JPEG file has an end, and no table of codes with more than 256 of them. The decoder doesn't
/// count them and would write beyond its memory.
bool isUndamagedJpeg(std::string_view bytes) {
    const auto byte = [&](std::size_t at) -> std::size_t {
        return at < bytes.size() ? static_cast<std::uint8_t>(bytes[at]) : 0;
    };
    constexpr std::size_t kEnd = 0xD9, kCodes = 0xC4, kScan = 0xDA;
    bool hasScan = false;
    for (std::size_t at = 0; at < bytes.size();) {
        if (byte(at++) != 0xFF) continue;  // pixels, or padding
        while (byte(at) == 0xFF) ++at;
        const std::size_t marker = byte(at++);
        if (marker == kEnd) return hasScan;
        hasScan = hasScan || marker == kScan;
        if (marker == 0 || (marker >= 0xD0 && marker <= 0xD8)) continue;  // without a length
        const std::size_t end = at + byte(at) * 256 + byte(at + 1);
        for (std::size_t table = at + 2; marker == kCodes && table < end;) {
            std::size_t codes = 0;
            for (std::size_t i = 1; i <= 16; ++i) codes += byte(table + i);
            if (codes > 256) return false;
            table += 17 + codes;
        }
        at = end;
    }
    return false;
}

/// A picture as it was decoded: 1 grey, 2 grey and opacity, 3 colours, 4 colours and opacity.
struct DecodedPicture {
    int width = 0, height = 0, channels = 0;
    int brightest = 0;  ///< the largest 16-bit colour value, if a white level was applied
    std::unique_ptr<stbi_uc, decltype(&std::free)> pixels{nullptr, std::free};
};

DecodedPicture decodePicture(const std::string& file, const std::string& bytes, double white) {
    const std::string kind = kindOfFile(bytes);
    if (bytes.empty()) refuseFile(file, "is empty, expected a picture");
    if (!kind.empty() && kind != "a picture") refuseFile(file, "is no picture: it is " + kind);
    const char* const damaged = "is damaged or incomplete";
    DecodedPicture picture;
    mostPictureMemory = 1'000'000;  // for the header
    PictureBytes header{bytes};
    if ((bytes[0] == '\x89' && !isUndamagedPng(bytes)) || (bytes[0] == '\xFF' && !isUndamagedJpeg(bytes)) ||
        !stbi_info_from_callbacks(&kReadPicture, &header, &picture.width, &picture.height, &picture.channels))
        refuseFile(file, kind.empty() ? "is no PNG, JPEG, BMP or GIF picture" : damaged);
    // A top-down BMP states a negative height.
    if (bytes.starts_with("BM") && picture.height < 0 && picture.height >= -kMostPicturePixels)
        picture.height = -picture.height;
    const std::int64_t pixels = std::int64_t{picture.width} * picture.height;
    if (pixels < 1 || pixels > kMostPicturePixels)
        refuseFile(file, "has " + std::to_string(picture.width) + " x " + std::to_string(picture.height) +
                             " pixels; at most " + std::to_string(kMostPicturePixels) + " are read");
    // 16 bits for each of four channels, rounded up to whole blocks, in a buffer that grows by doubling.
    mostPictureMemory =
        16 * static_cast<std::size_t>(picture.width + 64) * static_cast<std::size_t>(picture.height + 64) +
        2 * bytes.size();
    PictureBytes whole{bytes};
    int channels = 0;
    PictureBytes depth{bytes};
    if (white != PictureFormat{}.white && stbi_is_16_bit_from_callbacks(&kReadPicture, &depth)) {
        stbi_us* const deep =
            stbi_load_16_from_callbacks(&kReadPicture, &whole, &picture.width, &picture.height, &channels, 0);
        picture.pixels.reset(reinterpret_cast<stbi_uc*>(deep));
        // Narrowed in place. The white level does not apply to the alpha channel.
        for (std::int64_t i = 0; deep && i < pixels * channels; ++i) {
            const bool alpha = channels % 2 == 0 && i % channels == channels - 1;
            if (!alpha) picture.brightest = std::max<int>(picture.brightest, deep[i]);
            picture.pixels.get()[i] = static_cast<stbi_uc>(
                alpha ? deep[i] >> 8 : std::min(255.0, std::round(deep[i] * 255.0 / white)));
        }
    } else {
        picture.pixels.reset(
            stbi_load_from_callbacks(&kReadPicture, &whole, &picture.width, &picture.height, &channels, 0));
    }
    picture.channels = channels;
    if (!picture.pixels || whole.ranOut) refuseFile(file, damaged);
    return picture;
}

/// The part of a line of pixels that one of them shares with a pixel of the scaled line.
struct Overlap {
    std::size_t from, to;
    std::uint64_t length;  ///< in units of which a pixel has `scaled`, and a scaled one `size`
};

std::vector<Overlap> overlapsOf(std::uint64_t size, std::uint64_t scaled) {
    std::vector<Overlap> all;
    for (std::uint64_t from = 0, to = 0, at = 0; at < size * scaled;) {
        const std::uint64_t end = std::min((from + 1) * scaled, (to + 1) * size);
        all.push_back({from, to, end - at});
        at = end;
        if (at == (from + 1) * scaled) ++from;
        if (at == (to + 1) * size) ++to;
    }
    return all;
}

/// Converts a line of pixels to the channels of the samples, over white.
void convertLine(const DecodedPicture& picture, std::size_t y, std::size_t channels,
                 std::vector<std::uint32_t>& line) {
    const auto width = static_cast<std::size_t>(picture.width),
               given = static_cast<std::size_t>(picture.channels);
    const stbi_uc* pixel = picture.pixels.get() + y * width * given;
    for (std::size_t x = 0; x < width; ++x, pixel += given) {
        const bool colours = given >= 3;
        std::uint32_t rgb[3] = {pixel[0], pixel[colours ? 1 : 0], pixel[colours ? 2 : 0]};
        if (given % 2 == 0) {
            const std::uint32_t opacity = pixel[given - 1];
            for (std::uint32_t& value : rgb) value = (value * opacity + 255 * (255 - opacity) + 127) / 255;
        }
        // As in BT.601: a grey pixel keeps its value.
        if (channels == 1) rgb[0] = (rgb[0] * 77 + rgb[1] * 150 + rgb[2] * 29) / 256;
        std::copy_n(rgb, channels, &line[x * channels]);
    }
}

/// Pixels with their channels beside each other.
struct ScaledPicture {
    std::size_t width, height;
    std::vector<std::uint8_t> pixels;
};

/// Scales a picture so that its longer side has `side` pixels.
ScaledPicture scalePicture(const DecodedPicture& picture, std::size_t side, std::size_t channels) {
    const auto width = static_cast<std::size_t>(picture.width),
               height = static_cast<std::size_t>(picture.height), longer = std::max(width, height);
    const auto scaled = [&](std::size_t size) {
        return std::max<std::size_t>(1, (size * side + longer / 2) / longer);
    };
    ScaledPicture out{scaled(width), scaled(height), {}};
    const std::vector<Overlap> across = overlapsOf(width, out.width), down = overlapsOf(height, out.height);
    const std::size_t row = out.width * channels;
    std::vector<std::uint32_t> line(width * channels);
    std::vector<std::uint64_t> narrow(row), sums(row * out.height);
    std::size_t converted = height;
    for (const Overlap& part : down) {
        if (part.from != converted) {
            convertLine(picture, converted = part.from, channels, line);
            std::fill(narrow.begin(), narrow.end(), 0);
            for (const Overlap& piece : across)
                for (std::size_t c = 0; c < channels; ++c)
                    narrow[piece.to * channels + c] += piece.length * line[piece.from * channels + c];
        }
        for (std::size_t i = 0; i < row; ++i) sums[part.to * row + i] += part.length * narrow[i];
    }
    const std::uint64_t area = std::uint64_t{width} * height;
    out.pixels.reserve(sums.size());
    for (const std::uint64_t sum : sums)
        out.pixels.push_back(static_cast<std::uint8_t>((sum + area / 2) / area));
    return out;
}

/// Applies an EXIF orientation, 1 to 8.
ScaledPicture uprightPicture(const ScaledPicture& stored, std::size_t channels, int orientation) {
    const bool transposed = orientation >= 5;
    const bool mirrorX = orientation == 2 || orientation == 3 || orientation == 7 || orientation == 8;
    const bool mirrorY = orientation == 3 || orientation == 4 || orientation == 6 || orientation == 7;
    ScaledPicture out = stored;
    if (transposed) std::swap(out.width, out.height);
    for (std::size_t y = 0; y < stored.height; ++y)
        for (std::size_t x = 0; x < stored.width; ++x) {
            const std::size_t u = mirrorX ? stored.width - 1 - x : x, v = mirrorY ? stored.height - 1 - y : y;
            std::copy_n(&stored.pixels[(y * stored.width + x) * channels], channels,
                        &out.pixels[(transposed ? u * out.width + v : v * out.width + u) * channels]);
        }
    return out;
}

/// The mean of the outermost pixels.
std::uint8_t edgeOf(const ScaledPicture& picture, std::size_t channels, std::size_t channel) {
    std::size_t sum = 0, count = 0;
    for (std::size_t y = 0; y < picture.height; ++y)
        for (std::size_t x = 0; x < picture.width; ++x)
            if (x == 0 || y == 0 || x + 1 == picture.width || y + 1 == picture.height) {
                sum += picture.pixels[(y * picture.width + x) * channels + channel];
                ++count;
            }
    return static_cast<std::uint8_t>((sum + count / 2) / count);
}

}  // namespace

bool hasPictureName(std::string_view file) {
    const std::size_t dot = file.rfind('.');
    if (dot == std::string_view::npos) return false;
    const auto ends = {"png", "jpg",  "jpeg", "jpe",  "jfif", "bmp", "gif",
                       "tif", "tiff", "webp", "heic", "heif", "avif"};
    return std::any_of(ends.begin(), ends.end(),
                       [&](const char* end) { return sameName(file.substr(dot + 1), end); });
}

bool hasReadableImageName(std::string_view file) {
    const std::string_view end = file.substr(file.rfind('.') + 1);
    const auto others = {"tif", "tiff", "webp", "heic", "heif", "avif"};
    return hasPictureName(file) &&
           std::ranges::none_of(others, [&](const char* other) { return sameName(end, other); });
}

int brightest16BitValue(const std::string& file) {
    constexpr std::size_t kBitDepthAt = 24;
    const auto head = beginningOf(file, kBitDepthAt + 1);
    if (!head || head->size() <= kBitDepthAt || !head->starts_with("\x89PNG") || head->back() != 16) return 0;
    const auto bytes = readBytes(file, kMostPictureBytes, "picture");
    if (!bytes) throw BadInput(bytes.problems());
    return decodePicture(file, *bytes, 1).brightest;
}

void readPicture(const std::string& file, const PictureFormat& format, std::span<std::uint8_t> out) {
    const auto bytes = readBytes(file, kMostPictureBytes, "picture");
    if (!bytes) throw BadInput(bytes.problems());
    const auto side = static_cast<std::size_t>(format.side),
               channels = static_cast<std::size_t>(format.channels());
    const ScaledPicture picture =
        uprightPicture(scalePicture(decodePicture(file, *bytes, format.white), side, channels), channels,
                       exifOrientation(*bytes));
    const std::size_t left = (side - picture.width) / 2, top = (side - picture.height) / 2;
    for (std::size_t c = 0; c < channels; ++c) {
        const auto plane = out.subspan(c * side * side, side * side);
        std::fill(plane.begin(), plane.end(), edgeOf(picture, channels, c));
        for (std::size_t y = 0; y < picture.height; ++y)
            for (std::size_t x = 0; x < picture.width; ++x)
                plane[(top + y) * side + left + x] = picture.pixels[(y * picture.width + x) * channels + c];
    }
}

}  // namespace rondo
