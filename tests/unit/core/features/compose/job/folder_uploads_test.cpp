// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/decisions/folder_uploads.h"

#include <catch2/catch.hpp>

using core::compose::FolderState;
using core::compose::FolderUpload;

namespace {

FolderState registered_folder() {
  FolderState state;
  state.revision = "one";
  return state;
}

}  // namespace

TEST_CASE("only changed source gives a folder a new content", "[compose][volume]") {
  auto state = registered_folder();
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
  auto state = registered_folder();
  state.is_file = true;
  CHECK(choose_upload(state) == FolderUpload::all);
  state.plan.data = {"./app.db"};
  CHECK(choose_upload(state) == FolderUpload::stored);
  state.revision.clear();
  CHECK(choose_upload(state) == FolderUpload::none);
}

TEST_CASE("a file that the checkout lacks goes only if git has recorded its deletion", "[compose][volume]") {
  using Paths = std::vector<std::string>;
  core::model::SeedPlan plan;
  plan.remove = {"./stale"};
  plan.kept = {"./old/orders", "./old/page"};
  core::compose::accept_deletions({"./other"}, plan);
  CHECK_FALSE(plan.changes_source);
  core::compose::accept_deletions({"./old/page"}, plan);
  CHECK(plan.changes_source);
  CHECK(plan.remove == Paths{"./old/page", "./stale"});
  CHECK(plan.kept == Paths{"./old/orders"});
}
