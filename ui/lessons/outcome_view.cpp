#include "ui/lessons/outcome_view.h"

#include <QLabel>
#include <QPainter>
#include <QVBoxLayout>
#include <algorithm>
#include <cmath>

#include "ui/lessons/curve_sketch.h"
#include "ui/lessons/question_edit.h"

namespace rondo::ui {

namespace {

using Kind = LessonQuestion::Kind;

QString numberWords(const LessonQuestion& question, double value) {
    return answerWords(question, QString::number(value));
}

/// The right answer to a choice or an order.
QString rightWords(const LessonQuestion& question) {
    if (question.kind == Kind::Choice) return answerWords(question, QString::number(question.right));
    QStringList all;
    for (const std::string& option : question.options) all << QString::fromStdString(option);
    return all.join(QStringLiteral(", "));
}

bool isRight(const LessonQuestion& question, const QString& answer) {
    const std::vector<double> numbers = numbersIn(answer);
    if (question.kind == Kind::Choice) return !numbers.empty() && numbers.front() == question.right;
    return std::is_sorted(numbers.begin(), numbers.end());
}

}  // namespace

QString outcomeWords(const LessonQuestion& question, const LessonProgress::Answer& answer) {
    const auto tr = [](const char* text) { return OutcomeView::tr(text); };
    const QString said = answerWords(question, answer.given);
    QStringList words;
    if (question.kind == Kind::Curve) return {};
    if (question.kind == Kind::Number) {
        if (!said.isEmpty()) words << tr("You predicted %1.").arg(said);
        if (answer.theory) words << tr("Theory predicts %1.").arg(numberWords(question, *answer.theory));
        words << (answer.outcome ? tr("The measured value is %1.").arg(numberWords(question, *answer.outcome))
                                 : tr("It has not been measured yet."));
        return words.join(' ');
    }
    if (said.isEmpty()) return tr("The answer is: %1.").arg(rightWords(question));
    if (isRight(question, answer.given)) return tr("Correct. You predicted: %1.").arg(said);
    return tr("Not quite. You predicted: %1. The answer is: %2.").arg(said, rightWords(question));
}

/// A bar each for prediction, theory and outcome.
class OutcomeView::Bars final : public QWidget {
  public:
    struct Bar {
        QString name, value;
        double length = 0;  ///< share of the longest
        bool outcome = false;
    };
    Bars(std::vector<Bar> bars, QWidget* parent) : QWidget(parent), bars_(std::move(bars)) {}
    void setTheme(const Theme& theme) {
        theme_ = theme;
        setFixedHeight(static_cast<int>(std::ssize(bars_)) * line());
        update();
    }

  protected:
    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        painter.setFont(bodyFont(theme_));
        const QFontMetricsF metrics(painter.font());
        double names = 0, values = 0;
        for (const Bar& bar : bars_) {
            names = std::max(names, metrics.horizontalAdvance(bar.name));
            values = std::max(values, metrics.horizontalAdvance(bar.value));
        }
        const double left = names + 8, room = width() - left - values - 8;
        double top = 0;
        for (const Bar& bar : bars_) {
            const QRectF row(0, top, width(), line());
            painter.setPen(theme_.text);
            painter.drawText(row, Qt::AlignVCenter | Qt::AlignLeft, bar.name);
            const QRectF box(left, top + 4, std::max(2.0, room * bar.length), line() - 8);
            painter.fillRect(box, bar.outcome ? theme_.accent : theme_.border);
            painter.drawText(row.adjusted(box.right() + 6, 0, 0, 0), Qt::AlignVCenter | Qt::AlignLeft,
                             bar.value);
            top += line();
        }
    }

  private:
    int line() const { return theme_.fontPixels * 2 - 2; }
    const std::vector<Bar> bars_;
    Theme theme_ = Theme::light();
};

OutcomeView::OutcomeView(const LessonQuestion& question, const LessonProgress::Answer& answer,
                         QWidget* parent)
    : QWidget(parent), question_(question), words_(outcomeWords(question, answer)) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(3);
    auto* ask = new QLabel(QString::fromStdString(question.ask), this);
    ask->setTextFormat(Qt::PlainText);
    ask->setWordWrap(true);
    ask->setProperty("muted", true);
    column->addWidget(ask);
    if (question.kind == Kind::Curve) {
        curve_ = new CurveSketch(question.low, question.high, QString::fromStdString(question.unit), this);
        curve_->setOpen(false);
        curve_->setDrawn(numbersIn(answer.given));
        curve_->setMeasured(answer.curve);
        column->addWidget(curve_);
        return;
    }
    if (question.kind != Kind::Number) {
        auto* told = new QLabel(words_, this);
        told->setTextFormat(Qt::PlainText);
        told->setWordWrap(true);
        told->setProperty("title", true);
        column->addWidget(told);
        return;
    }
    std::vector<Bars::Bar> bars;
    double longest = 0;
    const auto add = [&](const QString& name, double value, bool outcome) {
        bars.push_back({name, numberWords(question, value), std::abs(value), outcome});
        longest = std::max(longest, std::abs(value));
    };
    if (const auto said = numbersIn(answer.given); !said.empty()) add(tr("You"), said.front(), false);
    if (answer.theory) add(tr("Theory"), *answer.theory, false);
    if (answer.outcome) add(tr("Measured"), *answer.outcome, true);
    for (Bars::Bar& bar : bars) bar.length = longest > 0 ? bar.length / longest : 0;
    bars_ = new Bars(std::move(bars), this);
    bars_->setAccessibleName(words_);
    column->addWidget(bars_);
}

void OutcomeView::setTheme(const Theme& theme) {
    if (bars_) bars_->setTheme(theme);
    if (curve_) curve_->setTheme(theme);
}

}  // namespace rondo::ui
