#pragma once

#include <string>
#include <vector>

#include "engine/data/folders/submitters.h"
#include "engine/lessons/answers/answers_file.h"

namespace rondo {

/// One file that was found among the students' submissions.
struct HandedIn {
    std::string file;  ///< relative to the folder
    Result<AnswersFile> answers;
    std::optional<Submitter> submitter = {};
};

inline constexpr std::size_t kMaxHandedInFiles = 20'000, kMaxHandedInBytes = 500'000'000;

/// The files of visitDownload(), sorted by name. Fails if the folder is unreadable, empty or too large.
Result<std::vector<HandedIn>> handedInFiles(const std::string& folder, const std::string& ignored = {});

}  // namespace rondo
