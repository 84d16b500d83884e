#pragma once

#include <QString>

#include "ui/views/classroom/room_store.h"

namespace rondo::ui {

/// How a browser reaches the voting page of the class on this computer.
struct PageAddress {
    QString link;   ///< for a QR code: http://192.168.1.20:7077/#K7MQ2X. Browsers never send the fragment
    QString typed;  ///< the shortest form that a browser accepts: 192.168.1.20:7077, or with https://
    QString code;   ///< the page's own code, such as K7M-Q2X
};

/// Empty strings if no class is open or browsers are not allowed.
PageAddress pageAddressOf(const RoomStore& room);
/// The code for a screen that the class may see: the page's, unless browsers are off.
QString codeToShow(const RoomStore& room);

}  // namespace rondo::ui
