#include "ui/html/run_page.h"

#include <QEventLoop>
#include <algorithm>
#include <cmath>
#include <numeric>

#include "engine/outside/outside_tables.h"
#include "engine/spec/origin_traits.h"
#include "ui/html/packed_page.h"
#include "ui/html/text_nodes.h"
#include "ui/kit/number_text.h"
#include "ui/kit/outcome_words.h"
#include "ui/run/sources/playback.h"
#include "ui/run/sources/recordings.h"
#include "ui/run/store/data_names.h"
#include "ui/run/store/outside_facts.h"
#include "ui/run/store/run_forks.h"
#include "ui/tr.h"
#include "ui/views/charts/load_view.h"
#include "ui/views/curves/curve_plot.h"
#include "ui/views/curves/metrics_values.h"
#include "ui/views/timeline/latest_steps.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

constexpr int kRunPageFrames = 84, kPhoneWidth = 356;

struct ReplayedStretch {
    TimeWindow window;
    QString name;
};

/// A watched job has spans for only some of its steps.
bool wasTimed(const RunStore& store, const StepPoint& step) {
    const auto hasSpans = [&](const SpanLane& lane) {
        return std::ranges::count(lane.spans(), step.step, &LaneSpan::step) > 0;
    };
    return !isThinned(store.spec().origin) || store.lanes().empty() ||
           std::ranges::any_of(store.lanes(), hasSpans);
}

/// The step that the Lab repeats after a run. Of a real job, the slowest analysed step shows its stall.
const StepPoint& stepToReplay(const RunStore& store) {
    if (!isRealJob(store.spec().origin)) return typicalStep(store);
    const OutsideReport* details = outsideReportOf(store);
    const std::vector<std::int64_t> analysed = details ? details->analysedSteps : std::vector<std::int64_t>();
    return *std::ranges::max_element(store.steps(), {}, [&](const StepPoint& step) {
        const bool isAnalysed =
            !analysed.empty() && step.step + 1 >= analysed.front() && step.step < analysed.back();
        return std::pair(isAnalysed, step.seconds - step.begin);
    });
}

ReplayedStretch stretchToReplay(const RunStore& store, std::optional<int> chosen) {
    const std::span<const StepPoint> steps = ownSteps(store);
    const bool hasSteps = !steps.empty() && !serves(store.spec());
    if (!chosen && (!hasSteps || store.state() == RunState::Failed))
        return {latestSteps(store, {}), tr("The end of the run")};
    const StepPoint& step = chosen ? numberedStep(store, *chosen) : stepToReplay(store);
    // Where workers do not move in lock step, it takes several steps to see each of them work.
    const RunInterval around = intervalToMeasure(store, std::midpoint(step.begin, step.seconds));
    const QString name = stepTitle(store.spec(), step.step);
    return {{around.begin, std::max(around.end, around.begin + TimeWindow::kShortest)},
            around.steps > 1 ? tr("%1 and its neighbours").arg(name) : name};
}

/// A view for laptops and one for phones, without their controls and hints.
template <class View>
struct ViewPair {
    ViewPair(const RunStore& store, Focus& focus, QSize wideSize, int narrowHeight)
        : wide(store, focus), narrow(store, focus) {
        showOffscreen(wide, wideSize);
        showOffscreen(narrow, {kPhoneWidth, narrowHeight});
        if constexpr (requires { wide.mirror(wide); }) {
            const View original(store, focus);
            wide.mirror(original);
            narrow.mirror(original);
        }
    }
    View wide, narrow;
};

class RunPageWriter {
  public:
    RunPageWriter(const RunStore& store, const RunPageOptions& options)
        : store_(store), options_(options), stretch_(stretchToReplay(store, options.step)) {
        focus_.hideLiars(options.hideAttackers);
    }

    PageContents contents(const QString& title, const QString& missing) {
        QJsonObject data{{"title", title}, {"about", about() + u' ' + missing}, {"stretch", stretch_.name}};
        addTopology(data);
        addCurves(data);
        addTimeline(data);
        QJsonArray times, sources;
        for (int frame = 0; frame < kRunPageFrames; ++frame)
            times.append(durationText(instantOf(frame) - stretch_.window.begin));
        for (const SourceAttached& source : store_.all<SourceAttached>())
            if (options_.withSource)
                sources.append(QJsonObject{{"name", QString::fromStdString(sourcePlace(source.file, 0))},
                                           {"lines", codeNodes(QString::fromStdString(source.text), true)}});
        data["times"] = times;
        data["failed"] = endsInFailure();
        data["seconds"] = Playback::kReplaySeconds;
        data["sources"] = sources;
        data["metrics"] = metrics();
        data["remarks"] = remarks();
        return {page_.packed(data), previewOf(data)};
    }

  private:
    QByteArray previewOf(const QJsonObject& data) const {
        const auto paragraph = [](const QString& text) -> QByteArray {
            return "<p>" + htmlText(text) + "</p>\n";
        };
        QByteArray html =
            paragraph(data["verdict"].toString()) +
            page_.stillHtml(data["topology"].toObject(), endsInFailure() ? kRunPageFrames - 1 : 0);
        for (const QJsonValue metric : data["metrics"].toArray())
            html += paragraph(tr("%1: %2").arg(metric[0].toString(), metric[1].toString()));
        for (const QJsonValue remark : data["remarks"].toArray()) html += paragraph(remark.toString());
        return html + paragraph(data["about"].toString());
    }

    /// Halfway through each frame's part of the stretch, where no step begins or ends.
    double instantOf(int frame) const {
        return std::lerp(stretch_.window.begin, stretch_.window.end, (frame + 0.5) / kRunPageFrames);
    }

    bool endsInFailure() const { return store_.state() == RunState::Failed && !options_.step; }

    template <class View>
    QJsonObject replayOf(ViewPair<View>& views, const QString& description) {
        QJsonArray frames;
        for (int frame = 0; frame < kRunPageFrames; ++frame) {
            focus_.setPlayhead(Playhead{instantOf(frame), Playhead::Mode::Replay});
            // Without a playhead, the picture shows the failure, such as who waits for whom.
            if (endsInFailure() && frame + 1 == kRunPageFrames) focus_.setPlayhead({});
            frames.append(page_.draw(views.wide, views.narrow));
        }
        focus_.setPlayhead({});
        return {{"frames", frames}, {"description", description}};
    }

    bool hasCurves() const {
        return serves(store_.spec()) || !isOutside(store_.spec()) || hasLoss(store_) ||
               hasStepTimeCurve(store_);
    }

    void addTopology(QJsonObject& data) {
        ViewPair<TopologyView> views(store_, focus_, {hasCurves() ? 780 : 1180, 420}, 420);
        for (TopologyView* view : {&views.wide, &views.narrow}) view->setCompact(true);
        const DiagramBanner banner = views.wide.banner();
        data["verdict"] = banner.wordings.front();
        data["alert"] = banner.alert;
        const QString description =
            views.wide.diagram().title().value(0) + QStringLiteral(". ") +
            tr("The ranks and what each of them does. %1").arg(banner.wordings.front());
        data["topology"] = replayOf(views, description);
    }

    void addCurves(QJsonObject& data) {
        if (!hasCurves()) return;
        const auto still = [&](auto&& views, const QString& description) {
            data["curves"] =
                QJsonObject{{"frames", QJsonArray{QJsonValue(page_.draw(views.wide, views.narrow))}},
                            {"description", description}};
        };
        const QSize size(384, 420);
        if (serves(store_.spec()))
            return still(ViewPair<LoadView>(store_, focus_, size, 380),
                         tr("Latency and queue length over time."));
        QString description =
            hasLoss(store_) ? tr("The curves of training.") : tr("The progress of the run.");
        if (const auto& report = store_.result(); report && report->trainLoss)
            description += u' ' + tr("The final training loss is %1.").arg(*report->trainLoss, 0, 'g', 3);
        const MetricInfo& score = infoOf(mainScoreOf(store_));
        if (const auto value = store_.result() ? score.measured(*store_.result()) : std::nullopt)
            description +=
                u' ' + tr("The final %1 is %2.")
                           .arg(QString::fromStdString(score.lowerLabel()), metricText(score.metric, *value));
        if (const auto& report = store_.result(); report && report->testLoss)
            description += u' ' + tr("The final test loss is %1.").arg(significantText(*report->testLoss));
        still(ViewPair<CurvePlot>(store_, focus_, size, 380), description);
    }

    void addTimeline(QJsonObject& data) {
        ViewPair<TimelineView> views(store_, focus_, {1180, 300}, 300);
        for (TimelineView* view : {&views.wide, &views.narrow}) {
            view->moveTo(stretch_.window);
            view->setFixedHeight(view->pictureSize().height());
        }
        data["timeline"] =
            replayOf(views, tr("%1: when each rank computes, transfers data and waits.").arg(stretch_.name));
    }

    QString about() const {
        if (isRealJob(store_.spec().origin)) return tr("A recording of a real job.");
        return store_.virtualTime() ? tr("A recorded run on a simulated cluster.") : tr("A recorded run.");
    }

    QJsonArray metrics() const {
        QJsonArray all;
        if (outsideReportOf(store_)) {
            for (const auto& [label, value] : summaryOf(*store_.result()))
                all.append(
                    QJsonArray{QString::fromStdString(label), QString::fromStdString(value), QString()});
        } else if (!isOutside(store_.spec())) {
            const RunFigures figures = measuredMetrics(store_, verdictAt(store_, {}));
            for (const HeadlineMetric& metric : figures.headline)
                all.append(QJsonArray{metric.names.value(0), metric.value, metric.notes.value(0)});
        }
        return all;
    }

    /// What qualifies the verdict on a script or a real job.
    QJsonArray remarks() const {
        const OutsideReport* details = outsideReportOf(store_);
        if (!details) return {};
        QJsonArray all;
        if (details->problem && !details->problem->advice.empty())
            all.append(QString::fromStdString(details->problem->advice));
        for (const auto* sentences : {&store_.result()->notices, &details->unknown})
            for (const std::string& sentence : *sentences) all.append(QString::fromStdString(sentence));
        return all;
    }

    const RunStore& store_;
    const RunPageOptions options_;
    const ReplayedStretch stretch_;
    Focus focus_;
    PackedPage page_;
};

}  // namespace

QString loadRecording(const QString& file, RunStore& store) {
    std::shared_ptr<Recording> recording;
    QString problem;
    QEventLoop reading;
    RecordingLoader loader;
    QObject::connect(&loader, &RecordingLoader::loaded, &reading,
                     [&](const QString&, const std::shared_ptr<Recording>& read) {
                         recording = read;
                         reading.quit();
                     });
    QObject::connect(&loader, &RecordingLoader::failed, &reading, [&](const QString&, const QString& why) {
        problem = why;
        reading.quit();
    });
    loader.load(file);
    reading.exec();
    if (!recording) throw BadInput(Problem{{}, problem.toStdString()});
    store.apply(recording->events);
    if (!store.hasRun())
        throw BadInput(
            recording->cut.value_or(Problem{file.toStdString(), "this recording contains no run"}));
    if (!store.over()) store.interrupt();
    return recording->cut ? tr("The recording ends early, so only its first part is shown.") : QString();
}

const StepPoint& numberedStep(const RunStore& store, int number) {
    const std::span<const StepPoint> steps = ownSteps(store);
    const auto refuse = [number](const std::string& why) {
        return BadInput(Problem{"--step " + std::to_string(number), why});
    };
    if (steps.empty() || serves(store.spec())) throw refuse("this run has no steps");
    if (number <= steps.front().step || number > steps.back().step + 1)
        throw refuse("expected a step from " + std::to_string(steps.front().step + 1) + " to " +
                     std::to_string(steps.back().step + 1));
    const auto index = indexOfStep(steps, number - 1);
    if (!index || !wasTimed(store, steps[*index]))
        throw refuse("this step was not timed; choose another, such as " +
                     std::to_string(stepToReplay(store).step + 1));
    return steps[*index];
}

QByteArray runPage(const QString& recording, const RunPageOptions& options, const QString& resources) {
    RunStore store;
    const QString missing = loadRecording(recording, store);
    if (options.withSource && store.all<SourceAttached>().empty())
        throw BadInput(
            Problem{"--with-source", "this recording has no source code; only that of a script has"});
    const QString title = QString::fromStdString(store.spec().name);
    return exportedPage(resources, "run.html", title,
                        RunPageWriter(store, options).contents(title, missing).parts());
}

}  // namespace rondo::ui
