#include <sys/mman.h>
#include <unistd.h>

#include "engine/base/result.h"
#include "engine/data/images/picture.h"
#include "tests/fuzz/targets.h"

#define STB_IMAGE_WRITE_IMPLEMENTATION
#define STB_IMAGE_WRITE_STATIC
#include <stb/stb_image_write.h>

namespace fuzz_picture {

using namespace rondo;
using namespace rondo::fuzz;

/// Any file is either refused with BadInput that names it, or a picture.
static void check(Input input) {
    const int descriptor = memfd_create("picture", MFD_CLOEXEC);
    require(descriptor >= 0 &&
            write(descriptor, input.data(), input.size()) == static_cast<ssize_t>(input.size()));
    const std::string file = "/proc/self/fd/" + std::to_string(descriptor);
    const PictureFormat format{8, true};
    std::vector<std::uint8_t> pixels(static_cast<std::size_t>(format.bytes()));
    try {
        readPicture(file, format, pixels);
    } catch (const BadInput& problem) {
        require(problem.problems().at(0).where == file);
    }
    close(descriptor);
}

static void append(void* to, void* data, int size) {
    static_cast<std::string*>(to)->append(static_cast<const char*>(data), static_cast<std::size_t>(size));
}

static std::vector<std::string> seeds() {
    using namespace std::string_literals;
    const std::string pixels = "abcdefghijklmnopqrstuvwxyz0123456789"s;
    std::string png, jpeg, bmp;
    stbi_write_png_to_func(append, &png, 4, 3, 3, pixels.data(), 0);
    stbi_write_jpg_to_func(append, &jpeg, 4, 3, 3, pixels.data(), 80);
    stbi_write_bmp_to_func(append, &bmp, 4, 3, 3, pixels.data());
    return {png,
            jpeg,
            bmp,
            "P5 4 3 999\n" + pixels,
            "P3\n# a\n1 1 7 1 2 3",
            "P4 9 2\nabcd",
            "GIF89a\1\0\1\0\x80\0\0\xFF\xFF\xFF\0\0\0,\0\0\0\0\1\0\1\0\0\2\2D\1\0;"s};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_picture
