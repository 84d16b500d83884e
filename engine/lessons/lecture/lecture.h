#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/lessons/lecture/demo_pages.h"
#include "engine/lessons/lecture/lesson_source.h"
#include "engine/lessons/lecture/page_draft.h"
#include "engine/lessons/lecture/page_measures.h"
#include "engine/lessons/lecture/question_draft.h"

namespace rondo {

/// A PDF, with the title of each of its pages.
struct SlideDeck {
    std::string file;
    std::vector<std::string> titles;
};

/// A lesson's file that the window edits. Each edit is saved at once, and only if `lesson check` would accept
/// the result. Otherwise nothing changes, and the problem is a sentence for the lecturer. An edit rewrites
/// only the lines that it concerns, and never deletes or replaces another file, so every earlier text()
/// stays valid.
class Lecture {
  public:
    /// Takes lessons of format 2 and later.
    static Result<Lecture> open(const std::string& file, const std::string& presets);
    /// Nothing is written before its first page.
    static Lecture create(const std::string& file, const std::string& title, const std::string& presets);

    const std::string& file() const { return file_; }
    const std::string& text() const { return text_; }
    const Lesson& lesson() const { return lesson_; }
    /// True if another program has changed the file. Edits are then refused.
    bool isOutdated() const;

    /// Why the latest typed words are not in the file; empty if they are.
    const Problems& whyUnsaved() const { return unsaved_; }
    /// Continues in a new file, whose folder gets a copy of everything that the lecture uses.
    Problems saveAs(const std::string& file);

    Problems restore(const std::string& text);
    /// These two take the texts as they are typed, and read no other file. They keep the words even if the
    /// file cannot be written.
    Problems setTitle(int page, const std::string& typed);
    Problems setText(int page, const std::string& typed);
    /// Afterwards, the page has the index `to`.
    Problems movePage(int from, int to);
    Problems removePage(int page);

    /// A page with nothing but this title, which gets the index `page`.
    Problems addTextPage(int page, const std::string& typedTitle);

    // lecture_pictures.cpp. These copy the file into the lecture's folder.
    Problems addPicture(int page, const std::string& file);
    Problems removePictures(int page);
    /// The first slide gets the index `page`.
    Problems addSlides(int page, const SlideDeck& deck);
    /// `old.file` is as the lecture names it. The slides get the order of `deck`, and every other page
    /// stays behind the slide that it follows now (slide_matching.h).
    Problems replaceSlides(const SlideDeck& old, const SlideDeck& deck);

    // lecture_runs.cpp
    Problems addDemo(DemoSubject demo);
    /// This and the next one return sentences that name what the page has left out.
    Result<std::vector<std::string>> addPage(PageSubject subject);
    /// Replaces the page's runs. A single run replaces only the last of several.
    Result<std::vector<std::string>> updatePage(int page, PageSubject subject);

    /// The views that can show the page's runs; none if its view has notes or words from the file.
    std::vector<ViewChoice> viewsFor(int page) const;
    Result<std::vector<std::string>> setView(int page, const ViewChoice& view);

    // lecture_questions.cpp
    /// The new page gets the index `page`.
    Problems addQuestion(int page, const QuestionDraft& question);
    Problems changeQuestion(int page, const QuestionDraft& question);
    /// Empty if the page has no question, or one with parts that a draft lacks.
    std::optional<QuestionDraft> questionOn(int page) const;
    struct AskableMeasure {
        std::string label;
        EstimatedMeasure estimate;
    };
    /// The measures of the runs that this page keeps.
    std::vector<AskableMeasure> measuresOn(int page) const;

  private:
    struct Edit {
        LessonSource source;
        std::vector<int>
            origins;          ///< for each page, its index before the edit; used only if none is `changed`
        int changed = kNone;  ///< the page whose runs, picture or question are new
    };
    Lecture(std::string file, std::string presets) : file_(std::move(file)), presets_(std::move(presets)) {}

    const LessonPage& pageAt(int page) const { return lesson_.pages.at(static_cast<std::size_t>(page)); }
    /// "“A ring instead”", or "4" for a page without a title.
    static std::string nameOfPage(const Lesson& lesson, int page);
    Edit beginEdit() const;
    Problems commit(const Edit& edit);
    Problems commitWords(const Edit& edit);
    Problems whyBroken(const Lesson& next, const Edit& edit) const;
    Problems save(const std::string& text);

    std::string file_, presets_, text_;
    std::optional<std::string> bytes_;  ///< of the file, when it was last read or written
    Lesson lesson_;
    Problems unsaved_;
};

}  // namespace rondo
