// Which runs `device: auto` sends to a GPU.
#include <QTest>
#include <filesystem>

#include "engine/base/resources.h"
#include "engine/data/sources/data_files.h"
#include "engine/lessons/lesson_settings.h"
#include "engine/model/gpu_use.h"
#include "engine/results/demo_file.h"
#include "engine/results/example_question.h"
#include "engine/settings/run_spec_json.h"
#include "tests/support/places.h"
#include "tests/support/test_main.h"

namespace tst_gpu_use {

using namespace rondo;

bool takesGpu(const RunSpec& spec) {
    return spec.device != ComputeDevice::Cpu && gainsFromGpu(spec, resolveRun(spec).model());
}

class TestGpuUse final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void modelsOfPapers_takeTheGpu() {
        QVERIFY(takesGpu({.model = Resnet20Model{}}));
        QVERIFY(takesGpu({.batch = 10, .model = CnnModel{}, .algorithm = FederatedAlgorithm{}}));
        QVERIFY(!takesGpu({.model = Resnet20Model{}, .algorithm = PipelineAlgorithm{}}));
        QVERIFY(!takesGpu({}));
    }

    void examples_keepTheCpu() {
        std::size_t alternatives = 0;
        for (const std::string& name : presetNames()) {
            const RunSpec spec = valueOrThrow(loadRunSpec(presetNamed(name)));
            QVERIFY2(!takesGpu(spec), name.c_str());
            const boost::json::value file = valueOrThrow(loadDemoJson(presetNamed(name)));
            const boost::json::value* demo = file.as_object().if_contains("demo");
            ExampleQuestion question = ExampleQuestion::of(demo ? *demo : boost::json::value());
            question.baseline = spec;
            for (const ExampleControl& control : question.controls)
                for (const boost::json::value& value : control.values) {
                    const Result<RunSpec> changed = question.with(spec, control, value);
                    QVERIFY2(!changed || !takesGpu(*changed), name.c_str());
                    alternatives += changed ? 1 : 0;
                }
        }
        QVERIFY(alternatives > presetNames().size());
    }

    void lessons_keepTheCpu() {
        const std::string presets = test::sourcePath("resources/runs");
        int runs = 0;
        for (const auto& file : std::filesystem::directory_iterator(test::sourcePath("resources/lessons"))) {
            if (file.path().extension() != ".md" || file.path().stem() == "README") continue;
            for (const LessonRun& run : valueOrThrow(readLesson(file.path().string(), presets)).runs) {
                QVERIFY2(!takesGpu(valueOrThrow(experimentOf(run, presets)).run().spec()), run.name.c_str());
                ++runs;
            }
        }
        QVERIFY(runs > 0);
    }
};

RONDO_TEST(TestGpuUse)

}  // namespace tst_gpu_use

#include "tst_gpu_use.moc"
