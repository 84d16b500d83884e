#include "ui/run/settings/presets.h"

#include <QDir>
#include <QFile>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QMap>
#include <QSet>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "engine/lessons/lesson.h"
#include "engine/results/demo_file.h"
#include "engine/shared_cluster/jobs_examples.h"
#include "ui/kit/curve_quantity.h"

namespace rondo::ui {

namespace {

Preset presetFrom(const QJsonObject& entry, const QString& file) {
    const auto text = [&](const char* key) { return entry[QLatin1String(key)].toString(); };
    const auto list = [&](const char* key) { return entry[QLatin1String(key)].toVariant().toStringList(); };
    return {.file = file,
            .title = text("title"),
            .hint = text("hint"),
            .show = list("show"),
            .field = text("field"),
            .group = text("group"),
            .subtitle = text("subtitle"),
            .topic = text("topic"),
            .keywords = list("keywords"),
            .featured = entry[QLatin1String("featured")].toInt(),
            .picture = text("picture"),
            .speed = entry[QLatin1String("speed")].toDouble(),
            .samples = entry[QLatin1String("samples")].toBool(),
            .question = ExampleQuestion::of(boost::json::parse(QJsonDocument(entry).toJson().toStdString())),
            .why = text("why"),
            .lesson = text("lesson"),
            .next = text("next"),
            .partOf = text("part_of"),
            .formula = entry[QLatin1String("formula")].toBool(true),
            .plots = list("plots"),
            .goals = list("goals")};
}

}  // namespace

Preset presetOfDemo(const boost::json::value& demo, const RunSpec& settings) {
    if (demo.is_null()) return {};
    Preset preset = presetFrom(QJsonDocument::fromJson(boost::json::serialize(demo).c_str()).object(), {});
    preset.question = readDemo(demo, settings, preset.problems);
    if (preset.title.isEmpty()) preset.title = QString::fromStdString(settings.name);
    for (const QString& name : preset.show + QStringList{preset.picture})
        if (!name.isEmpty() && std::ranges::count(kPanelNames, name.toStdString()) == 0)
            preset.problems.push_back({name == preset.picture ? "demo.picture" : "demo.show",
                                       "there is no panel \"" + name.toStdString() + '"'});
    for (const QString& name : preset.plots)
        if (!quantityNamed(name))
            preset.problems.push_back(
                {"demo.plots", "there is no plot \"" + name.toStdString() + "\"; use one of " +
                                   plotNames().join(QStringLiteral(", ")).toStdString()});
    for (const QString& name : preset.goals)
        if (name != u"memory" && name != u"bubble" && name != u"ring_order")
            preset.problems.push_back({"demo.goals", "there is no goal \"" + name.toStdString() +
                                                         "\"; use memory, bubble or ring_order"});
    return preset;
}

std::vector<Topic> presetTopics() {
    return {{"data parallel", QObject::tr("Data parallel")},
            {"model parallel", QObject::tr("Model parallel")},
            {"convergence", QObject::tr("Convergence")},
            {"large models", QObject::tr("Large models")},
            {"federated", QObject::tr("Federated")},
            {"compression", QObject::tr("Compression")},
            {"privacy", QObject::tr("Privacy and robustness")},
            {"inference", QObject::tr("Inference")},
            {kClusterTopic, QObject::tr("Shared cluster")},
            {kOwnCodeTopic, QObject::tr("PyTorch")},
            {"mistakes", QObject::tr("Mistakes")}};
}

QString groupTitle(const QString& group) {
    static const QMap<QString, QString> titles{
        {"gradients", QObject::tr("Data parallelism")},
        {"servers", QObject::tr("Parameter servers")},
        {"peers", QObject::tr("Decentralised training")},
        {"pipelines", QObject::tr("Model parallelism")},
        {"clients", QObject::tr("Federated learning, robustness and privacy")},
        {"compression", QObject::tr("Gradient compression")},
        {"after training", QObject::tr("Inference")},
        {"break it", QObject::tr("Common mistakes")}};
    return titles.value(group, group);
}

std::vector<Preset> findPresets(const QString& folder) {
    std::vector<Preset> presets;
    const QDir dir(folder);
    QSet<QString> seen{QStringLiteral("presets.json")};
    QFile list(dir.filePath(QStringLiteral("presets.json")));
    if (list.open(QIODevice::ReadOnly)) {
        for (const QJsonValue& entry : QJsonDocument::fromJson(list.readAll()).array()) {
            const QJsonObject words = entry.toObject();
            const QString name = words[QStringLiteral("file")].toString();
            if (name.isEmpty() || !dir.exists(name)) continue;
            seen.insert(name);
            presets.push_back(presetFrom(words, dir.filePath(name)));
        }
    }
    for (const QString& name : dir.entryList({QStringLiteral("*.json")}, QDir::Files, QDir::Name))
        if (!seen.contains(name))
            presets.push_back({dir.filePath(name), name.chopped(5).replace('-', ' '), QString()});
    return presets;
}

std::vector<Preset> findClusterExamples(const QString& resources) {
    std::vector<Preset> presets;
    for (const JobsExample& example : jobsExamples(resources.toStdString())) {
        Preset& preset = presets.emplace_back(Preset{.file = QString::fromStdString(example.file),
                                                     .title = QString::fromStdString(example.title),
                                                     .hint = QString::fromStdString(example.hint),
                                                     .show = {QString::fromStdString(example.show)},
                                                     .subtitle = QString::fromStdString(example.subtitle),
                                                     .topic = kClusterTopic});
        for (const std::string& keyword : example.keywords)
            preset.keywords << QString::fromStdString(keyword);
    }
    return presets;
}

}  // namespace rondo::ui
