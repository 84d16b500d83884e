// Settings are read under their standard and their released names, and stored under the released ones.
#include <QTest>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <fstream>
#include <set>

#include "engine/settings/run_spec_json.h"
#include "engine/settings/setting_differences.h"
#include "engine/stored/released_names.h"
#include "tests/support/every_setting.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_released_names {

using namespace rondo;
namespace json = boost::json;

json::value assigned(std::string_view settings, const std::vector<std::string>& assignments = {}) {
    json::value value = json::parse(settings);
    for (const std::string& assignment : assignments) value = *withAssignment(value, assignment);
    return value;
}

/// Reads settings without checking the rules between them.
RunSpec readSpec(const json::value& settings) {
    RunSpec spec;
    Problems problems;
    readInto(spec, settings.as_object(), problems);
    if (!problems.empty()) throw BadInput(problems);
    return spec;
}

QString errorOf(const json::value& settings) {
    const auto spec = runSpecFrom(settings);
    return spec ? QString() : QString::fromStdString(spec.error());
}

struct Renamed {
    std::string context, standard, released;
};

/// The released names are a promise, so they are spelled out here and not taken from the table.
std::vector<Renamed> renamedSettings() {
    const std::string serve = R"({"task":"serve"})", pipeline = R"({"algorithm":{"kind":"pipeline"}})",
                      dp = R"({"privacy":{"kind":"dp"}})", backdoor = R"({"attack":{"kind":"backdoor"}})";
    return {
        {"{}", "run_on=simulated", "run_on=virtual"},
        {"{}", "run_on=class", "run_on=lab"},
        {serve, "serving.max_batch=3", "serving.most_batch=3"},
        {serve, "serving.max_wait_ms=3", "serving.longest_wait_ms=3"},
        {serve, "serving.max_queue=3", "serving.most_waiting=3"},
        {serve, "serving.mtbf_seconds=3", "serving.vanish_seconds=3"},
        {serve, "serving.autoscaling.target_ms=3", "serving.elastic.target_ms=3"},
        {serve, "serving.autoscaling.min_replicas=3", "serving.elastic.least=3"},
        {serve, "serving.autoscaling.metric=latency", "serving.elastic.by=latency"},
        {serve, "serving.autoscaling.target_queue=3", "serving.elastic.waiting=3"},
        {R"({"data":{"kind":"sequences"}})", "data.vocab_size=3", "data.symbols=3"},
        {R"({"data":{"kind":"csv"}})", "data.missing=drop", "data.missing=leave_out"},
        {"{}", "model.weights=shape_only", "model.weights=modelled"},
        {"{}", "distill.teacher=file", "distill.from=file"},
        {"{}", "optimizer.kind=nesterov", "optimizer.kind=accelerated"},
        {pipeline, "algorithm.schedule=manual", "algorithm.schedule=hand"},
        {pipeline, "algorithm.partition=time", "algorithm.cut=time"},
        {pipeline, "algorithm.partition=manual", "algorithm.cut=hand"},
        {pipeline, "algorithm.split_points=[3]", "algorithm.cut_at=[3]"},
        {R"({"algorithm":{"kind":"federated"}})", "algorithm.correction=fednova",
         "algorithm.correction=nova"},
        {"{}", "compression.kind=fp16", "compression.kind=half"},
        {R"({"compression":{"kind":"dgc"}})", "compression.clipping_norm=3", "compression.clip=3"},
        {"{}", "attack.kind=label_flip", "attack.kind=flip_labels"},
        {"{}", "attack.kind=sign_flip", "attack.kind=flip_sign"},
        {"{}", "attack.kind=alie", "attack.kind=little"},
        {backdoor, "attack.fraction=1", "attack.share=1"},
        {backdoor, "attack.poison_fraction=1", "attack.marked=1"},
        {backdoor, "attack.target_label=3", "attack.label=3"},
        {"{}", "defence.kind=norm_clipping", "defence.kind=clip"},
        {R"({"defence":{"kind":"clip"}})", "defence.clipping_norm=3", "defence.length=3"},
        {"{}", "defence.fraction=1", "defence.share=1"},
        {"{}", "privacy.kind=dp", "privacy.kind=noise"},
        {"{}", "privacy.kind=secure_aggregation", "privacy.kind=masks"},
        {R"({"privacy":{"kind":"masks"}})", "privacy.clipping_range=3", "privacy.clip=3"},
        {dp, "privacy.clipping_norm=3", "privacy.clip=3"},
        {dp, "privacy.noise_multiplier=3", "privacy.multiplier=3"},
        {dp, "privacy.added_by=clients", "privacy.at=clients"},
        {dp, "privacy.max_epsilon=3", "privacy.budget=3"},
        {dp, "privacy.secure_mode=true", "privacy.secure=true"},
        {"{}", "cluster.devices.0.fraction=3", "cluster.devices.0.share=3"},
    };
}

/// True if the settings hold the assignment, spelled exactly so.
bool spells(const json::value& settings, const std::string& assignment) {
    std::string pointer = "/" + assignment.substr(0, assignment.find('='));
    std::ranges::replace(pointer, '.', '/');
    boost::system::error_code error;
    const json::value* found = settings.find_pointer(pointer, error);
    return found && (found->is_string() ? std::string(found->get_string()) : json::serialize(*found)) ==
                        assignment.substr(assignment.find('=') + 1);
}

class TestReleasedNames : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everyRow_isReadAndWrittenBothWays() {
        const auto rows = renamedSettings();
        QCOMPARE(std::ssize(rows), std::ranges::count(settingAliases(), true, &SettingAlias::released));
        for (const auto& [context, standard, released] : rows) {
            const RunSpec spec = readSpec(assigned(context, {standard}));
            QVERIFY2(spec != readSpec(assigned(context)), standard.c_str());
            QVERIFY2(spec == readSpec(assigned(context, {released})), released.c_str());
            QVERIFY2(spells(toStandardJson(spec), standard), standard.c_str());
            QVERIFY2(spells(toJson(spec), released), released.c_str());
            QCOMPARE(json::serialize(withStandardNames(toJson(spec))), json::serialize(toStandardJson(spec)));
            QCOMPARE(releasedPath(standard), released);
            QCOMPARE(standardPath(released, spec.privacy), standard);
            // --set replaces what the file has under the other name.
            const RunSpec before = readSpec(assigned(context));
            QVERIFY2(readSpec(*withAssignment(toJson(before), standard)) == spec, standard.c_str());
            QVERIFY2(readSpec(*withAssignment(toStandardJson(before), released)) == spec, released.c_str());
        }
    }

    void everyRow_namesASetting() {
        std::set<std::string, std::less<>> names;
        for (const SettingWords& setting : everySetting())
            for (names.insert(setting.path); const std::string& choice : setting.choices) {
                names.insert(setting.path + "=" + choice);
                names.insert(setting.path + ".kind=" + choice);
            }
        for (const SettingAlias& row : settingAliases())
            QVERIFY2(names.contains(row.standard), std::string(row.standard).c_str());
    }

    // The file has the settings of every preset as Rondo stored them before it had standard names.
    void storedSettings_areUnchangedToTheByte() {
        std::ifstream file(test::sourcePath("tests/support/samples/released_settings.jsonl"));
        int count = 0;
        for (std::string line; std::getline(file, line); ++count) {
            const RunSpec spec = readSpec(json::parse(line));
            // These two defaults are written out, because readers must not assume the former ones.
            json::value written = toJson(spec);
            json::object& cluster = written.at("cluster").as_object();
            cluster.stable_erase("compression_cost");
            cluster.at("link").as_object().stable_erase("sharing");
            QCOMPARE(json::serialize(written), line);
            QVERIFY2(readSpec(toStandardJson(spec)) == spec, line.c_str());
        }
        QCOMPARE(count, 49);
    }

    void aliases_areReadAsPeopleTypeThem() {
        const RunSpec spec = readSpec(assigned(R"({"Run-On":"Virtual","Defense":{"kind":"Clip","LENGTH":2}})",
                                               {"defence.Clipping-Norm=3", "defense.share=0.5"}));
        QCOMPARE(spec.runOn, RunOn::Virtual);
        QCOMPARE(json::serialize(toJson(spec).at("defence")), R"({"kind":"clip","length":3,"share":5E-1})");
    }

    void bothSpellings_areRefused() {
        const auto both = assigned(R"({"attack":{"kind":"scale","fraction":0.1,"share":0.3}})");
        for (const json::value& settings :
             {both, withStandardNames(both), *withAssignment(both, "attack.kind=noise"),
              *withAssignment(both, "attack.share=0.2")}) {
            const QString error = errorOf(settings);
            QVERIFY2(error.contains("attack.share: given twice") && error.contains("fraction"),
                     qPrintable(error));
        }
    }

    void clip_meansOneSettingUnderEachKind() {
        const char* dp = R"({"algorithm":{"kind":"federated"},"privacy":{"kind":"noise","clip":3}})";
        QVERIFY(readSpec(assigned(dp, {"privacy.kind=secure_aggregation"})).privacy ==
                PrivacySpec(SecureAggregationSpec{}));
        QVERIFY(errorOf(assigned(dp, {"privacy.clipping_range=2"}))
                    .startsWith("privacy.clipping_range: unknown"));
        // A comparison has always had one row for it.
        const auto rows =
            settingDifferences(readSpec(assigned(dp)), readSpec(assigned(dp, {"privacy.kind=masks"})));
        QCOMPARE(std::ranges::count_if(
                     rows, [](const auto& one) { return releasedPath(one.row.path) == "privacy.clip"; }),
                 1);
    }

    void changingAKind_keepsSettingsUnderEitherName() {
        const char* file = R"({"attack":{"kind":"flip_sign","factor":2,"share":0.4}})";
        QCOMPARE(assigned(file, {"attack.kind=sign_flip"}),
                 json::parse(R"({"attack":{"kind":"sign_flip","factor":2,"share":0.4}})"));
        QCOMPARE(assigned(file, {"attack.fraction=0.3", "attack.kind=little"}),
                 json::parse(R"({"attack":{"kind":"little","fraction":0.3}})"));
    }

    void errors_spellASettingAsTheUserDid() {
        const char* file = R"({"task":"serve","serving":{"elastic":{"least":-1}}})";
        QVERIFY(errorOf(assigned(file)).startsWith("serving.elastic.least: -1"));
        QVERIFY(
            errorOf(withStandardNames(assigned(file))).startsWith("serving.autoscaling.min_replicas: -1"));
        QVERIFY(errorOf(assigned(R"({"cluster":{"devices":[{},{"share":0}]}})"))
                    .startsWith("cluster.devices.1.share: 0"));
        // The same for rules between settings.
        const char* queue = R"({"task":"serve","serving":{"max_batch":8,"most_waiting":2}})";
        QVERIFY(errorOf(assigned(queue)).startsWith("serving.most_waiting: "));
        QVERIFY(errorOf(assigned(queue, {"serving.max_queue=3"})).startsWith("serving.max_queue: "));
    }

    void teacherPath_isResolvedUnderEitherName() {
        for (const std::string key : {"teacher", "from"})
            QCOMPARE(withPathsFrom(assigned("{}", {"distill." + key + "=LICENSE"}), test::sourcePath())
                         .at("distill")
                         .at(key),
                     test::sourcePath("LICENSE"));
    }

    void presets_haveStandardNames() {
        QCOMPARE(standardPresetName("Private_Clients"), "differential-privacy");
        QCOMPARE(standardPresetName("welcome"), "welcome");
        for (const char* released :
             {"liars", "masks", "private-clients", "curious-server", "virtual-ring-8", "serve-parts",
              "local-work", "gossip-own-digits", "pipeline-badly-cut", "phones-offline"})
            QVERIFY2(std::filesystem::exists(test::sourcePath("resources/runs/") +
                                             standardPresetName(released) + ".json"),
                     released);
    }
};

RONDO_TEST(TestReleasedNames)

}  // namespace tst_released_names

#include "tst_released_names.moc"
