#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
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

/// Answers the prompts of many ssh processes with few questions to the user. Unknown host keys are confirmed
/// together. A password goes to the other machines only after one has accepted it, because a typing error
/// on twenty machines would lock the account. Thread: any; the user gets one question at a time.
class SshPrompts {
  public:
    explicit SshPrompts(AskUser ask) : ask_(std::move(ask)) {}

    /// `repeated`: this connection has had the same prompt before. Throws if the user gives no answer.
    std::string answer(const std::string& machine, const std::string& prompt, bool repeated,
                       const std::stop_token& stop);
    /// The machine's login has succeeded or failed.
    void loginEnded(const std::string& machine, bool succeeded);
    /// Lets the user be asked again for what they have declined.
    void allowAskingAgain();
    /// Only while no machine is logging in.
    void forgetPasswords();

  private:
    struct Password {
        std::string text;
        std::string triedBy;  ///< the machine that is testing it
        bool accepted = false, declined = false;
    };
    struct UnknownKeys {
        std::map<std::string, std::string> fingerprints;  ///< by machine
        std::optional<bool> trusted;
    };
    bool trustsKey(const std::string& machine, const std::string& prompt, const std::stop_token& stop);
    std::optional<std::string> password(const std::string& machine, const std::string& prompt, bool repeated,
                                        const std::stop_token& stop);
    std::optional<std::string> ask(const std::string& question, bool secret, const std::stop_token& stop);

    const AskUser ask_;
    std::mutex askMutex_, mutex_;  ///< locked in this order
    std::condition_variable_any changed_;
    std::map<std::string, Password> passwords_;  ///< by user name, or by the prompt for a key's passphrase
    std::shared_ptr<UnknownKeys> unasked_;
};

}  // namespace rondo::cli
