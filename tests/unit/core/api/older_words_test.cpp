// SPDX-License-Identifier: MPL-2.0
#include "core/api/older_words.h"

#include <catch2/catch.hpp>

#include "core/features/machines/removal/stranded.h"
#include "core/health/problem.h"
#include "core/history/history_entry.h"
#include "core/model/node/condition.h"

using namespace core;

namespace {

std::string as_read_at(FeatureLevel level, std::string_view path, const std::string& json) {
  return api::with_known_words(path, level, json).value_or(json);
}

// How many of the enum's words reach a reader of this level, in an answer that has the word between `before`
// and `after`.
template <class E>
std::ptrdiff_t words_passed(FeatureLevel level, std::string_view path, const std::string& before,
                            const std::string& after) {
  return std::ranges::count_if(words(E{}), [&](std::string_view word) {
    return !api::with_known_words(path, level, before + quoted(word) + after);
  });
}

}  // namespace

TEST_CASE("an earlier release gets exactly the words that it had", "[api][level]") {
  const auto level = GENERATE(kLevel4, kLevel5);
  const bool is_0_4 = level == kLevel4;
  CHECK(words_passed<history::Kind>(level, "/v1/history/why/a", R"({"Changes":[{"Kind":)", "}]}") ==
        (is_0_4 ? 9 : 10));
  CHECK(words_passed<model::ConditionKind>(level, "/v1/node/a", R"({"Conditions":[{"Kind":)", "}]}") ==
        (is_0_4 ? 14 : 16));
  CHECK(words_passed<health::ObjectKind>(level, "/v1/problems", R"([{"Kind":)", "}]") == (is_0_4 ? 6 : 9));
  CHECK(words_passed<health::CauseKind>(level, "/v1/problems", R"([{"Cause":)", "}]") == (is_0_4 ? 47 : 62));
  CHECK(words_passed<server::StrandedKind>(level, "/v1/cluster/removal-plan", R"({"Stranded":[{"Kind":)",
                                           "}]}") == (is_0_4 ? 5 : 6));
}

TEST_CASE("an entry with an unknown word is left out, or gets a known word", "[api][level]") {
  CHECK(as_read_at(kLevel4, "/v1/history/changes",
                   R"({"Changes":[{"Kind":"volume"},{"Kind":"job"}],"Older":7})") ==
        R"({"Changes":[{"Kind":"job"}],"Older":7})");
  CHECK(as_read_at(kLevel5, "/v1/node/a", R"({"Conditions":[{"Kind":"later"}]})") == R"({"Conditions":[]})");
  CHECK(as_read_at(kLevel5, "/v1/procedures", R"([{"Kind":"up"},{"Kind":"move"}])") ==
        R"([{"Kind":"move"}])");
  CHECK(as_read_at(kLevel4, "/v1/problems",
                   R"([{"Kind":"route","Name":"stuck","Cause":"stuck"},{"Kind":"volume"}])") ==
        R"([{"Kind":"job","Name":"stuck","Cause":""},{"Kind":"backup"}])");
  CHECK(as_read_at(kLevel4, "/v1/alerts", R"({"Rules":[{"Open":null},{"Open":[{"Cause":"stuck"}]}]})") ==
        R"({"Rules":[{"Open":null},{"Open":[{"Cause":""}]}]})");
  CHECK(as_read_at(kLevel5, "/v1/alerts", R"({"Rules":[{"Format":"email"},{"Format":"ntfy"}]})") ==
        R"({"Rules":[{"Format":"json"},{"Format":"ntfy"}]})");
  CHECK(as_read_at(kLevel5, "/v1/job/a/health",
                   R"({"Causes":[{"Kind":"later"}],"Problem":{"Cause":"later"}})") ==
        R"({"Causes":[{"Kind":""}],"Problem":{"Cause":""}})");
  CHECK(as_read_at(kLevel4, "/v1/cluster/removal-plan", R"({"Stranded":[{"Kind":"copy"}]})") ==
        R"({"Stranded":[{"Kind":"job"}]})");
}

TEST_CASE("other routes and later releases get every word", "[api][level]") {
  const std::string json = R"({"Conditions":[{"Kind":"later"}]})";
  CHECK(!api::with_known_words("/v1/var/a", kLevel4, json));
  CHECK(!api::with_known_words("/v1/node/a", kLevel6, json));
}
