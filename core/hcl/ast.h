// SPDX-License-Identifier: MPL-2.0
// The syntax tree: bodies with attributes and blocks, and unevaluated expressions. A tree owns its nodes;
// every node has its place in the source and the depth of the tree below it.
#pragma once

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "core/hcl/diagnostics.h"
#include "core/hcl/token.h"
#include "core/hcl/value.h"

namespace core::hcl {

struct Expr;
using ExprPtr = std::unique_ptr<Expr>;

struct Literal {
  Value value;
};
struct Template {  // a string: the texts of its parts, joined
  std::vector<ExprPtr> parts;
};
// A name and the attributes and indexes after it: var.a.b[0]. Its source text is kept, because an undefined
// name is no error: it evaluates to that text, to be replaced on the client: ${attr.kernel.name}.
struct Reference {
  std::string root;
  std::vector<Value> steps;  // attribute names and constant indexes
  std::string text;          // as written
  bool closed = false;       // in parentheses or a template: a following `.x` is not part of the name
};
struct Access {  // object[key], where the object or the key is computed
  ExprPtr object;
  ExprPtr key;
};
struct Splat {  // source[*], and the attributes or indexes read from each element
  ExprPtr source;
  ExprPtr each;  // refers to the element by a SplatItem
};
struct SplatItem {};
struct CallExpr {
  std::string name;
  Range name_range;
  std::vector<ExprPtr> args;
  bool expand_last = false;  // f(a, rest...)
};
struct Unary {
  TokenKind op;
  ExprPtr operand;
};
struct Binary {
  TokenKind op;
  ExprPtr left, right;
};
struct Conditional {
  ExprPtr condition, yes, no;
};
struct ListExpr {
  std::vector<ExprPtr> items;
};
struct ObjectItem {
  ExprPtr key;
  ExprPtr value;
  bool nested_block = false;  // HCL1's `key { ... }` inside an object
};
struct ObjectExpr {
  std::vector<ObjectItem> items;
};
struct ForExpr {
  std::string key_name;  // empty: `for` has a name for the value only
  std::string value_name;
  ExprPtr collection;
  ExprPtr key;  // null: the result is a list; else an object
  ExprPtr value;
  ExprPtr condition;   // may be null
  bool group = false;  // {for ... : k => v...}
  bool join = false;   // %{ for } in a template: the results are joined to a string
};

struct Expr {
  using Node = std::variant<Literal, Template, Reference, Access, Splat, SplatItem, CallExpr, Unary, Binary,
                            Conditional, ListExpr, ObjectExpr, ForExpr>;
  Range range;
  Node node;
  std::size_t depth = 1;

  template <class T>
  const T* as() const {
    return std::get_if<T>(&node);
  }
};

struct Attribute {
  std::string name;
  Range name_range;
  ExprPtr value;
};

struct Label {
  std::string text;
  Range range;
};

struct Block;
struct Body {
  std::vector<Attribute> attributes;
  std::vector<Block> blocks;
  Range range;
};

struct Block {
  std::string type;
  Range type_range;
  std::vector<Label> labels;
  Body body;
};

}  // namespace core::hcl
