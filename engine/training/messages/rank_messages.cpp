#include "engine/training/messages/rank_messages.h"

#include "engine/base/byte_fields.h"
#include "engine/events/event.h"

namespace rondo {

// The largest value of the enum that travels; found by its type from the reader.
constexpr std::uint64_t lastOf(CommError::Kind) {
    return static_cast<std::uint64_t>(CommError::Kind::TimeOver);
}

namespace {

constexpr std::size_t kKeyBytes = 32;
/// The longest lists of items that are much larger in memory than encoded; without a limit a short message
/// could allocate a lot of memory.
constexpr std::size_t kMostNames = 10'000, kMostLinks = 65'536, kMostCounts = 1'000'000, kMostDims = 8;

template <class Io, class... T>
void all(Io& io, T&... values) {
    (io.value(values), ...);
}

/// A byte that says whether there is a value, then the value by `each`.
template <class Io, class T, class Each>
void optional(Io& io, T& part, Each each) {
    bool there = false;
    if constexpr (!Io::reads) there = part.has_value();
    io.value(there);
    if constexpr (Io::reads) {
        if (there) part.emplace();
    }
    if (part) each(*part);
}

/// A number of items of at least `itemBytes` each, then the items by `each`.
template <class Io, class T, class Each>
void list(Io& io, T& items, std::size_t itemBytes, std::size_t most, Each each) {
    if constexpr (Io::reads) {
        std::size_t n = io.length(itemBytes);
        if (n > most) n = io.fail("a list is longer than any run allows");
        // No reserve: memory grows only with what is really read.
        for (; n > 0 && !io.wrong; --n) each(items.emplace_back());
    } else {
        io.varint(items.size());
        for (auto& item : items) each(item);
    }
}

void faults(FieldWriter& io, const std::vector<FaultHappened>& all) {
    io.varint(all.size());
    std::vector<std::uint8_t> asBytes;
    std::vector<std::byte> event;
    for (const FaultHappened& fault : all) {
        event.clear();
        encode(Event(fault), event);
        asBytes.clear();
        for (const std::byte byte : event) asBytes.push_back(std::to_integer<std::uint8_t>(byte));
        io.value(asBytes);
    }
}
void faults(FieldReader& io, std::vector<FaultHappened>& all) {
    std::vector<std::uint8_t> asBytes;
    for (std::size_t n = io.length(1); n > 0 && !io.wrong; --n) {
        io.value(asBytes);
        if (io.wrong) return;
        std::span<const std::byte> rest = std::as_bytes(std::span(asBytes));
        const Result<Event> event = decode(rest);
        const auto* fault = event.ok() ? std::get_if<FaultHappened>(&*event) : nullptr;
        if (!fault || !rest.empty()) {
            io.fail("a fault entry is not a fault event");
            return;
        }
        all.push_back(*fault);
    }
}

void sentTo(FieldWriter& io, const std::map<Rank, LinkTraffic>& links) {
    io.varint(links.size());
    for (const auto& [to, traffic] : links)
        all(io, to, traffic.payloadBytes, traffic.wireBytes, traffic.messages);
}
void sentTo(FieldReader& io, std::map<Rank, LinkTraffic>& links) {
    std::size_t n = io.length(4);
    if (n > kMostLinks) n = io.fail("there are more links than any run allows");
    for (; n > 0 && !io.wrong; --n) {
        Rank to;
        LinkTraffic traffic;
        all(io, to, traffic.payloadBytes, traffic.wireBytes, traffic.messages);
        if (io.wrong) return;
        if (!links.empty() && to <= links.rbegin()->first) {
            io.fail("the links are not in order of rank");
            return;
        }
        links.emplace_hint(links.end(), to, traffic);
    }
}

// The fields of every message and of its parts in the order of the encoding, for writing and reading. Each
// list unpacks its struct, so that a new field doesn't compile until it is added here.

template <class Io>
void fields(Io& io, In<Io, RankFigures>& f) {
    auto& [firstStepBegan, lastStepEnded, phaseSeconds, transferSeconds, sent, struck, compression, errorSum,
           errorSteps, residentBytes, peakActivations, weightVersions, weightDelay, staleness, clockSpread,
           clients, judged, aggregators, epsilon, secureRounds, machinePrivacy, privateWorkers,
           trainedSamples, slowestStep] = f;
    all(io, firstStepBegan, lastStepEnded);
    for (auto& seconds : phaseSeconds) io.value(seconds);
    sentTo(io, sent);
    faults(io, struck);
    optional(io, compression, [&](auto& tally) {
        auto& [denseBytes, encodedBytes, error] = tally;
        all(io, denseBytes, encodedBytes, error);
    });
    all(io, errorSum, errorSteps, peakActivations, weightVersions, weightDelay);
    list(io, staleness, 1, kMostCounts, [&](auto& count) { io.value(count); });
    io.value(clockSpread);
    list(io, clients, 21, kMostCounts, [&](auto& client) {
        auto& [rounds, counted, bytesDown, bytesUp, messages, messagesDown, seconds, joules] = client;
        all(io, rounds, counted, bytesDown, bytesUp, messages, messagesDown, seconds, joules);
    });
    list(io, judged, 2, kMostCounts, [&](auto& updates) { all(io, updates.all, updates.leftOut); });
    const auto number = [&](auto& value) { io.value(value); };
    optional(io, epsilon, number);
    optional(io, transferSeconds, number);
    optional(io, residentBytes, number);
}
template <class Io>
void fields(Io& io, In<Io, RankState>& s) {
    auto& [stepsDone, floats, counts] = s;
    io.value(stepsDone);
    list(io, floats, 2, kMostNames, [&](auto& named) { all(io, named.first, named.second); });
    list(io, counts, 2, kMostNames, [&](auto& named) { all(io, named.first, named.second); });
}
template <class Io>
void fields(Io& io, In<Io, DataPlace>& d) {
    auto& [epoch, used] = d;
    all(io, epoch, used);
}
template <class Io>
void fields(Io& io, In<Io, PeerPlace>& p) {
    auto& [rank, host, port, key, dial] = p;
    all(io, rank, host, port, key, dial);
    if constexpr (Io::reads) {
        if (!io.wrong && key.size() != kKeyBytes) io.fail("a key is not 32 bytes long");
    }
}

template <class Io>
void fields(Io& io, In<Io, StepEnded>& m) {
    auto& [step, lossSum, samples, payloadBytes, firstBegan, ended, share, coreWait] = m;
    all(io, step, lossSum, samples, payloadBytes, firstBegan, ended);
    optional(io, share, [&](auto& part) {
        auto& [time, busy] = part;
        all(io, time, busy);
    });
    optional(io, coreWait, [&](auto& seconds) { io.value(seconds); });
}
template <class Io>
void fields(Io& io, In<Io, StepsSkipped>& m) {
    auto& [first, next] = m;
    all(io, first, next);
}
template <class Io>
void fields(Io& io, In<Io, WaitingForStep>& m) {
    auto& [step] = m;
    io.value(step);
}
template <class Io>
void fields(Io& io, In<Io, ReadyForEvaluation>& m) {
    auto& [stepsDone, weights] = m;
    all(io, stepsDone, weights);
}
template <class Io>
void fields(Io& io, In<Io, RankEnded>& m) {
    auto& [figures, weights] = m;
    fields(io, figures);
    io.value(weights);
}
template <class Io>
void fields(Io& io, In<Io, FiguresSoFar>& m) {
    auto& [figures] = m;
    fields(io, figures);
}
template <class Io>
void fields(Io& io, In<Io, RankFailed>& m) {
    auto& [lost, why, figures] = m;
    optional(io, lost, [&](auto& kind) { io.value(kind); });
    io.value(why);
    fields(io, figures);
}
template <class Io>
void fields(Io& io, In<Io, StateAtEnd>& m) {
    auto& [generation, state, figures] = m;
    io.value(generation);
    fields(io, state);
    fields(io, figures);
}

template <class Io>
void fields(Io& io, In<Io, StateSaved>& m) {
    auto& [state, figures] = m;
    fields(io, state);
    fields(io, figures);
}

template <class Io>
void fields(Io& io, In<Io, InferenceResponse>& m) {
    auto& [batch, arrived, began, ended, computed, answers] = m;
    all(io, batch, arrived, began, ended, computed, answers);
}

template <class Io>
void fields(Io& io, In<Io, SampleShape>& m) {
    auto& [dims, classes, positions] = m;
    list(io, dims, 1, kMostDims, [&](auto& length) { io.value(length); });
    all(io, classes, positions);
}

template <class Io>
void fields(Io& io, In<Io, BeginWorld>& m) {
    auto& [run, generation, rank, spec, ranksHere, runBegan, stoodStill, firstStep, plannedSteps, data, shape,
           dataSha256, peers, glooStore, wantsSamples, keepsState, state, normalisation, schema] = m;
    all(io, run, generation, rank, spec, ranksHere, runBegan, stoodStill, firstStep, plannedSteps);
    fields(io, data);
    fields(io, shape);
    io.value(dataSha256);
    // Rank, two texts, port and dial; the key alone is longer than that.
    list(io, peers, 5 + kKeyBytes, kMostLinks, [&](auto& peer) { fields(io, peer); });
    all(io, glooStore, wantsSamples, keepsState);
    optional(io, state, [&](auto& given) { fields(io, given); });
    for (auto* values : {&normalisation.mean, &normalisation.std})
        list(io, *values, 8, kMostDims, [&](auto& value) { io.value(value); });
    io.value(schema);
}
template <class Io>
void fields(Io& io, In<Io, AllowSteps>& m) {
    auto& [upTo, end, stoodStill] = m;
    all(io, upTo, end, stoodStill);
}
template <class Io>
void fields(Io& io, In<Io, EvaluationOver>& m) {
    auto& [stoodStill] = m;
    io.value(stoodStill);
}
template <class Io>
void fields(Io& io, In<Io, ApplyFault>& m) {
    auto& [command] = m;
    io.value(command);
}
template <class Io>
void fields(Io& io, In<Io, EndWorld>& m) {
    auto& [generation, wantsFloats, why] = m;
    all(io, generation, wantsFloats, why);
}

template <class Io>
void fields(Io& io, In<Io, SaveState>& m) {
    auto& [border] = m;
    io.value(border);
}
template <class Io>
void fields(Io& io, In<Io, InferenceRequest>& m) {
    auto& [batch, samples, slowness, stoodStill, pixels, values] = m;
    all(io, batch, samples, slowness, stoodStill, pixels, values);
}
template <class Io>
void fields(Io& io, In<Io, StallInference>& m) {
    auto& [until, forgets] = m;
    all(io, until, forgets);
}

/// Bytes of all float arrays, nearly the whole length of a long message.
std::size_t floatBytes(const std::vector<float>& floats) {
    return floats.size() * sizeof(float);
}
std::size_t floatBytes(const RankState& state) {
    std::size_t bytes = 0;
    for (const auto& [name, floats] : state.floats) bytes += floatBytes(floats);
    return bytes;
}
template <class Message>
std::size_t floatBytes(const Message& m) {
    if constexpr (requires { m.weights; }) {
        return floatBytes(m.weights);
    } else if constexpr (requires { m.pixels; }) {
        return m.pixels.size() + floatBytes(m.values);
    } else if constexpr (std::same_as<Message, StateAtEnd> || std::same_as<Message, StateSaved>) {
        return floatBytes(m.state);
    } else if constexpr (std::same_as<Message, BeginWorld>) {
        return m.state ? floatBytes(*m.state) : 0;
    } else {
        return 0;
    }
}

template <class Variant>
void encodeAny(const Variant& message, std::vector<std::byte>& out) {
    constexpr std::size_t kRest = 4096;  // of the other fields; nearly always enough
    const std::size_t floats = std::visit([](const auto& m) { return floatBytes(m); }, message);
    if (floats > 0) out.reserve(out.size() + floats + kRest);
    FieldWriter writer(out);
    writer.varint(message.index());
    std::visit([&](const auto& m) { fields(writer, m); }, message);
}

template <class Variant, std::size_t Type = 0>
Variant emptyOf(std::size_t type) {
    if constexpr (Type + 1 < std::variant_size_v<Variant>) {
        if (type != Type) return emptyOf<Variant, Type + 1>(type);
    }
    return Variant(std::in_place_index<Type>);
}

template <class Variant>
Result<Variant> decodeAny(std::span<const std::byte> bytes, const char* where) {
    if (bytes.empty()) return Problem{where, "empty"};
    const auto type = std::to_integer<std::size_t>(bytes.front());
    if (type >= std::variant_size_v<Variant>) {
        return Problem{where, "type " + std::to_string(type) + " is unknown, expected 0 to " +
                                  std::to_string(std::variant_size_v<Variant> - 1)};
    }
    Variant message = emptyOf<Variant>(type);
    FieldReader reader(bytes.subspan(1));
    std::visit([&](auto& m) { fields(reader, m); }, message);
    if (!reader.wrong && !reader.rest().empty()) reader.fail("extra bytes follow the last field");
    if (reader.wrong) return Problem{std::string(where) + " of type " + std::to_string(type), reader.wrong};
    return message;
}

}  // namespace

void encode(const RankReport& message, std::vector<std::byte>& out) {
    encodeAny(message, out);
}
void encode(const RankCommand& message, std::vector<std::byte>& out) {
    encodeAny(message, out);
}
Result<RankReport> decodeRankReport(std::span<const std::byte> bytes) {
    return decodeAny<RankReport>(bytes, "rank message");
}
Result<RankCommand> decodeRankCommand(std::span<const std::byte> bytes) {
    return decodeAny<RankCommand>(bytes, "rank command");
}

}  // namespace rondo
