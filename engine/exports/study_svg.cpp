#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>

#include "engine/base/svg.h"
#include "engine/base/text_columns.h"
#include "engine/exports/study_export.h"
#include "engine/exports/svg_page.h"
#include "engine/studies/answer.h"

namespace rondo {

namespace {

struct StudyCurve {
    std::size_t style = 0;  ///< its place in the legend
    std::vector<Study::BandPoint> band;
};
struct StudyPanel {
    std::string title;
    std::vector<StudyCurve> curves = {};
};

double deviationOrZero(const Study::BandPoint& point) {
    return std::isfinite(point.deviation) ? point.deviation : 0;
}

class StudyFigure {
  public:
    explicit StudyFigure(const Study& study) : study_(study) {
        const StudyGrid grid(study);
        if (grid.rows.size() > kMaxPanels || grid.columns.size() > kMaxCurves)
            throw BadInput(Problem{"--to", "a figure has room for " + std::to_string(kMaxPanels) +
                                               " plots of " + std::to_string(kMaxCurves) +
                                               " curves; use --to csv --table bands"});
        if (isScore(grid.metric)) score_ = grid.metric;
        if (study.keys.size() > (std::ranges::contains(study.keys, "seed") ? 1U : 0U)) legend_ = grid.columns;
        for (std::size_t row = 0; row < grid.rows.size(); ++row) {
            panels_.push_back({grid.rows[row]});
            for (std::size_t column = 0; column < grid.columns.size(); ++column)
                add(column, grid.at(row, column));
        }
        if (lastStep_ == 0)
            throw BadInput(Problem{"--to", "no finished run has a test score to draw; use --to csv"});
    }

    std::string draw() {
        // The name of the settings may be that of only one of the methods.
        const std::string& name = study_.runs.front().report.spec.name;
        const auto changesSubject = [](const std::string& key) {
            return key == "name" || key.starts_with("algorithm");
        };
        drawTitle(page_, name == RunSpec().name || std::ranges::any_of(study_.keys, changesSubject)
                             ? infoOf(score_).label
                             : name);
        if (hasBands_) writeLine("Lines are means over the seeds, and bands span ± one standard deviation.");
        if (unfinished_ > 0)
            writeLine("The means leave out " + counted(unfinished_, "run") + " that did not finish.");
        drawLegend();
        for (const StudyPanel& panel : panels_) drawPanel(panel);
        page_.y += 12;
        return page_.whole();
    }

  private:
    static constexpr double kLeft = SvgPage::kLeft, kWidth = SvgPage::kWidth - kLeft - 24, kHeight = 170;
    static constexpr std::size_t kMaxCurves = 12, kMaxPanels = 48;
    static constexpr const char* kInk = "#1A1A1A";
    /// They stay apart with the common kinds of colour blindness.
    static constexpr std::array kColours{"#0072B2", "#D55E00", "#009E73", "#CC79A7", "#E69F00", "#555555"};

    void add(std::size_t style, const StudyCell& cell) {
        const StudyCurve& curve =
            panels_.back().curves.emplace_back(style, study_.bandOf(cell.finished, score_));
        for (const Study::BandPoint& point : curve.band) {
            lastStep_ = std::max(lastStep_, point.step);
            lowest_ = std::min(lowest_, point.mean - deviationOrZero(point));
        }
        hasBands_ |= cell.finished.size() > 1;
        unfinished_ += cell.planned - std::min(cell.planned, cell.finished.size());
    }

    static std::string penOf(std::size_t style) {
        constexpr std::array kDashes{"none", "7 3", "2 3", "9 3 2 3"};
        return std::string("stroke=\"") + kColours[style % kColours.size()] +
               R"(" stroke-width="2" stroke-dasharray=")" + kDashes[style % kDashes.size()] + '"';
    }
    void writeLine(const std::string& text) { page_.body += svg::words(12, page_.y += 20, text); }

    /// Short names share a line.
    void drawLegend() {
        constexpr double kMargin = 12, kSample = 32, kGap = 8, kWideLetter = 9.5;
        double x = SvgPage::kWidth;
        for (std::size_t style = 0; style < legend_.size(); ++style) {
            const double width =
                kSample + 2 * kGap + kWideLetter * static_cast<double>(charactersIn(legend_[style]));
            if (x + width > SvgPage::kWidth) {
                x = kMargin;
                page_.y += 20;
            }
            page_.body += straight(x, page_.y - 4, x + kSample, page_.y - 4, penOf(style)) +
                          svg::words(x + kSample + kGap, page_.y, legend_[style]);
            x += width;
        }
    }

    /// All plots share their axes, which end at a perfect score.
    double floorOfScores() const { return std::clamp(std::floor(10 * lowest_) / 10, 0.0, 0.9); }
    double xOf(std::int64_t step) const {
        return kLeft + kWidth * static_cast<double>(step) / static_cast<double>(lastStep_);
    }
    double yOf(double score) const {
        return page_.y + kHeight * (1 - std::clamp(score, floorOfScores(), 1.0)) / (1 - floorOfScores());
    }

    void drawAxes() {
        const double bottom = page_.y + kHeight;
        const std::string ink = std::string("stroke=\"") + kInk + '"', centred = R"(text-anchor="middle")";
        for (const double tick : ticksIn(floorOfScores(), 1, 5))
            page_.body +=
                straight(kLeft, yOf(tick), kLeft + kWidth, yOf(tick), R"(stroke="#DADDE1")") +
                svg::words(kLeft - 6, yOf(tick) + 4, measureText(score_, tick), R"(text-anchor="end")");
        for (const double tick : ticksIn(0, static_cast<double>(lastStep_), 6)) {
            if (tick != std::floor(tick)) continue;
            const double x = xOf(std::llround(tick));
            page_.body += straight(x, bottom, x, bottom + 5, ink) +
                          svg::words(x, bottom + 19, svg::number(tick), centred);
        }
        page_.body +=
            straight(kLeft, bottom, kLeft + kWidth, bottom, ink) +
            svg::words(kLeft + kWidth / 2, bottom + 35, study_.countsRounds() ? "Round" : "Step", centred) +
            axisTitle(16, page_.y + kHeight / 2, infoOf(score_).label, kInk);
    }

    /// Through at most one point for each pixel, and always through the last.
    std::string pointsOf(const StudyCurve& curve, double deviations, bool backwards) const {
        std::vector<std::string> points;
        const std::size_t every = 1 + curve.band.size() / static_cast<std::size_t>(kWidth);
        for (std::size_t i = (curve.band.size() - 1) % every; i < curve.band.size(); i += every) {
            const Study::BandPoint& point = curve.band[i];
            points.push_back(svg::number(xOf(point.step)) + ',' +
                             svg::number(yOf(point.mean + deviations * deviationOrZero(point))) + ' ');
        }
        if (backwards) std::ranges::reverse(points);
        return points | std::views::join | std::ranges::to<std::string>();
    }

    void drawCurve(const StudyCurve& curve) {
        if (curve.band.empty()) return;
        const std::string colour = kColours[curve.style % kColours.size()];
        if (curve.band.size() == 1) {
            const Study::BandPoint& only = curve.band.front();
            const double x = xOf(only.step), spread = deviationOrZero(only);
            page_.body +=
                straight(x, yOf(only.mean - spread), x, yOf(only.mean + spread), penOf(curve.style)) +
                svg::rectangle(x - 3, yOf(only.mean) - 3, 6, 6, colour);
            return;
        }
        if (std::isfinite(curve.band.front().deviation))
            page_.body += "<polygon points=\"" + pointsOf(curve, 1, false) + pointsOf(curve, -1, true) +
                          "\" fill=\"" + colour + "\" fill-opacity=\"0.18\"/>\n";
        page_.body += "<polyline points=\"" + pointsOf(curve, 0, false) + R"(" fill="none" )" +
                      penOf(curve.style) + "/>\n";
    }

    void drawPanel(const StudyPanel& panel) {
        if (!panel.title.empty())
            page_.body += svg::words(12, page_.y += 28, panel.title, R"(font-weight="bold")");
        page_.y += 14;
        drawAxes();
        for (const StudyCurve& curve : panel.curves) drawCurve(curve);
        page_.y += kHeight + 36;
    }

    const Study& study_;
    Metric score_ = Metric::TestAccuracy;
    std::vector<std::string> legend_;
    std::vector<StudyPanel> panels_;
    std::int64_t lastStep_ = 0;
    double lowest_ = 1;
    bool hasBands_ = false;
    std::size_t unfinished_ = 0;
    SvgPage page_;
};

}  // namespace

std::string studySvg(const Study& study) {
    return StudyFigure(study).draw();
}

}  // namespace rondo
