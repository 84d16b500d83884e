// simdjson parses whole documents only, so the list of events is cut into pieces between two events. A cut is
// guessed from the punctuation, and it was right if the piece parses.
#include "engine/outside/profiler/trace_stream.h"

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "engine/outside/profiler/event_names.h"
#include "engine/outside/profiler/json_repair.h"

namespace rondo::profiler {

namespace {

namespace dom = simdjson::dom;
using Lookup = simdjson::simdjson_result<dom::element>;

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr std::size_t kPieceBytes = 1 << 18, kMaxEventBytes = 1 << 24;
constexpr std::string_view kJsonBlanks = " \t\r\n";
constexpr Time kMaxTime = 3'000'000'000'000'000'000;  ///< the sum of three times still fits

std::string_view textIn(const Lookup& value) {
    std::string_view text;
    return value.get(text) == simdjson::SUCCESS ? text : std::string_view();
}

/// Some versions write numbers as strings.
std::int64_t countIn(const Lookup& value) {
    std::int64_t count = kNone;
    if (value.get(count) != simdjson::SUCCESS) {
        const std::string_view text = textIn(value);
        std::from_chars(text.data(), text.data() + text.size(), count);
    }
    return std::max<std::int64_t>(count, kNone);
}

std::optional<Time> microsecondsIn(dom::element value) {
    double number = 0;
    if (value.get(number) != simdjson::SUCCESS) {
        const std::string_view text = textIn(dom::element(value));
        if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
            return std::nullopt;
    }
    if (!(std::abs(number) * 1000 <= static_cast<double>(kMaxTime))) return std::nullopt;
    const auto whole = static_cast<Time>(number);  // a double cannot hold Unix nanoseconds
    return whole * 1000 + std::lround((number - static_cast<double>(whole)) * 1000);
}

std::uint64_t idIn(dom::element value) {
    return value.is_int64() ? static_cast<std::uint64_t>(value.get_int64().value_unsafe())
                            : std::hash<std::string_view>{}(textIn(dom::element(value)));
}

/// The elements of a shape such as [16, 512].
std::int64_t elementsIn(const Lookup& shape) {
    dom::array sizes;
    if (shape.get(sizes) != simdjson::SUCCESS) return kNone;
    double product = 1;
    for (dom::element size : sizes) product *= size.is_int64() ? size.get_double().value_unsafe() : NAN;
    return product >= 0 && product < 1e15 ? static_cast<std::int64_t>(product) : kNone;
}

class ParsedEvent final : public TraceEvent {
  public:
    bool isDamaged = false;  ///< a kernel without possible times

    /// False unless it is a complete event with its times.
    bool read(dom::object fields) {
        bool complete = false;
        std::optional<Time> start, duration;
        for (const auto [key, value] : fields) {
            const Lookup found{dom::element(value)};
            if (key == "ph") {
                complete = textIn(found) == "X";
                if (!complete) return false;
            } else if (key == "name") {
                name = textIn(found);
            } else if (key == "cat") {
                category = textIn(found);
            } else if (key == "ts") {
                start = microsecondsIn(value);
            } else if (key == "dur") {
                duration = microsecondsIn(value);
            } else if (key == "tid") {
                thread = idIn(value);
            } else if (key == "pid") {
                process = idIn(value);
                if (const std::string_view text = textIn(found); text.starts_with('['))
                    processLabel = text.substr(0, text.find(']') + 1);
            } else if (key == "args") {
                arguments_ = found;
            }
        }
        isDamaged =
            complete && (!start || !duration || *duration < 0) && categoryNamed(category) == Category::Kernel;
        if (!complete || !start || !duration || *duration < 0) return false;
        begin = *start;
        end = begin + *duration;
        return true;
    }

    std::int64_t argument(std::string_view key) const override { return countIn(arguments_[key]); }
    bool hasArgument(std::string_view key) const override {
        return arguments_[key].error() == simdjson::SUCCESS;
    }

    CommArguments commArguments() const override {
        const std::string_view dtype = textIn(arguments_["dtype"]);
        const std::int64_t peer =
            name.starts_with("c10d::") ? countIn(arguments_["Concrete Inputs"].at(2)) : kNone;
        return {.name = textIn(arguments_["Collective name"]),
                .group = textIn(arguments_["Process Group Name"]),
                .groupRanks = textIn(arguments_["Process Group Ranks"]),
                .dtype = dtype.empty() ? textIn(arguments_["Input type"].at(0)) : dtype,
                .elements = std::max(argument("In msg nelems"), argument("Out msg nelems")),
                .inputElements = elementsIn(arguments_["Input Dims"].at(0)),
                .groupSize = argument("Group size"),
                .sequence = argument("Seq"),
                .peerInGroup = peer,
                .source = argument("Src Rank"),
                .destination = argument("Dst Rank")};
    }

  private:
    Lookup arguments_{simdjson::NO_SUCH_FIELD};
};

class PieceReader {
  public:
    PieceReader(ByteSource read, FunctionRef<void(const TraceEvent&)> take) : read_(read), take_(take) {}

    std::optional<TraceHeader> run() {
        const std::size_t list = findList();
        if (list == kNowhere) return std::nullopt;
        const std::string before = text_.substr(0, list);
        text_.erase(0, list + 1);
        for (bool more = true; !listEnded_ && more && text_.size() < kMaxEventBytes;) {
            more = readMore();
            if (!more || !takePiece()) takeSingleEvents(!more);
        }
        header_.truncated = !listEnded_;
        if (const std::size_t open = before.find('{'); open != kNowhere) {
            header_.origin = 0;
            readMetadata(before.substr(open) + "0}");
            while (listEnded_ && text_.size() < kMaxEventBytes && readMore()) continue;
            if (listEnded_) readMetadata(R"({"traceEvents":0)" + text_);
        }
        return header_;
    }

  private:
    /// It reads more if much is left over, so that no text is scanned more than a few times.
    bool readMore() {
        const std::size_t kept = text_.size();
        text_.resize(kept + std::max(kPieceBytes, kept));
        text_.resize(kept + read_(std::span(text_).subspan(kept)));
        return text_.size() > kept;
    }

    std::size_t skipBlanks(std::size_t at) const { return text_.find_first_not_of(kJsonBlanks, at); }
    char markAt(std::size_t at) const { return at < text_.size() ? text_[at] : '\0'; }

    /// The bracket that opens the events: the value of traceEvents, or the whole document.
    std::size_t findList() {
        constexpr std::string_view kKey = "\"traceEvents\"", kByteOrderMark = "\xEF\xBB\xBF";
        while (text_.size() < kMaxEventBytes && readMore()) {
            const std::size_t first =
                skipBlanks(text_.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
            if (markAt(first) != '{') return markAt(first) == '[' ? first : kNowhere;
            if (const std::size_t list = text_.find('[', text_.find(kKey)); list != kNowhere) return list;
        }
        return kNowhere;
    }

    /// True if the brace at `at` is followed by another object, or by the end of a list.
    bool mayEndEvent(std::size_t at) const {
        const std::size_t next = skipBlanks(at + 1);
        if (markAt(next) != ',') return markAt(next) == ']';
        const std::size_t following = skipBlanks(next + 1);
        if (markAt(following) != '{') return markAt(following) == ']';
        const char first = markAt(skipBlanks(following + 1));
        return first == '"' || first == '}' || first == '\0';
    }

    std::size_t skipSeparators(std::size_t at) const { return text_.find_first_not_of(" \t\r\n,", at); }

    bool takePiece() {
        std::size_t last = text_.rfind('}');
        while (last != kNowhere && last > 0 && !mayEndEvent(last)) last = text_.rfind('}', last - 1);
        const std::size_t first = skipSeparators(0);
        if (last == kNowhere || !takeEvents(std::string_view(text_).substr(first, last + 1 - first)))
            return false;
        text_.erase(0, last + 1);
        return true;
    }

    bool takeEvents(std::string_view events) {
        piece_.reserve(events.size() + 2 + simdjson::SIMDJSON_PADDING);
        piece_.assign(1, '[').append(events).push_back(']');
        dom::array list;
        if (parser_.parse(piece_).get(list) != simdjson::SUCCESS) return false;
        for (const dom::element item : list) {
            dom::object fields;
            ParsedEvent event;
            if (item.get(fields) == simdjson::SUCCESS && event.read(fields)) take_(event);
            header_.skippedEvents += event.isDamaged ? 1 : 0;
        }
        return true;
    }

    void takeSingleEvents(bool isLastText) {
        std::size_t at = skipSeparators(0);
        while (at != kNowhere && markAt(at) != ']') {
            const std::size_t end = takeOneEvent(at, isLastText);
            if (end == kNowhere) break;
            at = skipSeparators(end);
        }
        listEnded_ = markAt(at) == ']';
        text_.erase(0, listEnded_ ? at + 1 : at);
    }

    /// Returns where the event ends; kNowhere if it needs more text.
    std::size_t takeOneEvent(std::size_t begin, bool isLastText) {
        constexpr std::size_t kMaxGuesses = 32;
        std::vector<std::size_t> ends;
        for (std::size_t at = text_.find('}', begin); at != kNowhere && ends.size() < kMaxGuesses;
             at = text_.find('}', at + 1)) {
            if (!mayEndEvent(at) && !(isLastText && skipSeparators(at + 1) == kNowhere)) continue;
            const std::string_view event = std::string_view(text_).substr(begin, at + 1 - begin);
            if (takeEvents(event) || takeEvents(repairJson(event))) return at + 1;
            ends.push_back(at + 1);
        }
        if (ends.empty() || (ends.size() < kMaxGuesses && !isLastText)) return kNowhere;
        ++header_.skippedEvents;
        return ends.front();
    }

    void readMetadata(const std::string& object) {
        Lookup root = parser_.parse(object);
        if (root.error() != simdjson::SUCCESS) root = parser_.parse(repairJson(object));
        const Lookup info = root["distributedInfo"];
        header_.rank = std::max(header_.rank, countIn(info["rank"]));
        header_.worldSize = std::max(header_.worldSize, countIn(info["world_size"]));
        if (const Time base = countIn(root["baseTimeNanoseconds"]); base > 0 && base < kMaxTime)
            header_.origin = base;
        if (header_.device.empty()) header_.device = textIn(root["deviceProperties"].at(0)["name"]);
        if (header_.host.empty()) header_.host = textIn(root["host_name"]);
        dom::array groups, ranks;
        if (info["pg_config"].get(groups) != simdjson::SUCCESS) return;
        for (const dom::element group : groups) {
            if (group["ranks"].get(ranks) != simdjson::SUCCESS) continue;
            auto& members = header_.groups[std::string(textIn(group["pg_name"]))];
            for (const dom::element rank : ranks) members.push_back(countIn(dom::element(rank)));
        }
    }

    const ByteSource read_;
    const FunctionRef<void(const TraceEvent&)> take_;
    dom::parser parser_;
    std::string text_, piece_;
    TraceHeader header_;
    bool listEnded_ = false;
};

}  // namespace

std::optional<TraceHeader> streamTrace(ByteSource read, FunctionRef<void(const TraceEvent&)> take) {
    return PieceReader(read, take).run();
}

}  // namespace rondo::profiler
