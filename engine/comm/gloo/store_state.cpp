#include "engine/comm/gloo/store_state.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace rondo {

namespace {

// For comparison, the addresses of a thousand ranks take a hundred kilobytes.
constexpr std::size_t kMaxKeyBytes = 4096;
constexpr std::size_t kMaxValueBytes = std::size_t{16} << 20;
constexpr std::size_t kMaxStoredBytes = std::size_t{256} << 20;  ///< also of one request and one response
constexpr std::uint64_t kMaxKeysPerRequest = 65'536;

std::size_t queuedBytes(const std::string& key, const std::string& value) {
    return key.size() + value.size() + sizeof(std::string);
}

}  // namespace

bool StoreState::handleRequests(Client& client) {
    if (!client.dialect && !recognise(client)) return false;
    std::size_t handled = 0;
    while (client.dialect && handled < client.received.size()) {
        const auto request = requestOf(client.received[handled], *client.dialect);
        StoreReader reader(std::string_view(client.received).substr(handled + 1));
        if (!request || !perform(*request, reader, client) || !reader.valid()) return false;
        if (!reader.whole()) break;
        if (storedBytes_ > kMaxStoredBytes || client.response.size() > kMaxStoredBytes) return false;
        handled += 1 + reader.taken();
        wakeWaiting();
    }
    client.received.erase(0, handled);
    return client.received.size() <= kMaxStoredBytes;
}

bool StoreState::recognise(Client& client) const {
    const std::string greeting = storeGreeting();
    if (client.received.starts_with(greeting)) {
        client.received.erase(0, greeting.size());
        client.dialect = StoreDialect::Current;
    } else if (!greeting.starts_with(client.received)) {  // Otherwise there are too few bytes to tell.
        client.dialect = StoreDialect::Legacy;
    }
    return servesLegacy_ || client.dialect != StoreDialect::Legacy;
}

bool StoreState::perform(StoreRequest request, StoreReader& reader, Client& client) {
    switch (request) {
        case StoreRequest::Ping:
            client.response += reader.bytes(sizeof(std::uint32_t));
            return true;
        case StoreRequest::CountKeys:
            putNumber(client.response, values_.size());
            return true;
        case StoreRequest::ListKeys:
            putNumber(client.response, values_.size());
            for (const auto& [key, value] : values_) putText(client.response, key);
            return true;
        case StoreRequest::CancelWait:
            client.awaitedKeys.clear();
            client.barrierSize.reset();
            client.response += kStoreWaitCancelled;
            return true;
        case StoreRequest::Check:
        case StoreRequest::Wait:
        case StoreRequest::MultiGet:
        case StoreRequest::MultiSet:
            return performOnKeys(request, reader, client);
        default:
            return performOnKey(request, reader, client);
    }
}

bool StoreState::performOnKey(StoreRequest request, StoreReader& reader, Client& client) {
    using enum StoreRequest;
    const std::string key(reader.text(kMaxKeyBytes));
    const bool hasValue =
        request == Set || request == CompareSet || request == Append || request == QueuePush;
    const std::string_view expected = request == CompareSet ? reader.text(kMaxValueBytes) : "";
    const std::string_view value = hasValue ? reader.text(kMaxValueBytes) : "";
    const std::uint64_t number = request == Add || request == Barrier ? reader.number() : 0;
    if (!reader.whole()) return true;

    const auto found = values_.find(key);
    const std::string_view current = found == values_.end() ? std::string_view() : found->second;
    switch (request) {
        case Set:
            put(key, std::string(value));
            return true;
        case Append:
            if (current.size() + value.size() > kMaxValueBytes) return false;
            put(key, std::string(current).append(value));
            return true;
        case CompareSet:
            if (current == expected) put(key, std::string(value));
            // For a key that is still missing, c10d responds with the expected value.
            if (!get(key, client)) putText(client.response, expected);
            return true;
        case Get:
            return get(key, client);  // Clients wait for a key before they read it.
        case Add:
            putNumber(client.response, static_cast<std::uint64_t>(add(key, number)));
            return true;
        case Barrier:
            add(key, 1);
            client.awaitedKeys = {key};
            client.barrierSize = static_cast<std::int64_t>(number);
            return true;
        case DeleteKey:
            putNumber(client.response, erase(key) ? 1 : 0);
            return true;
        case QueuePush:
            push(key, std::string(value));
            return true;
        case QueuePop:
            pop(key, client);
            return true;
        case QueueLength:
            putNumber(client.response, queues_.contains(key) ? queues_.at(key).size() : 0);
            return true;
        default:
            return false;
    }
}

bool StoreState::performOnKeys(StoreRequest request, StoreReader& reader, Client& client) {
    const std::uint64_t count = reader.number();
    if (count > kMaxKeysPerRequest) return false;
    std::vector<std::string> keys;
    std::vector<std::string_view> values;
    for (std::uint64_t i = 0; i < count && reader.whole(); ++i) {
        keys.emplace_back(reader.text(kMaxKeyBytes));
        if (request == StoreRequest::MultiSet) values.push_back(reader.text(kMaxValueBytes));
    }
    if (!reader.whole()) return true;

    if (request == StoreRequest::MultiSet) {
        for (std::size_t i = 0; i < keys.size(); ++i) put(keys[i], std::string(values[i]));
    } else if (request == StoreRequest::MultiGet) {
        return std::ranges::all_of(keys, [&](const std::string& key) {
            return get(key, client) && client.response.size() <= kMaxStoredBytes;
        });
    } else if (hasAll(keys)) {
        client.response += kStoreHasAll;
    } else if (request == StoreRequest::Check) {
        client.response += kStoreLacksSome;
    } else {
        client.awaitedKeys = std::move(keys);
        client.barrierSize.reset();
    }
    return true;
}

bool StoreState::get(const std::string& key, Client& client) const {
    const auto found = values_.find(key);
    if (found != values_.end()) putText(client.response, found->second);
    return found != values_.end();
}

void StoreState::put(const std::string& key, std::string value) {
    erase(key);
    storedBytes_ += key.size() + value.size();
    values_.emplace(key, std::move(value));
}

std::int64_t StoreState::counter(const std::string& key) const {
    std::int64_t value = 0;
    if (const auto found = values_.find(key); found != values_.end())
        std::from_chars(found->second.data(), found->second.data() + found->second.size(), value);
    return value;
}

std::int64_t StoreState::add(const std::string& key, std::uint64_t amount) {
    const auto sum = static_cast<std::int64_t>(amount + static_cast<std::uint64_t>(counter(key)));
    put(key, std::to_string(sum));
    return sum;
}

bool StoreState::erase(const std::string& key) {
    const auto found = values_.find(key);
    if (found == values_.end()) return false;
    storedBytes_ -= key.size() + found->second.size();
    values_.erase(found);
    return true;
}

void StoreState::push(const std::string& key, std::string value) {
    storedBytes_ += queuedBytes(key, value);
    queues_[key].push_back(std::move(value));
}

void StoreState::pop(const std::string& key, Client& client) {
    const auto queue = queues_.find(key);
    putNumber(client.response, queue == queues_.end() ? 0 : queue->second.size());
    if (queue == queues_.end()) return;
    putText(client.response, queue->second.front());
    storedBytes_ -= queuedBytes(key, queue->second.front());
    queue->second.pop_front();
    if (queue->second.empty()) queues_.erase(queue);
}

bool StoreState::hasAll(const std::vector<std::string>& keys) const {
    return std::ranges::all_of(
        keys, [&](const std::string& key) { return values_.contains(key) || queues_.contains(key); });
}

void StoreState::wakeWaiting() {
    for (auto& [socket, client] : clients) {
        if (client.awaitedKeys.empty() || !hasAll(client.awaitedKeys)) continue;
        if (client.barrierSize && counter(client.awaitedKeys.front()) < *client.barrierSize) continue;
        client.awaitedKeys.clear();
        client.barrierSize.reset();
        client.response += kStoreHasAll;
    }
}

}  // namespace rondo
