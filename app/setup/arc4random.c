/* The two functions of glibc 2.36 that the archives' libraries call, for systems with glibc 2.35. bundle.py compiles this file. */
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

void arc4random_buf(void* buffer, size_t size) {
    enum { kMaxEntropyBytes = 256 };
    for (size_t done = 0; done < size; done += kMaxEntropyBytes) {
        const size_t left = size - done;
        if (getentropy((char*)buffer + done, left < kMaxEntropyBytes ? left : kMaxEntropyBytes) != 0) abort();
    }
}

uint32_t arc4random(void) {
    uint32_t value;
    arc4random_buf(&value, sizeof value);
    return value;
}
