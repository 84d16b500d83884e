#include <QImage>
#include <QTest>

#include "tests/support/test_main.h"
#include "ui/kit/chart_text.h"
#include "ui/kit/text_size.h"

namespace tst_text_size {

using namespace rondo::ui;

QImage painted(const QFont& font, double ratio, const auto& paint) {
    QImage image(QSize(240, 120) * ratio, QImage::Format_RGB32);
    image.setDevicePixelRatio(ratio);
    image.fill(Qt::white);
    QPainter painter(&image);
    painter.setFont(font);
    painter.setPen(Qt::darkRed);
    paint(painter);
    return image;
}

void compareWithQt(const QString& text, const QFont& font, double ratio) {
    const QRectF box(10, 5, 220, 110);
    for (const int flags :
         {int{Qt::AlignCenter}, int{Qt::AlignRight | Qt::AlignVCenter}, int{Qt::AlignBottom}})
        QCOMPARE(
            painted(font, ratio,
                    [&](QPainter& on) { drawCachedText(on, box, flags | Qt::TextWordWrap, text); }),
            painted(font, ratio, [&](QPainter& on) { on.drawText(box, flags | Qt::TextWordWrap, text); }));
    QCOMPARE(painted(font, ratio,
                     [&](QPainter& on) {
                         drawCachedText(on, {10, 40}, text);
                     }),
             painted(font, ratio, [&](QPainter& on) { on.drawText(QPointF(10, 40), text); }));
}

class TestTextSize final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void cachedText_hasThePixelsThatQtDraws_data() {
        QTest::addColumn<QString>("text");
        for (const char* text : {"", "Worker 3", "two\nlines", "2(N−1)(α + S/(Nβ))", "<b>R&D</b>", "שלום",
                                 "A sentence that is too long for one line of the box."})
            QTest::addRow("[%s]", text) << QString(text);
    }

    void cachedText_hasThePixelsThatQtDraws() {
        QFETCH(QString, text);
        for (const QFont& font : {captionFont(Theme::light()), titleFont(Theme::projector())})
            for (const double ratio : {1, 2}) compareWithQt(text, font, ratio);
    }
};

RONDO_TEST(TestTextSize)

}  // namespace tst_text_size

#include "tst_text_size.moc"
