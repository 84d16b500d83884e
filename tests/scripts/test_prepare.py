"""app/prepare with stand-ins for apt, dpkg-query, sudo and id: what it asks of the system, and what it tells the user."""
import hashlib
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STAND_INS = {
    "id": 'echo "$FAKE_UID"',
    "sudo": '[ -n "$FAKE_SUDO" ] || exit 1; if [ "$1" = -n ]; then shift; else echo sudo >>"$CALLS"; fi; exec "$@"',
    # Everything is installed, including Boost, except for the packages in FAKE_MISSING. FAKE_ROWS are those of zlib1g-dev.
    "dpkg-query": 'case " $FAKE_MISSING " in *" ${*: -1} "*) exit 1 ;; esac\n'
                  'case $* in *boost-json*) echo installed 1.83.0-4 ;; *zlib1g-dev) printf "%b" "${FAKE_ROWS:-installed all\\n}" ;;\n'
                  '*) echo installed all ;; esac',
    # Boost 1.90 is the default version, and only the packages in FAKE_KNOWN have details.
    "apt-cache": 'case $* in *depends*) echo " Depends: libboost1.90-dev" ;; *) [[ $FAKE_KNOWN != *"${*: -1}"* ]] || echo found ;; esac',
    "findmnt": 'echo "${FAKE_MOUNT:-rw,relatime}"',
    # With FAKE_FRESH_PLAN the repositories can be reached, and fresh lists give that plan.
    "apt-get": """echo "apt-get $*" >>"$CALLS"
        case $* in
            -o*update*) [ "$FAKE_FRESH_PLAN" ] && touch "${2#*=}/main_Packages" ;;
            -o*--simulate*) echo "$FAKE_FRESH_PLAN" ;;
            *--simulate*) printf "%b" "$FAKE_PLAN"; [[ $FAKE_PLAN != E:* ]] ;;
            install* | *download*) exit "${FAKE_EXIT:-0}" ;;
        esac""",
    "apt-config": '[[ $* != *::http::* ]] || echo "$FAKE_APT_PROXY"',
    "cmake": 'if [ "$1" = --version ]; then echo "cmake version ${FAKE_CMAKE:-4.4.0}"; else [ "$FAKE_LIBRARIES" ]; fi',
    "c++": 'echo "${FAKE_GCC:-16}"',
    # It installs a compiler that prints its arguments.
    "micromamba": """echo "micromamba ${*: -1}" >>"$CALLS.toolchain"; [ -z "$FAKE_OFFLINE" ] || exit 1
        bin=${*: -2:1}/bin; mkdir -p "$bin"; compiler=$bin/$(uname -m)-conda-linux-gnu-c++
        printf '%s\\n' '#!/bin/sh' 'echo 16 "$@"' >"$compiler"; chmod +x "$compiler"
        """,
    "getconf": 'echo "glibc ${FAKE_GLIBC:-2.35}"',
    "df": 'echo "${FAKE_FREE:-50}000000000"',
}
LACKING = "E: Unable to locate package libtorch-dev"


@unittest.skipUnless(shutil.which("dpkg"), "this system has no dpkg")
class Checkout(unittest.TestCase):
    def setUp(self):
        self.folder = folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="with space "))).resolve()
        self.parent = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "app/setup", folder / "app/setup")
        shutil.copy(ROOT / "app/prepare", folder / "app")
        for name in "bin", "build", "engine", "net", "ui", "resources":
            (folder / name).mkdir()
        for name in "CMakeLists.txt", "CMakePresets.json":
            (folder / name).touch()
        for name, body in STAND_INS.items():
            self.stand_in(f"bin/{name}", body)
        self.stand_in("app/setup/private_root", 'echo "root $*" >>"$CALLS"; [ "$1" != enter ] || cp "$5" "$CALLS.environment"')

    def stand_in(self, name, body):
        (self.folder / name).write_text(f"#!/bin/bash\n{body}\n")
        (self.folder / name).chmod(0o755)

    def call(self, *command, environment=(), **settings):
        calls = self.folder / "calls"
        calls.write_text("")
        fakes = {"uid": "0", "missing": "libtorch-dev", "plan": "Inst libtorch-dev\\nInst libtorch\\n", **settings}
        result = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, cwd=self.folder,
                                env={"PATH": f"{self.folder}/bin:{os.defpath}", "CALLS": str(calls), "RONDO_DEBIAN_PARENT": self.parent,
                                     **dict(environment), **{f"FAKE_{name.upper()}": value for name, value in fakes.items()}})
        self.calls = [call for call in calls.read_text().splitlines() if "--simulate" not in call]
        self.installs = [call for call in self.calls if " install " in call]
        self.as_root = [call for call in self.calls if call.startswith("root ")]
        return result

    def prepare(self, *arguments, **settings):
        return self.call("app/prepare", *arguments or ["--packages"], **settings)

    def shell(self, module, commands, **settings):
        start = f'root=$PWD build=$PWD/build; fail() {{ echo "$*" >&2; exit 1; }}; . app/setup/{module}.sh'
        return self.call("/bin/bash", "-euo", "pipefail", "-c", f"{start}; {commands}", **settings)


class Prepare(Checkout):
    def test_nothing_missing_changes_and_prints_nothing(self):
        result = self.prepare(missing="")
        self.assertEqual((result.returncode, result.stdout + result.stderr, self.calls), (0, "", []))

    def test_only_missing_packages_are_installed_and_none_may_be_removed(self):
        result = self.prepare(missing="libtorch-dev xvfb python3-websockets")
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertEqual(self.installs, ["apt-get install --no-remove --no-install-recommends libtorch-dev -y -q"])
        self.assertIn("Installing 2 packages", result.stdout)

    def test_a_conflict_names_what_would_be_removed_and_installs_nothing(self):
        result = self.prepare(plan="Remv python3-scipy [1.10]\\nRemv python3-sklearn [1.2]\\nInst libtorch-dev\\n")
        self.assertEqual((result.returncode, self.installs), (1, []))
        self.assertIn("python3-scipy python3-sklearn", result.stderr)

    def test_without_root_or_sudo_it_prints_the_command_for_an_administrator(self):
        result = self.prepare(uid="1000")
        self.assertEqual((result.returncode, self.calls), (1, []))
        self.assertIn("apt-get update && apt-get install --no-remove --no-install-recommends libtorch-dev", result.stderr)

    def test_a_system_that_cannot_build_is_pointed_to_the_archive_and_the_wheel(self):
        for settings in ({"plan": LACKING}, {"uid": "1000"}):
            result = self.prepare(**settings)
            self.assertEqual((result.returncode, self.installs), (1, []))
            self.assertRegex(result.stderr, "(?s)libtorch-dev.*archive.*wheel")

    def test_a_user_with_sudo_installs_through_it(self):
        self.assertEqual(self.prepare(uid="1000", sudo="yes").returncode, 0)
        self.assertEqual(self.calls[-2:], ["sudo", *self.installs])

    def test_a_failed_installation_is_an_error_that_names_the_log(self):
        result = self.prepare(exit="100")
        self.assertEqual(result.returncode, 1)
        self.assertIn("build/install.log", result.stderr)

    def test_every_failure_names_the_private_debian(self):
        self.stand_in("bin/ninja", '[[ $* == *build.ninja ]]')
        failures = {"could not install": {"exit": "100"}, "would remove": {"plan": "Remv python3-scipy [1.10]\\n"},
                    "Boost could not be downloaded": {"missing": "libboost-context1.83-dev", "exit": "100"},
                    "configuring failed": {"missing": ""}, "building failed": {"missing": "", "libraries": "yes"}}
        for cause, settings in failures.items():
            result = self.prepare("rondo", **settings)
            self.assertEqual(result.returncode, 1, cause)
            self.assertIn(cause, result.stderr)
            self.assertIn("app/prepare --private", result.stderr, cause)

    def test_boost_system_is_downloaded_only_where_it_is_a_package(self):
        for known in "libboost-system1.90-dev", "":
            self.assertEqual(self.shell("packages", "download_boost", known=known).returncode, 0)
            self.assertIn("libboost-json1.90-dev", self.calls[0])
            self.assertEqual("system" in self.calls[0], bool(known))

    def test_a_library_counts_if_it_is_installed_for_the_native_architecture(self):
        native = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
        for rows, installs in [(f"installed s390\\ninstalled {native}\\n", 0), (f"installed {native}\\nconfig-files s390\\n", 0),
                               (f"installed s390\\nnot-installed {native}\\n", 1), ("installed s390\\n", 1)]:
            self.assertEqual((self.prepare(missing="", rows=rows).returncode, len(self.installs)), (0, installs), rows)

    def test_a_command_gets_its_arguments_and_decides_the_exit_code(self):
        result = self.prepare("--packages", "git", "--then", "sh", "-c", 'printf "<%s>" "$@"; exit 7', "sh", "a b", "", missing="")
        self.assertEqual((result.returncode, result.stdout), (7, "<a b><>"))


class Toolchain(Checkout):
    def installed(self):
        calls = self.folder / "calls.toolchain"
        return calls.read_text().splitlines() if calls.exists() else []

    def test_a_recent_one_is_used_as_it_is(self):
        for settings in {}, {"gcc": "17.1.0", "cmake": "4.10.2"}:
            self.assertEqual((self.prepare(missing="", **settings).returncode, self.installed()), (0, []))

    def test_an_old_compiler_is_replaced_once_for_the_commands_that_follow(self):
        (self.folder / "build/CMakeCache.txt").touch()
        for _ in range(2):
            result = self.prepare("--then", "c++", "-c", "a b.cpp", missing="", gcc="9")
            self.assertEqual(result.stdout.splitlines()[-1], "16 --sysroot=/ -c a b.cpp", result.stderr)
        self.assertRegex(" ".join(self.installed()), r"^micromamba gxx_impl_linux-\w+=16 micromamba cmake=4.4$")
        self.assertFalse((self.folder / "build/CMakeCache.txt").exists())

    def test_an_interrupted_installation_is_repeated(self):
        self.assertIn("build/toolchain.log", self.prepare(missing="", cmake="3.31.6", offline="yes").stderr)
        self.assertEqual((self.prepare(missing="", cmake="3.31.6").returncode, len(self.installed())), (0, 3))

    def test_the_private_debian_gets_one_whatever_the_system_has(self):
        self.prepare(uid="1000", sudo="yes", plan=LACKING, fresh_plan=LACKING)
        self.assertEqual((len(self.installed()), len(self.as_root)), (2, 1))

    @unittest.skipIf(shutil.which("micromamba", path=os.defpath), "the system has micromamba")
    def test_without_micromamba_the_versions_are_named(self):
        (self.folder / "bin/micromamba").unlink()
        result = self.prepare(missing="", gcc="12")
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, "(?s)GCC 16 and CMake 4.4.*micromamba.*archive")


class PrivateDebian(Checkout):
    def on_ubuntu(self, *arguments, **settings):
        return self.prepare(*arguments, **{"uid": "1000", "sudo": "yes", "plan": LACKING, "fresh_plan": LACKING, **settings})

    def build(self, programs="rondo rondo-cli"):
        (self.parent / "rondo-debian-1000").mkdir(exist_ok=True)
        (self.folder / "build/private-debian").write_text(f"{self.parent}/rondo-debian-1000\n")
        self.shell("private_debian", f'mkdir -p "$portable/bin" build/app build/toolchain/commands; '
                                     f'for one in {programs}; do touch {{"$portable/bin",build/app}}/$one; done; '
                                     'sources_digest >"$portable/sources"')

    def test_the_window_is_built_only_once_it_is_asked_for(self):
        def built(*targets):
            self.on_ubuntu(*targets)
            return [call.split()[-1] for call in self.as_root]
        self.assertEqual(built("rondo-cli"), ["rondo-cli"])
        self.build("rondo-cli")
        self.assertEqual((built("rondo-cli"), built("rondo", "rondo-cli")), ([], ["rondo"]))
        self.build()
        (self.folder / "ui/a.cpp").touch()
        self.assertEqual(built("rondo-cli"), ["rondo"])  # The portable edition must not lose its window.

    def test_one_call_of_sudo_installs_and_builds(self):
        result = self.on_ubuntu("--packages", "xvfb", "openssh-server")
        self.assertEqual((result.returncode, self.installs, self.calls.count("sudo")), (0, [], 1))
        self.assertRegex(self.as_root[0], "rondo-debian-1000 1000:1000 .* libtorch-dev .* xvfb /.*app/prepare --packages xvfb")

    def test_the_cost_is_stated_before_sudo_is_needed(self):
        result = self.on_ubuntu(sudo="")
        self.assertEqual((result.returncode, self.as_root), (1, []))
        self.assertRegex(result.stdout, "(?s)Download .* GB.*Disk .* GB.*sudo .*app/prepare --remove")
        self.assertIn("portable archive", result.stderr)

    def test_it_is_used_only_if_the_system_lacks_the_libraries(self):
        for name, settings, used in [("outdated lists", {"fresh_plan": "Inst libtorch-dev"}, 0), ("offline", {"fresh_plan": ""}, 0),
                                     ("no apt", {"missing": "dpkg"}, 1), ("own libraries", {"missing": "dpkg", "libraries": "yes"}, 0)]:
            self.on_ubuntu(**settings)
            self.assertEqual(len(self.as_root), used, name)

    def test_what_cannot_work_is_refused_before_sudo(self):
        for settings, cause in [({"glibc": "2.31"}, "glibc 2.31"), ({"free": "3"}, "3 GB free"),
                                ({"mount": "rw,nosuid,nodev"}, "with nodev"), ({"mount": "rw,noexec,relatime"}, "with noexec"),
                                ({"environment": {"RONDO_MIRROR": "ftp.de.debian.org"}}, "RONDO_MIRROR"),
                                ({"environment": {"RONDO_DEBIAN_PARENT": "/no/such/disk"}}, "/no/such/disk")]:
            result = self.on_ubuntu(**settings)
            self.assertEqual((result.returncode, self.as_root), (1, []))
            self.assertIn(cause, result.stderr)

    def test_proxies_reach_it_but_not_the_log_of_sudo(self):
        self.on_ubuntu(apt_proxy="http://cache:3142", environment={"HTTPS_PROXY": "http://me:secret@proxy", "PYTHONPATH": "/mine"})
        inherited = dict(entry.split("=", 1) for entry in (self.folder / "calls.environment").read_text().split("\0")[:-1])
        del inherited["RONDO_DEBIAN_PARENT"]
        self.assertEqual(inherited, {"http_proxy": "http://cache:3142", "https_proxy": "http://me:secret@proxy"})
        self.assertNotIn("secret", self.as_root[0])

    def test_only_a_change_of_the_sources_needs_sudo_again(self):
        for change, builds in [("true", 0), ("mkdir resources/__pycache__; touch resources/__pycache__/a ui/.a.swp run.json", 0),
                               ("touch ui/a.cpp", 1), ("touch -d 2001-01-01 ui/a.cpp", 1), ("mv ui/a.cpp net", 1), ("rm net/a.cpp", 1)]:
            self.build()
            self.call("sh", "-c", change)
            result = self.on_ubuntu("rondo", "rondo-cli")
            self.assertEqual((result.returncode, result.stdout, self.calls.count("sudo")), (0, "", builds), change)

    def test_a_deleted_program_is_linked_again_without_losing_the_build(self):
        self.build()
        (self.folder / "build/build.ninja").touch()
        (self.folder / "build/app/rondo-cli").unlink()
        self.on_ubuntu("rondo", "rondo-cli")
        self.assertEqual(len(self.as_root), 1)
        shutil.copy(ROOT / "app/setup/private_root", self.folder / "app/setup")
        self.call("app/setup/private_root", "adopt", self.parent / "rondo-debian-1000")
        self.assertEqual(os.readlink(self.folder / "build/app/rondo-cli"), "../portable/bin/rondo-cli")
        self.assertTrue((self.folder / "build/build.ninja").exists())

    def test_a_checkout_that_root_cannot_write_to_is_refused_with_that_cause(self):
        self.stand_in("bin/test", '[ "$1 $2" = "! -w" ]')
        result = self.on_ubuntu()
        self.assertEqual((result.returncode, self.as_root), (1, []))
        self.assertRegex(result.stderr, "root may not write to .*/build.*local disk")

    def test_removing_deletes_only_a_build_that_was_made_with_it(self):
        self.assertEqual(self.on_ubuntu("--remove").returncode, 0)
        self.build()
        self.assertEqual(self.on_ubuntu("--remove", sudo="").returncode, 1)
        self.assertEqual(self.on_ubuntu("--remove", "--dry-run").returncode, 1)
        self.assertTrue((self.folder / "build").exists())
        self.on_ubuntu("--remove")
        self.assertEqual(self.as_root, [f"root remove {self.parent}/rondo-debian-1000"])
        self.assertFalse((self.folder / "build").exists())

    def test_root_removes_no_other_folder(self):
        (self.parent / "rondo-debian-1").symlink_to(self.folder)
        for folder in self.folder, self.parent / "rondo-debian-1":
            self.assertIn("not the folder of a private Debian", self.call(ROOT / "app/setup/private_root", "remove", folder).stderr)
        self.assertTrue((self.folder / "app").exists())

    def test_other_package_managers_install_two_packages(self):
        for manager, keyring in ("pacman", "debian-archive-keyring"), ("dnf", "debian-keyring"):
            self.stand_in(f"bin/{manager}", f'echo "{manager} $*" >>"$CALLS"')
            self.shell("packages", "PATH=$PWD/bin install_debootstrap", missing="dpkg")
            self.assertRegex("".join(self.calls), rf"^{manager} (install )?(-\S+ )+debootstrap {keyring}$")

    def test_a_failed_bootstrap_keeps_its_downloads_and_a_complete_one_is_not_repeated(self):
        self.stand_in("bin/debootstrap", 'echo "$*" >>"$CALLS"; mkdir -p system/{etc/apt,usr/sbin}; exit "${FAKE_EXIT:-0}"')
        bootstrap = "debootstrap", "RONDO_MIRROR=http://mirror/debian/ host_keyring=none bootstrap system bookworm || exit"
        self.assertEqual(self.shell(*bootstrap, exit="1").returncode, 1)
        self.assertRegex(self.calls[0], "--keyring=.* --force-check-gpg .* http://mirror/debian$")
        key = (self.folder / "system.downloads/keyring.gpg").read_bytes()
        fingerprint = hashlib.sha1(b"\x99\0" + key[1:2 + key[1]]).hexdigest()  # RFC 4880, 12.2
        self.assertEqual(fingerprint.upper(), "4D64FEC119C2029067D6E791F8D2585B8783D481")  # as gpgv names a signer of Debian 12
        for calls in 1, 0:
            self.assertEqual((self.shell(*bootstrap).returncode, len(self.calls)), (0, calls))
        self.assertIn("http://mirror/debian-security", (self.folder / "system/etc/apt/sources.list").read_text())


if __name__ == "__main__":
    unittest.main()
