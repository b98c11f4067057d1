// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/folder_uploads.h"

#include <catch2/catch.hpp>

using core::compose::FolderState;
using core::compose::FolderUpload;
using core::model::SeedTrait;

namespace {

FolderState registered_folder(bool knows_data) {
  FolderState state;
  state.plan.knows_data = knows_data;
  state.revision = "one";
  return state;
}

}  // namespace

TEST_CASE("only changed source gives a folder a new content", "[compose][volume]") {
  auto state = registered_folder(true);
  state.plan.changed_data = {"./rows"};
  state.plan.revisions = {"one"};
  CHECK(choose_upload(state) == FolderUpload::stored);
  SECTION("or a registered content that has not seeded the volume") { state.revision = "two"; }
  SECTION("or an edit") { state.plan.changes_source = true; }
  SECTION("or a content of an earlier release that was never deployed") {
    state.plan.revisions = {""};
    state.is_stable = true;
    CHECK(choose_upload(state) == FolderUpload::stored);
    state.is_stable = false;
  }
  CHECK(choose_upload(state) == FolderUpload::source);
}

TEST_CASE("a single file that is data is not submitted again", "[compose][volume]") {
  auto state = registered_folder(true);
  state.is_file = true;
  CHECK(choose_upload(state) == FolderUpload::all);
  state.plan.data = {"./app.db"};
  CHECK(choose_upload(state) == FolderUpload::stored);
  state.revision.clear();
  CHECK(choose_upload(state) == FolderUpload::none);
}

TEST_CASE("a node of release 0.5 gets no content that costs it data", "[compose][volume]") {
  core::model::Seed seed;
  seed.traits = {{"./app.db", SeedTrait::kDatabase}, {"./dist", SeedTrait::kIgnored}};
  const auto upload = [&](std::vector<std::string> write, std::vector<std::string> remove) {
    auto state = registered_folder(false);
    state.plan.write = std::move(write);
    state.plan.remove = std::move(remove);
    core::compose::sort_old_plan(seed, state.plan);
    core::compose::accept_deletions({"./old/page"}, state.plan);
    return choose_upload(state);
  };
  CHECK(upload({"./dist", "./index"}, {"./old", "./old/page"}) == FolderUpload::all);
  CHECK(upload({"./app.db"}, {"./orders"}) == FolderUpload::stored);
  CHECK(upload({"./app.db", "./index"}, {}) == FolderUpload::unsafe);
  CHECK(upload({}, {"./old", "./old/orders", "./old/page"}) == FolderUpload::unsafe);
}
