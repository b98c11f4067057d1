// SPDX-License-Identifier: MPL-2.0
// Which parts of a job a diff shows, in which order, under which names and in which form, as the API defines
// them. Private to diff*.cpp.
#pragma once

#include <span>
#include <string_view>

#include "core/api/diff.h"
#include "core/base/json.h"

namespace core::model::diffs {

enum class Form {
  one,     // an object
  set,     // a list of objects without a name: a changed one shows as one deleted, one added
  named,   // a list of objects that are matched by name
  texts,   // a list of strings
  lists,   // an object whose members are lists, each shown as one string
  nested,  // any value; each scalar is shown with its path: "args[1]", "labels[0][a]"
};

struct Shape {
  std::string_view member, name;
  Form form = Form::one;
  std::string_view hidden = "";  // members that are not shown, separated by spaces
  std::string_view usual = "";   // "Name=value ...": the values of members that are left out
  std::span<const Shape> parts = {};
};

extern const std::span<const Shape> kJobParts, kGroupParts, kTaskParts;

// The differences between the parts of two objects, either of which may be null.
std::vector<ObjectDiff> diff_parts(std::span<const Shape> parts, json::Value old, json::Value now);
// The differences between the scalar members of two objects; `all`: unchanged members too.
std::vector<FieldDiff> diff_members(json::Value old, json::Value now, std::string_view hidden,
                                    std::string_view usual, bool all);
DiffType type_of(json::Value old, json::Value now);
// A JSON null, for an object that does not exist.
json::Value nothing();
// A member, or null.
json::Value member(json::Value object, std::string_view name);

}  // namespace core::model::diffs
