#include <png.h>

#include <cstring>
#include <limits>
#include <new>

#include "engine/data/images/image_codecs.h"

namespace rondo {

namespace {

struct PngReader {
    static constexpr std::size_t kUnlimited = std::numeric_limits<std::size_t>::max();

    explicit PngReader(std::string_view bytes) : rest(bytes) {}
    PngReader(const PngReader&) = delete;
    ~PngReader() { png_destroy_read_struct(&png, &info, nullptr); }

    static void read(png_structp png, png_bytep into, std::size_t size) {
        auto& self = *static_cast<PngReader*>(png_get_io_ptr(png));
        if (size > self.rest.size() || size > self.budget) png_error(png, "out of data");
        std::memcpy(into, self.rest.data(), size);
        self.rest.remove_prefix(size);
        self.budget -= size;
    }
    [[noreturn]] static void fail(png_structp png, png_const_charp /*message*/) {
        std::longjmp(static_cast<PngReader*>(png_get_error_ptr(png))->onError, 1);
    }
    static void ignore(png_structp /*png*/, png_const_charp /*message*/) {}

    std::string_view rest;
    std::size_t budget = kUnlimited;  ///< how many more bytes libpng may read
    png_structp png = nullptr;
    png_infop info = nullptr;
    std::jmp_buf onError{};
};

}  // namespace

DecodedImage decodePng(const std::string& file, std::string_view bytes) {
    constexpr std::size_t kMaxSurplusBytes = 65'536;
    PngReader reader(bytes);
    const auto run = [&](const auto& calls) {
        if (!runsWithoutLongjmp(reader.onError, calls)) refuseDamagedImage(file);
    };
    png_structp& png = reader.png;
    png_infop& info = reader.info;
    run([&] {
        png = png_create_read_struct(PNG_LIBPNG_VER_STRING, &reader, PngReader::fail, PngReader::ignore);
        info = png_create_info_struct(png);
    });
    if (!info) throw std::bad_alloc();
    run([&] {
        png_set_read_fn(png, &reader, PngReader::read);
        png_set_user_limits(png, PNG_UINT_31_MAX, PNG_UINT_31_MAX);
        png_set_crc_action(png, PNG_CRC_ERROR_QUIT, PNG_CRC_ERROR_QUIT);
        // Skips all metadata except transparency, so compressed text and colour profiles are never inflated.
        png_set_keep_unknown_chunks(png, PNG_HANDLE_CHUNK_NEVER, nullptr, -1);
        png_read_info(png, info);
    });
    const png_uint_32 width = png_get_image_width(png, info), height = png_get_image_height(png, info);
    requireImageSize(file, width, height);
    int passes = 0;
    run([&] {
        png_set_expand(png);
        passes = png_set_interlace_handling(png);
        png_read_update_info(png, info);
    });
    DecodedImage image{width, height, png_get_channels(png, info), png_get_bit_depth(png, info) == 16};
    image.allocate();
    run([&] {
        for (int pass = 1; pass <= passes; ++pass)
            for (std::size_t y = 0; y < image.height; ++y) {
                // After the last row libpng inflates all surplus data, which could amount to gigabytes.
                if (pass == passes && y + 1 == image.height)
                    reader.budget = 2 * image.rowBytes() + kMaxSurplusBytes;
                png_read_row(png, image.row(y), nullptr);
            }
        reader.budget = PngReader::kUnlimited;
        png_read_end(png, nullptr);
    });
    return image;
}

}  // namespace rondo
