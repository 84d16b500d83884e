#include "ui/views/panels/message_bar.h"

#include <QGridLayout>
#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>
#include <QScrollArea>
#include <QScrollBar>
#include <QToolButton>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/views/panels/fitting_label.h"

namespace rondo::ui {

namespace {
constexpr int kInformationMs = 8000;
constexpr int kMaxMessageLines = 8;  ///< more lines scroll
constexpr std::size_t kMaxMessages = 20;
}  // namespace

MessageBar::MessageBar(QWidget* parent) : Themed(parent) {
    setObjectName(QStringLiteral("messageBar"));
    setAttribute(Qt::WA_StyledBackground);
    auto* line = new QHBoxLayout(this);
    line->setContentsMargins(10, 6, 6, 6);
    line->setSpacing(8);
    scroll_ = new QScrollArea(this);
    scroll_->setObjectName(QStringLiteral("messages"));
    scroll_->setStyleSheet(QStringLiteral("#messages, #messageList { background: transparent; }"));
    scroll_->viewport()->setAutoFillBackground(false);
    scroll_->setFrameShape(QFrame::NoFrame);
    scroll_->setWidgetResizable(true);
    scroll_->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    more_ = new QToolButton(this);
    more_->setObjectName(QStringLiteral("moreMessages"));
    more_->setAutoRaise(true);
    more_->setCheckable(true);
    more_->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    connect(more_, &QToolButton::toggled, this, [this](bool on) {
        expanded_ = on;
        refresh();
    });
    close_ = new QToolButton(this);
    close_->setAutoRaise(true);
    close_->setToolTip(tr("Close this message (Esc)"));
    close_->setAccessibleName(tr("Close this message"));
    connect(close_, &QToolButton::clicked, this, &MessageBar::dismiss);
    line->addWidget(scroll_, 1);
    line->addWidget(more_);
    line->addWidget(close_);
    fade_.setSingleShot(true);
    fade_.setInterval(kInformationMs);
    connect(&fade_, &QTimer::timeout, this, [this] {
        if (severity() == Severity::Information) dismiss();
    });
    hide();
}

void MessageBar::themeChanged() {
    close_->setIcon(icon(QStringLiteral("close"), theme().mutedText));
    refresh();
}

void MessageBar::setRowHeight(int pixels) {
    if (std::exchange(rowHeight_, pixels) == pixels) return;
    restyle(*this, "inRow", pixels > 0);
    for (QWidget* button : {more_, close_}) restyle(*button, "inRow", pixels > 0);
    refresh();
}

void MessageBar::add(Message message) {
    std::erase_if(messages_, [&](const Message& m) { return m.text == message.text; });
    messages_.push_back(std::move(message));
    if (messages_.size() > kMaxMessages) messages_.erase(messages_.begin());
    onMessagesChanged();
}

void MessageBar::dismiss() {
    if (!messages_.empty()) messages_.pop_back();
    onMessagesChanged();
}

void MessageBar::withdraw(const QString& text) {
    std::erase_if(messages_, [&](const Message& m) { return m.text == text; });
    onMessagesChanged();
}

void MessageBar::dismissAll() {
    messages_.clear();
    onMessagesChanged();
}

void MessageBar::dismissAllButOffers() {
    std::erase_if(messages_, [](const Message& m) { return m.button.isEmpty(); });
    onMessagesChanged();
}

QString MessageBar::text() const {
    return messages_.empty() ? QString() : messages_.back().text;
}

Severity MessageBar::severity() const {
    return messages_.empty() ? Severity::Information : messages_.back().severity;
}

void MessageBar::onMessagesChanged() {
    if (count() < 2) more_->setChecked(false);
    refresh();
}

void MessageBar::refresh() {
    fade_.stop();
    setVisible(!messages_.empty());
    if (messages_.empty()) return;
    listMessages();
    setAccessibleName(text());
    more_->setIcon(icon(expanded_ ? QStringLiteral("down") : QStringLiteral("right"), theme().mutedText));
    if (count() > 1)
        more_->setText(expanded_ ? tr("Latest only") : tr("%1 more").arg(count() - 1));
    else
        more_->setText(expanded_ ? tr("Less") : tr("More"));
    more_->setToolTip(expanded_ ? tr("Show the latest message only") : tr("Show all messages in full"));
    restyle(*this, "severity", static_cast<int>(severity()));
    fitHeight();
    if (severity() == Severity::Information && !expanded_) fade_.start();
}

void MessageBar::listMessages() {
    auto* list = new QWidget;
    list->setObjectName(QStringLiteral("messageList"));
    auto* grid = new QGridLayout(list);
    grid->setContentsMargins(0, 0, 0, 0);
    grid->setHorizontalSpacing(8);
    grid->setVerticalSpacing(6);
    grid->setColumnStretch(1, 1);
    static const char* names[] = {"information", "warning", "error"};
    const std::size_t shown = expanded_ ? messages_.size() : 1;
    for (std::size_t i = 0; i < shown; ++i) {
        const Message& message = messages_[messages_.size() - 1 - i];
        const bool mild = message.severity == Severity::Information;
        auto* sign = new QLabel;
        sign->setPixmap(icon(QString::fromLatin1(names[static_cast<int>(message.severity)]),
                             mild ? theme().accent : theme().fault)
                            .pixmap(18, 18));
        auto* words = new QLabel(message.text);
        words->setTextFormat(Qt::PlainText);
        words->setWordWrap(true);
        words->setTextInteractionFlags(Qt::TextSelectableByMouse);
        if (i == 0) front_ = words;
        const int row = static_cast<int>(i);
        grid->addWidget(sign, row, 0, Qt::AlignVCenter);
        grid->addWidget(words, row, 1);
        if (message.button.isEmpty()) continue;
        auto* button = new QPushButton(message.button);
        grid->addWidget(button, row, 2, Qt::AlignVCenter);
        // Deferred: withdrawing the message deletes the button.
        connect(
            button, &QPushButton::clicked, this,
            [this, text = message.text, accept = message.accept] {
                withdraw(text);
                accept();
            },
            Qt::QueuedConnection);
    }
    scroll_->setWidget(list);
    list->setAutoFillBackground(false);  // the scroll area has just set it
}

void MessageBar::resizeEvent(QResizeEvent* event) {
    QFrame::resizeEvent(event);
    fitHeight();
}

int MessageBar::listHeight() {
    layout()->activate();
    QWidget* list = scroll_->widget();
    list->ensurePolished();
    list->layout()->invalidate();
    return list->layout()->heightForWidth(std::max(1, scroll_->width()));
}

/// If not even the first sentence fits the row, the message is shown whole.
void MessageBar::fitWording() {
    const auto showWording = [this](const QString& wording) {
        front_->setText(wording);
        front_->setToolTip(wording == text() ? QString() : plainTip(text()));
        more_->setVisible(count() > 1 || expanded_ || wording != text());
    };
    if (rowHeight_ > 0 && !expanded_ && severity() != Severity::Error)
        for (const QString& wording : leadingSentences(text())) {
            showWording(wording);
            if (listHeight() <= rowHeight_ - 2 * frameWidth()) return;
        }
    showWording(text());
}

void MessageBar::fitHeight() {
    if (!front_ || messages_.empty()) return;
    fitWording();
    const int most = kMaxMessageLines * fontMetrics().lineSpacing(), needed = listHeight();
    const int margin = needed <= rowHeight_ ? 0 : 6;
    layout()->setContentsMargins(10, margin, 6, margin);
    scroll_->setFixedHeight(std::clamp(needed, 18, most));
    // Tab stops here only where there is something to scroll with the arrow keys.
    scroll_->setFocusPolicy(needed > most ? Qt::StrongFocus : Qt::NoFocus);
}

}  // namespace rondo::ui
