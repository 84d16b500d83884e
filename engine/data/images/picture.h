#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace rondo {

class FileTree;

/// How pictures of any size become samples of one size: squares of `side` pixels, grey or in colour.
struct PictureFormat {
    std::int64_t side = 28;
    bool colour = false;
    /// The value that means white in files with 16 bits per channel. Files with 8 bits always use 255.
    double white = 65535;

    std::int64_t channels() const { return colour ? 3 : 1; }
    std::int64_t bytes() const { return channels() * side * side; }
};

/// Whether a file's name ends like that of a picture: also of the kinds that readPicture() refuses.
bool hasPictureName(std::string_view file);

/// True for .pgm, .ppm, .pbm and .pnm.
bool hasNetpbmName(std::string_view file);

/// True if the name ends like a file in a format that readPicture() decodes.
bool hasReadableImageName(std::string_view file);

/// The largest colour value of a PNG, PGM or PPM file with 16 bits per channel; 0 for any other file. Throws
/// like readPicture().
int brightest16BitValue(const FileTree& files, const std::string& file);

/// Reads a picture and writes its `format.bytes()` bytes, channel by channel. It is scaled by the mean over
/// the area of each pixel, keeping its proportions, in the middle of the square; the rest gets the mean
/// colour of its edge. Transparent parts are white, and the EXIF orientation is applied. Whole numbers only,
/// so the result is the same on every machine. Throws BadInput with the file and what is wrong with it: it is
/// damaged, incomplete or no picture, larger than 64 MB or than 50 million pixels; no memory is taken for a
/// size that is too large. Cost: as long as decoding takes, about 30 ms for a million pixels. Thread: any.
void readPicture(const std::string& file, const PictureFormat& format, std::span<std::uint8_t> out);
/// The same for a file that may be inside a zip archive.
void readPicture(const FileTree& files, const std::string& file, const PictureFormat& format,
                 std::span<std::uint8_t> out);

}  // namespace rondo
