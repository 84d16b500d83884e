// The manual's settings reference is generated from describe(). RONDO_UPDATE_REFERENCES=1 rewrites the page.
#include <QFile>
#include <QTest>
#include <algorithm>

#include "engine/base/plain_number.h"
#include "engine/settings/run_spec_json.h"
#include "engine/shared_cluster/jobs_spec.h"
#include "engine/stored/released_names.h"
#include "tests/support/every_setting.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_settings_reference {

using namespace rondo;

constexpr const char* kIntroduction = R"(# Settings reference

A run is described by one JSON object. A dotted path such as `data.train` names a nested key, and is also what `--set` and
`--sweep` take. In a list, the path includes the item's index: `cluster.overrides.0.speed`. An object with a `kind` accepts the
settings that all its kinds share, and those listed under the chosen kind. A setting that is left out has its default.

An *alias* is another accepted spelling, usually the name in earlier releases. Reports, recordings and checkpoints store those
earlier names, so that existing scripts can read them.

This page is generated from the code. To update it, run `tst_settings_reference` with `RONDO_UPDATE_REFERENCES=1`.
)";

constexpr const char* kJobsIntroduction = R"(# Shared cluster reference

These are the settings of a file for `rondo-cli jobs`; [A shared cluster](shared-cluster.md) explains them. A dotted path such as
`scheduler.kind` names a nested key, and is also what `--set` takes. In a list, the path includes the item's index: `jobs.0.devices`.

This page is generated from the code. To update it, run `tst_settings_reference` with `RONDO_UPDATE_REFERENCES=1`.
)";

std::string code(std::string_view text) {
    return '`' + std::string(text) + '`';
}

/// Empty if `name` has no alias.
std::string aliasText(const std::string& stem, const std::string& name) {
    const std::string_view alias = aliasOf(stem, name);
    return alias == name ? "" : code(alias);
}

std::string defaultText(const boost::json::value& value) {
    if (value.is_null() || value == "") return "not set";
    if (value.is_string()) return code(value.get_string());
    return code(value.is_double() ? plainNumber(value.get_double()) : prettyPrint(value));
}

std::string tableRow(const SettingWords& setting, bool hasAliases) {
    const std::string path = setting.path + (setting.type == "kind" ? ".kind" : "");
    std::string allowed = setting.limits;
    for (const std::string& choice : setting.choices) {
        const std::string alias = aliasText(path + '=', choice);
        allowed +=
            (allowed.empty() ? "" : ", ") + code(choice) + (alias.empty() ? "" : " (alias " + alias + ")");
    }
    const std::size_t key = setting.path.rfind('.') + 1;
    std::string row = "|";
    for (const std::string& cell :
         {code(path), setting.type == "kind" ? "choice" : setting.type,
          setting.type == "object" ? "" : defaultText(setting.defaultValue), allowed, setting.unit,
          "**" + setting.label + ".** " + setting.help + "."})
        row += ' ' + QString::fromStdString(cell).replace('|', "\\|").toStdString() + " |";
    if (hasAliases) row += ' ' + aliasText(setting.path.substr(0, key), setting.path.substr(key)) + " |";
    return row + '\n';
}

std::string referencePage(std::string page, const std::vector<SettingWords>& settings, bool hasAliases) {
    struct Table {
        std::vector<std::string> under;
        std::string rows;
    };
    struct Section {
        std::string key, title;
        std::vector<Table> tables;
    };
    std::vector<Section> sections{{"", "General", {}}};
    for (const SettingWords& setting : settings) {
        const bool top = setting.path.find('.') == std::string::npos;
        const bool opens =
            top && (setting.type == "kind" || setting.type.find("object") != std::string::npos);
        if (opens) sections.push_back({setting.path, setting.path, {}});
        auto& tables = (top && !opens ? sections.front() : sections.back()).tables;
        auto table = std::ranges::find(tables, setting.under, &Table::under);
        if (table == tables.end()) table = tables.insert(table, {setting.under, ""});
        table->rows += tableRow(setting, hasAliases);
    }
    for (const Section& section : sections) {
        page += "\n## " + section.title + '\n';
        for (const auto& [under, rows] : section.tables) {
            if (!under.empty()) page += '\n' + std::string(under.size() + 2, '#') + ' ' + under.back() + '\n';
            page += "\n| Setting | Type | Default | Allowed | Unit | Description |";
            page += hasAliases ? " Alias |\n|---" : "\n";
            page += "|---|---|---|---|---|---|\n" + rows;
        }
    }
    return page;
}

class TestSettingsReference : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void everySetting_hasALabelAndHelp() {
        for (const SettingWords& setting : everySetting())
            QVERIFY2(!setting.label.empty() && setting.help.size() > 10 && !setting.help.ends_with('.'),
                     setting.path.c_str());
    }

    void page_isCurrent_data() {
        QTest::addColumn<QByteArray>("page");
        QTest::newRow("reference-settings.md")
            << QByteArray::fromStdString(referencePage(kIntroduction, everySetting(), true));
        QTest::newRow("reference-jobs.md")
            << QByteArray::fromStdString(referencePage(kJobsIntroduction, everySetting<JobsSpec>(), false));
    }
    void page_isCurrent() {
        QFETCH(QByteArray, page);
        QFile file(QString(test::sourcePath("resources/manual/")) + QTest::currentDataTag());
        if (qgetenv("RONDO_UPDATE_REFERENCES") == "1") {
            QVERIFY(file.open(QIODevice::WriteOnly));
            QCOMPARE(file.write(page), page.size());
            file.close();
        }
        QVERIFY(file.open(QIODevice::ReadOnly));
        QVERIFY2(file.readAll() == page,
                 "the page is out of date; run this test with RONDO_UPDATE_REFERENCES=1");
    }
};

RONDO_TEST(TestSettingsReference)

}  // namespace tst_settings_reference

#include "tst_settings_reference.moc"
