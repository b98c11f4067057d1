// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/images/image_name.h"

#include <sys/utsname.h>

#include "core/base/digests/digest.h"

namespace agent::client::docker {
namespace {

// Begins with kLoadedPrefix, so that no other task finds the image by its id.
constexpr std::string_view kPushedPrefix = "archive.invalid/pushed/";

}  // namespace

std::string ImageName::text() const {
  return digest.empty() ? repository + ":" + tag : repository + "@" + digest;
}

// As in Docker, the first part is a registry if it contains a dot or a port, or is "localhost". Otherwise it
// is a user or organisation on Docker Hub.
std::string ImageName::registry() const {
  const auto slash = repository.find('/');
  const auto first = repository.substr(0, slash == std::string::npos ? 0 : slash);
  if (first == "index.docker.io" || first == "registry-1.docker.io") return "docker.io";
  return first == "localhost" || first.find_first_of(".:") != std::string::npos ? first : "docker.io";
}

core::Result<ImageName> parse_image_name(std::string_view text) {
  const auto whole = text;
  for (const std::string_view scheme : {"https://", "docker://"})
    if (text.starts_with(scheme)) text.remove_prefix(scheme.size());
  ImageName out;
  if (const auto at = text.find('@'); at != std::string_view::npos) {
    out.digest = text.substr(at + 1);
    text = text.substr(0, at);
  }
  const auto colon = text.rfind(':');
  if (colon != std::string_view::npos && text.find('/', colon) == std::string_view::npos) {
    out.tag = text.substr(colon + 1);
    text = text.substr(0, colon);
  }
  out.repository = text;
  if (!out.digest.empty())
    out.tag.clear();
  else if (out.tag.empty())
    out.tag = "latest";
  if (text.empty() || text.find_first_of(" \t\n?&#") != std::string_view::npos)
    return core::invalid("image " + core::quoted(whole) + " is not a valid image name");
  return out;
}

ImageName name_of_pushed(const ImageName& written, const std::string& ns, const std::string& digest) {
  auto title = written.repository.substr(written.repository.rfind('/') + 1, 64);
  std::erase_if(title, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); });
  return {std::string(kPushedPrefix) + (title.empty() ? "image" : title),
          core::hex(core::sha256(ns + " " + digest)).substr(0, 40), ""};
}

bool is_name_of_pushed(const ImageName& name) { return name.repository.starts_with(kPushedPrefix); }

std::string architecture() {
  utsname system{};
  ::uname(&system);
  const std::string machine = system.machine;
  return machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : machine;
}

std::string repository_of(const ImageName& name) {
  const auto slash = name.repository.find('/');
  const auto first = name.repository.substr(0, slash == std::string::npos ? 0 : slash);
  const bool is_host = first == "localhost" || first.find_first_of(".:") != std::string::npos;
  const auto path = name.repository.substr(is_host ? slash + 1 : 0);
  return name.registry() == "docker.io" && path.find('/') == std::string::npos ? "library/" + path : path;
}

std::string full_name(const ImageName& name) {
  return name.registry() + "/" + repository_of(name) + name.text().substr(name.repository.size());
}

}  // namespace agent::client::docker
