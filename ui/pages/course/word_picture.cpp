#include "ui/pages/course/word_picture.h"

#include <QPainter>
#include <algorithm>
#include <bit>
#include <cmath>

#include "engine/algorithms/topology.h"
#include "engine/comm/collectives/chunk_history.h"
#include "engine/data/sources/data_files.h"
#include "engine/serving/queue_theory.h"
#include "engine/settings/run_spec_json.h"
#include "ui/kit/number_text.h"
#include "ui/kit/phases.h"
#include "ui/kit/plot_frame.h"
#include "ui/tr.h"
#include "ui/views/collectives/chunk_subject.h"
#include "ui/views/timeline/ideal_schedule.h"
#include "ui/views/timeline/lane_painter.h"
#include "ui/views/timeline/schedule_marks.h"

namespace rondo::ui {

namespace {

/// Each public function draws one kind of picture from the parts of its description; false: they are wrong.
class WordPainter {
  public:
    WordPainter(QImage& image, const Theme& theme)
        : painter_(&image),
          theme_(theme),
          area_(QPointF(), image.deviceIndependentSize()),
          unit_(theme.fontPixels) {
        painter_.setRenderHint(QPainter::Antialiasing);
        painter_.setFont(captionFont(theme));
    }

    bool links(const QStringList& changes) {
        const auto spec = settingsWith(changes);
        if (!spec) return false;
        const int workers = static_cast<int>(spec->workers);
        const double radius = 0.9 * unit_, reach = area_.height() / 2 - radius - 2;
        const auto placeOf = [&](int rank) {
            if (rank >= workers) return area_.center();
            const double angle = 2 * M_PI * rank / workers;
            return area_.center() + QPointF(1.6 * reach * std::sin(angle), -reach * std::cos(angle));
        };
        constexpr std::size_t kMaxLinks = 600;
        for (const auto& [from, to] : topologyOf(*spec, kMaxLinks).links) {
            const QLineF line(placeOf(from.value), placeOf(to.value));
            const double gap = (radius + 2) / line.length();
            arrow(line.pointAt(gap), line.pointAt(1 - gap));
        }
        for (int rank = 0; rank < workers + serversOf(*spec); ++rank) {
            const QRectF box(placeOf(rank) - QPointF(radius, radius), QSizeF(2 * radius, 2 * radius));
            painter_.setPen(theme_.text);
            painter_.setBrush(theme_.raised);
            rank < workers ? painter_.drawEllipse(box) : painter_.drawRect(box);
            painter_.drawText(box, Qt::AlignCenter, rank < workers ? QString::number(rank) : tr("S"));
        }
        return true;
    }

    bool chunks(const QStringList& changes) {
        const auto spec = settingsWith(changes);
        const ChunkSubject subject = spec ? chunkSubjectOf(resolveRun(*spec)) : ChunkSubject();
        if (!subject.collective) return false;
        const ChunkHistory history =
            chunkHistory(*subject.collective, subject.elements, subject.ranks, subject.cluster);
        // A box for each state, and as much room between them for the messages.
        const double wide = (area_.width() - 2) / static_cast<double>(2 * history.rounds.size() + 1),
                     high = area_.height() / history.ranks;
        const auto boxOf = [&](std::size_t done, int rank) {
            return QRectF(1 + 2 * wide * static_cast<double>(done), (rank + 0.15) * high, wide, 0.7 * high);
        };
        for (std::size_t done = 0; done <= history.rounds.size(); ++done) {
            for (int rank = 0; rank < history.ranks; ++rank)
                sums(boxOf(done, rank), history.rowsAfter(done)[static_cast<std::size_t>(rank)],
                     history.ranks);
            if (done == 0) continue;
            const QPointF half(wide / 2 + 2, 0);
            for (const ChunkMessage& message : history.rounds[done - 1].messages)
                arrow(boxOf(done - 1, message.from.value).center() + half,
                      boxOf(done, message.to.value).center() - half);
        }
        return true;
    }

    bool schedule(const QStringList& parts) {
        constexpr int kStages = 4;
        const auto kind = scheduleKindOf(parts.value(0).toStdString());
        if (!kind) return false;
        const auto made =
            makeSchedule(*kind, kStages, parts.value(1).toInt(), kind == ScheduleKind::Interleaved ? 2 : 1);
        if (!made) return false;
        StagePlan plan;
        plan.schedule = *made;
        const auto ideal = IdealSchedule::of(plan, StageTimes::even(kStages, made->chunks, {}), 1);
        if (!ideal) return false;
        const IdealSchedule::Step& step = ideal->step(0);
        const TimeWindow window{0, static_cast<double>(step.length) * 1e-9};
        painter_.setRenderHint(QPainter::Antialiasing, false);
        LanePainter lanes(theme_, 0);
        std::vector<ScheduleMarks::StageLane> rows;
        for (int stage = 0; stage < kStages; ++stage) {
            const QRectF row = lane(tr("Stage %1").arg(stage), stage, kStages, 3.8).toRect();
            const auto xOf = [&](std::int64_t ns) {
                return std::round(row.left() + window.xOf(static_cast<double>(ns) * 1e-9, row.width()));
            };
            const auto index = static_cast<std::size_t>(stage);
            const auto [begin, end] = step.times[index];
            lanes.paintWaiting(painter_, QRectF(xOf(begin), row.top(), xOf(end) - xOf(begin), row.height()));
            lanes.paintSpans(painter_, step.stages[index].spans, window, row);
            rows.push_back({stage, step.stages[index].spans, row});
        }
        ScheduleMarks(*made).paint(painter_, rows, window, theme_);
        return true;
    }

    bool lanes(const QStringList& rows) {
        const QString letters = QStringLiteral("FBSU.");
        constexpr Phase kOfLetter[]{Phase::Forward, Phase::BackwardInput, Phase::Synchronise, Phase::Update,
                                    Phase::Wait};
        for (int i = 0; i < rows.size(); ++i) {
            const QRectF row = lane(rows[i].section('=', 0, 0), i, rows.size(), 4.8);
            const QString times = rows[i].section('=', 1);
            if (times.isEmpty()) return false;
            const double wide = row.width() / static_cast<double>(times.size());
            for (int from = 0, to = 0; from < times.size(); from = to) {
                while (to < times.size() && times[to] == times[from]) ++to;
                if (times[from] == '_') continue;
                if (!letters.contains(times[from])) return false;
                const Phase phase = kOfLetter[letters.indexOf(times[from])];
                const QRectF box(row.left() + from * wide, row.top(), (to - from) * wide - 1, row.height());
                paintPhaseGround(painter_, box.toRect(), phase, theme_);
                painter_.setPen(Theme::inkOn(theme_.colourOf(phase)));
                if (phase != Phase::Wait) painter_.drawText(box, Qt::AlignCenter, times[from]);
            }
        }
        return true;
    }

    bool values(const QStringList& rows) {
        constexpr double kTallest = 9;
        for (int i = 0; i < rows.size(); ++i) {
            const QRectF row = lane(rows[i].section('=', 0, 0), i, rows.size(), 4.8);
            const QStringList numbers = rows[i].section('=', 1).split(' ');
            const double wide = row.width() / static_cast<double>(numbers.size()), zero = row.center().y();
            painter_.fillRect(QRectF(row.left(), zero, row.width(), 1), theme_.border);
            for (int at = 0; at < numbers.size(); ++at) {
                bool isNumber = false;
                const double high = numbers[at].toDouble(&isNumber) / kTallest * row.height() / 2;
                if (!isNumber) return false;
                painter_.fillRect(
                    QRectF(row.left() + (at + 0.2) * wide, zero, 0.6 * wide, -high).normalized(),
                    theme_.accent);
            }
        }
        return true;
    }

    bool queue(const QStringList&) {
        const PlotFrame plot{.area = PlotFrame::areaWithin(area_, theme_, 2 * unit_), .yHigh = 10};
        plot.paintAxes(painter_, theme_, numberText, numberText);
        QPolygonF curve;
        for (int percent = 0; percent <= 95; ++percent)
            curve << QPointF(plot.xOf(percent / 100.0), plot.yOf(waitForOne(percent / 100.0, 1)));
        painter_.setPen(QPen(theme_.accent, theme_.lineWidth + 1));
        painter_.drawPolyline(curve);
        return true;
    }

  private:
    static Result<RunSpec> settingsWith(const QStringList& changes) {
        Result<boost::json::value> settings = toStandardJson(RunSpec{});
        for (const QString& change :
             QStringList{QStringLiteral("run_on=simulated"), QStringLiteral("stop.steps=1")} + changes)
            if (settings) settings = withAssignment(*settings, change.toStdString());
        return settings ? runSpecFrom(*settings) : settings.problems();
    }
    /// Writes its name into a gutter of so many letters' height, and returns the rest.
    QRectF lane(const QString& name, int index, qsizetype count, double gutter) {
        const double high = area_.height() / static_cast<double>(count);
        const QRectF row(0, index * high + 2, area_.width(), high - 4);
        painter_.setFont(captionFont(theme_));
        painter_.setPen(theme_.text);
        painter_.drawText(row, Qt::AlignVCenter, name);
        return row.adjusted(gutter * unit_, 0, 0, 0).toRect();
    }
    void arrow(QPointF from, QPointF to) {
        const QPointF back = (from - to) / QLineF(from, to).length() * 0.45 * unit_,
                      side(back.y() / 2.5, -back.x() / 2.5);
        painter_.setPen(QPen(theme_.text, 1));
        painter_.setBrush(theme_.text);
        painter_.drawLine(from, to);
        painter_.drawPolygon(QPolygonF({to, to + back + side, to + back - side}));
    }
    /// A rank's chunks side by side, each filled as far as its sum is complete.
    void sums(const QRectF& box, const std::vector<Contributions>& row, int ranks) {
        QRectF chunk(box.topLeft(), QSizeF(box.width() / static_cast<double>(row.size()) - 1, box.height()));
        for (const Contributions summed : row) {
            painter_.fillRect(chunk, theme_.border);
            painter_.fillRect(chunk.adjusted(0, box.height() * (ranks - std::popcount(summed)) / ranks, 0, 0),
                              theme_.accent);
            chunk.translate(chunk.width() + 1, 0);
        }
    }

    QPainter painter_;
    const Theme& theme_;
    const QRectF area_;
    const double unit_;
};

}  // namespace

QImage wordPicture(const QString& description, const Theme& theme, int width, double ratio) {
    struct Way {
        const char* name;
        bool (WordPainter::*draw)(const QStringList&);
        qsizetype lines;  ///< its height
    };
    const QStringList parts = description.section(' ', 1).split(QStringLiteral("; "));
    for (const Way& way :
         {Way{"links", &WordPainter::links, 11}, Way{"chunks", &WordPainter::chunks, 11},
          Way{"schedule", &WordPainter::schedule, 8}, Way{"lanes", &WordPainter::lanes, 2 * parts.size()},
          Way{"values", &WordPainter::values, 4 * parts.size()}, Way{"queue", &WordPainter::queue, 11}}) {
        if (description.section(' ', 0, 0) != QLatin1String(way.name)) continue;
        QImage image(QSize(width, static_cast<int>(way.lines) * theme.fontPixels) * ratio,
                     QImage::Format_ARGB32_Premultiplied);
        image.setDevicePixelRatio(ratio);
        image.fill(Qt::transparent);
        if ((WordPainter(image, theme).*way.draw)(parts)) return image;
    }
    return {};
}

}  // namespace rondo::ui
