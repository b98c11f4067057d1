// SPDX-License-Identifier: MPL-2.0
// eq, ne, lt, le, gt, ge: only values of the same kind can be compared; signed and unsigned integers are
// one kind.
#include "core/template/functions/function.h"
#include "core/template/print.h"

namespace core::tmpl {
namespace {

constexpr std::string_view kOtherKinds = "incompatible types for comparison",
                           kNoOrder = "invalid type for comparison";

enum class Basic { nothing, boolean, whole, real, complex, text, other };

Basic basic(const Value& value) {
  if (value.boolean() != nullptr) return Basic::boolean;
  if (value.whole() != nullptr || value.natural() != nullptr) return Basic::whole;
  if (value.real() != nullptr) return Basic::real;
  if (value.complex() != nullptr) return Basic::complex;
  if (plain_text(value) != nullptr) return Basic::text;
  return value.is_nil() && value.type().empty() ? Basic::nothing : Basic::other;
}

double as_real(const Value& value) {
  if (const auto* n = value.whole()) return static_cast<double>(*n);
  if (const auto* n = value.natural()) return static_cast<double>(*n);
  return *value.real();
}

// REQUIRES: whole numbers.
int order_of_whole(const Value& a, const Value& b) {
  const bool below_a = a.whole() != nullptr && *a.whole() < 0,
             below_b = b.whole() != nullptr && *b.whole() < 0;
  if (below_a != below_b) return below_a ? -1 : 1;
  const auto bits = [](const Value& v) {
    return v.whole() != nullptr ? static_cast<std::uint64_t>(*v.whole()) : *v.natural();
  };
  return bits(a) < bits(b) ? -1 : bits(a) > bits(b) ? 1 : 0;
}

template <class T>
int order_of(const T& a, const T& b) {
  return a < b ? -1 : a == b ? 0 : 1;
}

// A number from the API may be an integer or a float, so it can be compared with both.
bool both_numbers(const Value& a, const Value& b, Basic kind_a, Basic kind_b) {
  const auto is_numeric = [](Basic kind) { return kind == Basic::whole || kind == Basic::real; };
  return is_numeric(kind_a) && is_numeric(kind_b) && kind_a != kind_b &&
         (a.type() == type::kNumber || b.type() == type::kNumber);
}

Result<bool> equal(const Value& a, const Value& b) {
  const auto kind_a = basic(a), kind_b = basic(b);
  if (both_numbers(a, b, kind_a, kind_b)) return as_real(a) == as_real(b);
  if (kind_a != kind_b)
    return kind_a == Basic::nothing || kind_b == Basic::nothing ? Result<bool>(false)
                                                                : invalid(std::string(kOtherKinds));
  switch (kind_a) {
    case Basic::nothing:
      return true;
    case Basic::boolean:
      return *a.boolean() == *b.boolean();
    case Basic::whole:
      return order_of_whole(a, b) == 0;
    case Basic::real:
      return *a.real() == *b.real();
    case Basic::complex:
      return *a.complex() == *b.complex();
    case Basic::text:
      return *plain_text(a) == *plain_text(b);
    case Basic::other:
      break;
  }
  if (a.is_nil() || b.is_nil()) return a.is_nil() && b.is_nil() && a.type() == b.type();
  for (const auto* value : {&a, &b})
    if (value->list() != nullptr || value->map() != nullptr)
      return invalid("uncomparable type " + std::string(value->type()) + ": " + to_text(*value));
  return a.record() == b.record();
}

Result<int> ordered(const Value& a, const Value& b) {
  const auto kind_a = basic(a), kind_b = basic(b);
  if (both_numbers(a, b, kind_a, kind_b)) return order_of(as_real(a), as_real(b));
  const auto has_none = [](Basic kind) { return kind == Basic::nothing || kind == Basic::other; };
  if (has_none(kind_a) || has_none(kind_b)) return invalid(std::string(kNoOrder));
  if (kind_a != kind_b) return invalid(std::string(kOtherKinds));
  if (kind_a == Basic::whole) return order_of_whole(a, b);
  if (kind_a == Basic::real) return order_of(*a.real(), *b.real());
  if (kind_a == Basic::text) return order_of(*plain_text(a), *plain_text(b));
  return invalid(std::string(kNoOrder));
}

Result<Value> eq(Args args, Context&) {
  const auto& first = args[0];
  if (first.list() != nullptr || first.map() != nullptr)
    return invalid("uncomparable type " + std::string(first.type()) + ": " + to_text(first));
  if (args.size() < 2) return invalid("missing argument for comparison: eq needs at least two values");
  for (const auto& other : args.subspan(1)) {
    TRY(const auto same, equal(first, other));
    if (same) return Value(true);
  }
  return Value(false);
}
Result<Value> ne(Args args, Context&) {
  TRY(const auto same, equal(args[0], args[1]));
  return Value(!same);
}
template <class Holds>
Result<Value> compare(Args args, Holds holds) {
  TRY(const auto order, ordered(args[0], args[1]));
  return Value(holds(order));
}
Result<Value> lt(Args args, Context&) {
  return compare(args, [](int order) { return order < 0; });
}
Result<Value> le(Args args, Context&) {
  return compare(args, [](int order) { return order <= 0; });
}
Result<Value> gt(Args args, Context&) {
  return compare(args, [](int order) { return order > 0; });
}
Result<Value> ge(Args args, Context&) {
  return compare(args, [](int order) { return order >= 0; });
}

constexpr Function kComparingFunctions[] = {{"eq", "aa*", eq}, {"ne", "aa", ne}, {"lt", "aa", lt},
                                            {"le", "aa", le},  {"gt", "aa", gt}, {"ge", "aa", ge}};

}  // namespace

std::span<const Function> comparing_functions() { return kComparingFunctions; }

}  // namespace core::tmpl
