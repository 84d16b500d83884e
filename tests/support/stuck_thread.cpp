// Loaded into a program by LD_PRELOAD. Once the file `hang` is in the working folder, the next thread that
// multiplies matrices renames it to `hanging`, and is stuck until that file is deleted.
#include <dlfcn.h>
#include <unistd.h>

#include <cstdio>

// NOLINTNEXTLINE(readability-identifier-naming): the name is that of BLAS.
extern "C" void sgemm_(char* transposeA, char* transposeB, int* m, int* n, int* k, float* alpha, float* a,
                       int* strideA, float* b, int* strideB, float* beta, float* c, int* strideC) {
    static const auto multiply = reinterpret_cast<decltype(&sgemm_)>(::dlsym(RTLD_NEXT, "sgemm_"));
    if (std::rename("hang", "hanging") == 0)
        while (::access("hanging", F_OK) == 0) ::usleep(10'000);
    multiply(transposeA, transposeB, m, n, k, alpha, a, strideA, b, strideB, beta, c, strideC);
}
