// SPDX-License-Identifier: MPL-2.0
// Arithmetic. The second argument is what is changed, so that it can come from a pipeline: `10 | divide 3`
// is 3.
#include <algorithm>
#include <cmath>

#include "core/template/functions/function.h"
#include "core/template/print.h"

namespace core::tmpl {
namespace {

bool is_number(const Value& value) {
  return value.whole() != nullptr || value.natural() != nullptr || value.real() != nullptr;
}
double real_of(const Value& value) {
  if (value.real() != nullptr) return *value.real();
  return value.whole() != nullptr ? static_cast<double>(*value.whole())
                                  : static_cast<double>(*value.natural());
}
// The bits of an integer: signed and unsigned ones are added in the same way.
std::uint64_t bits_of(const Value& value) {
  return value.whole() != nullptr ? static_cast<std::uint64_t>(*value.whole()) : *value.natural();
}

Error unknown_type(std::string_view name, const Value& value) {
  return invalid(std::string(name) + ": unknown type for " +
                 *print_format("%q (%T)", std::vector{value, value}) +
                 ": the argument must be a number (whole for modulo); convert a string with parseInt");
}

struct Operation {
  std::string_view name;
  std::uint64_t (*natural)(std::uint64_t a, std::uint64_t b);
  std::int64_t (*whole)(std::int64_t a, std::int64_t b);
  double (*real)(double a, double b);  // null: for whole numbers only
  bool divides = false;
};

Result<Value> calculate(Args args, const Operation& operation) {
  const auto &b = args[0], &a = args[1];
  for (const auto* value : {&a, &b})
    if (!is_number(*value) || (operation.real == nullptr && value->real() != nullptr))
      return unknown_type(operation.name, *value);
  if (a.real() != nullptr || b.real() != nullptr) return Value(operation.real(real_of(a), real_of(b)));
  if (operation.divides && bits_of(b) == 0) return invalid("runtime error: integer divide by zero");
  if (a.natural() != nullptr && b.natural() != nullptr)
    return Value(operation.natural(*a.natural(), *b.natural()));
  return Value(operation.whole(static_cast<std::int64_t>(bits_of(a)), static_cast<std::int64_t>(bits_of(b))),
               type::kInt64);
}

// Overflow wraps around, as in Go.
std::int64_t wrapped(std::uint64_t n) { return static_cast<std::int64_t>(n); }
std::uint64_t raw(std::int64_t n) { return static_cast<std::uint64_t>(n); }

constexpr Operation kAdd = {"add", [](std::uint64_t a, std::uint64_t b) { return a + b; },
                            [](std::int64_t a, std::int64_t b) { return wrapped(raw(a) + raw(b)); },
                            [](double a, double b) { return a + b; }};
constexpr Operation kSubtract = {"subtract", [](std::uint64_t a, std::uint64_t b) { return a - b; },
                                 [](std::int64_t a, std::int64_t b) { return wrapped(raw(a) - raw(b)); },
                                 [](double a, double b) { return a - b; }};
constexpr Operation kMultiply = {"multiply", [](std::uint64_t a, std::uint64_t b) { return a * b; },
                                 [](std::int64_t a, std::int64_t b) { return wrapped(raw(a) * raw(b)); },
                                 [](double a, double b) { return a * b; }};
constexpr Operation kDivide = {
    "divide", [](std::uint64_t a, std::uint64_t b) { return a / b; },
    [](std::int64_t a, std::int64_t b) { return b == -1 ? wrapped(0 - raw(a)) : a / b; },
    [](double a, double b) { return a / b; }, true};
constexpr Operation kModulo = {
    "modulo", [](std::uint64_t a, std::uint64_t b) { return a % b; },
    [](std::int64_t a, std::int64_t b) { return b == -1 ? std::int64_t{0} : a % b; }, nullptr, true};
constexpr Operation kMinimum = {"minimum", [](std::uint64_t a, std::uint64_t b) { return std::min(a, b); },
                                [](std::int64_t a, std::int64_t b) { return std::min(a, b); },
                                [](double a, double b) { return std::fmin(a, b); }};
constexpr Operation kMaximum = {"maximum", [](std::uint64_t a, std::uint64_t b) { return std::max(a, b); },
                                [](std::int64_t a, std::int64_t b) { return std::max(a, b); },
                                [](double a, double b) { return std::fmax(a, b); }};

template <const Operation& operation>
Result<Value> calculated(Args args, Context&) {
  return calculate(args, operation);
}

constexpr Function kNumberFunctions[] = {
    {"add", "aa", calculated<kAdd>},           {"subtract", "aa", calculated<kSubtract>},
    {"multiply", "aa", calculated<kMultiply>}, {"divide", "aa", calculated<kDivide>},
    {"modulo", "aa", calculated<kModulo>},     {"minimum", "aa", calculated<kMinimum>},
    {"maximum", "aa", calculated<kMaximum>}};

}  // namespace

std::span<const Function> number_functions() { return kNumberFunctions; }

}  // namespace core::tmpl
