// SPDX-License-Identifier: MPL-2.0
// The inputs and outputs of Depot. Requests are calls (core/base/calls.h); each names its response. The
// driver carries out Check, Sweep, Adopt and the writes of Copy in the order in which they reach the disk's
// queue.
#pragma once

#include <set>
#include <variant>

#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/features/images/model/node_api.h"

namespace core::client::depot {

// Stands for one user of an image, from Need until Release. The driver chooses it.
using Ticket = std::uint64_t;
using Blobs = std::vector<model::ImageBlob>;
using BlobKey = std::pair<std::string, std::string>;  // namespace and digest

// ---- requests ----

struct List {};  // response: model::ListedNodeImages
struct Locate {  // response: model::LocatedImage
  model::ImageKey image;
};
struct Report {  // response: Unit
  model::ImageKey image;
  std::string error;
};
struct Check {  // removes the blobs that do not match their digests; response: Missing
  std::string ns;
  Blobs blobs;
};
// Fetches a part of a blob and stores it. After the last part the blob is verified. If it does not match, its
// parts are deleted, and the error is Errc::corrupt. Response: Copied.
struct Copy {
  std::string ns;
  model::ImageBlob blob;
  std::uint64_t offset = 0, length = 0;
  model::ImageSource source;  // with the one token that is needed
  bool through_servers = false;
  Duration timeout{};
  bool spare = false;  // it must leave more of the disk free
};
struct Sweep {  // removes all other blobs, also partial ones; response: Swept
  std::set<BlobKey> kept;
};
struct Export {  // has the task's driver write the blobs to a directory of their own; response: Exported
  model::ImageExport order;
};
struct Adopt {  // moves the blobs of an Export among the others, and checks its layers; response: Unit
  CallId exported = 0;
  std::string ns;
  model::ImageContent content;
};
struct ReportExport {  // response: Unit
  model::ImageExportResult result;
};
struct MeasureDisk {};  // response: Shortage
using Request =
    std::variant<List, Locate, Report, Check, Copy, Sweep, Export, Adopt, ReportExport, MeasureDisk>;

struct Missing {
  struct Blob {
    model::ImageBlob blob;
    std::uint64_t offset = 0;  // the bytes that the node has of it
  };
  std::vector<Blob> blobs;
  std::uint64_t shortage = 0;  // the bytes that the disk lacks for them
};
struct Copied {
  std::uint64_t offset = 0;  // the bytes that the node has now; the size if the blob is verified
};
struct Swept {
  bool empty = false;  // no blob is left
};
struct Exported {
  std::string digest;                          // in the registry
  std::optional<model::ImageContent> content;  // unset: the digest is the known one
};
struct Shortage {
  std::uint64_t bytes = 0;  // that spare images should give up
};
using Response = std::variant<Unit, model::ListedNodeImages, model::LocatedImage, Missing, Copied, Swept,
                              Exported, Shortage>;

// ---- in ----

struct Announced {  // with each assignment: model::node_images_stamp()
  std::string stamp;
};
struct Need {  // answered once in Output::ready
  Ticket ticket = 0;
  model::ImageKey image;
};
struct Release {
  Ticket ticket = 0;
};
struct Uploading {  // a push sends these blobs, or relies on them
  std::string ns;
  Blobs blobs;
};
struct NeedRoom {  // a push lacks so much
  std::uint64_t bytes = 0;
};
using Replied = Reply<Response>;
using Input = std::variant<Announced, Need, Release, Uploading, NeedRoom, Replied, Woke>;

// ---- out ----

struct Output {
  Calls<Request> calls;
  std::vector<std::pair<Ticket, std::string>> progress;
  // The blobs are verified and stay until Release. Errc::unavailable: another attempt may help.
  std::vector<std::pair<Ticket, Result<model::ImageContent>>> ready;
  std::vector<std::pair<model::ImageKey, Error>> failures;  // for the log
};

}  // namespace core::client::depot
