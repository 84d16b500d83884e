# shellcheck shell=bash
# Rondo needs GCC 16 and CMake 4.4, which Debian 12 and 13 do not have. A system without them, and the private Debian, get those of
# conda-forge in build/toolchain. The script that sources it sets $build and $ready_made, and defines fail.
# shellcheck disable=SC2154

min_gcc=16
min_cmake=4.4
toolchain=$build/toolchain
PATH=$toolchain/commands:$PATH

is_at_least() {  # is_at_least MINIMUM VERSION
    printf '%s\n' "$1" "$2" | sort --check=quiet --version-sort
}

has_toolchain() {
    is_at_least "$min_gcc" "$("${CXX:-c++}" -dumpversion 2>/dev/null)" &&
        is_at_least "$min_cmake" "$(cmake --version 2>/dev/null | sed -n 's/^cmake version //p')"
}

make_toolchain() {  # make_toolchain SYSTEM, as an error calls it
    [ ! -d "$toolchain/commands" ] || return 0
    local log=$build/toolchain.log commands=$toolchain/commands.new platform=64 name
    local create=(micromamba create --yes --override-channels --channel conda-forge --prefix)
    command -v micromamba >/dev/null || fail "Rondo needs GCC $min_gcc and CMake $min_cmake, which $1 does not have.
Install micromamba (https://mamba.readthedocs.io), with which app/prepare puts both into $toolchain, and try again.
$ready_made"
    [ "$(uname -m)" = x86_64 ] || platform=$(uname -m)
    echo "Installing GCC $min_gcc and CMake $min_cmake from conda-forge into $toolchain (1.3 GB) …"
    rm -rf "$toolchain"
    # CMake has a prefix of its own, so that the linker does not find its libraries.
    { "${create[@]}" "$toolchain/gcc" "gxx_impl_linux-$platform=$min_gcc" && "${create[@]}" "$toolchain/cmake" "cmake=$min_cmake"; } \
        >"$log" 2>&1 || { tail -n 15 "$log" >&2; fail "micromamba failed; see $log. $ready_made"; }
    rm -f "$toolchain"/gcc/lib/gcc/*/*/specs  # It would write this folder into the search path of every program.
    mkdir "$commands"
    for name in cc gcc c++ g++; do
        # Debian's libraries need Debian's glibc, and not the older one that comes with this compiler.
        printf '#!/bin/bash\nexec %q --sysroot=/ "$@"\n' "$toolchain/gcc/bin/$(uname -m)-conda-linux-gnu-$name" >"$commands/$name"
        chmod +x "$commands/$name"
    done
    ln -s ../cmake/bin/{cmake,ctest,cpack} "$commands"
    mv "$commands" "$toolchain/commands"
    hash -r
    # CMake would go on using the compiler that it has found before.
    rm -rf "$build"/{CMakeCache.txt,CMakeFiles,build.ninja}
}
