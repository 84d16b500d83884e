// How the settings of two runs differ, in the words of engine/results/run_names.h.
#include "engine/base/text.h"
#include "engine/results/run_names.h"
#include "engine/settings/setting_words.h"
#include "engine/spec/origin_traits.h"
#include "ui/views/curves/kept_runs.h"

namespace rondo::ui {

RunSpec settingsAsRun(const RunStore& store) {
    return withLiveFaults(store.spec(), store.faults());
}

QStringList differencesOf(const RunSpec& spec, const RunSpec& other) {
    QStringList words;
    for (const std::string& phrase : changesFrom(other, spec))
        words << QString::fromStdString(listOfChanges({&phrase, 1}));
    return words;
}

QString differenceWords(const RunSpec& spec, const RunSpec& other) {
    return QString::fromStdString(listOfChanges(changesFrom(other, spec)));
}

namespace {

std::vector<std::string> phrasesToCompare(RunSpec spec, const RunSpec& other, bool hideAttack,
                                          const ExampleQuestion& question) {
    if (isRealJob(spec.origin) || spec.origin != other.origin) return {};  // they share no settings
    if (hideAttack) {
        spec.attack = other.attack;
        spec.liars = other.liars;
    }
    if (const std::string words = question.phraseFor(spec, other); !words.empty()) return {words};
    return changesFrom(other, spec);
}

}  // namespace

QString differencePhrase(const RunSpec& spec, const RunSpec& other, bool hideAttack,
                         const ExampleQuestion& question) {
    constexpr std::size_t kMaxNamed = 3;
    std::vector<std::string> phrases = phrasesToCompare(spec, other, hideAttack, question);
    if (const std::size_t count = phrases.size(); count > kMaxNamed) {
        phrases.resize(kMaxNamed);
        phrases.back() = counted(count - kMaxNamed + 1, "other change");
    }
    return QString::fromStdString(joinedWithAnd(phrases));
}

QString differenceLabel(const RunSpec& spec, const RunSpec& other, bool hideAttack,
                        const ExampleQuestion& question) {
    return QString::fromStdString(
        capitalised(listOfChanges(phrasesToCompare(spec, other, hideAttack, question))));
}

}  // namespace rondo::ui
