// Machines that join a run in progress, and what is concluded about their links.
#include <QTest>

#include "app/room/admissions.h"
#include "app/room/link_record.h"
#include "engine/base/platform/freeze_watch.h"
#include "tests/support/test_main.h"

namespace tst_admissions {

using namespace rondo;
using namespace rondo::cli;
using namespace std::chrono_literals;

constexpr net::MemberId kHost = 99, kLatecomer = 5;
constexpr double kRate = 10e6;

LinkRecord recordOfFourWorkers(double host) {
    LinkRecord record;
    NetworkEstimate probe{std::vector(4, LinkEstimate{kRate, kRate, false}), {}};
    probe.machines.push_back({host, host, false});
    record.addProbe(std::vector<net::MemberId>{1, 2, 3, 4, kHost}, probe, {}, {});
    return record;
}

LinkProof proofAt(double up, double down) {
    return {{1, {0, 1, up, true}}, {1, {1, 0, down, true}}};
}

class TestAdmissions : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void pause_growsWithEachFailure_andBelongsToTheName() {
        Admissions admissions;
        Nanoseconds now = 1h, lastPause{0};
        for (net::MemberId process = 1; process <= 4; ++process) {
            admissions.noteFailure("laptop", "it froze", now);
            admissions.add({process, "laptop"});
            QVERIFY(admissions.whyWaiting("laptop", now).find("because it froze") != std::string::npos);
            QVERIFY(admissions.next(now + 2s, true));
            const Nanoseconds failed = now;
            while (!admissions.next(now, false)) now += 1s;
            QVERIFY(now - failed > lastPause && admissions.whyWaiting("laptop", now).empty());
            lastPause = now - failed;
            admissions.remove(process);
        }
        QCOMPARE(admissions.failuresOf("laptop", now), 4);
        QCOMPARE(admissions.failuresOf("laptop", now + 1h), 0);
    }

    void goodbyeDuringAProof_isNoFailure_inEitherOrder() {
        Admissions admissions;
        admissions.noteFailure("laptop", "it froze", 1h);
        admissions.noteFailedProof({1, "laptop"}, 1h + 10s);
        admissions.noteGoodbye(1, "laptop", 1h + 11s);
        admissions.noteGoodbye(2, "laptop", 1h + 20s);
        admissions.noteFailedProof({2, "laptop"}, 1h + 21s);
        QCOMPARE(admissions.failuresOf("laptop", 1h + 21s), 1);
        QCOMPARE(admissions.whyWaiting("laptop", 1h + 21s), "");
        admissions.noteFailedProof({3, "laptop"}, 1h + 30s);
        admissions.noteGoodbye(3, "laptop", 1h + 40s);
        QCOMPARE(admissions.failuresOf("laptop", 1h + 40s), 2);
    }

    void laterProbe_describesOnlyTheTimeSinceTheChange() {
        LinkRecord record = recordOfFourWorkers(kRate);
        NetworkEstimate later{std::vector(5, LinkEstimate{kRate, kRate, false}), {}};
        later.machines[1] = {kRate / 10, kRate, false};
        record.addProbe(std::vector<net::MemberId>{1, 2, 3, 4, kHost}, later, 60s, 70s);
        const std::map<net::MemberId, int> computers{{1, 0}, {2, 1}, {3, 2}, {4, 3}, {kHost, 4}};
        const LinkFinding before = record.estimate(computers, {0s, 59s, 55s}, true).machines[1];
        QVERIFY(before.link.up == kRate && !before.slowSince);
        const NetworkFindings after = record.estimate(computers, {0s, 90s, 85s}, true);
        QCOMPARE(after.machines[1].link.up, kRate / 10);
        QCOMPARE(after.machines[1].slowSince, 60s / kTransferSlice);
        QVERIFY(!after.slowSince && !after.machines[0].slowSince);
    }

    void machineThatWaits_holdsUpNoOther() {
        Admissions admissions;
        admissions.noteFailure("laptop", "it froze", 1h);
        admissions.add({1, "laptop"});
        admissions.add({2, "desk"});
        admissions.add({3, "other desk"});
        QCOMPARE(admissions.next(1h, false)->member, 2U);
        admissions.add({2, "desk"});  // its proof continues
        QCOMPARE(admissions.next(1h, false)->member, 3U);
    }

    void proof_measuresALinkOnlyIfTheHostHadBandwidthToSpare() {
        LinkRecord fastHost = recordOfFourWorkers(10 * kRate);
        fastHost.setProof(kLatecomer, proofAt(1e6, 4e6), kHost, 4);
        const LinkEstimate link = fastHost.probed(kLatecomer);
        QVERIFY(!link.atLeast && link.up == 1e6 && link.down == 4e6);

        LinkRecord busyHost = recordOfFourWorkers(kRate);
        busyHost.setProof(kLatecomer, proofAt(2e6, 2e6), kHost, 4);
        QVERIFY(busyHost.probed(kLatecomer).atLeast && busyHost.probed(kLatecomer).up == 0);
    }

    void transfersDuringAProof_blameNoLink() {
        for (const bool isProving : {false, true}) {
            LinkRecord record = recordOfFourWorkers(10 * kRate);
            if (isProving) {
                record.beginDisturbance(0s);
                record.endDisturbance(3s);
            }
            for (std::int64_t slice = 0; slice < 30; ++slice)
                record.add(kHost, 2, {slice, 0, 0, false, {100'000, 100'000, 100'000, 100'000, 70, 0}});
            const auto found =
                record.estimate({{1, 0}, {2, 1}, {3, 2}, {4, 3}, {kHost, 4}}, {0s, 3s, 3s}, true);
            QCOMPARE(found.machines[1].link.down, isProving ? kRate : 1e6);
        }
    }

    void briefFreezes_areMeasured_butJitterAndOneLongSleepAreNot() {
        using platform::FreezeMeter;
        FreezeMeter stuttering, busy;
        busy.add(60);
        for (int second = 0; second < 20; ++second) {
            stuttering.add(0.85 + FreezeMeter::kTick);
            for (int tick = 0; tick < 5; ++tick) stuttering.add(FreezeMeter::kTick);
            for (int tick = 0; tick < 10; ++tick) busy.add(0.1);
        }
        QVERIFY(std::abs(stuttering.fraction() - 0.85) < 0.03 && busy.fraction() < 0.01);
    }
};

RONDO_TEST(TestAdmissions)

}  // namespace tst_admissions

#include "tst_admissions.moc"
