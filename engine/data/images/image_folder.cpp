#include "engine/data/images/image_folder.h"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>

#include "engine/base/text.h"
#include "engine/base/typed_input.h"
#include "engine/data/cells/categories.h"
#include "engine/data/data_words.h"
#include "engine/data/file_problem.h"
#include "engine/data/folders/folder_layout.h"
#include "engine/data/folders/path_words.h"
#include "engine/data/images/picture.h"

namespace rondo {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostImages = 1'000'000;
constexpr std::size_t kMostImageClasses = 255;
constexpr int kMostFoldersAbove = 3;
constexpr int kMaxImageNesting = 16;

bool isNamedLikePreviews(const std::string& name) {
    return hasNameAmong(name,
                        {"preview", "previews", "sample", "samples", "example", "examples", "sample_images",
                         "thumbnails", "thumbs", "screenshots", "figures", "docs", "doc", "assets", "demo"});
}

class ImageSearch {
  public:
    ImageSearch(std::shared_ptr<const FileTree> files, const std::string& folder, const FolderLayout& layout)
        : shallow_(layout.shallow),
          earlierNames_(layout.earlierNames),
          keepsStrays_(layout.keepsStrays || layout.earlierNames),
          recorded_(layout.recorded) {
        found_.files = std::move(files);
        std::string root = folder;
        Folders classes = foldersBelow(root);
        if (layout.clients) {
            takeClients(root, classes);
            return;
        }
        const Folders parts = classes;
        const std::string key = keyOfParts(parts);
        auto train = partOf(parts, DataPart::Train, key), testPart = partOf(parts, DataPart::Test, key),
             validationPart = partOf(parts, DataPart::Validation, key);
        std::size_t heldOutFolders = 0;
        if (!recorded_.empty()) {
            train = root = recordedFolder(folder, FileRole::Train).value_or(root);
            testPart = recordedFolder(folder, FileRole::Test);
            validationPart = recordedFolder(folder, FileRole::Unused);
            classes = foldersIn(root);
            std::erase_if(classes, [&](const auto& one) {
                return one.second == testPart || one.second == validationPart;
            });
        } else if (!train) {
            heldOutFolders = leaveOutHeldOut(classes, {testPart, validationPart});
        } else {
            std::string below = *train;
            Folders inside = foldersBelow(below);
            // Among cars and ships, "train" is a class.
            if (inside.empty() && parts.size() > 2 && !testPart && !validationPart)
                train.reset();
            else
                root = std::move(below), classes = std::move(inside);
        }
        if (!keepsStrays_) leaveOutPreviews(classes);
        if (classes.size() < layout.minClasses || classes.size() > kMostImageClasses)
            refuseFile(root, "has " + counted(classes.size(), "subfolder") +
                                 "; it needs one subfolder of images per class, for 2 to 255 classes");
        for (const auto& [name, path] : classes) {
            const auto label = static_cast<std::uint8_t>(found_.classes.size());
            found_.classes.push_back(name);
            if (take(path, label, found_.train) == 0) refuseFile(path, "contains no images");
        }
        warnAboutNestedClasses(classes);
        record(folder, root, FileRole::Train);
        if (!train && heldOutFolders == 0) {
            warnAboutStrayImages(folder);
            return;
        }
        // Published tests may have no folders for the classes, since the answers are secret.
        Folders test, validation;
        if (testPart) test = labelledFoldersBelow(*testPart);
        if (validationPart && !hasKnownClass(test)) validation = labelledFoldersBelow(*validationPart);
        const bool usesValidation = test.empty() || hasKnownClass(validation);
        if (usesValidation) test = std::move(validation);
        if (!test.empty()) record(folder, usesValidation ? validationPart : testPart, FileRole::Test);
        record(folder, usesValidation ? testPart : validationPart, FileRole::Unused);
        const auto nameOf = [](const std::string& path) { return fs::path(path).filename().string(); };
        if (train) found_.notes.push_back("Training data: " + nameOf(*train));
        if (!test.empty())
            found_.notes.push_back("Test data: " + nameOf(usesValidation ? *validationPart : *testPart));
        for (const auto& [name, path] : test) {
            auto known = std::ranges::find(found_.classes, name);
            if (known == found_.classes.end()) {
                const auto similar = [&wanted = name](const std::string& other) {
                    return sameName(other, wanted);
                };
                if (std::ranges::count_if(found_.classes, similar) == 1) {
                    known = std::ranges::find_if(found_.classes, similar);
                    found_.warnings.push_back("The test folder " + path + " is read as the class " + *known +
                                              ". Rename it if that is wrong");
                }
            }
            if (known == found_.classes.end()) refuseFile(path, "this test class is missing from " + root);
            take(path, static_cast<std::uint8_t>(known - found_.classes.begin()), found_.test);
        }
        for (const auto& part : parts)
            if (isPart(part.first, DataPart::Validation, key) && !test.empty() &&
                !test.begin()->second.starts_with(part.second + '/'))
                if (const UnusedImages unused = unusedImagesIn(part.second); unused.count > 0)
                    found_.warnings.push_back("Skipped " + unused.text() + " in the validation folder " +
                                              part.second + ", because another folder provides the test set");
        warnAboutStrayImages(folder);
    }

    ImageFolder found() {
        constexpr std::size_t kExamples = 3;
        std::ranges::sort(skipped_);
        std::string examples;
        for (std::size_t i = 0; i < std::min(skipped_.size(), kExamples); ++i)
            examples += (i > 0 ? ", " : "") + skipped_[i];
        if (!skipped_.empty())
            found_.warnings.push_back(
                "Skipped " + counted(skipped_.size(), "file") +
                " in the class folders, because only PNG, JPEG, WebP, BMP, GIF and PGM images are read: " +
                examples + (skipped_.size() > kExamples ? ", …" : ""));
        return std::move(found_);
    }

  private:
    /// Paths by names. Bytes of UTF-8 have the order of Unicode.
    using Folders = std::map<std::string, std::string>;

    void record(const std::string& top, const std::optional<std::string>& folder, FileRole role) {
        if (folder)
            found_.record.push_back(
                {*folder == top ? "" : fs::path(*folder).lexically_relative(top).string(), role});
    }
    std::optional<std::string> recordedFolder(const std::string& top, FileRole role) const {
        const auto found = std::ranges::find(recorded_, role, &FileRecord::role);
        if (found == recorded_.end()) return std::nullopt;
        return found->name.empty() ? top : (fs::path(top) / found->name).string();
    }

    /// The folders that have class folders, with their clients and roles.
    DataFolder layoutOfClients(const Folders& folders) {
        std::vector<DataFile> units;
        for (const auto& [name, path] : folders) {
            if (imagesIn(path, 1) == 0) continue;
            const NameMeaning meaning = meaningOfName(name, true);
            const Folders inside = meaning.part && !earlierNames_ ? foldersIn(path) : Folders();
            const auto hasClasses = [this](const auto& folder) { return !foldersIn(folder.second).empty(); };
            const bool holdsClients = !inside.empty() && keyOfName(meaning.withoutContent).empty() &&
                                      std::ranges::all_of(inside, hasClasses);
            if (!holdsClients) units.push_back({path, name});
            for (const auto& [client, below] : holdsClients ? inside : Folders())
                units.push_back({below, (fs::path(name) / client).string()});
        }
        const auto isLoose = [this](const DataFile& unit) { return !hasImagesInSubfolders(unit.path); };
        if (2 * std::ranges::count_if(units, isLoose) <= std::ssize(units) && units.size() > 2 &&
            !keepsStrays_) {
            for (const DataFile& unit : units)
                if (isLoose(unit))
                    found_.warnings.push_back("Skipped the folder " + unit.name +
                                              ", because its images are not in class folders");
            std::erase_if(units, isLoose);
        }
        if (auto recorded = recordedLayout(units, recorded_)) return *std::move(recorded);
        DataFolder layout = layoutOfFiles(
            units, {.areFolders = true, .arePair = [](const auto&, const auto&) { return false; }});
        if (!earlierNames_) return layout;
        DataFolder earlier;
        for (const DataFile& unit : layout.files) {
            if (unit.role != DataFile::Role::Train && earlier.warnings.empty())
                earlier.warnings.push_back(
                    "The folders are read by the earlier rules, so " + unit.name +
                    " is a client. In a new run without data.earlier_names, it is not trained on");
            earlier.files.push_back({unit.path, unit.name, unit.name});
            earlier.clients.push_back(unit.name);
        }
        return earlier;
    }

    void takeClients(const std::string& root, const Folders& folders) {
        DataFolder layout = layoutOfClients(folders);
        if (!layout.problem.empty()) refuseFile(root, layout.problem);
        if (layout.clients.empty() && !layout.files.empty())
            refuseFile(
                root,
                "has a train or test folder, but no folder for each client; turn off data.client_folders");
        found_.clients = layout.clients;
        found_.notes = layout.notes();
        found_.record = layout.record();
        std::ranges::copy(layout.warnings, std::back_inserter(found_.warnings));
        std::erase_if(layout.files, [](const DataFile& unit) { return unit.role == DataFile::Role::Unused; });
        std::vector<ImageFolder> parts;
        std::map<std::string, std::string> spellings;
        for (const DataFile& unit : layout.files) {
            parts.push_back(
                ImageSearch(found_.files, unit.path,
                            {.minClasses = 1, .earlierNames = earlierNames_, .keepsStrays = keepsStrays_})
                    .found());
            for (std::string& own : parts.back().classes)
                own = spellings.try_emplace(own.size() > 2 ? foldedSpelling(own) : own, own).first->second;
        }
        std::vector<std::string> ownTests;
        for (std::size_t i = 0; i < parts.size(); ++i)
            if (const DataFile& unit = layout.files[i]; !parts[i].test.empty())
                ownTests.push_back(
                    (unit.name / *fs::path(parts[i].test.front().file).lexically_relative(unit.path).begin())
                        .string());
        if (!ownTests.empty()) found_.notes.push_back("Test data: " + listOfNames(ownTests));
        for (const auto& spelling : spellings) found_.classes.push_back(spelling.second);
        std::ranges::sort(found_.classes);
        if (spellings.size() < 2 || spellings.size() > kMostImageClasses)
            refuseFile(root, "its clients have " + counted(spellings.size(), "class folder") +
                                 " together, expected 2 to 255");
        for (std::size_t i = 0; i < parts.size(); ++i) {
            const ImageFolder& part = parts[i];
            const DataFile& unit = layout.files[i];
            const auto place = std::ranges::lower_bound(found_.clients, unit.client) - found_.clients.begin();
            const auto client = static_cast<std::int32_t>(unit.client.empty() ? -1 : place);
            for (const auto list : {&ImageFolder::train, &ImageFolder::test})
                for (const LabelledImage& image : part.*list) {
                    const auto label = std::ranges::lower_bound(found_.classes, part.classes[image.label]) -
                                       found_.classes.begin();
                    (unit.role == DataFile::Role::Test ? found_.test : found_.*list)
                        .push_back({image.file, static_cast<std::uint8_t>(label), client});
                }
            std::ranges::copy(part.folders, std::back_inserter(found_.folders));
            std::ranges::copy(part.warnings, std::back_inserter(found_.warnings));
        }
        if (found_.train.size() + found_.test.size() > kMostImages)
            refuseFile(root, "has more than the limit of " + counted(kMostImages, "image"));
    }

    template <class Use>
    void eachEntry(const std::string& folder, const Use& use) {
        found_.folders.push_back(folder);
        const auto entries = found_.files->list(folder);
        if (!entries) throw BadInput(entries.problems());
        for (const FileTree::Entry& entry : *entries)
            if (!isHidden(entry)) use(entry, entry.name);
    }
    static bool isHidden(const FileTree::Entry& entry) {
        return entry.name.starts_with('.') || entry.name == "__MACOSX";
    }
    Folders foldersIn(const std::string& folder) {
        Folders all;
        eachEntry(folder, [&](const FileTree::Entry& entry, const std::string& name) {
            if (entry.isFolder) all.emplace(name, entry.path);
        });
        return all;
    }
    /// The same, further down if a folder has nothing but another one, as archive programs make them, or only
    /// extras beside it. `folder` becomes the one they are in.
    Folders foldersBelow(std::string& folder) {
        Folders all = foldersIn(folder);
        for (int depth = 0; depth < kMostFoldersAbove; ++depth) {
            std::optional<std::string> main = mainFolderAmong(all);
            Folders next = main ? foldersIn(*main) : Folders();
            for (int below = 0; !shallow_ && all.size() > 1 && next.size() == 1 && below < kMostFoldersAbove;
                 ++below) {
                main = next.begin()->second;
                next = foldersIn(*main);
            }
            if (next.size() < (all.size() == 1 ? 1 : 2)) break;
            folder = *main;
            all = std::move(next);
        }
        return all;
    }
    /// The one folder that can hold the data. The others have no images, or a few previews.
    std::optional<std::string> mainFolderAmong(const Folders& folders) {
        constexpr std::size_t kMaxExtras = 8, kTimesLarger = 4;
        if (folders.size() == 1) return folders.begin()->second;
        if (folders.size() > kMaxExtras || partOf(folders, DataPart::Train, {})) return std::nullopt;
        std::vector<std::string> candidates;
        std::size_t previews = 0;
        for (const auto& [name, path] : folders) {
            if (isNamedLikePreviews(name))
                previews += imagesIn(path, kMostImages);
            else if (imagesIn(path, 1) > 0)
                candidates.push_back(path);
        }
        const std::size_t needed = kTimesLarger * previews;
        if (candidates.size() != 1 || imagesIn(candidates.front(), needed) < needed) return std::nullopt;
        return candidates.front();
    }
    bool hasImagesInSubfolders(const std::string& folder) {
        return std::ranges::any_of(foldersIn(folder),
                                   [this](const auto& one) { return imagesIn(one.second, 1) > 0; });
    }
    /// Removes a folder such as `examples` if it is much smaller than the classes beside it.
    void leaveOutPreviews(Folders& classes) const {
        constexpr std::size_t kTimesLarger = 3;
        const Folders all = classes;
        std::erase_if(classes, [&](const auto& folder) {
            if (!isNamedLikePreviews(folder.first)) return false;
            const std::size_t needed =
                std::max<std::size_t>(1, kTimesLarger * imagesIn(folder.second, kMostImages));
            return std::ranges::count_if(
                       all, [&](const auto& other) { return imagesIn(other.second, needed) >= needed; }) >= 2;
        });
    }
    /// Counts the images at any depth, until there are `enough`. Unreadable folders have none.
    std::size_t imagesIn(const std::string& folder, std::size_t enough, int depth = 0) const {
        const auto entries = found_.files->list(folder);
        if (!entries) return 0;
        std::size_t count = 0;
        for (const FileTree::Entry& entry : *entries) {
            if (count >= enough) break;
            if (isHidden(entry)) continue;
            if (entry.isFolder && depth < (entry.isLink ? 1 : kMaxImageNesting))
                count += imagesIn(entry.path, enough - count, depth + 1);
            count += entry.isRegularFile && hasPictureName(entry.name) ? 1 : 0;
        }
        return count;
    }
    /// A class folder whose images all lie in subfolders may really be a folder of classes.
    void warnAboutNestedClasses(const Folders& classes) {
        std::vector<std::set<std::string>> subfolders(classes.size());
        std::vector<std::size_t> nested(classes.size()), all(classes.size());
        for (const LabelledImage& image : found_.train) {
            const std::string& top = classes.at(found_.classes[image.label]);
            const std::size_t end = image.file.rfind('/');
            ++all[image.label];
            if (end <= top.size()) continue;
            ++nested[image.label];
            subfolders[image.label].insert(image.file.substr(top.size() + 1, end - top.size() - 1));
        }
        std::optional<std::size_t> largest;
        for (std::size_t label = 0; label < classes.size(); ++label)
            if (subfolders[label].size() >= 2 && 2 * nested[label] > all[label] &&
                (!largest || all[label] > all[*largest]))
                largest = label;
        if (!largest) return;
        const std::string& name = found_.classes[*largest];
        found_.warnings.push_back(
            "The class " + name + " has its images in " + counted(subfolders[*largest].size(), "subfolder") +
            " (" + listOfNames({subfolders[*largest].begin(), subfolders[*largest].end()}, 4) +
            "). If those are the classes, set data.path to the folder " + classes.at(name) +
            ", or set data.client_folders if " + name + " is a client");
    }
    bool isKnownClass(const std::string& name) const {
        return std::ranges::any_of(found_.classes, [&](const auto& known) { return sameName(known, name); });
    }
    bool hasKnownClass(const Folders& folders) const {
        return std::ranges::any_of(folders, [&](const auto& folder) { return isKnownClass(folder.first); });
    }
    /// Leaves out a folder such as test/unknown, which only exists because ImageFolder needs a class folder.
    Folders labelledFoldersBelow(std::string folder) {
        Folders all = foldersBelow(folder);
        std::erase_if(all, [&](const auto& one) {
            return !isKnownClass(one.first) && hasNameAmong(one.first, {"unknown", "unlabeled", "unlabelled",
                                                                        "images", "test", "test_images"});
        });
        return all;
    }
    static bool isPart(const std::string& name, DataPart part, const std::string& key) {
        const NameMeaning meaning = meaningOfName(name, true);
        return meaning.part == part && meaning.content != FileContent::Labels &&
               keyOfName(meaning.withoutContent) == key;
    }
    /// The folder of a part whose other words have this key. Of several, the one with the shortest name.
    static std::optional<std::string> partOf(const Folders& folders, DataPart part, const std::string& key) {
        std::optional<std::string> found;
        for (const auto& [name, path] : folders)
            if (isPart(name, part, key) && (!found || path.size() < found->size())) found = path;
        return found;
    }
    /// "pets" for pets_train beside pets_test. Without such a pair, train_station could be a class.
    std::string keyOfParts(const Folders& folders) {
        if (earlierNames_ || partOf(folders, DataPart::Train, {})) return {};
        for (const auto& [name, path] : folders) {
            const NameMeaning meaning = meaningOfName(name, true);
            std::string key = keyOfName(meaning.withoutContent);
            if (meaning.part == DataPart::Train && !foldersIn(path).empty() &&
                (partOf(folders, DataPart::Test, key) || partOf(folders, DataPart::Validation, key)))
                return key;
        }
        return {};
    }
    /// Removes those of the folders that repeat the other classes inside them, and returns their number.
    std::size_t leaveOutHeldOut(Folders& classes, std::initializer_list<std::optional<std::string>> folders) {
        std::size_t count = 0;
        const auto isClass = [&classes](const auto& folder) { return classes.contains(folder.first); };
        for (const std::optional<std::string>& path : folders) {
            if (!path || std::ranges::none_of(foldersIn(*path), isClass)) continue;
            if (earlierNames_)
                found_.warnings.push_back(
                    "The folders are read by the earlier rules, so " + *path +
                    " is a class. In a new run without data.earlier_names, it is held out");
            else
                count +=
                    std::erase_if(classes, [&path](const auto& folder) { return folder.second == path; });
        }
        return count;
    }
    /// Adds the pictures of a class, in the order of their names, and returns how many there are.
    std::size_t take(const std::string& folder, std::uint8_t label, std::vector<LabelledImage>& into,
                     int depth = 0) {
        visited_.insert(folder);
        const std::size_t before = into.size();
        eachEntry(folder, [&](const FileTree::Entry& entry, const std::string& name) {
            // Links to folders are not followed here, because they can form a cycle.
            if (entry.isFolder && !entry.isLink && depth < kMaxImageNesting) {
                take(entry.path, label, into, depth + 1);
                return;
            }
            if (sameName(name, "Thumbs.db") || sameName(name, "desktop.ini")) return;
            if (!hasReadableImageName(name) || !entry.isRegularFile || (earlierNames_ && hasNetpbmName(name)))
                return skipped_.push_back(entry.path);
            if (found_.train.size() + found_.test.size() == kMostImages)
                refuseFile(folder, "takes the dataset over the limit of " + counted(kMostImages, "image"));
            into.push_back({entry.path, label});
        });
        std::sort(into.begin() + static_cast<std::ptrdiff_t>(before), into.end(),
                  [](const auto& a, const auto& b) { return a.file < b.file; });
        return into.size() - before;
    }

    struct UnusedImages {
        std::size_t count = 0, entriesSeen = 0;
        std::string first;

        /// A large unrelated folder beside the data must not hold up the run.
        bool gaveUp() const { return entriesSeen > kMostImages; }
        std::string text() const { return (gaveUp() ? "at least " : "") + counted(count, "image"); }
    };
    /// Counts the images that were neither taken nor counted before. Unreadable folders are ignored.
    UnusedImages unusedImagesIn(const std::string& folder) {
        UnusedImages unused;
        countUnused(folder, 0, unused);
        return unused;
    }
    void countUnused(const std::string& folder, int depth, UnusedImages& unused) {
        if (depth > kMaxImageNesting || unused.gaveUp() || !visited_.insert(folder).second) return;
        const auto entries = found_.files->list(folder);
        if (!entries) return;
        unused.entriesSeen += entries->size();
        for (const FileTree::Entry& entry : *entries) {
            if (isHidden(entry)) continue;
            // A link is followed only at the top, where it may stand for a class or a split.
            if (entry.isFolder && (!entry.isLink || depth == 0)) countUnused(entry.path, depth + 1, unused);
            if (!entry.isRegularFile || !hasPictureName(entry.name)) continue;
            if (unused.count++ == 0 || entry.path < unused.first) unused.first = entry.path;
        }
    }
    void warnAboutStrayImages(const std::string& folder) {
        if (const UnusedImages unused = unusedImagesIn(folder); unused.count > 0)
            found_.warnings.push_back("Skipped " + unused.text() + " outside the class folders, such as " +
                                      unused.first + ". An image needs a class folder to get a label");
    }

    const bool shallow_, earlierNames_, keepsStrays_;
    const std::span<const FileRecord> recorded_;
    ImageFolder found_;
    std::set<std::string> visited_;  ///< folders whose images were taken or counted
    std::vector<std::string> skipped_;
};

}  // namespace

ImageFolder findImages(const std::string& folder, const FolderLayout& layout) {
    std::error_code error;
    if (!fs::exists(folder, error)) refuseFile(folder, "no such folder" + windowsPathHint(folder));
    if (fs::is_directory(folder, error)) return ImageSearch(filesOnDisk(), folder, layout).found();
    if (!fs::is_regular_file(folder, error)) refuseFile(folder, "is not a folder or a zip archive");
    ImageFolder found = ImageSearch(filesInZip(folder), folder, layout).found();
    found.folders = {folder};
    return found;
}

bool looksLikeClientFolders(const std::string& folder) {
    try {
        const ImageFolder found = findImages(folder, {.clients = true});
        std::vector<std::set<std::int32_t>> owners(found.classes.size());
        for (const LabelledImage& image : found.train) owners[image.label].insert(image.client);
        return 2 * std::ranges::count_if(owners, [](const auto& clients) { return clients.size() > 1; }) >=
               std::ssize(owners);
    } catch (const BadInput&) {
        return false;
    }
}

}  // namespace rondo
