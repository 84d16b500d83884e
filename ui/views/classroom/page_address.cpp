#include "ui/views/classroom/page_address.h"

#include "engine/base/join_code.h"
#include "engine/base/page_link.h"

namespace rondo::ui {

PageAddress pageAddressOf(const RoomStore& room) {
    const auto code = readJoinCode(room.place().pageCode);
    if (room.state() == RoomStore::State::Closed || !room.browsersAllowed() || !code) return {};
    const std::string& url = room.place().url;
    const bool secure = room.place().securePage;
    const QString origin = QString::fromStdString(pageOrigin(url, secure));
    return {QString::fromStdString(pageLink(url, secure, *code)),
            secure ? origin : origin.section(QLatin1String("://"), 1), QString::fromStdString(shown(*code))};
}

QString codeToShow(const RoomStore& room) {
    return QString::fromStdString(room.browsersAllowed() ? room.place().pageCode : room.place().code);
}

}  // namespace rondo::ui
