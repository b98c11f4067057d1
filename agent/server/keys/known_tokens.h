// SPDX-License-Identifier: MPL-2.0
// Remembers the identities of tokens, since looking one up parses all its policies. An identity is given out
// only for a state in which look_up() would find the same: its token, all roles and all policies are the
// records that they were. Other records, such as the health of jobs, change all the time and cost nothing.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/acl/identity.h"

namespace agent::server {

class KnownTokens {
 public:
  // Null if it has to be looked up. The caller checks whether it has expired.
  core::acl::IdentityPtr find(const core::model::StateView& view, std::string_view secret);
  // REQUIRES: `identity` was made from look_up(view, secret_digest).
  void add(const core::model::StateView& view, std::string_view secret, const std::string& secret_digest,
           core::acl::IdentityPtr identity);
  // The same object for as long as the roles and policies are the same.
  core::acl::IdentityPtr of_task(const core::model::StateView& view, const core::model::Workload& task);

 private:
  struct Known {
    core::acl::IdentityPtr identity;
    std::vector<core::model::RecordPtr> records;  // of the secret and the token; none for the anonymous
    std::uint64_t checked_in = 0;                 // the round in which they were last compared
  };
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>{}(text); }
  };
  void follow(const core::model::StateView& view);
  void make_room();

  std::unordered_map<std::string, Known, Hash, std::equal_to<>> tokens_;  // by secret
  std::map<core::model::Workload, core::acl::IdentityPtr> tasks_;
  std::vector<core::model::RecordPtr> rules_;  // all roles and policies
  core::Index records_index_;
  std::uint64_t round_ = 0;  // counts the changes of that index; 0: no state was seen yet
};

}  // namespace agent::server
