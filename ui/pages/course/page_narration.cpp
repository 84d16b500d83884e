#include "ui/pages/course/page_narration.h"

#include <QPainter>

#include "engine/lessons/view_kinds.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/controls.h"
#include "ui/views/narration/narration.h"

namespace rondo::ui {

PageNarration::PageNarration(QWidget* parent) : Themed(parent) {
    setObjectName(QStringLiteral("narration"));
    setTextFormat(Qt::PlainText);
    setWordWrap(true);
    setAlignment(Qt::AlignCenter);
    setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
}

void PageNarration::themeChanged() {
    setFixedHeight(2 * QFontMetrics(titleFont(theme())).lineSpacing() + theme().space(1));
    const int counter = QFontMetrics(captionFont(theme())).horizontalAdvance(QStringLiteral(" 48 / 48"));
    setContentsMargins(0, 0, counter, 0);
}

void PageNarration::paintEvent(QPaintEvent* event) {
    QLabel::paintEvent(event);
    if (!shown_) return;
    QPainter painter(this);
    painter.setFont(captionFont(theme()));
    painter.setPen(theme().mutedText);
    painter.drawText(rect(), Qt::AlignRight | Qt::AlignVCenter, accessibleDescription());
}

void PageNarration::reset(StageView* view, std::string told) {
    if (shown_ && view == view_) view_->narrate({});
    view_ = view;
    told_ = std::move(told);
    shown_.reset();
    clear();
    update();
}

void PageNarration::findStops() {
    stops_.clear();
    const StageScene& scene = view_->scene();
    QStringList said;
    for (std::size_t index = 0; index < scene.runs.size(); ++index) {
        const StageRun& run = scene.runs[index];
        const StepPoint* step = run.state == StageRun::State::Measured ? stepToNarrate(*run.store) : nullptr;
        if (!step) continue;
        if (const auto named = momentOf(scene.view))
            step = &run.store->steps()[stepIndexAt(run.store->steps(), *named).value_or(0)];
        const bool isTold = scene.runs.size() > 1 && run.name == told_;
        for (const NarratedStop& stop : narrationOf(*run.store, *step)) {
            if (isTold) said << stop.text;
            if (said.contains(stop.text)) continue;
            stops_.push_back({{index, stop.seconds},
                              scene.runs.size() > 1 ? tr("%1 · %2").arg(run.label, stop.text) : stop.text});
        }
    }
}

bool PageNarration::step(bool forwards) {
    if (!view_ || (!shown_ && !forwards)) return false;
    if (!shown_) findStops();
    const int direction = forwards ? 1 : -1;
    const std::ptrdiff_t next = shown_ ? static_cast<std::ptrdiff_t>(*shown_) + direction : 0;
    if (next >= std::ssize(stops_)) return false;
    show(next < 0 ? std::nullopt : std::optional<std::size_t>(next));
    return true;
}

void PageNarration::show(std::optional<std::size_t> stop) {
    shown_ = stop;
    view_->narrate(stop ? std::optional(stops_[*stop].moment) : std::nullopt);
    setText(stop ? stops_[*stop].text : QString());
    setAccessibleDescription(stop ? tr("%1 / %2").arg(*stop + 1).arg(stops_.size()) : QString());
    update();  // a label repaints only its contents, and the counter is in the margin
    const auto fits = [this](TextStyle style) {
        return wrappedHeight(text(), fontOf(theme(), style), contentsRect().width()) <= height();
    };
    const char* const smaller = fits(TextStyle::Title) ? "title" : "caption";
    restyle(*this, "textStyle", fits(TextStyle::Heading) ? "heading" : smaller);
}

}  // namespace rondo::ui
