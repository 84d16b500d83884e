#include "ui/kit/card_page.h"

#include <QBoxLayout>

#include "ui/kit/widgets.h"

namespace rondo::ui {

namespace {

QVBoxLayout* addHeadedCard(QHBoxLayout& row, const CardPage::Heading& heading, int stretch, int index = -1) {
    QFrame* card = surfaceFrame(Surface::Card);
    card->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    row.insertWidget(index, card, stretch);
    auto* column = new QVBoxLayout(card);
    column->setContentsMargins(16, 14, 16, 14);
    column->setSpacing(8);
    QLabel* sentence = styledLabel(heading.sentence, TextStyle::Body);
    sentence->setProperty("muted", true);
    for (QLabel* label : {styledLabel(heading.title, TextStyle::Heading), sentence}) {
        label->setWordWrap(true);
        column->addWidget(label);
    }
    return column;
}

}  // namespace

CardPage::CardPage(const Heading& wide, const Heading& narrow, QWidget* parent) : QWidget(parent) {
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(8, 8, 8, 8);
    row->setSpacing(8);
    wide_ = addHeadedCard(*row, wide, 3);
    narrow_ = addHeadedCard(*row, narrow, 1);
}

QVBoxLayout& CardPage::addLeadingCard(const Heading& heading) {
    return *addHeadedCard(*static_cast<QHBoxLayout*>(layout()), heading, 1, 0);
}

}  // namespace rondo::ui
