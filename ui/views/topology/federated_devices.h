#pragma once

#include <QPainter>
#include <QPainterPath>
#include <cstdint>
#include <optional>
#include <span>

#include "ui/views/topology/diagram_key.h"
#include "ui/views/topology/federated_round.h"

// How the clients of a federated run are arranged and drawn.

namespace rondo::ui {

/// Clients in rows. Those for which there is no room form one group below the others.
struct DeviceGrid {
    int shown = 0, columns = 1;
    QPointF origin;
    QSizeF cell, device;
    QRectF group;  ///< empty if all clients are shown

    static DeviceGrid within(QRectF area, int clients, double unit);
    /// Slots count along the rows. From `shown` on, this is the box of the group.
    QRectF boxOf(int slot) const;
    QRectF bounds() const;
    /// Leads from the slot between the devices above it, and then curves into `target` from below.
    QPainterPath wire(int slot, QPointF target) const;
};

struct DeviceLook {
    std::span<const std::int32_t> samples = {};  ///< by label; empty if they are unknown
    std::optional<UpdateFate> fate = {};         ///< empty unless the round selected it
    bool byzantine = false;
    bool dimmed = false;
    bool offline = false;  ///< it could not be selected; it looks like one that dropped out
    std::optional<ClientHistory::Seat> seat = {};  ///< in a run with the class's phones
};
/// A phone whose screen is divided among its labels. Every state has a mark as well as a colour.
void paintDevice(QPainter& painter, const Theme& theme, const QRectF& box, const DeviceLook& look);

/// A phone whose data is not known yet: a padlock, and the client's name if it fits.
void paintPrivateDevice(QPainter& painter, const DiagramScene& scene, const QRectF& box, int client);

KeyEntry labelKey(const DiagramScene& scene, int labels);
KeyEntry fateKey(const Theme& theme, UpdateFate fate);
KeyEntry seatKey(const Theme& theme, ClientHistory::Seat seat);
KeyEntry byzantineKey(const Theme& theme);

}  // namespace rondo::ui
