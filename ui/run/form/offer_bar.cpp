#include "ui/run/form/offer_bar.h"

#include <QPainter>
#include <QPushButton>
#include <QVBoxLayout>

#include "ui/kit/controls.h"
#include "ui/kit/widgets.h"
#include "ui/run/form/setting_note.h"
#include "ui/run/settings/form_offer.h"

namespace rondo::ui {

OfferBar::OfferBar(QWidget* parent)
    : Themed(parent), note_(new SettingNote(this)), button_(styledButton({}, ButtonStyle::Secondary, this)) {
    setObjectName(QStringLiteral("offerBar"));
    button_->setObjectName(QStringLiteral("offerButton"));
    auto* column = new QVBoxLayout(this);
    column->setSpacing(0);
    column->addWidget(note_);
    column->addWidget(button_);
    hide();
}

void OfferBar::themeChanged() {
    // Without a button, it must fit below the front page of a small window.
    const bool isCompact = button_->text().isEmpty();
    layout()->setContentsMargins(theme().space(3), theme().space(1), theme().space(isCompact ? 1 : 3),
                                 isCompact ? 0 : theme().space(2));
}

void OfferBar::present(const FormOffer& offer) {
    note_->present(offer.text, offer.isProblem ? SettingNote::Kind::Problem : SettingNote::Kind::Reason);
    button_->setText(QString(offer.button).replace(u'&', QStringLiteral("&&")));
    button_->setVisible(!offer.button.isEmpty());
    themeChanged();
    setAccessibleName(offer.text);
    setVisible(!offer.text.isEmpty());
}

void OfferBar::paintEvent(QPaintEvent* /*event*/) {
    QPainter(this).fillRect(0, 0, width(), 1, theme().border);
}

}  // namespace rondo::ui
