#pragma once

#include <functional>
#include <memory>
#include <string>

namespace rondo::cli {

/// While it lives, the first Ctrl-C (or SIGTERM) calls `onFirst` on a thread of its own; the second ends the
/// program at once. Closing the terminal counts as the first, except under nohup. One at a time.
class Interrupt {
  public:
    explicit Interrupt(std::function<void()> onFirst);
    ~Interrupt();
    Interrupt(const Interrupt&) = delete;
    Interrupt& operator=(const Interrupt&) = delete;

  private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

/// While it lives, the end of standard input calls `onEnd` once, on a thread of its own. A program that
/// starts this one holds the other end of that pipe, which the kernel closes when that program ends, even if
/// it is killed. `onLine` gets each line before that, cut to 4 KiB. A job in the background leaves its
/// terminal alone, since reading would stop it.
class InputReader {
  public:
    explicit InputReader(std::function<void()> onEnd, std::function<void(const std::string&)> onLine = {});
    ~InputReader();
    InputReader(const InputReader&) = delete;
    InputReader& operator=(const InputReader&) = delete;

  private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace rondo::cli
