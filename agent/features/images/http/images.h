// SPDX-License-Identifier: MPL-2.0
// The handlers of this folder, for routes.cpp.
#pragma once

#include "agent/http/api.h"

namespace agent::http {

// pushed_images.cpp
void list_pushed_images(const Call& call);
core::Status read_pushed_image(const Call& call);
core::Status plan_image_push(const Call& call);
core::Status push_image(const Call& call);
core::Status delete_pushed_image(const Call& call);
void list_kept_images(const Call& call);
void read_image_budget(const Call& call);
core::Status set_image_budget(const Call& call);
// attachment_secret.cpp
core::Status read_attachment_secret(const Call& call);
// image_blobs.cpp
void find_missing_blobs(const Call& call);
void write_image_blob(const Call& call);
void read_image_blob(const Call& call);
// image_lookup.cpp
core::Status look_up_image(const Call& call);
void look_up_node_image(const Call& call);
// registry_logins.cpp
void list_registry_logins(const Call& call);
core::Status store_registry_login(const Call& call);
core::Status delete_registry_login(const Call& call);

// The namespace of the request. Errc::invalid for "*".
inline core::Result<std::string> one_namespace(const Call& call) {
  if (call.ns() == "*") return core::invalid("this request needs a specific namespace, not \"*\"");
  return call.ns();
}

}  // namespace agent::http
