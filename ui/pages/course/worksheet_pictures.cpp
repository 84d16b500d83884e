#include "ui/pages/course/worksheet_pictures.h"

#include <QEventLoop>
#include <QPainter>
#include <algorithm>
#include <memory>
#include <tuple>

#include "engine/lessons/quoted_text.h"
#include "ui/kit/themed.h"
#include "ui/pages/course/curve_sketch.h"
#include "ui/pages/course/poll_chart.h"
#include "ui/pages/course/views/stage_views.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QImage blankWorksheetPicture(QSize size) {
    constexpr int kSharpness = 2;
    QImage picture(size * kSharpness, QImage::Format_RGB32);
    picture.fill(Theme::light().panel);
    picture.setDevicePixelRatio(kSharpness);
    return picture;
}

QImage worksheetPictureOf(QWidget& view, QSize size) {
    view.resize(size);
    QImage picture = blankWorksheetPicture(size);
    view.render(&picture, {}, {}, QWidget::DrawChildren);
    return picture;
}

bool hasAllRuns(const WorksheetSource& source, const LessonView& view) {
    return std::ranges::all_of(view.runs, [&](const std::string& run) {
        if (source.lesson.run(run)->page == kNone)
            return !source.lesson.isConverted();  // its settings are drawn
        return source.results.finished(run) && !source.results.lacksRecording(run) &&
               isRunRevealed(source, run);
    });
}

/// True if `other` shows all that `page` does. Of two equal views, the one with more notes is kept.
bool isRepeatedBy(const LessonPage& page, const LessonPage& other) {
    const LessonView &mine = *page.view, &theirs = *other.view;
    const auto sameOption = [](const LessonView::Option& a, const LessonView::Option& b) {
        return std::tie(a.key, a.argument, a.value) == std::tie(b.key, b.argument, b.value);
    };
    const auto isShownThere = [&](const std::string& run) {
        return std::ranges::count(theirs.runs, run) > 0;
    };
    if (mine.kind != theirs.kind || !std::ranges::all_of(mine.runs, isShownThere)) return false;
    // A question's page only prepares the picture of its outcome.
    if (page.question && !other.question) return true;
    if (!std::ranges::equal(mine.options, theirs.options, sameOption)) return false;
    if (mine.runs.size() < theirs.runs.size()) return mine.notes.empty();
    const auto merit = [](const LessonPage& one) {
        return std::tuple(!one.question, one.view->notes.size(), -one.line);
    };
    return merit(page) < merit(other);
}

void awaitRecordings(LessonResults& results) {
    QEventLoop loop;
    QObject::connect(&results, &LessonResults::loaded, &loop, &QEventLoop::quit);
    while (results.loading()) loop.exec(QEventLoop::ExcludeUserInputEvents);
}

QImage stagePicture(const WorksheetSource& source, StageScene scene) {
    std::unique_ptr<StageView> view(makeStageView(scene.view.kind));
    if (!view && source.makeView) view.reset(source.makeView(scene.view));
    if (!view) return {};
    view->setPalette(paletteOf(Theme::light()));
    view->setStyleSheet(windowSheet(Theme::light()));
    setTheme(*view, Theme::light());
    view->setScene(std::move(scene));
    const QImage picture = worksheetPictureOf(*view, {880, 500});
    return view->isBlank() ? QImage() : picture;
}

}  // namespace

bool isRunRevealed(const WorksheetSource& source, const std::string& run) {
    return std::ranges::none_of(source.lesson.pages, [&](const LessonPage& page) {
        return page.question && page.question->run == run &&
               !source.progress.answers.value(QString::fromStdString(page.question->name)).settled();
    });
}

std::vector<int> pagesWithWorksheetPicture(const WorksheetSource& source, int pages) {
    const auto pageAt = [&](int index) -> const LessonPage& {
        return source.lesson.pages[static_cast<std::size_t>(index)];
    };
    std::vector<int> complete, distinct;
    for (int i = 0; i < pages; ++i)
        if (pageAt(i).view && hasAllRuns(source, *pageAt(i).view)) complete.push_back(i);
    for (const int i : complete)
        if (std::ranges::none_of(complete, [&](int other) { return isRepeatedBy(pageAt(i), pageAt(other)); }))
            distinct.push_back(i);
    return distinct;
}

std::map<int, Worksheet::Item> worksheetPictures(const WorksheetSource& source, int pages) {
    const auto pageAt = [&](int index) -> const LessonPage& {
        return source.lesson.pages[static_cast<std::size_t>(index)];
    };
    const std::vector<int> distinct = pagesWithWorksheetPicture(source, pages);
    for (const int i : distinct)
        for (const std::string& run : pageAt(i).view->runs) source.results.store(run);
    awaitRecordings(source.results);

    std::map<int, Worksheet::Item> pictures;
    const auto add = [&](int page, const QImage& picture, const QString& caption) {
        const auto isSame = [&](const auto& earlier) { return earlier.second.picture == picture; };
        if (picture.isNull() || std::ranges::any_of(pictures, isSame)) return;
        const QString title = QString::fromStdString(withoutQuotes(pageAt(page).title));
        pictures[page] = {Worksheet::Item::Kind::Picture,
                          caption.isEmpty() ? tr("The run on the page “%1”.").arg(title) : caption,
                          QStringLiteral("page-%1.png").arg(page + 1), picture};
    };
    for (const int i : distinct) {
        const StageScene scene = sceneOf(source.lesson, pageAt(i), source.results);
        add(i, stagePicture(source, scene), scene.caption);
    }
    for (const LessonRun& run : source.lesson.runs) {
        // A run with a recording was made after its stored picture.
        const bool recorded = source.results.finished(run.name) && !source.results.lacksRecording(run.name);
        if (run.page == kNone || run.page >= pages || recorded || source.folder.isEmpty() ||
            !isRunRevealed(source, run.name))
            continue;
        add(run.page, QImage(source.folder + QStringLiteral("/page-%1.png").arg(run.page + 1), "png"), {});
    }
    return pictures;
}

QImage predictionPicture(const LessonOutcome& outcome) {
    constexpr QSize kSize(720, 340);
    if (outcome.poll) {
        PollChart chart;
        chart.present(*outcome.poll, outcome.given);
        return worksheetPictureOf(chart, kSize);
    }
    const Question& question = outcome.question;
    if (question.kind != Question::Kind::Curve || (outcome.given.empty() && outcome.result.empty()))
        return {};
    QImage picture = blankWorksheetPicture(kSize);
    QPainter painter(&picture);
    SketchPlot{question.low, question.high, QString::fromStdString(question.unit),
               {},           outcome.given, outcome.result}
        .paint(painter, QRect({}, kSize).adjusted(8, 8, -8, -8), Theme::light());
    painter.end();
    return picture;
}

}  // namespace rondo::ui
