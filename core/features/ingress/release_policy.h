// SPDX-License-Identifier: MPL-2.0
// The tags with which an owner says how the releases of a routed service are checked (release/README.md).
#pragma once

#include <array>
#include <set>
#include <string>
#include <string_view>

#include "core/model/job/job.h"

namespace core::ingress {

inline constexpr std::string_view kReleaseTags = "nomad.release.";

// In the order of precedence, if the services of a group differ.
enum class ReleaseCheck { on, off, strict };
constexpr std::array<std::string_view, 3> words(ReleaseCheck) { return {"on", "off", "strict"}; }

struct ReleasePolicy {
  ReleaseCheck check = ReleaseCheck::on;
  std::set<std::string> paths = {};  // as a visitor would request them
};

// Ignores a tag that does not begin with kReleaseTags. The error does not repeat the tag.
Status read_release_tag(std::string_view tag, ReleasePolicy& out);
// Leaves out faulty tags, which a leader of an earlier release has accepted.
ReleasePolicy release_policy(const model::TaskGroup& group);
// Refuses faulty tags, and warns of those in a group that the ingress does not route.
Status check_release_tags(const model::Job& job, std::vector<std::string>& warnings);

std::vector<const model::Service*> all_services(const model::TaskGroup& group);

}  // namespace core::ingress
