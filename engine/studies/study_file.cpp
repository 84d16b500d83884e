#include "engine/studies/study_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "engine/base/atomic_file.h"
#include "engine/base/platform/descriptors.h"

namespace rondo {

namespace {

/// False if the previous owner of the lock has removed its file meanwhile.
bool isStillNamed(int descriptor, const std::string& file) {
    struct stat opened{}, named{};
    return ::fstat(descriptor, &opened) != 0 ||
           (::stat(file.c_str(), &named) == 0 && opened.st_ino == named.st_ino);
}

std::optional<Study> studyOrDamageIn(const std::string& file) {
    try {
        std::optional<Study> study = readStudy(file);
        return study && study->isSweep() ? std::move(study) : std::nullopt;
    } catch (const BadInput&) {
        return Study{};
    }
}

}  // namespace

StudyFile::StudyFile(const std::string& file) : file_(AtomicFile::targetOf(file)) {
    namespace fs = std::filesystem;
    constexpr std::size_t kMaxNameBytes = 200;
    const fs::path path(file_);
    if (std::error_code error;
        platform::descriptorNamed(file_) || (fs::exists(path, error) && !fs::is_regular_file(path, error)))
        return;
    lock_ =
        (path.parent_path() / ('.' + path.filename().string().substr(0, kMaxNameBytes) + ".lock")).string();
    // A file system without locks leaves the study unprotected.
    while ((descriptor_ = ::open(lock_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666)) >= 0) {
        const bool isTaken = ::flock(descriptor_, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
        if (!isTaken && isStillNamed(descriptor_, lock_)) return;
        ::close(descriptor_);
        if (isTaken)
            throw BadInput(
                Problem{file, "another program is writing this study; wait for it, or choose another file"});
    }
}

StudyFile::~StudyFile() {
    if (descriptor_ < 0) return;
    ::unlink(lock_.c_str());
    ::close(descriptor_);
}

std::optional<Study> StudyFile::presentStudy() const {
    return canBeReplaced() ? studyOrDamageIn(file_) : std::nullopt;
}

std::string StudyFile::setAside() const {
    const std::filesystem::path path(file_);
    const std::filesystem::path kept =
        newFileName((path.parent_path() / path.stem()).string() + "-earlier", path.extension().string());
    std::error_code error;
    std::filesystem::rename(path, kept, error);
    if (error)
        throw BadInput(Problem{file_, "it has another study, which cannot be kept as " + kept.string() +
                                          ": " + error.message()});
    return kept.filename().string();
}

void StudyFile::dropReplaced(const Study& complete, std::size_t finished) const {
    namespace fs = std::filesystem;
    const fs::path kept = fs::path(file_).parent_path() / fs::path(complete.replaces).filename();
    std::error_code error;
    if (complete.replaces.empty() || fs::equivalent(kept, file_, error)) return;
    const std::optional<Study> earlier = studyOrDamageIn(kept.string());
    const auto hasFinished = [](const Study::Run& run) { return run.report.status == RunState::Finished; };
    if (earlier && isSameStudy(*earlier, complete) &&
        std::cmp_less_equal(std::ranges::count_if(earlier->runs, hasFinished), finished))
        fs::remove(kept, error);
}

Problems StudyFile::write(const std::string& text) const {
    AtomicFile out(file_);
    out.write(std::as_bytes(std::span(text)));
    return out.finish();
}

bool isSameStudy(const Study& a, const Study& b) {
    return a.plan.hasSameRuns(b.plan) && a.plan.shard == b.plan.shard && haveSameContents(a.inputs, b.inputs);
}

}  // namespace rondo
