#include "ui/lessons/question_edit.h"

#include <QButtonGroup>
#include <QDoubleSpinBox>
#include <QHBoxLayout>
#include <QLabel>
#include <QLineEdit>
#include <QListWidget>
#include <QRadioButton>
#include <QSignalBlocker>
#include <QSlider>
#include <QToolButton>
#include <QVBoxLayout>
#include <algorithm>
#include <cmath>

#include "ui/draw/controls.h"
#include "ui/draw/number_text.h"
#include "ui/lessons/curve_sketch.h"
#include "ui/lessons/side_pane.h"

namespace rondo::ui {

namespace {

constexpr int kSliderSteps = 100;

/// So many digits that a hundredth of the range can be said.
int digitsOver(double range) {
    return std::clamp(static_cast<int>(std::ceil(1.5 - std::log10(range))), 0, 6);
}

/// Takes a decimal point and a decimal comma alike.
class PointOrComma final : public QDoubleSpinBox {
  public:
    using QDoubleSpinBox::QDoubleSpinBox;

  protected:
    void keyPressEvent(QKeyEvent* event) override {
        if (event->key() != Qt::Key_Comma && event->key() != Qt::Key_Period)
            return QDoubleSpinBox::keyPressEvent(event);
        lineEdit()->insert(locale().decimalPoint());
    }
    void focusInEvent(QFocusEvent* event) override {
        QDoubleSpinBox::focusInEvent(event);
        if (event->reason() == Qt::ShortcutFocusReason) selectAll();
    }
};

/// A radio button whose text takes as many lines as it needs.
class WrappedChoice final : public QRadioButton {
  public:
    WrappedChoice(const QString& text, QWidget* parent) : QRadioButton(parent) {
        constexpr int kIndicator = 24;
        QLabel* words = wrappedLabel(this);
        words->setText(text);
        words->setAttribute(Qt::WA_TransparentForMouseEvents);
        setAccessibleName(text);
        setSizePolicy(QSizePolicy::Preferred, QSizePolicy::Preferred);
        auto* row = new QHBoxLayout(this);
        row->setContentsMargins(kIndicator, 3, 3, 3);
        row->addWidget(words);
    }

  protected:
    bool hitButton(const QPoint& place) const override { return rect().contains(place); }
    /// Qt's arrow keys only move a choice that has been made.
    void keyPressEvent(QKeyEvent* event) override {
        if (event->key() == Qt::Key_Up || event->key() == Qt::Key_Down) setChecked(true);
        QRadioButton::keyPressEvent(event);
    }
};

}  // namespace

std::vector<double> numbersIn(const QString& answer) {
    std::vector<double> numbers;
    for (const QString& one : answer.split(' ', Qt::SkipEmptyParts)) numbers.push_back(one.toDouble());
    return numbers;
}

QString spacedText(const AnswerValues& numbers) {
    QStringList all;
    for (const double number : numbers) all << QString::number(number);
    return all.join(' ');
}

QString answerWords(const Question& question, const QString& answer) {
    using Kind = Question::Kind;
    const std::vector<double> numbers = numbersIn(answer);
    if (numbers.empty() || question.kind == Kind::Curve) return {};
    if (question.kind == Kind::Number) {
        const QString number = numberText(numbers.front(), (question.high - question.low) / 100);
        return question.unit.empty() ? number : number + ' ' + QString::fromStdString(question.unit);
    }
    return QString::fromStdString(answerText(question, numbers));
}

QuestionEdit::QuestionEdit(const Question& question, QWidget* parent) : QWidget(parent), question_(question) {
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(5);
    QLabel* ask = wrappedLabel(this, "title");
    ask->setText(QString::fromStdString(question.ask));
    column->addWidget(ask);
    using Kind = Question::Kind;
    QWidget* field = question.kind == Kind::Choice   ? makeChoice()
                     : question.kind == Kind::Number ? makeNumber()
                     : question.kind == Kind::Order  ? makeOrder()
                                                     : makeCurve();
    column->addWidget(field);
    setFocusProxy(field->focusProxy() ? field->focusProxy() : field);
}

QWidget* QuestionEdit::makeChoice() {
    auto* box = new QWidget(this);
    auto* column = new QVBoxLayout(box);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(3);
    choice_ = new QButtonGroup(this);
    for (std::size_t i = 0; i < question_.options.size(); ++i) {
        auto* button = new WrappedChoice(QString::fromStdString(question_.options[i]), box);
        choice_->addButton(button, static_cast<int>(i));
        column->addWidget(button);
        if (i == 0) box->setFocusProxy(button);
    }
    connect(choice_, &QButtonGroup::idToggled, this, &QuestionEdit::changed);
    return box;
}

QWidget* QuestionEdit::makeNumber() {
    auto* box = new QWidget(this);
    auto* row = new QHBoxLayout(box);
    row->setContentsMargins(0, 0, 0, 0);
    auto* slider = new QSlider(Qt::Horizontal, box);
    slider->setRange(0, kSliderSteps);
    slider->setAccessibleName(QString::fromStdString(question_.ask));
    slider->installEventFilter(new WheelGuard(slider));
    number_ = new PointOrComma(box);
    number_->setDecimals(digitsOver(question_.high - question_.low));
    number_->setRange(question_.low, question_.high);
    number_->setSingleStep((question_.high - question_.low) / 20);
    number_->setSuffix(question_.unit.empty() ? QString() : ' ' + QString::fromStdString(question_.unit));
    number_->setAccessibleName(slider->accessibleName());
    number_->installEventFilter(new WheelGuard(number_));
    row->addWidget(slider, 1);
    row->addWidget(number_);
    const double range = question_.high - question_.low;
    connect(slider, &QSlider::valueChanged, number_,
            [this, range](int place) { number_->setValue(question_.low + range * place / kSliderSteps); });
    connect(number_, &QDoubleSpinBox::valueChanged, this, [this, slider, range](double value) {
        const QSignalBlocker quiet(slider);
        slider->setValue(static_cast<int>(std::lround((value - question_.low) / range * kSliderSteps)));
        touched_ = true;
        Q_EMIT changed();
    });
    // The lowest value is an answer too, though choosing it changes nothing.
    const auto touch = [this] {
        touched_ = true;
        Q_EMIT changed();
    };
    connect(slider, &QSlider::sliderPressed, this, touch);
    connect(number_->findChild<QLineEdit*>(), &QLineEdit::textEdited, this, touch);
    box->setFocusProxy(number_);
    return box;
}

QWidget* QuestionEdit::makeOrder() {
    auto* box = new QWidget(this);
    auto* row = new QHBoxLayout(box);
    row->setContentsMargins(0, 0, 0, 0);
    order_ = new QListWidget(box);
    order_->setDragDropMode(QAbstractItemView::InternalMove);
    order_->setAccessibleName(QString::fromStdString(question_.ask));
    for (std::size_t i = 0; i < question_.options.size(); ++i) {
        auto* item = new QListWidgetItem(QString::fromStdString(question_.options[i]), order_);
        item->setData(Qt::UserRole, static_cast<int>(i));
    }
    order_->setCurrentRow(0);
    auto* buttons = new QVBoxLayout;
    for (const int by : {-1, 1}) {
        QToolButton* button =
            textButton(box, by < 0 ? QStringLiteral("↑") : QStringLiteral("↓"),
                       by < 0 ? tr("Move the selected line up") : tr("Move the selected line down"));
        button->setFocusPolicy(Qt::StrongFocus);
        button->setAccessibleName(button->toolTip());
        connect(button, &QToolButton::clicked, this, [this, by] { moveOption(by); });
        buttons->addWidget(button);
    }
    buttons->addStretch(1);
    row->addWidget(order_, 1);
    row->addLayout(buttons);
    connect(order_->model(), &QAbstractItemModel::rowsMoved, this, &QuestionEdit::changed);
    box->setFocusProxy(order_);
    return box;
}

void QuestionEdit::moveOption(int by) {
    const int from = order_->currentRow(), to = from + by;
    if (from < 0 || to < 0 || to >= order_->count()) return;
    order_->insertItem(to, order_->takeItem(from));
    order_->setCurrentRow(to);
    Q_EMIT changed();
}

QWidget* QuestionEdit::makeCurve() {
    curve_ = new CurveSketch(question_.low, question_.high, QString::fromStdString(question_.unit), this);
    connect(curve_, &CurveSketch::changed, this, &QuestionEdit::changed);
    return curve_;
}

void QuestionEdit::setTheme(const Theme& theme) {
    if (curve_) curve_->setTheme(theme);
    if (!order_) return;
    order_->setFixedHeight(static_cast<int>(order_->count() * theme.fontPixels * 1.8) + 8);
}

QString QuestionEdit::answer() const {
    if (choice_) return choice_->checkedId() < 0 ? QString() : QString::number(choice_->checkedId());
    if (number_) return touched_ ? QString::number(number_->value()) : QString();
    QStringList all;
    if (curve_)
        for (const double height : curve_->drawn()) all << QString::number(height, 'g', 4);
    if (order_)
        for (int i = 0; i < order_->count(); ++i) all << order_->item(i)->data(Qt::UserRole).toString();
    return all.join(' ');
}

void QuestionEdit::setAnswer(const QString& answer) {
    const std::vector<double> numbers = numbersIn(answer);
    if (numbers.empty()) return;
    const QSignalBlocker quiet(this);
    if (choice_)
        if (QAbstractButton* button = choice_->button(static_cast<int>(numbers.front())))
            button->setChecked(true);
    if (number_) number_->setValue(numbers.front()), touched_ = true;
    if (curve_) curve_->setDrawn(numbers);
    for (std::size_t i = 0; order_ && i < numbers.size(); ++i)
        for (int row = static_cast<int>(i); row < order_->count(); ++row)
            if (order_->item(row)->data(Qt::UserRole).toInt() == static_cast<int>(numbers[i]))
                order_->insertItem(static_cast<int>(i), order_->takeItem(row));
    if (order_) order_->setCurrentRow(0);
}

}  // namespace rondo::ui
