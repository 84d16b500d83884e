#include "ui/views/panels/fitting_label.h"

#include <QEvent>
#include <algorithm>
#include <utility>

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

bool FittingLabel::fits(const QString& wording, const QFont& font) const {
    const QRect room = contentsRect().adjusted(std::max(0, indent()), 0, 0, 0);
    const QFontMetrics metrics(font, this);
    if (!wordWrap()) return metrics.size(0, wording).width() < room.width();
    const QRect needed = metrics.boundingRect(room, Qt::TextWordWrap, wording);
    return needed.width() <= room.width() && needed.height() <= room.height();
}

void FittingLabel::fit() {
    if (std::exchange(isFitting_, true)) return;  // a change of the type size calls it again
    if (shrinksType_ && !styleSheet().isEmpty()) setStyleSheet({});
    const auto found = std::ranges::find_if(std::as_const(wordings_),
                                            [this](const QString& wording) { return fits(wording, font()); });
    setText(found == wordings_.cend() ? QString() : *found);
    if (found == wordings_.cend() && shrinksType_ && !wordings_.isEmpty()) showInSmallerType();
    isFitting_ = false;
    Q_EMIT fitted();
}

void FittingLabel::showInSmallerType() {
    constexpr int kMinPixels = 10;
    QFont smaller = font();
    for (int pixels = QFontInfo(smaller).pixelSize() - 1; pixels >= kMinPixels; --pixels) {
        smaller.setPixelSize(pixels);
        for (const QString& wording : std::as_const(wordings_)) {
            if (!fits(wording, smaller)) continue;
            setStyleSheet(QStringLiteral("QLabel#%1 { font-size: %2px; }").arg(objectName()).arg(pixels));
            return setText(wording);
        }
    }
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
