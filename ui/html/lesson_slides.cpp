#include "ui/html/lesson_slides.h"

#include <QCoreApplication>
#include <QPagedPaintDevice>

#include "ui/html/lesson_page.h"
#include "ui/pages/course/lesson_column.h"
#include "ui/pages/course/lesson_screen.h"
#include "ui/pages/lab/view_picture.h"

namespace rondo::ui {

QByteArray lessonSlides(LessonRecorder& recorder, const Glossary& glossary) {
    constexpr QSize kSlide(1366, 768);
    LessonPlayer& player = recorder.player();
    player.startAfresh();
    const auto makePanel = [&](const LessonView&) { return recorder.makeView().release(); };
    LessonScreen screen({player, recorder.live(), glossary, {}, makePanel});
    screen.setMode(LessonMode::Printing);
    showOffscreen(screen, kSlide);
    screen.setPalette(paletteOf(Theme::projector()));
    setTheme(screen, Theme::projector());
    const auto paint = [&](QPainter& painter, int page) {
        player.goTo(page);
        if (!player.page().question) recorder.completePage();
        if (showsPrivateSamples(recorder.loadedScene()) && screen.stage().view())
            screen.stage().view()->hide();
        QCoreApplication::sendPostedEvents(nullptr, QEvent::LayoutRequest);
        screen.render(&painter);
        while (screen.column().turnSheet(true)) {
            static_cast<QPagedPaintDevice*>(painter.device())->newPage();
            screen.render(&painter);
        }
        recorder.completePage();
    };
    return pdfOf(kSlide, kSlideMillimetres, QString::fromStdString(player.lesson().title),
                 static_cast<int>(player.lesson().pages.size()), paint);
}

}  // namespace rondo::ui
