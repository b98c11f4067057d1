// SPDX-License-Identifier: MPL-2.0
// Decodes the contents of stored records. A record that does not decode comes from a damaged or hand-edited
// state, or from a later release. It is an error, and never stands for a default value: defaults allow what
// the record may have forbidden.
#pragma once

#include "core/model/record.h"

namespace core::model {

// Errc::corrupt names the record and what is wrong with it.
template <class T>
Result<T> decode_record(const Record& record) {
  auto decoded = from_json<T>(record.doc.text, {.bytes = record.doc.text.size()});
  if (decoded.ok()) return decoded;
  return Error{Errc::corrupt, "the stored " + std::string(to_word(record.kind)) + " " + quoted(record.name) +
                                  " cannot be read: " + decoded.error().detail};
}

}  // namespace core::model
