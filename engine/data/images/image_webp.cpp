#include <webp/decode.h>
#include <webp/demux.h>

#include <algorithm>

#include "engine/data/images/image_codecs.h"

namespace rondo {

DecodedImage decodeWebp(const std::string& file, std::string_view bytes) {
    const WebPData data{reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()};
    WebPBitstreamFeatures header;
    if (WebPGetFeatures(data.bytes, data.size, &header) != VP8_STATUS_OK) refuseDamagedImage(file);
    requireImageSize(file, header.width, header.height);
    // The animation decoder reads still images too, and checks that the whole container is present.
    const std::unique_ptr<WebPAnimDecoder, decltype(&WebPAnimDecoderDelete)> decoder(
        WebPAnimDecoderNew(&data, nullptr), WebPAnimDecoderDelete);
    WebPAnimInfo canvas;
    std::uint8_t* rgba = nullptr;
    int timestamp = 0;
    if (!decoder || !WebPAnimDecoderGetInfo(decoder.get(), &canvas) ||
        !WebPAnimDecoderGetNext(decoder.get(), &rgba, &timestamp))
        refuseDamagedImage(file);
    DecodedImage image{canvas.canvas_width, canvas.canvas_height, 4};
    image.allocate();
    std::copy_n(rgba, image.height * image.rowBytes(), image.pixels.get());
    return image;
}

}  // namespace rondo
