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
    installed --version | grep -q " $version\$" && installed worker --help | grep -q -e --tunnel &&
        installed engine
} </dev/null >/dev/null 2>&1

choose_cache() {
    case $1 in
    home) cache=${XDG_CACHE_HOME:-$HOME/.cache}/rondo/workers ;;
    *) cache=$1/rondo-workers-$(id -u) ;;
    esac
    folder=$cache/$package
}

# Outside the home, another user could have prepared the folder.
is_private() { [ "$1" = home ] || { [ -O "$cache" ] && [ ! -L "$cache" ]; }; }

why_unusable() {
    umask 077
    mkdir -p "$cache" || { echo "cannot be created"; return; }
    is_private "$1" || { echo "belongs to another user"; return; }
    set -- $(stat -f -c '%b %a %S' "$cache") 0 0 0
    if [ "$1" -gt 0 ] && [ $(($2 * $3 / 1000000)) -lt "$megabytes" ]; then
        echo "has $(($2 * $3 / 1000000)) MB free instead of $megabytes MB"
        return
    fi
    probe=$cache/probe-$launch-$number
    if echo '#!/bin/sh' >"$probe" && chmod +x "$probe"; then
        "$probe" </dev/null || echo "does not allow programs to run (noexec)"
    else
        echo "is not writable"
    fi
    rm -f "$probe"
} 2>/dev/null

# Sets $why if it fails, as it does when a quota is exceeded.
receive() {
    # Machines that share a home read the same claim, and the launcher lets them take turns.
    claim=$cache/claim-$launch part=$cache/part-$launch-$number full=$cache/full-$launch
    trap 'rm -rf "$claim" "$part"' EXIT
    trap exit HUP PIPE TERM
    ln -s "$number" "$claim" 2>/dev/null
    say lacks "$(readlink "$claim" || echo "$number")"
    read -r bytes || exit
    # Another machine has just failed to store its copy in this folder.
    failed=$(find "$full" -mmin -5 -exec readlink {} + 2>/dev/null)
    if [ ! -e "$folder/rondo-trainer" ] && [ -n "$failed" ] && [ "${failed%% *}" != "$number" ]; then
        why=${failed#* }
    elif [ ! -e "$folder/rondo-trainer" ]; then
        say receives "${problems:+to $cache, because $problems}"
        if error=$(head -c "$bytes" | {
            mkdir -p "$part" && tar -xzmof - -C "$part"
            unpacked=$?
            cat >/dev/null
            exit $unpacked
        } 2>&1); then
            mv -T "$part" "$folder" 2>/dev/null
            find "$cache" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
        else
            why="could not store it ($(echo "$error" | head -n 1))"
            rm -rf "$part" "$full"
            ln -s "$number $why" "$full" 2>/dev/null
        fi
    fi
    rm -rf "$claim" "$part"
    say received
}

find_or_receive_copy() {
    set -- home /var/tmp "${TMPDIR:-/tmp}" ${XDG_RUNTIME_DIR:+"$XDG_RUNTIME_DIR"}
    for place; do
        choose_cache "$place"
        is_private "$place" && [ -x "$folder/rondo-trainer" ] && return
    done
    problems=
    for place; do
        choose_cache "$place"
        why=$(why_unusable "$place")
        [ -n "$why" ] || receive
        [ -n "$why" ] || return 0
        problems="${problems:+$problems; }$cache $why"
    done
    fail "no folder can hold the worker: $problems"
}

find_worker() {
    worker=installed
    is_installed && return
    [ "$(uname -s) $(uname -m)" = "$system $processor" ] ||
        fail "its system and processor are $(uname -s) $(uname -m), but this worker needs $system" \
            "$processor; install Rondo $version there"
    find_or_receive_copy
    touch -c "$folder"
    for worker in copied with_own_glibc; do
        error=$($worker --version 2>&1 </dev/null) && return
        [ $? = 132 ] && fail "its processor lacks instructions that the worker needs"
    done
    fail "the worker does not run there ($(getconf GNU_LIBC_VERSION 2>/dev/null || echo no glibc)): $error"
}

# After a change of the host's address, they would keep the class's port for minutes.
end_workers_of_earlier_connections() {
    for file in $(grep -Fls "RONDO_LAUNCH=$launch:$number:" /proc/[0-9]*/environ); do
        file=${file%/*}
        kill "${file##*/}" 2>/dev/null
    done
    export RONDO_LAUNCH="$launch:$number:"
}

main() {
    exec 2>&1 3<&0
    unset RONDO_ASKPASS
    export UCX_DEBUG_SIGNO=0 GOMP_SPINCOUNT=1000
    say hello "${SSH_CONNECTION%% *}"
    read -r system processor version package megabytes launch number || exit
    end_workers_of_earlier_connections
    find_worker
    say found
    read -r count url code options || exit
    set --
    while [ $((count -= 1)) -ge 0 ]; do
        read -r name || exit
        set -- "$@" "$name"
    done
    workers=
    for name; do
        # cat ends with the connection, and the worker then leaves.
        { echo "$code"; cat <&3; } | {
            $worker worker --join "$url" --code - --name "$name" --json --leave-on-eof $options
            say exited $?
        } &
        workers="$workers $!"
    done
    while sleep 2 >/dev/null 2>&1; do say alive; done &
    wait $workers
    kill $! 2>/dev/null
}
main; exit
)sh";

}  // namespace rondo::cli
