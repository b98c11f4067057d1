// SPDX-License-Identifier: MPL-2.0
#include "agent/http/access/acl_answers.h"

namespace agent::http {

using core::model::RecordKind;
using core::server::QueryAnswer;

void read_acl_list(const Call& call, RecordKind kind, const std::vector<std::string>* only) {
  auto query = call.query(cs::ListRecords{kind});
  if (!query.ok()) return call.fail(query.error());
  if (only != nullptr) {
    const std::string member = kind == RecordKind::acl_role ? "ID" : "Name";
    std::string names = member + " == \"\"";
    for (const auto& name : *only) names += " or " + member + " == " + filter_value(name);
    query->filter = also_where(names, query->filter);
  }
  call.read(std::move(*query), "");
}

void find_acl_object(const Call& call, RecordKind kind, const std::string& name, const std::string& missing,
                     const AclFound& then) {
  auto query = call.query(cs::GetRecord{kind, name});
  if (!query.ok()) return call.fail(query.error());
  call.gateway().query(std::move(*query), [call, missing, then](const core::Result<QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    found->json ? then(call, *found) : call.answer(*found, missing);
  });
}

void answer_with(const Call& call, const QueryAnswer& found) { call.ok(*found.json, found); }

void store_acl_object(const Call& call, core::model::RecordsChanged change, const AclFound& then) {
  const auto key = core::model::key(change.records.front());
  call.submit(core::server::ChangeRecords{std::move(change)},
              [call, key, then](const core::Result<core::server::Answer>& written) {
                if (!written.ok()) return call.fail(written.error());
                find_acl_object(call, key.kind, key.name,
                                "the object was written, but another request has already deleted it", then);
              });
}

std::string with_member(std::string_view object, const char* name, std::string_view json) {
  std::string out(object.substr(0, object.size() - 1));
  return out.append(",\"").append(name).append("\":").append(json).append("}");
}

}  // namespace agent::http
