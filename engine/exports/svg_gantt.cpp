#include <algorithm>
#include <cmath>

#include "engine/base/format_text.h"
#include "engine/base/plain_number.h"
#include "engine/base/svg.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/exports/jobs_export.h"
#include "engine/exports/svg_page.h"

namespace rondo {

namespace {

class GanttDrawing {
  public:
    explicit GanttDrawing(const SimulatedJobs& jobs) : jobs_(jobs) {
        for (int job = 0; job < rows_; ++job)
            seconds_ = std::max(seconds_, sinceBegin(jobs.outcome.jobs[job].end));
    }

    std::string draw() {
        drawTitle(page_, jobs_.plan.spec.name);
        const JobsOutcome& outcome = jobs_.outcome;
        addLine(counted(outcome.jobs.size(), "job") + " on " +
                counted(jobs_.plan.cluster.devices(), "device") + ", scheduled by " +
                std::string(nameOf(jobs_.plan.spec.scheduler.kind)));
        addLine("Mean completion time " + roundedNumber(outcome.meanCompletionSeconds) +
                formatText(" s, utilisation {:.0f}%", 100 * outcome.utilisation));
        if (rows_ < std::ssize(outcome.jobs))
            addLine("The chart shows the first " + counted(rows_, "job") + ".");
        if (const auto end = outcome.history.segmentsEnd; end && sinceBegin(*end) < seconds_)
            addLine("The recording is complete only up to " + roundedNumber(sinceBegin(*end)) + " s.");
        page_.y += 14;
        drawAxis();
        const std::vector<Row> rows = timeByPixel();
        for (int job = 0; job < rows_; ++job) drawRow(job, rows[job]);
        page_.y += 44;
        drawLegend();
        return page_.whole();
    }

  private:
    static constexpr int kMaxRows = 100, kPixels = 368;
    static constexpr double kChartLeft = 140, kRowHeight = 18, kBarHeight = 14;
    static constexpr std::array<const char*, kJobStates> kColours{"#ECECEC", "#0072B2", "#D55E00", "#E69F00",
                                                                  "#6232B0", "#009E73", "#CC79A7"};
    static constexpr auto kLabels =
        nameList("Queued", "Running", "Lost work", "Switching", "Migrating", "Saving", "Restarting");
    using Row = std::vector<std::array<double, kJobStates>>;  ///< by pixel, the time in each state

    double sinceBegin(Nanoseconds time) const { return std::max(0.0, secondsOf(time - jobs_.outcome.begin)); }
    void addLine(const std::string& text) { page_.body += svg::words(12, page_.y += 20, text); }

    std::vector<Row> timeByPixel() const {
        std::vector<Row> rows(static_cast<std::size_t>(rows_), Row(kPixels));
        for (const JobSegment& segment : jobs_.outcome.history.segments) {
            if (segment.job >= rows_) continue;
            const double begin = std::min(sinceBegin(segment.begin) / seconds_, 1.0) * kPixels,
                         end = std::min(sinceBegin(segment.end) / seconds_, 1.0) * kPixels;
            for (auto pixel = static_cast<int>(begin); pixel < end; ++pixel)
                rows[segment.job][pixel][static_cast<std::size_t>(segment.state)] +=
                    std::min(end, pixel + 1.0) - std::max<double>(begin, pixel);
        }
        return rows;
    }

    void drawBox(int state, double x, double y, double width) {
        shown_[state] = true;
        page_.body += state == 0 ? svg::hatched(x, y, width, kBarHeight, kColours[0], "#9A9A9A")
                                 : svg::rectangle(x, y, width, kBarHeight, kColours[state]);
    }

    void drawRow(int job, const Row& row) {
        page_.body +=
            svg::words(12, page_.y + 12, shortened(jobs_.plan.jobs[job].name, 15), "font-size=\"12\"");
        const auto stateAt = [&](int pixel) {
            const auto longest = std::ranges::max_element(row[pixel]);
            return *longest > 0 ? static_cast<int>(longest - row[pixel].begin()) : kNone;
        };
        for (int begin = 0, end = 0; begin < kPixels; begin = end) {
            while (end < kPixels && stateAt(end) == stateAt(begin)) ++end;
            if (stateAt(begin) != kNone) drawBox(stateAt(begin), kChartLeft + begin, page_.y, end - begin);
        }
        page_.y += kRowHeight;
    }

    void drawAxis() {
        const double height = rows_ * kRowHeight, unit = seconds_ > 10'000 ? 3600 : 1;
        for (const double tick : ticksIn(0, seconds_ / unit, 5)) {
            const double x = kChartLeft + tick * unit / seconds_ * kPixels;
            page_.body += svg::rectangle(x, page_.y - 2, 0.5, height + 4, "#BBBBBB");
            page_.body += svg::words(x, page_.y + height + 16, tickText(tick), "text-anchor=\"middle\"");
        }
        const std::string title =
            jobs_.outcome.begin.count() > 0 ? "Time since the first arrival" : "Simulated time";
        page_.body += svg::words(kChartLeft + kPixels / 2.0, page_.y + height + 34,
                                 title + (unit > 1 ? " (h)" : " (s)"), "text-anchor=\"middle\"");
    }

    void drawLegend() {
        constexpr int kColumns = 4;
        int entries = 0;
        for (int state = 0; state < std::ssize(shown_); ++state) {
            if (!shown_[state]) continue;
            if (entries > 0 && entries % kColumns == 0) page_.y += 22;
            const double x = 12 + 128.0 * (entries++ % kColumns);
            drawBox(state, x, page_.y, 20);
            page_.body += svg::words(x + 26, page_.y + 12, kLabels[state]);
        }
        page_.y += 26;
    }

    const SimulatedJobs& jobs_;
    const int rows_ = std::min(kMaxRows, static_cast<int>(jobs_.plan.jobs.size()));
    double seconds_ = 1e-9;  ///< at the right edge
    SvgPage page_;
    std::array<bool, kJobStates> shown_{};
};

}  // namespace

std::string jobsSvg(const SimulatedJobs& jobs) {
    return GanttDrawing(jobs).draw();
}

}  // namespace rondo
