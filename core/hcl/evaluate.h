// SPDX-License-Identifier: MPL-2.0
// Evaluates expressions. Names are looked up in scopes, then among the file's variables and locals. An
// undefined name is left for the client to replace: ${attr.kernel.name} evaluates to itself.
//
// limits.h bounds depth, work, and the weight of any value. An error is reported once, with its place;
// expressions that depend on the failed one report nothing.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/hcl/ast.h"
#include "core/hcl/lexer.h"

namespace core::hcl {

// What functions need from the environment. If a member is not set, functions that need it fail.
struct Outside {
  // Returns a file's bytes. The implementation decides what relative paths refer to.
  std::function<Result<std::string>(const std::string& path)> read_file;
  // Returns the files in a folder and in those below it, with paths relative to the folder.
  std::function<Result<std::vector<std::string>>(const std::string& folder)> list_files;
  std::string folder;            // abspath() puts it in front of a relative path
  std::string home;              // pathexpand() replaces "~" by it
  std::optional<WallTime> now;   // for timestamp()
  Rng* rng = nullptr;            // for uuidv4() and bcrypt()
  bool inside_template = false;  // set while templatefile() runs, which may not be nested
  // For rsadecrypt(): decrypts bytes with a private key in PEM.
  Result<std::string> (*rsa_decrypt)(std::string_view bytes, std::string_view key) = nullptr;
};

struct Scope {
  const Scope* parent = nullptr;
  std::map<std::string, Value, std::less<>> names;

  const Value* find(std::string_view name) const;
};

class Evaluator {
 public:
  // REQUIRES: all arguments outlive the evaluator.
  Evaluator(const Source& source, Grammar grammar, Diagnostics& diagnostics, const Outside& outside);

  // Sets var.<name>.
  void set_variable(const std::string& name, Value value);
  // Defines local.<name>, which is evaluated at its first use. False if the name is taken.
  bool add_local(const std::string& name, const Expr& value);
  // Evaluates the locals that were not used, so that their errors are reported.
  void finish_locals();

  // Nullopt after an error, which is reported.
  std::optional<Value> evaluate(const Expr& e, const Scope& scope);
  // For callers that walk or copy the whole value: also counts its weight as work.
  std::optional<Value> evaluate_whole(const Expr& e, const Scope& scope);

  void error(Range range, std::string summary, std::string detail = {}) {
    diagnostics_->error(source_, range, std::move(summary), std::move(detail));
  }
  void warn(Range range, const std::string& words) { diagnostics_->warn(source_, range, words); }
  const Source& source() const { return source_; }
  const Outside& outside() const { return outside_; }
  // Counts one more block. Beyond kHclBlocksMax it reports an error and returns false.
  bool count_block(Range range);
  // Whether the limit of errors is reached, so that further ones are not shown.
  bool full() const { return diagnostics_->full(); }
  // Whether an attribute may be given twice, as HCL1 and JSON allow.
  bool repeats_allowed() const { return grammar_.json || !grammar_.expressions; }

 private:
  class Loop;
  struct Local {
    const Expr* expression;
    enum { unread, reading, read } state = unread;
    std::optional<Value> value;
  };
  using Maybe = std::optional<Value>;

  Maybe visit(const Expr& e, const Scope& scope);
  Maybe eval(const Expr&, const Literal& n, const Scope&);
  Maybe eval(const Expr& e, const Template& n, const Scope& scope);
  Maybe eval(const Expr& e, const Reference& n, const Scope& scope);
  Maybe eval(const Expr& e, const Access& n, const Scope& scope);
  Maybe eval(const Expr& e, const Splat& n, const Scope& scope);
  Maybe eval(const Expr& e, const SplatItem& n, const Scope& scope);
  Maybe eval(const Expr& e, const CallExpr& n, const Scope& scope);
  Maybe eval(const Expr& e, const Unary& n, const Scope& scope);
  Maybe eval(const Expr& e, const Binary& n, const Scope& scope);
  Maybe eval(const Expr& e, const Conditional& n, const Scope& scope);
  Maybe eval(const Expr& e, const ListExpr& n, const Scope& scope);
  Maybe eval(const Expr& e, const ObjectExpr& n, const Scope& scope);
  Maybe eval(const Expr& e, const ForExpr& n, const Scope& scope);

  Maybe logic(const Binary& n, const Scope& scope);
  Maybe arithmetic(const Expr& e, const Binary& n, const Scope& scope);
  Maybe local(const Expr& e, const std::string& name);
  Maybe all_locals();
  Maybe unified(const Expr& e, Value value, const Expr& other);
  Maybe step(const Expr& e, const Value& object, const Value& key);
  Maybe steps(const Expr& e, Value from, const std::vector<Value>& keys, std::size_t first);
  Maybe first_that_works(const CallExpr& n, const Scope& scope);
  Maybe try_or_can(const Expr& e, const CallExpr& n, const Scope& scope);
  Maybe unknown_function(const Expr& e, const CallExpr& n);
  Maybe call_failed(const Expr& e, const CallExpr& n, const std::string& why);
  std::optional<Value::List> arguments(const CallExpr& n, const Scope& scope);
  std::optional<bool> condition(const Expr& e, const Scope& scope);
  std::optional<Number> operand(const Expr& e, const Scope& scope);
  std::optional<std::string> key_text(const Expr& e, const Scope& scope);

  Maybe fail(const Expr& e, std::string summary, std::string detail);
  // Returns the value, or reports an error if it is too heavy or too deep.
  Maybe checked(const Expr& e, Value value);
  bool charge(const Expr& e, std::size_t work);

  const Source& source_;
  Grammar grammar_;
  Diagnostics* diagnostics_;  // try() and can() replace it temporarily
  const Outside& outside_;
  std::map<std::string, Value, std::less<>> variables_;
  std::map<std::string, Local, std::less<>> locals_;
  std::size_t work_ = 0;
  std::size_t depth_ = 0;
  std::size_t blocks_ = 0;
  bool exhausted_ = false;
};

}  // namespace core::hcl
