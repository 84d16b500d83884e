#include "ui/kit/text_size.h"

#include <QFontMetricsF>
#include <QHash>

namespace rondo::ui {

namespace {

/// Each `measure` has a cache of its own. It holds no QFont, which must not outlive the application.
auto measureOnce(const QString& text, const QFont& font, auto measure) {
    constexpr int kMaxTexts = 4096;
    thread_local QHash<std::pair<QString, QString>, decltype(measure())> known;
    const std::pair key(text, font.key() + QString::number(font.hintingPreference()));
    if (const auto found = known.constFind(key); found != known.cend()) return *found;
    if (known.size() >= kMaxTexts) known.clear();
    return *known.insert(key, measure());
}

}  // namespace

double cachedTextWidth(const QString& text, const QFont& font) {
    return measureOnce(text, font, [&] { return QFontMetricsF(font).horizontalAdvance(text); });
}

QSizeF cachedTextSize(const QString& text, const QFont& font) {
    return measureOnce(text, font, [&] { return QFontMetricsF(font).size(0, text); });
}

}  // namespace rondo::ui
