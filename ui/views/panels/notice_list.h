#pragma once

#include <QPointer>
#include <QPushButton>
#include <vector>

#include "ui/kit/themed.h"

namespace rondo::ui {

/// A button that counts the notices of the run on the screen, and lists them in full when it is pressed. It
/// is hidden while there are none.
class NoticeList final : public Themed<QPushButton> {
    Q_OBJECT
  public:
    explicit NoticeList(QWidget* parent = nullptr);
    /// A text that is listed already is not listed twice.
    void add(const QString& text, bool isWarning);
    void clear();
    QStringList texts() const;

  protected:
    void themeChanged() override;

  private:
    struct Item {
        QString text;
        bool isWarning = false;
    };
    void refresh();
    void showList();

    std::vector<Item> items_;
    QPointer<QWidget> popup_;
};

}  // namespace rondo::ui
