#include <cstdio>
#include <new>

#include "engine/data/images/image_codecs.h"

// jpeglib.h needs <cstdio>, and jerror.h needs jpeglib.h.
// clang-format off
#include <jpeglib.h>
#include <jerror.h>
// clang-format on

namespace rondo {

namespace {

struct JpegReader {
    JpegReader() {
        jpeg.err = jpeg_std_error(&errors);
        jpeg.client_data = this;
        errors.error_exit = fail;
        errors.emit_message = warn;
        progress.progress_monitor = limitScans;
    }
    JpegReader(const JpegReader&) = delete;
    ~JpegReader() { jpeg_destroy_decompress(&jpeg); }

    [[noreturn]] static void fail(j_common_ptr common) {
        std::longjmp(static_cast<JpegReader*>(common->client_data)->onError, 1);
    }
    /// libjpeg only warns about missing or corrupt data, and invents pixels. So a warning counts as an error,
    /// except for quirks of common encoders that leave the pixels intact.
    static void warn(j_common_ptr common, int level) {
        const int code = common->err->msg_code;
        if (level < 0 && code != JWRN_EXTRANEOUS_DATA && code != JWRN_JFIF_MAJOR &&
            code != JWRN_ADOBE_XFORM && code != JWRN_NOT_SEQUENTIAL)
            fail(common);
    }
    /// Each scan of a progressive file is a pass over the whole image. Encoders write about ten.
    static void limitScans(j_common_ptr common) {
        constexpr int kMaxScans = 100;
        if (static_cast<JpegReader*>(common->client_data)->jpeg.input_scan_number > kMaxScans) fail(common);
    }

    jpeg_decompress_struct jpeg{};
    jpeg_error_mgr errors{};
    jpeg_progress_mgr progress{};
    std::jmp_buf onError{};
};

/// Converts in place. Adobe's files store inverted values, in which 255 means no ink.
void convertCmykToRgb(DecodedImage& image, bool inverted) {
    std::uint8_t* const values = image.pixels.get();
    const auto light = [&](std::size_t at) { return inverted ? values[at] : 255 - values[at]; };
    for (std::size_t i = 0; i < image.width * image.height; ++i) {
        const int black = light(4 * i + 3);
        for (std::size_t c = 0; c < 3; ++c)
            values[3 * i + c] = static_cast<std::uint8_t>((light(4 * i + c) * black + 127) / 255);
    }
    image.channels = 3;
}

}  // namespace

DecodedImage decodeJpeg(const std::string& file, std::string_view bytes) {
    JpegReader reader;
    const auto run = [&](const auto& calls) {
        if (runsWithoutLongjmp(reader.onError, calls)) return;
        if (reader.errors.msg_code == JERR_OUT_OF_MEMORY) throw std::bad_alloc();
        refuseDamagedImage(file);
    };
    jpeg_decompress_struct& jpeg = reader.jpeg;
    run([&] {
        jpeg_create_decompress(&jpeg);
        jpeg.progress = &reader.progress;
        jpeg_mem_src(&jpeg, reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size());
        jpeg_read_header(&jpeg, TRUE);
    });
    requireImageSize(file, jpeg.image_width, jpeg.image_height);
    if (jpeg.out_color_space == JCS_UNKNOWN) refuseFile(file, "is not a greyscale, RGB or CMYK image");
    jpeg.dct_method = JDCT_ISLOW;  // integer arithmetic, which gives the same pixels on every processor
    run([&] { jpeg_start_decompress(&jpeg); });
    DecodedImage image{jpeg.output_width, jpeg.output_height,
                       static_cast<std::size_t>(jpeg.output_components)};
    image.allocate();
    run([&] {
        while (jpeg.output_scanline < jpeg.output_height) {
            JSAMPROW row = image.row(jpeg.output_scanline);
            jpeg_read_scanlines(&jpeg, &row, 1);
        }
        jpeg_finish_decompress(&jpeg);
    });
    if (jpeg.out_color_space == JCS_CMYK) convertCmykToRgb(image, jpeg.saw_Adobe_marker != 0);
    return image;
}

}  // namespace rondo
