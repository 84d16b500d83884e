#pragma once

#include <QWidget>
#include <array>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/views/inspector/part.h"
#include "ui/views/inspector/placement.h"

class QLabel;
class QLineEdit;
class QPushButton;
class QToolButton;

namespace rondo::ui {

class ValueSlider;

/// The controls of one worker or link, on a card that floats over the picture and points at its subject. It
/// has no behaviour of its own: PartEditor fills it. Tab stays inside it, and Esc asks to close it.
class Popover final : public Themed<QWidget> {
    Q_OBJECT
  public:
    enum class Action { Pause, Kill, StartAgain, Cut, RemoveEdge, Devices, RemoveWorker, RemoveSite, Reset };
    static constexpr std::array kActions{Action::Pause,        Action::Kill,       Action::StartAgain,
                                         Action::Cut,          Action::RemoveEdge, Action::Devices,
                                         Action::RemoveWorker, Action::RemoveSite, Action::Reset};
    static constexpr std::array kQuantities{
        PartSetting::Speed,  PartSetting::Bandwidth, PartSetting::Download,  PartSetting::Latency,
        PartSetting::Memory, PartSetting::Medium,    PartSetting::SiteRounds};

    explicit Popover(QWidget* picture);

    /// With a `name`, the title is a field for it. An empty one leaves the title as the field's placeholder.
    void setTitle(const QString& title, const std::optional<QString>& name = {});
    QLineEdit& nameField() const { return *name_; }
    /// Beside the title. A saturated link is marked.
    void setUtilisation(std::optional<double> fraction, bool predicted);
    void setNote(const QString& text);
    QString note() const;
    ValueSlider& slider(PartSetting quantity) const { return *sliders_[static_cast<std::size_t>(quantity)]; }
    QPushButton& button(Action action) const { return *buttons_[static_cast<std::size_t>(action)]; }
    /// `tip` says what the action does, or why it is disabled.
    void showAction(Action action, bool visible, bool enabled, const QString& tip);
    bool isDragging() const;

    /// Fits its size to its content and moves beside `subject`, which is in the picture's coordinates. With
    /// `stay` it only moves if it would cover the subject or leave the picture. If the picture has no room
    /// beside the subject, it floats over the window instead.
    void placeBeside(const QRect& subject, const std::vector<Obstacle>& obstacles, bool stay);
    void focusFirstControl();

  Q_SIGNALS:
    void closeWanted();
    void renamed(const QString& name);

  protected:
    void themeChanged() override;
    void paintEvent(QPaintEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    bool focusNextPrevChild(bool next) override;

  private:
    QLayout* makeHead();
    QLayout* makeActions();
    std::vector<QWidget*> tabStops() const;
    int rim() const { return theme().space(2); }  ///< around the card, for its pointer and shadow

    QWidget& picture_;
    QLineEdit* name_ = nullptr;
    QLabel *title_ = nullptr, *utilisation_ = nullptr, *note_;
    QToolButton* close_ = nullptr;
    std::array<ValueSlider*, kQuantities.size()> sliders_{};
    std::array<QPushButton*, kActions.size()> buttons_{};
    QRect subject_;  ///< in the picture
};

}  // namespace rondo::ui
