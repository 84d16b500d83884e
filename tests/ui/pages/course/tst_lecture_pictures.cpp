// A lecturer's own slides and pictures: where they are found, and what becomes of the pages between them.
#include <QDir>
#include <QRandomGenerator>
#include <QTemporaryDir>
#include <QTest>

#include "engine/lessons/lesson_check.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"
#include "tests/support/window/slide_deck.h"
#include "ui/pages/course/editor/lecture_editor.h"
#include "ui/pages/course/pictures/picture_file.h"

namespace tst_lecture_pictures {

using namespace rondo;
using namespace rondo::ui;

const std::string kPresets = test::sourcePath("resources/runs");

class TestLecturePictures final : public QObject {
    Q_OBJECT
    std::unique_ptr<QTemporaryDir> folder_;
    std::unique_ptr<LectureEditor> editor_;

    QString path(const QString& name) const { return folder_->filePath(name); }
    QString deck(const QString& titles) const {
        return test::writeSlideDeck(path("Week (6) ü.pdf"), titles.split(' '));
    }
    QString image(const QString& name) const {
        QImage red(40, 20, QImage::Format_RGB32);
        red.fill(Qt::red);
        return red.save(path(name), "PNG") ? path(name) : QString();
    }
    Lesson saved() const { return valueOrThrow(readLesson(editor_->file().toStdString(), kPresets)); }
    /// A slide is named by the words that its PDF has on that page.
    QString pages() const {
        QStringList all;
        const Lesson lesson = saved();
        for (const LessonPage& page : lesson.pages) {
            all << QString::fromStdString(page.title);
            if (page.pictures.empty()) continue;
            const QString drawn =
                PictureFile(lesson, page.pictures.front()).draw({64, 64}).text.section(' ', -1);
            if (drawn != all.last()) all.last() += " shows " + drawn;
        }
        return all.join(' ');
    }

  private Q_SLOTS:
    void init() {
        folder_ = std::make_unique<QTemporaryDir>();
        editor_ = std::make_unique<LectureEditor>(QString::fromStdString(kPresets));
        editor_->create(path("talk/talk.md"), "Talk");
        QCOMPARE(editor_->addTextPage(0, "start"), "");
    }

    void replacedSlides_keepTheOtherPagesBehindTheirSlides_data() {
        QTest::addColumn<QString>("titles");
        QTest::addColumn<QString>("expected");
        const auto row = [](const char* titles, const char* pages) {
            QTest::newRow(titles) << titles << pages;
        };
        // The lecture is "start Aa Bb run Dd end", because the lecturer has deleted Cc.
        row("Aa Bb Cc Dd", "start Aa Bb run Dd end");
        row("New Aa Bb Cc More Dd Last", "start New Aa Bb run More Dd end Last");
        row("Aa Better Cc Dd", "start Aa Better run Dd end");
        row("Bb Cc Dd", "start Bb run Dd end");
        row("Aa Cc Dd", "start Aa run Dd end");
        row("Ww Xx Yy Zz", "start Ww Xx run Zz end");
        row("Bb Cc Dd Aa", "start Bb run Dd end Aa");
        row("Dd Aa Bb Cc", "start Dd end Aa Bb run");
    }
    void replacedSlides_keepTheOtherPagesBehindTheirSlides() {
        QFETCH(QString, titles);
        QFETCH(QString, expected);
        QCOMPARE(editor_->addSlides(1, deck("Aa Bb Cc Dd")), "");
        QCOMPARE(editor_->addTextPage(5, "end"), "");
        QCOMPARE(editor_->removePage(3), "");
        QCOMPARE(editor_->addTextPage(3, "run"), "");
        const QString before = pages();
        QCOMPARE(before, "start Aa Bb run Dd end");
        QCOMPARE(editor_->replaceSlides(1, deck(titles)), "");
        QCOMPARE(pages(), expected);
        if (before != expected) editor_->undoStack().undo();
        QCOMPARE(pages(), before);
    }

    void anyNewDeck_isWholeAndInOrder() {
        QRandomGenerator random(3);
        QCOMPARE(editor_->addSlides(1, deck("Aa Bb Bb Cc")), "");
        QCOMPARE(editor_->addTextPage(3, "run"), "");
        for (int round = 0; round < 25; ++round) {
            QStringList titles;
            for (int count = random.bounded(1, 8); count > 0; --count)
                titles << QStringList{"Aa", "Bb", "Cc", "Dd", "Ee"}[random.bounded(5)];
            const Lesson lesson = saved();
            const auto slide =
                std::ranges::find_if(lesson.pages, &LessonPage::isSlide) - lesson.pages.begin();
            QCOMPARE(editor_->replaceSlides(static_cast<int>(slide), deck(titles.join(' '))), "");
            QStringList shown = pages().split(' ');
            QVERIFY(shown.removeOne("start") && shown.removeOne("run"));
            QCOMPARE(shown, titles);
        }
    }

    void aSlideThatRevealsAVote_leavesItsPageBehind() {
        QCOMPARE(editor_->addSlides(1, deck("Aa Bb")), "");
        QCOMPARE(editor_->addQuestion(2, {.ask = "So?", .options = {"a", "b"}, .right = 0, .revealedOn = 2}),
                 "");
        QCOMPARE(editor_->replaceSlides(1, deck("Aa")), "");
        QCOMPARE(pages(), "start Aa Vote Bb");
        QCOMPARE(saved().pages[2].question->revealedOn, 3);
    }

    void unusableFiles_areRefused_andLeaveNothing() {
        QVERIFY(editor_->addSlides(1, image("picture.pdf")).contains("cannot be read as a PDF"));
        QVERIFY(editor_->addSlides(1, deck(QString("Aa ").repeated(200).trimmed())).contains("201 pages"));
        QVERIFY(QFile::copy(deck("Aa"), path("slides.png")));
        QVERIFY(editor_->addPicture(0, path("slides.png")).contains("cannot be read"));
        QCOMPARE(QDir(path("talk")).entryList(QDir::AllEntries | QDir::NoDotAndDotDot),
                 QStringList("talk.md"));
    }

    void aPicture_staysWhileTheTextIsTyped() {
        QCOMPARE(editor_->addPicture(0, image("Our room (2).PNG")), "");
        QCOMPARE(editor_->setText(0, "Look."), "");
        QVERIFY(QFile::remove(path("Our room (2).PNG")));
        const Lesson lesson = saved();
        QCOMPARE(lesson.pages[0].text, "Look.");
        QCOMPARE(PictureFile(lesson, lesson.pages[0].pictures.at(0)).draw({100, 100}).image.size(),
                 QSize(100, 50));
        QCOMPARE(editor_->removePictures(0), "");
        QVERIFY(saved().pages[0].pictures.empty() && saved().pages[0].text == "Look.");
    }

    void pictures_comeFromTheLessonsFolderOnly_data() {
        QTest::addColumn<QString>("line");
        QTest::addColumn<QString>("problem");
        const auto row = [](const char* line, const char* problem) {
            QTest::newRow(line) << line << problem;
        };
        for (const char* line :
             {"![](a%20(1).png)", "![x [y]](<a (1).png> \"Title\")", "See ![x](./a (1).png) here."})
            row(line, "");
        row("![](gone.png)", "line 4: the picture \"gone.png\" is missing");
        for (const char* line : {"![](../secret.png)", "![](%2E%2E/secret.png)", "![](FOLDER/secret.png)",
                                 "![](link.png)", "![](https://a.org/b.png)"})
            row(line, "is not in the lesson's folder");
        row("![](talk.md)", "is not a PNG");
    }
    void pictures_comeFromTheLessonsFolderOnly() {
        QFETCH(QString, line);
        QFETCH(QString, problem);
        image("talk/a (1).png");
        QVERIFY(QFile::link(image("secret.png"), path("talk/link.png")));
        const std::string text =
            "# T\nFormat: 3\n## A\n" + line.replace("FOLDER", folder_->path()).toStdString();
        const Lesson lesson = valueOrThrow(readLessonText(text, editor_->file().toStdString(), kPresets));
        const QString said = QString::fromStdString(textOf(checkStage(lesson, "talk.md", kPresets, {})));
        QVERIFY2(said.contains(problem) && said.isEmpty() == problem.isEmpty(), qPrintable(said));
        QCOMPARE(PictureFile(lesson, lesson.pages[0].pictures.at(0)).draw({8, 8}).image.isNull(),
                 !problem.isEmpty());
    }
};

RONDO_TEST(TestLecturePictures)

}  // namespace tst_lecture_pictures

#include "tst_lecture_pictures.moc"
