// SPDX-License-Identifier: MPL-2.0
// An engine does not read a layer whose id, as the image's configuration lists it, it knows already. So an
// image that lists ids for which it has no content would get the layers of another namespace.
#pragma once

#include <functional>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "core/model/image/content.h"

namespace agent::client::images {

using ReadBlob = std::function<core::Result<core::Bytes>(const std::string& digest, std::uint64_t offset,
                                                         std::size_t length)>;
// Errc::invalid unless each layer, plain or after gunzip, has the id that is listed for it. Blocking.
core::Status check_layer_ids(const ReadBlob& read_blob, const core::model::ImageContent& content);
// The same for the layer at `index`, in a file with that digest. Other compressions than gzip are not read.
core::Status check_layer_file(std::string_view config, std::size_t index, int file, const std::string& digest,
                              std::uint64_t bytes_max);

}  // namespace agent::client::images
