#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "engine/data/file_record.h"
#include "engine/data/folders/file_tree.h"

namespace rondo {

struct LabelledImage {
    std::string file;
    std::uint8_t label = 0;   ///< the place of its class in ImageFolder::classes
    std::int32_t client = 0;  ///< negative for an image of a common test set
};

/// The pictures of a folder in which each class has a folder of its own. Nothing of them is read yet.
struct ImageFolder {
    std::shared_ptr<const FileTree> files;  ///< reads the images
    std::vector<std::string> classes;       ///< 2 to 255 names of folders, in Unicode's order
    /// By class and name. `test` is empty unless there is a folder for it.
    std::vector<LabelledImage> train, test;
    /// The zip archive, or all folders that were looked into. The result holds until one of them changes.
    std::vector<std::string> folders;
    std::vector<std::string> warnings;  ///< about skipped files and doubtful classes
    std::vector<std::string> clients;   ///< empty unless each has a folder
    std::vector<std::string> notes;     ///< what the folders were taken for
    std::vector<FileRecord> record;     ///< of the folders that hold the class folders
};

struct FolderLayout {
    bool clients = false;  ///< each subfolder is searched for classes, which then match by name
    bool shallow = false;  ///< see ImagesData::shallowSearch
    std::size_t minClasses = 2;
    bool earlierNames = false;  ///< see ImagesData
    std::span<const FileRecord> recorded = {};
    bool keepsStrays = false;  ///< takes a folder of loose images or of previews for a class
};

/// Looks for the classes in `folder`; in its folders `train` and `test` (or `valid`, `val`) if it has them;
/// or further down if a folder has nothing but another one and extras such as previews. Hidden entries,
/// `__MACOSX` and files that aren't named like pictures are left out. Throws BadInput with the folder and
/// what is wrong with it: it has too few or too many classes, a class without pictures, or more than a
/// million pictures. Cost: a list of the entries, about 50 ms for 100,000. `folder` may also be a zip
/// archive.
ImageFolder findImages(const std::string& folder, const FolderLayout& layout = {});

/// True if the subfolders are no classes, but each have class folders, most of which several of them share.
bool looksLikeClientFolders(const std::string& folder);

}  // namespace rondo
