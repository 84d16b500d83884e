#pragma once

#include <QPointer>
#include <QWidget>

#include "ui/kit/themed.h"
#include "ui/views/classroom/machine_table.h"
#include "ui/views/classroom/room_keeper.h"

class QBoxLayout;
class QCheckBox;
class QComboBox;
class QLabel;
class QLayout;
class QLineEdit;
class QPushButton;
class QStackedWidget;
class QToolButton;

namespace rondo::ui {

class ClassBoard;
class HostCard;

/// Hosts a class on this computer, shows how to join it, and lists its machines. Thread: GUI only.
class ClassPanel final : public Themed<QWidget> {
    Q_OBJECT
  public:
    explicit ClassPanel(RoomKeeper& keeper, QWidget* parent = nullptr);
    ~ClassPanel() override;
    /// For a picture.
    void mirror(const ClassPanel& shown);
    QSize pictureSize() const;
    MachineTable& table() { return *table_; }
    ClassModel& model() { return *model_; }

    void setListen(const QString& listen, Encryption encryption = Encryption::Machines);
    QString listen() const;
    Encryption encryption() const;
    void setKeepsCode(bool keeps);
    bool keepsCode() const;
    /// Opens the class, like its button.
    void host();
    void closeRoom();  ///< asks first if machines are connected
    /// Shows a ClassBoard.
    void showToClass();
    void copyLine() const;
    QSize minimumSizeHint() const override;

  Q_SIGNALS:
    /// The user opened a room with these options.
    void hosted(const QString& listen);
    void listenEdited();
    void listedMachineRemoved(const rondo::ListedHost& host);

  protected:
    void themeChanged() override;
    bool eventFilter(QObject* watched, QEvent* event) override;
    void resizeEvent(QResizeEvent*) override;

  private:
    QWidget* makeClosedPage();
    QWidget* makeOpenPage();
    QLayout* makeRoster();
    void refresh();
    void refreshCounts();
    QString notice() const;
    void fitCard();
    void removeSelected();
    void renameCurrent();
    void showMenu(const QPoint& place);

    RoomKeeper& keeper_;
    ClassModel* model_;
    QStackedWidget* pages_;
    QLineEdit* listen_;
    QComboBox* encryption_;
    QCheckBox* keepCode_;
    QPushButton* host_;
    QLabel* problem_;
    HostCard* card_;
    QBoxLayout* openRow_;  ///< card and machines
    QLabel *count_, *empty_, *notice_;
    QToolButton *rename_, *remove_;
    MachineTable* table_;
    QStackedWidget* roster_;
    QPointer<ClassBoard> shown_;  ///< deletes itself when it is closed
};

}  // namespace rondo::ui
