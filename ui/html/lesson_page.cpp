#include "ui/html/lesson_page.h"

#include <QBuffer>
#include <algorithm>
#include <cmath>

#include "engine/lessons/lesson_check.h"
#include "engine/lessons/quoted_text.h"
#include "engine/lessons/verdict_table.h"
#include "ui/html/packed_page.h"
#include "ui/html/text_nodes.h"
#include "ui/pages/course/formula_picture.h"
#include "ui/pages/course/pictures/picture_file.h"
#include "ui/pages/course/views/stage_view.h"
#include "ui/pages/course/word_picture.h"
#include "ui/pages/course/worksheet_pictures.h"
#include "ui/pages/lab/panel_table.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

constexpr QSize kPhonePicture(356, 460);
constexpr qsizetype kMaxSpokenLabels = 40;

QJsonArray jsonArrayOf(const AnswerValues& values) {
    QJsonArray array;
    for (const double value : values) array.append(value);
    return array;
}

/// What the picture says in words. A caption describes the finished picture, so before a run it may give an
/// answer away.
QString sceneDescription(const StageScene& scene, bool awaitsRun, const QStringList& values) {
    const bool unfinished = awaitsRun && !std::ranges::all_of(scene.runs, &StageRun::hasMetrics);
    QStringList parts{scene.title, unfinished ? tr("A picture that the run will complete") : scene.caption};
    for (const StageRun& run : scene.runs) {
        const QString name = run.changes.isEmpty() ? run.label : tr("%1 with %2").arg(run.label, run.changes);
        parts << (!run.hasMetrics()        ? tr("%1: not run yet").arg(name)
                  : run.headline.isEmpty() ? name
                                           : tr("%1: %2").arg(name, run.headline));
    }
    parts << values;
    for (const StageNote& note : scene.notes) parts << note.text;
    parts.removeAll(QString());
    for (QString& part : parts)
        if (!part.endsWith(u'.')) part += u'.';
    return parts.join(u' ');
}

QJsonValue glossaryImage(const QImage& image, const std::string& description) {
    if (image.isNull()) return {};
    QBuffer png;
    image.save(&png, "PNG");
    return QJsonObject{{"source", "data:image/png;base64," + QString::fromLatin1(png.data().toBase64())},
                       {"description", QString::fromStdString(description)}};
}

/// Text and drawings are smaller as PNG, and photographs as JPEG.
QString imageAddress(const QImage& image) {
    constexpr int kJpegQuality = 85;
    QBuffer png, jpeg;
    image.save(&png, "PNG");
    const bool takesJpeg = image.save(&jpeg, "JPEG", kJpegQuality) && jpeg.size() < png.size();
    return (takesJpeg ? "data:image/jpeg;base64," : "data:image/png;base64,") +
           QString::fromLatin1((takesJpeg ? jpeg : png).data().toBase64());
}

QJsonObject glossaryEntryData(const GlossaryEntry& entry) {
    constexpr int kWidth = 440, kPixelRatio = 2;
    const auto text = [](const std::string& utf8) { return QString::fromStdString(utf8); };
    return {
        {"name", text(entry.name)},
        {"text", markdownNodes(text(entry.text))},
        {"picture",
         glossaryImage(wordPicture(text(entry.picture), Theme::light(), kWidth, kPixelRatio), entry.caption)},
        {"formula", glossaryImage(formulaPicture(text(entry.formula), Theme::light(), kWidth, kPixelRatio),
                                  entry.formula)},
        {"paper", markdownNodes(text(entry.paper))}};
}

/// The replies to all possible answers, by the side of the result on which they lie.
QJsonObject verdictData(const LessonQuestion& question, const AnswerValues& result,
                        const RunReports& reports) {
    const auto listed = [&](const std::vector<VerdictRange>& table) {
        QJsonArray ranges;
        for (const auto& [upTo, verdict] : table)
            ranges.append(QJsonObject{{"upTo", upTo},
                                      {"correct", verdict.correct},
                                      {"reply", QString::fromStdString(quotedText(verdict.reply, reports))}});
        return ranges;
    };
    if (result.empty()) return {};
    if (answerLength(question) == 1) return {{"any", listed(verdictTable(question, result.front()))}};
    return {{"within", listed(verdictTable(question, AnswerSide::Within))},
            {"below", listed(verdictTable(question, AnswerSide::Below))},
            {"above", listed(verdictTable(question, AnswerSide::Above))}};
}

/// The pages up to the first question, with their first picture. Later pages would give its answer away.
QByteArray lessonPreview(const QJsonArray& pages, const PackedPage& packed) {
    QByteArray html;
    bool hasPicture = false;
    for (const QJsonValue page : pages) {
        const QJsonValue question = page["question"];
        html += "<h2>" + htmlText(page["title"].toString()) + "</h2>\n" + nodesHtml(page["text"].toArray()) +
                '\n';
        const QJsonObject picture = page[question.isObject() ? "before" : "picture"].toObject();
        if (!picture.isEmpty() && !std::exchange(hasPicture, true))
            html += packed.stillHtml(picture, picture["frames"].toArray().size() - 1);
        if (question.isObject()) return html + "<p><b>" + htmlText(question["ask"].toString()) + "</b></p>";
    }
    return html;
}

class LessonPageWriter {
  public:
    explicit LessonPageWriter(LessonRecorder& recorder) : recorder_(recorder), player_(recorder.player()) {}

    QJsonObject playPage(int index) {
        player_.goTo(index);
        const LessonPage& page = player_.page();
        QJsonObject data = textsOfPage(page);
        const auto isOpen = [&](const std::string& run) {
            return !player_.results().finished(run) && player_.lesson().run(run)->recording.empty();
        };
        data["runs"] = std::ranges::any_of(page.needs, isOpen);
        const bool isPrivate = page.view && showsPrivateSamples(player_.scene());
        const bool hasView = page.view && !isPrivate;
        if (isPrivate)
            data["text"] =
                markdownNodes(player_.markdown(page.text) + QStringLiteral("\n\n") +
                                  tr("This page's picture is left out, because it shows private samples."),
                              &terms_);
        if (hasView) makeViews();
        if (hasView && (page.question || data["runs"].toBool())) data["before"] = still(true);
        if (hasView && page.question && page.question->kind == Question::Kind::Curve)
            earlierCurves_[page.question->name] = curvesInView(*page.question);
        recorder_.completePage();
        const QStringList warnings = addPictureFiles(data) + player_.obstacles() + player_.contradictions();
        data["contradictions"] = QJsonArray::fromStringList(warnings);
        if (!hasView) return data;
        data["picture"] = still();
        data["caption"] = wide_->scene().caption;
        addReplay(data);
        if (!page.controls.empty()) addControls(data);
        wide_.reset();
        narrow_.reset();
        return data;
    }

    /// Call it after the last page, when all results are known.
    QJsonObject questionData(const LessonQuestion& question, int page) {
        LessonOutcome outcome = recorder_.outcomeOf(question);
        if (!std::ranges::all_of(outcome.result, [](double value) { return std::isfinite(value); }))
            outcome.result.clear();
        QJsonArray options;
        for (const std::string& option : outcome.question.options)
            options.append(QString::fromStdString(option));
        const Lesson& lesson = player_.lesson();
        return {{"name", QString::fromStdString(question.name)},
                {"kind", QString::fromUtf8(nameOf(question.kind))},
                {"ask", QString::fromStdString(outcome.question.ask)},
                {"options", options},
                {"low", question.low},
                {"high", question.high},
                {"unit", QString::fromStdString(outcome.question.unit)},
                {"earlier", earlierCurves_[question.name]},
                {"resultPage", question.awaitsRun ? lesson.run(question.run)->page : page},
                {"result", jsonArrayOf(outcome.result)},
                {"theory", outcome.theory ? QJsonValue(*outcome.theory) : QJsonValue()},
                {"tolerance", toleranceOf(question)},
                {"verdicts", verdictData(question, outcome.result,
                                         reportsAt(lesson, question.run, player_.results().reports()))}};
    }

    QJsonObject termData(const Glossary& glossary) const {
        QJsonObject entries;
        for (const QString& term : terms_)
            if (const GlossaryEntry* entry = glossary.find(term.toStdString()))
                entries[term] = glossaryEntryData(*entry);
        return entries;
    }

    const PackedPage& packedPage() const { return packed_; }

  private:
    QJsonObject textsOfPage(const LessonPage& page) {
        const auto formatted = [this](const std::vector<std::string>& texts) {
            QJsonArray all;
            for (const std::string& text : texts) all.append(markdownNodes(player_.markdown(text), &terms_));
            return all;
        };
        QJsonArray outcomes;
        for (const std::string& name : page.outcomes) outcomes.append(player_.lesson().pageOfQuestion(name));
        QJsonObject data{{"title", player_.plain(page.title)},
                         {"text", markdownNodes(player_.markdown(page.text), &terms_)},
                         {"takeaways", formatted(page.takeaways)},
                         {"papers", formatted(page.papers)},
                         {"outcomes", outcomes}};
        if (const auto& code = page.code)
            data["code"] = QJsonObject{
                {"name", QString::fromStdString(code->language)},
                {"lines", codeNodes(QString::fromStdString(code->text), code->language == "python")}};
        if (const auto& task = page.task)
            data[task->kind == LessonTask::Kind::Explain ? "explain" : "task"] = player_.plain(task->ask);
        if (page.task && page.task->kind == LessonTask::Kind::Fault)
            data["taskNote"] = tr("The recording already has this fault.");
        return data;
    }

    /// Returns a sentence for each picture that cannot be shown.
    QStringList addPictureFiles(QJsonObject& data) const {
        constexpr QSize kWebPicture(1600, 1200);
        QStringList problems;
        QJsonArray images;
        for (const LessonPicture& picture : player_.page().pictures) {
            const PictureFile file(player_.lesson(), picture);
            const PictureFile::Drawn drawn = file.draw(kWebPicture);
            const QString description = file.description().isEmpty() ? drawn.text : file.description();
            if (drawn.image.isNull())
                problems << drawn.problem;
            else
                images.append(
                    QJsonObject{{"source", imageAddress(drawn.image)}, {"description", description}});
        }
        if (!images.isEmpty()) data["images"] = images;
        if (!images.isEmpty() && player_.page().isSlide()) data["isSlide"] = true;
        return problems;
    }

    void makeViews() {
        wide_ = recorder_.makeView();
        narrow_ = recorder_.makeView();
        showOffscreen(*wide_, {900, 560});
        showOffscreen(*narrow_, kPhonePicture);
    }

    QJsonObject still(bool awaitsRun = false) {
        const StageScene scene = recorder_.loadedScene();
        wide_->setScene(scene);
        narrow_->setScene(scene);
        narrow_->setFixedHeight(kPhonePicture.height() +
                                (narrow_->stackedPanels() - 1) * kPhonePicture.width());
        const QJsonArray frame = packed_.draw(*wide_, *narrow_);
        QStringList values = wide_->valuesInWords();
        if (values.isEmpty()) {
            QStringList labels = packed_.labelsIn(frame);
            const QString said = sceneDescription(scene, awaitsRun, {});
            labels.removeDuplicates();
            labels.removeIf([&](const QString& label) { return said.contains(label); });
            if (!labels.isEmpty())
                values << tr("Labels: %1").arg(labels.mid(0, kMaxSpokenLabels).join(u", "));
        }
        return {{"frames", QJsonArray{QJsonValue(frame)}},
                {"description", sceneDescription(scene, awaitsRun, values)}};
    }

    QJsonArray curvesInView(const LessonQuestion& question) const {
        QJsonArray curves;
        for (const StageRun& run : wide_->scene().runs)
            if (const AnswerValues curve = measuredCurve(*run.store, question); !curve.empty())
                curves.append(QJsonObject{{"label", run.label}, {"curve", jsonArrayOf(curve)}});
        return curves;
    }

    /// Puts the frames of the replay in front of the finished picture.
    void addReplay(QJsonObject& data) {
        constexpr double kFramesPerSecond = 10;
        const double seconds = wide_->replaySeconds();
        const int count = static_cast<int>(seconds * kFramesPerSecond);
        QJsonArray frames;
        for (int frame = 0; count > 0 && frame <= count; ++frame) {
            for (StageView* view : {wide_.get(), narrow_.get()}) view->setReplayPosition(1.0 * frame / count);
            frames.append(packed_.draw(*wide_, *narrow_));
        }
        if (frames.isEmpty()) return;
        QJsonObject picture = data["picture"].toObject();
        picture["frames"] = frames;
        data["picture"] = picture;
        data["replaySeconds"] = seconds;
    }

    /// In `positions`, the first control's stop changes fastest.
    void addControls(QJsonObject& data) {
        const LessonPage& page = player_.page();
        QJsonArray controls, positions;
        for (const LessonControl& control : page.controls) {
            QJsonArray stops;
            for (const LessonControl::Stop& stop : control.stops)
                stops.append(QString::fromStdString(stop.label));
            controls.append(QJsonObject{{"label", QString::fromStdString(control.label)},
                                        {"slider", control.slider},
                                        {"start", static_cast<int>(control.start)},
                                        {"stops", stops}});
        }
        for (std::size_t position = 0; position < controlPositions(page); ++position) {
            std::vector<std::size_t> stops;
            std::size_t rest = position;
            for (const LessonControl& control : page.controls) {
                stops.push_back(rest % control.stops.size());
                rest /= control.stops.size();
            }
            recorder_.setControls(stops);
            const QString problem = player_.trial().problem();
            positions.append(problem.isEmpty() ? QJsonValue(still()) : QJsonValue(problem));
        }
        player_.resetControls();
        data["controls"] = controls;
        data["positions"] = positions;
    }

    LessonRecorder& recorder_;
    LessonPlayer& player_;
    PackedPage packed_;
    std::unique_ptr<StageView> wide_, narrow_;
    QSet<QString> terms_;
    std::map<std::string, QJsonArray> earlierCurves_;  ///< by question
};

}  // namespace

bool showsPrivateSamples(const StageScene& scene) {
    const QString panel = panelNameFor(QString::fromStdString(scene.view.option("name")));
    const bool drawsSamples = scene.view.kind == "inversion" ||
                              (scene.view.kind == "panel" &&
                               QStringList{"data", "predictions", "curious", "trigger"}.contains(panel));
    return drawsSamples && std::ranges::any_of(scene.runs, [](const StageRun& run) {
               return !sharesSamples(run.settings.spec());
           });
}

std::size_t controlPositions(const LessonPage& page) {
    std::size_t positions = 1;
    for (const LessonControl& control : page.controls) positions *= control.stops.size();
    return positions;
}

PageContents packedLesson(LessonRecorder& recorder, const Glossary& glossary, QJsonObject data,
                          const std::function<void(int)>& beginPage) {
    LessonPlayer& player = recorder.player();
    const Lesson& lesson = player.lesson();
    const int count = static_cast<int>(lesson.pages.size());
    LessonPageWriter writer(recorder);
    std::vector<QJsonObject> played;
    for (int index = 0; index < count; ++index) {
        beginPage(index);
        played.push_back(writer.playPage(index));
    }
    const std::vector<int> onWorksheet =
        pagesWithWorksheetPicture({lesson, player.progress(), player.results()}, count);
    QJsonArray pages;
    for (QJsonObject& page : played) {
        const auto index = static_cast<int>(pages.size());
        if (const auto& question = lesson.pages[static_cast<std::size_t>(index)].question)
            page["question"] = writer.questionData(*question, index);
        page["onWorksheet"] = std::ranges::count(onWorksheet, index) > 0;
        pages.append(page);
    }
    data["title"] = QString::fromStdString(lesson.title);
    data["pages"] = pages;
    data["terms"] = writer.termData(glossary);
    return {writer.packedPage().packed(data), lessonPreview(pages, writer.packedPage())};
}

}  // namespace rondo::ui
