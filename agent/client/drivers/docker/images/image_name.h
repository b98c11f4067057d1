// SPDX-License-Identifier: MPL-2.0
// Parses image names such as "registry:5000/team/web:1.4", "web@sha256:..." and "web".
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace agent::client::docker {

struct ImageName {
  std::string repository;  // including the registry, as written
  std::string tag;         // "latest" if neither a tag nor a digest was given; empty with a digest
  std::string digest;      // "sha256:..."

  // "repository:tag" or "repository@digest".
  std::string text() const;
  // "docker.io" if the name has no registry.
  std::string registry() const;
};

core::Result<ImageName> parse_image_name(std::string_view text);
// The name that a pushed image has in a store or an engine. Its registry cannot exist.
ImageName name_of_pushed(const ImageName& written, const std::string& ns, const std::string& digest);
bool is_name_of_pushed(const ImageName& name);
// The name in its registry: "library/nginx".
std::string repository_of(const ImageName& name);
// "docker.io/library/nginx:1.25"
std::string full_name(const ImageName& name);
// This machine's architecture, as images name it: "amd64".
std::string architecture();

}  // namespace agent::client::docker
