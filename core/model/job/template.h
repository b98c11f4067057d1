// SPDX-License-Identifier: MPL-2.0
// A file that is rendered for a task from a template (core/template).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/keywords.h"

namespace core::model {

struct ChangeScript {
  std::string command;
  std::vector<std::string> args;
  Duration timeout = 5s;
  bool fail_on_error = false;
  bool run_on_first_render = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Command", &ChangeScript::command);
    visit("Args", &ChangeScript::args);
    visit("Timeout", &ChangeScript::timeout);
    visit("FailOnError", &ChangeScript::fail_on_error);
    visit("RunOnFirstRender", &ChangeScript::run_on_first_render);
  }
  friend bool operator==(const ChangeScript& a, const ChangeScript& b) { return same_fields(a, b); }
};

// Wait until the data has not changed for `min` before the file is rendered again, but at most for `max`.
struct TemplateWait {
  std::optional<Duration> min, max;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Min", &TemplateWait::min);
    visit("Max", &TemplateWait::max);
  }
  friend bool operator==(const TemplateWait& a, const TemplateWait& b) { return same_fields(a, b); }
};

struct Template {
  std::string source;  // a file, or
  std::string data;    // the text itself
  std::string destination;
  Keyword<ChangeMode> change_mode = ChangeMode::restart;
  std::string change_signal;
  std::optional<ChangeScript> change_script;
  Duration splay = 5s;
  std::string perms = "0644";
  std::optional<std::int64_t> uid, gid;  // unset: the agent's
  std::string left_delimiter = "{{", right_delimiter = "}}";
  bool env = false;  // the file is read as KEY=value lines, for the task's environment
  bool error_on_missing_key = false;
  bool once = false;  // not rendered again when something changes
  std::optional<TemplateWait> wait;
  Duration vault_grace{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SourcePath", &Template::source);
    visit("DestPath", &Template::destination);
    visit("EmbeddedTmpl", &Template::data);
    visit("ChangeMode", &Template::change_mode);
    visit("ChangeSignal", &Template::change_signal);
    visit("ChangeScript", &Template::change_script);
    visit("Splay", &Template::splay);
    visit("Perms", &Template::perms);
    visit("Uid", &Template::uid);
    visit("Gid", &Template::gid);
    visit("LeftDelim", &Template::left_delimiter);
    visit("RightDelim", &Template::right_delimiter);
    visit("Envvars", &Template::env);
    visit("VaultGrace", &Template::vault_grace);
    visit("Wait", &Template::wait);
    visit("ErrMissingKey", &Template::error_on_missing_key);
    visit("Once", &Template::once);
  }
  friend bool operator==(const Template& a, const Template& b) { return same_fields(a, b); }
};

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::Template)
}  // namespace core
