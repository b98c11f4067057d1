// SPDX-License-Identifier: MPL-2.0
#include "core/filter/filter.h"

#include <algorithm>

#include "core/base/text/text_search.h"
#include "core/filter/budget.h"
#include "core/filter/expression.h"
#include "core/filter/text.h"

namespace core::filter {
namespace {

// The work of finding a member or comparing an element, and what each object adds to the budget.
constexpr std::uint64_t kStepWork = 50, kObjectAllowance = 400 * kStepWork;

// Errors are worded as go-bexpr's, which name Go's kinds of types.
std::string go_kind(Kind kind) {
  constexpr const char* kNames[] = {"invalid", "bool",  "int", "uint64", "float64",
                                    "string",  "slice", "map", "struct", "interface"};
  return kNames[static_cast<std::size_t>(kind)];
}

// `at` lacks the part of the path with this number.
Error not_found(const Match& match, std::size_t part, const Datum& at) {
  std::string out = "error finding value in datum: ";
  for (const auto& name : match.path) out += "/" + name;
  const auto& name = match.path[part];
  const auto where = " at part " + std::to_string(part);
  if (at.kind() == Kind::map) return invalid(out + where + ": couldn't find key " + quoted(name));
  if (at.kind() == Kind::object)
    return invalid(out + where + ": couldn't find key: struct field with name " + quoted(name));
  if (at.kind() == Kind::list)
    return invalid(out + where + ": index " + name +
                   " is out of range (length = " + std::to_string(at.as<Composite>().size) + ")");
  return invalid(out + ":" + where + ", invalid value kind: " + go_kind(at.kind()));
}

// The member that the match selects. Empty if only the last key is missing, in a map.
Result<std::optional<Datum>> find(const Match& match, Datum at) {
  for (std::size_t i = 0; i < match.path.size(); ++i) {
    if (at.kind() != Kind::list && at.kind() != Kind::map && at.kind() != Kind::object)
      return not_found(match, i, at);
    const auto& whole = at.as<Composite>();
    auto found = whole.find(whole.at, match.path[i]);
    if (!found && at.kind() == Kind::map && i > 0 && i + 1 == match.path.size())
      return std::optional<Datum>();
    if (!found) return not_found(match, i, at);
    at = std::move(*found).part_of(whole.unpacked);
  }
  return std::optional(std::move(at));
}

Error not_of_type(const Match& match, const char* parser) {
  return invalid("error getting match value in expression: strconv." + std::string(parser) + ": parsing " +
                 quoted(match.value) + ": invalid syntax");
}

Error not_for_type(const char* operations, const Match& match, const Datum& datum) {
  return invalid("Cannot perform " + std::string(operations) + " operations on type " +
                 go_kind(datum.kind()) + " for selector: " + quoted(joined(match.path)));
}

// Whether the scalar `datum` equals the match's value. A null `datum` only checks that the value is valid for
// `kind`. REQUIRES: `datum` is null or of that kind.
Result<bool> equal(const Match& match, Kind kind, const Datum* datum) {
  const auto compare = [&]<class T>(const std::optional<T>& value, const char* parser) -> Result<bool> {
    if (!value) return not_of_type(match, parser);
    return datum != nullptr && datum->as<T>() == *value;
  };
  switch (kind) {
    case Kind::boolean:
      return compare(to_boolean(match.value), "ParseBool");
    case Kind::integer:
      return compare(to_integer(match.value), "ParseInt");
    case Kind::natural:
      return compare(to_natural(match.value), "ParseUint");
    case Kind::real:
      return compare(to_real(match.value), "ParseFloat");
    case Kind::text:
      return datum != nullptr && datum->as<std::string>() == match.value;
    case Kind::nothing:
    case Kind::list:
    case Kind::map:
    case Kind::object:
    case Kind::opaque:
      return invalid(std::string("unable to find suitable primitive comparison function for ") +
                     (match.op == Operator::in ? "\"in\" comparison" : "matching"));
  }
  UNREACHABLE();
}

Result<bool> contains(const Match& match, const Datum& datum, Budget& budget) {
  if (datum.kind() == Kind::text) {
    const auto& text = datum.as<std::string>();
    TRY(budget.charge(text.size()));
    return find_text(text, match.value) != text.npos;
  }
  if (datum.kind() != Kind::map && datum.kind() != Kind::list)
    return not_for_type("in/contains", match, datum);
  const auto& whole = datum.as<Composite>();
  if (whole.kind == Kind::map) return whole.find(whole.at, match.value).has_value();
  // Checks the value even if the list is empty, so that a filter is an error for all objects or for none.
  TRY(bool found, equal(match, whole.elements, nullptr));
  for (std::size_t i = 0; i < whole.size && !found; ++i) {
    TRY(budget.charge(kStepWork + match.value.size()));
    const auto element = whole.element(whole.at, i);
    TRY(found, equal(match, element.kind(), &element));
  }
  return found;
}

Result<bool> is_empty(const Match& match, const Datum& datum) {
  if (datum.kind() == Kind::text) return datum.as<std::string>().empty();
  if (datum.kind() != Kind::map && datum.kind() != Kind::list) return not_for_type("is empty", match, datum);
  return datum.as<Composite>().size == 0;
}

Result<bool> is_nil(const Match& match, const Datum& datum) {
  if (datum.kind() == Kind::nothing || datum.kind() == Kind::object) return datum.kind() == Kind::nothing;
  if (datum.kind() != Kind::map && datum.kind() != Kind::list) return not_for_type("is nil", match, datum);
  return datum.as<Composite>().size == 0;
}

Result<bool> search(const Match& match, const std::string& text, Budget& budget) {
  TRY(budget.compile(match));
  TRY(budget.charge(match.pattern->size() * text.size()));
  return match.pattern->search(text);
}

Result<bool> evaluate_match(const Match& match, const Datum& object, Budget& budget) {
  TRY(budget.charge(kStepWork * match.path.size() + match.value.size()));
  TRY(const auto found, find(match, object));
  if (!found) return (match.op == Operator::empty || match.op == Operator::nil) != match.negated;
  const auto& datum = *found;
  if (datum.kind() == Kind::text) TRY(budget.charge(datum.as<std::string>().size() / 8));  // it was copied
  const auto holds = [&]() -> Result<bool> {
    switch (match.op) {
      case Operator::equal:
        return equal(match, datum.kind(), &datum);
      case Operator::in:
        return contains(match, datum, budget);
      case Operator::empty:
        return is_empty(match, datum);
      case Operator::nil:
        return is_nil(match, datum);
      case Operator::matches:
        if (datum.kind() != Kind::text)
          return invalid("Value of type " + go_kind(datum.kind()) + " is not convertible to []byte");
        return search(match, datum.as<std::string>(), budget);
    }
    UNREACHABLE();
  }();
  if (!holds.ok()) return holds;
  return *holds != match.negated;
}

Result<bool> evaluate_all(const Expression& expression, const Datum& object, Budget& budget) {
  if (expression.kind == Expression::Kind::match) return evaluate_match(expression.match, object, budget);
  // Stops at the first part that decides the result. So `Meta is not empty and Meta.a == "b"` never evaluates
  // the second part if the first is false.
  const bool decides = expression.kind != Expression::Kind::all;
  for (const auto& part : expression.parts) {
    TRY(const bool holds, evaluate_all(part, object, budget));
    if (holds == decides) return expression.kind != Expression::Kind::none && decides;
  }
  return !decides || expression.kind == Expression::Kind::none;
}

}  // namespace

Result<Filter> Filter::parse(std::string_view text, std::uint64_t work) {
  TRY(auto expression, filter::parse(text));
  return Filter(std::make_shared<const Expression>(std::move(expression)), std::make_shared<Budget>(work));
}

Result<bool> Filter::evaluate(const Datum& object) const {
  budget_->add(kObjectAllowance);
  return evaluate_all(*expression_, object, *budget_);
}

}  // namespace core::filter
