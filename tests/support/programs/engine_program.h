#pragma once

#include <signal.h>

#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QTest>
#include <map>

#include "engine/events/event_blocks.h"
#include "engine/settings/run_spec_json.h"
#include "engine/training/messages/control_commands.h"
#include "tests/support/programs/programs.h"

namespace rondo::test {

/// The training process of a window, driven as the window does.
class Engine {
  public:
    using State = MemberChanged::State;

    Engine() { startCli(process_, {"engine"}); }
    ~Engine() {
        process_.kill();
        process_.waitForFinished();
    }
    void send(const ControlCommand& command) {
        process_.write((toLine(command) + "\n").c_str());
        process_.waitForBytesWritten();
    }
    /// Reads events until `so` holds; false after a minute.
    bool until(const std::function<bool()>& so) {
        QElapsedTimer clock;
        clock.start();
        while (!so() && clock.elapsed() < 60'000) {
            if (process_.bytesAvailable() == 0) process_.waitForReadyRead(500);
            take();
        }
        return so();
    }
    /// The state of the room after this command.
    RoomChanged roomAfter(const ControlCommand& command) {
        const std::size_t before = room.size();
        send(command);
        return until([&] { return room.size() > before; }) ? room.back() : RoomChanged{};
    }
    RunEnded run(const RunSpec& spec, const QString& file = {}) {
        const std::size_t before = ends.size();
        send(StartRun{toText(spec), file.toStdString()});
        return until([&] { return ends.size() > before; }) ? ends.back() : RunEnded{};
    }
    State stateOf(const std::string& name) {
        for (const auto& [id, member] : members)
            if (member.name == name) return member.state;
        return State::Removed;
    }
    std::uint32_t numberOf(const std::string& name) {
        for (const auto& [id, member] : members)
            if (member.name == name) return id;
        return 0;
    }
    bool untilReady(const std::string& name) {
        return until([&] { return stateOf(name) == State::Ready; });
    }
    void kill() {
        ::kill(static_cast<pid_t>(process_.processId()), SIGKILL);
        process_.waitForFinished();
    }
    int leave() {
        send(Quit{});
        return process_.waitForFinished(60'000) ? process_.exitCode() : -1;
    }

    std::vector<RoomChanged> room;
    std::map<std::uint32_t, MemberChanged> members;
    std::vector<RunEnded> ends;
    std::vector<WorldChanged> worlds;
    std::vector<WorkersPlaced> placed;
    std::vector<ModelAnswered> answers;
    std::vector<ModelExamined> looks;
    std::vector<std::string> notices;
    std::vector<PictureGuessed> guesses;
    int steps = 0;

  private:
    void take() {
        const QByteArray bytes = process_.readAllStandardOutput();
        std::vector<Event> events;
        reader_.feed({bytes.constData(), static_cast<std::size_t>(bytes.size())}, events);
        for (const Event& event : events) {
            if (const auto* e = std::get_if<RoomChanged>(&event)) room.push_back(*e);
            if (const auto* e = std::get_if<MemberChanged>(&event)) members[e->member] = *e;
            if (const auto* e = std::get_if<RunEnded>(&event)) ends.push_back(*e);
            if (const auto* e = std::get_if<WorldChanged>(&event)) worlds.push_back(*e);
            if (const auto* e = std::get_if<WorkersPlaced>(&event)) placed.push_back(*e);
            if (const auto* e = std::get_if<ModelAnswered>(&event)) answers.push_back(*e);
            if (const auto* e = std::get_if<ModelExamined>(&event)) looks.push_back(*e);
            if (const auto* e = std::get_if<Notice>(&event)) notices.push_back(e->text);
            if (const auto* e = std::get_if<PictureGuessed>(&event)) guesses.push_back(*e);
            if (std::holds_alternative<StepCompleted>(event)) ++steps;
        }
    }
    QProcess process_;
    BlockReader reader_;
};

/// A machine of the room.
struct Machine : QProcess {
    Machine(const RoomChanged& room, const QString& name) {
        QStringList line = QString::fromStdString(room.joinLine).split(' ');
        line.removeFirst();  // the program's name
        startCli(*this, line + QStringList{"--name", name});
    }
    ~Machine() override {
        kill();
        waitForFinished();
    }
    int code() { return waitForFinished(60'000) && exitStatus() == NormalExit ? exitCode() : -1; }
};

inline QJsonObject reportOf(const RunEnded& end) {
    return QJsonDocument::fromJson(QByteArray::fromStdString(end.report)).object();
}

}  // namespace rondo::test
