#include "ui/run/settings/setting_labels.h"

#include <QRegularExpression>
#include <QStringList>
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "engine/algorithms/unused_settings.h"
#include "engine/settings/form.h"
#include "engine/settings/setting_words.h"
#include "ui/run/settings/json_paths.h"
#include "ui/run/settings/option_labels.h"
#include "ui/tr.h"

namespace rondo::ui {

namespace {

/// Precedes an option that directly follows its setting, until the wording between the two is chosen.
constexpr QChar kValueMark(u'\1');

using SettingIndex = std::map<std::string, FormRow, std::less<>>;

/// The settings of every kind, by generic path.
const SettingIndex& settingIndex() {
    static const SettingIndex index = [] {
        SettingIndex all;
        RunSpec spec;
        spec.faults.resize(1);
        spec.cluster.overrides.resize(1);
        spec.cluster.devices.resize(1);
        spec.cluster.sites.resize(1);
        // Each pass advances all kinds at once; no setting has more kinds than the strategy or the data.
        for (std::size_t i = 0;
             i < std::max(std::variant_size_v<AlgorithmSpec>, std::variant_size_v<DataSpec>); ++i) {
            const auto advance = [i]<class... Kinds>(Kinds&... kinds) {
                ((kinds = alternativeAt<Kinds>(i % std::variant_size_v<Kinds>)), ...);
            };
            advance(spec.data, spec.split, spec.model, spec.optimizer, spec.algorithm, spec.compression,
                    spec.attack, spec.defence, spec.privacy);
            for (FormRow& row : allFormRows(spec)) {
                std::string path = genericPath(row.path);
                all.try_emplace(std::move(path), std::move(row));
            }
        }
        return all;
    }();
    return index;
}

const FormRow* indexedSetting(std::string_view path) {
    const SettingIndex& index = settingIndex();
    const std::string generic = genericPath(path);
    auto found = index.find(generic);
    if (found == index.end()) found = index.find(generic + ".kind");
    return found == index.end() ? nullptr : &found->second;
}

bool offersOption(const FormRow* row, const std::string& word) {
    return row && std::ranges::count(row->choices, word) > 0;
}

/// Rewrites a message word by word. It remembers the last setting named, whose options may follow.
class MessageRewriter {
  public:
    explicit MessageRewriter(std::string_view where) : own_(indexedSetting(where)) {}

    /// `before` is the original text up to the word, and `after` the rest.
    std::optional<QString> rewrite(const std::string& word, QStringView before, QStringView after) {
        const bool followsSetting = std::exchange(afterSetting_, false);
        const bool isCode = word.find_first_of("._") != std::string::npos;
        if (const FormRow* row = isCode || word == "task" ? settingNamed(word) : nullptr) {
            named_ = row;
            afterSetting_ = true;
            return QString::fromStdString("“" + row->label + "”");
        }
        if (word == "true" || word == "false")
            if (own_ && own_->editor == FormRow::Editor::Boolean)
                return word == "true" ? tr("on") : tr("off");
        if (followsSetting && offersOption(named_, word)) return kValueMark + optionLabel(named_->path, word);
        if (isCode || introducesOption(before, after))
            for (const FormRow* row : {named_, own_})
                if (offersOption(row, word)) return optionLabel(row->path, word);
        return isCode || isAbbreviation(word) ? optionOfAnySetting(word) : std::nullopt;
    }

  private:
    /// Messages shorten paths to their last keys.
    static const FormRow* settingNamed(const std::string& word) {
        if (const FormRow* row = indexedSetting(word)) return row;
        for (const auto& [path, row] : settingIndex())
            if (path.ends_with('.' + word)) return &row;
        return nullptr;
    }
    static bool introducesOption(QStringView before, QStringView after) {
        static const QRegularExpression kLead(
            QStringLiteral("(^|^a |[,;] |\\b(use|or|instead of|is|to|be|which|with|without) )$"));
        static const QRegularExpression kNoun(
            QStringLiteral("^ (time|normalisation|workers|layers|size)\\b"));
        return kLead.match(before.toString()).hasMatch() && !kNoun.match(after.toString()).hasMatch();
    }
    static bool isAbbreviation(const std::string& word) {
        return word == "mlp" || word == "iid" || word == "sgd" || word == "1f1b" || word == "scaffold" ||
               word == "fednova" || word == "pipedream";
    }
    static std::optional<QString> optionOfAnySetting(const std::string& word) {
        for (const auto& [path, row] : settingIndex())
            if (offersOption(&row, word)) return optionLabel(path, word);
        return std::nullopt;
    }

    const FormRow* own_;
    const FormRow* named_ = nullptr;
    bool afterSetting_ = false;
};

QString listWithAnd(const QStringList& parts) {
    std::vector<std::string> words;
    for (const QString& part : parts) words.push_back(part.toStdString());
    return QString::fromStdString(joinedWithAnd(words));
}

/// "a fault", "3 worker overrides"
QString itemsText(const FormRow& list, std::int64_t count) {
    const QString plural = QString::fromStdString(list.label).toLower();
    return count == 1 ? tr("a %1").arg(plural.chopped(1)) : QStringLiteral("%1 %2").arg(count).arg(plural);
}

bool isUnset(const boost::json::value& value) {
    return value.is_null() || value == "" || (value.is_array() && value.get_array().empty());
}

}  // namespace

QString inFormLabels(const QString& text, std::string_view where) {
    // Words in quotes and in file paths are the user's.
    static const QRegularExpression kWord(
        QStringLiteral(R"re("[^"]*"|(?<![^ (])[a-z0-9_]+(\.[a-z0-9_]+)*(?![\w/-]|\.\w))re"));
    MessageRewriter rewriter(where);
    const QStringView all(text);
    QString result;
    qsizetype copied = 0;
    for (const QRegularExpressionMatch& word : kWord.globalMatch(text)) {
        const auto label = rewriter.rewrite(word.captured().toStdString(), all.left(word.capturedStart()),
                                            all.mid(word.capturedEnd()));
        if (!label) continue;
        result += text.mid(copied, word.capturedStart() - copied) + *label;
        copied = word.capturedEnd();
    }
    static const QRegularExpression kRequired(QStringLiteral("\\b(with|needs?|use) (“[^”]+”) \1")),
        kSubject(QStringLiteral("(“[^”]+” )?\1"));
    result += text.mid(copied);
    return result.replace(kRequired, QStringLiteral("\\1 \\2 set to ")).remove(kSubject);
}

QString labelsWithin(std::string_view group) {
    std::string labels;
    for (const auto& [path, row] : settingIndex())
        if (isWithin(path, group)) labels += row.label + ' ';
    return QString::fromStdString(labels);
}

QString problemSentence(const Problem& problem) {
    static const QRegularExpression kExpected(QStringLiteral("^([^;]*?), expected ([^;:]*)$"));
    QString text = inFormLabels(QString::fromStdString(problem.what), problem.where);
    if (const QRegularExpressionMatch parts = kExpected.match(text); parts.hasMatch())
        text = parts.captured(1) == QLatin1String("empty")
                   ? tr("Choose %1").arg(parts.captured(2))
                   : tr("Expected %1, not %2").arg(parts.captured(2), parts.captured(1));
    else if (text.startsWith(QLatin1String("must ")) || text.startsWith(QLatin1String("is ")) ||
             text.startsWith(QLatin1String("selects ")) || text.startsWith(QLatin1String("only ")))
        text = tr("This %1").arg(text);
    // A message about a file starts with its name, whose case must stay.
    if (!problem.where.ends_with("path")) text = text.left(1).toUpper() + text.mid(1);
    return text.endsWith('.') ? text : text + '.';
}

QString labelledProblem(const Problem& problem, const RunSpec& spec) {
    QString item, label;
    for (const FormRow& row : allFormRows(spec)) {
        const bool isKind = row.editor == FormRow::Editor::Kind;
        if (!isWithin(problem.where, isKind ? parentPath(row.path) : std::string_view(row.path))) continue;
        if (row.editor == FormRow::Editor::Item) label.clear();
        (row.editor == FormRow::Editor::Item ? item : label) = QString::fromStdString(row.label);
    }
    if (!item.isEmpty()) label = label.isEmpty() ? item : item + QStringLiteral(", ") + label;
    return label.isEmpty() ? problemSentence(problem)
                           : label + QStringLiteral(": ") + problemSentence(problem);
}

QString runWarningText(const std::string& warning, const RunSpec& spec) {
    for (const Problem& unused : unusedSettings(spec))
        if (unused.what == warning && !reasonsForNoEffect(spec, {unused.where}).empty()) return {};
    return inFormLabels(QString::fromStdString(warning), {});
}

namespace {

QString clausesOfChange(const RunSpec& requested, const RunSpec& adjusted, bool isPast) {
    SettingIndex before;
    for (const FormRow& row : allFormRows(requested)) before[row.path] = row;
    QStringList set, cleared, removed;
    std::string covered;  // a group whose change has been reported as a whole
    for (const FormRow& row : allFormRows(adjusted)) {
        const auto old = before.find(row.path);
        if (old == before.end() || old->second.value == row.value || row.path == "name" ||
            row.path == "cluster.slow_motion" || row.path == "worker_threads")
            continue;
        if (!covered.empty() && isWithin(row.path, covered)) continue;
        if (!serves(adjusted) && (isWithin(row.path, "requests") || isWithin(row.path, "serving"))) continue;
        if (row.path == "cluster.compression_cost" && adjusted.compression == CompressionSpec{}) continue;
        const QString label = QString::fromStdString(row.label);
        if (row.editor == FormRow::Editor::List) {
            covered = row.path;
            const std::int64_t fewer = old->second.value.as_int64() - row.value.as_int64();
            if (fewer > 0)
                removed << itemsText(row, fewer);
            else
                set << tr("%1 to match").arg(label);
        } else if (isWithin(row.path, "cluster.sites") && row.path.ends_with(".workers")) {
            if (const QString members = tr("the members of the sites to match"); !set.contains(members))
                set << members;
        } else if (isUnset(row.value)) {
            cleared << label;
        } else if (row.editor == FormRow::Editor::Pairs || row.editor == FormRow::Editor::Texts ||
                   row.editor == FormRow::Editor::Text) {
            set << tr("%1 to match").arg(label);
        } else {
            if (row.editor == FormRow::Editor::Kind) covered = parentPath(row.path);
            set << tr("%1 to %2").arg(label, valueLabel(row, row.value));
        }
    }
    QStringList clauses;
    if (!set.isEmpty()) clauses << tr("set %1").arg(listWithAnd(set));
    if (!cleared.isEmpty()) clauses << (isPast ? tr("cleared %1") : tr("clear %1")).arg(listWithAnd(cleared));
    if (!removed.isEmpty())
        clauses << (isPast ? tr("removed %1") : tr("remove %1")).arg(listWithAnd(removed));
    if (clauses.size() > 1) clauses.last().prepend(tr("and "));
    return clauses.join(QStringLiteral(", "));
}

}  // namespace

QString changeClauses(const RunSpec& requested, const RunSpec& adjusted) {
    return clausesOfChange(requested, adjusted, false);
}

QString adjustmentSentence(const RunSpec& requested, const RunSpec& adjusted) {
    const QString clauses = clausesOfChange(requested, adjusted, true);
    return clauses.isEmpty() ? QString() : tr("Rondo also %1.").arg(clauses);
}

}  // namespace rondo::ui
