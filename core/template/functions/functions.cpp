// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "core/template/functions/function.h"

namespace core::tmpl {
namespace {

const Function* find(std::span<const Function> table, std::string_view name) {
  const auto found = std::find_if(table.begin(), table.end(),
                                  [&](const Function& function) { return function.name == name; });
  return found == table.end() ? nullptr : &*found;
}

std::map<std::string_view, const Function*> functions_by_name() {
  std::map<std::string_view, const Function*> out;
  for (const auto table : {basic_functions(), comparing_functions(), text_functions(), number_functions(),
                           parsing_functions(), encoding_functions(), collection_functions(),
                           source_functions(), nomad_functions(), service_functions(), sprig_functions(),
                           sprig_text_functions(), sprig_value_functions(), vault_functions()})
    for (const auto& function : table) out.emplace(function.name, &function);
  return out;
}

}  // namespace

const Function* find_function(std::string_view name, std::span<const Function> own_functions) {
  if (!own_functions.empty()) {
    for (const auto table : {own_functions, basic_functions(), comparing_functions()})
      if (const auto* found = find(table, name)) return found;
    return nullptr;
  }
  static const auto kAll = functions_by_name();
  const auto found = kAll.find(name);
  return found == kAll.end() ? nullptr : found->second;
}

const Function* find_method(std::string_view type, std::string_view name) {
  if (type == type::kScratch) return find(scratch_methods(), name);
  if (type == type::kTags) return find(tag_methods(), name);
  if (type == type::kVariable) return find(variable_methods(), name);
  return nullptr;
}

const std::string& text_at(Args args, std::size_t i) { return *plain_text(args[i]); }

}  // namespace core::tmpl
