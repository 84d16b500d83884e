#include "net/browser/phone_class.h"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "engine/base/text.h"
#include "net/wire/phone_message.h"

namespace rondo::net {

namespace {

using PhoneOutcome = ClientReturned::Outcome;
using SeatUse = RemoteSeat::Use;

constexpr double kLastRoundSeconds = 1;

void sendToPhone(Connection& connection, const boost::json::object& message) {
    connection.send(Outgoing(boost::json::serialize(message)));
}

}  // namespace

void PhoneClass::invite(const PhoneSettings& settings) {
    const std::lock_guard lock(mutex_);
    const PhoneSettings before = std::exchange(settings_, settings);
    if (!settings.invited) {
        for (auto& [key, phone] : phones_) withdraw(phone);
        task_.clear();
        seats_.clear();
        model_.reset();
        dealer_ = {};
    }
    chooseAttackers();
    if (before.invited != settings.invited || before.attackers != settings.attackers)
        for (const auto& [key, phone] : phones_) sendInvitation(phone);
    announce();
}

bool PhoneClass::invited() const {
    const std::lock_guard lock(mutex_);
    return settings_.invited;
}

int PhoneClass::ready() const {
    const std::lock_guard lock(mutex_);
    return status().ready;
}

void PhoneClass::enter(const std::shared_ptr<Connection>& browser) {
    const std::lock_guard lock(mutex_);
    const Phone& phone = phones_[browser.get()] = {browser};
    if (settings_.invited) sendInvitation(phone);
}

void PhoneClass::leave(const Connection* browser) {
    const std::lock_guard lock(mutex_);
    const auto found = phones_.find(browser);
    if (found == phones_.end()) return;
    const bool counted = found->second.state.has_value();
    withdraw(found->second);
    phones_.erase(found);
    if (!counted) return;
    chooseAttackers();
    announce();
}

void PhoneClass::leaveAll() {
    const std::lock_guard lock(mutex_);
    for (auto& [key, phone] : phones_) withdraw(phone);
    phones_.clear();
    news_.notify_all();
}

void PhoneClass::withdraw(Phone& phone) {
    if (phone.seat) settle(phone, PhoneOutcome::Dropped);
    if (phone.state && phone.state->needsDigits) dealer_.release(phone.state->id);
    phone = {phone.connection};
}

bool PhoneClass::receive(const Connection* browser, const PhoneState& state) {
    const std::lock_guard lock(mutex_);
    const auto found = phones_.find(browser);
    if (!settings_.invited || found == phones_.end()) return false;
    // After a reload, or with a second tab, only the latest connection of a phone counts.
    for (auto& [key, other] : phones_)
        if (key != browser && other.state && other.state->id == state.id) withdraw(other);
    Phone& phone = found->second;
    const bool isNew = !std::exchange(phone.state, state).has_value();
    phone.awaited = true;
    if (!state.ready && phone.seat) settle(phone, PhoneOutcome::Dropped);
    dealDigits(state);
    chooseAttackers();
    if (isNew || state.needsDigits) sendInvitation(phone);
    if (isNew) sendRun(phone);
    announce();
    return true;
}

bool PhoneClass::receive(const Connection* browser, std::span<const std::byte> update) {
    const std::lock_guard lock(mutex_);
    const auto found = phones_.find(browser);
    if (found == phones_.end()) return false;
    const std::string why = take(found->second, update);
    news_.notify_all();
    if (why.empty()) return true;
    sendToPhone(*found->second.connection, {{"type", "update_dropped"}, {"why", why}});
    if (reportedReasons_.insert(why).second)
        notices_.push_back("A phone's update was dropped, because " + why + '.');
    return false;
}

/// Returns the reason if the update is dropped.
std::string PhoneClass::take(Phone& phone, std::span<const std::byte> message) {
    if (!settings_.invited || !phone.state) return "the phone is not invited to train";
    auto decoded = decodePhoneUpdate(message);
    if (!decoded) {
        if (phone.seat) settle(phone, PhoneOutcome::Refused);
        return decoded.problems().front().what;
    }
    PhoneUpdate& update = decoded.value();
    phone.awaited = true;
    if (update.ticket != ticket_ || round_.seats.empty()) return "its round has ended";
    if (!phone.seat)
        return phone.lastTicket == ticket_ ? "the phone has already answered"
                                           : "the phone was not asked in this round";
    std::string why = whyUnusable(update, parameters_);
    RemoteSeat& seat = settle(phone, why.empty() ? PhoneOutcome::Counted : PhoneOutcome::Refused);
    if (!why.empty()) return why;
    seat.samples = std::min<std::int64_t>(update.samples, kSamplesPerPhone);
    seat.loss = update.loss;
    seat.update = std::move(update.values);
    if (update.accuracyAlone >= 0 && update.accuracyAlone <= 1) phone.accuracyAlone = update.accuracyAlone;
    return {};
}

RemoteSeat& PhoneClass::settle(Phone& phone, PhoneOutcome outcome) {
    RemoteSeat& seat = round_.seats[std::exchange(phone.seat, std::nullopt).value()];
    seat.outcome = outcome;
    seat.seconds = std::chrono::duration<double>(Clock::now() - sentAt_).count();
    return seat;
}

/// A phone from an earlier class brings its digits along, so phones that have yet to draw may get others.
void PhoneClass::dealDigits(const PhoneState& state) {
    if (state.needsDigits) return void(dealer_.deal(state.id));
    if (!dealer_.claim(state.id, state.digits)) return;
    for (const auto& [key, other] : phones_)
        if (other.state && other.state->needsDigits && dealer_.deal(other.state->id)) sendInvitation(other);
}

/// Those who attack go on while there is room for them, and other volunteers fill it.
void PhoneClass::chooseAttackers() {
    std::int64_t room = settings_.attackers;
    for (const bool attacked : {true, false})
        for (auto& [key, phone] : phones_) {
            if (phone.attacks != attacked) continue;
            phone.attacks = phone.ready() && phone.state->volunteers && room > 0;
            room -= phone.attacks ? 1 : 0;
            if (phone.attacks != attacked) sendInvitation(phone);
        }
}

void PhoneClass::sendInvitation(const Phone& phone) const {
    boost::json::object message{{"type", "phones"},
                                {"invited", settings_.invited},
                                {"drawings", kSamplesPerPhone},
                                {"wants_volunteers", settings_.attackers > 0},
                                {"factor", phone.attacks ? kPhoneAttackFactor : 1.0F}};
    if (const auto digits = phone.state ? dealer_.digitsOf(phone.state->id) : DigitDealer::Digits();
        !digits.empty())
        message["digits"] = boost::json::value_from(digits);
    sendToPhone(*phone.connection, message);
}

void PhoneClass::sendRun(const Phone& phone) const {
    for (const Outgoing& message : task_) phone.connection->send(message);
    if (!seats_.empty()) phone.connection->send(Outgoing(seats_));
    if (model_) phone.connection->send(*model_);
}

PhonesChanged PhoneClass::status() const {
    PhonesChanged status;
    double accuracies = 0, reporting = 0;
    for (const auto& [key, phone] : phones_) {
        status.connected += phone.state ? 1 : 0;
        status.ready += phone.ready() ? 1 : 0;
        status.attacking += phone.attacks ? 1 : 0;
        accuracies += phone.accuracyAlone.value_or(0);
        reporting += phone.accuracyAlone ? 1 : 0;
    }
    if (reporting > 0) status.accuracyAlone = accuracies / reporting;
    return status;
}

void PhoneClass::announce() {
    news_.notify_all();
    if (changed_) changed_(status());
}

void PhoneClass::begin(const RemoteTask& task, std::int64_t seats) {
    const std::lock_guard lock(mutex_);
    const boost::json::object message{{"type", "task"},
                                      {"pool", task.pool},
                                      {"widths", boost::json::value_from(task.widths)},
                                      {"epochs", task.epochs},
                                      {"steps", task.steps},
                                      {"batch", task.batch},
                                      {"generated_tests", task.generatedTests}};
    task_ = {Outgoing(boost::json::serialize(message)), Outgoing(encodeTestSamples(task))};
    model_.reset();
    holders_.assign(static_cast<std::size_t>(seats), 0);
    reportedReasons_.clear();
    notices_.clear();
    lastAttackers_ = 0;
    seats_.clear();
    everSimulated_ = false;
    for (const auto& [key, phone] : phones_)
        if (phone.state) sendRun(phone);
}

RemoteRound PhoneClass::collect(const Request& request, const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    news_.wait(lock, stop, [this] { return settings_.simulated || status().ready > 0; });
    const PhoneSettings settings = settings_;
    ++ticket_;
    parameters_ = request.weights.size();
    round_ = {.seats = std::vector<RemoteSeat>(holders_.size())};
    seat(phonesInTurn(request.chosen.size()), request.chosen);
    if (settings.simulated) fillSeats(request.chosen);
    noteAttackers(request.round);
    sendSeats();
    sendModel(request);

    const auto after = [this](double seconds) {
        return sentAt_ + std::chrono::duration_cast<Clock::duration>(std::chrono::duration<double>(seconds));
    };
    news_.wait_until(lock, stop, after(settings.deadlineSeconds), [this] { return hasEveryUpdate(); });
    news_.wait_until(lock, stop, after(settings.roundSeconds),
                     [&] { return settings_.roundSeconds < settings.roundSeconds; });
    // A stop ends both waits, but the last round should not lose the updates that are on their way.
    if (stop.stop_requested())
        news_.wait_until(lock, after(std::min(settings.deadlineSeconds, kLastRoundSeconds)),
                         [this] { return hasEveryUpdate(); });
    for (auto& [key, phone] : phones_) {
        if (!phone.seat) continue;
        settle(phone, PhoneOutcome::Late);
        phone.awaited = false;
    }
    round_.seconds = std::chrono::duration<double>(Clock::now() - sentAt_).count();
    round_.notices = std::exchange(notices_, {});
    announce();
    return std::exchange(round_, {});
}

/// Attackers come first, and then those that have waited longest.
std::vector<PhoneClass::Phone*> PhoneClass::phonesInTurn(std::size_t seats) {
    std::vector<Phone*> ready;
    for (auto& [key, phone] : phones_)
        if (phone.ready()) ready.push_back(&phone);
    std::ranges::stable_sort(
        ready, {}, [](const Phone* phone) { return std::pair(!phone->attacks, phone->lastTicket); });
    ready.resize(std::min(ready.size(), seats));
    return ready;
}

void PhoneClass::seat(const std::vector<Phone*>& phones, std::span<const std::int64_t> chosen) {
    const auto seatWhere = [&](const auto& suits) {
        for (Phone* phone : phones)
            for (const std::int64_t client : chosen) {
                if (phone->seat) break;
                const auto seat = static_cast<std::size_t>(client);
                if (round_.seats[seat].use != SeatUse::Empty || !suits(holders_[seat], phone->state->id))
                    continue;
                round_.seats[seat] = {.use = SeatUse::Remote, .attacks = phone->attacks};
                holders_[seat] = phone->state->id;
                phone->seat = seat;
                phone->lastTicket = ticket_;
            }
    };
    seatWhere([](std::int64_t holder, std::int64_t id) { return holder == id; });
    seatWhere([](std::int64_t holder, std::int64_t) { return holder == 0; });
    seatWhere([](std::int64_t, std::int64_t) { return true; });
}

void PhoneClass::fillSeats(std::span<const std::int64_t> chosen) {
    std::int64_t missing = settings_.attackers - std::ranges::count(round_.seats, true, &RemoteSeat::attacks);
    for (auto client = chosen.rbegin(); client != chosen.rend(); ++client)
        if (RemoteSeat& seat = round_.seats[static_cast<std::size_t>(*client)]; seat.use == SeatUse::Empty)
            seat = {.use = SeatUse::Simulated, .attacks = missing-- > 0};
}

void PhoneClass::noteAttackers(std::int64_t round) {
    const std::int64_t attackers = std::ranges::count(round_.seats, true, &RemoteSeat::attacks);
    if (std::exchange(lastAttackers_, attackers) == attackers) return;
    notices_.push_back("From round " + std::to_string(round + 1) + ", " +
                       (attackers == 0 ? "no client attacks."
                                       : "sign-flipped updates scaled by 10 come from " +
                                             counted(attackers, "client") + '.'));
}

void PhoneClass::sendSeats() {
    const auto count = [this](SeatUse use) {
        return std::ranges::count(round_.seats, use, &RemoteSeat::use);
    };
    everSimulated_ = everSimulated_ || count(SeatUse::Simulated) > 0;
    if (!everSimulated_) return;
    std::string seats = boost::json::serialize(boost::json::object{
        {"type", "seats"}, {"phones", count(SeatUse::Remote)}, {"simulated", count(SeatUse::Simulated)}});
    if (seats == seats_) return;
    seats_ = std::move(seats);
    const Outgoing message(seats_);
    for (const auto& [key, phone] : phones_)
        if (phone.state) phone.connection->send(message);
}

void PhoneClass::sendModel(const Request& request) {
    const auto withTicket = [&](std::uint32_t ticket) {
        return Outgoing(encodePhoneModel(ticket, static_cast<std::uint32_t>(request.round + 1),
                                         static_cast<float>(request.learningRate), request.weights));
    };
    const Outgoing asking = withTicket(ticket_);
    model_ = withTicket(0);
    sentAt_ = Clock::now();
    std::size_t maxBacklog = asking.bytes().size();
    for (const Outgoing& message : task_) maxBacklog += message.bytes().size();
    for (const auto& [key, phone] : phones_) {
        // A phone that is still drawing needs no model yet, and one that has stopped reading misses it.
        if (phone.ready() && phone.connection->waitingBytes() <= maxBacklog)
            phone.connection->send(phone.seat ? asking : *model_);
    }
}

/// A phone that has missed a round is awaited only if nobody else takes part.
bool PhoneClass::hasEveryUpdate() const {
    bool isDue = false;
    for (const auto& [key, phone] : phones_) {
        if (phone.seat && phone.awaited) return false;
        isDue = isDue || phone.seat;
    }
    return !isDue || std::ranges::any_of(round_.seats, [](const RemoteSeat& seat) {
        return seat.use == SeatUse::Simulated || seat.outcome == PhoneOutcome::Counted;
    });
}

void PhoneClass::finish(std::span<const float> weights) {
    const std::lock_guard lock(mutex_);
    if (weights.empty() || !settings_.invited) return;
    model_.emplace(encodePhoneModel(0, 0, 0, weights));
    for (const auto& [key, phone] : phones_)
        if (phone.state) phone.connection->send(*model_);
}

}  // namespace rondo::net
