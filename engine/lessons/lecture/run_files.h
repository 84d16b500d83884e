#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/lessons/lecture/page_draft.h"

namespace rondo {

/// Copies the settings and recordings of new runs into a lecture's folder, under names that no file has yet.
/// Unless keep() is called, the destructor removes them again.
class NewRunFiles {
  public:
    NewRunFiles(const std::string& lessonFile, std::string presets);
    ~NewRunFiles();
    NewRunFiles(const NewRunFiles&) = delete;
    NewRunFiles& operator=(const NewRunFiles&) = delete;

    /// `run` has its final settings and label. `name` is what the lesson calls it.
    Result<DraftRun> add(const PageSubject::Run& run, const std::string& name);
    Problems copy(std::span<const RecordingCopy> recordings);
    void keep() { made_.clear(); }

    /// The lines of a run's `open` block.
    std::string linesOf(const LessonRun& run) const;

  private:
    const std::filesystem::path folder_;
    const std::string presets_;
    std::vector<std::filesystem::path> made_;
};

/// A name for a run with this label that is not one of `taken`.
std::string runNameFor(const std::string& label, const std::vector<std::string>& taken);

/// A run of the lesson with the metrics of its recording, or else with those that can be predicted.
DraftRun draftRunOf(const LessonRun& run, const std::string& presets);

}  // namespace rondo
