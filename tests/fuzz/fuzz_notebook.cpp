#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>

#include "engine/outside/script/notebook_cell.h"
#include "engine/outside/script/script_file.h"
#include "tests/fuzz/targets.h"

namespace fuzz_notebook {

using namespace rondo;
using namespace rondo::fuzz;

/// Any file is read or refused by its name, and any cell keeps its line numbers.
static void check(Input input) {
    const int descriptor = memfd_create("notebook", MFD_CLOEXEC);
    require(descriptor >= 0 && write(descriptor, input.data(), input.size()) == std::ssize(input));
    const std::string file = "/proc/self/fd/" + std::to_string(descriptor), cell = seedOf(input) + '\n';
    const auto script = readScript(file);
    require(script || script.problems().at(0).where == file);
    close(descriptor);
    require(std::ranges::count(withoutIpythonCommands(cell).code, '\n') == std::ranges::count(cell, '\n'));
}

static std::vector<std::string> seeds() {
    const auto notebook = [](const std::string& first, const std::string& second) {
        const std::string begin = R"({"cell_type": "code", "source": )";
        return "{\"cells\": [" + begin + first + "}, " + begin + second + "}]}";
    };
    return {notebook(R"(["%%bash\n", "ls"])", R"("x = !ls \\\n a\n%time y = 1\nf?")"),
            notebook('"' + std::string(kToolCellMark) + "a.py\"", R"("%%writefile -a 'a.py'\nx = 1")"),
            "  s = '''\n  !a\\'''' # ?\n  if x:\n    y = %time (1,\n % 2)\n?", "pip install x"};
}

RONDO_FUZZ_TARGET

}  // namespace fuzz_notebook
