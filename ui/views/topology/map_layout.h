#pragma once

#include <QPolygonF>
#include <QRectF>
#include <map>
#include <vector>

#include "ui/views/topology/map_model.h"

namespace rondo::ui {

/// How much of a machine there is room for.
struct SeatShape {
    enum class Style {
        Tall,  ///< a disc above its name
        Chip,  ///< a disc beside its name
        Dot,
        Count  ///< nothing: its site shows only their number
    };
    Style style = Style::Count;
    double disc = 0;  ///< its diameter
    int lines = 0;    ///< of text
    QSizeF cell = {};
};

/// The distance between two lanes, in lines of text.
inline constexpr double kLanePitch = 0.45;

/// The places of the switch, the sites and the seats in an area.
struct MapLayout {
    struct Seat {
        QRectF cell, disc;
        bool isApart = false;  ///< an outlier among dots or counts, which has a chip
    };
    struct Box {
        int site = kNone;  ///< MapSite::index
        QRectF box = {}, header = {}, grid = {};
        /// From the top of the box to the switch. Only its first piece is the uplink; sites share the others.
        QPolygonF way = {};
        double laneRoom = 0;  ///< the width that the lanes of its uplink may take
        QRectF label = {};    ///< the room for the uplink's bandwidth
        int columns = 1, rows = 0;
        std::map<int, int> positions = {};  ///< in the grid, by seat
    };

    QRectF area, switchBox;
    QRectF serverBox;  ///< of a server on the switch
    SeatShape shape;
    bool lanesReachSeats = false;  ///< they then pass through the header, and turn above the grid
    double nameWidth = 0;          ///< that the longest name asked for
    std::vector<Box> boxes;
    std::map<int, Seat> seats;

    /// Chooses the largest seats that fit. If those of `before` can stay where they are, they do.
    static MapLayout of(const MapModel& model, const DiagramScene& scene, const QRectF& area,
                        const MapLayout* before);

    /// Each of these is null if there is none.
    const Box* boxOf(int site) const;
    const Box* boxAt(QPointF point) const;  ///< including its uplink
};

}  // namespace rondo::ui
