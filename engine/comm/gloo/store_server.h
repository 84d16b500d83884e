#pragma once

#include <cstdint>
#include <string>
#include <thread>

#include "engine/comm/gloo/store_state.h"

namespace rondo {

/// A key-value store for clients of c10d's TCPStore (store_protocol.h). LibTorch's own server listens on all
/// addresses of the computer and allocates memory for any length that a client sends.
class StoreServer {
  public:
    /// Which clients it serves. Those of LibTorch 2.2 and later speak a newer protocol, and LibTorch's own
    /// stores disconnect clients of the other one. `Newer` behaves like such a store.
    enum class Clients { All, Newer, Later = Newer };
    /// `address` is numeric; empty: all addresses of this computer. Port 0: any free one. std::runtime_error
    /// if it can't listen there.
    StoreServer(const std::string& address, std::uint16_t port, Clients clients = Clients::All);
    ~StoreServer();
    StoreServer(const StoreServer&) = delete;
    StoreServer& operator=(const StoreServer&) = delete;
    std::uint16_t port() const { return port_; }

  private:
    void serve();
    void acceptClients();
    /// Receives requests and sends responses. False: the client has disconnected or sent invalid data.
    bool serveClient(int socket, StoreState::Client& client, short events);

    StoreState state_;
    int listener_ = -1;
    int stopPipe_[2] = {-1, -1};  ///< A byte in this pipe makes the thread end.
    std::uint16_t port_ = 0;
    std::thread thread_;
};

}  // namespace rondo
