#include "ui/pages/speed_button.h"

#include <QMenu>
#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace rondo::ui {

namespace {
constexpr std::array kMenuSpeeds{1.0, 0.5, 0.2, 0.1, 0.05, 0.02, 0.01, 0.005, 0.002, 0.001};
}

SpeedButton::SpeedButton(QWidget* parent) : QToolButton(parent) {
    setObjectName(QStringLiteral("speedButton"));
    setAccessibleName(tr("Speed of simulated time or of a recording"));
    setFocusPolicy(Qt::StrongFocus);
    setPopupMode(InstantPopup);
    setMenu(new QMenu(tr("Spee&d"), this));
    const auto add = [this](const QString& text, double factor) {
        QAction* choice = choices_.addAction(text);
        choice->setCheckable(true);
        choice->setData(factor);
    };
    add(speedText(0), 0);
    for (const double factor : kMenuSpeeds) add(speedText(factor), factor);
    menu()->addActions(choices_.actions());
    connect(&choices_, &QActionGroup::triggered, this,
            [this](const QAction* choice) { setSpeed(choice->data().toDouble()); });
    refresh();
}

void SpeedButton::setSpeed(double factor) {
    const auto distance = [factor](double other) { return std::abs(std::log(factor / other)); };
    const double nearest = factor <= 0 ? 0 : *std::ranges::min_element(kMenuSpeeds, {}, distance);
    if (std::exchange(speed_, nearest) == nearest) return;
    refresh();
    Q_EMIT speedChanged(speed_);
}

void SpeedButton::setAvailable(bool on, const QString& tip) {
    setToolTip(tip);
    setEnabled(on);
    menu()->setEnabled(on);
    refresh();
}

QString SpeedButton::speedText(double factor) {
    if (factor <= 0) return tr("Max speed");
    if (factor > 0.995) return QStringLiteral("1×");
    return QStringLiteral("1/%1×").arg(std::lround(1 / factor));
}

QSize SpeedButton::sizeHint() const {
    const auto widthOf = [this](const QString& words) { return fontMetrics().horizontalAdvance(words); };
    return QToolButton::sizeHint() + QSize(widthOf(speedText(0)) - widthOf(text()), 0);
}

void SpeedButton::refresh() {
    setText(speedText(isEnabled() ? speed_ : 0));
    setAccessibleDescription(text());
    for (QAction* choice : choices_.actions()) choice->setChecked(choice->data().toDouble() == speed_);
}

}  // namespace rondo::ui
