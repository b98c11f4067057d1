// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rules/regex.h"

#include <re2/re2.h>

#include "core/base/limits.h"

namespace core::sched {
namespace {

RE2::Options options() {
  RE2::Options out;
  out.set_log_errors(false);
  out.set_max_mem(limits::kRegexBytesMax);
  return out;
}

}  // namespace

struct Regex::Compiled {
  explicit Compiled(std::string_view pattern) : re({pattern.data(), pattern.size()}, options()) {}
  RE2 re;
};

Regex::Regex(std::string_view pattern) : compiled_(std::make_unique<Compiled>(pattern)) {}
Regex::~Regex() = default;
Regex::Regex(Regex&&) noexcept = default;
Regex& Regex::operator=(Regex&&) noexcept = default;

bool Regex::valid() const { return compiled_->re.ok(); }

std::size_t Regex::size() const {
  return valid() ? static_cast<std::size_t>(compiled_->re.ProgramSize()) : 0;
}

std::string Regex::fault() const {
  const auto& re = compiled_->re;
  auto what = re.error().substr(0, re.error().find(": "));
  if (what.starts_with("missing ")) what.insert(what.find(' '), " closing");
  return what + ": `" + re.error_arg() + "`";
}

bool Regex::search(std::string_view text) const {
  return valid() && RE2::PartialMatch({text.data(), text.size()}, compiled_->re);
}

}  // namespace core::sched
