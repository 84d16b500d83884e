#pragma once

#include <QByteArray>
#include <QObject>
#include <QString>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <type_traits>
#include <variant>
#include <vector>

#include "engine/estimate/predict.h"
#include "engine/events/event.h"
#include "engine/model/resolved_run.h"
#include "engine/results/rank_places.h"
#include "engine/results/report.h"
#include "ui/run/store/client_history.h"
#include "ui/run/store/link_history.h"
#include "ui/run/store/serving_history.h"
#include "ui/run/store/span_lane.h"
#include "ui/run/store/step_history.h"
#include "ui/run/store/trust_history.h"

namespace rondo::ui {

class ClientLanes;

/// How much of a run is remembered. When a limit is reached, the older half is forgotten; notices, faults and
/// changes of the world are refused from there on, so that their places stay valid.
struct Remembered {
    std::size_t spans = 4'000'000;  ///< of all lanes together, 32 bytes each
    std::size_t steps = 500'000;
    std::size_t events = 65'536;  ///< of any other kind
    std::size_t notices = 4'096;
};

template <class Kind, class... All>
constexpr std::size_t placeAmong(const std::variant<All...>*) {
    std::size_t place = 0;
    (void)((std::is_same_v<Kind, All> || (++place, false)) || ...);
    return place;
}
/// The index that a kind of event has in the variant Event.
template <class Kind>
inline constexpr std::size_t kKindIndex = placeAmong<Kind>(static_cast<const Event*>(nullptr));

template <class Variant>
struct ListsOf;
template <class... All>
struct ListsOf<std::variant<All...>> {
    using Type = std::tuple<std::vector<All>...>;
};

/// Everything the window shows of one run, built from its events alone, so that a replayed run looks as a
/// live one did. An event that only has to be kept needs no line here: `all<Kind>()` holds it, and
/// `Changes::has<Kind>()` says when one came. Applying a batch costs in proportion to the batch. Thread: GUI
/// only.
class RunStore final : public QObject {
    Q_OBJECT
  public:
    /// What a batch changed; a view repaints only for what it shows.
    struct Changes {
        bool reset = false;       ///< another run, or none: everything shown before is gone
        bool state = false;       ///< the run was paused, ended, interrupted …
        std::uint64_t kinds = 0;  ///< a bit for each kind of event that came

        /// An event of one of these kinds came: `changes.has<Span, Message>()`.
        template <class... Kinds>
        bool has() const {
            return ((kinds >> kKindIndex<Kinds> & 1u) || ...);
        }
        template <class Kind>
        void add() {
            kinds |= std::uint64_t{1} << kKindIndex<Kind>;
        }
    };

    explicit RunStore(QObject* parent = nullptr, const Remembered& most = {});

    /// A RunStarted in the batch forgets the run before. Emits changed() once.
    void apply(std::span<const Event> batch);
    void clear();
    /// No more events of this run will come, although no RunEnded has: its process died, or its recording is
    /// cut off.
    void interrupt();

    bool hasRun() const { return run_.started.has_value(); }
    const RunStarted* started() const { return run_.started ? &*run_.started : nullptr; }
    /// Defaults when there is no run or its settings can't be read.
    const RunSpec& spec() const { return run_.resolved.spec(); }
    const ResolvedRun& resolved() const { return run_.resolved; }
    const Prediction& prediction() const { return run_.prediction; }
    /// Of the workers and speeds at that time, if the run has simulated them again; otherwise null.
    const Prediction* renewedPredictionAt(double seconds) const;
    RunState state() const { return run_.state; }
    bool interrupted() const { return run_.interrupted; }
    /// The run ended or was interrupted: nothing on the screen moves any more.
    bool over() const { return run_.interrupted || isFinal(run_.state); }
    QString stateDetail() const { return run_.stateDetail; }
    int workers() const { return run_.places.workers(); }  ///< at the beginning
    /// All ranks in this store are numbered by these places.
    const RankPlaces& places() const { return run_.places; }
    bool virtualTime() const { return run_.started && run_.started->virtualTime; }
    double duration() const { return run_.duration; }  ///< run seconds of the latest event
    /// Run seconds up to which the latest step is known, finished or not.
    double reached() const;

    /// All events of a kind, in the order in which they came; of more than `Remembered::events` the latest.
    template <class Kind>
    const std::vector<Kind>& all() const {
        return std::get<std::vector<Kind>>(run_.events);
    }
    /// Their number, with the forgotten ones.
    template <class Kind>
    quint64 ever() const {
        return run_.told[kKindIndex<Kind>];
    }
    const std::vector<Evaluated>& evaluations() const { return all<Evaluated>(); }
    quint64 evaluationsEver() const { return ever<Evaluated>(); }
    const std::vector<FaultHappened>& faults() const { return all<FaultHappened>(); }
    const std::vector<Notice>& notices() const { return all<Notice>(); }
    /// The ranks that trained together, from the first world on.
    const std::vector<WorldChanged>& worlds() const { return all<WorldChanged>(); }
    const std::vector<Message>& messages() const { return all<Message>(); }
    quint64 messagesEver() const { return run_.messagesEver; }  ///< with forgotten ones
    /// The latest steps: all of a run of up to 500,000.
    const std::vector<StepPoint>& steps() const { return run_.steps.points(); }
    const StepHistory& stepHistory() const { return run_.steps; }
    /// How many gradients were so many updates old when a server applied them; those of kMostStaleness and
    /// more are counted together.
    const std::vector<quint64>& staleness() const { return run_.staleness; }
    static constexpr std::int64_t kMostStaleness = 4095;
    /// Of a federated run; without clients in others.
    const ClientHistory& clients() const { return run_.clients; }
    const RunSigns& signs() const { return run_.signs; }
    /// Who lies, and what became of each update. Empty where updates aren't compared.
    const TrustHistory& trust() const { return run_.trust; }
    /// Of a run that answers requests; empty in others.
    const ServingHistory& serving() const { return run_.serving; }
    const std::optional<DecisionBoundary>& boundary() const { return run_.boundary; }
    const std::optional<DataPreview>& preview() const { return run_.preview; }
    /// Lanes in drawing order: rank 0 compute, rank 0 communication (if it has spans), rank 1 compute …
    const std::vector<SpanLane>& lanes() const { return run_.lanes; }
    /// This run with a rank for each of its clients, if its ranks host them (ClientLanes); else this store.
    /// It lives until the next reset.
    const RunStore& byClient() const;
    bool ranksAreClients() const { return ranksAreClients_; }  ///< true for such a copy
    const std::map<LinkId, LinkCounter>& links() const { return run_.links; }
    /// The two ends can't reach each other, and the host passes their messages on.
    bool isRelayed(LinkId link) const;
    const LinkCapacities& capacities() const { return run_.capacities; }
    const LinkHistory& linkHistory() const { return run_.linkHistory; }

    /// Some span of this run was in this phase.
    bool hadPhase(Phase phase) const { return run_.phases >> static_cast<int>(phase) & 1u; }
    /// Backward passes of this run are split into the part for the input and the part for the weights.
    bool splitBackward() const { return run_.splitBackward; }

    /// Synchronise spans include waiting, as in some recordings. Otherwise they are
    /// transfers.
    bool transferIncludesWaiting() const { return run_.transferIncludesWaiting; }

    quint64 eventsSeen() const { return run_.eventsSeen; }
    quint64 eventsDropped() const { return run_.eventsDropped; }
    bool ended() const { return run_.ended; }                 ///< RunEnded has come, with hasRun() or without
    const QByteArray& report() const { return run_.report; }  ///< JSON text; empty until the run ended
    /// report(), parsed. A real job that is being followed has one before it ends.
    const std::optional<Report>& result() const { return run_.result; }

  Q_SIGNALS:
    void changed(const rondo::ui::RunStore::Changes& changes);

  private:
    friend class ClientLanes;
    struct OfRank {
        int lanes[2] = {kNone, kNone};  ///< indices in `lanes`, by Lane
    };
    /// All that is forgotten when another run starts.
    struct OfRun {
        explicit OfRun(std::size_t mostSteps) : steps(mostSteps) {}

        std::optional<RunStarted> started;
        ResolvedRun resolved;
        Prediction prediction;
        RunState state = RunState::Preparing;
        QString stateDetail;
        bool ended = false, interrupted = false;
        QByteArray report;
        std::optional<Report> result;

        ListsOf<AnyEvent>::Type events;
        std::array<quint64, kEventTypes> told{};  ///< events of each kind, with forgotten ones
        quint64 eventsSeen = 0, eventsDropped = 0, messagesEver = 0;
        std::optional<DecisionBoundary> boundary;
        std::optional<DataPreview> preview;
        std::vector<quint64> staleness;
        ClientHistory clients;
        ServingHistory serving;
        TrustHistory trust;
        RunSigns signs;
        StepHistory steps;

        RankPlaces places;
        std::vector<OfRank> ranks;  ///< by rank
        std::vector<SpanLane> lanes;
        std::shared_ptr<ClientLanes> clientLanes;
        std::size_t spans = 0;     ///< in all lanes
        std::uint32_t phases = 0;  ///< a bit for each
        bool splitBackward = false, transferIncludesWaiting = false;

        std::map<LinkId, LinkCounter> links;
        struct RenewedPrediction {
            std::size_t worlds = 0;  ///< that had begun
            double seconds = 0;
            Prediction prediction;
        };
        std::vector<RenewedPrediction> renewed;
        std::set<LinkId> relayed;  ///< of the present world, from the lower rank to the higher
        LinkCapacities capacities;
        LinkHistory linkHistory;

        double duration = 0;
        std::optional<double> firstWork;  ///< of a real run: when its workers were up and began to compute
        double openStepEnd = 0;           ///< latest end of the spans of the step that is not finished
    };

    /// Keeps the event and nothing else: what most kinds need.
    template <class Kind>
    void take(const Kind& event, Changes& changes);
    void take(const RunStarted& event, Changes& changes);
    void take(const RunStateChanged& event, Changes& changes);
    void take(const RunEnded& event, Changes& changes);
    void take(const ReportUpdated& event, Changes& changes);
    void take(const Notice& event, Changes& changes);
    void take(const DecisionBoundary& event, Changes& changes);
    void take(const DataPreview& event, Changes& changes);
    void take(const ModelAnswered& event, Changes& changes);
    void take(const ModelExamined& event, Changes& changes);
    void take(const PictureGuessed& event, Changes& changes);
    void take(const Span& event, Changes& changes);
    void take(const Message& event, Changes& changes);
    void take(const StepCompleted& event, Changes& changes);
    void take(const EventsDropped& event, Changes& changes);
    void take(const GradientApplied& event, Changes& changes);
    void take(const FaultHappened& event, Changes& changes);
    void take(const WorldChanged& event, Changes& changes);
    void take(const RouteChosen& event, Changes& changes);
    void take(const ClassMeasured& event, Changes& changes);
    void take(const ClientsDescribed& event, Changes& changes);
    void take(const ClientReturned& event, Changes& changes);
    void take(const LiarsDescribed& event, Changes&) { run_.trust.take(event); }
    void take(const UpdatesJudged& event, Changes&) { run_.trust.take(event); }
    void take(const ServingMeasured& event, Changes&) { run_.serving.take(event); }
    void take(const WorkersPlaced& event, Changes& changes);
    void take(const MemberChanged& event, Changes& changes);
    void take(const RoomChanged&, Changes&) {}    // RoomStore has it
    void take(const PhonesChanged&, Changes&) {}  // RoomKeeper has these three
    void take(const RespondentsChanged&, Changes&) {}
    void take(const VoteCast&, Changes&) {}

    template <class Kind>
    std::vector<Kind>& listOf() {
        return std::get<std::vector<Kind>>(run_.events);
    }
    void forget();
    /// Lets the diagnosis call workers by their numbers, where those differ from their places.
    void nameWorkers();
    void forgetOldSpans();
    SpanLane& laneOf(int rank, Lane lane);
    OfRank& dataOf(int rank);

    const Remembered most_;
    OfRun run_;
    bool ranksAreClients_ = false;
    /// Those of the run before, which views refer to until they hear of the reset.
    std::shared_ptr<ClientLanes> formerClientLanes_;
};

/// Steps of an epoch, counted up to the end of the first epoch that is known; before that computed from the
/// settings, else the number of known steps. At least 1. O(log steps).
double stepsPerEpoch(const RunStore& store);

/// Of a run that answers requests: the figures of its report, before there is one those so far. Empty in
/// other runs, and before its first figures.
std::optional<ServingFigures> servingFigures(const RunStore& store);

/// A lane of a rank; nullptr when it has no spans yet. O(log lanes).
const SpanLane* laneOf(const RunStore& store, int rank, Lane lane);

}  // namespace rondo::ui
