#include "ui/html/run_slides.h"

#include <QAction>
#include <QEventLoop>
#include <QLayout>
#include <QTemporaryDir>
#include <cmath>

#include "ui/html/packed_page.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/gif_writer.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/pages/lab/question_slide.h"
#include "ui/pages/lab/view_picture.h"
#include "ui/run/settings/class_names.h"
#include "ui/tr.h"
#include "ui/views/classroom/room_keeper.h"
#include "ui/views/comparison/answer_view.h"
#include "ui/views/comparison/contrast_slides.h"
#include "ui/views/narration/narration.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

/// More than the window keeps, so that --step reaches the early steps of a long run.
constexpr std::size_t kMaxSlideMessages = 2'000'000;

class SlideDeck {
  public:
    /// `picture` is the demo's own, or the one that is chosen for the step. It may be null.
    SlideDeck(const RunStore& store, const StepPoint& step, std::vector<NarratedStop> stops,
              bool hideAttackers, const SlideDemo& demo, const Panel* picture)
        : demo_(demo),
          picture_(picture),
          window_(narratedWindow(store, step, stops)),
          onTimeline_(isNarratedOnTimeline(store.spec(), QLatin1String(picture ? picture->name : ""))),
          stops_(std::move(stops)),
          network_(store, focus_),
          timeline_(store, focus_),
          contrast_(store),
          isSimulated_(store.virtualTime()) {
        if (!demo.contrast.isEmpty()) addContrast(hideAttackers);
        if (demo.preset.isDemo()) stops_ = storyOfDemo(demo.preset, std::move(stops_));
        std::erase_if(stops_, [&](const NarratedStop& stop) {
            return (stop.shows == Shows::Answer && demo.answer.series.empty()) ||
                   (stop.shows == Shows::Picture && !picture);
        });
        focus_.hideLiars(hideAttackers);
        network_.setInvites(false);
        network_.setCompact(true);
        network_.setTitleWidget(*new QWidget(&network_));
        prepare(network_, kPicture);
        if (!onTimeline_) return;
        prepare(timeline_, kBelowTitle);
        timeline_.mirror(TimelineView(store, focus_));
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
    using Shows = NarratedStop::Shows;
    static constexpr QSize kSlide{1024, 576};
    static constexpr QRect kTitle{32, 14, 600, 44}, kPicture{20, 24, 984, 462}, kBelowTitle{20, 62, 984, 422},
        kContrast{20, 22, 984, 464}, kSentence{32, 489, 960, 70}, kFootnote{32, 560, 960, 15};

    void prepare(QWidget& view, const QRect& place) const {
        showOffscreen(view, place.size());
        view.setFont(bodyFont(theme_));
        view.setStyleSheet(windowSheet(theme_));
        setTheme(view, theme_);
    }

    void addContrast(bool hideAttackers) {
        prepare(contrast_, kContrast);
        QEventLoop reading;
        QObject::connect(&contrast_, &ContrastSlides::loaded, &reading, &QEventLoop::quit);
        contrast_.load(demo_.contrast);
        if (contrast_.isLoading()) reading.exec();
        stops_ = contrast_.story(std::move(stops_), demo_.preset.question,
                                 QLatin1String(picture_ ? picture_->name : ""), hideAttackers);
    }

    void paint(QPainter& painter, const NarratedStop& stop) {
        painter.fillRect(QRect({}, kSlide), theme_.panel);
        focus_.setPlayhead(stop.isOfStep() ? std::optional(Playhead{stop.seconds, Playhead::Mode::Held})
                                           : std::nullopt);
        if (stop.shows == Shows::Question) return paintQuestion(painter);
        if (stop.shows == Shows::Answer) paintAnswer(painter);
        if (stop.shows == Shows::Picture) paintOwnPicture(painter);
        if (stop.isOfStep()) paintStep(painter, stop);
        if (stop.isOfContrast()) {
            contrast_.present(stop);
            contrast_.render(&painter, kContrast.topLeft(), {}, QWidget::DrawChildren);
            paintSentence(painter, stop.text);
        }
        if (!isSimulated_) return;
        painter.setPen(theme_.mutedText);
        QFont font = captionFont(theme_);
        font.setPixelSize(kFootnote.height() - 3);
        painter.setFont(font);
        painter.drawText(kFootnote, Qt::AlignRight | Qt::AlignVCenter, tr("All times are simulated"));
    }

    void paintStep(QPainter& painter, const NarratedStop& stop) {
        if (onTimeline_) {
            timeline_.narrate(window_, stop.shows == Shows::Bubble);
            timeline_.render(&painter, kBelowTitle.topLeft(), {}, {});
        } else {
            network_.render(&painter, kPicture.topLeft(), {}, {});
        }
        painter.setPen(theme_.text);
        painter.setFont(fontOf(theme_, TextStyle::Heading));
        QStringList titles = network_.diagram().title();
        if (const QString title = contrast_.firstTitle(); !title.isEmpty()) titles.prepend(title);
        painter.drawText(kTitle, Qt::AlignVCenter, firstFitting(titles, painter.font(), kTitle.width()));
        paintSentence(painter, stop.text);
    }

    void paintQuestion(QPainter& painter) const {
        QuestionSlide slide;
        prepare(slide, QRect({}, kSlide));
        slide.present(QString::fromStdString(demo_.preset.question.text), demo_.preset.hint);
        slide.render(&painter, {}, {}, QWidget::DrawChildren);
    }

    void paintAnswer(QPainter& painter) const {
        const QString& why = demo_.answer.why;
        const bool explains = !why.isEmpty() && wrappedHeight(why, bodyFont(theme_),
                                                              sentenceRoom().width()) <= kSentence.height();
        AnswerView view;
        view.showOnly(demo_.answer);
        const QRect place(QPoint(kPicture.left(), 8),
                          QPoint(kPicture.right(), explains ? kPicture.bottom() : kSentence.bottom()));
        prepare(view, place);
        view.layout()->activate();
        view.render(&painter, place.topLeft(), {}, QWidget::DrawChildren);
        if (explains) paintSentence(painter, why);
    }

    void paintOwnPicture(QPainter& painter) {
        QWidget stage;
        prepare(stage, kPicture | kSentence);
        QWidget* view = picture_->mirror(stage, focus_, theme_);
        hideControls(*view);
        view->render(&painter, kPicture.topLeft(), {}, QWidget::DrawChildren);
    }

    static QRect sentenceRoom() { return kSentence.adjusted(kCardRadius, 0, -kCardRadius, 0); }

    void paintSentence(QPainter& painter, const QString& text) const {
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setPen(Qt::NoPen);
        painter.setBrush(theme_.accentSoft);
        painter.drawRoundedRect(kSentence, kCardRadius, kCardRadius);
        painter.setPen(theme_.text);
        const QRect room = sentenceRoom();
        for (const TextStyle style : {TextStyle::Heading, TextStyle::Title, TextStyle::Body}) {
            painter.setFont(fontOf(theme_, style));
            if (wrappedHeight(text, painter.font(), room.width()) <= room.height()) break;
        }
        // Shaping raises a colon after a digit, which PDF readers then cannot copy or find.
        QFont unshaped = painter.font();
        unshaped.setStyleStrategy(QFont::PreferNoShaping);
        painter.setFont(unshaped);
        painter.drawText(room, Qt::TextWordWrap | int{Qt::AlignCenter}, text);
    }

    QImage imageOf(const NarratedStop& stop) {
        QImage image(kSlide, QImage::Format_RGB32);
        QPainter painter(&image);
        paint(painter, stop);
        painter.end();
        return image;
    }

    const Theme& theme_ = Theme::projector();
    const SlideDemo& demo_;
    const Panel* const picture_;
    const TimeWindow window_;
    const bool onTimeline_;
    std::vector<NarratedStop> stops_;
    Focus focus_;
    TopologyView network_;
    TimelineView timeline_;
    ContrastSlides contrast_;
    const bool isSimulated_;
};

/// One of the Lab's panels, for a recording that is not in a window.
class DetachedPanel {
  public:
    DetachedPanel(const QString& name, const QStringList& plots, const RunStore& store) {
        if (name.isEmpty()) return;
        panel_ = panelNamed(name.toStdString(), store, focus_, kept_, names_, room_, {none_, none_});
        if (!panel_) return;
        widget_.reset(panel_->widget);
        if (panel_->setPlots && !plots.isEmpty()) panel_->setPlots(plots);
        if (panel_->setPreview) panel_->setPreview(store.resolved());
    }
    const Panel* get() const { return panel_ ? &*panel_ : nullptr; }

  private:
    Focus focus_;
    KeptRuns kept_;
    ClassNames names_;
    EngineProcess engine_{EngineProcess::Program()};
    RoomKeeper room_{engine_};
    QAction none_;
    std::optional<Panel> panel_;
    std::unique_ptr<QWidget> widget_;
};

}  // namespace

RunSlides runSlides(const QString& recording, const RunPageOptions& options, bool asGif,
                    const std::optional<LabSlides>& lab) {
    RunStore store(nullptr, {.events = kMaxSlideMessages});
    QString missing = loadRecording(recording, store);
    const StepPoint* step = options.step ? &numberedStep(store, *options.step) : stepToNarrate(store);
    if (!step)
        throw BadInput(Problem{recording.toStdString(), "this run has no completed training step to show"});
    std::vector<NarratedStop> stops = narrationOf(store, *step);
    if (stops.empty())
        throw BadInput(Problem{recording.toStdString(), "the events of step " +
                                                            std::to_string(step->step + 1) +
                                                            " are missing; choose another with --step"});
    SlideDemo demo;
    const QTemporaryDir alternatives;
    // The window may not have run all alternatives yet, and the slides must not depend on that.
    const bool usesLab = lab && !lab->lacksRuns;
    if (!asGif) demo = usesLab ? lab->demo : recordedDemo(store, alternatives.path(), missing);
    if (!asGif && lab && !demo.preset.isDemo()) demo = lab->demo;
    const DetachedPanel detached(lab ? QString() : demo.preset.picture, demo.preset.plots, store);
    SlideDeck deck(store, *step, std::move(stops), options.hideAttackers, demo,
                   lab ? lab->picture : detached.get());
    return {asGif ? deck.gif() : deck.pdf(QString::fromStdString(store.spec().name)), missing};
}

}  // namespace rondo::ui
