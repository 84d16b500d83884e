#pragma once

#include <functional>
#include <optional>
#include <string>

#include "engine/base/result.h"
#include "engine/data/folders/submitters.h"

namespace rondo {

/// One file among a class's submissions, or a folder or archive that has none to offer.
struct SubmittedFile {
    std::string path;  ///< within the download, through its archives
    /// The file, folder or archive that one student has handed in, as the beginning of `path`.
    std::string entry;
    std::string name;  ///< as the student has named it
    std::optional<Submitter> submitter;
    std::string onDisk;  ///< its full path; empty inside an archive
    /// Returns its first bytes, or why it cannot be read. It works only while the file is visited.
    std::function<Result<std::string>(std::size_t maxBytes)> read;
};

/// Visits what a teacher has downloaded from Moodle or Canvas or collected by e-mail: a folder or zip
/// archive, with its subfolders and archives, in the order of their names. It leaves out the file `ignored`
/// and those that operating systems add, and stops when `visit` returns false. Returns why the download
/// cannot be read.
Problems visitDownload(const std::string& download, const std::string& ignored,
                       const std::function<bool(const SubmittedFile&)>& visit);

/// Excel takes a file without a byte order mark for the system's code page, but some programs take the mark
/// for a part of the first heading. So only a table with other characters than ASCII gets one.
std::string markedForExcel(const std::string& csv);

}  // namespace rondo
