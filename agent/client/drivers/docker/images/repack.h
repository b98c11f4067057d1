// SPDX-License-Identifier: MPL-2.0
// An engine gives the images in an archive every name that the archive claims, and so would let one job
// replace the images of others. The engine therefore gets a new archive, with only the wanted image's
// configuration and layers, under a name that is made from their digest. A child without rights reads the
// job's archive.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/images/image_name.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace agent::client::docker {

// The names of loaded images begin with a registry that cannot exist.
inline constexpr std::string_view kLoadedPrefix = "archive.invalid/";

struct Repacked {
  std::string name;
  std::shared_ptr<net::uv::Descriptor> file;  // without a path, and at its beginning
  std::size_t bytes = 0;
};

// The new archive takes space in `control_dir` while it is open. `done` may be called at once. Destroying the
// result ends the child.
std::unique_ptr<SetupStep> repack(net::uv::Loop& loop, int archive, const ImageName& name,
                                  const std::string& control_dir, net::uv::Done<Repacked> done);

// `nomad repack IMAGE`: the child.
int repack_main(const char* image);

}  // namespace agent::client::docker
