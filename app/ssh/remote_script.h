#pragma once

namespace rondo::cli {

/// Runs in `sh` on each machine. Everything variable arrives as data on its standard input, so it is neither
/// shell text nor visible to `ps`. A shell may read ahead in its script, so the launcher sends data only
/// after the script has asked for it.
inline constexpr const char* kRemoteScript = R"sh(
say() { printf '\nrondo: %s\n' "$*"; }
fail() { say failed "$*"; exit 1; }

installed() { rondo-cli "$@"; }
copied() { LD_LIBRARY_PATH=$folder/lib "$folder/rondo-trainer" "$@"; }
with_own_glibc() {
    "$folder/glibc/loader" --library-path "$folder/lib:$folder/glibc" "$folder/rondo-trainer" "$@"
}

# The pip edition has the same version, but no engine.
is_installed() {
    installed --version | grep -q " $version\$" && installed worker --help | grep -q -e --give-up &&
        installed engine
} </dev/null >/dev/null 2>&1

receive() {
    error=$(mkdir -p "$cache" 2>&1) || fail "its cache folder cannot be made: $error"
    # Machines that share a home read the same claim, and the launcher lets them take turns.
    claim=$cache/claim-$launch part=$cache/part-$launch-$number
    trap 'rm -rf "$claim" "$part"' EXIT
    trap exit HUP PIPE TERM
    ln -s "$number" "$claim" 2>/dev/null
    say lacks "$(readlink "$claim" || echo "$number")"
    read -r bytes || exit
    error=$(mkdir "$part" 2>&1) || fail "its cache folder is not writable: $error"
    if [ ! -e "$folder/rondo-trainer" ]; then
        say receives
        error=$(head -c "$bytes" | tar -xzmof - -C "$part" 2>&1) ||
            fail "the worker cannot be unpacked into $cache: $error"
        mv -T "$part" "$folder" 2>/dev/null
        find "$cache" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
    fi
    rm -rf "$claim" "$part"
    say received
}

find_worker() {
    worker=installed
    is_installed && return
    [ "$(uname -s) $(uname -m)" = "$system $processor" ] ||
        fail "its system and processor are $(uname -s) $(uname -m), but this worker needs $system" \
            "$processor; install Rondo $version there"
    cache=${XDG_CACHE_HOME:-$HOME/.cache}/rondo/workers
    folder=$cache/$package
    [ -e "$folder/rondo-trainer" ] || receive
    touch -c "$folder"
    for worker in copied with_own_glibc; do
        error=$($worker --version 2>&1 </dev/null) && return
        [ $? = 132 ] && fail "its processor lacks instructions that the worker needs"
    done
    fail "the worker does not run there ($(getconf GNU_LIBC_VERSION 2>/dev/null || echo no glibc)): $error"
}

main() {
    exec 2>&1 3<&0
    unset RONDO_ASKPASS
    export UCX_DEBUG_SIGNO=0
    say hello "${SSH_CONNECTION%% *}"
    read -r system processor version package launch number || exit
    find_worker
    say found
    read -r count url code name options || exit
    while [ $((count -= 1)) -ge 0 ]; do
        # cat ends with the connection, and the worker then leaves.
        { echo "$code"; cat <&3; } | {
            $worker worker --join "$url" --code - --name "$name" --json --leave-on-eof $options
            say exited $?
        } &
    done
    wait
}
main; exit
)sh";

}  // namespace rondo::cli
