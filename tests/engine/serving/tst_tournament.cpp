// Finding one of many, beside a search through all.
#include <QTest>
#include <algorithm>
#include <vector>

#include "engine/base/random.h"
#include "engine/serving/tournament.h"
#include "tests/support/test_main.h"

namespace tst_tournament {

using namespace rondo;

class TestTournament : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void findsWhatASearchFinds_data() {
        QTest::addColumn<int>("count");
        for (const int count : {1, 2, 3, 8, 13, 64, 100}) QTest::addRow("n=%d", count) << count;
    }
    void findsWhatASearchFinds() {
        QFETCH(int, count);
        Tournament tournament(count);
        std::vector<Tournament::Key> keys(static_cast<std::size_t>(count), Tournament::kOut);
        const auto least = [&](int end) { return *std::min_element(keys.begin(), keys.begin() + end); };
        Random random(static_cast<std::uint64_t>(count));
        const auto any = [&](int below) {
            return static_cast<int>(random.below(static_cast<std::uint64_t>(below)));
        };
        for (int change = 0; change < 2000; ++change) {
            const int number = any(count);
            const Tournament::Key key = any(4) == 0 ? Tournament::kOut : any(20);
            tournament.set(number, key);
            keys[static_cast<std::size_t>(number)] = key;
            QCOMPARE(tournament.of(number), key);
            QCOMPARE(tournament.least(), least(count));
            const int end = 1 + any(count), from = any(count + 1), most = any(20);
            QCOMPARE(tournament.least(end), least(end));
            const auto found =
                std::find_if(keys.begin() + from, keys.end(), [&](auto k) { return k <= most; });
            QCOMPARE(tournament.first(most, from),
                     found == keys.end() ? kNone : static_cast<int>(found - keys.begin()));
        }
    }
};

RONDO_TEST(TestTournament)

}  // namespace tst_tournament

#include "tst_tournament.moc"
