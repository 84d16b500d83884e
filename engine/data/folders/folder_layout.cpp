#include "engine/data/folders/folder_layout.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "engine/base/typed_input.h"
#include "engine/base/user_path.h"
#include "engine/data/data_words.h"
#include "engine/data/folders/file_tree.h"
#include "engine/data/folders/path_words.h"
#include "engine/data/schema.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;
using Role = DataFile::Role;

bool isHiddenEntry(const FileTree::Entry& entry) {
    return entry.name.starts_with('.') || entry.name.starts_with("~$") || entry.name == "__MACOSX";
}

/// Below a folder that may be a client's, only folders such as `train` are searched. Otherwise the path of a
/// home folder would take seconds.
void addFilesIn(const std::string& folder, int depth, bool isInClient,
                std::span<const std::string_view> endings, std::vector<std::string>& paths) {
    constexpr int kMaxDepth = 3, kMaxWrappers = 3;
    const auto entries = filesOnDisk()->list(folder);
    if (!entries) return;
    const auto isSubfolder = [](const FileTree::Entry& entry) {
        return entry.isFolder && !isHiddenEntry(entry);
    };
    const bool mayWrap = depth == 0 && std::ranges::count_if(*entries, isSubfolder) <= kMaxWrappers;
    for (const FileTree::Entry& entry : *entries) {
        if (isHiddenEntry(entry)) continue;
        if (entry.isFolder && depth < (entry.isLink ? 1 : kMaxDepth)) {
            const bool isNamed =
                !mayWrap && !keyOfName(meaningOfName(entry.name, true).withoutContent).empty();
            if (!isInClient || !isNamed)
                addFilesIn(entry.path, depth + 1, isInClient || isNamed, endings, paths);
        }
        const fs::path name(entry.name);
        const auto isItsEnding = [ending = name.extension().string()](std::string_view known) {
            return sameName(ending, known);
        };
        if (entry.isRegularFile && std::ranges::any_of(endings, isItsEnding) &&
            !hasNameAmong(name.stem().string(), {"readme", "license", "licence", "notes"}))
            paths.push_back(entry.path);
    }
}

/// A file with the meanings of its folders and, last, of its own name.
struct NamedFile {
    DataFile file;
    std::string stem;
    std::vector<NameMeaning> names = {};
    std::optional<DataPart> part = {};
    FileContent content = FileContent::Samples;

    bool isUsed() const { return file.role != Role::Unused; }
    bool isHeldOut() const { return part.value_or(DataPart::Train) != DataPart::Train; }
    bool trains() const { return isUsed() && !isHeldOut(); }
    bool isPaired() const { return !file.labelsPath.empty(); }
    /// Equal for files that differ only in their part and, if `bare`, their content.
    std::string key(bool bare) const {
        std::string all;
        for (const NameMeaning& name : names) all += (bare ? name.withoutContent : name.withoutPart) + '/';
        return keyOfName(all);
    }
};

NamedFile namedFile(DataFile file, const fs::path& relative, const LayoutRules& rules) {
    NamedFile named{std::move(file), (rules.areFolders ? relative.filename() : relative.stem()).string()};
    const auto add = [&](const std::string& name, bool isFolder) {
        named.names.push_back(rules.earlierNames ? earlierMeaningOfName(name)
                                                 : meaningOfName(name, isFolder));
        const NameMeaning& meaning = named.names.back();
        if (meaning.part) named.part = std::max(*meaning.part, named.part.value_or(DataPart::Train));
        if (meaning.content != FileContent::Samples) named.content = meaning.content;
    };
    for (const fs::path& folder : relative.parent_path()) add(folder.string(), true);
    add(named.stem, false);
    // In site_x/labels.npy, only the last of the two words is about the content.
    bool hasContent = false;
    for (auto name = named.names.rbegin(); name != named.names.rend(); ++name) {
        if (hasContent) name->withoutContent = name->withoutPart;
        hasContent |= name->content != FileContent::Samples;
    }
    return named;
}

void pairLabels(std::vector<NamedFile>& files, const LayoutRules& rules, DataFolder& folder) {
    std::map<std::pair<std::optional<DataPart>, std::string>, NamedFile*> features;
    for (NamedFile& one : files) {
        if (one.content == FileContent::Labels) continue;
        NamedFile*& known = features[{one.part, one.key(true)}];
        if (!known || (known->content == FileContent::Samples && one.content == FileContent::Features))
            known = &one;
    }
    std::set<std::string> labels;
    for (const NamedFile& one : files) {
        const auto found = features.find({one.part, one.key(true)});
        if (one.content != FileContent::Labels || found == features.end() || found->second->isPaired())
            continue;
        DataFile& partner = found->second->file;
        if (rules.arePair && !rules.arePair(partner.path, one.file.path)) continue;
        partner.labelsPath = one.file.path;
        partner.labelsName = one.file.name;
        labels.insert(one.file.path);
    }
    std::erase_if(files, [&labels](const NamedFile& one) { return labels.contains(one.file.path); });
    std::vector<std::string> unlabelled;
    for (NamedFile& one : files) {
        const bool needsLabels =
            one.file.name.ends_with(".npy") || (!labels.empty() && !one.file.name.ends_with(".npz"));
        if (!needsLabels || one.isPaired()) continue;
        one.file.role = Role::Unused;
        if (one.content == FileContent::Features && one.part == DataPart::Train)
            unlabelled.push_back(one.file.name);
    }
    if (!unlabelled.empty())
        folder.warnings.push_back("Not trained on, for lack of a file of labels: " +
                                  listOfNames(unlabelled, 3));
}

/// Leaves out a form for a competition's answers, and east.csv beside east_train.csv, which was cut from it.
void leaveOutExtras(std::vector<NamedFile>& files) {
    std::set<std::string> divided;
    for (const NamedFile& one : files)
        if (one.isUsed() && one.part == DataPart::Train) divided.insert(one.key(one.isPaired()));
    for (NamedFile& one : files) {
        const std::string key = one.key(one.isPaired());
        if (!one.part && (divided.contains(key) || key.find("submission") != std::string::npos))
            one.file.role = Role::Unused;
    }
}

/// The keys of the folders that hold every training file.
std::set<std::string> wrappersOf(const std::vector<NamedFile>& files) {
    std::optional<std::set<std::string>> common;
    for (const NamedFile& one : files) {
        if (!one.trains()) continue;
        std::set<std::string> own;
        for (const NameMeaning& folder : std::span(one.names).first(one.names.size() - 1))
            if (const std::string key = keyOfName(folder.withoutPart); !common || common->contains(key))
                own.insert(key);
        common = std::move(own);
    }
    return common.value_or(std::set<std::string>());
}

void nameClients(std::vector<NamedFile>& files) {
    const std::set<std::string> wrappers = wrappersOf(files);
    for (NamedFile& one : files) {
        const auto rest = [&one](const NameMeaning& name) {
            return one.isPaired() ? name.withoutContent : name.withoutPart;
        };
        std::vector<std::string> folders;
        for (const NameMeaning& folder : std::span(one.names).first(one.names.size() - 1))
            if (!keyOfName(rest(folder)).empty() && !wrappers.contains(keyOfName(folder.withoutPart)))
                folders.push_back(rest(folder));
        if (folders.size() > 1) one.file.role = Role::Unused;  // such as east/backup/old.csv
        const std::string own = rest(one.names.back());
        const bool hasOwnName = !keyOfName(own).empty() || (!one.part && !one.isPaired());
        if (hasOwnName) one.file.client = own;
        if (!folders.empty()) one.file.client = folders.front();
    }
}

void nameClientsAsEarlier(std::vector<NamedFile>& files) {
    std::erase_if(files, [](const NamedFile& one) { return one.names.size() > 2; });
    for (NamedFile& one : files) {
        const std::string& first = one.names.front().withoutPart;
        one.file.client = first.empty() ? one.names.back().withoutPart : first;
    }
}

std::set<std::string> trainingClients(const std::vector<NamedFile>& files) {
    std::set<std::string> clients;
    for (const NamedFile& one : files)
        if (one.trains()) clients.insert(one.file.client);
    return clients;
}

/// Gives each held-out file the name of its client, and returns those that have none.
std::vector<NamedFile*> matchHeldOutFiles(std::vector<NamedFile>& files) {
    const std::set<std::string> clients = trainingClients(files);
    std::multimap<std::string, std::string> byKey, byNumber;
    for (const std::string& client : clients) {
        byKey.emplace(keyOfName(client), client);
        byNumber.emplace(numbersInKey(keyOfName(client)), client);
    }
    std::vector<NamedFile*> unmatched;
    for (NamedFile& one : files) {
        std::string& client = one.file.client;
        if (!one.isUsed() || !one.isHeldOut() || client.empty() || clients.contains(client)) continue;
        const std::string key = keyOfName(client);
        if (byKey.count(key) == 1)
            client = byKey.find(key)->second;
        else if (byNumber.count(key) == 1)
            client = byNumber.find(key)->second;
        else
            unmatched.push_back(&one);
    }
    return unmatched;
}

/// A name such as val_verde.csv is a client's if no other file speaks of training or testing.
void placeUnmatchedFiles(std::vector<NamedFile>& files, DataFolder& folder) {
    const std::vector<NamedFile*> unmatched = matchHeldOutFiles(files);
    const auto mayBeClient = [](const NamedFile* one) {
        const std::string key = keyOfName(one->file.client);
        return one->part == DataPart::Validation && one->names.front().beginsWithPart &&
               numbersInKey(key).empty() && !meansAllClients(key) &&
               !keyOfName(one->names.front().withoutPart).empty();
    };
    const auto hasPart = [](const NamedFile& one) { return one.part.has_value(); };
    const bool usesParts =
        std::ranges::count_if(files, hasPart) > std::ranges::count_if(unmatched, mayBeClient);
    const bool hasClients = trainingClients(files).size() > 1;
    std::vector<std::string> asClients, asCommon;
    for (NamedFile* one : unmatched) {
        if (!usesParts && hasClients) {
            one->part.reset();
            one->file.client = one->names.size() > 1 ? fs::path(one->file.name).begin()->string() : one->stem;
            asClients.push_back(one->file.name);
            continue;
        }
        if (hasClients && !meansAllClients(keyOfName(one->file.client))) asCommon.push_back(one->file.name);
        one->file.client.clear();
    }
    if (!asClients.empty())
        folder.warnings.push_back("Taken for a client's training data: " + listOfNames(asClients) +
                                  ". Rename validation data after its client, as in east_val");
    if (!asCommon.empty())
        folder.warnings.push_back("Held out, but matching no client's training file: " +
                                  listOfNames(asCommon) + ". Rename such a file if it belongs to one client");
}

/// Beside train.csv, one other file is an extra. Several may be extras, or the clients' shares of it.
void settleUnnamedTraining(std::vector<NamedFile>& files, DataFolder& folder) {
    const std::set<std::string> clients = trainingClients(files);
    if (clients.size() < 2 || !clients.contains("")) return;
    const auto isUnnamed = [](const NamedFile& one) { return one.trains() && one.file.client.empty(); };
    const std::string unnamed = std::ranges::find_if(files, isUnnamed)->file.name;
    std::string named;
    for (NamedFile& one : files) {
        if (!one.trains() || isUnnamed(one)) continue;
        if (clients.size() == 2 && !one.part)
            one.file.role = Role::Unused;
        else
            named = one.file.name;
    }
    if (named.empty()) return;
    folder.problem = unnamed + " looks like part of a train/test split, but " + named +
                     " looks like a client's data. Move one of them out of the folder, or rename " + unnamed +
                     " after its client";
}

std::string fileLabel(const DataFile& file) {
    std::string label = file.name;
    if (!file.labelsName.empty()) label += " with the labels in " + file.labelsName;
    const bool isObvious =
        file.role == Role::Unused || file.client.empty() || fs::path(file.name).stem() == file.client;
    return isObvious ? label : label + " (" + file.client + ')';
}

DataFolder layoutByRules(const std::vector<DataFile>& given, const LayoutRules& rules) {
    DataFolder folder;
    std::vector<NamedFile> files;
    files.reserve(given.size());
    std::vector<std::string> names(given.size());
    std::ranges::transform(given, names.begin(), &DataFile::name);
    if (!rules.earlierNames) names = withGluedPartsSeparated(std::move(names));
    for (std::size_t i = 0; i < given.size(); ++i) files.push_back(namedFile(given[i], names[i], rules));
    if (rules.earlierNames) {
        nameClientsAsEarlier(files);
    } else {
        pairLabels(files, rules, folder);
        leaveOutExtras(files);
        nameClients(files);
        if (std::ranges::any_of(files, &NamedFile::trains)) placeUnmatchedFiles(files, folder);
    }
    settleUnnamedTraining(files, folder);
    std::set<std::string> clients = trainingClients(files);
    const auto isDivided = [](const NamedFile& one) { return one.part || one.isPaired(); };
    const bool isPlainSplit = clients.contains("") || (clients.size() == 1 && !rules.earlierNames &&
                                                       std::ranges::any_of(files, isDivided));
    if (!isPlainSplit) folder.clients.assign(clients.begin(), clients.end());
    const bool hasTest = std::ranges::any_of(
        files, [](const NamedFile& one) { return one.isUsed() && one.part == DataPart::Test; });
    for (NamedFile& one : files) {
        if (one.isUsed() && one.isHeldOut())
            one.file.role = one.part == DataPart::Test || !hasTest ? Role::Test : Role::Unused;
        if (isPlainSplit) one.file.client.clear();
        folder.files.push_back(std::move(one.file));
    }
    if (clients.empty() && !folder.files.empty())
        folder.problem =
            "has no training file; " + folder.files.front().name +
            (folder.files.front().role == Role::Test ? " looks like a test file" : " is not one");
    return folder;
}

/// Names the first file that the two readings use differently; empty if they agree.
std::string changedReading(const DataFolder& earlier, const DataFolder& present) {
    const auto useOf = [](const DataFile& file) -> std::string {
        if (file.role == Role::Unused) return "is not used";
        const std::string kind = file.role == Role::Train ? "is training data" : "is test data";
        return file.client.empty() ? kind : kind + " of the client " + file.client;
    };
    std::optional<std::pair<bool, std::string>> found;  // whether the role differs, which matters most
    for (const DataFile& now : present.files) {
        const auto known = std::ranges::lower_bound(earlier.files, now.path, {}, &DataFile::path);
        const DataFile before = known != earlier.files.end() && known->path == now.path
                                    ? *known
                                    : DataFile{{}, {}, {}, Role::Unused};
        const bool changesRole = before.role != now.role;
        if (useOf(before) == useOf(now) || (found && found->first >= changesRole)) continue;
        found.emplace(changesRole, "The files are read by the earlier rules, so " + now.name + ' ' +
                                       useOf(before) + ". In a new run without data.earlier_names, it " +
                                       useOf(now));
    }
    return found ? found->second : std::string();
}

}  // namespace

bool DataFolder::has(DataFile::Role role) const {
    return std::ranges::count(files, role, &DataFile::role) > 0;
}

std::vector<std::string> DataFolder::notes() const {
    constexpr std::size_t kMaxListed = 12;
    std::vector<std::string> notes;
    for (const auto& [role, title] :
         {std::pair(Role::Train, "Training data: "), std::pair(Role::Test, "Test data: "),
          std::pair(Role::Unused, "Not used: ")}) {
        std::string list;
        std::size_t count = 0;
        for (const DataFile& file : files)
            if (file.role == role && ++count <= kMaxListed)
                list += (count > 1 ? ", " : "") + plainCell(fileLabel(file), SIZE_MAX);
        if (count > kMaxListed) list += " and " + std::to_string(count - kMaxListed) + " more";
        if (count > 0) notes.push_back(title + list);
    }
    return notes;
}

std::vector<FileRecord> DataFolder::record() const {
    std::vector<FileRecord> all;
    all.reserve(files.size());
    for (const DataFile& file : files) all.push_back({file.name, file.role, file.client, file.labelsName});
    return all;
}

std::optional<DataFolder> recordedLayout(const std::vector<DataFile>& files,
                                         std::span<const FileRecord> record) {
    if (record.empty()) return std::nullopt;
    std::map<std::string, std::string> paths;
    for (const DataFile& file : files) paths[file.name] = file.path;
    DataFolder folder;
    std::set<std::string> clients;
    for (const FileRecord& file : record) {
        const auto samples = paths.extract(file.name), labels = paths.extract(file.labels);
        if (!samples || (!labels && !file.labels.empty())) return std::nullopt;
        folder.files.push_back({samples.mapped(), file.name, file.client, file.role,
                                labels ? labels.mapped() : "", file.labels});
        if (file.role == Role::Train && !file.client.empty()) clients.insert(file.client);
    }
    folder.clients.assign(clients.begin(), clients.end());
    return paths.empty() && folder.has(Role::Train) ? std::optional(std::move(folder)) : std::nullopt;
}

std::span<const FileRecord> recordedFiles(const DataUse& use) {
    if (!use.recorded) return {};
    return use.recorded->files;
}

DataFolder layoutOfFiles(std::vector<DataFile> files, const LayoutRules& rules) {
    std::ranges::sort(files, {}, &DataFile::path);
    LayoutRules other = rules;
    other.earlierNames = !rules.earlierNames;
    DataFolder folder = layoutByRules(files, rules);
    if (rules.earlierNames) {
        if (std::string change = changedReading(folder, layoutByRules(files, other)); !change.empty())
            folder.warnings.push_back(std::move(change));
        return folder;
    }
    // Files such as dev1.csv and dev2.csv cannot all be held out.
    const auto isHalf = [](const DataFile& file) {
        return !file.labelsPath.empty() || file.name.ends_with(".npy");
    };
    if (folder.has(Role::Train) || !rules.needsTraining || std::ranges::any_of(folder.files, isHalf))
        return folder;
    const DataFolder plainly = layoutByRules(files, other);
    return plainly.clients.size() > 1 ? plainly : folder;
}

std::vector<DataFile> dataFilesIn(const std::string& folder, std::span<const std::string_view> endings) {
    if (folder.empty()) return {};
    const std::string place = resolvedPath(folder);
    std::vector<std::string> paths;
    addFilesIn(place, 0, false, endings, paths);
    std::ranges::sort(paths);
    std::vector<DataFile> files;
    files.reserve(paths.size());
    for (const std::string& path : paths)
        files.push_back({path, fs::path(path).lexically_relative(place).string()});
    return files;
}

}  // namespace rondo
