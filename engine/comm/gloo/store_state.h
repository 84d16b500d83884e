#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/comm/gloo/store_protocol.h"

namespace rondo {

/// The contents of a c10d store and the effect of each request on them (store_protocol.h). It has no sockets:
/// StoreServer moves the bytes. Thread: one.
class StoreState {
  public:
    /// The conversation with one client.
    struct Client {
        std::string received;  ///< bytes that have not been handled yet
        std::string response;  ///< bytes that have not been sent yet
        std::optional<StoreDialect> dialect;
        std::vector<std::string> awaitedKeys;
        std::optional<std::int64_t> barrierSize;  ///< it waits until the counter at its key is this high
    };

    /// Without `servesLegacy` a client of LibTorch 1.13 is disconnected, as a current LibTorch does.
    explicit StoreState(bool servesLegacy) : servesLegacy_(servesLegacy) {}

    /// The clients by socket. The server adds and removes them.
    std::map<int, Client> clients;

    /// Handles the complete requests that a client has sent. This may add to the response of any client.
    /// Returns false if the client must be disconnected: it broke the protocol or exceeded a limit.
    bool handleRequests(Client& client);

  private:
    bool recognise(Client& client) const;
    /// These read all arguments first and change nothing unless they are complete. False: an invalid request.
    bool perform(StoreRequest request, StoreReader& reader, Client& client);
    bool performOnKey(StoreRequest request, StoreReader& reader, Client& client);
    bool performOnKeys(StoreRequest request, StoreReader& reader, Client& client);

    bool get(const std::string& key, Client& client) const;
    void put(const std::string& key, std::string value);
    std::int64_t counter(const std::string& key) const;
    std::int64_t add(const std::string& key, std::uint64_t amount);
    bool erase(const std::string& key);
    void push(const std::string& key, std::string value);
    void pop(const std::string& key, Client& client);
    bool hasAll(const std::vector<std::string>& keys) const;
    void wakeWaiting();

    const bool servesLegacy_;
    std::map<std::string, std::string> values_;
    std::map<std::string, std::deque<std::string>> queues_;  ///< none of them is empty
    std::size_t storedBytes_ = 0;
};

}  // namespace rondo
