// SPDX-License-Identifier: MPL-2.0
// Decodes the contents of stored records. A record that does not decode comes from a damaged or hand-edited
// state, or from a later release. It is an error, and never stands for a default value: defaults allow what
// the record may have forbidden.
#pragma once

#include "core/model/record.h"

namespace core::model {

// The contents of a record of the state, without a copy. Null if it does not decode, or is not from the
// state.
template <class T>
const T* contents_of(const Record& record) {
  return std::any_cast<T>(&record.contents.value);
}

// Errc::corrupt names the record and what is wrong with it.
template <class T>
Result<T> decode_record(const Record& record) {
  if (const auto* contents = contents_of<T>(record)) return *contents;
  auto decoded = from_json<T>(record.doc.text, {.bytes = record.doc.text.size()});
  if (decoded.ok()) return decoded;
  return Error{Errc::corrupt, "the stored " + std::string(to_word(record.kind)) + " " +
                                  core::quoted(record.name) + " cannot be read: " + decoded.error().detail};
}

// Decodes a volume, whose record is named "NAMESPACE/ID". A volume that does not decode counts as failed,
// with the error as its reason: no job gets it, and lists show it to the operator.
template <class Volume>
Volume volume_or_failed(const Record& record) {
  auto decoded = decode_record<Volume>(record);
  if (decoded.ok()) return std::move(*decoded);
  Volume failed;
  const auto slash = record.name.find('/');
  failed.ns = record.name.substr(0, slash);
  failed.name = failed.id = record.name.substr(slash + 1);
  failed.state = decltype(failed.state)::failed;
  failed.failure = decoded.error().detail;
  return failed;
}

}  // namespace core::model
