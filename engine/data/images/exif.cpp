#include "engine/data/images/exif.h"

#include <cstddef>
#include <cstdint>

namespace rondo {

namespace {

/// Bytes beyond the end count as zero.
std::size_t exifNumber(std::string_view bytes, std::size_t at, std::size_t size, bool bigEndian = true) {
    std::size_t value = 0;
    for (std::size_t i = 0; i < size; ++i) {
        const std::size_t place = at + (bigEndian ? i : size - 1 - i);
        value = value << 8 | (place < bytes.size() ? static_cast<std::uint8_t>(bytes[place]) : 0);
    }
    return value;
}

/// The TIFF structure in a PNG's eXIf chunk, a JPEG's APP1 segment or a WebP's EXIF chunk, if any.
std::string_view exifBlock(std::string_view file) {
    using namespace std::string_view_literals;
    if (file.starts_with("\x89PNG"))
        for (std::size_t at = 8; at + 12 <= file.size(); at += 12 + exifNumber(file, at, 4))
            if (file.substr(at + 4, 4) == "eXIf") return file.substr(at + 8, exifNumber(file, at, 4));
    if (file.starts_with("\xFF\xD8"))
        for (std::size_t at = 2; at + 10 <= file.size() && file[at] == '\xFF' && file[at + 1] != '\xDA';
             at += file[at + 1] == '\xFF' ? 1 : 2 + exifNumber(file, at + 2, 2))
            if (file[at + 1] == '\xE1' && file.substr(at + 4, 6) == "Exif\0\0"sv) return file.substr(at + 10);
    if (file.starts_with("RIFF"))
        for (std::size_t at = 12; at + 8 <= file.size();) {
            const std::size_t size = exifNumber(file, at + 4, 4, false);
            const std::string_view chunk = file.substr(at + 8, size);
            if (file.substr(at, 4) == "EXIF") return chunk.substr(chunk.starts_with("Exif\0\0"sv) ? 6 : 0);
            at += 8 + size + size % 2;
        }
    return {};
}

}  // namespace

int exifOrientation(std::string_view file) {
    constexpr std::size_t kOrientationTag = 274, kEntryBytes = 12;
    const std::string_view tiff = exifBlock(file);
    const bool bigEndian = tiff.starts_with("MM");
    const std::size_t directory = exifNumber(tiff, 4, 4, bigEndian);
    for (std::size_t i = 0; i < exifNumber(tiff, directory, 2, bigEndian); ++i) {
        const std::size_t entry = directory + 2 + i * kEntryBytes;
        if (exifNumber(tiff, entry, 2, bigEndian) != kOrientationTag) continue;
        const std::size_t value = exifNumber(tiff, entry + 8, 2, bigEndian);
        return value >= 1 && value <= 8 ? static_cast<int>(value) : 1;
    }
    return 1;
}

}  // namespace rondo
