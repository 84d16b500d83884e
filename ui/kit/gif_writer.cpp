#include "ui/kit/gif_writer.h"

#include <gif_lib.h>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <unordered_map>

namespace rondo::ui {

namespace {

constexpr int kGifBits = 8, kGifColours = 1 << kGifBits, kUnchangedPixel = kGifColours - 1;

/// Flat areas keep their exact colours. Near misses are left out, so that rarer hues get a place.
QList<QRgb> commonColours(const std::vector<QImage>& images) {
    constexpr int kMinDistance = 14;
    std::unordered_map<QRgb, int> counts;
    for (const QImage& image : images)
        for (int y = 0; y < image.height(); ++y)
            for (int x = 0; x < image.width(); ++x) ++counts[image.pixel(x, y)];
    std::vector<std::pair<QRgb, int>> ranked(counts.begin(), counts.end());
    std::ranges::sort(ranked, {}, [](const auto& entry) { return std::pair(-entry.second, entry.first); });
    QList<QRgb> palette;
    for (const auto& entry : ranked) {
        const auto isNear = [a = entry.first](QRgb b) {
            return std::abs(qRed(a) - qRed(b)) + std::abs(qGreen(a) - qGreen(b)) +
                       std::abs(qBlue(a) - qBlue(b)) <
                   kMinDistance;
        };
        if (palette.size() < kUnchangedPixel && std::ranges::none_of(palette, isNear)) palette << entry.first;
    }
    return palette;
}

int appendGifBytes(GifFileType* gif, const GifByteType* bytes, int count) {
    static_cast<QByteArray*>(gif->UserData)->append(QByteArrayView(bytes, count));
    return count;
}

}  // namespace

GifWriter::GifWriter(const std::vector<QImage>& samples)
    : palette_(commonColours(samples)),
      gif_(EGifOpen(&bytes_, appendGifBytes, nullptr),
           [](GifFileType* gif) { EGifCloseFile(gif, nullptr); }) {
    if (!gif_) throw std::bad_alloc();
    std::array<GifColorType, kGifColours> colours{};
    std::ranges::transform(palette_, colours.begin(), [](QRgb rgb) {
        return GifColorType{static_cast<GifByteType>(qRed(rgb)), static_cast<GifByteType>(qGreen(rgb)),
                            static_cast<GifByteType>(qBlue(rgb))};
    });
    const ColorMapObject map{kGifColours, kGifBits, false, colours.data()};
    EGifSetGifVersion(gif_.get(), true);
    check(
        EGifPutScreenDesc(gif_.get(), samples.front().width(), samples.front().height(), kGifBits, 0, &map));
    constexpr std::string_view kLoopExtension = "NETSCAPE2.0";
    constexpr std::array<GifByteType, 3> kForever{1, 0, 0};
    check(EGifPutExtensionLeader(gif_.get(), APPLICATION_EXT_FUNC_CODE));
    check(EGifPutExtensionBlock(gif_.get(), kLoopExtension.size(), kLoopExtension.data()));
    check(EGifPutExtensionBlock(gif_.get(), kForever.size(), kForever.data()));
    check(EGifPutExtensionTrailer(gif_.get()));
}

void GifWriter::check(int status) const {
    if (status != GIF_OK)
        throw std::runtime_error("the GIF could not be encoded: giflib error " + std::to_string(gif_->Error));
}

void GifWriter::add(const QImage& frame, int centiseconds) {
    const QImage indexed = frame.convertToFormat(QImage::Format_Indexed8, palette_);
    const GraphicsControlBlock control{DISPOSE_DO_NOT, false, centiseconds,
                                       shown_.isNull() ? NO_TRANSPARENT_COLOR : kUnchangedPixel};
    std::array<GifByteType, 4> block{};
    EGifGCBToExtension(&control, block.data());
    check(EGifPutExtension(gif_.get(), GRAPHICS_EXT_FUNC_CODE, block.size(), block.data()));
    check(EGifPutImageDesc(gif_.get(), 0, 0, frame.width(), frame.height(), false, nullptr));
    for (int y = 0; y < frame.height(); ++y) {
        std::vector<GifPixelType> line(indexed.scanLine(y), indexed.scanLine(y) + frame.width());
        if (!shown_.isNull())
            std::transform(line.begin(), line.end(), shown_.constScanLine(y), line.begin(),
                           [](GifPixelType now, GifPixelType before) {
                               return now == before ? GifPixelType{kUnchangedPixel} : now;
                           });
        check(EGifPutLine(gif_.get(), line.data(), frame.width()));
    }
    shown_ = indexed;
}

QByteArray GifWriter::finish() {
    gif_.reset();
    return bytes_;
}

}  // namespace rondo::ui
