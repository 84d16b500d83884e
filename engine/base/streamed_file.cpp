#include "engine/base/streamed_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "engine/base/atomic_file.h"
#include "engine/base/platform/descriptors.h"
#include "engine/base/terminal.h"

namespace rondo {

namespace {

/// False only if another writer holds the lock. Retries, because isBeingWritten() takes it for a moment.
bool lockForStreaming(int descriptor) {
    for (int attempt = 0; attempt < 20; ++attempt) {
        if (::flock(descriptor, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK) return true;
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return false;
}

}  // namespace

Result<std::unique_ptr<StreamedFile>> StreamedFile::open(const std::string& file) {
    const auto inherited = platform::descriptorNamed(file);
    const int descriptor = inherited ? ::fcntl(*inherited, F_DUPFD_CLOEXEC, 0)
                                     : ::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    if (descriptor < 0) return Problem{file, "can't be written: " + std::generic_category().message(errno)};
    struct stat status {};
    const bool ownFile = !inherited && ::fstat(descriptor, &status) == 0 && S_ISREG(status.st_mode);
    if (ownFile && !lockForStreaming(descriptor)) {
        ::close(descriptor);
        return Problem{file, "is being written by another run; choose another file"};
    }
    // The size is read again under the lock, since another writer may have finished meanwhile.
    const bool hasContents = ownFile && ::fstat(descriptor, &status) == 0 && status.st_size > 0;
    return std::unique_ptr<StreamedFile>(
        new StreamedFile(AtomicFile::targetOf(file), descriptor, hasContents));
}

bool StreamedFile::isBeingWritten(const std::string& file) {
    // The check takes the lock for a moment, which another thread's check would mistake for a writer.
    static std::mutex checking;
    const std::lock_guard alone(checking);
    std::error_code error;
    if (!std::filesystem::is_regular_file(file, error)) return false;  // opening a FIFO would wake its writer
    const int descriptor = ::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (descriptor < 0) return false;
    // The probe is exclusive, so that it also fails on a shared lock.
    const bool locked = ::flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    ::close(descriptor);
    return locked;
}

bool StreamedFile::write(std::string_view bytes) {
    if (!waits_) return writeData(descriptor_, bytes) || fail();
    waiting_ += bytes;
    return true;
}

bool StreamedFile::replaceContents() {
    if (!waits_ || failed_) return !failed_;
    struct stat old {};
    if (::fstat(descriptor_, &old) != 0 ||
        std::rename(target_.c_str(), AtomicFile::partOf(target_).c_str()) != 0)
        return fail();
    waits_ = false;
    oldDescriptor_ =
        std::exchange(descriptor_, ::open(target_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (descriptor_ < 0 || !lockForStreaming(descriptor_)) return fail();
    ::fchmod(descriptor_, old.st_mode & 0777);
    return write(std::exchange(waiting_, {}));
}

bool StreamedFile::fail() {
    failed_ = true;
    if (oldDescriptor_ < 0) return false;
    const int error = errno;
    std::rename(AtomicFile::partOf(target_).c_str(), target_.c_str());
    // Closing the new file frees its space for the run's other outputs.
    ::close(std::exchange(descriptor_, std::exchange(oldDescriptor_, -1)));
    waits_ = true;
    errno = error;
    return false;
}

bool StreamedFile::close() {
    if (descriptor_ < 0) return true;
    // A network drive may report a full disk only here. Pipes and devices answer with EINVAL.
    const bool stored = ::fsync(descriptor_) == 0 || errno == EINVAL || fail();
    const int error = errno;
    if (oldDescriptor_ >= 0) {
        ::unlink(AtomicFile::partOf(target_).c_str());
        ::close(std::exchange(oldDescriptor_, -1));
    }
    ::flock(descriptor_, LOCK_UN);  // a process that was forked meanwhile has the file open, too
    if (::close(std::exchange(descriptor_, -1)) != 0) return false;
    errno = error;
    return stored;
}

std::string StreamedFile::failure(const std::string& what, int error) const {
    return what +
           (failed_ && hadContents_ ? " could not be written, so the previous file was kept: "
                                    : " is incomplete: ") +
           (error != 0 ? std::generic_category().message(error) : "writing failed");
}

}  // namespace rondo
