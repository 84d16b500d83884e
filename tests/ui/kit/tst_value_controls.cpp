#include <QAbstractButton>
#include <QLineEdit>
#include <QSignalSpy>
#include <QSlider>
#include <QTest>

#include "tests/support/test_main.h"
#include "ui/kit/segmented_control.h"
#include "ui/kit/value_slider.h"

namespace tst_value_controls {

using namespace rondo::ui;
using Scale = ValueSlider::Scale;

void type(ValueSlider& slider, const QString& text) {
    slider.field().selectAll();
    QTest::keyClicks(&slider.field(), text);
    QTest::keyClick(&slider.field(), Qt::Key_Return);
}

class tst_value_controls : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void typedUnits_areUnderstood() {
        const Scale bandwidth = Scale::bandwidth(), latency = Scale::latency();
        for (const char* text : {"10 Mbit/s", "10M", " 10 mbps ", "0.01", "1e4 k"})
            QCOMPARE(bandwidth.parse(text).value_or(0), 0.01);
        for (const char* text : {"", "fast", "-1", "0", "10 mb/s", "10 MB", "1,5", "1e999", "nan"})
            QVERIFY2(!bandwidth.parse(text), text);
        for (const char* text : {"250 MB/s", "0.25GB/s", "250 MBps", "2 Gbps"})
            QCOMPARE(bandwidth.parse(text).value_or(0), 2.0);
        QCOMPARE(latency.parse("2 ms").value_or(0), 2000.0);
        QCOMPARE(latency.parse("50us").value_or(0), 50.0);
        QCOMPARE(latency.parse("0").value_or(1), 0.0);
    }

    void everyStop_isReadBackFromItsText() {
        for (const Scale& scale :
             {Scale::bandwidth(), Scale::latency(), Scale::speed(), Scale::count(2, 4096)})
            for (const double stop : scale.stops)
                QCOMPARE(scale.parse(scale.format(stop)).value_or(-1), stop);
    }

    void clickOnTheGroove_jumpsThere_asOneEdit() {
        ValueSlider slider("Workers", Scale::count(1, 8));
        slider.resize(240, 50);
        slider.setValue(1);
        slider.show();
        const QSignalSpy edited(&slider, &ValueSlider::edited), finished(&slider, &ValueSlider::finished);
        QTest::mouseClick(&slider.slider(), Qt::LeftButton, {}, {slider.slider().width() - 8, 5});
        QCOMPARE(slider.value(), 8.0);
        QCOMPARE(edited.size(), 1);
        QCOMPARE(finished.size(), 1);
    }

    void typedValue_mayLieBetweenStops_andAWrongOneChangesNothing() {
        ValueSlider slider("Workers", Scale::count(1, 64));
        slider.show();
        const QSignalSpy edited(&slider, &ValueSlider::edited);
        type(slider, "37");
        QCOMPARE(slider.value(), 37.0);
        type(slider, "65");
        QCOMPARE(slider.value(), 37.0);
        QCOMPARE(edited.size(), 1);
    }

    void segments_reportOnlyTheUsersChoice() {
        SegmentedControl control("Mode", {"Sync", "Async"});
        control.show();
        const QSignalSpy chosen(&control, &SegmentedControl::chosen);
        control.setCurrent(0);
        QTest::mouseClick(&control.option(1), Qt::LeftButton);
        QCOMPARE(control.current(), 1);
        control.setCurrent(-1);
        QCOMPARE(control.current(), -1);
        QCOMPARE(chosen.size(), 1);
    }
};

RONDO_TEST(tst_value_controls)

}  // namespace tst_value_controls

#include "tst_value_controls.moc"
