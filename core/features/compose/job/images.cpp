// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/images.h"

#include <algorithm>

#include "core/container/options.h"
#include "core/features/compose/read/scalars.h"

namespace core::compose {

std::optional<ServiceImage> recorded_image(const model::Task& task) {
  const auto text = task.meta.find(kImageMeta);
  auto image = from_json<ServiceImage>(text == task.meta.end() ? "" : text->second);
  return image.ok() ? std::optional(std::move(*image)) : std::nullopt;
}

ProjectImages images_in(const model::Job* registered) {
  ProjectImages out;
  if (registered == nullptr) return out;
  for (const auto& group : registered->groups)
    for (const auto& task : group.tasks)
      if (auto image = recorded_image(task))
        out.known.emplace(task.name, std::move(*image));
      else if (!registered->stop && group.count != 0 && !task.meta.contains(kImageMeta))
        out.legacy.insert(task.name);
  return out;
}

std::optional<ServiceImage> choose_image(const std::string& service, const ServiceImage& wanted,
                                         const ServiceImages& registered, const ServiceImages& pins) {
  std::optional<ServiceImage> out;
  const auto offer = [&](const ServiceImage& image) {
    if (out || image.name != wanted.name || image.pushed != wanted.pushed) return;
    out = image;
    out->pending = false;
  };
  if (const auto pin = pins.find(service); pin != pins.end() && pin->second.pending) offer(pin->second);
  for (const auto* images : {&registered, &pins})
    if (const auto own = images->find(service); own != images->end()) offer(own->second);
  for (const auto* images : {&pins, &registered})
    for (const auto& [other, image] : *images) offer(image);
  return out;
}

void note_pull(const ServiceImage& image, ServiceImages& pins) {
  for (auto& [service, pin] : pins)
    if (pin.name == image.name) (pin = image).pending = true;
}

std::string volume_target(std::string_view written) {
  const auto path = cleaned_path("/" + std::string(written));
  return path == "/" || path == "/alloc" || path == "/local" || path == "/secrets" ? "" : path;
}

std::vector<std::string> unsaved_paths(const model::Task& task, const ServiceImage& image) {
  std::set<std::string> out;
  for (const auto& path : image.volumes) out.insert(volume_target(path));
  if (const auto options = container::read_options(container::config_text(task), true); options.ok())
    for (const auto& mount : options->spec.mounts) out.erase(mount.target);
  for (const auto& use : task.attachments)
    if (use.writable)
      out.insert(use.destination);
    else
      out.erase(use.destination);
  for (const auto& mount : task.volume_mounts) out.erase(mount.destination);
  out.erase("");
  return {out.begin(), out.end()};
}

}  // namespace core::compose
