#pragma once

#include <QFrame>
#include <QTimer>
#include <functional>
#include <utility>
#include <vector>

#include "ui/kit/themed.h"
#include "ui/run/sources/run_controller.h"

class QLabel;
class QScrollArea;
class QToolButton;

namespace rondo::ui {

/// Messages, without a dialog that has to be answered: the latest one, and a button that shows those before
/// it. Long ones scroll. Information disappears after some seconds, unless all messages are shown; warnings
/// and errors stay until they are closed (Esc, or the cross).
class MessageBar final : public Themed<QFrame> {
    Q_OBJECT
  public:
    explicit MessageBar(QWidget* parent = nullptr);
    /// In a row of this height, a long message shows only its first sentences, and a button shows the rest.
    /// Errors are never shortened and make the bar higher instead. 0 means that the bar is in no row.
    void setRowHeight(int pixels);
    /// A message that is shown already is not shown twice.
    void show(Severity severity, const QString& text) { add({severity, text, {}, {}}); }
    /// With a button, which closes it and calls `accept`.
    void offer(const QString& text, const QString& button, std::function<void()> accept,
               Severity severity = Severity::Warning) {
        add({severity, text, button, std::move(accept)});
    }
    void dismiss();                      ///< closes the one in front
    void withdraw(const QString& text);  ///< closes the one with this text, which isn't true any more
    void dismissAll();
    void dismissAllButOffers();
    QString text() const;  ///< of the one in front
    Severity severity() const;
    int count() const { return static_cast<int>(messages_.size()); }

  protected:
    void themeChanged() override;
    void resizeEvent(QResizeEvent* event) override;

  private:
    struct Message {
        Severity severity;
        QString text, button;  ///< `button` is empty where there is none
        std::function<void()> accept;
    };
    void add(Message message);
    void onMessagesChanged();
    void refresh();
    void listMessages();
    int listHeight();
    void fitWording();
    void fitHeight();

    std::vector<Message> messages_;  ///< the last is in front
    bool expanded_ = false;          ///< all messages are shown, in full
    int rowHeight_ = 0;
    QLabel* front_ = nullptr;  ///< the text of the message in front
    QScrollArea* scroll_;
    QToolButton *more_, *close_;
    QTimer fade_{this};
};

}  // namespace rondo::ui
