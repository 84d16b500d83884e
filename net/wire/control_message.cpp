#include "net/wire/control_message.h"

#include <arpa/inet.h>

#include <algorithm>
#include <boost/json.hpp>

#include "engine/base/json/json_fields.h"
#include "engine/base/json/read_json.h"
#include "engine/base/plain_words.h"

namespace rondo::net {

namespace json = boost::json;

namespace {

constexpr std::uint32_t kMostDepth = 8;

// In the order of the variant.
constexpr std::string_view kTypes[] = {
    "challenge", "hello",   "welcome", "refused",      "ready",  "rename",   "leave",
    "removed",   "roster",  "clock",   "clock_answer", "credit", "want",     "blob_comes",
    "no_blob",   "relayed", "poll",    "vote",         "phone",  "progress", "keep_waiting"};
static_assert(std::size(kTypes) == std::variant_size_v<ControlMessage>);

constexpr CloseCode kCodes[] = {
    CloseCode::Normal,     CloseCode::GoingAway, CloseCode::BadFrame,   CloseCode::WrongKind,
    CloseCode::BadText,    CloseCode::TooBig,    CloseCode::WrongProof, CloseCode::Version,
    CloseCode::Unreadable, CloseCode::OutOfTurn, CloseCode::TooSlow,    CloseCode::Overflow,
    CloseCode::Removed,    CloseCode::Full,      CloseCode::Replaced,   CloseCode::NotReachable};

constexpr std::string_view kHexDigits = "0123456789abcdef";

bool isHex(std::string_view text, std::size_t digits) {
    return text.size() == digits && text.find_first_not_of(kHexDigits) == std::string_view::npos;
}

bool isNumericAddress(const std::string& text) {
    in6_addr parsed{};
    return arePlainWords(text) && (inet_pton(AF_INET, text.c_str(), &parsed) == 1 ||
                                   inet_pton(AF_INET6, text.c_str(), &parsed) == 1);
}

/// The encoding and the fields of every message, as in PROTOCOL.md.
struct WireFormat : PlainJson {
    template <std::size_t N>
    static json::value write(const std::array<std::uint8_t, N>& bytes) {
        std::string digits;
        for (const std::uint8_t byte : bytes) digits += {kHexDigits[byte >> 4], kHexDigits[byte & 15]};
        return json::value(digits);
    }
    template <std::size_t N>
    static void read(auto& in, const std::string& path, const json::value& found,
                     std::array<std::uint8_t, N>& bytes) {
        const json::string* digits = found.if_string();
        if (!digits || !isHex(*digits, 2 * N))
            return in.refuse(path, found, std::to_string(2 * N) + " lower-case hexadecimal digits");
        for (std::size_t i = 0; i < N; ++i)
            bytes[i] = static_cast<std::uint8_t>(kHexDigits.find((*digits)[2 * i]) << 4 |
                                                 kHexDigits.find((*digits)[2 * i + 1]));
    }
    static json::value write(CloseCode code) { return static_cast<int>(code); }
    static void read(auto& in, const std::string& path, const json::value& found, CloseCode& code) {
        const auto* known = std::ranges::find_if(kCodes, [&](CloseCode one) { return found == write(one); });
        if (known == std::end(kCodes)) return in.refuse(path, found, "a close code of the protocol");
        code = *known;
    }

    template <class Io>
    static void oneLine(Io& io, std::string_view key, auto& text, std::size_t minBytes,
                        std::size_t maxBytes) {
        io(key, text, minBytes);
        if constexpr (Io::reads)
            io.require(key, text.size() <= maxBytes && arePlainWords(text),
                       "at most " + std::to_string(maxBytes) + " bytes of text on one line");
    }
    static void name(auto& io, auto& text, bool mayBeEmpty = false) {
        oneLine(io, "name", text, mayBeEmpty ? 0 : 1, kMostNameBytes);
    }
    /// Free text, which the writer makes valid.
    template <class Io>
    static void freeText(Io& io, std::string_view key, auto& text) {
        if constexpr (Io::reads)
            oneLine(io, key, text, 0, kMostWordsBytes);
        else
            io(key, plainWords(text, kMostWordsBytes));
    }
    template <class Io>
    static void sha256(Io& io, auto& hash) {
        io("sha256", hash);
        if constexpr (Io::reads) io.require("sha256", isHex(hash, 64), "64 lower-case hexadecimal digits");
    }
    /// True if the message has the optional `part`: a reader creates it if `expected`.
    template <class Io>
    static bool hasPart(Io&, auto& part, bool expected) {
        if constexpr (Io::reads)
            if (expected) part.emplace();
        return part.has_value();
    }
    static void relayFields(auto& io, auto& relay) {
        io("generation", relay.generation);
        io("peer", relay.peer, 0);
        io("lane", relay.lane);
    }

    static void fields(auto& io, MaybeConst<Challenge> auto& m) {
        io("version", m.version, 1);
        io("salt", m.salt);
        io("iterations", m.iterations, 1, kMostIterations);
        io("nonce", m.nonce);
    }
    static void fields(auto& io, MaybeConst<Hello> auto& m) {
        io("version", m.version, 1);
        io("role", m.role);
        const bool relay = m.role == Role::Relay;
        name(io, m.name, relay);
        io("nonce", m.nonce);
        io("proof", m.proof);
        if (hasPart(io, m.token, relay || io.has("token", true))) io("token", *m.token);
        if (hasPart(io, m.relay, relay)) relayFields(io, *m.relay);
    }
    static void fields(auto& io, MaybeConst<Welcome> auto& m) {
        io("proof", m.proof);
        io("member", m.member);
        name(io, m.name);
        if (hasPart(io, m.token, io.has("token", true))) io("token", *m.token);
        freeText(io, "software", m.software);
    }
    static void fields(auto& io, MaybeConst<Refused> auto& m) {
        io("code", m.code);
        freeText(io, "why", m.why);
    }
    template <class Io>
    static void fields(Io& io, MaybeConst<Ready> auto& m) {
        io("cores", m.cores, 1, 65535);
        io("gflops", m.gflops, 0);
        io("peer_port", m.peerPort);
        freeText(io, "software", m.software);
        io.optional("addresses", m.addresses);
        if constexpr (Io::reads)
            io.require("addresses",
                       m.addresses.size() <= Ready::kMaxAddresses &&
                           std::ranges::all_of(m.addresses, isNumericAddress),
                       "at most " + std::to_string(Ready::kMaxAddresses) + " numeric addresses");
        io.optional("physical_cores", m.processor.cores);
        if constexpr (Io::reads)
            io.require("physical_cores",
                       m.processor.cores.size() <= Ready::kMaxCores &&
                           std::ranges::adjacent_find(m.processor.cores, std::greater_equal()) ==
                               m.processor.cores.end(),
                       "at most " + std::to_string(Ready::kMaxCores) + " numbers in ascending order");
        io.optional("cpu_quota", m.processor.quota, 0, 65535);
        io.optional("thread_limit", m.processor.threadLimit, 0, 65535);
        io.optional("dynamic_teams", m.processor.dynamicTeams);
        io.optional("local_data", m.situation.hasLocalData);
        io.optional("tunnel", m.situation.tunnelled);
        io.optional("spare_core", m.situation.leavesACore);
        if (io.has("gpu", !m.situation.gpu.empty())) freeText(io, "gpu", m.situation.gpu);
    }
    static void fields(auto& io, MaybeConst<Rename> auto& m) { name(io, m.name); }
    static void fields(auto& io, MaybeConst<Leave> auto& m) { freeText(io, "why", m.why); }
    static void fields(auto& io, MaybeConst<Removed> auto& m) { freeText(io, "why", m.why); }
    static void fields(auto& io, MaybeConst<RosterEntry> auto& m) {
        io("member", m.member, 1);
        name(io, m.name);
        io("state", m.state);
        io("rank", m.rank);
        io("cores", m.cores);
        io("gflops", m.gflops, 0);
    }
    static void fields(auto& io, MaybeConst<Roster> auto& m) { io("members", m.members); }
    static void fields(auto& io, MaybeConst<ClockAsked> auto& m) {
        io("id", m.id);
        io("t0", m.t0);
        if (!hasPart(io, m.told, io.has("offset", true))) return;
        io("offset", m.told->offset);
        io("uncertainty", m.told->uncertainty, 0);
    }
    static void fields(auto& io, MaybeConst<ClockAnswered> auto& m) {
        io("id", m.id);
        io("t0", m.t0);
        io("t1", m.t1);
        io("t2", m.t2);
    }
    static void fields(auto& io, MaybeConst<Credit> auto& m) { io("bytes", m.bytes, 1); }
    static void fields(auto& io, MaybeConst<Want> auto& m) { sha256(io, m.sha256); }
    static void fields(auto& io, MaybeConst<BlobComes> auto& m) {
        sha256(io, m.sha256);
        io("id", m.id);
        io("bytes", m.bytes, 1);
    }
    static void fields(auto& io, MaybeConst<NoBlob> auto& m) {
        sha256(io, m.sha256);
        freeText(io, "why", m.why);
    }
    static void fields(auto& io, MaybeConst<Relayed> auto& m) { relayFields(io, m); }
    static void fields(auto& io, MaybeConst<Poll> auto& m) { Poll::fields(io, m); }
    static void fields(auto& io, MaybeConst<Vote> auto& m) { Vote::fields(io, m); }
    static void fields(auto& io, MaybeConst<PhoneState> auto& m) {
        io("id", m.id, 1);
        io("needs_digits", m.needsDigits);
        io("ready", m.ready);
        io("volunteers", m.volunteers);
        io.optional("digits", m.digits);
    }
    static void fields(auto& io, MaybeConst<LinkProgress> auto& m) {
        io("peer", m.peer, 0);
        io("lane", m.lane);
        io("sent", m.sent, 0);
        io("received", m.received, 0);
        io("bytes", m.bytes, 0);
        io("state", m.state);
    }
    static void fields(auto& io, MaybeConst<TransferSlice> auto& m) {
        constexpr std::int64_t kMax = 1'000'000'000'000;
        io("slice", m.slice, -kMax, kMax);
        io("peer", m.to, 0);
        io.optional("relayed", m.relayed);
        io.optional("received", m.received);
        io("bytes", m.counts.bytes, 0, kMax);
        io("active_us", m.counts.activeUs, 1, kMax);
        io.optional("backlog_bytes", m.counts.backlogBytes, 0, kMax);
        io.optional("backlog_us", m.counts.backlogUs, 0, kMax);
        io("segments", m.counts.segments, 0, kMax);
        io.optional("lost", m.counts.lost, -kMax, kMax);
    }
    static void fields(auto& io, MaybeConst<Progress> auto& m) {
        io("bytes", m.bytes, 0);
        if (hasPart(io, m.dataPercent, io.has("data_percent", true)))
            io("data_percent", *m.dataPercent, 0, 100);
        io("generation", m.generation);
        io("links", m.links);
        io.optional("transfers", m.transfers);
        io.optional("core_wait", m.coreWait, 0);
        io.optional("pulse", m.pulse, 0);
        io.optional("standstill", m.standstill, 0);
    }
    static void fields(auto&, MaybeConst<KeepWaiting> auto&) {}
};

}  // namespace

std::string_view nameOf(const ControlMessage& message) {
    return kTypes[message.index()];
}

std::string toText(const ControlMessage& message) {
    json::object object{{"type", nameOf(message)}};
    JsonWriterFor<WireFormat> writer(object);
    std::visit([&](const auto& m) { WireFormat::fields(writer, m); }, message);
    return json::serialize(object);
}

Result<ControlMessage> readControlMessage(std::string_view text, std::size_t mostBytes) {
    if (text.size() > mostBytes) {
        return Problem{"message",
                       std::to_string(text.size()) + " bytes, expected at most " + std::to_string(mostBytes)};
    }
    const JsonText read = readJson(text, kMostDepth);
    if (!read) return Problem{"message", "not JSON: " + read.error.message()};
    const json::object* object = read.value.if_object();
    if (!object) return Problem{"message", "expected a JSON object"};
    if (const auto key = repeatedKey(text))
        return Problem{"message", "key " + shown(json::value(*key)) + " is given twice"};
    const json::value* name = object->if_contains("type");
    if (!name) return Problem{"message: type", "missing"};
    const auto* type = name->is_string() ? std::ranges::find(kTypes, std::string_view(name->get_string()))
                                         : std::end(kTypes);
    if (type == std::end(kTypes)) return Problem{"message: type", shown(*name) + " is unknown"};

    auto message = alternativeAt<ControlMessage>(static_cast<std::size_t>(type - std::begin(kTypes)));
    std::string source(*type);
    Problems problems;
    JsonReaderFor<WireFormat> reader(*object, source, problems);
    reader("type", source);
    std::visit([&](auto& m) { WireFormat::fields(reader, m); }, message);
    reader.refuseOthers();
    if (const Poll* poll = std::get_if<Poll>(&message); poll && problems.empty())
        if (std::string why = whyInvalid(*poll); !why.empty()) problems.push_back({source, std::move(why)});
    if (problems.empty()) return message;
    constexpr std::size_t kMaxProblemBytes = 200;  // it quotes the sender, and goes into a log
    return Problem{problems.front().where, plainWords(problems.front().what, kMaxProblemBytes)};
}

std::string tidyName(std::string_view typed) {
    std::string name = plainWords(typed, typed.size());
    const std::size_t first = name.find_first_not_of(' ');
    if (first == std::string::npos) return "worker";
    name = plainWords(std::string_view(name).substr(first), kMostNameBytes);
    name.erase(name.find_last_not_of(' ') + 1);
    return name;
}

}  // namespace rondo::net
