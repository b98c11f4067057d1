// SPDX-License-Identifier: MPL-2.0
// Turns a file or folder of the user's machine into the image of a large attachment
// (core/model/job/large_attachment.h). Only one piece of the data is in memory at a time.
#pragma once

#include <functional>

#include "core/features/images/model/pushed_image.h"
#include "core/model/job/large_attachment.h"
#include "net/secure/keys.h"

namespace cli::project {

struct LocalTree {
  std::string root;
  core::model::FileList files = {};                   // without the digests, until pack_tree()
  std::string stamp = {};                             // changes whenever a file does
  std::map<std::string, core::Bytes> in_memory = {};  // by path: the files that are not read from the disk
};
// Reads no data. Links in a folder stay links. Sockets, devices and files that cannot be read are refused.
core::Result<LocalTree> scan_tree(const std::string& path);

// Calls `take` with the image's configuration, then with the data layers, and with the image's first layer
// last.
core::Result<core::model::ImageContent> pack_tree(LocalTree& tree, const net::secure::Key& key,
                                                  const std::function<void(core::ByteView)>& take);

}  // namespace cli::project
