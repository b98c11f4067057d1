// SPDX-License-Identifier: MPL-2.0
// An engine does not read a layer whose id, as the image's configuration lists it, it knows already. So an
// image that lists ids for which it has no content would get the layers of another namespace.
#pragma once

#include "agent/features/images/client/blob_store.h"

namespace agent::client::images {

// Errc::invalid unless each layer, plain or after gunzip, has the id that is listed for it. Blocking.
core::Status check_layer_ids(const BlobStore& store, const std::string& ns,
                             const core::model::ImageContent& content);
// The same for the layer at `index`, in a file with that digest. Other compressions than gzip are not read.
core::Status check_layer_file(std::string_view config, std::size_t index, int file, const std::string& digest,
                              std::uint64_t bytes_max);

}  // namespace agent::client::images
