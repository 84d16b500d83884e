#include <QTest>
#include <boost/json/object.hpp>
#include <cmath>

#include "engine/algorithms/federated/device_inference.h"
#include "engine/base/json/json_fields.h"
#include "tests/support/test_main.h"

namespace tst_device_inference {

using namespace rondo;

namespace {

const SampleShape kDigit{{1, 28, 28}, 10};

/// `got` as it is stated, to three digits.
void about(double got, double stated) {
    QVERIFY2(std::abs(got - stated) <= 0.005 * stated,
             qPrintable(QString("%1, expected %2").arg(got).arg(stated)));
}

}  // namespace

class TestDeviceInference final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void phone_hasOnDeviceAndOffloadedCosts() {
        // 10 million multiplications are 0.02 GFLOP: 2.5 ms at 8 GFLOP/s, 8 mJ at 0.4 J/GFLOP.
        const DeviceInference phone = estimateDeviceInference({10'000, 2'000, 10'000'000}, kDigit).front();
        QCOMPARE(phone.device, std::string("phone"));
        QVERIFY(phone.fits);
        about(phone.milliseconds, 2.5);
        about(phone.joules, 0.008);
        about(*phone.perCharge, 5e6);  // of 40 kJ
        // 784 pixels at 10 Mbit/s and one byte back, 25 ms each way; 1 J/MB.
        QCOMPARE(phone.server->bytes, std::int64_t{785});
        about(phone.server->milliseconds, 50.63);
        about(phone.server->joules, 785e-6);
        about(*phone.server->perCharge, 50.96e6);
    }
    void microcontroller_matchesMlperfTiny() {
        const DeviceInference small = estimateDeviceInference({100'000, 50'000, 12'501'632}, kDigit).back();
        QCOMPARE(small.device, std::string("microcontroller"));
        about(small.milliseconds, 1000 / 3.956);
        about(small.joules, 0.012298);
        QVERIFY(!small.server);
        QVERIFY(!estimateDeviceInference({2'000'001, 0, 1}, kDigit).back().fits);
        QVERIFY(!estimateDeviceInference({0, 640'001, 1}, kDigit).back().fits);
    }
    void mains_hasNoCharge() {
        for (const DeviceInference& one : estimateDeviceInference({1, 1, 1000}, {{2}, 2})) {
            QCOMPARE(one.perCharge.has_value(), one.device != "raspberry");
            if (one.server) QCOMPARE(one.server->bytes, std::int64_t{9});  // two floats, one class
        }
    }
    void estimates_appearInTextAndJson() {
        const auto devices = estimateDeviceInference({3'000'000, 2'000, 57'600}, kDigit);
        const QString text = QString::fromStdString(textOf(devices));
        QVERIFY2(text.contains("phone") && text.contains("mains power") && text.contains("too large") &&
                     text.contains("no network") && text.contains("offline"),
                 qPrintable(text));
        boost::json::object json;
        JsonFieldWriter writer(json);
        writer("devices", devices);
        const auto& phone = json.at("devices").as_array().front().as_object();
        QVERIFY(phone.contains("answers_per_charge") && phone.at("server").as_object().contains("bytes"));
        QVERIFY(!json.at("devices").as_array().back().as_object().contains("server"));
    }
};

RONDO_TEST(TestDeviceInference)

}  // namespace tst_device_inference

#include "tst_device_inference.moc"
