#include <sys/mman.h>
#include <unistd.h>

#include "engine/base/result.h"
#include "engine/data/arrays/npy.h"
#include "tests/fuzz/targets.h"
#include "tests/support/samples/zip_file.h"

namespace fuzz_npy {

using namespace rondo;
using namespace rondo::fuzz;

/// Any file is either refused with BadInput that names it, or has arrays with as many values as they say.
static void check(Input input) {
    const int descriptor = memfd_create("npy", MFD_CLOEXEC);
    require(descriptor >= 0 &&
            write(descriptor, input.data(), input.size()) == static_cast<ssize_t>(input.size()));
    const std::string file = "/proc/self/fd/" + std::to_string(descriptor);
    try {
        std::vector<NpyPlace> places{{file, {}}};
        if (textOf(input).starts_with("PK")) places = findArrays(file);
        for (const NpyPlace& place : places) {
            const NpyArray array = readArray(place);
            require(array.bytes.size() == array.size() * array.width);
        }
    } catch (const BadInput& problem) {
        require(problem.problems().at(0).where.starts_with(file));
    }
    close(descriptor);
}

static std::vector<std::string> seeds() {
    using namespace std::string_literals;
    const std::string header = "{'descr': '<f2', 'fortran_order': True, 'shape': (2, 3), }\n";
    const std::string array =
        "\x93NUMPY\1\0"s + static_cast<char>(header.size()) + "\0"s + header + "abcdefghijkl";
    return {array, test::zip({{"x.npy", array}, {"y.npy", array}}, false),
            test::zip({{"x.npy", array}}, true)};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_npy
