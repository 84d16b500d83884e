#include "tests/journeys/probe/x_events.h"

#include <xcb/xcb.h>

#include <QGuiApplication>

namespace rondo::probe {

void XEvents::sendMarker() {
    xcb_connection_t* server = qGuiApp->nativeInterface<QNativeInterface::QX11Application>()->connection();
    if (markerWindow_ == 0) {
        markerWindow_ = xcb_generate_id(server);
        const xcb_window_t root = xcb_setup_roots_iterator(xcb_get_setup(server)).data->root;
        xcb_create_window(server, 0, markerWindow_, root, 0, 0, 1, 1, 0, XCB_WINDOW_CLASS_INPUT_ONLY,
                          XCB_COPY_FROM_PARENT, 0, nullptr);
    }
    const xcb_client_message_event_t marker{
        .response_type = XCB_CLIENT_MESSAGE, .format = 32, .window = markerWindow_};
    xcb_send_event(server, 0, markerWindow_, XCB_EVENT_MASK_NO_EVENT, reinterpret_cast<const char*>(&marker));
    xcb_flush(server);
    ++markersUnderWay_;
}

bool XEvents::nativeEventFilter(const QByteArray& /*type*/, void* message, qintptr* /*result*/) {
    constexpr int kSentByClient = 0x80;
    switch (static_cast<const xcb_generic_event_t*>(message)->response_type & ~kSentByClient) {
        case XCB_CLIENT_MESSAGE:
            if (static_cast<const xcb_client_message_event_t*>(message)->window != markerWindow_)
                return false;
            --markersUnderWay_;
            return true;
        case XCB_ENTER_NOTIFY:
        case XCB_LEAVE_NOTIFY:
        case XCB_MOTION_NOTIFY:
        case XCB_GE_GENERIC:  // the same in XInput 2
            return ignoresPointer_;
        default:
            return false;
    }
}

}  // namespace rondo::probe
