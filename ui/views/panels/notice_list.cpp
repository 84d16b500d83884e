#include "ui/views/panels/notice_list.h"

#include <QGridLayout>
#include <QLabel>
#include <QScrollArea>
#include <algorithm>

#include "ui/kit/controls.h"
#include "ui/kit/number_text.h"
#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

QIcon noticeIcon(bool isWarning, const Theme& theme) {
    return isWarning ? icon(QStringLiteral("warning"), theme.fault)
                     : icon(QStringLiteral("information"), theme.accent);
}

}  // namespace

NoticeList::NoticeList(QWidget* parent) : Themed(parent) {
    setObjectName(QStringLiteral("noticeList"));
    setProperty("kind", "link");
    setFocusPolicy(Qt::TabFocus);
    setCursor(Qt::PointingHandCursor);
    setToolTip(tr("Shows the notices of this run"));
    connect(this, &QPushButton::clicked, this, &NoticeList::showList);
    hide();
}

void NoticeList::add(const QString& text, bool isWarning) {
    if (std::ranges::count(items_, text, &Item::text) > 0) return;
    items_.push_back({text, isWarning});
    refresh();
}

void NoticeList::clear() {
    items_.clear();
    if (popup_) popup_->close();
    refresh();
}

QStringList NoticeList::texts() const {
    QStringList all;
    for (const Item& item : items_) all << item.text;
    return all;
}

void NoticeList::themeChanged() {
    refresh();
}

void NoticeList::refresh() {
    setText(countedText(std::ssize(items_), tr("1 notice"), tr("%1 notices")));
    QStringList warnings;
    for (const Item& item : items_)
        if (item.isWarning) warnings << item.text;
    setIcon(noticeIcon(!warnings.isEmpty(), theme()));
    setAccessibleDescription(warnings.join(u'\n'));
    setVisible(!items_.empty());
}

void NoticeList::showList() {
    auto* list = new QWidget;
    auto* grid = new QGridLayout(list);
    grid->setSpacing(theme().space(2));
    grid->setColumnStretch(1, 1);
    // Warnings come first, and each kind in the order of arrival.
    std::vector<Item> items = items_;
    std::ranges::stable_partition(items, &Item::isWarning);
    for (const Item& item : items) {
        auto* sign = new QLabel;
        sign->setPixmap(noticeIcon(item.isWarning, theme()).pixmap(theme().space(4)));
        QLabel* words = styledLabel(item.text, TextStyle::Body);
        words->setWordWrap(true);
        words->setTextInteractionFlags(Qt::TextSelectableByMouse);
        const int row = grid->rowCount();
        grid->addWidget(sign, row, 0, Qt::AlignTop);
        grid->addWidget(words, row, 1);
    }
    auto* scrolled = new QScrollArea;
    scrolled->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored);
    scrolled->setFrameShape(QFrame::NoFrame);
    scrolled->setWidgetResizable(true);
    scrolled->setWidget(list);
    list->setAutoFillBackground(false);
    scrolled->viewport()->setAutoFillBackground(false);
    // A scroll area cannot be the popup itself: it ignores Esc and clicks outside, so nothing would close it.
    auto* popup = new QFrame(this, Qt::Popup);
    popup_ = popup;
    popup->setObjectName(QStringLiteral("noticePopup"));
    popup->setAccessibleName(tr("Notices of this run"));
    popup->setAttribute(Qt::WA_DeleteOnClose);
    popup->setAttribute(Qt::WA_NoMouseReplay);  // or a click on the button would open it again
    auto* layout = new QVBoxLayout(popup);
    layout->setContentsMargins({});
    layout->addWidget(scrolled);
    popup->ensurePolished();
    const int wide = std::min(theme().space(140), window()->width() * 2 / 3), frame = 2 * popup->frameWidth();
    popup->resize(wide, std::min(list->heightForWidth(wide - frame) + frame, window()->height() * 2 / 3));
    popup->move(mapToGlobal(QPoint(width() - wide, height())));
    popup->show();
    scrolled->setFocus();
}

}  // namespace rondo::ui
