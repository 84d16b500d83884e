#include "ui/views/classroom/room_keeper.h"

#include "ui/views/classroom/machine_rows.h"
#include "ui/views/classroom/room_words.h"

namespace rondo::ui {

namespace {

/// `listen` with the port that was opened, which the system chose if it was 0.
std::string withPortOf(const std::string& listen, const std::string& url) {
    const std::size_t given = url.rfind(':');
    if (given == std::string::npos) return listen;
    return listenedAddress(QString::fromStdString(listen)).toStdString() + url.substr(given);
}

}  // namespace

RoomKeeper::RoomKeeper(EngineProcess& engine, QObject* parent) : QObject(parent), engine_(engine) {
    connect(&engine_, &EngineProcess::streamBegins, this, &RoomKeeper::onStream);
    connect(&engine_, &EngineProcess::ended, this, &RoomKeeper::onEnded);
    connect(&engine_, &EngineProcess::gaveUp, this, [this] {
        if (wanted_) store_.setLost(tr("The training process keeps crashing."));
    });
    connect(&store_, &RoomStore::changed, this, &RoomKeeper::sendOrder);
    connect(&store_, &RoomStore::changed, this,
            [this] { opening_.set(store_.state() == RoomStore::State::Opening); });
}

void RoomKeeper::sendOrder() {
    const std::vector<std::string> names =
        store_.open() ? listedWorkerNames(store_) : std::vector<std::string>();
    if (std::exchange(sentOrder_, names) != names && store_.open()) engine_.send(OrderWorkers{names});
}

void RoomKeeper::open(const QString& listen, Encryption encryption, bool keepsCode) {
    OpenRoom wanted;
    wanted.listen = listen.toStdString();
    wanted.secure = encryption == Encryption::MachinesAndPage;
    wanted.plain = encryption == Encryption::None;
    wanted.keepsCode = keepsCode;
    wanted.browsers = store_.browsersAllowed();
    // Machines of a lost room connect with its old code.
    if (store_.state() == RoomStore::State::Lost) wanted.code = store_.place().code;
    wanted_ = wanted;
    again_ = false;
    respondents_ = 0;
    store_.setOpening();
    engine_.send(wanted);
}

void RoomKeeper::close() {
    const bool there = engine_.running() && store_.state() != RoomStore::State::Lost;
    endInvitation();
    wanted_.reset();
    again_ = false;
    if (there) return engine_.send(CloseRoom{});
    // No process runs that could report the room as closed.
    const std::vector<Event> over{RoomChanged{}};
    store_.apply(over);
}

void RoomKeeper::allowBrowsers(bool allowed) {
    if (allowed == store_.browsersAllowed()) return;
    if (!allowed) endInvitation();
    store_.setBrowsersAllowed(allowed);
    Q_EMIT browsersAllowedChanged(allowed);
    if (!wanted_) return;
    wanted_->browsers = allowed;
    if (engine_.running()) engine_.send(AllowBrowsers{allowed});
}

void RoomKeeper::rename(int row, const QString& name) {
    if (row < 0 || row >= static_cast<int>(store_.members().size())) return;
    const auto& member = store_.members()[static_cast<std::size_t>(row)];
    if (!member.awaited) engine_.send(RenameMember{member.known.member, name.toStdString()});
}

void RoomKeeper::remove(int row, const QString& why) {
    if (row < 0 || row >= static_cast<int>(store_.members().size())) return;
    const auto& member = store_.members()[static_cast<std::size_t>(row)];
    if (member.present())
        engine_.send(RemoveMember{member.known.member, why.toStdString()});
    else
        store_.forget(row);
}

void RoomKeeper::showPoll(const Poll& poll) {
    if (poll == poll_) return;
    poll_ = poll;
    if (store_.open()) engine_.send(ShowPoll{poll_});
}

void RoomKeeper::invitePhones(const PhoneSettings& settings) {
    phoneSettings_ = settings;
    if (!settings.invited) phones_ = {};
    if (store_.open()) engine_.send(InvitePhones{settings});
    Q_EMIT phonesChanged();
}

void RoomKeeper::endInvitation() {
    if (phoneSettings_.invited) invitePhones({});
}

void RoomKeeper::take(const std::vector<Event>& events) {
    for (const Event& event : events) {
        if (const auto* counted = std::get_if<RespondentsChanged>(&event)) {
            respondents_ = counted->present;
            Q_EMIT respondentsChanged();
        }
        if (const auto* phones = std::get_if<PhonesChanged>(&event)) {
            phones_ = *phones;
            Q_EMIT phonesChanged();
        }
        if (const auto* cast = std::get_if<VoteCast>(&event))
            if (const auto vote = parseVote(cast->vote)) Q_EMIT voted(*vote);
        const auto* room = std::get_if<RoomChanged>(&event);
        if (!room || !wanted_) continue;
        if (!room->open) {
            wanted_.reset();
            endInvitation();
            continue;
        }
        wanted_->listen = withPortOf(wanted_->listen, room->url);
        wanted_->code = room->code;
        if (store_.open()) continue;  // only its addresses have changed
        if (poll_.id != 0) engine_.send(ShowPoll{poll_});
        if (phoneSettings_.invited) engine_.send(InvitePhones{phoneSettings_});
    }
    store_.apply(events);
}

void RoomKeeper::onEnded(const QString& why) {
    if (!wanted_) return;
    again_ = true;
    respondents_ = 0;
    store_.setLost(why);
}

void RoomKeeper::onStream() {
    if (!again_) return;
    // The process is just starting.
    QMetaObject::invokeMethod(
        this,
        [this] {
            if (!again_ || !wanted_ || !engine_.running()) return;
            again_ = false;
            engine_.send(*wanted_);
        },
        Qt::QueuedConnection);
}

}  // namespace rondo::ui
