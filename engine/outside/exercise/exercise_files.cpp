#include "engine/outside/exercise/exercise_files.h"

#include <sys/stat.h>
#include <zip.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <set>
#include <sstream>

#include "engine/base/text_file.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

bool importsModule(const std::string& code, const std::string& name) {
    std::istringstream lines(code);
    for (std::string line; std::getline(lines, line);) {
        line.erase(std::min(line.find('#'), line.size()));
        std::ranges::replace_if(
            line, [](char c) { return c == ',' || c == '.' || c == ';'; }, ' ');
        std::istringstream words(line);
        std::string keyword, word;
        words >> keyword;
        if (keyword == "from" && words >> word && word == name) return true;
        while (keyword == "import" && words >> word)
            if (word == name) return true;
    }
    return false;
}

/// A data file may also be named by a pattern with its beginning and its ending, such as f"input_{rank}.pt".
bool namesInString(const std::string& code, const fs::path& name) {
    const std::string file = name, ending = name.extension();
    for (std::size_t begin = 0, end = 0; (end = code.find_first_of("\"'/", begin)) != std::string::npos;
         begin = end + 1) {
        const std::string_view text = std::string_view(code).substr(begin, end - begin);
        const std::size_t field = text.find_first_of("{*%");
        const bool isPattern = field != std::string_view::npos && ending != ".py" &&
                               (field > 0 || !ending.empty()) && text.ends_with(ending);
        if (text == file || (isPattern && file.starts_with(text.substr(0, field)))) return true;
    }
    return false;
}

bool refersTo(const std::string& code, const fs::path& name) {
    // A check's module `solution` is always the student's.
    const bool isModule = name.stem() != "solution" && (name.extension() == ".py" || !name.has_extension());
    return namesInString(code, name) || (isModule && importsModule(code, name.stem()));
}

std::set<std::string> visibleEntriesOf(const fs::path& folder) {
    std::set<std::string> names;
    for (const auto& entry : fs::directory_iterator(folder))
        if (const std::string name = entry.path().filename(); !name.starts_with('.') && name != "__pycache__")
            names.insert(name);
    return names;
}

}  // namespace

ExerciseFiles filesNeededBy(const Exercise& exercise) {
    constexpr std::size_t kMaxEntries = 2000, kMaxBytes = 20'000'000;
    ExerciseFiles files{{}, {"exercise.json", "statement.md", "starter.py", "check.py"}, {}};
    std::set<std::string> others = visibleEntriesOf(exercise.folder);
    for (const std::string& name : files.included) others.erase(name);
    std::vector<fs::path> waiting(files.included.begin(), files.included.end());
    for (std::size_t next = 0, bytes = 0; next < waiting.size(); ++next) {
        const fs::path relative = waiting[next], path = exercise.folder / relative;
        if (fs::is_directory(path))
            for (const std::string& name : visibleEntriesOf(path)) waiting.push_back(relative / name);
        else if (fs::is_other(path))
            throw BadInput(Problem{path, "only regular files can be exported"});
        else
            bytes += (files.contents[relative] = valueOrThrow(beginningOf(path, kMaxBytes + 1))).size();
        if (waiting.size() > kMaxEntries || bytes > kMaxBytes)
            throw BadInput(Problem{
                path, "with this, the exercise exceeds the 2,000 files or 20 MB that an export can hold"});
        if (relative.extension() != ".py" || !files.contents.contains(relative)) continue;
        const std::string code = textFrom(files.contents[relative]);
        for (const std::string& name : std::set(others)) {
            if (!refersTo(code, name)) continue;
            others.erase(name);
            files.included.push_back(name);
            waiting.emplace_back(name);
        }
    }
    files.leftOut.assign(others.begin(), others.end());
    return files;
}

std::string zipArchiveOf(const FileContents& files) {
    using Source = std::unique_ptr<zip_source_t, decltype(&zip_source_free)>;
    constexpr zip_uint16_t kFirstOfJanuary1980 = (1 << 5) | 1;
    const auto require = [](bool worked) {
        if (!worked)
            throw std::runtime_error(
                "the zip archive could not be made; check that its file names are UTF-8");
    };
    const Source memory(zip_source_buffer_create(nullptr, 0, 0, nullptr), zip_source_free);
    std::unique_ptr<zip_t, decltype(&zip_discard)> archive(
        zip_open_from_source(memory.get(), ZIP_TRUNCATE, nullptr), zip_discard);
    require(archive != nullptr);
    zip_source_keep(memory.get());  // the archive frees its sources too
    for (const auto& [name, content] : files) {
        const Source source(zip_source_buffer(archive.get(), content.data(), content.size(), 0),
                            zip_source_free);
        const zip_int64_t added = zip_file_add(archive.get(), name.c_str(), source.get(), ZIP_FL_ENC_UTF_8);
        require(added >= 0);
        zip_source_keep(source.get());
        const auto index = static_cast<zip_uint64_t>(added);
        const zip_uint32_t mode = S_IFREG | (content.starts_with("#!") ? 0755 : 0644);
        zip_file_set_external_attributes(archive.get(), index, 0, ZIP_OPSYS_UNIX, mode << 16);
        zip_file_set_dostime(archive.get(), index, 0, kFirstOfJanuary1980, 0);
    }
    zip_stat_t written;
    require(zip_close(archive.release()) == 0 && zip_source_stat(memory.get(), &written) == 0 &&
            zip_source_open(memory.get()) == 0);
    std::string bytes(written.size, '\0');
    require(zip_source_read(memory.get(), bytes.data(), bytes.size()) == std::ssize(bytes));
    return bytes;
}

}  // namespace rondo
