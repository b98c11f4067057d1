// SPDX-License-Identifier: MPL-2.0
#include <format>

#include "core/oci/tar.h"

#include <catch2/catch.hpp>

#include "core/oci/challenge.h"
#include "core/oci/manifest.h"
#include "tests/support/printers.h"

using namespace core::oci;
using namespace std::chrono_literals;

namespace {

std::string tar_member(const std::string& name, char type, std::string content, bool padded = true) {
  std::string header(512, '\0');
  const auto put = [&](std::size_t at, const std::string& text) { header.replace(at, text.size(), text); };
  put(0, name);
  put(124, std::format("{:o}", content.size()));
  put(148, std::string(8, ' ') + type);
  unsigned sum = 0;
  for (const char c : header) sum += static_cast<unsigned char>(c);
  put(148, std::format("{:06o}", sum) + '\0');
  if (padded) content.resize((content.size() + 511) / 512 * 512);
  return header + content;
}

std::string pax_member(const std::vector<std::string>& records) {
  std::string text;
  for (const auto& record : records) text += std::format("{} {}\n", record.size() + 4, record);
  return tar_member("pax", 'x', text);
}

// "name=content;" for each entry, with dots for holes. The archive comes in pieces of seven bytes.
std::string tar_listing(const std::string& archive) {
  TarReader reader([rest = std::string_view(archive)]() mutable -> core::Result<std::string_view> {
    const auto piece = rest.substr(0, 7);
    rest.remove_prefix(piece.size());
    return piece;
  });
  for (std::string out;;) {
    const auto entry = reader.next();
    if (!entry.ok()) return out + "damaged";
    if (!*entry) return out;
    std::string content((*entry)->size, '.');
    for (const auto& extent : (*entry)->extents)
      for (auto at = extent.offset; at < extent.offset + extent.size; ++at) {
        const auto byte = reader.content(1);
        if (!byte.ok()) return out + "damaged";
        content[at] = byte->front();
      }
    out += (*entry)->name + "=" + content + ";";
  }
}

}  // namespace

TEST_CASE("an archive may end after the last byte of a file, but not before", "[oci]") {
  CHECK(tar_listing("").empty());
  const auto archive = tar_member("a", '0', "one") + tar_member("b", '0', "two", false);
  CHECK(tar_listing(archive) == "a=one;b=two;");
  CHECK(tar_listing(archive + std::string(509 + 512, '\0')) == "a=one;b=two;");
  CHECK(tar_listing(archive.substr(0, archive.size() - 1)) == "a=one;damaged");
  CHECK(tar_listing("c" + archive.substr(1)) == "damaged");
}

TEST_CASE("the names of an archive keep their bytes", "[oci]") {
  CHECK(tar_listing(pax_member({"path=cafe\xcc\x81\xff"}) + tar_member("x", '0', "1") +
                    tar_member("", 'L', "long") + tar_member("y", '0', "2") +
                    tar_member("", 'g', "13 path=none\n") + tar_member("z", '0', "3")) ==
        "cafe\xcc\x81\xff=1;long=2;z=3;");
}

TEST_CASE("sparse files have their holes", "[oci]") {
  CHECK(tar_listing(pax_member({"GNU.sparse.size=6", "GNU.sparse.map=1,1,3,2"}) +
                    tar_member("a", '0', "xyz")) == "a=.x.yz.;");
  std::string map = "1\n2\n1\n";
  map.resize(512);
  CHECK(tar_listing(pax_member({"GNU.sparse.major=1", "GNU.sparse.realsize=4", "GNU.sparse.name=b"}) +
                    tar_member("a", '0', map + "x")) == "b=..x.;");
  CHECK(tar_listing(pax_member({"GNU.sparse.size=2", "GNU.sparse.map=1,3"}) + tar_member("a", '0', "xyz")) ==
        "damaged");
}

TEST_CASE("a token is preferred among challenges, and asked for with all scopes", "[oci]") {
  const auto challenge =
      parse_challenge(R"(Negotiate,Basic realm="a \"b\", c", bearer Realm = "https://t" , scope="one two")");
  CHECK(challenge.parameters.at("realm") == "https://t");
  CHECK(token_scopes(challenge, "r") == Texts{"one", "two", "repository:r:pull"});
  CHECK(parse_challenge("Negotiate abc==, Basic realm=r").scheme == "basic");
}

TEST_CASE("passing errors of a registry are retried a few times", "[oci]") {
  CHECK(wait_before_retry(502, "", 1) == core::Duration(200ms));
  CHECK(wait_before_retry(429, "2", 0) == core::Duration(2s));
  CHECK_FALSE(wait_before_retry(429, "3600", 0).has_value());
  CHECK_FALSE(wait_before_retry(503, "", 5).has_value());
  CHECK_FALSE(wait_before_retry(404, "", 0).has_value());
}

TEST_CASE("the entry of an index that fits best is chosen", "[oci]") {
  Manifest index;
  const auto best_with = [&](const std::string& name, const std::optional<Platform>& platform) {
    index.manifests.push_back({"", name, 0, platform});
    return choose_manifest(index, "amd64").value().digest;
  };
  CHECK(best_with("any", std::nullopt) == "any");
  CHECK(best_with("old", Platform{"linux", "386", ""}) == "old");
  CHECK(best_with("v3", Platform{"linux", "amd64", "v3"}) == "v3");
  CHECK(best_with("windows", Platform{"windows", "amd64", ""}) == "v3");
  CHECK(best_with("plain", Platform{"linux", "x86_64", ""}) == "plain");
}
