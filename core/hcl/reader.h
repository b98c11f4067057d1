// SPDX-License-Identifier: MPL-2.0
// Reads a body without a declared schema: call a function for each attribute and block that is allowed, by
// name; then finish() reports all others as errors. A block may be written as a block, as an object (`key =
// {}`, or in JSON), as a list of objects, or with `dynamic`; callers see no difference.
//
// Every error has its place. Names match in upper or lower case, as in the first job files.
#pragma once

#include <functional>
#include <map>
#include <span>

#include "core/base/id.h"
#include "core/base/text/keyword.h"
#include "core/base/time.h"
#include "core/hcl/evaluate.h"

namespace core::hcl {

// Convert a value; the error says which type is required. Strings and numbers convert both ways, a single
// value becomes a list of one, and a duration is a string ("30s") or a whole number of nanoseconds.
Status assign(const Value& value, std::string& out);
Status assign(const Value& value, bool& out);
Status assign(const Value& value, std::int64_t& out);
Status assign(const Value& value, double& out);
Status assign(const Value& value, Duration& out);
Status assign(const Value& value, json::Raw& out);
Status assign(const Value& value, Value& out);
Status assign(const Value& value, std::map<std::string, std::string>& out);
template <class Tag>
Status assign(const Value& value, Id<Tag>& out) {
  return assign(value, out.text);
}
template <class E>
Status assign(const Value& value, Keyword<E>& out) {
  std::string text;
  TRY(assign(value, text));
  out = text;
  return Unit{};
}
template <class T>
Status assign(const Value& value, std::optional<T>& out) {
  return assign(value, out.emplace());
}
template <class T>
Status assign(const Value& value, std::vector<T>& out) {
  const std::span<const Value> items =
      value.list() == nullptr ? std::span(&value, 1) : std::span(*value.list());
  for (const auto& item : items) TRY(assign(item, out.emplace_back()));
  return Unit{};
}

// What a reader asks for: the type of each attribute by its path, such as "server.enabled".
using Survey = std::map<std::string, std::string_view>;

template <class T>
constexpr std::string_view type_word() {
  if constexpr (std::is_same_v<T, bool>)
    return "boolean";
  else if constexpr (std::is_arithmetic_v<T>)
    return "number";
  else if constexpr (std::is_same_v<T, Duration>)
    return "duration";
  else if constexpr (requires(T value) { value.has_value(); })
    return type_word<typename T::value_type>();
  else if constexpr (requires { typename T::mapped_type; })
    return "map";
  else
    return requires(T value) { value.emplace_back(); }
  ? "list" : "text";
}

class BodyReader {
 public:
  // REQUIRES: all arguments outlive the reader. `object` is an ObjectExpr that was written for a block.
  BodyReader(Evaluator& evaluator, const Body& body, const Scope& scope);
  BodyReader(Evaluator& evaluator, const Expr& object, const Scope& scope);

  // From now on notes in `survey` what is asked for, and reads each block as if there were an empty one.
  // `blocks` gets the blocks, each with how it may be written: "once", "repeatable" or "repeatable, with a
  // label".
  void survey_into(Survey& survey, Survey* blocks = nullptr) {
    survey_ = &survey;
    block_survey_ = blocks;
  }

  // Sets a function whose sentence, unless empty, is added to the error about an unknown name here or in a
  // nested block.
  using Hint = std::string (*)(std::string_view name);
  void hint_with(Hint hint) { hint_ = hint; }

  // Reads an attribute. Returns false, and leaves `out` unchanged, if it is absent, null or wrong. If a list
  // is given several times (where the grammar allows that), the elements are combined.
  // `type` is for the survey.
  template <class T>
  bool attribute(std::string_view name, T& out, std::string_view type = type_word<T>());
  // The attribute's unevaluated expression; null if it is absent.
  const Expr* expression(std::string_view name);

  using Read = std::function<void(BodyReader& in)>;
  using ReadLabelled = std::function<void(const Label& label, BodyReader& in)>;
  // Reads at most one block; a second one is an error: "only one '<name>' block allowed<where>". Returns
  // whether there was one.
  bool block(std::string_view name, const Read& read, std::string_view where = {});
  void blocks(std::string_view name, const Read& read);
  void labelled(std::string_view name, const ReadLabelled& read);

  // Visits the attributes of all unlabelled blocks of that name, not evaluated. The expressions remain valid
  // after the call.
  void expressions(std::string_view name,
                   const std::function<void(const std::string& name, Range range, const Expr& value)>& read);

  // Reads a map, written as an attribute or as a block. If there are several, they are merged.
  void map(std::string_view name, std::map<std::string, std::string>& out);
  // What an object becomes that a block sets with an equals sign, as in `labels = { a = 1 }`: a map, or a
  // list of one map, which is what Nomad gives to drivers and proxies, as if it were a block. Nulls are left
  // out then.
  enum class Objects { maps, lists };
  // Likewise, with values of any kind. Blocks in it become lists of maps, as in HCL1.
  Value::Map free_form(std::string_view name, Objects objects = Objects::maps);
  // All attributes and blocks that were not read yet, by name.
  Value::Map rest(Objects objects = Objects::maps);
  // The attribute or blocks of that name; nullopt if there are none or they cannot be evaluated.
  std::optional<Value> any(std::string_view name);
  // The names of attributes and blocks that were not read yet.
  std::vector<std::string> unread() const;

  bool has(std::string_view name) const;
  // Allows an attribute or blocks of that name, without reading them.
  void ignore(std::string_view name);
  // Reports an error for every attribute and block that was not read.
  void finish();

  // Reports an error at the attribute or block of that name; if there is none, at the body.
  void error(std::string_view name, std::string summary, std::string detail = {});
  void error(Range range, std::string summary, std::string detail = {}) {
    evaluator_.error(range, std::move(summary), std::move(detail));
  }
  // Likewise for a warning about something without the effect that its author expects.
  void warn(std::string_view name, const std::string& words) { evaluator_.warn(range_of(name), words); }
  Range range() const { return range_; }
  // The place of the attribute's value or the block's name; if there is none, that of the body.
  Range range_of(std::string_view name) const;
  // The places of the names that are written inside the blocks or objects of that name.
  std::map<std::string, Range> names_in(std::string_view name) const;
  Evaluator& evaluator() { return evaluator_; }

 private:
  struct Entry {
    std::string_view name;
    Range name_range;
    const Expr* value = nullptr;   // an attribute, or a block written as an object
    const Block* block = nullptr;  // a `dynamic` block is listed by the name of the blocks that it generates
    bool dynamic = false;
    bool used = false;
  };
  struct Dynamic {
    const Block& block;
    std::size_t labels_wanted = 0;
    std::string iterator;
    const Expr* labels = nullptr;
    const Block* content = nullptr;
  };
  using Instance = std::function<void(std::span<const Label> labels, BodyReader& in)>;

  void note(std::string_view name, std::string_view type);
  void note_block(std::string_view name, std::string_view form);
  bool matches(const Entry& entry, std::string_view name) const;
  std::vector<Entry*> take(std::string_view name);
  void each(std::string_view name, std::size_t labels, const Instance& read);
  void each_object(const Entry& entry, const Expr& e, std::size_t labels_wanted, std::vector<Label>& labels,
                   const Instance& read);
  void one_block(const Block& block, std::size_t labels_wanted, const Instance& read);
  void dynamic_blocks(const Block& block, std::size_t labels_wanted, const Instance& read);
  std::optional<std::vector<Label>> dynamic_labels(const Expr* e, const Scope& scope);
  void dynamic_block(const Dynamic& d, Value key, const Value& value, const Instance& read);
  bool labels_fit(const Block& block, std::size_t labels_wanted);
  void add_block_values(Value::List& out, const Entry& entry, Objects objects);
  std::optional<Value> evaluate(const Entry& entry);
  void unsuitable(const Entry& entry, const Error& error);

  Evaluator& evaluator_;
  const Scope& scope_;
  Range range_;
  std::vector<Entry> entries_;
  std::vector<std::string_view> known_;
  Hint hint_ = nullptr;
  Survey* survey_ = nullptr;
  Survey* block_survey_ = nullptr;
  std::string path_;  // of the body in the survey, with a final dot
};

template <class T>
bool BodyReader::attribute(std::string_view name, T& out, std::string_view type) {
  note(name, type);
  T read = {};
  bool found = false;
  for (const auto* entry : take(name)) {
    const auto value = evaluate(*entry);
    if (!value || value->is_null()) continue;
    if constexpr (!requires { read.push_back({}); }) read = {};
    if (const auto status = assign(*value, read); !status.ok()) {
      unsuitable(*entry, status.error());
      return false;
    }
    found = true;
  }
  if (found) out = std::move(read);
  return found;
}

}  // namespace core::hcl
