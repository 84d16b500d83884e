#include "ui/views/topology/local_sgd_diagram.h"

#include <algorithm>
#include <optional>

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/drift_plot.h"
#include "ui/views/topology/rack_diagram.h"
#include "ui/views/topology/ring_diagram.h"

namespace rondo::ui {

namespace {

/// The workers and their links. Chunks of gradients would distract, so the plan has no stages, and messages
/// are drawn only when they are sent.
std::unique_ptr<Diagram> ringOfLocalSgd(const DiagramScene& scene) {
    ExchangePlan plan = ExchangePlan::of(scene.resolved(), scene.workers());
    plan.compressed = true;
    if (plan.rackSize > 0) return std::make_unique<RackDiagram>(scene, plan);
    return std::make_unique<RingDiagram>(scene, plan);
}

class LocalSgdDiagram final : public Diagram {
  public:
    explicit LocalSgdDiagram(const DiagramScene& scene) : Diagram(scene), ring_(ringOfLocalSgd(scene)) {}

    void paintStatic(QPainter& painter, LabelPlacer& labels) const override {
        for (const QRectF& box : {bar_, plot_})
            if (!box.isEmpty()) labels.reserve(box);
        ring_->paintStatic(painter, labels);
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        if (!bar_.isEmpty()) paintPeriod(painter);
        if (!plot_.isEmpty())
            DriftPlot{scene_.run(), period_, scene_.workers(), 3, scene_.focus.instant()}.paint(
                painter, plot_, scene_.theme);
        ring_->paintLive(painter, labels);
    }

    QStringList title() const override {
        const QString name = QString::fromStdString(std::string(traitsOf(scene_.spec()).title));
        const int workers = scene_.presentWorkers();
        return {tr("%1 · %2").arg(name, countedText(workers, tr("1 worker"), tr("%1 workers"))), name};
    }

    QStringList status() const override {
        const auto now = position();
        if (now && now->synchronises)
            return {tr("Synchronising after step %1").arg(countText(now->step + 1)), tr("Synchronising")};
        if (now && bar_.isEmpty()) return {localStepText(*now)};
        return {tr("One synchronisation every %1 steps").arg(countText(period_)),
                tr("H = %1").arg(countText(period_))};
    }

    QStringList legend() const override {
        if (scene_.workers() == 1) return {tr("A single worker sends nothing")};
        return {tr("The workers' weights drift apart during the local steps, and snap back at each "
                   "synchronisation"),
                tr("Weights drift apart, and snap back at each synchronisation")};
    }

    QString tipAt(QPointF point) const override {
        if (bar_.contains(point))
            return tr(
                "One period. The widths show how its time divides between computing and synchronising.");
        if (!plot_.contains(point)) return ring_->tipAt(point);
        return tr(
            "Each line is one worker's offset from the mean weights, in the direction of largest "
            "disagreement. "
            "It is measured when real weights are trained in simulation or on threads.");
    }

    bool showsTimeSplit() const override { return true; }
    std::optional<QPointF> pointOn(LinkId link, double progress) const override {
        return ring_->pointOn(link, progress);
    }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        QRectF area = whole;
        const double unit = scene_.unit();
        bar_ = plot_ = {};
        if (area.height() >= 8 * unit) {
            bar_ = QRectF(area.topLeft(), QSizeF(area.width(), 2.3 * unit)).adjusted(4, 0, -4, 0);
            area.setTop(bar_.bottom() + 0.6 * unit);
        }
        if (area.width() >= 24 * unit && !scene_.onStage) {
            plot_ = area.adjusted(0.52 * area.width(), 0, -4, 0);
            area.setRight(plot_.left() - unit);
        }
        ring_->layOut(area);
        return ring_->layout();
    }

  private:
    struct Position {
        std::int64_t step = 0;
        bool synchronises = false;
    };

    /// Empty before a run, and after one that ended with a synchronisation.
    std::optional<Position> position() const {
        const auto& steps = scene_.run().steps();
        if (steps.empty()) return std::nullopt;
        const bool atMoment = scene_.showsMoment();
        std::int64_t step = steps[atMoment ? *stepIndexAt(steps, scene_.moment()) : steps.size() - 1].step;
        const bool running = !scene_.run().over();
        if (running && atMoment && scene_.moment() > steps.back().seconds) ++step;
        const bool last = (step + 1) % period_ == 0;
        if (last && !running && !atMoment) return std::nullopt;
        return Position{step, last && (!atMoment || scene_.activityOf(0) != Activity::Computing)};
    }

    QString localStepText(const Position& now) const {
        return tr("Local step %1 of %2").arg(countText(now.step % period_ + 1), countText(period_));
    }

    void paintPeriod(QPainter& painter) const {
        const Theme& theme = scene_.theme;
        const auto now = position();
        const TimeSplit time = scene_.sharesOf(0, scene_.workers());
        const double synchronising = time.transfer + time.waiting;
        const QRectF names(bar_.topLeft(), QSizeF(bar_.width(), 1.2 * scene_.unit()));
        QRectF local = bar_.adjusted(0, names.height(), 0, 0), shared = local;
        shared.setLeft(local.right() - local.width() * std::clamp(synchronising, 0.01, 0.9));
        local.setRight(shared.left() - 3);
        paintLocalSteps(painter, local, now ? now->step % period_ + 1 : period_);
        paintRoundedBox(painter, shared, 3, faded(theme.communication, now && !now->synchronises ? 70 : 255));

        const QString steps = now ? localStepText(*now) : tr("%1 local steps").arg(countText(period_));
        const QRectF left = names.adjusted(0, 0, -0.55 * names.width(), 0);
        paintNodeText(painter, scene_, left, {steps}, TextStyle::Title, theme.text,
                      Qt::AlignLeft | Qt::AlignVCenter);
        QStringList wordings{tr("Synchronisation")};
        if (time.transfer > 0)
            wordings = QStringList{tr("Synchronisation: %1 of the time").arg(shortPercentText(synchronising)),
                                   tr("Synchronisation: %1").arg(shortPercentText(synchronising))} +
                       wordings;
        paintNodeText(painter, scene_, names.adjusted(left.width(), 0, 0, 0), wordings, TextStyle::Title,
                      theme.text, Qt::AlignRight | Qt::AlignVCenter);
    }

    /// A cell for each step, or one bar if the cells would be too narrow. The first `done` are filled.
    void paintLocalSteps(QPainter& painter, const QRectF& box, std::int64_t done) const {
        const QColor filled = scene_.theme.forward, empty = faded(filled, 50);
        const double pitch = box.width() / static_cast<double>(period_);
        if (pitch < 5) {
            paintRoundedBox(painter, box, 3, empty);
            return paintRoundedBox(
                painter, {box.topLeft(), QSizeF(pitch * static_cast<double>(done), box.height())}, 3, filled);
        }
        for (int cell = 0; cell < period_; ++cell)
            paintRoundedBox(painter, {box.left() + cell * pitch, box.top(), pitch - 2, box.height()}, 2,
                            cell < done ? filled : empty);
    }

    const std::int64_t period_ = traitsOf(scene_.spec()).stepsPerRound;
    const std::unique_ptr<Diagram> ring_;
    QRectF bar_, plot_;  ///< empty if there is no room
};

}  // namespace

std::unique_ptr<Diagram> makeLocalSgdDiagram(const DiagramScene& scene) {
    return std::make_unique<LocalSgdDiagram>(scene);
}

}  // namespace rondo::ui
