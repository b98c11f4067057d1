// SPDX-License-Identifier: MPL-2.0
#include "core/template/functions/borrowed.h"

#include "core/hcl/functions/functions.h"

namespace core::tmpl {

Result<Value> borrowed(std::string_view function, std::initializer_list<std::string> texts) {
  std::vector<hcl::Value> args;
  for (const auto& text : texts) args.emplace_back(text);
  TRY(const auto result, hcl::find_function(function)->call(args, {}));
  return Value(*result.text());
}

}  // namespace core::tmpl
