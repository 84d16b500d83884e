#include "ui/run/settings/settings_document.h"

#include <QFileInfo>
#include <algorithm>
#include <utility>

#include "engine/algorithms/shared_budget.h"
#include "engine/base/json/read_json.h"
#include "engine/data/sources/data_files.h"
#include "engine/model/named_models.h"
#include "engine/results/demo_file.h"
#include "engine/results/metrics.h"
#include "engine/settings/described.h"
#include "engine/settings/form.h"
#include "engine/settings/run_spec_json.h"
#include "engine/settings/validate.h"
#include "engine/stored/released_names.h"
#include "engine/stored/stored_settings.h"
#include "ui/kit/save_file.h"
#include "ui/run/settings/adjustment.h"
#include "ui/run/settings/large_models.h"
#include "ui/run/settings/setting_labels.h"
#include "ui/run/settings/this_pc.h"

namespace rondo::ui {

namespace json = boost::json;

namespace {

constexpr std::string_view kTypedNameMark = "named_by_user";

std::string folderOf(const QString& file) {
    return file.isEmpty() ? std::string() : QFileInfo(file).absolutePath().toStdString();
}

/// Settings as far as they can be read; a value with a problem is left at its default.
struct ReadSettings {
    ReadSettings(const json::value& settings, const QString& file) {
        if (settings.is_object())
            readInto(spec, withPathsFrom(settings, folderOf(file)).as_object(), problems);
    }
    RunSpec spec;
    Problems problems;
};

/// Applies the differences between `was` and `will` to `target`. Other values stay as they were typed.
void applyDifferences(json::object& target, const json::object& was, const json::object& will) {
    for (const auto& member : was)
        if (!will.contains(member.key())) target.erase(member.key());
    for (const auto& member : will) {
        const json::value* old = was.if_contains(member.key());
        if (!old || *old != member.value()) target[member.key()] = member.value();
    }
}

json::value withDifferences(json::value settings, const RunSpec& was, const RunSpec& will) {
    if (was != will)
        applyDifferences(settings.as_object(), toStandardJson(was).as_object(),
                         toStandardJson(will).as_object());
    return settings;
}

json::value withDemo(json::value settings, const json::value& demo) {
    if (demo.is_null())
        settings.as_object().erase("demo");
    else
        settings.as_object()["demo"] = demo;
    return settings;
}

NameSource sourceOfName(const RunSpec& spec, const QString& file) {
    if (spec.name == automaticName(spec).toStdString()) return NameSource::Automatic;
    return file.isEmpty() ? NameSource::Example : NameSource::File;
}

/// Returns the slow-motion factor after an edit at `path`. It is recomputed unless the user typed one.
double chooseSlowMotion(const RunSpec& before, const ResolvedRun& run, const std::string& path,
                        const json::value& typed, OwnSettings& own) {
    const ClusterSpec& cluster = run.spec().cluster;
    if (!cluster.paced || !cluster.shaped) return isSlowed(before) ? 1 : cluster.slowMotion;
    const double picked = slowMotionFor(run);
    if (path == "cluster.slow_motion") {
        const bool isOwn = !typed.is_null() && cluster.slowMotion != picked;
        own.slowMotion = isOwn ? std::optional(cluster.slowMotion) : std::nullopt;
    }
    return own.slowMotion.value_or(picked);
}

/// The path of the choice that conflicts with the other settings after an edit at `path`; empty if none does.
std::string conflictAfter(const ResolvedRun& run, const std::string& path, const std::string& earlier) {
    if (std::ranges::none_of(validate(run), isConflict)) return {};
    const bool isChoice =
        path == "workers" || path == "run_on" || path == "task" || isWithin(path, "algorithm");
    // A value that no other setting can make right is only marked where it was typed.
    return isChoice || repaired(run.spec(), path) ? path : earlier;
}

QString demoProblemSentence(const Problem& problem, const ExampleQuestion& question, const RunSpec& saved) {
    for (std::size_t i = 0; i < question.controls.size(); ++i) {
        if (!isWithin(problem.where, "demo.controls." + std::to_string(i))) continue;
        const ExampleControl& control = question.controls[i];
        std::string label = control.label.empty() ? control.path : control.label;
        for (const FormRow& row : allFormRows(saved))
            if (control.label.empty() && row.path == control.path) label = row.label;
        return SettingsDocument::tr(
                   "The demo's control \"%1\" does not work with these settings. Undo the change, or "
                   "correct the control under Edit the demo.")
            .arg(QString::fromStdString(label));
    }
    return SettingsDocument::tr("Finish or remove the demo first: %1.")
        .arg(QString::fromStdString(problem.what));
}

}  // namespace

SettingsDocument::SettingsDocument(QObject* parent)
    : QObject(parent),
      history_([this](const State& state) { set(state); }, std::bind_front(&SettingsDocument::replay, this)) {
    readable_ = valid_ = valid_.with({.stop = {.steps = 300}});
    saved_ = state_.json = toStandardJson(validSpec());
}

void SettingsDocument::set(const State& state, bool isReplaced) {
    const bool wasDirty = dirty(), hasOtherDemo = valueAt(state.json, "demo") != demo();
    state_ = state;
    auto run = resolvedRunFrom(withPathsFrom(json(), folderOf(file_)));
    problems_ = run ? Problems{} : run.problems();
    readable_ = run ? std::move(*run) : resolveRun(ReadSettings(json(), file_).spec);
    if (run) valid_ = readable_;
    if (isReplaced || hasOtherDemo) beforeDropping_.clear();
    if (isReplaced || hasOtherDemo || !example_.problems.empty()) readExample(isReplaced);
    for (const ExampleControl& control : example_.question.controls)
        if (example_.question.droppedFrom(validSpec(), control).is_null())
            beforeDropping_[control.path] = validSpec();
    onlyControlsMoved_ = differsOnlyInControls();
    Q_EMIT changed();
    if (dirty() != wasDirty) Q_EMIT titleChanged();
}

bool SettingsDocument::differsOnlyInControls() const {
    if (json() == saved_ || !saved_.is_object() || !problems_.empty() || !example_.problems.empty() ||
        demo().is_null() || valueAt(saved_, "demo") != demo())
        return false;
    if (state_.nameSource == NameSource::User && valueAt(saved_, "name") != valueAt(json(), "name"))
        return false;
    RunSpec moved = ReadSettings(saved_, file_).spec;
    // A control may exist only after another has moved.
    for (int pass = 0; pass < 2 && !isSameRun(moved, validSpec()); ++pass)
        for (const ExampleControl& control : example_.question.controls) {
            const json::value value = control.valueIn(validSpec());
            if (value.is_null() || control.values.empty()) continue;
            if (const auto changed = example_.question.with(moved, control, value)) moved = *changed;
        }
    return isSameRun(moved, validSpec());
}

void SettingsDocument::readExample(bool isReplaced) {
    example_ = presetOfDemo(withDroppedSettings(demo()), validSpec());
    Q_EMIT exampleChanged(isReplaced);
}

/// The present settings are about to become the baseline, so each control keeps what they have lost.
json::value SettingsDocument::withDroppedSettings(json::value demo) const {
    json::value* controls = findSetting(demo, "controls");
    if (!controls || !controls->is_array()) return demo;
    for (json::value& control : controls->get_array())
        for (const auto& [path, before] : beforeDropping_) {
            if (valueAt(control, "path") != json::value(path)) continue;
            const json::value dropped = ExampleQuestion{.baseline = before}.droppedFrom(validSpec(), {path});
            control.get_object().erase("settings");
            if (!dropped.is_null()) control.get_object()["settings"] = dropped;
        }
    return demo;
}

void SettingsDocument::setDemo(json::value demo, const std::string& field) {
    State after = state_;
    after.json = withDemo(std::move(after.json), withDroppedSettings(std::move(demo)));
    gesture_.reset();
    if (after != state_)
        history_.push(state_, std::move(after),
                      {.text = tr("change of the demo"), .path = "demo." + field, .merges = !field.empty()});
}

void SettingsDocument::replay(const State& state, const std::string& path) {
    endTyping();
    set(state);
    announce({});
    Q_EMIT changedAt(QString::fromStdString(path));
}

void SettingsDocument::endTyping() {
    history_.endGesture();
    gesture_.reset();
}

void SettingsDocument::announce(const QString& sentence) {
    if (!std::exchange(adjustment_, sentence).isEmpty() || !sentence.isEmpty())
        Q_EMIT settingsAdjusted(sentence);
}

QString SettingsDocument::problemText() const {
    QStringList lines;
    for (const Problem& problem : problems_) lines << labelledProblem(problem, readable_.spec());
    return lines.join('\n');
}

std::vector<FormRow> SettingsDocument::rows() const {
    std::vector<FormRow> rows = allFormRows(readable_.spec());
    if (const auto target = std::ranges::find(rows, "stop.accuracy", &FormRow::path);
        target != rows.end() && readable_.data().shape.isRegression()) {
        target->label = infoOf(Metric::TestR2).label;
        target->help = "Target test R², checked at every evaluation";
    }
    for (FormRow& row : rows) {
        using Editor = FormRow::Editor;
        if (row.editor == Editor::Heading || row.editor == Editor::List || row.editor == Editor::Item)
            continue;
        json::value present = valueAt(json(), row.path);
        if (!present.is_null()) row.value = std::move(present);
    }
    return rows;
}

void SettingsDocument::commit(const State& start, json::value requested, const std::string& path, bool typing,
                              const QString& conversion) {
    ReadSettings earlier(start.json, file_);
    // An unreadable count is read as the default, from which ranks and edges must not be renumbered.
    if (std::ranges::any_of(earlier.problems,
                            [](const Problem& problem) { return problem.where == "workers"; }))
        earlier.spec.workers = validSpec().workers;
    const RunSpec& before = earlier.spec;
    const ReadSettings read(requested, file_);
    // Nothing is adjusted to a value that can't be read.
    const bool isRead = std::ranges::none_of(read.problems, [&](const Problem& problem) {
        return isWithin(problem.where, path) || isWithin(path, problem.where);
    });
    RunSpec next = read.spec;
    OwnSettings own = start.own;
    const bool changesStrategy =
        strategyOf(next) != strategyOf(before) && (path == "algorithm" || path == "task");
    if (isRead && !changesStrategy) next = adjusted(before, std::move(next), path);
    const QString sentence = next == read.spec ? conversion : adjustmentSentence(read.spec, next);
    const ResolvedRun run = resolveRun(next);
    if (isRead) next.cluster.slowMotion = chooseSlowMotion(before, run, path, valueAt(requested, path), own);

    NameSource source = start.nameSource;
    if (path == "name")
        source =
            QString::fromStdString(next.name).trimmed().isEmpty() ? NameSource::Automatic : NameSource::User;
    else if (next.name != before.name)
        source = NameSource::Example;
    else if (isRead && outdatesName(source, before, next))
        source = NameSource::Automatic;
    if (isRead && source == NameSource::Automatic) next.name = automaticName(next).toStdString();

    State after{withDifferences(std::move(requested), read.spec, next), source, std::move(own)};
    if (after.json == state_.json && after.nameSource == state_.nameSource) {
        state_.own = std::move(after.own);
        return;
    }
    if (isRead) after.conflict = conflictAfter(run, path, start.conflict);
    gesture_ = typing ? std::optional(Gesture{path, start}) : std::nullopt;
    history_.push(state_, std::move(after),
                  {.text = tr("change of settings"), .path = path, .merges = typing});
    announce(sentence);
}

void SettingsDocument::change(const std::string& path, const json::value& value, bool typing) {
    if (valueAt(json(), path) == value && path != "name") return;
    if (path == "task" && value == "serve") return chooseStrategy(Strategy::Serving);
    if (path == "task" && value == "train" && serves(readable_.spec()))
        return chooseStrategy(static_cast<Strategy>(readable_.spec().algorithm.index()));
    if (path == "run_on" && value == json::value(kThisPc)) return choosePlace(RunOn::Processes, true);
    const auto places = namesOf(RunOn{});
    for (std::size_t i = 0; path == "run_on" && i < places.size(); ++i)
        if (value == json::value(places[i])) return choosePlace(static_cast<RunOn>(i), false);
    if (path == kNamedModelPath) {
        const NamedModel* named = findNamedModel(value.as_string());
        return modify("model", [named](RunSpec& spec) {
            if (named) spec.model = modelSpecOf(named->model);
        });
    }
    if (path == "split.kind" && value == "non_iid") {  // the front page leaves the kind to the data
        if (readable_.data().clients > 0) return change(path, "column", typing);
        return modify(path, [](RunSpec& spec) { spec.split = DirichletSplit{.alpha = 0.3}; });
    }
    const auto& kinds = KindsOf<AlgorithmSpec>::names;
    for (std::size_t i = 0; path == "algorithm.kind" && i < kinds.size(); ++i)
        if (value == json::value(kinds[i])) return chooseStrategy(static_cast<Strategy>(i));

    const bool continues = typing && gesture_ && gesture_->path == path;
    const State start = continues ? gesture_->start : state_;
    if (value.is_null()) return commit(start, withoutValue(start.json, path), path, typing);
    auto after = withValue(start.json, path, value);
    if (!after) return;  // no row of the form has such a path
    // A choice takes the settings with it that only the previous option had.
    if (!typing && value.is_string())
        for (const std::string& idle : idlePaths(ReadSettings(*after, file_).spec))
            if (!parentPath(path).empty() && parentPath(idle) == parentPath(path))
                *after = withoutValue(std::move(*after), idle);
    // The data keeps its client column when the split no longer names it.
    if (const auto* split = std::get_if<ColumnSplit>(&readable_.spec().split);
        split && path == "split.kind" && !split->column.empty() && readable_.data().clients > 0)
        after = withValue(*after, "data.client", json::value(split->column));
    if (path == "algorithm.mode") {
        const RunSpec next = ReadSettings(*after, file_).spec;
        *after = withDifferences(*after, next, withBudgetForMode(readable_.spec(), next));
    }
    commit(start, std::move(*after), path, typing);
}

void SettingsDocument::changeTo(const RunSpec& next, const std::string& where, bool typing) {
    commit(State(state_), withDifferences(json(), validSpec(), next), where, typing);
}

void SettingsDocument::modify(const std::string& where, const std::function<void(RunSpec&)>& edit) {
    RunSpec next = readable_.spec();
    edit(next);
    commit(State(state_), withDifferences(json(), readable_.spec(), next), where, false);
}

void SettingsDocument::removeWorker(int worker) {
    if (readable_.spec().workers < 2) return;
    modify("workers", [worker](RunSpec& spec) {
        spec = withWorkerLast(spec, worker);
        --spec.workers;
        for (SiteSpec& site : spec.cluster.sites) std::erase(site.workers, spec.workers);
    });
}

void SettingsDocument::commitChoice(const OwnSettings& own, const RunSpec& next, const std::string& path) {
    State start = state_;
    start.own = own;
    const RunSpec& before = readable_.spec();
    commit(start, withDifferences(json(), before, next), path, false,
           strategyOf(next) == strategyOf(before) ? QString() : own.conversionSentence(before));
}

void SettingsDocument::chooseAlgorithm(const AlgorithmSpec& algorithm) {
    OwnSettings own = state_.own;
    RunSpec next = readable_.spec();
    if (static_cast<Strategy>(algorithm.index()) == strategyOf(next)) {
        next.algorithm = algorithm;
        next = withBudgetForMode(readable_.spec(), std::move(next));
    } else {
        next = own.withAlgorithm(readable_, algorithm);
    }
    commitChoice(own, next, "algorithm");
}

void SettingsDocument::chooseStrategy(Strategy strategy) {
    if (strategy == strategyOf(readable_.spec())) return;
    OwnSettings own = state_.own;
    const RunSpec next = own.withStrategy(readable_, strategy);
    commitChoice(own, next, strategy == Strategy::Serving ? "task" : "algorithm");
}

void SettingsDocument::choosePlace(RunOn place, bool slowed) {
    OwnSettings own = state_.own;
    const RunSpec next = own.withPlace(readable_, place, slowed);
    commitChoice(own, next, "run_on");
}

FormOffer SettingsDocument::offer() const {
    if (FormOffer back = trainedModelOffer(readable_, state_.own); !back.text.isEmpty()) return back;
    if (problems_.empty()) return slowMotionOffer(valid_);
    if (state_.conflict.empty() || !ReadSettings(json(), file_).problems.empty()) return {};
    return conflictOffer(readable_, problems_, state_.conflict, validSpec());
}

void SettingsDocument::acceptOffer() {
    FormOffer accepted = offer();
    if (accepted.button.isEmpty()) return;
    accepted.changed.name = readable_.spec().name;
    modify("algorithm", [&](RunSpec& spec) { spec = accepted.changed; });
}

SettingsDocument::State SettingsDocument::stateOf(json::value json, NameSource source, const QString& file) {
    const RunSpec spec = ReadSettings(json, file).spec;
    State state{std::move(json), source, {}, "algorithm"};
    const bool isOnThisPc = spec.cluster.paced && spec.cluster.shaped;
    if (spec.cluster.slowMotion != (isOnThisPc ? slowMotionFor(resolveRun(spec)) : 1))
        state.own.slowMotion = spec.cluster.slowMotion;
    if (validate(spec).empty()) state.conflict.clear();
    return state;
}

void SettingsDocument::startNew() {
    RunSpec spec = newExperiment();
    spec.name = automaticName(spec).toStdString();
    load(spec);
}

void SettingsDocument::reset(const State& state, const QString& file, bool dirty) {
    undoStack().clear();
    endTyping();
    file_ = file;
    saved_ = dirty ? json::value() : state.json;
    loadedName_ = QString::fromStdString(ReadSettings(state.json, file).spec.name);
    set(state, true);
    announce({});
    Q_EMIT titleChanged();
}

void SettingsDocument::replace(const RunSpec& spec, const QString& file) {
    reset(stateOf(toStandardJson(spec), sourceOfName(spec, file), file), file, false);
}

void SettingsDocument::load(const RunSpec& spec, const QString& file, const json::value& demo) {
    // The captures hold what the next undo or redo brings back, because save() changes it without a step.
    const State loaded = stateOf(withDemo(toStandardJson(spec), demo), sourceOfName(spec, file), file);
    auto swap = [this, state = loaded, saved = loaded.json, otherFile = file,
                 otherName = QString::fromStdString(spec.name)]() mutable {
        std::swap(saved_, saved);
        std::swap(file_, otherFile);
        std::swap(loadedName_, otherName);
        endTyping();
        set(std::exchange(state, state_), true);
        announce({});
        Q_EMIT titleChanged();
    };
    history_.pushSwap(tr("loading settings"), std::move(swap));
}

bool SettingsDocument::restore(const QString& text, const QString& file, bool dirty) {
    json::value value = withStandardNames(readJson(text.toStdString()).value);
    if (!value.is_object()) return false;
    value = withCurrentKeys(value.get_object());
    const bool typed = value.as_object().erase(kTypedNameMark) > 0;
    // A session may have no marks at all, so a name without one may be the user's too.
    const bool automatic = sourceOfName(ReadSettings(value, file).spec, file) == NameSource::Automatic;
    const NameSource untyped = automatic ? NameSource::Automatic : NameSource::File;
    reset(stateOf(value, typed ? NameSource::User : untyped, file), file, dirty);
    return true;
}

Result<RunSpec> SettingsDocument::open(const QString& file, bool asTemplate) {
    auto spec = loadRunSpec(file.toStdString());
    if (!spec) return spec;
    const auto written = asTemplate ? loadDemoJson(file.toStdString()) : loadJson(file.toStdString());
    load(*spec, asTemplate ? QString() : QFileInfo(file).absoluteFilePath(),
         written ? valueAt(*written, "demo") : json::value());
    return spec;
}

/// Reads `text` as open() would read it from `file`. A demo may keep the problems that it was opened with,
/// because the window cannot correct everything that was written by hand.
QString SettingsDocument::whyUnreadable(const std::string& text, const QString& file) const {
    const auto parsed = parseSettingsFile(file.toStdString(), text);
    if (!parsed) return QString::fromStdString(parsed.error());
    const json::value settings = withPathsFrom(*parsed, folderOf(file));
    const auto spec = runSpecFrom(settings);
    if (!spec)
        return tr("Correct this first: %1").arg(labelledProblem(spec.problems().front(), readable_.spec()));
    const RunSpec saved = ReadSettings(saved_, file_).spec;
    const Problems known = presetOfDemo(valueAt(saved_, "demo"), saved).problems;
    const Preset reopened = presetOfDemo(valueAt(settings, "demo"), *spec);
    for (const Problem& problem : reopened.problems)
        if (std::ranges::count(known, problem) == 0)
            return demoProblemSentence(problem, reopened.question, saved);
    return {};
}

QString SettingsDocument::save(const QString& file) {
    // Paths in the file are relative to its folder where they lie below it, else absolute: the data is found
    // wherever the settings are saved.
    json::value placed = withPathsFrom(withDemo(json(), withDroppedSettings(demo())), folderOf(file_));
    // A demo cannot open without a question, so the run's name stands in for one that is not written yet.
    if (json::value* question = findSetting(placed, "demo.question"); question && *question == "")
        *question = readable_.spec().name;
    const std::string written = prettyPrint(withPathsFor(placed, folderOf(file))) + '\n';
    QString problem = whyUnreadable(written, file);
    if (!problem.isEmpty()) {
        if (problems_.empty() && !demo().is_null()) readExample(false);  // its editor then marks the problem
        return tr("%1 was not saved, because it would not open again. %2")
            .arg(QFileInfo(file).fileName(), problem);
    }
    problem = saveFile(file, QByteArray::fromStdString(written));
    if (!problem.isEmpty()) return problem;
    file_ = QFileInfo(file).absoluteFilePath();
    endTyping();
    if (placed == json() && example_.isDemo()) readExample(false);
    if (placed != json() || example_.isDemo()) set({placed, state_.nameSource, state_.own, state_.conflict});
    saved_ = json();
    Q_EMIT titleChanged();
    return {};
}

QString SettingsDocument::name() const {
    const json::value name = valueAt(json(), "name");
    return name.is_string() ? QString::fromUtf8(name.as_string().c_str()) : QString();
}

QString SettingsDocument::text() const {
    json::value marked = json();
    if (state_.nameSource == NameSource::User) marked.as_object()[kTypedNameMark] = true;
    return QString::fromStdString(prettyPrint(marked)) + '\n';
}

}  // namespace rondo::ui
