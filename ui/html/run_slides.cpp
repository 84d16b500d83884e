#include "ui/html/run_slides.h"

#include <QDir>
#include <QEventLoop>
#include <QTemporaryDir>
#include <cmath>
#include <numeric>

#include "engine/base/json/read_json.h"
#include "engine/lessons/page_recording.h"
#include "ui/html/demo_lesson.h"
#include "ui/html/lesson_slides.h"
#include "ui/html/packed_page.h"
#include "ui/html/step_gif.h"
#include "ui/kit/chart_text.h"
#include "ui/pages/lab/view_picture.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/sources/background_runs.h"
#include "ui/tr.h"
#include "ui/views/narration/narration.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

/// More than the window keeps, so that --step reaches the early steps of a long run.
constexpr std::size_t kMaxSlideMessages = 2'000'000;

class DeckOfRun {
  public:
    DeckOfRun(const RunStore& store, const StepPoint& step, std::vector<NarratedStop> stops,
              const RunPageOptions& options)
        : window_(narratedWindow(store, step, stops)),
          onTimeline_(options.onTimeline || isNarratedOnTimeline(store.spec(), {})),
          stops_(std::move(stops)),
          network_(store, focus_),
          timeline_(store, focus_),
          isSimulated_(store.virtualTime()) {
        focus_.hideLiars(options.hideAttackers);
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

    QByteArray gif() {
        return gifOfStops(stops_.size(), [this](std::size_t stop, double along) {
            if (along == 0) return imageOf(stops_[stop]);
            return imageOf({std::lerp(stops_[stop].seconds, stops_[stop + 1].seconds, along),
                            stops_[along < 0.5 || stop + 2 == stops_.size() ? stop : stop + 1].text});
        });
    }

  private:
    static constexpr QSize kSlide{1024, 576};
    static constexpr QRect kTitle{32, 14, 600, 44}, kPicture{20, 24, 984, 462}, kBelowTitle{20, 62, 984, 422},
        kSentence{32, 489, 960, 70}, kFootnote{32, 560, 960, 15};

    void prepare(QWidget& view, const QRect& place) const {
        showOffscreen(view, place.size());
        view.setFont(bodyFont(theme_));
        view.setStyleSheet(windowSheet(theme_));
        setTheme(view, theme_);
    }

    void paint(QPainter& painter, const NarratedStop& stop) {
        painter.fillRect(QRect({}, kSlide), theme_.panel);
        focus_.setPlayhead(Playhead{stop.seconds, Playhead::Mode::Held});
        paintStep(painter, stop);
        if (!isSimulated_) return;
        painter.setPen(theme_.mutedText);
        QFont font = captionFont(theme_);
        font.setPixelSize(kFootnote.height() - 3);
        painter.setFont(font);
        painter.drawText(kFootnote, Qt::AlignRight | Qt::AlignVCenter, tr("All times are simulated"));
    }

    void paintStep(QPainter& painter, const NarratedStop& stop) {
        if (onTimeline_) {
            timeline_.narrate(window_, stop.marksBubble);
            timeline_.render(&painter, kBelowTitle.topLeft(), {}, {});
        } else {
            network_.render(&painter, kPicture.topLeft(), {}, {});
        }
        painter.setPen(theme_.text);
        painter.setFont(fontOf(theme_, TextStyle::Heading));
        painter.drawText(kTitle, Qt::AlignVCenter,
                         firstFitting(network_.diagram().title(), painter.font(), kTitle.width()));
        paintSentence(painter, stop.text);
    }

    void paintSentence(QPainter& painter, const QString& text) const {
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setPen(Qt::NoPen);
        painter.setBrush(theme_.accentSoft);
        painter.drawRoundedRect(kSentence, kCardRadius, kCardRadius);
        painter.setPen(theme_.text);
        const QRect room = kSentence.adjusted(kCardRadius, 0, -kCardRadius, 0);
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
    const TimeWindow window_;
    const bool onTimeline_;
    std::vector<NarratedStop> stops_;
    Focus focus_;
    TopologyView network_;
    TimelineView timeline_;
    const bool isSimulated_;
};

QByteArray slidesOfLesson(const Lesson& lesson, bool asGif, const QString& resources) {
    const QTemporaryDir scratch;
    LessonRecorder recorder({EngineProcess::besideThisProgram(), resources, scratch.path(), [] {}}, lesson);
    const Glossary glossary;
    return asGif ? narratedGif(recorder, glossary) : narratedSlides(recorder, glossary);
}

/// Runs the alternatives that `recording` is not into `folder`, and returns them as subjectOfDemo() takes
/// them.
Result<QStringList> recordAlternatives(const ExampleQuestion& question, const QString& recording,
                                       const QDir& folder) {
    const PageRecording own = valueOrThrow(readPageRecording(recording.toStdString()));
    const ExampleControl& control = question.controls.front();
    QStringList recordings;
    QString problem;
    QEventLoop running;
    BackgroundRuns trainer(EngineProcess::besideThisProgram().file, nullptr);
    QObject::connect(&trainer, &BackgroundRuns::finished, &running, [&] {
        if (!trainer.isRunning()) running.quit();
    });
    QObject::connect(&trainer, &BackgroundRuns::failed, &running,
                     [&](const RunOrder& /*order*/, const QString& why) {
                         problem = why;
                         running.quit();
                     });
    for (const boost::json::value& value : control.values) {
        const auto spec = question.with(own.spec, control, value);
        if (!spec) return spec.problems();
        if (spec->runOn != RunOn::Virtual || question.measures(Metric::ReconstructionError))
            return Problem{{}, "Export them from the window after Run all."};
        const bool isOwn = own.followedItsSettings && isSameRun(*spec, own.spec);
        recordings << (isOwn ? recording
                             : folder.filePath(QStringLiteral("%1.rondo").arg(recordings.size())));
        if (!isOwn) trainer.start({.spec = *spec, .recording = recordings.last().toStdString()});
    }
    if (trainer.isRunning()) running.exec();
    if (!problem.isEmpty()) return Problem{{}, problem.toStdString()};
    return recordings;
}

/// The bytes are empty if the recording has no demo, or if the warning says why that cannot be shown.
RunSlides slidesOfDemo(const QString& recording, const RunStore& store, const RunPageOptions& options,
                       bool asGif, const QString& resources) {
    const Preset demo = presetOfDemo(valueAt(readJson(store.started()->spec).value, "demo"), store.spec());
    if (!demo.isDemo() || options.onTimeline || !readPageRecording(recording.toStdString())) return {};
    const auto onlyTheStep = [](const std::string& why) {
        return RunSlides{{}, tr("The slides have only the step. %1").arg(QString::fromStdString(why))};
    };
    if (!demo.problems.empty()) return onlyTheStep(demo.problems.front().text());
    if (options.hideAttackers) return onlyTheStep("The demo's pages would show the attackers.");
    const QTemporaryDir folder;
    const Result<QStringList> recordings =
        asGif ? QStringList() : recordAlternatives(demo.question, recording, folder.path());
    DemoSubject subject = subjectOfDemo(demo, recordings ? *recordings : QStringList(), recording);
    if (options.step) {
        const StepPoint& step = numberedStep(store, *options.step);
        subject.all.moment = std::midpoint(step.begin, step.seconds);
    }
    const Result<Lecture> lecture = lectureOfDemo(subject, folder.path(), resources);
    if (!lecture) return onlyTheStep(lecture.error());
    return {slidesOfLesson(lecture->lesson(), asGif, resources),
            recordings ? QString()
                       : tr("The slides have no answer. %1").arg(QString::fromStdString(recordings.error()))};
}

}  // namespace

RunSlides runSlides(const QString& file, const RunPageOptions& options, bool asGif,
                    const QString& resources) {
    if (file.endsWith(u".md", Qt::CaseInsensitive)) {
        const Lesson lesson = valueOrThrow(readLesson(file.toStdString(), resources.toStdString() + "/runs"));
        QByteArray bytes = slidesOfLesson(lesson, asGif, resources);
        if (bytes.isEmpty())
            throw BadInput(Problem{file.toStdString(), "no page has a training step to show"});
        return {std::move(bytes), {}};
    }
    RunStore store(nullptr, {.events = kMaxSlideMessages});
    const QString missing = loadRecording(file, store);
    const StepPoint* step = options.step ? &numberedStep(store, *options.step) : stepToNarrate(store);
    if (!step) throw BadInput(Problem{file.toStdString(), "this run has no completed training step to show"});
    std::vector<NarratedStop> stops = narrationOf(store, *step);
    if (stops.empty())
        throw BadInput(Problem{file.toStdString(), "the events of step " + std::to_string(step->step + 1) +
                                                       " are missing; choose another with --step"});
    RunSlides slides = slidesOfDemo(file, store, options, asGif, resources);
    slides.warning = (missing + u' ' + slides.warning).trimmed();
    if (!slides.bytes.isEmpty()) return slides;
    DeckOfRun deck(store, *step, std::move(stops), options);
    slides.bytes = asGif ? deck.gif() : deck.pdf(QString::fromStdString(store.spec().name));
    return slides;
}

}  // namespace rondo::ui
