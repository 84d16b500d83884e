#pragma once

#include <cstddef>

#include "engine/data/dataset.h"
#include "engine/data/held_back.h"
#include "engine/data/images/image_folder.h"
#include "engine/data/images/picture.h"

namespace rondo {

/// Everything that is decided about an image folder before its pixels are loaded.
struct ImagePlan {
    ImageFolder folder;  ///< `train` and `test` list the chosen images, in the order of the samples
    PictureFormat format;
    Dataset data;            ///< has the shapes, labels and schema, but no pixels
    bool whole = true;       ///< false if the white level was guessed from only some of the images
    std::int64_t found = 0;  ///< images, without those of a test folder
    SampleChoice places = {};  ///< of the chosen images among those
};

/// Opens at most `maxProbed` images to guess the white level of 16-bit files. Throws like loadDataset().
ImagePlan planImages(const ImagesData& spec, const LoadOptions& options, std::size_t maxProbed);

/// Replaces the random test set of a plan that has its pixels, if their likeness calls for another one.
void divideImages(ImagePlan& plan, const ImagesData& spec, std::uint64_t seed);

}  // namespace rondo
