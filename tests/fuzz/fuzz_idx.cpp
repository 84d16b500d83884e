#include <sys/mman.h>
#include <unistd.h>
#include <zlib.h>

#include "engine/data/dataset.h"
#include "engine/data/images/idx.h"
#include "tests/fuzz/targets.h"

namespace fuzz_idx {

using namespace rondo;
using namespace rondo::fuzz;

/// Compresses as gzip does.
static std::string compressed(const std::string& plain) {
    std::string out(plain.size() + 200, '\0');
    z_stream stream{};
    require(deflateInit2(&stream, 9, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY) == Z_OK);
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(plain.data()));
    stream.avail_in = static_cast<uInt>(plain.size());
    stream.next_out = reinterpret_cast<Bytef*>(out.data());
    stream.avail_out = static_cast<uInt>(out.size());
    deflate(&stream, Z_FINISH);
    out.resize(stream.total_out);
    deflateEnd(&stream);
    return out;
}

/// Any file is either refused with BadInput or has exactly as many values as its sizes say.
static void check(Input input) {
    const int descriptor = memfd_create("idx", MFD_CLOEXEC);
    require(descriptor >= 0 &&
            write(descriptor, input.data(), input.size()) == static_cast<ssize_t>(input.size()));
    const std::string file = "/proc/self/fd/" + std::to_string(descriptor);
    for (const std::size_t dimensions : {1, 3}) {
        try {
            const IdxFile idx = readIdxFile(file, dimensions);
            std::uint64_t product = 1;
            for (const std::int64_t dim : idx.dims) product *= static_cast<std::uint64_t>(dim);
            require(idx.dims.size() == dimensions && product == idx.bytes.size());
        } catch (const BadInput& problem) {
            require(problem.problems().at(0).where == file);
        }
    }
    close(descriptor);
}

static std::vector<std::string> seeds() {
    const std::string images = std::string("\0\0\10\3\0\0\0\2\0\0\0\2\0\0\0\3", 16) + std::string(12, 'x');
    const std::string labels = std::string("\0\0\10\1\0\0\0\3", 8) + "\1\2\3";
    return {images, labels, compressed(images), compressed(labels)};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_idx
