// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/job/containers.h"
#include "core/oci/challenge.h"
#include "core/oci/collection.h"
#include "core/oci/users.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::oci;
using namespace std::chrono_literals;

namespace {

bool mentions(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

std::string pointer_to(const std::string& document, const std::string& more = "") {
  return R"({"digest":")" + digest_of(document) + "\"" + more + "}";
}

}  // namespace

TEST_CASE("an image is found through its index, and each document is verified", "[oci]") {
  const std::string config = R"({"os":"linux","architecture":"arm64","config":{"Cmd":["sh"],"Env":null}})";
  const auto manifest = R"({"config":)" + pointer_to(config) + R"(,"layers":[)" +
                        pointer_to("x", R"(,"mediaType":"tar+gzip")") + "]}";
  const auto index =
      R"({"manifests":[)" + pointer_to("other", R"(,"platform":{"os":"linux","architecture":"s390x"})") +
      "," + pointer_to(manifest, R"(,"platform":{"os":"linux","architecture":"arm64","variant":"v8"})") +
      "]}";
  std::map<std::string, std::string> all{
      {"1", index}, {digest_of(manifest), manifest}, {digest_of(config), config}};
  const auto resolve = [&](const char* architecture) {
    return resolve_image("1", architecture,
                         [&](bool, const std::string& name) { return Result<std::string>(all[name]); });
  };
  const auto image = resolve("arm64");
  REQUIRE(image.ok());
  CHECK(image->digest == digest_of(index));
  CHECK(image->layers.at(0).digest == digest_of("x"));
  CHECK(image->config.cmd == Texts{"sh"});
  CHECK(resolve("amd64").error().detail ==
        "there is no image for linux/amd64, only for linux/arm64, linux/s390x");
  for (const auto& document : {config, manifest}) {
    all[digest_of(document)] += " ";
    CHECK(resolve("arm64").error().code == Errc::corrupt);
  }
}

TEST_CASE("a manifest cannot name a path for a digest", "[oci]") {
  CHECK(parse_manifest(R"({"config":{"digest":"sha256:../../../etc/passwd"}})").error().code ==
        Errc::invalid);
  CHECK(parse_manifest(R"({"schemaVersion":1,"fsLayers":[]})").error().code == Errc::unsupported);
  CHECK_FALSE(is_digest("sha256:" + std::string(64, 'A')));
}

TEST_CASE("a challenge keeps commas in quotes, and an error tells nothing of another server's page",
          "[oci]") {
  const auto challenge =
      parse_challenge(R"(Bearer realm="https://auth.example/token",scope="repository:a:pull,push")");
  CHECK(challenge.scheme == "bearer");
  CHECK(challenge.parameters.at("scope") == "repository:a:pull,push");
  CHECK(registry_error(429, "", "60").code == Errc::busy);
  CHECK_FALSE(mentions(registry_error(500, "a secret", "").detail, "secret"));
}

TEST_CASE("users and groups are those of the image", "[oci]") {
  const UserFiles files{"root:x:0:0::/:\napp:x:70:71::/:\n", "app:x:71:\nmail:x:8:other,app\n"};
  using Ids = std::vector<std::uint32_t>;
  CHECK(resolve_user("app", {}, files)->groups == Ids{8, 71});
  CHECK(resolve_user("70", {"5"}, files)->groups == Ids{5, 8, 71});
  CHECK(resolve_user("app:mail", {}, files)->groups == Ids{8});
  CHECK(resolve_user("1234", {}, files)->gid == 0);
  for (const char* wrong : {"nobody", "app:none", "4294967295", "-1"})
    CHECK_FALSE(resolve_user(wrong, {}, files).ok());
}

TEST_CASE("unused images go when they are old, and the oldest when the disk is short", "[oci]") {
  const WallTime now{1'000'000'000'000};
  const std::vector<ListedImage> all{{"new", "", 0, {now + -1s}, false},
                                     {"old", "", 0, {now + -60s}, false},
                                     {"used", "", 0, {now + -99s}, true}};
  const auto removed = [&](Duration delay, bool disk_short) {
    std::string names;
    for (const auto& image : images_to_remove(all, now, delay, disk_short)) names += image.name + " ";
    return names;
  };
  CHECK(removed(30s, false) == "old ");
  CHECK(removed(90s, false).empty());
  CHECK(removed(90s, true) == "old ");
  CHECK(removed({}, false) == "old new ");
}

TEST_CASE("options that only an engine has are named", "[oci]") {
  const auto option = [](const char* name, const char* value) {
    return model::engine_only_option({{name, {value}}});
  };
  CHECK(option("logging", R"([{"type":"fluentd"}])") == "logging type \"fluentd\"");
  CHECK(option("network_mode", R"("backend")") == "network_mode \"backend\"");
  CHECK(option("mount", R"([{"volume_options":[{"driver_config":[{"name":"nfs"}]}]}])") ==
        "mount volume_options driver_config name \"nfs\"");
  CHECK(option("logging", R"([{"type":"json-file"}])").empty());
  CHECK(option("network_mode", R"("${meta.network}")").empty());
}
