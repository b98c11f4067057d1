// SPDX-License-Identifier: MPL-2.0
#include "core/hcl/spec.h"

#include "core/base/text/utf8.h"
#include "core/hcl/parser.h"

namespace core::hcl {

Status read_spec(std::string_view text, std::string_view filename, const BodyReader::Read& read) {
  Source source{.name = std::string(filename), .text = utf8::unix_text(text)};
  const bool json = looks_like_json(source.text);
  if (json) source.text = utf8::repaired(source.text);
  const auto grammar = json ? Grammar::json_literal() : Grammar::hcl2();
  Diagnostics diagnostics;
  const auto body = parse_body(source, grammar, diagnostics);
  if (!diagnostics.ok()) return diagnostics.to_error();
  const Outside nothing;
  Evaluator evaluator(source, grammar, diagnostics, nothing);
  const Scope scope;
  BodyReader in(evaluator, body, scope);
  read(in);
  in.finish();
  if (!diagnostics.ok()) return diagnostics.to_error();
  return Unit{};
}

}  // namespace core::hcl
