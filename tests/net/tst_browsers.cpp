// The host's side of the voting page, on loopback: what it serves, whom it admits, and its limits.
#include <QTest>
#include <boost/json.hpp>
#include <cmath>
#include <map>

#include "net/browser/live_view.h"
#include "net/browser/voting_page.h"
#include "tests/support/net/raw_socket.h"
#include "tests/support/net/test_room.h"
#include "tests/support/test_main.h"

namespace tst_browsers {

using namespace rondo;
using namespace rondo::net;
using namespace rondo::net::test;
using namespace std::chrono_literals;

constexpr const char* kPath = "/rondo/1/browser";
const Poll kPoll{1, "", {Question::Kind::Choice, "Which?", {"a", "b"}}};

HostOptions withBrowsers() {
    HostOptions options = quickHost();
    options.browsers = true;
    options.browser.liveInterval = 10ms;
    options.browser.silence = 10min;  // raw sockets don't answer pings
    return options;
}

/// A WebSocket handshake. An empty origin is left out.
std::string handshake(const std::string& path, const std::string& origin,
                      const std::string& host = "localhost") {
    std::string request = RawSocket::request(path);
    request.replace(request.find("localhost"), std::string_view("localhost").size(), host);
    if (!origin.empty()) request.insert(request.size() - 2, "Origin: " + origin + "\r\n");
    return request;
}

std::string get(const std::string& target, const std::string& host = "localhost") {
    return "GET " + target + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
}

/// Skips messages of other types. Empty if the connection ends first.
std::string nextMessage(RawSocket& socket, const std::string& type) {
    while (const auto frame = socket.readUntil(RawSocket::Text))
        if (frame->payload.starts_with("{\"type\":\"" + type + "\"")) return frame->payload;
    return {};
}

void say(RawSocket& socket, const ControlMessage& message) {
    socket.send(RawSocket::frame(RawSocket::Text, toText(message)));
}

int closeCodeOf(RawSocket& socket) {
    const auto frame = socket.readUntil(RawSocket::Close);
    return frame ? frame->code() : 0;
}

struct Teacher {
    explicit Teacher(HostOptions options = withBrowsers())
        : room(std::move(options),
               {.respondentsChanged = [this](int now) { notes.note([&] { present = now; }); },
                .voted =
                    [this](const Vote& vote) {
                        notes.note([&] { votes[vote.voter] = vote.ballot.answer; });
                    }}) {
        room.host->showPoll(kPoll);
    }
    RawSocket request(const std::string& text) const {
        RawSocket socket(room.place.port);
        socket.send(text);
        return socket;
    }
    int statusOf(const std::string& text) const { return std::stoi(request(text).readHead().substr(9, 3)); }
    RawSocket connect(const std::string& path = kPath) const {
        RawSocket socket = request(handshake(path, "http://localhost"));
        socket.readHead();
        return socket;
    }
    /// Answers the challenge as the page does. The key is derived once for all browsers.
    void prove(RawSocket& socket) {
        const Challenge challenge = challengeOf(socket);
        if (!key) key = keyOfCode("K7MQ2X", challenge.salt, challenge.iterations);
        Hello hello{.role = Role::Browser, .name = "browser", .nonce = randomSecret()};
        hello.proof = proofOfClient(*key, {challenge.nonce, hello.nonce, "browser", {}});
        say(socket, hello);
    }
    RawSocket browser() {
        RawSocket socket = connect();
        prove(socket);
        nextMessage(socket, "poll");
        return socket;
    }
    bool untilPresent(int count) {
        return notes.until([&] { return present == count; });
    }

    Notes notes;
    int present = 0;
    std::map<std::int64_t, AnswerValues> votes;  ///< the latest of each voter
    std::optional<Secret32> key;
    TestRoom room;
};

class TestBrowsers final : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void page_isOneSmallDocumentWithAStrictPolicy() {
        Teacher teacher;
        RawSocket socket = teacher.request(get("/", "192.168.1.20:7077"));
        const QString head = QString::fromStdString(socket.readHead());
        const std::string body = socket.readToEnd().value_or("");
        for (const char* expected :
             {"HTTP/1.1 200", "text/html; charset=utf-8", "nosniff", "default-src 'none'",
              "frame-ancestors 'none'", "connect-src ws://192.168.1.20:7077/rondo/1/browser\r\n"})
            QVERIFY2(head.contains(expected), expected);
        QVERIFY(!head.contains("unsafe"));
        QVERIFY(head.contains(QString("Content-Length: %1\r\n").arg(body.size())));
        QVERIFY(body.ends_with("</html>\n") && body.size() < 64'000);
        for (const char* absent : {" src=", "stylesheet", "K7MQ2X", "Which?"})
            QVERIFY2(body.find(absent) == std::string::npos, absent);
        QVERIFY(teacher.request("HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n")
                    .readToEnd()
                    .value_or("")
                    .ends_with("\r\n\r\n"));
        QCOMPARE(teacher.room.host->figures().refused, std::uint64_t{0});
        QVERIFY(teacher.room.notes.look([&] { return teacher.room.log.empty(); }));
        QVERIFY(!readVotingPage("/no/such/folder"));
    }

    void requests_areCheckedForPathHostAndOrigin() {
        const Teacher teacher;
        const std::pair<std::string, int> cases[]{{get("/?from=qr"), 200},
                                                  {get("/", "[::1]:7077"), 200},
                                                  {get("/", "teacher.local:7077"), 200},
                                                  {get("/", "rebound.example:7077"), 403},
                                                  {get("/", "localhost; script-src *"), 403},
                                                  {get("/", "localhost\r\nHost: localhost"), 403},
                                                  {"GET / HTTP/1.0\r\n\r\n", 403},
                                                  {"POST / HTTP/1.1\r\nHost: localhost\r\n\r\n", 405},
                                                  {get("/page.js"), 404},
                                                  {get("/../runs/welcome.json"), 404},
                                                  {handshake(kPath, "http://localhost"), 101},
                                                  {handshake(kPath, ""), 403},
                                                  {handshake(kPath, "null"), 403},
                                                  {handshake(kPath, "http://other.example"), 403},
                                                  {handshake(kPath, "http://localhost:81"), 403},
                                                  {handshake(kPath, "https://localhost"), 403},
                                                  {handshake("/rondo/1", ""), 101},
                                                  {handshake("/rondo/1", "http://other.example"), 403}};
        for (const auto& [request, status] : cases)
            QVERIFY2(teacher.statusOf(request) == status, request.c_str());
        QVERIFY(teacher.request(get("/page.js"))
                    .readHead()
                    .find("Content-Security-Policy: default-src 'none'\r\n") != std::string::npos);
    }

    void program_mayRepeatAnyHostNameAsItsOrigin() {
        const Teacher teacher;
        const std::string host = "lab.example:7077";
        QCOMPARE(teacher.statusOf(handshake("/rondo/1", "http://" + host, host)), 101);
        QCOMPARE(teacher.statusOf(handshake("/rondo/1", "https://" + host, host)), 101);
        QCOMPARE(teacher.statusOf(handshake("/rondo/1", "http://lab.example", host)), 403);
        QCOMPARE(teacher.statusOf(handshake(kPath, "http://" + host, host)), 403);
    }

    void oversizedOrUnfinishedRequest_getsNothing() {
        HostOptions options = withBrowsers();
        options.handshake = 2s;
        const Teacher teacher(options);
        for (const std::string& request :
             {get("/?" + std::string(9000, 'x')), std::string("GET / HTTP/1.1\r\n")})
            QVERIFY(teacher.request(request).readToEnd() == std::string());
    }

    void wrongCode_learnsNothing_andDoesNotLockOutItsNeighbours() {
        HostOptions options = withBrowsers();
        options.firstDelay = options.mostDelay = 10min;
        Teacher slow(options);
        RawSocket waiting = slow.connect();
        say(waiting, helloTo(challengeOf(waiting), Role::Browser, "AAAAAA"));
        const RawSocket neighbour = slow.browser();
        QVERIFY(slow.untilPresent(1));
        QVERIFY(!waiting.somethingThere());

        const Teacher teacher;
        RawSocket wrong = teacher.connect();
        say(wrong, helloTo(challengeOf(wrong), Role::Browser, "AAAAAA"));
        QVERIFY(wrong.readUntil(RawSocket::Text)->payload.starts_with(R"({"type":"refused","code":4001)"));
        QVERIFY(!wrong.readUntil(RawSocket::Text));
    }

    void guessesInAllRoles_shareOneRate_whichAReturningWorkerBypasses() {
        HostOptions options = withBrowsers();
        options.guesses = {.burst = 4, .perSecond = 0};
        Teacher teacher(options);
        TestMember ann(teacher.room, "ann");
        QVERIFY(ann.untilJoined());
        for (const Role role : {Role::Worker, Role::Viewer, Role::Respondent, Role::Browser}) {
            RawSocket guess = teacher.connect(role == Role::Browser ? kPath : "/rondo/1");
            say(guess, helloTo(challengeOf(guess), role, "AAAAAA"));
            QCOMPARE(closeCodeOf(guess), 4001);
        }
        // The next guess is right, but must not be confirmed. A second message shows that it was read.
        RawSocket lucky = teacher.connect();
        teacher.prove(lucky);
        say(lucky, Leave{});
        const auto reply = lucky.readToEnd();
        QVERIFY(reply && reply->find("before the host replied") != std::string::npos);
        QVERIFY(reply->find("welcome") == std::string::npos);
        TestMember back(teacher.room, "ann", [&](MemberOptions& own) { own.token = ann.welcome->token; });
        QVERIFY(back.untilJoined());
    }

    void classBehindAGuessersAddress_stillJoins() {
        constexpr int kEach = 40;
        HostOptions options = withBrowsers();
        options.handshake = 10min;
        options.guesses = {.burst = 1, .perSecond = 200};
        Teacher teacher(options);
        std::vector<RawSocket> sockets;
        sockets.reserve(std::size_t{2} * kEach);
        for (int i = 0; i < 2 * kEach; ++i) sockets.push_back(teacher.connect());
        for (RawSocket& guess : std::span(sockets).first(kEach))
            say(guess, Hello{.role = Role::Browser, .name = "guess"});
        for (RawSocket& student : std::span(sockets).last(kEach)) teacher.prove(student);
        QVERIFY(teacher.untilPresent(kEach));
    }

    void browser_canTakeNoOtherRole() {
        const Teacher teacher;
        for (const Role role : {Role::Worker, Role::Viewer, Role::Respondent}) {
            RawSocket socket = teacher.connect();
            say(socket, helloTo(challengeOf(socket), role));
            QCOMPARE(closeCodeOf(socket), 4004);
        }
        // Even for a worker's own challenge, a browser's proof is of no use.
        RawSocket worker = teacher.connect("/rondo/1");
        Hello hello = helloTo(challengeOf(worker), Role::Browser);
        hello.role = Role::Worker;
        say(worker, hello);
        QCOMPARE(closeCodeOf(worker), 4001);
        QVERIFY(teacher.room.host->roster().empty());
    }

    void anythingButAValidVote_endsTheConnection() {
        HostOptions options = withBrowsers();
        options.browser.messages = {3, 0};
        Teacher teacher(options);
        const auto text = [](const ControlMessage& message) {
            return RawSocket::frame(RawSocket::Text, toText(message));
        };
        const std::string stale = text(Vote{9, 5, {{0}}});
        const std::pair<std::string, int> cases[]{{text(Ready{}), 4004},
                                                  {text(Credit{1}), 4004},
                                                  {text(kPoll), 4004},
                                                  {text(Vote{1, 5, {{2}}}), 4003},
                                                  {text(Vote{1, 5, {{0}, "Ada"}}), 4003},
                                                  {RawSocket::frame(RawSocket::Binary, "x"), 1003},
                                                  {RawSocket::head(RawSocket::Text, 4097), 1009},
                                                  {stale + stale + stale + stale, 4004}};
        for (const auto& [bytes, code] : cases) {
            RawSocket socket = teacher.browser();
            socket.send(bytes);
            QCOMPARE(closeCodeOf(socket), code);
        }
        QVERIFY(teacher.notes.look([&] { return teacher.votes.empty(); }));
    }

    void tooManyRequests_areRefused_butWorkersStillJoin() {
        HostOptions options = withBrowsers();
        options.browser.requests = {2, 0};
        Teacher teacher(options);
        for (const int status : {200, 200, 429}) QCOMPARE(teacher.statusOf(get("/")), status);
        QCOMPARE(teacher.statusOf(handshake(kPath, "http://localhost")), 429);
        QVERIFY(TestMember(teacher.room, "worker").untilJoined());

        const auto start = TokenBucket::Clock::now();
        TokenBucket bucket({1, 2}, start);
        QVERIFY(bucket.take(start) && !bucket.take(start + 400ms) && bucket.take(start + 600ms));
        QVERIFY(bucket.take(start + 1h) && !bucket.take(start + 1h));
    }

    void silentBrowser_isDropped() {
        HostOptions options = withBrowsers();
        options.browser.silence = 1s;
        Teacher teacher(options);
        QVERIFY(teacher.browser().readToEnd());
        QVERIFY(teacher.untilPresent(0));
    }

    void browserThatStopsReading_isDropped() {
        Teacher teacher;
        const RawSocket stuck = teacher.browser();
        QVERIFY(teacher.untilPresent(1));
        Poll large{
            2, "", {Question::Kind::Choice, "?", std::vector<std::string>(12, std::string(1000, 'x'))}};
        for (int i = 0; i < 10'000 && teacher.notes.look([&] { return teacher.present; }) > 0; ++i)
            teacher.room.io.perform([&] { teacher.room.host->showPoll(large); });
        QVERIFY(teacher.untilPresent(0));
    }

    void switch_disconnectsBrowsersOnly() {
        Teacher teacher;
        TestMember respondent(teacher.room, "r",
                              [](MemberOptions& options) { options.role = Role::Respondent; });
        RawSocket joined = teacher.browser(), joining = teacher.connect();
        const Challenge challenge = challengeOf(joining);
        QVERIFY(teacher.untilPresent(2));
        teacher.room.host->allowBrowsers(false);
        QCOMPARE(closeCodeOf(joined), 4007);
        say(joining, helloTo(challenge, Role::Browser, "AAAAAA"));
        QCOMPARE(closeCodeOf(joining), 4007);
        QVERIFY(teacher.untilPresent(1));
        QCOMPARE(teacher.statusOf(get("/")), 403);
        RawSocket woken = teacher.connect();
        QVERIFY(woken.readUntil(RawSocket::Text)->payload.starts_with(R"({"type":"refused","code":4007)"));
        QCOMPARE(closeCodeOf(woken), 4007);
        teacher.room.host->allowBrowsers(true);
        QCOMPARE(teacher.statusOf(get("/")), 200);
    }

    void twoHundredFromOneAddress_areEachCountedOnce_alsoAfterReconnecting() {
        constexpr int kHall = 200;
        HostOptions options = withBrowsers();
        options.handshake = 10min;
        Teacher teacher(options);
        for (const double answer : {0, 1}) {
            std::vector<RawSocket> hall;
            hall.reserve(kHall);
            for (int i = 0; i < kHall; ++i) hall.push_back(teacher.connect());
            for (RawSocket& socket : hall) teacher.prove(socket);
            QVERIFY(teacher.untilPresent(kHall));
            std::int64_t voter = 0;
            for (RawSocket& socket : hall) say(socket, Vote{1, ++voter, {{answer}}});
            for (RawSocket& socket : hall) QVERIFY(!nextMessage(socket, "vote").empty());
            const auto votes = teacher.notes.look([&] { return teacher.votes; });
            QCOMPARE(votes.size(), std::size_t{kHall});
            for (const auto& vote : votes) QVERIFY(vote.second == AnswerValues{answer});
            hall.clear();
            QVERIFY(teacher.untilPresent(0));
        }
    }

    void voterBeyondTheLimit_isNotConfirmed_alsoAfterAnotherPoll() {
        Teacher teacher;
        const auto replyTo = [&](const Vote& vote) {
            RawSocket socket = teacher.browser();
            say(socket, vote);
            while (const auto frame = socket.readUntil(RawSocket::Text))
                if (!frame->payload.starts_with(R"({"type":"run")")) return frame->payload;
            return std::string();
        };
        constexpr auto kLimit = static_cast<std::int64_t>(kMostVotes);
        for (std::int64_t voter = 1; voter <= kLimit; ++voter)
            QCOMPARE(replyTo({1, voter, {{0}}}), toText(Vote{1, voter, {{0}}}));
        const Vote inOther{2, kLimit + 1, {{0}}}, changed{1, kLimit, {{1}}};
        teacher.room.host->showPoll({2, "", kPoll.question});
        QCOMPARE(replyTo(inOther), toText(inOther));
        teacher.room.host->showPoll(kPoll);
        QCOMPARE(replyTo({1, kLimit + 2, {{0}}}), std::string(R"({"type":"poll_full","poll":1})"));
        QVERIFY(teacher.notes.look([&] { return !teacher.votes.contains(kLimit + 2); }));
        QCOMPARE(replyTo(changed), toText(changed));
    }

    void liveView_followsARollback() {
        LiveView view;
        const auto train = [&](int from, int to, double accuracy) {
            for (int step = from; step < to; ++step) {
                view.add(StepCompleted{.step = step, .loss = 1});
                if (step % 2 == 1) view.add(Evaluated{.step = step + 1, .testAccuracy = accuracy});
            }
        };
        const auto shows = [&](int step, const char* points) {
            const auto bytes = view.message().bytes();
            const auto run = boost::json::parse({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
            return run.at("step") == step && run.at("points") == boost::json::parse(points);
        };
        view.add(RunStarted{});
        train(0, 9, 0.5);
        train(4, 5, 0.75);
        QVERIFY(shows(5, "[[2,0.5],[4,0.5]]"));
        train(5, 7, 0.75);
        QVERIFY(shows(7, "[[2,0.5],[4,0.5],[6,0.75]]"));
        train(1, 2, std::nan(""));
        QVERIFY(shows(2, "[[1,1.0],[2,1.0]]"));
    }

    void liveView_reachesBrowsers_andNotReleasedRespondents() {
        Teacher teacher;
        TestMember respondent(teacher.room, "r",
                              [](MemberOptions& options) { options.role = Role::Respondent; });
        QVERIFY(respondent.untilJoined());
        RawSocket socket = teacher.browser();
        const std::string noRun = R"({"type":"run"})";
        QCOMPARE(nextMessage(socket, "run"), noRun);
        teacher.room.host->viewers().publish(
            RunStarted{.spec = R"({"name":"Ring","data":{"folder":"/home/ada"}})"});
        std::string run = noRun;
        while (run == noRun) run = nextMessage(socket, "run");  // the host repeats its view as a heartbeat
        QVERIFY(run.find("Ring") != std::string::npos && run.find("ada") == std::string::npos);
        respondent.member->send(Vote{1, 5, {{0}}});
        QVERIFY(teacher.notes.until([&] { return teacher.votes.size() == 1; }));
        QVERIFY(respondent.notes.look([&] { return !respondent.end; }));
    }

    void liveView_staysSmall_andIsSerialisedOnce() {
        constexpr int kSteps = 10'001;
        LiveView view;
        view.add(RunStarted{.plannedSteps = kSteps});
        for (int step = 0; step < kSteps; ++step)
            view.add(StepCompleted{.step = step, .loss = 1.0 / (1 + step)});
        view.add(Evaluated{.step = kSteps});  // without an accuracy
        QVERIFY(view.takeChanged() && !view.takeChanged());
        const Outgoing message = view.message();
        view.add(Span{});
        QVERIFY(!view.takeChanged() && view.message().bytes().data() == message.bytes().data());
        QVERIFY(message.bytes().size() < 2000);
        const auto run = boost::json::parse(
            {reinterpret_cast<const char*>(message.bytes().data()), message.bytes().size()});
        const auto& points = run.at("points").as_array();
        QVERIFY(run.at("metric") == "train_loss" && run.at("step") == kSteps);
        QVERIFY(points.size() >= LiveView::kMaxPoints / 2 && points.size() <= LiveView::kMaxPoints);
        QVERIFY(points.front().at(0) == 1 && points.back().at(0) == kSteps);
    }
};

RONDO_TEST(TestBrowsers)

}  // namespace tst_browsers

#include "tst_browsers.moc"
