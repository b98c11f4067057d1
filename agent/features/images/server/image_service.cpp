// SPDX-License-Identifier: MPL-2.0
// The RPC methods of core/features/images/model/node_api.h.
#include "agent/server/feature_table.h"
#include "agent/server/node_requests.h"
#include "agent/server/queries/queries.h"
#include "core/features/images/model/node_api.h"
#include "core/features/images/server/answers.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {
namespace {

core::Result<core::Bytes> registry_login_in(const core::Result<core::server::QueryAnswer>& answer) {
  if (!answer.ok()) return answer.error();
  if (!answer->json) return core::to_json(core::model::RegistryLogin{});
  TRY(auto variable, core::from_json<core::model::OpenVariable>(*answer->json));
  return core::to_json(core::model::RegistryLogin{variable.items["username"], variable.items["password"]});
}

void answer_registry_login(ServerDriver& driver, Queries& queries, core::ByteView body,
                           net::uv::Done<core::Bytes> done) {
  const auto variable = [&]() -> core::Result<std::optional<core::model::VariableKey>> {
    TRY(const auto asked, core::from_json<core::model::FetchRegistryLogin>(body));
    TRY(core::server::check_node(*driver.view(), asked.node, asked.secret_id));
    return core::server::login_variable(*driver.view(), asked);
  }();
  if (!variable.ok()) return done(variable.error());
  if (!*variable) return done(core::to_json(core::model::RegistryLogin{}));
  queries.ask({.request = core::server::GetVariable{(*variable)->path}, .ns = (*variable)->ns, .stale = true},
              [done = std::move(done)](const core::Result<core::server::QueryAnswer>& answer) mutable {
                done(registry_login_in(answer));
              });
}

core::Result<core::Bytes> listed_images(const core::model::StateView& view,
                                        const core::model::ListNodeImages& asked) {
  return core::to_json(core::server::images_on(view, asked.node));
}

core::Result<core::Bytes> located_image(const core::model::StateView& view,
                                        const core::model::LocateImage& asked) {
  TRY(const auto located, core::server::locate_image(view, asked.image, asked.node));
  return core::to_compact_json(located);
}

core::Result<core::Bytes> found_kept_image(const core::model::StateView& view,
                                           const core::model::FindKeptImage& asked) {
  TRY(const auto key, core::server::find_kept_image(view, asked));
  return core::to_json(key);
}

class ImageService final : public FeatureService {
 public:
  explicit ImageService(const ServiceParts& parts) : parts_(parts) {}

  bool answer(std::uint16_t method, core::ByteView body, net::uv::Done<core::Bytes>& done) override {
    if (method == core::model::ListNodeImages::kMethod)
      answer_from_current_state<core::model::ListNodeImages>(parts_.driver, body, std::move(done),
                                                             listed_images);
    else if (method == core::model::LocateImage::kMethod)
      answer_from_current_state<core::model::LocateImage>(parts_.driver, body, std::move(done),
                                                          located_image);
    else if (method == core::model::FindKeptImage::kMethod)
      answer_from_current_state<core::model::FindKeptImage>(parts_.driver, body, std::move(done),
                                                            found_kept_image);
    else if (method == core::model::FetchRegistryLogin::kMethod)
      answer_registry_login(parts_.driver, parts_.queries, body, std::move(done));
    else
      return false;
    return true;
  }

 private:
  ServiceParts parts_;
};

std::unique_ptr<FeatureService> make_images_service(const ServiceParts& parts) {
  return std::make_unique<ImageService>(parts);
}

}  // namespace

extern const FeatureTable kImagesServerTable{.make_service = make_images_service};

}  // namespace agent::server
