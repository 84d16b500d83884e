#include "ui/views/topology/outside_diagram.h"

#include <numbers>

#include "engine/base/rank_list.h"
#include "engine/results/time_shares.h"
#include "engine/spec/origin_traits.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/run/store/outside_facts.h"
#include "ui/tr.h"
#include "ui/views/timeline/shown_ranks.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

namespace {

class OutsideDiagram final : public Diagram {
  public:
    using Diagram::Diagram;

    bool follow(const RunStore::Changes& changes) override { return changes.state; }
    bool showsTimeSplit() const override { return !mistakeOf(scene_.run()); }

    QStringList title() const override {
        const QString kind = QString::fromUtf8(traitsOf(scene_.spec()).title);
        const auto shown = std::ssize(layout().nodes);
        const QString ranks = countedText(scene_.workers(), tr("1 rank"), tr("%1 ranks"));
        return {shown < scene_.workers() ? tr("%1 · %2 of %3").arg(kind, countText(shown), ranks)
                                         : tr("%1 · %2").arg(kind, ranks),
                kind};
    }

    QStringList status() const override {
        const auto& report = scene_.run().result();
        if (!report || !isScript()) return {};
        const QString time = tr("%1 simulated").arg(durationText(report->seconds));
        return {tr("%1 · %2 sent").arg(time, bytesText(static_cast<double>(report->traffic.payloadBytes))),
                time};
    }

    QStringList legend() const override {
        for (const DiagramNode& node : layout().nodes)
            if (!awaitedBy(node.rank).empty()) return {tr("Dashed arrows show who waits for whom")};
        if (!isScript()) return {tr("Links are not recorded")};
        return layout().links.empty() || showsMistake() ? QStringList()
                                                        : QStringList{tr("Each arrow carried messages")};
    }

    void paintLive(QPainter& painter, LabelPlacer& labels) const override {
        if (!showsMistake()) paintLinks(painter, labels, scene_, layout());
        for (const DiagramNode& node : layout().nodes) paintWaits(painter, labels, node);
        for (const DiagramNode& node : layout().nodes)
            paintWorker(painter, scene_, node,
                        !showsMistake()      ? QColor()
                        : faultOf(node.rank) ? scene_.theme.faultSoft
                                             : scene_.theme.raised);
        for (const DiagramNode& node : layout().nodes) {
            const bool left = node.box.center().x() < centre_.x() - 1,
                       upper = node.box.center().y() < centre_.y();
            labels.paint(
                painter, scene_.theme,
                {captionOf(node.rank),
                 node.box.adjusted(-4, 0, 4, 0),
                 {left ? LabelSide::Left : LabelSide::Right, upper ? LabelSide::Above : LabelSide::Below,
                  left ? LabelSide::Right : LabelSide::Left},
                 faultOf(node.rank) ? LabelTone::Alert : LabelTone::Muted});
        }
        if (isScript() && !showsMistake()) paintAlerts(painter, labels, scene_, layout());
    }

    QString tipAt(QPointF point) const override {
        const DiagramNode* node = layout().nodeAt(point);
        if (!node) return {};
        const RankAtFault* fault = faultOf(node->rank);
        return scene_.nameOf(node->rank) + u'\n' +
               (fault ? QString::fromStdString(fault->doing) : sharesOf(node->rank).join(u'\n'));
    }

  private:
    bool isScript() const { return scene_.spec().origin == RunOrigin::Script; }
    bool showsMistake() const {
        return mistakeOf(scene_.run()) &&
               (!scene_.showsMoment() || scene_.moment() >= scene_.run().duration());
    }

    const RankAtFault* faultOf(int rank) const {
        if (!showsMistake()) return nullptr;
        const auto& ranks = mistakeOf(scene_.run())->ranks;
        const auto found = std::ranges::find(ranks, rank, &RankAtFault::rank);
        return found == ranks.end() ? nullptr : &*found;
    }

    std::vector<int> ranksToDraw(std::size_t count) const {
        const OutsideReport* details = outsideReportOf(scene_.run());
        if (!details) return sampleOfRanks(ranksWithSpans(scene_.run()), {}, count);
        std::vector<int> wanted = scene_.outliers();
        if (details->problem)
            for (const RankAtFault& fault : details->problem->ranks)
                wanted.insert(wanted.end(),
                              {fault.rank, fault.waitsFor.empty() ? fault.rank : fault.waitsFor.front()});
        wanted.insert(wanted.end(), details->ranks.begin(),
                      details->ranks.end());  // neighbours keep their links
        return sampleOfRanks(details->ranks, wanted, count);
    }

    DiagramLayout arrange(const QRectF& area) override {
        const std::vector<int> ranks = ranksToDraw(area.height() > 14 * scene_.unit() ? 16 : 8);
        const auto count = static_cast<double>(ranks.size());
        const double size =
            std::min(scene_.maxNodeSize(), area.height() * std::min(0.3, 1.6 / std::max(1.0, count)));
        const double high = count > 1 ? (area.height() - size) / 2 - 4 : 0;
        const double wide =
            std::min(1.7 * high, std::max(area.width() / 4, area.width() / 2 - 10 * scene_.unit()));
        centre_ = area.center();
        DiagramLayout shapes;
        for (const int rank : ranks) {
            const double angle =
                2 * std::numbers::pi * (static_cast<double>(shapes.nodes.size()) - 0.5) / count;
            const QPointF middle = centre_ + QPointF(wide * std::sin(angle), -high * std::cos(angle));
            shapes.nodes.push_back({rank, QRectF(middle - QPointF(size, size) / 2, QSizeF(size, size))});
        }
        const auto& used = scene_.run().links();
        for (const DiagramNode& from : shapes.nodes)
            for (const DiagramNode& to : shapes.nodes)
                if (const LinkId link{from.rank, to.rank}; used.contains(link) && !shapes.linkOf(link))
                    shapes.links.push_back(
                        DiagramLink::between(link, from, to, used.contains({to.rank, from.rank})));
        return shapes;
    }

    std::vector<int> awaitedBy(int rank) const {
        if (const RankAtFault* fault = faultOf(rank)) return fault->waitsFor;
        if (scene_.showsMoment()) {
            const auto span = scene_.spanOf(rank);
            return span && span->phase == Phase::Wait && span->peer != kNone ? std::vector<int>{span->peer}
                                                                             : std::vector<int>();
        }
        const int straggler = scene_.bottleneck.rank.value_or(rank);
        return isScript() || straggler == rank ? std::vector<int>() : std::vector{straggler};
    }

    void paintWaits(QPainter& painter, LabelPlacer& labels, const DiagramNode& node) const {
        for (const int rank : awaitedBy(node.rank)) {
            const DiagramNode* other = layout().nodeOf(rank);
            if (!other || other == &node) continue;
            const QPointF along = other->box.center() - node.box.center();
            const auto arrow = DiagramLink::between({node.rank, rank}, node, *other, false,
                                                    QPointF(-along.y(), along.x()) * 0.07);
            paintArrow(painter, arrow, {.colour = scene_.theme.fault, .width = 2, .dashed = true});
            labels.reserve(arrow);
        }
    }

    /// "idle 52%" and so on, the largest first.
    QStringList sharesOf(int rank) const {
        if (!scene_.run().result() || rank >= std::ssize(scene_.timeSplit)) return {};
        const auto& [compute, transfer, waiting, idle] = scene_.timeSplit[static_cast<std::size_t>(rank)];
        const auto& phases = scene_.run().result()->phases.at(static_cast<std::size_t>(rank));
        const double loading = phases.contains(Phase::Load) ? phases.at(Phase::Load) : 0;
        std::array parts{std::pair(compute - loading, tr("computing")),
                         std::pair(loading, tr("loading data")), std::pair(waiting - idle, tr("waiting")),
                         std::pair(idle, tr("idle")),
                         std::pair(transfer, scene_.run().transferIncludesWaiting() ? tr("communicating")
                                                                                    : tr("transferring"))};
        std::ranges::sort(parts, std::greater());
        QStringList shares;
        for (const auto& [seconds, name] : parts)
            if (const double fraction = seconds / (compute + transfer + waiting); fraction > 0.005)
                shares << name + u' ' + shortPercentText(fraction);
        return shares;
    }

    QStringList captionOf(int rank) const {
        if (const RankAtFault* fault = faultOf(rank)) {
            const QString line = fault->line > 0 ? tr("line %1").arg(fault->line) : tr("failed");
            if (fault->waitsFor.empty())
                return isScript() ? QStringList{line}
                                  : QStringList{QString::fromStdString(fault->doing), line};
            return {QString::fromStdString(fault->doing),
                    tr("waits for %1").arg(QString::fromStdString(rankListText(fault->waitsFor))), line};
        }
        if (showsMistake())
            return isScript() && mistakeOf(scene_.run())->kind == MistakeKind::Deadlock
                       ? QStringList{tr("exited")}
                       : QStringList();
        if (!scene_.showsMoment()) {
            const QStringList shares = sharesOf(rank);
            return shares.isEmpty() ? shares : QStringList{shares.mid(0, 2).join(u'\n'), shares.first()};
        }
        const auto span = scene_.spanOf(rank);
        if (!span)
            return {isScript()                        ? tr("exited")
                    : isThinned(scene_.spec().origin) ? tr("not timed")
                                                      : tr("idle")};
        const QString phase = phaseSentence(span->phase).toLower();
        const LabelDefined* label = spanLabel(scene_.run(), *span);
        if (!label || computesIn(span->phase)) return {phase};
        return {tr("%1\nin %2").arg(phase, QString::fromStdString(label->name)), phase};
    }

    QPointF centre_;
};

}  // namespace

std::unique_ptr<Diagram> makeOutsideDiagram(const DiagramScene& scene) {
    return std::make_unique<OutsideDiagram>(scene);
}

}  // namespace rondo::ui
