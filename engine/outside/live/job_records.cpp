#include "engine/outside/live/job_records.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>

#include "engine/base/json/read_json.h"
#include "engine/base/plain_words.h"
#include "engine/base/quantity.h"
#include "engine/base/result.h"

namespace rondo::live {

namespace {

constexpr std::int64_t kRecordVersion = 1, kMaxStepNumber = 1'000'000'000, kMaxCount = std::int64_t{1} << 53;
constexpr Micros kLatestTime = 3'000'000'000 * kSecond, kLongestStep = 100'000'000 * kSecond;
constexpr std::size_t kMaxStarts = 16, kMaxLaunchers = 16'384, kMaxNames = 4096, kMaxGroups = 4096,
                      kMaxSources = 16, kMaxStepEvents = 2048, kMaxRecentCalls = 256, kMaxTextBytes = 400,
                      kMaxErrorBytes = 6000, kMaxFrames = 64, kMaxNotices = 8;

struct DamagedRecord : std::exception {};

void expect(bool holds) {
    if (!holds) throw DamagedRecord();
}

/// The items of a JSON list, one after the other.
class RecordFields {
  public:
    explicit RecordFields(const boost::json::value& list) : items_(list.if_array()) { expect(items_); }

    bool hasMore() const { return next_ < items_->size(); }
    const boost::json::value& any() {
        expect(hasMore());
        return (*items_)[next_++];
    }
    bool skipsNull() {
        const bool isNull = hasMore() && (*items_)[next_].is_null();
        next_ += isNull ? 1 : 0;
        return isNull;
    }
    template <class Integer = std::int64_t>
    Integer integer(std::int64_t low, std::int64_t high) {
        const std::int64_t* value = any().if_int64();
        expect(value && *value >= low && *value <= high);
        return static_cast<Integer>(*value);
    }
    Micros time() { return integer(0, kLatestTime); }
    std::int32_t rank(std::int32_t lowest = 0) { return integer<std::int32_t>(lowest, kMaxWatchedRanks - 1); }
    RankPhase phase() { return integer<RankPhase>(0, static_cast<int>(RankPhase::Post)); }
    bool flag() {
        const bool* value = any().if_bool();
        expect(value);
        return *value;
    }
    std::string_view text() {
        const boost::json::string* value = any().if_string();
        expect(value);
        return *value;
    }
    std::string plainText() { return plainWords(text(), kMaxTextBytes); }
    RecordFields list(std::size_t maxItems) {
        const RecordFields inner(any());
        expect(inner.items_->size() <= maxItems);
        return inner;
    }

  private:
    const boost::json::array* items_;
    std::size_t next_ = 0;
};

ChannelId channelNamed(std::string_view name) {
    return std::hash<std::string_view>()(name);
}

void noteRecordAt(Liveness& writer, Micros at) {
    writer.isNews |= at > writer.recordedAt;
    writer.recordedAt = std::max(writer.recordedAt, at);
}

std::size_t eventsOf(const RecordedStep& step) {
    if (!step.detail) return 1;
    return 1 + step.detail->calls.size() + (step.detail->marks ? step.detail->marks->size() : 0);
}

/// How many phases and calls of its latest steps a rank keeps.
std::size_t eventBudgetOf(const RankProcess& process) {
    constexpr std::size_t kMaxJobEvents = 300'000;
    return kMaxJobEvents / static_cast<std::size_t>(std::max(8, process.world));
}

void addSighting(RankProcess& process, const Heartbeat& beat) {
    std::vector<Sighting>& all = process.sightings;
    if (all.size() >= eventBudgetOf(process) / 8) {
        for (std::size_t i = 0; i < all.size() / 2; ++i) all[i] = all[2 * i];
        all.resize(all.size() / 2);
    }
    all.push_back({beat.at, beat.phase, beat.site});
}

/// Thins like rondo_watch.py, but more for a large world or for a start that another has followed.
void thinSteps(RankProcess& process, bool isSuperseded) {
    constexpr std::int64_t kFirstSteps = 8, kMinLatestSteps = 8;
    constexpr std::size_t kSlowestSteps = 16;
    const int denseBits =
        std::min(11, 17 - static_cast<int>(std::bit_width(static_cast<unsigned>(process.world)))) -
        (isSuperseded ? 2 : 0);
    const auto isSampled = [denseBits](std::int64_t number) {
        const int bits = static_cast<int>(std::bit_width(static_cast<std::uint64_t>(number)));
        return number % (std::int64_t{1} << std::max(0, bits - denseBits)) == 0;
    };
    std::set<std::pair<Micros, std::int64_t>> slowest;
    for (const auto& [number, step] : process.steps) {
        if (number > kWarmUpSteps) slowest.emplace(step.length(), number);
        if (slowest.size() > kSlowestSteps) slowest.erase(slowest.begin());
    }
    const std::size_t budget = eventBudgetOf(process) / (isSuperseded ? kMaxStarts : 1);
    std::size_t events = 0;
    const std::int64_t last = process.lastStep();
    for (auto next = process.steps.end(); next != process.steps.begin();) {
        auto& [number, step] = *--next;
        events += eventsOf(step);
        if (events <= budget || number > last - kMinLatestSteps || number <= kFirstSteps ||
            slowest.contains({step.length(), number}))
            continue;
        step.detail.reset();
        if (!isSampled(number)) next = process.steps.erase(next);
    }
    process.addedSinceThinning = 0;
}

}  // namespace

/// A record changes nothing unless all of it is valid. Fields beyond those of version 1 are ignored.
class JobRecords::Parser {
  public:
    Parser(JobRecords& job, const boost::json::value& record) : job_(job), fields_(record) {}

    void read() {
        const std::string_view kind = fields_.text();
        if (kind == "rondo_watch") return readHeader();
        expect(job_.hasHeader_);
        if (kind == "now") return job_.endPass(fields_.time());
        if (kind == "launcher") return readLauncher();
        rank_ = fields_.integer<std::int32_t>(0, INT32_MAX);
        start_ = fields_.time();
        if (kind == "hello") return readHello();
        expect(rank_ < kMaxWatchedRanks);
        if (kind == "step") return readStep();
        if (kind == "beat") return readBeat();
        if (kind == "group") return readGroup();
        if (kind == "source") return readSource();
        if (kind == "exit") return readExit();
        if (kind == "death") return readDeath();
        if (kind == "arrival") return readArrival();
        if (kind == "notice") return readNotice();
        if (kind == "blind") return store(&RankProcess::missesCallsBecause, fields_.plainText());
        expect(kind == "profile");
        store(&RankProcess::profiledStep, fields_.integer(1, kMaxStepNumber));
    }

  private:
    RankProcess* process() { return job_.processOf(rank_, start_); }
    template <class Field>
    void store(Field RankProcess::*field, Field value) {
        if (RankProcess* own = process()) own->*field = std::move(value);
    }

    std::string_view nameIn(RecordFields& fields) {
        const std::string_view name = fields.text();
        if (const auto known = job_.names_.find(name); known != job_.names_.end()) return *known;
        if (job_.names_.size() >= kMaxNames) return {};
        return *job_.names_.insert(plainWords(name, kMaxTextBytes)).first;
    }
    Site siteIn(RecordFields& fields) { return {nameIn(fields), fields.integer<std::int32_t>(0, INT32_MAX)}; }

    RecordedCall callIn(RecordFields fields, Micros origin) {
        RecordedCall call;
        const std::string_view channel = fields.text();  // "GROUP" or "GROUP SENDER>RECEIVER TAG"
        call.channel = channelNamed(channel);
        call.group = channelNamed(channel.substr(0, channel.find(' ')));
        if (const std::size_t blank = channel.rfind(' '); blank != std::string_view::npos)
            std::from_chars(channel.data() + blank + 1, channel.data() + channel.size(), call.tag);
        call.number = fields.integer(0, kMaxCount);
        constexpr auto kKinds = namesOf(CallKind());
        const auto kind = std::ranges::find(kKinds, fields.text());
        expect(kind != kKinds.end());
        call.kind = static_cast<CallKind>(kind - kKinds.begin());
        call.peer = fields.rank(kNone);
        call.elements = fields.integer(0, kMaxCount);
        call.dtype = nameIn(fields);
        call.bytes = fields.integer(0, kMaxCount);
        call.site = siteIn(fields);
        // Another thread may post a call just before its step begins.
        call.begin = origin + std::max<Micros>(0, fields.integer(-kLongestStep, kLongestStep));
        if (!fields.skipsNull())
            call.end = std::max(call.begin, origin + fields.integer(-kLongestStep, kLongestStep));
        return call;
    }

    std::vector<RecordedCall> callsIn(RecordFields list, Micros origin) {
        std::vector<RecordedCall> calls;
        while (list.hasMore()) calls.push_back(callIn(RecordFields(list.any()), origin));
        return calls;
    }

    void readHeader() {
        const std::int64_t version = fields_.integer(1, kMaxCount);
        if (version > kRecordVersion)
            throw BadInput(Problem{"", "these records have version " + std::to_string(version) +
                                           ", which needs a later Rondo. Update Rondo, or record with the "
                                           "file that `rondo-cli follow --watcher` prints"});
        job_.hasHeader_ = true;
    }

    void readLauncher() {
        const Micros start = fields_.time(), at = fields_.time();
        const auto code = fields_.skipsNull() ? std::nullopt : std::optional(fields_.integer<int>(-255, 255));
        Launcher& launcher = job_.launchers_[start];
        noteRecordAt(launcher, at);
        if (code) launcher.exitCode = code;
        if (job_.launchers_.size() > kMaxLaunchers) job_.launchers_.erase(job_.launchers_.begin());
    }

    void readHello() {
        const auto world = fields_.integer<std::int32_t>(std::int64_t{rank_} + 1, INT32_MAX);
        fields_.integer(0, kMaxCount);  // Each node counts its own restarts.
        std::string host = fields_.plainText();
        const std::string_view script = nameIn(fields_);
        if (world > kMaxWatchedRanks)
            throw BadInput(Problem{"", "the job has " + groupedDigits(world) + " ranks, but at most " +
                                           groupedDigits(kMaxWatchedRanks) +
                                           " can be followed. Open traces of torch.profiler instead"});
        if (RankProcess* own = process()) {
            own->world = world;
            own->host = std::move(host);
            own->script = script;
            noteRecordAt(*own, start_);
        }
    }

    void readGroup() {
        const ChannelId group = channelNamed(fields_.text());
        std::vector<std::int32_t> members;
        for (RecordFields list = fields_.list(kMaxWatchedRanks); list.hasMore();)
            members.push_back(list.rank());
        std::ranges::sort(members);
        expect(std::ranges::adjacent_find(members) == members.end() &&
               (job_.groups_.size() < kMaxGroups || job_.groups_.contains(members)));
        if (RankProcess* own = process(); own && own->groups.size() < kMaxGroups)
            own->groups[group] = &*job_.groups_.insert(std::move(members)).first;
    }

    void readSource() {
        const std::string_view file = nameIn(fields_), text = fields_.text();
        if (job_.sources_.size() >= kMaxSources && !job_.sources_.contains(file)) return;
        if (Source& source = job_.sources_[file]; start_ >= source.start)
            source = {start_, std::string(text)};
    }

    double loss() {
        const boost::json::value& value = fields_.any();
        if (value.is_null()) return NAN;
        expect(value.is_number() || value == "diverged");
        return value.is_number() ? value.to_number<double>() : HUGE_VAL;
    }

    std::unique_ptr<const StepDetail> detailIn(RecordFields fields, const RecordedStep& step) {
        StepDetail detail;
        if (!fields.skipsNull()) {
            Micros offset = 0;
            detail.marks.emplace();
            for (RecordFields marks = fields.list(3 * kMaxStepEvents); marks.hasMore();) {
                RecordFields mark(marks.any());
                offset = std::clamp(mark.integer(-kLongestStep, kLongestStep), offset, step.length());
                detail.marks->push_back({step.begin + offset, mark.phase()});
            }
        }
        detail.calls = callsIn(fields.list(kMaxStepEvents), step.begin);
        return std::make_unique<const StepDetail>(std::move(detail));
    }

    Accounts accounts() {
        Accounts times;
        RecordFields list = fields_.list(4 * kAccounts);
        for (Micros& time : times) time = list.integer(0, kLongestStep);
        return times;
    }

    void readStep() {
        const std::int64_t number = fields_.integer(1, kMaxStepNumber);
        RecordedStep step;
        step.begin = fields_.integer(start_, start_ + kLongestStep);
        step.end = fields_.integer(step.begin, start_ + kLongestStep);
        step.loss = loss();
        if (!fields_.skipsNull()) step.detail = detailIn(RecordFields(fields_.any()), step);
        if (fields_.hasMore()) step.totals = StepTotals{accounts(), accounts()};
        RankProcess* own = process();
        if (!own) return;
        own->addedSinceThinning += eventsOf(step);
        noteRecordAt(*own, step.end);
        if (RecordedStep& known = own->steps[number]; !known.detail) known = std::move(step);
        if (own->addedSinceThinning > std::max(eventBudgetOf(*own), own->steps.size()))
            thinSteps(*own, false);
    }

    PostedState stateIn(RecordFields fields) {
        PostedState state;
        const boost::json::object* counts = fields.any().if_object();
        expect(counts && counts->size() <= kMaxGroups);
        for (const auto& entry : *counts) {
            expect(entry.value().is_int64());
            state.counts[channelNamed(entry.key())] = entry.value().get_int64();
        }
        state.recent = callsIn(fields.list(kMaxRecentCalls), start_);
        for (RecordFields list = fields.list(kMaxRecentCalls); list.hasMore();)
            state.awaited.push_back(list.integer<std::size_t>(0, std::ssize(state.recent) - 1));
        state.isCertain = fields.flag();
        if (!fields.hasMore()) return state;
        for (RecordFields list = fields.list(kMaxFrames); list.hasMore();) {
            RecordFields frame(list.any());
            state.stack.push_back({siteIn(frame), nameIn(frame)});
        }
        return state;
    }

    void readBeat() {
        Heartbeat beat;
        beat.at = fields_.integer(start_, start_ + kLongestStep);
        beat.progress = fields_.integer(0, kMaxCount);
        beat.stillFor = fields_.integer(0, kLongestStep);
        beat.phase = fields_.phase();
        beat.site = siteIn(fields_);
        beat.dropped = fields_.integer(0, kMaxCount / kMaxWatchedRanks);
        beat.onGpu = fields_.flag();
        auto state = fields_.skipsNull() ? std::nullopt : std::optional(stateIn(RecordFields(fields_.any())));
        if (fields_.hasMore()) {
            beat.skippedSteps = fields_.integer(0, kMaxStepNumber);
            beat.divergedLosses = fields_.integer(0, kMaxCount);
            beat.trainsAlone = fields_.flag();
        }
        RankProcess* own = process();
        if (!own || beat.at < own->beat.at) return;
        if (beat.at > own->beat.at) addSighting(*own, beat);
        own->beat = beat;
        noteRecordAt(*own, beat.at);
        if (!state) return;
        state->progress = beat.progress;
        own->state = std::move(state);
    }

    void readExit() {
        RankExit exit;
        exit.at = fields_.integer(start_, start_ + kLongestStep);
        if (!fields_.skipsNull()) exit.error = plainWords(fields_.text(), kMaxErrorBytes);
        exit.site = siteIn(fields_);
        if (fields_.hasMore()) exit.cameOutOfCall = fields_.flag();
        if (fields_.hasMore()) exit.code = fields_.integer(0, 255);
        if (RankProcess* own = process()) {
            noteRecordAt(*own, exit.at);
            own->exit = std::move(exit);
        }
    }

    void readDeath() {
        RankDeath death;
        death.at = fields_.integer(start_, start_ + kLongestStep);
        if (!fields_.skipsNull()) death.code = fields_.integer<int>(-255, 255);
        death.doing = fields_.integer<Account>(0, kAccounts - 1);
        death.lastCalls = callsIn(fields_.list(kMaxRecentCalls), start_);
        if (RankProcess* own = process()) {
            noteRecordAt(*own, death.at);
            own->death = std::move(death);
        }
    }

    void readArrival() {
        Arrival arrival{fields_.integer<std::int32_t>(1, INT32_MAX), fields_.plainText(), siteIn(fields_),
                        fields_.flag()};
        auto& all = job_.arrivals_;
        if (Arrival& known = all[{rank_, start_}]; !known.hasJoined) known = std::move(arrival);
        const auto first = all.lower_bound({rank_, 0});
        if (std::cmp_greater(std::distance(first, all.lower_bound({rank_ + 1, 0})), kMaxStarts))
            all.erase(first);
    }

    void readNotice() {
        std::string text = fields_.plainText();
        if (job_.notices_.size() < kMaxNotices) job_.notices_.insert(std::move(text));
    }

    JobRecords& job_;
    RecordFields fields_;
    std::int32_t rank_ = 0;
    Micros start_ = 0;
};

const RecordedStep* RankProcess::step(std::int64_t number) const {
    const auto found = steps.find(number);
    return found == steps.end() ? nullptr : &found->second;
}

std::string RankProcess::usualPlace(FunctionRef<bool(const Sighting&)> isChosen) const {
    std::map<std::pair<std::string_view, std::int32_t>, std::size_t> counts;
    std::size_t total = 0;
    for (const Sighting& one : sightings) {
        if (!isChosen(one)) continue;
        ++counts[{one.site.file, one.site.line}];
        ++total;
    }
    for (const auto& [site, count] : counts)
        if (count > 1 && 2 * count > total && !site.first.empty())
            return ", mostly at " + std::string(site.first) + ':' + std::to_string(site.second);
    return {};
}

const std::vector<std::int32_t>& RankProcess::membersOf(const RecordedCall& call) const {
    static const std::vector<std::int32_t> kUnknown;
    const auto found = groups.find(call.group);
    return found == groups.end() ? kUnknown : *found->second;
}

RankProcess* JobRecords::processOf(std::int32_t rank, Micros start) {
    const auto [place, isNew] = processes_.try_emplace({rank, start});
    if (!isNew) return &place->second;
    place->second.rank = rank;
    place->second.start = start;
    const auto first = processes_.lower_bound({rank, 0}), end = processes_.lower_bound({rank + 1, 0});
    if (place != first) thinSteps(std::prev(place)->second, true);
    if (static_cast<std::size_t>(std::distance(first, end)) <= kMaxStarts) return &place->second;
    RankProcess* kept = place == first ? nullptr : &place->second;
    processes_.erase(first);
    return kept;
}

void JobRecords::take(std::string_view line) {
    if (line.find_first_not_of(" \r") == std::string_view::npos) return;
    try {
        expect(line.size() <= kMaxRecordBytes);
        const JsonText record = readJson(line);
        Parser(*this, record.value).read();
    } catch (const DamagedRecord&) {
        if (hasHeader_) countDamagedLine();
    }
}

void JobRecords::endPass(Micros now) {
    now_ = now;
    const auto hear = [this](Liveness& writer) {
        if (std::exchange(writer.isNews, false))
            writer.heardAt = passes_ == 0 ? std::min(now_, writer.recordedAt) : now_;
    };
    for (auto& entry : processes_) hear(entry.second);
    for (auto& entry : launchers_) hear(entry.second);
    ++passes_;
}

}  // namespace rondo::live
