#include "engine/base/platform/system_call_filter.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

namespace rondo::platform {

namespace {

#ifdef __aarch64__
constexpr std::uint32_t kArchitecture = AUDIT_ARCH_AARCH64;
#else
constexpr std::uint32_t kArchitecture = AUDIT_ARCH_X86_64;
#endif
constexpr std::uint32_t kForbidden = SECCOMP_RET_ERRNO | EPERM, kUnknownCall = SECCOMP_RET_ERRNO | ENOSYS;
/// Copying a file also sets its mode and times, which must not make the copy fail.
constexpr std::uint32_t kSucceedsWithoutEffect = SECCOMP_RET_ERRNO;
/// The last call of Linux 6.5. Later ones, such as fchmodat2, may offer other ways, and programs don't need
/// them.
constexpr std::uint32_t kLastKnownCall = 451;

/// A word of a system call, whose masked bits must have a value.
struct CallTest {
    std::uint32_t offset, value, mask = UINT32_MAX;
};

constexpr CallTest callIs(std::uint32_t number) {
    return {offsetof(seccomp_data, nr), number};
}

constexpr CallTest argumentIs(std::uint32_t index, std::uint32_t value, std::uint32_t mask = UINT32_MAX) {
    return {static_cast<std::uint32_t>(offsetof(seccomp_data, args) + index * sizeof(std::uint64_t)), value,
            mask};
}

/// A seccomp program in which the first matching rule decides.
class CallFilter {
  public:
    CallFilter() {
        add(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch));
        add(BPF_JMP | BPF_JEQ | BPF_K, kArchitecture, 1);
        add(BPF_RET | BPF_K, kUnknownCall);
        add(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr));
        add(BPF_JMP | BPF_JGT | BPF_K, kLastKnownCall, 0, 1);
        add(BPF_RET | BPF_K, kUnknownCall);
    }

    void decide(std::initializer_list<CallTest> tests, std::uint32_t result) {
        constexpr std::size_t kInstructionsOfTest = 3;
        for (std::size_t later = tests.size(); const CallTest& test : tests) {
            add(BPF_LD | BPF_W | BPF_ABS, test.offset);
            add(BPF_ALU | BPF_AND | BPF_K, test.mask);
            add(BPF_JMP | BPF_JEQ | BPF_K, test.value, 0,
                static_cast<std::uint8_t>(--later * kInstructionsOfTest + 1));
        }
        add(BPF_RET | BPF_K, result);
    }

    bool install() {
        decide({}, SECCOMP_RET_ALLOW);
        const sock_fprog program{size_, instructions_.data()};
        return ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
    }

  private:
    void add(std::uint16_t code, std::uint32_t value, std::uint8_t skipIfTrue = 0,
             std::uint8_t skipIfFalse = 0) {
        instructions_.at(size_++) = {code, skipIfTrue, skipIfFalse, value};
    }

    std::array<sock_filter, 256> instructions_{};
    std::uint16_t size_ = 0;
};

void filterSockets(CallFilter& filter, bool allowsTcp) {
    constexpr std::uint32_t kTypeBits = 0xf;
    const CallTest isStream = argumentIs(1, SOCK_STREAM, kTypeBits);
    if (allowsTcp) {
        for (const std::uint32_t family : {AF_INET, AF_INET6})
            for (const std::uint32_t protocol : {IPPROTO_IP, IPPROTO_TCP})
                filter.decide({callIs(SYS_socket), argumentIs(0, family), isStream, argumentIs(2, protocol)},
                              SECCOMP_RET_ALLOW);
        // The addresses of the interfaces come from the routing protocol, whose number is 0.
        filter.decide({callIs(SYS_socket), argumentIs(0, AF_NETLINK), argumentIs(2, 0)}, SECCOMP_RET_ALLOW);
    }
    filter.decide({callIs(SYS_socketpair), isStream}, SECCOMP_RET_ALLOW);
    for (const std::uint32_t call : {SYS_socket, SYS_socketpair, SYS_io_uring_setup})
        filter.decide({callIs(call)}, kForbidden);
}

void filterFileChanges(CallFilter& filter) {
    // Before Linux 6.2, Landlock lets a process truncate any file that it may read.
    const auto forbidTruncatingRead = [&](std::uint32_t call, std::uint32_t flagsIndex) {
        for (const std::uint32_t mode : {O_RDONLY, O_ACCMODE})
            filter.decide({callIs(call), argumentIs(flagsIndex, O_TRUNC | mode, O_TRUNC | O_ACCMODE)},
                          kForbidden);
    };
    filter.decide({callIs(SYS_truncate)}, kForbidden);
    forbidTruncatingRead(SYS_openat, 2);
    filter.decide({callIs(SYS_openat2)}, kUnknownCall);
    for (const std::uint32_t call :
         {SYS_fchmod, SYS_fchmodat, SYS_fchown, SYS_fchownat, SYS_utimensat, SYS_setxattr, SYS_lsetxattr,
          SYS_fsetxattr, SYS_removexattr, SYS_lremovexattr, SYS_fremovexattr})
        filter.decide({callIs(call)}, kSucceedsWithoutEffect);
#ifdef SYS_open
    forbidTruncatingRead(SYS_open, 1);
    for (const std::uint32_t call : {SYS_chmod, SYS_chown, SYS_lchown, SYS_utime, SYS_utimes, SYS_futimesat})
        filter.decide({callIs(call)}, kSucceedsWithoutEffect);
#endif
}

}  // namespace

bool filterSystemCalls(bool allowsTcp) noexcept {
    CallFilter filter;
    filterSockets(filter, allowsTcp);
    filterFileChanges(filter);
    for (const std::uint32_t call : {SYS_setsid, SYS_setpgid}) filter.decide({callIs(call)}, kForbidden);
    return filter.install();
}

}  // namespace rondo::platform
