// SPDX-License-Identifier: MPL-2.0
// One run of a command: its parsed flags and words, and what nearly every command needs: querying the agent,
// finding the object that the user named, printing data, following an evaluation.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/api.h"
#include "cli/lookup.h"
#include "cli/spec.h"
#include "cli/text/output.h"

namespace cli {

class Call {
 public:
  // `old`: prints v0.1.2's columns.
  Call(const Context& context, const Spec& spec, std::string_view spelling, bool old);

  // Parses flags and words, and sets up the API client. The text of an error is printed as it is.
  core::Status parse(const std::vector<std::string>& arguments);

  const Context& context;
  const Spec& spec;
  const std::string_view spelling;  // as typed: "eval-status"
  const bool old;
  Api api;
  std::vector<std::string> words;
  std::string word(std::size_t i) const { return i < words.size() ? words[i] : ""; }

  // REQUIRES for each: the declaration has a flag of that name.
  bool has(std::string_view flag) const;          // a switch that is on, or an option that was given
  bool given(std::string_view flag) const;        // the same, and a switch that was set to false
  std::string text(std::string_view flag) const;  // "" when it was not given
  const std::vector<std::string>& all(std::string_view flag) const;
  std::int64_t number(std::string_view flag, std::int64_t otherwise) const;
  // The values of a repeated flag, each of the form key=value.
  core::Result<std::map<std::string, std::string>> pairs(std::string_view flag) const;

  // Whether -at was given: what only nodes know, such as the use of resources, is then left out.
  bool looks_back() const;

  // What -filter, -per-page and -page-token say, as parameters of a list.
  Api::Parameters choice() const;

  // An error for arguments that do not fit together, with a pointer to the help.
  core::Error misused(std::string_view why) const;

  void out(std::string_view text) const { context.ui.out(text); }
  // For sentences: on a terminal, long lines are wrapped and errors made readable. Data is printed with
  // out().
  void say(std::string_view text) const;
  // Scripts parse what a command prints into a pipe, so better forms of its output are only for a terminal.
  bool on_terminal() const { return context.columns > 0; }
  void err(std::string_view text) const { context.ui.err(text); }
  std::string id(std::string_view whole) const { return shown_id(whole, old || whole_ids()); }
  // Like table() in cli/text/output.h, fitted to the width of the terminal.
  std::string table(std::vector<Row> rows, std::vector<std::string_view> may_go = {},
                    std::string_view empty = "<none>") const;
  // Like key_values() in cli/text/output.h, likewise.
  std::string key_values(const std::vector<std::pair<std::string, std::string>>& entries) const {
    return cli::key_values(entries, columns());
  }
  // The width that tables must fit. 0, unlimited: in a pipe, or with -verbose.
  std::size_t columns() const { return whole_ids() ? 0 : context.columns; }
  std::string time(core::WallTime at) const;  // relative ("3m12s ago"), or absolute with -verbose

  // `failing` is the start of the error message: "Error querying job".
  core::Result<Reply> get(std::string_view failing, std::string_view path,
                          Api::Parameters parameters = {}) const;
  core::Result<Reply> put(std::string_view failing, std::string_view path, std::string body,
                          Api::Parameters parameters = {}) const;
  // The same for a list that -per-page may cut: says on stderr where the next page begins.
  core::Result<Reply> page(std::string_view failing, std::string_view path, Api::Parameters parameters) const;
  // Decodes data for display: control characters in its strings are escaped. Null gives T{}.
  template <class T>
  core::Result<T> read(std::string_view failing, std::string_view path,
                       Api::Parameters parameters = {}) const {
    TRY(const auto reply, get(failing, path, std::move(parameters)));
    return shown<T>(failing, reply.body.root());
  }
  template <class T>
  core::Result<T> shown(std::string_view failing, core::json::Value value) const {
    T out{};
    if (auto decoded = decode_shown(value, out); !decoded.ok())
      return core::within(failing, std::move(decoded).error());
    return out;
  }
  // The same for a list, newest first.
  template <class T>
  core::Result<std::vector<T>> newest(std::string_view failing, std::string_view path,
                                      Api::Parameters parameters = {}) const {
    TRY(auto items, read<std::vector<T>>(failing, path, std::move(parameters)));
    std::stable_sort(items.begin(), items.end(),
                     [](const T& a, const T& b) { return a.create_index > b.create_index; });
    return items;
  }

  // The full id of the object that the first word names.
  core::Result<std::string> resolve(std::string_view failing, const Kind& kind) const {
    return resolve(failing, kind, word(0));
  }
  core::Result<std::string> resolve(std::string_view failing, const Kind& kind,
                                    const std::string& typed) const;
  // The id of the node that the first word names, or with -self of the agent's own node.
  core::Result<std::string> node(std::string_view failing) const;

  // Whether -json or -t was given: then show_data() prints the data instead of a table.
  bool as_data() const { return has("json") || has("t"); }
  core::Result<int> show_data(core::json::Value value) const;
  core::Result<int> show_json(core::json::Value value) const;
  core::Result<int> show_template(core::json::Value value) const;  // that of -t

  // The EvalID in a response; "" if no evaluation was created.
  core::Result<std::string> evaluation(std::string_view failing, const Reply& reply) const;
  // Follows the evaluation until it is complete; with -detach prints its id instead.
  core::Result<int> follow(const std::string& evaluation) const;

 private:
  bool declared(std::string_view flag) const;
  bool whole_ids() const { return declared("verbose") && has("verbose"); }
  core::Status check_words() const;

  std::vector<Flag> flags_;  // the command's own, and those of all commands
  std::map<std::string_view, bool> switches_;
  std::map<std::string_view, std::vector<std::string>> values_;
};

}  // namespace cli
