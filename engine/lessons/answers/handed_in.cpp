#include "engine/lessons/answers/handed_in.h"

#include <algorithm>

#include "engine/data/folders/class_download.h"

namespace rondo {

Result<std::vector<HandedIn>> handedInFiles(const std::string& folder, const std::string& ignored) {
    std::vector<HandedIn> files;
    std::size_t total = 0;
    const auto hasRoom = [&] { return files.size() <= kMaxHandedInFiles && total <= kMaxHandedInBytes; };
    const Problems problems = visitDownload(folder, ignored, [&](const SubmittedFile& file) {
        const auto bytes = file.read(kMaxAnswersBytes + 1);
        if (!bytes) {
            files.push_back({file.path, Problem{{}, bytes.problems().front().what}, file.submitter});
            return hasRoom();
        }
        bool hasAnswers = false;
        for (Result<AnswersFile>& answers : parseAllAnswers(*bytes)) {
            hasAnswers = hasAnswers || answers;
            files.push_back({file.path, std::move(answers), file.submitter});
        }
        if (hasAnswers) total += bytes->size();
        return hasRoom();
    });
    if (!problems.empty()) return problems;
    if (!hasRoom())
        return Problem{folder,
                       "it has more than 20,000 files or 500 MB of answers; grade its subfolders one by one"};
    if (files.empty()) return Problem{folder, "it has no files; put the students' answers files into it"};
    std::ranges::stable_sort(files, {}, &HandedIn::file);
    return files;
}

}  // namespace rondo
