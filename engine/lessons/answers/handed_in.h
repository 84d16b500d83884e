#pragma once

#include <string>
#include <vector>

#include "engine/lessons/answers/answers_file.h"

namespace rondo {

/// One file that was found among the students' submissions.
struct HandedIn {
    std::string file;  ///< relative to the folder
    Result<AnswersFile> answers;
};

inline constexpr std::size_t kMaxHandedInFiles = 20'000, kMaxHandedInBytes = 500'000'000;

/// All files in a folder or zip archive and in its subfolders and archives, sorted by name. It leaves out the
/// file `ignored` and those that operating systems add. Fails if the folder is unreadable, empty or too
/// large.
Result<std::vector<HandedIn>> handedInFiles(const std::string& folder, const std::string& ignored = {});

}  // namespace rondo
