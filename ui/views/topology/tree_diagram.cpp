#include "ui/views/topology/tree_diagram.h"

#include <algorithm>
#include <bit>

#include "ui/tr.h"
#include "ui/views/topology/diagram_painting.h"

namespace rondo::ui {

namespace {

/// A node with its position in columns and rows.
struct TreeSlot {
    DiagramNode node;
    int parent = kNone;  ///< an index among the slots
    LinkId link = {};    ///< to the parent
    double column = 0;
    int row = 0;
};

int parentInTree(int position) {
    return position & (position - 1);
}

/// Gives each leaf a column and centres each parent above its children.
void placeSubtree(std::vector<TreeSlot>& slots, int index, int row, int& columns) {
    const int first = columns;
    double sum = 0;
    int children = 0;
    for (int child = 0; child < std::ssize(slots); ++child) {
        if (slots[static_cast<std::size_t>(child)].parent != index) continue;
        placeSubtree(slots, child, row + 1, columns);
        sum += slots[static_cast<std::size_t>(child)].column;
        ++children;
    }
    TreeSlot& slot = slots[static_cast<std::size_t>(index)];
    slot.row = row;
    slot.column = children > 0 ? sum / children : first;
    if (children == 0) ++columns;
}

std::vector<TreeSlot> treeSlots(int workers, int subtreeSize, const std::vector<int>& outliers) {
    constexpr int kMaxTreeOutliers = 3;
    std::vector<TreeSlot> slots;
    for (int rank = 0; rank < workers; rank += subtreeSize)
        slots.push_back({.node = {.rank = rank, .count = std::min(subtreeSize, workers - rank)},
                         .parent = rank == 0 ? kNone : parentInTree(rank / subtreeSize),
                         .link = {rank, parentInTree(rank)}});
    int added = 0;
    for (const int rank : outliers) {
        if (rank >= workers || slots[static_cast<std::size_t>(rank / subtreeSize)].node.count == 1) continue;
        if (++added > kMaxTreeOutliers) break;
        const int neighbour = rank % subtreeSize == 0 ? rank + 1 : parentInTree(rank);
        slots.push_back({.node = {.rank = rank}, .parent = rank / subtreeSize, .link = {rank, neighbour}});
    }
    return slots;
}

}  // namespace

DiagramLayout TreeDiagram::arrange(const QRectF& area) {
    const int workers = static_cast<int>(scene_.workerRanks().size());
    const double unit = scene_.unit();
    // A full tree of 2ᵏ nodes has k + 1 rows and 2ᵏ⁻¹ columns.
    const auto nodesFitting = [&](double room) {
        const int rows = std::clamp(static_cast<int>(area.height() / room), 3, 6);
        const auto columns = static_cast<unsigned>(std::max(2.0, area.width() / room));
        return std::min(1 << (rows - 1), 2 * static_cast<int>(std::bit_floor(columns)));
    };
    const int maxNodes = workers <= nodesFitting((scene_.onStage ? 2.0 : 2.4) * unit)
                             ? workers
                             : std::min(16, nodesFitting(4 * unit));
    subtreeSize_ =
        static_cast<int>(std::bit_ceil(static_cast<unsigned>((workers - 1) / std::max(1, maxNodes) + 1)));
    std::vector<TreeSlot> slots = treeSlots(workers, subtreeSize_, scene_.outliers());
    if (slots.empty()) return {};
    int columns = 0;
    placeSubtree(slots, 0, 0, columns);

    const int rows = std::ranges::max(slots, {}, &TreeSlot::row).row + 1;
    const double dx = std::min(area.width() / columns, 11 * unit),
                 dy = std::min((area.height() - unit) / (rows - 0.4), 8 * unit);
    const double size = nodeSizeFor(std::min(0.75 * dx, (subtreeSize_ > 1 ? 0.6 : 0.55) * dy));
    for (TreeSlot& slot : slots)
        slot.node.box = boxAround(area.center() + QPointF((slot.column - (columns - 1) / 2.0) * dx,
                                                          (slot.row - (rows - 1) / 2.0) * dy),
                                  size, size);
    DiagramLayout layout;
    for (const TreeSlot& slot : slots) {
        layout.nodes.push_back(slot.node);
        if (scene_.isRegrouped() && subtreeSize_ == 1) {
            // The survivors stay where they are, and form a new tree.
            const int rank = scene_.rankAt(slot.node.rank);
            if (rank <= 0) continue;
            const DiagramNode& parent =
                slots[static_cast<std::size_t>(scene_.placeOf(parentInTree(rank)))].node;
            layout.links.push_back(
                DiagramLink::between({slot.node.rank, parent.rank}, slot.node, parent, true));
        } else if (slot.parent != kNone && scene_.isPresent(slot.node.rank)) {
            layout.links.push_back(DiagramLink::between(
                slot.link, slot.node, slots[static_cast<std::size_t>(slot.parent)].node, true));
        }
    }
    // An outlier must be found before the subtree that also holds it.
    std::stable_partition(layout.nodes.begin(), layout.nodes.end(),
                          [](const DiagramNode& node) { return node.count == 1; });
    return layout;
}

void TreeDiagram::paintLive(QPainter& painter, LabelPlacer& labels) const {
    // The arrows point the way that the data flows in the stage that is shown.
    const bool firstStage = 2 * frame().round.value_or(0) < plan().rounds();
    const bool up = firstStage != plan().mapReduce, bothWays = scene_.onStage && !scene_.showsMoment();
    for (const DiagramLink& link : layout().links) {
        paintArrow(painter, {link.link, up ? link.from : link.to, up ? link.to : link.from, {}, bothWays},
                   arrowStyleIn(layout(), scene_, link));
        labels.reserve(link);
    }
    paintWorkers(painter, labels);
    if (const DiagramNode* root = layout().nodeOf(scene_.placeOf(0)); root && root->count == 1)
        labels.paint(painter, scene_.theme,
                     {{plan().mapReduce ? tr("Driver") : tr("Root")},
                      root->box,
                      {LabelSide::Left},
                      LabelTone::Strong});
    for (const DiagramNode& node : layout().nodes)
        if (layout().nodes.size() <= 8 || node.count > 1 || !scene_.focus.machineOf(node.rank).isEmpty())
            paintWorkerCaption(painter, labels, scene_, node,
                               {LabelSide::Right, LabelSide::Left, LabelSide::Below});
    paintLinkCaptions(painter, labels, scene_, layout());
}

QStringList TreeDiagram::legend() const {
    if (subtreeSize_ > 1) return {tr("Each stack is a subtree of workers"), tr("Stacks: subtrees")};
    if (plan().mapReduce)
        return {tr("The driver broadcasts the weights; the workers' gradients are summed on the way back up"),
                tr("Weights go down, gradients come back up")};
    return {tr("Gradients are summed on the way up; the root broadcasts the result"),
            tr("Reduce up, broadcast down")};
}

}  // namespace rondo::ui
