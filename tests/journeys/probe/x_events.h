#pragma once

#include <QAbstractNativeEventFilter>
#include <cstdint>

namespace rondo::probe {

/// Watches the events of the X server before Qt handles them.
class XEvents final : public QAbstractNativeEventFilter {
  public:
    /// The real pointer rests somewhere, and would enter every window that opens there.
    void ignoreRealPointer() { ignoresPointer_ = true; }
    /// Sends a message through the server, which queues it behind all input that it has received so far.
    void sendMarker();
    bool awaitsMarker() const { return markersUnderWay_ > 0; }

  private:
    bool nativeEventFilter(const QByteArray& type, void* message, qintptr* result) override;

    std::uint32_t markerWindow_ = 0;
    int markersUnderWay_ = 0;
    bool ignoresPointer_ = false;
};

}  // namespace rondo::probe
