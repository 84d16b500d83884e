#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/ids.h"
#include "engine/base/result.h"
#include "engine/lessons/claim.h"
#include "engine/lessons/lesson_picture.h"
#include "engine/lessons/lesson_question.h"
#include "engine/lessons/lesson_view.h"

namespace rondo {

// A lesson, in the format that resources/manual/writing-lessons.md describes. Texts are Markdown in UTF-8,
// and may quote numbers and link terms (quoted_text.h).

/// An experiment of the lesson.
struct LessonRun {
    int line = 0;
    std::string name;   ///< letters, digits and underscores
    std::string label;  ///< its name on charts; it may quote the run's settings
    std::string preset;
    bool isCluster = false;            ///< `preset` is an example of a shared cluster
    std::vector<std::string> changes;  ///< "workers=8"
    std::string probe;                 ///< what is measured on the trained model (probe.h); may be empty
    std::string previous;              ///< the run that "previous." refers to; may be empty
    int page = kNone;                  ///< the page that runs it; kNone if it is only looked at
    /// The file that has its result, which may be missing (page_recording.h). Without one, students make the
    /// run.
    std::string recording = {};
    bool repeats = true;  ///< false if its settings alone would not give the same run
    // readLesson() sets these two.
    std::string recordedSettings =
        {};                 ///< JSON that replaces a `preset` which does not describe the recording
    std::string lost = {};  ///< why neither its settings nor its recording can be read
};

/// What a page asks the student to do, besides a prediction.
struct LessonTask {
    enum class Kind {
        Run,      ///< make the page's runs
        Setting,  ///< change a setting for the following runs
        Fault,    ///< inject a fault into the page's run
        Explain   ///< write an explanation
    };
    int line = 0;
    Kind kind = Kind::Run;
    std::string ask;
    std::string path, value;  ///< of a setting; `value` is also the kind of a fault
    std::string name = {};    ///< of an `explain` block; may be empty
};

/// Source code that takes the place of a view.
struct LessonCode {
    std::string language, text;
};

struct LessonPage {
    int line = 0;
    std::string title, text;
    std::vector<int> textLines;      ///< the number in the file of each line of `text`
    std::string run;                 ///< the current run in its expressions
    std::vector<std::string> needs;  ///< the runs that must have finished for the page to be complete
    std::optional<LessonView> view;
    std::optional<LessonCode> code;
    std::vector<LessonControl> controls;
    /// The labels of controls that readLesson() has taken away, because they would show a later page's
    /// answer.
    std::vector<std::string> withheldControls;
    std::optional<LessonQuestion> question;
    std::optional<LessonTask> task;
    std::vector<std::string> outcomes;  ///< earlier questions whose results it shows
    std::vector<std::string> takeaways;
    std::vector<std::string> papers;
    std::vector<Claim> claims;
    std::vector<LessonPicture> pictures = {};  ///< `text` lacks those that have a line to themselves

    /// True if it has a page of a PDF and nothing else, so that this fills the screen.
    bool isSlide() const;
    /// True if it has nothing besides its title and text.
    bool isWordsOnly() const;
};

struct Lesson {
    std::string name;  ///< the file's name without its number and suffix: "ring"
    int format = 1;
    std::string title, subtitle, group, learn;
    int minutes = 0;
    std::vector<LessonRun> runs;
    std::vector<LessonPage> pages;
    std::string id = {};      ///< from its Id: line; answers stay with it when it is renamed
    std::string folder = {};  ///< of its file, as an absolute path; readLesson() sets it

    /// True if engine/stored has converted its pages. They have no limits and quote no results, and their
    /// expressions are checked only when they are used. Its stored answers may come from edited settings.
    bool isConverted() const { return format == 1; }
    /// True if the window edits it, and its pages may keep their runs.
    bool isLecture() const { return format >= 3; }

    // These return null or kNone for an unknown name.
    const LessonRun* run(std::string_view name) const;
    const LessonQuestion* question(std::string_view name) const;
    int pageOfQuestion(std::string_view name) const;
    /// The first page that shows the question's outcome.
    int pageOfOutcome(std::string_view name) const;
};

inline constexpr int kLessonFormat = 3;  ///< the newest
inline constexpr std::size_t kMaxLessonPages = 200, kMaxLessonRuns = 100, kMaxPageClaims = 100;
inline constexpr std::size_t kMaxLessonBytes = 1'000'000;

/// The groups of lessons and presets, in the order in which Home shows them.
inline constexpr std::string_view kGroups[]{"gradients", "servers",     "peers",          "pipelines",
                                            "clients",   "compression", "after training", "break it"};

/// The Lab's panels, which a `panel` view can show.
inline constexpr std::string_view kPanelNames[]{
    "topology",     "curves",     "load",      "bandwidth", "stepTime",    "why",        "data",
    "results",      "timeline",   "compare",   "chunks",    "compression", "staleness",  "consensus",
    "schedules",    "class",      "clients",   "ask",       "mistakes",    "serving",    "updates",
    "curious",      "memory",     "stepParts", "sweep",     "output",      "operations", "updateVectors",
    "workerModels", "sentValues", "trigger",   "stepPair",  "predictions", "map"};

/// Reads the text alone. `file` gives the lesson its name, and problems name the file and the line.
Result<Lesson> parseLesson(std::string_view text, const std::string& file);
/// Also checks the settings of every run and control against the presets in the folder `presets`.
Result<Lesson> readLesson(const std::string& file, const std::string& presets);
/// The same for a text that is not in its file yet.
Result<Lesson> readLessonText(std::string_view text, const std::string& file, const std::string& presets);

/// A text of a page that students read, with the run that is current in it.
struct PageText {
    int line = 0;
    std::string text, run;
    /// It is shown only when its runs have finished, unlike the page's own text.
    bool afterRun = false;
    bool asserted = true;  ///< false for wrong options and for instructions
};
std::vector<PageText> textsOf(const LessonPage& page);
/// The runs that the page draws or quotes, or that answer the questions whose outcome it shows.
std::vector<std::string> runsUsedBy(const Lesson& lesson, const LessonPage& page);

}  // namespace rondo
