#include <QTest>
#include <array>
#include <cstdio>
#include <limits>

#include "engine/base/format_text.h"
#include "tests/support/test_main.h"

namespace tst_format_text {

using namespace rondo;

template <std::size_t Size>
struct Literal {
    consteval Literal(const char (&text)[Size]) { std::ranges::copy(text, letters.begin()); }
    std::array<char, Size> letters{};
};

template <Literal Pattern, class... Arguments>
constexpr bool kCompiles =
    requires { std::bool_constant<FormatString<Arguments...>(Pattern.letters.data()).text().empty()>(); };

static_assert(kCompiles<"{:.2f} of {}", double, int> && kCompiles<"{:.{}f}", double, int> &&
              kCompiles<"{{{}}}", int>);
static_assert(!kCompiles<"%.2f", double> && !kCompiles<"{}", int, int> && !kCompiles<"{{}}", int>);
static_assert(!kCompiles<"{} {}", int> && !kCompiles<"{:.2f}", const char*>);

class TestFormatText : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void numbers_lookAsTheyDoWithPrintf() {
        constexpr double kInfinity = std::numeric_limits<double>::infinity();
        for (const double value : {0.0, -0.0, 0.125, 2.5, 9.995, -1e-7, 1e6, 123456.5, 1e22, kInfinity,
                                   std::numeric_limits<double>::quiet_NaN()}) {
            std::array<char, 200> expected{};
            std::snprintf(expected.data(), expected.size(), "%8.2f|%+.0f%%|%g|%+.2g|%#.*g|%.9e", value, value,
                          value, value, 4, value, value);
            QCOMPARE(formatText("{:8.2f}|{:+.0f}%|{:g}|{:+.2g}|{:#.{}g}|{:.9e}", value, value, value, value,
                                value, 4, value),
                     std::string(expected.data()));
        }
    }

    void usersText_isNeitherCutNorInterpreted() {
        const std::string text = std::string(5000, 'x') + "{} %s";
        QCOMPARE(formatText("<{}>", text), '<' + text + '>');
    }
};

RONDO_TEST(TestFormatText)

}  // namespace tst_format_text

#include "tst_format_text.moc"
