#include "ui/pages/home/card_contents.h"

#include <algorithm>

#include "engine/lessons/lesson_settings.h"
#include "engine/settings/run_spec_json.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

ThumbnailSubject genericClusterThumbnail() {
    return {QStringLiteral("jobs/busy-cluster")};
}

/// Does not validate the settings, so it reads no data files and works where they are missing.
std::optional<ThumbnailSubject> subjectOfExample(const Preset& example) {
    if (example.picture == kPlannerFeature) return ThumbnailSubject{kPlannerFeature};
    if (example.picture == kMachinesFeature) return ThumbnailSubject{QStringLiteral("runs/two-racks")};
    if (auto named = thumbnailNamedAfter(example.file)) return named;
    if (example.topic == kClusterTopic) return genericClusterThumbnail();
    const auto json = loadJson(example.file.toStdString());
    if (!json || !json->is_object()) return std::nullopt;
    RunSpec spec;
    Problems problems;
    readInto(spec, json->as_object(), problems);
    if (!problems.empty()) return std::nullopt;
    return thumbnailResembling({&spec, 1});
}

QString learningGoal(const LessonEntry& lesson) {
    return tr("Learn %1.").arg(lesson.learn);
}

QString briefGoal(const LessonEntry& lesson) {
    return lesson.subtitle.isEmpty() ? learningGoal(lesson) : lesson.subtitle;
}

Card::LessonRow lessonRowOf(const Course& course, std::size_t index) {
    const LessonEntry& lesson = course.lessons()[index];
    const Course::Status& status = course.status(index);
    Card::LessonRow row{.number = static_cast<int>(index) + 1, .finished = status.finished};
    row.note = tr("%1 min").arg(lesson.minutes);
    if (status.finished) {
        row.note = tr("Lesson %1 completed").arg(row.number);
    } else if (status.started && lesson.pages > 0) {
        const int page = std::clamp(status.page, 0, lesson.pages - 1);
        row.progress = 1.0 * page / lesson.pages;
        row.note = tr("Page %1 of %2").arg(page + 1).arg(lesson.pages);
    }
    if (index == course.next()) row.action = status.started ? tr("Continue") : tr("Start");
    return row;
}

}  // namespace

std::optional<ThumbnailSubject> subjectOfLesson(const QString& file, const QString& resources) {
    if (auto named = thumbnailNamedAfter(file)) return named;
    const std::string presets = (resources + QStringLiteral("/runs")).toStdString();
    const auto lesson = readLesson(file.toStdString(), presets);
    if (!lesson) return std::nullopt;
    std::vector<RunSpec> specs;
    for (const LessonRun& run : lesson->runs) {
        const Experiment experiment = *experimentOf(run, presets);
        if (experiment.cluster()) return genericClusterThumbnail();
        specs.push_back(experiment.run().spec());
    }
    return thumbnailResembling(specs);
}

Preset plannerEntry() {
    return {
        .file = {},
        .title = tr("Planner"),
        .hint = tr("Choose a model and a cluster, and compare all plans by step time and memory."),
        .subtitle = tr("How should I train this model?"),
        .topic = QStringLiteral("large models"),
        .keywords = {"plan", "MFU", "Llama", "GPT", "A100", "H100", "Megatron", "config.json", "calculator"},
        .picture = kPlannerFeature};
}

Preset machinesEntry() {
    return {.file = {},
            .title = tr("Machines"),
            .hint = tr("Host a class, start workers on other computers over SSH, or join a class."),
            .subtitle = tr("Train with remote workers on other computers"),
            .keywords = {"remote workers", "remote", "SSH", "host a class", "join a class", "lab PCs",
                         "computers", "real cluster", "multi-node", "hostfile"},
            .picture = kMachinesFeature};
}

std::vector<Preset> ownCodeExamples(const QString& resources) {
    const QString scriptHint =
        tr("Runs a copy of this script in your documents, which you can edit. It needs PyTorch.");
    std::vector<Preset> all{
        {.file = "/scripts/neighbours.py",
         .title = tr("Send and receive"),
         .hint = scriptHint,
         .subtitle = tr("A hand-written PyTorch script"),
         .keywords = {"torchrun", "Python", "isend"}},
        {.file = "/scripts/ddp.py",
         .title = tr("A script for GPUs"),
         .hint = scriptHint,
         .subtitle = tr("It runs unchanged on a laptop"),
         .keywords = {"torchrun", "Python", "CUDA"}},
        {.file = "/traces/slow-data-loader",
         .title = tr("Profiler trace"),
         .hint = tr("A real job of three CPU ranks. To open your own, drop its folder on the window."),
         .subtitle = tr("Who holds up a real job?"),
         .keywords = {"torch.profiler", "Kineto", "what if"}}};
    for (Preset& example : all) {
        example.file.prepend(resources);
        example.topic = kOwnCodeTopic;
    }
    return all;
}

Card::Content exampleContent(const Preset& preset) {
    const QString question = QString::fromStdString(preset.question.text);
    return {preset.title, question.isEmpty() ? preset.subtitle : question,
            [preset] { return subjectOfExample(preset); }};
}

Card::Content briefLessonContent(const Course& course, std::size_t index) {
    const LessonEntry& lesson = course.lessons()[index];
    return {lesson.title, briefGoal(lesson), {}, lessonRowOf(course, index)};
}

Card::Content fullLessonContent(const Course& course, std::size_t index, const QString& resources) {
    const LessonEntry& lesson = course.lessons()[index];
    return {lesson.title, learningGoal(lesson),
            [file = lesson.file, resources] { return subjectOfLesson(file, resources); },
            lessonRowOf(course, index)};
}

Card::Content foundLessonContent(const Course& course, std::size_t index, const QString& resources) {
    Card::Content content = fullLessonContent(course, index, resources);
    content.subtitle = tr("Lesson %1 · %2 min").arg(index + 1).arg(course.lessons()[index].minutes);
    content.lesson.reset();
    return content;
}

}  // namespace rondo::ui
