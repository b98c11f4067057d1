// SPDX-License-Identifier: MPL-2.0
#include "cli/operator/without_secrets.h"

#include <algorithm>

#include "core/base/json.h"
#include "core/base/text/url_login.h"
#include "core/client/env/host_env.h"

namespace cli {
namespace {

bool is_secret_member(std::string name) {
  std::replace_if(
      name.begin(), name.end(), [](char c) { return c == '-' || c == '.'; }, '_');
  return name != "PWD" && core::client::names_a_credential(name);
}

void write_redacted(core::json::Writer& w, const core::json::Value& value, bool secret) {
  using core::json::Kind;
  if (value.kind() == Kind::object) {
    w.begin_object();
    for (std::size_t i = 0; i < value.size(); ++i) {
      w.key(value.name(i));
      write_redacted(w, value.member(i), is_secret_member(std::string(value.name(i))));
    }
    w.end_object();
  } else if (value.kind() == Kind::array) {
    w.begin_array();
    for (std::size_t i = 0; i < value.size(); ++i) write_redacted(w, value.element(i), secret);
    w.end_array();
  } else if (value.kind() == Kind::string) {
    w.string(secret && !value.string().empty() ? "<redacted>" : core::without_logins(value.string()));
  } else {
    w.raw(value.text());
  }
}

}  // namespace

std::string without_secrets(std::string_view content) {
  const auto document = core::json::parse(content);
  if (!document.ok()) return core::without_logins(content);
  core::json::Writer w;
  write_redacted(w, document->root(), false);
  return w.take();
}

}  // namespace cli
