#include "engine/data/images/picture.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <ranges>
#include <string>
#include <vector>

#include "engine/base/json/json_fault.h"
#include "engine/base/typed_input.h"
#include "engine/data/data_words.h"
#include "engine/data/file_problem.h"
#include "engine/data/folders/file_tree.h"
#include "engine/data/images/exif.h"
#include "engine/data/images/image_codecs.h"

namespace rondo {

namespace {

std::string readImageFile(const FileTree& files, const std::string& file) {
    constexpr std::size_t kMaxBytes = 64'000'000;
    auto bytes = files.read(file, kMaxBytes + 1);
    if (!bytes) throw BadInput(bytes.problems());
    if (bytes->size() > kMaxBytes) refuseFile(file, "is larger than 64 MB, the limit for an image file");
    return std::move(bytes).value();
}

/// Chooses the decoder by the file's first bytes, because file extensions are often wrong.
DecodedImage decodeImage(const std::string& file, std::string_view bytes) {
    if (bytes.empty()) refuseFile(file, "is empty, not an image");
    if (bytes.starts_with("\x89PNG")) return decodePng(file, bytes);
    if (bytes.starts_with("\xFF\xD8")) return decodeJpeg(file, bytes);
    if (bytes.starts_with("RIFF") && bytes.size() >= 12 && bytes.substr(8, 4) == "WEBP")
        return decodeWebp(file, bytes);
    if (bytes.starts_with("BM") || bytes.starts_with("GIF8")) return decodeBmpOrGif(file, bytes);
    if (isNetpbm(bytes)) return decodeNetpbm(file, bytes);
    const std::string kind = kindOfFile(bytes);
    refuseFile(file,
               "is not a PNG, JPEG, WebP, BMP, GIF or PGM image" + (kind.empty() ? "" : "; it is " + kind));
}

/// Converts 16-bit values to 8 bits in place, and returns the largest colour value (0 for an 8-bit image).
/// The white level does not apply to the alpha channel. `rounds` matters only at the full white level.
int narrowTo8Bits(DecodedImage& image, double white, bool rounds) {
    if (!image.sixteenBit) return 0;
    int brightest = 0;
    for (std::size_t i = 0; i < image.width * image.height * image.channels; ++i) {
        const int value = image.pixels[2 * i] << 8 | image.pixels[2 * i + 1];
        const bool alpha = image.channels % 2 == 0 && i % image.channels == image.channels - 1;
        if (!alpha) brightest = std::max(brightest, value);
        image.pixels[i] = static_cast<std::uint8_t>(alpha || (white == PictureFormat{}.white && !rounds)
                                                        ? value >> 8
                                                        : std::min(255.0, std::round(value * 255.0 / white)));
    }
    image.sixteenBit = false;
    return brightest;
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

/// Converts a line of pixels with `Given` channels to the `Channels` of the samples, over white.
template <std::size_t Given, std::size_t Channels>
void convertLine(const std::uint8_t* pixel, std::span<std::uint8_t> line) {
    constexpr std::size_t kStep = Given >= 3 ? 1 : 0;
    for (std::size_t x = 0; x < line.size(); x += Channels, pixel += Given) {
        std::array<std::uint32_t, 3> rgb{pixel[0], pixel[kStep], pixel[2 * kStep]};
        if constexpr (Given % 2 == 0) {
            const std::uint32_t opacity = pixel[Given - 1];
            for (std::uint32_t& value : rgb) value = (value * opacity + 255 * (255 - opacity) + 127) / 255;
        }
        // As in BT.601: a grey pixel keeps its value.
        if constexpr (Channels == 1) rgb[0] = (rgb[0] * 77 + rgb[1] * 150 + rgb[2] * 29) / 256;
        for (std::size_t c = 0; c < Channels; ++c) line[x + c] = static_cast<std::uint8_t>(rgb[c]);
    }
}

/// A line in the channels of the samples. It lies in `buffer`, unless the picture has these channels already.
std::span<const std::uint8_t> lineOf(const DecodedImage& picture, std::size_t y, std::size_t channels,
                                     std::span<std::uint8_t> buffer) {
    constexpr std::array kToGrey{convertLine<1, 1>, convertLine<2, 1>, convertLine<3, 1>, convertLine<4, 1>};
    constexpr std::array kToColour{convertLine<1, 3>, convertLine<2, 3>, convertLine<3, 3>,
                                   convertLine<4, 3>};
    if (picture.channels == channels) return {picture.row(y), buffer.size()};
    (channels == 1 ? kToGrey : kToColour).at(picture.channels - 1)(picture.row(y), buffer);
    return buffer;
}

/// Pixels with their channels beside each other.
struct ScaledPicture {
    std::size_t width, height;
    std::vector<std::uint8_t> pixels;
};

/// Scales a picture so that its longer side has `side` pixels.
ScaledPicture scalePicture(const DecodedImage& picture, std::size_t side, std::size_t channels) {
    const std::size_t width = picture.width, height = picture.height, longer = std::max(width, height);
    const auto scaled = [&](std::size_t size) {
        return std::max<std::size_t>(1, (size * side + longer / 2) / longer);
    };
    ScaledPicture out{scaled(width), scaled(height), {}};
    const std::vector<Overlap> across = overlapsOf(width, out.width), down = overlapsOf(height, out.height);
    const std::uint64_t area = std::uint64_t{width} * height;
    std::vector<std::uint8_t> buffer(width * channels);
    std::vector<std::uint64_t> columns(buffer.size()), sums(out.width * channels);
    out.pixels.reserve(sums.size() * out.height);
    // The lines of a scaled row are added first, because that loop can be vectorised.
    for (const auto parts :
         down | std::views::chunk_by([](const Overlap&a, const Overlap&b) { return a.to == b.to; })) {
        std::ranges::fill(columns, 0);
        for (const Overlap& part : parts) {
            const std::span<const std::uint8_t> line = lineOf(picture, part.from, channels, buffer);
            const auto length = static_cast<std::uint32_t>(part.length);  // at most `side`
            for (std::size_t i = 0; i < line.size(); ++i)
                columns[i] += static_cast<std::uint64_t>(length * line[i]);
        }
        std::ranges::fill(sums, 0);
        for (const Overlap& piece : across)
            for (std::size_t c = 0; c < channels; ++c)
                sums[piece.to * channels + c] += piece.length * columns[piece.from * channels + c];
        for (const std::uint64_t sum : sums)
            out.pixels.push_back(static_cast<std::uint8_t>((sum + area / 2) / area));
    }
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

bool hasNetpbmName(std::string_view file) {
    const std::size_t dot = file.rfind('.');
    return dot != std::string_view::npos &&
           hasNameAmong(std::string(file.substr(dot + 1)), {"pgm", "ppm", "pbm", "pnm"});
}

bool hasPictureName(std::string_view file) {
    if (hasNetpbmName(file)) return true;
    const std::size_t dot = file.rfind('.');
    if (dot == std::string_view::npos) return false;
    const auto ends = {"png", "jpg",  "jpeg", "jpe",  "jfif", "bmp", "gif",
                       "tif", "tiff", "webp", "heic", "heif", "avif"};
    return std::any_of(ends.begin(), ends.end(),
                       [&](const char* end) { return sameName(file.substr(dot + 1), end); });
}

bool hasReadableImageName(std::string_view file) {
    const std::string_view end = file.substr(file.rfind('.') + 1);
    const auto others = {"tif", "tiff", "heic", "heif", "avif"};
    return hasPictureName(file) &&
           std::ranges::none_of(others, [&](const char* other) { return sameName(end, other); });
}

int brightest16BitValue(const FileTree& files, const std::string& file) {
    constexpr std::size_t kBitDepthAt = 24;
    const auto head = files.read(file, kBitDepthAt + 1);
    if (!head) return 0;
    const bool isDeepPng = head->size() > kBitDepthAt && head->starts_with("\x89PNG") && head->back() == 16;
    if (!isDeepPng && !isNetpbm(*head)) return 0;
    const std::string bytes = readImageFile(files, file);
    DecodedImage image = decodeImage(file, bytes);
    return narrowTo8Bits(image, PictureFormat{}.white, false);
}

void readPicture(const std::string& file, const PictureFormat& format, std::span<std::uint8_t> out) {
    readPicture(*filesOnDisk(), file, format, out);
}

void readPicture(const FileTree& files, const std::string& file, const PictureFormat& format,
                 std::span<std::uint8_t> out) {
    const std::string bytes = readImageFile(files, file);
    const auto side = static_cast<std::size_t>(format.side),
               channels = static_cast<std::size_t>(format.channels());
    DecodedImage image = decodeImage(file, bytes);
    narrowTo8Bits(image, format.white, isNetpbm(bytes));
    const ScaledPicture picture =
        uprightPicture(scalePicture(image, side, channels), channels, exifOrientation(bytes));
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
