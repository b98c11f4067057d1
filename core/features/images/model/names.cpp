// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/model/names.h"

#include <algorithm>

#include "core/base/limits/images.h"
#include "core/base/text/ascii.h"
#include "core/model/job/containers.h"
#include "core/model/job/task.h"

namespace core::model {
namespace {

bool is_image_word(std::string_view text, std::string_view more, bool capitals) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (capitals && c >= 'A' && c <= 'Z') ||
           more.find(c) != more.npos;
  });
}

std::string_view without_image_scheme(std::string_view text) {
  for (const std::string_view scheme : {"https://", "http://", "docker://"})
    if (text.starts_with(scheme)) return text.substr(scheme.size());
  return text;
}

// As in Docker, the first part is a registry if it has a dot or a port, or is "localhost".
std::string_view host_in_image(std::string_view image) {
  const auto first = image.substr(0, image.find('/') == image.npos ? 0 : image.find('/'));
  return first == "localhost" || first.find_first_of(".:") != first.npos ? first : std::string_view();
}

std::string usual_registry(std::string_view host) {
  auto name = ascii::lower(host);
  return name.empty() || name == "index.docker.io" || name == "registry-1.docker.io" ? "docker.io" : name;
}

// A variable's path cannot have these characters of a registry's name. Each is escaped as "_" and the
// matching letter.
constexpr std::string_view kHostMarks = ".:[]", kPathMarks = "dpoc";

}  // namespace

Result<std::string> pushed_name(std::string_view text) {
  const auto bad = [whole = text](const std::string& why) {
    return invalid(quoted(whole.substr(0, 300)) + " is not a valid image name: " + why);
  };
  if (text.size() > limits::kPushedNameBytesMax) return bad("it is too long");
  if (text.find('@') != text.npos) return bad("it must not have a digest");
  text = without_image_scheme(text);
  const auto host = host_in_image(text);
  auto path = text.substr(host.empty() ? 0 : host.size() + 1);
  const auto colon = path.find(':');
  const auto tag = colon == path.npos ? std::string_view("latest") : path.substr(colon + 1);
  path = path.substr(0, colon);
  if (!host.empty() && !is_image_word(host, ".-:[]", true)) return bad("its registry is not a host name");
  if (!is_image_word(path, "._-/", false) || !is_image_word(path.substr(0, 1), "", false) ||
      path.ends_with('/') || path.find("//") != path.npos || path.find("..") != path.npos)
    return bad("use lower-case letters, digits and . _ - /");
  if (!is_image_word(tag, "._-", true)) return bad("its tag may have letters, digits and . _ -");
  const auto registry = usual_registry(host);
  const bool local = registry == "docker.io" || registry == "localhost";
  if (local && path.starts_with("library/")) path.remove_prefix(8);
  return (local ? "" : registry + "/") + std::string(path) + ":" + std::string(tag);
}

std::string image_option(const Task& task) {
  const auto text = [&](const char* name) {
    const auto found = task.config.find(name);
    const auto value = from_json<std::string>(found == task.config.end() ? "" : found->second.text);
    return value.ok() ? *value : "";
  };
  return is_container_driver(task.driver) && text("load").empty() ? text("image") : "";
}

std::string registry_of_image(std::string_view image) {
  return usual_registry(host_in_image(without_image_scheme(image)));
}

Result<std::string> registry_name(std::string_view text) {
  const auto rest = without_image_scheme(text);
  const auto host = rest.substr(0, rest.find('/'));
  if (!is_image_word(host, ".-:[]", true) || host_in_image(std::string(host) + "/").empty())
    return invalid(quoted(text.substr(0, 300)) +
                   " is not a registry: give its host name, such as ghcr.io or registry.example:5000");
  return usual_registry(host);
}

std::string registry_login_path(std::string_view registry) {
  std::string out(kRegistryLogins);
  for (const char c : registry) {
    const auto mark = kHostMarks.find(c);
    if (mark != kHostMarks.npos) out += '_';
    out += mark == kHostMarks.npos ? c : kPathMarks[mark];
  }
  return out;
}

std::string registry_in_path(std::string_view path) {
  std::string out;
  for (auto i = kRegistryLogins.size(); i < path.size(); ++i) {
    const auto mark = path[i] == '_' && i + 1 < path.size() ? kPathMarks.find(path[i + 1]) : path.npos;
    out += mark == path.npos ? path[i] : kHostMarks[mark];
    if (mark != path.npos) ++i;
  }
  return out;
}

}  // namespace core::model
