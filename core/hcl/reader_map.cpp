// SPDX-License-Identifier: MPL-2.0
// Reads bodies with arbitrary names: maps of strings, and a driver's config.
#include "core/hcl/reader.h"

namespace core::hcl {

// Appends the block's values to `out`. Each label becomes a nested map: [{"label": [{...}]}].
void BodyReader::add_block_values(Value::List& out, const Entry& entry, Objects objects) {
  const auto add = [&](std::span<const Label> labels, BodyReader& in) {
    Value value(in.rest(objects));
    for (auto i = labels.size(); i > 0; --i) {
      Value::Map level;
      level.emplace(labels[i - 1].text, Value(Value::List{std::move(value)}));
      value = Value(std::move(level));
    }
    out.push_back(std::move(value));
  };
  if (entry.dynamic)
    dynamic_blocks(*entry.block, 0, add);
  else
    one_block(*entry.block, entry.block->labels.size(), add);
}

Value::Map BodyReader::rest(Objects objects) {
  Value::Map out;
  std::map<std::string_view, Value::List> blocks;
  for (auto& entry : entries_) {
    if (std::exchange(entry.used, true)) continue;
    if (entry.block != nullptr)
      add_block_values(blocks[entry.name], entry, objects);
    else if (auto value = evaluate(entry); value && (objects == Objects::maps || !value->is_null()))
      out.insert_or_assign(std::string(entry.name),
                           objects == Objects::lists && entry.value->as<ObjectExpr>() != nullptr
                               ? Value(Value::List{std::move(*value)})
                               : std::move(*value));
  }
  for (auto& [name, values] : blocks) out.insert_or_assign(std::string(name), Value(std::move(values)));
  return out;
}

std::optional<Value> BodyReader::any(std::string_view name) {
  note(name, "any");
  std::optional<Value> value;
  Value::List blocks;
  for (const auto* entry : take(name)) {
    if (entry->block != nullptr)
      add_block_values(blocks, *entry, Objects::maps);
    else
      value = evaluate(*entry);
  }
  return blocks.empty() ? value : Value(std::move(blocks));
}

Value::Map BodyReader::free_form(std::string_view name, Objects objects) {
  note(name, "map");
  Value::Map out;
  const auto merge = [&](const Value::Map& from) {
    for (const auto& [key, value] : from) out.insert_or_assign(key, value);
  };
  const auto add = [&](std::span<const Label>, BodyReader& in) { merge(in.rest(objects)); };
  for (const auto* entry : take(name)) {
    if (entry->dynamic) {
      dynamic_blocks(*entry->block, 0, add);
    } else if (entry->block != nullptr) {
      one_block(*entry->block, 0, add);
    } else if (const auto value = evaluate(*entry)) {
      const auto* list =
          evaluator_.repeats_allowed() ? value->list() : nullptr;  // HCL1: a block is a list of maps
      const std::span<const Value> maps = list != nullptr ? std::span(*list) : std::span(&*value, 1);
      for (const auto& item : maps) {
        if (const auto* map = item.map())
          merge(*map);
        else if (!item.is_null())
          unsuitable(*entry, Error{Errc::invalid, "a map is required"});
      }
    }
  }
  return out;
}

void BodyReader::map(std::string_view name, std::map<std::string, std::string>& out) {
  for (const auto& [key, value] : free_form(name)) {
    if (value.is_null()) continue;
    auto text = to_text(value);
    if (text)
      out.insert_or_assign(key, std::move(*text));
    else
      error(name, "Unsuitable value type",
            "Unsuitable value for " + quoted(key) + " in " + quoted(name) + ": a string is required");
  }
}

}  // namespace core::hcl
