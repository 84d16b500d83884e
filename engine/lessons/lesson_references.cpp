// What the pages of a lesson refer to: runs, questions and the words of claims.
#include <algorithm>

#include "engine/lessons/lesson_blocks.h"
#include "engine/lessons/quoted_text.h"
#include "engine/lessons/run_metrics.h"
#include "engine/lessons/trimmed.h"
#include "engine/lessons/view_kinds.h"

namespace rondo {

namespace {

class PageChecker {
  public:
    PageChecker(const Lesson& lesson, int index, LineProblems& problems)
        : lesson_(lesson),
          page_(lesson.pages[static_cast<std::size_t>(index)]),
          index_(index),
          problems_(problems) {}

    void check() const {
        checkQuestions();
        if (lesson_.isConverted()) return;
        const std::vector<PageText> texts = textsOf(page_);
        for (const PageText& text : texts) checkText(text);
        for (const Claim& claim : page_.claims) checkClaim(claim, texts);
        if (const auto& question = page_.question; question && question->kind == Question::Kind::Number)
            for (const std::string& expression : {question->figure, question->theory})
                if (!expression.empty()) checkExpression(question->line, expression, question->run, kAnyPage);
        if (page_.view) checkView(*page_.view);
        for (const LessonControl& control : page_.controls) checkControl(control);
    }

  private:
    static constexpr int kAnyPage = std::numeric_limits<int>::max();

    void checkQuestions() const {
        for (const std::string& name : page_.outcomes)
            if (const int asked = lesson_.pageOfQuestion(name); asked == kNone || asked >= index_)
                problems_.add(page_.line, "Outcome: \"" + name + "\" is not a question on an earlier page");
        if (page_.question && lesson_.pageOfQuestion(page_.question->name) != index_)
            problems_.add(page_.question->line,
                          "another question is already named \"" + page_.question->name + "\"");
    }
    const LessonRun* requireRun(int line, const std::string& name) const {
        const LessonRun* run = lesson_.run(name);
        if (run) return run;
        std::vector<std::string> names;
        std::ranges::transform(lesson_.runs, std::back_inserter(names), &LessonRun::name);
        problems_.add(line, "unknown run \"" + name + "\", expected one of " + listed(names));
        return nullptr;
    }
    /// Results may come only from runs that are made on pages up to `lastPage`.
    void checkExpression(int line, const std::string& expression, const std::string& current,
                         int lastPage) const {
        const auto names = namesIn(expression);
        if (!names) return problems_.add(line, "\"" + expression + "\": " + names.error());
        for (const FigureName& name : *names) {
            if (name.run == "previous")
                return problems_.add(line,
                                     "format 2 has no \"previous.\"; name the run, as in @ring.seconds");
            const LessonRun* run = requireRun(line, name.run.empty() ? current : name.run);
            if (run && !followsFromSettings(name.path) && (run->page == kNone || run->page > lastPage))
                problems_.add(line, "\"" + expression + "\" needs a result of the run \"" + run->name +
                                        "\", which has not been made at this point");
        }
    }
    void checkText(const PageText& text) const {
        const auto marks = marksIn(text.text);
        if (!marks) return problems_.add(text.line, marks.error());
        for (const Quote& quote : marks->quotes)
            checkExpression(text.line, quote.expression, text.run, text.afterRun ? kAnyPage : index_ - 1);
    }
    void checkClaim(const Claim& claim, const std::vector<PageText>& texts) const {
        for (const std::string& term : claim.terms) checkExpression(claim.line, term, page_.run, kAnyPage);
        const auto has = [&](const PageText& one) {
            return one.text.find(claim.phrase) != std::string::npos;
        };
        if (std::ranges::none_of(texts, has))
            problems_.add(claim.line, "the words \"" + claim.phrase + "\" do not appear on this page");
    }

    void checkView(const LessonView& view) const {
        const ViewKind& kind = *viewKindNamed(view.kind);
        if (view.runs.size() < kind.minRuns || view.runs.size() > kind.maxRuns)
            problems_.add(view.line, "this view shows " + std::to_string(kind.minRuns) + " to " +
                                         std::to_string(kind.maxRuns) + " runs, not " +
                                         std::to_string(view.runs.size()));
        for (const std::string& name : view.runs) {
            const LessonRun* const run = requireRun(view.line, name);
            if (!run) continue;
            if (kind.shows == (run->isCluster ? ViewKind::Shows::Runs : ViewKind::Shows::Clusters))
                problems_.add(view.line, "this view cannot show \"" + name +
                                             (run->isCluster ? "\", which is a shared cluster"
                                                             : "\", which is a single run"));
            if (!kind.probe.empty() && run->probe != kind.probe)
                problems_.add(view.line, "the view would be empty; add the line \"probe: " +
                                             std::string(kind.probe) + "\" to the run \"" + name + "\"");
            for (const LessonView::Option& option : view.options)
                if (typeOf(view, option) == ViewKey::Type::Expression)
                    checkExpression(option.line, option.value, name, kAnyPage);
        }
        for (const LessonNote& note : view.notes) requireShown(note.line, note.run);
    }
    void requireShown(int line, const std::string& run) const {
        if (std::ranges::count(page_.view->runs, run) == 0)
            problems_.add(line, "the view does not show the run \"" + run + "\"");
    }
    void checkControl(const LessonControl& control) const {
        if (!page_.view) return problems_.add(control.line, "a control needs a view on its page");
        if (page_.question)
            problems_.add(control.line, "a control would give the answer away; move it to the next page");
        for (const std::string& run : control.runs) requireShown(control.line, run);
        if (!control.needsRun && !viewKindNamed(page_.view->kind)->previews)
            problems_.add(control.line, "this view cannot show a prediction; add the line needs: run");
        if (control.needsRun != page_.controls.front().needsRun)
            problems_.add(control.line, "either all controls of a page need a run, or none does");
        if (control.needsRun && (control.runs.size() > 1 || control.runs != page_.controls.front().runs))
            problems_.add(control.line, "controls that need a run must all change the same single run");
    }

    const Lesson& lesson_;
    const LessonPage& page_;
    const int index_;
    LineProblems& problems_;
};

}  // namespace

void checkReferences(const Lesson& lesson, LineProblems& problems) {
    for (int page = 0; page < std::ssize(lesson.pages); ++page) PageChecker(lesson, page, problems).check();
}

}  // namespace rondo
