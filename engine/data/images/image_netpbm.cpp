// PBM, PGM and PPM files, as text (P1 to P3) or binary (P4 to P6).
#include <algorithm>

#include "engine/data/images/image_codecs.h"

namespace rondo {

namespace {

class NetpbmReader {
  public:
    NetpbmReader(const std::string& file, std::string_view bytes) : file_(file), rest_(bytes) {}

    unsigned byte() {
        if (rest_.empty()) refuseDamagedImage(file_);
        const auto first = static_cast<std::uint8_t>(rest_.front());
        rest_.remove_prefix(1);
        return first;
    }

    /// A decimal number after any white space and comments.
    unsigned number(std::size_t maxDigits = kMaxDigits) {
        constexpr std::string_view kSpace = " \t\r\n\v\f";
        while (!rest_.empty() && (rest_.front() == '#' || kSpace.find(rest_.front()) != kSpace.npos))
            rest_.remove_prefix(rest_.front() == '#' ? std::min(rest_.find_first_of("\r\n"), rest_.size())
                                                     : 1);
        const std::size_t digits = std::min({rest_.find_first_not_of("0123456789"), rest_.size(), maxDigits});
        if (digits == 0 || digits == kMaxDigits) refuseDamagedImage(file_);
        unsigned value = 0;
        for (std::size_t i = 0; i < digits; ++i) value = 10 * value + (byte() - '0');
        return value;
    }

  private:
    static constexpr std::size_t kMaxDigits = 10;
    const std::string& file_;
    std::string_view rest_;
};

}  // namespace

bool isNetpbm(std::string_view bytes) {
    return bytes.size() > 2 && bytes[0] == 'P' && bytes[1] >= '1' && bytes[1] <= '6' && bytes[2] <= '#';
}

DecodedImage decodeNetpbm(const std::string& file, std::string_view bytes) {
    constexpr unsigned kMaxWhite = 65535;
    const int kind = (bytes[1] - '1') % 3;
    const bool isBinary = bytes[1] > '3', isBitmap = kind == 0;
    NetpbmReader reader(file, bytes.substr(2));
    const unsigned width = reader.number(), height = reader.number();
    requireImageSize(file, width, height);
    const unsigned white = isBitmap ? 1 : reader.number();
    if (white == 0 || white > kMaxWhite) refuseDamagedImage(file);
    if (isBinary) reader.byte();  // one character of white space
    unsigned bits = 0;
    const auto nextValue = [&](std::size_t x) -> unsigned {
        if (isBitmap && !isBinary) return reader.number(1) == 0 ? 1 : 0;  // in a bitmap, 1 is black
        if (!isBinary) return reader.number();
        if (isBitmap && x % 8 == 0) bits = reader.byte();
        if (isBitmap) return ~bits >> (7 - x % 8) & 1U;
        const unsigned first = reader.byte();
        return white > 255 ? first << 8U | reader.byte() : first;
    };
    // A sensor often fills only the lower bits, so such a file's white level is left to the caller.
    DecodedImage image{width, height, kind == 2 ? 3U : 1U, white == kMaxWhite};
    image.allocate();
    for (std::size_t i = 0; image.sixteenBit && i < image.height * image.rowBytes(); i += 2) {
        const unsigned value = std::min(nextValue(0), white);
        image.pixels[i] = static_cast<std::uint8_t>(value >> 8U);
        image.pixels[i + 1] = static_cast<std::uint8_t>(value);
    }
    if (image.sixteenBit) return image;
    for (std::size_t y = 0; y < image.height; ++y)
        for (std::size_t x = 0; x < image.rowBytes(); ++x)
            image.row(y)[x] =
                static_cast<std::uint8_t>((std::min(nextValue(x), white) * 255 + white / 2) / white);
    return image;
}

}  // namespace rondo
