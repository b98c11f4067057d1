// SPDX-License-Identifier: MPL-2.0
// The functions that templates may call, by name. There is one table per family; functions.cpp searches
// them all.
#pragma once

#include <span>

#include "core/template/template.h"

namespace core::tmpl {

// What a function may use besides its arguments.
class Context {
 public:
  Context(const Known& known, const Outside& outside) : known(known), outside(outside) {}
  virtual ~Context() = default;

  // Null while the answer is not known; the template is rendered again when it is. `exists`: the template
  // also waits if the answer is that there is no such thing.
  const Value* ask(const Need& need, bool exists);
  // The template waits for something that it has asked for, whatever the answer was.
  void await(const Need& need) { missing.insert(*needs.find(need)); }
  // From now on, errors quote no value that the template has computed: it may come from this one.
  void note_secret(const Value& value);
  bool has_secrets() const { return has_secrets_; }
  // An error when the template has done too much work. Call this before building anything large.
  Status charge(std::size_t work);
  virtual Result<std::string> render(const std::string& name, const Value& data) = 0;

  const Known& known;
  const Outside& outside;
  std::set<Need> needs, missing;
  Value::Map scratch;

 private:
  bool contains_secret(const Need& need);

  bool has_secrets_ = false;
  std::set<std::string> secrets_;  // the texts in them
  std::size_t work_ = 0;
};

using Args = std::span<const Value>;

struct Function {
  std::string_view name;
  // One letter per argument: s text, i integer, a anything, S texts, L list, M map, P key-value pairs. A star
  // after the last: any number of these.
  std::string_view wants;
  Result<Value> (*call)(Args args, Context& context);

  bool open() const { return wants.ends_with('*'); }
  std::size_t fixed() const { return open() ? wants.size() - 2 : wants.size(); }
  char want(std::size_t i) const { return i < fixed() ? wants[i] : wants[fixed()]; }
};

// Null if there is no such function. `and` and `or` have no code in the tables: whether they evaluate an
// argument depends on those before it (core/template/run.cpp).
const Function* find_function(std::string_view name, std::span<const Function> own_functions = {});
// The methods of scratch, of the tags of a service, and of variables.
const Function* find_method(std::string_view type, std::string_view name);

std::span<const Function> basic_functions();  // those of text/template
std::span<const Function> comparing_functions();
std::span<const Function> text_functions();
std::span<const Function> number_functions();
std::span<const Function> parsing_functions();
std::span<const Function> encoding_functions();
std::span<const Function> collection_functions();
std::span<const Function> source_functions();
std::span<const Function> nomad_functions();
std::span<const Function> service_functions();
std::span<const Function> scratch_methods();
std::span<const Function> tag_methods();
std::span<const Function> variable_methods();
std::span<const Function> sprig_functions();
std::span<const Function> sprig_text_functions();
std::span<const Function> sprig_value_functions();
std::span<const Function> vault_functions();

// Removes "?ns=team" from the end of a Consul key or service and returns it without the "?". Errc::invalid
// for other parameters than ns, partition, peer and sameness-group.
Result<std::string> take_consul_query(std::string& text);
// As Sprig converts: a value that is no number counts as 0.
std::int64_t whole_of(const Value& value);

// The text of an argument. REQUIRES: `wants` has text there.
const std::string& text_at(Args args, std::size_t i);

}  // namespace core::tmpl
