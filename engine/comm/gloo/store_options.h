#pragma once

#include <cstdint>
#include <torch/csrc/distributed/c10d/TCPStore.hpp>

namespace rondo {

/// Options for a c10d::TCPStore at `port` that work with every supported version and build of LibTorch.
inline c10d::TCPStoreOptions storeOptions(std::uint16_t port) {
    c10d::TCPStoreOptions options;
    options.port = port;
    options.waitWorkers = false;
    // Since LibTorch 2.4 libuv is the default, and a build without it (Debian's) throws even for a client.
    [](auto& o) {
        if constexpr (requires { o.useLibUV; }) o.useLibUV = false;
    }(options);
    return options;
}

}  // namespace rondo
