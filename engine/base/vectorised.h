#pragma once

#include <atomic>

namespace rondo {

/// Tests set it to compare the portable loops with the vectorised ones.
inline std::atomic<bool> usePortableLoops = false;

/// True if loops may use AVX2, FMA and F16C. Every processor with the first two has the third.
inline bool usesAvx2() {
#ifdef __x86_64__
    return !usePortableLoops && __builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma");
#else
    return false;
#endif
}

#ifdef __x86_64__
template <class Loop>
[[gnu::target("avx2,fma,f16c"), gnu::flatten]] auto runWithAvx2(Loop loop) {
    return loop();
}
#endif

/// Calls `loop`, compiled for AVX2 if the processor has it. Both versions give the same bits, provided that
/// the source is compiled with -ffp-contract=off. Capture by value, or the compiler must assume aliasing.
template <class Loop>
auto vectorised(Loop loop) {
#ifdef __x86_64__
    if (usesAvx2()) return runWithAvx2(loop);
#endif
    return loop();
}

}  // namespace rondo
