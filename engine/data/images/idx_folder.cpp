#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <optional>
#include <vector>

#include "engine/base/result.h"
#include "engine/base/text.h"
#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/data/images/idx.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

constexpr int kMostFoldersDeep = 3;
constexpr int kMostEntries = 2000;  // of folders searched, since the path may be a home folder

/// Which of the four files of a set it is: test or training, labels or images.
struct Part {
    bool test = false, labels = false;
    std::size_t place() const { return (test ? 2 : 0) + (labels ? 1 : 0); }
    bool operator==(const Part&) const = default;
};
constexpr std::array<const char*, 4> kIdxNames{"train-images-idx3-ubyte", "train-labels-idx1-ubyte",
                                               "t10k-images-idx3-ubyte", "t10k-labels-idx1-ubyte"};

struct FileName {
    std::string set;
    Part part;
    int unusual = 0;  ///< of two copies of a file, the one with the lower number is read

    bool sameFile(const FileName& other) const { return set == other.set && part == other.part; }
};

/// Reads names like "emnist-letters-train-images-idx3-ubyte.gz" and "Train_Images.idx3-ubyte", in any case
/// and with any of - _ . and space between words.
std::optional<FileName> readName(const std::string& file) {
    std::vector<std::string> words(1);
    for (const char c : file) {
        if (c == '-' || c == '_' || c == '.' || c == ' ')
            words.emplace_back();
        else
            words.back() += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    FileName name;
    if (words.back() == "gz") words.pop_back(), name.unusual += 1;
    const auto isOneOf = [](const std::string& word, std::initializer_list<const char*> all) {
        return std::find(all.begin(), all.end(), word) != all.end();
    };
    std::size_t i = 0;
    while (i < words.size() && !isOneOf(words[i], {"train", "training", "t10k", "test", "testing"})) ++i;
    if (i + 1 >= words.size() || !isOneOf(words[i + 1], {"images", "image", "labels", "label"}))
        return std::nullopt;
    for (std::size_t w = i + 2; w < words.size(); ++w)
        if (!isOneOf(words[w], {"idx", "idx1", "idx2", "idx3", "ubyte", "int"})) return std::nullopt;
    name.part = {words[i][1] != 'r', words[i + 1][0] == 'l'};
    for (std::size_t w = 0; w < i; ++w) name.set += (w > 0 ? "-" : "") + words[w];
    if (file.find(".idx") != std::string::npos) name.unusual += 2;
    if (words[i].starts_with("test")) name.unusual += 4;
    return name;
}

/// A data set, as far as its files have been found.
struct Candidate {
    fs::path folder;
    std::string name;
    std::array<std::string, 4> files;
    std::array<int, 4> unusual{};

    bool whole(bool withTest) const { return missing(withTest) == files.size(); }
    std::size_t missing(bool withTest) const {
        const std::size_t wanted = withTest ? 4 : 2;
        for (std::size_t i = 0; i < wanted; ++i)
            if (files[i].empty()) return i;
        return files.size();
    }
};

class Search {
  public:
    explicit Search(const fs::path& folder) {
        takeUsual(folder);
        look({folder}, 0);
    }

    std::vector<Candidate> sets() const {
        std::vector<Candidate> all;
        for (const auto& [key, one] : found_) all.push_back(one);
        return all;
    }

  private:
    /// Finds files with MNIST's own names even among more entries than are searched, such as unpacked
    /// pictures.
    void takeUsual(const fs::path& folder) {
        for (const char* const usual : kIdxNames) {
            const std::string name = usual;
            std::string dotted = name;
            dotted[dotted.rfind("-idx")] = '.';
            for (const std::string& file : {name, dotted, name + ".gz", dotted + ".gz"}) {
                std::error_code none;
                if (fs::is_regular_file(folder / file, none)) take(folder / file);
            }
        }
    }
    /// Searches folders of the same level, then those inside them; not if the first folder itself has a whole
    /// set.
    void look(const std::vector<fs::path>& level, int depth) {
        std::vector<fs::path> below;
        for (const fs::path& folder : level) {
            std::error_code error;
            for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
                 entry.increment(error)) {
                if (++entries_ > kMostEntries) return;
                std::error_code none;
                if (entry->is_directory(none))
                    below.push_back(entry->path());
                else if (entry->is_regular_file(none))
                    take(entry->path());
            }
        }
        // Sorted, since each file system has an order of its own.
        std::sort(below.begin(), below.end());
        const bool here = depth == 0 && std::any_of(found_.begin(), found_.end(),
                                                    [](const auto& one) { return one.second.whole(false); });
        if (!here && depth < kMostFoldersDeep && !below.empty()) look(below, depth + 1);
    }
    void take(const fs::path& file) {
        const auto name = readName(file.filename().string());
        if (!name) return;
        fs::path folder = file.parent_path();
        if (const auto outer = readName(folder.filename().string()); outer && outer->sameFile(*name))
            folder = folder.parent_path();  // some programs unpack each file into a folder of its own
        Candidate& set = found_[{folder.string(), name->set}];
        set.folder = folder;
        set.name = name->set;
        const std::size_t place = name->part.place();
        if (!set.files[place].empty() && set.unusual[place] <= name->unusual) return;
        set.files[place] = file.string();
        set.unusual[place] = name->unusual;
    }
    std::map<std::pair<std::string, std::string>, Candidate> found_;
    int entries_ = 0;
};

/// A path that means this set and no other.
std::string pathOf(const Candidate& set, const std::vector<Candidate>& all) {
    const auto beside = std::count_if(all.begin(), all.end(),
                                      [&](const Candidate& other) { return other.folder == set.folder; });
    return (beside > 1 && !set.name.empty() ? set.folder / set.name : set.folder).string();
}

/// What a path names: a folder, and perhaps one of the sets in it.
struct Wanted {
    fs::path folder;
    std::optional<std::string> name;
    bool means(const Candidate& set) const {
        return !name || sameName(*name, set.name) || (!name->empty() && set.name.ends_with("-" + *name));
    }
};

Wanted wantedAt(const std::string& text) {
    fs::path path(text);
    if (!path.has_filename()) path = path.parent_path();  // "raw/"
    std::error_code error;
    const auto file = readName(path.filename().string());
    if (fs::is_directory(path, error)) {
        // The folder into which a single file was unpacked.
        if (file && path.has_parent_path()) return {path.parent_path(), file->set};
        return {path, std::nullopt};
    }
    const fs::path folder = path.has_parent_path() ? path.parent_path() : fs::path(".");
    if (fs::exists(path, error)) {
        if (!file) refuseFile(text, "is not a folder");
        const auto outer = readName(folder.filename().string());
        return {outer && folder.has_parent_path() ? folder.parent_path() : folder, file->set};
    }
    Wanted set{folder, path.filename().string()};
    if (fs::is_directory(folder, error)) {
        const auto sets = Search(folder).sets();
        if (std::any_of(sets.begin(), sets.end(), [&](const Candidate& one) { return set.means(one); }))
            return set;
    }
    refuseFile(text, "no such folder" + windowsPathHint(text));
}

}  // namespace

IdxSet findIdxSet(const std::string& path, bool withTest) {
    const Wanted wanted = wantedAt(path);
    std::vector<Candidate> sets = Search(wanted.folder).sets();
    std::erase_if(sets, [&](const Candidate& set) { return !wanted.means(set); });
    std::vector<Candidate> whole = sets;
    std::erase_if(whole, [&](const Candidate& set) { return !set.whole(withTest); });
    if (whole.empty()) {
        // The error names the first missing file of the most complete set.
        const auto nearest =
            std::max_element(sets.begin(), sets.end(), [&](const Candidate& a, const Candidate& b) {
                return a.missing(withTest) < b.missing(withTest);
            });
        const bool none = nearest == sets.end();
        const std::string name = (none || nearest->name.empty() ? "" : nearest->name + "-") +
                                 kIdxNames[none ? 0 : nearest->missing(withTest)];
        refuseFile(((none ? wanted.folder : nearest->folder) / name).string(),
                   "is missing (" + name + ".gz is also accepted)");
    }
    const auto plain = std::find_if(whole.begin(), whole.end(), [&](const Candidate& set) {
        return set.name.empty() && set.folder == wanted.folder;
    });
    if (plain == whole.end() && whole.size() > 1) {
        std::string all;
        for (const Candidate& set : whole) all += (all.empty() ? "" : ", ") + pathOf(set, whole);
        refuseFile(path, "contains " + counted(whole.size(), "dataset") + "; choose one of them: " + all);
    }
    const Candidate& set = plain == whole.end() ? whole.front() : *plain;
    return {set.name, set.files[0], set.files[1], set.files[2], set.files[3]};
}

}  // namespace rondo
