#include "engine/data/arrays/npy.h"

#include <zip.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string_view>

#include "engine/base/json/json_fault.h"
#include "engine/base/shape_words.h"
#include "engine/base/text.h"
#include "engine/base/text_file.h"
#include "engine/data/data_memory.h"
#include "engine/data/dataset.h"
#include "engine/data/file_problem.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kMostArrayBytes = 4'000'000'000;
constexpr std::size_t kMostHeaderBytes = 65'535;
constexpr std::size_t kMostArrayAxes = 8;
constexpr std::int64_t kMostArrays = 10'000;  // in an archive or folder
constexpr std::string_view kNpyMagic = "\x93NUMPY";

using Archive = std::unique_ptr<zip_t, decltype(&zip_discard)>;

Archive openArchive(const std::string& file) {
    int error = 0;
    Archive archive(zip_open(file.c_str(), ZIP_RDONLY, &error), zip_discard);
    if (archive) return archive;
    zip_error_t words;
    zip_error_init_with_code(&words, error);
    const std::string why = zip_error_strerror(&words);
    zip_error_fini(&words);
    refuseFile(file, "is damaged or incomplete (" + why + ")");
}

/// The bytes of a .npy file, wherever it lies.
class ArraySource {
  public:
    explicit ArraySource(const NpyPlace& place)
        : place_(place), archive_(nullptr, zip_discard), entry_(nullptr, zip_fclose) {
        std::error_code error;
        if (place.entry.empty()) {
            file_.open(place.file, std::ios::binary);
            size_ = fs::file_size(place.file, error);
            if (!file_ || error) refuse("can't be read");
            return;
        }
        archive_ = openArchive(place.file);
        zip_stat_t about;
        entry_.reset(zip_fopen(archive_.get(), place.entry.c_str(), 0));
        if (!entry_ || zip_stat(archive_.get(), place.entry.c_str(), 0, &about) != 0 ||
            (about.valid & ZIP_STAT_SIZE) == 0)
            refuse(std::string("can't be extracted (") + zip_strerror(archive_.get()) + ")");
        size_ = about.size;
    }

    /// As the file system or the archive says. An archive may be wrong.
    std::uint64_t size() const { return size_; }
    /// Returns fewer than `size` bytes only at the end.
    std::size_t read(char* into, std::size_t size) {
        std::size_t have = 0;
        while (have < size) {
            const zip_int64_t got = entry_ ? zip_fread(entry_.get(), into + have, size - have)
                                           : file_.read(into + have, std::streamsize(size - have)).gcount();
            if (got < 0) refuse("is damaged and can't be extracted");
            if (got == 0) break;
            have += static_cast<std::size_t>(got);
        }
        return have;
    }
    /// Passes bytes over; those of a packed entry have to be unpacked.
    void skip(std::size_t size) {
        if (!entry_) return void(file_.seekg(static_cast<std::streamoff>(size), std::ios::cur));
        for (std::array<char, 1 << 16> some; size > 0;) {
            const std::size_t got = read(some.data(), std::min(size, some.size()));
            if (got == 0) return;
            size -= got;
        }
    }
    [[noreturn]] void refuse(const std::string& why) const { refuseFile(place_.text(), why); }

  private:
    const NpyPlace& place_;
    std::ifstream file_;
    Archive archive_;
    std::unique_ptr<zip_file_t, decltype(&zip_fclose)> entry_;  // closed before its archive
    std::uint64_t size_ = 0;
};

/// What the header says, apart from sizes and type.
struct ArrayOrder {
    std::size_t headerBytes = 0;
    bool bigEndian = false, fortran = false;
};

/// The text after a key of the header, which is a Python dictionary.
std::string_view headerEntry(std::string_view header, const std::string& key) {
    const std::size_t at = header.find("'" + key + "':");
    if (at == std::string_view::npos) return {};
    header.remove_prefix(at + key.size() + 3);
    header.remove_prefix(std::min(header.find_first_not_of(' '), header.size()));
    return header;
}

/// Reads "(60000, 28, 28)". Nothing if that isn't a list of sizes.
std::optional<std::vector<std::int64_t>> readShape(std::string_view text) {
    if (!text.starts_with('(')) return std::nullopt;
    std::vector<std::int64_t> dims;
    for (text.remove_prefix(1); !text.starts_with(')');) {
        std::int64_t dim = 0;
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), dim);
        if (error != std::errc() || dim < 0 || dims.size() == kMostArrayAxes) return std::nullopt;
        dims.push_back(dim);
        text.remove_prefix(static_cast<std::size_t>(end - text.data()));
        text.remove_prefix(std::min(text.find_first_not_of("L, "), text.size()));  // L: by Python 2
    }
    return dims;
}

/// Reads a type such as '<f4' into `array`.
void takeType(const ArraySource& source, std::string_view type, NpyArray& array, ArrayOrder& order) {
    const std::string_view name = type.substr(0, type.find(type.empty() ? ' ' : type[0], 1)).substr(1);
    if (name.find('O') != std::string_view::npos)
        source.refuse("contains pickled Python objects, which Rondo never loads; save a numeric array");
    order.bigEndian = name.starts_with('>');
    if (name.size() > 2 && name.size() < 7 && (name[1] == 'S' || name[1] == 'U')) {
        std::size_t letters = 0;
        std::from_chars(name.data() + 2, name.data() + name.size(), letters);
        array.kind = name[1];
        array.width = letters * (name[1] == 'U' ? 4 : 1);
        if (array.width > 0) return;
    }
    array.kind = name.size() == 3 ? name[1] : ' ';
    array.width = name.size() == 3 ? static_cast<std::size_t>(name[2] - '0') : 0;
    const auto isOneOf = [&](std::string_view widths) {
        return widths.find(static_cast<char>('0' + array.width)) != std::string_view::npos;
    };
    const bool known = array.kind == 'b'                        ? isOneOf("1")
                       : array.kind == 'i' || array.kind == 'u' ? isOneOf("1248")
                                                                : array.kind == 'f' && isOneOf("248");
    if (!known)
        source.refuse("has the unsupported dtype " + std::string(name) +
                      "; use integers, booleans or floats of up to 64 bits");
}

std::pair<NpyArray, ArrayOrder> readNpyHeader(ArraySource& source) {
    std::array<char, 12> begin{};
    const std::size_t got = source.read(begin.data(), 8);
    const std::string_view magic(begin.data(), kNpyMagic.size());
    if (magic != kNpyMagic) source.refuse("is not a NumPy array (.npy)");
    const int version = static_cast<std::uint8_t>(begin[6]);
    if (got == 8 && (version < 1 || version > 3))
        source.refuse("has format version " + std::to_string(version) + ", expected 1 to 3");
    const std::size_t lengthBytes = version == 1 ? 2 : 4;
    std::size_t length = 0;
    if (source.read(begin.data() + 8, lengthBytes) < lengthBytes) source.refuse("the header is truncated");
    for (std::size_t i = lengthBytes; i-- > 0;)
        length = length << 8 | static_cast<std::uint8_t>(begin[8 + i]);
    if (length > kMostHeaderBytes)
        source.refuse("has a header of " + std::to_string(length) + " bytes; the limit is " +
                      std::to_string(kMostHeaderBytes));
    std::string text(length, ' ');
    if (source.read(text.data(), length) < length) source.refuse("the header is truncated");

    NpyArray array;
    ArrayOrder order{8 + lengthBytes + length};
    const std::string_view type = headerEntry(text, "descr"), fortran = headerEntry(text, "fortran_order");
    if (type.starts_with('[')) source.refuse("is a structured array; save a plain numeric array");
    const auto dims = readShape(headerEntry(text, "shape"));
    if (!type.starts_with('\'') || !dims || !(fortran.starts_with("True") || fortran.starts_with("False")))
        source.refuse("has a damaged header");
    takeType(source, type, array, order);
    order.fortran = fortran.starts_with("True");
    array.dims = *dims;
    std::uint64_t bytes = array.width;
    const bool none = std::find(dims->begin(), dims->end(), 0) != dims->end();
    for (const std::int64_t dim : array.dims) {
        // Neither factor is beyond 2³², so the product can't overflow before it is found to be too large.
        const auto size = none ? 0 : static_cast<std::uint64_t>(dim);
        bytes = size > kMostArrayBytes ? size : bytes * size;
        if (bytes > kMostArrayBytes)
            source.refuse("has " + array.sizes() + " values of " + counted(array.width, "byte") +
                          "; the limit is " + std::to_string(kMostArrayBytes / 1'000'000) + " MB");
    }
    if (order.headerBytes + bytes != source.size())
        source.refuse(
            (order.headerBytes + bytes > source.size() ? "is incomplete" : "is too long") +
            std::string(": its header declares ") + array.sizes() + " values of " +
            counted(array.width, "byte") + ", but it contains " +
            counted(source.size() - std::min<std::uint64_t>(source.size(), order.headerBytes), "byte"));
    return {std::move(array), order};
}

/// Reads the first array.dims[0] rows of `rows`, whose values lie column by column.
void readColumns(ArraySource& source, std::size_t rows, const LoadWatch& watch, NpyArray& array) {
    const auto wanted = static_cast<std::size_t>(array.dims[0]) * array.width;
    const std::size_t size = array.size() * array.width;
    while (array.bytes.size() < size) {
        watch.at(static_cast<double>(array.bytes.size()) / static_cast<double>(size));
        const std::size_t have = array.bytes.size();
        array.bytes.resize(have + wanted);
        if (source.read(reinterpret_cast<char*>(&array.bytes[have]), wanted) < wanted)
            source.refuse("is incomplete: it is shorter than the archive declares");
        if (array.bytes.size() < size) source.skip(rows * array.width - wanted);
    }
}

/// Puts values that lie in Fortran's order, first axis fastest, in C's order.
std::vector<std::uint8_t> inOrderOfC(const NpyArray& array) {
    std::vector<std::size_t> strides(array.dims.size()), place(array.dims.size());
    std::size_t stride = array.width;
    for (std::size_t axis = 0; axis < strides.size(); ++axis) {
        strides[axis] = stride;
        stride *= static_cast<std::size_t>(array.dims[axis]);
    }
    std::vector<std::uint8_t> bytes(array.bytes.size());
    std::size_t from = 0;
    for (std::size_t to = 0; to < bytes.size(); to += array.width) {
        std::memcpy(&bytes[to], &array.bytes[from], array.width);
        for (std::size_t axis = place.size(); axis-- > 0;) {
            from += strides[axis];
            if (++place[axis] < static_cast<std::size_t>(array.dims[axis])) break;
            from -= strides[axis] * place[axis];
            place[axis] = 0;
        }
    }
    return bytes;
}

/// A float of two bytes, as IEEE 754 has them.
struct Half {
    std::uint16_t bits;
    explicit operator double() const;
};
Half::operator double() const {
    const int exponent = bits >> 10 & 31, fraction = bits & 1023;
    const double size = exponent == 31  ? (fraction == 0 ? HUGE_VAL : std::nan(""))
                        : exponent == 0 ? std::ldexp(fraction, -24)
                                        : std::ldexp(1024 + fraction, exponent - 25);
    return bits >> 15 ? -size : size;
}

template <class T>
void widen(const std::uint8_t* bytes, std::span<double> out) {
    for (double& value : out) {
        T narrow;
        std::memcpy(&narrow, bytes, sizeof narrow);
        value = static_cast<double>(narrow);
        bytes += sizeof narrow;
    }
}

}  // namespace

std::string NpyPlace::name() const {
    return fs::path(entry.empty() ? file : entry).stem().string();
}

std::string NpyArray::sizes() const {
    return dims.empty() ? "1" : shapeWords(dims);
}

std::size_t NpyArray::size() const {
    std::size_t size = 1;
    for (const std::int64_t dim : dims) size *= static_cast<std::size_t>(dim);
    return size;
}

void NpyArray::read(std::size_t from, std::span<double> out) const {
    const std::uint8_t* const at = bytes.data() + from * width;
    switch (kind) {
        case 'f':
            return width == 4   ? widen<float>(at, out)
                   : width == 8 ? widen<double>(at, out)
                                : widen<Half>(at, out);
        case 'i':
            return width == 1   ? widen<std::int8_t>(at, out)
                   : width == 2 ? widen<std::int16_t>(at, out)
                   : width == 4 ? widen<std::int32_t>(at, out)
                                : widen<std::int64_t>(at, out);
        default:
            return width == 1   ? widen<std::uint8_t>(at, out)
                   : width == 2 ? widen<std::uint16_t>(at, out)
                   : width == 4 ? widen<std::uint32_t>(at, out)
                                : widen<std::uint64_t>(at, out);
    }
}

std::string NpyArray::text(std::size_t value) const {
    const std::size_t unit = kind == 'U' ? 4 : 1;
    std::string letters;
    for (std::size_t at = value * width; at < (value + 1) * width; at += unit) {
        char32_t letter = bytes[at];
        if (unit == 4) std::memcpy(&letter, &bytes[at], unit);
        if (letter == 0) break;  // shorter texts are filled up with zeros
        appendCharacter(letters, letter < 0x110000 ? letter : kNoCharacter);
    }
    return letters;
}

NpyArray readArrayHeader(const NpyPlace& place) {
    ArraySource source(place);
    return readNpyHeader(source).first;
}

NpyArray readArray(const NpyPlace& place, const LoadWatch& watch, std::size_t most) {
    constexpr std::size_t kReadAtFirst = 1u << 20;
    ArraySource source(place);
    auto [array, order] = readNpyHeader(source);
    const std::size_t whole = array.size() * array.width;
    const bool cut = whole > most;
    const auto rows = static_cast<std::size_t>(array.dims.empty() ? 1 : array.dims[0]);
    if (cut) {
        const std::size_t row = whole / static_cast<std::size_t>(array.dims[0]);
        array.dims[0] = static_cast<std::int64_t>(std::max<std::size_t>(1, most / row));
    }
    const std::size_t size = array.size() * array.width;
    requireMemoryForData(order.fortran ? 2 * size : size, "the values of " + place.text());
    if (place.entry.empty()) array.bytes.reserve(size);
    if (cut && order.fortran) readColumns(source, rows, watch, array);
    // Memory grows with what is read, since an archive may promise more than it has.
    while (array.bytes.size() < size) {
        watch.at(static_cast<double>(array.bytes.size()) / static_cast<double>(size));
        const std::size_t have = array.bytes.size();
        const std::size_t want = std::min({std::max(kReadAtFirst, have), size - have, kReadAtFirst << 4});
        array.bytes.resize(have + want);
        if (source.read(reinterpret_cast<char*>(&array.bytes[have]), want) < want)
            source.refuse("is incomplete: it is shorter than the archive declares");
    }
    char more = 0;
    if (!cut && source.read(&more, 1) != 0) source.refuse("is longer than the archive declares");
    const std::size_t unit = array.kind == 'U' ? 4 : array.width;
    if (order.bigEndian == (std::endian::native == std::endian::little) && unit > 1 && array.kind != 'S')
        for (auto value = array.bytes.begin(); value != array.bytes.end();
             value += static_cast<std::ptrdiff_t>(unit))
            std::reverse(value, value + static_cast<std::ptrdiff_t>(unit));
    if (order.fortran && array.dims.size() > 1) array.bytes = inOrderOfC(array);
    return std::move(array);
}

std::vector<NpyPlace> findArrays(const std::string& path) {
    std::error_code error;
    if (!fs::exists(path, error)) refuseFile(path, "no such file or folder" + windowsPathHint(path));
    std::vector<NpyPlace> found;
    const auto take = [&](NpyPlace place, std::string_view name) {
        if (!name.ends_with(".npy") || fs::path(name).filename().string().starts_with('.')) return;
        if (found.size() == kMostArrays)
            refuseFile(path, "contains more than " + std::to_string(kMostArrays) + " arrays");
        found.push_back(std::move(place));
    };
    const bool folder = fs::is_directory(path, error);
    const auto begin = folder ? std::string() : beginningOf(path, 64);
    if (!begin) throw BadInput(begin.problems());
    if (begin->starts_with("PK")) {
        const Archive archive = openArchive(path);
        const zip_int64_t entries = zip_get_num_entries(archive.get(), 0);
        for (zip_int64_t i = 0; i < entries; ++i)
            if (const char* name = zip_get_name(archive.get(), static_cast<zip_uint64_t>(i), 0))
                take({path, name}, name);
    } else if (folder || begin->starts_with(kNpyMagic)) {
        const fs::path above = fs::path(path).parent_path();
        const fs::path place = folder ? fs::path(path) : above.empty() ? fs::path(".") : above;
        for (fs::directory_iterator entry(place, error), end; !error && entry != end; entry.increment(error))
            take({entry->path().string(), {}}, entry->path().filename().string());
        if (error) refuseFile(path, "can't be read: " + error.message());
    } else {
        const std::string kind = kindOfFile(*begin);
        refuseFile(path, "is not a NumPy file (.npz or .npy)" + (kind.empty() ? "" : "; it is " + kind));
    }
    std::sort(found.begin(), found.end(),
              [](const NpyPlace& a, const NpyPlace& b) { return a.text() < b.text(); });
    return found;
}

}  // namespace rondo
