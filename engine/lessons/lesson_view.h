#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rondo {

/// An annotation that is drawn on a view: "note slow waiting 0-2: idle for {{idle.0 | percent}} of a step".
struct LessonNote {
    int line = 0;
    std::string run;     ///< one of the view's runs, by default the last; it is the current run in `text`
    std::string target;  ///< what it points at, from ViewKind::targets
    std::vector<std::string> arguments;
    std::string text;  ///< may quote numbers (quoted_text.h)
};

/// The picture of a page. view_kinds.h lists what each kind accepts.
struct LessonView {
    /// A line "key argument: value" that belongs to the kind of view.
    struct Option {
        int line = 0;
        std::string key, argument, value;
    };

    int line = 0;
    std::string kind;
    std::vector<std::string> runs;  ///< with two runs, "before" and "now"
    // These three may quote numbers.
    std::string title;
    std::string headline;  ///< a short result for each run, which is the current run in it
    std::string caption;   ///< what the picture shows, for worksheets and screen readers
    std::vector<Option> options;
    std::vector<LessonNote> notes;

    /// The value of the first option with this key, or else `otherwise`.
    std::string option(std::string_view key, std::string_view otherwise = {}) const {
        for (const Option& one : options)
            if (one.key == key) return one.value;
        return std::string(otherwise);
    }
};

/// A slider or a choice with which the student tries other settings for some runs of the view.
struct LessonControl {
    struct Stop {
        std::string label;                 ///< "4×", "GPipe"
        std::vector<std::string> changes;  ///< "workers=8"
        std::string recording = {};        ///< of a lecture, as its block names it; the file may be missing
        std::string run = {};              ///< the lesson's run that has this recording
    };
    int line = 0;
    std::string label;
    std::vector<std::string> runs;  ///< by default the view's last run
    std::vector<Stop> stops;
    bool slider = false;  ///< the stops are ascending numbers
    /// The effect shows only in training, so the page offers a run instead of a prediction.
    bool needsRun = false;
    /// The stop that the lesson's own settings have. readLesson() finds it.
    std::size_t start = 0;
};

inline constexpr std::size_t kMaxControls = 3;

}  // namespace rondo
