// SPDX-License-Identifier: MPL-2.0
#pragma once
#include "core/base/fields.h"

namespace core {

// Writes one JSON object member by member, where no struct has its field list. The destructor ends the
// object.
class JsonMembers {
 public:
  explicit JsonMembers(json::Writer& w) : w_(w) { w_.begin_object(); }
  // The members of `object`, a text from a json::Writer, come first.
  JsonMembers(json::Writer& w, std::string_view object) : w_(w) { w_.continue_object(object); }
  ~JsonMembers() { w_.end_object(); }
  JsonMembers(const JsonMembers&) = delete;

  template <class T>
  JsonMembers& add(const char* name, const T& value) {
    w_.key(name);
    encode(w_, value);
    return *this;
  }
  JsonMembers& text(const char* name, std::string_view value) {
    under(name).string(value);
    return *this;
  }
  // `value` is JSON text; if it is empty, null is written.
  JsonMembers& raw(const char* name, std::string_view value) {
    under(name).raw(value.empty() ? "null" : value);
    return *this;
  }
  JsonMembers& null(const char* name) {
    w_.key(name);
    w_.null();
    return *this;
  }
  json::Writer& under(const char* name) {
    w_.key(name);
    return w_;
  }

 private:
  json::Writer& w_;
};

}  // namespace core
