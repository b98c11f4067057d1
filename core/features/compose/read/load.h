// SPDX-License-Identifier: MPL-2.0
// Makes one tree of Compose files, with the files that they include and the services that they extend.
#pragma once

#include "core/features/compose/read/env_file.h"
#include "core/features/compose/read/read.h"

namespace core::compose {

// The place that refers to a file, for the error if the file cannot be read. Empty for the command line.
struct Mention {
  Place place = {};
  std::string path = {};
};

class Loader {
 public:
  Loader(const ReadOptions& options, const Files& files, Reading& reading)
      : options_(options), files_(files), reading_(reading) {}

  // The merged files in the long form, with their defaults and with absolute paths.
  Result<Node> load(const std::vector<std::string>& paths, const std::string& directory,
                    const Variables& variables, const Mention& mention);
  // The last top-level `name` in the files, as it is written. Null if there is none.
  Result<Node> written_name(const std::vector<std::string>& paths);

  // Reads a file of variables into `out`; see parse_env_file().
  Status load_env_file(const std::string& path, Source source, bool raw, const Mention& mention,
                       const Lookup& outer, Variables& out, const Variables* fallback = nullptr);
  // Adds the variables of `.env` files, unless `variables` has them already. Later files win.
  Status add_dot_env(const std::vector<std::string>& paths, const Mention& mention, Variables& variables,
                     const Variables* fallback = nullptr);

  // The path as messages show it.
  std::string shown(const std::string& path) const;

 private:
  struct Scope {
    std::string file, directory;  // relative paths start from the directory
    const Variables& variables;
  };
  Result<std::string> text_of(const std::string& path, const Mention& mention);
  Result<const std::vector<Node>*> parsed(const std::string& path, const Mention& mention);
  Result<std::vector<Node>> documents(const Scope& scope, const Mention& mention);
  Status include(Node& document, const Scope& scope);
  Result<Node> included(const Node& entry, const std::string& path, const Scope& scope);
  Status extend(Node& services, const std::string& name, const Scope& scope);
  Result<Node> base_in_file(const Node& extends, const std::string& path, const Scope& scope);
  Status apply_overrides(Node& model);
  std::string home() const;

  const ReadOptions& options_;
  const Files& files_;
  Reading& reading_;
  std::map<std::string, std::vector<Node>> parsed_;  // by path; standard input can be read only once
  std::map<std::string, Node> bases_;                // the services of the files that `extends` names
  std::vector<std::string> including_, extending_;   // what is being loaded, to find cycles
};

}  // namespace core::compose
