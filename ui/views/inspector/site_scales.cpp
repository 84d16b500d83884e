#include "ui/views/inspector/site_scales.h"

#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/inspector/part.h"

namespace rondo::ui {

ValueSlider::Scale mediumScale() {
    constexpr double kMinGbitPerS = 1e-6, kMaxGbitPerS = 1e5;
    const ValueSlider::Scale bandwidth = ValueSlider::Scale::bandwidth();
    const QString none = tr("None");
    return {{0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, kNoMedium},
            [=](double value) { return value >= kNoMedium ? none : bandwidth.format(value); },
            [=](const QString& text) -> std::optional<double> {
                if (none.startsWith(text.trimmed(), Qt::CaseInsensitive)) return kNoMedium;
                const std::optional<double> value = bandwidth.parse(text);
                return value >= kMinGbitPerS && value <= kMaxGbitPerS ? value : std::nullopt;
            },
            tr("Enter a bandwidth, such as 100 Mbit/s, or None.")};
}

ValueSlider::Scale siteRoundsScale() {
    const ValueSlider::Scale count = ValueSlider::Scale::count(0, 10'000);
    const QString off = tr("Off");
    return {{0, 1, 2, 3, 5, 10, 20, 50},
            [=](double value) {
                return value == 0 ? off : countedText(std::llround(value), tr("1 round"), tr("%1 rounds"));
            },
            [=](const QString& text) -> std::optional<double> {
                if (off.startsWith(text.trimmed(), Qt::CaseInsensitive)) return 0;
                return count.parse(text.trimmed().section(u' ', 0, 0));
            },
            tr("Enter the rounds between two global averages, or Off.")};
}

}  // namespace rondo::ui
