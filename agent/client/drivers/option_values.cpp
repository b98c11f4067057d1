// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/option_values.h"

#include "agent/client/drivers/capabilities.h"
#include "agent/client/drivers/option_names.h"
#include "core/base/text/integer.h"
#include "core/container/option_reader.h"
#include "core/container/options.h"

namespace agent::client {
namespace {

using core::container::OptionReader;

bool is_unfilled(const std::string& text) { return text.find('$') != std::string::npos; }

template <class T>
T option_value(OptionReader& in, std::string_view key) {
  T value{};
  in.read(key, value);
  return value;
}

template <class T>
void check_type(OptionReader& in, std::string_view key) {
  option_value<T>(in, key);
}

void check_words(OptionReader& in, std::string_view key) {
  core::container::Texts words;
  in.read_words(key, words);
}

void check_required(OptionReader& in, std::string_view key) {
  if (option_value<std::string>(in, key).empty()) in.refuse(key, "is missing");
}

void check_jar(OptionReader& in, std::string_view key) {
  if (option_value<std::string>(in, key).empty() && option_value<std::string>(in, "class").empty())
    in.refuse(key, "or \"class\" must be given");
}

void check_absolute(OptionReader& in, std::string_view key) {
  const auto path = option_value<std::string>(in, key);
  if (!path.empty() && !path.starts_with('/') && !path.starts_with("${"))
    in.refuse(key, "must be an absolute path");
}

void check_score(OptionReader& in, std::string_view key) {
  const auto score = option_value<std::int64_t>(in, key);
  if (score < 0 || score > 1000) in.refuse(key, "must be from 0 to 1000");
}

void check_sharing(OptionReader& in, std::string_view key) {
  const auto mode = option_value<std::string>(in, key);
  if (!mode.empty() && mode != "private" && mode != "host" && !is_unfilled(mode))
    in.refuse(key, "must be \"private\" or \"host\"");
}

void check_capabilities(OptionReader& in, std::string_view key) {
  core::container::Texts names;
  in.read_words(key, names);
  std::erase_if(names, is_unfilled);
  if (const auto set = capability_set({"all"}, names, {}); !set.ok())
    in.refuse(key, "has an " + set.error().detail);
}

void check_port_map(OptionReader& in, std::string_view key) {
  for (const auto& [label, text] : option_value<core::container::TextMap>(in, key)) {
    const auto port = core::parse_integer<std::int64_t>(text).value_or(0);
    if ((port < 1 || port > core::model::kPortMax) && !is_unfilled(text))
      in.refuse(key, "has " + core::quoted(text) + " for " + core::quoted(label) + ", which is not a port");
  }
}

using CheckOption = void (*)(OptionReader& in, std::string_view key);

// An option means the same in every driver that has it. Those that are not listed are any text.
constexpr std::pair<std::string_view, CheckOption> kOptionChecks[] = {
    {"command", check_required},       {"image_path", check_required},
    {"jar_path", check_jar},           {"args", check_words},
    {"jvm_options", check_words},      {"work_dir", check_absolute},
    {"oom_score_adj", check_score},    {"pid_mode", check_sharing},
    {"ipc_mode", check_sharing},       {"cap_add", check_capabilities},
    {"cap_drop", check_capabilities},  {"graceful_shutdown", check_type<bool>},
    {"guest_agent", check_type<bool>}, {"port_map", check_port_map}};

CheckOption check_of(std::string_view option) {
  for (const auto& [name, check] : kOptionChecks)
    if (name == option) return check;
  return check_type<std::string>;
}

}  // namespace

core::Status check_option_values(const core::model::Task& task) {
  const auto names = option_names(task.driver);
  if (names.empty()) return core::ok_status();
  TRY(const auto document, core::json::parse(core::container::config_text(task)));
  OptionReader in(document.root(), "", true);
  for (const auto name : names) check_of(name)(in, name);
  return in.finish();
}

}  // namespace agent::client
