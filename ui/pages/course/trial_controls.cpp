#include "ui/pages/course/trial_controls.h"

#include <QBoxLayout>
#include <QComboBox>
#include <algorithm>

#include "ui/kit/jumping_slider.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

TrialControls::TrialControls(LessonPlayer& player, Qt::Orientation direction, const Theme& theme,
                             QWidget* parent)
    : QWidget(parent),
      player_(player),
      reset_(styledButton(tr("Reset"), ButtonStyle::Link, this)),
      run_(styledButton(tr("Run with these settings"), ButtonStyle::Secondary, this)) {
    setAccessibleName(tr("Try it"));
    auto* header = new QHBoxLayout;
    header->setSpacing(theme.space(2));
    header->addWidget(styledLabel(tr("Try it"), TextStyle::Section, this));
    header->addStretch();
    header->addWidget(reset_);
    const bool beside = direction == Qt::Vertical;
    auto* controls = new QBoxLayout(beside ? QBoxLayout::TopToBottom : QBoxLayout::LeftToRight);
    controls->setSpacing(theme.space(beside ? 2 : 5));
    for (const LessonControl& control : player.page().controls)
        controls->addLayout(addControl(control, theme), 1);
    (beside ? controls : header)->addWidget(run_);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(beside ? theme.space(1) : 0);
    column->addLayout(header);
    column->addLayout(controls);

    run_->setObjectName(QStringLiteral("ownRun"));
    run_->setFocusPolicy(Qt::TabFocus);
    reset_->setObjectName(QStringLiteral("resetControls"));
    reset_->setFocusPolicy(Qt::TabFocus);
    connect(reset_, &QPushButton::clicked, &player, &LessonPlayer::resetControls);
    connect(run_, &QPushButton::clicked, &player, &LessonPlayer::makeOwnRun);
    refresh();
}

QBoxLayout* TrialControls::addControl(const LessonControl& control, const Theme& theme) {
    const QString name = QString::fromStdString(control.label);
    const auto choose = [this, index = rows_.size()](int stop) {
        player_.setControl(index, static_cast<std::size_t>(stop));
    };
    QStringList stops;
    for (const LessonControl::Stop& stop : control.stops) stops << QString::fromStdString(stop.label);
    QLabel* label = styledLabel(name, TextStyle::Body, this);
    label->setWordWrap(true);
    auto* above = new QHBoxLayout;
    above->setSpacing(theme.space(1));
    above->addWidget(label, 1);
    auto* column = new QVBoxLayout;
    column->setSpacing(theme.space(1) / 2);
    column->addLayout(above);
    Row& row = rows_.emplace_back();
    constexpr qsizetype kMaxSegments = 4, kMaxSegmentLetters = 30;
    if (!control.slider &&
        (stops.size() > kMaxSegments || stops.join(QString()).size() > kMaxSegmentLetters)) {
        column->addWidget(row.list = new QComboBox(this));
        row.list->setAccessibleName(name);
        row.list->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
        row.list->addItems(stops);
        connect(row.list, &QComboBox::activated, this, choose);
        return column;
    }
    if (!control.slider) {
        column->addWidget(row.segments = new SegmentedControl(name, stops, this));
        connect(row.segments, &SegmentedControl::chosen, this, choose);
        return column;
    }
    above->addWidget(row.value = styledLabel({}, TextStyle::Title, this));
    row.value->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    int widest = 0;
    for (const QString& stop : stops)
        widest = std::max(widest, QFontMetrics(titleFont(theme)).horizontalAdvance(stop));
    row.value->setMinimumWidth(widest + 2);
    column->addWidget(row.slider = new JumpingSlider(this));
    row.slider->setAccessibleName(name);
    row.slider->setRange(0, static_cast<int>(stops.size()) - 1);
    row.slider->setPageStep(1);
    connect(row.slider, &QSlider::valueChanged, this, choose);
    return column;
}

void TrialControls::refresh() {
    const LessonTrial& trial = player_.trial();
    for (std::size_t i = 0; i < rows_.size(); ++i) {
        const Row& row = rows_[i];
        const std::size_t stop = trial.stops().at(i);
        if (row.segments) row.segments->setCurrent(static_cast<int>(stop));
        if (row.list) row.list->setCurrentIndex(static_cast<int>(stop));
        if (!row.slider) continue;
        const QSignalBlocker quiet(row.slider);
        row.slider->setValue(static_cast<int>(stop));
        row.value->setText(QString::fromStdString(player_.page().controls[i].stops[stop].label));
        row.slider->setAccessibleDescription(row.value->text());
    }
    reset_->setEnabled(trial.changed());
    const LessonControl& first = player_.page().controls.front();
    const auto isRecorded = [&](const LessonControl::Stop& stop) {
        return &stop == &first.stops[first.start] || player_.results().finished(stop.run);
    };
    run_->setVisible(first.needsRun && !std::ranges::all_of(first.stops, isRecorded));
    run_->setEnabled(player_.offersOwnRun());
    // A prediction would give the answer away, and a run in progress belongs to the present values.
    using enum LessonPlayer::Step;
    const LessonPlayer::Step step = player_.step();
    setEnabled(step != Predict && step != Vote && step != Running && step != Inject);
}

}  // namespace rondo::ui
