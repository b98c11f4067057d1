// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release_policy.h"

#include <algorithm>

#include "core/base/limits/ingress.h"
#include "core/base/text/ascii.h"

namespace core::ingress {
namespace {

Status read_release_paths(std::string_view list, std::set<std::string>& out) {
  auto paths = out;
  for (const auto written : ascii::split(list, ',')) {
    const auto path = ascii::trim(written);
    const bool plain = std::ranges::all_of(path, [](char c) { return c > ' ' && c <= '~' && c != '#'; });
    if (!path.starts_with('/') || !plain || path.find("${") != path.npos)
      return invalid(quoted(path) + " is not a path such as /cart, without blanks or variables");
    if (path.size() > limits::kReleasePathBytesMax)
      return invalid("a path has more than " + std::to_string(limits::kReleasePathBytesMax) + " bytes");
    paths.emplace(path);
  }
  if (paths.size() > limits::kReleasePathsMax)
    return invalid("there are more than " + std::to_string(limits::kReleasePathsMax) + " paths");
  out = std::move(paths);
  return Unit{};
}

}  // namespace

std::vector<const model::Service*> all_services(const model::TaskGroup& group) {
  std::vector<const model::Service*> out;
  out.reserve(group.services.size());
  for (const auto& service : group.services) out.push_back(&service);
  for (const auto& task : group.tasks)
    for (const auto& service : task.services) out.push_back(&service);
  return out;
}

Status read_release_tag(std::string_view tag, ReleasePolicy& out) {
  if (!tag.starts_with(kReleaseTags)) return Unit{};
  tag.remove_prefix(kReleaseTags.size());
  const auto equals = std::min(tag.find('='), tag.size());
  const auto key = ascii::trim(tag.substr(0, equals));
  const auto value = ascii::trim(tag.substr(std::min(equals + 1, tag.size())));
  if (key == "paths") return read_release_paths(value, out.paths);
  if (key != "check") return invalid("the keys are nomad.release.check and nomad.release.paths");
  for (const auto check : {ReleaseCheck::on, ReleaseCheck::off, ReleaseCheck::strict})
    if (value == to_word(check)) {
      out.check = std::max(out.check, check);
      return Unit{};
    }
  return invalid("the value must be on, strict or off");
}

ReleasePolicy release_policy(const model::TaskGroup& group) {
  ReleasePolicy out;
  for (const auto* service : all_services(group))
    for (const auto& tag : service->tags) static_cast<void>(read_release_tag(tag, out));
  return out;
}

Status check_release_tags(const model::Job& job, std::vector<std::string>& warnings) {
  for (const auto& group : job.groups) {
    ReleasePolicy policy;
    bool tagged = false;
    for (const auto* service : all_services(group))
      for (const auto& tag : service->tags) {
        tagged |= tag.starts_with(kReleaseTags);
        if (const auto read = read_release_tag(tag, policy); !read.ok())
          return Error{Errc::rejected, "service " + quoted(service->name) + ": tag " +
                                           quoted(tag.substr(0, tag.find('='))) + ": " + read.error().detail};
      }
    if (tagged && !model::asks_for_ingress(group))
      warnings.push_back("The tags nomad.release.* of group " + quoted(group.name) +
                         " have no effect: the ingress routes none of its services");
  }
  return Unit{};
}

}  // namespace core::ingress
