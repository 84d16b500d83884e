#include "ui/views/timeline/lane_layout.h"

#include <algorithm>

namespace rondo::ui {

namespace {

constexpr int kMaxPitchInLines = 11;

void addRowsOf(const RankLanes& rank, const RankBand& band, int fontPixels, std::vector<LaneRow>& rows) {
    const bool overlay = rank.network && band.height < 2 * fontPixels;
    const int network = std::max(2, band.height * (overlay || rank.stage ? 25 : 40) / 100);
    int lane = band.height - (rank.network && !overlay ? network + 1 : 0);
    const auto take = [&](int wanted, int minLane) {
        const int taken = rank.stage && !overlay && lane - wanted >= minLane ? wanted : 0;
        lane -= taken;
        return taken;
    };
    const int memory = take(std::clamp(band.height / 4, 7, 40), fontPixels + 5);
    const int ideal =
        memory > 0 && rank.ideal ? take(std::clamp(band.height / 7, 6, 12), 2 * fontPixels - 2) : 0;
    rows.push_back({rank.rank, Lane::Compute, band.top + ideal, lane, ideal, memory});
    if (rank.network)
        rows.push_back(
            {rank.rank, Lane::Communication, band.top + band.height - network, network, 0, 0, overlay});
}

}  // namespace

LaneLayout LaneLayout::of(std::span<const RankLanes> ranks, int available, int fontPixels) {
    LaneLayout layout;
    if (ranks.empty()) return layout;
    const int count = static_cast<int>(ranks.size());
    const int gap = std::clamp(available / count / 5, 1, 8);
    layout.pitch = std::clamp((available + gap) / count, kMinPitch, kMaxPitchInLines * fontPixels);
    int top = 0;
    for (const RankLanes& rank : ranks) {
        layout.bands.push_back({rank.rank, top, layout.pitch - gap});
        addRowsOf(rank, layout.bands.back(), fontPixels, layout.rows);
        top += layout.pitch;
    }
    layout.contentHeight = top - gap;
    return layout;
}

int LaneLayout::rowAt(int y) const {
    const auto row =
        std::partition_point(rows.begin(), rows.end(), [y](const LaneRow& one) { return one.lower() <= y; });
    if (row == rows.end() || y < row->upper()) return -1;
    const auto next = std::next(row);
    return static_cast<int>((next != rows.end() && next->overlay && next->top <= y ? next : row) -
                            rows.begin());
}

RowPart LaneLayout::partAt(int row, int y) const {
    const LaneRow& one = rows[static_cast<std::size_t>(row)];
    return y < one.top ? RowPart::Ideal : y < one.top + one.height ? RowPart::Lane : RowPart::Memory;
}

const RankBand* LaneLayout::bandOf(int rank) const {
    const auto band = std::ranges::find(bands, rank, &RankBand::rank);
    return band == bands.end() ? nullptr : &*band;
}

}  // namespace rondo::ui
