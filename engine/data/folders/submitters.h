#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace rondo {

/// A student as Moodle or Canvas names them in a download.
struct Submitter {
    std::string name;           ///< "Min Park" in Moodle, "parkmin" in Canvas
    std::string number;         ///< Canvas's is the student's, but Moodle has another one for each assignment
    std::string download = {};  ///< the folder or archive in which `number` is unique

    std::string label() const { return name + '_' + number; }
    /// With anonymous grading, Canvas gives every student this name, and a code as their number.
    bool isAnonymous() const { return name == "anon"; }
    /// True if a name that a student has typed can be this one, in any order of its words.
    bool isCalled(const std::string& typed) const;
    auto operator<=>(const Submitter&) const = default;
};

/// The name of a file or folder in a platform's download.
struct PlatformName {
    Submitter submitter;
    std::string original;  ///< the file's name as it was uploaded; empty for a student's folder
};

/// Interprets the names of one folder's entries. Canvas has no mark of its own, so its pattern counts only if
/// most of the names have it, and for at least `minCanvasStudents` students.
std::vector<std::optional<PlatformName>> platformNames(std::span<const std::string> names,
                                                       const std::string& folder,
                                                       std::size_t minCanvasStudents);

}  // namespace rondo
