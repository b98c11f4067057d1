// SPDX-License-Identifier: MPL-2.0
// The combined rights of a set of policies.
//
// A rule with the exact name of a namespace, pool or path overrides all rules with '*'. Without one, the
// closest match applies: the pattern whose '*' match the fewest characters, and among equally close ones the
// last in byte order. For a variable, the patterns of namespace and path count together as one. Rules with
// the same name in several policies are combined, and a denial in one cancels the others, except for paths of
// variables. All of this is Nomad's matching.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/acl/policy.h"
#include "core/model/access/workload.h"

namespace core::acl {

enum class Level : std::uint8_t { none, list, read, write };
enum class PoolAct : std::uint8_t { read, write, remove };

// One step of the decision whether a variable may be listed.
struct ListingRule {
  std::string ns, path;
  bool patterns = false;  // '*' in both matches any text
  bool allows = false;
};

class Rights {
 public:
  // The rights of a management token: everything.
  static Rights management();
  // The rights of a task without a policy: to read its own variables, and services.
  static Rights of_task(model::Workload task);
  void add(const Policy& policy);

  bool manages() const { return manages_; }
  bool is_of_task() const { return task_.has_value(); }
  // Whether at least one of the capabilities is allowed in the namespace.
  bool may(std::string_view ns, Capabilities any_of) const;
  // Whether at least one is allowed in some namespace, whether that exists or not.
  bool may_somewhere(Capabilities any_of) const;
  bool pool(std::string_view name, PoolAct act) const;
  // Whether anything is allowed for some node pool.
  bool has_pool_rule() const;
  // Whether a job may mount the host volume of that name.
  bool volume(std::string_view name, bool read_only) const;
  // Whether the act is allowed for the variable at `path`. To list variables, `path` may be a prefix.
  // Secrets that the servers keep as variables are only for management tokens.
  bool variable(std::string_view ns, std::string_view path, VariableAct act) const;
  // The same decision for VariableAct::list, for those who apply it elsewhere: the first rule that matches a
  // variable decides, and without one it is denied. REQUIRES: !manages().
  std::vector<ListingRule> listing_rules() const;
  // Whether a policy has a rule for variables of the namespace; "*": of any.
  bool has_variable_rule(std::string_view ns) const;

  bool agent(Level wanted) const { return manages_ || agent_.allows(wanted); }
  bool node(Level wanted) const { return manages_ || node_.allows(wanted); }
  bool operators(Level wanted) const { return manages_ || operator_.allows(wanted); }
  bool operators(OperatorAct act) const;
  bool quota(Level wanted) const { return manages_ || quota_.allows(wanted); }
  bool plugin(Level wanted) const { return manages_ || plugin_.allows(wanted); }

 private:
  struct Weighed {
    Level level = Level::none;
    bool denied = false;
    void add(std::string_view policy);
    bool allows(Level wanted) const { return !denied && level >= wanted; }
  };
  using Rules = std::map<std::string, Capabilities, std::less<>>;

  bool manages_ = false;
  std::optional<model::Workload> task_;
  Rules namespaces_, pools_, volumes_;
  Rules variables_;  // by namespace and path, with a zero byte between them
  Capabilities operator_acts_ = 0;
  Weighed agent_, node_, operator_, quota_, plugin_;
};

// Takes from a list of variables, as the API has it, those that the rights do not allow to list.
Result<std::string> listable_variables(const Rights& rights, std::string_view json);

}  // namespace core::acl
