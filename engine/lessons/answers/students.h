#pragma once

#include <string>
#include <vector>

#include "engine/lessons/answers/handed_in.h"

namespace rondo {

/// A readable answers file, and the index of its lesson.
struct LessonFile {
    const HandedIn* file = nullptr;
    std::size_t lesson = 0;
};

/// The files that one student has handed in.
struct StudentFiles {
    std::string name;
    std::vector<std::string> submitters;  ///< as a platform or a folder names the student
    std::vector<LessonFile> files;
    std::vector<std::string> notes;
};

/// Sorts files by student, and the students by name. A platform's submitter is a student, whatever name their
/// files have in them, and so is a folder with one name in it. Other files go by that name. Students with one
/// name are joined if they cannot be namesakes.
std::vector<StudentFiles> studentsOf(const std::vector<LessonFile>& files);

/// The file's path on one line.
std::string shownPath(const HandedIn& file);

}  // namespace rondo
