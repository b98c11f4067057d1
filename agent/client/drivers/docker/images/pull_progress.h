// SPDX-License-Identifier: MPL-2.0
// Parses the messages of an engine while it pulls an image: JSON objects about each layer, and at the end
// maybe an error, as the HTTP status was sent before the pull began.
#pragma once

#include <map>
#include <string>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace agent::client::docker {

class PullProgress {
 public:
  void feed(core::ByteView piece);
  // The reported error, if any. Errc::not_found: the image does not exist. Errc::denied: this login may not
  // read it.
  core::Status result() const;
  // "3 of 7 layers, 120 of 400 MiB"
  std::string text() const;

 private:
  struct Layer {
    std::uint64_t current = 0, total = 0;
    bool complete = false;
  };
  void take(std::string_view line);

  core::Bytes unread_;
  std::map<std::string, Layer> layers_;
  std::string failure_;
};

// Converts an engine's message about an image to an error whose code says whether a retry can help.
core::Error image_error(std::string text, core::Errc code = core::Errc::rejected);

}  // namespace agent::client::docker
