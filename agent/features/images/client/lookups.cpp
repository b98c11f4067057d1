// SPDX-License-Identifier: MPL-2.0
#include "agent/features/images/client/lookups.h"

#include <algorithm>

#include <fcntl.h>

#include "agent/client/drivers/images/facts.h"
#include "core/base/limits.h"

namespace agent::client::images {
namespace {

using core::model::ImageFacts;

// The most lookups kept per namespace. A caller that stops polling leaves its lookup behind.
constexpr std::ptrdiff_t kLookupsKept = 64;

core::Result<ImageFacts> facts_of_pushed(const Supplied& image) {
  TRY(const auto blobs, paths::open_root(image.directory));
  TRY(const auto file,
      paths::open_file(blobs.number(), core::oci::hex_of(image.content.config.digest), O_RDONLY));
  TRY(const auto text,
      paths::read_all(file.number(), core::limits::kManifestBytesMax, "the image's configuration"));
  TRY(const auto config, core::oci::parse_config(text, ""));
  return facts_of("", config);
}

core::Result<std::unique_ptr<SetupStep>> begin_lookup(const std::string& ns,
                                                      const core::model::ImageLookup& asked, Driver* driver,
                                                      Supply* pushed, const LookupOutlets& outlets) {
  if (asked.pushed.empty() && driver != nullptr)
    return driver->look_up(ns, {asked.image, asked.refresh, asked.login}, outlets);
  if (!core::oci::is_digest(asked.pushed) || pushed == nullptr)
    return core::invalid("this node has neither the driver nor the pushed image");
  return pushed->get(
      {ns, asked.pushed}, [](const std::string&) {},
      [done = outlets.done](const core::Result<Supplied>& image) {
        done(image.ok() ? facts_of_pushed(*image) : image.error());
      });
}

}  // namespace

LookupOutlets ImageLookups::outlets_of(Lookup& lookup) {
  return {[&lookup](const std::string& text) { lookup.state.progress = text; },
          [this, &lookup](const core::Result<ImageFacts>& facts) {
            lookup.state.done = true;
            if (facts.ok())
              lookup.state.facts = *facts;
            else
              lookup.state.error = facts.error().detail;
            // Destroy the SetupStep, which holds the image, only later: this callback is running inside it.
            loop_.defer([work = std::move(lookup.work)] {});
          }};
}

core::model::ImageLookupState ImageLookups::poll(const std::string& ns, const core::model::ImageLookup& asked,
                                                 Driver* driver, Supply* pushed) {
  const auto key = core::oci::digest_of(core::to_json(std::vector{ns, asked.id, asked.image}));
  if (const auto known = std::ranges::find(lookups_, key, &Lookup::key); known != lookups_.end()) {
    lookups_.splice(lookups_.end(), lookups_, known);
  } else {
    if (std::ranges::count(lookups_, ns, &Lookup::ns) == kLookupsKept)
      lookups_.erase(std::ranges::find(lookups_, ns, &Lookup::ns));
    lookups_.push_back({ns, key});
    const auto outlets = outlets_of(lookups_.back());
    auto work = begin_lookup(ns, asked, driver, pushed, outlets);
    if (work.ok())
      lookups_.back().work = std::move(*work);
    else
      outlets.done(work.error());
  }
  auto state = lookups_.back().state;
  if (state.done) lookups_.pop_back();
  return state;
}

}  // namespace agent::client::images
