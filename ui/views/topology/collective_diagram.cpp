#include "ui/views/topology/collective_diagram.h"

#include <algorithm>
#include <utility>

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

CollectiveDiagram::CollectiveDiagram(const DiagramScene& scene, ExchangePlan plan)
    : Diagram(scene), plan_(std::move(plan)), replay_(scene) {}

const ExchangePlan& CollectiveDiagram::plan() const {
    if (scene_.hasRun()) plan_.ranks = std::max(1, scene_.presentWorkers());
    return plan_;
}

const ExchangeFrame& CollectiveDiagram::frame() const {
    const FrameKey key{scene_.focus.instant(), scene_.events().eventsSeen()};
    if (std::exchange(frameKey_, key) != key) frame_ = replay_.frame(plan());
    return frame_;
}

QStringList CollectiveDiagram::title() const {
    const QString& name = plan().name;
    if (traitsOf(scene_.spec()).layout == RankLayout::Alone) return {name};
    const QString counted =
        tr("%1 · %2").arg(name, countedText(plan().ranks, tr("1 worker"), tr("%1 workers")));
    QStringList wordings{counted, name, QString::fromStdString(std::string(traitsOf(scene_.spec()).title))};
    if (const int size = plan().rackSize; size > 0)
        wordings.prepend(tr("%1 in %2 racks").arg(counted, countText((plan().ranks + size - 1) / size)));
    return wordings;
}

QStringList CollectiveDiagram::status() const {
    if (const auto round = frame().round; round && *round < plan().rounds()) {
        const QString text = plan().describe(*round);
        if (scene_.showsMoment()) return {text};
        const QString note = !scene_.hasRun() ? tr("predicted")

                                              : tr("snapshot");
        return {tr("%1 (%2)").arg(text, note), text};
    }
    const int rounds = plan().rounds();
    if (rounds == 0) return {};
    if (frame().complete)
        return {plan().mapReduce ? tr("The driver has the sum") : tr("Every worker has the sum")};
    return {tr("%1 communication steps per exchange").arg(countText(rounds)),
            tr("%1 communication steps").arg(countText(rounds))};
}

std::optional<std::vector<TravellingMessage>> CollectiveDiagram::messages() const {
    if (plan().rounds() == 0) return std::nullopt;
    std::vector<TravellingMessage> travelling;
    for (const ExchangeFrame::Transfer& transfer : frame().transfers)
        if (transfer.progress < 1)
            travelling.push_back({transfer.message, transfer.progress, colourOf(transfer.message)});
    return travelling;
}

void CollectiveDiagram::paintWorkers(QPainter& painter, LabelPlacer& labels) const {
    for (const DiagramNode& node : layout().nodes) paintWorker(painter, scene_, node);
    paintAlerts(painter, labels, scene_, layout());
}

double CollectiveDiagram::nodeSizeFor(double room) const {
    return std::clamp(room, 6.0, scene_.maxNodeSize());
}

}  // namespace rondo::ui
