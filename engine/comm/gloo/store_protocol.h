#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

namespace rondo {

// The protocol of c10d's TCPStore. A request is one byte that names it, followed by its arguments: 8-byte
// numbers in this computer's byte order, and texts preceded by their length. A response consists of numbers,
// texts or a single byte.

/// A client of LibTorch 2.2 or later (`Current`) starts with a greeting. A client of LibTorch 1.13 or 2.0
/// (`Legacy`) does not, numbers its requests differently, and has none after DeleteKey.
enum class StoreDialect { Legacy, Current };

/// The values are the request bytes of the current dialect.
enum class StoreRequest : std::uint8_t {
    Set = 1,      ///< key, value
    CompareSet,   ///< key, expected, desired → the value afterwards
    Get,          ///< key → value
    Add,          ///< key, number → the sum
    Check,        ///< count, keys → kStoreHasAll or kStoreLacksSome
    Wait,         ///< count, keys → kStoreHasAll, once all of them exist
    CountKeys,    ///< → number
    DeleteKey,    ///< key → the number of deleted keys
    Append,       ///< key, value
    MultiGet,     ///< count, keys → values
    MultiSet,     ///< count, pairs of key and value
    CancelWait,   ///< → kStoreWaitCancelled
    Ping,         ///< 4 bytes → the same bytes
    QueuePush,    ///< key, value
    QueuePop,     ///< key → the length of the queue, then its first value unless it is empty
    QueueLength,  ///< key → number
    ListKeys,     ///< → count, keys
    Barrier       ///< key, world size → kStoreHasAll, once that many clients have arrived
};
inline constexpr char kStoreHasAll = 0, kStoreLacksSome = 1, kStoreWaitCancelled = 1;

/// The legacy dialect counts from 0, and has WATCH_KEY (7), which is not served, before DeleteKey.
inline char byteOf(StoreRequest request, StoreDialect dialect) {
    const bool shifted = dialect == StoreDialect::Legacy && request < StoreRequest::DeleteKey;
    return static_cast<char>(static_cast<int>(request) - (shifted ? 1 : 0));
}
inline std::optional<StoreRequest> requestOf(char byte, StoreDialect dialect) {
    const auto last = dialect == StoreDialect::Legacy ? StoreRequest::DeleteKey : StoreRequest::Barrier;
    for (int number = 1; number <= static_cast<int>(last); ++number)
        if (const auto request = static_cast<StoreRequest>(number); byteOf(request, dialect) == byte)
            return request;
    return std::nullopt;
}

/// The first bytes from a client of the current dialect: request 0 (VALIDATE) with a magic number.
inline std::string storeGreeting() {
    constexpr std::uint32_t kMagic = 0x3C85F7CE;
    std::string bytes(1 + sizeof kMagic, '\0');
    std::memcpy(&bytes[1], &kMagic, sizeof kMagic);
    return bytes;
}

inline void putNumber(std::string& out, std::uint64_t value) {
    char bytes[sizeof value];
    std::memcpy(bytes, &value, sizeof value);
    out.append(bytes, sizeof value);
}
inline void putText(std::string& out, std::string_view text) {
    putNumber(out, text.size());
    out += text;
}

/// Reads the arguments of a request. Once one is incomplete or invalid, nothing more is read.
class StoreReader {
  public:
    explicit StoreReader(std::string_view bytes) : bytes_(bytes) {}
    std::uint64_t number() {
        std::uint64_t value = 0;
        const std::string_view here = bytes(sizeof value);
        if (whole_) std::memcpy(&value, here.data(), sizeof value);
        return value;
    }
    /// A text. One longer than `most` is invalid, so its end isn't waited for.
    std::string_view text(std::size_t most) {
        const std::uint64_t size = number();
        if (whole_ && size > most) valid_ = whole_ = false;
        return bytes(static_cast<std::size_t>(size));
    }
    /// The next `size` bytes, or none if fewer have arrived.
    std::string_view bytes(std::size_t size) {
        whole_ = whole_ && size <= bytes_.size() - taken_;
        if (!whole_) return {};
        taken_ += size;
        return bytes_.substr(taken_ - size, size);
    }
    bool whole() const { return whole_; }
    bool valid() const { return valid_; }
    std::size_t taken() const { return taken_; }

  private:
    const std::string_view bytes_;
    std::size_t taken_ = 0;
    bool whole_ = true, valid_ = true;
};

}  // namespace rondo
