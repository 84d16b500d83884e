// How the settings of two runs differ, in words.
#include <QRegularExpression>
#include <algorithm>

#include "engine/settings/form.h"
#include "engine/settings/setting_differences.h"
#include "engine/settings/setting_words.h"
#include "engine/spec/origin_traits.h"
#include "ui/kit/number_text.h"
#include "ui/run/settings/option_labels.h"
#include "ui/tr.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

namespace {

/// The variant of an algorithm, which is the first of its choices: " (Async)".
QString firstChoice(const RunSpec& spec) {
    for (const FormRow& row : formRows(spec))
        if (row.editor == FormRow::Editor::Choice && row.path.starts_with("algorithm."))
            return QStringLiteral(" (%1)").arg(valueLabel(row, row.value));
    return {};
}

QString overrideWords(const WorkerOverride& one) {
    const QString worker = tr("worker %1").arg(one.worker);
    if (one.gbitPerS) return tr("%1 at %2").arg(worker, gigabitsText(*one.gbitPerS));
    if (one.latencyUs) return tr("%1 with %2 latency").arg(worker, durationText(*one.latencyUs * 1e-6));
    return one.speed < 1 ? tr("%1 slowed %2×").arg(worker, significantText(1 / one.speed))
                         : tr("%1 at %2× speed").arg(worker, significantText(one.speed));
}

/// The workers that `cluster` sets apart and `other` doesn't, or else what it lacks.
QStringList overridesWords(const ClusterSpec& cluster, const ClusterSpec& other) {
    QStringList said;
    for (const WorkerOverride& one : cluster.overrides)
        if (std::ranges::find(other.overrides, one) == other.overrides.end()) said << overrideWords(one);
    if (!said.isEmpty()) return said;
    if (!cluster.overrides.empty()) return {tr("fewer worker overrides")};
    const bool links =
        std::ranges::any_of(other.overrides, [](const auto& one) { return one.gbitPerS.has_value(); });
    return {links ? tr("all links %1").arg(gigabitsText(cluster.link.gbitPerS)) : tr("all workers alike")};
}

QString valueWords(const FormRow& row, const boost::json::value& value) {
    const QString label = QString::fromStdString(row.label).toLower();
    if (value.is_bool()) return value.get_bool() ? label : tr("no %1").arg(label);
    if (row.unit == "Gbit/s" && value.is_number())
        return label + u' ' + gigabitsText(value.to_number<double>());
    // A unit that is a noun repeats the label, as in "workers 8 workers".
    FormRow plain = row;
    if (row.unit != "µs" && row.unit != "ms" && row.unit != "s") plain.unit.clear();
    return label + u' ' + valueLabel(plain, value);
}

QString kindWords(const RunSpec& spec, const FormRow& row, const boost::json::value& value) {
    const QString group = QString::fromStdString(row.path).section(u'.', -2, -2);
    if (value == "none") return tr("no %1").arg(group);
    const QString kind = valueLabel(row, value);
    return group == u"algorithm" ? kind + firstChoice(spec) : kind;
}

QString settingInSentence(const RunSpec& spec, const FormRow& row, const boost::json::value& value) {
    return QString::fromStdString(settingPhrase(spec, row, value));
}

QString settingKeywords(const RunSpec& spec, const FormRow& row, const boost::json::value& value) {
    return row.editor == FormRow::Editor::Kind ? kindWords(spec, row, value) : valueWords(row, value);
}

QStringList describeDifferences(const RunSpec& spec, const RunSpec& other,
                                decltype(settingKeywords) describe) {
    QStringList said;
    std::string replaced;  // an object of another kind: its kind describes it
    // The cluster's settings do not describe a class.
    const bool leavesClass = (spec.runOn == RunOn::Lab) != (other.runOn == RunOn::Lab);
    // This PC and Full speed each change several settings.
    const bool changesPace = spec.cluster.paced != other.cluster.paced;
    const bool namesPace = changesPace && spec.runOn == RunOn::Processes;
    if (namesPace) said << (spec.cluster.paced ? tr("slowed processes") : tr("processes at full speed"));
    for (const SettingDifference& one : settingDifferences(other, spec)) {
        const std::string& path = one.row.path;
        if (changesPace && (path == "cluster.paced" || path == "cluster.shaped")) continue;
        if (namesPace && path == "run_on") continue;
        if (!one.b || path.starts_with("cluster.overrides") || path.starts_with("faults")) continue;
        // These come with asynchronous updates.
        if (traitsOf(spec).synchrony != traitsOf(other).synchrony &&
            (path == "algorithm.shared_budget" || (path == "algorithm.divide_by" && *one.b == "nothing")))
            continue;
        if (leavesClass && path.starts_with("cluster.")) continue;
        if (!replaced.empty() && path.starts_with(replaced)) continue;
        const bool isKind = one.row.editor == FormRow::Editor::Kind;
        if (isKind) replaced = path.substr(0, path.rfind('.') + 1);
        said << describe(spec, one.row, *one.b);
    }
    if (!leavesClass && spec.cluster.overrides != other.cluster.overrides)
        said << overridesWords(spec.cluster, other.cluster);
    if (spec.faults.size() != other.faults.size())
        said << (spec.faults.empty() ? tr("no faults")
                                     : countedText(std::ssize(spec.faults), tr("1 fault"), tr("%1 faults")));
    else if (spec.faults.size() == 1 && spec.faults.front().factor != other.faults.front().factor)
        said << tr("a %1× slowdown").arg(significantText(spec.faults.front().factor));
    else if (spec.faults != other.faults)
        said << tr("other faults");
    return said;
}

}  // namespace

QStringList differencesOf(const RunSpec& spec, const RunSpec& other) {
    return describeDifferences(spec, other, settingKeywords);
}

QString differencePhrase(RunSpec spec, const RunSpec& other, bool hideAttack,
                         const ExampleQuestion& question) {
    if (isRealJob(spec.origin) || spec.origin != other.origin) return {};  // they share no settings
    if (hideAttack) {
        spec.attack = other.attack;
        spec.liars = other.liars;
    }
    if (const std::string words = question.phraseFor(spec, other); !words.empty())
        return QString::fromStdString(words);
    const QStringList phrases = describeDifferences(spec, other, settingInSentence);
    return phrases.size() > 2 ? tr("%1 and other settings").arg(phrases.first()) : phrases.join(tr(" and "));
}

QString differenceLabel(const RunSpec& spec, const RunSpec& other, bool hideAttack,
                        const ExampleQuestion& question) {
    static const QRegularExpression article(QStringLiteral("^(the|an?) "));
    const QString words = differencePhrase(spec, other, hideAttack, question).remove(article);
    return words.left(1).toUpper() + words.mid(1);
}

QString differenceWords(const RunSpec& spec, const RunSpec& other) {
    constexpr qsizetype kMaxNamed = 3;
    QStringList said = differencesOf(spec, other);
    if (said.size() > kMaxNamed) said = said.mid(0, kMaxNamed) << QStringLiteral("…");
    return said.join(QStringLiteral(", "));
}

}  // namespace rondo::ui
