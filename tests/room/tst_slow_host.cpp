// A host that is too slow to answer the first call.
#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <QTest>
#include <thread>

#include "app/room/room.h"
#include "app/room/worker_session.h"
#include "tests/support/test_main.h"

namespace tst_slow_host {

using namespace rondo;

namespace {

/// Listens, so that the kernel accepts calls, and answers none.
class SilentListener {
  public:
    SilentListener() : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        if (::bind(socket_, reinterpret_cast<sockaddr*>(&address), size) != 0 || ::listen(socket_, 8) != 0 ||
            ::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size) != 0)
            throw std::runtime_error("no free port");
        port_ = ntohs(address.sin_port);
    }
    ~SilentListener() { end(); }
    std::uint16_t port() const { return port_; }
    void end() {
        if (socket_ >= 0) ::close(std::exchange(socket_, -1));
    }

  private:
    int socket_;
    std::uint16_t port_ = 0;
};

}  // namespace

class TestSlowHost : public QObject {
    Q_OBJECT
    static cli::WorkerSession::Options optionsFor(std::uint16_t port, const net::JoinCode& code) {
        cli::WorkerSession::Options options;
        options.url = {false, "127.0.0.1", port};
        options.code = code;
        options.name = "desk";
        options.returns = false;
        options.joinWithin = std::chrono::milliseconds(200);
        return options;
    }

  private Q_SLOTS:
    void hostThatWasTooSlowToAnswer_isDialledAgain_andJoined() {
        SilentListener silence;
        const net::JoinCode code = *net::readJoinCode("K7M-Q2X");
        cli::Room::Options options;
        options.host.address = "127.0.0.1";
        options.host.port = silence.port();
        options.host.code = code;
        NullSink nullSink;
        std::optional<cli::Room> room;
        std::vector<JoinStatus> statuses;
        auto calls = optionsFor(silence.port(), code);
        cli::WorkerSession* caller = nullptr;
        calls.onStatus = [&](const JoinStatus& status) {
            statuses.push_back(status);
            // Now the host answers.
            if (status.kind == JoinStatus::Kind::Lost && !room) {
                silence.end();
                room.emplace(options, nullSink);
                room->open();
            }
            if (status.kind == JoinStatus::Kind::Joined) caller->leave();
        };
        cli::WorkerSession session(calls);
        caller = &session;
        const net::MemberEnd end = session.run();
        QCOMPARE(end.code, net::CloseCode::Normal);
        QVERIFY(end.joined);
        QVERIFY(statuses.size() >= 4);
        QCOMPARE(statuses[0].kind, JoinStatus::Kind::Dialling);
        QCOMPARE(statuses[1].kind, JoinStatus::Kind::Lost);
        QCOMPARE(statuses[1].againIn, 1);
        QVERIFY2(QString::fromStdString(statuses[1].why).contains("no response"), statuses[1].why.c_str());
        QCOMPARE(statuses[2].kind, JoinStatus::Kind::Dialling);
        QCOMPARE(statuses.back().kind, JoinStatus::Kind::Joined);
    }

    void addressWithoutAListener_isDialledOnce() {
        std::uint16_t port = 0;
        {
            const SilentListener gone;
            port = gone.port();
        }
        int dialled = 0;
        auto calls = optionsFor(port, *net::readJoinCode("K7M-Q2X"));
        calls.joinWithin = std::chrono::minutes(1);
        calls.onStatus = [&](const JoinStatus& status) {
            dialled += status.kind == JoinStatus::Kind::Dialling;
        };
        const net::MemberEnd end = cli::WorkerSession(calls).run();
        QVERIFY(!end.joined);
        QVERIFY2(QString::fromStdString(end.why).contains("connection refused"), end.why.c_str());
        QCOMPARE(dialled, 1);
    }
};

RONDO_TEST(TestSlowHost)

}  // namespace tst_slow_host

#include "tst_slow_host.moc"
