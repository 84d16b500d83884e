#include "app/bench/python_peer.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "engine/base/resources.h"

namespace rondo::cli {

namespace {

/// The shell expands the variable, so its value needs no quoting here.
const std::string kPeerPython = "\"${RONDO_PYTHON:-/usr/bin/python3}\"";

/// Empty without PyTorch.
const std::string& peerVersion() {
    static const std::string version = [] {
        char text[64] = {};
        FILE* pipe =
            popen((kPeerPython + " -c 'import torch; print(torch.__version__)' 2>/dev/null").c_str(), "r");
        const bool found = pipe && std::fscanf(pipe, "%63s", text) == 1;
        if (pipe) pclose(pipe);
        return std::string(found ? text : "");
    }();
    return version;
}

}  // namespace

std::string pythonPeer(const std::string& file) {
    if (peerVersion().empty()) return {};
    std::string script = resourcesFolder() + "/bench/" + file;
    return std::filesystem::exists(script) ? script : std::string();
}

double pythonFigure(const std::string& script, const std::string& arguments) {
    if (script.empty()) return 0;
    FILE* pipe = popen((kPeerPython + " '" + script + "' " + arguments + " 2>/dev/null").c_str(), "r");
    double figure = 0;
    if (pipe && std::fscanf(pipe, "%lf", &figure) != 1) figure = 0;
    if (pipe) pclose(pipe);
    return figure;
}

const std::vector<BenchModel>& benchModels() {
    static const std::vector<BenchModel> models{
        {"lenet", LenetModel{}, 300}, {"mlp", MlpModel{{200, 200}}, 1500}, {"cnn", CnnModel{}, 30}};
    return models;
}

RunSpec specOf(const BenchModel& model, int workers, std::int64_t steps) {
    RunSpec spec;
    spec.name = "bench";
    spec.workers = workers;
    spec.batch = kBenchBatch;
    spec.model = model.spec;
    spec.data = DigitsData{4096, 32};
    spec.optimizer = SgdOptimizer{0.03, 0.9, 0};
    if (workers == 1) spec.algorithm = SingleAlgorithm{};
    spec.stop.steps = steps;
    return spec;
}

std::string ddpScript() {
    return pythonPeer("ddp_gloo.py");
}

std::string ddpWords(const std::string& script) {
    return script.empty() ? kNoPython
                          : "PyTorch DDP over Gloo, one thread per process, version " + peerVersion();
}

DdpPeer::DdpPeer(const std::string& script, int workers) {
    int ends[2];
    if (script.empty() || ::socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) return;
    for (const int end : ends) ::fcntl(end, F_SETFD, FD_CLOEXEC);
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO})
        ::posix_spawn_file_actions_adddup2(&actions, ends[1], stream);
    ::posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    const char* const chosen = std::getenv("RONDO_PYTHON");
    std::array<std::string, 4> words{chosen && *chosen ? chosen : "/usr/bin/python3", script,
                                     std::to_string(workers), std::to_string(kBenchBatch)};
    const std::array<char*, 5> arguments{words[0].data(), words[1].data(), words[2].data(), words[3].data()};
    if (::posix_spawnp(&process_, arguments[0], &actions, nullptr, arguments.data(), ::environ) != 0)
        process_ = 0;
    ::posix_spawn_file_actions_destroy(&actions);
    ::close(ends[1]);
    socket_ = ends[0];
}

DdpPeer::~DdpPeer() {
    if (socket_ >= 0) ::close(socket_);  // The script ends with its input.
    if (process_ != 0) ::waitpid(process_, nullptr, 0);
}

double DdpPeer::samplesPerSecond(const BenchModel& model, std::int64_t steps) {
    const std::string request = std::string(model.name) + " " + std::to_string(steps) + "\n";
    if (process_ == 0 || ::send(socket_, request.data(), request.size(), MSG_NOSIGNAL) < 0) return 0;
    std::string line;
    for (char c = 0; ::read(socket_, &c, 1) == 1 && c != '\n';) line += c;
    return std::strtod(line.c_str(), nullptr);
}

}  // namespace rondo::cli
