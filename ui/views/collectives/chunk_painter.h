#pragma once

#include <QPainter>
#include <QPolygonF>

#include "ui/kit/theme.h"
#include "ui/views/collectives/chunk_layout.h"

namespace rondo::ui {

inline constexpr double kMinChunkFont = 8;  ///< pixels; smaller text is left out

/// Paints the cells and messages of an all-reduce. A cell has a slot for each
/// worker, which is filled if the cell's sum includes that worker. A fully reduced cell has a tick.
struct ChunkPainter {
    QPainter& painter;
    const Theme& theme;
    const ChunkHistory& history;
    const ChunkLayout& layout;
    QFont font;  ///< of the cells

    /// The state after `done` rounds.
    void paintCells(std::size_t done) const;
    /// An arrow for each message of `round`, counted from 0.
    void paintArrows(std::size_t round) const;
    /// Frames the cells that received a message in `round`.
    void paintArrivals(std::size_t round) const;

  private:
    bool isLarge() const;
    double lineWidth() const;
    void paintSmallCell(const QRectF& cell, Contributions has) const;
    void paintLargeCell(const QRectF& cell, Contributions has) const;
    void paintReduced(const QRectF& cell) const;
};

/// From the sender's cell to the receiver's.
QPolygonF chunkArrowPath(const ChunkArrow& arrow);

}  // namespace rondo::ui
