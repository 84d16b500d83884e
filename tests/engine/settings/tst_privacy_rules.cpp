// Settings of noise that couldn't keep its promise, and what is allowed instead.
#include <QTest>

#include "engine/algorithms/federated/privacy_guarantee.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/every_setting.h"
#include "tests/support/message_facts.h"
#include "tests/support/test_main.h"

namespace tst_privacy_rules {

using namespace rondo;

class TestPrivacyRules : public QObject {
    Q_OBJECT

    static Result<RunSpec> changed(const QStringList& changes) {
        RunSpec spec;
        spec.algorithm = FederatedAlgorithm{};
        spec.stop.rounds = 10;
        auto settings = toJson(spec);
        for (const QString& change : changes) settings = *withAssignment(settings, change.toStdString());
        return runSpecFrom(settings);
    }

  private Q_SLOTS:
    void brokenPromises_areRefused_data() {
        QTest::addColumn<QStringList>("changes");
        QTest::addColumn<QString>("says");
        const auto row = [](const char* name, const char* privacy, const char* more, const char* says) {
            QStringList changes{QStringLiteral("privacy={\"kind\":\"noise\"%1}").arg(privacy)};
            if (*more) changes.prepend(more);
            QTest::newRow(name) << changes << QString(says);
        };
        row("ε without δ", R"(,"budget":8)", "", "privacy.delta: privacy.max_epsilon…0.01 = 1 / 100 clients");
        row("no noise", R"(,"budget":8,"delta":1e-5,"multiplier":0)", "",
            "privacy.multiplier: …max_epsilon…more than 0");
        row("large δ", R"(,"delta":0.01)", "", "privacy.delta: 0.01…less than 0.01 = 1 / 100 clients");
        row("small budget", R"(,"budget":0.1,"delta":1e-5)", "", "privacy.budget: …0.1;…at least 2.134");
        row("no clients", "", "algorithm.kind=all_reduce",
            "privacy.kind: …all_reduce…differential privacy…federated or large_batch");
        row("scaffold", "", "algorithm.correction=scaffold",
            "algorithm.correction: scaffold…differential privacy");
        row("nova", "", "algorithm.correction=nova", "algorithm.correction: fednova…differential privacy");
        row("buffer", "", R"(algorithm={"kind":"federated","buffer":5})",
            "algorithm.buffer: differential privacy…0 instead of 5");
        row("batch normalisation", "", R"(model={"kind":"lenet","norm":"batch"})",
            "model.norm: differential privacy…batch…group");
        row("masked and compressed", R"(,"secure_aggregation":true)", R"(compression={"kind":"sign"})",
            "compression.kind: secure aggregation…sign");
        row("masked pair", R"(,"secure_aggregation":true)", "algorithm.fraction=0.02",
            "algorithm.fraction: …at least 3");
        row("secure is no boolean", R"(,"secure":"very")", "", "privacy.secure");
        row("compressed noise", R"(,"at":"clients")", R"(compression={"kind":"sign"})",
            "compression.kind: sign…privacy.added_by server");
    }
    void brokenPromises_areRefused() {
        QFETCH(QStringList, changes);
        QFETCH(QString, says);
        const auto read = changed(changes);
        QVERIFY(!read.ok());
        VERIFY_FACTS(read.error(), "…" + says.toStdString() + "…");
    }

    void everySettingOfAPrivateRun_isClassified() {
        // No private run can have these kinds, or the settings under them.
        QStringList refused{"data.kind=text", "privacy.kind=none", "privacy.kind=secure_aggregation"};
        for (const SettingWords& setting : everySetting()) {
            const auto isRefused = [&](const std::string& kind) {
                return refused.contains(QString::fromStdString(kind).replace(": ", "="));
            };
            const std::string& path = setting.path;
            if (path.starts_with("requests") || path.starts_with("serving") ||
                setting.type.find("object") != std::string::npos ||
                std::ranges::any_of(setting.under, isRefused))
                continue;
            if (setting.type != "kind") {
                QVERIFY2(isClassifiedForPrivacy(path), path.c_str());
                continue;
            }
            for (const std::string& choice : setting.choices) {
                const QString kind = QString::fromStdString(path) + ".kind=" + QString::fromStdString(choice);
                if (isClassifiedForPrivacy(kind.toStdString()) || refused.contains(kind)) continue;
                QVERIFY2(path == "algorithm" || path == "model" || path == "defence", qPrintable(kind));
                QVERIFY2(!changed({kind, "privacy.kind=dp"}), qPrintable(kind));
                refused << kind;
            }
        }
    }

    void batchStatistics_thatGetNoNoise_areAccepted() {
        const QString model = R"(model={"kind":"lenet","norm":"batch"})";
        QVERIFY(changed({model, R"(privacy={"kind":"noise","multiplier":0})"}).ok());
        QVERIFY(changed({model, R"(privacy={"kind":"masks"})"}).ok());
        QVERIFY(changed({model, "model.frozen=4", R"(privacy={"kind":"noise"})"}).ok());
    }

    void secureSettings_areWrittenOnlyIfTheyAreSet() {
        for (const char* unset : {"privacy.secure=auto", "privacy.secure_aggregation=false"}) {
            const RunSpec spec = *changed({"privacy.kind=noise", unset});
            QVERIFY2(toText(spec).find("secure") == std::string::npos, unset);
        }
        for (const char* set :
             {"privacy.secure=true", "privacy.secure=false", "privacy.secure_aggregation=true"}) {
            const RunSpec spec = *changed({"privacy.kind=noise", set});
            QVERIFY2(*runSpecFrom(toJson(spec)) == spec, set);
        }
    }

    void promisesThatHold_areAccepted() {
        for (const char* privacy : {R"({"kind":"noise"})", R"({"kind":"noise","multiplier":0})",
                                    R"({"kind":"noise","at":"clients","delta":0.001,"budget":10})"}) {
            const auto read = changed({QStringLiteral("privacy=%1").arg(privacy)});
            QVERIFY2(read.ok(), read ? "" : read.error().c_str());
        }
        const auto encoded = changed({R"(compression={"kind":"sign"})", R"(privacy={"kind":"noise"})"});
        QVERIFY2(encoded.ok(), encoded ? "" : encoded.error().c_str());
        QVERIFY(changed({"algorithm.kind=large_batch", R"(privacy={"kind":"noise"})"}).ok());
    }
};

RONDO_TEST(TestPrivacyRules)

}  // namespace tst_privacy_rules

#include "tst_privacy_rules.moc"
