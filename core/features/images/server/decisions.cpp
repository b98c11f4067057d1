// SPDX-License-Identifier: MPL-2.0
#include "core/server/commands/commands.h"

#include <algorithm>

#include "core/base/limits/images.h"
#include "core/features/images/model/names.h"
#include "core/features/images/server/answers.h"
#include "core/features/images/server/image_commands.h"
#include "core/features/images/server/kept_upkeep.h"
#include "core/features/images/server/placing.h"
#include "core/model/node/advertised.h"

namespace core::server {
namespace {

constexpr std::size_t kCopyErrorBytes = 500;

std::string printable_error(const std::string& reported) {
  auto error = reported.substr(0, kCopyErrorBytes);
  std::ranges::replace_if(
      error, [](char c) { return c < ' ' || c > '~'; }, '?');
  return error;
}

Status check_export(const model::KeptImage& image, const model::ImageExportResult& result) {
  if (!result.error.empty()) return Error{Errc::rejected, result.error};
  TRY(model::check_blob({result.digest}));
  if (image.is_pinned() && !image.name.ends_with("@" + result.digest))
    return invalid("the node's image does not have the digest in its name");
  if (result.content) return model::check_content(*result.content);
  if (result.digest != image.digest) return invalid("the node has reported no content");
  return ok_status();
}

// After a restore the server's node may be the only one. It passes the image on to the namespace's pools.
Result<Prepared> add_image_copy(const PushImage& command, const model::StateView& view) {
  const model::ImageKey key{command.ns, command.push.content.digest()};
  if (!view.record(model::image_key(key))) return invalid("a new image needs a name");
  const auto node = view.node(command.push.node);
  if (!node || !(ImagePlaces(view, key.ns).allows(*node) || node->attributes.find(model::kServerAttribute)))
    return invalid("node " + quoted(command.push.node.text) + " cannot keep images of namespace " +
                   quoted(key.ns));
  return Prepared(Write{
      model::ImageCopiesChanged{.image = key, .added = {node->id}, .reported = model::ImageCopy{node->id}},
      {}});
}

}  // namespace

Result<Prepared> prepare(PushImage&& command, Setting& s) {
  auto& push = command.push;
  if (push.name.empty()) return add_image_copy(command, s.view);
  TRY(auto name, check_push(s.view, command.ns, push));
  const auto node = s.view.node(push.node);
  if (!node || !ImagePlaces(s.view, command.ns).allows(*node))
    return invalid("node " + quoted(push.node.text) + " cannot keep images of namespace " +
                   quoted(command.ns));
  model::ImageKey key{command.ns, push.content.digest()};
  const auto failed = [](const model::ImageCopy& copy) { return copy.state == model::CopyState::failed; };
  if (const auto stored = model::find_image(s.view, command.ns, name);
      stored && stored->key == key && stored->copy_on(push.node) != nullptr &&
      std::ranges::none_of(stored->copies, failed))
    return Prepared(Answer{});
  return Prepared(
      Write{model::ImagePushed{std::move(key), std::move(name), std::move(push.content), push.node}, {}});
}

Result<Prepared> prepare(const DeleteImage& command, Setting& s) {
  TRY(auto name, model::pushed_name(command.name));
  const auto image = model::find_image(s.view, command.ns, name);
  if (!image)
    return Error{Errc::not_found, "namespace " + quoted(command.ns) + " has no image " + quoted(name)};
  const auto names_it = [&](const model::Task& task) {
    const auto its = model::pushed_name(model::image_option(task));
    return !task.pushed_image.empty() && its.ok() && *its == name;
  };
  // Also a job that has an earlier push of this name: its next registration would ask a registry.
  std::string user;
  s.view.each_job([&](const model::JobPtr& job) {
    if (command.force || job->ns != command.ns || job->status == model::JobStatus::dead) return;
    for (const auto& group : job->groups)
      if (user.empty() && std::ranges::any_of(group.tasks, names_it)) user = job->id.text;
  });
  if (!user.empty())
    return Error{Errc::conflict, "job " + quoted(user) + " uses image " + quoted(name) +
                                     "; stop the job first, or force the deletion"};
  return Prepared(Write{model::ImageNameDeleted{command.ns, std::move(name)}, {}});
}

// A changed error alone is not written: a node would fill the log with it.
Result<Prepared> prepare(const ReportImage& command, Setting& s) {
  TRY(authenticated(command.node, command.secret_id, s));
  const auto image = model::image_in(s.view.record(model::image_key(command.image)));
  const auto* copy = image ? image->copy_on(command.node) : nullptr;
  const auto state = command.error.empty() ? model::CopyState::complete : model::CopyState::failed;
  if (copy == nullptr || copy->state == state) return Prepared(Answer{});
  const auto error = printable_error(command.error);
  return Prepared(Write{model::ImageCopiesChanged{.image = command.image,
                                                  .reported = model::ImageCopy{command.node, state, error}},
                        {}});
}

// An image that does not fit is stored with its size. KeptImageUpkeep then decides whether others make room.
Result<Prepared> prepare(const ReportImageExport& command, Setting& s) {
  TRY(authenticated(command.node, command.secret_id, s));
  const auto& result = command.result;
  const auto* stored = s.view.get<model::KeptImage>(result.id);
  if (stored == nullptr || !stored->order || stored->order->node != command.node ||
      stored->attempt != result.attempt)
    return Prepared(Answer{});
  model::KeptImageChanged event{*stored,
                                s.view.record(model::KeptImage::kPlace.key(result.id))->modify_index};
  auto& image = event.image;
  const auto checked = check_export(image, result);
  end_export(image, checked.ok() ? "" : printable_error(checked.error().detail), result.lasting, s.now);
  if (!checked.ok() || !result.content) return Prepared(Write{std::move(event), {}});
  const auto budget = shown_image_budget(s.view);
  const auto others = budget.used - (image.content.empty() ? 0 : image.bytes);
  image.digest = result.digest;
  image.bytes = result.content->bytes();
  image.content = others + image.bytes <= budget.bytes ? result.content->digest() : "";
  if (image.content.empty())
    image.failures = stored->failures + 1;
  else
    event.exported.emplace(*result.content).architecture = image.architecture;
  return Prepared(Write{std::move(event), {}});
}

Result<Prepared> prepare(const SetImageBudget& command, Setting&) {
  model::RecordsChanged event;
  event.records.push_back({.kind = model::RecordKind::cluster,
                           .name = std::string(model::ImageBudget::kPlace.prefix),
                           .doc = {to_json(model::ImageBudget{command.bytes})},
                           .create_index = {},
                           .modify_index = {}});
  return Prepared(Write{std::move(event), {}});
}

}  // namespace core::server
