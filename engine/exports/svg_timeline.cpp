#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include "engine/base/svg.h"
#include "engine/base/text.h"
#include "engine/exports/svg_page.h"

namespace rondo {

namespace {

constexpr double kComputeHeight = 20, kCommunicationHeight = 8, kRankGap = 6;
constexpr std::size_t kMostRanks = 16, kMostStepNames = 8;
/// Spans narrower than this many pixels are drawn together, in the colour of the longest phase.
constexpr double kNarrow = 1;

/// Colours that can be told apart with the common kinds of colour blindness. Phases that share one differ by
/// a letter, a bar or lines.
struct PhaseLook {
    const char* colour;
    const char* ink;
    const char* letter;
    const char* name;
    enum class Mark { None, Bar, Lines } mark = Mark::None;
};
/// `fused`: the span covers all local steps, both backward passes, or both transfer and waiting.
PhaseLook lookOf(Phase phase, bool fused) {
    using Mark = PhaseLook::Mark;
    switch (phase) {
        case Phase::Preprocess:
            return {"#009E73", "#111111", "P", "Preprocess"};
        case Phase::Partition:
            return {"#009E73", "#111111", "D", "Partition data", Mark::Bar};
        case Phase::Load:
            return {"#009E73", "#111111", "L", "Load"};
        case Phase::Forward:
            return {"#0072B2", "#FFFFFF", fused ? "L" : "F", fused ? "Local training" : "Forward"};
        case Phase::BackwardInput:
            return {"#E69F00", "#111111", "B", fused ? "Backward" : "Backward (inputs)"};
        case Phase::BackwardWeight:
            return {"#56B4E9", "#111111", "W", "Backward (weights)"};
        case Phase::Synchronise:
            return {"#6232B0", "#FFFFFF", "T", fused ? "Transfer and waiting" : "Transfer"};
        case Phase::Update:
            return {"#56B4E9", "#111111", "U", "Update", Mark::Bar};
        case Phase::Recompute:
            return {"#0072B2", "#FFFFFF", "", "Recompute", Mark::Lines};
        case Phase::Compress:
            return {"#5F6B7A", "#FFFFFF", "C", "Compression"};
        case Phase::Other:
            return {"#5F6B7A", "#FFFFFF", "O", "Other compute"};
        case Phase::Evaluate:
            return {"#CC79A7", "#111111", "E", "Evaluate"};
        case Phase::Wait:
            return {"#ECECEC", "#9A9A9A", "", "Waiting", Mark::Lines};
    }
    return {"#FFFFFF", "#111111", "?", ""};
}

std::string phaseBox(const PhaseLook& look, double x, double y, double width, double height) {
    using Mark = PhaseLook::Mark;
    if (look.mark == Mark::Lines && width >= 6)
        return svg::hatched(x, y, width, height, look.colour, look.ink);
    std::string out = svg::rectangle(x, y, width, height, look.colour);
    if (look.mark == Mark::Bar) out += svg::rectangle(x, y, width, height / 5, look.ink);
    return out;
}

/// A time that is drawn, in nanoseconds.
struct ShownTime {
    double begin = std::numeric_limits<double>::infinity(), end = -begin;
    double xOf(double at) const {
        return SvgPage::kLeft + std::clamp((at - begin) / (end - begin), 0.0, 1.0) * SvgPage::kInner;
    }
};
double beginOf(const Span& span) {
    return static_cast<double>(span.begin.count());
}
double endOf(const Span& span) {
    return static_cast<double>(span.stamp.at.count());
}

/// A phase as the legend names it: with its inputs alone, or the whole backward pass.
using DrawnPhase = std::pair<Phase, bool>;

/// Draws the spans of one lane, which are in order of their begin.
class LaneBoxes {
  public:
    LaneBoxes(const ShownTime& window, double y, double height, std::set<DrawnPhase>& drawn,
              const std::optional<ShardNames>& shards)
        : window_(window), y_(y), height_(height), drawn_(drawn), shards_(shards) {}

    void add(const Span& span) {
        const double from = std::max(window_.xOf(beginOf(span)), drawnTo_), to = window_.xOf(endOf(span));
        if (to <= from) return;
        const DrawnPhase phase{span.phase,
                               span.phase == Phase::Synchronise ? !span.transferOnly : span.fused};
        if (to - from < kNarrow) {
            if (!narrow_.empty() && from - narrowEnd_ >= kNarrow) mixNarrow();
            if (narrow_.empty()) narrowBegin_ = from;
            narrow_[phase] += to - from;
            narrowEnd_ = to;
            if (narrowEnd_ - narrowBegin_ >= kNarrow) mixNarrow();
            return;
        }
        mixNarrow();
        drawMixed();
        // A thin gap shows where one box ends and the next begins.
        const double width = to - from > 3 ? to - from - 0.6 : to - from;
        draw(phase, from, width);
        drawnTo_ = to;
        const PhaseLook look = lookOf(phase.first, phase.second);
        const auto fits = [&](const std::string& text) {
            return height_ > 14 && width >= 2 + 7.5 * static_cast<double>(text.size());
        };
        std::string words = span.microBatch == kNone ? look.letter : std::to_string(span.microBatch);
        if (shards_ && span.bucket >= 0)
            for (const std::string& longer : {shards_->layer(span.bucket), shards_->name(span.bucket)})
                if (fits(longer)) words = longer;
        if (fits(words) && look.mark != PhaseLook::Mark::Lines)
            out_ +=
                svg::words(from + width / 2, y_ + height_ / 2 + 4.5, words,
                           std::string("text-anchor=\"middle\" font-size=\"12\" fill=\"") + look.ink + "\"");
    }
    std::string finish() {
        mixNarrow();
        drawMixed();
        return std::move(out_);
    }

  private:
    void draw(const DrawnPhase& phase, double x, double width) {
        out_ += phaseBox(lookOf(phase.first, phase.second), x, y_, width, height_);
        drawn_.insert(phase);
    }
    /// Turns the waiting narrow spans into whole pixels of one phase. Neighbours of the same one become one
    /// box.
    void mixNarrow() {
        if (narrow_.empty()) return;
        const auto longest = std::max_element(
            narrow_.begin(), narrow_.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
        const double from = std::max(std::floor(narrowBegin_), drawnTo_), to = std::ceil(narrowEnd_);
        if (mixedEnd_ < from || mixed_ != longest->first) {
            drawMixed();
            mixedBegin_ = from;
            mixed_ = longest->first;
        }
        drawnTo_ = mixedEnd_ = to;
        narrow_.clear();
    }
    void drawMixed() {
        if (mixedEnd_ > mixedBegin_) draw(mixed_, mixedBegin_, mixedEnd_ - mixedBegin_);
        mixedBegin_ = mixedEnd_ = 0;
    }

    const ShownTime& window_;
    const double y_, height_;
    std::set<DrawnPhase>& drawn_;
    const std::optional<ShardNames>& shards_;
    double drawnTo_ = 0;
    std::map<DrawnPhase, double> narrow_;  ///< widths of spans that aren't drawn yet
    double narrowBegin_ = 0, narrowEnd_ = 0;
    DrawnPhase mixed_;
    double mixedBegin_ = 0, mixedEnd_ = 0;
    std::string out_;
};

struct TimeUnit {
    double nanoseconds;
    const char* name;
};
TimeUnit unitFor(double length) {
    if (length < 5e6) return {1e3, "µs"};
    if (length < 5e9) return {1e6, "ms"};
    return {1e9, "s"};
}

std::string timeAxis(const ShownTime& window, double y, double top, int step) {
    const double length = window.end - window.begin;
    const TimeUnit unit = unitFor(length);
    std::string out;
    for (const double tick : ticksIn(0, length / unit.nanoseconds, 6)) {
        const double at = window.xOf(window.begin + tick * unit.nanoseconds);
        const std::string x = svg::number(at);
        out += "<path d=\"M" + x + " " + svg::number(top) + "V" + svg::number(y + 5) +
               "\" stroke=\"#DADDE1\"/>\n";
        out += svg::words(at, y + 19, tickText(tick), "text-anchor=\"middle\"");
    }
    return out + svg::words(SvgPage::kLeft + SvgPage::kInner / 2, y + 36,
                            "Time since the start of step " + std::to_string(step) + " (" + unit.name + ")",
                            "text-anchor=\"middle\"");
}

/// By rank and lane.
using SpansByRank = std::map<std::int32_t, std::array<std::vector<const Span*>, 2>>;

/// Moves the page's end, so that the axis can be drawn below and behind.
std::string rankRows(SvgPage& page, const ShownTime& window, SpansByRank& ranks,
                     std::set<DrawnPhase>& drawn) {
    std::string out;
    std::size_t count = 0;
    for (auto& [rank, lanes] : ranks) {
        if (count++ == kMostRanks) break;
        const std::string name = std::string(page.member) + " " + std::to_string(rank);
        const double size = std::clamp(93 / static_cast<double>(name.size()), 8.0, 13.0);  // as it fits
        out += svg::words(SvgPage::kLeft - 8, page.y + 15, name,
                          "text-anchor=\"end\" font-size=\"" + svg::number(size) + "\"");
        for (std::size_t lane = 0; lane < lanes.size(); ++lane) {
            if (lanes[lane].empty()) continue;
            const double height = lane == 0 || page.shards ? kComputeHeight : kCommunicationHeight;
            std::stable_sort(lanes[lane].begin(), lanes[lane].end(),
                             [](const Span* a, const Span* b) { return a->begin < b->begin; });
            LaneBoxes boxes(window, page.y, height, drawn, page.shards);
            for (const Span* span : lanes[lane]) boxes.add(*span);
            out += boxes.finish();
            page.y += height + 1;
        }
        page.y += kRankGap;
    }
    return out;
}

/// The names of the phases that were drawn.
void phaseLegend(SvgPage& page, const std::set<DrawnPhase>& drawn) {
    double x = SvgPage::kLeft;
    for (const auto& [phase, fused] : drawn) {
        const PhaseLook look = lookOf(phase, fused);
        const double width = 36 + 7.5 * static_cast<double>(std::string_view(look.name).size());
        if (x + width > SvgPage::kWidth - 10) x = SvgPage::kLeft, page.y += 22;
        page.body +=
            phaseBox(look, x, page.y, 18, 15) +
            svg::words(x + 9, page.y + 12.5, look.letter,
                       std::string("text-anchor=\"middle\" font-size=\"12\" fill=\"") + look.ink + "\"") +
            svg::words(x + 23, page.y + 12, look.name);
        x += width;
    }
    page.y += 24;
}

}  // namespace

void drawTimeline(SvgPage& page, const std::vector<Span>& spans, StepRange steps) {
    ShownTime window;
    std::map<int, double> begins;  // of the steps
    for (const Span& span : spans) {
        const int step = span.step + 1;
        if (span.step == kNone || step < steps.first || step > steps.last) continue;
        const double begin = beginOf(span);
        window.begin = std::min(window.begin, begin);
        window.end = std::max(window.end, endOf(span));
        const auto [place, isNew] = begins.try_emplace(step, begin);
        if (!isNew) place->second = std::min(place->second, begin);
    }
    if (!(window.end > window.begin)) {
        page.body += svg::words(12, page.y += 24, "The recording has no timeline for these steps.");
        return;
    }
    SpansByRank ranks;
    for (const Span& span : spans)
        if (beginOf(span) < window.end && endOf(span) > window.begin &&
            (span.step == kNone || begins.contains(span.step + 1)))
            ranks[span.stamp.rank.value][static_cast<std::size_t>(span.lane)].push_back(&span);

    const int first = begins.begin()->first, last = begins.rbegin()->first;
    page.body += svg::words(12, page.y += 26,
                            first == last ? "Step " + std::to_string(first)
                                          : "Steps " + std::to_string(first) + " to " + std::to_string(last),
                            "font-size=\"15\" font-weight=\"bold\"");
    page.y += 24;
    const double top = page.y;
    if (begins.size() <= kMostStepNames && first != last)
        for (const auto& [step, begin] : begins)
            page.body +=
                svg::words(window.xOf(begin), top - 5, "step " + std::to_string(step), "font-size=\"11\"");
    std::set<DrawnPhase> drawn;
    const std::string lanes = rankRows(page, window, ranks, drawn);
    page.body += timeAxis(window, page.y, top, first) + lanes;
    page.y += 50;
    if (ranks.size() > kMostRanks) {
        page.body += svg::words(SvgPage::kLeft, page.y + 8,
                                "Showing the first " + std::to_string(kMostRanks) + " of " +
                                    counted(ranks.size(), page.member) + ".");
        page.y += 22;
    }
    phaseLegend(page, drawn);
}

}  // namespace rondo
