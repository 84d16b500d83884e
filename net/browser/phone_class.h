#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "engine/algorithms/ports/remote_clients.h"
#include "engine/training/messages/phone_settings.h"
#include "net/browser/digit_dealer.h"
#include "net/control/connection.h"
#include "net/wire/control_message.h"

namespace rondo::net {

/// The browsers of a class as the clients of a federated run (net/PROTOCOL.md, "Phones that train"). A phone
/// keeps its seat from round to round. If there are more phones than seats, they take turns. Thread: any.
class PhoneClass final : public RemoteClients {
  public:
    /// `changed` may be empty. It must not call this object.
    explicit PhoneClass(std::function<void(const PhonesChanged&)> changed) : changed_(std::move(changed)) {}

    // The teacher.
    void invite(const PhoneSettings& settings);
    bool invited() const;
    int ready() const;

    // The browsers.
    void enter(const std::shared_ptr<Connection>& browser);
    void leave(const Connection* browser);
    void leaveAll();
    /// False if phones are not invited.
    bool receive(const Connection* browser, const PhoneState& state);
    /// False if the update is dropped. The phone is then told why.
    bool receive(const Connection* browser, std::span<const std::byte> update);

    // The run.
    void begin(const RemoteTask& task, std::int64_t seats) override;
    RemoteRound collect(const Request& request, const std::stop_token& stop) override;
    void finish(std::span<const float> weights) override;

  private:
    using Clock = std::chrono::steady_clock;
    struct Phone {
        std::shared_ptr<Connection> connection;
        std::optional<PhoneState> state;  ///< empty until it accepts the invitation
        bool attacks = false;
        bool awaited = true;              ///< false once it has missed a round, until it is heard from
        std::uint32_t lastTicket = 0;     ///< of the last round in which it was asked
        std::optional<std::size_t> seat;  ///< while its update is due
        std::optional<double> accuracyAlone;

        bool ready() const { return state && state->ready; }
    };

    // These need the mutex.
    std::vector<Phone*> phonesInTurn(std::size_t seats);
    void seat(const std::vector<Phone*>& phones, std::span<const std::int64_t> chosen);
    void fillSeats(std::span<const std::int64_t> chosen);
    /// Tells the phones how many clients are simulated, once any has been.
    void sendSeats();
    void sendModel(const Request& request);
    bool hasEveryUpdate() const;
    void noteAttackers(std::int64_t round);
    /// Ends a phone's part in the open round.
    RemoteSeat& settle(Phone& phone, ClientReturned::Outcome outcome);
    void withdraw(Phone& phone);
    std::string take(Phone& phone, std::span<const std::byte> message);
    void dealDigits(const PhoneState& state);
    void chooseAttackers();
    void sendInvitation(const Phone& phone) const;
    void sendRun(const Phone& phone) const;
    PhonesChanged status() const;
    void announce();

    const std::function<void(const PhonesChanged&)> changed_;
    mutable std::mutex mutex_;
    std::condition_variable_any news_;
    PhoneSettings settings_;
    std::map<const Connection*, Phone> phones_;
    DigitDealer dealer_;

    // The latest run.
    std::vector<Outgoing> task_;         ///< what a phone needs before a model
    std::optional<Outgoing> model_;      ///< the latest, without a ticket
    std::vector<std::int64_t> holders_;  ///< by seat: the ID of the phone that had it last, or 0
    std::size_t parameters_ = 0;
    std::set<std::string> reportedReasons_;
    std::vector<std::string> notices_;
    std::int64_t lastAttackers_ = 0;
    bool everSimulated_ = false;
    std::string seats_;  ///< the latest message about them

    // The open round.
    std::uint32_t ticket_ = 0;  ///< counts the rounds of all runs
    Clock::time_point sentAt_;
    RemoteRound round_;
};

}  // namespace rondo::net
