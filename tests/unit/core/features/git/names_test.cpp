// SPDX-License-Identifier: MPL-2.0
#include "core/features/git/model/names.h"

#include <catch2/catch.hpp>

#include "core/features/git/credentials.h"

using namespace core::git;

TEST_CASE("a repository's URL names a server, and has no login", "[git]") {
  CHECK(*transport_of("git@example.com:ann/shop.git") == Transport::ssh);
  CHECK(*transport_of("ssh://git@example.com:2222/shop") == Transport::ssh);
  CHECK(*transport_of("https://example.com/ann/shop") == Transport::https);
  for (const auto* url :
       {"", "/srv/shop.git", "./a:b", "file:///srv/shop", "ext::sh -c id", "ext::id", "-oProxyCommand=id:x",
        "ssh://-oProxyCommand=id/x", "https://ann:token@example.com/shop", "https://token@example.com/shop",
        "ssh://ann:secret@example.com/shop", "https://example.com", "https://example.com/a\nb"}) {
    INFO(url);
    CHECK_FALSE(transport_of(url).ok());
  }
  CHECK(name_after_url("git@example.com:ann/My_Shop.git/") == "my-shop");
}

TEST_CASE("the names of a preview cannot be those of a repository or of another preview's second host",
          "[git]") {
  CHECK(label_of("Feature/New--Cart!", false) == "feature-new-cart");
  CHECK(label_of("a/b", true) != label_of("a-b", true));
  CHECK(label_of("修正", false).starts_with("branch-"));
  CHECK(label_of(std::string(39, 'a') + "/b", false) == std::string(39, 'a'));
  CHECK(label_of(std::string(200, 'a'), true).size() == 40);
  CHECK_FALSE(check_name(preview_name("shop", "fix")).ok());
  CHECK(preview_host({.label = "fix", .domain = "p.example.com"}, 1) == "fix--2.p.example.com");
}

TEST_CASE("patterns choose branches", "[git]") {
  CHECK(matches_patterns("feature/*,fix-*-now", "feature/a/b"));
  CHECK(matches_patterns("feature/*,fix-*-now", "fix--now"));
  CHECK_FALSE(matches_patterns("feature/*,fix-*-now", "fix-now"));
  CHECK_FALSE(matches_patterns("fix", "fixed"));
}

TEST_CASE("a subject is cut between characters, and has no control characters", "[git]") {
  CHECK(one_line("a\x1b[2Jb\n", 20) == "a [2Jb");
  CHECK(one_line("größe", 3) == "gr");
}

// By `openssl passwd -apr1`, `ssh-keygen -y`, and from GitHub's documentation of webhooks. Of the key, only
// its public end is here.
TEST_CASE("credentials have the forms of other programs", "[git]") {
  CHECK(apr1_hash("0123456789abcdef01234567", "a1b2c3d4") == "$apr1$a1b2c3d4$b6OzUonuG44Nt4/2GZf661");
  CHECK(*ssh_public_key("-----BEGIN-----\noUQDQgAE98F0yivPGFOXEgnOsKQ9YyJptmNPgUqcmQN4qEJ3gu8MV68+"
                        "ufmXujp3OjsyNyJHKSr3sKFmSmBptukALFc35w==\n-----END-----\n",
                        "ann") ==
        "ecdsa-sha2-nistp256 "
        "AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBPfBdMorzxhTlxIJzrCkPWMiabZjT4FKnJkDeKhCd4LvDFev"
        "Prn5l7o6dzo7MjciRykq97ChZkpgabbpACxXN+c= ann");
  CHECK_FALSE(ssh_public_key("AAAA", "ann").ok());
  CHECK(webhook_signature("It's a Secret to Everybody", "Hello, World!") ==
        "757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17");
}
