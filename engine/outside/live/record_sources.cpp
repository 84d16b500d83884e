#include "engine/outside/live/record_sources.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <regex>

#include "engine/base/result.h"
#include "engine/base/scope_exit.h"

namespace rondo::live {

namespace {

constexpr std::size_t kReadBytes = 1 << 16;

Micros unixMicros() {
    return std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1);
}

/// Passes on whole lines, and drops those that are too long without keeping them in memory.
class LineSplitter {
  public:
    void add(std::string_view bytes, JobRecords& records) {
        while (!bytes.empty()) {
            const std::size_t end = bytes.find('\n');
            if (line_.size() <= kMaxRecordBytes) line_ += bytes.substr(0, end);
            if (end == std::string_view::npos) return;
            records.take(std::exchange(line_, {}));
            bytes.remove_prefix(end + 1);
        }
    }

  private:
    std::string line_;
};

/// In the order in which they must be read: a launcher's end implies that its ranks' files are complete, and
/// a heartbeat that the steps before it are.
std::vector<std::string> recordFilesIn(const std::string& folder) {
    constexpr std::size_t kMaxEntries = 200'000;
    std::vector<std::string> names;
    std::error_code error;
    std::size_t entries = 0;
    for (std::filesystem::directory_iterator entry(folder, error), end;
         entry != end && entries++ < kMaxEntries; entry.increment(error))
        if (std::string name = entry->path().filename(); isRecordFile(name)) names.push_back(std::move(name));
    std::ranges::sort(names, {}, [](std::string_view name) {
        const std::size_t kind = name.rfind('-', name.rfind('-') - 1) + 1;
        return std::tuple(name.front() != 'l', std::string_view("kbs").find(name[kind]), name.size(), name);
    });
    return names;
}

class FolderSource final : public RecordSource {
  public:
    explicit FolderSource(std::string folder) : folder_(std::move(folder)) {}

    bool readInto(JobRecords& records) override {
        const Micros began = unixMicros();
        std::map<std::string, File> present;
        for (const std::string& name : recordFilesIn(folder_))
            read(folder_ + '/' + name, present[name] = std::move(files_[name]), records);
        files_ = std::move(present);
        records.endPass(began);
        return true;
    }
    std::string profileFolder() const override { return folder_ + "/profile"; }

  private:
    struct File {
        off_t offset = 0;
        LineSplitter lines;
    };

    /// NFS shows what another host has appended only to a file that is opened again.
    static void read(const std::string& path, File& file, JobRecords& records) {
        constexpr off_t kMaxFileBytes = 64 << 20;
        const int descriptor = ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        if (descriptor < 0 && errno == EACCES) throw BadInput(Problem{path, std::strerror(errno)});
        if (descriptor < 0) return;
        const ScopeExit close([descriptor] { ::close(descriptor); });
        struct stat status {};
        if (::fstat(descriptor, &status) != 0 || !S_ISREG(status.st_mode)) return;
        if (status.st_size > kMaxFileBytes)
            throw BadInput(Problem{path, "is larger than 64 MB, so rondo_watch.py has not written it"});
        try {
            for (std::array<char, kReadBytes> bytes; file.offset < status.st_size;) {
                const ssize_t count = ::pread(descriptor, bytes.data(), bytes.size(), file.offset);
                if (count <= 0) return;
                file.offset += count;
                file.lines.add({bytes.data(), static_cast<std::size_t>(count)}, records);
            }
        } catch (const BadInput& bad) {
            throw BadInput(Problem{path, bad.what()});
        }
    }

    const std::string folder_;
    std::map<std::string, File> files_;
};

class PipeSource final : public RecordSource {
  public:
    explicit PipeSource(int descriptor) : descriptor_(descriptor) {}

    bool readInto(JobRecords& records) override {
        constexpr int kMaxReads = 1024, kPatienceMs = 10;
        pollfd input{descriptor_, POLLIN, 0};
        for (int reads = 0; reads<kMaxReads&& ::poll(&input, 1, kPatienceMs)> 0; ++reads) {
            std::array<char, kReadBytes> bytes;
            const ssize_t count = ::read(descriptor_, bytes.data(), bytes.size());
            if (count > 0)
                lines_.add({bytes.data(), static_cast<std::size_t>(count)}, records);
            else if (count == 0 || (errno != EINTR && errno != EAGAIN))
                return end(records);
        }
        return true;
    }

  private:
    static bool end(JobRecords& records) {
        if (!records.hasHeader())
            throw BadInput(Problem{"standard input",
                                   "no records arrived; expected the output of "
                                   "`python3 rondo_watch.py send FOLDER`"});
        records.endPass(records.passes() > 0 ? records.now() : unixMicros());
        return false;
    }

    const int descriptor_;
    LineSplitter lines_;
};

}  // namespace

bool isRecordFile(std::string_view name) {
    static const std::regex kName(R"((launcher|rank\d{1,9})-\d{1,19}-(kept|beats|steps)-\d{1,9}\.jsonl)");
    return name.ends_with(".jsonl") && std::regex_match(name.begin(), name.end(), kName);
}

bool isRecordFolder(const std::string& path) {
    return !recordFilesIn(path).empty();
}

std::unique_ptr<RecordSource> recordsInFolder(std::string folder) {
    return std::make_unique<FolderSource>(std::move(folder));
}

std::unique_ptr<RecordSource> recordsInPipe(int descriptor) {
    return std::make_unique<PipeSource>(descriptor);
}

}  // namespace rondo::live
