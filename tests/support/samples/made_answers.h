#pragma once

#include <vector>

#include "engine/data/generated/digits.h"
#include "engine/events/event.h"

namespace rondo::test {

/// Twenty training pictures of generated digits.
inline DataPreview digitsPreview() {
    DataPreview preview;
    preview.width = preview.height = kDigitSide;
    for (int i = 0; i < 20; ++i) {
        preview.labels.push_back(static_cast<std::uint8_t>(i % 10));
        preview.pixels.resize(preview.pixels.size() + kDigitPixels);
        writeDigit(i % 10, makeWriter(static_cast<std::uint64_t>(i)), Random(static_cast<std::uint64_t>(i)),
                   std::span(preview.pixels).last(kDigitPixels));
    }
    return preview;
}

/// An answer that gives `label` so much, and the others the rest in equal parts.
inline ModelAnswered answerOf(int label, float share, int rank = kNone, int classes = 10) {
    ModelAnswered answer;
    answer.stamp.rank = Rank{rank};
    answer.question = 1;
    answer.step = 120;
    answer.shares.assign(static_cast<std::size_t>(classes), (1 - share) / static_cast<float>(classes - 1));
    answer.shares[static_cast<std::size_t>(label)] = share;
    return answer;
}

/// 200 test samples of each digit. Of label l so many are taken for the digit after it, l + 1 in all; two of
/// each kind of mistake and one right answer of each label are shown.
inline ModelExamined digitsExamined() {
    ModelExamined look;
    look.step = 120;
    look.classes = 10;
    look.width = look.height = kDigitSide;
    look.counts.resize(100);
    const auto show = [&look](int label, int answer, float share) {
        const auto number = static_cast<std::uint64_t>(look.samples.size());
        look.samples.push_back(static_cast<std::int32_t>(7 * number));
        look.labels.push_back(label);
        look.answers.push_back(answer);
        look.shares.push_back(share);
        look.pixels.resize(look.pixels.size() + kDigitPixels);
        writeDigit(label, makeWriter(number), Random(number), std::span(look.pixels).last(kDigitPixels));
    };
    for (int label = 0; label < 10; ++label) {
        const int answer = (label + 1) % 10, wrong = label + 1;
        look.counts[std::size_t{11} * static_cast<std::size_t>(label)] = 200 - wrong;
        look.counts[std::size_t{10} * static_cast<std::size_t>(label) + static_cast<std::size_t>(answer)] =
            wrong;
        show(label, answer, 0.5f + 0.04f * static_cast<float>(label));
        if (wrong > 1) show(label, answer, 0.4f);
        show(label, label, 0.99f);
    }
    return look;
}

}  // namespace rondo::test
