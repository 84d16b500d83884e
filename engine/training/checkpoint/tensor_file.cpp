#include "engine/training/checkpoint/tensor_file.h"

#include <algorithm>
#include <array>
#include <bit>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <cmath>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>

#include "engine/base/half_float.h"
#include "engine/base/json/read_json.h"
#include "engine/base/text.h"
#include "engine/base/user_path.h"

namespace rondo {

namespace {

/// Bytes of one element; 0: a type that no tensor has. https://github.com/huggingface/safetensors
std::uint64_t bytesOfType(std::string_view type) {
    constexpr std::pair<std::string_view, std::uint64_t> kTypes[]{
        {"BOOL", 1}, {"U8", 1},  {"I8", 1},  {"F8_E5M2", 1}, {"F8_E4M3", 1},
        {"I16", 2},  {"U16", 2}, {"F16", 2}, {"BF16", 2},    {"I32", 4},
        {"U32", 4},  {"F32", 4}, {"I64", 8}, {"U64", 8},     {"F64", 8}};
    for (const auto& [name, bytes] : kTypes)
        if (name == type) return bytes;
    return 0;
}

std::optional<std::uint64_t> countIn(const boost::json::value& value) {
    if (const std::uint64_t* large = value.if_uint64()) return *large;
    const std::int64_t* number = value.if_int64();
    if (!number || *number < 0) return {};
    return static_cast<std::uint64_t>(*number);
}

/// What the header says of one tensor. `data` is where tensors begin, `size` how many bytes follow.
TensorFile::Tensor describedTensor(const std::string& name, const boost::json::value& value,
                                   std::uint64_t data, std::uint64_t size) {
    const auto require = [&name](bool holds, const std::string& what) {
        if (!holds) throw BadInput(Problem{"", "tensor " + name + " " + what});
    };
    const boost::json::object* object = value.if_object();
    require(object, "is not described by a JSON object");
    const auto *type = object->if_contains("dtype"), *shape = object->if_contains("shape"),
               *offsets = object->if_contains("data_offsets");
    require(type && type->is_string() && shape && shape->is_array() && offsets && offsets->is_array() &&
                offsets->get_array().size() == 2,
            "lacks a valid dtype, shape or data_offsets");
    TensorFile::Tensor tensor{name, std::string(type->get_string()), {}};
    std::uint64_t bytes = bytesOfType(tensor.type);
    require(bytes > 0, "has the unknown dtype " + shown(*type));
    for (const boost::json::value& length : shape->get_array()) {
        const auto number = countIn(length);
        require(
            number && !__builtin_mul_overflow(bytes, *number, &bytes) && *number <= std::uint64_t{1} << 62,
            "has an invalid shape");
        tensor.shape.push_back(static_cast<std::int64_t>(*number));
    }
    const auto begin = countIn(offsets->get_array()[0]), end = countIn(offsets->get_array()[1]);
    require(begin && end && *begin <= *end && *end <= size,
            "lies outside the file, which has " + std::to_string(size) + " bytes of data");
    require(*end - *begin == bytes, "has " + std::to_string(*end - *begin) + " bytes, expected " +
                                        std::to_string(bytes) + " for its shape");
    tensor.begin = data + *begin;
    tensor.bytes = bytes;
    return tensor;
}

std::string headerIn(std::ifstream& in, std::uint64_t size) {
    std::array<std::byte, 8> start{};
    in.read(reinterpret_cast<char*>(start.data()), start.size());
    const std::size_t length = tensorHeaderLength(start, size);
    if (length > TensorFile::kMostHeader)
        throw BadInput(Problem{"", "the header has " + std::to_string(length) + " bytes; the limit is " +
                                       std::to_string(TensorFile::kMostHeader)});
    in.clear();
    in.seekg(static_cast<std::streamoff>(start.size()));
    std::string header(length, '\0');
    if (!in.read(header.data(), static_cast<std::streamsize>(length)))
        throw BadInput(Problem{"", "can't be read"});
    return header;
}

template <class Raw, class Convert>
void convertTensor(std::span<const char> bytes, std::span<float> into, const Convert& toFloat) {
    for (std::size_t i = 0; i < into.size(); ++i) {
        Raw raw;
        std::memcpy(&raw, bytes.data() + i * sizeof(Raw), sizeof(Raw));
        into[i] = toFloat(raw);
    }
}

}  // namespace

std::int64_t TensorFile::Tensor::elements() const {
    return static_cast<std::int64_t>(bytes / bytesOfType(type));
}

bool TensorFile::Tensor::isReal() const {
    return type == "F32" || type == "F64" || type == "F16" || type == "BF16";
}

std::size_t tensorHeaderLength(std::span<const std::byte> start, std::uint64_t fileSize) {
    constexpr std::size_t kLengthBytes = 8;
    if (start.size() < kLengthBytes || fileSize < kLengthBytes)
        throw BadInput(Problem{"", "not a .safetensors file: it has only " + counted(fileSize, "byte")});
    std::uint64_t length = 0;
    for (std::size_t i = 0; i < kLengthBytes; ++i)
        length |= std::to_integer<std::uint64_t>(start[i]) << (8 * i);
    if (length <= fileSize - kLengthBytes) return static_cast<std::size_t>(length);
    // The files of torch.save begin like a zip archive or a pickle. So do the lengths of some headers, but
    // those fit into their file.
    const auto byte = [&](std::size_t i) { return std::to_integer<int>(start[i]); };
    if (std::memcmp(start.data(), "PK\3\4", 4) == 0 || (byte(0) == 0x80 && byte(1) <= 5 && byte(1) > 0))
        throw BadInput(Problem{"",
                               "not a .safetensors file but a torch.save pickle, which can run code and is "
                               "never opened; save it with safetensors.torch.save_file"});
    throw BadInput(Problem{"", "not a .safetensors file, or truncated: it declares a header of " +
                                   std::to_string(length) + " bytes, but has only " +
                                   std::to_string(fileSize)});
}

TensorHeader readTensorHeader(std::string_view text, std::uint64_t fileSize) {
    const JsonText read = readJson(text);
    if (!read || !read.value.is_object())
        throw BadInput(Problem{"byte " + std::to_string(8 + read.at),
                               "not a .safetensors file: its header is not a JSON object"});
    TensorHeader header;
    const std::uint64_t data = 8 + text.size();
    for (const auto& [name, value] : read.value.get_object()) {
        if (name != "__metadata__") {
            header.tensors.push_back(describedTensor(std::string(name), value, data, fileSize - data));
        } else if (const boost::json::object* texts = value.if_object()) {
            for (const auto& [key, entry] : *texts)
                if (entry.is_string()) header.metadata[key] = std::string(entry.get_string());
        }
    }
    std::stable_sort(header.tensors.begin(), header.tensors.end(),
                     [](const TensorFile::Tensor& a, const TensorFile::Tensor& b) {
                         return std::pair(a.begin, a.bytes) < std::pair(b.begin, b.bytes);
                     });
    // Else a small file could ask for any memory.
    std::uint64_t free = data;
    for (const TensorFile::Tensor& tensor : header.tensors) {
        if (tensor.begin < free)
            throw BadInput(Problem{"", "tensor " + tensor.name + " overlaps another tensor"});
        free = tensor.begin + tensor.bytes;
    }
    return header;
}

Result<TensorFile> TensorFile::open(const std::string& file) {
    std::error_code error;
    if (!std::filesystem::exists(file, error)) return Problem{file, "no such file" + windowsPathHint(file)};
    if (!std::filesystem::is_regular_file(file, error))
        return Problem{file, "not a regular file; choose a .safetensors file"};
    try {
        std::ifstream in(file, std::ios::binary | std::ios::ate);
        const std::streamoff end = in ? std::streamoff(in.tellg()) : -1;
        if (end < 0) throw BadInput(Problem{"", "can't be read"});
        in.seekg(0);
        const auto size = static_cast<std::uint64_t>(end);
        TensorHeader header = readTensorHeader(headerIn(in, size), size);
        TensorFile opened;
        opened.file_ = file;
        opened.tensors_ = std::move(header.tensors);
        opened.metadata_ = std::move(header.metadata);
        return opened;
    } catch (const BadInput& bad) {
        return Problem{file, bad.what()};
    }
}

void TensorFile::read(const Tensor& tensor, std::span<float> into) const {
    std::ifstream in(file_, std::ios::binary);
    in.seekg(static_cast<std::streamoff>(tensor.begin));
    std::vector<char> bytes(into.size() * bytesOfType(tensor.type));
    if (bytes.size() != tensor.bytes || !in.read(bytes.data(), static_cast<std::streamsize>(bytes.size())))
        throw BadInput(Problem{file_, tensor.name + " can't be read"});
    if (tensor.type == "F32")
        std::memcpy(into.data(), bytes.data(), bytes.size());
    else if (tensor.type == "F64")
        convertTensor<double>(bytes, into, [](double value) { return static_cast<float>(value); });
    else if (tensor.type == "F16")
        convertTensor<std::uint16_t>(bytes, into, floatOfHalf);
    else
        convertTensor<std::uint16_t>(bytes, into, [](std::uint16_t upper) {
            return std::bit_cast<float>(std::uint32_t{upper} << 16);
        });
    const auto wrong = std::find_if(into.begin(), into.end(), [](float w) { return !std::isfinite(w); });
    if (wrong != into.end())
        throw BadInput(Problem{file_, tensor.name + " has " + (std::isnan(*wrong) ? "NaN" : "infinity") +
                                          " at index " + std::to_string(wrong - into.begin()) +
                                          "; weights must be finite"});
}

}  // namespace rondo
