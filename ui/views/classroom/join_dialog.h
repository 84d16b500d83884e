#pragma once

#include <QDialog>

#include "ui/kit/theme.h"
#include "ui/run/sources/join_process.h"

class QCheckBox;
class QDialogButtonBox;
class QFormLayout;
class QLabel;
class QLineEdit;
class QProgressBar;
class QPushButton;

namespace rondo::ui {

/// Asks for address and code of a class, for a worker also its name, and checks them while the user types. A
/// whole command line as the host shows it may be pasted into the address field. Only the host knows
/// whether the code is right, so the dialog stays open until the host has accepted it, and shows any error.
class JoinDialog final : public QDialog {
    Q_OBJECT
  public:
    /// `known`: fills in the fields.
    JoinDialog(JoinProcess::Role role, const JoinPlace& known, const Theme& theme, QWidget* parent = nullptr);
    JoinPlace place() const;
    /// All fields are valid.
    bool complete() const;
    /// Shows the progress of `process`, which is joining, and accepts the dialog once it has joined.
    /// Rejecting the dialog ends the attempt.
    void follow(JoinProcess& process);
    void showError(const QString& text);
    void reject() override;

  Q_SIGNALS:
    /// The user wants to join place().
    void submitted();

  private:
    struct Field {
        QLineEdit* edit = nullptr;
        QLabel* words = nullptr;
    };
    Field addField(QFormLayout& form, const QString& label, const QString& text, const char* name);
    QFormLayout* makeForm(const JoinPlace& known, const Theme& theme);
    QDialogButtonBox* makeButtons();
    void showProcess();
    void setWaiting(bool on);
    void fitHeight();
    void judge();
    void takeApart(const QString& typed);

    const JoinProcess::Role role_;
    Field address_, code_, fingerprint_, name_, data_;
    QCheckBox* plain_ = nullptr;
    QCheckBox* gpu_ = nullptr;  ///< only for a worker on a computer with the GPU trainer
    QFormLayout* form_;
    QPushButton* accept_;
    QLabel *error_, *progress_;
    QProgressBar* busy_;
    JoinProcess* process_ = nullptr;
    bool waiting_ = false;
    QString refusedCode_;
};

}  // namespace rondo::ui
