#include <condition_variable>
#include <cstdio>
#include <latch>
#include <sstream>

#include "app/command_line/interrupt.h"
#include "app/command_line/joining.h"
#include "app/command_line/program.h"
#include "app/ssh/worker_launcher.h"
#include "app/trainer/commands.h"
#include "engine/base/json/json_line.h"

namespace rondo::cli {

namespace {

void printLaunchStatus(const LaunchStatus& status) {
    std::printf("%s\n", jsonLineOf(status).c_str());
    std::fflush(stdout);
}

/// Passes one question at a time to the window.
class WindowQuestions {
  public:
    std::optional<std::string> ask(const std::string& question, bool secret, const std::stop_token& stop) {
        std::unique_lock lock(mutex_);
        reply_.reset();  // it may answer a question that was withdrawn
        printLaunchStatus(
            {secret ? LaunchStatus::Kind::AsksSecret : LaunchStatus::Kind::AsksYesOrNo, {}, question});
        if (!answered_.wait(lock, stop, [this] { return reply_.has_value(); })) return std::nullopt;
        const LaunchRequest reply = *std::exchange(reply_, std::nullopt);
        return reply.kind == LaunchRequest::Kind::Answer ? std::optional(reply.text) : std::nullopt;
    }
    void take(const LaunchRequest& reply) {
        const std::lock_guard lock(mutex_);
        reply_ = reply;
        answered_.notify_all();
    }

  private:
    std::mutex mutex_;
    std::condition_variable_any answered_;
    std::optional<LaunchRequest> reply_;
};

std::vector<net::Url> urlsInLines(const std::string& text) {
    std::vector<net::Url> urls;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
        if (const auto url = net::readUrl(line)) urls.push_back(*url);
    return urls;
}

}  // namespace

int startWorkersCommand(const StartWorkersOptions& options) {
    const std::string code = codeGiven("-");
    std::vector<net::Url> addresses;
    addresses.reserve(options.addresses.size());
    for (const std::string& address : options.addresses)
        addresses.push_back(valueOrThrow(net::readUrl(address)));
    WindowQuestions questions;
    WorkerLauncher launcher(
        {addresses, code, std::bind_front(&WindowQuestions::ask, &questions), printLaunchStatus, false});
    const auto takeLine = [&](const std::string& line) {
        const auto request = parseJsonLine<LaunchRequest>(line, "request");
        if (!request) return;
        switch (request->kind) {
            case LaunchRequest::Kind::Start:
                return launcher.start(request->host, request->text.empty() ? "ssh" : request->text);
            case LaunchRequest::Kind::Stop:
                return launcher.stop(request->host);
            case LaunchRequest::Kind::Addresses:
                return launcher.setAddresses(urlsInLines(request->text));
            case LaunchRequest::Kind::Answer:
            case LaunchRequest::Kind::Decline:
                return questions.take(*request);
        }
    };
    std::latch ended(1);
    const InputReader input([&] { ended.count_down(); }, takeLine);
    ended.wait();
    return kDone;
}

}  // namespace rondo::cli
