#include "engine/lessons/lecture/lesson_source.h"
#include "engine/lessons/lecture/typed_text.h"
#include "engine/lessons/lesson_check.h"
#include "engine/lessons/quoted_text.h"
#include "tests/fuzz/targets.h"

namespace fuzz_lesson {

using namespace rondo;
using namespace rondo::fuzz;

/// In a lesson that was understood, every run and question that a page refers to exists, and every text can
/// be shown.
static void check(Input input) {
    const auto lesson = parseLesson(textOf(input), "lesson.md");
    if (!lesson) return;
    for (const LessonPage& page : lesson->pages) {
        require(lesson->run(page.run) != nullptr);
        for (const std::string& run : page.needs) require(lesson->run(run) != nullptr);
        for (const std::string& name : page.outcomes) require(lesson->question(name) != nullptr);
        if (page.view)
            for (const std::string& run : page.view->runs) require(lesson->run(run) != nullptr);
        for (const PageText& text : textsOf(page)) require(marksIn(text.text).ok());
    }
    checkResults(*lesson, "lesson.md", {});
    if (lesson->isConverted()) return;
    LessonSource source = LessonSource::of(textOf(input));
    require(source.text().starts_with(textOf(input)) && source.pages.size() == lesson->pages.size());
    // Whatever is typed stays within its page.
    source.pages.front().setText(textSource(textOf(input)));
    source.pages.front().setTitle(lineSource(textOf(input)));
    require(LessonSource::of(source.text()).pages.size() == lesson->pages.size());
    for (const LessonPage& page : lesson->pages) textSource(textAsTyped(page.text) + '.', page.text);
}

static std::vector<std::string> seeds() {
    const std::string head = "# T\nGroup: peers\nMinutes: 1\nLearn: x\n";
    return {
        "# T\nFormat: 3\n## A\n- *a*\\\n1\\. [b](c)\n```predict q\nask: Q\nchoice: a\nright: b\n```\n"
        "## B\nOutcome: q\n```open a\npreset: a.json\nrecording: a.rondo\nrepeat: no\n```\n```view map\nat: "
        "1\n```\n",
        head +
            "## A\nShow: why\n[[0]]\n```open\npreset: p\n```\n```predict q\nask: Q\nthen: a\nthen: b\n```\n"
            "```do\nask: Set\nsetting: workers=2\n```\n## B\nOutcome: q\n```run\nask: Go\n```\n",
        head +
            "Format: 2\n## A\n[[Rank|ranks]]\n```open a\npreset: p\n```\n```run\n```\n"
            "```predict q\nask: Q\nnumber: 0 to 4 s\nfigure: max(@a.x.each.y)\nreply near 2: No\n```\n"
            "## B\nOutcome: q\nIt is faster, {{@a.seconds_to(0.9) / 2 | time}}.\n"
            "```view bars\nruns: a\nvalue: steps\nnote @a bar: Here\n```\n"
            "```control\nlabel: N\nvalues: 1, 2\nset: workers={{value}}\n```\n"
            "```claims\n\"faster\": 1 < steps = 3 ± 5%\n```\n"};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_lesson
