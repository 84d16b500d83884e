# shellcheck shell=bash
# Builds in a private Debian 12 where the system's packages cannot build Rondo. This part runs as the user, and private_root is
# the part that runs as root. Sourced by app/prepare, which sets $root, $build and $ready_made, and defines fail.
# shellcheck disable=SC2154

# Its presence says that this checkout builds in the private Debian, and it contains that one's folder.
private_marker=$build/private-debian
portable=$build/portable
private_gigabytes=5

# It is outside the checkout, because its files belong to root, and because encrypted homes and Windows drives cannot hold them.
private_folder() {
    cat "$private_marker" 2>/dev/null || echo "$(realpath -m "${RONDO_DEBIAN_PARENT:-/var/lib}")/rondo-debian-$(id -u)"
}

is_inside_private_debian() { [ "${RONDO_PRIVATE_CHECKOUT-}" = "$root" ]; }

# Changes when a source of the product is edited, added, deleted or renamed.
sources_digest() {
    (cd "$root" && find -H app engine net ui resources CMakeLists.txt CMakePresets.json \
        \( -name '.*' -o -name __pycache__ \) -prune -o ! -type d -printf '%p %s %T@\n') | LC_ALL=C sort | sha256sum
}

# portable_program TARGET…: rondo if the portable edition needs the window, and otherwise rondo-cli. Once it has the window, it keeps it.
portable_program() {
    if [[ $# = 0 || " $* " = *" rondo "* || -e $portable/bin/rondo ]]; then echo rondo; else echo rondo-cli; fi
}

portable_is_current() {  # portable_is_current PROGRAM
    [[ -e $portable/bin/$1 && -e $build/app/$1 && -e $build/app/rondo-cli && $(cat "$portable/sources" 2>/dev/null) = "$(sources_digest)" ]]
}

# Refuses, before anything is downloaded, what would otherwise fail at the end of the build.
check_private_requirements() {
    local folder=$1 parent glibc free options
    parent=$(dirname "$folder")
    glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || glibc="no glibc"
    [[ $glibc =~ ^glibc\ 2\.([0-9]+) && ${BASH_REMATCH[1]} -ge 35 ]] ||
        fail "Rondo needs Linux with glibc 2.35 or newer, as in Ubuntu 22.04, but this system has $glibc. Use a container with Debian 12 or 13."
    debian_architecture >/dev/null || fail "the private Debian needs an x86-64 or ARM64 processor, but this one is $(uname -m)."
    [[ -d $parent && $parent != *[[:space:]]* && $parent/ != "$root"/* ]] ||
        fail "RONDO_DEBIAN_PARENT must be an existing folder outside the checkout, with no space in its path, but it is \"$parent\"."
    # debootstrap creates device files and runs programs there.
    options=$(findmnt --noheadings --output OPTIONS --target "$parent" 2>/dev/null | tail -n 1) || true
    [[ ! ,$options, =~ ,(nodev|noexec), ]] ||
        fail "the private Debian cannot run in $parent, which is mounted with ${BASH_REMATCH[1]}. Set RONDO_DEBIAN_PARENT to a folder on another disk."
    free=$(($(df --output=avail -B1 "$parent" | tail -n 1) / 1000000000))
    [[ -d $folder || $free -ge $private_gigabytes ]] ||
        fail "the private Debian needs $private_gigabytes GB, but $parent has $free GB free. Set RONDO_DEBIAN_PARENT to a folder on another disk."
}

announce_private_debian() {
    cat <<TEXT
Rondo will be built in a private Debian 12, which has the libraries that it needs. It then runs directly on your system.
  Download  0.4 GB (0.7 GB with the tests) from $(debian_mirror | sed 's|//[^/]*@|//|'), with verified signatures.
            RONDO_MIRROR=URL chooses another mirror.
  Disk      up to $private_gigabytes GB in $1, and 3 GB in $build
  sudo      installs debootstrap and Debian's keyring on your system, and creates and enters the private Debian.
            The compiler and Rondo run as you.
  To undo   app/prepare --remove
If you interrupt the set-up, the same command continues it.
TEXT
}

# What the private Debian inherits, as entries that end with a null character.
print_private_environment() {
    local name
    export_proxies
    for name in $(compgen -e); do
        case $name in
            RONDO_PYTHON) ;;  # The user's Python does not exist there.
            RONDO_* | CCACHE_* | CTEST_* | *_proxy | TERM) printf '%s=%s\0' "$name" "${!name}" ;;
        esac
    done
}

# as_private_root ADVICE ARGUMENT…: runs private_root, or fails with the advice if that is not allowed.
as_private_root() {
    local sudo=()
    if [ "$(id -u)" != 0 ]; then
        sudo -n true 2>/dev/null || echo "The private Debian in $(private_folder) needs sudo."
        may_use_sudo || fail "sudo is not available, or cannot ask for your password without a terminal.
$1"
        if [ "$2" = enter ] && sudo -n test ! -w "$build/install.log" 2>/dev/null; then
            fail "root may not write to $build, as is usual on NFS and SSHFS. Clone Rondo on a local disk, and run the command there."
        fi
        sudo=(sudo)
    fi
    "${sudo[@]}" "$root/app/setup/private_root" "${@:2}"
}

# in_private_debian PACKAGES COMMAND…: makes the private Debian if needed, installs the packages in it, and runs the command as
# the user. All of that is one call of sudo, which therefore never asks again in the middle of a long build.
in_private_debian() {
    local folder advice=$ready_made
    folder=$(private_folder)
    [[ $(id -u) != 0 || ${SUDO_UID:-0} = 0 || $(stat -c %u "$root") != "$SUDO_UID" ]] ||
        fail "run this command without sudo, so that the build belongs to you. It calls sudo itself where it has to."
    [[ ${RONDO_MIRROR:-http://} =~ ^https?://[^[:space:]]*$ ]] ||
        fail "RONDO_MIRROR must be an address such as http://deb.debian.org/debian, but it is \"$RONDO_MIRROR\"."
    if [ ! -f "$private_marker" ] || [ ! -d "$folder" ]; then
        check_private_requirements "$folder"
        announce_private_debian "$folder"
    fi
    [ ! -x "$portable/bin/rondo" ] || advice="The previous build still runs without it: $build/app/rondo"
    # root only writes to files in the checkout that already belong to the user.
    mkdir -p "$build/app" "$build/private-app" ${CCACHE_DIR:+"$CCACHE_DIR"}
    touch "$build/install.log"
    # sudo drops the environment and logs its arguments, and a proxy's address may contain a password.
    environment_file=$(mktemp)
    trap 'rm -f "$environment_file"' EXIT
    print_private_environment >"$environment_file"
    as_private_root "$advice" enter "$folder" "$(id -u):$(id -g)" "$(id -G | tr ' ' ,)" "$environment_file" "$@"
}

remove_private_debian() {
    local folder
    folder=$(private_folder)
    if [ -d "$folder" ]; then
        as_private_root "Nothing was removed." remove "$folder"
    else
        echo "There is no private Debian in $folder."
    fi
    if [ -f "$private_marker" ]; then
        rm -rf --one-file-system "$build"
        echo "Removed $build."
    fi
}
