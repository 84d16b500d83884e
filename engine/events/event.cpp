#include "engine/events/event.h"

#include "engine/base/byte_fields.h"

namespace rondo {

Event::Event() noexcept = default;
Event::Event(const Event&) = default;
Event::Event(Event&&) noexcept = default;
Event& Event::operator=(const Event&) = default;
Event& Event::operator=(Event&&) noexcept = default;
Event::~Event() = default;
bool Event::operator==(const Event& other) const {
    return static_cast<const AnyEvent&>(*this) == other;
}

const EventFacts& factsOf(const Event& event) {
    return std::visit([](const auto& e) -> const EventFacts& { return e.facts; }, event);
}

const Stamp& stampOf(const Event& event) {
    return std::visit([](const auto& e) -> const Stamp& { return e.stamp; }, event);
}

Stamp& stampOf(Event& event) {
    return std::visit([](auto& e) -> Stamp& { return e.stamp; }, event);
}

namespace {

/// The types whose readers know where each ends. The others say how long they are, so that they
/// can be skipped.
constexpr std::size_t kTypesWithoutLength = 22;
/// The types of an Evaluated that has regression scores, or an AUC.
constexpr std::size_t kRegressionEvaluated = 120, kBinaryEvaluated = 121;
static_assert(kEventTypes <= kRegressionEvaluated);

std::size_t storedTypeOf(const Event& event) {
    const auto* evaluated = std::get_if<Evaluated>(&event);
    if (evaluated && evaluated->regression) return kRegressionEvaluated;
    return evaluated && evaluated->auc ? kBinaryEvaluated : event.index();
}

// What the `fields` of events take to write and to read them (byte_fields.h).

class EventWriter : public FieldWriter {
  public:
    using FieldWriter::FieldWriter;
    void operator()(const auto&... values) { (one(values), ...); }
    void since(int /*version*/, const auto&... values) { (one(values), ...); }

  private:
    void one(const auto& field) { value(field); }
    void one(const std::vector<std::uint32_t>& array) {
        varint(array.size());
        for (const std::uint32_t element : array) value(element);
    }
    void one(const Stamp& stamp) { (*this)(stamp.run, stamp.rank, stamp.sequence, stamp.at); }
};

class EventReader : public FieldReader {
  public:
    EventReader(std::span<const std::byte> bytes, int version) : FieldReader(bytes), version_(version) {}
    void operator()(auto&... values) { (one(values), ...); }
    /// Fields that a stream has only from some number of the format on.
    void since(int version, auto&... values) {
        if (version_ >= version) (one(values), ...);
    }

  private:
    void one(auto& field) { value(field); }
    void one(std::vector<std::uint32_t>& array) {
        array.resize(length(1));
        for (std::uint32_t& element : array) value(element);
    }
    void one(Stamp& stamp) { (*this)(stamp.run, stamp.rank, stamp.sequence, stamp.at); }
    const int version_;
};

}  // namespace

void encode(const Event& event, std::vector<std::byte>& out) {
    EventWriter writer(out);
    const std::size_t type = storedTypeOf(event);
    writer.varint(type);
    const auto fieldsInto = [&](EventWriter& io) {
        std::visit([&](const auto& e) { e.fields(io, e); }, event);
    };
    if (type < kTypesWithoutLength) return fieldsInto(writer);
    std::vector<std::byte> fields;
    {
        EventWriter measured(fields);
        fieldsInto(measured);
    }
    writer.varint(fields.size());
    writer.flush();
    out.insert(out.end(), fields.begin(), fields.end());
}

Result<Event> decode(std::span<const std::byte>& bytes, int version) {
    if (bytes.empty()) return Problem{"event", "the data ends where an event should begin"};
    const auto type = std::to_integer<std::size_t>(bytes.front());
    const bool known = type < kEventTypes || type == kRegressionEvaluated || type == kBinaryEvaluated;
    std::span<const std::byte> fields = bytes.subspan(1), next;
    if (type >= kTypesWithoutLength) {
        FieldReader length(fields);
        const std::size_t size = length.length(1);
        fields = length.rest().first(size);
        next = length.rest().subspan(size);
    }
    EventReader reader(fields, version);
    Event event = EventsDropped{};
    if (type == kRegressionEvaluated) event = Evaluated{.regression = RegressionScores()};
    if (type == kBinaryEvaluated) event = Evaluated{.auc = 0.0};
    if (type < kEventTypes) static_cast<AnyEvent&>(event) = alternativeAt<AnyEvent>(type);
    if (known)
        std::visit([&](auto& e) { e.fields(reader, e); }, event);
    else
        reader(stampOf(event));
    if (reader.wrong && known) return Problem{"event of type " + std::to_string(type), reader.wrong};
    if (reader.wrong)
        return Problem{"event", "type " + std::to_string(type) + " is unknown, expected 0 to " +
                                    std::to_string(kEventTypes - 1)};
    bytes = type < kTypesWithoutLength ? reader.rest() : next;
    return event;
}

}  // namespace rondo
