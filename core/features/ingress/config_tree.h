// SPDX-License-Identifier: MPL-2.0
// A configuration for Traefik's file provider, built from keys with dots.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace core::ingress {

// Traefik refuses an empty section, so a section exists only through its values, or through switch_on().
class ConfigTree {
 public:
  void set(const std::string& key, const std::string& text);
  // Sets nothing if the list is empty.
  void set(const std::string& key, const std::vector<std::string>& texts);
  // A list of objects with one member each.
  void set_each(const std::string& key, const char* member, const std::vector<std::string>& texts);
  // An object whose members are empty texts. Their names may have dots.
  void set_blanks(const std::string& key, const std::set<std::string>& names);
  void switch_on(const std::string& section);
  // JSON. Traefik executes the file as a template, so it has no "{{".
  std::string text() const;

 private:
  std::map<std::string, std::string> values_;  // as JSON
};

}  // namespace core::ingress
