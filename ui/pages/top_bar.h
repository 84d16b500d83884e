#pragma once

#include <QFrame>
#include <map>

#include "ui/kit/themed.h"
#include "ui/pages/place.h"

class QAction;
class QLabel;
class QLineEdit;
class QPushButton;
class QTabBar;
class QToolButton;

namespace rondo::ui {

class FittingLabel;
class RunName;
class SpeedButton;

/// The bar at the top: the logo and a tab for each place. On the right, Home and Course have the search
/// field, and the places that show a run have its name, status and controls. The actions belong to the
/// caller.
class TopBar final : public Themed<QFrame> {
    Q_OBJECT
  public:
    struct Actions {
        QAction *run, *step, *stop, *reset, *replay;
    };

    explicit TopBar(const Actions& actions, QWidget* parent = nullptr);
    /// Takes the widget that replaces the search field while a lesson is shown.
    void setLessonHeader(QWidget* header);
    /// Takes the widget that replaces the run's controls in a place.
    void setControls(Place place, QWidget* controls);
    void setPlace(Place place, bool lesson = false);
    /// The full status first, then shorter wordings for a narrow bar.
    void setStatus(const QStringList& wordings);
    QString status() const;

    QTabBar* placeTabs() const { return places_; }
    static int tabOf(Place place);
    static QString nameOf(Place place);
    QLineEdit* search() const { return search_; }
    RunName* runName() const { return name_; }
    QPushButton* runButton() const { return run_; }
    SpeedButton* speedButton() const { return speed_; }

  Q_SIGNALS:
    void placeChosen(rondo::ui::Place place);

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    QWidget* makeRunControls();
    void fitToWidth();

    const Actions actions_;
    QLabel *logo_, *wordmark_;
    QTabBar* places_;
    QLineEdit* search_;
    QAction* searchIcon_;
    QWidget *controls_ = nullptr, *lesson_ = nullptr;
    std::map<Place, QWidget*> ownControls_;
    RunName* name_ = nullptr;
    FittingLabel* status_ = nullptr;
    QPushButton* run_ = nullptr;
    QToolButton *step_ = nullptr, *stop_ = nullptr;
    SpeedButton* speed_ = nullptr;
};

// The parts of the controls in the top bar. The buttons follow their actions.
QToolButton* transportButton(QAction* action);
QPushButton* primaryButtonFor(QAction* action);
/// Lays out and styles a transport in `parent`: the name and status of what is played, then its buttons.
void layOutTransport(QWidget& parent, RunName* name, FittingLabel* status, QPushButton* mainButton,
                     std::initializer_list<QToolButton*> otherButtons);

}  // namespace rondo::ui
