// SPDX-License-Identifier: MPL-2.0
#include "agent/gateway.h"

#include "core/base/fields.h"

namespace agent {
namespace {

struct InNamespace {
  std::string ns;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &InNamespace::ns);
  }
};

}  // namespace

void Gateway::namespace_of(core::server::ObjectKind object, const std::string& id,
                           net::uv::Done<std::string> done) {
  query({get_request(object, id)},
        [done = std::move(done)](const core::Result<core::server::QueryAnswer>& found) mutable {
          if (!found.ok()) return done(found.error());
          if (!found->json) return done(std::string());
          const auto read = core::from_json<InNamespace>(*found->json, {.bytes = found->json->size()});
          if (!read.ok()) return done(read.error());
          done(read->ns.empty() ? "default" : read->ns);
        });
}

}  // namespace agent
