#include "engine/outside/profiler/trace_files.h"

#include <zlib.h>

#include <cstring>
#include <filesystem>
#include <memory>
#include <set>

#include "engine/base/plain_words.h"
#include "engine/outside/profiler/assemble_job.h"
#include "engine/outside/profiler/rank_reader.h"

namespace rondo::profiler {

namespace {

namespace fs = std::filesystem;

/// zlib passes a file that is not gzipped through unchanged.
class MaybeGzipped {
  public:
    explicit MaybeGzipped(const std::string& file) : file_(gzopen(file.c_str(), "rbe"), gzclose) {
        if (file_) gzbuffer(file_.get(), 1 << 16);
    }
    bool isOpen() const { return file_ != nullptr; }
    /// Damage ends the text, like a truncation.
    std::size_t read(std::span<char> buffer) {
        return static_cast<std::size_t>(
            std::max(0, gzread(file_.get(), buffer.data(), static_cast<unsigned>(buffer.size()))));
    }
    double bytesRead() const { return static_cast<double>(gzoffset(file_.get())); }

  private:
    std::unique_ptr<gzFile_s, int (*)(gzFile)> file_;
};

bool beginsLikeTrace(const std::string& file) {
    std::string start(1 << 14, '\0');
    MaybeGzipped(file).read(start);
    const auto has = [&](const char* key) { return start.find(key) != std::string::npos; };
    const bool isJson = start.find_first_of("{[") == start.find_first_not_of(" \t\r\n\xEF\xBB\xBF");
    return isJson && (has("\"traceEvents\"") || has("\"deviceProperties\"") || has("\"distributedInfo\"") ||
                      (has("\"ph\"") && has("\"ts\"")));
}

/// The JSON files among the first `maxEntries` entries of a folder and its subfolders.
std::vector<std::string> jsonFilesIn(const std::string& folder, std::size_t maxEntries) {
    std::vector<std::string> files;
    std::error_code error, ignored;
    fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied, error);
    for (; entry != fs::end(entry) && maxEntries-- > 0; entry.increment(error)) {
        const std::string name = entry->path().filename();
        if (name.starts_with('.') || entry.depth() >= kTraceFolderDepth) entry.disable_recursion_pending();
        if (!name.starts_with('.') && hasTraceSuffix(name) && entry->is_regular_file(ignored))
            files.push_back(entry->path());
    }
    std::ranges::sort(files);
    return files;
}

std::vector<std::string> filesAt(const std::vector<std::string>& paths) {
    constexpr std::size_t kMaxEntries = 1'000'000;
    std::vector<std::string> files;
    std::set<fs::path> seen;
    std::error_code error;
    for (const std::string& path : paths) {
        if (!fs::exists(path, error)) throw BadInput(Problem{path, "no such file or folder"});
        const auto found = fs::is_directory(path, error) ? jsonFilesIn(path, kMaxEntries) : std::vector{path};
        if (found.empty())
            throw BadInput(Problem{
                path, "this folder has no traces; expected .json or .json.gz files from torch.profiler"});
        for (const std::string& file : found)
            if (seen.insert(fs::absolute(file).lexically_normal()).second) files.push_back(file);
    }
    return files;
}

double sizeOfFile(const std::string& file) {
    std::error_code error;
    const auto bytes = fs::file_size(file, error);
    return error ? 0 : static_cast<double>(bytes);
}

}  // namespace

bool hasTraceSuffix(std::string_view fileName) {
    return fileName.ends_with(".json") || fileName.ends_with(".json.gz") || fileName.ends_with(".trace.gz");
}

bool looksLikeTrace(const std::string& path) {
    constexpr std::size_t kMaxEntries = 2000;
    std::error_code error;
    if (fs::is_directory(path, error))
        return std::ranges::any_of(jsonFilesIn(path, kMaxEntries), beginsLikeTrace);
    return fs::is_regular_file(path, error) && beginsLikeTrace(path);
}

TracedJob readJob(const std::vector<std::string>& paths, const std::function<void(double)>& onProgress) {
    constexpr std::size_t kMaxNameBytes = 100, kMaxProblems = 5;
    const std::vector<std::string> files = filesAt(paths);
    double total = 1, done = 0;
    for (const std::string& file : files) total += sizeOfFile(file);

    TracedJob job;
    Problems problems;
    for (const std::string& file : files) {
        MaybeGzipped source(file);
        if (!source.isOpen()) throw BadInput(Problem{file, std::strerror(errno)});
        const auto read = [&](std::span<char> buffer) {
            if (onProgress) onProgress(std::clamp((done + source.bytesRead()) / total, 0.0, 1.0));
            return source.read(buffer);
        };
        if (auto traces = readRanks(file, read, job.names))
            std::ranges::move(traces.value(), std::back_inserter(job.ranks));
        else if (problems.size() < kMaxProblems)
            problems.push_back(traces.problems().front());
        done += sizeOfFile(file);
    }
    if (job.ranks.empty()) throw BadInput(problems);
    for (const Problem& problem : problems)
        job.warnings.push_back(shownFileName(problem.where) + " was skipped: " + problem.what + '.');
    const fs::path first = fs::absolute(paths.front()).lexically_normal();
    job.name = plainWords(
        (paths.size() > 1 || !first.has_filename() ? first.parent_path() : first).filename().string(),
        kMaxNameBytes);
    assembleJob(job);
    return job;
}

}  // namespace rondo::profiler
