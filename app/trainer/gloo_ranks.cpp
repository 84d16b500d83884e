// How ranks that are started by hand find each other. Rank 0 opens a key-value store at the master's address
// (a launcher may have done that already) and a room, as every host does. It writes the room's port and code
// to the store; the other ranks read them there and join as workers. They join one after the other, since
// ranks follow the order of joining.
#include "app/trainer/gloo_ranks.h"

#include <algorithm>
#include <charconv>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <sstream>
#include <thread>

#include "app/command_line/joining.h"
#include "app/command_line/program.h"
#include "app/room/room.h"
#include "app/room/worker_session.h"
#include "engine/base/json/read_json.h"
#include "engine/comm/gloo/sockets.h"
#include "engine/comm/gloo/store_client.h"
#include "engine/settings/run_spec_json.h"
#include "engine/spec/data_paths.h"

namespace rondo::cli {

namespace {

using SteadyClock = std::chrono::steady_clock;

// Keys of the store.
const std::string kSettings = "settings", kRoom = "room";
std::string takenKey(int rank) {
    return "taken/" + std::to_string(rank);
}
std::string turnKey(int rank) {
    return "turn/" + std::to_string(rank);
}

std::string inEnvironment(const char* name) {
    const char* value = std::getenv(name);
    return value ? value : "";
}

/// A number from the option, or else from the environment.
std::optional<int> numberOf(const std::optional<int>& option, const char* variable) {
    if (option) return option;
    const std::string text = inEnvironment(variable);
    if (text.empty()) return std::nullopt;
    int number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size())
        throw BadInput(Problem{variable, "\"" + text + "\" in the environment, expected a number"});
    return number;
}

net::Url masterOf(const std::string& option) {
    const auto inBrackets = [](const std::string& host) {
        return host.find(':') == std::string::npos || host.starts_with('[') ? host : "[" + host + "]";
    };
    std::string where = "--master", text = option;
    if (text.empty()) {
        const std::string host = inEnvironment("MASTER_ADDR"), port = inEnvironment("MASTER_PORT");
        if (host.empty() || port.empty())
            throw BadInput(
                Problem{where, "missing; give rank 0's HOST:PORT, or set MASTER_ADDR and MASTER_PORT"});
        where = "MASTER_ADDR and MASTER_PORT";
        text = inBrackets(host) + ":" + port;
    }
    const auto place = net::readListenAddress(text);
    if (!place) throw BadInput(Problem{where, place.error()});
    if (place->host.empty() || place->port == 0 || !text.ends_with(":" + std::to_string(place->port)))
        throw BadInput(Problem{where, text + ", expected HOST:PORT of rank 0, such as 192.168.1.20:29500"});
    return *place;
}

/// torchrun's agent has a store at the master's port. It lasts when torchrun restarts the ranks, so each
/// restart has a prefix of its own.
std::string launchersStore() {
    if (inEnvironment("TORCHELASTIC_USE_AGENT_STORE") != "True") return {};
    return "rondo/" + inEnvironment("TORCHELASTIC_RUN_ID") + "/" +
           inEnvironment("TORCHELASTIC_RESTART_COUNT");
}

/// Where rank 0 listens: at the master's address if that is on the loopback; else at all addresses, since the
/// master's name may resolve to another address on this machine than elsewhere.
std::string listensAt(const GlooRank& place) {
    if (place.masterHost == "localhost") return "127.0.0.1";
    return isLoopback(place.masterHost) ? place.masterHost : std::string();
}

/// The room as rank 0 writes it to the store: PORT CODE [HOST]. Without HOST it is at the master's address.
struct RoomNote {
    std::uint16_t port = 0;
    net::JoinCode code;
    std::string host;
};
std::string textOf(const RoomNote& note) {
    return std::to_string(note.port) + " " + shown(note.code) + (note.host.empty() ? "" : " " + note.host);
}
std::optional<RoomNote> readRoomNote(const std::string& text) {
    std::istringstream words(text);
    RoomNote note;
    std::string code;
    if (!(words >> note.port >> code) || note.port == 0) return std::nullopt;
    auto read = net::readJoinCode(code);
    if (!read) return std::nullopt;
    note.code = *std::move(read);
    words >> note.host;
    return note;
}

std::string textOfSettings(const RunSpec& spec) {
    return prettyPrint(toJson(spec));
}

/// Without the paths of files, which may differ between machines: only rank 0 reads them.
std::string withoutDataPath(const std::string& settings) {
    const JsonText read = readJson(settings);
    if (!read || !read.value.is_object()) return settings;
    RunSpec spec;
    Problems problems;
    readInto(spec, read.value.get_object(), problems);
    if (!problems.empty()) return settings;
    const auto masked = [](const std::string& path) { return path.empty() ? path : "file"; };
    changePaths(spec.data, masked);
    for (std::string* path : {&spec.weights.startFrom, &spec.distill.from, &spec.requests.path})
        *path = masked(*path);
    return textOfSettings(spec);
}

/// For an error message.
std::string firstDifference(const std::string& here, const std::string& there) {
    const auto lineAt = [](const std::string& text, std::size_t at) {
        const std::size_t begin = at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
        std::string line = text.substr(begin, text.find('\n', at) - begin);
        line.erase(0, line.find_first_not_of(' '));
        if (line.ends_with(',')) line.pop_back();
        return line;
    };
    const auto [a, b] = std::mismatch(here.begin(), here.end(), there.begin(), there.end());
    return lineAt(here, static_cast<std::size_t>(a - here.begin())) + ", expected rank 0's " +
           lineAt(there, static_cast<std::size_t>(b - there.begin()));
}

/// Its token is stopped when the run is stopped or at a point in time, whichever comes first.
class Deadline {
  public:
    Deadline(SteadyClock::time_point due, const std::stop_token& stop)
        : stopped_(stop, [this] { source_.request_stop(); }),
          thread_([this, due](const std::stop_token& over) {
              std::mutex mutex;
              std::unique_lock lock(mutex);
              std::condition_variable_any sleep;
              sleep.wait_until(lock, over, due, [] { return false; });
              if (!over.stop_requested()) source_.request_stop();
          }) {}
    std::stop_token token() const { return source_.get_token(); }

  private:
    std::stop_source source_;
    std::stop_callback<std::function<void()>> stopped_;
    std::jthread thread_;
};

std::string namesOfMissing(StoreClient& store, const GlooRank& place, int present) {
    std::vector<std::string> missing;
    for (int rank = present; rank < place.world; ++rank)
        if (!store.read(takenKey(rank))) missing.push_back(std::to_string(rank));
    // It has reached the store, but not the room.
    if (missing.empty()) return "rank " + std::to_string(present) + " connected, but could not join";
    std::string names = missing.size() == 1 ? "rank " : "ranks ";
    for (std::size_t i = 0; i < missing.size(); ++i)
        names += (i == 0 ? "" : i + 1 == missing.size() ? " and " : ", ") + missing[i];
    return names + " did not connect";
}

/// Waits until all ranks have joined the room. False if the run was stopped before; throws CommError when the
/// time is up.
bool gather(Room& room, StoreClient& store, const RoomNote& note, const GlooRank& place, const RunSpec& spec,
            SteadyClock::time_point due, const std::stop_token& stop) {
    store.write(kSettings, textOfSettings(spec));
    store.write(kRoom, textOf(note));
    const Deadline deadline(due, stop);
    for (int present = 0; present < place.world; ++present) {
        store.write(turnKey(present), "join");
        if (room.waitFor(present + 1, deadline.token())) continue;
        if (stop.stop_requested()) return false;
        throw CommError(CommError::Kind::Deadline, namesOfMissing(store, place, present) + " within " +
                                                       std::to_string(place.patience.count()) + " s");
    }
    return true;
}

WorkerSession::Options sessionOf(const GlooRank& place, std::string host, std::uint16_t port,
                                 const net::JoinCode& code, bool quiet) {
    return {.url = {true, std::move(host), port},
            .code = code,
            .fingerprint = {},
            .name = "rank-" + std::to_string(place.rank),
            .returns = false,
            .onStatus = [report = JoinReport("rondo-cli", {}, quiet)](const JoinStatus& status) {
                report.tell(status);
            }};
}

}  // namespace

std::optional<GlooRank> glooRankOf(const GlooRankOptions& options, const RunSpec& spec) {
    const bool asked = options.given();
    if (spec.runOn != RunOn::Gloo) {
        // Only options are a mistake here: a launcher sets the environment for every program.
        if (asked)
            throw BadInput(Problem{"--rank, --world-size, --master",
                                   "these options need run_on=gloo; other runs start their own workers"});
        return std::nullopt;
    }
    requireGloo();
    const auto rank = numberOf(options.rank, "RANK"), world = numberOf(options.world, "WORLD_SIZE");
    if (!asked && !rank && !world) return std::nullopt;
    if (!rank) throw BadInput(Problem{"--rank", "missing; give this process's rank, or set RANK"});
    if (!world)
        throw BadInput(Problem{"--world-size", "missing; give the number of ranks, or set WORLD_SIZE"});
    if (*world != spec.workers)
        throw BadInput(Problem{"--world-size", std::to_string(*world) + ", expected " +
                                                   std::to_string(spec.workers) +
                                                   " to match the workers setting"});
    if (*rank < 0 || *rank >= *world)
        throw BadInput(
            Problem{"--rank", std::to_string(*rank) + ", expected 0 to " + std::to_string(*world - 1)});
    const net::Url master = masterOf(options.master);
    return GlooRank{*rank,
                    *world,
                    master.host,
                    master.port,
                    std::chrono::seconds(options.within),
                    options.master.empty() ? launchersStore() : std::string()};
}

TrainingResult trainAsRankZero(const GlooRank& place, const RunSpec& spec, RunControl& control,
                               EventSink& sink, const TrainingOptions& options) {
    // Ends when the room closes, like every other worker.
    std::jthread worker;
    std::optional<Room> room;
    try {
        const std::stop_token stop = control.stopToken();
        const bool atMaster = isOwnAddress(place.masterHost, stop), launched = !place.launchersStore.empty();
        if (!atMaster && !launched)
            throw BadInput(
                Problem{"--master",
                        place.masterHost + " is not an address of this machine; start rank 0 on the master"});
        Room::Options here;
        here.host.address = listensAt(place);
        here.host.secure = true;
        here.gloo = std::make_shared<GlooStore>(launched ? 0 : place.masterPort, here.host.address);
        const std::string home = here.host.address.empty() ? "127.0.0.1" : here.host.address;
        const StoreClient::WaitLimits patience{SteadyClock::now() + place.patience, stop};
        std::optional<StoreClient> store;
        if (launched)
            store.emplace(place.masterHost, place.masterPort, patience, nullptr, place.launchersStore);
        else
            store.emplace(home, place.masterPort, patience);
        room.emplace(std::move(here), sink);
        const net::HostPlace& host = room->open();
        room->dismiss();
        RoomNote note{host.port, host.code, {}};
        if (!atMaster) note.host = ownAddressTowards(place.masterHost, place.masterPort, stop);
        worker = std::jthread([session = sessionOf(place, home, host.port, host.code, true)] {
            try {
                WorkerSession(session).run();
            } catch (const std::exception& error) {
                std::fprintf(stderr, "rondo-cli: rank 0: %s\n", error.what());
            }
        });
        if (!gather(*room, *store, note, place, spec, patience.due, stop))
            return endBeforeItBegan(spec, sink, 0, RunState::Stopped, {});
    } catch (const std::exception& error) {
        endBeforeItBegan(spec, sink, 0, RunState::Failed, error.what());
        throw;
    }
    return room->train(spec, control, options);
}

int workAsRank(const GlooRank& place, const RunSpec& spec, bool quiet) {
    const StoreClient::WaitLimits patience{SteadyClock::now() + place.patience, {}};
    const auto session = [&] {
        const auto say = [quiet](const std::string& news) {
            if (!quiet) std::fprintf(stderr, "rondo-cli: %s\n", news.c_str());
        };
        StoreClient store(place.masterHost, place.masterPort, patience, say,
                          place.launchersStore.empty() ? "board" : place.launchersStore);
        const std::string settings = withoutDataPath(store.await(kSettings, patience, "rank 0"));
        if (const std::string own = withoutDataPath(textOfSettings(spec)); own != settings)
            throw BadInput(Problem{"settings", firstDifference(own, settings)});
        if (store.count(takenKey(place.rank)) > 1)
            throw BadInput(Problem{
                "--rank", "another process has already joined as rank " + std::to_string(place.rank)});
        const auto room = readRoomNote(store.await(kRoom, patience, "rank 0's address"));
        if (!room)
            throw CommError(CommError::Kind::WrongPeer, "the store at " + place.masterHost + ":" +
                                                            std::to_string(place.masterPort) +
                                                            " was written by another program");
        store.await(turnKey(place.rank), patience, "rank " + std::to_string(place.rank) + "'s turn to join");
        return sessionOf(place, room->host.empty() ? place.masterHost : room->host, room->port, room->code,
                         quiet);
    }();
    const net::MemberEnd end = WorkerSession(session).run();
    const bool well = end.joined && end.code == net::CloseCode::Normal;
    if (!well) std::fprintf(stderr, "rondo-cli: rank %d: %s\n", place.rank, end.why.c_str());
    return well ? kDone : kRunFailed;
}

}  // namespace rondo::cli
