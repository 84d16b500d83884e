// Which images are tested. Their likeness is known only once they are decoded, so they change sides
// afterwards.
#include <algorithm>
#include <numeric>
#include <utility>

#include "engine/data/hold_out/test_choice.h"
#include "engine/data/images/images.h"

namespace rondo {

namespace {

/// The path below the folder of the image's class, without its suffix.
std::string nameWithinClass(const LabelledImage& image, const ImageFolder& folder) {
    const std::string own = '/' + folder.classes[image.label] + '/', path = '/' + image.file;
    const std::size_t inside = path.rfind(own);
    const std::string name =
        path.substr(inside == std::string::npos ? path.rfind('/') + 1 : inside + own.size());
    return name.substr(0, name.rfind('.'));
}

/// Numbers the images that were held out at random first, and then the training images.
class DecodedImages {
  public:
    explicit DecodedImages(const ImagePlan& plan)
        : plan_(plan), tests_(plan.places.test.size()), all_(tests_ + plan.places.train.size()) {
        std::ranges::iota(all_, 0U);
    }

    SampleChoice division() const {
        const auto firstTraining = all_.begin() + static_cast<std::ptrdiff_t>(tests_);
        return {{firstTraining, all_.end()}, {all_.begin(), firstTraining}};
    }
    const LabelledImage& image(std::size_t i) const {
        return i < tests_ ? plan_.folder.test[i] : plan_.folder.train[i - tests_];
    }
    std::vector<std::string> names() const {
        std::vector<std::string> found(all_.size());
        for (const std::uint32_t i : all_) found[i] = nameWithinClass(image(i), plan_.folder);
        return found;
    }

    Copies copies(const ImagesData& spec) const {
        return findCopies({all_, [this](std::uint32_t i) { return hashOfBytes(std::as_bytes(pixelsOf(i))); }},
                          spec.groupCopies, spec.use);
    }

    LabelledSamples samples() const {
        const auto read = [this](std::size_t i, std::span<double> values) {
            std::ranges::copy(pixelsOf(i), values.begin());
        };
        LabelledSamples::Parts parts{
            .columns = featureColumnsOf(all_.size(), plan_.data.train.shape, false, read),
            .numbers = all_,
            .labels = {},
            .classes = plan_.folder.classes,
            .areImages = true,
            .noun = "image"};
        std::ranges::sort(parts.numbers, {}, [this](std::uint32_t i) {
            return i < tests_ ? plan_.places.test[i] : plan_.places.train[i - tests_];
        });
        for (const std::uint32_t i : all_) {
            parts.labels.push_back(image(i).label);
            parts.clients.push_back(static_cast<std::uint32_t>(image(i).client));
        }
        parts.columns.push_back(
            columnOfNumbers({.role = ColumnRole::Label}, {std::from_range, parts.labels}));
        LabelledSamples found(std::move(parts));
        found.addLeadingParts({.name = "the file names"}, names());
        return found;
    }

    Samples gathered(const SampleNumbers& chosen, bool hasClients) const {
        Samples found{plan_.data.train.shape};
        for (const std::uint32_t i : chosen) {
            found.pixels.append_range(pixelsOf(i));
            found.labels.push_back(image(i).label);
            if (hasClients) found.writers.push_back(image(i).client);
        }
        return found;
    }

  private:
    std::span<const std::uint8_t> pixelsOf(std::size_t i) const {
        const auto size = static_cast<std::size_t>(plan_.data.train.shape.features());
        return i < tests_ ? std::span(plan_.data.test.pixels).subspan(i * size, size)
                          : std::span(plan_.data.train.pixels).subspan((i - tests_) * size, size);
    }

    const ImagePlan& plan_;
    const std::size_t tests_;
    SampleNumbers all_;
};

void checkTestFolder(ImagePlan& plan, const DecodedImages& images, const LabelledSamples& samples,
                     const Copies& copies) {
    const std::optional<std::size_t> subjects = subjectsAmong(samples, copies);
    if (!subjects) return;
    std::vector<std::string> tested;
    tested.reserve(plan.folder.test.size());
    for (const LabelledImage& image : plan.folder.test) tested.push_back(nameWithinClass(image, plan.folder));
    addLeak(plan.data.schema, sharedSubjectsText(samples, *subjects, images.names(), tested));
}

}  // namespace

void divideImages(ImagePlan& plan, const ImagesData& spec, std::uint64_t seed) {
    Dataset& data = plan.data;
    const bool hasTestFolder = data.schema.testSet == TestSet::Files;
    if (spec.use.privateRows) return hasTestFolder ? void() : requireUngroupedCopies(spec.groupCopies);
    const DecodedImages images(plan);
    const LabelledSamples samples = images.samples();
    const HoldOutRules rules{spec.holdOut, spec.groupCopies, spec.use};
    SampleChoice division = images.division();
    TestChoice choice{.set = TestSet::Files, .copies = images.copies(spec)};
    if (hasTestFolder) {
        checkTestFolder(plan, images, samples, choice.copies);
    } else {
        choice = chooseTestSet(samples, std::move(choice.copies), rules, division.test.size());
        choice.describeIn(data.schema, samples);
    }
    if (!hasTestFolder && (choice.set != TestSet::Random || choice.copies.stayTogether)) {
        drawTestSet(division, choice, samples, seed);
        if (spec.clientFolders)
            keepOneRowPerClient(division, data.schema.clientFolders.size(),
                                [&](std::uint32_t i) { return std::size_t{samples.clients[i]}; });
        Samples train = images.gathered(division.train, spec.clientFolders),
                test = images.gathered(division.test, spec.clientFolders);
        data.testClients = std::exchange(test.writers, {});
        data.train = std::move(train);
        data.test = std::move(test);
    }
    if (spec.use.validates)
        data.validation = validationAmong(division.train, std::move(choice), samples, rules, seed);
}

}  // namespace rondo
