// SPDX-License-Identifier: MPL-2.0
// /v1/images and /v1/image: the names, contents and copies of pushed images.
#include "agent/features/images/http/images.h"
#include "agent/http/request_body.h"
#include "core/base/text/integer.h"
#include "core/features/images/model/names.h"
#include "core/features/images/server/answers.h"
#include "core/features/images/server/image_commands.h"
#include "core/features/images/server/placing.h"

namespace agent::http {
namespace {

void answer_from_image_state(const Call& call,
                             std::function<core::Result<std::string>(const core::model::StateView&)> answer) {
  call.api().gateway.current_state([call, answer = std::move(answer)](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    const auto json = answer(**view);
    json.ok() ? call.ok(*json, (*view)->index()) : call.fail(json.error());
  });
}

void answer_pushed_image(const Call& call, const std::string& name) {
  answer_from_image_state(call, [ns = call.ns(), name](const auto& view) -> core::Result<std::string> {
    const auto image = core::model::find_image(view, ns, name);
    if (!image) return core::Error{core::Errc::not_found, "image not found"};
    return core::to_json(cs::shown_image(view, *image));
  });
}

}  // namespace

void list_pushed_images(const Call& call) {
  answer_from_image_state(call, [call](const auto& view) -> core::Result<std::string> {
    std::vector<core::model::ShownImage> out;
    for (const auto& image : core::model::images_of(view, call.ns()))
      if (image.was_pushed() && may(call.asker(), call.right(), image.key.ns))
        out.push_back(cs::shown_image(view, image));
    return out.empty() ? "[]" : core::to_json(out);
  });
}

void list_kept_images(const Call& call) {
  answer_from_image_state(call, [call](const core::model::StateView& view) -> core::Result<std::string> {
    std::vector<core::model::ShownKeptImage> out;
    view.each<core::model::KeptImage>([&](const core::model::KeptImage& image) {
      if ((call.ns() == "*" || call.ns() == image.ns) && may(call.asker(), call.right(), image.ns))
        out.push_back(cs::shown_kept_image(view, image));
    });
    return out.empty() ? "[]" : core::to_json(out);
  });
}

void read_image_budget(const Call& call) {
  answer_from_image_state(call, [](const auto& view) -> core::Result<std::string> {
    return core::to_json(cs::shown_image_budget(view));
  });
}

core::Status set_image_budget(const Call& call) {
  const auto bytes = core::parse_integer<std::int64_t>(call.request().query.get("bytes").value_or(""));
  if (!bytes || *bytes < 0)
    return core::invalid("the parameter bytes must be a number of bytes, or 0 to keep no images");
  call.write(cs::SetImageBudget{static_cast<std::uint64_t>(*bytes)},
             [](const cs::Answer& answer) { return "{\"Index\":" + core::to_string(answer.index) + "}"; });
  return core::ok_status();
}

core::Status read_pushed_image(const Call& call) {
  TRY(one_namespace(call));
  TRY(const auto name, core::model::pushed_name(call.request().query.get("name").value_or("")));
  answer_pushed_image(call, name);
  return core::ok_status();
}

core::Status plan_image_push(const Call& call) {
  TRY(const auto ns, one_namespace(call));
  TRY(const auto push, body_as<core::model::ImagePush>(call));
  answer_from_image_state(call, [ns, push](const auto& view) -> core::Result<std::string> {
    TRY(const auto plan, cs::plan_push(view, ns, push));
    return core::to_json(plan);
  });
  return core::ok_status();
}

core::Status push_image(const Call& call) {
  TRY(auto ns, one_namespace(call));
  TRY(auto push, body_as<core::model::ImagePush>(call));
  if (push.name.empty() && !push.node.empty()) {
    call.write(cs::PushImage{std::move(ns), std::move(push)},
               [](const cs::Answer& answer) { return "{\"Index\":" + core::to_string(answer.index) + "}"; });
    return core::ok_status();
  }
  TRY(const auto name, core::model::pushed_name(push.name));
  call.submit(cs::PushImage{std::move(ns), std::move(push)},
              [call, name](const core::Result<cs::Answer>& answer) {
                answer.ok() ? answer_pushed_image(call, name) : call.fail(answer.error());
              });
  return core::ok_status();
}

core::Status delete_pushed_image(const Call& call) {
  TRY(auto ns, one_namespace(call));
  TRY(auto name, core::model::pushed_name(call.request().query.get("name").value_or("")));
  TRY(const bool force, bool_parameter(call.request(), "force", false));
  call.write(cs::DeleteImage{std::move(ns), std::move(name), force},
             [](const cs::Answer& answer) { return "{\"Index\":" + core::to_string(answer.index) + "}"; });
  return core::ok_status();
}

}  // namespace agent::http
