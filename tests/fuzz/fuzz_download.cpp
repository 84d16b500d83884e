#include <fstream>
#include <sstream>

#include "engine/base/scratch_folder.h"
#include "engine/outside/exercise/exercise_files.h"
#include "engine/outside/exercise/submissions.h"
#include "tests/fuzz/targets.h"

namespace fuzz_download {

using namespace rondo;
using namespace rondo::fuzz;

/// Checksums hide most mutations of an archive, so an input that begins with a line break lists an archive's
/// names.
static std::string archiveFrom(Input input) {
    if (!fuzz::textOf(input).starts_with('\n')) return seedOf(input);
    FileContents files{{"first.py", "x = 1"}};
    std::istringstream names(seedOf(input));
    for (std::string name; std::getline(names, name);) {
        std::erase_if(name, [](unsigned char c) { return c < 32 || c > 126; });
        if (!name.empty()) files[name] = name.ends_with(".zip") ? zipArchiveOf({{"inner.py", name}}) : name;
    }
    return zipArchiveOf(files);
}

/// Any archive is refused, or gives each student a script in the scratch folder or a reason.
static void check(Input input) {
    const ScratchFolder folder("fuzz");
    const std::string download = folder.path() + "/class.zip", scratch = folder.path() + "/scratch";
    std::ofstream(download, std::ios::binary) << archiveFrom(input);
    const auto submissions = submissionsIn({.name = "shift", .folder = folder.path()}, download, scratch);
    for (const Submission& one : submissions ? *submissions : std::vector<Submission>()) {
        require(one.script.empty() != one.problem.empty());
        require(one.script.empty() || std::filesystem::canonical(one.script)
                                          .string()
                                          .starts_with(std::filesystem::canonical(scratch).string()));
    }
}

static std::vector<std::string> seeds() {
    return {
        "\nMin Park_4_assignsubmission_file/shift.py\nAda_5_assignsubmission_file_work.zip\n../up.py",
        "\nparkmin_LATE_4_9_shift-1.py\nparkmin_4_10_b.ipynb\nada_5_text.html\nbo_6_11_..\\x.zip",
        zipArchiveOf({{"class/ada.zip", zipArchiveOf({{"a/shift.py", "x = 1"}})}, {"class/bo.py", "x = 2"}})};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_download
