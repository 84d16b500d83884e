#include <QTest>

#include "engine/data/sources/data_files.h"
#include "tests/support/test_main.h"
#include "ui/kit/number_text.h"
#include "ui/views/topology/message_words.h"

namespace tst_message_words {

using namespace rondo;
using namespace rondo::ui;

namespace {

RunSpec specOf(int workers, Collective collective) {
    RunSpec spec;
    spec.workers = workers;
    spec.algorithm = AllReduceAlgorithm{.collective = collective};
    return spec;
}

Message messageOf(int from, int to, int step = kNone) {
    Message message;
    message.step = step;
    message.from = Rank{from};
    message.to = Rank{to};
    return message;
}

}  // namespace

class tst_message_words : public QObject {
    Q_OBJECT
  private Q_SLOTS:
    void textOfAMessage_namesItsCollectiveStepAndBucket() {
        RunSpec spec = specOf(4, Collective::HalvingDoubling);
        Message message = messageOf(1, 2, 12);
        message.payloadBytes = 40'000;
        message.bucket = 0;
        message.chunk = 3;
        QCOMPARE(messageWords(resolveRun(spec), message, 4).section('\n', 0, 0),
                 "Worker 1 to worker 2: " + bytesText(40'000));
        QCOMPARE(messageWords(resolveRun(spec), message, 4).section('\n', 1),
                 QString("Halving-doubling all-reduce, step 13, bucket 0, chunk 3"));
        spec.algorithm = ParameterServerAlgorithm{};
        QVERIFY(messageWords(resolveRun(spec), messageOf(4, 1), 4).startsWith("Server 0 to worker 1"));
        QVERIFY(messageWords(resolveRun(spec), messageOf(4, 1), 4).contains("Parameter pull"));
        QVERIFY(messageWords(resolveRun(spec), messageOf(1, 4), 4).contains("Gradient push"));
        message.carries = Carries::Activations;
        QVERIFY(messageWords(resolveRun(spec), message, 4).contains("Activations for the next stage"));
    }
};

RONDO_TEST(tst_message_words)

}  // namespace tst_message_words

#include "tst_message_words.moc"
