#pragma once

#include <QCoreApplication>
#include <QEvent>

namespace rondo::ui {

/// Gives all widgets their final geometry now. Qt updates one level of nested layouts in each pass of the
/// event loop, so text that has grown squeezes its neighbours until the outer layouts have made room.
inline void finishPendingLayouts() {
    constexpr int kMaxNesting = 8;
    for (int pass = 0; pass < kMaxNesting; ++pass)
        QCoreApplication::sendPostedEvents(nullptr, QEvent::LayoutRequest);
}

}  // namespace rondo::ui
