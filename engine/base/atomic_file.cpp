#include "engine/base/atomic_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include "engine/base/platform/descriptors.h"
#include "engine/base/platform/process.h"
#include "engine/base/terminal.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPart = ".part";

std::string folderOf(const std::string& file) {
    const std::string folder = fs::path(file).parent_path().string();
    return folder.empty() ? "." : folder;
}

/// Whether a process is writing this .part file: it then holds a lock. For a file without one,
/// it counts that the process still runs.
bool isWritten(const std::string& part, const std::string& process) {
    pid_t writer = 0;
    std::from_chars(process.data(), process.data() + process.size(), writer);
    if (writer != getpid() && platform::processName(writer).starts_with("rondo")) return true;
    const int descriptor = open(part.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    const bool locked = descriptor >= 0 && flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    if (descriptor >= 0) close(descriptor);
    return locked;
}

}  // namespace

std::string AtomicFile::targetOf(std::string file) {
    std::error_code error;
    // A pipe has no other name.
    if (platform::descriptorNamed(file) || (fs::exists(file, error) && !fs::is_regular_file(file, error)))
        return file;
    for (int links = 0; links < 40 && fs::is_symlink(file, error); ++links)
        file = (fs::path(file).parent_path() / fs::read_symlink(file, error)).string();
    return file;
}

std::optional<std::string> AtomicFile::whyUnwritable(const std::string& file) {
    const auto because = [&](int error) {
        return file + " can't be written: " + std::generic_category().message(error);
    };
    if (const auto descriptor = platform::descriptorNamed(file)) {
        const int flags = fcntl(*descriptor, F_GETFL);
        if (flags < 0 || (flags & O_ACCMODE) == O_RDONLY) return because(EBADF);
        return std::nullopt;
    }
    std::error_code error;
    const fs::path folder = fs::absolute(targetOf(file), error).parent_path();
    if (!fs::is_directory(folder, error)) return "no such folder: " + folder.string();
    struct stat present {};
    if (stat(file.c_str(), &present) == 0) {
        if (S_ISDIR(present.st_mode)) return file + " is a folder, not a file";
        if (S_ISSOCK(present.st_mode)) return because(ENXIO);
        if (access(file.c_str(), W_OK) != 0) return because(errno);
        if (!S_ISREG(present.st_mode)) return std::nullopt;  // opening a FIFO would wait for its reader
    } else if (errno != ENOENT) {
        return because(errno);
    }
    const AtomicFile trial(file);
    if (!trial.wrong_.empty()) return file + " can't be written in " + folder.string() + ": " + trial.wrong_;
    if (stat(trial.temporary_.c_str(), &present) != 0 && errno == ENAMETOOLONG) return because(errno);
    return std::nullopt;
}

void AtomicFile::removeLeftovers(const std::string& file) {
    const std::string place = targetOf(file), begin = fs::path(place).filename().string() + ".";
    std::error_code error;
    for (fs::directory_iterator entry(folderOf(place), error), end; !error && entry != end;
         entry.increment(error)) {
        const std::string name = entry->path().filename().string();
        if (!name.starts_with(begin) || !name.ends_with(kPart) || name.size() <= begin.size() + kPart.size())
            continue;
        const std::string process = name.substr(begin.size(), name.size() - begin.size() - kPart.size());
        if (process.find_first_not_of("0123456789") != std::string::npos) continue;
        const std::string part = entry->path().string();
        if (!isWritten(part, process)) unlink(part.c_str());
    }
}

std::string AtomicFile::partOf(const std::string& target) {
    // Two programs that write the same file must not write the same part.
    return target + "." + std::to_string(getpid()) + std::string(kPart);
}

AtomicFile::AtomicFile(const std::string& file) : file_(targetOf(file)), temporary_(partOf(file_)) {
    struct stat present {};
    const bool exists = stat(file_.c_str(), &present) == 0;
    if (const auto inherited = platform::descriptorNamed(file_)) {
        name_ = Name::Own;
        descriptor_ = fcntl(*inherited, F_DUPFD_CLOEXEC, 0);
    } else if (exists && !S_ISREG(present.st_mode)) {
        name_ = Name::Own;
        descriptor_ = ::open(file_.c_str(), O_WRONLY | O_CLOEXEC);
    } else {
        removeLeftovers(file_);
        descriptor_ = platform::openUnnamedFile(folderOf(file_));
        if (descriptor_ < 0) {
            name_ = Name::Temporary;
            descriptor_ = ::open(temporary_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
        }
        if (descriptor_ >= 0)
            flock(descriptor_, LOCK_EX | LOCK_NB);  // tells removeLeftovers() that it is being written
        if (descriptor_ >= 0 && exists) fchmod(descriptor_, present.st_mode & 0777);
    }
    if (descriptor_ < 0) fail();
}

AtomicFile::~AtomicFile() {
    if (descriptor_ < 0) return;
    close();
    if (name_ == Name::Temporary) unlink(temporary_.c_str());
}

void AtomicFile::fail() {
    if (wrong_.empty()) wrong_ = std::generic_category().message(errno);
}

void AtomicFile::close() {
    if (::close(descriptor_) != 0) fail();
    descriptor_ = -1;
}

void AtomicFile::write(std::span<const std::byte> bytes) {
    if (wrong_.empty() &&
        !writeData(descriptor_, {reinterpret_cast<const char*>(bytes.data()), bytes.size()}))
        fail();
}

/// rename() needs a name, so a file without one gets a temporary name first.
void AtomicFile::putInPlace() {
    if (name_ == Name::None) {
        if (!platform::linkUnnamedFile(descriptor_, temporary_)) return fail();
        name_ = Name::Temporary;
    }
    if (std::rename(temporary_.c_str(), file_.c_str()) != 0) return fail();
    name_ = Name::Own;
    // The name is stored in the folder, which has to reach the disk too.
    const int folder = open(folderOf(file_).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0) return;
    fsync(folder);
    ::close(folder);
}

Problems AtomicFile::finish() {
    if (wrong_.empty() && name_ != Name::Own) {
        if (fsync(descriptor_) != 0)
            fail();
        else
            putInPlace();
    }
    if (descriptor_ >= 0) close();
    if (wrong_.empty()) return {};
    if (name_ == Name::Temporary) unlink(temporary_.c_str());
    return {{file_, "can't be written: " + wrong_}};
}

std::string newFileName(const std::string& begin, const std::string& ending) {
    std::string name = begin + ending;
    std::error_code unknown;
    for (int i = 2; fs::exists(name, unknown); ++i)
        name.assign(begin).append("-").append(std::to_string(i)).append(ending);
    return name;
}

std::string newFileNameAtStep(const std::string& file, std::int64_t step) {
    const fs::path path(file);
    return newFileName((path.parent_path() / path.stem()).string() + "-step-" + std::to_string(step),
                       path.extension().string());
}

}  // namespace rondo
