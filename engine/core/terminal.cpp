#include "engine/core/terminal.h"

#include <unistd.h>

#include <array>
#include <cstdio>
#include <iostream>
#include <mutex>

#include "engine/core/text.h"
#include "engine/platform/descriptors.h"

namespace rondo {

namespace {

/// The length of the unfinished UTF-8 sequence at the end of `text`; 0 if there is none.
std::size_t unfinishedUtf8Bytes(std::string_view text) {
    for (std::size_t length = 1; length <= 3 && length <= text.size(); ++length) {
        const auto byte = static_cast<unsigned char>(text[text.size() - length]);
        if ((byte & 0xC0) == 0x80) continue;
        const std::size_t needed = byte >= 0xF0 ? 4 : byte >= 0xE0 ? 3 : byte >= 0xC0 ? 2 : 1;
        return needed > length ? length : 0;
    }
    return 0;
}

/// A C stream that escapes what it writes to a descriptor, and the buffer of a C++ stream on top of it.
class EscapingStream final : public std::streambuf {
  public:
    EscapingStream(int descriptor, int buffering)
        : descriptor_(descriptor), file_(platform::openFilteredStream(this, [](void* self, auto bytes) {
              return static_cast<EscapingStream*>(self)->write(bytes);
          })) {
        std::setvbuf(file_, nullptr, buffering, BUFSIZ);
    }
    std::FILE* file() const { return file_; }

  private:
    /// The C library holds the stream's lock, and may split its buffer in the middle of a character.
    bool write(std::string_view bytes) {
        pending_ += bytes;
        const std::size_t complete = pending_.size() - unfinishedUtf8Bytes(pending_);
        const std::string escaped = escapeControls(std::string_view(pending_).substr(0, complete));
        pending_.erase(0, complete);
        return platform::writeAll(descriptor_, escaped);
    }
    std::streamsize xsputn(const char* text, std::streamsize size) override {
        return static_cast<std::streamsize>(std::fwrite(text, 1, static_cast<std::size_t>(size), file_));
    }
    int_type overflow(int_type c) override { return c == traits_type::eof() ? 0 : std::fputc(c, file_); }
    int sync() override { return std::fflush(file_); }

    const int descriptor_;
    std::FILE* const file_;
    std::string pending_;
};

}  // namespace

bool isControlCharacter(char32_t c) {
    return c < 0x20 || (c >= 0x7F && c < 0xA0) || c == 0x061C || c == 0x200E || c == 0x200F ||
           (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
}

std::string escapeControls(std::string_view text) {
    std::string escaped;
    escaped.reserve(text.size());
    while (!text.empty()) {
        const char32_t c = takeCharacter(text);
        if (!isControlCharacter(c) || c == '\n' || c == '\t') {
            appendCharacter(escaped, c);
            continue;
        }
        std::array<char, 16> code{};
        std::snprintf(code.data(), code.size(), "\\u%04x", static_cast<unsigned>(c));
        escaped += code.data();
    }
    return escaped;
}

void guardStandardStreams() {
    static std::once_flag guarded;
    std::call_once(guarded, [] {
        std::fflush(stdout);
        // Never destroyed: the C library flushes its streams after all destructors have run.
        static auto* const output =
            new EscapingStream(STDOUT_FILENO, ::isatty(STDOUT_FILENO) != 0 ? _IOLBF : _IOFBF);
        static auto* const errors = new EscapingStream(STDERR_FILENO, _IONBF);
        platform::replaceStandardStreams(output->file(), errors->file());
        std::cout.rdbuf(output);
        std::cerr.rdbuf(errors);
        std::clog.rdbuf(errors);
    });
}

void showStatusLine(std::string_view text) {
    platform::writeAll(STDERR_FILENO, "\r\033[K" + escapeControls(text));
}

bool writeData(int descriptor, std::string_view bytes) {
    if (::isatty(descriptor) == 0) return platform::writeAll(descriptor, bytes);
    std::string text;  // without the "\r" of CSV's line ends
    for (std::size_t i = 0; i < bytes.size(); ++i)
        if (!bytes.substr(i).starts_with("\r\n")) text += bytes[i];
    return platform::writeAll(descriptor, escapeControls(text));
}

}  // namespace rondo
