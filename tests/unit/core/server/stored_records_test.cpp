// SPDX-License-Identifier: MPL-2.0
#include "core/server/stored_records.h"

#include <catch2/catch.hpp>

#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"

using namespace core::model;

TEST_CASE("a stored record has its contents decoded, and an edited copy does not show the old ones",
          "[server][records]") {
  NodePool pool;
  pool.name = "gpu";
  const auto stored = core::server::stored_record(to_record(pool));
  REQUIRE(contents_of<NodePool>(*stored) != nullptr);
  CHECK(contents_of<NodePool>(*stored)->name == "gpu");

  auto copy = *stored;
  copy.doc.text = R"({"Name":"arm"})";
  CHECK(decode_record<NodePool>(copy).value().name == "arm");

  copy.doc.text = R"({"Name":5})";
  CHECK(decode_record<NodePool>(*core::server::stored_record(copy)).error().code == core::Errc::corrupt);
}
