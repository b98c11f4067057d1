// SPDX-License-Identifier: MPL-2.0
#include "core/jobspec/config_places.h"

#include <span>

#include "core/hcl/ast.h"

namespace core::jobspec {
namespace {

const std::string* literal_text(const Expr* e) {
  const auto* literal = e == nullptr ? nullptr : e->as<Literal>();
  return literal == nullptr ? nullptr : literal->value.text();
}

std::span<const ObjectItem> written_members(const Expr* e) {
  const auto* object = e == nullptr ? nullptr : e->as<ObjectExpr>();
  return object == nullptr ? std::span<const ObjectItem>() : object->items;
}

std::span<const ExprPtr> written_elements(const Expr* e) {
  const auto* list = e == nullptr ? nullptr : e->as<ListExpr>();
  return list == nullptr ? std::span<const ExprPtr>() : list->items;
}

const Expr* written_member(const Expr* object, std::string_view name) {
  for (const auto& item : written_members(object))
    if (const auto* key = literal_text(item.key.get()); key != nullptr && *key == name)
      return item.value.get();
  return nullptr;
}

ConfigPlace api_config_place(const Expr& task) {
  const auto* config = written_member(&task, "Config");
  ConfigPlace out{.block = (config == nullptr ? task : *config).range, .options = {}};
  for (const auto& item : written_members(config))
    if (const auto* key = literal_text(item.key.get())) out.options[*key] = item.key->range;
  return out;
}

}  // namespace

ConfigPlaces api_config_places(const Body& file) {
  ConfigPlaces out;
  for (const auto& attribute : file.attributes) {
    if (attribute.name != "Job") continue;
    for (const auto& group : written_elements(written_member(attribute.value.get(), "TaskGroups"))) {
      auto& places = out.emplace_back();
      for (const auto& task : written_elements(written_member(group.get(), "Tasks")))
        if (const auto* name = literal_text(written_member(task.get(), "Name")))
          places[*name] = api_config_place(*task);
    }
  }
  return out;
}

}  // namespace core::jobspec
