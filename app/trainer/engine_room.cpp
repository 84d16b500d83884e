#include "app/trainer/engine_room.h"

#include <algorithm>

#include "net/websocket/url.h"

namespace rondo::cli {

namespace {

/// 64 hexadecimal digits without colons, as `--fingerprint` takes them.
std::string digitsOf(const net::Fingerprint& fingerprint) {
    std::string hex = net::hexOf(fingerprint);
    std::erase(hex, ':');
    std::transform(hex.begin(), hex.end(), hex.begin(),
                   [](char c) { return c >= 'A' && c <= 'F' ? static_cast<char>(c - 'A' + 'a') : c; });
    return hex;
}

RoomChanged placeOf(const net::HostPlace& place) {
    RoomChanged change;
    change.open = true;
    change.url = place.url;
    for (const std::string& url : place.others) change.others += (change.others.empty() ? "" : "\n") + url;
    change.code = shown(place.code);
    change.joinLine = place.joinLine;
    change.detail = place.problem;
    change.pageCode = shown(place.pageCode);
    change.securePage = place.securePage;
    if (place.fingerprint) change.fingerprint = digitsOf(*place.fingerprint);
    return change;
}

RoomChanged notOpen(std::string why) {
    RoomChanged change;
    change.detail = std::move(why);
    return change;
}

std::string countText(int count, const char* one, const char* more) {
    return std::to_string(count) + " " + (count == 1 ? one : more);
}

}  // namespace

EngineRoom::EngineRoom(EventSink& window, Viewers& viewers)
    : window_(window), viewers_(viewers), events_(window, viewers) {}

EngineRoom::~EngineRoom() {
    end(false);
}

Room* EngineRoom::room() {
    if (opening_.joinable()) opening_.join();
    return room_.get();
}

void EngineRoom::open(const OpenRoom& command) {
    // With another code the members of the old room couldn't join the new one, so they need not dial again.
    end(command.code != code_);
    calledOff_ = std::stop_source();
    opening_ = std::thread([this, command] { openNow(command); });
}

void EngineRoom::openNow(const OpenRoom& command) {
    Room::Options options;
    const auto listen = net::readListenAddress(command.listen);
    if (!listen) return report(notOpen(listen.error()));
    options.votes = &window_;
    options.returnWithin = kUntilStopped;
    options.placeChanged = [this](const net::HostPlace& place) { report(placeOf(place)); };
    options.host.address = listen->host;
    options.host.port = listen->port;
    options.host.secure = !command.plain;
    options.host.securePage = command.secure && !command.plain;
    options.host.browsers = command.browsers;
    options.host.calledOff = calledOff_.get_token();
    if (!command.code.empty()) {
        auto code = net::readJoinCode(command.code);
        if (!code) return report(notOpen(code.error()));
        code.value().fingerprint.clear();  // follows from the certificate
        options.host.code = *std::move(code);
    }
    try {
        using enum KeptRoom::Purpose;
        const KeptRoom kept(LaterClasses, listen->host, listen->port);
        KeptRoom::Kept own =
            command.keepsCode ? kept.readOrMake()
                              : KeptRoom::Kept{net::makeJoinCode(), std::make_shared<const net::Identity>()};
        own.code = options.host.code.value_or(own.code);
        if (auto before = KeptRoom(RestartOfWindow, listen->host, listen->port).identityFor(own.code))
            own.identity = std::move(before);
        options.host.code = own.code;
        options.host.identity = own.identity;
        events_.hold();
        auto opened = std::make_unique<Room>(std::move(options), events_);
        const net::HostPlace& place = opened->open();
        if (command.keepsCode)
            kept.keep(own);
        else
            kept.forget();
        forRestart_.emplace(RestartOfWindow, listen->host, place.port).keep(own);
        code_ = shown(place.code);
        room_ = std::move(opened);
        viewers_.set(&room_->host().viewers());
        report(placeOf(place));
        events_.release();
    } catch (const BadInput& problem) {
        report(notOpen(problem.problems().front().what));
    } catch (const std::exception& problem) {
        report(notOpen(problem.what()));
    }
}

void EngineRoom::close() {
    calledOff_.request_stop();
    if (!room()) return;
    end(true);
    report(notOpen({}));
}

void EngineRoom::end(bool classIsOver) {
    calledOff_.request_stop();
    if (!room()) return;
    viewers_.set(nullptr);
    if (classIsOver) {
        room_->dismiss();
        forRestart_->forget();
    }
    room_ = nullptr;
}

void EngineRoom::rename(const RenameMember& command) {
    if (Room* here = room()) here->host().rename(command.member, command.name);
}

void EngineRoom::remove(const RemoveMember& command) {
    if (Room* here = room()) here->host().remove(command.member, command.why);
}

void EngineRoom::order(const OrderWorkers& command) {
    if (Room* here = room()) here->orderWorkers(command.names);
}

void EngineRoom::showPoll(const Poll& poll) {
    if (Room* here = room()) here->host().showPoll(poll);
}

void EngineRoom::allowBrowsers(bool allowed) {
    if (Room* here = room()) here->host().allowBrowsers(allowed);
}

net::PhoneClass* EngineRoom::phones() {
    Room* here = room();
    return here ? &here->host().phones() : nullptr;
}

std::optional<int> EngineRoom::ready() {
    Room* here = room();
    if (!here) return std::nullopt;
    const auto roster = here->host().roster();
    // A member in state Training still has its rank of a run that is over, and is ready in a moment.
    return static_cast<int>(std::count_if(roster.begin(), roster.end(), [](const net::MemberInfo& member) {
        return member.state == net::MemberState::Ready || member.state == net::MemberState::Training;
    }));
}

void EngineRoom::require(const RunSpec& spec) {
    const auto here = ready();
    if (!here)
        throw BadInput(Problem{
            "run_on", "no class is open; choose Host in the Machines tab so that other machines can join"});
    if (*here >= spec.workers) return;
    const std::string why =
        std::to_string(spec.workers) + " requested, but only " +
        countText(*here, "machine in the class is ready", "machines in the class are ready");
    throw BadInput(Problem{"workers", why + "; wait for more machines to join, or use fewer workers"});
}

TrainingResult EngineRoom::train(const RunSpec& spec, RunControl& control, EventSink& events,
                                 const TrainingOptions& options) {
    struct Route {
        RoomEvents& room;
        Route(RoomEvents& r, EventSink& sink) : room(r) { room.setRun(&sink); }
        ~Route() { room.setRun(nullptr); }
    } const route{events_, events};
    return room_->train(spec, control, options);
}

}  // namespace rondo::cli
