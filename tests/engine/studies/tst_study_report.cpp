// Whatever stands in a study's report, it gives a table or a clear error.
#include <QTemporaryDir>
#include <QTest>
#include <boost/json.hpp>
#include <fstream>

#include "engine/exports/study_export.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_study_report {

using namespace rondo;
namespace json = boost::json;

namespace {

void collectPlaces(json::value& value, int depth, std::vector<json::value*>& places) {
    if (depth == 0) return;
    const auto add = [&](json::value& inner) {
        places.push_back(&inner);
        collectPlaces(inner, depth - 1, places);
    };
    if (json::object* object = value.if_object())
        for (auto& member : *object) add(member.value());
    if (json::array* array = value.if_array()) std::ranges::for_each(*array, add);
}

bool givesTable(const std::string& file) {
    try {
        const std::optional<Study> study = readStudy(file);
        return study && !studyLatex(StudyGrid(*study)).empty() && !study->plan.runs().specs.empty();
    } catch (const BadInput&) {
        return false;
    }
}

}  // namespace

class TestStudyReport final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void anyOtherValue_givesATableOrBadInput() {
        const QTemporaryDir folder;
        const std::string file = folder.filePath("study.json").toStdString();
        const json::array junk = json::parse(R"([null, -1, "", "seed", [], [[]], {}])").as_array();
        for (const char* name : {"half.json", "race.json"}) {
            const std::string stored =
                std::string(test::sourcePath("tests/outside/released/studies/")) + name;
            QVERIFY(givesTable(stored));
            std::ifstream stream(stored);
            json::value report = json::parse(stream);
            std::vector<json::value*> places;
            for (auto& member : report.as_object()) {
                places.push_back(&member.value());
                collectPlaces(member.value(), member.key() == "plan" ? 4 : 1, places);
            }
            int refused = 0;
            for (json::value* place : places) {
                json::value kept = std::move(*place);  // the places within it stay valid
                for (const json::value& other : junk) {
                    *place = other;
                    std::ofstream(file) << report;
                    refused += givesTable(file) ? 0 : 1;
                }
                *place = std::move(kept);
            }
            QVERIFY(refused > 0);
        }
    }
};

RONDO_TEST(TestStudyReport)

}  // namespace tst_study_report

#include "tst_study_report.moc"
