#include "engine/studies/input_prints.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <ranges>

#include "engine/base/sha256.h"
#include "engine/data/decoded_files.h"
#include "engine/results/example_question.h"
#include "engine/settings/run_inputs.h"

namespace rondo {

namespace {

/// The same as that of sha256sum. Empty if the file cannot be read.
std::string sha256OfFile(const std::string& file) {
    std::ifstream stream(file, std::ios::binary);
    if (!stream) return {};
    Sha256 hash;
    std::vector<char> buffer(std::size_t{1} << 16);
    while (stream.read(buffer.data(), std::ssize(buffer)).gcount() > 0)
        hash.add(std::as_bytes(std::span(buffer.data(), static_cast<std::size_t>(stream.gcount()))));
    return stream.bad() ? std::string() : hash.end();
}

/// Results and their temporary files may lie in a folder of data.
bool mayBeDataFile(const std::string& name) {
    return !name.starts_with('.') &&
           std::ranges::none_of(std::array{".json", ".part", ".rondo", ".svg", ".tex", ".log", ".out"},
                                [&](const char* ending) { return name.ends_with(ending); });
}

}  // namespace

boost::json::array toJson(std::span<const InputPrint> prints) {
    boost::json::array all;
    for (const InputPrint& print : prints)
        all.push_back({{"setting", print.setting}, {"path", print.path}, {"sha256", print.sha256}});
    return all;
}

std::vector<InputPrint> inputPrintsIn(const boost::json::value& report) {
    std::vector<InputPrint> prints;
    if (const boost::json::value* all = report.get_object().if_contains("inputs"); all && all->is_array())
        for (const boost::json::value& one : all->get_array())
            prints.push_back(
                {presetText(one, "setting"), presetText(one, "path"), presetText(one, "sha256")});
    return prints;
}

const InputPrint* changedInput(std::span<const InputPrint> stored, std::span<const InputPrint> present) {
    for (const InputPrint& before : stored)
        for (const InputPrint& now : present)
            if (now.path == before.path && now.setting == before.setting && now.sha256 != before.sha256 &&
                !before.sha256.empty())
                return &before;
    return nullptr;
}

bool haveSameContents(std::span<const InputPrint> a, std::span<const InputPrint> b) {
    return std::ranges::equal(a, b, [](const InputPrint& first, const InputPrint& second) {
        return first.setting == second.setting && first.sha256 == second.sha256;
    });
}

WatchedInputs::WatchedInputs(std::span<const RunSpec> specs, bool withData) {
    namespace fs = std::filesystem;
    const RunSpec* previous = nullptr;
    for (const RunSpec& spec : specs) {
        if (previous && previous->data == spec.data && previous->weights == spec.weights &&
            previous->distill == spec.distill && previous->requests == spec.requests)
            continue;
        previous = &spec;
        const bool readsAnyFile =
            std::holds_alternative<CsvData>(spec.data) || std::holds_alternative<TextData>(spec.data);
        const std::vector<InputFile> sources = inputsOf(spec);
        for (InputFile source : sources) {
            std::error_code error;
            if (source.path.empty() || (!withData && source.name.starts_with("data."))) continue;
            const bool isFolder = fs::is_directory(source.path, error);
            // A folder of test samples is read like the one of the training samples.
            const auto data = std::ranges::find_if(sources, &InputFile::reads);
            if (isFolder && source.name == "data.test_path" && data != sources.end())
                source = {source.name, source.path, data->reads, data->depth};
            if (isFolder ? !source.reads : !fs::is_regular_file(source.path, error)) continue;
            source.path = fs::absolute(source.path, error).lexically_normal().string();
            const auto isIt = [&](const Input& known) {
                return known.source.path == source.path && known.source.name == source.name;
            };
            if (std::ranges::none_of(inputs_, isIt)) inputs_.push_back({std::move(source), readsAnyFile});
        }
    }
    readAgain();
}

std::vector<std::string> WatchedInputs::filesOf(const Input& input) {
    namespace fs = std::filesystem;
    const InputFile& source = input.source;
    if (!source.reads) return {source.path};
    std::vector<std::string> files;
    std::error_code error, ignored;
    constexpr auto kOptions =
        fs::directory_options::follow_directory_symlink | fs::directory_options::skip_permission_denied;
    for (fs::recursive_directory_iterator entry(source.path, kOptions, error), end; !error && entry != end;
         entry.increment(error)) {
        const std::string name = entry->path().filename().string();
        if (entry.depth() >= source.depth || name.starts_with('.')) entry.disable_recursion_pending();
        if ((input.readsAnyFile ? mayBeDataFile(name) : source.reads(name)) &&
            entry->is_regular_file(ignored))
            files.push_back(entry->path().string());
    }
    std::ranges::sort(files);
    return files;
}

std::size_t WatchedInputs::stamp() const {
    std::size_t sum = 0;
    for (const Input& input : inputs_)
        for (const std::string& file : filesOf(input))
            sum += std::hash<std::string>()(file + ' ' + stampOfFile(file));
    return sum;
}

void WatchedInputs::readAgain() {
    stamp_ = stamp();
    prints_.clear();
    for (const Input& input : inputs_) {
        const InputFile& source = input.source;
        if (!source.reads) {
            prints_.push_back({source.name, source.path, sha256OfFile(source.path)});
            continue;
        }
        Sha256 hash;
        for (const std::string& file : filesOf(input)) {
            const std::string line = sha256OfFile(file) + ' ' + file.substr(source.path.size()) + '\n';
            hash.add(std::as_bytes(std::span(line)));
        }
        prints_.push_back({source.name, source.path, hash.end()});
    }
}

}  // namespace rondo
