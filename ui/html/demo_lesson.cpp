#include "ui/html/demo_lesson.h"

#include <QDir>
#include <algorithm>
#include <boost/json/serialize.hpp>

#include "engine/lessons/page_recording.h"
#include "ui/views/comparison/answer_figure.h"

namespace rondo::ui {

DemoSubject subjectOfDemo(const Preset& demo, const QStringList& recordings, const QString& shown) {
    DemoSubject subject{.all = {.runs = {},
                                .picture = demo.picture.toStdString(),
                                .question = demo.question,
                                .hint = demo.hint.toStdString()}};
    std::vector<PageSubject::Run>& runs = subject.all.runs;
    AnswerGrid grid{{{}}};
    for (const QString& file : recordings) {
        AnswerChart::Entry& entry = grid.columns.front().emplace_back();
        const auto recorded = readPageRecording(file.toStdString());
        if (!recorded) continue;
        runs.push_back({recorded->spec, file.toStdString()});
        entry.outcome =
            RunOutcome::of(readReport(boost::json::serialize(recorded->report)).value_or(Report()));
    }
    const AnswerFigure answer = figureOfDemo(demo, grid);
    subject.conclusion = answer.wordings.value(0).toStdString();
    subject.why = answer.why.toStdString();

    const auto narrated = readPageRecording(shown.toStdString());
    if (!narrated) return subject;
    const auto isNarrated = [&](const PageSubject::Run& run) {
        return narrated->followedItsSettings && isSameRun(run.spec, narrated->spec);
    };
    subject.chosen = static_cast<std::size_t>(std::ranges::find_if(runs, isNarrated) - runs.begin());
    subject.isChosenApart = subject.chosen == runs.size();
    if (subject.isChosenApart) runs.push_back({narrated->spec, shown.toStdString()});
    return subject;
}

Result<Lecture> lectureOfDemo(const DemoSubject& demo, const QString& folder, const QString& resources) {
    Lecture lecture =
        Lecture::create(QDir(folder).filePath(QStringLiteral("demo.md")).toStdString(),
                        demo.all.question.text, (resources + QStringLiteral("/runs")).toStdString());
    if (Problems problems = lecture.addDemo(demo); !problems.empty()) return problems;
    return lecture;
}

}  // namespace rondo::ui
