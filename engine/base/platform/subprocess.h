#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

namespace rondo::platform {

/// Owns a descriptor; -1 stands for none.
class OwnedDescriptor {
  public:
    explicit OwnedDescriptor(int descriptor = -1) : descriptor_(descriptor) {}
    ~OwnedDescriptor() { reset(); }
    OwnedDescriptor(const OwnedDescriptor&) = delete;
    OwnedDescriptor& operator=(const OwnedDescriptor&) = delete;

    int get() const { return descriptor_; }
    void reset(int descriptor = -1);

  private:
    int descriptor_;
};

/// A child process in a session of its own, so it has no terminal and Ctrl-C does not reach it. It inherits
/// no other descriptors. The destructor kills its process group. Thread: one, or one that writes and one that
/// reads.
class Subprocess {
  public:
    /// Its standard output and error go to these descriptors, or with -1 to read(). Throws std::system_error.
    explicit Subprocess(std::vector<std::string> command, int output = -1, int errors = -1);
    ~Subprocess();
    Subprocess(const Subprocess&) = delete;
    Subprocess& operator=(const Subprocess&) = delete;

    /// Waits up to a tenth of a second for room, and returns how many bytes were taken; none if its input is
    /// closed.
    std::optional<std::size_t> write(std::string_view bytes);
    void closeInput() { input_.reset(); }
    /// Waits that long for output. None once the process has exited and everything has been read.
    std::optional<std::string> read(std::chrono::milliseconds timeout = std::chrono::milliseconds(100));
    /// Closes its input, and reads until it exits or a stop is requested.
    std::string readAll(const std::stop_token& stop);
    /// After read() has returned none.
    bool succeeded() const { return status_ == 0; }

  private:
    pid_t process_ = 0;
    OwnedDescriptor input_, output_;
    std::optional<int> status_;
};

// Local sockets between processes of one user. They have a name but no file, and keep message boundaries.
// Each function returns -1 on failure, which includes another user at the other end.

int listenForOwnUser(const std::string& name);
/// Does not block.
int acceptOwnUser(int listener);
int connectToOwnUser(const std::string& name);

}  // namespace rondo::platform
