#include "ui/run/form/page_header.h"

#include <QLineEdit>
#include <QToolButton>
#include <QVBoxLayout>

#include "ui/kit/controls.h"

namespace rondo::ui {

PageHeader::PageHeader(QWidget* parent)
    : Themed(parent),
      back_(new QToolButton(this)),
      search_(new QLineEdit(this)),
      searchIcon_(search_->addAction(QIcon(), QLineEdit::LeadingPosition)) {
    setObjectName(QStringLiteral("formHeader"));
    setAttribute(Qt::WA_StyledBackground);
    back_->setObjectName(QStringLiteral("formBack"));
    back_->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    back_->setFocusPolicy(Qt::TabFocus);
    back_->setAccessibleName(tr("Back to the main settings"));
    back_->setToolTip(back_->accessibleName());
    search_->setPlaceholderText(tr("Search settings"));
    search_->setAccessibleName(search_->placeholderText());
    searchIcon_->setText(search_->placeholderText());
    for (QToolButton* decoration : search_->findChildren<QToolButton*>())
        decoration->setAccessibleName(tr("Search"));
    auto* column = new QVBoxLayout(this);
    column->addWidget(back_, 0, Qt::AlignLeft);
    column->addWidget(search_);
}

void PageHeader::themeChanged() {
    layout()->setContentsMargins(theme().space(2), theme().space(2), theme().space(2), theme().space(2));
    layout()->setSpacing(theme().space(1));
    back_->setIcon(icon(QStringLiteral("left"), theme().accent));
    back_->setIconSize({theme().space(4), theme().space(4)});
    searchIcon_->setIcon(icon(QStringLiteral("search"), theme().mutedText));
}

void PageHeader::present(Section section) {
    back_->setText(sectionTitle(section));
    search_->setVisible(section == Section::All);
}

void PageHeader::present(const QString& title) {
    back_->setText(title);
    search_->hide();
}

}  // namespace rondo::ui
