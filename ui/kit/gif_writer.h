#pragma once

#include <QByteArray>
#include <QImage>
#include <memory>
#include <vector>

struct GifFileType;

namespace rondo::ui {

/// Writes a GIF that loops. Each frame stores only the pixels that changed. Failures throw
/// std::runtime_error.
class GifWriter {
  public:
    /// The colours that are most common in `samples` become the palette. All images must have one size.
    explicit GifWriter(const std::vector<QImage>& samples);
    ~GifWriter() = default;
    Q_DISABLE_COPY_MOVE(GifWriter)
    void add(const QImage& frame, int centiseconds);
    QByteArray finish();

  private:
    void check(int status) const;

    QByteArray bytes_;
    QList<QRgb> palette_;
    QImage shown_;
    std::unique_ptr<GifFileType, void (*)(GifFileType*)> gif_;
};

}  // namespace rondo::ui
