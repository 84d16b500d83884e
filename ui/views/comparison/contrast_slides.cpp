#include "ui/views/comparison/contrast_slides.h"

#include <QBoxLayout>
#include <algorithm>
#include <cmath>
#include <utility>

#include "engine/data/sources/data_files.h"
#include "engine/preview/predicted_measures.h"
#include "ui/kit/cards.h"
#include "ui/run/sources/playback.h"
#include "ui/run/store/focus.h"
#include "ui/views/comparison/pair_words.h"
#include "ui/views/panels/fitting_label.h"
#include "ui/views/timeline/timeline_view.h"
#include "ui/views/topology/topology_view.h"

namespace rondo::ui {

namespace {

constexpr std::size_t kMaxStopsOfRun = 4;

/// The last stop, and a few evenly spaced ones that the other run does not have.
std::vector<NarratedStop> fewStopsOf(std::vector<NarratedStop> stops,
                                     const std::vector<NarratedStop>& other) {
    const auto isShared = [&](const NarratedStop& stop) {
        return std::ranges::count(other, stop.text, &NarratedStop::text) > 0;
    };
    if (!stops.empty())
        stops.erase(std::remove_if(stops.begin(), stops.end() - 1, isShared), stops.end() - 1);
    if (stops.size() <= kMaxStopsOfRun) return stops;
    std::vector<NarratedStop> few;
    few.reserve(kMaxStopsOfRun);
    for (std::size_t i = 0; i < kMaxStopsOfRun; ++i)
        few.push_back(stops[i * (stops.size() - 1) / (kMaxStopsOfRun - 1)]);
    return few;
}

/// Fills `few` up with evenly spaced stops of `all`. Otherwise neither run would show a phase that both have.
void addSharedStops(std::vector<NarratedStop>& few, std::vector<NarratedStop> all) {
    std::erase_if(all, [&](const NarratedStop& stop) {
        return std::ranges::count(few, stop.seconds, &NarratedStop::seconds) > 0;
    });
    const std::size_t count = std::min(all.size(), kMaxStopsOfRun - few.size());
    for (std::size_t i = 1; i <= count; ++i) few.push_back(all[i * all.size() / (count + 1)]);
    std::ranges::sort(few, {}, &NarratedStop::seconds);
}

/// The step whose time the run's metrics describe, where steps are alike.
TimeWindow typicalWindowOf(const RunStore& store) {
    const AlgorithmTraits traits = traitsOf(store.spec());
    const bool areAlike = traits.flushes && traits.stepsPerRound == 1 && traits.updateBuffer == 0;
    return narratedWindow(store, areAlike ? typicalStep(store) : *stepToNarrate(store), {});
}

}  // namespace

std::optional<std::size_t> contrastIn(std::span<const std::optional<RunSpec>> alternatives,
                                      const RunSpec& chosen, const ExampleQuestion& question) {
    const auto isChosen = [&chosen](const std::optional<RunSpec>& one) {
        return one && isSameRun(*one, chosen);
    };
    if (question.measure.empty() || std::ranges::none_of(alternatives, isChosen)) return std::nullopt;
    const auto predicted = [&question](const RunSpec& spec) {
        return predictedMeasure(resolveRun(spec), question.measure.front());
    };
    const std::optional<double> own = predicted(chosen);
    std::optional<std::size_t> other;
    double widest = 0;
    for (std::size_t i = 0; i < alternatives.size(); ++i) {
        if (!alternatives[i] || isChosen(alternatives[i])) continue;
        const double gap = own ? std::abs(predicted(*alternatives[i]).value_or(*own) - *own) : 0;
        if (gap < widest) continue;
        widest = gap;
        other = i;
    }
    return other;
}

/// One run under its title, on the network or on the timeline.
class ContrastSlides::Side final : public QWidget {
  public:
    Side(const RunStore& store, bool hideAttackers, QWidget& parent)
        : QWidget(&parent), title(this), network(store, focus, this), timeline(store, focus, this) {
        focus.hideLiars(hideAttackers);
        title.setProperty("textStyle", "heading");
        title.setContentsMargins(kCardGap, 0, 0, 0);
        network.setInvites(false);
        network.setCompact(true);
        network.setTitleWidget(*new QWidget(&network));
        QBoxLayout* column = gaplessBox(QBoxLayout::TopToBottom, this, 0);
        column->addWidget(&title);
        for (QWidget* view : std::initializer_list<QWidget*>{&network, &timeline}) {
            view->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
            view->setFocusPolicy(Qt::NoFocus);
            column->addWidget(view, 1);
        }
        setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
        parent.layout()->addWidget(this);
        applyTheme(*this);
    }

    Focus focus;
    FittingLabel title;
    TopologyView network;
    TimelineView timeline;
    QStringList titles;  ///< longest first
};

ContrastSlides::ContrastSlides(const RunStore& first) : first_(first) {
    setAccessibleName(tr("The other alternative"));
    gaplessBox(QBoxLayout::LeftToRight, this, kCardGap);
    const auto finish = [this] {
        isLoading_ = false;
        Q_EMIT loaded();
    };
    connect(&loader_, &RecordingLoader::failed, this, finish);
    connect(&loader_, &RecordingLoader::loaded, this,
            [this, finish](const QString&, const std::shared_ptr<Recording>& recording) {
                second_.apply(recording->events);
                finish();
            });
}

ContrastSlides::~ContrastSlides() = default;

void ContrastSlides::load(const QString& recording) {
    if (std::exchange(file_, recording) == recording) return;
    sides_ = {};
    second_.clear();
    loader_.cancel();
    isLoading_ = !recording.isEmpty();
    if (isLoading_) loader_.load(recording);
}

std::vector<NarratedStop> ContrastSlides::story(std::vector<NarratedStop> first,
                                                const ExampleQuestion& question, const QString& picture,
                                                bool hideAttackers) {
    sides_ = {};
    const auto a = KeptRun::of(first_), b = KeptRun::of(second_);
    const StepPoint* step = a && b && !first.empty() ? stepToNarrate(second_) : nullptr;
    if (!step) return first;
    secondStops_ = narrationOf(second_, *step);
    const auto common =
        std::ranges::mismatch(first, secondStops_, {}, &NarratedStop::text, &NarratedStop::text).in1 -
        first.begin();
    const double speedup = b->speedupOver(*a).value_or(1);
    const bool comparesSpeed =
        question.isAboutSpeed() || std::max(speedup, 1 / speedup) >= KeptRun::kNotableSpeedup;
    const bool hasOtherMap = !isNarratedOnTimeline(second_.spec(), picture) &&
                             first_.spec().cluster.sites != second_.spec().cluster.sites;
    if (common == std::ssize(secondStops_) && !comparesSpeed && !hasOtherMap) return first;
    secondWindow_ = narratedWindow(second_, *step, secondStops_);
    narratesOnTimeline_ = isNarratedOnTimeline(second_.spec(), picture);

    sides_ = {std::make_unique<Side>(first_, hideAttackers, *this),
              std::make_unique<Side>(second_, hideAttackers, *this)};
    const std::array specs{a->settingsAsRun(), b->settingsAsRun()};
    for (std::size_t i = 0; i < sides_.size(); ++i) {
        const QString label = differenceLabel(specs[i], specs[1 - i], hideAttackers, question);
        const QStringList ofDiagram = sides_[i]->network.diagram().title();
        const bool isDistinct = ofDiagram.first() != sides_[1 - i]->network.diagram().title().first();
        if (isDistinct || label.isEmpty())
            sides_[i]->titles = {ofDiagram.first()};
        else
            sides_[i]->titles = {tr("%1 · %2").arg(ofDiagram.first(), label)};
        sides_[i]->titles << (label.isEmpty() ? ofDiagram : QStringList{label});
    }

    const bool isSameStory = common == std::ssize(secondStops_);
    std::vector<NarratedStop> stops =
        fewStopsOf(first, isSameStory ? std::vector<NarratedStop>() : secondStops_);
    addSharedStops(stops, {first.begin() + common, first.end()});
    // What both steps begin with is told once, by its last stop.
    if (!isSameStory && common > 0 && common < std::ssize(first))
        stops.insert(stops.begin(), first[static_cast<std::size_t>(common - 1)]);
    for (const NarratedStop& stop :
         isSameStory ? std::vector<NarratedStop>() : fewStopsOf(secondStops_, first))
        stops.push_back({stop.seconds, stop.text, NarratedStop::Shows::OtherRun});
    // The same steps take other paths. The stop before the result has messages on them.
    if (isSameStory && hasOtherMap) {
        const NarratedStop& stop =
            secondStops_[secondStops_.size() - std::min<std::size_t>(2, secondStops_.size())];
        stops.push_back({stop.seconds, stop.text, NarratedStop::Shows::OtherRun});
    }
    if (comparesSpeed)
        stops.push_back({0, speedHeadline(*a, *b, question, hideAttackers), NarratedStop::Shows::BothRuns});
    return stops;
}

QString ContrastSlides::firstTitle() const {
    return sides_[0] ? sides_[0]->titles.first() : QString();
}

void ContrastSlides::present(const NarratedStop& stop) {
    if (!sides_[0]) return;
    const bool showsBoth = stop.shows == NarratedStop::Shows::BothRuns;
    for (const auto& side : sides_) {
        side->setVisible(showsBoth || side == sides_[1]);
        side->timeline.setVisible(showsBoth || narratesOnTimeline_);
        side->network.setHidden(showsBoth || narratesOnTimeline_);
        side->title.setWordings(side->titles);
        side->focus.setPlayhead(showsBoth ? std::nullopt
                                          : std::optional(Playhead{stop.seconds, Playhead::Mode::Held}));
    }
    layout()->activate();
    const std::array<const RunStore*, 2> stores{&first_, &second_};
    for (std::size_t i = 0; i < sides_.size(); ++i) {
        sides_[i]->layout()->activate();
        sides_[i]->timeline.mirror(TimelineView(*stores[i], sides_[i]->focus));
    }
    if (!showsBoth) {
        const NarratedStop& last = secondStops_.back();
        const bool marksBubble = last.shows == NarratedStop::Shows::Bubble && last.seconds == stop.seconds;
        return sides_[1]->timeline.narrate(secondWindow_, marksBubble);
    }
    if (!stepToNarrate(first_)) return;  // it has been replaced meanwhile
    const std::array windows{typicalWindowOf(first_), typicalWindowOf(second_)};
    const double length = std::max(windows[0].length(), windows[1].length());
    for (std::size_t i = 0; i < sides_.size(); ++i) {
        sides_[i]->timeline.narrate(std::nullopt, false);
        sides_[i]->timeline.moveTo({windows[i].begin, windows[i].begin + length});
    }
}

}  // namespace rondo::ui
