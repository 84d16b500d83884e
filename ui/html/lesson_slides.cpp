#include "ui/html/lesson_slides.h"

#include <QCoreApplication>
#include <QPagedPaintDevice>
#include <cmath>

#include "ui/html/lesson_page.h"
#include "ui/html/step_gif.h"
#include "ui/pages/course/lesson_column.h"
#include "ui/pages/course/lesson_screen.h"
#include "ui/pages/lab/view_picture.h"

namespace rondo::ui {

namespace {

class PrintedLesson {
  public:
    PrintedLesson(LessonRecorder& recorder, const Glossary& glossary, bool narrates)
        : recorder_(recorder),
          player_(recorder.player()),
          screen_({player_, recorder.live(), glossary, {}, [&recorder](const LessonView&) {
                       return recorder.makeView().release();
                   }}) {
        player_.startAfresh();
        screen_.setMode(LessonMode::Printing);
        if (narrates) screen_.stage().printStops();
        showOffscreen(screen_, kSlide);
        screen_.setPalette(paletteOf(Theme::projector()));
        setTheme(screen_, Theme::projector());
    }

    QByteArray pdf() {
        const auto paint = [&](QPainter& painter, int page) {
            turnTo(page);
            screen_.render(&painter);
            while (screen_.column().turnSheet(true) || screen_.stage().narrate(true)) {
                static_cast<QPagedPaintDevice*>(painter.device())->newPage();
                screen_.render(&painter);
            }
            recorder_.completePage();
        };
        return pdfOf(kSlide, kSlideMillimetres, QString::fromStdString(player_.lesson().title),
                     static_cast<int>(player_.lesson().pages.size()), paint);
    }

    QByteArray gif() {
        std::vector<StageView::NarratedMoment> stops;
        for (int page = 0; stops.empty() && page < std::ssize(player_.lesson().pages); ++page) {
            turnTo(page);
            while (screen_.stage().narrate(true)) stops.push_back(screen_.stage().view()->narrated().value());
        }
        if (stops.empty()) return {};
        std::size_t shown = stops.size() - 1;
        return gifOfStops(stops.size(), [&](std::size_t stop, double along) {
            for (; shown < stop; ++shown) screen_.stage().narrate(true);
            for (; shown > stop; --shown) screen_.stage().narrate(false);
            StageView::NarratedMoment moment = stops[stop];
            if (along > 0 && stops[stop + 1].run == moment.run)
                moment.seconds = std::lerp(moment.seconds, stops[stop + 1].seconds, along);
            screen_.stage().view()->narrate(moment);
            return screen_.grab().toImage().convertToFormat(QImage::Format_RGB32);
        });
    }

  private:
    static constexpr QSize kSlide{1366, 768};

    void turnTo(int page) {
        player_.goTo(page);
        if (!player_.page().question) recorder_.completePage();
        if (showsPrivateSamples(recorder_.loadedScene()) && screen_.stage().view())
            screen_.stage().view()->hide();
        QCoreApplication::sendPostedEvents(nullptr, QEvent::LayoutRequest);
    }

    LessonRecorder& recorder_;
    LessonPlayer& player_;
    LessonScreen screen_;
};

}  // namespace

QByteArray lessonSlides(LessonRecorder& recorder, const Glossary& glossary) {
    return PrintedLesson(recorder, glossary, false).pdf();
}

QByteArray narratedSlides(LessonRecorder& recorder, const Glossary& glossary) {
    return PrintedLesson(recorder, glossary, true).pdf();
}

QByteArray narratedGif(LessonRecorder& recorder, const Glossary& glossary) {
    return PrintedLesson(recorder, glossary, true).gif();
}

}  // namespace rondo::ui
