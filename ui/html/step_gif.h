#pragma once

#include <QByteArray>
#include <QImage>
#include <functional>

namespace rondo::ui {

inline constexpr qsizetype kMaxGifBytes = 3'000'000;

/// A loop that moves from stop to stop. `imageAt` draws the moment at a fraction of the way from one stop to
/// the next. A busy picture gets fewer frames between its stops. Throws BadInput if it is still too large.
QByteArray gifOfStops(std::size_t stops,
                      const std::function<QImage(std::size_t stop, double along)>& imageAt);

}  // namespace rondo::ui
