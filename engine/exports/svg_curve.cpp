#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <set>
#include <utility>

#include "engine/base/phrases.h"
#include "engine/base/svg.h"
#include "engine/base/ticks.h"
#include "engine/exports/svg_page.h"
#include "engine/studies/answer.h"

namespace rondo {

std::vector<double> ticksIn(double low, double high, int about) {
    if (!(high > low)) return {low};
    return ticksBetween(low, high, tickStep(high - low, about));
}

std::string tickText(double value) {
    char text[32];
    std::snprintf(text, sizeof text, std::abs(value) >= 1000 ? "%.0f" : "%.3g", value);
    return text;
}

std::string straight(double x1, double y1, double x2, double y2, const std::string& style) {
    return "<path d=\"M" + svg::number(x1) + " " + svg::number(y1) + "L" + svg::number(x2) + " " +
           svg::number(y2) + "\" " + style + "/>\n";
}

std::string axisTitle(double x, double y, const char* words, const char* colour) {
    const std::string place = svg::number(x) + " " + svg::number(y);
    return svg::words(
        x, y, words,
        "text-anchor=\"middle\" transform=\"rotate(-90 " + place + ")\" fill=\"" + colour + "\"");
}

namespace {

constexpr double kPlotHeight = 230;
constexpr const char* kLossColour = "#0072B2";
constexpr const char* kAccuracyColour = "#007A5A";
constexpr const char* kFaultColour = "#D55E00";
constexpr const char* kGridColour = "#DADDE1";

/// The loss's axis: from 0 up, or logarithmic if its values are far apart.
class LossScale {
  public:
    explicit LossScale(const Curve& curve) {
        double least = HUGE_VAL;
        for (const auto& [step, row] : curve.rows())
            for (const double loss : {row.trainLoss, row.testLoss})
                if (isDrawn(loss)) {
                    high_ = std::max(high_, loss);
                    if (loss > 0) least = std::min(least, loss);
                }
        logarithmic_ = high_ > 1000 * least;
        if (logarithmic_) low_ = std::floor(std::log10(least)), high_ = std::ceil(std::log10(high_));
        if (high_ <= low_) high_ = low_ + 1;
        if (logarithmic_) return;
        const double apart = ticksIn(0, high_, 4).at(1);
        high_ = apart * std::ceil(high_ / apart);
    }
    /// 0 at the bottom, 1 at the top; NaN for what can't be drawn.
    double placeOf(double loss) const {
        if (!isDrawn(loss) || (logarithmic_ && loss <= 0)) return std::nan("");
        return ((logarithmic_ ? std::log10(loss) : loss) - low_) / (high_ - low_);
    }
    std::vector<double> ticks() const {
        std::vector<double> all = ticksIn(low_, high_, 4);
        if (logarithmic_) {
            std::erase_if(all, [](double power) { return power != std::floor(power); });
            for (double& tick : all) tick = std::pow(10, tick);
        }
        return all;
    }

  private:
    static bool isDrawn(double loss) { return std::abs(loss) < 1e300; }  // a number with room above
    double low_ = 0, high_ = 0;
    bool logarithmic_ = false;
};

/// The points of a line; of those in one pixel column, only the lowest and the highest.
class ThinLine {
  public:
    void add(double x, double y) {
        if (std::isnan(y)) {
            flush();
            broken_ = true;
            return;
        }
        if (std::floor(x) != column_) flush();
        column_ = std::floor(x);
        if (!count_++) low_ = high_ = {x, y};
        if (y < low_.second) low_ = {x, y};
        if (y > high_.second) high_ = {x, y};
    }
    std::string path(const std::string& style) {
        flush();
        return path_.empty() ? "" : "<path d=\"" + path_ + "\" fill=\"none\" " + style + "/>\n";
    }

  private:
    using Point = std::pair<double, double>;
    void flush() {
        if (count_ > 0) put(std::min(low_, high_));
        if (count_ > 1 && low_ != high_) put(std::max(low_, high_));
        count_ = 0;
    }
    void put(const Point& point) {
        path_ += (std::exchange(broken_, false) ? "M" : "L") + svg::number(point.first) + " " +
                 svg::number(point.second);
    }
    std::string path_;
    Point low_, high_;
    double column_ = -1;
    int count_ = 0;
    bool broken_ = true;
};

class CurvePlot {
  public:
    CurvePlot(SvgPage& page, const Curve& curve)
        : out_(page.body),
          curve_(curve),
          scale_(curve),
          first_(std::min(curve.rows().begin()->first, 1)),
          last_(std::max<double>(curve.rows().rbegin()->first, first_ + 1)),
          top_(page.y + 10) {}

    double bottom() const { return top_ + kPlotHeight; }

    void drawAxes() {
        for (const double tick : scale_.ticks()) {
            const double y = yOf(scale_.placeOf(tick));
            out_ += straight(kLeft, y, kRight, y, stroked(kGridColour)) +
                    svg::words(kLeft - 6, y + 4, tickText(tick), "text-anchor=\"end\"" + filled(kLossColour));
        }
        for (const double tick : ticksIn(first_, last_, 6))
            if (tick == std::floor(tick))
                out_ += straight(xOf(tick), bottom(), xOf(tick), bottom() + 5, stroked("#1A1A1A")) +
                        svg::words(xOf(tick), bottom() + 19, svg::number(tick), "text-anchor=\"middle\"");
        out_ += straight(kLeft, bottom(), kRight, bottom(), stroked("#1A1A1A")) +
                svg::words((kLeft + kRight) / 2, bottom() + 36, "Step", "text-anchor=\"middle\"") +
                axisTitle(18, top_ + kPlotHeight / 2, "Loss", kLossColour);
    }

    void drawLines() {
        ThinLine trained, tested, accurate;
        std::string dots;
        int tests = 0;
        bool knowsAccuracy = false;
        for (const auto& [step, row] : curve_.rows()) {
            const double x = xOf(step);
            trained.add(x, yOf(scale_.placeOf(row.trainLoss)));
            // Rows without an evaluation don't interrupt these.
            const double loss = scale_.placeOf(row.testLoss), accuracy = row.score;
            const bool hasLoss = !std::isnan(loss), hasAccuracy = accuracy >= 0 && accuracy <= 1;
            if (hasLoss) tested.add(x, yOf(loss)), dots += dotAt(x, yOf(loss), kLossColour);
            if (hasAccuracy) accurate.add(x, yOf(accuracy)), dots += dotAt(x, yOf(accuracy), kAccuracyColour);
            if ((hasLoss || hasAccuracy) && ++tests > kMostDots) dots.clear();
            knowsAccuracy = knowsAccuracy || hasAccuracy;
        }
        const std::string blue = "stroke-width=\"1.6\" " + stroked(kLossColour);
        addLine(trained, "Training loss", blue);
        addLine(tested, "Test loss", blue + " stroke-dasharray=\"6 4\"");
        const std::string green = "stroke-width=\"2.4\" " + stroked(kAccuracyColour);
        addLine(accurate, infoOf(curve_.mainScore()).label, green + " stroke-dasharray=\"2 3\"");
        out_ += dots;
        if (!knowsAccuracy) return;
        for (int percent = 0; percent <= 100; percent += 25)
            out_ += svg::words(kRight + 6, yOf(percent / 100.0) + 4,
                               measureText(curve_.mainScore(), percent / 100.0), filled(kAccuracyColour));
        out_ += axisTitle(SvgPage::kWidth - 8, top_ + kPlotHeight / 2,
                          capitalised(scoreNoun(curve_.mainScore())).c_str(), kAccuracyColour);
    }

    /// A line for each fault, but one a pixel; with its name where there is room.
    void drawFaults(const std::vector<FaultHappened>& faults) {
        std::set<double> drawn;
        std::array<double, 4> free{};  // right of the last name, in rows below each other
        for (const FaultHappened& fault : faults) {
            const double at = std::round(xOf(std::clamp<double>(fault.step, first_, last_)));
            if (fault.step == kNone || !drawn.insert(at).second) continue;
            out_ += straight(at, top_, at, bottom(), stroked(kFaultColour) + " stroke-dasharray=\"4 3\"");
            std::string words(nameOf(fault.kind));
            std::replace(words.begin(), words.end(), '_', ' ');
            words += " " + std::to_string(fault.stamp.rank.value);
            const double width = 8 + 6.5 * static_cast<double>(words.size());
            const double from = at + width > kRight ? at - width : at;
            const auto row = std::find_if(free.begin(), free.end(), [&](double x) { return x <= from; });
            if (row == free.end()) continue;
            *row = from + width;
            out_ += svg::words(from + 3, top_ + 11 + 13 * static_cast<double>(row - free.begin()), words,
                               "font-size=\"11\"" + filled(kFaultColour));
        }
    }

  private:
    static constexpr double kLeft = SvgPage::kLeft, kRight = kLeft + SvgPage::kInner;
    static constexpr int kMostDots = 30;

    double xOf(double step) const { return kLeft + (step - first_) / (last_ - first_) * SvgPage::kInner; }
    double yOf(double place) const { return bottom() - place * kPlotHeight; }
    static std::string stroked(const char* colour) { return std::string("stroke=\"") + colour + "\""; }
    static std::string filled(const char* colour) { return std::string(" fill=\"") + colour + "\""; }

    static std::string dotAt(double x, double y, const char* colour) {
        return "<circle cx=\"" + svg::number(x) + "\" cy=\"" + svg::number(y) + "\" r=\"2.5\"" +
               filled(colour) + "/>\n";
    }

    void addLine(ThinLine& line, const char* words, const std::string& style) {
        const std::string path = line.path(style);
        if (path.empty()) return;
        const double y = bottom() + 56;
        out_ += path + straight(legendX_, y - 4, legendX_ + 28, y - 4, style) +
                svg::words(legendX_ + 34, y, words);
        legendX_ += 48 + 7.2 * static_cast<double>(std::string_view(words).size());
    }

    std::string& out_;
    const Curve& curve_;
    const LossScale scale_;
    const double first_, last_, top_;
    double legendX_ = kLeft;
};

}  // namespace

void drawCurve(SvgPage& page, const Curve& curve, const std::vector<FaultHappened>& faults) {
    CurvePlot plot(page, curve);
    plot.drawAxes();
    plot.drawLines();
    plot.drawFaults(faults);
    page.y = plot.bottom() + 66;
}

}  // namespace rondo
