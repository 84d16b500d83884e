#include <algorithm>
#include <cctype>
#include <cmath>

#include "engine/base/svg.h"
#include "engine/base/text.h"
#include "engine/base/text_columns.h"
#include "engine/exports/exported_shards.h"
#include "engine/exports/svg_page.h"
#include "engine/settings/outside_settings.h"
#include "engine/studies/answer.h"

namespace rondo {

std::string SvgPage::whole() const {
    const std::string width = svg::number(kWidth), height = svg::number(y);
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"" + width + "\" height=\"" + height +
           "\" viewBox=\"0 0 " + width + " " + height +
           "\" font-family=\"sans-serif\" font-size=\"13\" fill=\"#1A1A1A\">\n" +
           svg::rectangle(0, 0, kWidth, y, "#FFFFFF") + body + "</svg>\n";
}

namespace {

constexpr StepRange kEarlySteps{2, 4};

/// Breaks a title into lines that fit the page, between words if it can. The reader's font is unknown, so the
/// widths of the letters are generous estimates.
std::vector<std::string> svgTitleLines(std::string_view title) {
    constexpr double kRoom = SvgPage::kWidth - 24, kWideLetter = 20, kNarrowLetter = 12;
    const auto widthOf = [](unsigned char c) {
        if ((c & 0xc0) == 0x80) return 0.0;  // continues a UTF-8 character
        return c >= 0x80 || std::isupper(c) || c == 'm' || c == 'w' ? kWideLetter : kNarrowLetter;
    };
    std::vector<std::string> lines;
    while (!title.empty()) {
        std::size_t end = 0;
        for (double width = 0; end < title.size(); ++end) {
            width += widthOf(static_cast<unsigned char>(title[end]));
            if (width > kRoom) break;
        }
        if (const auto space = title.rfind(' ', end); end < title.size() && space != title.npos)
            end = space + 1;
        lines.emplace_back(title.substr(0, end));
        title.remove_prefix(end);
    }
    return lines;
}

class SvgExport final : public RunExport {
  public:
    explicit SvgExport(std::optional<StepRange> steps)
        : chosen_(steps), wanted_(steps.value_or(StepRange{1, 4})) {}

    void take(const Event& event) override {
        curve_.take(event);
        if (const auto* span = std::get_if<Span>(&event)) {
            if (span->step == kNone ? isNear() : isWanted(span->step + std::int64_t{1}))
                spans_.push_back(*span);
        } else if (const auto* started = std::get_if<RunStarted>(&event)) {
            name_ = nameOfRun(*started);
            page_.shards = shardNamesOf(*started);
            workers_ = started->workers;
            expectsLoss_ = recordedOrigin(started->spec) == RunOrigin::BuiltIn;
        } else if (std::holds_alternative<ClientsDescribed>(event)) {
            page_.member = "client";
        } else if (const auto* step = std::get_if<StepCompleted>(&event)) {
            completed_ = step->step + std::int64_t{1};
        } else if (const auto* fault = std::get_if<FaultHappened>(&event)) {
            faults_.push_back(*fault);
        }
    }

    void finish() override {
        drawTitle(page_, name_);
        page_.body += svg::words(12, page_.y += 20, facts());
        page_.y += 12;
        if (std::any_of(curve_.rows().begin(), curve_.rows().end(), isMeasured))
            drawCurve(page_, curve_, faults_);
        else if (expectsLoss_)
            page_.body += svg::words(12, page_.y += 16, "The recording contains no loss or accuracy.");
        drawTimeline(page_, spans_, drawnSteps());
        page_.y += 12;
        bytes_ = page_.whole();
    }

  private:
    static bool isMeasured(const std::pair<const std::int32_t, CurveRow>& row) {
        return std::isfinite(row.second.trainLoss) || std::isfinite(row.second.score);
    }
    bool isWanted(std::int64_t step) const { return step >= wanted_.first && step <= wanted_.last; }
    /// Whether a span without a step can lie beside the wanted ones. Ranks are one step apart at most.
    bool isNear() const {
        return completed_ + 2 >= wanted_.first && completed_ <= wanted_.last + std::int64_t{1};
    }

    /// By default a few early ones, but the first is often slower than the others. Of a pipeline one, so that
    /// its micro-batches can be told apart.
    StepRange drawnSteps() const {
        const auto isEarly = [](const Span& span) { return span.step + 1 >= kEarlySteps.first; };
        if (chosen_ || std::none_of(spans_.begin(), spans_.end(), isEarly)) return wanted_;
        const auto isPass = [](const Span& span) { return span.microBatch != kNone; };
        const bool isPipeline = std::any_of(spans_.begin(), spans_.end(), isPass);
        return {kEarlySteps.first, isPipeline ? kEarlySteps.first : kEarlySteps.last};
    }

    std::string facts() const {
        std::string words = counted(workers_, page_.member == "rank" ? "worker" : page_.member);
        if (curve_.rows().empty()) return words;
        const auto& [step, last] = *curve_.rows().rbegin();
        words += ", " + counted(step, "step") + " in " + tickText(last.seconds) + " s";
        for (auto row = curve_.rows().rbegin(); row != curve_.rows().rend(); ++row)
            if (!std::isnan(row->second.score))
                return words + ", " +
                       (row->second.testRmse ? testScoreText(curve_.mainScore(), row->second.score)
                                             : svg::number(100 * row->second.score) + "% test accuracy");
        return words;
    }

    const std::optional<StepRange> chosen_;
    const StepRange wanted_;
    std::string name_ = "Run";
    std::int32_t workers_ = 0;
    bool expectsLoss_ = true;
    std::int64_t completed_ = 0;
    SvgPage page_;
    Curve curve_;
    std::vector<Span> spans_;
    std::vector<FaultHappened> faults_;
};

}  // namespace

void drawTitle(SvgPage& page, std::string_view title) {
    page.y = 4;
    for (const std::string& line : svgTitleLines(title))
        page.body += svg::words(12, page.y += 22, line, "font-size=\"18\" font-weight=\"bold\"");
}

std::unique_ptr<RunExport> svgExport(std::optional<StepRange> steps) {
    return std::make_unique<SvgExport>(steps);
}

}  // namespace rondo
