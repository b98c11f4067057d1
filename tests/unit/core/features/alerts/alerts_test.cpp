// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/alerts.h"

#include <catch2/catch.hpp>

#include "core/base/text/utf8.h"
#include "core/features/alerts/alert_formats.h"
#include "tests/support/printers.h"

using namespace core::health;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

constexpr core::WallTime kPostedAt{1'700'000'000'000'000'000};

Alert alert_of_job(const std::string& name) {
  return {.id = name,
          .ns = "default",
          .name = name,
          .summary = "job " + name + ": down",
          .since = {kPostedAt},
          .cause = CauseKind::task_failed};
}

Post posted_as(const Message& message, AlertFormat format) {
  return post_of(message, format, {"global", "ops", "production"}, kPostedAt);
}

std::string chat_text_of(const Message& message) {
  return core::from_json<std::map<std::string, std::string>>(posted_as(message, AlertFormat::slack).body)
      ->at("text");
}

}  // namespace

TEST_CASE("what a job's author wrote is no markup, mention or header", "[alerts]") {
  auto alert = alert_of_job("<!channel>\r\nPriority: min");
  alert.text = "``` @all <https://x.example|click>";
  const Message message{"id", false, {alert}, {}, "https://nomad.example"};
  CHECK_THAT(chat_text_of(message), Contains("&lt;!channel&gt;") &&
                                        Contains(std::string(3, '\'') + " @all &lt;https") && !Contains("<"));
  for (const auto& [name, value] : posted_as(message, AlertFormat::ntfy).headers)
    CHECK(value.find_first_of("\r\n") == std::string::npos);
}

TEST_CASE("a chat message fits Discord and ntfy, and names each of its alerts", "[alerts]") {
  const std::string filler = GENERATE("x", "&", "\xE2\x82\xAC");
  const auto format = GENERATE(AlertFormat::slack, AlertFormat::ntfy);
  const int length = GENERATE(0, 30, 5000);
  Message message{"id", GENERATE(false, true), {}, {}, "https://" + std::string(280, 'a')};
  for (int n = 0; n < 400; ++n) {
    auto& alert = message.alerts.emplace_back(alert_of_job("web-" + std::to_string(n)));
    for (int i = 0; i < length; ++i) alert.summary += filler;
    for (int i = 0; i < 900; ++i) alert.text += filler;
    alert.remedy = alert.text;
  }
  const auto text = format == AlertFormat::slack ? chat_text_of(message) : posted_as(message, format).body;
  CHECK(text.size() <= (format == AlertFormat::slack ? 2000U : 4096U));
  CHECK(core::utf8::find_invalid(text) == std::string::npos);
  const auto named = alerts_that_fit(message.alerts, format);
  REQUIRE(named > 0);
  CHECK_THAT(text, Contains("job web-" + std::to_string(named - 1) + ":") &&
                       Contains("and " + std::to_string(400 - named) + " more"));
}

TEST_CASE("each format has the cluster's label and a link", "[alerts]") {
  const auto format =
      GENERATE(AlertFormat::json, AlertFormat::slack, AlertFormat::ntfy, AlertFormat::alertmanager);
  CHECK_THAT(posted_as({"id", false, {alert_of_job("a b")}, {}, "https://nomad.example"}, format).body,
             Contains("production") && Contains("https://nomad.example/ui/jobs/a%20b@default"));
}

TEST_CASE("Alertmanager is told that the milder alert has ended, by the labels that it had", "[alerts]") {
  auto worse = alert_of_job("web"), old = worse;
  worse.severity = Severity::critical;
  old.cause = CauseKind::none;  // release 0.3 has sent it
  const auto body =
      core::json::parse(posted_as({"id", false, {worse}, {old}}, AlertFormat::alertmanager).body);
  const auto ended = body->root().element(0), firing = body->root().element(1);
  CHECK_THAT(std::string(ended.find("labels").value.text()), !Contains("severity") && !Contains("cluster"));
  CHECK(ended.find("endsAt").value.string() == core::format_rfc3339(kPostedAt));
  CHECK_THAT(std::string(firing.find("labels").value.text()), Contains("critical"));
  CHECK(firing.find("endsAt").value.string() == core::format_rfc3339(kPostedAt + 5min));
}
