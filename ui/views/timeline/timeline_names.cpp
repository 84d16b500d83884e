#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <set>

#include "ui/kit/strokes.h"
#include "ui/kit/text_size.h"
#include "ui/views/timeline/timeline_parts.h"
#include "ui/views/timeline/trace_lanes.h"

namespace rondo::ui {

namespace {

/// The caption font, smaller where ranks lie close together.
QFont rankNameFont(const TimelineScene& scene) {
    QFont font = captionFont(scene.theme);
    const int smallest = font.pixelSize() * 2 / 3 + 2;
    font.setPixelSize(std::clamp(scene.layout.pitch - 2, smallest, font.pixelSize()));
    return font;
}

std::set<int> markedRanks(const TimelineScene& scene) {
    std::set<int> ranks;
    if (const auto slowest = scene.slowestRank()) ranks.insert(*slowest);
    for (const FaultHappened* fault : visibleFaults(scene)) ranks.insert(fault->stamp.rank.value);
    return ranks;
}

/// The bands whose names don't collide, if a name takes the height of `stride` bands.
std::vector<const RankBand*> namedBands(const TimelineScene& scene, const std::set<int>& marked, int stride) {
    std::vector<const RankBand*> named;
    const auto add = [&](const RankBand* band) {
        const auto collides = [&](const RankBand* other) { return std::abs(other - band) < stride; };
        if (band && std::ranges::none_of(named, collides)) named.push_back(band);
    };
    if (scene.focus.rank()) add(scene.layout.bandOf(*scene.focus.rank()));
    for (const int rank : marked) add(scene.layout.bandOf(rank));
    for (const RankBand& band : scene.layout.bands) add(&band);
    return named;
}

}  // namespace

int rankNamesWidth(const TimelineScene& scene, const TimelineStages& stages) {
    QFont font = captionFont(scene.theme);
    font.setWeight(QFont::DemiBold);
    const QFontMetrics metrics(font);
    // The first and the last rank of each kind have the longest names.
    const RankNames names = scene.names();
    const auto& lanes = scene.store->lanes();
    int widest = 0;
    for (const int rank : {0, std::max(0, names.workers - 1), lanes.empty() ? 0 : lanes.back().rank()})
        widest = std::max(widest, metrics.horizontalAdvance(rankName(rank, names)));
    for (const MemberChanged& machine : scene.store->all<MemberChanged>())
        widest = std::max(widest, metrics.horizontalAdvance(rankName(machine.rank.value, names)));
    const int ofRanks = scene.theme.space(2) +
                        std::max(widest + scene.theme.space(6), stages.detailsWidth()) +
                        cpuLaneNamesWidth(scene);
    return std::max(ofRanks, linkNamesWidth(scene));
}

void paintRankNames(QPainter& painter, const TimelineScene& scene, const TimelineStages& stages) {
    if (scene.layout.bands.empty()) return;
    const Theme& theme = scene.theme;
    const QFont plain = rankNameFont(scene);
    QFont strong = plain;
    strong.setWeight(QFont::DemiBold);
    const QFontMetricsF metrics(plain);
    const RankNames names = scene.names();
    const std::set<int> marked = markedRanks(scene);
    const double left = theme.space(2), line = metrics.height(), cap = metrics.capHeight();
    const int stride = (plain.pixelSize() + scene.layout.pitch) / scene.layout.pitch;
    for (const RankBand* band : namedBands(scene, marked, stride)) {
        const QString details = band->height >= 2 * line - 2 ? stages.detailsOf(band->rank) : QString();
        const double middle = band->top + (band->height - (details.isEmpty() ? 0 : line)) / 2;
        const double baseline = std::round(
            std::max(cap + 1, std::min(middle + cap / 2, scene.lanes().height() - metrics.descent() + 1)));
        const bool isMarked = marked.contains(band->rank), selected = scene.focus.rank() == band->rank;
        painter.setFont(isMarked || selected ? strong : plain);
        painter.setPen(selected ? theme.accent : isMarked ? theme.faultText : theme.text);
        const QString name = rankName(band->rank, names);
        drawCachedText(painter, QPointF(left, baseline), name);
        if (isMarked) {
            const double x = left + QFontMetricsF(strong).horizontalAdvance(name) + theme.space(1);
            paintFaultMark(painter, QRectF(x, baseline - cap - 1, cap + 3, cap + 2), theme);
        }
        if (details.isEmpty()) continue;
        painter.setFont(plain);
        painter.setPen(theme.mutedText);
        drawCachedText(painter, QPointF(left, baseline + std::round(line) - 1), details);
    }
}

}  // namespace rondo::ui
