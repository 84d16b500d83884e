#include "app/ssh/prompts.h"

#include <fcntl.h>
#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "engine/base/plain_words.h"
#include "engine/base/platform/descriptors.h"
#include "engine/base/platform/subprocess.h"
#include "engine/training/messages/launch_status.h"

namespace rondo::cli {

namespace {

constexpr std::size_t kMaxPromptBytes = 1000;

bool mentions(const std::string& prompt, const char* words) {
    return prompt.find(words) != std::string::npos;
}

/// Empty unless the prompt has both marks.
std::string textBetween(const std::string& prompt, std::string_view before, const char* after) {
    const std::size_t begin = prompt.find(before);
    const std::size_t end = begin == std::string::npos ? begin : prompt.find(after, begin + before.size());
    return end == std::string::npos
               ? ""
               : plainWords(prompt.substr(begin + before.size(), end - begin - before.size()),
                            kMaxPromptBytes);
}

std::string variable(const char* name) {
    const char* value = std::getenv(name);
    return value ? value : "";
}

std::optional<std::string> readTypedLine(int terminal, const std::stop_token& stop) {
    for (std::string line; !stop.stop_requested();) {
        if (pollfd typed{terminal, POLLIN, 0}; ::poll(&typed, 1, 100) <= 0) continue;
        char c = 0;
        if (::read(terminal, &c, 1) != 1) break;
        if (c == '\n') return line;
        line += c;
    }
    return std::nullopt;
}

}  // namespace

std::optional<std::string> askOnTerminal(const std::string& question, bool secret,
                                         const std::stop_token& stop) {
    const std::string prompt = secret ? question : question + " (yes/no) ";
    const platform::OwnedDescriptor terminal(::open("/dev/tty", O_RDWR | O_CLOEXEC));
    const std::string helper = variable("SSH_ASKPASS"), use = variable("SSH_ASKPASS_REQUIRE");
    if (!helper.empty() && use != "never" && (terminal.get() < 0 || use == "force" || use == "prefer")) {
        platform::Subprocess process({helper, prompt}, -1, STDERR_FILENO);
        const std::string answer = process.readAll(stop);
        return process.succeeded() ? std::optional(answer.substr(0, answer.find('\n'))) : std::nullopt;
    }
    termios usual{};
    if (::tcgetattr(terminal.get(), &usual) != 0)
        throw std::runtime_error(std::string(secret ? "it needs a password" : "its host key is unknown") +
                                 ", and there is no terminal or SSH_ASKPASS to ask you");
    termios asking = usual;
    if (secret) asking.c_lflag = (usual.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
    ::tcsetattr(terminal.get(), TCSAFLUSH, &asking);
    platform::writeAll(terminal.get(), prompt);
    auto line = readTypedLine(terminal.get(), stop);
    ::tcsetattr(terminal.get(), TCSANOW, &usual);
    return line;
}

std::string SshPrompts::answer(const SshLogin& login, const std::string& prompt, bool repeated,
                               const std::stop_token& stop) {
    if (mentions(prompt, "(yes/no")) {
        if (!login.mayAsk) throw AnswerNeeded("its host key is unknown");
        if (!trustsKey(login.machine, prompt, stop))
            throw std::runtime_error("you did not accept its host key");
        return "yes";
    }
    auto secret = password(login, plainWords(prompt, kMaxPromptBytes), repeated, stop);
    if (!secret) throw std::runtime_error("you gave no password");
    return *std::move(secret);
}

std::optional<std::string> SshPrompts::ask(const std::string& question, bool secret,
                                           const std::stop_token& stop) {
    const std::lock_guard turn(askMutex_);
    return stop.stop_requested() ? std::nullopt : ask_(question, secret, stop);
}

std::optional<std::string> SshPrompts::askForSecret(const SshLogin& login, const std::string& question,
                                                    const std::stop_token& stop) {
    if (!login.mayAsk) throw AnswerNeeded("it needs a password");
    auto secret = ask(question, true, stop);
    if (secret && secret->empty() && !takesEmptyAnswer(question)) return std::nullopt;
    return secret;
}

bool SshPrompts::trustsKey(const std::string& machine, const std::string& prompt,
                           const std::stop_token& stop) {
    const std::string host = textBetween(prompt, "authenticity of host '", "'"),
                      key = textBetween(prompt, "\n", "\n");
    // Any other warning, such as that the machine is known with a different key, is shown in full.
    if (host.empty() || !mentions(key, "fingerprint"))
        return ask(plainWords(prompt, kMaxPromptBytes), false, stop) == "yes";

    std::unique_lock lock(mutex_);
    if (!unasked_) unasked_ = std::make_shared<UnknownKeys>();
    const auto keys = unasked_;
    keys->fingerprints[machine] = host + ": " + key;
    lock.unlock();
    std::this_thread::sleep_for(std::chrono::seconds(1));  // for the other machines to get this far

    const std::lock_guard turn(askMutex_);
    if (keys->trusted) return *keys->trusted;
    lock.lock();
    if (unasked_ == keys) unasked_.reset();
    lock.unlock();
    std::string question =
        "SSH does not know these host keys, so it cannot confirm the machines' authenticity:\n";
    for (const auto& [name, fingerprint] : keys->fingerprints) question += fingerprint + '\n';
    keys->trusted = !stop.stop_requested() &&
                    ask_(question + "Trust them and continue connecting?", false, stop) == "yes";
    return *keys->trusted;
}

bool SshPrompts::Password::isProven() const {
    // It may have been changed since, so an older one is tested on a single machine again.
    return provenAt && std::chrono::steady_clock::now() - *provenAt < std::chrono::minutes(1);
}

std::string SshPrompts::Password::knownFor(const std::string& machine) const {
    if (const auto own = accepted.find(machine); own != accepted.end()) return own->second;
    const bool mayTry = isProven() || triedBy == machine;
    return mayTry && !refused.contains({machine, text}) ? text : "";
}

void SshPrompts::Password::noteRefusal(const std::string& machine) {
    const auto attempt = given.extract(machine);
    if (!attempt) return;
    const std::string& wrong = attempt.mapped();
    refused.emplace(machine, wrong);
    const bool hasChanged = accepted.erase(machine) > 0;
    if (hasChanged) std::erase_if(accepted, [&](const auto& other) { return other.second == wrong; });
    if (wrong != text || !(hasChanged || triedBy == machine)) return;
    text.clear();
    provenAt.reset();
}

std::optional<std::string> SshPrompts::password(const SshLogin& login, const std::string& prompt,
                                                bool repeated, const std::stop_token& stop) {
    const std::string question = repeated ? "That was not accepted. " + prompt : prompt;
    // ssh puts "(user@host)" before a server's own prompts, so no server can pose as a key file.
    const bool isPassphrase = prompt.starts_with("Enter passphrase for key");
    if (!isPassphrase && !prompt.ends_with("'s password: ") && !prompt.ends_with(") Password: "))
        return askForSecret(login, question, stop);  // perhaps a one-time code

    const std::string& machine = login.machine;
    std::unique_lock lock(mutex_);
    Password& shared =
        passwords_[isPassphrase || login.isGateway ? prompt : prompt.substr(0, prompt.find('@'))];
    if (repeated) shared.noteRefusal(machine);
    // A machine that needs two secrets never waits for the second, because the other one might wait for it.
    bool triesAny = false;
    for (const auto& [key, other] : passwords_) triesAny = triesAny || other.triedBy == machine;
    if (!changed_.wait(lock, stop, [&] { return triesAny || shared.triedBy.empty(); })) return std::nullopt;
    if (!shared.isProven() && shared.triedBy.empty()) shared.triedBy = machine;
    if (const std::string known = shared.knownFor(machine); !known.empty())
        return shared.given[machine] = known;
    if (shared.declined) return std::nullopt;
    lock.unlock();
    auto typed = askForSecret(login, question, stop);
    lock.lock();
    if (typed) shared.given[machine] = *typed;
    if (shared.triedBy == machine) {
        shared.text = typed.value_or("");
        shared.declined = !typed && !stop.stop_requested();
    }
    return typed;
}

void SshPrompts::loginEnded(const std::string& machine, Outcome outcome) {
    const std::lock_guard lock(mutex_);
    for (auto& [key, shared] : passwords_) {
        if (outcome == Outcome::Refused) shared.noteRefusal(machine);
        if (const auto attempt = shared.given.extract(machine); attempt && outcome == Outcome::Accepted) {
            shared.accepted[machine] = attempt.mapped();
            if (attempt.mapped() == shared.text) shared.provenAt = std::chrono::steady_clock::now();
        }
        if (shared.triedBy == machine) shared.triedBy.clear();
    }
    changed_.notify_all();
}

void SshPrompts::allowAskingAgain() {
    const std::lock_guard lock(mutex_);
    for (auto& [key, shared] : passwords_) shared.declined = false;
}

}  // namespace rondo::cli
