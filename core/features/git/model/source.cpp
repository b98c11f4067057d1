// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/model/source.h"

#include <algorithm>
#include <utility>

namespace core::git {

const Head* Source::head(std::string_view branch) const {
  const auto found = std::ranges::find(heads, branch, &Head::branch);
  return found == heads.end() ? nullptr : &*found;
}

const Target* Source::target(std::string_view branch) const {
  if (production.branch == branch) return &production;
  const auto found =
      std::ranges::find_if(previews, [&](const Target& one) { return one.branch == branch && !one.ending; });
  return found == previews.end() ? nullptr : &*found;
}

Target* Source::target(std::string_view branch) {
  return const_cast<Target*>(std::as_const(*this).target(branch));
}

model::Record record_of(const Source& source) {
  const auto key = Source::kPlace.key(source.name);
  return {
      .kind = key.kind, .name = key.name, .doc = {to_json(source)}, .create_index = {}, .modify_index = {}};
}

std::string describe(const Commit& commit) {
  return commit.id.substr(0, kShortCommitDigits) + (commit.subject.empty() ? "" : " " + commit.subject);
}

}  // namespace core::git
