// SPDX-License-Identifier: MPL-2.0
// What drivers get from the cluster for the images of their tasks.
#pragma once

#include "agent/client/driver.h"
#include "core/model/image/content.h"
#include "net/uv/done.h"

namespace agent::client::images {

// A pushed image whose blobs are verified. They are files in `directory`, named by their hexadecimal digests.
struct Supplied {
  std::string directory;
  core::model::ImageContent content;
};

class Supply {
 public:
  virtual ~Supply() = default;
  // The blobs stay as long as the result lives; destroying it cancels the wait. The callbacks run in loop
  // turns of their own.
  virtual std::unique_ptr<SetupStep> get(const core::model::ImageKey& image,
                                         std::function<void(const std::string&)> progress,
                                         net::uv::Done<Supplied> done) = 0;
  // The copy that the cluster keeps of the registry image that a task of the allocation names so.
  // Errc::not_found if there is none.
  virtual void find_kept(const core::AllocId& alloc, const std::string& name,
                         net::uv::Done<core::model::ImageKey> done) = 0;
  // The login that the allocation's namespace has for the registry.
  virtual void login(const core::AllocId& alloc, const std::string& registry,
                     net::uv::Done<core::model::RegistryLogin> done) = 0;
};

}  // namespace agent::client::images
