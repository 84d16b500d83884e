#include "ui/views/inference/drawing.h"

#include <QImage>
#include <QImageReader>
#include <QTransform>
#include <algorithm>
#include <cmath>

#include "engine/data/images/picture.h"

namespace rondo::ui {

namespace {

std::size_t pixelPlace(int x, int y, int width) {
    return static_cast<std::size_t>(y) * static_cast<std::size_t>(width) + static_cast<std::size_t>(x);
}

constexpr double kPenRadius = 1.25 / 28;  ///< of the writers of engine/data/digits on average
constexpr double kFade = 0.75;            ///< pixels in which an edge fades to either side, as there

/// The smallest path that is enlarged to full size, in widths of the pad: a dot stays a dot.
constexpr double kSmallestPath = 0.08;

double normOf(QPointF v) {
    return std::hypot(v.x(), v.y());
}

/// The ink of each pixel, 0 to 255: the distance of its centre from the nearest line decides.
Pixels inkOf(const std::vector<PenLine>& lines, const QTransform& toPixels, const PixelLayout& layout) {
    const double radius = std::max(0.6, kPenRadius * layout.width), reach = radius + kFade;
    Pixels ink(static_cast<std::size_t>(layout.width) * static_cast<std::size_t>(layout.height));
    const auto pixelAt = [](double v, int size) {
        return std::clamp(static_cast<int>(std::floor(std::clamp(v, -1e6, 1e6))), 0, size - 1);
    };
    const auto piece = [&](QPointF from, QPointF to) {
        const QPointF along = to - from;
        const double squared = std::max(1e-9, QPointF::dotProduct(along, along));
        const auto [left, right] = std::minmax({from.x(), to.x()});
        const auto [top, bottom] = std::minmax({from.y(), to.y()});
        for (int y = pixelAt(top - reach, layout.height); y <= pixelAt(bottom + reach, layout.height); ++y)
            for (int x = pixelAt(left - reach, layout.width); x <= pixelAt(right + reach, layout.width);
                 ++x) {
                const QPointF at = QPointF(x + 0.5, y + 0.5) - from;
                const double t = std::clamp(QPointF::dotProduct(at, along) / squared, 0.0, 1.0);
                const double cover = (reach - normOf(at - t * along)) / (2 * kFade);
                auto& pixel = ink[pixelPlace(x, y, layout.width)];
                pixel = std::max(pixel, static_cast<std::uint8_t>(255 * std::clamp(cover, 0.0, 1.0)));
            }
    };
    for (const PenLine& line : lines) {
        QPointF from = toPixels.map(line.front());
        for (const QPointF& point : line) {
            const QPointF to = toPixels.map(point);
            piece(from, to);
            from = to;
        }
    }
    return ink;
}

/// From the middle of the picture to the centre of mass, in pixels.
QPointF offCentre(const Pixels& ink, const PixelLayout& layout) {
    double mass = 0;
    QPointF sum;
    for (int y = 0; y < layout.height; ++y)
        for (int x = 0; x < layout.width; ++x) {
            const double here = ink[pixelPlace(x, y, layout.width)];
            mass += here;
            sum += here * QPointF(x + 0.5, y + 0.5);
        }
    return mass > 0 ? sum / mass - QPointF(layout.width / 2.0, layout.height / 2.0) : QPointF();
}

/// Brings the path to the size and the middle that the data has.
QTransform fitted(const std::vector<PenLine>& lines, const PixelLayout& layout, const Placing& placing) {
    QPointF low(1e9, 1e9), high(-1e9, -1e9);
    for (const PenLine& line : lines)
        for (const QPointF& at : line) {
            low = {std::min(low.x(), at.x()), std::min(low.y(), at.y())};
            high = {std::max(high.x(), at.x()), std::max(high.y(), at.y())};
        }
    const QPointF size = high - low, middle = (low + high) / 2;
    const double scale =
        placing.size * std::min(layout.width, layout.height) / std::max({size.x(), size.y(), kSmallestPath});
    QTransform place;
    place.translate(layout.width / 2.0, layout.height / 2.0);
    place.scale(scale, scale);
    place.translate(-middle.x(), -middle.y());
    if (!placing.byMass) return place;
    const QPointF off = offCentre(inkOf(lines, place, layout), layout);
    return place * QTransform::fromTranslate(-off.x(), -off.y());
}

/// Makes grey pixels ink, whatever the paper, whose colour is that of the edge. Grain and shadows of the
/// paper are left out.
void leaveInk(Pixels& grey, int side) {
    double paper = 0;
    for (int i = 0; i < side; ++i)
        for (const int at : {i, (side - 1) * side + i, i * side, i * side + side - 1})
            paper += grey[static_cast<std::size_t>(at)] / (4.0 * side);
    const double sign = paper < 128 ? 1 : -1;
    double most = 1;
    for (const std::uint8_t p : grey) most = std::max(most, sign * (p - paper));
    for (std::uint8_t& p : grey) {
        const double ink = sign * (p - paper) / most;
        p = ink < 0.3 ? 0 : static_cast<std::uint8_t>(255 * std::min(1.0, (ink - 0.3) / 0.4));
    }
}

QRect boxOf(const Pixels& ink, int side) {
    QRect box;
    for (int y = 0; y < side; ++y)
        for (int x = 0; x < side; ++x)
            if (ink[pixelPlace(x, y, side)] > 0) box |= QRect(x, y, 1, 1);
    return box;
}

/// Makes lines as thick as the data's pen draws them. Those of a ballpoint on a photo are thinner, and would
/// fade when the picture is made small.
void thicken(Pixels& ink, int side, const Placing& placing) {
    const auto at = [side](int x, int y) { return pixelPlace(x, y, side); };
    const auto isEdge = [&](int x, int y) {
        return std::min({ink[at(x - 1, y)], ink[at(x + 1, y)], ink[at(x, y - 1)], ink[at(x, y + 1)]}) < 128;
    };
    double area = 0, edge = 1;
    for (int y = 1; y + 1 < side; ++y)
        for (int x = 1; x + 1 < side; ++x) {
            if (ink[at(x, y)] < 128) continue;
            ++area;
            edge += isEdge(x, y);
        }
    const QSize size = boxOf(ink, side).size();
    const double wanted = 2 * kPenRadius / placing.size * std::max(size.width(), size.height());
    for (int grow = qRound((wanted - 2 * area / edge) / 2); grow > 0; --grow) {
        const Pixels before = ink;
        for (int y = 1; y + 1 < side; ++y)
            for (int x = 1; x + 1 < side; ++x)
                ink[at(x, y)] = std::max({before[at(x, y)], before[at(x - 1, y)], before[at(x + 1, y)],
                                          before[at(x, y - 1)], before[at(x, y + 1)]});
    }
}

/// Cuts out the ink of a square picture and brings it to the place of the data's.
Pixels placed(const Pixels& ink, int side, const PixelLayout& layout, const Placing& placing) {
    const QImage all(ink.data(), side, side, side, QImage::Format_Grayscale8);
    const QRect box = boxOf(ink, side);
    Pixels out(layout.bytes());
    if (box.isEmpty()) return out;
    const double room = (placing.size + 2 * kPenRadius) * std::min(layout.width, layout.height);
    const QSize size =
        box.size().scaled(QSize(qRound(room), qRound(room)), Qt::KeepAspectRatio).expandedTo({1, 1});
    const QImage small = all.copy(box)
                             .scaled(size, Qt::IgnoreAspectRatio, Qt::SmoothTransformation)
                             .convertToFormat(QImage::Format_Grayscale8);
    const auto put = [&](QPoint corner) {
        std::fill(out.begin(), out.end(), std::uint8_t{0});
        for (int y = 0; y < size.height(); ++y)
            for (int x = 0; x < size.width(); ++x) {
                const QPoint at = corner + QPoint(x, y);
                if (QRect(0, 0, layout.width, layout.height).contains(at))
                    out[pixelPlace(at.x(), at.y(), layout.width)] = small.constScanLine(y)[x];
            }
    };
    const QPoint middle((layout.width - size.width()) / 2, (layout.height - size.height()) / 2);
    put(middle);
    if (placing.byMass) put(middle - offCentre(out, layout).toPoint());
    return out;
}

}  // namespace

Background backgroundOf(std::span<const std::uint8_t> samples, const PixelLayout& layout) {
    if (layout.channels != 1 || samples.size() < layout.bytes()) return Background::Mixed;
    const std::size_t count = samples.size() / layout.bytes();
    std::size_t light = 0;
    for (std::size_t sample = 0; sample < count; ++sample) {
        std::int64_t excess = 0;
        for (int y = 0; y < layout.height; ++y)
            for (int x = 0; x < layout.width; ++x)
                if (x == 0 || y == 0 || x + 1 == layout.width || y + 1 == layout.height)
                    excess += samples[sample * layout.bytes() + pixelPlace(x, y, layout.width)] - 127;
        light += excess > 0 ? 1 : 0;
    }
    if (20 * light >= 19 * count) return Background::Light;
    return 20 * light <= count ? Background::Dark : Background::Mixed;
}

Placing Placing::of(const DataSpec& data) {
    if (std::holds_alternative<DigitsData>(data)) return {19.25 / 28, false};
    return {20.0 / 28 - 2 * kPenRadius, true};
}

Pixels sampleOf(const std::vector<PenLine>& lines, const PixelLayout& layout, const Placing& placing,
                const Pixels& under) {
    const bool handwriting = isHandwriting(layout);
    const bool lightInk = handwriting || placing.image.background == Background::Dark;
    Pixels sample = under;
    if (sample.size() != layout.bytes()) sample.assign(layout.bytes(), lightInk ? 0 : 255);
    if (lines.empty()) return sample;
    const bool moves = handwriting && under.empty();
    const Pixels ink = inkOf(
        lines, moves ? fitted(lines, layout, placing) : QTransform::fromScale(layout.width, layout.width),
        layout);
    for (std::size_t i = 0; i < sample.size(); ++i) {
        const std::uint8_t here = ink[i % ink.size()];
        sample[i] =
            lightInk ? std::max(sample[i], here) : std::min(sample[i], static_cast<std::uint8_t>(255 - here));
    }
    return sample;
}

Pixels sampleOf(const QString& file, const PixelLayout& layout, const Placing& placing) {
    const int side = std::max(layout.width, layout.height);
    const auto read = [&](int size) {
        rondo::PictureFormat format{.side = size, .colour = layout.channels == 3};
        if (placing.image.white > 255) format.white = placing.image.white;
        Pixels pixels(static_cast<std::size_t>(format.bytes()));
        readPicture(file.toStdString(), format, pixels);
        return pixels;
    };
    const QSize size(layout.width, layout.height);
    const bool fits = side == layout.width && side == layout.height;
    if (isHandwriting(layout) && !(fits && QImageReader(file).size() == size)) {
        constexpr int kFine = 280;
        Pixels ink = read(kFine);
        leaveInk(ink, kFine);
        thicken(ink, kFine, placing);
        return placed(ink, kFine, layout, placing);
    }
    Pixels square = read(side);
    const Background wanted = isHandwriting(layout) ? Background::Dark : placing.image.background;
    if (layout.channels == 1 && wanted != Background::Mixed && backgroundOf(square, {side, side}) != wanted)
        for (std::uint8_t& p : square) p = static_cast<std::uint8_t>(255 - p);
    if (fits) return square;
    Pixels middle;  // of the square
    const int left = (side - layout.width) / 2, top = (side - layout.height) / 2;
    for (int channel = 0; channel < layout.channels; ++channel)
        for (int y = 0; y < layout.height; ++y) {
            const auto row = square.begin() +
                             static_cast<std::ptrdiff_t>(pixelPlace(left, channel * side + top + y, side));
            middle.insert(middle.end(), row, row + layout.width);
        }
    return middle;
}

}  // namespace rondo::ui
