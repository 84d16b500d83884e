#include "ui/pages/course/views/client/trigger_view.h"

#include <algorithm>
#include <utility>

#include "engine/algorithms/robustness/data_poisoning.h"
#include "ui/kit/number_text.h"
#include "ui/kit/sample_picture.h"
#include "ui/tr.h"

namespace rondo::ui {

void TriggerView::paintCell(const Cell& cell) const {
    const RunStore& run = *cell.run.store;
    const auto* attack = std::get_if<BackdoorAttack>(&cell.run.settings.spec().attack);
    const auto& samples = run.preview();
    if (!attack || !samples || run.evaluations().empty() || run.all<TrustMeasured>().empty())
        return cell.paintUnknown(cell.box);
    const PixelLayout layout = layoutOf(samples->width, samples->height, samples->pixels.size(),
                                        samples->labels.size(), run.spec().data);
    const SampleShape& shape = cell.run.settings.data().shape;
    const auto other =
        std::ranges::find_if(samples->labels, [&](int label) { return label != attack->label; });
    const auto first = static_cast<std::size_t>(other - samples->labels.begin()) * layout.bytes();
    // The preview of large images is scaled down, and that of a recording may be of data that is not here.
    if (std::cmp_not_equal(shape.features(), layout.bytes()) ||
        first + layout.bytes() > samples->pixels.size())
        return cell.paintUnknown(cell.box);
    const auto image = std::span(samples->pixels).subspan(first, layout.bytes());
    std::vector<std::uint8_t> pixels(image.begin(), image.end());

    const double line = stageLineHeight(cell.theme, StageText::Strong), height = cell.box.height() / 2;
    const double side = std::min(cell.box.width(), height - 2 * line - cell.theme.space(3));
    for (const bool triggered : {false, true}) {
        if (triggered) addTrigger(shape, pixels);
        const double top = cell.box.top() + (triggered ? height : 0);
        const QRectF square(cell.box.center().x() - side / 2, top + line, side, side);
        cell.painter.drawImage(square, samplePicture(pixels, layout, theme()));
        cell.painter.setPen(QPen(cell.theme.line, 1));
        cell.painter.drawRect(square);
        const double rate = triggered ? run.all<TrustMeasured>().back().backdoorAccuracy
                                      : run.evaluations().back().testAccuracy;
        const QRectF around(cell.box.left(), top, cell.box.width(), side + 2 * line + cell.theme.space(1));
        paintStageText(cell.painter, around, Qt::AlignHCenter | Qt::AlignTop,
                       triggered ? tr("With the trigger") : tr("Without the trigger"), cell.theme,
                       StageText::Label, cell.theme.mutedText);
        paintStageText(cell.painter, around, Qt::AlignHCenter | Qt::AlignBottom,
                       triggered ? tr("%1 classified as %2").arg(shortPercentText(rate)).arg(attack->label)
                                 : tr("%1 classified correctly").arg(shortPercentText(rate)),
                       cell.theme, StageText::Strong,
                       triggered && rate > 0.5 ? cell.theme.faultText : cell.theme.text);
    }
}

}  // namespace rondo::ui
