// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/job.h"

#include <algorithm>

namespace core::model {

using core::encode;

void encode(json::Writer& w, const Volume& volume) {
  static const Volume kUsual;
  w.begin_object();
  Volume::fields([&](json::Name name, auto at, auto... level) {
    core::detail::encode_member(w, name, volume.*at, kUsual.*at,
                                sizeof...(level) > 0 ? Zeros::omit : Zeros::keep);
  });
  w.end_object();
}

const TaskGroup* Job::group(std::string_view group_name) const {
  for (const auto& group : groups)
    if (group.name == group_name) return &group;
  return nullptr;
}

bool Job::everywhere(std::string_view group_name) const {
  const auto* const found = group(group_name);
  return everywhere() || (found != nullptr && found->every_node);
}

bool Job::any_group_everywhere() const {
  return everywhere() || std::ranges::any_of(groups, &TaskGroup::every_node);
}

bool same_spec(const Job& a, const Job& b) {
  bool same = true;
  Job::spec_fields(
      [&](const char*, auto member, auto...) { same = same && core::detail::equal(a.*member, b.*member); });
  return same;
}

std::string job_to_api(const Job& job, Shape shape) {
  json::Writer w;
  w.begin_object();
  each_field(job, [&](std::string_view name, const auto& member) {
    w.key(name);
    if (name == "ConsulToken" || name == "VaultToken")
      w.string("");
    else
      encode(w, member);
  });
  w.key("ConsulNamespace");
  w.string("");
  w.key("VaultNamespace");
  w.string("");
  w.end_object();
  return shape == Shape::current ? w.take() : to_v0_1_2(w.view()).value();
}

}  // namespace core::model
