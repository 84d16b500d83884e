#pragma once

#include <sys/types.h>

#include <array>
#include <boost/json/object.hpp>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/platform/landlock.h"
#include "engine/outside/script/rank_request.h"

namespace rondo {

/// Thrown while the engine waits for Python, once the run is to stop.
struct ScriptInterrupted : std::exception {};

/// The Python process that forks a script's ranks. It has its own process group, which the destructor kills.
class PythonProcess {
  public:
    struct Listener {
        /// A line without its end and without colour codes.
        std::function<void(const std::string& line, bool isError)> onOutput;
        /// Asked before every read, and at least ten times a second.
        std::function<bool()> shouldStop;
    };

    enum class Gpus : std::uint8_t { Hidden, Visible };

    /// `folder` is the working directory, or empty for this process's. A confined process gets only the
    /// environment variables that Python needs. Throws std::system_error.
    PythonProcess(std::vector<std::string> command, const std::string& folder, Listener listener,
                  Gpus gpus = Gpus::Hidden, const std::optional<platform::Confinement>& confinement = {});
    ~PythonProcess();
    PythonProcess(const PythonProcess&) = delete;
    PythonProcess& operator=(const PythonProcess&) = delete;

    /// The command is a wrapper, and Python is its only child.
    void markAsWrapped() { isWrapped_ = true; }

    /// Waits for the next batch of requests, and passes on everything that was printed before it. Throws
    /// ScriptInterrupted, or std::runtime_error if Python has ended.
    std::vector<RankRequest> receive();
    std::vector<RankRequest> exchange(const boost::json::object& answer);
    /// After an interruption, asks the running rank for its source line. Empty if it does not answer soon.
    std::optional<RankRequest> position();
    /// Passes on the lines that have no end yet.
    void flushOutput();

  private:
    enum Channel : std::size_t { kOutput, kErrors, kRequests, kChannels };
    struct Descriptor {
        int number = -1;
        Descriptor() = default;
        Descriptor(const Descriptor&) = delete;
        Descriptor& operator=(const Descriptor&) = delete;
        ~Descriptor() { close(); }
        void close();
    };

    /// Reads what has arrived, waiting briefly if nothing has.
    void pump();
    void passLines(Channel channel);
    std::optional<std::vector<RankRequest>> takeBatch();

    Listener listener_;
    pid_t pid_ = -1;
    bool isWrapped_ = false;
    std::array<Descriptor, kChannels> ends_;
    std::array<std::string, kChannels> unread_;
};

}  // namespace rondo
