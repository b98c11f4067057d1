// SPDX-License-Identifier: MPL-2.0
// Templates as Go's text/template has them, with the functions of consul-template.
//
// A template is rendered with the data that is known. The rendering also lists what else the template
// needs; the caller fetches that and renders again, until nothing is missing. As in consul-template,
// nothing is known in the first rendering, and an error in it is final: `index (service "db") 0` fails,
// because no instance is known yet.
//
// Work and memory are bounded by limits.h, whatever the text.
#pragma once

#include <any>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/template/lexer.h"
#include "core/template/need.h"
#include "core/template/tree.h"

namespace core::tmpl {

// What functions may use from outside. Without it they fail.
struct Outside {
  std::map<std::string, std::string, std::less<>> environment = {};
  std::function<Result<std::string>(const std::string& path)> read_file = {};
  std::function<Result<std::string>(const std::string& text)> addresses = {};  // for sockaddr
  std::optional<WallTime> now = std::nullopt;
  bool shows_secrets = false;  // errors may quote secrets: the data is the user's own
  std::any extension = {};     // for Settings::own_functions
};

struct Function;

struct Settings {
  Delimiters delimiters = {};
  bool error_on_missing_key = false;
  std::set<std::string, std::less<>> denied = {};  // functions that fail
  // If given, these replace the functions of consul-template. Those of text/template remain.
  std::span<const Function> own_functions = {};
};

struct Rendering {
  std::string text;
  std::set<Need> needs;    // all data that it asked for
  std::set<Need> missing;  // those that are not known yet, or do not exist but must
};

class Template {
 public:
  static Result<Template> parse(std::string_view text, Settings settings = {});

  // `data` is the dot. Errors name line and column, as Go words them.
  Result<Rendering> render(const Known& known, const Outside& outside, const Value& data = {}) const;
  // The names of all functions that the template calls, so that they can be checked before it runs.
  std::set<std::string> functions() const;

 private:
  Template(Tree tree, Settings settings) : tree_(std::move(tree)), settings_(std::move(settings)) {}

  Tree tree_;
  Settings settings_;
};

}  // namespace core::tmpl
