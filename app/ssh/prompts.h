#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <stop_token>
#include <string>

namespace rondo::cli {

/// Asks the user for a secret, or for "yes". Returns none if they decline or a stop is requested. Throws if
/// there is no way to ask.
using AskUser = std::function<std::optional<std::string>(const std::string& question, bool secret,
                                                         const std::stop_token& stop)>;

/// Asks on the terminal, or through the user's own SSH_ASKPASS, as ssh would.
std::optional<std::string> askOnTerminal(const std::string& question, bool secret,
                                         const std::stop_token& stop);

struct SshLogin {
    std::string machine;
    bool isGateway = false;  ///< its password is not tried on other machines
    bool mayAsk = true;      ///< false if the user expects no question now
};

/// A login that may not ask has needed an answer.
struct AnswerNeeded : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// Answers the prompts of many ssh processes with few questions to the user. Unknown host keys are confirmed
/// together. A password goes to the other machines only after one has accepted it, because a typing error
/// on twenty machines would lock the account. Passwords stay in memory for later logins, but a machine never
/// gets one that it has refused. Thread: any; the user gets one question at a time.
class SshPrompts {
  public:
    explicit SshPrompts(AskUser ask) : ask_(std::move(ask)) {}

    /// `repeated`: this connection has had the same prompt before. Throws if the user gives no answer.
    std::string answer(const SshLogin& login, const std::string& prompt, bool repeated,
                       const std::stop_token& stop);
    enum class Outcome { Accepted, Refused, Interrupted };
    void loginEnded(const std::string& machine, Outcome outcome);
    /// Lets the user be asked again for what they have declined.
    void allowAskingAgain();

  private:
    struct Password {
        std::string text;
        std::string triedBy;  ///< the machine that is testing it
        bool declined = false;
        std::optional<std::chrono::steady_clock::time_point>
            provenAt;                                           ///< when a machine last accepted `text`
        std::map<std::string, std::string> given, accepted;     ///< by machine
        std::set<std::pair<std::string, std::string>> refused;  ///< machines with their wrong passwords

        bool isProven() const;
        /// Empty if the user has to be asked.
        std::string knownFor(const std::string& machine) const;
        void noteRefusal(const std::string& machine);
    };
    struct UnknownKeys {
        std::map<std::string, std::string> fingerprints;  ///< by machine
        std::optional<bool> trusted;
    };
    bool trustsKey(const std::string& machine, const std::string& prompt, const std::stop_token& stop);
    std::optional<std::string> password(const SshLogin& login, const std::string& prompt, bool repeated,
                                        const std::stop_token& stop);
    std::optional<std::string> ask(const std::string& question, bool secret, const std::stop_token& stop);
    std::optional<std::string> askForSecret(const SshLogin& login, const std::string& question,
                                            const std::stop_token& stop);

    const AskUser ask_;
    std::mutex askMutex_, mutex_;  ///< locked in this order
    std::condition_variable_any changed_;
    std::map<std::string, Password> passwords_;  ///< by user name, or by the prompt for a key's passphrase
    std::shared_ptr<UnknownKeys> unasked_;
};

}  // namespace rondo::cli
