#include <algorithm>
#include <cmath>
#include <map>
#include <optional>

#include "engine/base/text.h"
#include "engine/events/labels.h"
#include "engine/exports/csv_lines.h"
#include "engine/exports/curve.h"
#include "engine/exports/run_export.h"
#include "engine/exports/span_name.h"
#include "engine/results/report.h"

namespace rondo {

namespace {

class CsvCurve final : public RunExport {
  public:
    void take(const Event& event) override { curve_.take(event); }
    void finish() override {
        const bool rates = std::ranges::any_of(
            curve_.rows(), [](const auto& row) { return row.second.learningRate.has_value(); });
        bytes_ = "step,epoch,seconds,samples,payload_bytes,train_loss,test_loss,";
        bytes_ += infoOf(curve_.mainScore()).column;
        const bool hasRmse = curve_.mainScore() == Metric::TestR2;
        if (hasRmse) bytes_ += ",test_rmse";
        if (rates) bytes_ += ",learning_rate";
        const bool hasF1 = std::ranges::any_of(
            curve_.rows(), [](const auto& row) { return row.second.macroF1.has_value(); });
        if (hasF1) bytes_ += ",macro_f1";
        const bool hasAuc =
            std::ranges::any_of(curve_.rows(), [](const auto& row) { return row.second.auc.has_value(); });
        bytes_ += hasAuc ? ",auc\r\n" : "\r\n";
        CsvLines lines(bytes_);
        for (const auto& [step, row] : curve_.rows()) {
            lines << step << row.epoch << row.seconds << row.samples << row.payloadBytes << row.trainLoss
                  << row.testLoss << row.score;
            if (hasRmse) lines << row.testRmse;
            if (rates) lines << row.learningRate;
            if (hasF1) lines << row.macroF1;
            if (hasAuc) lines << row.auc;
            lines.end();
        }
    }

  private:
    Curve curve_;
};

class CsvSpans final : public RunExport {
  public:
    void take(const Event& event) override {
        if (const auto* label = std::get_if<LabelDefined>(&event)) labels_.push_back(*label);
        const auto* span = std::get_if<Span>(&event);
        if (!span) return;
        writeHeaderOnce();
        lines_ << span->stamp.rank.value << nameOf(span->lane)
               << exportedName(span->phase, span->fused, span->transferOnly);
        lines_.index(span->step, 1)
            .index(span->microBatch)
            .index(isLabelled_ ? kNone : span->bucket)
            .index(span->chunk);
        lines_.index(span->peer.value) << span->begin << span->stamp.at;
        if (isLabelled_) writeLabel(labelOf(labels_, span->bucket));
        lines_.end();
    }
    void finish() override { writeHeaderOnce(); }

  private:
    /// A script or trace defines its labels before its first span.
    void writeHeaderOnce() {
        if (std::exchange(hasHeader_, true)) return;
        isLabelled_ = !labels_.empty();
        bytes_ += "rank,lane,phase,step,micro_batch,bucket,chunk,waits_for,begin_seconds,end_seconds";
        bytes_ += isLabelled_ ? ",name,file,line\r\n" : "\r\n";
    }
    void writeLabel(const LabelDefined* label) {
        lines_ << csvCell(label ? label->name : "") << csvCell(label ? label->file : "");
        lines_.index(label && label->line > 0 ? label->line : kNone);
    }

    CsvLines lines_{bytes_};
    std::vector<LabelDefined> labels_;
    bool hasHeader_ = false, isLabelled_ = false;
};

class CsvLinks final : public RunExport {
  public:
    void take(const Event& event) override {
        if (const auto* message = std::get_if<Message>(&event)) {
            links_[{message->from, message->to}] += {message->payloadBytes, message->wireBytes, 1};
        } else if (const auto* ended = std::get_if<RunEnded>(&event)) {
            // The report also counts messages whose events were dropped, but omits very long lists of links.
            const auto report = readReport(ended->report);
            if (!report || report->links.empty()) return;
            links_.clear();
            for (const LinkReport& link : report->links) links_[{link.from, link.to}] = link.traffic;
        }
    }
    void finish() override {
        bytes_ = "from,to,messages,payload_bytes,wire_bytes\r\n";
        CsvLines lines(bytes_);
        for (const auto& [link, sum] : links_) {
            lines << link.first.value << link.second.value << sum.messages << sum.payloadBytes
                  << sum.wireBytes;
            lines.end();
        }
    }

  private:
    std::map<std::pair<Rank, Rank>, LinkTraffic> links_;
};

}  // namespace

std::unique_ptr<RunExport> csvExport(CsvTable table) {
    if (table == CsvTable::Spans) return std::make_unique<CsvSpans>();
    if (table == CsvTable::Links) return std::make_unique<CsvLinks>();
    return std::make_unique<CsvCurve>();
}

}  // namespace rondo
