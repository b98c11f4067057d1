// SPDX-License-Identifier: MPL-2.0
// The passes over a tree that the schema drives.
#pragma once

#include "core/features/compose/read/schema.h"

namespace core::compose {

// Checks the keys and types of one document, and brings its values into their long forms. Null values stay,
// since an earlier file may have a value there.
Status to_long_form(Node& node, const Rule& rule, const std::string& path, Reading& reading);

// Merges `over` into `base`; both are in the long form. The tags of `over` are kept, so that the result can
// be merged into a further tree.
void merge(Node& base, Node over, const Rule& rule);
// The same for two objects with the keys of `rule.members`.
void merge_object(Node& base, Node over, const Rule& rule);
// Removes the values that have `!reset`, and all tags.
void drop_tags(Node& node);

// Checks what only the merged files show: required keys, and keys without a value.
Status check_complete(const Node& node, const Rule& rule, const std::string& path);

// Gives a tree the form that is printed: keys in order, and without empty values.
void tidy(Node& node, const Rule& rule);

}  // namespace core::compose
