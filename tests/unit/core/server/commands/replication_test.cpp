// SPDX-License-Identifier: MPL-2.0
#include "core/server/commands/replication.h"

#include <catch2/catch.hpp>

#include "core/model/access/acl.h"
#include "core/model/cluster/cluster.h"
#include "core/model/settings/name_space.h"

namespace {

namespace model = core::model;
using model::RecordKind;

model::Record token(const std::string& accessor, bool global) {
  model::AclToken out;
  out.accessor_id = accessor;
  out.global = global;
  return to_record(out);
}
model::Record policy(const std::string& name, const std::string& rules = "") {
  return to_record(
      model::AclPolicy{.name = name, .description = {}, .rules = rules, .tasks = {}, .hash = {}});
}
model::Record name_space(const std::string& name) {
  model::Namespace out;
  out.name = name;
  return to_record(out);
}

// "+name" for each record that is written, "-name" for each that is removed, ";" after each command.
std::string told(const std::vector<core::server::ChangeRecords>& commands) {
  std::string out;
  for (const auto& command : commands) {
    CHECK(command.copied);
    for (const auto& record : command.change.records) out += "+" + record.name;
    for (const auto& record : command.change.removed) out += "-" + record.name;
    out += ";";
  }
  return out;
}

}  // namespace

TEST_CASE("regions share global tokens with their secrets, and no local or one-time ones", "[replication]") {
  model::Cluster cluster;
  for (const auto& record :
       {token("far", true), token("near", false), model::secret_record("of-far", "far"),
        model::secret_record("of-near", "near"), model::secret_record("one-time/x", "far"), policy("p")})
    cluster.apply({{.index = core::Index{1},
                    .fact = model::RecordChanged{std::make_shared<const model::Record>(record)}}});
  CHECK(told(core::server::changes_towards({}, core::server::replicated_records(*cluster.snapshot()))) ==
        "+p+far+of-far;");
}

TEST_CASE("a region first revokes, then writes what differs, then removes namespaces one by one",
          "[replication]") {
  const std::vector own{name_space("default"), name_space("a"), name_space("b"), policy("same"),
                        policy("other"),       policy("gone"),  token("t", true)};
  CHECK(told(core::server::changes_towards(own, own)).empty());
  CHECK(told(core::server::changes_towards(own, {policy("same"), policy("other", "x"), policy("new")})) ==
        "-gone-t;+other+new;-a;-b;");
}

TEST_CASE("large records are copied in several commands", "[replication]") {
  const std::string rules(200'000, ' ');
  CHECK(told(core::server::changes_towards(
            {}, {policy("a", rules), policy("b", rules), policy("c", rules)})) == "+a+b;+c;");
}
