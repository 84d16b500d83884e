// The drawing pad, with the mouse, a finger, the keys and pictures; and what the model gets of it.
#include <QClipboard>
#include <QGuiApplication>
#include <QImage>
#include <QMimeData>
#include <QPainter>
#include <QPointingDevice>
#include <QSignalSpy>
#include <QTemporaryDir>
#include <QTest>
#include <cmath>

#include "engine/data/generated/digits.h"
#include "tests/support/test_main.h"
#include "ui/views/inference/pad.h"

namespace tst_pad {

using namespace rondo;
using namespace rondo::ui;

namespace {

const PixelLayout kDigit{28, 28};

struct Ink {
    QPointF centre;  ///< of mass
    QRect box;       ///< of pixels that are darker than half
};

Ink inkOf(const Pixels& pixels, int side = 28) {
    Ink ink;
    double mass = 0;
    for (int y = 0; y < side; ++y)
        for (int x = 0; x < side; ++x) {
            const double here = pixels[static_cast<std::size_t>(y) * static_cast<std::size_t>(side) +
                                       static_cast<std::size_t>(x)];
            mass += here;
            ink.centre += here * QPointF(x + 0.5, y + 0.5);
            if (here > 127) ink.box |= QRect(x, y, 1, 1);
        }
    ink.centre /= std::max(1.0, mass);
    return ink;
}

/// A seven, in a box of the pad.
PenLine seven(QRectF box) {
    return {box.topLeft(), box.topRight(), QPointF(box.left() + box.width() * 0.3, box.bottom())};
}

}  // namespace

class tst_pad : public QObject {
    Q_OBJECT
    void press(Qt::Key key) { QTest::keyClick(pad_.get(), key); }
    void drag(QPoint from, QPoint to) {
        QTest::mousePress(pad_.get(), Qt::LeftButton, {}, from);
        for (int i = 1; i <= 10; ++i) QTest::mouseMove(pad_.get(), from + (to - from) * i / 10);
        QTest::mouseRelease(pad_.get(), Qt::LeftButton, {}, to);
    }

    /// Waits until the picture is read.
    void drop(const QString& file) {
        QSignalSpy changed(pad_.get(), &Pad::changed);
        pad_->put(file);
        QTRY_COMPARE(changed.size(), 1);
    }

    std::unique_ptr<Pad> pad_;

  private Q_SLOTS:
    void init() {
        pad_ = std::make_unique<Pad>();
        pad_->resize(282, 282);
        pad_->show();
        pad_->activateWindow();
        QVERIFY(QTest::qWaitForWindowExposed(pad_.get()));
    }
    void cleanup() { pad_.reset(); }

    void whatIsDrawn_hasTheSizeAndPlaceOfTheData_whereverItLies() {
        for (const QRectF box : {QRectF(0.1, 0.1, 0.5, 0.8), QRectF(0.6, 0.5, 0.2, 0.32)}) {
            const Ink digit = inkOf(sampleOf({seven(box)}, kDigit, Placing::of(DigitsData{})));
            QVERIFY2(std::abs(digit.box.height() - 21) <= 1, qPrintable(QString::number(digit.box.height())));
            QVERIFY(std::abs(digit.box.center().x() - 13.5) <= 1 &&
                    std::abs(digit.box.center().y() - 13.5) <= 1);
            // As MNIST's: 20 pixels high, with the centre of mass in the middle.
            const Ink mnist = inkOf(sampleOf({seven(box)}, kDigit, Placing::of(IdxData{})));
            QVERIFY(std::abs(mnist.box.height() - 20) <= 1);
            QVERIFY2(std::abs(mnist.centre.x() - 14) < 0.3 && std::abs(mnist.centre.y() - 14) < 0.3,
                     qPrintable(QStringLiteral("%1 %2").arg(mnist.centre.x()).arg(mnist.centre.y())));
        }
    }

    void dot_staysADot() {
        const Ink dot = inkOf(sampleOf({{QPointF(0.2, 0.9)}}, kDigit, Placing::of(DigitsData{})));
        QVERIFY(dot.box.width() >= 1 && dot.box.width() <= 4);
    }

    void mouse_draws_undoAndClear() {
        QSignalSpy changed(pad_.get(), &Pad::changed);
        QVERIFY(pad_->isBlank());
        drag({80, 60}, {200, 60});
        const Pixels one = pad_->sample();
        drag({200, 60}, {110, 220});
        QVERIFY(!changed.isEmpty() && pad_->sample() != one);
        pad_->undo();
        QCOMPARE(pad_->sample(), one);
        pad_->clear();
        QVERIFY(pad_->isBlank());
        pad_->undo();
        QCOMPARE(pad_->sample(), one);
    }

    void finger_draws() {
        const std::unique_ptr<QPointingDevice> screen(QTest::createTouchDevice());
        QTest::touchEvent(pad_.get(), screen.get()).press(0, QPoint(100, 60));
        QTest::touchEvent(pad_.get(), screen.get()).move(0, QPoint(100, 140));
        QTest::touchEvent(pad_.get(), screen.get()).move(0, QPoint(100, 220));
        QTest::touchEvent(pad_.get(), screen.get()).release(0, QPoint(100, 220));
        const Ink line = inkOf(pad_->sample());
        QVERIFY2(line.box.height() > 18 && line.box.width() < 5,
                 qPrintable(QString::number(line.box.height())));
    }

    void keys_draw() {
        pad_->setFocus();
        press(Qt::Key_Return);
        for (int i = 0; i < 8; ++i) press(Qt::Key_Down);
        press(Qt::Key_Return);
        press(Qt::Key_Right);  // lifted: draws nothing
        const Ink line = inkOf(pad_->sample());
        QVERIFY(line.box.height() > 18 && line.box.width() < 5);
        press(Qt::Key_Backspace);
        QVERIFY(pad_->isBlank());
    }

    void pictureUnderALoweredPen_liftsIt() {
        Pixels digit(kDigitPixels);
        digit[0] = 100;
        pad_->setFocus();
        press(Qt::Key_Return);
        pad_->put(digit);
        press(Qt::Key_Right);
        QCOMPARE(pad_->sample(), digit);
        press(Qt::Key_Return);
        pad_->setFormat({32, 32}, Placing::of(IdxData{}));
        press(Qt::Key_Right);
        QVERIFY(pad_->isBlank());
    }

    void picture_isCutOut_fromLightAndDarkPaper() {
        QTemporaryDir folder;
        for (const bool dark : {false, true}) {
            QImage sheet(400, 300, QImage::Format_RGB32);
            sheet.fill(dark ? QColor(30, 30, 40) : QColor(235, 230, 220));
            QPainter painter(&sheet);
            painter.setPen(QPen(dark ? Qt::white : Qt::darkBlue, 14));
            painter.drawLine(300, 60, 300, 200);
            painter.end();
            const QString file = folder.filePath(dark ? "dark.png" : "light.png");
            QVERIFY(sheet.save(file));
            drop(file);
            const Ink line = inkOf(pad_->sample());
            QVERIFY2(std::abs(line.box.height() - 21) <= 2 && line.box.width() <= 4,
                     qPrintable(QStringLiteral("%1×%2").arg(line.box.width()).arg(line.box.height())));
            QVERIFY(std::abs(line.box.center().x() - 13.5) <= 1);
        }
    }

    void thinLineOfABallpoint_isAsThickAsTheDatas() {
        QTemporaryDir folder;
        QImage sheet(1200, 1200, QImage::Format_RGB32);
        sheet.fill(QColor(240, 240, 235));
        QPainter painter(&sheet);
        painter.setPen(QPen(Qt::darkBlue, 9));
        painter.drawLine(600, 200, 600, 1000);
        painter.end();
        const QString file = folder.filePath("photo.png");
        QVERIFY(sheet.save(file));
        const Ink line = inkOf(sampleOf(file, kDigit, Placing::of(DigitsData{})));
        QVERIFY2(line.box.width() >= 2 && line.box.width() <= 4,
                 qPrintable(QString::number(line.box.width())));
    }

    void pictureOfTheSamplesSize_staysAsItIs() {
        Pixels digit(kDigitPixels);
        writeDigit(3, makeWriter(5), Random(1), digit);
        QTemporaryDir folder;
        const QString file = folder.filePath("three.png");
        QVERIFY(QImage(digit.data(), 28, 28, 28, QImage::Format_Grayscale8).save(file));
        drop(file);
        QCOMPARE(pad_->sample(), digit);
    }

    void pastedPicture_isTaken_andWhatIsNone_isRefused() {
        QImage sheet(300, 300, QImage::Format_RGB32);
        sheet.fill(Qt::white);
        QPainter painter(&sheet);
        painter.setPen(QPen(Qt::black, 20));
        painter.drawLine(50, 50, 50, 250);
        painter.end();
        QGuiApplication::clipboard()->setImage(sheet);
        pad_->setFocus();
        QTest::keyClick(pad_.get(), Qt::Key_V, Qt::ControlModifier);
        QTRY_VERIFY(!pad_->isBlank());

        QTemporaryDir folder;
        QFile file(folder.filePath("broken.png"));
        QVERIFY(file.open(QIODevice::WriteOnly) && file.write("no picture") > 0);
        file.close();
        QSignalSpy refused(pad_.get(), &Pad::refused);
        pad_->put(file.fileName());
        QTRY_COMPARE(refused.size(), 1);
        QVERIFY(refused[0][0].toString().contains("broken.png"));
    }

    void largePicture_isReadBesideTheWindow_andTheLatestThingStands() {
        QTemporaryDir folder;
        const auto picture = [&](const QString& name, int side) {
            QImage sheet(side, side, QImage::Format_Grayscale8);
            sheet.fill(Qt::white);
            for (int y = side / 4; y < side * 3 / 4; ++y)
                std::fill_n(sheet.scanLine(y) + side / 2, side / 20, uchar{0});
            const QString file = folder.filePath(name);
            return sheet.save(file) ? file : QString();
        };
        const QString large = picture("large.png", 4000), small = picture("small.png", 28);
        drop(small);
        const Pixels wanted = pad_->sample();
        pad_->clear();
        QSignalSpy changed(pad_.get(), &Pad::changed);
        pad_->put(large);
        pad_->put(large);
        pad_->put(small);
        QVERIFY(pad_->isBlank());  // nothing was waited for
        QTRY_COMPARE(pad_->sample(), wanted);
        QCOMPARE(changed.size(), 1);
        pad_->put(large);
        drag({80, 60}, {200, 60});
        const Pixels drawn = pad_->sample();
        QSignalSpy refused(pad_.get(), &Pad::refused);
        pad_->put(folder.filePath("none.png"));  // tried after the large one
        QTRY_COMPARE(refused.size(), 1);
        QCOMPARE(pad_->sample(), drawn);
    }

    void linesOnASample_stayInTheirPlaces() {
        Pixels blank(kDigitPixels);
        blank[0] = 100;
        pad_->put(blank);
        drag({211, 61}, {211, 121});  // three quarters from the left
        const Pixels& sample = pad_->sample();
        QCOMPARE(sample[0], std::uint8_t{100});
        QCOMPARE(inkOf(sample).box.left() / 2, 10);
    }

    void photographs_areDrawnDarkOnLight() {
        PixelLayout colour{32, 32, 3, false};
        pad_->setFormat(colour, Placing::of(ImagesData{}));
        QVERIFY(pad_->isBlank());
        drag({141, 20}, {141, 260});
        QCOMPARE(pad_->sample().size(), std::size_t{3072});
        QCOMPARE(pad_->sample()[0], std::uint8_t{255});
        QCOMPARE(pad_->sample()[32 * 16 + 16], std::uint8_t{0});
    }
};

RONDO_TEST(tst_pad)

}  // namespace tst_pad

#include "tst_pad.moc"
