#pragma once

#include <QString>
#include <QStringList>
#include <boost/json/array.hpp>
#include <string>
#include <vector>

namespace rondo::ui {

/// A setting that answers an example's question.
struct ExampleControl {
    std::string path;
    QString label = {};              ///< empty for the form's label
    boost::json::array values = {};  ///< the alternatives; empty for a path, which takes any value
    QStringList names = {};          ///< of the alternatives; empty for the form's names
};

/// An example: a settings file and its entry in presets.json.
struct Preset {
    QString file, title, hint;
    QStringList show = {};   ///< names of the panels that show what the hint is about
    QString field = {};      ///< path of the setting that the hint names first; may be empty
    QString group = {};      ///< one of kGroups (engine/lessons/lesson.h); empty for files that aren't listed
    QStringList sweep = {};  ///< the runs it compares, in the syntax of `rondo-cli run --sweep`
    QString subtitle = {};   ///< what to watch for, in a few words
    QString topic = {};      ///< the name of one of presetTopics()
    QStringList keywords = {};  ///< standard terms and synonyms, for the search
    int featured = 0;           ///< its place among the featured examples, from 1; 0 if it is not featured
    QString feature = {};       ///< the panel that makes its point and is shown large; empty for the topology
    double speed = 0;           ///< simulated seconds per second to watch it at; 0 is as fast as possible
    QString question = {};
    std::vector<ExampleControl> controls = {};
    QString lesson = {};  ///< the name of the lesson that explains it; may be empty
};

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
