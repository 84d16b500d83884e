"""Which sandboxes this computer has for `exercise grade`."""
import ctypes
import errno
import shutil
import struct
import subprocess

LIBC = ctypes.CDLL(None)
LANDLOCK_CREATE_RULESET = 444
LANDLOCK_VERSION = LIBC.syscall(LANDLOCK_CREATE_RULESET, None, 0, 1)
HAS_BUBBLEWRAP = shutil.which("bwrap") and subprocess.run(["bwrap", "--unshare-all", "--ro-bind", "/", "/", "--proc", "/proc", "true"],
                                                          capture_output=True).returncode == 0
# For the tests of grading that are not about its sandbox.
ANY_SANDBOX = [] if HAS_BUBBLEWRAP or LANDLOCK_VERSION > 0 else ["--no-sandbox"]


def turn_landlock_off():
    """Makes the kernel answer this process and its children as one without Landlock would, through a seccomp filter."""
    load_call, jump_if_equal, answer = 0x20, 0x15, 0x06
    steps = [(load_call, 0, 0, 0), (jump_if_equal, 0, 1, LANDLOCK_CREATE_RULESET), (answer, 0, 0, 0x50000 | errno.ENOSYS),
             (answer, 0, 0, 0x7fff0000)]
    program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    no_new_privileges, set_seccomp, filter_mode = 38, 22, 2
    assert LIBC.prctl(no_new_privileges, 1, 0, 0, 0) == 0
    assert LIBC.prctl(set_seccomp, filter_mode, struct.pack("HP", len(steps), ctypes.addressof(program)), 0, 0) == 0
