#include "engine/training/checkpoint/checkpoint.h"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>

#include "engine/base/atomic_file.h"
#include "engine/base/format_text.h"
#include "engine/base/functions.h"
#include "engine/base/invariant.h"
#include "engine/base/json/read_json.h"
#include "engine/base/sha256.h"
#include "engine/base/text.h"
#include "engine/base/version.h"
#include "engine/training/checkpoint/checkpoint_json.h"
#include "engine/training/checkpoint/tensor_file.h"

namespace rondo {

namespace json = boost::json;

namespace {

constexpr std::size_t kDigest = 32;  // bytes
constexpr const char* kDigestName = "sha256";
constexpr const char* kCommon = "all/";
constexpr const char* kInitial = "initial";
constexpr const char* kFinal = "final";
constexpr const char* kInFlight = "replay/";
constexpr const char* kMoment = "moment/";
constexpr const char* kFormat = "rondo checkpoint";

std::string prefixOf(std::size_t rank) {
    return std::to_string(rank) + "/";
}

/// Calls `visit` for each tensor in the order of the file.
void eachTensor(const Checkpoint& checkpoint,
                FunctionRef<void(const std::string& name, const std::vector<float>& values)> visit) {
    const RankStates& states = checkpoint.states;
    for (const auto& [name, values] : states.common.floats) visit(kCommon + name, values);
    for (std::size_t rank = 0; rank < states.own.size(); ++rank)
        for (const auto& [name, values] : states.own[rank].floats) visit(prefixOf(rank) + name, values);
    if (!checkpoint.initialWeights.empty()) visit(kInitial, checkpoint.initialWeights);
    if (!checkpoint.finalWeights.empty()) visit(kFinal, checkpoint.finalWeights);
    for (std::size_t rank = 0; checkpoint.replay && rank < checkpoint.replay->workers.size(); ++rank)
        for (const auto& [name, values] : checkpoint.replay->workers[rank].tensors.floats)
            visit(kInFlight + prefixOf(rank) + name, values);
    if (checkpoint.moment)
        eachTensor(*checkpoint.moment, [&](const std::string& name, const std::vector<float>& values) {
            visit(kMoment + name, values);
        });
}

const char* versionOf(const Checkpoint& checkpoint) {
    if (checkpoint.moment) return "3";
    return overlapsSteps(checkpoint.spec) ? "2" : "1";
}

json::object described(const char* type, std::size_t elements, std::size_t begin, std::size_t bytes) {
    return {{"dtype", type}, {"shape", {elements}}, {"data_offsets", {begin, begin + bytes}}};
}

json::object headerOf(const Checkpoint& checkpoint, const CheckpointMetadata& metadata) {
    json::object header;
    header["__metadata__"] = {{"format", kFormat},
                              {"version", versionOf(checkpoint)},
                              {kVersionKey, programVersion()},
                              {"device", usesGpu(checkpoint.spec) ? "cuda" : "cpu"},
                              {"libtorch", checkpoint.libTorch},
                              {"checkpoint", json::serialize(plainToJson(checkpoint))}};
    for (const auto& [key, text] : metadata) header["__metadata__"].as_object()[key] = text;
    std::size_t offset = 0;
    eachTensor(checkpoint, [&](const std::string& name, const std::vector<float>& values) {
        const std::size_t bytes = values.size() * sizeof(float);
        checkInvariant(!header.contains(name), "the entries of a rank's state have different names");
        header[name] = described("F32", values.size(), offset, bytes);
        offset += bytes;
    });
    header[kDigestName] = described("U8", kDigest, offset, kDigest);
    return header;
}

std::array<std::byte, kDigest> digestOf(const std::string& hexadecimal) {
    std::array<std::byte, kDigest> digest;
    const auto value = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
    for (std::size_t i = 0; i < kDigest; ++i)
        digest[i] = static_cast<std::byte>(value(hexadecimal[2 * i]) * 16 + value(hexadecimal[2 * i + 1]));
    return digest;
}

using ByteWriter = FunctionRef<void(std::span<const std::byte>)>;

/// Writes the header, the bytes that `putTensors` passes on, and the checksum of both.
void encodeWithChecksum(const json::object& header, FunctionRef<void(ByteWriter)> putTensors,
                        ByteWriter write) {
    Sha256 hash;
    const auto put = [&](std::span<const std::byte> bytes) {
        hash.add(bytes);
        write(bytes);
    };
    std::string text = json::serialize(header);
    text.resize((text.size() + 7) / 8 * 8, ' ');  // the data starts aligned
    std::array<std::byte, 8> length;
    for (std::size_t i = 0; i < length.size(); ++i)
        length[i] = static_cast<std::byte>(text.size() >> (8 * i));
    put(length);
    put(std::as_bytes(std::span(text)));
    putTensors(put);
    write(digestOf(hash.end()));
}

void encodeTo(const Checkpoint& checkpoint, const CheckpointMetadata& metadata, ByteWriter write) {
    const auto putTensors = [&](ByteWriter put) {
        eachTensor(checkpoint, [&](const std::string&, const std::vector<float>& values) {
            put(std::as_bytes(std::span(values)));
        });
    };
    encodeWithChecksum(headerOf(checkpoint, metadata), putTensors, write);
}

// Reading. Errors are thrown as BadInput, with the byte as `where` if it is known.

[[noreturn]] void damaged(const std::string& what) {
    throw BadInput(Problem{"", what});
}
[[noreturn]] void damagedAt(std::size_t byte, const std::string& what) {
    throw BadInput(Problem{"byte " + std::to_string(byte), what});
}

json::object parsedObject(std::string_view text, const char* what) {
    JsonText read = readJson(text);
    if (read.error == json::error::extra_data) damagedAt(read.at, std::string("extra data after ") + what);
    if (!read) damagedAt(read.at, std::string(what) + " is not JSON: " + read.error.message());
    if (!read.value.is_object()) damagedAt(0, std::string(what) + " is not an object");
    return std::move(read.value.get_object());
}

struct Header {
    std::string plain;                        ///< JSON of all that isn't floats
    std::vector<TensorFile::Tensor> tensors;  ///< in the order of their bytes, without gaps or the digest
};

/// `start`: as much of the file as there is, or its header at least.
Header headerFrom(std::span<const std::byte> start, std::uint64_t fileSize) {
    const std::size_t length = tensorHeaderLength(start, fileSize);
    TensorHeader all = readTensorHeader({reinterpret_cast<const char*>(start.data()) + 8, length}, fileSize);
    const auto entry = [&](const char* key) {
        const auto found = all.metadata.find(key);
        if (found == all.metadata.end()) damaged(std::string("not a checkpoint: it has no \"") + key + "\"");
        return std::move(found->second);
    };
    if (entry("format") != kFormat) damaged("not a Rondo checkpoint");
    if (const std::string version = entry("version"); version != "1" && version != "2" && version != "3")
        damaged("the checkpoint has format version " + version + ", but this Rondo reads versions 1 to 3");
    std::uint64_t end = 8 + length;
    for (const TensorFile::Tensor& tensor : all.tensors) {
        if (tensor.begin != end) damagedAt(end, "unexpected bytes before tensor " + tensor.name);
        if (tensor.shape.size() != 1 || tensor.type != (tensor.name == kDigestName ? "U8" : "F32"))
            damaged("tensor " + tensor.name + " has the wrong dtype or shape for a checkpoint");
        end = tensor.begin + tensor.bytes;
    }
    if (end != fileSize) damagedAt(end, "unexpected bytes after the last tensor");
    if (all.tensors.empty() || all.tensors.back().name != kDigestName || all.tensors.back().bytes != kDigest)
        damaged("the last tensor is not the \"sha256\" checksum");
    all.tensors.pop_back();
    return {entry("checkpoint"), std::move(all.tensors)};
}

/// The state a tensor belongs to, and its name there.
std::pair<RankState*, std::string> placeOf(Checkpoint& checkpoint, const std::string& name) {
    RankStates& states = checkpoint.states;
    if (name.starts_with(kCommon)) return {&states.common, name.substr(std::strlen(kCommon))};
    const bool inFlight = checkpoint.replay && name.starts_with(kInFlight);
    std::size_t rank = 0;
    const char* const end = name.data() + name.size();
    const auto [after, error] =
        std::from_chars(name.data() + (inFlight ? std::strlen(kInFlight) : 0), end, rank);
    if (error != std::errc() || after == end || *after != '/' ||
        rank >= (inFlight ? checkpoint.replay->workers.size() : states.own.size()))
        damaged("tensor \"" + name + "\" belongs to no rank");
    return {inFlight ? &checkpoint.replay->workers[rank].tensors : &states.own[rank],
            std::string(after + 1, end)};
}

}  // namespace

std::vector<std::byte> encodeCheckpoint(const Checkpoint& checkpoint) {
    std::vector<std::byte> bytes;
    encodeTo(checkpoint, {},
             [&](std::span<const std::byte> more) { bytes.insert(bytes.end(), more.begin(), more.end()); });
    return bytes;
}

Problems writeCheckpoint(const std::string& file, const Checkpoint& checkpoint,
                         const CheckpointMetadata& metadata) {
    AtomicFile out(file);
    encodeTo(checkpoint, metadata, [&](std::span<const std::byte> bytes) { out.write(bytes); });
    return out.finish();
}

namespace {

void verifyChecksum(std::span<const std::byte> bytes) {
    const auto before = bytes.first(bytes.size() - kDigest), digest = bytes.last(kDigest);
    const auto right = digestOf(sha256(before));
    if (!std::equal(digest.begin(), digest.end(), right.begin()))
        damagedAt(before.size(), "the SHA-256 checksum does not match; the file is damaged or was modified");
}

Checkpoint decoded(std::span<const std::byte> bytes) {
    const Header header = headerFrom(bytes, bytes.size());
    verifyChecksum(bytes);
    Checkpoint checkpoint = plainFromJson(parsedObject(header.plain, "the checkpoint in the header"));
    const auto moment = checkpoint.moment ? std::make_shared<Checkpoint>(*checkpoint.moment) : nullptr;
    checkpoint.moment = moment;
    for (const TensorFile::Tensor& tensor : header.tensors) {
        std::vector<float> values(static_cast<std::size_t>(tensor.elements()));
        if (!values.empty())
            std::memcpy(values.data(), bytes.data() + tensor.begin, values.size() * sizeof(float));
        if (tensor.name == kInitial || tensor.name == kFinal) {
            (tensor.name == kInitial ? checkpoint.initialWeights : checkpoint.finalWeights) =
                std::move(values);
            continue;
        }
        const auto [state, name] = moment && tensor.name.starts_with(kMoment)
                                       ? placeOf(*moment, tensor.name.substr(std::strlen(kMoment)))
                                       : placeOf(checkpoint, tensor.name);
        state->floats.emplace_back(name, std::move(values));
    }
    return checkpoint;
}

Problems inFile(Problems problems, const std::string& file) {
    for (Problem& problem : problems)
        problem.where = problem.where.empty() ? file : file + ": " + problem.where;
    return problems;
}

/// Reads the header first, so that no memory is allocated for a large file that isn't a checkpoint.
class CheckpointInput {
  public:
    explicit CheckpointInput(const std::string& file) {
        std::error_code error;
        if (!std::filesystem::is_regular_file(file, error)) damaged("no such file");
        // The size of the opened file: another one may replace it by name at any time.
        in_.open(file, std::ios::binary | std::ios::ate);
        const std::streamoff end = in_ ? std::streamoff(in_.tellg()) : -1;
        if (end < 0) damagedAt(0, "can't be read");
        size_ = static_cast<std::size_t>(end);
        in_.seekg(0);
        readUpTo(std::min<std::size_t>(size_, 8));
        readUpTo(8 + tensorHeaderLength(bytes_, size_));
        plain_ = headerFrom(bytes_, size_).plain;
    }
    Checkpoint withoutFloats() const {
        return plainFromJson(parsedObject(plain_, "the checkpoint in the header"));
    }
    Checkpoint whole() {
        readUpTo(size_);
        return decoded(bytes_);
    }
    void writeWith(const CheckpointMetadata& metadata, ByteWriter write) {
        const std::size_t headerEnd = bytes_.size();
        readUpTo(size_);
        verifyChecksum(bytes_);
        json::object header =
            parsedObject({reinterpret_cast<const char*>(bytes_.data()) + 8, headerEnd - 8}, "the header");
        json::object entries;
        for (const auto& [key, text] : header.at("__metadata__").as_object())
            if (!key.starts_with("rondo_") || key == kVersionKey) entries[key] = text;
        for (const auto& [key, text] : metadata) entries[key] = text;
        header["__metadata__"] = std::move(entries);
        const auto tensors = std::span(bytes_).subspan(headerEnd, size_ - headerEnd - kDigest);
        encodeWithChecksum(header, [&](ByteWriter put) { put(tensors); }, write);
    }

  private:
    void readUpTo(std::size_t end) {
        const std::size_t have = bytes_.size();
        bytes_.resize(end);
        if (!in_.read(reinterpret_cast<char*>(bytes_.data() + have),
                      static_cast<std::streamsize>(end - have)))
            damagedAt(have, "can't be read");
    }

    std::ifstream in_;
    std::size_t size_ = 0;
    std::vector<std::byte> bytes_;
    std::string plain_;
};

}  // namespace

Result<Checkpoint> decodeCheckpoint(std::span<const std::byte> bytes) {
    try {
        return decoded(bytes);
    } catch (const BadInput& problem) {
        return problem.problems();
    }
}

Problems replaceCheckpointMetadata(const std::string& file, const CheckpointMetadata& metadata) {
    try {
        AtomicFile out(file);
        CheckpointInput(file).writeWith(metadata,
                                        [&](std::span<const std::byte> bytes) { out.write(bytes); });
        return out.finish();
    } catch (const BadInput& problem) {
        return inFile(problem.problems(), file);
    }
}

std::string checksumOfCheckpoint(const std::string& file) {
    std::error_code unknown;
    if (!std::filesystem::is_regular_file(file, unknown)) return {};
    std::array<char, kDigest> digest{};
    std::ifstream in(file, std::ios::binary);
    if (!in.seekg(-std::ssize(digest), std::ios::end).read(digest.data(), std::ssize(digest))) return {};
    std::string text;
    for (const char byte : digest) text += formatText("{:02x}", static_cast<unsigned char>(byte));
    return text;
}

Result<Checkpoint> readCheckpointHeader(const std::string& file) {
    try {
        return CheckpointInput(file).withoutFloats();
    } catch (const BadInput& problem) {
        return inFile(problem.problems(), file);
    }
}

Result<Checkpoint> readCheckpoint(const std::string& file) {
    try {
        return CheckpointInput(file).whole();
    } catch (const BadInput& problem) {
        return inFile(problem.problems(), file);
    }
}

}  // namespace rondo
