#pragma once

#include <QFrame>
#include <vector>

#include "ui/kit/themed.h"

class QHBoxLayout;
class QLabel;
class QPushButton;

namespace rondo::ui {

/// The row at the top of Home: the main actions and the recent files.
class Hero final : public Themed<QFrame> {
    Q_OBJECT
  public:
    explicit Hero(QWidget* parent);
    void setRecent(const QStringList& files);
    QPushButton& mainAction() const { return *run_; }

  Q_SIGNALS:
    void firstRunWanted();
    void newExperimentWanted();
    void newLectureWanted();
    void plannerWanted();
    void jobsWanted();
    void classWanted();
    void recentChosen(const QString& file);

  protected:
    void themeChanged() override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    QHBoxLayout* makeActions();
    QWidget* makeRecentRow();

    QPushButton* run_ = nullptr;
    QWidget* recentRow_ = nullptr;
    std::vector<QPushButton*> recentLinks_;
    QStringList recentFiles_;
};

}  // namespace rondo::ui
