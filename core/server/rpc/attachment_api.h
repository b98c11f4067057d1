// SPDX-License-Identifier: MPL-2.0
// A node asks for the attachments of a task that it is about to start. The answer is the JSON of
// model::AttachmentContents.
#pragma once

#include <string>

#include "core/base/fields.h"
#include "core/model/caller.h"

namespace core::server {

struct FetchAttachments {
  static constexpr const char* kName = "Alloc.FetchAttachments";
  static constexpr std::uint16_t kMethod = 190;
  static constexpr auto kCaller = model::Caller::node;
  NodeId node;
  std::string secret_id;
  AllocId alloc;
  std::string task;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &FetchAttachments::node);
    visit("SecretID", &FetchAttachments::secret_id);
    visit("AllocID", &FetchAttachments::alloc);
    visit("Task", &FetchAttachments::task);
  }
};

}  // namespace core::server
