# shellcheck shell=bash
# Installs Debian packages without ever removing one. The script that sources it sets $build and $ready_made, and defines fail.
# shellcheck disable=SC2154

# dpkg lists a library once for each architecture. Only the system's own counts, since an i386 library cannot be linked.
is_installed() {
    local status architecture
    [ "${native_architecture-}" ] || native_architecture=$(dpkg --print-architecture 2>/dev/null) || true
    while read -r status architecture; do
        [[ $status != installed || ($architecture != all && $architecture != "$native_architecture") ]] || return 0
    done < <(dpkg-query -W -f '${db:Status-Status} ${Architecture}\n' "$1" 2>/dev/null)
    return 1
}

# Fedora's debootstrap brings dpkg, and apt can be installed there too, but neither manages that system.
has_apt() {
    command -v apt-get >/dev/null && is_installed dpkg
}

# Whether sudo works for this user. It may ask for the password, but only on a terminal.
may_use_sudo() {
    command -v sudo >/dev/null || return 1
    sudo -n true 2>/dev/null || { [ -t 0 ] && sudo -v; }
}

# install_packages PACKAGE…: installs those that are missing.
install_packages() {
    local missing=() package sudo=() plan log=$build/install.log
    for package in "$@"; do is_installed "$package" || missing+=("$package"); done
    [ ${#missing[@]} -gt 0 ] || return 0

    local install=(apt-get install --no-remove --no-install-recommends "${missing[@]}")
    echo "These packages are missing: ${missing[*]}"
    if [ "$(id -u)" != 0 ]; then
        may_use_sudo || fail "installing them needs root or sudo. Ask an administrator to run this, then try again:
    apt-get update && ${install[*]}
These packages exist on Debian 12 and 13. $ready_made"
        sudo=(sudo)
    fi
    echo "Updating the package lists …"
    # One unreachable third-party repository makes this fail, although Debian's own lists may be fine.
    "${sudo[@]}" apt-get update -q >"$log" 2>&1 || echo "Some package lists could not be updated; see $log."

    if ! plan=$(LC_ALL=C apt-get install --simulate --no-install-recommends "${missing[@]}" 2>&1); then
        tail -n 15 <<<"$plan" >&2
        fail "apt cannot install these packages, which are available on Debian 12 and 13. Nothing was changed.
$ready_made"
    fi
    if grep -q '^Remv ' <<<"$plan"; then
        fail "installing them would remove $(awk '/^Remv / { print $2 }' <<<"$plan" | xargs), so nothing was changed.
Resolve the conflict with apt yourself. $ready_made"
    fi
    local count
    count=$(grep -c '^Inst ' <<<"$plan" || true)
    echo "Installing $count packages, including dependencies …"
    "${sudo[@]}" env LC_ALL=C DEBIAN_FRONTEND=noninteractive "${install[@]}" -y -q </dev/null 2>&1 | tee -a "$log" |
        show_progress Installing packages "$count" '^(Get:[0-9]|Unpacking |Setting up )' 3 ||
        { tail -n 30 "$log" >&2; fail "apt could not install the packages; see $log. $ready_made"; }
}

# apt_lacks PACKAGE…: true if no repository has one of them. It needs no root, and is false if the repositories cannot be reached.
apt_lacks() {
    local missing=() package work lacks=1 unknown='Unable to locate package|has no installation candidate'
    for package in "$@"; do is_installed "$package" || missing+=("$package"); done
    [[ ${#missing[@]} -gt 0 && $(LC_ALL=C apt-get install --simulate "${missing[@]}" 2>&1) =~ $unknown ]] || return 1
    # The system's package lists may be missing or outdated.
    echo "Checking whether this system's packages can build Rondo …"
    work=$(mktemp -d)
    mkdir -p "$work/lists/partial"
    local private=(-o "Dir::State::lists=$work/lists" -o "Dir::Cache=$work")
    apt-get "${private[@]}" update -q >"$build/install.log" 2>&1 || true
    if compgen -G "$work/lists/*_Packages*" >/dev/null; then
        [[ ! $(LC_ALL=C apt-get "${private[@]}" install --simulate "${missing[@]}" 2>&1) =~ $unknown ]] || lacks=0
    fi
    rm -rf "$work"
    return "$lacks"
}

# These are the only packages that the private Debian needs on the host. The caller is root.
install_debootstrap() {
    local install log=$build/install.log
    ! command -v debootstrap >/dev/null || return 0
    if has_apt; then
        install_packages debootstrap debian-archive-keyring
        return
    elif command -v dnf >/dev/null; then
        install=(dnf install -y --setopt=install_weak_deps=False debootstrap debian-keyring)
    elif command -v pacman >/dev/null; then
        install=(pacman -S --needed --noconfirm debootstrap debian-archive-keyring)
    else
        fail "this system has none of apt, dnf and pacman. Install debootstrap with its package manager, then try again."
    fi
    echo "Running ${install[*]} …"
    "${install[@]}" </dev/null >"$log" 2>&1 ||
        { tail -n 15 "$log" >&2; fail "${install[0]} failed; see $log. Install debootstrap yourself, then try again."; }
}

has_system_boost() {
    local status version
    while read -r status version; do
        [ "$status" = installed ] && dpkg --compare-versions "$version" ge 1.81 &&
            is_installed "libboost-context$(cut -d. -f1,2 <<<"$version")-dev" && return 0
    done < <(dpkg-query -W -f '${db:Status-Status} ${Version}\n' 'libboost-json[0-9]*-dev' 2>/dev/null)
    return 1
}

# download_boost [APT OPTION…]: into the current folder; the release's default version, but at least 1.81.
download_boost() {
    local version system
    version=$(apt-cache "$@" depends libboost-dev | sed -n 's/.*libboost\([0-9.]\+\)-dev.*/\1/p' | head -n 1)
    dpkg --compare-versions "${version:-0}" ge 1.81 || version=1.81
    # Boost.System has only headers, and recent releases no longer have a package for it.
    system=libboost-system$version-dev
    [ "$(apt-cache "$@" madison "$system" 2>/dev/null)" ] || system=
    apt-get "$@" download -q libboost{,-container,-context,-json}"$version"-dev ${system:+"$system"}
}

# unpack NAME DOWNLOAD: unpacks the packages that the function DOWNLOAD fetches into build/deps, which needs no root.
unpack() {
    local folder=$build/deps/${1,,} work=$build/deps/download log=$build/${1,,}.log package
    [ ! -d "$folder" ] || return 0
    echo "Unpacking $1 into $folder …"
    rm -rf "$work"
    mkdir -p "$work/lists/partial"
    # If the system's package lists are missing or outdated, private ones are fetched.
    local private=(-o "Dir::State::lists=$work/lists" -o "Dir::Cache=$work")
    (cd "$work" && { "$2" || { apt-get "${private[@]}" update -q; "$2" "${private[@]}"; }; }) >"$log" 2>&1 ||
        { tail -n 15 "$log" >&2; fail "$1 could not be downloaded; see $log. $ready_made"; }
    for package in "$work"/*.deb; do
        dpkg-deb --extract "$package" "$work/files"
        # shellcheck disable=SC2016
        dpkg-deb --show --showformat '${Package} ${Version} ${source:Package}\n' "$package" >>"$work/files/packages"
    done
    mv "$work/files" "$folder"
    rm -rf "$work"
}

# Only one version of Boost's development packages can be installed at a time, and other software depends on a particular one: on
# Debian 12, installing 1.81 would remove SciPy.
unpack_boost() {
    has_system_boost || unpack Boost download_boost
}

# download_sshd [APT OPTION…]: with the libraries that the client does not bring.
download_sshd() {
    local libraries
    mapfile -t libraries < <(apt-cache "$@" depends openssh-server | sed -n 's/.*Depends: \(libwrap0\|libwtmpdb0\)$/\1/p')
    apt-get "$@" download -q openssh-server "${libraries[@]}"
}

download_parallel() {
    apt-get "$@" download -q parallel
}
