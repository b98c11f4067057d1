// SPDX-License-Identifier: MPL-2.0
// Shared by the commands about access control: how ACL objects are decoded and shown.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/call.h"
#include "core/model/access/acl.h"

namespace cli {

template <class T>
struct Indexed : T {  // with the indexes at which it was created and changed
  std::uint64_t create_index = 0, modify_index = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    T::fields(visit);
    visit("CreateIndex", &Indexed::create_index);
    visit("ModifyIndex", &Indexed::modify_index);
  }
};

struct ShownToken : Indexed<core::model::AclToken> {
  std::string secret_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    Indexed::fields(visit);
    visit("SecretID", &ShownToken::secret_id);
  }
};

// "2026-12-24 01:02:03 +0000 UTC", as Go prints times; "<none>" if it is not set.
std::string go_time(const core::Timestamp& time);
// Shows the token in `answer`, as data if -json or -t was given.
core::Result<int> show_token(const Call& call, std::string_view failing, const core::json::Value& answer);

}  // namespace cli
