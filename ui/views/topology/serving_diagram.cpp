#include "ui/views/topology/serving_diagram.h"

#include <algorithm>
#include <cmath>

#include "engine/results/time_shares.h"
#include "ui/kit/number_text.h"
#include "ui/kit/plot_frame.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/serving_load.h"

namespace rondo::ui {

namespace {

QString servingCount(double value) {
    return value >= 10 || value == std::floor(value) ? wholeText(value) : QString::number(value, 'f', 1);
}

class ServingDiagram final : public Diagram {
    using Basis = ServingLoad::Basis;

  public:
    explicit ServingDiagram(const DiagramScene& scene)
        : Diagram(scene),
          mesh_(shownMesh(scene.spec())),
          words_(StageWords::of(scene.resolved())),
          predicted_(predictedServing(scene)) {
        if (const auto* replicas = std::get_if<ReplicaServing>(&scene.spec().serving)) replicas_ = *replicas;
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        const ServingLoad load = this->load();
        for (const DiagramLink& link : layout().links) {
            ArrowStyle style = arrowStyleOf(scene_, link);
            const bool off = !mesh_.cutsModel() && std::min(link.link.from, link.link.to) >= load.running;
            style.dashed |= off;
            // The responses merge into one arrow.
            style.head = !off && link.link.to != scene_.workers();
            paintArrow(painter, link, style);
        }
        paintQueue(painter, labels, load);
        for (const DiagramNode& node : layout().nodes)
            if (node.rank < scene_.workers()) paintServingWorker(painter, node, load);
        paintEnds(painter, labels, load);
        paintAlerts(painter, labels, scene_, layout());
        paintColumnLabels(painter, labels, load);
    }

    QStringList title() const override {
        const int workers = scene_.workers();
        const QString shape = mesh_.pipeline > 1 ? tr("%1 pipeline stages").arg(workers)
                              : mesh_.tensor > 1 ? tr("%1 tensor ranks").arg(workers)
                              : autoscales()     ? tr("autoscaling")
                                                 : countedText(workers, tr("1 replica"), tr("%1 replicas"));
        return {tr("Inference serving · %1").arg(shape), tr("Inference serving")};
    }

    QStringList status() const override {
        const ServingLoad load = this->load();
        if (load.basis == Basis::Predicted) return {load.busy ? tr("Predicted means") : QString()};
        if (load.basis == Basis::Mean) return {tr("Means over the whole run"), tr("Means")};
        if (const auto cursor = scene_.focus.instant()) return {tr("At %1").arg(durationText(*cursor))};
        return {tr("%1 requests served").arg(countText(scene_.run().serving().answered()))};
    }

    QStringList legend() const override {
        const ServingLoad load = this->load();
        const double each = requestsPerSquare(load);
        const QString scale = each == 1 ? tr("Each square is a waiting request")
                                        : tr("Each square is %1 waiting requests").arg(wholeText(each));
        if (load.peakQueue == 0) return {scale};
        return {tr("%1; pale squares show the peak").arg(scale), scale};
    }

    std::optional<std::vector<TravellingMessage>> messages() const override {
        // Thousands of requests per second would only flicker.
        const bool grouped = std::ssize(layout().nodes) <= scene_.workers();
        return scene_.showsMoment() && !grouped ? std::nullopt
                                                : std::optional(std::vector<TravellingMessage>{});
    }

  protected:
    DiagramLayout arrange(const QRectF& whole) override {
        const double unit = scene_.unit();
        area_ = whole;
        const QRectF area = whole.adjusted(0, 1.8 * unit, 0, -1.5 * unit);
        const auto xAt = [&](double fraction) { return area.left() + fraction * area.width(); };
        square_ = std::max(
            1.0, std::min(0.28 * area.width() / (kQueueColumns + 0.6), area.height() / (kQueueRows + 0.6)));
        queue_ = boxAround({xAt(0.285), area.center().y()}, (kQueueColumns + 0.6) * square_,
                           (kQueueRows + 0.6) * square_);
        const double gap = (mesh_.cutsModel() ? 1.1 : 0.3) * unit;
        DiagramLayout layout;
        layout.nodes =
            groupIndices(scene_.workers(), static_cast<int>((area.height() + gap) / (1.3 * unit + gap)),
                         scene_.outliers());
        const auto count = static_cast<double>(layout.nodes.size());
        const double height =
            std::min((area.height() + gap) / count - gap, std::max(4.4 * unit, queue_.height()));
        column_ =
            boxAround({xAt(0.65), area.center().y()}, xAt(0.8) - xAt(0.5), count * (height + gap) - gap);
        exit_ = {xAt(0.86), area.center().y()};
        QRectF box(column_.topLeft(), QSizeF(column_.width(), height));
        for (DiagramNode& node : layout.nodes) {
            node.box = box;
            node.round = false;
            addLinks(node, gap, layout.links);
            box.translate(0, height + gap);
        }
        layout.nodes.push_back({scene_.workers(), queue_, 1, false});
        return layout;
    }

  private:
    static constexpr int kQueueColumns = 8, kQueueRows = 5;

    ServingLoad load() const { return ServingLoad::of(scene_, predicted_); }
    bool autoscales() const { return replicas_.elastic.least > 0; }
    bool isSaturated(const ServingLoad& load) const {
        const bool reported = scene_.bottleneck.kind == BottleneckKind::Worker && !scene_.bottleneck.rank;
        return load.saturates(scene_.spec(), load.busy) || (reported && load.basis != Basis::Moment);
    }

    static double requestsPerSquare(const ServingLoad& load) {
        const double longest = std::max(load.peakQueue, load.queue.value_or(0));
        return std::max(1.0, tickStep(longest, kQueueColumns * kQueueRows));
    }

    void addLinks(const DiagramNode& node, double gap, std::vector<DiagramLink>& links) const {
        const int dispatcher = scene_.workers(), last = node.rank + node.count - 1;
        const double y = node.box.center().y(), x = node.box.center().x();
        if (mesh_.pipeline == 1 || node.rank == 0) {
            const double spread = (y - queue_.center().y()) * 0.6 * queue_.height() / column_.height();
            links.push_back({{dispatcher, node.rank},
                             {queue_.right() + 3, queue_.center().y() + spread},
                             {node.box.left() - 3, y}});
        }
        if (mesh_.pipeline > 1 ? last + 1 == dispatcher : mesh_.tensor == 1 || node.rank == 0)
            links.push_back({{last, dispatcher}, {node.box.right() + 3, y}, exit_});
        if (mesh_.cutsModel() && node.rank > 0)
            links.push_back(
                {{node.rank - 1, node.rank}, {x, node.box.top() - gap + 1}, {x, node.box.top() - 1}});
    }

    /// The requests wait at the right end, next to the replicas.
    void paintQueue(QPainter& painter, LabelPlacer& labels, const ServingLoad& load) const {
        const Theme& theme = scene_.theme;
        const bool saturated = isSaturated(load);
        paintNodeCard(painter, scene_, queue_, false, saturated || scene_.isBottleneck(scene_.workers()));
        const double each = requestsPerSquare(load), filled = load.queue.value_or(0) / each;
        const QColor colour = saturated ? theme.fault : theme.communication;
        for (int i = 0; i < kQueueColumns * kQueueRows; ++i) {
            const int column = i / kQueueRows, row = i % kQueueRows;
            QRectF square = boxAround(queue_.bottomRight() - QPointF(column + 0.8, row + 0.8) * square_,
                                      0.78 * square_, 0.78 * square_);
            paintRoundedBox(painter, square, 0.18 * square_,
                            i < load.peakQueue / each ? mixed(colour, theme.panel, 0.72) : theme.raised);
            square.setTop(square.bottom() - std::min(1.0, filled - i) * square.height());
            if (i < filled) paintRoundedBox(painter, square, 0.18 * square_, colour);
        }
        const bool shared = replicas_.queues == Queues::Shared || scene_.workers() == 1;
        labels.paint(painter, theme,
                     {{shared ? tr("Queue") : tr("All replicas' queues"), tr("Queues")},
                      queue_,
                      {LabelSide::Above},
                      LabelTone::Strong});
        if (!load.queue) return;
        QStringList wordings{tr("%1 waiting").arg(servingCount(*load.queue))};
        if (scene_.onStage && load.basis == Basis::Mean)
            wordings.prepend(tr("%1 on average").arg(wordings.first()));
        if (load.peakQueue > 0)
            wordings.prepend(tr("%1 · sampled peak %2").arg(wordings.first(), servingCount(load.peakQueue)));
        labels.paint(painter, theme,
                     {wordings, queue_, {LabelSide::Below}, saturated ? LabelTone::Alert : LabelTone::Plain});
    }

    QStringList namesOfWorker(const DiagramNode& node) const {
        const QString range = rangeLabel(node);
        const bool many = node.count > 1;
        const QString name = (mesh_.pipeline > 1 ? (many ? tr("Stages %1") : tr("Stage %1"))
                              : mesh_.tensor > 1 ? (many ? tr("Ranks %1") : tr("Rank %1"))
                                                 : (many ? tr("Replicas %1") : tr("Replica %1")))
                                 .arg(range);
        if (!words_ || many || mesh_.pipeline == 1 || words_->layersOf(node.rank).contains(u'…'))
            return {name, range};
        return {tr("%1 · %2").arg(name, words_->layersOf(node.rank)), name, range};
    }

    /// Events give the mean utilisation of the replicas that run. The report has that of each worker.
    std::optional<double> busyOf(const DiagramNode& node, const ServingLoad& load) const {
        const std::optional<Report>& report = scene_.run().result();
        if (load.basis != Basis::Mean || !report || report->seconds <= 0 ||
            std::ssize(report->phases) < node.rank + node.count) {
            const double measured = scene_.sharesOf(node.rank, node.count).compute;
            return mesh_.cutsModel() && measured > 0 ? measured : load.busy;
        }
        double seconds = 0;
        for (int rank = node.rank; node.holds(rank); ++rank)
            for (const auto& [phase, time] : report->phases[static_cast<std::size_t>(rank)])
                seconds += computesIn(phase) ? time : 0;
        return std::min(1.0, seconds / node.count / report->seconds);
    }

    void paintServingWorker(QPainter& painter, const DiagramNode& node, const ServingLoad& load) const {
        const Theme& theme = scene_.theme;
        const double unit = scene_.unit();
        const bool runs = mesh_.cutsModel() || node.rank < load.running;
        const std::optional<double> measured = busyOf(node, load);
        const double busy = runs ? measured.value_or(0) : 0;
        const bool saturated = load.saturates(scene_.spec(), busy);
        if (runs)
            paintNodeCard(painter, scene_, node.box, node.count > 1, saturated);
        else
            paintRoundedBox(painter, node.box, 0.4 * unit, theme.panel, theme.line, 1, Qt::DashLine);
        paintNodeMarks(painter, scene_, node);
        const QRectF inner = node.box.adjusted(0.5 * unit, 0, -0.5 * unit, 0);
        const bool tall = inner.height() >= 2.3 * unit, batches = inner.height() >= 3.6 * unit && runs;
        const double top = inner.center().y() - (!tall                        ? 0.65
                                                 : batches && batchSize() > 1 ? 1.7
                                                                              : 1.05) *
                                                    unit;
        const QRectF line(inner.left(), top, inner.width(), 1.3 * unit);
        paintNodeText(painter, scene_, line.adjusted(0, 0, tall ? -2.5 * unit : -0.52 * line.width(), 0),
                      namesOfWorker(node), tall ? TextStyle::Title : TextStyle::Caption,
                      runs ? theme.text : theme.mutedText, Qt::AlignLeft | Qt::AlignVCenter);
        const bool starting = node.rank < load.running + load.starting;
        const QString state = runs       ? (measured ? shortPercentText(busy) : QString())
                              : starting ? tr("starting")
                                         : tr("off");
        paintNodeText(painter, scene_, tall && !runs ? line.translated(0, unit) : line, {state},
                      TextStyle::Caption, saturated ? theme.faultText : theme.mutedText,
                      Qt::AlignRight | Qt::AlignVCenter);
        if (!runs) return;
        QRectF bar(line.left(), line.bottom() + 0.1 * unit, line.width(), 0.5 * unit);
        if (!tall) {
            bar.adjust(line.width() / 2, 0, -2.4 * unit, 0);
            bar.moveCenter({bar.center().x(), line.center().y()});
        }
        if (bar.width() > 0) paintBusyBar(painter, theme, bar, busy, saturated ? theme.fault : theme.forward);
        if (batches && batchSize() > 1) paintBatch(painter, line.translated(0, 2.2 * unit), load);
    }

    int batchSize() const { return static_cast<int>(scene_.spec().batching.maxBatch); }

    /// The slots of a batch, filled to its mean size.
    void paintBatch(QPainter& painter, const QRectF& row, const ServingLoad& load) const {
        const int slots = std::min(batchSize(), 16);
        const double step = row.width() / std::max(slots, 8),
                     side = std::min(0.8 * step, 0.75 * row.height());
        const double filled = load.meanBatch.value_or(0) * slots / batchSize();
        for (int i = 0; i < slots; ++i)
            paintRoundedBox(painter, boxAround({row.left() + (i + 0.5) * step, row.center().y()}, side, side),
                            side / 4, i + 0.5 <= filled ? scene_.theme.communication : scene_.theme.border);
    }

    /// The arrows on which requests come and responses leave.
    void paintEnds(QPainter& painter, LabelPlacer& labels, const ServingLoad& load) const {
        const Theme& theme = scene_.theme;
        const DiagramLink in{{}, {area_.left(), exit_.y()}, {queue_.left() - 3, exit_.y()}};
        const DiagramLink out{{}, exit_, {area_.right(), exit_.y()}};
        const auto paintEnd = [&](const DiagramLink& link, const QStringList& name, const QString& detail) {
            paintArrow(painter, link, {theme.communication, 1.4 * theme.lineWidth});
            const QRectF anchor = boxAround(link.at(0.5), 0, 0.8 * scene_.unit());
            labels.paint(painter, theme, {name, anchor, {LabelSide::Above}, LabelTone::Strong});
            if (!detail.isEmpty())
                labels.paint(painter, theme, {{detail}, anchor, {LabelSide::Below}, LabelTone::Plain});
        };
        const auto rate = [](std::optional<double> value) {
            return value ? tr("%1/s").arg(servingCount(*value)) : QString();
        };
        const QString latency = load.p95Ms && !scene_.onStage
                                    ? tr("\np95 latency\n%1").arg(millisecondsText(*load.p95Ms))
                                    : QString();
        const bool bursts = scene_.spec().requests.arrivals == Arrivals::Burst && load.basis != Basis::Moment;
        paintEnd(in, {tr("Requests"), tr("In")},
                 rate(load.requestsPerSecond) + (bursts ? tr("\non average") : QString()));
        for (const double along : {0.15, 0.38, 0.61})
            paintMessageDot(painter, in.at(along), theme.communication, theme);
        paintEnd(out, {tr("Responses"), tr("Out")}, rate(load.responsesPerSecond) + latency);
    }

    void paintColumnLabels(QPainter& painter, LabelPlacer& labels, const ServingLoad& load) const {
        const Theme& theme = scene_.theme;
        const bool pooled = load.basis != Basis::Mean && load.running > 1;
        if (isSaturated(load))
            labels.paint(
                painter, theme,
                {{tr("Saturated")}, column_.adjusted(0, -3, 0, 0), {LabelSide::Above}, LabelTone::Alert});
        else if (load.busy)
            labels.paint(painter, theme,
                         {{pooled ? tr("Mean utilisation") : tr("Utilisation")},
                          column_.adjusted(0, -5, 0, 0),
                          {LabelSide::Above},
                          LabelTone::Muted});
        QStringList facts;
        if (mesh_.cutsModel()) facts << tr("One model, split across the workers");
        if (autoscales() && load.basis == Basis::Mean)
            facts
                << tr("%1 to %2 replicas ran").arg(scene_.run().serving().leastReplicas()).arg(load.running);
        else if (autoscales())
            facts << tr("%1 of %2 replicas running").arg(load.running).arg(scene_.workers());
        if (batchSize() > 1)
            facts << (load.meanBatch
                          ? tr("Mean batch %1 of %2").arg(servingCount(*load.meanBatch)).arg(batchSize())
                          : tr("Max batch size %1").arg(batchSize()));
        if (facts.isEmpty()) return;
        labels.paint(painter, theme,
                     {{facts.join(QStringLiteral(" · ")), facts.last()},
                      column_.adjusted(0, 0, 0, 2),
                      {LabelSide::Below},
                      LabelTone::Plain});
    }

    const MeshShape mesh_;
    const std::optional<StageWords> words_;
    const std::optional<ServingFigures> predicted_;
    ReplicaServing replicas_;  ///< the defaults if the model is split
    QRectF area_, queue_, column_;
    QPointF exit_;       ///< where the responses merge
    double square_ = 0;  ///< the distance between two places in the queue
};

}  // namespace

std::unique_ptr<Diagram> makeServingDiagram(const DiagramScene& scene) {
    return std::make_unique<ServingDiagram>(scene);
}

}  // namespace rondo::ui
