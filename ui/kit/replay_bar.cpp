#include "ui/kit/replay_bar.h"

#include <QHBoxLayout>

#include "ui/kit/jumping_slider.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

constexpr int kScrubberEnd = 1000;

}  // namespace

ReplayBar::ReplayBar(QWidget* parent)
    : QWidget(parent),
      button_(styledButton(tr("Replay"), ButtonStyle::Secondary, this)),
      scrubber_(new JumpingSlider(this)) {
    button_->setObjectName(QStringLiteral("replayPicture"));
    button_->setFocusPolicy(Qt::TabFocus);
    scrubber_->setAccessibleName(tr("Replay position"));
    scrubber_->setRange(0, kScrubberEnd);
    scrubber_->setSingleStep(kScrubberEnd / 50);
    scrubber_->setValue(kScrubberEnd);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(0, 0, 0, 0);
    row->setSpacing(12);
    row->addWidget(button_);
    row->addWidget(scrubber_, 1);

    connect(button_, &QPushButton::clicked, this, &ReplayBar::toggle);
    connect(scrubber_, &QSlider::sliderPressed, &playback_, &QVariantAnimation::stop);
    connect(scrubber_, &QSlider::actionTriggered, &playback_, &QVariantAnimation::stop);
    connect(scrubber_, &QSlider::valueChanged, this,
            [this](int position) { Q_EMIT moved(static_cast<double>(position) / kScrubberEnd); });
    connect(&playback_, &QVariantAnimation::valueChanged, this, [this](const QVariant& position) {
        if (playing()) scrubber_->setValue(position.toInt());
    });
    connect(&playback_, &QVariantAnimation::stateChanged, this, [this](QAbstractAnimation::State state) {
        const bool on = state == QAbstractAnimation::Running;
        button_->setMinimumWidth(on ? button_->width() : 0);
        button_->setText(on ? tr("Pause") : tr("Replay"));
    });
}

void ReplayBar::reset(std::function<double()> seconds) {
    playback_.stop();
    scrubber_->setValue(kScrubberEnd);
    seconds_ = std::move(seconds);
}

void ReplayBar::holdAt(double position) {
    playback_.stop();
    const QSignalBlocker silent(this);
    scrubber_->setValue(qRound(position * kScrubberEnd));
}

void ReplayBar::toggle() {
    if (playing() || !seconds_) return playback_.stop();
    const int from = scrubber_->value() % kScrubberEnd;
    scrubber_->setValue(from);
    playback_.setStartValue(from);
    playback_.setEndValue(kScrubberEnd);
    playback_.setDuration(qRound(1000 * seconds_() * (kScrubberEnd - from) / kScrubberEnd));
    playback_.start();
}

void ReplayBar::hideEvent(QHideEvent*) {
    reset(seconds_);
}

}  // namespace rondo::ui
