// SPDX-License-Identifier: MPL-2.0
// Which records may be deleted.
#include <catch2/catch.hpp>

#include "core/model/settings/name_space.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/commands/commands.h"
#include "tests/support/csi_scene.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

struct Registry {
  test::MemoryState state;
  Rng rng{1};
  UuidSeries ids{0};
  server::Setting setting{.view = state,
                          .rng = rng,
                          .eval_ids = ids,
                          .now = WallTime{1'800'000'000'000'000'000},
                          .region = "global"};

  void apply(Fact fact) { state.apply({{.index = Index{state.index().value + 1}, .fact = std::move(fact)}}); }
  void add_namespace(const std::string& name) {
    Namespace made;
    made.name = name;
    apply(RecordChanged{std::make_shared<const Record>(to_record(made))});
  }
  // Why the namespace is not deleted; empty if it is.
  std::string refusal(const std::string& ns) {
    const auto prepared = server::prepare(
        server::ChangeRecords{{.only_if = {}, .records = {}, .removed = {{RecordKind::name_space, ns}}}},
        setting);
    return prepared.ok() ? "" : prepared.error().detail;
  }
};

}  // namespace

TEST_CASE("a namespace that still has volumes or variables is not deleted", "[server][records]") {
  Registry registry;
  CHECK(registry.refusal("apps") == "namespace not found");
  registry.add_namespace("apps");
  registry.add_namespace("other");
  CHECK(registry.refusal("apps") == "");
  auto volume = test::csi_volume("data");
  volume.ns = "apps";
  registry.apply(RecordChanged{std::make_shared<const Record>(to_record(volume))});
  CHECK(registry.refusal("apps") == "namespace \"apps\" has volumes associated with it in regions: [global]");
  CHECK(registry.refusal("other") == "");

  auto variable = std::make_shared<Variable>();
  variable->key = {"other", "nomad/jobs"};
  registry.apply(VariableChanged{variable});
  CHECK(registry.refusal("other") ==
        "namespace \"other\" has variables associated with it in regions: [global]");
}
