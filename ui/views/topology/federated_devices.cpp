#include "ui/views/topology/federated_devices.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "ui/run/store/data_names.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr double kDeviceCellAspect = 0.72;                  // width over height
constexpr double kMinDeviceCell = 2, kMaxDeviceCell = 7.5;  // heights, in units
constexpr int kMaxDevices = 200;
constexpr int kLabelColours = static_cast<int>(kClassColours.size());

double cellHeightFor(const QRectF& area, int columns, int rows) {
    return std::min(area.height() / rows, area.width() / columns / kDeviceCellAspect);
}

void paintLabelBands(QPainter& painter, const Theme& theme, const QRectF& screen, const DeviceLook& look) {
    std::array<double, kLabelColours> counts{};
    for (std::size_t label = 0; label < look.samples.size(); ++label)
        counts[label % counts.size()] += std::max(0, look.samples[label]);
    const double all = std::accumulate(counts.begin(), counts.end(), 0.0);
    if (all <= 0) return painter.fillRect(screen, look.dimmed ? theme.grid : theme.border);
    double top = screen.top();
    for (int label = 0; label < kLabelColours; ++label) {
        const double height = screen.height() * counts[static_cast<std::size_t>(label)] / all;
        if (height <= 0) continue;
        // Each band reaches the bottom, so that antialiasing leaves no seams.
        painter.fillRect(QRectF(QPointF(screen.left(), top), screen.bottomRight()),
                         mixed(classColour(label), theme.panel,
                               look.seat     ? 0.7
                               : look.dimmed ? 0.55
                                             : 0));
        top += height;
    }
}

/// A real phone's screen shows a pen stroke, since its labels are private.
void paintDrawing(QPainter& painter, const Theme& theme, const QRectF& screen) {
    painter.fillRect(screen, theme.accent);
    const auto at = [&](double x, double y) {
        return screen.topLeft() + QPointF(x * screen.width(), y * screen.height());
    };
    QPainterPath stroke(at(0.18, 0.58));
    stroke.cubicTo(at(0.45, 0.05), at(0.5, 0.95), at(0.82, 0.42));
    painter.strokePath(stroke, QPen(Theme::inkOn(theme.accent), std::max(1.0, screen.width() / 9),
                                    Qt::SolidLine, Qt::RoundCap, Qt::RoundJoin));
}

/// A cross for a rejected update, a clock for a late one, and a dash for a client that is offline.
void paintFateBadge(QPainter& painter, const Theme& theme, QPointF centre, double radius, UpdateFate fate) {
    painter.setPen(QPen(theme.panel, radius / 4));
    painter.setBrush(fate == UpdateFate::Rejected ? theme.text : theme.mutedText);
    painter.drawEllipse(centre, radius, radius);
    painter.setPen(QPen(theme.panel, radius / 3.6, Qt::SolidLine, Qt::RoundCap));
    const auto stroke = [&](QPointF from, QPointF to) {
        painter.drawLine(centre + from * radius, centre + to * radius);
    };
    if (fate == UpdateFate::Rejected) {
        stroke({-0.35, -0.35}, {0.35, 0.35});
        stroke({-0.35, 0.35}, {0.35, -0.35});
    } else if (fate == UpdateFate::Late) {
        stroke({0, 0.05}, {0, -0.5});
        stroke({0, 0.05}, {0.4, 0.25});
    } else {
        stroke({-0.45, 0}, {0.45, 0});
    }
}

void paintByzantineBadge(QPainter& painter, const Theme& theme, QPointF centre, double radius) {
    const double far = 1.25 * radius;
    painter.setPen(QPen(theme.panel, radius / 4));
    painter.setBrush(theme.fault);
    painter.drawPolygon(QPolygonF({centre + QPointF(0, -far), centre + QPointF(far, 0),
                                   centre + QPointF(0, far), centre + QPointF(-far, 0)}));
    painter.setPen(QPen(theme.panel, radius / 3.6, Qt::SolidLine, Qt::RoundCap));
    painter.drawLine(centre + QPointF(0, -0.5 * radius), centre + QPointF(0, 0.05 * radius));
    painter.drawPoint(centre + QPointF(0, 0.5 * radius));
}

}  // namespace

DeviceGrid DeviceGrid::within(QRectF area, int clients, double unit) {
    const auto capacity = [&](double minHeight) {
        const int rows = std::max(1, static_cast<int>(area.height() / minHeight));
        const int columns = std::max(1, static_cast<int>(area.width() / (minHeight * kDeviceCellAspect)));
        return std::pair(columns, std::min(rows, std::max(1, kMaxDevices / columns)));
    };
    DeviceGrid grid;
    grid.shown = clients = std::max(1, clients);
    const auto [fitAcross, fitDown] = capacity(kMinDeviceCell * unit);
    if (clients > fitAcross * fitDown) {
        area.setBottom(area.bottom() - 1.9 * unit);
        const auto [columns, rows] = capacity(1.15 * kMinDeviceCell * unit);
        grid.shown = std::min(clients - 1, (columns > 5 ? columns / 5 * 5 : columns) * rows);
    }
    double height = 0;
    int rows = 1;
    for (int tried = 1; tried <= grid.shown; ++tried) {
        const int columns = (grid.shown + tried - 1) / tried;
        // Fewer rows make the wires easier to follow, so another row has to be clearly better.
        const double fitting = std::min(cellHeightFor(area, columns, tried), kMaxDeviceCell * unit);
        if (fitting <= height * (grid.shown % tried == 0 ? 1.03 : 1.15)) continue;
        height = fitting;
        grid.columns = columns;
        rows = (grid.shown + columns - 1) / columns;
    }
    grid.cell = {std::min(area.width() / grid.columns, 1.1 * height), height};
    grid.device = {0.52 * height, 0.82 * height};
    grid.origin = area.center() - QPointF(grid.columns * grid.cell.width(), rows * height) / 2;
    if (grid.shown < clients)
        grid.group = QRectF(grid.origin.x(), grid.origin.y() + rows * height + 0.45 * unit,
                            grid.columns * grid.cell.width(), 1.4 * unit);
    return grid;
}

QRectF DeviceGrid::boxOf(int slot) const {
    if (slot >= shown) return group;
    const int row = slot / columns, column = slot % columns;
    return boxAround(origin + QPointF((column + 0.5) * cell.width(), (row + 0.5) * cell.height()),
                     device.width(), device.height());
}

QRectF DeviceGrid::bounds() const {
    return boxOf(0) | boxOf(columns - 1) | boxOf(shown - 1) | group;
}

QPainterPath DeviceGrid::wire(int slot, QPointF target) const {
    const QRectF box = boxOf(slot);
    QPainterPath path;
    if (slot >= shown) {
        const int middle = columns / 2;
        path.moveTo(origin.x() + middle * cell.width(), box.top());
    } else if (slot < columns) {
        path.moveTo(box.center().x(), box.top());
    } else {
        const double side = box.center().x() < target.x() ? 1 : -1, y = box.top() + 0.4 * box.height();
        const double gutter = box.center().x() + side * cell.width() / 2;
        path.moveTo(box.center().x() + side * box.width() / 2, y);
        path.quadTo(gutter, y, gutter, y - (cell.width() - box.width()) / 2);
    }
    const QPointF exit(path.currentPosition().x(), boxOf(0).top());
    path.lineTo(exit);
    const double middle = (exit.y() + target.y()) / 2;
    path.cubicTo({exit.x(), middle - 0.3 * (exit.y() - middle)},
                 {target.x(), middle + 0.3 * (exit.y() - middle)}, target);
    return path;
}

void paintDevice(QPainter& painter, const Theme& theme, const QRectF& box, const DeviceLook& look) {
    const double bezel = std::max(2.0, 0.13 * box.width());
    const std::optional<UpdateFate> fate = look.offline ? UpdateFate::DroppedOut : look.fate;
    const bool lost = fate == UpdateFate::DroppedOut || fate == UpdateFate::Late;
    using Seat = ClientHistory::Seat;
    if (look.seat == Seat::Empty && !look.fate)
        return paintRoundedBox(painter, box, 0.2 * box.width(), {}, theme.grid, 1, Qt::DashLine);
    const bool simulated = look.seat == Seat::Simulated;
    const QColor outline = look.byzantine                                      ? theme.fault
                           : look.fate == UpdateFate::Aggregated && !simulated ? theme.text
                                                                               : theme.line;
    const double width =
        (look.fate && !simulated) || look.byzantine ? std::clamp(box.width() / 14, 1.6, 2.6) : 1;
    paintRoundedBox(painter, box, 0.2 * box.width(), theme.panel, theme.panel, width);
    paintRoundedBox(painter, box, 0.2 * box.width(), {}, outline, width, lost ? Qt::DotLine : Qt::SolidLine);
    const QRectF screen = box.adjusted(bezel, 1.3 * bezel, -bezel, -1.3 * bezel);
    if (look.seat == Seat::Phone)
        paintDrawing(painter, theme, screen);
    else
        paintLabelBands(painter, theme, screen, look);
    const double radius = std::clamp(0.3 * box.width(), 4.0, 0.62 * theme.fontPixels);
    const QPointF inset(0.3 * radius, 0);
    if (look.byzantine) paintByzantineBadge(painter, theme, box.topRight() - inset, radius);
    if (fate && fate != UpdateFate::Aggregated)
        paintFateBadge(painter, theme, box.bottomRight() - inset - QPointF(0, 0.3 * radius), radius, *fate);
}

void paintPrivateDevice(QPainter& painter, const DiagramScene& scene, const QRectF& box, int client) {
    const Theme& theme = scene.theme;
    const double width = box.width(), line = std::clamp(width / 28, 1.0, theme.lineWidth);
    paintRoundedBox(painter, box, 0.2 * width, theme.raised, theme.mutedText, line);
    const bool named = width >= 1.9 * scene.unit();
    const QRectF body =
        boxAround(box.center() + QPointF(0, (named ? -0.1 : 0.1) * width), 0.42 * width, 0.32 * width);
    const QRectF shackle = boxAround({body.center().x(), body.top()}, 0.25 * width, 0.4 * width);
    paintRoundedBox(painter, shackle, shackle.width() / 2, {}, theme.forward, 0.055 * width);
    paintRoundedBox(painter, body, 0.06 * width, theme.forward);
    if (!named) return;
    paintNodeText(painter, scene,
                  QRectF(QPointF(box.left() + 2, body.bottom()), box.bottomRight() - QPointF(2, 0)),
                  {tr("Client %1").arg(client), QString::number(client)}, TextStyle::Caption, theme.text);
}

KeyEntry labelKey(const DiagramScene& scene, int labels) {
    const int shown = std::min(labels, kLabelColours);
    const auto swatch = [&scene, shown](QPainter& painter, const QRectF& box) {
        const double side = box.width() / shown;
        for (int label = 0; label < shown; ++label) {
            const QRectF chip(box.left() + label * side, box.top(), side - 1, box.height());
            paintRoundedBox(painter, chip, 2, classColour(label));
            paintNodeText(painter, scene, chip.adjusted(0, -2, 0, 2), {QString::number(label)},
                          TextStyle::Caption, Theme::inkOn(classColour(label)));
        }
    };
    if (mainScoreOf(scene.run()) == Metric::TestR2) return {tr("Label deciles"), swatch, 0.9 * shown};
    return {labels > shown ? tr("Last digit of the label") : tr("Labels"), swatch, 0.9 * shown};
}

KeyEntry fateKey(const Theme& theme, UpdateFate fate) {
    const QStringList names{tr("Aggregated"), tr("Rejected"), tr("Late"), tr("Offline or dropped out")};
    const auto swatch = [&theme, fate](QPainter& painter, const QRectF& box) {
        if (fate != UpdateFate::Aggregated)
            return paintFateBadge(painter, theme, box.center(), 0.45 * box.height(), fate);
        paintRoundedBox(painter, boxAround(box.center(), 0.6 * box.height(), 0.9 * box.height()), 2, {},
                        theme.text, 1.6);
    };
    return {names[static_cast<int>(fate)], swatch, 0.8};
}

KeyEntry seatKey(const Theme& theme, ClientHistory::Seat seat) {
    const auto swatch = [&theme, seat](QPainter& painter, const QRectF& box) {
        static constexpr std::array kSomeLabels{1, 1, 1};
        paintDevice(painter, theme, boxAround(box.center(), 0.75 * box.height(), 1.15 * box.height()),
                    {.samples = kSomeLabels, .seat = seat});
    };
    return {seat == ClientHistory::Seat::Phone ? tr("Real phone") : tr("Simulated"), swatch, 0.8};
}

KeyEntry byzantineKey(const Theme& theme) {
    return {tr("Byzantine"), [&theme](QPainter& painter, const QRectF& box) {
                paintByzantineBadge(painter, theme, box.center(), 0.45 * box.height());
            }};
}

}  // namespace rondo::ui
