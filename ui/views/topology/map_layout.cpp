#include "ui/views/topology/map_layout.h"

#include <QFontMetricsF>
#include <algorithm>
#include <cmath>
#include <numeric>
#include <set>

#include "ui/kit/text_size.h"
#include "ui/views/topology/diagram_layout.h"

namespace rondo::ui {

namespace {

using Style = SeatShape::Style;

int wholeFits(double room, double size) {
    return std::max(0, static_cast<int>(room / size + 1e-6));
}
int roundedUpQuotient(int count, int divisor) {
    return (count + divisor - 1) / divisor;
}

/// Fills a MapLayout. All lengths follow from the height of a line of text.
class MapArranger {
  public:
    MapArranger(const MapModel& model, const DiagramScene& scene, MapLayout& layout)
        : model_(model),
          layout_(layout),
          theme_(scene.theme),
          unit_(scene.unit()),
          line_(std::ceil(QFontMetricsF(captionFont(scene.theme)).height())),
          gap_(0.4 * unit_),
          padding_(0.2 * unit_),
          outliers_(model.outliers()) {
        constexpr std::size_t kMaxNamed = 256;
        if (model.machines().size() > kMaxNamed) return;
        for (const int seat : model.machines())
            layout_.nameWidth = std::max(layout_.nameWidth,
                                         cachedTextWidth(model.ownName(seat), captionFont(scene.theme)) + 1);
        hasNames_ = layout_.nameWidth > 1;
    }

    void arrange(bool showsSwitchGroup) {
        for (const MapSite& site : model_.sites())
            if (site.index != kNone || !site.seats.empty() || showsSwitchGroup) sites_.push_back(&site);
        const auto count = static_cast<int>(sites_.size());
        for (const SeatShape& shape : shapes())
            for (int rows = 1; rows <= (shape.style == Style::Count ? count : std::min(3, count)); ++rows)
                if (tryShape(shape, rows)) return;
        // Even the counts are cramped.
        const double aspect = layout_.area.height() / std::max(1.0, layout_.area.width());
        layout_.shape = {};
        layout_.lanesReachSeats = false;
        placeBoxes(std::clamp(static_cast<int>(std::ceil(std::sqrt(1.5 * count * aspect))), 1, count), {});
        for (std::size_t i = 0; i < sites_.size(); ++i) fill(layout_.boxes[i], *sites_[i]);
    }

    /// Keeps the boxes, and gives each machine that has moved the first free position in its new site.
    bool keep(const MapLayout& before) {
        const bool hasRoomForNames = layout_.nameWidth <= before.nameWidth ||
                                     std::ranges::all_of(before.boxes, [&](const MapLayout::Box& box) {
                                         return before.shape.style == Style::Tall && before.shape.lines > 0 &&
                                                box.grid.width() / box.columns >= layout_.nameWidth + 4;
                                     });
        const auto sites =
            std::ranges::count_if(before.boxes, [](const MapLayout::Box& box) { return box.site != kNone; });
        if (before.area != layout_.area || before.shape.style > Style::Chip || !hasRoomForNames ||
            sites + 1 != std::ssize(model_.sites()) ||
            (!before.boxOf(kNone) && !model_.sites().front().seats.empty()))
            return false;
        std::vector<MapLayout::Box> boxes = before.boxes;
        std::size_t seated = 0, kept = 0;
        for (MapLayout::Box& box : boxes) {
            const std::vector<int>& seats = model_.sites()[static_cast<std::size_t>(box.site) + 1].seats;
            if (std::ssize(seats) > std::int64_t{box.columns} * box.rows) return false;
            seated += box.positions.size();
            std::erase_if(box.positions,
                          [&](const auto& entry) { return std::ranges::count(seats, entry.first) == 0; });
            std::set<int> taken;
            for (const auto& [seat, position] : box.positions) taken.insert(position);
            for (int free = 0; const int seat : seats) {
                while (taken.contains(free)) ++free;
                if (box.positions.try_emplace(seat, free).second) ++free;
            }
            kept += seats.size();
        }
        if (kept + 1 < seated) return false;  // another cluster, which may have room for larger seats
        layout_.shape = before.shape;
        layout_.lanesReachSeats = before.lanesReachSeats;
        layout_.boxes = std::move(boxes);
        layout_.switchBox = before.switchBox;
        if (layout_.boxes.front().way.size() == 2) placeUplinksOfOneRow();
        return true;
    }

    void placeSeats() {
        const SeatShape& shape = layout_.shape;
        for (const MapLayout::Box& box : layout_.boxes)
            for (const auto& [seat, position] : box.positions) {
                const double pitch = box.grid.width() / box.columns;
                const int row = position / box.columns, column = position % box.columns;
                const QRectF cell(box.grid.left() + column * pitch,
                                  box.grid.top() + row * shape.cell.height(), pitch, shape.cell.height());
                layout_.seats.try_emplace(seat, MapLayout::Seat{cell, discIn(cell, shape)});
            }
        if (!hasServerOnSwitch()) return;
        const double height = 1.5 * unit_,
                     left = std::max(layout_.area.left(), layout_.switchBox.left() - 15 * unit_);
        layout_.serverBox =
            boxAround({left + 4.4 * unit_, layout_.switchBox.center().y()}, 1.25 * height, height);
    }

  private:
    bool hasServerOnSwitch() const {
        return model_.server() != kNone && model_.siteOf(model_.server()).index == kNone;
    }
    double turnHeight() const { return layout_.lanesReachSeats ? 0.9 * unit_ : 0; }

    /// From the largest to the smallest.
    std::vector<SeatShape> shapes() const {
        std::vector<SeatShape> all;
        const auto tall = [&](double discUnits, int lines, double textWidth) {
            const double disc = discUnits * unit_;
            all.push_back(
                {Style::Tall, disc, lines, {std::max(disc, textWidth) + 6, disc + lines * line_ + 5}});
        };
        const double longest = std::min(layout_.nameWidth, 8 * unit_), note = 3.5 * unit_;
        for (const double disc : {2.3, 1.9, 1.5, 1.25}) tall(disc, 2, std::max(longest, note));
        for (const double width : {longest, std::min(longest, 4.5 * unit_), std::min(longest, 2.8 * unit_)}) {
            if (!hasNames_) break;
            tall(1.25, 1, width);
            all.push_back(
                {Style::Chip, 0.9 * unit_, 1, {0.9 * unit_ + width + 9, std::max(line_, 0.9 * unit_ + 2)}});
            tall(0.8, 1, width);
        }
        if (!hasNames_)
            for (const double disc : {1.6, 1.3}) tall(disc, 0, 0);
        for (const double cell : {0.8, 0.55, 0.4})
            all.push_back({Style::Dot, 0.7 * cell * unit_, 0, {cell * unit_, cell * unit_}});
        all.push_back({});
        return all;
    }

    static QRectF discIn(const QRectF& cell, const SeatShape& shape) {
        if (shape.style == Style::Tall)
            return {cell.center().x() - shape.disc / 2, cell.top() + 3, shape.disc, shape.disc};
        const double x = shape.style == Style::Chip ? cell.left() + 2 + shape.disc / 2 : cell.center().x();
        return boxAround({x, cell.center().y()}, shape.disc, shape.disc);
    }

    std::vector<int> apartIn(const MapSite& site) const {
        std::vector<int> apart;
        if (layout_.shape.style <= Style::Chip) return apart;
        if (!site.seats.empty() && model_.isServer(site.seats.back())) apart.push_back(site.seats.back());
        std::ranges::copy_if(outliers_, std::back_inserter(apart),
                             [&](int seat) { return &model_.siteOf(seat) == &site; });
        return apart;
    }
    double chipHeight() const { return std::max(line_, unit_); }
    /// The height that a box of this height has for the grid of `site`.
    double gridHeight(double boxHeight, const MapSite& site) const {
        return boxHeight - line_ - turnHeight() - 2 * padding_ - (apartIn(site).empty() ? 0 : chipHeight());
    }

    /// Above the boxes, and between their rows.
    double bandHeight(int rows) const {
        if (rows > 1) return 1.7 * unit_;
        const bool isCrowded = model_.machines().size() > 16;
        return std::clamp((isCrowded ? 0.2 : 0.36) * layout_.area.height(), 3.1 * unit_, 7 * unit_);
    }
    double rowGap(int rows) const {
        if (rows == 1) return 0;
        return layout_.area.height() / rows > 4.2 * unit_ ? line_ + 0.5 * unit_ : 0.45 * unit_;
    }
    double boxHeight(int rows) const {
        return std::max(1.0, (layout_.area.height() - bandHeight(rows)) / rows - rowGap(rows));
    }
    double trunkWidth(int rows) const { return rows > 1 ? gap_ : 0; }

    bool tryShape(const SeatShape& shape, int rows) {
        layout_.shape = shape;
        layout_.lanesReachSeats = rows == 1 && shape.style == Style::Tall;
        const int perRow = roundedUpQuotient(static_cast<int>(sites_.size()), rows);
        const double room = layout_.area.width() - trunkWidth(rows) - (perRow - 1) * gap_;
        std::vector<double> widths;
        for (const MapSite* site : sites_) {
            const double height = gridHeight(boxHeight(rows), *site);
            double width = 0;
            if (shape.style != Style::Count) {
                const int fitting = wholeFits(height, shape.cell.height());
                if (fitting == 0) return false;
                width = roundedUpQuotient(static_cast<int>(site->seats.size()), fitting) * shape.cell.width();
            } else if (boxHeight(rows) < 2 * line_ + padding_) {
                return false;
            }
            widths.push_back(std::max(width + 2 * padding_, (rows == 1 ? 4.4 : 3.4) * unit_));
        }
        const double needed = std::accumulate(widths.begin(), widths.end(), 0.0);
        if (std::ranges::max(widths) <= room / perRow)
            widths.clear();
        else if (rows > 1 || needed > room)
            return false;
        for (double& width : widths) width += (room - needed) / perRow;
        placeBoxes(rows, widths);
        spreadRows();
        for (std::size_t i = 0; i < sites_.size(); ++i) fill(layout_.boxes[i], *sites_[i]);
        return true;
    }

    /// Many rows of seats share the height that is left, so that a name is nearest to its own disc.
    void spreadRows() {
        QSizeF& cell = layout_.shape.cell;
        if (layout_.shape.style > Style::Chip) return;
        int mostRows = 1;
        double height = cell.height() + 0.6 * unit_;
        for (std::size_t i = 0; i < sites_.size(); ++i) {
            const QRectF& box = layout_.boxes[i].box;
            const int columns = std::max(1, wholeFits(box.width() - 2 * padding_, cell.width()));
            const int rows =
                roundedUpQuotient(std::max(1, static_cast<int>(sites_[i]->seats.size())), columns);
            mostRows = std::max(mostRows, rows);
            height = std::min(height, gridHeight(box.height(), *sites_[i]) / rows);
        }
        if (mostRows > 2) cell.setHeight(std::max(cell.height(), height));
    }

    /// Without `widths`, all boxes are alike.
    void placeBoxes(int rows, const std::vector<double>& widths) {
        const QRectF& area = layout_.area;
        const int perRow = roundedUpQuotient(static_cast<int>(sites_.size()), rows);
        const double left = area.left() + trunkWidth(rows), gap = perRow > 12 ? 2 : gap_;
        const double equal = std::max(1.0, (area.right() - left + gap) / perRow - gap);
        layout_.switchBox = boxAround({area.center().x(), area.top() + 0.85 * unit_}, 3.2 * unit_, unit_);
        const QPointF hub(area.center().x(), layout_.switchBox.bottom());
        const double firstBus = area.top() + bandHeight(rows) + 2;
        double x = left;
        for (int i = 0; i < std::ssize(sites_); ++i) {
            const int row = i / perRow;
            if (i % perRow == 0) x = left;
            const double top =
                area.top() + bandHeight(rows) + rowGap(rows) + row * (boxHeight(rows) + rowGap(rows));
            const double width = widths.empty() ? equal : widths[static_cast<std::size_t>(i)];
            MapLayout::Box& box = layout_.boxes.emplace_back();
            box.site = sites_[static_cast<std::size_t>(i)]->index;
            box.box = {x, top, width, boxHeight(rows)};
            box.header = {x + padding_ + 2, top + padding_ / 2, width - 2 * padding_ - 4,
                          line_ + padding_ / 2};
            x += width + gap;
            box.laneRoom = std::min(8 * kLanePitch * unit_, 0.3 * width);
            if (rows == 1) continue;
            const QPointF port(box.box.right() - padding_ - box.laneRoom / 2, top);
            const double bus = top - rowGap(rows) + 2;
            box.way << port << QPointF(port.x(), bus);
            if (row > 0) box.way << QPointF(area.left(), bus) << QPointF(area.left(), firstBus);
            box.way << QPointF(hub.x(), firstBus) << hub;
            box.label = {box.box.left(), bus, width, top - bus};
        }
        if (rows == 1) placeUplinksOfOneRow();
    }

    /// In the middle of a wide box. Otherwise it leaves room for the site's name, for its label beside
    /// it, and for a server.
    double portOf(const MapLayout::Box& box) const {
        const MapSite& site = model_.sites()[static_cast<std::size_t>(box.site) + 1];
        const double rightmost =
            box.header.right() - (site.aggregates ? 0.5 * box.header.height() : box.laneRoom / 2);
        if (site.aggregates || box.box.width() < 13 * unit_ || hasServerOnSwitch()) return rightmost;
        const double afterName =
            box.header.left() + 1.1 * cachedTextWidth(site.name, captionFont(theme_)) + 8 + box.laneRoom / 2;
        return std::min(rightmost, std::max(box.box.center().x(), afterName));
    }

    /// The switch spans all uplinks, which lean only to leave room for a server.
    void placeUplinksOfOneRow() {
        const QRectF& area = layout_.area;
        std::vector<MapLayout::Box>& boxes = layout_.boxes;
        const double top = area.top() + 0.2 * unit_, foot = boxes.front().box.top();
        const double bottom = top + std::clamp(0.33 * (foot - top), 1.3 * unit_, 2.2 * unit_);
        const double margin = std::max(1.6 * unit_, boxes.front().laneRoom / 2 + 0.5 * unit_);
        const double first = portOf(boxes.front()), last = portOf(boxes.back());
        const double serverRoom = hasServerOnSwitch() ? std::min(10.5 * unit_, 0.42 * area.width()) : 0;
        const double left = hasServerOnSwitch() ? std::max(first, area.left() + serverRoom + margin) : first;
        const double right = std::max(last, left);
        for (MapLayout::Box& box : boxes) {
            const double port = portOf(box), along = last > first ? (port - first) / (last - first) : 0;
            box.way = {QPointF(port, foot), QPointF(std::lerp(left, right, along), bottom)};
            box.label = {box.box.left(), bottom + 2, box.box.width(), foot - bottom - 4};
        }
        layout_.switchBox =
            QRectF(QPointF(left - margin, top), QPointF(std::min(area.right(), right + margin), bottom));
    }

    void fill(MapLayout::Box& box, const MapSite& site) {
        const SeatShape& shape = layout_.shape;
        box.grid = {box.box.left() + padding_, box.header.bottom() + turnHeight(),
                    box.box.width() - 2 * padding_, gridHeight(box.box.height(), site)};
        placeApart(box, apartIn(site));
        if (shape.style == Style::Count) return;
        const int count = std::max(2, static_cast<int>(site.seats.size()));
        const int maxColumns = std::max(1, wholeFits(box.grid.width(), shape.cell.width()));
        const int usedRows = roundedUpQuotient(count, maxColumns);
        box.columns = roundedUpQuotient(count, usedRows);
        // The arrows between the seats arch above them.
        const double spare = box.grid.height() - usedRows * shape.cell.height();
        box.grid.setTop(box.grid.top() +
                        std::clamp(std::fmod(spare, shape.cell.height()), 0.0, std::max(0.0, spare / 2)));
        box.rows = wholeFits(box.grid.height(), shape.cell.height());
        for (int position = 0; const int seat : site.seats) box.positions[seat] = position++;
    }

    /// One row of chips below the grid, for as many as fit.
    void placeApart(MapLayout::Box& box, const std::vector<int>& apart) {
        if (apart.empty()) return;
        const double height = std::min(chipHeight(), box.box.height()), disc = 0.85 * height;
        if (box.box.bottom() - box.header.bottom() < height) {  // only beside the name
            const QRectF cell(box.box.right() - height - 2, box.box.top(), height, box.box.height());
            layout_.seats[apart.front()] = {cell, boxAround(cell.center(), disc, disc), true};
            box.header.setRight(cell.left() - 2);
            box.grid.setRight(cell.left());
            return;
        }
        const int count =
            std::clamp(wholeFits(box.grid.width(), disc + 3), 1, static_cast<int>(apart.size()));
        const double width = std::min(box.grid.width() / count, 9 * unit_);
        for (int i = 0; i < count; ++i) {
            const QRectF cell(box.grid.left() + i * width, box.box.bottom() - height - 1, width, height);
            layout_.seats[apart[static_cast<std::size_t>(i)]] = {cell, discIn(cell, {Style::Chip, disc}),
                                                                 true};
        }
    }

    const MapModel& model_;
    MapLayout& layout_;
    const Theme& theme_;
    const double unit_, line_, gap_, padding_;
    const std::vector<int> outliers_;
    bool hasNames_ = false;
    std::vector<const MapSite*> sites_;  ///< that have a box
};

}  // namespace

MapLayout MapLayout::of(const MapModel& model, const DiagramScene& scene, const QRectF& area,
                        const MapLayout* before) {
    MapLayout layout;
    layout.area = area;
    MapArranger arranger(model, scene, layout);
    if (!before || !arranger.keep(*before)) arranger.arrange(model.sites().size() == 1);
    arranger.placeSeats();
    return layout;
}

const MapLayout::Box* MapLayout::boxOf(int site) const {
    const auto found = std::ranges::find(boxes, site, &Box::site);
    return found == boxes.end() ? nullptr : &*found;
}

const MapLayout::Box* MapLayout::boxAt(QPointF point) const {
    constexpr double kReach = 9;
    const auto inside =
        std::ranges::find_if(boxes, [point](const Box& one) { return one.box.contains(point); });
    if (inside != boxes.end()) return &*inside;
    const auto distance = [point](const Box& one) {
        return distanceToSegment(point, one.way[0], one.way[1]) - one.laneRoom / 4;
    };
    const auto nearest = std::ranges::min_element(boxes, {}, distance);
    return nearest != boxes.end() && distance(*nearest) <= kReach ? &*nearest : nullptr;
}

}  // namespace rondo::ui
