#include "ui/lessons/poll_chart.h"

#include <QPainter>
#include <algorithm>
#include <cmath>
#include <map>

#include "ui/draw/number_text.h"
#include "ui/draw/plot_frame.h"
#include "ui/lessons/curve_sketch.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

QString saidIn(const Poll& poll, const AnswerValues& answer) {
    return QString::fromStdString(answerText(poll.question, answer));
}

QColor voteColour(const Theme& theme) {
    return mixed(theme.panel, theme.mutedText, 0.65);
}

/// For choices and orders: each answer's text, with its bar below.
class VoteBars final : public QWidget {
  public:
    VoteBars(const Poll& poll, const AnswerValues& own, Theme theme, QWidget* parent)
        : QWidget(parent),
          theme_(std::move(theme)),
          all_(std::max<int>(1, static_cast<int>(poll.ballots.size()))) {
        constexpr std::size_t kMostOrders = 5;
        int others = 0;
        for (const AnswerGroup& group : groupsOf(poll)) {
            const bool right = group.answer == poll.outcome, mine = group.answer == own;
            if (poll.question.kind == Question::Kind::Order && rows_.size() >= kMostOrders && !right &&
                !mine) {
                others += group.count;
                continue;
            }
            const QString text = (right ? QStringLiteral("✓ ") : QString()) + saidIn(poll, group.answer);
            rows_.push_back({mine ? tr("%1 (you)").arg(text) : text, group.count, right});
        }
        if (others > 0) rows_.push_back({tr("Other orders"), others, false});
    }
    bool hasHeightForWidth() const override { return true; }
    int heightForWidth(int width) const override {
        int height = 0;
        for (const Row& row : rows_) height += textHeight(row, width) + barRoom();
        return height;
    }

  protected:
    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        painter.setPen(theme_.text);
        const int high = theme_.fontPixels;
        const int room =
            width() - QFontMetrics(titleFont(theme_)).horizontalAdvance(QString::number(all_)) - 8;
        int top = 0;
        for (const Row& row : rows_) {
            painter.setFont(fontOf(row));
            painter.drawText(QRect(0, top, width(), textHeight(row, width())), Qt::TextWordWrap, row.text);
            top += textHeight(row, width());
            painter.fillRect(QRect(0, top + 2, room, high), theme_.grid);
            painter.fillRect(QRect(0, top + 2, room * row.count / all_, high),
                             row.right ? theme_.accent : voteColour(theme_));
            painter.drawText(QRect(0, top, width(), high + 4), Qt::AlignRight | Qt::AlignVCenter,
                             QString::number(row.count));
            top += barRoom();
        }
    }

  private:
    struct Row {
        QString text;
        int count = 0;
        bool right = false;
    };
    QFont fontOf(const Row& row) const { return row.right ? titleFont(theme_) : bodyFont(theme_); }
    int textHeight(const Row& row, int width) const {
        return QFontMetrics(fontOf(row))
            .boundingRect(QRect(0, 0, width, 0), Qt::TextWordWrap, row.text)
            .height();
    }
    int barRoom() const { return theme_.fontPixels + 9; }

    const Theme theme_;
    const int all_;
    std::vector<Row> rows_;
};

/// For numbers. Each mark has a line of its own for its name, since theory and outcome often coincide.
class VoteHistogram final : public QWidget {
  public:
    VoteHistogram(const Poll& poll, const AnswerValues& own, Theme theme, QWidget* parent)
        : QWidget(parent),
          theme_(std::move(theme)),
          low_(poll.question.low),
          high_(poll.question.high),
          bin_(tickStep(high_ - low_, kMostBins)) {
        // Round numbers, which people prefer, lie in the middle of their bins.
        for (const Ballot& ballot : poll.ballots)
            most_ = std::max(most_, ++counts_[std::round(ballot.answer.front() / bin_)]);
        if (!poll.outcome.empty())
            marks_.push_back(
                {tr("Measured"), poll.outcome.front(), QPen(theme_.accent, theme_.lineWidth + 2)});
        if (poll.theory)
            marks_.push_back({tr("Theory"), *poll.theory, QPen(theme_.text, theme_.lineWidth, Qt::DotLine)});
        if (!own.empty())
            marks_.push_back({tr("You"), own.front(), QPen(theme_.text, theme_.lineWidth, Qt::DashLine)});
        setFixedHeight(theme_.fontPixels * 8 + namesHeight());
    }

  protected:
    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        const QFontMetricsF metrics(captionFont(theme_));
        PlotFrame plot;
        plot.area = PlotFrame::areaWithin(rect().adjusted(0, namesHeight(), 0, 0), theme_,
                                          metrics.horizontalAdvance(QString::number(most_)) + 10);
        plot.xLow = low_ - bin_ / 2;
        plot.xHigh = high_ + bin_ / 2;
        plot.yHigh = most_;
        plot.paintAxes(painter, theme_, numberText, [](double count, double) {
            return count == std::round(count) ? wholeText(count) : QString();
        });
        for (const auto& [place, count] : counts_)
            painter.fillRect(QRectF(QPointF(plot.xOf((place - 0.45) * bin_), plot.yOf(count)),
                                    QPointF(plot.xOf((place + 0.45) * bin_), plot.yOf(0))),
                             voteColour(theme_));
        double top = 0;
        for (const Mark& mark : marks_) {
            const double x = plot.xOf(std::clamp(mark.value, plot.xLow, plot.xHigh));
            painter.setPen(mark.pen);
            painter.drawLine(QPointF(x, top + 3), QPointF(x, plot.area.bottom()));
            const QString name = mark.value > plot.xHigh  ? mark.name + QStringLiteral(" →")
                                 : mark.value < plot.xLow ? QStringLiteral("← ") + mark.name
                                                          : mark.name;
            const double wide = metrics.horizontalAdvance(name);
            const QRectF place(x + 5 + wide > width() ? x - 5 - wide : x + 5, top, wide, metrics.height());
            painter.fillRect(place, theme_.panel);
            painter.drawText(place, Qt::TextDontClip, name);
            top += metrics.height();
        }
    }

  private:
    static constexpr int kMostBins = 20;
    struct Mark {
        QString name;
        double value = 0;
        QPen pen;
    };
    int namesHeight() const {
        return static_cast<int>(marks_.size()) * QFontMetrics(captionFont(theme_)).height();
    }

    const Theme theme_;
    const double low_, high_, bin_;
    std::map<double, int> counts_;  ///< by multiple of the bin's width
    int most_ = 1;
    std::vector<Mark> marks_;
};

}  // namespace

QWidget* makePollChart(const Poll& poll, const AnswerValues& own, const Theme& theme, QWidget* parent) {
    const Question& question = poll.question;
    if (question.hasOptions()) return new VoteBars(poll, own, theme, parent);
    if (question.kind == Question::Kind::Number) return new VoteHistogram(poll, own, theme, parent);
    auto* sketch =
        new CurveSketch(question.low, question.high, QString::fromStdString(question.unit), parent);
    std::vector<AnswerValues> curves(poll.ballots.size());
    std::ranges::transform(poll.ballots, curves.begin(), &Ballot::answer);
    sketch->setTheme(theme);
    sketch->setOpen(false);
    sketch->setClass(std::move(curves));
    sketch->setDrawn(own);
    sketch->setMeasured(poll.outcome);
    return sketch;
}

QString pollWords(const Poll& poll, const AnswerValues& own) {
    QStringList words{countedText(std::ssize(poll.ballots), tr("1 answer."), tr("%1 answers."))};
    if (poll.question.hasOptions() && !poll.outcome.empty())
        words << countedText(std::ranges::count(poll.ballots, poll.outcome, &Ballot::answer),
                             tr("1 is correct."), tr("%1 are correct."));
    if (poll.question.kind != Question::Kind::Number) return words.join(' ');
    std::vector<double> said(poll.ballots.size());
    std::ranges::transform(poll.ballots, said.begin(), [](const Ballot& one) { return one.answer.front(); });
    std::ranges::sort(said);
    if (said.size() > 1)
        words << tr("The median is %1.")
                     .arg(saidIn(poll, {(said[(said.size() - 1) / 2] + said[said.size() / 2]) / 2}));
    if (!own.empty()) words << tr("You predicted %1.").arg(saidIn(poll, own));
    if (poll.theory) words << tr("Theory predicts %1.").arg(saidIn(poll, {*poll.theory}));
    if (!poll.outcome.empty()) words << tr("The measured value is %1.").arg(saidIn(poll, poll.outcome));
    return words.join(' ');
}

QString pollNames(const Poll& poll) {
    QStringList lines;
    for (const AnswerGroup& group : groupsOf(poll))
        if (!group.names.empty())
            lines << tr("• %1 (%2)").arg(saidIn(poll, group.answer), QString::fromStdString(group.names));
    return lines.join('\n');
}

}  // namespace rondo::ui
