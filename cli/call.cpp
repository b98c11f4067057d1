// SPDX-License-Identifier: MPL-2.0
#include "cli/call.h"

#include <algorithm>

#include "cli/args.h"
#include "cli/common/monitor.h"
#include "cli/help.h"
#include "cli/moment.h"
#include "cli/text/nearest.h"
#include "cli/text/readable_error.h"
#include "core/base/text/integer.h"
#include "core/template/template.h"

namespace cli {

using core::Errc;
using core::Error;

namespace {

struct Evaluated {
  core::EvalId eval;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EvalID", &Evaluated::eval);
  }
};

// If `message` (of Flags::parse) reports an unknown flag, a hint with the most similar known one.
std::string suggestion(std::string_view message, const std::vector<Flag>& known) {
  constexpr std::string_view kUnknown = "flag provided but not defined: -";
  if (!message.starts_with(kUnknown)) return "";
  std::vector<std::string_view> names;
  for (const auto& flag : known) names.push_back(flag.name);
  const auto meant = nearest(message.substr(kUnknown.size()), names);
  return meant ? "\nDid you mean -" + std::string(*meant) + "?" : "";
}

}  // namespace

Call::Call(const Context& context, const Spec& spec, std::string_view spelling, bool old)
    : context(context), spec(spec), spelling(spelling), old(old), flags_(spec.flags) {
  if (spec.asks != Asks::no_agent) flags_.insert(flags_.end(), Api::flags().begin(), Api::flags().end());
}

core::Status Call::parse(const std::vector<std::string>& arguments) {
  Flags flags;
  for (const auto& flag : flags_) {
    if (flag.number)
      flags.numbers(flag.name, values_[flag.name]);
    else if (flag.value.empty())
      flags.boolean(flag.name, [this, name = flag.name](bool on) { switches_[name] = on; });
    else
      flags.list(flag.name, values_[flag.name]);
  }
  auto parsed = flags.parse(arguments);
  if (spec.flags_may_follow && parsed.ok() && parsed->size() > 1) {
    const auto word = parsed->front();
    parsed = flags.parse({parsed->begin() + 1, parsed->end()});
    if (parsed.ok()) parsed->insert(parsed->begin(), word);
  }
  if (!parsed.ok())
    return Error{Errc::invalid, parsed.error().detail + suggestion(parsed.error().detail, flags_) + "\n" +
                                    help::pointer(spelling)};
  words = std::move(*parsed);
  TRY(check_words());
  for (const auto& flag : flags_)
    if (!flag.unused.empty() && has(flag.name))
      err(fitted("Warning: -" + std::string(flag.name) + " changes nothing: " + std::string(flag.unused),
                 context.columns));
  if (spec.asks != Asks::agent) return core::ok_status();
  if (spec.name == "why" || spec.name == "history" || spec.name == "job status" || spec.name == "job logs" ||
      spec.name == "status")
    api.read_stale_without_leader([&ui = context.ui, columns = context.columns] {
      ui.err(
          fitted("Warning: the servers have no leader, since they lack a quorum. This answer "
                 "comes from one server's stale state, and may be out of date.",
                 columns));
    });
  if (looks_back()) {
    TRY(auto moment, api_moment(text("at"), context.now()));
    api.use_moment(std::move(moment));
  }
  return api.connect(context, {.address = text("address"),
                               .region = text("region"),
                               .ns = text("namespace"),
                               .token = text("token"),
                               .ca_cert = text("ca-cert"),
                               .ca_path = text("ca-path"),
                               .client_cert = text("client-cert"),
                               .client_key = text("client-key"),
                               .tls_server_name = text("tls-server-name"),
                               .tls_skip_verify = has("tls-skip-verify") || has("insecure")});
}

core::Status Call::check_words() const {
  const auto least = std::count_if(spec.words.begin(), spec.words.end(),
                                   [](std::string_view word) { return !word.starts_with('['); });
  const bool endless = !spec.words.empty() && spec.words.back().find("...") != std::string_view::npos;
  // As in Nomad, flags end at the first word that is not a flag. A flag after that would be taken for an
  // argument, so it is refused, unless it belongs to a command that is to be run.
  const bool runs =
      !spec.words.empty() && (spec.words.back() == "command..." || spec.words.back() == "[command...]");
  const auto own = runs ? std::min(words.size(), spec.words.size() - 1) : words.size();
  for (std::size_t i = 0; i < own; ++i) {
    const auto& word = words[i];
    const auto name = std::string_view(word).substr(std::min(word.find_first_not_of('-'), word.size()));
    const bool meant = word.size() > 1 && word.starts_with('-') &&
                       std::any_of(flags_.begin(), flags_.end(), [&](const Flag& flag) {
                         return flag.name == name.substr(0, name.find('='));
                       });
    const bool takes_next =
        i + 1 < words.size() && std::any_of(flags_.begin(), flags_.end(), [&](const Flag& flag) {
          return flag.name == name && !flag.value.empty();
        });
    if (meant)
      return misused("Flags must come before the arguments: nomad " + std::string(spelling) + " " + word +
                     (takes_next ? " " + words[i + 1] : "") + " " + words.front());
  }
  if (words.size() >= static_cast<std::size_t>(least) && (endless || words.size() <= spec.words.size()))
    return core::ok_status();
  return misused(help::words_wanted(spec));
}

bool Call::declared(std::string_view name) const {
  return std::any_of(flags_.begin(), flags_.end(), [&](const Flag& flag) { return flag.name == name; });
}

bool Call::looks_back() const {
  const auto is_moment = [](const Flag& flag) { return flag.name == kAt.name && flag.value == kAt.value; };
  return std::any_of(flags_.begin(), flags_.end(), is_moment) && has(kAt.name);
}

bool Call::has(std::string_view flag) const {
  ASSERT(declared(flag));
  if (const auto given = values_.find(flag); given != values_.end()) return !given->second.empty();
  const auto on = switches_.find(flag);
  return on != switches_.end() && on->second;
}

bool Call::given(std::string_view flag) const { return has(flag) || switches_.contains(flag); }

std::string Call::text(std::string_view flag) const { return all(flag).empty() ? "" : all(flag).back(); }

const std::vector<std::string>& Call::all(std::string_view flag) const {
  ASSERT(values_.contains(flag));
  return values_.at(flag);
}

std::int64_t Call::number(std::string_view flag, std::int64_t otherwise) const {
  return core::parse_integer<std::int64_t>(text(flag)).value_or(otherwise);
}

core::Result<std::map<std::string, std::string>> Call::pairs(std::string_view flag) const {
  std::map<std::string, std::string> out;
  for (const auto& entry : all(flag)) {
    const auto sign = entry.find('=');
    if (sign == std::string::npos || sign == 0)
      return misused("-" + std::string(flag) + " needs the form key=value, not \"" + entry + "\"");
    out[entry.substr(0, sign)] = entry.substr(sign + 1);
  }
  return out;
}

core::Result<Reply> Call::page(std::string_view failing, std::string_view path,
                               Api::Parameters parameters) const {
  auto reply = get(failing, path, std::move(parameters));
  if (reply.ok() && !reply->next_token.empty()) err("Next page token: " + reply->next_token);
  return reply;
}

Api::Parameters Call::choice() const {
  Api::Parameters out;
  for (const auto& [flag, name] : {std::pair{"filter", "filter"}, {"page-token", "next_token"}})
    if (has(flag)) out.emplace_back(name, text(flag));
  if (const auto size = number("per-page", 0); size > 0) out.emplace_back("per_page", std::to_string(size));
  return out;
}

Error Call::misused(std::string_view why) const {
  if (old) return {Errc::invalid, help::text(spec, spelling)};
  return {Errc::invalid, std::string(why) + "\n" + help::pointer(spelling)};
}

void Call::say(std::string_view text) const {
  out(fitted(on_terminal() ? readable_error(text) : std::string(text), context.columns));
}

std::string Call::time(core::WallTime at) const {
  return whole_ids() ? absolute_time(at) : relative_time(at, context.now());
}

std::string Call::table(std::vector<Row> rows, std::vector<std::string_view> may_go,
                        std::string_view empty) const {
  return cli::table(std::move(rows), empty, {.columns = columns(), .may_go = std::move(may_go)});
}

core::Result<Reply> Call::get(std::string_view failing, std::string_view path,
                              Api::Parameters parameters) const {
  auto reply = api.get(path, std::move(parameters));
  if (!reply.ok()) return core::within(failing, std::move(reply).error());
  return reply;
}

core::Result<Reply> Call::put(std::string_view failing, std::string_view path, std::string body,
                              Api::Parameters parameters) const {
  auto reply = api.put(path, std::move(body), std::move(parameters));
  if (!reply.ok()) return core::within(failing, std::move(reply).error());
  return reply;
}

core::Result<std::string> Call::resolve(std::string_view failing, const Kind& kind,
                                        const std::string& typed) const {
  auto id = cli::resolve(api, kind, typed);
  if (id.ok()) return id;
  if (id.error().code == Errc::not_found && old)
    return Error{Errc::not_found, std::string(failing) + ": Unexpected response code: 404 (" +
                                      std::string(kind.noun) + " not found)"};
  if (id.error().code == Errc::unavailable) return core::within(failing, std::move(id).error());
  return id;
}

core::Result<std::string> Call::node(std::string_view failing) const {
  if (!has("self")) {
    if (words.empty()) return misused("Node ID must be specified if -self isn't being used");
    return resolve(failing, kNodes);
  }
  if (!words.empty()) return misused("Name a node or give -self, not both");
  auto id = own_node(api);
  if (!id.ok()) return core::within(failing, std::move(id).error());
  return id;
}

core::Result<int> Call::show_data(core::json::Value value) const {
  if (has("json") && has("t"))
    return Error{Errc::invalid, "Both json and template formatting are not allowed"};
  return has("t") ? show_template(value) : show_json(value);
}

core::Result<int> Call::show_template(core::json::Value value) const {
  constexpr std::string_view kWhere = "Error in template";
  const auto parsed = core::tmpl::Template::parse(text("t"), {.error_on_missing_key = true});
  if (!parsed.ok()) return core::within(kWhere, parsed.error());
  const auto shown = parsed->render({}, {}, core::tmpl::from_json(value, {.api = true}));
  if (!shown.ok()) return core::within(kWhere, shown.error());
  out(shown->text);
  return 0;
}

core::Result<int> Call::show_json(core::json::Value value) const {
  TRY(const auto text, core::json::pretty(plain_json(value.text(), false)));
  out(std::string_view(text).substr(0, text.size() - 1));
  return 0;
}

core::Result<std::string> Call::evaluation(std::string_view failing, const Reply& reply) const {
  TRY(auto named, shown<Evaluated>(failing, reply.body.root()));
  return std::move(named.eval.text);
}

core::Result<int> Call::follow(const std::string& evaluation) const {
  if (evaluation.empty()) return 0;
  if (has("detach")) return out(evaluation), 0;
  return monitor(context, api, evaluation, {.old = old, .whole_ids = whole_ids()});
}

}  // namespace cli
