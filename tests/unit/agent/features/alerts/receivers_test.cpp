// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "agent/features/alerts/config/alerts.h"
#include "tests/support/printers.h"

namespace {

core::Result<core::health::Receiver> receiver_from(const std::string& members) {
  return agent::config::check_receiver(
      "ops", core::from_json<core::health::ReceiverRequest>("{" + members + "}").value());
}

}  // namespace

TEST_CASE("the record of a receiver has its kind and target, and none of its secrets", "[alerts]") {
  using core::health::AlertFormat;
  const auto [members, format, target] = GENERATE(table<std::string, AlertFormat, std::string>(
      {{R"("Webhook": "https://h/hidden?hidden", "Authorization": "hidden", "Format": "ntfy")",
        AlertFormat::ntfy, "h"},
       {R"("SMTP": "smtps://[::1]/", "Username": "n@x", "Password": "hidden", "To": ["a@x", "b@x"])",
        AlertFormat::email, "a@x, b@x"},
       {R"("Heartbeat": "https://h/hidden")", AlertFormat::heartbeat, ""}}));
  const auto receiver = receiver_from(members).value();
  CHECK(receiver.format == format);
  CHECK(receiver.target == target);
  CHECK_THAT(core::to_json(receiver), !Catch::Contains("hidden"));
}

TEST_CASE("a faulty receiver is refused by the name of the setting, without its secrets", "[alerts]") {
  const std::string hook = R"("Webhook": "https://h/hidden", )",
                    mail = R"("SMTP": "smtp://m", "From": "n@x", )";
  const auto [members, error] = GENERATE_COPY(table<std::string, std::string>(
      {{"", "set webhook, smtp or heartbeat"},
       {R"("Webhook": "hidden")", "webhook must be an address"},
       {R"("Heartbeat": "https://a:hidden@h/")", "heartbeat must not contain"},
       {R"("Heartbeat": "https://h/", "Hold": "1m")", "need webhook or smtp"},
       {hook + R"("SMTP": "smtp://m")", "exclude each other"},
       {hook + R"("Format": "email")", "format must be"},
       {hook + R"("Password": "hidden")", "need smtp"},
       {hook + R"("Authorization": "hidden\nX: y")", "one line"},
       {hook + R"("Hold": "soon")", "hold must be"},
       {R"("SMTP": "smtp://a:hidden@m")", "must not contain a login"},
       {R"("SMTP": "m:587")", "smtp must be"},
       {R"("SMTP": "smtp://m/hidden")", "smtp must be"},
       {R"("SMTP": "smtp://m:465")", "needs smtps://"},
       {R"("SMTP": "smtp://m", "To": ["a@x"])", "from must be"},
       {mail + R"("To": [])", "1 to 20"},
       {mail + R"("To": ["a@x>"])", "to must have addresses"},
       {mail + R"("Password": "hidden")", "set together"},
       {mail + R"("Format": "slack")", "need webhook"}}));
  CHECK_THAT(receiver_from(members).error().detail, Catch::Contains(error) && !Catch::Contains("hidden"));
}
