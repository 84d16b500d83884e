#pragma once

#include <QString>
#include <QStringList>
#include <vector>

#include "engine/results/example_question.h"

namespace rondo::ui {

/// The `demo` object of a settings file, or the entry of an example in presets.json.
struct Preset {
    QString file, title;
    QString hint;           ///< sets the scene, without the result
    QStringList show = {};  ///< names of the panels below the picture; without any, that card is folded
    QString field = {};     ///< path of the setting that the front page points out; may be empty
    QString group = {};     ///< one of kGroups (engine/lessons/lesson.h); empty for files that aren't listed
    QString subtitle = {};  ///< what to watch for, in a few words
    QString topic = {};     ///< the name of one of presetTopics()
    QStringList keywords = {};  ///< standard terms and synonyms, for the search
    int featured = 0;           ///< its place among the featured examples, from 1; 0 if it is not featured
    QString picture = {};       ///< the panel that shows the idea and is shown large; empty for the network
    double speed = 0;           ///< simulated seconds per second of its first step; 0 is as fast as possible
    bool samples = false;       ///< shows some images with their predicted classes
    ExampleQuestion question = {};
    QString why = {};     ///< explains the answer
    QString lesson = {};  ///< the name of the lesson that explains it; may be empty
    QString next = {};    ///< the name of the built-in example to try next; may be empty
    QString partOf =
        {};  ///< the name of the example that covers it and that Home lists instead; may be empty
    bool formula = true;     ///< offers the derivation of a step once it is answered
    QStringList plots = {};  ///< the names of the plots that replace the usual four
    QStringList goals = {};  ///< "memory" or "bubble" for a pipeline's schedule, "ring_order" for the Map
    Problems problems = {};

    bool isDemo() const { return !question.text.empty() || !problems.empty(); }
};

/// Reads and checks the `demo` object of these settings, which is null if they have none.
Preset presetOfDemo(const boost::json::value& demo, const RunSpec& settings);

/// The topic of the examples that are shared clusters. Their files are jobs files.
inline const QString kClusterTopic = QStringLiteral("cluster");

/// The topic of the examples that are scripts or traces.
inline const QString kOwnCodeTopic = QStringLiteral("own code");

/// A filter for the examples on Home.
struct Topic {
    QString name, title;
};
std::vector<Topic> presetTopics();

/// The heading of one of kGroups, whose names are part of the lesson format.
QString groupTitle(const QString& group);

/// What `folder`/presets.json lists, in its order, without files that are not there; then any other settings
/// file of the folder, under its own name. Reads one small file and lists one folder.
std::vector<Preset> findPresets(const QString& folder);
/// The shared clusters in `resources`. Their `show` is a tab of the Cluster place.
std::vector<Preset> findClusterExamples(const QString& resources);

}  // namespace rondo::ui
