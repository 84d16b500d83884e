#include "ui/views/panels/fitting_label.h"

#include <QEvent>
#include <algorithm>

#include "ui/kit/controls.h"

namespace rondo::ui {

namespace {

/// `kept` is the number of the separator's characters that stay at the end of a shortened text.
QStringList prefixesBefore(const QString& separator, QString text, int kept) {
    QStringList prefixes{text};
    for (qsizetype end = text.lastIndexOf(separator); end > 0; end = text.lastIndexOf(separator)) {
        text.truncate(end + kept);
        prefixes << text;
    }
    return prefixes;
}

}  // namespace

QStringList leadingParts(const QString& text) {
    return prefixesBefore(QStringLiteral(" · "), text, 0);
}

QStringList leadingSentences(const QString& text) {
    return prefixesBefore(QStringLiteral(". "), text, 1);
}

FittingLabel::FittingLabel(QWidget* parent) : QLabel(parent) {
    setTextFormat(Qt::PlainText);
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
}

void FittingLabel::setWordings(const QStringList& wordings) {
    if (wordings == wordings_) return;
    wordings_ = wordings;
    setToolTip(plainTip(fullText()));
    setAccessibleName(fullText());
    fit();
}

bool FittingLabel::fits(const QString& wording) const {
    const QRect room = contentsRect().adjusted(std::max(0, indent()), 0, 0, 0);
    if (!wordWrap()) return fontMetrics().size(0, wording).width() < room.width();
    const QRect needed = fontMetrics().boundingRect(room, Qt::TextWordWrap, wording);
    return needed.width() <= room.width() && needed.height() <= room.height();
}

void FittingLabel::fit() {
    const auto found = std::find_if(wordings_.cbegin(), wordings_.cend(),
                                    [this](const QString& wording) { return fits(wording); });
    setText(found == wordings_.cend() ? QString() : *found);
    Q_EMIT fitted();
}

void FittingLabel::resizeEvent(QResizeEvent* event) {
    QLabel::resizeEvent(event);
    fit();
}

void FittingLabel::changeEvent(QEvent* event) {
    QLabel::changeEvent(event);
    if (event->type() == QEvent::FontChange) fit();
}

}  // namespace rondo::ui
