// The stop at which a gradient or an update is compressed.
#include <algorithm>

#include "engine/base/functions.h"
#include "ui/kit/number_text.h"
#include "ui/tr.h"
#include "ui/views/narration/step_story.h"

namespace rondo::ui {

namespace {

QString whatCompressionDoes(const CompressionSpec& compression) {
    const auto percent = [](double density) { return significantText(100 * density) + u'%'; };
    return std::visit(
        Overloaded{
            [](const NoCompression&) { return QString(); },
            [](const Fp16Compression&) { return tr("FP16 rounds each value to 16 bits"); },
            [&](const TopKCompression& top) {
                return tr("top-k keeps the largest %1 of the values").arg(percent(top.density));
            },
            [](const DgcCompression&) { return tr("DGC keeps the largest values and accumulates the rest"); },
            [](const QuantizeCompression&) {
                return tr("quantisation rounds each value to one of a few levels");
            },
            [](const SignCompression&) { return tr("sign compression keeps one bit of each value"); },
            [](const PowerSgdCompression& power) {
                return tr("PowerSGD approximates each matrix with rank %1").arg(power.rank);
            },
            [&](const RandomMaskCompression& mask) {
                return tr("a random mask keeps %1 of the values").arg(percent(mask.density));
            }},
        compression);
}

/// The sizes for one worker in this step, or for one client's update.
std::optional<CompressionReport> compressedSizes(const StepStory& story) {
    const RunStore& store = story.store;
    const auto& totals = store.all<CompressionMeasured>();
    if (const auto now = std::ranges::find(totals, story.step.step, &CompressionMeasured::step);
        now != totals.end()) {
        const CompressionMeasured before =
            now == totals.begin() ? CompressionMeasured{.step = -1} : *std::prev(now);
        if (before.step + 1 != now->step && story.traits.stepsPerRound == 1) return std::nullopt;
        return CompressionReport{now->denseBytes - before.denseBytes,
                                 now->encodedBytes - before.encodedBytes};
    }
    for (const ClientReturned& client : store.all<ClientReturned>())
        if (client.round == story.step.step && client.bytesUp > 0)
            return CompressionReport{store.started()->parameters * std::int64_t{sizeof(float)},
                                     client.bytesUp};
    return std::nullopt;
}

}  // namespace

void narrateCompression(StepStory& story) {
    const QString method = whatCompressionDoes(story.store.spec().compression);
    if (method.isEmpty() || !story.computed) return;
    const auto next = story.stops.upper_bound(*story.computed);
    if (next == story.stops.end()) return;
    QString text = tr("Compression: %1").arg(method);
    if (const auto sizes = compressedSizes(story); sizes && sizes->encodedBytes > 0)
        text += tr(", which turns %1 into %2")
                    .arg(bytesText(static_cast<double>(sizes->denseBytes)),
                         bytesText(static_cast<double>(sizes->encodedBytes)));
    std::int64_t moment = next->first;
    for (const Message& message : story.messages)
        if (message.begin.count() > *story.computed)
            moment = std::min<std::int64_t>(moment, message.begin.count());
    story.add(moment - 1, text);
}

}  // namespace rondo::ui
