// SPDX-License-Identifier: MPL-2.0
// Test data for a template, in place of a cluster: a file with all that is known.
//
//   {"env": {"A": "1"}, "kv": {"shop/port": "80"}, "services": [{"Name": "web", "Address": "10.0.0.1",
//   "Port": 80}],
//    "secrets": {"secret/app": {"user": "ann"}}, "variables": {"nomad/jobs/shop": {"user": "ann"}},
//    "delims": ["[[", "]]"], "error_on_missing_key": true, "denied": ["key"]}
#pragma once

#include "core/template/answers.h"
#include "core/template/template.h"

namespace core::tmpl {

class DataFile {
 public:
  static Result<DataFile> parse(std::string_view json);

  std::map<std::string, std::string, std::less<>> environment;
  Settings settings;

  // Value() if the file does not have it.
  Value answer(const Need& need) const;

 private:
  std::map<std::string, std::string> keys_;
  std::vector<Instance> instances_;  // in the order of the file
  std::map<std::string, Value> secrets_;
  std::map<std::string, std::map<std::string, std::string>> variables_;
};

struct Tried {
  std::string text;
  std::set<Need> missing;  // what the template still waits for; then there is no text
};
// Renders again until the template asks for nothing new.
Result<Tried> try_template(std::string_view text, const DataFile& data, Outside outside);

}  // namespace core::tmpl
