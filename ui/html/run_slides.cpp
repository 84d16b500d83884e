#include "ui/html/run_slides.h"

#include <cmath>

#include "ui/html/packed_page.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/gif_writer.h"
#include "ui/pages/lab/view_picture.h"
#include "ui/views/narration/narration.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

/// More than the window keeps, so that --step reaches the early steps of a long run.
constexpr std::size_t kMaxSlideMessages = 2'000'000;

class SlideDeck {
  public:
    SlideDeck(const RunStore& store, std::vector<NarratedStop> stops, bool hideAttackers)
        : stops_(std::move(stops)), view_(store, focus_) {
        focus_.hideLiars(hideAttackers);
        view_.setInvites(false);
        view_.setCompact(true);
        view_.setTitleWidget(*new QWidget(&view_));
        showOffscreen(view_, kPicture.size());
        setTheme(view_, theme_);
    }

    QByteArray pdf(const QString& title) {
        return pdfOf(
            kSlide, kSlideMillimetres, title, static_cast<int>(stops_.size()),
            [this](QPainter& painter, int page) { paint(painter, stops_[static_cast<std::size_t>(page)]); });
    }

    /// A busy picture gets fewer frames between its stops.
    QByteArray gif() {
        constexpr int kMotionCentiseconds = 48, kStopCentiseconds = 130, kResultCentiseconds = 300;
        std::vector<QImage> stills;
        for (const NarratedStop& stop : stops_) stills.push_back(imageOf(stop));
        for (const int between : {8, 2, 0}) {
            GifWriter writer(stills);
            for (std::size_t i = 0; i + 1 < stops_.size(); ++i) {
                writer.add(stills[i], kStopCentiseconds);
                for (int frame = 1; frame <= between; ++frame) {
                    const double along = frame / (between + 1.0);
                    writer.add(imageOf({std::lerp(stops_[i].seconds, stops_[i + 1].seconds, along),
                                        stops_[along < 0.5 || i + 2 == stops_.size() ? i : i + 1].text}),
                               kMotionCentiseconds / between);
                }
            }
            writer.add(stills.back(), kResultCentiseconds);
            if (QByteArray bytes = writer.finish(); bytes.size() < kMaxGifBytes) return bytes;
        }
        throw BadInput(Problem{"--export-animation",
                               "this picture is too busy for a GIF of 3 MB; export a PDF instead"});
    }

  private:
    static constexpr QSize kSlide{1024, 576};
    static constexpr QRect kTitle{32, 14, 600, 44}, kPicture{20, 24, 984, 462}, kSentence{32, 492, 960, 70};

    void paint(QPainter& painter, const NarratedStop& stop) {
        focus_.setPlayhead(Playhead{stop.seconds, Playhead::Mode::Held});
        painter.fillRect(QRect({}, kSlide), theme_.panel);
        view_.render(&painter, kPicture.topLeft(), {}, {});
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setPen(Qt::NoPen);
        painter.setBrush(theme_.accentSoft);
        painter.drawRoundedRect(kSentence, kCardRadius, kCardRadius);
        painter.setPen(theme_.text);
        painter.setFont(fontOf(theme_, TextStyle::Heading));
        painter.drawText(kTitle, Qt::AlignVCenter,
                         firstFitting(view_.diagram().title(), painter.font(), kTitle.width()));
        const QRect room = kSentence.adjusted(kCardRadius, 0, -kCardRadius, 0);
        if (wrappedHeight(stop.text, painter.font(), room.width()) > room.height())
            painter.setFont(titleFont(theme_));
        // Shaping raises a colon after a digit, which PDF readers then cannot copy or find.
        QFont unshaped = painter.font();
        unshaped.setStyleStrategy(QFont::PreferNoShaping);
        painter.setFont(unshaped);
        painter.drawText(room, Qt::TextWordWrap | int{Qt::AlignCenter}, stop.text);
    }

    QImage imageOf(const NarratedStop& stop) {
        QImage image(kSlide, QImage::Format_RGB32);
        QPainter painter(&image);
        paint(painter, stop);
        painter.end();
        return image;
    }

    const Theme& theme_ = Theme::projector();
    const std::vector<NarratedStop> stops_;
    Focus focus_;
    TopologyView view_;
};

}  // namespace

RunSlides runSlides(const QString& recording, const RunPageOptions& options, bool asGif) {
    RunStore store(nullptr, {.events = kMaxSlideMessages});
    const QString missing = loadRecording(recording, store);
    const StepPoint* step = options.step ? &numberedStep(store, *options.step) : stepToNarrate(store);
    if (!step)
        throw BadInput(Problem{recording.toStdString(), "this run has no completed training step to show"});
    std::vector<NarratedStop> stops = narrationOf(store, *step);
    if (stops.empty())
        throw BadInput(Problem{recording.toStdString(), "the events of step " +
                                                            std::to_string(step->step + 1) +
                                                            " are missing; choose another with --step"});
    SlideDeck deck(store, std::move(stops), options.hideAttackers);
    return {asGif ? deck.gif() : deck.pdf(QString::fromStdString(store.spec().name)), missing};
}

}  // namespace rondo::ui
