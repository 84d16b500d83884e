// Digits drawn with the mouse, in the real window, for a model that is trained by the real training process.
#include <QTabWidget>
#include <QTest>
#include <cmath>

#include "tests/support/exhaustive.h"
#include "tests/support/test_main.h"
#include "tests/support/window/window_folder.h"
#include "ui/views/inference/answer_bars.h"
#include "ui/views/inference/ask_panel.h"
#include "ui/views/inference/confusion.h"
#include "ui/views/inference/mistakes_panel.h"
#include "ui/views/inference/pad.h"
#include "ui/views/inference/sample_list.h"

namespace tst_ask {

using namespace rondo;
using namespace rondo::ui;

namespace {

using Line = std::vector<QPointF>;

/// Part of an ellipse, from and to an angle in turns: 0 is at the right, a quarter below.
Line arc(QPointF middle, double wide, double high, double from, double to) {
    Line line;
    for (int i = 0; i <= 24; ++i) {
        const double turn = 2 * M_PI * (from + (to - from) * i / 24);
        line.push_back(middle + QPointF(wide * std::cos(turn), high * std::sin(turn)));
    }
    return line;
}

Line joined(Line first, const Line& second) {
    first.insert(first.end(), second.begin(), second.end());
    return first;
}

/// Digits as they are drawn with a mouse on a square, from (0, 0) to (1, 1): simpler than the strokes from
/// which the training data is made.
std::vector<Line> digit(int which) {
    switch (which) {
        case 0:
            return {arc({0.5, 0.5}, 0.2, 0.33, -0.25, 0.75)};
        case 1:
            return {{{0.5, 0.2}, {0.5, 0.8}}};
        case 2:
            return {joined(arc({0.5, 0.35}, 0.19, 0.16, -0.5, 0.08), {{0.3, 0.8}, {0.72, 0.8}})};
        case 3:
            return {joined(arc({0.47, 0.34}, 0.18, 0.15, -0.42, 0.25),
                           arc({0.47, 0.65}, 0.2, 0.16, -0.25, 0.42))};
        case 4:
            return {{{0.4, 0.2}, {0.3, 0.55}, {0.7, 0.55}}, {{0.6, 0.3}, {0.58, 0.82}}};
        case 5:
            return {
                joined({{0.66, 0.2}, {0.38, 0.2}, {0.35, 0.46}}, arc({0.47, 0.62}, 0.19, 0.18, -0.3, 0.4))};
        case 6:
            return {joined({{0.6, 0.18}, {0.42, 0.4}}, arc({0.5, 0.65}, 0.16, 0.16, -0.5, -1.5))};
        case 7:
            return {{{0.3, 0.2}, {0.7, 0.2}, {0.45, 0.8}}};
        case 8:
            return {arc({0.5, 0.35}, 0.14, 0.15, 0.25, 1.25), arc({0.5, 0.66}, 0.17, 0.16, -0.25, 0.75)};
        default:
            return {joined(arc({0.5, 0.36}, 0.16, 0.16, 0, -1), {{0.66, 0.36}, {0.62, 0.82}})};
    }
}

}  // namespace

class TestAsk final : public QObject {
    Q_OBJECT
    static void draw(const AskPanel& ask, int which) {
        auto* pad = ask.findChild<Pad*>();
        pad->clear();
        const QRectF sheet = pad->sheet();
        const auto place = [&](QPointF at) {
            return QPoint(qRound(sheet.left() + at.x() * sheet.width()),
                          qRound(sheet.top() + at.y() * sheet.height()));
        };
        for (const Line& line : digit(which)) {
            QTest::mousePress(pad, Qt::LeftButton, {}, place(line.front()));
            for (const QPointF& at : line) QTest::mouseMove(pad, place(at));
            QTest::mouseRelease(pad, Qt::LeftButton, {}, place(line.back()));
        }
    }

    std::unique_ptr<test::WindowFolder> folder_;
    std::unique_ptr<MainWindow> window_;

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<test::WindowFolder>(test::kEngine);
        window_ = folder_->open(false);
        window_->document().change("stop.steps", 300, false);
        window_->document().change("evaluate_every", 100, false);
        window_->show();
        window_->activateWindow();
        QVERIFY(QTest::qWaitForWindowActive(window_.get()));
    }
    void cleanup() { window_.reset(); }

    void drawnDigits_areRecognised_andMistakesGoOntoThePad() {
        SKIP_UNLESS_EXHAUSTIVE();
        QTest::keyClick(window_.get(), Qt::Key_0, Qt::ControlModifier);
        auto& ask = *window_->findChild<AskPanel*>();
        std::int64_t asked = 0;
        std::vector<double> sample;
        connect(&ask, &AskPanel::asked, this, [&](const AskModel& one) {
            asked = one.question;
            sample = one.sample;
        });
        const auto isOfThePad = [&] {
            return std::ranges::equal(sample, ask.findChild<Pad*>()->sample(), {}, {},
                                      [](auto pixel) { return pixel / 255.0; });
        };
        QVERIFY(ask.isVisible());
        QVERIFY2(ask.words().startsWith("Press Run"), qPrintable(ask.words()));
        draw(ask, 3);
        window_->controller().step(window_->document().validSpec());  // The run then waits.
        auto& bars = *ask.findChild<AnswerBars*>();
        QTRY_VERIFY_WITH_TIMEOUT(!bars.answers().empty(), 60'000);
        const int early = bars.answers().front().step;
        QVERIFY(window_->controller().busy());  // it answers while it learns
        window_->controller().resume();
        QTRY_VERIFY_WITH_TIMEOUT(bars.answers().front().step > early, 60'000);
        QTRY_VERIFY_WITH_TIMEOUT(!window_->controller().busy(), 120'000);
        int right = 0;
        QString said;
        for (int which = 0; which < 10; ++which) {
            draw(ask, which);
            QTRY_VERIFY(isOfThePad());
            QTRY_VERIFY(!bars.answers().empty() && bars.answers().front().question == asked);
            const int answer = likeliest(bars.answers().front().shares);
            right += answer == which;
            said += QStringLiteral(" %1→%2").arg(which).arg(answer);
        }
        qInfo("%d of 10 drawn digits recognised:%s", right, qPrintable(said));
        QVERIFY(right >= 8);

        auto& mistakes = *window_->findChild<MistakesPanel*>();
        window_->panels().show({"mistakes"});
        auto& list = *mistakes.findChild<SampleList*>();
        QTRY_VERIFY_WITH_TIMEOUT(list.count() > 0, 60'000);  // read with low priority
        const auto lastDrawn = asked;
        QTest::mouseClick(list.viewport(), Qt::LeftButton, {}, list.visualItemRect(list.item(0)).center());
        QVERIFY(ask.isVisible());
        const ModelExamined& look = *examined(window_->store());
        QTRY_VERIFY(asked > lastDrawn);
        QTRY_VERIFY(!bars.answers().empty() && bars.answers().front().question == asked);
        QCOMPARE(likeliest(bars.answers().front().shares), look.answers[0]);
        QVERIFY(std::abs(bars.answers().front().shares[static_cast<std::size_t>(look.answers[0])] -
                         look.shares[0]) < 0.001);
    }

    void recording_saysWhyItCantAnswer() {
        window_->openFile(test::sourcePath("resources/recordings/welcome.rondo"));
        QTest::keyClick(window_.get(), Qt::Key_0, Qt::ControlModifier);
        QTRY_VERIFY(window_->findChild<AskPanel*>()->words().startsWith("This is a recording"));
    }
};

RONDO_TEST(TestAsk)

}  // namespace tst_ask

#include "tst_ask.moc"
