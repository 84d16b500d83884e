#include "tests/support/test_main.h"

#include <cstdio>
#include <filesystem>
#include <map>

namespace rondo::test {
namespace {

std::map<std::string, std::function<int(int, char**)>>& tests() {
    static std::map<std::string, std::function<int(int, char**)>> all;
    return all;
}

}  // namespace

Registered::Registered(const char* source, std::function<int(int, char**)> main) {
    tests()[std::filesystem::path(source).stem()] = std::move(main);
}

}  // namespace rondo::test

int main(int argc, char** argv) {
    using rondo::test::playedProgram;
    if (playedProgram.main && argv[0] == playedProgram.name) return playedProgram.main(argc, argv);
    const auto& tests = rondo::test::tests();
    // Where a test starts its own program as another one, the environment still says which test it is.
    constexpr const char* kVariable = "RONDO_TEST";
    const bool named = argc > 1 && tests.contains(argv[1]);
    const std::string name = named ? argv[1] : qgetenv(kVariable).toStdString();
    const auto test = tests.find(name);
    if (test == tests.end()) {
        std::fputs("Name a test, and its slots if not all are wanted:\n", stderr);
        for (const auto& [known, main] : tests) std::fprintf(stderr, "  %s\n", known.c_str());
        return 2;
    }
    if (named) {
        // Where ctest starts it, too: pictures that tests make lie beside the program, not in the sources.
        std::filesystem::current_path(std::filesystem::read_symlink("/proc/self/exe").parent_path());
        std::copy(argv + 2, argv + argc + 1, argv + 1);
        --argc;
        if (argc > 1 && argv[1][0] != '-') qputenv("RONDO_EXHAUSTIVE", "1");  // A named slot runs in full.
    }
    qputenv(kVariable, name.c_str());
    // Qt Test would give all rows of a slot five minutes together. ctest has a limit for each test.
    qputenv("QTEST_FUNCTION_TIMEOUT", "3600000");
    return test->second(argc, argv);
}
