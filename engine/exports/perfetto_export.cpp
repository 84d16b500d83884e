#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <unordered_set>
#include <utility>
#include <vector>

#include "engine/algorithms/large_transfer.h"
#include "engine/base/svg.h"
#include "engine/events/labels.h"
#include "engine/events/pass_messages.h"
#include "engine/exports/exported_shards.h"
#include "engine/exports/perfetto_format.h"
#include "engine/exports/run_export.h"
#include "engine/exports/span_name.h"
#include "engine/settings/outside_settings.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/origin_traits.h"

namespace rondo {

namespace perfetto {

namespace {

/// The annotations' names, numbered from 1.
enum class Note { Step = 1, MicroBatch, Bucket, Chunk, Peer, Bytes, WireBytes, Seconds, Factor };
constexpr auto kNotes = nameList("step", "micro_batch", "bucket", "chunk", "waits_for", "payload_bytes",
                                 "wire_bytes", "seconds", "factor");

// Tracks: one for the run, with one for each figure and for each rank below it, and those of a rank below
// that.
constexpr std::uint64_t kRun = 1, kNews = 2, kFirstFigure = 3, kFirstRank = 16;
enum class RankTrack : std::uint64_t { Group, Compute, Communication, Messages, Faults, Count };
constexpr auto kRankTracks = nameList("", "computation", "communication", "messages", "faults");
enum class Figure : std::uint64_t { TrainLoss, TestLoss, TestAccuracy, PayloadBytes };
constexpr auto namesOf(Figure) {
    return nameList("train_loss", "test_loss", "test_accuracy", "payload_bytes");
}

std::uint64_t trackOf(Rank rank, RankTrack which) {
    // Rank −1 never gets here: it stands for the run.
    return kFirstRank +
           static_cast<std::uint64_t>(rank.value) * static_cast<std::uint64_t>(RankTrack::Count) +
           static_cast<std::uint64_t>(which);
}

struct Slice {
    std::int64_t begin = 0, end = 0;
    std::int32_t step = kNone, microBatch = kNone, bucket = kNone, chunk = kNone, peer = kNone;
    Phase phase = Phase::Forward;
    bool fused = false, transferOnly = false;
    /// Sorts a lane so that a slice comes after the one that it lies in, and after an empty one beside it.
    auto key() const { return std::tuple(begin, end > begin, -end); }
};
/// An arrow's end at a slice of a lane.
struct ArrowEnd {
    std::size_t slice = 0;
    std::uint64_t arrow = 0;
};
struct SliceLane {
    std::vector<Slice> slices;
    std::vector<ArrowEnd> arrows;
};

class PerfettoExport final : public RunExport {
  public:
    PerfettoExport() {
        pbf_builder<Trace> trace(bytes_);
        pbf_builder<Packet> packet(trace, Trace::packet);
        packet.add_uint32(Packet::sequence, kSequence);
        packet.add_uint32(Packet::sequenceFlags, kNamesBegin | kNamesNeeded);
        pbf_builder<NewNames> names(packet, Packet::newNames);
        for (std::size_t i = 0; i < kNotes.size(); ++i) {
            pbf_builder<NewName> name(names, NewNames::annotations);
            name.add_uint64(NewName::number, i + 1);
            name.add_string(NewName::name, kNotes[i].data(), kNotes[i].size());
        }
    }

    void take(const Event& event) override {
        if (const auto* started = std::get_if<RunStarted>(&event))
            start(*started);
        else if (const auto* label = std::get_if<LabelDefined>(&event))
            labels_.push_back(*label);
        else if (const auto* span = std::get_if<Span>(&event))
            keep(*span);
        else if (const auto* message = std::get_if<Message>(&event))
            keep(*message);
        else if (const auto* step = std::get_if<StepCompleted>(&event))
            figure(Figure::TrainLoss, step->stamp, step->loss),
                figure(Figure::PayloadBytes, step->stamp, static_cast<double>(step->payloadBytes));
        else if (const auto* test = std::get_if<Evaluated>(&event))
            addEvaluation(*test);
        else if (const auto* fault = std::get_if<FaultHappened>(&event))
            mark(*fault);
        else if (const auto* notice = std::get_if<Notice>(&event))
            news(notice->stamp, notice->text);
        else if (const auto* world = std::get_if<WorldChanged>(&event); world && world->generation > 0)
            news(world->stamp, world->why);
    }

    void finish() override {
        for (auto& [track, lane] : lanes_)
            std::sort(lane.slices.begin(), lane.slices.end(),
                      [](const Slice& a, const Slice& b) { return a.key() < b.key(); });
        for (const Message& message : ofPasses_)
            if (!connectPasses(message)) markBothEnds(message);
        for (auto& [track, lane] : lanes_) write(track, lane);
        lanes_.clear();
    }

  private:
    void keep(const Span& span) {
        if (span.stamp.rank.value < 0) return;
        describe(span.stamp.rank);
        const auto which = span.lane == Lane::Compute ? RankTrack::Compute : RankTrack::Communication;
        lanes_[trackOf(span.stamp.rank, which)].slices.push_back(
            {span.begin.count(), std::max(span.begin, span.stamp.at).count(), span.step, span.microBatch,
             span.bucket, span.chunk, span.peer.value, span.phase, span.fused, span.transferOnly});
    }

    void keep(const Message& message) {
        if (message.from.value < 0 || message.to.value < 0) return;
        describe(message.from);
        describe(message.to);
        if (isOfPass(message))
            ofPasses_.push_back(message);
        else
            markBothEnds(message);
    }

    /// An arrow from the pass that sent the message to the one that needed it. False if one isn't recorded.
    bool connectPasses(const Message& message) {
        const auto from = lanes_.find(trackOf(message.from, RankTrack::Compute));
        const auto to = lanes_.find(trackOf(message.to, RankTrack::Compute));
        if (from == lanes_.end() || to == lanes_.end()) return false;
        const auto firstSince = [](const std::vector<Slice>& slices, Nanoseconds moment) {
            return std::partition_point(slices.begin(), slices.end(),
                                        [&](const Slice& one) { return one.begin < moment.count(); });
        };
        const std::vector<Slice>&sent = from->second.slices, &needed = to->second.slices;
        // Other steps needn't be searched: in a recording with gaps that would take long.
        const auto near = [&](const Slice& slice) {
            return slice.step == kNone || std::abs(std::int64_t{slice.step} - message.step) <= 1;
        };
        auto sender = firstSince(sent, message.begin);
        do {
            if (sender == sent.begin() || !near(*--sender)) return false;
        } while (!isSentBy(message, sender->phase, sender->step, sender->microBatch));
        auto receiver = firstSince(needed, message.stamp.at);
        for (;; ++receiver) {
            if (receiver == needed.end() || !near(*receiver)) return false;
            if (isPassOf(message, receiver->phase, receiver->step, receiver->microBatch)) break;
        }
        ++arrows_;
        from->second.arrows.push_back({static_cast<std::size_t>(sender - sent.begin()), arrows_});
        to->second.arrows.push_back({static_cast<std::size_t>(receiver - needed.begin()), arrows_});
        return true;
    }

    /// An arrow between two marks, when the message left and when it had arrived. It isn't drawn between the
    /// slices that these lie in: Perfetto has arrows point to the slice that began later, and ranks that
    /// exchange gradients begin in any order.
    void markBothEnds(const Message& message) {
        ++arrows_;
        const auto end = [&](Rank rank, Nanoseconds at, const char* words, Rank other) {
            const bool isNamed = shards_ && message.bucket >= 0;
            const std::uint64_t name = numberOf(
                isNamed ? shardWords_.insert(shards_->name(message.bucket) + ' ' + words).first->c_str()
                        : words,
                other.value);
            event(at, kInstant, trackOf(rank, RankTrack::Messages), name, [&](auto& mark) {
                mark.add_fixed64(TrackEvent::flow, arrows_);
                note(mark, Note::Bytes, message.payloadBytes);
                if (rank != message.from) return;  // the rest is found at the other end of the arrow
                if (message.wireBytes != message.payloadBytes) note(mark, Note::WireBytes, message.wireBytes);
                noteIndices(mark, message);
            });
        };
        end(message.from, message.begin, "to rank", message.to);
        end(message.to, message.stamp.at, "from rank", message.from);
    }

    /// Slices of a track must lie in each other or apart. Clocks that were corrected can make them overlap;
    /// then the earlier one is written shorter.
    void write(std::uint64_t track, SliceLane& lane) {
        std::sort(lane.arrows.begin(), lane.arrows.end(),
                  [](const ArrowEnd& a, const ArrowEnd& b) { return a.slice < b.slice; });
        auto arrow = lane.arrows.begin();
        std::vector<std::int64_t> open;
        const auto close = [&](std::int64_t at) {
            event(Nanoseconds{at}, kSliceEnds, track, 0, [](auto&) {});
            open.pop_back();
        };
        for (std::size_t i = 0; i < lane.slices.size(); ++i) {
            const Slice& slice = lane.slices[i];
            while (!open.empty() && (open.back() <= slice.begin || open.back() < slice.end))
                close(std::min(open.back(), slice.begin));
            const std::uint64_t name = numberOf(wordsFor(slice), slice.microBatch);
            event(Nanoseconds{slice.begin}, kSliceBegins, track, name, [&](auto& begin) {
                noteIndices(begin, slice);
                if (slice.peer != kNone) note(begin, Note::Peer, slice.peer);
                for (; arrow != lane.arrows.end() && arrow->slice == i; ++arrow)
                    begin.add_fixed64(TrackEvent::flow, arrow->arrow);
            });
            open.push_back(slice.end);
        }
        while (!open.empty()) close(open.back());
    }

    void start(const RunStarted& started) {
        describeRun(nameOfRun(started));
        shards_ = shardNamesOf(started);
        const auto spec = parseRecordedSpec(started.spec);
        origin_ = spec ? spec->origin : RunOrigin::BuiltIn;
        largeModel_ = spec && traitsOf(*spec).represented;
    }

    /// ZeRO's slices name their layer: "forward fc2", "all-gather fc2".
    std::string_view wordsFor(const Slice& slice) {
        const std::string_view phase = exportedName(slice.phase, slice.fused, slice.transferOnly);
        if (const auto transfer = largeTransferOf(slice.bucket); transfer && largeModel_)
            return nameOf(*transfer);
        if (const LabelDefined* label = labelOf(labels_, slice.bucket))
            return *shardWords_.insert(std::string(phase) + ' ' + labelText(*label)).first;
        if (!shards_ || slice.bucket < 0 || slice.phase == Phase::Wait) return phase;
        const std::string name = shards_->name(slice.bucket);
        return *shardWords_.insert(slice.phase == Phase::Synchronise ? name : std::string(phase) + ' ' + name)
                    .first;
    }

    void addEvaluation(const Evaluated& test) {
        figure(Figure::TestLoss, test.stamp, test.testLoss);
        if (!test.regression) return figure(Figure::TestAccuracy, test.stamp, test.testAccuracy);
        // Only the first evaluation shows that the run needs this track.
        const std::size_t track = namesOf(Figure{}).size();
        if (!std::exchange(hasR2Track_, true))
            describe(kFirstFigure + track, kRun, "test_r2", static_cast<int>(track) + 1, true);
        figure(static_cast<Figure>(track), test.stamp, test.score());
    }
    void figure(Figure which, const Stamp& stamp, double value) {
        if (!std::isfinite(value) ||
            !(which == Figure::TrainLoss ? mayHaveLoss(origin_) : hasTraffic(origin_)))
            return;
        describeRun("run");
        event(stamp.at, kValue, kFirstFigure + static_cast<std::uint64_t>(which), 0,
              [&](auto& point) { point.add_double(TrackEvent::value, value); });
    }

    void mark(const FaultHappened& fault) {
        if (fault.stamp.rank.value < 0) return;
        describe(fault.stamp.rank);
        const std::uint64_t name = numberOf(nameOf(fault.kind), fault.peer.value);
        event(fault.stamp.at, kInstant, trackOf(fault.stamp.rank, RankTrack::Faults), name, [&](auto& mark) {
            if (fault.step != kNone) note(mark, Note::Step, std::int64_t{fault.step} + 1);
            for (const auto& [name, value] :
                 {std::pair(Note::Seconds, fault.seconds), {Note::Factor, fault.factor}})
                if (std::isfinite(value)) {
                    pbf_builder<Annotation> annotation(mark, TrackEvent::annotation);
                    annotation.add_uint64(Annotation::nameNumber, static_cast<std::uint64_t>(name));
                    annotation.add_double(Annotation::real, value);
                }
        });
    }

    void news(const Stamp& stamp, std::string_view text) {
        describeRun("run");
        event(stamp.at, kInstant, kNews, 0,
              [&](auto& mark) { mark.add_string(TrackEvent::name, svg::plain(text)); });
    }

    /// Appends a packet with an event. `name`: a number of numberOf, or 0. `fill` adds the event's other
    /// fields; it must not append packets itself.
    template <class Fill>
    void event(Nanoseconds at, int type, std::uint64_t track, std::uint64_t name, const Fill& fill) {
        pbf_builder<Trace> trace(bytes_);
        pbf_builder<Packet> packet(trace, Trace::packet);
        // Clocks of other machines, once corrected, can show a time before the run.
        packet.add_uint64(Packet::timestamp,
                          static_cast<std::uint64_t>(std::max(at, Nanoseconds{0}).count()));
        packet.add_uint32(Packet::sequence, kSequence);
        packet.add_uint32(Packet::sequenceFlags, kNamesNeeded);
        pbf_builder<TrackEvent> event(packet, Packet::event);
        event.add_enum(TrackEvent::type, type);
        event.add_uint64(TrackEvent::track, track);
        if (name > 0) event.add_uint64(TrackEvent::nameNumber, name);
        fill(event);
    }

    static void note(pbf_builder<TrackEvent>& event, Note name, std::int64_t value) {
        pbf_builder<Annotation> annotation(event, TrackEvent::annotation);
        annotation.add_uint64(Annotation::nameNumber, static_cast<std::uint64_t>(name));
        annotation.add_int64(Annotation::whole, value);
    }
    void noteIndices(pbf_builder<TrackEvent>& event, const auto& item) const {
        if (item.step != kNone) note(event, Note::Step, std::int64_t{item.step} + 1);
        if (item.microBatch != kNone) note(event, Note::MicroBatch, item.microBatch);
        if (item.bucket != kNone && !shards_ && !largeModel_ && labels_.empty())
            note(event, Note::Bucket, item.bucket);
        if (item.chunk != kNone) note(event, Note::Chunk, item.chunk);
    }

    /// The number of the name "words index", or "words" without an index. A new name gets a packet, so this
    /// can't be called while another is being written. `words` must last.
    std::uint64_t numberOf(std::string_view words, std::int32_t index) {
        const auto [place, isNew] = names_.try_emplace({words.data(), index}, names_.size() + 1);
        if (!isNew) return place->second;
        std::string text(words);
        if (index != kNone) text += ' ' + std::to_string(index);
        pbf_builder<Trace> trace(bytes_);
        pbf_builder<Packet> packet(trace, Trace::packet);
        packet.add_uint32(Packet::sequence, kSequence);
        packet.add_uint32(Packet::sequenceFlags, kNamesNeeded);
        pbf_builder<NewNames> names(packet, Packet::newNames);
        pbf_builder<NewName> name(names, NewNames::events);
        name.add_uint64(NewName::number, place->second);
        name.add_string(NewName::name, text);
        return place->second;
    }

    void describe(std::uint64_t uuid, std::uint64_t parent, const std::string& name, std::int32_t place,
                  bool isFigure = false) {
        // Perfetto drops the values of a track without this message, even if it is empty.
        std::optional<std::string> counter;
        if (isFigure) counter.emplace();
        if (isFigure && name == nameOf(Figure::PayloadBytes))
            pbf_builder<CounterTrack>(*counter).add_enum(CounterTrack::unit, kUnitBytes);
        describeTrack(bytes_, uuid, parent, name, place, counter);
    }

    /// The first name counts.
    void describeRun(const std::string& name) {
        if (std::exchange(runDescribed_, true)) return;
        describe(kRun, 0, name, 0);
        describe(kNews, kRun, "notices", 0);
        for (std::size_t i = 0; i < namesOf(Figure{}).size(); ++i)
            describe(kFirstFigure + i, kRun, std::string(namesOf(Figure{})[i]), static_cast<int>(i) + 1,
                     true);
    }

    void describe(Rank rank) {
        if (!described_.insert(rank.value).second) return;
        describeRun("run");
        constexpr std::int32_t kAfterFigures = 8, kMostPlace = 1 << 30;
        const std::uint64_t group = trackOf(rank, RankTrack::Group);
        describe(group, kRun, "rank " + std::to_string(rank.value),
                 std::min(rank.value, kMostPlace) + kAfterFigures);
        for (std::size_t i = 1; i < kRankTracks.size(); ++i)
            describe(group + i, group, std::string(kRankTracks[i]), static_cast<int>(i));
    }

    bool runDescribed_ = false, largeModel_ = false;
    bool hasR2Track_ = false;
    RunOrigin origin_ = RunOrigin::BuiltIn;
    std::optional<ShardNames> shards_;
    std::vector<LabelDefined> labels_;
    std::unordered_set<std::string> shardWords_;  ///< keeps the words that `names_` points to
    std::unordered_set<std::int32_t> described_;
    std::map<std::pair<const char*, std::int32_t>, std::uint64_t> names_;
    std::map<std::uint64_t, SliceLane> lanes_;
    std::vector<Message> ofPasses_;
    std::uint64_t arrows_ = 0;
};

}  // namespace

}  // namespace perfetto

std::unique_ptr<RunExport> perfettoExport() {
    return std::make_unique<perfetto::PerfettoExport>();
}

}  // namespace rondo
