#include "ui/html/step_gif.h"

#include "engine/base/result.h"
#include "ui/kit/gif_writer.h"

namespace rondo::ui {

QByteArray gifOfStops(std::size_t stops,
                      const std::function<QImage(std::size_t stop, double along)>& imageAt) {
    constexpr int kMotionCentiseconds = 48, kStopCentiseconds = 130, kResultCentiseconds = 300;
    std::vector<QImage> stills;
    stills.reserve(stops);
    for (std::size_t stop = 0; stop < stops; ++stop) stills.push_back(imageAt(stop, 0));
    for (const int between : {8, 2, 0}) {
        GifWriter writer(stills);
        for (std::size_t stop = 0; stop + 1 < stops; ++stop) {
            writer.add(stills[stop], kStopCentiseconds);
            for (int frame = 1; frame <= between; ++frame)
                writer.add(imageAt(stop, frame / (between + 1.0)), kMotionCentiseconds / between);
        }
        writer.add(stills.back(), kResultCentiseconds);
        if (QByteArray bytes = writer.finish(); bytes.size() < kMaxGifBytes) return bytes;
    }
    throw BadInput(
        Problem{"--export-animation", "this picture is too busy for a GIF of 3 MB; export a PDF instead"});
}

}  // namespace rondo::ui
