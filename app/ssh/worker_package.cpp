#include "app/ssh/worker_package.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <sstream>
#include <stdexcept>

#include "engine/base/plain_words.h"
#include "engine/base/platform/process.h"
#include "engine/base/scratch_folder.h"
#include "engine/base/sha256.h"
#include "engine/base/version.h"

namespace rondo::cli {

namespace {

namespace fs = std::filesystem;

std::string outputOf(const std::vector<std::string>& command, const std::stop_token& stop, int output = -1) {
    platform::Subprocess process(command, output);
    std::string text = process.readAll(stop);
    if (!process.succeeded())
        throw std::runtime_error("this computer cannot pack the worker: " + plainWords(text, 200));
    return text;
}

/// The parts of glibc only work with their own loader.
std::string placeInArchive(const std::string& library) {
    constexpr std::array kGlibc{"libc",       "libm",      "libmvec", "libdl", "librt",
                                "libpthread", "libresolv", "libutil", "libanl"};
    if (library.starts_with("ld-") || library.starts_with("ld64.")) return "glibc/loader";
    return (std::ranges::count(kGlibc, library.substr(0, library.find(".so"))) > 0 ? "glibc/" : "lib/") +
           library;
}

}  // namespace

std::string WorkerPackage::name(const std::stop_token& stop) {
    const std::lock_guard lock(listMutex_);
    if (!name_.empty()) return name_;
    const std::string program = platform::executablePath();
    files_ = {{"rondo-trainer", program}};
    std::istringstream listing(outputOf({"env", "-u", "LD_PRELOAD", "ldd", program}, stop));
    for (std::string line; std::getline(listing, line);) {
        const std::size_t begin = line.find('/'), end = line.rfind(" (0x");
        if (begin == std::string::npos || end == std::string::npos) continue;
        const fs::path file = line.substr(begin, end - begin);
        files_[placeInArchive(file.filename())] = file;
    }
    std::ostringstream facts;
    for (const auto& [place, file] : files_)
        facts << place << ' ' << fs::file_size(file) << ' '
              << fs::last_write_time(file).time_since_epoch().count();
    for (const auto& [place, file] : files_) unpackedBytes_ += static_cast<std::int64_t>(fs::file_size(file));
    name_ =
        std::string(programVersion()) + '-' + sha256(std::as_bytes(std::span(facts.view()))).substr(0, 12);
    return name_;
}

std::int64_t WorkerPackage::pack(const std::stop_token& stop) {
    const std::lock_guard lock(packMutex_);
    if (size_ > 0) return size_;
    const ScratchFolder scratch("worker");
    const std::string& folder = scratch.path();
    for (const auto& [place, file] : files_) {
        const fs::path link = fs::path(folder) / place;
        fs::create_directories(link.parent_path());
        fs::create_symlink(file, link);
    }
    const std::string file = folder + "/archive";
    archive_.reset(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (archive_.get() < 0) throw std::system_error(errno, std::generic_category(), file);
    fs::remove(file);
    // gzip, because a minimal system can unpack nothing else.
    outputOf({"tar", "--create", "--file=-", "--dereference", "--use-compress-program=gzip -2", "--directory",
              folder, "."},
             stop, archive_.get());
    size_ = ::lseek(archive_.get(), 0, SEEK_END);
    return size_;
}

std::string WorkerPackage::pieceAt(std::int64_t offset) const {
    std::string piece(std::size_t{256} << 10, '\0');
    const ssize_t size = ::pread(archive_.get(), piece.data(), piece.size(), offset);
    if (size <= 0) throw std::runtime_error("this computer cannot read the packed worker");
    piece.resize(static_cast<std::size_t>(size));
    return piece;
}

}  // namespace rondo::cli
