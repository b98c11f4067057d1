// SPDX-License-Identifier: MPL-2.0
#include "agent/features/images/server/image_service.h"

#include "core/features/images/server/answers.h"
#include "core/model/alloc/kept_container.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {
namespace {

using ImageAnswered = net::uv::Done<core::Bytes>;

// Not from a server that lags behind: the node would remove the blobs of an image that was just pushed, or
// the container of a service that was just placed.
template <class Request, class Answer>
void answer_about_images(ServerDriver& driver, core::ByteView body, const ImageAnswered& done,
                         Answer answer) {
  const auto asked = core::from_json<Request>(body);
  if (!asked.ok()) return done(asked.error());
  driver.barrier([&driver, asked = *asked, done, answer](const core::Result<core::server::Answer>& current) {
    if (!current.ok()) return done(current.error());
    const auto& view = *driver.view();
    const auto known = core::server::check_node(view, asked.node, asked.secret_id);
    // An unknown node must not read as an unknown image.
    done(known.ok() ? answer(view, asked) : core::Error{core::Errc::denied, known.error().detail});
  });
}

core::Result<core::Bytes> registry_login_in(const core::Result<core::server::QueryAnswer>& answer) {
  if (!answer.ok()) return answer.error();
  if (!answer->json) return core::to_json(core::model::RegistryLogin{});
  TRY(auto variable, core::from_json<core::model::OpenVariable>(*answer->json));
  return core::to_json(core::model::RegistryLogin{variable.items["username"], variable.items["password"]});
}

void answer_registry_login(ServerDriver& driver, Queries& queries, core::ByteView body,
                           const ImageAnswered& done) {
  const auto variable = [&]() -> core::Result<std::optional<core::model::VariableKey>> {
    TRY(const auto asked, core::from_json<core::model::FetchRegistryLogin>(body));
    TRY(core::server::check_node(*driver.view(), asked.node, asked.secret_id));
    return core::server::login_variable(*driver.view(), asked);
  }();
  if (!variable.ok()) return done(variable.error());
  if (!*variable) return done(core::to_json(core::model::RegistryLogin{}));
  queries.ask(
      {.request = core::server::GetVariable{(*variable)->path}, .ns = (*variable)->ns, .stale = true},
      [done](const core::Result<core::server::QueryAnswer>& answer) { done(registry_login_in(answer)); });
}

}  // namespace

bool is_image_request(std::uint16_t method) {
  return method == core::model::ListNodeImages::kMethod || method == core::model::LocateImage::kMethod ||
         method == core::model::FindObsoleteContainers::kMethod ||
         method == core::model::FetchRegistryLogin::kMethod;
}

void answer_image_request(ServerDriver& driver, Queries& queries, std::uint16_t method, core::ByteView body,
                          net::uv::Done<core::Bytes> done) {
  using core::model::FindObsoleteContainers;
  using core::model::ListNodeImages;
  using core::model::LocateImage;
  using View = core::model::StateView;
  if (method == ListNodeImages::kMethod)
    return answer_about_images<ListNodeImages>(
        driver, body, done, [](const View& view, const ListNodeImages& asked) -> core::Result<core::Bytes> {
          return core::to_json(core::server::images_on(view, asked.node));
        });
  if (method == LocateImage::kMethod)
    return answer_about_images<LocateImage>(
        driver, body, done, [](const View& view, const LocateImage& asked) -> core::Result<core::Bytes> {
          TRY(const auto located, core::server::locate_image(view, asked.image, asked.node));
          return core::to_compact_json(located);
        });
  if (method == FindObsoleteContainers::kMethod)
    return answer_about_images<FindObsoleteContainers>(
        driver, body, done,
        [](const View& view, const FindObsoleteContainers& asked) -> core::Result<core::Bytes> {
          return core::to_json(core::model::obsolete_containers(view, asked));
        });
  answer_registry_login(driver, queries, body, done);
}

}  // namespace agent::server
