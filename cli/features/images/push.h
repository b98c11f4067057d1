// SPDX-License-Identifier: MPL-2.0
// Sends an image to the cluster.
//
//   plan: a server names a node ─> that node says which blobs it lacks ─> they are sent in parts
//   ─> a server moves the name ─> the command waits until the nodes have verified their copies
#pragma once

#include "cli/call.h"
#include "cli/features/images/archive.h"
#include "cli/features/images/builder.h"

namespace cli::image {

struct Pushed {
  std::string name;
  std::string summary;  // one line for the user
};

// Warnings and progress go to stderr. `detach`: does not wait for the copies.
core::Result<Pushed> push(const Call& call, const ArchivedImage& image, const std::string& name, bool detach);

struct OpenArchive {
  std::shared_ptr<const std::string_view> bytes;
  std::vector<ArchivedImage> images;
};
// `architecture` empty: this machine's.
core::Result<OpenArchive> open_archive(const Call& call, const std::string& path,
                                       std::string architecture = {});
// Has the builder save its image of that name. The result has one image.
core::Result<OpenArchive> saved_by(const Call& call, const Builder& builder, const std::string& image);

// This machine's architecture as OCI images name it, such as "amd64".
std::string this_architecture();

}  // namespace cli::image
