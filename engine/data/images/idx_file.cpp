#include <zlib.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <memory>

#include "engine/base/result.h"
#include "engine/base/shape_words.h"
#include "engine/base/text.h"
#include "engine/data/data_memory.h"
#include "engine/data/images/idx.h"

namespace rondo {

namespace {

constexpr std::uint64_t kMostValues = 1u << 30;  // in a file; MNIST's largest has 47 million
constexpr std::size_t kMostDimensions = 4;
constexpr std::size_t kReadAtOnce = 1u << 20;
constexpr int kBytes = 8, kIntegers = 12;  // types of values in IDX files

/// Reads a file, decompressed if it is gzip, and never more of it than was asked for.
class Source {
  public:
    explicit Source(const std::string& file) : file_(file), handle_(gzopen(file.c_str(), "rb"), gzclose) {
        if (!handle_) refuseFile(file, std::string("can't be opened: ") + std::strerror(errno));
        gzbuffer(handle_.get(), 128u << 10);
    }

    /// Returns fewer than `size` bytes only at the end of the file.
    std::size_t read(std::uint8_t* into, std::size_t size) {
        const int n = gzread(handle_.get(), into, static_cast<unsigned>(size));
        int error = Z_OK;
        const char* what = gzerror(handle_.get(), &error);
        if (error == Z_BUF_ERROR) refuseFile(file_, "is incomplete: its gzip data ends early");
        if (error == Z_ERRNO) refuseFile(file_, std::string("can't be read: ") + std::strerror(errno));
        if (n < 0 || error < 0) refuseFile(file_, std::string("has damaged gzip data (") + what + ")");
        return static_cast<std::size_t>(n);
    }

  private:
    const std::string& file_;
    std::unique_ptr<gzFile_s, int (*)(gzFile)> handle_;
};

std::uint64_t sizeOf(const std::string& file, const std::vector<std::int64_t>& dims) {
    std::uint64_t size = 1;
    for (const std::int64_t dim : dims) {
        // Neither factor exceeds 2³², so the product can't overflow before it is found to be too large.
        size *= static_cast<std::uint64_t>(dim);
        if (size > kMostValues) {
            refuseFile(file,
                       "has " + shapeWords(dims) + " values; the limit is " + std::to_string(kMostValues));
        }
    }
    return size;
}

/// The header of an IDX file, which may be wrong.
struct IdxHeader {
    int type = 0;
    std::vector<std::int64_t> dims;
};

IdxHeader readHeader(Source& source, const std::string& file) {
    std::array<std::uint8_t, 4 * kMostDimensions> bytes;
    const std::size_t magic = source.read(bytes.data(), 4);
    if (magic == 0) refuseFile(file, "is empty, not an IDX file");
    if (magic < 4) refuseFile(file, "the header is truncated after " + counted(magic, "byte"));
    if (bytes[0] != 0 || bytes[1] != 0)
        refuseFile(file, "is not an IDX file: it doesn't begin with two zero bytes");
    IdxHeader header{bytes[2], {}};
    const std::size_t dimensions = bytes[3];
    if (dimensions > kMostDimensions)
        refuseFile(file, "has " + counted(dimensions, "dimension") + ", expected 1 or 3");
    const std::size_t rest = source.read(bytes.data(), 4 * dimensions);
    if (rest < 4 * dimensions) refuseFile(file, "the header is truncated after " + counted(4 + rest, "byte"));
    for (std::size_t d = 0; d < dimensions; ++d) {
        std::int64_t dim = 0;
        for (std::size_t i = 0; i < 4; ++i) dim = dim * 256 + bytes[4 * d + i];
        header.dims.push_back(dim);
    }
    return header;
}

void require(const std::string& file, const IdxHeader& header, int type, std::size_t dimensions) {
    if (header.type != type)
        refuseFile(file, "has IDX data type " + std::to_string(header.type) + ", expected " +
                             std::to_string(type) + (type == kBytes ? " (unsigned bytes)" : ""));
    if (header.dims.size() != dimensions)
        refuseFile(file, "has " + counted(header.dims.size(), "dimension") + ", expected " +
                             std::to_string(dimensions));
}

/// Reads the values after the header, `width` bytes each.
std::vector<std::uint8_t> readValues(Source& source, const std::string& file, const IdxHeader& header,
                                     std::uint64_t width) {
    const std::uint64_t size = sizeOf(file, header.dims) * width;
    requireMemoryForData(size, "the values of " + file);
    std::vector<std::uint8_t> bytes;
    // Memory grows with the values that are read, so a wrong header can't make it large.
    while (bytes.size() < size) {
        const std::size_t have = bytes.size();
        const std::size_t want = std::min<std::uint64_t>(std::max(kReadAtOnce, have), size - have);
        bytes.resize(have + want);
        const std::size_t got = source.read(bytes.data() + have, want);
        if (got < want)
            refuseFile(file, "is incomplete: its header declares " + shapeWords(header.dims) + " = " +
                                 counted(size / width, "value") + ", but it contains " +
                                 std::to_string((have + got) / width));
    }
    std::uint8_t more = 0;
    if (source.read(&more, 1) != 0)
        refuseFile(file,
                   "is longer than the " + shapeWords(header.dims) + " values that its header declares");
    return bytes;
}

}  // namespace

IdxFile readIdxFile(const std::string& file, std::size_t dimensions) {
    Source source(file);
    IdxHeader header = readHeader(source, file);
    require(file, header, kBytes, dimensions);
    std::vector<std::uint8_t> bytes = readValues(source, file, header, 1);
    return {std::move(header.dims), std::move(bytes)};
}

std::vector<std::int64_t> readIdxSizes(const std::string& file, std::size_t dimensions) {
    Source source(file);
    IdxHeader header = readHeader(source, file);
    require(file, header, kBytes, dimensions);
    sizeOf(file, header.dims);
    return std::move(header.dims);
}

std::vector<std::uint8_t> readIdxLabels(const std::string& file) {
    Source source(file);
    const IdxHeader header = readHeader(source, file);
    if (header.type != kIntegers) {
        require(file, header, kBytes, 1);
        return readValues(source, file, header, 1);
    }
    // QMNIST has eight numbers for each sample, and the first is the label.
    require(file, header, kIntegers, 2);
    const std::vector<std::uint8_t> bytes = readValues(source, file, header, 4);
    const std::size_t row = static_cast<std::size_t>(header.dims[1]) * 4;
    std::vector<std::uint8_t> labels;
    for (std::size_t i = 0; row > 0 && i < bytes.size(); i += row) {
        if (bytes[i] != 0 || bytes[i + 1] != 0 || bytes[i + 2] != 0)
            refuseFile(file, "has a label outside the range 0 to 255");
        labels.push_back(bytes[i + 3]);
    }
    return labels;
}

}  // namespace rondo
